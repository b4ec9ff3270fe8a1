// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The claims of channel_contract.test.mjs for four partitions of Kafka, where only
// each key has an order. kafka.test.mjs has those about SSE, seeks and times.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ofType } from '../support/broker_scene.mjs';
import { run } from '../support/client_tools.mjs';
import { byKey, ids, idsOf, keyed, refTo, withEngine } from '../support/engine_scene.mjs';
import { binDir } from '../support/fixture.mjs';
import { startSteps } from '../support/flow_tools.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { realKafkaOnly, startKafka } from '../support/kafka_server.mjs';
import { channelRef, event } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const kafka = withEngine('a channel in four partitions of Kafka', startKafka);
const four = { numPartitions: 4 };
const sortedIds = (list) => idsOf(list).sort((a, b) => a - b);
const sameByKey = (got, wanted) => assert.deepEqual(byKey(got), byKey(wanted));
const counted = (count, duplicates) => ({ status: 202, headers: { 'eventd-count': count, 'eventd-duplicates': duplicates } });

/** The body begins with the empty channel `c`. */
const it = (claim, body, options) => kafka(claim, async (at, engine) => {
  await at.channelIn('c', four);
  await body(at, engine);
}, options);

/** Waits until the partitions have so many events, and returns them. */
function stored(at, length, channel = 'c') {
  const pages = () => Promise.all(range(4).map((i) => at.get(`channels/${channel}/events?partition=${i}`)));
  return until(async () => (await pages()).flat(), { length });
}

it('an event is read as it was published, and a batch with a bad one is refused', async (at) => {
  const rich = keyed(12).map((x) => ({ ...x, subject: 'café "50%"', time: '2026-03-01T09:00:00Z', zone: 'north',
    datacontenttype: 'application/json', data: { list: [1, null, 'é'] } }));
  has(await at.offer([...keyed(12, 12), event(24, { source: '' })]), { status: 400 });
  has(await at.offer(rich), counted('12'));
  const all = await stored(at, 12);
  has(new Set(pluck(all, 'eventdpartition')).size, 4);
  has(all.sort((a, b) => a.id - b.id), rich);
});

it('a condition is refused', async (at) => {
  has(await at.http('POST', `/${at.channel}`, event(0),
    { 'content-type': 'application/cloudevents+json', 'eventd-if-unchanged-from': '1:0' }),
  { status: 400, body: { detail: /engine/ } });
});

it('the same source and id are stored once, with or without a key', async (at) => {
  const batch = [...keyed(12), ...range(12, 12).map((id) => event(id))];
  await at.publish(batch);
  has(await at.offer(batch), counted('0', '24'));
  has(await at.offer([event(12, { source: '/other' })]), counted('1'));
  await Promise.all(range(8).map(() => at.publish([event(24)])));
  await stored(at, 26);
  await at.reaches('Channel', 'c', { eventd: { storedEvents: 26, duplicates: 31 } });
});

it('long polls and sessions get the new events of their partition', async (at) => {
  const polls = Promise.all(range(4).map((partition) => at.read({ partition, from: 0, wait: 50 })));
  const sessions = await Promise.all(range(4).map((partition) => at.subscribe({ partition, from: 'earliest' })));
  await at.publish(keyed(24));
  const all = await stored(at, 24);
  for (const [i, poll] of (await polls).entries()) {
    const own = idsOf(all.filter((x) => x.eventdpartition === String(i)));
    has(poll.body[0], { id: own[0] });
    has(idsOf(pluck(await sessions[i].take(own.length, 'event'), 'event')), own);
  }
});

it('a Subscription tries again, and then sends a dead letter', async (at) => {
  await at.channelIn('dead', four);
  let failures = 2;
  const sink = await at.follow({
    ordering: 'by-key',
    answer: ({ id }) => id === '1' || (id === '0' && failures-- > 0) ? 500 : 204,
    spec: { delivery: { retry: 2, backoffDelay: 'PT0S', deadLetterSink: { ref: channelRef('dead') } } },
  });
  await at.publish(keyed(24));
  sameByKey(await sink.take(28), keyed(24));
  has(await stored(at, 1, 'dead'), [{ id: '1', eventddeadsubscription: `${at.namespace}/s`, eventddeadoffset: /^\d+$/ }]);
  await at.figures({ lag: 0, delivered: 23, deadLettered: 1 });
  has(await at.http('POST', 'subscriptions/s/failed/retry'), { body: { retried: 1 } });
  has(idsOf(await sink.take(3)), ['1', '1', '1']);
});

it('events keep their order on the way into another channel, and a trace follows them', async (at) => {
  await at.channelIn('next', four);
  await at.follow({ ordering: 'by-key', spec: { subscriber: { ref: channelRef('next') } } });
  await at.publish(keyed(24));
  sameByKey(await stored(at, 24, 'next'), keyed(24));
  await until(() => at.get('channels/c/trace?id=13'),
    { subscriptions: [{ state: 'delivered', next: [{ event: { channel: 'next', id: '13' } }] }] });
}, realKafkaOnly);

it('a Subscription gets what its filter lets through, from where it starts', async (at) => {
  await at.publish(keyed(12));
  await stored(at, 12);
  const filtered = await at.follow({ ordering: 'by-key', filter: "id IN ('1', '15')" });
  const late = await at.follow({ name: 'late', ordering: 'by-key', start: 'latest' });
  await at.publish(keyed(12, 12));
  has(sortedIds(await filtered.take(2)), ['1', '15']);
  has(sortedIds(await late.take(12)), ids(12, 12));
  await at.figures({ lag: 0, delivered: 2 });
  await late.none();
}, realKafkaOnly);

