// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Publishes events only if nothing has happened since a read. It uses plain
// HTTP, where `repeat` sends the same request again until eventd answers.

import { batchHeaders, publishedOf } from './http.js';
import { stringify } from './json.js';
import {
  EventdError, completeNow, mistake, ofRequest, only, outcomeUnknown, ownHeader,
} from './messages.js';
import { partsOf, pathOf } from './nodes.js';
import { omissionsOf } from './omissions.js';
import { repeat } from './repeat.js';

/**
 * @param {import('./session.js').Session} session
 * @param {string} channel
 * @param {import('../types.js').Condition} condition
 * @param {any} events
 * @param {import('../types.js').RequestOptions} [options]
 * @returns {Promise<any>}
 */
export async function publishIf(session, channel, condition, events, options) {
  const { unchangedFrom, filter } = condition ?? {};
  if (!/^\d+:\d+$/.test(unchangedFrom))
    throw mistake('unchangedFrom must be EPOCH:OFFSET');
  only(condition, 'unchangedFrom filter');
  only(options, ofRequest);
  // `fetch` sends one byte for each character, and eventd expects UTF-8.
  const bytes = unescape(encodeURIComponent(filter ?? ''));
  if (/[^\t -~\x80-\xff]/.test(bytes))
    throw mistake('a condition must be one line of text');
  const outcome = await repeat(session, pathOf(...partsOf(channel)), {
    body: stringify([events].flat().map(completeNow)),
    more: { ...batchHeaders, 'eventd-if-unchanged-from': unchangedFrom,
      ...bytes && { 'eventd-conflict-filter': bytes } },
  }, options);
  const { error, isRepeat } = outcome;
  if (!error) {
    omissionsOf(session, channel)(ownHeader(outcome, 'filter-warning'));
    const { op, ...published } = publishedOf(outcome);
    return published;
  }
  // eventd answers 202 if an earlier attempt was stored. So a 412 is certain,
  // but another refusal says nothing about that attempt.
  if (isRepeat && error.status !== 412)
    throw outcomeUnknown(error.detail);
  throw new EventdError(error);
}
