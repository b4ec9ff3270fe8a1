// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Channels and Brokers in Kafka, beyond channel_contract.test.mjs: how they get
// their topics, what other clients see, partitions, and failures.

import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { withIds } from '../support/broker_scene.mjs';
import { startProgram } from '../support/client_tools.mjs';
import { byKey, engineThreads, ids, idsOf, keyed, ofClass, unavailable, withEngine } from '../support/engine_scene.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { realKafkaOnly, startKafka, startMock } from '../support/kafka_server.mjs';
import { event, events } from '../support/scene.mjs';

const it = withEngine('Kafka', startKafka);

const kind = 'KafkaChannel';
const foreign = (...offsets) => offsets.map((x) => `partition:0/offset:${x}`);
const numbers = (list) => sorted(idsOf(list).map(Number));

/** Returns the scene on a node and a mock of its own, so that faults hit no other test. */
async function withOwnMock(shared) {
  const mock = await startMock(shared.t);
  const at = await shared.alone(mock.flags, mock);
  await at.channelIn();
  return [at, mock];
}

it('without servers, a KafkaChannel waits, and a Broker stays in the local log', async (shared, kafka) => {
  const at = await shared.alone([]);
  await at.make(kind, 'c', {}, {
    Ready: (x) => x !== true, EngineReady: 'EngineNotConfigured',
    why: { EngineReady: /--kafka-servers|kafka-channel-config/ },
  });
  has(await at.offer(events(1)), unavailable);
  const fallback = { Ready: true, EngineSettings: 'EngineNotConfigured', eventd: { engine: 'eventd' } };
  await at.make('Broker', 'b', { metadata: ofClass('Kafka') }, fallback);
  await at.make('Channel', 'old', { spec: at.template() }, fallback);
  await at.send(event(0));
  await at.publish([event(0)], 'old');
  has(engineThreads(at.node), []);

  await at.prepare('c');
  for (const name of ['kafka-channel-config', 'kafka-broker-config'])
    await at.configure('ConfigMap', name, { 'bootstrap.servers': kafka.servers });
  await at.reaches(kind, 'c', { Ready: true, eventd: { engine: 'kafka', topic: at.topic, partitions: 1 } });
  has(engineThreads(at.node), (x) => x.length > 0);
  await at.restart();
  await at.reaches('Broker', 'b', { Ready: true, eventd: { engine: 'eventd' } });
  await at.reaches('Channel', 'old', { Ready: true, eventd: { engine: 'eventd' } });
  await at.stores([event(0)]);
  await at.holds('old', [event(0)]);
});

it('a KafkaChannel does not take the name of a local log', async (at) => {
  await at.createChannel();
  await at.publish(events(1));
  await at.make(kind, 'c', {}, { EngineReady: 'NameTaken' });
  await at.lists([0]);
});

it('a Channel of 2019 has the topic of its time', async (at, kafka) => {
  const topic = `knative-eventing-channel.${at.namespace}.c`;
  await kafka.prepare(topic);
  await at.provision('kafka', { Ready: true, eventd: { engine: 'kafka', topic } });
});

it("kcat finds the events under Knative's names", async (at, kafka) => {
  await Promise.all([at.channelIn(), at.brokerIn()]);
  const order = event(0, { partitionkey: 'k', datacontenttype: 'application/json', data: { n: 1 } });
  await Promise.all([at.publish([order]), at.send(order)]);
  for (const topic of [`knative-messaging-kafka.${at.namespace}.c`, `knative-broker-${at.namespace}-b`]) {
    has(await kafka.read(topic), [{
      key: 'k', payload: '{"n":1}',
      headers: {
        ce_specversion: '1.0', ce_id: '0', ce_source: '/test', ce_type: 'a',
        'content-type': 'application/json',
      },
    }]);
  }
});

