// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sends an HTTP request again after a failure.

/** @import { Session } from './session.js' */
/** @import { RequestOptions } from '../types.js' */
import { now, silentMs, sleep } from './connection.js';
import { min, outcomeUnknown, problem } from './messages.js';
import { timeoutOf } from './request.js';
import { onAbort } from './waiting.js';

/**
 * After a 401, the token function may have a newer token.
 * @type {(status: number, failures: number) => boolean}
 */
const mayPass = (status, failures) =>
  [429, 502, 503, 504].includes(status) || status === 401 && !failures;

/**
 * Repeats a request until eventd answers, or the time is over.
 * `isRepeat` says that an earlier attempt may have been carried out.
 * @param {Session} session
 * @param {string} path
 * @param {{ method?: string, needs?: string, body?: string, more?: object,
 *   once?: boolean }} request With `once`, no such attempt is repeated.
 * @param {RequestOptions} options
 */
export async function repeat(session, path, request, options = {}) {
  const end = now() + timeoutOf(options, 30_000);
  const stop = new AbortController();
  const { signal } = stop;
  const id = session.admit().add(
    { start() {}, take() {}, lose() {}, end: (why) => stop.abort(why) });
  const unlisten
    = onAbort(options.signal, () => stop.abort(options.signal?.reason));
  try {
    for (let failures = 0, isRepeat = false; ; ++failures) {
      const { json, headers, error, isUnsent } = await session.nodes.ask(path, {
        ...request, signal,
        silenceMs: min(silentMs * (failures + 1), end - now()) });
      signal.throwIfAborted();
      if (!error || !mayPass(error.status, failures))
        return { json, headers, error, isRepeat };
      isRepeat ||= !isUnsent && error.status !== 429;
      const pauseMs = session.link.pauseMs(failures);
      if (now() + pauseMs >= end || isRepeat && request.once) {
        if (isRepeat && request.method !== 'GET')
          throw outcomeUnknown(error.detail);
        throw problem(503, 'unreachable', error.detail);
      }
      await sleep(pauseMs, signal);
    }
  } finally {
    session.remove(id);
    unlisten();
  }
}
