// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Three nodes, which are killed and paused.

import { randomBytes } from 'node:crypto';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { ledWithout, settled } from '../support/cluster.mjs';
import { soakOnly, usualOrLong } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { sendSignal } from '../support/threads.mjs';

import { numbered, startScenes, stop, texts } from './amqp_scene.mjs';

const pause = (ms) => async (node) => {
  sendSignal(node.child, 'SIGSTOP');
  await sleep(ms);
  return () => node.child.kill('SIGCONT');
};

/** Each returns the function that ends it. */
const faults = {
  kill: (node) => stop(node).then(() => node.start),
  stop: (node) => stop(node, 'SIGTERM').then(() => node.start),
  pause: pause(0),
  longPause: pause(15_000),
};

/** Publishes numbers until `isOver`, or until one is not confirmed. Up to 16 are open. */
async function startPublisher(at, exchange, key) {
  const own = { ch: await at.client(), key, sent: 0, confirmed: [], isOver: false };
  own.done = Promise.all(range(16).map(async () => {
    for (; !own.isOver; await sleep(20)) {
      const text = String(own.sent++);
      if (!await own.ch.post(exchange, key, text).catch(() => false))
        return;
      own.confirmed.push(text);
    }
  }));
  return own;
}

/** Checks what the consumer of a queue got from a publisher, and returns how many came twice. */
function check(inbox, { key, confirmed }) {
  const seen = new Set();
  const again = inbox.all({ routingKey: key }).filter((x) => seen.has(x.text) || !seen.add(x.text));
  has({
    key,
    missing: confirmed.filter((x) => !seen.has(x)),
    overtaken: [...seen].map(Number).filter((x, i, all) => x < all[i - 1]),
    notMarked: texts(again.filter((x) => !x.redelivered)),
  }, { missing: [], overtaken: [], notMarked: [] });
  return again.length;
}

/** Starts a worker on each node for one queue. Returns a list, to which they add what they get. */
async function startWorkers(scenes, queue, exchange) {
  const got = [];
  for (const at of scenes) {
    const ch = await at.client();
    await ch.prefetch(100);
    (await ch.inbox(await ch.bound(queue, exchange))).each({ text: /./ }, (x) => {
      got.push(`${x.routingKey} ${x.text}`);
      ch.ack(x);
    });
  }
  return got;
}

/** Each node has a publisher and a worker. The healthy ones also have queues with one consumer. */
async function survive(t, scenes, fault, victim) {
  const healthy = (all) => all.filter((_, i) => i !== victim);
  const clients = await Promise.all(healthy(scenes).map((at) => at.client()));
  const exchange = `${fault}.${victim}`;
  await clients[0].assertExchange(exchange, 'fanout');
  const queues = range(4).map((n) => `${exchange}.${n}`);
  const inboxes = await Promise.all(queues.map(async (queue, i) => {
    const ch = clients[i % 2];
    await ch.prefetch(100);
    return (await ch.inbox(await ch.bound(queue, exchange))).each({ text: /./ }, (x) => ch.ack(x));
  }));
  const worked = await startWorkers(scenes, `${exchange}.work`, exchange);
  const publishers = await Promise.all(scenes.map((at, i) => startPublisher(at, exchange, `p${i}`)));
  t.after(() => publishers.forEach((x) => x.isOver = true));
  const progress = () => Promise.all(healthy(publishers).flatMap(({ key, sent }) =>
    inboxes.map((x) => x.next({ routingKey: key, text: String(sent + 100) }))));

  await progress();
  const repair = await faults[fault](scenes[victim].node);
  await ledWithout(healthy(scenes)[0].node, victim + 1).then(progress).finally(repair);
  await Promise.all(scenes.map((at) => settled(at.node)));
  await progress();
  publishers.forEach((x) => x.isOver = true);
  await Promise.all(pluck(publishers, 'done'));
  await clients[0].post(exchange, 'end');
  await Promise.all(inboxes.map((x) => x.next({ text: 'end' })));

  for (const ch of [...clients, ...pluck(healthy(publishers), 'ch')])
    has(ch.news.all(), []);
  for (const { sent, confirmed } of healthy(publishers))
    has(confirmed.length, sent);
  const twice = inboxes.flatMap((inbox) => publishers.map((x) => check(inbox, x))).reduce((a, b) => a + b);
  const wanted = publishers.flatMap(({ key, confirmed }) => confirmed.map((x) => `${key} ${x}`));
  await until(() => {
    const seen = new Set(worked);
    return wanted.filter((x) => !seen.has(x));
  }, []);
  const tell = (who, all, again) => t.diagnostic(`${fault}, ${who}: ${again} of ${all - again} came twice`);
  tell('consumers on the other nodes', inboxes.flatMap((x) => x.all()).length, twice);
  tell('workers on all nodes', worked.length, worked.length - new Set(worked).size);
  await Promise.all(queues.map((x) => clients[0].deleteQueue(x)));
}

