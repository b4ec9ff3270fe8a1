// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads the stored events of a channel over plain HTTP, one page at a time.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
/** @import { ReadOptions } from '../types.js' */
import { sleep } from './connection.js';
import {
  checked, mistake, ofRequest, only, ownHeader, problem,
} from './messages.js';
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

/** @param {ReadOptions} options */
const filterOf = ({ subject, filter }) => subject === undefined ? filter
  : `subject IN (${[subject].flat().map(quoted)})`
    + (filter ? ` AND (${filter})` : '');

/** @type {(outcome: Message, name: string) => string} */
function header(outcome, name) {
  const value = ownHeader(checked(outcome), name);
  if (!value)
    throw problem(502, 'invalid_answer', `the answer has no ${name}`);
  return value;
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {ReadOptions} options
 * @param {string} [more] the names of further options
 */
function readerOf(session, channel, options, more = '') {
  only(options, `${ofRequest} subject filter last${more}`);
  // A variable that was never set must not select all subjects.
  if ('subject' in options && [options.subject].flat().some((x) => !x))
    throw mistake('subject has no value');
  const filter = filterOf(options);
  const note = omissionsOf(session, channel);
  const get = (/** @type {Message} */ query) => repeat(session,
    channelPath(channel, 'events', { ...query, ...filter && { filter } }),
    { method: 'GET', needs: 'map' }, options); // Only a list has `map`.
  /**
   * Moves `range.from` to the end, which the first page tells if necessary.
   * @param {Message} range
   */
  async function* pages(range, last = options.last) {
    for (let stalls = 0; !(+range.from >= +range.to); last = undefined) {
      const page = await get({ ...range, ...last !== undefined && { last } });
      const from = header(page, 'next-offset');
      if (!range.to && ownHeader(page, 'partition') === 'sealed')
        throw problem(410, 'epoch_mismatch', 'the channel has moved; use read');
      range.to ??= header(page, 'end-offset');
      range.epoch ??= header(page, 'epoch');
      yield page;
      note(...['warning', 'errors', 'error']
        .map((x) => ownHeader(page, `filter-${x}`)));
      stalls = from === range.from && from !== range.to ? stalls + 1 : 0;
      if (stalls > stallsMax)
        throw problem(504, 'timeout', `the read is stuck at offset ${from}`);
      if (stalls)
        await sleep(stallPauseMs);
      range.from = from;
    }
  }
  return /** @type {const} */ ([pages, get]);
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {ReadOptions} options
 */
export async function* read(session, channel, options = {}) {
  const [pages, get] = readerOf(session, channel, options);
  // Note where each partition ends, before the caller can add events.
  const latest = { from: 'latest', limit: 1 };
  const whole = await get(latest);
  const count = whole.error?.partitions ?? ownHeader(whole, 'partitions');
  /** @type {Message[]} */
  const ranges = [];
  // A channel that has moved into an engine has its older events in a sealed log,
  // which adds only those of the last matches that the partitions lack.
  let { last = NaN } = options;
  for (let i = count ? -1 : 0; i < (count || 1); ++i) {
    const log = count && { partition: i < 0 ? 'sealed' : i };
    const head = log ? await get({ ...latest, ...log }) : whole;
    if (i < 0 && head.error?.status === 400)
      continue;
    const range = { ...log, to: header(head, 'end-offset'), epoch: header(head, 'epoch') };
    if (last > 0 && ranges[0]?.partition === 'sealed') {
      for await (const page of pages({ ...range }))
        last -= page.json.length;
    }
    ranges.push(range);
  }
  for (const range of ranges) {
    const lacking = range.partition === 'sealed' ? last : NaN;
    if (lacking <= 0)
      continue;
    for await (const page of pages(range, lacking || undefined))
      yield* page.json;
  }
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {import('../types.js').HistoryOptions} options
 */
export async function history(session, channel, options = {}) {
  const [pages] = readerOf(session, channel, options, ' from');
  const [from, epoch] = `${options.from ?? 'earliest'}`.split(':').reverse();
  /** @type {Message} */
  const range = { from, ...epoch && { epoch } };
  const events = [];
  let removed;
  for await (const page of pages(range)) {
    events.push(...page.json);
    removed ??= +ownHeader(page, 'removed');
    if (removed && options.from !== 'earliest')
      throw problem(410, 'offset_trimmed',
        "the history has lost its start; from: 'earliest' accepts that");
    // A name may be absent only because no such event was published yet.
    if (ownHeader(page, 'filter-errors') && !ownHeader(page, 'filter-absent'))
      throw problem(400, 'filter-error', ownHeader(page, 'filter-error'));
  }
  return {
    // A later page may have events that were published during the first.
    events: events.slice(-(options.last ?? 0)),
    condition: { unchangedFrom: `${range.epoch}:${range.from}`,
      filter: filterOf(options) || 'TRUE' },
    removed: /** @type {number} */ (removed),
  };
}
