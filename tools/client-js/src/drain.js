// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lets a member finish its work and leave.

/** @import { Stream } from './stream.js' */
import { problem } from './messages.js';
import { checkTimeout } from './request.js';

// The request can get lost in a failover, and it is harmless to repeat.
const repeatMs = 1000;

// Timers cannot wait longer.
export const timeoutMsMax = 2 ** 31 - 1;

/**
 * @param {import('./messages.js').Message} opening The member's `join`.
 * @param {() => void} resign
 */
export function trackDrain(opening, resign) {
  /** @type {Promise<void> | undefined} */
  let drained;
  /** @type {((error: any) => void) | undefined} */
  let settle;

  /** @type {(stream: Stream, timeoutMs: number) => Promise<void>} */
  const begin = (stream, timeoutMs) => new Promise((resolve, reject) => {
    const ask = () => stream.send({ op: 'drain' });
    const repeat = setInterval(ask, repeatMs);
    const timer = setTimeout(() => {
      reject(problem(503, 'timeout', `not drained after ${timeoutMs} ms`));
      stream.handle.close();
    }, timeoutMs);
    settle = (error) => {
      clearInterval(repeat);
      clearTimeout(timer);
      // After a lost connection, it hears of the end when it joins again.
      const isDone = error.type === 'left' || error.field === 'Drained'
        || error.message === `${opening.member} was drained`; // Before 0.13.0.
      return isDone ? resolve() : reject(error);
    };
    // If it has to join again, it must not get new work.
    opening.credit = opening.calls = 0;
    // eventd passes the role on before the member hears that it has left.
    resign();
    ask();
  });

  return {
    /** @type {(x: Stream, limits?: { timeoutMs?: number }) => Promise<void>} */
    async drain(stream, { timeoutMs = 30_000 } = {}) {
      checkTimeout(timeoutMs, timeoutMsMax);
      if (!('lease' in opening)) // It has not joined yet.
        stream.handle.close();
      return drained ??= stream.hasEnded ? undefined : begin(stream, timeoutMs);
    },
    /** @param {unknown} error */
    expects(error) {
      settle?.(error);
      return !!settle;
    },
  };
}
