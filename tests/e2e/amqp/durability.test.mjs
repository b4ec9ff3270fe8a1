// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Restarts, backups, retention and quotas.

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import test from 'node:test';

import { eventctl } from '../support/client_tools.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { event, events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, stop, texts, withAmqp } from './amqp_scene.mjs';

async function start(t) {
  const at = new AmqpScene(t, await launchAmqp(t));
  return [at, await at.client()];
}

async function restart(at, signal) {
  await stop(at.node, signal);
  await at.node.start();
  return at.client();
}

for (const [what, keepsAcks, interrupt] of [
  ['SIGKILL', false, (at) => restart(at)],
  ['SIGTERM', true, async (at, old) => {
    has(await stop(at.node, 'SIGTERM'), [0, null]);
    has(await old.news.next(), { scope: 'connection', code: 320 });
    await at.node.start();
    return at.client();
  }],
  ['a restore', false, async (at) => {
    const file = join(newFolder(at.t), 'backup');
    await eventctl(at.node, 'backup', file);
    at.node = await launchAmqp(at.t, ['--restore', file]);
    return at.client();
  }],
]) {
  test(`after ${what}, durable queues have their messages and bindings, and the others are gone`, async (t) => {
    const [at, old] = await start(t);
    await old.assertExchange('c', 'fanout');
    for (const [name, options] of Object.entries(
      { q: { autoDelete: true }, purged: {}, brief: { durable: false }, own: { exclusive: true } }))
      await old.bound(name, 'c', '', options);
    await Promise.all(numbered(6).map((x) => old.post('c', x, x, { headers: { x } })));
    await old.purgeQueue('purged');
    const isOpen = (x) => !['0', '3'].includes(x.text);
    (await (await old.inbox('q')).take(6)).filter((x) => !isOpen(x)).forEach((x) => old.ack(x));
    await old.checkQueue('q');

    const ch = await interrupt(at, old);
    has((await ch.empty('q')).filter((x) => keepsAcks || isOpen(x)),
      [...'1245'].map((x) => ({ text: x, exchange: 'c', headers: { x }, redelivered: true })));
    await ch.post('c', 'new');
    await at.publish([event(1)]);
    has(pluck(await (await ch.inbox('purged')).take(2), 'routingKey'), ['new', 'a']);
    has(await ch.assertQueue('own', { exclusive: true }), { messageCount: 0 });
    await at.lacks('brief');
    await until(() => at.http('GET', at.pathOf('Queue', 'brief')), { status: 404 });
  });
}

test('a stop marks only delivered messages as redelivered, and a later crash forgets none', async (t) => {
  const [at, first] = await start(t);
  const marks = async (ch) => pluck(await (await ch.inbox('q')).take(3), 'redelivered');
  await first.assertQueue('q');
  await first.fill('q', numbered(3));
  await first.one('q');
  has(await marks(await restart(at, 'SIGTERM')), [true, false, false]);
  has(await marks(await restart(at)), [true, true, true]);
});

test('SIGKILL under load loses nothing that was confirmed, or accepted over HTTP', async (t) => {
  const [at, old] = await start(t);
  await old.assertExchange('c', 'fanout');
  await old.bound('routed', 'c');
  await old.assertQueue('q');
  const confirms = numbered(3000).map((x) => old.post('', 'q', x));
  await Promise.all([confirms[100], at.publish([event(1)])]);
  const ch = await restart(at);
  const confirmed = (await Promise.all(confirms)).lastIndexOf(true) + 1;
  has(texts(await (await ch.inbox('q')).take(confirmed)), numbered(confirmed));
  has(await ch.one('routed'), { messageId: '1' });
});

test('a restart keeps TTLs and length limits, and brings no deleted message back', async (t) => {
  const [at, old] = await start(t);
  for (const bodies of [numbered(5), ['new']]) {
    await old.deleteQueue('q');
    await old.assertQueue('q');
    await old.fill('q', bodies);
  }
  await old.assertQueue('short', { arguments: { 'x-max-length-bytes': 2 } });
  await old.fill('short', ['a', 'b']);
  await old.assertQueue('wait', { messageTtl: 1000, ...deadTo('q') });
  await old.fill('wait', ['late']);
  const ch = await restart(at);
  has(texts(await (await ch.inbox('q')).take(2)), ['new', 'late']);
  await ch.fill('short', ['c']);
  has(texts(await ch.empty('short')), ['b', 'c']);
});

const it = withAmqp('limits of storage');

for (const [setting, value] of [['retention-events', 1], ['retention-bytes', 1], ['retention-age', 'PT1S']]) {
  it(`${setting} removes only the messages that were consumed`, async (at, ch) => {
    await at.create('Queue', 'q', { spec: {} }, { [setting]: value });
    await ch.assertQueue('q');
    for (const text of numbered(6))
      await ch.fill('q', [text]);
    const taken = [await ch.one('q'), await ch.one('q'), await ch.one('q')];
    ch.ack(taken[0]);
    ch.ack(taken[2]);
    await until(() => at.get('queues/q/events'), { length: 5 });
    await ch.recover();
    has(texts(await ch.empty('q')), [...'1345']);
  });
}

for (const durability of ['fsync', 'memory']) {
  it(`the retention of an exchange with ${durability} removes no event before it is routed`, async (at, ch) => {
    await at.createChannel('c', { durability, 'retention-events': 1 });
    await ch.assertExchange('c', 'fanout', { durable: durability === 'fsync' });
    await ch.bound('q', 'c');
    await Promise.all(range(10).map((n) => at.publish(events(200, 200 * n))));
    await ch.counts('q', 2000);
  });
}

/** Publishes to `q` until a quota blocks the connection, and returns the confirms. */
async function exceedQuota(at, ch) {
  await ch.assertQueue('dead');
  await ch.assertQueue('q', deadTo('dead'));
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': '30k' } } });
  const confirms = [];
  await until(() => {
    confirms.push(ch.post('', 'q', randomBytes(10_000), { messageId: String(confirms.length) }));
    return ch.news.all();
  }, [{ op: 'blocked', reason: /quota/ }]);
  return confirms;
}

it('a full quota blocks publishers but not consumers, and more room lets all through in order', async (at, ch) => {
  const confirms = await exceedQuota(at, ch);
  const inbox = await (await at.client()).inbox('q');
  await until(() => inbox.all().length);
  await at.patch('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': '1G' } } });
  await ch.news.next('unblocked');
  has(await Promise.all(confirms), confirms.map(() => true));
  has(pluck(await inbox.take(confirms.length), 'messageId'), numbered(confirms.length));
});

it('a dead letter passes a full quota, and consuming makes room', async (at, ch) => {
  await exceedQuota(at, ch);
  const worker = await at.client();
  const [first, second] = [await worker.one('q'), await worker.one('q')];
  worker.reject(second, false);
  has(await worker.one('dead', { noAck: true }), { messageId: '1' });
  worker.ack(first);
  await worker.inbox('q', { noAck: true });
  await ch.news.next('unblocked');
});

it('a quota limits the number of queues', async (at, ch) => {
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'count/queues.eventd.dev': 1 } } });
  await ch.assertQueue('q');
  has(await ch.refusal(() => ch.assertQueue('more')), { scope: 'channel', message: /quota/ });
});
