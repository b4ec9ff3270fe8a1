// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The dead letter strategy at-least-once.

import test from 'node:test';

import { has, until } from '../support/inbox.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, startScenes, stop, texts, withAmqp } from './amqp_scene.mjs';
import { apiAt } from './management_client.mjs';

const it = withAmqp('held dead letters', []);

const quorum = { 'x-queue-type': 'quorum' };
const safe = (options, more) => ({
  overflow: 'reject-publish', ...options, arguments: { ...quorum, 'x-dead-letter-strategy': 'at-least-once', ...more },
});
const short = (maxLength) => ({ maxLength, overflow: 'reject-publish' });
const definition = { 'dead-letter-strategy': 'at-least-once', 'dead-letter-exchange': 'dlx' };
const holds = (at, heldDeadLetters, message = /is full/) =>
  at.shows('q', { heldDeadLetters, messages: 0, dropped: 0, delivery: 'Dead letters wait', oldestWaiting: { message } });

async function drain(ch, queue, count) {
  const inbox = await ch.inbox(queue, { noAck: true });
  await until(() => inbox.all({}).length >= count);
  has(texts(inbox.all({})).map((x) => x.trim()), numbered(count, 0));
  return inbox.all({});
}

async function reject(ch, count, requeue = false) {
  for (let i = 0; i < count; ++i)
    ch.reject(await ch.one('q'), requeue);
}

async function fanOut(ch) {
  await ch.assertExchange('dlx', 'fanout');
  await ch.bound('wide', 'dlx');
  await ch.bound('narrow', 'dlx', '', short(2));
}

for (const [reason, more, kill] of [
  ['expired', { 'x-message-ttl': 0 }, () => {}],
  ['rejected', {}, (ch) => reject(ch, 9)],
  ['delivery_limit', { 'x-delivery-limit': 0 }, (ch) => reject(ch, 9, true)],
]) {
  it(`a letter waits for a full target: ${reason}`, async (at, ch) => {
    await ch.assertQueue('dead', short(2));
    await ch.assertQueue('q', safe(deadTo('dead'), more));
    await ch.fill('q', numbered(9, 0));
    await kill(ch);
    await holds(at, 7);
    has((await drain(ch, 'dead', 9))[8].headers['x-death'], [{ reason, count: 1 }]);
    await at.shows('q', { deadLettered: 9, delivery: 'OK' });
    await at.shows('dead', { refused: 0 });
  });
}

it('a letter that is larger than its target reaches a waiting consumer', async (at, ch) => {
  await ch.assertQueue('dead', { overflow: 'reject-publish', arguments: { 'x-max-length-bytes': 10 } });
  await ch.assertQueue('q', safe({ ...deadTo('dead'), messageTtl: 0 }));
  await ch.fill('q', numbered(3, 0).map((x) => x.padEnd(100)));
  await holds(at, 3);
  await drain(ch, 'dead', 3);
});

it('a retry loop that is full of held letters goes on', async (at, ch) => {
  await ch.assertQueue('q', safe({ ...deadTo('q'), maxLength: 1 }));
  await ch.fill('q', numbered(1, 0));
  await reject(ch, 1);
  await holds(at, 1);
  await drain(ch, 'q', 1);
});

it('letters wait for an exchange, a binding and a new target', async (at, ch) => {
  await ch.assertQueue('q', safe({ deadLetterExchange: 'dlx', messageTtl: 0 }));
  await ch.fill('q', numbered(5, 0));
  await holds(at, 5, /reach no queue/);
  await ch.assertExchange('dlx', 'direct');
  for (const remove of [() => ch.unbindQueue('dead', 'dlx', 'q'), () => ch.deleteQueue('dead')]) {
    await ch.bound('dead', 'dlx', 'q', short(0));
    await holds(at, 5);
    await remove();
    await holds(at, 5, /reach no queue/);
  }
  await drain(ch, await ch.bound('dead', 'dlx', 'q'), 5);
});

