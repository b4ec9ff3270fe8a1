// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Brokers and Triggers: who gets which event, and what their objects say.

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { brokerRef, ofType, withBrokers, withIds } from '../support/broker_scene.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';

const it = withBrokers('brokers');
const run = async (at, program, ...words) => (await promisify(execFile)(
  join(binDir, program), ['--server', at.node.url, ...words])).stdout;

for (const durability of ['fsync', 'memory']) {
  it(`each Trigger gets exactly its events (${durability})`, async (at) => {
    await at.broker('b', {}, { 'eventd.dev/durability': durability });
    const rows = [
      [ofType('t7'), (i) => i % 100 === 7],
      [ofType('t7'), (i) => i % 100 === 7 && i > 900, { 'eventd.dev/filter': 'data.i > 900' }],
      [{ filter: { attributes: { type: 't8', shop: 's1' } } }, (i) => i % 300 === 208],
      [{ filters: [{ suffix: { type: '99' } }] }, (i) => i % 100 === 99],
      [{ filters: [{ cesql: 'data.i % 701 = 0' }] }, (i) => i % 701 === 0],
      [{ filters: [{ cesql: "type IN ('t0', 't1')" }] }, (i) => i % 100 < 2],
      [ofType('never'), () => false],
    ];
    const sinks = await Promise.all(
      rows.map(([spec, , more], i) => at.trigger(`t${i}`, spec, undefined, more)));
    for (const batch of range(20)) {
      await at.send(...range(150, batch * 150)
        .map((i) => event(i, { type: `t${i % 100}`, shop: `s${i % 3}`, data: { i } })));
    }
    for (const [i, [, wants]] of rows.entries()) {
      await at.shows(`triggers/t${i}`, { eventd: { offset: 3000, lag: 0, filterErrors: 0 } });
      has(sinks[i].all(), withIds(...range(3000).filter(wants)));
    }
  });
}

it('a filter that fails does not match, and is counted', async (at) => {
  await at.broker();
  const sink = await at.trigger('t', { filters: [{ cesql: 'size > 1' }] });
  await at.send(event(0, { size: 'x' }), event(1), event(2, { size: 'x' }), event(3, { size: 2 }));
  has(await sink.next(), { id: '3' });
  await at.shows('triggers/t', { eventd: { filterErrors: 2, delivered: 1 } });
  await until(() => at.get('/metrics'),
    new RegExp(`filter_errors_total{subscription="${at.namespace}/triggers/t".*} 2`));
});

it('a name that no event has had shows in the status, until one has it', async (at) => {
  await at.broker();
  await at.trigger('t', { filters: [{ cesql: "region = 'eu'" }] });
  await at.send(event(0));
  await at.shows('triggers/t', { eventd: { filterErrors: 0, filterLastError: /none of the events has region/ } });
  await at.send(event(1, { region: 'eu' }));
  await at.shows('triggers/t', { eventd: { delivered: 1, filterLastError: undefined } });
});

it('a new filter wakes a sleeping Trigger, but not for older events', async (at) => {
  await at.broker();
  const sink = await at.trigger('t', ofType('x'));
  await at.send(event(0));
  await at.change('triggers/t', { spec: ofType('a') });
  let id = 0;
  await until(() => at.send(event(++id)).then(() => sink.all().length));
  has(sink.all({ id: '0' }), []);
});

it('unwanted events that leave retention are no loss', async (at) => {
  await at.broker('b', {},
    { 'eventd.dev/durability': 'memory', 'eventd.dev/retention-events': '1' });
  await at.trigger('t', ofType('x'));
  for (const x of [...events(3), event(3, { type: 'x' })])
    await at.send(x);
  await at.shows('triggers/t', { eventd: { delivered: 1, skipped: 0 } });
});

it('Broker and Trigger share nothing with Channel and Subscription of their names', async (at) => {
  await at.broker();
  await at.createChannel('b');
  const [ofBroker, ofChannel] = [await at.trigger('t'), await at.sink()];
  await at.share({ filter: "id <> '1'", ordering: 'ordered' },
    { channel: channelRef('b'), subscriber: ofChannel.to }, 't');
  const control = (...words) => run(at, 'eventctl', '-n', at.namespace, 'trigger', ...words);
  has(await control('pause', 't'), 'trigger.eventing.knative.dev/t paused\n');
  await at.shows('triggers/t', { Ready: true, eventd: { paused: true } });
  await at.send(event(0));
  await at.publish(events(2, 1), 'b');
  has(await ofChannel.next(), { id: '2' });
  await ofBroker.none();
  await control('resume', 't');
  has(await ofBroker.next(), { id: '0' });
  await control('seek', 't', '--to', 'earliest');
  has(await ofBroker.next(), { id: '0' });
  await at.drop('brokers/b');
  await until(() => at.http('GET', 'brokers/b/events'), { status: 404 });
  await at.holds('b', withIds(1, 2));
});

