// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A shell of a user who has kubectl, and the servers it talks to.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { freePort, startCluster } from '../npm/cluster.mjs';
import { binDir, inFolder, inTime, kubeconfig, launch }
  from '../npm/fixture.mjs';

import { difference, stepsOf } from './story.mjs';

export const here = fileURLToPath(new URL('.', import.meta.url));

export const read = (file) => stepsOf(readFileSync(join(here, file), 'utf8'));

/** Debian's kubectl, and a current one: tests/kubectl/run fetches both. */
export const kubectls = ['old', 'current'];

/** One node. A failover is its death by SIGKILL, and a new start. */
async function startAlone(t) {
  const address = `127.0.0.1:${await freePort()}`;
  return inFolder(t, async (dir) => {
    const start = () => launch(t, ['--listen', address, '--data-dir', dir]);
    let node = await start();
    return {
      url: node.url,
      failOver: async () => {
        node.child.kill('SIGKILL');
        await node.ended;
        node = await start();
      },
    };
  });
}

/** Three nodes, of which the leader of all objects dies in a failover. */
async function startThree(t) {
  const cluster = await startCluster(t);
  return { url: cluster.url, failOver: () => cluster.killLeader() };
}

export const servers = { 'one node': startAlone, 'three nodes': startThree };

/**
 * Starts a shell in a copy of some folders of this one. Its home is new, so
 * kubectl remembers nothing of another server. `env` has more variables.
 */
export async function startShell(t, { kubectl, url, folders = [], env, config }) {
  config ??= await kubeconfig(url);
  return inFolder(t, (dir) => {
    writeFileSync(join(dir, 'kubeconfig'), config);
    const work = join(dir, 'work');
    mkdirSync(work);
    for (const folder of folders)
      cpSync(join(here, folder), join(work, folder), { recursive: true });
    const shell = new Shell(work, {
      ...process.env,
      HOME: dir,
      PATH: [join(here, 'node_modules/.kubectl', kubectl), binDir,
        process.env.PATH].join(delimiter),
      EVENTD_SERVER: url,
      KUBECONFIG: join(dir, 'kubeconfig'),
      ...env,
    });
    t.after(() => shell.end());
    return shell;
  });
}

// For what eventd does soon, but not at once. `soon COMMAND` repeats a command
// until it succeeds; `has TEXT COMMAND` succeeds if it prints a text, and
// `listens PORT` if a server has that port.
const helpers = `
soon() {
  local end=$((SECONDS + 20))
  while [ $SECONDS -lt $end ]; do
    "$@" >/dev/null 2>&1 && return
    sleep 0.1
  done
  echo "never: $*"
  return 1
}
has() {
  local text=$1
  shift
  "$@" | grep -q -- "$text"
}
listens() {
  grep -q "$(printf ':%04X 00000000:0000 0A' "$1")" /proc/net/tcp
}
`;

class Shell {
  constructor(cwd, env) {
    this.step = join(cwd, '..', 'step');
    this.said = '';
    this.child = spawn('bash', ['-c', 'exec 2>&1; exec bash'],
      { cwd, env, detached: true, stdio: ['pipe', 'pipe', 'inherit'] });
    this.ended = once(this.child, 'exit');
    this.child.stdin.write(helpers);
    this.child.stdout.setEncoding('utf8').on('data', (text) => {
      this.said += text;
      this.look?.();
    });
  }

  /** Runs commands. Answers what they print, and their exit status if not 0. */
  async run(commands) {
    if (this.busy)
      throw new Error(`the shell still runs ${this.busy}`);
    this.busy = commands;
    this.said = '';
    writeFileSync(this.step, `${commands}\n`);
    const end = /<end (\d+)>\n/;
    const done = new Promise((resolve) => {
      this.look = () => end.test(this.said) && resolve();
    });
    this.child.stdin.write(`. ${this.step} </dev/null; echo "<end $?>"\n`);
    await inTime(done, 'This').catch((late) => {
      throw new Error(`${commands}\n----\n${this.said}\n${late.message}`);
    });
    this.busy = undefined;
    const [, status] = this.said.match(end);
    return this.said.replace(end, status === '0' ? '' : `\nexit ${status}\n`);
  }

  /** Ends the shell, and what it left running. */
  async end() {
    process.kill(-this.child.pid, 'SIGKILL');
    await this.ended;
  }
}

/** Plays steps in their order, each as a test of its own. */
export async function play(t, shell, steps, failOver) {
  for (const { command, output } of steps) {
    await t.test(command.split('\n')[0], async () => {
      if (command === 'fail-over')
        return failOver();
      const said = await shell.run(command);
      const wrong = difference(said, output);
      if (wrong)
        throw new Error(`${wrong}:\n${command}\n----\n${said}`);
    });
  }
}
