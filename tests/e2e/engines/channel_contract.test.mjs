// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What every channel promises. The same cases run for eventd's own log, for
// memory, for JetStream and for Kafka.

import { setTimeout as sleep } from 'node:timers/promises';

import { ofType, withIds } from '../support/broker_scene.mjs';
import { ids, idsOf, withEngine } from '../support/engine_scene.mjs';
import { startSteps } from '../support/flow_tools.mjs';
import { has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { realKafkaOnly, startKafka } from '../support/kafka_server.mjs';
import { startNats } from './nats_server.mjs';
import { channelRef, event, events } from '../support/scene.mjs';

const inMemory = { name: 'memory', flags: [], settings: { durability: 'memory' } };
const suites = {
  log: withEngine("a channel in eventd's log", () => ({ name: 'eventd', flags: [] })),
  memory: withEngine('a channel in memory', () => inMemory),
  jetstream: withEngine('a channel in JetStream', startNats),
  kafka: withEngine('a channel in Kafka', startKafka),
};

/** A claim about all engines. `options` has those of its test, by engine. */
function always(claim, body, options = {}) {
  for (const [engine, it] of Object.entries(suites))
    it(claim, body, options[engine]);
}

/** The same, for a body that begins with the empty channel `c`. */
const it = (claim, body, options) => always(claim, async (at, engine) => {
  await at.channelIn();
  await body(at, engine);
}, options);

const structured = { 'content-type': 'application/cloudevents+json' };
const post = (at, body, headers) => at.http('POST', `/${at.channel}`, body, headers);
const stored = (offset, count, duplicates) => ({
  status: 202,
  headers: { 'eventd-offset': offset, 'eventd-count': count, 'eventd-duplicates': duplicates },
});

async function fill(at, n, from = 0) {
  await at.publish(events(n, from));
  await at.lists(range(from + n));
}

/** Publishes 0 to 2 before a time and 3 to 5 after it, and returns that time. */
async function fillAround(at) {
  await fill(at, 3);
  await sleep(20);
  const between = new Date().toISOString();
  await sleep(20);
  await fill(at, 3, 3);
  return between;
}

it('an event keeps the AMQP message that it carries, or is refused', async (at, { kind }) => {
  const long = (x) => `\0\0${String.fromCharCode(x.length >> 8, x.length & 255)}${x}`;
  // The key "a", and one header.
  const message = (size) => `\x01a${long(`\x20\0${long(`\x01hS${long('x'.repeat(size))}`)}`)}`;
  const carrying = (id, x) => [event(id, { eventdamqp: btoa(`\x01${'\0'.repeat(28)}${x}`) })];
  await at.publish(carrying(0, message(2048)));
  await at.holds('c', [{ eventdamqp: (x) => atob(x).endsWith(message(2048)) }]);
  has(await at.offer(carrying(1, message(40_000))),
    kind === 'NatsJetStreamChannel' ? { status: 413, body: { detail: /36 KiB/ } } : { status: 202 });
});

it('a condition is checked, or else refused', async (at, { name }) => {
  await fill(at, 3);
  const { headers } = has(await at.http('GET', 'channels/c/events?last=1'), { body: withIds(2) });
  has(await post(at, event(3), { ...structured, 'eventd-if-unchanged-from': `${headers['eventd-epoch']}:2` }),
    ['eventd', 'memory'].includes(name) ? { status: 412 } : { status: 400, body: { detail: /engine/ } });
});

it('an event is read as it was published, in each mode', async (at, { kind }) => {
  const rich = event(0, {
    subject: 'café "50%"', time: '2026-03-01T09:00:00Z', zone: 'north', partitionkey: 'k',
    datacontenttype: 'application/json', data: { list: [1, null, 'é'] },
  });
  const bytes = Buffer.from(range(256));
  const first = has(await post(at, rich, structured), stored('0', '1'));
  if (kind)
    has(first.headers, { 'eventd-partition': '0' });
  has(await post(at, bytes, {
    'ce-specversion': '1.0', 'ce-id': '1', 'ce-source': '/test', 'ce-type': 'a',
    'content-type': 'application/octet-stream',
  }), stored('1', '1'));
  has(await at.offer(events(2, 2)), stored('2', '2'));
  has(await at.offer([event(4), event(5, { source: '' })]), { status: 400 });
  has(await at.lists(range(4)), [
    rich,
    event(1, { datacontenttype: 'application/octet-stream', data_base64: bytes.toString('base64') }),
    ...events(2, 2).map((x) => ({ ...x, data: undefined, data_base64: undefined })),
  ].map((x) => ({ ...x, eventdoffset: x.id, eventdtime: /^20/, eventdpartition: kind && '0' })));
});

it('a handler can publish a replayed event as it has got it', async (at) => {
  has(await post(at, event(0, { eventdreplay: 'r' }), structured), { status: 202 });
  has(await post(at, {}, {
    'ce-specversion': '1.0', 'ce-id': '1', 'ce-source': '/test', 'ce-type': 'a', 'ce-eventdreplay': 'r',
  }), { status: 202 });
  has(pluck(await at.lists(range(2)), 'eventdreplay'), ['r', 'r']);
});

it('a replay through a Subscription ends with its range', async (at) => {
  const sink = await at.follow();
  await fill(at, 6);
  await sink.take(6);
  has(await at.http('POST', 'subscriptions/s/replays?last=2&to=4&name=r'), { status: 201 });
  await until(() => at.get('subscriptions/s/replays/r'), { state: 'done', delivered: 2 });
  has(idsOf(await sink.take(2)).sort(), ids(2, 2));
  await sink.none();
});

it('events of old versions are read as 1.0, and delivered in their own', async (at) => {
  const sink = await at.follow();
  const data = { n: 1 };
  for (const old of [
    { cloudEventsVersion: '0.1', eventID: '0', eventType: 'a', contentType: 'application/json' },
    { specversion: '0.2', id: '1', type: 'a', contenttype: 'application/json' },
    { specversion: '0.3', id: '2', type: 'a', datacontenttype: 'application/json' },
  ])
    has(await post(at, { ...old, source: '/test', data }, structured), { status: 202 });
  has(await at.lists(range(3)), events(3).map((x) => ({ ...x, data })));
  has(await sink.take(3),
    [{ cloudeventsversion: '0.1' }, { specversion: '0.2' }, { specversion: '0.3' }]);
});

it('the same source and id are stored once', async (at) => {
  await at.publish(events(2));
  has(await at.offer([event(1)]), stored('1', '0', '1'));
  has(await at.offer([event(0), event(2), event(2)]), stored('2', '1', '2'));
  has(await at.offer([event(0, { source: '/other' })]), stored('3', '1'));
  await Promise.all(range(8).map(() => at.publish([event(4)])));
  await at.publish([event(5)]);
  await at.lists([0, 1, 2, 0, 4, 5]);
  await at.reaches('Channel', 'c', { eventd: { earliestOffset: 0, endOffset: 6, duplicates: 10 } });
});

it('a read has a beginning, an end and a limit', async (at) => {
  await fill(at, 10);
  for (const [query, wanted, next] of [
    [{ from: 7 }, [7, 8, 9], '10'], [{ from: 2, to: 4 }, [2, 3], '4'], [{ limit: 2 }, [0, 1], '2'],
    [{ from: 'latest' }, [], '10'], [{ from: 9, partition: 0 }, [9], '10'],
    [{ filter: "id = '5'" }, [5], '10'],
  ]) {
    has(await at.read(query), {
      body: withIds(...wanted),
      headers: { 'eventd-next-offset': next, 'eventd-earliest-offset': '0', 'eventd-end-offset': '10' },
    });
  }
  has(await at.read({ from: 11 }), { status: 416 });
  has(await at.read({ partition: 1 }), { status: 400, body: { field: 'partition' } });
  const lines = await fetch(at.url('channels/c/events'), { headers: { accept: 'application/x-ndjson' } });
  has((await lines.text()).trim().split('\n').map((x) => JSON.parse(x)), events(10));
});

// The mock of Kafka finds no offset by its time.
it('a read, a seek and replay begin at a time', async (at) => {
  const time = await fillAround(at);
  await at.lists([3, 4, 5], { from: time });
  await at.lists([0, 1, 2], { to: time });
  await at.lists([], { from: '2100-01-01T00:00:00Z' });
  has(idsOf(await at.replay('--from', time)), ids(3, 3));
  const sink = await at.follow({ start: 'latest' });
  await at.control(`seek?to=${time}`);
  has(await sink.take(3), withIds(3, 4, 5));
}, { kafka: realKafkaOnly });

it('replay sends a range of offsets', async (at) => {
  await fill(at, 6);
  has(await at.replay(), events(6));
  has(await at.replay('--from', '2', '--to', '4'), events(2, 2));
});

it('a long poll, SSE, a session and a bare WebSocket get old and new events', async (at) => {
  await fill(at, 2);
  const poll = at.read({ from: 2, wait: 50 });
  const source = at.listen('channels/c/events');
  const session = await at.subscribe({ from: 'earliest' });
  const bare = await at.connect('channels/c/events', 'cloudevents.json');
  bare.send(event(2));
  has(await poll, { body: [event(2)] });
  has(await session.ask({ op: 'publish', channel: at.channel, event: event(3) }),
    { op: 'published', offset: 3 });
  const [, { lastEventId }] = has(await source.take(4, 'message'), events(4));
  has(await session.take(4, 'event'), events(4).map((x, offset) => ({ offset, event: x })));
  has(await bare.take(4), events(4));
  has(await at.listen('channels/c/events', { 'last-event-id': lastEventId }).next('message'), event(2));
  has((await at.subscribe({ recover: `${session.first.epoch}:2` })).first,
    { from: 3, recovered: true });
});

it('a Subscription tries again, and then sends a dead letter', async (at) => {
  await at.channelIn('dead');
  let failures = 2;
  const sink = await at.follow({
    answer: ({ id }) => id === '1' || (id === '0' && failures-- > 0) ? 500 : 204,
    spec: { delivery: { retry: 2, backoffDelay: 'PT0S', deadLetterSink: { ref: channelRef('dead') } } },
  });
  await at.publish(events(3));
  has(await sink.take(7), withIds(0, 0, 0, 1, 1, 1, 2));
  await at.holds('dead', [{
    id: '1', knativeerrorcode: (x) => String(x) === '500', eventddeadsubscription: `${at.namespace}/s`, eventddeadoffset: '1',
  }]);
  await at.figures({ offset: 3, lag: 0, delivered: 2, deadLettered: 1 });
  has(await at.get('channels/c/trace?id=1'), { subscriptions: [{ state: 'failed', attempts: 3 }] });
  has(await at.http('POST', 'subscriptions/s/failed/retry'), { body: { retried: 1 } });
  has(await sink.take(3), withIds(1, 1, 1));
});

it('a trace follows an event into another channel', async (at) => {
  await at.channelIn('next');
  await at.follow({ spec: { subscriber: { ref: channelRef('next') } } });
  await at.publish(events(3));
  await at.holds('next', withIds(0, 1, 2));
  await until(() => at.get('channels/c/trace?id=1'), { subscriptions: [
    { state: 'delivered', next: [{ event: { channel: 'next', id: '1', cause: { offset: 1 } } }] }] });
}, { kafka: realKafkaOnly });

it('a Subscription gets what its filter lets through, from where it starts', async (at) => {
  await fill(at, 2);
  const filtered = await at.follow({ filter: "id IN ('1', '3')" });
  const late = await at.follow({ name: 'late', start: 'latest' });
  await at.publish(events(3, 2));
  has(await filtered.take(2), withIds(1, 3));
  has(await late.take(3), withIds(2, 3, 4));
  await at.figures({ offset: 5, lag: 0, delivered: 2 });
});

it('a paused Subscription shows its lag, and a seek moves it', async (at) => {
  const sink = await at.follow();
  await at.control('pause');
  await at.figures({ paused: true });
  await at.publish(events(5));
  await at.figures({ offset: 0, lag: 5 });
  await sink.none();
  await at.control('resume');
  has(idsOf(await sink.take(5)), ids(5));
  await at.figures({ paused: false, lag: 0 });
  has(String((await at.control('seek?to=3')).offset), '3');
  has(await sink.take(2), withIds(3, 4));
});

it('the members of a group share the events', async (at) => {
  await at.share();
  const members = [await at.join('a'), await at.join('b')].map((x) => x.acksAll());
  await at.publish(events(20));
  await until(() => sorted(members.flatMap((x) => pluck(x.all('event'), 'offset'))), range(20));
  await at.figures({ lag: 0, delivered: 20 }, 'jobs');
});

it('a PingSource writes to it', async (at) => {
  await at.create('PingSource', 'p', { spec: { schedule: '* * * * * *', sink: { ref: channelRef('c') } } });
  const sink = await at.follow();
  const ticks = has(await sink.take(2), range(2).map(() => ({ type: 'dev.knative.sources.ping' })));
  has(new Set(idsOf(ticks)).size, 2);
  await at.remove('PingSource', 'p');
});

always('a Trigger gets the events of its type, and its replies enter the Broker', async (at) => {
  await at.brokerIn();
  const first = await at.trigger('first', ofType('a'), ({ id }) => event(id, { type: 'done' }));
  const second = await at.trigger('second', ofType('done'));
  await at.send(event(0), event(1, { type: 'other' }), event(2));
  has(await second.take(2), withIds(0, 2));
  has(first.all(), withIds(0, 2));
});

// The mock of Kafka needs half a second for each round.
always('a loop of replies ends after 255 rounds', async (at) => {
  const dead = await at.sink();
  await at.brokerIn({ delivery: { deadLetterSink: dead.to } });
  const sink = await at.trigger('t', {}, ({ id }) => event(Number(id) + 1));
  await at.send(event(1));
  has(await dead.next(), { id: '255' });
  has(idsOf(sink.all()), ids(255, 1));
}, { kafka: realKafkaOnly });

always('a Sequence has its channels there', async (at, { name, settings }) => {
  const parts = range(2).map((i) => `s-kn-sequence-${i}`);
  for (const part of parts)
    await at.prepare(part);
  const [{ step }, sink] = [await startSteps(at.t), await at.sink()];
  await at.make('Sequence', 's', { spec: { ...at.template(), steps: [...'xy'].map(step), reply: sink.to } },
    undefined, settings);
  await at.publish(events(1), 'sequences/s');
  has(await sink.next(), { id: '0', type: 'axy' });
  for (const { channel } of (await at.statusOf('Sequence', 's')).channelStatuses)
    await at.reaches(channel.kind, channel.name, { eventd: { engine: name } });
});

it('replies with one id are duplicates only if their causes are', async (at) => {
  const subscriber = (await at.sink(() => event('same'))).to;
  await at.createChannel('first', { 'dedup-window': 'PT0S' });
  await at.createChannel('last');
  await at.share({ ordering: 'ordered' }, { channel: channelRef('first'), subscriber, reply: { ref: channelRef('c') } }, 'in');
  await at.share({}, { subscriber, reply: { ref: channelRef('last') } }, 'out');
  await at.publish([event(1), event(2), event(1)], 'first');
  await until(() => at.get('channels/first/trace?offset=2'), { subscriptions: [{ duplicate: true }] });
  await at.holds('last', { length: 2 });
});

always('events, cursors and the dedup window outlive eventd', async (shared, engine) => {
  const at = await shared.alone(engine.flags);
  await at.channelIn();
  const sink = await at.follow();
  await at.publish(events(3));
  await at.figures({ offset: 3 });
  await at.control('pause');
  await at.figures({ paused: true });
  await fill(at, 2, 3);
  const epoch = (await at.read()).headers['eventd-epoch'];
  await at.restart('SIGTERM');
  await at.lists(range(5), { epoch });
  // To fill the window again, eventd may have to find an offset by its time.
  if (!engine.isMock)
    has(await at.insist([event(1)]), stored('1', '0', '1'));
  await at.control('resume');
  has(await at.insist([event(5)]), stored('5', '1'));
  has(idsOf(await sink.take(6)), ids(6));
}, { memory: { skip: 'memory does not promise it' } });

always('the status tells how far back its dedup window reaches', async (at, engine) => {
  await at.prepare('c', 'Channel');
  await at.make('Channel', 'c', { spec: at.template() }, undefined, { ...engine.settings, 'dedup-window': 'P1D' });
  await fill(at, 3);
  const firstAt = Date.parse((await at.read()).body[0].eventdtime);
  await at.reaches('Channel', 'c',
    { eventd: { endOffset: 3, dedupSince: (x) => Date.parse(x) <= firstAt, dedupWarning: undefined } });
});

suites.jetstream('it warns if NATS has cut its dedup window to the retention age', async (at) => {
  await at.make('Channel', 'c', { spec: at.template() }, undefined, { 'dedup-window': 'P1D', 'retention-age': 'PT1S' });
  await at.publish(events(1));
  const publishedAt = Date.now();
  await at.reaches('Channel', 'c',
    { eventd: { dedupSince: (x) => Date.parse(x) > publishedAt, dedupWarning: /duplicate_window/ } });
  await until(() => at.offer(events(1)), stored('1', '1'));
});

suites.jetstream('a dedup window that NATS has cut grows again with the retention', async (at, nats) => {
  for (const [name, age] of [['removed', null], ['raised', 'P2D']]) {
    const windowIs = (seconds) => until(() => nats.streams.info(nats.topicOf(at.namespace, name)),
      { config: { duplicate_window: seconds * 1e9 } });
    await at.make('Channel', name, { spec: at.template() }, undefined, { 'dedup-window': 'P1D', 'retention-age': 'PT1M' });
    await windowIs(60);
    await at.patch('Channel', name, { metadata: { annotations: { 'eventd.dev/retention-age': age } } });
    await windowIs(86_400);
  }
});

suites.kafka('it warns if its dedup window is full', async (at) => {
  await at.prepare('c', 'Channel');
  await at.make('Channel', 'c', { spec: at.template() }, undefined, { 'dedup-window': 'P1D' });
  for (const thousands of range(67))
    await at.publish(events(1_000, 1_000 * thousands));
  await at.reaches('Channel', 'c', { eventd: { dedupWarning: /in Kafka, it holds a fixed number/ } });
  has(await at.offer(events(1, 66_000)), stored('66000', '0', '1'));
  has(await at.offer(events(1)), stored('67000', '1'));
});

it('readers are told when it is deleted, and a new one has a new epoch', async (at, { isMock }) => {
  await fill(at, 2);
  const session = await at.subscribe();
  await at.remove('Channel', 'c');
  has(await session.next('error'), { ended: true, status: 404 });
  await until(() => at.object('channels/c'), { status: 404 });
  await until(() => at.offer(events(1)), { status: 404 });
  // A topic of the mock is adopted, so it stays.
  await at.make('Channel', 'c', { spec: at.template() }, undefined, at.engine.settings);
  await at.lists(isMock ? [0, 1] : []);
  has(await at.read({ from: 0, epoch: session.first.epoch }), { status: 410 });
});
