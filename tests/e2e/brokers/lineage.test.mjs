// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Replies, dead letters and forwarded events inherit from their cause. That decides
// which are duplicates, where their loops end, and which trace they are in.

import test from 'node:test';

import { BrokerScene, brokerRef, ofType, withBrokers, withIds } from '../support/broker_scene.mjs';
import { launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { channelRef, event } from '../support/scene.mjs';

const it = withBrokers('the lineage of events');
const into = (name) => ({ ref: channelRef(name) });
const from = (name) => ({ channel: channelRef(name) });
const figures = (at, path, pattern) => until(
  async () => (await at.object(path)).body.status.eventd, pattern);
const holds = (at, name, length) => until(() => at.get(`channels/${name}/events?limit=1000`), { length });
const loopEnded = { lastError: /a loop was ended/, lag: 0 };

async function inMemory(at, ...names) {
  for (const name of names)
    await at.createChannel(name, { durability: 'memory' });
}

/** The ways in which an event of `c` gets into `d` with its own id. */
const ways = {
  replies: async (at) => (
    { subscriber: (await at.sink(({ id }) => event(id))).to, reply: into('d') }),
  'dead letters': async (at) => (
    { subscriber: (await at.sink(() => 400)).to, delivery: { deadLetterSink: into('d') } }),
  'forwarded events': async () => ({ subscriber: into('d') }),
};

test('only what one Subscription repeats is a duplicate, also after a crash', async (t) => {
  const node = await launch(t);
  const scenes = await Promise.all(Object.values(ways).map(async (way, n) => {
    const at = new BrokerScene(t, node, `n${n}`);
    for (const name of ['c', 'd', 'e'])
      await at.createChannel(name);
    const spec = await way(at);
    await at.share({}, spec, 'left');
    await at.share({}, spec, 'right');
    await at.share({}, { ...await ways.replies(at), ...from('d'), reply: into('e') }, 'next');
    await at.publish([event(1)]);
    await holds(at, 'e', 2);
    for (const name of ['left', 'right'])
      await figures(at, `subscriptions/${name}`, { offset: 1 });
    return at;
  }));
  node.child.kill('SIGKILL');
  await node.ended;
  await node.start();
  for (const at of scenes) {
    await until(() => at.http('POST', 'subscriptions/left/seek?to=earliest'), { status: 200 });
    await figures(at, 'channels/d', { duplicates: (n) => n > 0 });
    await holds(at, 'd', 2);
  }
});

for (const [name, way] of Object.entries(ways)) {
  it(`the trace shows ${name} that were dropped as duplicates`, async (at) => {
    await at.createChannel('c', { 'dedup-window': 'PT0S' });
    await inMemory(at, 'd');
    await at.share({ ordering: 'ordered' }, await way(at));
    await at.publish([event(1), event(1)]);
    await until(() => at.get('channels/c/trace?offset=1'), { subscriptions: [{ duplicate: true, detail: /duplicate/, next: undefined }] });
    has(await at.get('channels/c/trace?offset=0'), { subscriptions: [{ duplicate: undefined, next: [{ event: { offset: 0 } }] }] });
  });
}

it('a loop of replies ends without a Broker', async (at) => {
  await inMemory(at, 'c');
  await at.share({}, { ...await ways.replies(at), reply: into('c') }, 's');
  await at.publish([event(1)]);
  await figures(at, 'subscriptions/s', { ...loopEnded, givenUp: 1 });
  await holds(at, 'c', 257);
});

it('a loop ends that doubles in each round', async (at) => {
  await at.broker('b', {}, { 'eventd.dev/durability': 'memory' });
  for (const name of ['t', 'u'])
    await at.trigger(name, {}, ({ id }) => event(id), { 'eventd.dev/ordering': 'unordered' });
  await at.send(event(1));
  const length = (await at.stores({ length: (n) => n > 512 })).length;
  for (const name of ['t', 'u'])
    await at.shows(`triggers/${name}`, { eventd: { ...loopEnded, offset: (n) => n >= length } });
  await at.stores({ length: (n) => n < 600 });
});

it('two channels that forward to each other store an event once', async (at) => {
  await inMemory(at, 'c', 'd');
  await at.share({}, { subscriber: into('d') }, 'there');
  await at.share({}, { ...from('d'), subscriber: into('c') }, 'back');
  await at.publish([event(1)]);
  await figures(at, 'subscriptions/back', { ...loopEnded, givenUp: 1 });
  await holds(at, 'c', 1);
});

it('a Broker can be its own dead letter sink', async (at) => {
  await at.broker('b', { delivery: { deadLetterSink: { ref: brokerRef('b') } } });
  for (const name of ['t', 'u'])
    await at.trigger(name, {}, () => 400);
  await at.send(event(1));
  for (const name of ['t', 'u'])
    await at.shows(`triggers/${name}`, { eventd: { ...loopEnded, givenUp: 2 } });
  await at.stores({ length: 3 });
});

it('a reply stays in the trace, in a Broker and over HTTP', async (at) => {
  const traceparent = '00-11112222333344445555666677778888-1111222233334444-01';
  await at.broker();
  await at.trigger('first', ofType('a'), () => event('r', { type: 'done' }));
  const [second, end] = [await at.trigger('second', ofType('done')), await at.sink()];
  await inMemory(at, 'c');
  await at.share({}, { ...await ways.replies(at), reply: end.to });
  await at.send(event(1, { traceparent, tracestate: 'a=b' }));
  await at.publish([event(1, { traceparent, tracestate: 'a=b' })]);
  for (const sink of [second, end])
    has(await sink.next(), { traceparent, tracestate: 'a=b', 'eventd-lineage': undefined });
});

it('Triggers get the order that their Broker asks for', async (at) => {
  await at.broker('b', {}, { 'kafka.eventing.knative.dev/delivery.order': 'ordered' });
  let failures = 2;
  const sink = await at.trigger('t', { delivery: { retry: 2, backoffDelay: 'PT0S' } },
    () => failures-- > 0 ? 503 : 204, { 'eventd.dev/ordering': undefined });
  await at.send(event(0), event(1), event(2));
  has(await sink.take(5), withIds(0, 0, 0, 1, 2));
});
