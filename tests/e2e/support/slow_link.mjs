// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A worker thread that relays connections to `host` and `port`, and posts its own port.
// All connections together carry `bytesPerMs` in that direction, or back if `slowsAnswers` is set.

import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';

const { host, port, bytesPerMs, slowsAnswers } = workerData;
let freeAt = 0;

async function* throttle(chunks) {
  for await (const chunk of chunks) {
    freeAt = Math.max(freeAt, Date.now() - 20) + chunk.length / bytesPerMs;
    await sleep(Math.max(0, freeAt - Date.now()));
    yield chunk;
  }
}

const server = createServer({ noDelay: true }, (near) => {
  const far = connect({ host, port, noDelay: true });
  const [from, to] = slowsAnswers ? [far, near] : [near, far];
  pipeline(from, throttle, to).catch(() => from.destroy());
  pipeline(to, from).catch(() => to.destroy());
}).listen(0, host, () => parentPort.postMessage(server.address().port));
