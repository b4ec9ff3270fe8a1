// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads the stored events of a channel over plain HTTP, one page at a time.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
import { sleep } from './connection.js';
import { EventdError, problem } from './messages.js';
import { channelPath } from './nodes.js';
import { omissionsOf } from './omissions.js';
import { repeat } from './repeat.js';

// An engine may have nothing to give for a while. A read then pauses, and fails
// after so many pauses in a row.
const stallsMax = 50;
const stallPauseMs = 200;

/** Returns a CESQL expression with exactly this value. @param {string} text */
function quoted(text) {
  const doubled = text.replaceAll("'", "''");
  // No literal can have a single backslash before a quote, or at its end.
  const split = doubled.replace(/\\\\|\\(?='|$)/g,
    (x) => x[1] ? x : "', TRIM('\\ '), '");
  return split === doubled ? `'${split}'` : `CONCAT('${split}')`;
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {import('../types.js').ReadOptions} options
 */
export async function* read(session, channel, options = {}) {
  let { subject, filter } = options;
  if (subject !== undefined)
    filter = `subject = ${quoted(subject)}${filter ? ` AND (${filter})` : ''}`;
  const get = (/** @type {Message} */ query) => repeat(session,
    channelPath(channel, 'events', { ...query, ...filter && { filter } }),
    { method: 'GET', needs: 'map' }, options); // Only a list has `map`.
  /** @type {(outcome: Message, name: string) => string} */
  const header = ({ error, headers }, name) => {
    if (error)
      throw new EventdError(error);
    const value = headers.get(`eventd-${name}`);
    if (!value)
      throw problem(502, 'invalid_answer', `the answer has no ${name}`);
    return value;
  };

  // Note where each partition ends, before the caller can add events.
  const latest = { from: 'latest', limit: 1 };
  const whole = await get(latest);
  const count = whole.error?.partitions;
  const ranges = [];
  for (let partition = 0; partition < (count || 1); ++partition) {
    const head = count ? await get({ ...latest, partition }) : whole;
    ranges.push({ ...count && { partition }, from: 'earliest',
      to: header(head, 'end-offset'), epoch: header(head, 'epoch') });
  }
  const note = omissionsOf(session, channel);
  for (const range of ranges) {
    for (let stalls = 0; !(+range.from >= +range.to);) {
      const page = await get(range);
      const from = header(page, 'next-offset');
      note(...['warning', 'errors', 'error']
        .map((x) => page.headers?.get(`eventd-filter-${x}`)));
      yield* page.json;
      stalls = from === range.from ? stalls + 1 : 0;
      if (stalls > stallsMax)
        throw problem(504, 'timeout', `the read is stuck at offset ${from}`);
      if (stalls)
        await sleep(stallPauseMs);
      range.from = from;
    }
  }
}
