// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { request } from './api';
import { inputsOf } from './bindings';
import { Chart } from './chart';
import { Events } from './events';
import { bytes, count, moment, perSecond } from './format';
import { CreateLink, ItemList, columns, storedEvents } from './lists';
import { historyOf, rateOf, world } from './live';
import { type Figures, type Item, keyOfItem, retentionOf, shownName, storageOf } from './model';
import type { View } from './object';
import { Scheduled } from './scheduled';
import { canCall, canOnKind, kindById } from './session';
import type { Action } from './state';
import { Table } from './table';
import { Trace } from './trace';
import { Ask, Card, Empty, Facts, Field, Forbidden, Notice, Tile, type Values } from './ui';

const readersKind = (log: Item) => log.kind.name === 'Broker' ? 'triggers' : 'subscriptions';
const seesReaders = (log: Item) => canOnKind(log.ns, 'list', kindById(readersKind(log))!);
const readersOf = (log: Item) => world.items.filter((x) => inputsOf(x).includes(keyOfItem(log)));

/** Uses the binary mode, which stores the data exactly as it was typed. */
async function publish(log: Item, { data, contentType, ...attributes }: Values) {
  if (/[/+]json/.test(contentType) && data)
    JSON.parse(data);
  attributes.id ||= `test-${Date.now().toString(36)}`;
  const headers = Object.fromEntries(Object.entries({ ...attributes, specversion: '1.0' })
    .filter(([, x]) => x).map(([name, x]) => [`ce-${name}`, encodeURIComponent(x)]));
  const answer = await request(`${log.ns}/${log.kind.plural}/${log.name}`,
    { method: 'POST', body: data, headers: { ...headers, 'content-type': contentType } });
  const [offset, partition, duplicates] = ['offset', 'partition', 'duplicates'].map((x) => answer.headers.get(`eventd-${x}`));
  return `The event ${attributes.id} ${duplicates ? 'was already' : 'is'} stored`
    + `${offset ? ` at offset ${offset}` : ''}${partition ? ` of partition ${partition}` : ''}.`;
}

export const Publish = ({ item, action }: { item: Item; action: Action }) => (
  <Ask label="Publish event" title={`Publish to ${shownName(item)}`} verb="Publish" look="primary"
    may={canCall(item, 'create', 'events')} action={action} work={(values) => publish(item, values)}>
    <p class="muted">Subscribers receive it like any other event.</p>
    <div class="pair">
      <Field label="Type"><input name="type" required defaultValue="dev.eventd.test" /></Field>
      <Field label="Source"><input name="source" required defaultValue="/console" /></Field>
      <Field label="Id"><input name="id" placeholder="generated" /></Field>
      <Field label="Subject"><input name="subject" placeholder="none" /></Field>
    </div>
    <Field label="Content type"><input name="contentType" required pattern="[ -~]+" defaultValue="application/json" /></Field>
    <Field label="Data"><textarea name="data" rows={6} spellcheck={false} defaultValue={'{"hello": "world"}'} /></Field>
  </Ask>);

/** The date is a note, because the whole time does not fit into a tile. */
function DedupReach({ of: { dedupSince, dedupWarning } }: { of: Figures }) {
  const [time, day] = moment(dedupSince).split(' ').reverse();
  return <Tile label="Deduplicating since" value={time} note={day} tone={!!dedupWarning && 'warn'} />;
}

function Retention({ of }: { of: Figures }) {
  const [first = '–', ...others] = retentionOf(of);
  return <Tile label="Retention" value={first} note={others.length > 0 && `at most ${others.join(' and ')}`} />;
}

const Summary = ({ item }: { item: Item }) => <>
  {item.figures.dedupWarning && <Notice tone="warn"><p class="sentence">{item.figures.dedupWarning}</p></Notice>}
  {item.figures.heldBy?.filter((x) => x.pinsLog).map((x) => <Notice tone="warn">
    <p class="sentence">{x.message} beyond the default retention. To release them, run <code>{x.release}</code></p>
  </Notice>)}
  <div class="tiles">
    <Tile label="Storage" value={storageOf(item.figures)} note={item.figures.engine === 'memory' && 'until eventd stops'} />
    <Retention of={item.figures} />
    <Tile label="Events" value={count(storedEvents(item))} note={item.figures.erased && `${count(item.figures.erased)} erased`} />
    <Tile label="Size" value={bytes(item.figures.bytes)} />
    <Tile label="Published" value={perSecond(rateOf(item, 'endOffset'))} />
    {item.figures.dedupSince && <DedupReach of={item.figures} />}
    <Tile label="Subscribers" value={count(world.isLoaded && seesReaders(item) ? readersOf(item).length : undefined)} />
    {item.figures.scheduled && <Tile label="Delayed events" value={count(item.figures.scheduled)} />}
    {item.figures.partitions && <Tile label="Partitions" value={item.figures.partitions} />}
  </div>
</>;

function Readers({ item }: { item: Item }) {
  const { name, kind, state, subscriber, delivered, pending, failed } = columns;
  if (!seesReaders(item))
    return <Card><Forbidden right={`list ${readersKind(item)} here`} /></Card>;
  return <ItemList rows={readersOf(item)} columns={[name, kind, state, subscriber, pending, failed, delivered]} empty={
    <Empty icon="subscription" title="No subscribers yet">
      <p>Events stay in the log until retention removes them.</p>
      <CreateLink kind={readersKind(item)} channel={item.name} />
    </Empty>} />;
}

function Log({ item }: { item: Item }) {
  const { figures, object } = item;
  return <>
    <div class="grid">
      <Chart title="Throughput (events/s)" history={historyOf(item)} lines={[{ name: 'endOffsetRate', label: 'published', colour: 'accent' }]} />
      <Card title="Log">
        <Facts rows={{
          'Address': object.status?.address?.url && <code>{object.status.address.url}</code>,
          'Engine': figures.engine, 'Topic': figures.topic, 'Moved': figures.movedAt && moment(figures.movedAt),
          'Events from before the move': figures.sealed && count(figures.sealed.storedEvents),
          'Shard': figures.shard,
          'Retention': retentionOf(figures).join(', '),
          'Duplicates dropped': count(figures.duplicates),
          'Erased events': figures.erased && count(figures.erased),
        }} />
      </Card>
    </div>
    {figures.byPartition && <Card title="Partitions">
      <Table rows={figures.byPartition} columns={[
        { title: 'Partition', cell: (x) => x.partition },
        { title: 'Earliest offset', cell: (x) => count(x.earliestOffset), look: 'number' },
        { title: 'Next offset', cell: (x) => count(x.endOffset), look: 'number' }]} />
    </Card>}
  </>;
}

export const channelView: View = {
  Actions: Publish,
  Summary,
  tabs: [
    { id: 'events', label: 'Events', Body: Events },
    { id: 'scheduled', label: 'Delayed events', Body: Scheduled },
    { id: 'trace', label: 'Trace', Body: Trace },
    { id: 'subscribers', label: 'Subscribers', Body: Readers },
    { id: 'log', label: 'Log', Body: Log },
  ],
};
