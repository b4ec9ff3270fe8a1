// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Browses and follows the events of a channel.

import { useMemo, useRef, useState } from 'preact/hooks';

import { type Query, root } from './api';
import { EraseButton, EraseDialog, type EraseTarget } from './erase_dialog';
import { count, counted, cut, indented, moment, positionOf, sum } from './format';
import { type Item, linkTo } from './model';
import {
  type CloudEvent, type Slice, type StoredEvent, equality, hasIndex, joined, omissions, pageEvents, read, readBackward, readForward,
  readOn, searchedText, subjectOf,
} from './reading';
import { ReplayButton, type Search } from './replay_dialog';
import { canCall } from './session';
import { go, here, isAway, route, usePoll } from './state';
import { type Column, Table } from './table';
import { Await, Button, Card, Code, Copy, Empty, Facts, Field, Forbidden, Form, Modal, Notice, PollProblem, type Values } from './ui';

/** So many partitions are shown together. Of more, the user chooses one. */
const mergedMax = 16;

export const partitionsOf = ({ figures }: Item) => figures.partitions ?? figures.byPartition?.length ?? 1;

/** An offset without a partition belongs to the sealed log of a channel that has moved. */
const hasSeveralLogs = (item: Item) => partitionsOf(item) > 1 || !!item.figures.sealed;

/** @param sealed the value that stands for the sealed log */
export const PartitionField = ({ of, value, all, sealed = 'sealed' }: { of: Item; value?: string; all?: boolean; sealed?: string }) => (
  !hasSeveralLogs(of) ? null : (
    <Field label="Partition">
      <select name="partition">
        {all && <option value="">All</option>}
        {of.figures.sealed && <option value={sealed} {...{ defaultSelected: value === 'sealed' }}>Before the move</option>}
        {Array.from({ length: partitionsOf(of) }, (_, i) => <option {...{ defaultSelected: String(i) === value }}>{i}</option>)}
      </select>
    </Field>));

const textOf = (x: CloudEvent, print: (data: unknown) => string = JSON.stringify) => x.data_base64
  ?? (typeof x.data === 'string' ? x.data : print(x.data) ?? '');

const linkToEvent = (x: StoredEvent) => here({ event: x.eventdoffset, in: x.eventdpartition });

const at = (position: Query) => here({ from: '', before: '', follow: '', ...position });

/** Selects the events of a subject. If the partitions are too many to show together, it stays in the given one. */
export const historyQuery = (subject: string, log?: Item, partition?: string | number): Query => (
  { tab: 'events', filter: equality('subject', subject), partition: log && partitionsOf(log) <= mergedMax ? '' : partition });

const SubjectLink = ({ log, of: { subject, eventdpartition }, max = Infinity }: { log: Item; of: Partial<StoredEvent>; max?: number }) => (
  !subject ? null : (
    <a href={linkTo(log, historyQuery(subject, log, eventdpartition))} title={`Show all events of ${subject}`}>
      <code>{cut(subject, max)}</code>
    </a>));

const previews = new WeakMap<StoredEvent, string>();
const previewOf = (x: StoredEvent) => previews.get(x) ?? previews.set(x, cut(textOf(x), 200)).get(x);

const columnsOf = (log: Item): Column<StoredEvent>[] => [
  ...hasSeveralLogs(log) ? [{ title: 'Partition', cell: (x: StoredEvent) => x.eventdpartition ?? 'sealed' }] : [],
  { title: 'Offset', cell: (x) => <a href={linkToEvent(x)}>{x.eventdoffset}</a> },
  { title: 'Stored', cell: (x) => <span class="muted">{moment(x.eventdtime)}</span>, look: 'extra' },
  { title: 'Type', cell: (x) => <span class="tag">{cut(x.type, 40)}</span> },
  { title: 'Subject', cell: (x) => <SubjectLink log={log} of={x} max={32} /> },
  { title: 'Id', cell: (x) => <code>{cut(x.id, 18)}</code>, look: 'extra' },
  { title: 'Data', cell: (x) => <code class="muted">{previewOf(x)}</code>, look: 'wide' },
];

const EventTable = ({ log, events }: { log: Item; events: StoredEvent[] }) => (
  <Table rows={events} columns={columnsOf(log)} linkOf={linkToEvent} keyOf={(x) => `${x.eventdpartition} ${x.eventdoffset}`} />);