it('what kcat writes arrives, also if it is no CloudEvent', async (at, kafka) => {
  await at.channelIn();
  const sink = await at.follow();
  const binary = { ce_specversion: '1.0', ce_id: '0', ce_source: '/test', ce_type: 'a' };
  await kafka.write(at.topic, ['text'], { ...binary, 'content-type': 'text/plain' });
  await kafka.write(at.topic, [JSON.stringify(event(1))], { 'content-type': 'application/cloudevents+json' });
  await kafka.write(at.topic, ['k|plain'], { colour: 'red' });
  await kafka.write(at.topic, ['without a source'], { ce_specversion: '1.0', ce_id: '3' });
  const type = 'dev.knative.kafka.event';
  has(await sink.take(4), [
    event(0, { 'content-type': 'text/plain' }), event(1),
    { id: 'partition:0/offset:2', type, subject: 'partition:0#2', key: 'k', kafkaheadercolour: 'red' },
    { id: 'partition:0/offset:3', type },
  ]);
});

it('a key has the partition that Java gives it, and keeps its order', async (at, kafka) => {
  await Promise.all([at.channelIn('c', { numPartitions: 4 }), kafka.create(`${at.topic}.java`, 4)]);
  const sink = await at.follow();
  const all = keyed(48);
  await kafka.write(`${at.topic}.java`, all.map((x) => `${x.partitionkey}|x`));
  const places = async (topic) => Object.fromEntries(
    (await kafka.read(topic)).map((x) => [x.key, x.partition]));
  const wanted = await places(`${at.topic}.java`);
  for (const from of [0, 16, 32]) {
    has(await at.offer(all.slice(from, from + 16)), {
      status: 202,
      headers: { 'eventd-count': '16', 'eventd-partition': String(wanted[all[from].partitionkey]) },
    });
  }
  assert.deepEqual(await places(at.topic), wanted);
  assert.deepEqual(byKey(await sink.take(48)), byKey(all));
  for (const partition of range(4)) {
    const own = all.filter((x) => wanted[x.partitionkey] === partition);
    has(await at.lists(idsOf(own), { partition }), own.map(() => ({ eventdpartition: String(partition) })));
  }
  // Without a key, a repeated event must still meet its original.
  await at.publish(events(20, 100));
  has(await at.offer(events(20, 100)), { status: 202, headers: { 'eventd-duplicates': '20' } });
});

it('a reader must name one of several partitions', async (at) => {
  await at.channelIn('c', { numPartitions: 3 });
  const refusal = { status: 400, field: 'partition', partitions: 3 };
  for (const query of [{}, { partition: 3 }])
    has(await at.read(query), { status: 400, body: refusal });
  has((await at.subscribe()).first, refusal);
  const partition = Number(has(await at.offer(events(1)), { status: 202 }).headers['eventd-partition']);
  has(await (await at.subscribe({ partition, from: 0 })).next('event'), { event: event(0) });
  has(await at.listen(`channels/c/events?partition=${partition}`).next('message'), event(0));
  has(await (await at.connect(`channels/c/events?partition=${partition}`)).next(), event(0));
});

it('failed events and traces name their partition', async (at) => {
  await at.channelIn('c', { numPartitions: 3 });
  const sink = await at.follow({ answer: () => 400 });
  await at.publish(keyed(12));
  await at.figures({ failed: 12, delivery: 'Failing: 400' });
  const path = 'subscriptions/s/failed';
  const { items, next } = await at.get(`${path}?limit=7`);
  const rest = await at.get(`${path}?${new URLSearchParams(next)}`);
  has(rest, { total: 12, next: undefined });
  assert.deepEqual(idsOf([...items, ...rest.items]).sort(), ids(12).sort());
  const { id, offset, partition } = rest.items.at(-1);
  has(await at.get(`channels/c/trace?id=${id}`),
    { event: { offset, partition }, subscriptions: [{ state: 'failed' }] });
  has(await at.http('POST', `${path}/retry?offset=0`), { status: 400, body: { partitions: 3 } });
  await at.http('POST', `${path}/retry?offset=${offset}&partition=${partition}`);
  has((await sink.take(13)).at(-1), { id });
});

