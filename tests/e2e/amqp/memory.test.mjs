// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Fan-outs and large messages within a bounded memory.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';

import { soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { inMs, publishLater } from '../support/later.mjs';
import { event } from '../support/scene.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, stop, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('the memory of queues');
const large = 'x'.repeat(1e6);

async function fanOut(ch, count, options) {
  await ch.assertExchange('c', 'fanout');
  return Promise.all(range(count).map((i) => ch.bound(`q${i}`, 'c', '', options)));
}

function checkPeak({ child }) {
  const kB = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))[1]);
  assert.ok(kB < 300_000, `the peak is ${kB} kB`);
}

it('a fan-out in portions keeps the order of each publisher', async (at, ch) => {
  const queues = await fanOut(ch, 12);
  await Promise.all(['a', 'b'].map(async (key) => {
    const own = await at.client();
    has(await Promise.all(numbered(3).map((messageId, i) =>
      own.post('c', key, i % 2 ? 'small' : large.slice(7e5), { messageId }))), [true, true, true]);
  }));
  for (const inbox of await Promise.all(queues.map((x) => ch.inbox(x)))) {
    const all = await inbox.take(6);
    for (const key of ['a', 'b'])
      has(pluck(all.filter((x) => x.routingKey === key), 'messageId'), numbered(3));
  }
});

it('a body that transient queues share counts once', async (_, ch) => {
  await fanOut(ch, 60, { exclusive: true });
  for (const key of numbered(20))
    has(await ch.post('c', key, large), true);
});

it('an attribute that fits into no frame is left out, and counted', async (at, ch) => {
  const [queue] = await fanOut(ch, 1);
  await at.publish([event(1, { subject: large.slice(7e5) }), event(2, { subject: 'short' })]);
  const headers = pluck(await (await ch.inbox(queue)).take(2), 'headers');
  assert.deepEqual(headers.map((x) => [x['ce-id'], x['ce-subject'], x['x-eventd-omitted-headers']]),
    [['1', undefined, 1], ['2', 'short', undefined]]);
});

for (const [way, send] of Object.entries({
  'over AMQP': (_, ch) => ch.post('c', '', large),
  'over HTTP': (at) => at.publish([event(1, { datacontenttype: 'text/plain', data: large })]),
  'as a dead letter': async (_, ch) => {
    await ch.assertQueue('brief', { messageTtl: 0, deadLetterExchange: 'c' });
    await ch.fill('brief', [large]);
  },
})) {
  test(`400 queues get 1 MB ${way}, restart and deliver it in little memory`, soakOnly, async (t) => {
    const at = new AmqpScene(t, await launchAmqp(t));
    let ch = await at.client();
    const queues = await fanOut(ch, 400);
    await send(at, ch);
    for (const queue of queues)
      await ch.counts(queue, 1);
    checkPeak(at.node);

    await stop(at.node);
    await at.node.start();
    ch = await at.client();
    has(await ch.post('c', 'next'), true); // It loads all dedup windows.
    for (const queue of queues) {
      has((await ch.one(queue)).text === large, true);
      has(await ch.one(queue), { text: 'next' });
    }
    checkPeak(at.node);
  });
}

test('400 events of 1 MB that are due at the same time enter in little memory', soakOnly, async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const names = range(400).map((i) => `c${i}`);
  for (const name of names)
    await at.createChannel(name);
  const due = inMs(15_000);
  for (const name of names)
    has(await publishLater(at, [event(1, { datacontenttype: 'text/plain', data: large })], due, name), { status: 202 });
  for (const name of names)
    await until(() => at.get(at.pathOf('Channel', name)), { status: { eventd: { endOffset: 1 } } });
  checkPeak(at.node);
});

test('consumers that do not read hold up no other', soakOnly, async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const ch = await at.client();
  const [own, ...others] = await fanOut(ch, 21);
  for (const key of numbered(10))
    await ch.post('c', key, large);
  for (const queue of others) {
    const frozen = await at.client();
    await frozen.inbox(queue);
    frozen.link.connection.stream.read = () => null;
  }
  has(pluck(await (await ch.inbox(own)).take(10), 'routingKey'), numbered(10));
});

test('blocked publishers that hold all memory do not stop a consumer', soakOnly, async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const ch = await at.client();
  const [queue] = await fanOut(ch, 1);
  await ch.post('c', 'first', large);
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': '1k' } } });
  await until(() => at.http('POST', `/${at.namespace}/c`, event(1),
    { 'content-type': 'application/cloudevents+json' }), { status: 507 });
  for (let isFull = false; !isFull;) {
    const publisher = await at.client({ confirms: false });
    publisher.publish('c', 'later', Buffer.from(large));
    isFull = (await publisher.news.next()).op === 'closed';
  }
  has((await ch.one(queue)).routingKey, 'first');
});

test('dead letters without room hold up no others, and arrive once', soakOnly, async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const ch = await at.client();
  const queues = await fanOut(ch, 40, { deadLetterExchange: 'amq.fanout' });
  const targets = await Promise.all(range(5).map((i) => ch.bound(`d${i}`, 'amq.fanout', '', { durable: i > 0 })));
  await ch.assertQueue('brief', { durable: false });
  await ch.bound('other', 'c', '', deadTo('brief'));
  await ch.post('c', '', large);
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': '1k' } } });
  await until(() => at.http('POST', `/${at.namespace}/queues/other`, event(1),
    { 'content-type': 'application/cloudevents+json' }), { status: 507 });
  for (const queue of [...queues, 'other'])
    ch.reject(await ch.one(queue), false);
  await ch.counts('brief', 1);
  await at.shows(queues.at(-1), { delivery: 'Dead letters wait' });

  await at.remove('ResourceQuota', 'r');
  for (const queue of queues)
    await at.shows(queue, { deadLettered: 1 });
  for (const target of targets)
    has(await ch.checkQueue(target), { messageCount: queues.length });
});
