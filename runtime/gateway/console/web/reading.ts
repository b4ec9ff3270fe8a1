// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads pages of a channel. To follow it, the console asks for one page at a time,
// the next or the newest. So it does the same work however busy the channel is.

import { type ApiError, type Query, parseExactly, request } from './api';
import { counted } from './format';
import { type Item, callPath } from './model';

export interface CloudEvent {
  id: string; source: string; type: string; subject?: string; data?: unknown; data_base64?: string;
}

export interface StoredEvent extends CloudEvent {
  eventdoffset: string; eventdtime: string; eventdpartition?: string;
}

/** The events that match among the offsets from `from` to before `to`. */
export interface Slice {
  events: StoredEvent[]; from: number; to: number; earliest: number; end: number; epoch: string; account: Account;
}

/** What a search has left out, and what is probably a mistake in its filter. */
export interface Account { removed?: number; filterErrors?: number; filterError?: string; warning?: string }

export const joined = (...all: (Account | undefined)[]): Account => all.reduce<Account>((a, b = {}) => ({
  removed: (a.removed ?? 0) + (b.removed ?? 0), filterErrors: (a.filterErrors ?? 0) + (b.filterErrors ?? 0),
  filterError: a.filterError || b.filterError, warning: a.warning || b.warning,
}), {});

export const omissions = ({ removed, filterErrors, filterError, warning }: Account) => [
  warning,
  !!removed && `retention has removed up to ${counted(removed, 'event')} of this range`,
  !!filterErrors && `the filter failed on ${counted(filterErrors, 'event')}, such as ${filterError}`,
].flatMap((x) => x || []);

export const pageEvents = 50;

/** A search for matches ends after so many offsets or requests. The user can go on. */
const [searchedMax, requestsMax] = [100_000, 20];

/** With the index, a search has no limit in offsets. So many steps can reach and bisect a billion. */
const lookupStepsMax = 60;

/** eventd ends a page that is larger than this because of its size, and not because it has scanned too much. */
const largePageBytes = 1 << 20;