/** `trace` is the address of its trace. `children` are more buttons. */
export function EventDetails({ log, of: x, trace, children }: { log: Item; of: CloudEvent; trace: string; children?: preact.ComponentChildren }) {
  const { data, data_base64: base64, ...attributes } = x;
  return <>
    <div class="row">
      <a class="button primary" href={trace}>Trace this event</a>
      {children}
      <Copy label="Copy as JSON" text={indented(x)} />
    </div>
    <Facts rows={Object.fromEntries(Object.entries(attributes).map(([name, y]) => (
      [name, name === 'subject' ? <SubjectLink log={log} of={x} /> : <code>{String(y)}</code>])))} />
    <h3>{base64 ? 'Data (base64)' : data === undefined ? 'No data' : 'Data'}</h3>
    {textOf(x) && <Code text={textOf(x, indented)} />}
  </>;
}

function EventPanel({ log, offset, partition, version, onErase }: {
  log: Item; offset: string; partition?: string; version: number; onErase: (target: EraseTarget) => void;
}) {
  const page = usePoll(`${offset} ${partition} ${version}`, () => read(log, { from: offset, limit: 1, partition }), 0);
  const [found] = page.data?.events ?? [];
  const body = useMemo(() => found?.eventdoffset === offset
    ? <EventDetails log={log} of={found} trace={linkTo(log, { tab: 'trace', offset, partition })}>
      <EraseButton log={log} label="Erase event" onClick={() => onErase({ event: found, epoch: page.data!.epoch })} />
    </EventDetails>
    : <Empty icon="search" title="There is no event at this offset" />, [found]);
  return (
    <Modal title={`Event at offset ${offset}`} look="drawer" onClose={() => go(here({ event: '', in: '' }))}>
      <Await of={page}>{() => body}</Await>
    </Modal>);
}

/** What the list shows. It has a slice for each partition. */
interface Shown {
  slices: Slice[];
  events: StoredEvent[];
  follows: boolean;
  /** Events that came too fast to be listed, and the offset of the first. */
  skipped?: { count: number; from: number };
}

/** From a position, it begins to follow if the user asks, or at the end of the log. */
async function showFrom(log: Item, { from, filter, partition = '0', follow }: Values, last?: Shown): Promise<Shown> {
  const query = { from, filter, partition };
  const x = await (last?.follows ? readOn(log, query, last.slices[0]) : readForward(log, query, last?.slices[0]));
  return { slices: [x], events: x.events, follows: !!follow || last?.follows || x.to >= x.end };
}

async function showNewest(log: Item, { before, filter, partition }: Values, last?: Shown): Promise<Shown> {
  const merges = !partition && !before && partitionsOf(log) <= mergedMax;
  const slices = await Promise.all((merges ? [...Array(partitionsOf(log)).keys(), ...log.figures.sealed?.storedEvents ? ['sealed'] : []] : [partition ?? 0]).map((x, i) => (
    readBackward(log, { filter, partition: x }, before ? +before : Infinity, last?.slices[i]))));
  const all = slices.flatMap((x) => x.events);
  if (slices.length > 1)
    all.sort((a, b) => Date.parse(b.eventdtime) - Date.parse(a.eventdtime));
  const events = all.slice(0, pageEvents);
  let skipped = last?.skipped;
  slices.forEach((x, i) => {
    const seen = last?.slices[i]?.epoch === x.epoch ? last.slices[i].to : Infinity;
    const n = Math.max(0, x.from - seen) + x.events.filter((y) => +y.eventdoffset >= seen && !events.includes(y)).length;
    if (n > 0)
      skipped = { count: (skipped?.count ?? 0) + n, from: skipped?.from ?? seen };
  });
  return { slices, events, follows: !before, skipped };
}

/** A search from a position covers the rest of the log. Any other covers only the offsets that it has read. */
function searchOf(log: Item, [x, ...others]: Slice[]): Search {
  const { from, filter: typed, partition = '0' } = route().query;
  const [isOnlyPage, isPartitioned] = [!from || from === 'latest', hasSeveralLogs(log) && partition !== 'sealed'];
  const bounds = isOnlyPage ? { from: Math.max(x.from, x.earliest), to: x.to } : { from, to: x.end };
  const notes = [
    isOnlyPage && x.from > x.earliest && 'This covers only the events on this page. To replay older ones, search from a time',
    !isOnlyPage && x.to < x.end && 'The range goes beyond this page, to the end of the log',
    isPartitioned && `The search covers only partition ${partition}. The replay command can cover all partitions`,
  ].flatMap((y) => y || []);
  return others.length > 0 ? {} : { typed, notes, range: { ...bounds, epoch: x.epoch, partition: isPartitioned ? partition : '' } };
}

