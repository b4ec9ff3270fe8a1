// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Events for later. All but their publish uses plain HTTP.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
/** @import { PublishOptions, RequestOptions } from '../types.js' */
import {
  EventdError, checked, jsonOf, mistake, ofRequest, only, outcomeUnknown,
  ownSource, problem,
} from './messages.js';
import { channelPath } from './nodes.js';
import { repeat } from './repeat.js';

/**
 * Returns the fields of a publish for its time or delay, in milliseconds.
 * @type {(options?: PublishOptions) => Message}
 */
export function whenOf({ deliverAt, delayMs } = {}) {
  if (delayMs !== undefined) {
    if (deliverAt !== undefined)
      throw mistake('give deliverAt or delayMs, not both');
    if (!Number.isFinite(delayMs))
      throw mistake('delayMs must be a number');
    return { delayMs: Math.max(Math.ceil(delayMs), 0) };
  }
  if (deliverAt === undefined)
    return {};
  // Date would read a time without a zone as a local one.
  const ms = typeof deliverAt === 'string'
    && !/^[-\d]{10}[T ][\d:.]+(Z|[+-]\d\d:\d\d)$/i.test(deliverAt)
    ? NaN : new Date(deliverAt ?? NaN).getTime();
  if (isNaN(ms))
    throw mistake('deliverAt must be a valid time with a zone');
  // Date drops what is below a millisecond, which would make the event early.
  const isCut = typeof deliverAt === 'number' ? deliverAt > ms
    : /\.\d{3}0*[1-9]/.test(`${deliverAt}`);
  return { deliverAt: Math.max(isCut ? ms + 1 : ms, 0) };
}

/** Takes the answer for events that should wait. @param {any} published */
export function checkDelayed(published) {
  if (published.deliverAt === undefined) {
    throw problem(501, 'not_scheduled', 'the events were stored and are '
      + 'delivered now, because the node is too old to keep them for later');
  }
  return published;
}

/** @param {any} item */
const withTime = (item) => ({ ...item, deliverAt: Date.parse(item.deliverAt) });

/**
 * @param {Session} session
 * @param {string} channel
 * @param {RequestOptions} [options]
 */
export async function* scheduled(session, channel, options) {
  only(options, ofRequest);
  for (let query = {}; query;) {
    const path = channelPath(channel, 'scheduled', query);
    const { json } = checked(
      await repeat(session, path, { method: 'GET', needs: 'items' }, options));
    yield* json.items.map(withTime);
    if (jsonOf(json.next) === jsonOf(query))
      throw problem(502, 'invalid_answer', 'the next page is the same');
    query = json.next;
  }
}

/** An older node tells of another source only in words. @param {Message} x */
const doesNotWait = (x) => x.field === 'id' && [404, 409].includes(x.status)
  && !/, but one from "/.test(x.detail);

/**
 * Makes a request about one event. Resolves with undefined if it does not wait.
 * @param {Session} session
 * @param {string} method
 * @param {string} route
 * @param {string} channel
 * @param {import('../types.js').EventName} event
 * @param {RequestOptions} [options]
 */
export async function about(session, method, route, channel, event, options) {
  only(options, ofRequest);
  const { id, source = ownSource } = event;
  if (typeof id !== 'string')
    throw mistake('name the event with an object that has its id');
  const path = channelPath(channel, `scheduled${route}`, { id, source });
  // A second "send now" could fire the next timer with this id.
  const request = { method, needs: 'deliverAt', once: method === 'POST' };
  const { json, error, isRepeat }
    = await repeat(session, path, request, options);
  if (error && !doesNotWait(error))
    throw new EventdError(error);
  if (error?.status === 404 && isRepeat && method !== 'GET') {
    throw outcomeUnknown('no such event waits now, but an '
      + 'attempt without an answer may have removed it');
  }
  return json && withTime(json);
}