it('letters in a cycle fill their queue until a purge', async (at, ch) => {
  await ch.assertQueue('q', safe({ ...deadTo('q'), messageTtl: 0, maxLength: 3 }));
  await ch.fill('q', numbered(3, 0));
  await holds(at, 3, /cycle/);
  has(await ch.post('', 'q'), false);
  has(await at.codeOf((x) => x.deleteQueue('q', { ifEmpty: true })), 406);
  has(await ch.purgeQueue('q'), { messageCount: 3 });
  has(await ch.post('', 'q'), true);
});

it('thousands of letters delay neither consumers nor other targets', async (at, ch) => {
  await ch.assertExchange('dlx', 'fanout');
  await ch.bound('wide', 'dlx');
  await ch.bound('narrow', 'dlx', '', short(50));
  await ch.assertQueue('q', safe({ deadLetterExchange: 'dlx' }));
  await ch.fill('q', numbered(2_000, 0).map((x) => x.padEnd(8_192)), { expiration: 0 });
  await holds(at, 1_950);
  await ch.counts('wide', 2_000);
  await ch.fill('q', ['live']);
  has(await ch.one('q'), { text: 'live' });
  await drain(ch, 'narrow', 2_000);
  await ch.counts('wide', 2_000);
});

it('held letters follow the changes of an imported policy', async (at, ch) => {
  const api = apiAt(at.node.url);
  const policy = (more) => ({ vhost: at.namespace, name: 'p', pattern: '^q', definition: { ...definition, ...more } });
  await fanOut(ch);
  await api('POST definitions', { policies: [policy({ 'dead-letter-exchange': 'typo' })] });
  await ch.assertQueue('q', { messageTtl: 0, arguments: quorum });
  await ch.fill('q', numbered(5, 0));
  await holds(at, 5, /reach no queue/);
  has((await api(`GET queues/${at.namespace}/q`)).body, { messages: 5, messages_ready: 0, messages_dlx: 5 });
  await api(`PUT policies/${at.namespace}/p`, policy());
  await holds(at, 3);
  await api(`PUT policies/${at.namespace}/p`, policy({ 'dead-letter-strategy': 'at-most-once' }));
  await at.shows('q', { dropped: 3 });
  await ch.counts('wide', 5);
});

it('the status tells of an ignored strategy, and a declare may omit it', async (at, ch) => {
  const options = { ...deadTo('dead'), maxLength: 1, overflow: 'drop-head' };
  await ch.assertQueue('q', safe(options));
  await ch.assertQueue('q', options);
  await ch.fill('q', ['a', 'b']);
  await at.shows('q', { dropped: 1, ignoredArguments: ['x-dead-letter-strategy'], warnings: [/reject-publish/] });
});

for (const [what, start] of [
  ['a crash', async (t) => [new AmqpScene(t, await launchAmqp(t))]],
  ['the failure of each node', startScenes],
]) {
  test(`rejected letters stay held after ${what}`, { timeout: 180_000 }, async (t) => {
    const scenes = await start(t);
    const [at] = scenes;
    let ch = await at.client();
    await fanOut(ch);
    await at.create('QueuePolicy', 'p', { spec: { pattern: '^q', definition } });
    await ch.assertQueue('q', { arguments: quorum });
    await ch.fill('q', numbered(9, 0));
    await reject(ch, 9);
    await ch.counts('wide', 9);
    await holds(at, 7);
    // Only a stop guarantees that the latest rejects are on disk.
    for (const signal of ['SIGTERM', 'SIGKILL']) {
      for (const own of scenes) {
        await stop(own.node, signal);
        for (const other of scenes.filter((x) => x !== own))
          await holds(other, 7);
        await own.node.start();
        await holds(own, 7);
      }
    }
    ch = await at.client();
    await drain(ch, 'narrow', 9);
    await ch.counts('wide', 9);
  });
}
