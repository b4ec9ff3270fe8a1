// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What every channel promises about events for later, and what happens while an engine is away.

import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { EngineScene, ids, idsOf, ownPrefix, withEngine } from '../support/engine_scene.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { startKafka } from '../support/kafka_server.mjs';
import { cancel, inMs, publishLater, replace, scheduled, waits } from '../support/later.mjs';
import { event, events } from '../support/scene.mjs';
import { startNats } from './nats_server.mjs';

const inMemory = { name: 'memory', flags: [], settings: { durability: 'memory' } };
const suites = {
  log: withEngine("later in eventd's log", () => ({ name: 'eventd', flags: [] })),
  memory: withEngine('later in memory', () => inMemory),
  jetstream: withEngine('later in JetStream', startNats),
  kafka: withEngine('later in Kafka', startKafka),
};

/** A claim about these engines, or all. Its body begins with the empty channel `c`. */
function it(claim, body, engines = Object.keys(suites)) {
  for (const name of engines) {
    suites[name](claim, async (at, engine) => {
      await at.channelIn();
      await body(at, engine);
    });
  }
}

it('events enter by their time, never earlier, and in their order', async (at) => {
  const sink = await at.follow();
  const [first, second] = [inMs(1500), inMs(1700)];
  const rich = event(0, { subject: 'café', datacontenttype: 'application/json', data: { n: 1 } });
  has(await publishLater(at, [rich, event(1)], first), { status: 202 });
  has(await publishLater(at, events(2, 3), second), { status: 202 });
  has(await publishLater(at, [event(2)], first), { status: 202 });
  const stored = await at.lists(idsOf(await sink.take(5)));
  has(stored[0], rich);
  for (const x of stored)
    has(Date.parse(x.eventdtime), (ms) => ms >= (x.id < 3 ? first : second));
  has(idsOf(stored).filter((id) => id < 3), ids(3));
  await until(() => scheduled(at), { items: [], total: 0 });
});

it('an event waits once, is listed, and never enters after a cancel', async (at) => {
  const due = inMs(86_400_000).toISOString();
  has(await publishLater(at, [event(0), event(0)], due), waits(1, 1));
  has(await publishLater(at, events(2), 'P2D'), waits(1, 1));
  has(await publishLater(at, [event(0)], 'PT0.001S'), { ...waits(0, 1), headers: { 'eventd-deliver-at': due } });
  has(await scheduled(at), { total: 2, items: [{ id: '0', source: '/test', type: 'a', deliverAt: due }, { id: '1' }] });
  await at.reaches('Channel', 'c', { eventd: { scheduled: 2, nextDeliverAt: due, overdue: undefined } });
  has(await at.get('channels/c/trace?id=1'), { event: { id: '1', state: 'scheduled', offset: undefined } });
  has(await cancel(at, '0'), { status: 200, body: { cancelled: true, deliverAt: due } });
  has(await cancel(at, '0'), { status: 404, body: { field: 'id' } });
  await at.reaches('Channel', 'c', { eventd: { scheduled: 1, nextDeliverAt: (x) => x > due } });
  has(await publishLater(at, [event(0)], 'PT0.05S'), waits(1));
  await at.lists([0]);
  has(await cancel(at, '0'), { status: 409, body: { field: 'id', detail: /too late/ } });
});

it('each cancel that races with the time says truly whether it was in time', async (at) => {
  has(await publishLater(at, events(40), 'PT0.15S'), waits(40));
  const late = [];
  for (const id of range(40)) {
    if (has(await cancel(at, id), { status: (x) => x === 200 || x === 409 }).status === 409)
      late.push(id);
    await new Promise((done) => setTimeout(done, 5));
  }
  await until(() => scheduled(at), { total: 0 });
  await at.lists(late);
});

it('a time in the past means now', async (at) => {
  has(await publishLater(at, events(2), '1969-01-01T00:00:00Z'),
    { status: 202, headers: { 'eventd-offset': '0', 'eventd-count': '2', 'eventd-deliver-at': /^20/ } });
  await at.lists(range(2));
});

it('a timer is set again under its id, and a repeated request enters once', async (at) => {
  const sink = await at.follow();
  const due = inMs(150);
  const requests = [[1, due], [2, 'PT0.5S'], [2, 'PT0.02S'], [3, due]];
  const set = ([data, when]) => publishLater(at, [event(0, { data })], when);
  for (const request of requests) {
    has(await set(request), { status: 202, headers: { 'eventd-count': '1' } });
    await sink.take(1);
    has(await set(request), { status: 202 });
    has(await scheduled(at), { total: 0 });
  }
  has(await at.lists([0, 0, 0, 0]), requests.map(([data]) => ({ data })));
});