it('a Trigger says what it waits for', async (at) => {
  has(await at.declare('Trigger', 't', { subscriber: { ref: channelRef('c') } },
    { 'knative.dev/dependency': JSON.stringify(channelRef('needed')) }),
  { status: 201, body: { spec: { broker: 'default' } } });
  await at.shows('triggers/t', { Ready: 'BrokerDoesNotExist', SubscriberResolved: 'RefNotFound' });
  await at.declare('Broker', 'default', { delivery: { deadLetterSink: { ref: brokerRef('b') } } });
  await at.shows('triggers/t', { Ready: 'BrokerNotReady', DeadLetterSinkResolved: 'RefNotFound' });
  has(await at.broker(), {
    address: { url: `${at.node.url}/${at.namespace}/brokers/b` }, Addressable: true,
    IngressReady: true, TriggerChannelReady: true, FilterReady: true, DeadLetterSinkResolved: true,
  });
  await at.createChannel();
  await at.shows('triggers/t', { Ready: 'DependencyDoesNotExist' });
  await at.createChannel('needed');
  await at.shows('triggers/t', {
    Ready: true, BrokerReady: true, SubscriptionReady: true, observedGeneration: 1,
    subscriberUri: /c-kn-channel/, deadLetterSinkUri: /b-kn-broker/,
  });
  await at.drop('brokers/default');
  await at.shows('triggers/t', { Ready: 'BrokerDoesNotExist' });
  await at.broker('default');
  await at.shows('triggers/t', { Ready: true });
  await at.publish(events(1), 'brokers/default');
  await at.holds('c', withIds(0));
});

it('a wrong change is refused with its field', async (at) => {
  await at.broker();
  await at.trigger('t');
  const annotated = (name, x) => ({ metadata: { annotations: { [name]: x } } });
  for (const [path, patch, detail] of [
    ['triggers/t', { spec: { broker: 'other' } }, /spec.broker/],
    ['triggers/t', { spec: { brokerRef: channelRef('b') } }, /spec.brokerRef/],
    ['triggers/t', { spec: { subscriber: null } }, /spec.subscriber/],
    ['triggers/t', { spec: { filters: [{ cesql: 'type = ' }] } }, /spec.filters\[0\].cesql/],
    ['triggers/t', annotated('eventd.dev/filter', 'type = '), /eventd.dev\/filter.*\d/],
    ['triggers/t', annotated('knative.dev/dependency', 'x'), /must be JSON/],
    ['brokers/b', annotated('eventing.knative.dev/broker.class', 'Kafka'), /broker.class/],
    ['brokers/b', { spec: { config: channelRef('x') } }, /spec.config/],
  ])
    has(await at.change(path, patch), { status: 422, body: { detail } });
});

it('every reader can read a Broker', async (at) => {
  await at.broker();
  await at.broker('copy');
  const channel = `${at.namespace}/brokers/b`;
  const session = await at.subscribe({ channel, from: 'earliest' });
  await session.ask({ op: 'publish', channel, event: event('one') });
  has(await session.next('event'), { event: { id: 'one' } });
  const path = 'brokers/b/events?from=earliest';
  await at.listen(path).next({ id: 'one' });
  await (await at.connect(path, ['cloudevents.json'])).next({ id: 'one' });
  has(await run(at, 'eventctl', 'read', channel), /one/);
  await run(at, 'replay', '--channel', channel, '--into', `${at.namespace}/brokers/copy`);
  await at.stores(withIds('one'), 'copy');
});

it('sources, replies and dead letters can go to a Broker', async (at) => {
  const { address } = await at.broker();
  await at.createChannel();
  const to = { ref: brokerRef('b') };
  const sink = await at.sink(({ id }) => id === '0' ? event(9, { type: 'reply' }) : 400);
  await at.share({},
    { subscriber: sink.to, reply: { uri: address.url }, delivery: { deadLetterSink: to } });
  await at.publish(events(2));
  has(await at.declare('PingSource', 'p', { schedule: '* * * * * *', sink: to }, {},
    'sources.knative.dev/v1'), { status: 201 });
  await at.stores((all) => ['a', 'reply', 'dev.knative.sources.ping']
    .every((type) => pluck(all, 'type').includes(type)));
});
