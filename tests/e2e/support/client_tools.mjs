// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Helpers for the tests of the JavaScript client and of its examples.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual, promisify } from 'node:util';

import WebSocket from 'ws';

import { connect } from '../../../tools/client-js/src/client.js';
import { binDir, patienceMs, patientServer } from './fixture.mjs';

export const root = fileURLToPath(new URL('../../..', import.meta.url));
export const modules = join(root, 'tests/e2e/node_modules');
export const run = promisify(execFile);

/** Waits until `look()` returns `wanted`, for as long as a busy machine needs. */
export async function becomes(look, wanted = true) {
  for (const end = Date.now() + patienceMs; Date.now() < end; await sleep(10))
    if (isDeepStrictEqual(await look(), wanted))
      return;
  assert.deepEqual(await look(), wanted);
}

export const eventctl = (node, ...words) => run(join(binDir, 'eventctl'),
  ['--server', node.url, ...words], { cwd: root });

/** A client that ends with the test, and keeps its `errors` and `states`. */
export function startClient(t, urls, options) {
  const errors = [];
  const states = [];
  const client = connect(urls, {
    // Users of Node 18 pass this one. The scenarios and the examples use the global WebSocket.
    WebSocket,
    retryMsMax: 50,
    onError: (error) => errors.push(error),
    onStatus: (connected) => states.push(connected),
    ...options,
  });
  t.after(() => client.close());
  return { ...client, errors, states };
}

/** A process that ends with the test, and keeps the `lines` that it prints. */
export function startProgram(t, program, words, env) {
  const child = spawn(program, words,
    { cwd: root, env: { ...process.env, ...env } });
  t.after(() => child.kill('SIGKILL'));
  child.lines = [];
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on('line', (line) => child.lines.push(line));
  child.says = (line) =>
    becomes(() => child.lines.includes(line) ? line : child.lines, line);
  return child;
}

/** Returns the URL of a proxy that polls as eventd did before a take had `events` and `busy`. */
export async function startOlderNode(t, node) {
  const server = patientServer(async (request, response) => {
    const { method, url } = request;
    const headers = { 'content-type': 'application/json' };
    if (/[?&](events|calls|busy)=/.test(url)) {
      return response.writeHead(400, headers)
        .end('{"type":"/errors/invalid_request","status":400,"detail":"unknown parameter"}');
    }
    try {
      const answer = await fetch(node.url + url, { method, headers, body: await buffer(request) });
      const text = (await answer.text()).replace(/,"job":"\w+"/g, '');
      response.writeHead(answer.status, headers).end(text);
    } catch {
      response.destroy(); // The test has ended.
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${server.address().port}`;
}

/**
 * A TCP proxy in front of a node. `cut()` breaks all connections, and new ones
 * until `mend()`. `freeze()` holds back the bytes of those that are open.
 */
export async function startProxy(t, node) {
  const sockets = new Set();
  let isCut = false;
  const server = createServer({ noDelay: true }, (near) => {
    if (isCut)
      return near.resetAndDestroy();
    const far = createConnection(new URL(node.url).port, '127.0.0.1');
    for (const [from, to] of [[near, far.setNoDelay()], [far, near]]) {
      sockets.add(from);
      from.on('data', (bytes) => to.write(bytes)).on('error', () => {})
        .on('close', () => sockets.delete(from) && to.end());
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    sockets.forEach((x) => x.destroy());
  });
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    freeze: () => sockets.forEach((x) => x.pause()),
    cut() {
      isCut = true;
      sockets.forEach((x) => x.destroy());
    },
    mend() {
      isCut = false;
      sockets.forEach((x) => x.resume());
    },
  };
}
