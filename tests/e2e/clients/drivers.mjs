// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Builds and starts the drivers of tests/clients, whose README has their rules.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { root } from '../support/client_tools.mjs';
import { binDir, inTime } from '../support/fixture.mjs';
import { go } from './go_tools.mjs';
import { Inbox, has, pluck } from '../support/inbox.mjs';
import { newFolder } from '../support/secured.mjs';

const folder = join(root, 'tests/clients');
const python = join(root, 'tools/client-python');
const js = [process.execPath, join(folder, 'js/driver.mjs')];
const inPython = (file) => async () => ({
  command: ['/usr/bin/python3', '-B', join(folder, 'python', file)],
  env: { PYTHONPATH: python },
});

/** For each client, a function that gets an empty folder and returns how to start it. */
const builders = {
  async 'go'(dir) {
    const program = join(dir, 'driver');
    await go(join(folder, 'go'), ['build', '-o', program, '.']);
    return { command: [program] };
  },
  'python': inPython('driver.py'),
  'python-aio': inPython('aio_driver.py'),
  'js': async () => ({ command: js, hasSession: true }),
  'js-poll': async () => ({ command: js, config: { poll: true } }),
  // It has no driver of its own: see `ShellWorker`.
  'eventctl': async () => ({ command: js, config: { poll: true }, Worker: ShellWorker }),
};

/** Returns `[name, promise]` for each client, or for those in TEST_CLIENTS. */
export function buildDrivers(dir) {
  const names = process.env.TEST_CLIENTS?.split(',') ?? Object.keys(builders);
  has(names, (all) => all.every((x) => x in builders));
  return names.map((name) => [name, builders[name](dir)]);
}

/** The lines that a worker has printed. Its process ends with its test. */
class Worker extends Inbox {
  log = '';

  spawn(t, program, words, env) {
    const child = this.child = spawn(program, words, { env: { ...process.env, ...env } });
    this.ended = once(child, 'close');
    t.after(() => child.kill('SIGKILL'));
    child.stdin.on('error', () => {}); // `ask` reports a driver that has ended.
    child.stderr.on('data', (text) => { this.log += text; });
    createInterface({ input: child.stdout }).on('line', (x) => this.add(JSON.parse(x)));
  }

  /** The keys for which the handler has printed `began`, `done` or `cancelled`. */
  keys(step) {
    return pluck(this.all({ [step]: Boolean }), step);
  }

  async exits() {
    has(await inTime(this.ended, 'the end of the driver'), [0, null]);
  }
}

/** A running driver. */
export class Driver extends Worker {
  #lastId = 0;

  constructor(t, { command: [program, ...words], env, config }, settings) {
    super();
    this.spawn(t, program, [...words, JSON.stringify({ ...settings, ...config })],
      { ...env, NODE_EXTRA_CA_CERTS: settings.caFile });
  }

  /** Sends a command, and returns its answer. */
  ask(op, fields) {
    const id = ++this.#lastId;
    this.child.stdin.write(`${JSON.stringify({ id, op, ...fields })}\n`);
    return inTime(new Promise((resolve) => {
      this.each({ id }, resolve);
      this.ended.then((how) => resolve({ error: `the driver has ended: ${how}` }));
    }), `${op} ${JSON.stringify(fields)}`);
  }
}

/** `eventctl work`. It knows the commands `join` and `release`, and handles only events. */
class ShellWorker extends Worker {
  constructor(t, _, settings) {
    super();
    Object.assign(this, { t, settings, dir: newFolder(t) });
  }

  async ask(op, { group, member, leaseMs, handlers = 8 } = {}) {
    const { urls, namespace } = this.settings;
    if (op === 'release') {
      writeFileSync(join(this.dir, 'released'), '');
    } else {
      this.spawn(this.t, join(binDir, 'eventctl'), ['--server', urls.join(), 'work',
        `${namespace}/${group}`, '--member', member, '--lease', `${leaseMs / 1000}`,
        '--parallel', `${handlers}`, '--', join(folder, 'js/handler.sh'), this.dir]);
    }
    return {};
  }
}