for (const [title, options, rounds] of [
  ['a kill and a pause', {}, [['kill', 0], ['pause', 1]]],
  ['each fault', soakOnly,
    Object.keys(faults).flatMap((x, n) => range(usualOrLong(1, 3), n + 2).map((i) => [x, i % 3]))],
]) {
  test(`${title}: other clients stay connected, and get all that was confirmed, in order`, options, async (t) => {
    const scenes = await startScenes(t);
    for (const [fault, victim] of rounds)
      await t.test(`${fault} of node ${victim + 1}`, (own) => survive(own, scenes, fault, victim));
  });
}

test('queues in memory serve all nodes, and end with their own', async (t) => {
  const scenes = await startScenes(t);
  const [doomed, second, third] = await Promise.all(scenes.map((at) => at.client()));
  await doomed.assertQueue('calls', { durable: false });
  await second.serve('calls');
  await doomed.assertQueue('own', { exclusive: true });
  const named = await doomed.bound('', 'amq.fanout', '', { exclusive: true });
  const unbound = (await doomed.assertQueue('', { exclusive: true })).queue;
  for (const [ch, replyTo] of [[doomed, 'own'], [doomed, named], [doomed, unbound], [third, 'amq.rabbitmq.reply-to']]) {
    const replies = await ch.inbox(replyTo, { noAck: true });
    await ch.fill('calls', ['a'], { replyTo });
    has(await replies.next(), { text: 'A' });
  }
  has(await scenes[1].codeOf((ch) => ch.get('own')), 405);

  const orphan = await third.inbox('calls');
  const kept = [await second.bound('brief', 'amq.fanout', '', { durable: false }),
    ...await Promise.all(numbered(3).map((x) => second.bound(x, 'amq.fanout')))];
  await third.post('amq.fanout', 'held');
  for (const queue of kept)
    await (await doomed.inbox(queue)).next();
  await doomed.inbox('amq.rabbitmq.reply-to', { noAck: true });
  await doomed.post('', (await second.assertQueue('late')).queue, '', { replyTo: 'amq.rabbitmq.reply-to' });
  const { replyTo } = await second.one('late');
  await stop(scenes[0].node);

  await t.test('an owner that comes back through another node gets its exclusive queue', async () => {
    await ledWithout(scenes[2].node, 1);
    has(await scenes[2].codeOf((ch) => ch.assertQueue('own', { exclusive: true })), 200);
  });
  await t.test('replies to its clients do not cost a server its connection', async () => {
    const server = await scenes[1].client({ confirms: false });
    for (const queue of [replyTo, named, unbound, 'late'])
      server.sendToQueue(queue, Buffer.from('reply'));
    has(await server.one('late'), { text: 'reply' });
  });
  await t.test('consumers of its queues are cancelled', async () => {
    await orphan.next('cancel');
    await Promise.all(['calls', named].map((x) => scenes[1].lacks(x)));
  });
  await t.test('its open deliveries return', async () => {
    for (const queue of kept)
      has(await third.one(queue), { text: 'held', redelivered: true });
    has(await third.post('amq.fanout', 'more'), true);
  });
});

test('a full quota blocks the publishers of all nodes, until there is room', async (t) => {
  const scenes = await startScenes(t);
  const clients = await Promise.all(scenes.map((at) => at.client()));
  const quota = (size) => ({ spec: { hard: { 'requests.storage': size } } });
  await clients[0].assertQueue('q');
  await scenes[0].create('ResourceQuota', 'r', quota('30k'));
  const confirms = [];
  await Promise.all(clients.map((ch) => until(() => {
    confirms.push(ch.post('', 'q', randomBytes(10_000)));
    return ch.news.all();
  }, [{ op: 'blocked', reason: /quota/ }])));
  has(await scenes[0].patch('ResourceQuota', 'r', quota('1G')), { status: 200 });
  await Promise.all(clients.map((ch) => ch.news.next('unblocked')));
  has(await Promise.all(confirms), confirms.map(() => true));
  await clients[0].counts('q', confirms.length);
});
