// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs a member's handler for one call, and sends the answer.

/** @import { Message } from './messages.js' */
/** @import { JoinOptions } from '../types.js' */
import { assign, failureOf, handlerError, noGenerator } from './messages.js';
import { newTimer, onAbort } from './waiting.js';

// eventd cancels a call at its deadline, but not if the group has moved to
// another node meanwhile. So the member does it itself, this much later.
const lateMs = 2000;

// After a progress report, the caller waits at most so long again.
const waitMsMax = 300_000;

/** @type {(options: JoinOptions, method?: string) => Function} */
function handlerOf({ methods = {}, onCall }, method) {
  if (method && Object.hasOwn(methods, method))
    return methods[method].bind(methods);
  if (onCall)
    return onCall;
  const message = method ? `this member has no method ${method}`
    : 'the call names no method';
  throw assign(new Error(message),
    { eventdStatus: 404, code: 'unknown_method' });
}

/**
 * Rejects with the error to log, unless the caller is to blame.
 * @param {import('./stream.js').Stream} stream
 * @param {JoinOptions} options
 * @param {Message} message
 * @param {AbortController} stop
 */
export async function answer(stream, options, message, stop) {
  const { op, sid, call, deadline, data, ...facts } = message;
  const { signal } = stop;
  const setTimer = newTimer();
  let isOpen = true;
  const wait = (/** @type {number} */ ms) => {
    setTimer();
    if (isOpen && ms)
      setTimer(() => stop.abort(), ms + lateMs);
  };
  const end = () => {
    isOpen = false;
    setTimer();
  };
  onAbort(signal, end);
  /** @type {(op: string, data: unknown, status?: number) => void} */
  const send = (op, data, status) => {
    if (!signal.aborted)
      stream.send({ op, call, data, status });
  };
  const progress = (/** @type {unknown} */ data) => {
    send('progress', data);
    wait(waitMsMax);
  };
  wait(facts.timeoutMs);
  try {
    const handler = handlerOf(options, facts.method);
    send('answer',
      noGenerator(await handler(data, { ...facts, signal, progress })));
  } catch (/** @type {any} */ error) {
    const { status, message } = failureOf(error);
    const code = String(error?.code ?? error?.type ?? status).slice(0, 128);
    send('answer', { code, message }, status);
    if (status >= 500 && !(signal.aborted && error?.name === 'AbortError'))
      throw handlerError(`call ${facts.method ?? call}`, error);
  } finally {
    end();
  }
}
