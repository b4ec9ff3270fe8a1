// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Events for later. Listing and cancelling always use plain HTTP.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
/** @import { PublishOptions, RequestOptions } from '../types.js' */
import { now, silentMs } from './connection.js';
import { EventdError, ownSource, problem } from './messages.js';
import { partsOf, pathOf } from './nodes.js';
import { timeoutOf } from './request.js';

/**
 * Returns the fields of a publish for its time or delay, in milliseconds.
 * @type {(options?: PublishOptions) => Message}
 */
export function whenOf({ deliverAt, delayMs } = {}) {
  if (delayMs !== undefined) {
    if (deliverAt !== undefined)
      throw new TypeError('give deliverAt or delayMs, not both');
    if (!Number.isFinite(delayMs) || delayMs < 0)
      throw new TypeError('delayMs must be a number that is not negative');
    return { delayMs: Math.ceil(delayMs) };
  }
  if (deliverAt === undefined)
    return {};
  // Date would read a time without a zone as a local one.
  const ms = typeof deliverAt === 'string'
    && !/^[-\d]{10}[T ][\d:.]+(Z|[+-]\d\d:\d\d)$/i.test(deliverAt)
    ? NaN : new Date(deliverAt ?? NaN).getTime();
  if (Number.isNaN(ms))
    throw new TypeError('deliverAt must be a valid time with a zone');
  // Date drops what is below a millisecond, which would make the event early.
  const isCut = typeof deliverAt === 'number' ? deliverAt > ms
    : /\.\d{3}0*[1-9]/.test(`${deliverAt}`);
  return { deliverAt: Math.max(ms + Number(isCut), 0) };
}

/** Takes the answer for events that should wait. @param {any} published */
export function checkDelayed(published) {
  if (published.deliverAt === undefined) {
    throw problem(501, 'not_scheduled', 'the events were stored and are '
      + 'delivered now, because the node is too old to keep them for later');
  }
  return published;
}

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
 * @param {string} method
 * @param {string} channel
 * @param {Message} query
 * @param {RequestOptions} options
 */
async function ask(session, method, channel, query, options = {}) {
  const [namespace, ...rest] = partsOf(channel);
  const path = pathOf('v1', 'namespaces', namespace,
    ...rest.length > 1 ? [] : ['channels'], ...rest, 'scheduled')
    + `?${new URLSearchParams(query)}`.replaceAll('+', '%20');
  const end = now() + timeoutOf(options, 30_000);
  const stop = new AbortController();
  const { signal } = stop;
  const abort = () => stop.abort(options.signal?.reason);
  const id = session.admit().add(
    { start() {}, take() {}, lose() {}, end: (why) => stop.abort(why) });
  options.signal?.addEventListener('abort', abort);
  try {
    for (let failures = 0, isRepeat = false; ; ++failures) {
      const { json, error, isUnsent } = await session.nodes.ask(path, {
        method, signal, needs: method === 'GET' ? 'items' : 'cancelled',
        silenceMs: Math.min(silentMs * (failures + 1), end - now()) });
      signal.throwIfAborted();
      if (!error || !mayPass(error.status, failures))
        return { json, error, isRepeat };
      isRepeat ||= !isUnsent && error.status !== 429;
      const pauseMs = session.link.pauseMs(failures);
      if (now() + pauseMs >= end) {
        if (isRepeat && method !== 'GET')
          throw problem(504, 'outcome-unknown', error.detail);
        throw problem(503, 'unreachable', error.detail);
      }
      await new Promise((resolve) => {
        const timer = setTimeout(resolve, pauseMs);
        signal.onabort = () => resolve(clearTimeout(timer));
      });
    }
  } finally {
    session.remove(id);
    options.signal?.removeEventListener('abort', abort);
  }
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {RequestOptions} [options]
 */
export async function* scheduled(session, channel, options) {
  for (let query = {}; query;) {
    const { json, error } = await ask(session, 'GET', channel, query, options);
    if (error)
      throw new EventdError(error);
    for (const x of json.items)
      yield { ...x, deliverAt: Date.parse(x.deliverAt) };
    if (JSON.stringify(json.next) === JSON.stringify(query))
      throw problem(502, 'invalid_answer', 'the next page is the same');
    query = json.next;
  }
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {{ id: string, source?: string }} event
 * @param {RequestOptions} [options]
 */
export async function cancel(session, channel, event, options) {
  const { id, source = ownSource } = event;
  if (typeof id !== 'string')
    throw new TypeError('cancel needs an object with the id of an event');
  const { error, isRepeat }
    = await ask(session, 'DELETE', channel, { id, source }, options);
  if (error && !(error.field === 'id' && [404, 409].includes(error.status)))
    throw new EventdError(error);
  if (error?.status === 404 && isRepeat) {
    throw problem(504, 'outcome-unknown', 'no such event waits now, but an '
      + 'attempt without an answer may have removed it');
  }
  return !error;
}
