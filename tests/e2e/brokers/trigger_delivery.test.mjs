// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What becomes of an event of a Broker: retries, dead letters, replies, crashes.

import assert from 'node:assert/strict';
import test from 'node:test';

import { BrokerScene, brokerRef, ofType, withBrokers, withIds } from '../support/broker_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { channelRef, event } from '../support/scene.mjs';

const it = withBrokers('the delivery of Triggers');
const retries = (retry) => ({ retry, backoffPolicy: 'linear', backoffDelay: 'PT0.01S' });

// The Broker's and the Trigger's delivery; attempts; whose sink gets the event.
const settings = [
  [{ retry: 2 }, {}, 3],
  [{ retry: 2 }, { retry: 1 }, 2],
  [{ retry: 2, sink: true }, {}, 3, 'broker'],
  [{ retry: 2, sink: true }, { retry: 1 }, 2, 'broker'],
  [{}, { retry: 1, sink: true }, 2, 'trigger'],
  [{ retry: 2, sink: true }, { sink: true }, 1, 'trigger'],
];
// The subscriber's answer, and the code of the dead letter. The last is a bad reply.
const failures = [[503, '503'], [400, '400'], [{ id: 'x' }, '502']];

for (const [broker, trigger, attempts, owner] of settings) {
  const end = owner ? `goes to the sink of the ${owner}` : 'is given up';
  it(`with ${JSON.stringify({ broker, trigger })} a failed event ${end}`, async (at) => {
    const dead = { broker: await at.sink(), trigger: await at.sink() };
    const spec = ({ retry, sink }, { to }) => (
      { delivery: { ...retry && retries(retry), ...sink && { deadLetterSink: to } } });
    await at.broker('b', spec(broker, dead.broker));
    const sink = await at.trigger('t', spec(trigger, dead.trigger), ({ id }) => failures[id][0]);
    await at.send(...failures.map((_, id) => event(id)));
    await at.shows('triggers/t', {
      deadLetterSinkUri: dead[owner]?.to.uri, eventd: { offset: 3, givenUp: owner ? 0 : 3 },
    });
    has(sink.all(), withIds(...Array(attempts).fill(0), 1, 2));
    const letters = failures.map(
      ([, knativeerrorcode]) => ({ knativeerrorcode, knativeerrordest: sink.to.uri }));
    for (const [name, inbox] of Object.entries(dead))
      has(inbox.all(), name === owner ? letters : []);
  });
}

it('without any settings an event is retried, until the Broker gets a sink', async (at) => {
  await at.broker();
  const [sink, dead] = [await at.trigger('t', {}, () => 503), await at.sink()];
  await at.send(event(0));
  await sink.take(2);
  await at.change('brokers/b', { spec: { delivery: { deadLetterSink: dead.to } } });
  has(await dead.next(), { id: '0' });
});

it('a reply is stored once and reaches other Triggers, even with the same id', async (at) => {
  await at.broker();
  const first = await at.trigger('first', ofType('a'), ({ id }) => event(id, { type: 'done' }));
  const second = await at.trigger('second', ofType('done'));
  await at.send(event(0));
  has(await second.next(), { id: '0', 'eventd-rounds': undefined });
  await at.http('POST', 'triggers/first/seek?to=earliest');
  await first.take(2);
  await at.shows('brokers/b', { eventd: { duplicates: 1 } });
  await at.stores([{ type: 'a' }, { type: 'done' }]);
});

for (const detour of [false, true]) {
  it(`a loop${detour ? ' through a Channel' : ''} ends after 255 rounds`, async (at) => {
    const inMemory = { 'eventd.dev/durability': 'memory' };
    const dead = await at.sink();
    const delivery = { deadLetterSink: dead.to };
    const { to } = await at.sink(({ id }) => event(Number(id) + 1));
    await at.broker('b', { delivery }, inMemory);
    await at.createChannel('c', { durability: 'memory' });
    await at.share({}, { subscriber: to, reply: { ref: brokerRef('b') }, delivery });
    await at.trigger('t', { subscriber: detour ? { ref: channelRef('c') } : to });
    await at.send(event(1));
    has(await dead.next(), {
      id: '255', knativeerrorcode: '400', knativeerrordest: /b-kn-broker/,
      knativeerrordata: (x) => /255 times/.test(Buffer.from(x, 'base64')),
    });
    await at.stores({ length: 255 });
  });
}

