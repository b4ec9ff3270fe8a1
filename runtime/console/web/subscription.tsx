// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { type Query, json, request } from './api';
import { Chart } from './chart';
import { PartitionField, Positions } from './events';
import { count, counted, cut, moment, perSecond, positionOf } from './format';
import { historyOf, rateOf } from './live';
import { type Item, callPath, linkTo, logOf } from './model';
import type { View } from './object';
import { canCall, kindByName } from './session';
import { type Action, here, route, useAction, usePoll } from './state';
import { type Column, Table } from './table';
import {
  Ask, Await, Button, Card, Empty, Facts, Field, Forbidden, KeepFocus, Notice, ObjectLink, Outcome, Target, Tile,
  type Values,
} from './ui';

interface Failure {
  offset: number; partition?: number; id: string; type: string; attempts?: number; error: string;
  answer?: string; at?: string; outcome?: string; retrying?: boolean;
}

interface Failures {
  items: Failure[]; total: number; next?: { from: number; partition?: number };
  lacking?: { count: number; from: number; partition?: number }[];
}

function Controls({ item, action }: { item: Item; action: Action<string> }) {
  const verb = item.figures.paused ? 'resume' : 'pause';
  const toggle = () => action.run(async () => {
    await request(callPath(item, verb), { method: 'POST' });
    return verb === 'pause' ? '' : 'The delivery goes on.';
  });
  async function seek(values: Values) {
    const query = { ...values, to: positionOf(values.to) };
    const { offset } = await json<{ offset: number }>(callPath(item, 'seek'), { method: 'POST', query });
    return item.figures.byPartition ? 'The position has moved.' : `The delivery goes on at offset ${offset}.`;
  }
  return <>
    <Button may={canCall(item, 'create', verb)} isBusy={action.isBusy} onClick={toggle}>
      {verb === 'pause' ? 'Pause' : 'Resume'}
    </Button>
    <Ask label="Seek" title={`Move ${item.name}`} verb="Move" may={canCall(item, 'create', 'seek')} action={action} work={seek}>
      <p class="muted">If you move back, the subscriber gets events again. If you move forward, it never gets those in between.</p>
      <Field label="To an offset, a time, earliest or latest"><input name="to" required list="positions" autocomplete="off" /></Field>
      <PartitionField of={item} all />
      <Positions />
    </Ask>
  </>;
}

const Summary = ({ item, item: { figures: x } }: { item: Item }) => (
  <div class="tiles">
    <Tile label="Lag" value={count(x.lag)} note={!x.byPartition && `at offset ${count(x.offset)}`} />
    <Tile label="Delivered" value={perSecond(rateOf(item, 'delivered'))} note={`${count(x.delivered)} in all`} />
    <Tile label="In flight" value={count(x.inFlight)} note={`${count(x.waiting)} waiting`} />
    <Tile label="Failed attempts" value={count(x.attemptsFailed)} note={`${count(x.failuresInRow)} in a row`} />
    <Tile label="Failed events" value={count(x.failed)} note="can be sent again" tone={!!x.failed && 'bad'} />
  </div>);

function Delivery({ item }: { item: Item }) {
  const { ns, figures: x, object: { spec, metadata } } = item;
  const filters = [metadata.annotations?.['eventd.dev/filter'],
    ...spec?.filters?.length ? spec.filters : [Object.keys(spec?.filter ?? {}).length > 0 && spec!.filter]]
    .flatMap((y) => y ? <code class="block">{typeof y === 'string' ? y : (y as { cesql?: string }).cesql ?? JSON.stringify(y)}</code> : []);
  return <>
    <div class="grid">
      <Chart title="Attempts a second" history={historyOf(item)} lines={[
        { name: 'deliveredRate', label: 'delivered', colour: 'teal' }, { name: 'attemptsFailedRate', label: 'failed', colour: 'red' }]} />
      <Chart title="Lag" history={historyOf(item)} lines={[{ name: 'lag', label: 'events', colour: 'amber' }]} />
      <Card title="Route">
        <Facts rows={{
          'Reads': <ObjectLink ns={ns} to={logOf(item)} />,
          'Filter': filters.length ? filters : 'all events',
          'Subscriber': <Target ns={ns} to={spec?.subscriber} />,
          'Replies': spec?.reply && <Target ns={ns} to={spec.reply} />,
          'Dead letters': spec?.delivery?.deadLetterSink && <Target ns={ns} to={spec.delivery.deadLetterSink} />,
          'Retries': spec?.delivery?.retry,
        }} />
      </Card>
      <Card title="Outcomes">
        <Facts rows={{
          'Last error': x.lastError ?? 'none',
          'Filter': filters.length > 0 && `${count(x.filterPassed)} passed, ${count(x.filterRejected)} rejected, ${counted(x.filterErrors, 'error')}`,
          'Its last error': x.filterLastError,
          'Dead letters': count(x.deadLettered), 'Given up': count(x.givenUp), 'Skipped': count(x.skipped),
        }} />
      </Card>
    </div>
    {x.byPartition && <Card title="Partitions">
      <Table rows={x.byPartition} columns={[
        { title: 'Partition', cell: (y) => y.partition },
        ...([['Offset', 'offset'], ['Lag', 'lag'], ['Delivered', 'delivered'], ['Failed', 'failed']] as const).map(
          ([title, name]) => ({ title, cell: (y: typeof x) => count(y[name]), look: 'number' })),
        { title: 'Last error', cell: (y) => y.lastError, look: 'wide' }]} />
    </Card>}
  </>;
}