it('SSE follows all partitions, and resumes in each', async (at) => {
  await at.channelIn('c', { numPartitions: 3 });
  await at.publish(keyed(24));
  const first = await at.listen('channels/c/events').take(10, 'message');
  const rest = await at.listen('channels/c/events', { 'last-event-id': first.at(-1).lastEventId })
    .take(14, 'message');
  assert.deepEqual(byKey([...first, ...rest]), byKey(keyed(24)));
  const { port, pathname } = new URL(at.url('channels/c/events'));
  const halfClosed = connect(port, '127.0.0.1').end(`GET ${pathname} HTTP/1.0\r\nAccept: text/event-stream\r\n\r\n`);
  has((await halfClosed.toArray()).join('').match(/specversion/g), { length: 24 });
});

it('status, pause, seek and replay cover all partitions', async (at) => {
  await at.channelIn('c', { numPartitions: 3 });
  const sink = await at.follow();
  const each = range(3).map((partition) => ({ partition }));
  await at.control('pause');
  await at.figures({ paused: true, byPartition: each.map((x) => ({ ...x, paused: true })) });
  await at.publish(keyed(30));
  const { eventd } = await at.reaches('Channel', 'c', { eventd: { endOffset: 30, byPartition: each } });
  await at.figures({ lag: 30, byPartition: eventd.byPartition.map((x) => ({ lag: x.endOffset })) });
  await sink.none();
  await at.control('resume');
  has(numbers(await sink.take(30)), range(30));
  await at.figures({ lag: 0, delivered: 30 });
  has(await at.control('seek?to=earliest'), { partitions: each });
  has(numbers(await sink.take(30)), range(30));
  has(await at.http('POST', 'subscriptions/s/seek?to=0'), { status: 400, body: { field: 'partition' } });
  await at.control('seek?to=0&partition=1');
  const second = idsOf((await at.read({ partition: 1 })).body);
  has(idsOf(await sink.take(second.length)), second);
  await sink.none();
  assert.deepEqual(byKey(await at.replay()), byKey(keyed(30)));
  has(idsOf(await at.replay('--partition', '1', '--from', '1')), second.slice(1));
});

it('a replay through a Subscription covers all partitions, or the one that it names', async (at) => {
  await at.channelIn('c', { numPartitions: 3 });
  const sink = await at.follow();
  await at.publish(keyed(30));
  await sink.take(30);
  const replay = (query) => at.http('POST', `subscriptions/s/replays?${query}`);
  has(await replay('from=earliest&name=all'), { status: 201, body: { events: 30 } });
  has(numbers(await sink.take(30)), range(30));
  has(await replay('last=1'), { status: 400, body: { field: 'partition' } });
  has(await replay('last=1&partition=1'), { status: 201 });
  has(await sink.next(), { id: (await at.read({ partition: 1 })).body.at(-1).id });
  await until(() => at.get('subscriptions/s/replays'),
    { items: [30, 1].map((delivered) => ({ state: 'done', delivered, lost: 0 })) });
  await sink.none();
});

it('a time finds its place in each partition', async (at) => {
  await at.channelIn('c', { numPartitions: 3 });
  await at.publish(keyed(12));
  await sleep(20);
  const time = new Date().toISOString();
  await at.publish(keyed(12, 12));
  await at.reaches('Channel', 'c', { eventd: { endOffset: 24 } });
  has(numbers(await at.replay('--from', time)), range(12, 12));
  const sink = await at.follow({ start: 'latest' });
  await at.control(`seek?to=${time}`);
  has(numbers(await sink.take(12)), range(12, 12));
}, realKafkaOnly);

it('an adopted topic does not grow', async (at, kafka) => {
  await kafka.create(at.topic, 2);
  await at.make(kind, 'c', { spec: { numPartitions: 3 } }, { Ready: true, eventd: { adopted: true, partitions: 2 } });
});