it('a waiting event is replaced, read and sent now', async (at) => {
  const last = event(0, { subject: 'café', data: { n: 2 } });
  has(await replace(at, [event(0)], 'P1D'), { headers: { 'eventd-replaced': '0' } });
  has(await replace(at, [last, event(1)], 'P2D'), { headers: { 'eventd-count': '2', 'eventd-replaced': '1' } });
  has(await scheduled(at), { total: 2, items: [{ subject: 'café' }, { subject: undefined }] });
  has(await at.get('channels/c/scheduled/event?id=0&source=/test'), { event: last });
  has(await at.http('POST', 'channels/c/scheduled/send?id=0&source=/test'), { status: 200, body: { sent: true } });
  has(await at.lists([0]), [last]);
  has(await replace(at, [event(1)], 'PT0S'), { headers: { 'eventd-replaced': '1' } });
  await at.lists([0, 1]);
  await until(() => scheduled(at), { total: 0 });
});

it('what waits goes with its channel', async (at) => {
  has(await publishLater(at, events(2), 'P1D'), waits(2));
  await at.remove('Channel', 'c');
  await until(() => at.object('channels/c'), { status: 404 });
  await until(() => at.http('GET', 'channels/c/scheduled'), { status: 404 });
  await at.make('Channel', 'c', { spec: at.template() }, undefined, at.engine.settings);
  has(await scheduled(at), { items: [] });
  has(await publishLater(at, events(2), 'P1D'), waits(2));
});

it('an event for now and one for later are duplicates of each other', async (at) => {
  has(await publishLater(at, [event(0)], 'P1D'), waits(1));
  has(await at.offer([event(0)]), { status: 202, headers: { 'eventd-duplicates': '1', 'eventd-offset': undefined } });
  has(await at.offer(events(2)), { status: 202, headers: { 'eventd-duplicates': '1', 'eventd-offset': '0' } });
  has(await publishLater(at, [event(1)], 'PT0S'),
    { status: 202, headers: { 'eventd-count': '0', 'eventd-duplicates': '1', 'eventd-offset': '0' } });
  await cancel(at, '0');
  await at.publish([event(0)]);
  await at.lists([1, 0]);
}, ['log', 'memory']);

suites.jetstream('while the engine is away, events begin to wait and show as overdue', async (shared) => {
  const nats = await startNats(shared.t);
  const at = await shared.alone(nats.flags, nats);
  await at.channelIn();
  const [server] = nats.servers;
  server.child.kill('SIGKILL');
  await server.ended;
  has(await publishLater(at, events(2), 'PT0.1S'), waits(2));
  await at.reaches('Channel', 'c', { eventd: { scheduled: 2, overdue: /./ } });
  await until(() => at.get('/metrics'), /^eventd_channel_overdue_seconds\{.*\} [1-9]/m);
  has(await publishLater(at, [event(2)], 'P1D'), waits(1));
  has(await cancel(at, '2'), { status: 200 });
  has(await cancel(at, '0'), { status: 409 });
  await at.restart();
  await server.start();
  await at.lists(range(2));
  await at.reaches('Channel', 'c', { Ready: true, eventd: { scheduled: undefined, overdue: undefined } });
});

suites.jetstream('an event that the engine refuses holds up no other, and can be cancelled', async (shared) => {
  const at = await shared.alone([...shared.engine.flags, '--body-bytes-max', '4000000']);
  await at.channelIn();
  const huge = event('huge', { data: 'x'.repeat(2_000_000) });
  has(await publishLater(at, [event(0), huge, event(1)], 'PT0.1S'), waits(3));
  await at.lists(range(2));
  await at.reaches('Channel', 'c', { eventd: { scheduled: 1, overdue: /refuses the event with the id huge/ } });
  has(await cancel(at, 'huge'), { status: 200 });
  await at.reaches('Channel', 'c', { eventd: { scheduled: undefined, overdue: undefined } });
});

test('each node reaches the events that wait for an engine, and they outlive their leader', soakOnly, async (t) => {
  const engine = await startNats(t);
  const cluster = await startCluster(t, [...engine.flags, '--shards', '1']);
  const all = cluster.nodes.map((node) => new EngineScene(t, Object.assign(node, { engine }), ownPrefix));
  await all[0].channelIn();
  has(await publishLater(all[1], events(3, 100), 'P1D'), waits(3));
  for (const [i, at] of all.entries()) {
    await at.reaches('Channel', 'c', { eventd: { scheduled: 3 - i } });
    has(await cancel(at, 100 + i), { status: 200 });
  }
  has(await publishLater(all[2], events(100), 'PT1S'), waits(100));
  await cluster.killLeader();
  await all[1].lists(range(100));
  await until(() => scheduled(all[2]), { total: 0 });
});
