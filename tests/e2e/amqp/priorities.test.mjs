// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Priorities of messages and consumers, and messages that keep returning.

import test from 'node:test';

import { settled } from '../support/cluster.mjs';
import { has, range, until } from '../support/inbox.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, startScenes, stop, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('priorities');
const quorum = { arguments: { 'x-queue-type': 'quorum' } };

/** Publishes more than the levels list, and returns the texts in the order of their delivery. */
async function fillMixed(ch, queue, durable = true) {
  await ch.assertQueue(queue, { maxPriority: 9, durable });
  const all = range(4_000);
  await Promise.all(all.map((n) => ch.post('', queue, String(n), { priority: n % 10 })));
  return all.sort((a, b) => b % 10 - a % 10 || a - b).map(String);
}

const arrived = (inbox, count) => until(() => inbox.all({ text: /./ }), (all) => all.length >= count);

it('a queue in memory has priorities too', async (at, ch) => {
  const order = await fillMixed(ch, 'q', false);
  has(texts(await arrived(await ch.inbox('q', { noAck: true }), order.length)), order);
});

it('a consumer of a lower priority gets only what the others cannot take', async (at, ch) => {
  await ch.assertQueue('q');
  await ch.prefetch(2);
  const spare = await ch.inbox('q', { priority: -1 });
  const main = await ch.inbox('q');
  await ch.fill('q', numbered(3));
  has([texts(await arrived(main, 2)), texts(await arrived(spare, 1))], [['0', '1'], ['2']]);
});

async function failFirst(ch, options) {
  await ch.assertQueue('q', { ...quorum, ...options });
  await ch.fill('q', ['bad', 'good']);
  await ch.prefetch(1);
  const inbox = (await ch.inbox('q')).each({ text: /./ }, (x) => x.text === 'bad' ? ch.nack(x) : ch.ack(x));
  has(texts(await arrived(inbox, 22)).indexOf('good'), 21);
  return inbox;
}

it('a quorum queue dead-letters a message after 20 returns', async (at, ch) => {
  await ch.assertQueue('dead');
  await failFirst(ch, deadTo('dead'));
  has(await ch.one('dead'), { text: 'bad', headers: { 'x-first-death-reason': 'delivery_limit' } });
});

it('without a dead letter exchange, the message stays, and the status tells of it', async (at, ch) => {
  await arrived(await failFirst(ch), 24);
  await at.shows('q', { messages: 1, paused: 1, dropped: 0, delivery: 'Messages keep returning' });
});

test('a mixed backlog keeps its order through a crash and a restart', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const order = await fillMixed(await at.client(), 'q');
  for (const [signal, count] of [['SIGKILL', 700], ['SIGTERM', 3_300]]) {
    await stop(at.node, signal);
    await at.node.start();
    const ch = await at.client();
    has(await ch.checkQueue('q'), { messageCount: order.length });
    await ch.prefetch(count);
    const got = await arrived(await ch.inbox('q'), count);
    has(texts(got), order.splice(0, count));
    ch.ack(got.at(-1), true);
    await ch.close();
  }
});

test('consumers keep what they hold of a mixed backlog when its node is killed', async (t) => {
  const scenes = await startScenes(t);
  const order = await fillMixed(await scenes[0].client(), 'q');
  for (const [i, { node }] of scenes.entries()) {
    const ch = await scenes[(i + 1) % 3].client();
    await ch.prefetch(700);
    const inbox = await ch.inbox('q');
    const got = await arrived(inbox, 700);
    await stop(node);
    has(texts(got), order.splice(0, 700));
    await ch.counts('q', order.length);
    await ch.cancel(inbox.consumerTag);
    ch.ack(got.at(-1), true);
    await ch.close();
    await node.start();
    await settled(node);
  }
  const ch = await scenes[0].client();
  has(texts(await arrived(await ch.inbox('q', { noAck: true }), order.length)), order);
});
