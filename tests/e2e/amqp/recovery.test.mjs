// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What clients keep, and how they recover, when leads move and nodes pause, stop or die.

import test from 'node:test';

import { eventctl } from '../support/client_tools.mjs';
import { ledWithout, settled } from '../support/cluster.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, pluck, range } from '../support/inbox.mjs';
import { sendSignal } from '../support/threads.mjs';

import { numbered, startScenes, stop, texts } from './amqp_scene.mjs';

const exclusive = { exclusive: true };
const transient = { durable: false };
const autoDelete = { durable: false, autoDelete: true };
const forced = (message) => ({ op: 'closed', scope: 'connection', code: 320, message });
const fanouts = { own: ['own', exclusive], named: ['', exclusive], shared: ['shared', autoDelete] };

/** Declares in the order of the Java client. Returns the inbox for each of the `fanouts`. */
async function declareAll(ch) {
  const queues = {};
  for (const exchange of Object.keys(fanouts))
    await ch.assertExchange(exchange, 'fanout', { autoDelete: true });
  for (const [exchange, [name, options]] of Object.entries(fanouts))
    queues[exchange] = (await ch.assertQueue(name, options)).queue;
  for (const [exchange, queue] of Object.entries(queues))
    await ch.bindQueue(queue, exchange, '');
  return Promise.all(Object.values(queues).map((x) => ch.inbox(x, exclusive)));
}

async function consumerOf(at, queue, options, declarer) {
  const ch = await at.client();
  await (declarer ?? ch).bound(queue, 'amq.fanout', '', options);
  return Object.assign(ch, { got: await ch.inbox(queue, { noAck: true }) });
}

/** Stops the third node while `act` runs. */
async function duringPause(scenes, act) {
  const { child } = scenes[2].node;
  sendSignal(child, 'SIGSTOP');
  await act().finally(() => child.kill('SIGCONT'));
}

for (const [signal, options] of [['SIGKILL', {}], ['SIGTERM', soakOnly], ['SIGSTOP', soakOnly]]) {
  test(`just after ${signal}, a client declares all again at another node`, options, async (t) => {
    const scenes = await startScenes(t);
    const [sender, next, old] = await Promise.all(scenes.map((at) => at.client()));
    await declareAll(old);
    await sender.assertQueue('elsewhere', autoDelete);
    await old.inbox('elsewhere', exclusive);
    const bystander = await consumerOf(scenes[0], 'calls', autoDelete, old);
    sendSignal(scenes[2].node.child, signal);
    try {
      if (signal !== 'SIGSTOP')
        await old.news.next('closed');
      await next.inbox('elsewhere', exclusive);
      const inboxes = await declareAll(next);
      for (const [i, exchange] of Object.keys(fanouts).entries()) {
        has(await sender.post(exchange, 'hello'), true);
        has(await inboxes[i].next(), { text: 'hello' });
      }
      await next.assertQueue('calls', autoDelete);
      has(await bystander.news.next(), forced(/queue 'calls'.* lost with node 3/));
      has([...sender.news.all(), ...next.news.all()], []);
    } finally {
      await stop(scenes[2].node);
    }
  });
}

test('without a fault of a node', async (t) => {
  const scenes = await startScenes(t);
  const ch = await scenes[0].client();
  await t.test('a deleted queue only cancels its consumers', async () => {
    for (const remove of [() => ch.deleteQueue('q'), () => scenes[0].http('DELETE', scenes[0].pathOf('Queue', 'q'))]) {
      const consumer = await consumerOf(scenes[1], 'q', autoDelete, ch);
      await remove();
      await consumer.got.next('cancel');
      has(await consumer.refusal((x) => x.inbox('q')), { scope: 'channel', code: 404 });
    }
  });
  await t.test('a client starts again if its old connection takes along what it has declared', async () => {
    const old = await consumerOf(scenes[1], 'left', autoDelete);
    const next = await scenes[2].client();
    await next.assertQueue('left', autoDelete);
    await old.link.close();
    const other = (await next.link.createChannel()).on('error', () => {});
    has(await other.consume('unknown', () => {}).catch((x) => x.code), 404);
    has(await next.refusal((x) => x.inbox('left')), forced(/queue 'left'/));
  });
  await t.test('a handover marks only the messages that were delivered', async () => {
    const queues = numbered(6);
    for (const queue of queues) {
      await ch.assertQueue(queue);
      await ch.fill(queue, numbered(3));
      ch.nack(await ch.one(queue));
    }
    await eventctl(scenes[0].node, 'cluster', 'cordon', '2');
    await ledWithout(scenes[0].node, 2);
    await stop(scenes[2].node, 'SIGTERM');
    for (const queue of queues)
      has(pluck(await ch.empty(queue), 'redelivered'), [true, false, false]);
  });
});

test('a node that pauses', soakOnly, async (t) => {
  const scenes = await startScenes(t);
  const sender = await scenes[0].client();
  const owner = await consumerOf(scenes[2], 'own', exclusive);
  await t.test('holds up no confirm, and gets the messages later', async () => {
    await duringPause(scenes, async () => {
      for (const text of numbered(20))
        has(await sender.post('amq.fanout', text), true);
    });
    await owner.got.next({ text: '19' });
    // The first was on its way, so it may come twice.
    has(texts(owner.got.all()).join(), new RegExp(`^(0,)?${numbered(20).join()}$`));
  });
  await t.test('loses its queue if too many messages wait, and says so', async () => {
    await duringPause(scenes, () => sender.fill('own', range(12).map(() => Buffer.alloc(500_000))));
    has(await owner.news.next(), forced(/queue 'own'/));
  });
  await t.test('for long closes those who have lost a queue, and no others', async () => {
    await settled(scenes[0].node);
    const idle = await scenes[2].client();
    const losers = [idle, await consumerOf(scenes[1], 'plain', transient, idle),
      await consumerOf(scenes[2], 'expiring', { ...transient, expires: 2000 }, sender)];
    const keeper = await consumerOf(scenes[2], 'kept', autoDelete, sender);
    await duringPause(scenes, () => losers[1].got.next('cancel'));
    for (const x of losers)
      has(await x.news.next(), forced(/declare it again/));
    await sender.post('amq.fanout', 'hello');
    has(await keeper.got.next(), { text: 'hello' });
  });
});
