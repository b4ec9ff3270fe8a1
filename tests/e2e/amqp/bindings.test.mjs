// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Queues and exchanges with more bindings than their objects store.

import { join } from 'node:path';
import test from 'node:test';

import { eventctl } from '../support/client_tools.mjs';
import { ledWithout } from '../support/cluster.mjs';
import { soakOnly, usualOrLong } from '../support/fixture.mjs';
import { has, pluck } from '../support/inbox.mjs';
import { newFolder } from '../support/secured.mjs';

import { AmqpScene, launchAmqp, numbered, startScenes, stop, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('many bindings');
const keys = numbered(40);

async function bindAll(ch, all = keys) {
  await ch.assertExchange('x', 'topic');
  await ch.assertQueue('q');
  for (const key of all)
    await ch.bindQueue('q', 'x', key);
}

/** Returns the keys that lead from the exchange to the queue. */
async function routed(ch, tried = ['0', '38', '39']) {
  await Promise.all(tried.map((key) => ch.post('x', key)));
  return texts(await ch.empty('q'));
}

const queueOf = (at) => at.get(at.pathOf('Queue', 'q'));
const keysIn = (queue) => pluck(queue.spec.bindings, 'routingKey');

it('a Queue shows all its bindings, and a patch can change each', async (at, ch) => {
  await bindAll(ch);
  has(keysIn(await queueOf(at)), keys);
  has(keysIn((await at.patch('Queue', 'q', { metadata: { labels: { a: 'b' } } })).body), keys);
  has(await routed(ch), ['0', '38', '39']);
  await at.patch('Queue', 'q', { spec: { bindings: [{ exchange: 'x', routingKey: '38' }] } });
  has(await routed(ch), ['38']);
  await at.shows('q', { bindings: 1 });
});

it('a watch hears of a bind, and an older version cannot undo it', async (at, ch) => {
  await bindAll(ch, keys.slice(0, -1));
  const { metadata: { resourceVersion }, spec } = await queueOf(at);
  await ch.bindQueue('q', 'x', '39');
  const watch = await fetch(at.url(`${at.pathOf('Queue')}?watch=true&resourceVersion=${resourceVersion}`));
  let seen = '';
  for await (const text of watch.body.pipeThrough(new TextDecoderStream())) {
    if ((seen += text).includes('"39"'))
      break;
  }
  has(seen, /"routingKey":"39"/);
  const { metadata } = await queueOf(at);
  await ch.bindQueue('q', 'x', 'new');
  has(await at.patch('Queue', 'q', { metadata, spec }), { status: 409 });
  has(await routed(ch, ['39', 'new']), ['39', 'new']);
});

for (const [what, remove] of Object.entries(
  { queue: (ch) => ch.deleteQueue('q'), exchange: (ch) => ch.deleteExchange('x') })) {
  it(`bindings go with their ${what}`, async (at, ch) => {
    await bindAll(ch);
    await remove(ch);
    await bindAll(ch, ['38']);
    has(await routed(ch), ['38']);
  });
}

it('a Channel that becomes an exchange again has no old bindings', async (at, ch) => {
  await at.createChannel('c');
  await bindAll(ch, []);
  for (const own of [keys, ['38']]) {
    await ch.assertExchange('c', 'fanout');
    await ch.bindQueue('q', 'c', '');
    for (const key of own)
      await ch.bindExchange('c', 'x', key);
    const { annotations } = (await at.get(at.pathOf('Channel', 'c'))).metadata;
    has(pluck(JSON.parse(annotations['amqp.eventd.dev/bindings']), 'routingKey'), own);
    has(await routed(ch, keys), own);
    await ch.deleteExchange('c');
  }
});

it('a Queue is not ready while the exchange of its last binding is missing', async (at, ch) => {
  await bindAll(ch);
  await ch.assertExchange('y', 'fanout');
  await ch.bindQueue('q', 'y', '');
  await at.remove('Channel', 'y');
  await at.becomes('Queue', 'q', { type: 'Ready', reason: 'ExchangeNotFound' });
  await ch.unbindQueue('q', 'y', '');
  await at.becomes('Queue', 'q', { type: 'Ready', status: 'True' });
});

test('binds and unbinds survive a kill and a restore', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const ch = await at.client();
  await bindAll(ch);
  await ch.unbindQueue('q', 'x', '38');
  await stop(at.node);
  await at.node.start();
  const file = join(newFolder(t), 'backup');
  await eventctl(at.node, 'backup', file);
  at.node = await launchAmqp(t, ['--restore', file]);
  has(await routed(await at.client()), ['0', '39']);
});

test('more bindings than a manifest can hold survive a failover', soakOnly, async (t) => {
  const [first, second, third] = await startScenes(t);
  const many = numbered(usualOrLong(4200, 100_000));
  const ch = await second.client();
  await bindAll(ch, many);
  await stop(first.node);
  await ledWithout(second.node, 1);
  await ch.unbindQueue('q', 'x', '38');
  await first.node.start();
  await first.shows('q', { bindings: many.length - 1 });
  for (const at of [first, third])
    has(await routed(await at.client(), ['38', many.at(-1)]), [many.at(-1)]);
  await ch.deleteExchange('x');
  await third.shows('q', { bindings: 0 });
});
