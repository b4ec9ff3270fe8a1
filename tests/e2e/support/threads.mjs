// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The threads of another process.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';

import { patienceMs } from './fixture.mjs';

/** Returns the text of one file in /proc for each thread. */
export const readThreads = (pid, file) => readdirSync(`/proc/${pid}/task`).flatMap((id) => {
  try {
    return readFileSync(`/proc/${pid}/task/${id}/${file}`, 'utf8');
  } catch {
    return []; // It has just ended.
  }
});

/** After SIGSTOP, it blocks until all threads stand still. They run on until one of them has taken the signal. */
export function sendSignal(child, signal) {
  if (!child.kill(signal) || signal !== 'SIGSTOP')
    return;
  const deadline = performance.now() + patienceMs;
  while (!readThreads(child.pid, 'status').every((x) => /^State:\s[TZX]/m.test(x))) {
    assert.ok(performance.now() < deadline, `process ${child.pid} does not stop`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}