it('a Subscription is created again where it stood in each partition', async (at) => {
  const sink = await at.follow();
  await at.publish(keyed(30));
  const { eventd: { offset, position } } = await at.figures({ lag: 0, delivered: 30 });
  await at.remove('Subscription', 's');
  await at.publish(keyed(12, 30));
  const create = (start) => at.post('Subscription', 'other', { spec: { channel: refTo('Channel', 'c'), subscriber: sink.to } }, { start, paused: true });
  for (const [start, detail] of [
    [offset, /no partition goes beyond/], ['4=0', /names the partition 4/], ['0=99', /99 for partition 0/],
    ['0=1,0=2', /each partition once/], ['sealed=1', /has not moved/],
  ])
    has(await create(start), { status: 422, body: { detail } });
  has(await create(1), { status: 201, headers: { warning: /in each of the 4 partitions/ } });
  const again = await at.follow({ start: position });
  has(sortedIds(await again.take(12)), ids(12, 30));
  await again.none();
});

it('a replay merges the partitions by time, also when it resumes', async (at) => {
  for (const id of range(12)) {
    await at.publish(keyed(1, id));
    await sleep(3);
  }
  await at.publish(keyed(600, 12));
  const all = await at.replay();
  has(idsOf(all.slice(0, 12)), ids(12));
  assert.deepEqual(byKey(all), byKey(keyed(612)));

  let refuses = true;
  const sink = await at.sink(({ id }) => refuses && id % 100 === 5 ? 400 : 204);
  const words = ['--server', at.node.url, at.channel, '--sink', sink.to.uri, '--resume', join(newFolder(at.t), 'token')];
  await assert.rejects(run(join(binDir, 'replay'), words), { code: 6 });
  refuses = false;
  await run(join(binDir, 'replay'), words);
  has(sortedIds(sink.all().slice(612)), range(7).map((i) => String(100 * i + 5)));
}, realKafkaOnly);

it('the members of a group share the events', async (at) => {
  await at.share();
  const members = [await at.join('a'), await at.join('b')].map((x) => x.acksAll());
  await at.publish(keyed(24));
  await until(() => sortedIds(members.flatMap((x) => pluck(x.all('event'), 'event'))), ids(24));
  await at.figures({ lag: 0, delivered: 24 }, 'jobs');
});

it('a PingSource writes to it', async (at) => {
  await at.create('PingSource', 'p', { spec: { schedule: '* * * * * *', sink: { ref: channelRef('c') } } });
  const sink = await at.follow({ ordering: 'by-key' });
  has(new Set(idsOf(await sink.take(2))).size, 2);
  await at.remove('PingSource', 'p');
});

kafka('a Trigger gets the events of its type, and its replies enter the Broker', async (at, engine) => {
  await at.create('ConfigMap', 'k', { data: { 'bootstrap.servers': engine.servers, 'default.topic.partitions': '4', 'default.topic.replication.factor': '1' } });
  await at.brokerIn({ config: { apiVersion: 'v1', kind: 'ConfigMap', name: 'k' } });
  await at.reaches('Broker', 'b', { eventd: { partitions: 4 } });
  const first = await at.trigger('first', ofType('a'), ({ id }) => event(id, { type: 'done' }));
  const second = await at.trigger('second', ofType('done'));
  await at.send(...keyed(12), event(12, { type: 'other' }));
  has(sortedIds(await second.take(12)), ids(12));
  has(sortedIds(first.all()), ids(12));
}, realKafkaOnly);

kafka('a Sequence has its channels there', async (at) => {
  for (const i of range(2))
    await at.prepare(`s-kn-sequence-${i}`, 'Channel', 4);
  const [{ step }, sink] = [await startSteps(at.t), await at.sink()];
  await at.make('Sequence', 's', { spec: { ...at.template(four), steps: [...'xy'].map(step), reply: sink.to } });
  await at.publish(keyed(12), 'sequences/s');
  has(sortedIds(has(await sink.take(12), range(12).map(() => ({ type: 'axy' })))), ids(12));
  for (const { channel } of (await at.statusOf('Sequence', 's')).channelStatuses)
    await at.reaches(channel.kind, channel.name, { eventd: { partitions: 4 } });
});

kafka('events, cursors and the dedup window outlive eventd', async (shared, engine) => {
  const at = await shared.alone(engine.flags);
  await at.channelIn('c', four);
  const sink = await at.follow({ ordering: 'by-key' });
  await at.publish(keyed(12));
  await at.figures({ lag: 0, delivered: 12 });
  await at.control('pause');
  await at.figures({ paused: true });
  await at.publish(keyed(12, 12));
  await at.restart('SIGTERM');
  has(await at.insist(keyed(24)), counted('0', '24'));
  await at.control('resume');
  await at.insist(keyed(12, 24));
  has(sortedIds(await sink.take(36)), ids(36));
  sameByKey(sink.all(), keyed(36));
}, realKafkaOnly);

it('readers are told when it is deleted, and a new one has a new epoch', async (at) => {
  await at.publish(keyed(12));
  const session = await at.subscribe({ partition: 3 });
  await at.remove('Channel', 'c');
  has(await session.next('error'), { ended: true, status: 404 });
  await until(() => at.object('channels/c'), { status: 404 });
  await at.channelIn('c', four);
  await stored(at, 0);
  has(await at.read({ partition: 3, from: 0, epoch: session.first.epoch }), { status: 410 });
}, realKafkaOnly);
