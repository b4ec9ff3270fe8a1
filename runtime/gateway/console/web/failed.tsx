// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The events that a Subscription or Trigger is retrying, and those that have failed for good.

import { useState } from 'preact/hooks';

import { type Query, json } from './api';
import { counted, cut, moment, positionOf } from './format';
import { type Item, callPath, linkTo, logOf } from './model';
import { canCall, kindByName } from './session';
import { type Action, here, route, useAction, usePoll } from './state';
import { type Column, Table } from './table';
import { Ask, Await, Button, Card, Empty, Field, Forbidden, KeepFocus, Notice, Outcome, type Values } from './ui';

interface Failure {
  offset: number; partition?: number; id: string; type: string; attempts?: number; error: string;
  answer?: string; at?: string; nextAt?: string; outcome?: string; retrying?: boolean; deadLetter?: boolean;
}

interface Failures {
  items: Failure[]; total: number; next?: { from: number; partition?: number };
  lacking?: { count: number; from: number; partition?: number }[];
}

interface Props { item: Item; action: Action; list: Failures }

const place = ({ offset, partition }: Failure) => ({ offset, partition });
const keyOf = (x: Failure) => `${x.partition === undefined ? '' : `${x.partition}:`}${x.offset}`;

/** Returns enough of the channel or Broker for links and rights. */
export function logItemOf(item: Item): Item {
  const { kind, name, apiVersion } = logOf(item);
  return { ...item, name, kind: kindByName(kind, apiVersion) ?? kindByName('Channel')! };
}

interface Retried { retried: number; detail?: string; warning?: string }

/** Makes a request for each query. One that fails does not stop the others. */
async function sendAgain(item: Item, ...queries: Query[]) {
  let total = 0;
  const problems: string[] = [], warnings = new Set<string>();
  for (const query of queries) {
    const { retried, detail, warning }: Retried = await json<Retried>(callPath(item, 'failed/retry'), { method: 'POST', query })
      .catch((why) => ({ retried: 0, detail: why.message }));
    if (warning)
      warnings.add(warning);
    total += retried;
    problems.push(...detail ? [detail] : []);
  }
  const problem = problems.length > 1 ? `${counted(problems.length, 'event')} cannot be retried. First error: ${problems[0]}` : problems.join();
  if (!total)
    throw new Error(problem || `No ${queries[0].state ? 'retrying' : 'failed'} events match.`);
  const text = `eventd will retry ${counted(total, 'event')}${item.figures.paused ? ' when you resume' : ''}. ${problem}`;
  return { text, warnings: [...warnings] };
}

async function sendByTime(item: Item, { since, until }: Values) {
  if (!since.trim() && !until.trim())
    throw new Error('Enter at least one time.');
  // The list shows whole seconds, so the last one counts to its end.
  return sendAgain(item, { since: positionOf(since), until: positionOf(until).replace('.000Z', '.999Z') });
}

/** Gives up a retrying event, or forgets failed ones. The state keeps a repeated request from doing both. */
async function remove(item: Item, state: 'waiting' | 'failed', x?: Failure) {
  const { dropped, warning } = await json<{ dropped: number; warning?: string }>(
    callPath(item, 'failed'), { method: 'DELETE', query: { state, ...x && place(x) } });
  const text = state === 'failed' ? `Forgot ${counted(dropped, 'failed event')}.`
    : dropped ? `Giving up on the event at offset ${x!.offset}.` : `The event at offset ${x!.offset} is no longer retrying.`;
  return { text, warnings: warning ? [warning] : [] };
}

/** `note` follows the number of attempts. */
const columnsOf = (item: Item, note: Column<Failure>['cell'], buttons: Column<Failure>['cell']): Column<Failure>[] => [
  { title: 'Offset', cell: (x) => <a href={linkTo(logItemOf(item), { event: x.offset, in: x.partition })}>{keyOf(x)}</a> },
  { title: 'Event', cell: (x) => <><span class="tag">{cut(x.type, 30)}</span> <code>{cut(x.id, 18)}</code></>, look: 'extra' },
  {
    title: 'Reason', look: 'wide',
    cell: (x) => <span title={`${x.error}\n${x.answer ?? ''}`}>{x.error}<code class="block muted">{x.answer}</code></span>,
  },
  {
    title: 'Last attempt', look: 'extra',
    cell: (x) => <>{moment(x.at)}<small class="block muted">{[x.attempts && counted(x.attempts, 'attempt'), note(x)].filter(Boolean).join(', ')}</small></>,
  },
  {
    title: 'Actions', look: 'number',
    cell: (x) => <div class="row end tight">
      <a class="button small" href={linkTo(logItemOf(item), { tab: 'trace', ...place(x) })}>Trace</a>{buttons(x)}
    </div>,
  },
];

const Footer = ({ list: { next }, children }: { list: Failures; children: string }) => (
  <footer>
    <span>{children}</span>
    <div class="row">
      {route().query.from && <a class="button small" href={here({ from: '', partition: '' })}>First</a>}
      {next && <a key="next" class="button small" href={here(next)}>Next</a>}
    </div>
  </footer>);

