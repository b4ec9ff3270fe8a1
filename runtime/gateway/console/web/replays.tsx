// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The replays of a Subscription or Trigger.

import { json } from './api';
import { logItemOf } from './failed';
import { count, counted, moment } from './format';
import { type Health, type Item, callPath, linkTo, toneOfDelivery } from './model';
import { type Account, omissions } from './reading';
import { canCall } from './session';
import { type Action, link, useAction, usePoll } from './state';
import { type Column, Table } from './table';
import { Ask, Await, Badge, Card, Empty, Forbidden, KeepFocus, Outcome } from './ui';

/** `to` is exclusive. */
export interface Range { partition?: number; from: number; to: number }

/** The last four counts are missing while the state is unknown. */
interface Replay extends Account {
  name: string; createdAt: string; filter?: string; ranges: Range[]; events: number;
  state: 'running' | 'paused' | 'done' | 'unknown'; delivery?: string; message?: string;
  remaining?: number; delivered?: number; failed?: number; lost?: number;
}

export const rangeText = ({ partition, from, to }: Range) => (
  (to > from ? `offsets ${count(from)} to ${count(to - 1)}` : 'no offset') + (partition === undefined ? '' : ` of partition ${partition}`));

function healthOf({ state, delivery = 'OK', failed, lost, filterErrors }: Replay): Health {
  if (state === 'unknown')
    return { tone: 'idle', label: 'Unknown' };
  if (state === 'done')
    return { tone: failed || lost || filterErrors ? 'warn' : 'ok', label: 'Done' };
  return /^(OK|Behind)/.test(delivery) ? { tone: 'info', label: 'Running' } : { tone: toneOfDelivery(delivery), label: delivery };
}

const Progress = ({ of: { name, events, remaining, lost, ...account } }: { of: Replay }) => remaining === undefined ? null : <>
  <progress aria-label={`Progress of ${name}`} value={events ? 1 - remaining / events : 1} />
  <small class="block muted">{count(events - remaining)} of {counted(events, 'offset')}{!!lost && `, ${count(lost)} removed by retention`}</small>
  {omissions(account).map((x) => <small class="block muted sentence">{x}.</small>)}
</>;

function Removal({ item, of: { name, state, failed }, action }: { item: Item; of: Replay; action: Action }) {
  const isDone = state === 'done';
  const verb = isDone ? 'Remove' : 'Cancel replay';
  async function remove() {
    const last = await json<Replay>(callPath(item, `replays/${name}`), { method: 'DELETE' });
    return `The replay ${name} is ${last.state === 'done' ? 'removed' : 'cancelled'}.`;
  }
  return (
    <Ask label={verb} title={`${verb} ${name}?`} verb={verb} look="danger" isSmall may={canCall(item, 'create', 'seek')} action={action} work={remove}>
      <p>
        {isDone ? 'Traces no longer show it.' : 'It sends no more events.'}
        {!!failed && ` Its list of ${counted(failed, 'failed event')} is removed, too.`}
      </p>
    </Ask>);
}

const columnsOf = (item: Item, action: Action): Column<Replay>[] => [
  {
    title: 'Replay',
    cell: (x) => <><a class="name" href={link([item.ns, 'replays', x.name])}>{x.name}</a><small class="block muted">{moment(x.createdAt)}</small></>,
  },
  {
    title: 'Events', look: 'wide extra',
    cell: (x) => <span title={x.filter}>{x.ranges.map(rangeText).join(', ')}<code class="block muted">{x.filter}</code></span>,
  },
  { title: 'State', cell: (x) => <Badge {...healthOf(x)} detail={x.message} /> },
  { title: 'Progress', cell: (x) => <Progress of={x} /> },
  { title: 'Delivered', cell: (x) => count(x.delivered), look: 'number' },
  {
    title: 'Failed', look: 'number',
    cell: (x) => x.failed ? <a href={link([item.ns, 'replays', x.name], { tab: 'failed' })}>{count(x.failed)} failed</a> : count(x.failed),
  },
  { title: 'Actions', cell: (x) => <Removal item={item} of={x} action={action} />, look: 'number' },
];

function ReplayList({ item }: { item: Item }) {
  const action = useAction();
  const loaded = usePoll('', () => json<{ items: Replay[] }>(callPath(item, 'replays')));
  const log = logItemOf(item);
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{({ items }) => items.length === 0
    ? <Card><Empty icon="log" title="No replays">
      <p>To redeliver stored events to this subscriber, search for them and select Replay.</p>
      <a class="button" href={linkTo(log)}>Search {log.name}</a>
    </Empty></Card>
    : <Card title={counted(items.length, 'replay')}>
      <Table rows={items.toReversed()} columns={columnsOf(item, action)} keyOf={(x) => x.name} />
      {items.map((x) => x.message && <footer key={x.name}>{x.name} is waiting: {x.message}</footer>)}
    </Card>}</Await></KeepFocus>;
}

export const Replays = ({ item }: { item: Item }) => (
  canCall(item, 'get', 'seek') || canCall(item, 'create', 'seek') ? <ReplayList item={item} />
    : <Card><Forbidden right={`seek ${item.name}`} /></Card>);
