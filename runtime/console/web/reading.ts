// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads pages of a channel. To follow it, the console asks for one page at a time,
// the next or the newest. So it does the same work however busy the channel is.

import { type ApiError, type Query, parseExactly, request } from './api';
import { type Item, callPath } from './model';

export interface CloudEvent {
  id: string; source: string; type: string; subject?: string; data?: unknown; data_base64?: string;
}

export interface StoredEvent extends CloudEvent {
  eventdoffset: string; eventdtime: string; eventdpartition?: string;
}

/** The events that match among the offsets from `from` to before `to`. */
export interface Slice {
  events: StoredEvent[]; from: number; to: number; earliest: number; end: number; epoch: string;
}

export const pageEvents = 50;

/** A search for matches ends after so many offsets or requests. The user can go on. */
const [searchedMax, requestsMax] = [100_000, 20];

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

export async function read(log: Item, query: Query) {
  const answer = await request(callPath(log, 'events'), { query: { ...query, filter: filterOf(query.filter as string) } });
  const header = (name: string) => answer.headers.get(`eventd-${name}`) ?? '';
  return {
    events: parseExactly(await answer.text()) as StoredEvent[], epoch: header('epoch'),
    to: +header('next-offset'), earliest: +header('earliest-offset'), end: +header('end-offset'),
  };
}

/** Reads one page from a position. With `last`, it fills that page up. */
export async function readForward(log: Item, query: Query, last?: Slice): Promise<Slice> {
  const events = [...last?.events ?? []];
  if (last && events.length >= pageEvents)
    return last;
  for (let i = 1, from = last?.to ?? query.from; ; ++i) {
    const page = await read(log, { ...query, from, epoch: last?.epoch, limit: pageEvents - events.length });
    events.push(...page.events);
    from = page.to;
    if (events.length >= pageEvents || page.to >= Math.min(page.end, Number(query.to ?? Infinity)) || i === requestsMax)
      return { ...page, events, from: Number(events[0]?.eventdoffset ?? page.to) };
  }
}

/** Moves a page on by at most its length, so that it skips no event. */
export async function readOn(log: Item, query: Query, last: Slice): Promise<Slice> {
  const page = await readForward(log, query, { ...last, events: [] });
  const events = [...last.events, ...page.events].slice(-pageEvents);
  return { ...page, events, from: Number(events[0]?.eventdoffset ?? page.to) };
}

/** Reads the newest page before an offset, newest first. What `last` has is not read again. */
export async function readBackward(log: Item, query: Query, before: number, last?: Slice): Promise<Slice> {
  const head = await read(log, { ...query, from: 'latest', limit: 1 });
  const known = last?.epoch === head.epoch && last.to <= head.end ? last : undefined;
  const to = Math.min(before, head.end);
  const floor = Math.max(head.earliest, known?.to ?? 0, to - searchedMax);
  let events: StoredEvent[] = [], from = to;
  // The steps grow while few events match. A step with more than a page of them is tried smaller.
  for (let i = 0, step = pageEvents; from > floor && events.length < pageEvents && i < requestsMax; ++i) {
    const begin = Math.max(floor, from - step);
    const page = await readForward(log, { ...query, from: begin, to: from }).catch((why: ApiError) => {
      if (why.status !== 410)
        throw why;
    });
    // Retention has overtaken the search.
    if (!page)
      break;
    if (page.to < from) {
      step = Math.ceil((from - begin) / 4);
      continue;
    }
    events.push(...page.events.reverse());
    [from, step] = [begin, page.events.length < pageEvents / 8 ? step * 4 : step];
  }
  if (known && from <= known.to)
    [events, from] = [[...events, ...known.events], known.from];
  if (events.length > pageEvents)
    from = +events[pageEvents - 1].eventdoffset;
  return { ...head, events: events.slice(0, pageEvents), from, to };
}