function FailedCard({ item, action, list, list: { items, total } }: Props) {
  const may = canCall(item, 'create', 'seek');
  const [keys, setKeys] = useState<string[]>([]);
  const chosen = items.filter((x) => keys.includes(keyOf(x)));
  const send = (...queries: Query[]) => action.run(() => sendAgain(item, ...queries));
  const box = (label: string, rows: Failure[]) => (
    <input type="checkbox" aria-label={label} disabled={!may} checked={rows.length > 0 && rows.every((x) => chosen.includes(x))}
      onChange={({ currentTarget: { checked } }) => setKeys([...chosen.filter((x) => !rows.includes(x)), ...checked ? rows : []].map(keyOf))} />);
  const columns = columnsOf(item, (x) => x.outcome === 'dead-lettered' && 'dead lettered', (x) => <>
    <Button look="small" may={may} isBusy={x.retrying} onClick={() => send(place(x))}>
      {!x.retrying ? 'Retry' : item.figures.paused ? 'Retries on resume' : 'Retrying…'}
    </Button>
    <Ask label="Forget" title={`Forget the event at offset ${x.offset}?`} verb="Forget" look="danger" isSmall may={may}
      action={action} work={() => remove(item, 'failed', x)}>
      <p>You will no longer be able to retry it from here. It stays in the channel.</p>
    </Ask>
  </>);
  const tools = <>
    <Ask label="Forget all" title="Forget all failed events?" verb="Forget" look="danger" may={may} action={action}
      work={() => remove(item, 'failed')}>
      <p>You will no longer be able to retry these {counted(total, 'event')} from here. They stay in the channel.</p>
    </Ask>
    <Ask label="Retry by time" title="Retry failed events" verb="Retry" may={may} action={action} work={(x) => sendByTime(item, x)}>
      <p class="muted">Retries events whose last failure is in this range. Enter times as the list shows them.</p>
      <div class="pair">
        <Field label="Since"><input name="since" autocomplete="off" placeholder="earliest" /></Field>
        <Field label="Until"><input name="until" autocomplete="off" placeholder="now" /></Field>
      </div>
    </Ask>
    {chosen.length > 0 && <Button look="primary" isBusy={action.isBusy} onClick={() => send(...chosen.map(place)).then(() => setKeys([]))}>
      Retry {chosen.length} selected
    </Button>}
    <Button key="all" look={chosen.length ? undefined : 'primary'} may={may} isBusy={action.isBusy} onClick={() => send({})}>Retry all</Button>
  </>;
  const choice = { title: 'Select', look: 'choice', head: box('Select all on this page', items), cell: (x: Failure) => box(`Select offset ${keyOf(x)}`, [x]) };
  return total === 0
    ? <Card><Empty icon="ok" title="No failed events"><p>An event appears here after its last retry, or when you give it up.</p></Empty></Card>
    : <Card title={counted(total, 'failed event')} aside={tools}>
      <Table rows={items} columns={[choice, ...columns]} keyOf={keyOf} />
      <Footer list={list}>Retried events go only to this subscriber.</Footer>
    </Card>;
}

function RetryingCard({ item, action, list }: Props) {
  const may = canCall(item, 'create', 'seek');
  const retry = (x?: Failure) => action.run(() => sendAgain(item, { state: 'waiting', ...x && place(x) }));
  const next = (x: Failure) => (x.nextAt ? `next at ${moment(x.nextAt)}` : item.figures.paused ? 'paused' : 'one in flight')
    + (x.deadLetter ? ', to the dead letter sink' : '');
  const columns = columnsOf(item, next, (x) => <>
    <Button look="small" may={may} onClick={() => retry(x)}>Retry now</Button>
    <Ask label="Give up" title={`Give up on the event at offset ${x.offset}?`} verb="Give up" look="danger" isSmall may={may}
      action={action} work={() => remove(item, 'waiting', x)}>
      <p>It goes to the dead letter sink, if there is one. You can retry it later under Failed events.</p>
    </Ask>
  </>);
  return list.total === 0
    ? <Card><Empty icon="ok" title="No retrying events"><p>An event appears here while eventd retries its delivery.</p></Empty></Card>
    : <Card title={counted(list.total, 'retrying event')}
      aside={<Button look="primary" may={may} isBusy={action.isBusy} onClick={() => retry()}>Retry all now</Button>}>
      <Table rows={list.items} columns={columns} keyOf={keyOf} />
      <Footer list={list}>eventd retries these by itself. Retrying now skips the backoff.</Footer>
    </Card>;
}

function Pages({ item, state }: { item: Item; state?: 'waiting' }) {
  const { from, partition } = route().query;
  const action = useAction();
  const loaded = usePoll(`${from} ${partition}`, () => json<Failures>(callPath(item, 'failed'), { query: { state, from, partition, limit: 50 } }));
  const Body = state ? RetryingCard : FailedCard;
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{(list) => <>
    {list.lacking?.map((x) => <Notice tone="warn">
      eventd has no record of {counted(x.count, 'event')} from offset {x.from}
      {x.partition !== undefined && ` of partition ${x.partition}`}. To redeliver them, seek there.
    </Notice>)}
    <Body key="list" item={item} action={action} list={list} />
  </>}</Await></KeepFocus>;
}

export const Failed = ({ item, state }: { item: Item; state?: 'waiting' }) => (
  canCall(logItemOf(item), 'get', 'events') ? <Pages item={item} state={state} />
    : <Card><Forbidden right={`read the events of ${logOf(item).name}`} /></Card>);

export const Retrying = ({ item }: { item: Item }) => <Failed item={item} state="waiting" />;