it('no event is lost when partitions are added, by eventd or behind its back', async (at, kafka) => {
  await at.make(kind, 'c', { spec: { numPartitions: 2 } });
  const sink = await at.follow({ kind, start: 'latest' });
  await at.publish(keyed(12));
  has(await at.patch(kind, 'c', { spec: { numPartitions: 3 } }), { status: 200 });
  await at.reaches(kind, 'c', { eventd: { partitions: 3 } });
  await at.insist(keyed(12, 12));
  await kafka.ask('grow', at.topic, 6);
  await until(() => kafka.topics(), { [at.topic]: 6 });
  // These may be there before eventd knows of their partitions.
  await kafka.write(at.topic, keyed(24, 24, 24).map((x) => `${x.partitionkey}|${JSON.stringify(x)}`));
  await at.reaches(kind, 'c', { eventd: { partitions: 6 } });
  await until(() => sorted(new Set(numbers(sink.all()))), range(48));
}, realKafkaOnly);

it('eventctl watch goes on when partitions are added', async (at) => {
  await at.make(kind, 'c', { spec: { numPartitions: 2 } });
  const { lines } = startProgram(at.t, join(binDir, 'eventctl'),
    ['--server', at.node.url, 'watch', at.channel, '--from', 'earliest']);
  const seen = () => numbers(lines.filter((x) => x.startsWith('{')).map((x) => JSON.parse(x)));
  await at.publish(keyed(12));
  await until(seen, range(12));
  has(await at.patch(kind, 'c', { spec: { numPartitions: 4 } }), { status: 200 });
  await at.reaches(kind, 'c', { eventd: { partitions: 4 } });
  await at.insist(keyed(24, 12, 24));
  await until(seen, range(36));
}, realKafkaOnly);

it('a compacted topic refuses an event without a key, and says so', async (at, kafka) => {
  await kafka.create(at.topic, 1, 1, { 'cleanup.policy': 'compact' });
  await at.channelIn();
  has(await at.offer(events(1)), { status: 400, body: { detail: /needs a partitionkey/ } });
  await at.insist(keyed(1));
  await at.lists([0]);
}, realKafkaOnly);

it('readers pass the holes that transactions leave', async (at, kafka) => {
  await at.channelIn();
  const sink = await at.follow();
  for (const end of ['commit', 'abort', 'commit', 'abort'])
    await kafka.ask('transact', at.topic, end, 'x', 'y');
  const wanted = foreign(0, 1, 6, 7);
  has(idsOf(await sink.take(4)), wanted);
  await at.figures({ offset: 12, lag: 0 });
  has(pluck(await at.lists(wanted), 'eventdoffset'), ['0', '1', '6', '7']);
  has(await at.read({ from: 8 }), { body: [], headers: { 'eventd-next-offset': '12' } });
  has(idsOf(await at.replay()), wanted);
  const session = await at.subscribe({ from: 2 });
  await at.publish(events(1));
  has(pluck(await session.take(3, 'event'), 'offset'), [6, 7, 12]);
  has(await sink.next(), event(0));
}, realKafkaOnly);

it('readers are told that the topic was trimmed, and go on', async (at, kafka) => {
  await at.channelIn();
  const sink = await at.follow({ paused: true });
  const stalled = await at.subscribe({ credit: 0 });
  await at.publish(events(6));
  await kafka.ask('trim', at.topic, 0, 4);
  await until(() => at.read({ from: 0 }), { status: 410, body: { earliest: '4' } });
  await at.lists([4, 5]);
  stalled.send({ op: 'credit', sid: 1, credit: 9 });
  has(await stalled.take(2, { sid: 1 }), [{ op: 'gap', gap: 'trimmed', from: 4 }, { offset: 4 }]);
  await at.control('resume');
  await sink.next({ id: '5' });
  await at.figures({ lag: 0 });
}, realKafkaOnly);

it('readers are told that the topic was replaced, and go on', async (at, kafka) => {
  await kafka.create(at.topic);
  await at.channelIn();
  const [sink, session] = [await at.follow(), await at.subscribe()];
  await at.publish(events(5));
  await Promise.all([at.figures({ offset: 5 }), session.take(5, 'event')]);
  await kafka.ask('delete', at.topic);
  // The deletion takes a moment, and then brokers may create the topic on their own.
  await until(() => kafka.ask('create', at.topic, 1, 1).catch(() => {}).then(() => kafka.read(at.topic))
    .catch((why) => why), []);
  await kafka.write(at.topic, [JSON.stringify(event('new'))]);
  has(await session.next('gap'), { gap: 'epoch', from: 0 });
  has(await session.next('event'), { offset: 0, event: { id: 'new' } });
  await sink.next({ id: 'new' });
}, realKafkaOnly);

