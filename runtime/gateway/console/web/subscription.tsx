// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { request, warningsOf } from './api';
import { Chart } from './chart';
import { PartitionField, Positions } from './events';
import { Failed, Retrying, logItemOf } from './failed';
import { count, counted, moment, perSecond, positionOf } from './format';
import { historyOf, rateOf } from './live';
import { type Item, callPath, linkTo, logOf, waitingOf } from './model';
import type { View } from './object';
import { Replays } from './replays';
import { canCall } from './session';
import type { Action } from './state';
import { Table } from './table';
import { Ask, Button, Card, Facts, Field, ObjectLink, Target, Tile, type Values } from './ui';

function Pause({ item, action }: { item: Item; action: Action }) {
  const verb = item.figures.paused && !['NotReady', 'NodeFlag'].includes(item.figures.pausedReason ?? '') ? 'resume' : 'pause';
  const toggle = () => action.run(async () => {
    const answer = await request(callPath(item, verb), { method: 'POST' });
    const through = item.object.spec?.through;
    const text = verb === 'pause' ? '' : `Delivery resumes${through ? `, unless ${through.name} is paused` : ''}.`;
    return { text, warnings: warningsOf(answer) };
  });
  return (
    <Button may={canCall(item, 'create', verb)} isBusy={action.isBusy} onClick={toggle}>
      {verb === 'pause' ? 'Pause' : 'Resume'}
    </Button>);
}

function Controls({ item, action }: { item: Item; action: Action }) {
  async function seek(values: Values) {
    const query = { ...values, to: positionOf(values.to) };
    const answer = await request(callPath(item, 'seek'), { method: 'POST', query });
    const { offset } = await answer.json() as { offset: number };
    const text = item.figures.byPartition ? 'The position has moved.' : `Delivery continues at offset ${offset}.`;
    return { text, warnings: warningsOf(answer) };
  }
  return <>
    <Pause item={item} action={action} />
    <Ask label="Seek" title={`Seek ${item.name}`} verb="Seek" may={canCall(item, 'create', 'seek')} action={action} work={seek}>
      <p class="muted">Seeking back redelivers events. Seeking forward skips the events in between.</p>
      <Field label="To an offset, a time, earliest or latest"><input name="to" required list="positions" autocomplete="off" /></Field>
      <PartitionField of={item} all />
      <Positions />
    </Ask>
  </>;
}

const Summary = ({ item, item: { figures: x } }: { item: Item }) => (
  <div class="tiles">
    <Tile label="Pending" value={count(x.pending)} note={x.oldestWaiting?.since && `since ${moment(x.oldestWaiting.since)}`} />
    <Tile label="Retrying" value={count(x.retrying)} note={counted(x.attemptsFailed, 'failed attempt')} tone={!!x.retrying && 'warn'} />
    <Tile label="Failed events" value={count(x.failed)} note="can be retried" tone={!!x.failed && 'bad'} />
    <Tile label="Delivered" value={perSecond(rateOf(item, 'delivered'))} note={`${count(x.delivered)} in total`} />
    <Tile label="In flight" value={count(x.inFlight)} />
  </div>);

function Delivery({ item }: { item: Item }) {
  const { ns, figures: x, figures: { oldestWaiting: oldest }, object: { spec, metadata } } = item;
  const filters = [metadata.annotations?.['eventd.dev/filter'],
    ...spec?.filters?.length ? spec.filters : [Object.keys(spec?.filter ?? {}).length > 0 && spec!.filter]]
    .flatMap((y) => y ? <code class="block">{typeof y === 'string' ? y : (y as { cesql?: string }).cesql ?? JSON.stringify(y)}</code> : []);
  return <>
    <div class="grid">
      <Chart title="Delivery attempts per second" history={historyOf(item)} lines={[
        { name: 'deliveredRate', label: 'delivered', colour: 'teal' }, { name: 'attemptsFailedRate', label: 'failed', colour: 'red' }]} />
      <Chart title="Pending" history={historyOf(item)} lines={[{ name: 'pending', label: 'events', colour: 'amber' }]} />
      <Card title="Route">
        <Facts rows={{
          'Reads from': <ObjectLink ns={ns} to={logOf(item)} />,
          'Filter': filters.length ? filters : 'all events',
          'Subscriber': <Target ns={ns} to={spec?.subscriber} />,
          'Replies': spec?.reply && <Target ns={ns} to={spec.reply} />,
          'Dead letters': spec?.delivery?.deadLetterSink && <Target ns={ns} to={spec.delivery.deadLetterSink} />,
          'Retries': spec?.delivery?.retry,
        }} />
      </Card>
      <Card title="Outcomes">
        <Facts rows={{
          'Oldest event': oldest && (
            <a href={linkTo(logItemOf(item), { event: oldest.offset, in: oldest.partition })}>
              offset {oldest.offset}{oldest.partition !== undefined && ` of partition ${oldest.partition}`}
            </a>),
          'Position': !x.byPartition && `at offset ${count(x.offset)}`,
          'Lag': !!x.lag && `${counted(x.lag, 'offset')} from the oldest pending event to the end of the log`,
          'Last error': x.lastError ?? 'none',
          'Failures in a row': count(x.failuresInRow),
          'Filter': filters.length > 0 && `${count(x.filterPassed)} passed, ${count(x.filterRejected)} rejected, ${counted(x.filterErrors, 'error')}`,
          'Last filter error': x.filterLastError,
          'Dead letters': count(x.deadLettered), 'Failed, no dead letter': count(x.givenUp), 'Removed by retention': count(x.skipped),
          'Erased': x.erased && count(x.erased),
          'Last removal': x.lastLoss && `${moment(x.lastLoss.at)}: ${x.lastLoss.message}`,
        }} />
      </Card>
    </div>
    {x.byPartition && <Card title="Partitions">
      <Table rows={x.byPartition} columns={[
        { title: 'Partition', cell: (y) => y.partition },
        ...([['Offset', 'offset'], ['Pending', 'pending'], ['Delivered', 'delivered'], ['Failed', 'failed']] as const).map(
          ([title, name]) => ({ title, cell: (y: typeof x) => count(y[name]), look: 'number' })),
        { title: 'State', cell: (y) => waitingOf(y) || y.lastError, look: 'prose' }]} />
    </Card>}
  </>;
}

const failureTabs: View['tabs'] = [
  { id: 'waiting', label: 'Retrying', Body: Retrying, count: (x) => x.figures.retrying },
  { id: 'failed', label: 'Failed events', Body: Failed, count: (x) => x.figures.failed },
];

export const subscriptionView: View = {
  Actions: Controls,
  Summary,
  tabs: [{ id: 'delivery', label: 'Delivery', Body: Delivery }, ...failureTabs, { id: 'replays', label: 'Replays', Body: Replays }],
};

const ReplaySummary = ({ item, item: { ns, figures: x, object: { spec } } }: { item: Item }) => <>
  <p>Replays events from <ObjectLink ns={ns} to={logOf(item)} /> through <Target ns={ns} to={spec?.through} />.</p>
  <div class="tiles">
    <Tile label="Remaining" value={count(x.pending)} note={x.pending === 0 ? 'the replay is done' : 'offsets in its range'} />
    <Tile label="Delivered" value={count(x.delivered)} />
    <Tile label="Failed events" value={count(x.failed)} note="can be retried" tone={!!x.failed && 'bad'} />
    <Tile label="Removed" value={count(x.skipped)} note="by retention, before they were sent" tone={!!x.skipped && 'bad'} />
  </div>
</>;

export const replayView: View = { Actions: Pause, Summary: ReplaySummary, tabs: failureTabs };