function Paging({ log, of: { slices, follows, skipped }, isStill }: { log: Item; of: Shown; isStill: boolean }) {
  const { from, before, filter } = route().query;
  const [x] = slices;
  const matches = sum(slices.map((y) => y.events.length));
  // A range of offsets also has those of erased events.
  const searched = `${log.figures.erased ? 'up to ' : ''}${counted(sum(slices.map((y) => y.to - y.from)), 'event')}`;
  const told = filter && !from ? `${count(matches)} of ${searched} ${searchedText(filter) ? 'contain this text' : 'match'}`
    : slices.length > 1 ? 'Newest events from all partitions. Choose one to see older events.'
      : x.end > x.earliest ? `The log holds offsets ${count(x.earliest)} to ${count(x.end - 1)}` : '';
  const state = isAway() ? 'Not following' : isStill ? 'Updates paused'
    : from && x.to < x.end ? `Following, ${count(x.end - x.to)} behind` : 'Following';
  return (
    <header>
      <span class="muted">{told}</span>
      <div class="row">
        {skipped && <span class="muted">Skipped {(filter || log.figures.erased) && 'up to '}{counted(skipped.count, 'event')} to keep up</span>}
        {follows && <span class={isStill ? 'live held' : 'live'}>{state}</span>}
        {(from || before) && <a class="button small" href={at({})}>Newest</a>}
        {slices.length === 1 && <>
          {skipped && <a class="button small" href={at({ from: skipped.from, follow: 1 })}>Follow without gaps</a>}
          {follows ? <a key="follow" class="button small" href={at({ before: x.to })}>Stop</a>
            : <a key="follow" class="button small" href={at({ from: x.from, follow: 1 })}>Follow from here</a>}
          {!follows && <a key="later" class="button small" href={at({ from: x.to })}>Later</a>}
          {x.from > x.earliest && <a key="earlier" class="button small" href={at({ before: x.from })}>Earlier</a>}
        </>}
        <ReplayButton key="replay" log={log} search={searchOf(log, slices)} />
      </div>
    </header>);
}

function NoEvents({ log, of: { slices } }: { log: Item; of: Shown }) {
  const { filter, from, before } = route().query;
  const unsearched = from ? 0 : sum(slices.map((x) => Math.max(0, x.from - x.earliest)));
  if (filter && unsearched > 0)
    return (
      <Empty icon="search" title="No matches so far">
        <p>Not searched yet: {log.figures.erased && 'up to '}{counted(unsearched, 'older event')}.</p>
        <a class="button" href={at({ from: 'earliest' })}>Search all</a>
      </Empty>);
  if (!filter && !from && log.figures.erased)
    return <Empty icon="search" title="No events on this page"><p>This channel has {counted(log.figures.erased, 'erased event')}.</p></Empty>;
  if (filter || from || before)
    return <Empty icon="search" title={filter ? 'No matches so far' : 'No events from here on yet'} />;
  return (
    <Empty icon="log" title="No events yet">
      <p>A new Subscription starts with new events, so subscribe first. Then publish with the button above, or from a shell:</p>
      <Code text={curlExample(log)} />
    </Empty>);
}

export const curlExample = ({ kind, ns, name }: Item) => (
  `curl '${root}${ns}/${kind.id === 'channels' ? '' : `${kind.plural}/`}${name}?type=order.placed' --json '{"apples": 3}'`);

const indexed = ['id', 'subject', 'type'] as const;

/** The search for a text only scans. So the index is asked too, once for each attribute. */
function findExactly(log: Item, { filter, from, before }: Values) {
  const text = searchedText(filter);
  return Promise.all((text && hasIndex(log) ? indexed : []).map(async (attribute) => {
    const query = { filter: equality(attribute, text) };
    const { events } = await (from ? readForward(log, { ...query, from }, undefined, true)
      : readBackward(log, query, before ? +before : Infinity));
    return { attribute, text, events };
  }));
}

type ExactMatches = Awaited<ReturnType<typeof findExactly>>[number];

/** Returns the exact matches that the list has not reached. It leaves out a frequent value that fills the list anyway. */
function beyond(shown: Shown | undefined, { attribute, text, events }: ExactMatches) {
  if (!shown)
    return events;
  const isFrequent = Math.min(events.length, shown.events.length) >= pageEvents && shown.events.some((x) => x[attribute] === text);
  const [{ from, to }] = shown.slices;
  return events.filter((x) => !isFrequent && (route().query.from ? +x.eventdoffset >= to : +x.eventdoffset < from));
}

