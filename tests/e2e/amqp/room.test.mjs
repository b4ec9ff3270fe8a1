// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Copies give way, and accepted work moves on, in a quota and on small disks.

import { randomBytes } from 'node:crypto';
import { rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { eventctl } from '../support/client_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { channelRef, event } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { needsMount, smallDisk } from '../support/small_disk.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, startScenes, stop, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('room', ['--amqp-no-copies', 'celery_*']);

const limit = (at, size) => at.create('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': size } } });
const logShows = (at, name, figures) => until(() => at.get(at.pathOf('Channel', name)), { status: { eventd: figures } });
/** The Subscription waits until the Channel `to` exists. */
const passOn = (at, from, to) => at.create('Subscription', to,
  { spec: { channel: channelRef(from), subscriber: { ref: channelRef(to) } } }, { start: 'earliest' });

it('an exchange without copies stores only what a Subscription needs', async (at, ch) => {
  await ch.assertExchange('celery_0', 'fanout');
  await ch.bound('q', 'celery_0');
  const [{ metadata: { name } }] = (await at.get(at.pathOf('Channel'))).items;
  await ch.post('celery_0', 'a');
  await passOn(at, name, 'to');
  await ch.post('celery_0', 'b');
  await at.createChannel('to');
  await at.holds('to', [{ type: 'b' }]);
  await logShows(at, name, { earliestOffset: 1, endOffset: 1, earliestTime: undefined });
  await at.shows('q', { messages: 2, earliestTime: /^20/ });
  has(await at.patch('Channel', name, { metadata: { annotations: { 'exchange.eventd.dev/copies': 'no' } } }),
    { status: 422, body: { detail: /must be if-room or none/ } });
});

it('in a full quota, a Subscription that has waited gets its events, and then they give way', async (at, ch) => {
  for (const name of ['c', 'unread']) {
    await ch.assertExchange(name, 'fanout');
    await ch.post(name, 'a');
  }
  await passOn(at, 'c', 'to');
  await limit(at, 0);
  await logShows(at, 'unread', { earliestOffset: 1 });
  await at.createChannel('to');
  await at.holds('to', [{ type: 'a' }]);
  await logShows(at, 'c', { earliestOffset: 1 });
});

it('in a full quota, a dead letter passes a delayed exchange and a queue in which it expires', async (at, ch) => {
  await ch.assertExchange('later', 'x-delayed-message', { arguments: { 'x-delayed-type': 'fanout' } });
  await ch.assertQueue('dead');
  await ch.bound('wait', 'later', '', { messageTtl: 1, ...deadTo('dead') });
  await ch.assertQueue('q', { deadLetterExchange: 'later' });
  await ch.fill('q', ['a'], { headers: { 'x-delay': 100 } });
  await limit(at, 0);
  ch.reject(await ch.one('q'), false);
  has(await ch.one('dead'), { text: 'a' });
});

it('in a full quota, a dead letter pushes another out of a full queue', async (at, ch) => {
  await ch.assertQueue('dead');
  await ch.assertQueue('short', { maxLength: 1, ...deadTo('dead') });
  await ch.assertQueue('q', deadTo('short'));
  await ch.fill('short', ['old']);
  await ch.fill('q', ['new']);
  await limit(at, 0);
  ch.reject(await ch.one('q'), false);
  has([await ch.one('dead'), await ch.one('short')], [{ text: 'old' }, { text: 'new' }]);
});

test('backups of three nodes have all messages that are moving, and retention goes on', soakOnly, async (t) => {
  const scenes = await startScenes(t);
  const [at] = scenes;
  const ch = await at.client();
  const ring = ['q0', 'q1', 'q2'];
  for (const [i, name] of ring.entries())
    await ch.assertQueue(name, deadTo(ring[(i + 1) % ring.length]));
  await ch.fill('q0', numbered(20));
  await limit(at, 0);
  for (const name of ring)
    await ch.consume(name, (x) => ch.reject(x, false));
  await at.shows('q2', { earliestOffset: (n) => n > 0 });
  const files = scenes.map(() => join(newFolder(t), 'backup'));
  await Promise.all(scenes.map(({ node }, i) => eventctl(node, 'backup', files[i])));
  const { endOffset } = (await at.get(at.pathOf('Queue', 'q0'))).status.eventd;
  await at.shows('q0', { earliestOffset: (n) => n > endOffset });
  ch.cut();
  for (const file of files) {
    const restored = await new AmqpScene(t, await launchAmqp(t, ['--restore', file])).client();
    const found = await Promise.all(ring.map((x) => restored.empty(x)));
    has(new Set(texts(found.flat())).size, 20);
  }
});

