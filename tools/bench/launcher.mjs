// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Starts eventd and other servers, for the benchmarks and for the tests in
// tests/e2e and tests/kubectl.
//
// Each server has an owner, such as a test of `node:test`. When the owner runs
// the function that it got by `after`, the server is killed and its data is
// removed. The same happens when this process exits.

import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';

/** How long a busy machine may take for something that should be quick. */
export const patienceMs = Number(process.env.TEST_PATIENCE_MS ?? 60_000);

/** Rejects if `promise` takes too long. */
export async function inTime(promise, what, limitMs = patienceMs) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(
      new Error(`${what} took more than ${limitMs / 1000} s`)), limitMs);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Returns `flags` and those `defaults`, by name, that `flags` does not have. */
export const withDefaults = (flags, defaults) => [
  ...Object.entries(defaults).filter(([name]) => !flags.includes(name)).flat(),
  ...flags,
];

export const removeFolder = (dir) =>
  rmSync(dir, { recursive: true, force: true, maxRetries: 3 });

const living = new Set();
process.on('exit', () => {
  for (const { child, ownDir } of living) {
    child.kill('SIGKILL');
    if (ownDir)
      removeFolder(ownDir);
  }
});

function readyLine(program, child, ready) {
  return new Promise((started, failed) => {
    let last = '';
    child.on('error', ({ code }) => failed(
      new Error(`cannot start ${program} (${code})`)));
    child.on('close', () => failed(
      new Error(`${basename(program)} ended: ${last}`)));
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on('line', (line) => {
        last = line;
        const found = ready.exec(line);
        if (found)
          started(found);
      });
    }
  });
}

/**
 * Starts a program, and waits until it prints a line that matches `ready`.
 *
 * The server that it returns has `url`, which is the first group of `ready`,
 * `child`, `pid` and `log`, which is all of its stderr. `ended` resolves to the
 * exit code and the signal. After that, `start()` runs the program again.
 * `ownDir` is a folder to remove at the end, and `onLog` gets each piece of `log`.
 */
export function startServer(owner, program, flags, ready, { ownDir, onLog } = {}) {
  // Debian has some servers in a folder that only root searches.
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
  const server = { ownDir, log: '' };
  server.start = async () => {
    const child = spawn(program, flags, { env, stdio: ['ignore', 'pipe', 'pipe'] });
    const ended = new Promise((done) => {
      child.on('exit', (...how) => done(how)).on('error', () => done([]));
    });
    Object.assign(server, { child, ended, pid: child.pid });
    child.stderr.setEncoding('utf8').on('data', (text) => {
      server.log += text;
      onLog?.(text);
    });
    [, server.url] = await inTime(readyLine(program, child, ready),
      `the start of ${basename(program)}`);
    return server;
  };
  living.add(server);
  owner.after(async () => {
    server.child.kill('SIGKILL');
    await server.ended;
    living.delete(server);
    if (ownDir)
      removeFolder(ownDir);
  });
  return server.start();
}

/**
 * Starts the eventd of the folder `programs`, as `startServer` does. Unless the
 * flags say otherwise, it takes any free port and a new data directory.
 * `prepare(dir)` can put files there first. The node has that directory as `dir`.
 */
export async function startEventd(owner, programs, flags, { prepare, onLog } = {}) {
  const ownDir = flags.includes('--data-dir')
    ? undefined : mkdtempSync(join(tmpdir(), 'eventd-'));
  const all = withDefaults(flags, { '--listen': '127.0.0.1:0', '--data-dir': ownDir });
  const dir = all[all.indexOf('--data-dir') + 1];
  prepare?.(dir);
  const node = await startServer(owner, resolve(programs, 'eventd'), all,
    /^ready (.*)/, { ownDir, onLog });
  return Object.assign(node, { dir });
}

// Below the ports that the system hands out, and those of the C++ tests.
let nextPort = randomInt(11_000, 19_000);

/**
 * Returns a port that stays free while its server is down. To keep other tests
 * away, this process holds the UDP port of the same number until it ends.
 */
export async function freePort(host = '127.0.0.1') {
  const port = nextPort++;
  try {
    await once(createSocket('udp4').unref().bind(port, host), 'listening');
    const server = createServer().listen(port, host);
    await once(server, 'listening');
    await once(server.close(), 'close');
    return port;
  } catch (error) {
    if (error.code === 'EADDRINUSE')
      return freePort(host);
    throw error;
  }
}

export const nodeIds = [1, 2, 3];

/** Starts a cluster with `start(flags)` for each node. Node N is on 127.0.0.N. */
export async function startNodes(start) {
  const hosts = nodeIds.map((id) => `127.0.0.${id}`);
  const links = await Promise.all(
    hosts.map(async (host) => `${host}:${await freePort(host)}`));
  const peers = nodeIds.map((id, i) => `${id}=${links[i]}`).join();
  return Promise.all(nodeIds.map((id, i) => start([
    '--listen', `${hosts[i]}:0`,
    '--node-id', String(id),
    '--cluster-listen', links[i],
    '--peers', peers,
  ])));
}