function Results({ log }: { log: Item }) {
  const { query, query: { from, before, filter, partition, follow } } = route();
  const box = useRef<HTMLDivElement>(null);
  // Nobody can click on a row that moves.
  const isHeld = () => !!box.current?.querySelector('tbody:hover, tbody :focus-visible');
  const loaded = usePoll<Shown>(JSON.stringify([from, before, filter, partition, follow, partitionsOf(log)]),
    async (last) => last && isHeld() ? last : (from ? showFrom : showNewest)(log, query, last), before ? 0 : 1000);
  const lookups = usePoll(JSON.stringify([from, before, filter]), () => findExactly(log, query), 0);
  const exact = lookups.data?.map((x) => ({ ...x, events: beyond(loaded.data, x) })).filter((x) => x.events.length > 0) ?? [];
  const show = (shown: Shown) => (
    <Card>
      <Paging log={log} of={shown} isStill={isHeld() || isAway() || !!loaded.error} />
      {shown.events.length > 0 ? <EventTable log={log} events={shown.events} /> : exact.length === 0 && <NoEvents log={log} of={shown} />}
    </Card>);
  return (
    <div ref={box} class="stack">
      {!loaded.error && <PollProblem error={lookups.error} />}
      {omissions(joined(...loaded.data?.slices.map((x) => x.account) ?? [])).map((x) => (
        <Notice tone="warn"><p class="sentence">{x}.</p></Notice>))}
      {exact.map(({ attribute, text, events }) => (
        <Card key={attribute} title={`${!loaded.data ? 'Events' : from ? 'Later events' : 'Older events'} with exactly this ${attribute}`}
          aside={<a class="button small" href={at({ filter: equality(attribute, text) })}>All with this {attribute}</a>}>
          <EventTable log={log} events={events} />
        </Card>))}
      <Await of={loaded}>{show}</Await>
    </div>);
}

/** Returns a number that grows whenever the channel reports more erased events. Retention lowers its count. */
function useErases({ figures: { erased = 0 } }: Item) {
  const seen = useRef({ erased, times: 0 }).current;
  [seen.erased, seen.times] = [erased, seen.times + +(erased > seen.erased)];
  return seen.times;
}

export function Events({ item: log }: { item: Item }) {
  const { query } = route();
  const [target, setTarget] = useState<EraseTarget>();
  const [ownErases, setOwnErases] = useState(0);
  // The list and the open event keep what they have read, so an erase makes them start afresh.
  const version = ownErases + useErases(log);
  const subject = subjectOf(query.filter);
  if (!canCall(log, 'get', 'events'))
    return <Card><Forbidden right="read the events of this channel" /></Card>;
  const partition = query.partition ?? (query.from || query.before ? '0' : '');
  return <>
    <Form defaults={[query.from, query.filter, partition].join()} look="toolbar"
      onSubmit={(values) => go(at({ ...values, from: positionOf(values.from) }))}>
      <Field label="Filter or text" isWide>
        <input name="filter" class="mono" spellcheck={false} defaultValue={query.filter}
          placeholder="a word, or type = 'order.paid' AND data.total > 100" />
      </Field>
      <Field label="From offset or time">
        <input name="from" list="positions" autocomplete="off" defaultValue={query.from} placeholder="newest" />
      </Field>
      <PartitionField of={log} value={partition} all={partitionsOf(log) <= mergedMax} />
      <Button>Show</Button>
      {subject && <EraseButton log={log} label="Erase subject" onClick={() => setTarget({ subject })} />}
      <Positions />
    </Form>
    <Results key={version} log={log} />
    {query.event && <EventPanel log={log} offset={query.event} partition={query.in} version={version} onErase={setTarget} />}
    {target && <EraseDialog log={log} target={target} onErased={() => setOwnErases((n) => n + 1)} onClose={() => setTarget(undefined)} />}
  </>;
}

/** Suggestions for a position in the log. */
export function Positions() {
  const now = useRef(Date.now()).current;
  const ago = (minutes: number) => new Date(now - minutes * 60_000).toISOString().replace(/\.\d+/, '');
  return (
    <datalist id="positions">
      <option value="earliest" />
      <option value="latest" />
      <option value={ago(5)}>5 minutes ago</option>
      <option value={ago(60)}>an hour ago</option>
    </datalist>);
}