async function sendAgain(item: Item, query?: Query) {
  const { retried, detail } = await json<{ retried: number; detail?: string }>(
    callPath(item, 'failed/retry'), { method: 'POST', query });
  if (detail && !retried)
    throw new Error(detail);
  return `eventd sends ${counted(retried, 'event')} again${item.figures.paused ? ' when you resume' : ''}. ${detail ?? ''}`;
}

async function drop(item: Item, query?: Query) {
  const { dropped } = await json<{ dropped: number }>(callPath(item, 'failed'), { method: 'DELETE', query });
  return `Dropped ${counted(dropped, 'event')} from the list.`;
}

function columnsOf(item: Item, log: Item, action: Action<string>): Column<Failure>[] {
  const may = canCall(item, 'create', 'seek');
  const place = ({ offset, partition }: Failure) => ({ offset, partition });
  return [
    {
      title: 'Offset',
      cell: (x) => <a href={linkTo(log, { event: x.offset, in: x.partition })}>{x.partition !== undefined && `${x.partition}:`}{x.offset}</a>,
    },
    { title: 'Event', cell: (x) => <><span class="tag">{cut(x.type, 30)}</span> <code>{cut(x.id, 18)}</code></>, look: 'extra' },
    {
      title: 'Why', look: 'wide',
      cell: (x) => <span title={`${x.error}\n${x.answer ?? ''}`}>{x.error}<code class="block muted">{x.answer}</code></span>,
    },
    {
      title: 'Failed', look: 'extra',
      cell: (x) => <>{moment(x.at)}<small class="block muted">{x.attempts && `${counted(x.attempts, 'attempt')}, `}{x.outcome?.replace('-', ' ')}</small></>,
    },
    {
      title: 'Actions', look: 'number',
      cell: (x) => <div class="row end tight">
        <a class="button small" href={linkTo(log, { tab: 'trace', ...place(x) })}>Trace</a>
        <Button look="small" may={may} isBusy={x.retrying} onClick={() => action.run(() => sendAgain(item, place(x)))}>
          {!x.retrying ? 'Send again' : item.figures.paused ? 'Waits for Resume' : 'Sending…'}
        </Button>
        <Ask label="Drop" title={`Drop the event at offset ${x.offset}?`} verb="Drop" look="danger" isSmall may={may}
          action={action} work={() => drop(item, place(x))}>
          <p>You cannot send it again from here afterwards. It stays in the channel.</p>
        </Ask>
      </div>,
    },
  ];
}

function FailedList({ item, log }: { item: Item; log: Item }) {
  const { from, partition } = route().query;
  const action = useAction();
  const list = usePoll(`${from} ${partition}`, () => json<Failures>(callPath(item, 'failed'), { query: { from, partition, limit: 50 } }));
  const may = canCall(item, 'create', 'seek');
  const tools = (total: number) => <>
    <Ask label="Drop all" title="Drop all failed events?" verb="Drop" look="danger" may={may} action={action} work={() => drop(item)}>
      <p>You cannot send these {counted(total, 'event')} again from here afterwards. They stay in the channel.</p>
    </Ask>
    <Button look="primary" may={may} isBusy={action.isBusy} onClick={() => action.run(() => sendAgain(item))}>Send all again</Button>
  </>;
  const show = ({ items, total, next, lacking }: Failures) => <>
    {lacking?.map((x) => <Notice tone="warn">
      The list was full, so it lacks {counted(x.count, 'event')} from offset {x.from}
      {x.partition !== undefined && ` of partition ${x.partition}`}. To send them again, seek there.
    </Notice>)}
    {total === 0 ? <Card><Empty icon="ok" title="No failed events"><p>Events that eventd gives up, or sends to the dead letter sink, are listed here.</p></Empty></Card> : (
      <Card title={counted(total, 'failed event')} aside={tools(total)}>
        <Table rows={items} columns={columnsOf(item, log, action)} keyOf={(x) => `${x.partition} ${x.offset}`} />
        <footer>
          <span>Only this subscriber gets an event that you send again.</span>
          <div class="row">
            {from && <a class="button small" href={here({ from: '', partition: '' })}>First</a>}
            {next && <a key="next" class="button small" href={here(next)}>Next</a>}
          </div>
        </footer>
      </Card>)}
  </>;
  return <KeepFocus><Outcome of={action} /><Await of={list}>{show}</Await></KeepFocus>;
}

function Failed({ item }: { item: Item }) {
  const { kind, name, apiVersion } = logOf(item);
  const log = { ...item, name, kind: kindByName(kind, apiVersion) ?? kindByName('Channel')! };
  return canCall(log, 'get', 'events') ? <FailedList item={item} log={log} />
    : <Card><Forbidden right={`read the events of ${name}`} /></Card>;
}

export const subscriptionView: View = {
  Actions: Controls,
  Summary,
  tabs: [
    { id: 'delivery', label: 'Delivery', Body: Delivery },
    { id: 'failed', label: 'Failed events', Body: Failed, count: (x) => x.figures.failed },
  ],
};