/** Leaves two messages open, and waits until they have left the log. */
async function setAside(t) {
  const at = new AmqpScene(t, await launchAmqp(t));
  const ch = await at.client();
  await ch.assertQueue('q');
  await ch.fill('q', numbered(9));
  (await (await ch.inbox('q')).take(9)).filter((x) => !'14'.includes(x.text)).forEach((x) => ch.ack(x));
  await limit(at, 1);
  await at.shows('q', { unacknowledged: 2, earliestOffset: 9, bytes: 0 });
  return at;
}

const hasBoth = async (at) => has(texts(await (await at.client()).empty('q')), ['1', '4']);

test('open messages do not pin a log, and survive a kill and a restore', async (t) => {
  const at = await setAside(t);
  const file = join(newFolder(t), 'backup');
  await eventctl(at.node, 'backup', file);
  await stop(at.node);
  await at.node.start();
  await hasBoth(at);
  await stop(at.node, 'SIGTERM');
  await at.node.start();
  await at.shows('q', { messages: 0 });
  await hasBoth(new AmqpScene(t, await launchAmqp(t, ['--restore', file])));
});

test('messages that were set aside survive a salvage', async (t) => {
  const { node } = await setAside(t);
  await stop(node, 'SIGTERM');
  rmSync(join(node.dir, 'CURRENT'));
  const salvaged = await launchAmqp(t, ['--data-dir', node.dir, '--salvage']);
  await hasBoth(new AmqpScene(t, salvaged));
  await stop(salvaged);
});

test('a purge removes messages that were set aside', async (t) => {
  const at = await setAside(t);
  for (const messageCount of [2, 0]) {
    await stop(at.node);
    await at.node.start();
    has(await (await at.client()).purgeQueue('q'), { messageCount });
  }
});

const launchSmall = async (t, flags = []) =>
  launchAmqp(t, [...flags, '--data-dir', join(await smallDisk(t, '300m'), 'data')]);
const onDisks = { ...soakOnly, skip: soakOnly.skip || needsMount.skip };
const body = () => randomBytes(200_000);

test('on a disk full of delayed messages, rewriting them stays within the reserve', onDisks, async (t) => {
  const disk = await smallDisk(t, '500m');
  const at = new AmqpScene(t, await launchAmqp(t, ['--data-dir', join(disk, 'data')]));
  let leastFree = Infinity;
  const meter = setInterval(() => {
    const { bavail, bsize } = statfsSync(disk);
    leastFree = Math.min(leastFree, bavail * bsize);
  }, 2).unref();
  const ch = await at.client();
  await ch.assertExchange('later', 'x-delayed-message', { arguments: { 'x-delayed-type': 'fanout' } });
  for (let sent = 0; sent < 1500; ++sent)
    await ch.post('later', '', body(), { headers: { 'x-delay': 3_600_000 } });
  await eventctl(at.node, 'reclaim');
  clearInterval(meter);
  has(leastFree, (bytes) => bytes > 16e6);
});

for (const [where, start] of [
  ['one node', launchSmall],
  ['three nodes', async (t) => (await startCluster(t, ['--log-level', 'error'], launchSmall)).follower],
]) {
  test(`on ${where}, more than the disk holds passes open messages, and nobody is blocked`, onDisks, async (t) => {
    const ch = await new AmqpScene(t, await start(t)).client();
    await ch.assertExchange('c', 'fanout');
    const inbox = await ch.inbox(await ch.bound('q', 'c'));
    for (const n of range(1200)) {
      await ch.post('c', 'k', body());
      const message = await inbox.next();
      if (n >= 30)
        ch.ack(message);
    }
    has(ch.news.all(), []);
  });

  test(`on ${where}, a queue that has filled the disk moves into its dead letter queue`, onDisks, async (t) => {
    const at = new AmqpScene(t, await start(t));
    const [ch, worker] = [await at.client(), await at.client()];
    await ch.assertQueue('dead');
    await ch.assertQueue('q', deadTo('dead'));
    await at.createChannel();
    await at.publish([event(1)]);
    const blocked = new Promise((resolve) => ch.link.once('blocked', () => resolve(false)));
    let confirmed = 0;
    while (await Promise.race([ch.post('', 'q', body()), blocked]))
      ++confirmed;
    ch.cut();
    for (const name of ['d0', 'd1', 'd2']) {
      await at.createChannel(name);
      await passOn(at, 'c', name);
      await at.holds(name, [{}]);
    }
    await worker.prefetch(20);
    await worker.consume('q', (x) => worker.reject(x, false));
    await at.shows('dead', { messages: (n) => n >= confirmed });
    await worker.consume('dead', (x) => worker.ack(x));
    await at.shows('dead', { messages: 0 });
    has(await (await at.client()).post('', 'q'), true);
  });
}