/** What only a condition has. Anything else is a text to search for. */
const operators = /[=<>(]|\b(AND|X?OR|NOT) \S|\b[Ll][Ii][Kk][Ee] *['"]|^(not )?exists \w|\bEXISTS \w/;

/** Returns the text to search for, or nothing if the user has typed a condition. Quotes make anything a text. */
export const searchedText = (typed = '') => typed.trim().match(/^"([^"]*)"$|^'([^']*)'$/)?.slice(1).join('')
  ?? (operators.test(typed) ? '' : typed.trim());

/** Turns what the user has typed into a filter. */
export function filterOf(typed = '') {
  // eventd lowers each character by itself. A pattern cannot have a backslash everywhere, so `_` stands for it.
  const pattern = [...searchedText(typed)].map((x) => ({ '%': '\\%', '_': '\\_', '\\': '_', "'": "''" })[x] ?? x.toLowerCase()).join('');
  return pattern ? ['id', 'type', 'source', 'subject', 'data'].map((x) => `TRY(LOWER(${x}) LIKE '%${pattern}%')`).join(' OR ') : typed.trim();
}

/** Returns the filter for an attribute that has exactly this text. */
export function equality(attribute: string, text: string) {
  const doubled = text.replaceAll("'", "''");
  // No literal can have a single backslash before a quote, or at its end.
  const split = doubled.replace(/\\\\|\\(?='|$)/g, (x) => x.length > 1 ? x : "', TRIM('\\ '), '");
  return `${attribute} = ${split === doubled ? `'${split}'` : `CONCAT('${split}')`}`;
}

/** Returns the subject if the filter is one that `equality` makes for a subject. */
export function subjectOf(filter = '') {
  const [, literal = ''] = filter.match(/^subject = (?:CONCAT\()?'(.*)'\)?$/s) ?? [];
  const subject = literal.replaceAll("', TRIM('\\ '), '", '\\').replaceAll("''", "'");
  return equality('subject', subject) === filter ? subject : '';
}

/** A log in an engine such as Kafka has no index. */
export const hasIndex = ({ figures }: Item) => ['eventd', 'memory'].includes(figures.engine ?? 'eventd');

const literals = /'(\\.|[^'\\])*'|"(\\.|[^"\\])*"/g;
const indexedComparison = /(?<![\w.])(id|subject|type)\s*(=|IN\b)|'\s*=\s*(id|subject|type)\b/i;

/** This is a guess. If it is wrong, eventd scans, and `readBackward` notices that. */
const mayUseIndex = (log: Item, typed = '') => hasIndex(log) && !searchedText(typed)
  && indexedComparison.test(typed.replace(literals, "''"));

export async function read(log: Item, query: Query) {
  const answer = await request(callPath(log, 'events'), { query: { ...query, filter: filterOf(query.filter as string) } });
  const header = (name: string) => answer.headers.get(`eventd-${name}`) ?? '';
  const text = await answer.text();
  return {
    events: parseExactly(text) as StoredEvent[], isLarge: text.length > largePageBytes, epoch: header('epoch'),
    to: +header('next-offset'), earliest: +header('earliest-offset'), end: +header('end-offset'),
    account: {
      removed: query.from === 'earliest' ? 0 : +header('removed'), filterErrors: +header('filter-errors'),
      filterError: header('filter-error'), warning: header('filter-warning'),
    },
  };
}

/** Reads one page from a position. With `last`, it fills that page up. With `scansOnce`, only large events cause a second request. */
export async function readForward(log: Item, query: Query, last?: Slice, scansOnce = false): Promise<Slice> {
  const events = [...last?.events ?? []];
  if (last && events.length >= pageEvents)
    return last;
  for (let i = 1, from = last?.to ?? query.from, account = last?.account; ; ++i) {
    const page = await read(log, { ...query, from, epoch: last?.epoch, limit: pageEvents - events.length });
    events.push(...page.events);
    [from, account] = [page.to, joined(account, page.account)];
    if (events.length >= pageEvents || page.to >= Math.min(page.end, Number(query.to ?? Infinity)) || i === requestsMax
        || scansOnce && !page.isLarge)
      return { ...page, events, account, from: Number(events[0]?.eventdoffset ?? page.to) };
  }
}

/** Moves a page on by at most its length, so that it skips no event. */
export async function readOn(log: Item, query: Query, last: Slice): Promise<Slice> {
  const page = await readForward(log, query, { ...last, events: [] });
  const events = [...last.events, ...page.events].slice(-pageEvents);
  return { ...page, events, from: Number(events[0]?.eventdoffset ?? page.to) };
}

/**
 * Reads the newest page before an offset, newest first. What `last` has is not read again.
 * eventd reads only forward, so this steps back, and the steps grow while few events match.
 */
export async function readBackward(log: Item, query: Query, before: number, last?: Slice): Promise<Slice> {
  const head = await read(log, { ...query, from: 'latest', limit: 1 });
  const to = Math.min(before, head.end);
  const isLookup = mayUseIndex(log, query.filter as string), scanFloor = to - searchedMax;
  // These older events are read already: by the last poll, or by a step that had more than a page.
  let known: Pick<Slice, 'events' | 'from' | 'to' | 'account'> | undefined = last?.epoch === head.epoch && last.to <= head.end ? last : undefined;
  let floor = Math.max(head.earliest, known?.to ?? 0, isLookup ? 0 : scanFloor);
  let events: StoredEvent[] = [], from = to, step = pageEvents, bisects = false, account: Account = head.account;
  for (let i = 0; from > floor && events.length < pageEvents && i < (isLookup ? lookupStepsMax : requestsMax); ++i) {
    const isFar = from <= scanFloor;
    const half = bisects ? Math.max(pageEvents, Math.ceil((from - floor) / 2)) : Infinity;
    const begin = Math.max(floor, from - Math.min(step, half), isFar ? 0 : scanFloor);
    const range = { from: begin > head.earliest ? begin : 'earliest', to: from };
    const page = await readForward(log, { ...query, ...range }, undefined, isFar).catch((why: ApiError) => {
      if (why.status !== 410)
        throw why;
    });
    // Retention has overtaken the search, or eventd has to scan a range that is too long for one request.
    if (!page || isFar && page.to < from && page.events.length < pageEvents)
      break;
    page.events.reverse();
    if (page.to < from) {
      [known, floor, bisects] = [{ ...page, from: begin }, page.to, true];
    } else {
      events.push(...page.events);
      account = joined(account, page.account);
      [from, step] = [begin, page.events.length < pageEvents / 8 ? step * 4 : step];
    }
  }
  if (known && from <= known.to)
    [events, from, account] = [[...events, ...known.events], known.from, joined(account, known.account)];
  if (events.length > pageEvents)
    from = +events[pageEvents - 1].eventdoffset;
  return { ...head, events: events.slice(0, pageEvents), from, to, account };
}