it('a loop through a dead letter sink ends', async (at) => {
  const replies = await at.sink(({ id }) => event(Number(id) + 1));
  const refuses = await at.sink(() => 400);
  await at.broker('b', {}, { 'eventd.dev/durability': 'memory' });
  for (const name of ['c', 'd'])
    await at.createChannel(name, { durability: 'memory' });
  await at.share({}, { subscriber: replies.to, reply: { ref: channelRef('d') } });
  await at.share({}, {
    channel: channelRef('d'), subscriber: refuses.to,
    delivery: { deadLetterSink: { ref: brokerRef('b') } },
  }, 'last');
  await at.trigger('t', { subscriber: { ref: channelRef('c') } });
  await at.send(event(1));
  await until(async () => (await at.object('subscriptions/last')).body.status.eventd,
    { lastError: /400 from .*b-kn-broker/ });
  await at.stores({ length: 256 });
});

test('a new filter holds on all nodes once its change is answered', async (t) => {
  const { nodes } = await startCluster(t,
    ['--log-level', 'error', '--election-timeout-ms', '2000']);
  nodes[0].mayElect = false; // A healthy cluster answers no request with 503.
  await Promise.all(range(3).map(async (n) => {
    const at = new BrokerScene(t, nodes[0], `n${n}`);
    await at.broker();
    const sink = await at.trigger('t', ofType('none'));
    for (const id of ['a', 'b', 'c', 'd']) {
      has(await at.change('triggers/t', { spec: ofType(id) }), { status: 200 });
      await at.send(event(id, { type: id }));
      await sink.next({ id });
    }
  }));
});

/** One event waits for a retry, among unwanted ones, while `crash` happens. */
async function survives(at, crash) {
  let isUp = false;
  await at.broker();
  const sink = await at.trigger('t',
    { filters: [{ cesql: "shop = 'x'" }], delivery: retries(10_000) },
    ({ id }) => isUp ? event(`re${id}`, { shop: 'y' }) : 503);
  await at.send(event(0), event(1, { shop: 'x' }), event(2, { shop: 'y' }));
  await sink.take(2);
  await at.shows('triggers/t', { eventd: { filterRejected: 2 } });
  await crash();
  await until(() => at.send(event(3), event(4, { shop: 'x' })).then(() => true, () => false));
  isUp = true;
  await at.stores(withIds(0, 1, 2, 3, 4, 're1', 're4'));
  has(sink.all({ shop: (x) => x !== 'x' }), []);
}

test('a Trigger goes on after a crash', async (t) => {
  const node = await launch(t);
  await survives(new BrokerScene(t, node), async () => {
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
  });
});

test('a Trigger goes on when its leader is lost', soakOnly, async (t) => {
  // No stall may cause an election: a new leader counts `filterRejected` from 0.
  const cluster = await startCluster(t,
    ['--shards', '1', '--election-timeout-ms', '4000', '--log-level', 'error']);
  const at = new BrokerScene(t, cluster.nodes[1]);
  await survives(at, () => cluster.nodes[0].child.kill('SIGKILL'));
});

it('a changed filter leaves the backlog alone, until the seek that its answer names', async (at) => {
  await at.broker();
  const sink = await at.trigger('t', ofType('a'), undefined, { 'eventd.dev/paused': 'true' });
  const sendAll = (round) => at.send(...['a', 'b', 'c'].map((type) => event(type + round, { type })));
  const setType = async (type) => has(await at.change('triggers/t', { spec: ofType(type) }), { status: 200 }).headers.warning;
  const setPaused = (paused) => at.change('triggers/t', { metadata: { annotations: { 'eventd.dev/paused': String(paused) } } });
  await sendAll(1);
  assert.match(await setType('b'), new RegExp(`3 older event.* eventctl trigger seek ${at.namespace}/t --to 0`));
  await sendAll(2);
  // Edits without events between them use up none of the eight places.
  for (const type of [...'xyxyxyxyx', 'c'])
    await setType(type);
  await sendAll(3);
  await at.shows('triggers/t', { eventd: { earlierFilter: { until: 6 } } });
  await setPaused(false);
  for (const id of ['a1', 'b2', 'c3'])
    has(await sink.next({}), { id });

  await at.shows('triggers/t', { eventd: { pending: 0 } });
  await setPaused(true);
  await sendAll(4);
  const [, command] = /run: eventctl ([^"]*)/.exec(await setType('a'));
  await eventctl(at.node, ...command.split(' '));
  await setPaused(false);
  has(await sink.next({}), { id: 'a4' });
});