it('while the broker is away, publishers get 503 and other channels work', async (shared) => {
  const [at, mock] = await withOwnMock(shared);
  await at.createChannel('local');
  const sink = await at.follow();
  await at.publish(events(1));
  await mock.ask('down');
  let isAnswered = false;
  const refused = at.offer([event(1)]).finally(() => isAnswered = true);
  while (!isAnswered) {
    await at.publish([event(0)], 'local');
    await sleep(200);
  }
  has(await refused, unavailable);
  await at.reaches('Channel', 'c', { Ready: (x) => x !== true, EngineReady: 'Unreachable' });
  await mock.ask('up');
  await at.reaches('Channel', 'c');
  await at.insist([event(1)]);
  await at.insist([event(2)]);
  has(await sink.take(3), withIds(0, 1, 2));
});

it('a broker that is slow or refuses never causes a false 202', async (shared) => {
  const [at, mock] = await withOwnMock(shared);
  const notEnoughReplicas = 19;
  await at.publish(events(1));
  await mock.ask('refuse', notEnoughReplicas, 1_000);
  has(await at.offer([event(1)]), unavailable);
  await mock.ask('refuse', notEnoughReplicas, 2);
  await at.insist([event(1)]);
  await mock.ask('delay', 7_000);
  has(await at.offer([event(2)]), unavailable);
  await mock.ask('delay', 0);
  await at.insist([event(2)]);
  // An event whose outcome was unknown may be there twice.
  has([...new Set((await mock.read(at.topic)).map((x) => x.headers.ce_id))], ids(3));
});

it('an event that is too large for the broker gets 413', async (shared, kafka) => {
  const large = [event('large', { data: 'x'.repeat(20_000) })];
  const messageTooLarge = 10;
  let at = shared;
  if (kafka.isMock) {
    [at] = await withOwnMock(shared);
    await at.engine.ask('refuse', messageTooLarge, 1);
  } else {
    await kafka.create(at.topic, 1, 1, { 'max.message.bytes': 1_000 });
    await at.channelIn();
  }
  has(await at.offer(large), { status: 413 });
  await at.insist(events(1));
  await at.lists([0]);
});

it("a topic of eventd takes events of eventd's full size", async (at) => {
  await at.channelIn();
  const data = 'x'.repeat((1 << 20) - 200);
  await at.publish([event(0, { data })]);
  has(await at.lists([0]), [{ data: (x) => x === data }]);
}, realKafkaOnly);

it('only a topic that eventd has created is deleted with its channel', async (at, kafka) => {
  const own = kafka.topicOf(at.namespace, 'own');
  await kafka.create(at.topic);
  await kafka.write(at.topic, ['old']);
  await at.make(kind, 'c', {}, { Ready: true, eventd: { adopted: true } });
  await at.make(kind, 'own', {}, { Ready: true, eventd: { adopted: (x) => !x } });
  await at.lists(foreign(0));
  await until(() => kafka.topics(), { [own]: 1 });
  for (const name of ['c', 'own']) {
    await at.remove(kind, name);
    await until(() => at.http('GET', at.pathOf(kind, name)), { status: 404 });
  }
  await until(() => kafka.topics(), { [own]: undefined });
  has(await kafka.read(at.topic), [{ payload: 'old' }]);
}, realKafkaOnly);

it('a Subscription starts where a consumer group has stopped', async (at, kafka) => {
  await at.channelIn();
  await at.publish(events(5));
  const group = `kafka.${at.namespace}.c.old`;
  await kafka.position(at.topic, group, 3);
  const sink = await at.follow({ start: `group:${group}` });
  has(await sink.take(2), withIds(3, 4));
});
