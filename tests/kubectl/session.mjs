// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A shell of a user who has kubectl, and the servers it talks to.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';

import { startCluster } from '../e2e/support/cluster.mjs';
import { binDir, freePort, inFolder, inTime, kubeconfig, launch } from '../e2e/support/fixture.mjs';

import { difference, stepsOf } from './steps.mjs';

export const here = import.meta.dirname;

export const read = (file) => stepsOf(readFileSync(join(here, file), 'utf8'));

/** Debian's kubectl, and a current one: tests/kubectl/run fetches both. */
export const kubectls = ['old', 'current'];

/** One node with the default number of shards. A failover kills it, and starts it again. */
export async function startAlone(t) {
  const node = await launch(t,
    ['--listen', `127.0.0.1:${await freePort()}`, '--shards', '8']);
  return {
    url: node.url,
    failOver: async () => {
      node.child.kill('SIGKILL');
      await node.ended;
      await node.start();
    },
  };
}

/** Three nodes. A failover kills the leader of shard 0, which stores the objects. */
export async function startThree(t) {
  const cluster = await startCluster(t);
  return { url: cluster.url, failOver: () => cluster.killLeader() };
}

/**
 * Starts a shell in a copy of some folders of this one. Its home is new, so
 * kubectl remembers nothing of another server. `env` has more variables.
 */
export async function startShell(t, { kubectl, url, folders = [], env, config }) {
  config ??= await kubeconfig(url);
  return inFolder(t, (dir) => {
    writeFileSync(join(dir, 'kubeconfig'), config);
    // As on a terminal. The meter would share a line with the output of background jobs.
    writeFileSync(join(dir, '.curlrc'), 'no-progress-meter\n');
    const work = join(dir, 'work');
    mkdirSync(work);
    for (const folder of folders)
      cpSync(join(here, folder), join(work, folder), { recursive: true });
    const shell = new Shell(work, {
      ...process.env,
      HOME: dir,
      GOGC: '1000', // Else kubectl spends a third of its time on collecting garbage.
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

// With these, a step waits for eventd. `soon COMMAND` repeats a command until it
// succeeds. `has TEXT COMMAND` succeeds if the command prints the text, and
// `listens PORT` succeeds if a server listens on the port.
const helpers = `
soon() {
  local end=$((SECONDS + 50))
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

  /** Runs commands. Returns what they print, and their exit status unless it is 0. */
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
