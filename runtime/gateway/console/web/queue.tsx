// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The list of queues, and the page of one.

import { amqpRef, bindingsOf, deadLettersOf } from './bindings';
import { channelView } from './channel';
import { Chart } from './chart';
import { Consumers, HeldBy } from './connections';
import { count, moment, perSecond } from './format';
import { RolePage, columns, number } from './lists';
import { historyOf, rateOf } from './live';
import { Messages } from './messages';
import type { Item } from './model';
import type { View } from './object';
import { Table } from './table';
import { Card, Facts, ObjectLink, Tile } from './ui';

const typeOf = ({ object: { spec } }: Item) => spec?.memory?.connection ? 'exclusive' : spec?.memory ? 'transient' : 'durable';

export const Queues = () => (
  <RolePage title="Queues" role="queue" kinds={['queues']} shown={[
    columns.name, { title: 'Type', value: typeOf, cell: typeOf, look: 'extra' }, columns.state,
    number('Messages', (x) => x.figures.messages), number('Unacked', (x) => x.figures.unacknowledged, count, 'extra'),
    number('Consumers', (x) => x.figures.consumers), columns.delivered]}>
    <p>A queue holds messages for RabbitMQ clients. Start eventd with <code>--amqp-listen</code> to let them connect.</p>
  </RolePage>);

const Summary = ({ item, item: { figures: x } }: { item: Item }) => (
  <div class="tiles">
    <Tile label="Messages" value={count(x.messages)} note={x.paused ? `${count(+x.paused)} paused after repeated requeues` : 'waiting for a consumer'} />
    <Tile label="Unacknowledged" value={count(x.unacknowledged)} />
    <Tile label="Consumers" value={count(x.consumers)} />
    <Tile label="Delivered" value={perSecond(rateOf(item, 'delivered'))} note={`${count(x.delivered)} in total`} />
  </div>);

const pairs = (all: object = {}) => Object.entries(all).map(([name, x]) => <code class="block">{name}: {JSON.stringify(x)}</code>);

function Delivery({ item }: { item: Item }) {
  const { ns, figures: x, figures: { oldestWaiting: oldest }, object: { spec } } = item;
  const [dead, bindings, given] = [deadLettersOf(item), bindingsOf(item), pairs(spec?.arguments)];
  return <>
    <div class="grid">
      <Chart title="Throughput (messages/s)" history={historyOf(item)} lines={[
        { name: 'deliveredRate', label: 'delivered', colour: 'teal' }, { name: 'deadLetteredRate', label: 'dead-lettered', colour: 'red' }]} />
      <Chart title="Queue depth" history={historyOf(item)} lines={[{ name: 'lag', label: 'messages', colour: 'amber' }]} />
      <Card title="Queue">
        <Facts rows={{
          'Type': [typeOf(item), x.type, spec?.autoDelete && 'auto-delete'].filter(Boolean).join(', '),
          'Storage': spec?.memory && `in memory on node ${spec.memory.node}, so you cannot replay or trace messages`,
          'Dead letters': dead && <ObjectLink ns={ns} to={dead} />,
          'Arguments': given.length > 0 && given,
          'Policy': x.policy, 'Operator policy': x.operatorPolicy,
          'Effective settings': (x.policy ?? x.operatorPolicy) && pairs(x.settings),
          'Ignored arguments': x.ignoredArguments?.join(', '),
        }} />
      </Card>
      <Card title="Outcomes">
        <Facts rows={{
          'Oldest message': oldest && `offset ${oldest.offset}, since ${moment(oldest.since)}${oldest.holder ? '' : `: ${oldest.message}`}`,
          'Held by': oldest?.holder && <HeldBy ns={ns} of={oldest.holder} />,
          'Acknowledged': count(x.acknowledged), 'Requeued': count(x.requeued), 'Dead letters': count(x.deadLettered),
          'Dropped': count(x.dropped), 'Rejected publishes': count(x.refused),
          'Last loss': x.lastLoss && `${moment(x.lastLoss.at)}: ${x.lastLoss.message}`,
        }} />
      </Card>
    </div>
    {bindings.length > 0 && <Card title={(x.bindings ?? 0) > bindings.length ? `Bindings (${count(bindings.length)} of ${count(x.bindings)})` : 'Bindings'}>
      <Table rows={bindings} columns={[
        { title: 'Exchange', cell: (y) => <ObjectLink ns={ns} to={amqpRef(ns, y.exchange)} /> },
        { title: 'Routing key', cell: (y) => <code>{y.routingKey}</code> },
        { title: 'Arguments', cell: (y) => pairs(y.arguments) }]} />
    </Card>}
  </>;
}

const tabs = [
  { id: 'delivery', label: 'Delivery', Body: Delivery }, { id: 'messages', label: 'Messages', Body: Messages },
  { id: 'consumers', label: 'Consumers', Body: Consumers }];

/** A queue with a log also has the tabs of a channel. */
export function queueView(item: Item): View {
  const log = item.object.spec?.memory ? { tabs: [] } : channelView;
  return { ...log, Summary, tabs: [...tabs, ...log.tabs.filter((x) => x.id !== 'subscribers')] };
}
