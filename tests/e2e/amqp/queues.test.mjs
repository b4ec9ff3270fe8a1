// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a queue does with its messages. Each claim holds on disk and in memory.

import { randomBytes } from 'node:crypto';

import defs from '../node_modules/amqplib/lib/defs.js';
import { has, range, until } from '../support/inbox.mjs';

import { deadTo, numbered, texts, withAmqp } from './amqp_scene.mjs';

const onNode = withAmqp('queues');

/** The body finds the queue `q` with these options. Its dead letters go to `dead`. */
function it(claim, options, body) {
  for (const durable of [true, false]) {
    onNode(`${durable ? 'durable' : 'transient'}: ${claim}`, async (at, ch) => {
      await ch.assertQueue('dead', { durable });
      await ch.assertQueue('q', { durable, ...deadTo('dead'), ...options });
      await body(ch, at);
    });
  }
}

const tx = (ch, verb) => ch.rpc(defs[`Tx${verb}`], {}, defs[`Tx${verb}Ok`]);

const died = (text, reason, more) => ({
  text, expiration: undefined,
  headers: {
    'x-first-death-reason': reason, 'x-first-death-queue': 'q',
    'x-death': [{ 'count': 1, reason, 'queue': 'q', 'exchange': '', 'routing-keys': ['q'],
      'time': { '!': 'timestamp' }, ...more }],
  },
});

it('a backlog comes in order, also if all message ids are the same', {}, async (ch) => {
  await ch.fill('q', numbered(1500), { messageId: 'same' });
  await ch.prefetch(50);
  const inbox = (await ch.inbox('q')).each({}, (x) => ch.ack(x));
  has(texts(await inbox.take(1500)), numbered(1500));
});

it('a body may be empty, large, or not what its content type says', {}, async (ch) => {
  const bodies = [Buffer.alloc(0), randomBytes(1 << 20), Buffer.from('{')];
  for (const contentType of ['application/json', 'application/cloudevents+json']) {
    await ch.fill('q', bodies, { contentType });
    has(await ch.empty('q'), bodies.map((x) => ({ contentType, content: (y) => x.equals(y) })));
  }
});

it('a get finds what is not confirmed yet, and a purge leaves open deliveries', {}, async (ch) => {
  const filled = ch.fill('q', numbered(3));
  const open = has(await ch.get('q'), { fields: { messageCount: 2, redelivered: false } });
  await filled;
  has(await ch.purgeQueue('q'), { messageCount: 2 });
  ch.nack(open);
  has(await ch.empty('q'), [{ text: '0', redelivered: true }]);
});

for (const [how, giveBack] of Object.entries({
  'a nack': (ch) => ch.nackAll(),
  'a recover': (ch) => ch.recover(),
  'a closed channel': (ch) => ch.close(),
  'a lost connection': (ch) => ch.cut(),
})) {
  it(`${how} puts open deliveries back in their place, and a cancel does not`, {}, async (ch, at) => {
    await ch.fill('q', numbered(4));
    const worker = await at.client();
    await worker.prefetch(3);
    const inbox = await worker.inbox('q');
    const [, second] = await inbox.take(3);
    await worker.cancel(inbox.consumerTag);
    worker.ack(second);
    has(await worker.checkQueue('q'), { messageCount: 1, consumerCount: 0 });
    await giveBack(worker);
    await ch.counts('q', 3);
    has(await ch.empty('q'), ['0', '2', '3'].map((text) => ({ text, redelivered: text !== '3' })));
  });
}

for (const [what, global, open] of [['each consumer', false, 4], ['a whole channel', true, 2]]) {
  it(`a prefetch limits ${what}`, {}, async (ch) => {
    await ch.prefetch(2, global);
    const inboxes = [await ch.inbox('q'), await ch.inbox('dead')];
    const count = () => inboxes.flatMap((x) => x.all()).length;
    await Promise.all(['q', 'dead'].map((x) => ch.fill(x, numbered(9))));
    await until(count, open);
    ch.ackAll();
    await until(count, 2 * open);
    await Promise.all(inboxes.map((x) => x.none({ deliveryTag: (n) => n > 2 * open })));
  });
}

it('consumers take turns, and those without acks ignore the prefetch', {}, async (ch) => {
  await ch.prefetch(1);
  const inboxes = [await ch.inbox('q', { noAck: true }), await ch.inbox('q', { noAck: true })];
  for (const text of numbered(20))
    await ch.fill('q', [text]);
  await Promise.all(inboxes.map((x) => x.take(5)));
});

it('a single active consumer gets all until it goes',
  { arguments: { 'x-single-active-consumer': true } }, async (ch, at) => {
    const first = await at.client();
    const [active, waiting] = [await first.inbox('q'), await ch.inbox('q')];
    await ch.fill('q', numbered(4));
    first.ack((await active.take(4))[1], true);
    has(waiting.all(), []);
    await first.close();
    has(texts(await waiting.take(2)), ['2', '3']);
  });

it('a deletion cancels consumers, and a new queue of that name has nothing old', {}, async (ch) => {
  await ch.bindQueue('q', 'amq.fanout', '');
  await ch.fill('q', numbered(3));
  await ch.prefetch(1);
  const inbox = await ch.inbox('q');
  const old = await inbox.next();
  has(await ch.deleteQueue('q'), { messageCount: 2 });
  await inbox.next('cancel');
  has(await ch.assertQueue('q'), { messageCount: 0, consumerCount: 0 });
  await ch.post('amq.fanout', 'unbound');
  await ch.fill('q', ['new']);
  ch.ack(old);
  has(await ch.empty('q'), [{ text: 'new', redelivered: false }]);
});

it('an auto-delete queue goes with its last consumer', { autoDelete: true }, async (ch, at) => {
  const [first] = [await ch.inbox('q'), await ch.inbox('q')];
  await ch.cancel(first.consumerTag);
  has(await ch.checkQueue('q'), { consumerCount: 1 });
  ch.cut();
  await at.lacks('q');
});

it('an exclusive queue takes messages from all, and goes with its owner', { exclusive: true },
  async (ch, at) => {
    await (await at.client()).fill('q', ['a']);
    for (const verb of ['checkQueue', 'assertQueue', 'get', 'inbox', 'purgeQueue', 'deleteQueue'])
      has([verb, await at.codeOf((other) => other[verb]('q'))], [verb, 405]);
    has(texts(await ch.empty('q')), ['a']);
    ch.cut();
    await at.lacks('q');
  });

it('an owner that has lost its connection can declare its queue again at once', { exclusive: true },
  async (ch, at) => {
    const next = await at.client();
    ch.cut();
    await next.assertQueue('q', { exclusive: true });
  });

it('an unused queue expires, even if it gets messages', { expires: 300 }, (ch) => until(async () => {
  await ch.post('', 'q', 'a', { mandatory: true });
  return ch.news.all('return').length;
}));

it('a message dies after the TTL of its queue', { messageTtl: 50 }, async (ch) => {
  await ch.fill('q', ['a']);
  has(await ch.one('dead'), died('a', 'expired'));
  has(await ch.empty('q'), []);
});

it('a message dies after its own expiration', {}, async (ch) => {
  await ch.fill('q', ['a'], { expiration: 50 });
  await ch.fill('q', ['b'], { expiration: 600_000 });
  has(await ch.one('dead'), died('a', 'expired', { 'original-expiration': '50' }));
  has(texts(await ch.empty('q')), ['b']);
});

it('with a TTL of 0, only a waiting consumer gets messages', { messageTtl: 0 }, async (ch) => {
  await ch.fill('q', ['early']);
  has(await ch.one('dead'), died('early', 'expired'));
  const inbox = await ch.inbox('q');
  await ch.fill('q', numbered(100));
  has(texts(await inbox.take(100)), numbered(100));
});

it('a message can go round through a queue that delays it', deadTo('wait'), async (ch) => {
  await ch.assertQueue('wait', { messageTtl: 10, ...deadTo('q') });
  await ch.fill('q', ['a']);
  const inbox = await ch.inbox('q');
  for (const count of range(3))
    ch.reject(await inbox.next({ deliveryTag: count + 1 }), false);
  has((await inbox.next()).headers['x-death'],
    [{ queue: 'wait', reason: 'expired', count: 3 }, { queue: 'q', reason: 'rejected', count: 3 }]);
});

it('a cycle without a rejection ends', { messageTtl: 10, deadLetterExchange: 'amq.fanout' }, async (ch) => {
  for (const queue of ['q', 'dead'])
    await ch.bindQueue(queue, 'amq.fanout', '');
  const inbox = await ch.inbox('dead');
  await ch.fill('q', ['a']);
  await inbox.next();
  await inbox.none();
});

it('a message that a client publishes again with its x-death is in no cycle', { messageTtl: 0 }, async (ch) => {
  const headers = { 'x-death': [{ queue: 'dead', reason: 'expired', count: 1 }] };
  await ch.fill('q', ['a'], { headers });
  has(await ch.one('dead'), { text: 'a' });
});

for (const [options, lastIsTaken, kept, dead] of [
  [{ maxLength: 2 }, true, ['1', '2'], ['0']],
  [{ maxLength: 0 }, true, [], ['0', '1', '2']],
  [{ arguments: { 'x-max-length-bytes': 2 } }, true, ['1', '2'], ['0']],
  [{ maxLength: 2, overflow: 'reject-publish' }, false, ['0', '1'], []],
  [{ maxLength: 2, overflow: 'reject-publish-dlx' }, false, ['0', '1'], ['2']],
]) {
  it(`${JSON.stringify(options)} keeps [${kept}] of three`, options, async (ch) => {
    has(await Promise.all(numbered(3).map((x) => ch.post('', 'q', x))), [true, true, lastIsTaken]);
    has(texts(await ch.empty('q')), kept);
    await ch.counts('dead', dead.length);
    has(await ch.empty('dead'), dead.map((x) => died(x, 'maxlen')));
  });
}

it('publishes and acks of a transaction count only at its commit', {}, async (ch, at) => {
  const own = await at.client({ confirms: false });
  await ch.fill('q', ['a', 'b']);
  await tx(own, 'Select');
  for (const verb of ['Rollback', 'Commit']) {
    own.ack(await own.one('q'));
    own.sendToQueue('dead', Buffer.from(verb));
    has(await own.checkQueue('dead'), { messageCount: 0 });
    await tx(own, verb);
  }
  await own.close();
  await ch.counts('q', 1);
  has(texts([...await ch.empty('q'), ...await ch.empty('dead')]), ['a', 'Commit']);
});

it('a transaction routes at the publish', {}, async (ch, at) => {
  const own = await at.client({ confirms: false });
  await own.bindQueue('q', 'amq.fanout', '');
  await tx(own, 'Select');
  own.publish('amq.fanout', '', Buffer.from('a'));
  await own.unbindQueue('q', 'amq.fanout', '');
  await tx(own, 'Commit');
  has(texts(await ch.empty('q')), ['a']);
});

onNode('a message dies when it has come back more often than x-delivery-limit', async (at, ch) => {
  await ch.assertQueue('dead');
  await ch.assertQueue('q',
    { ...deadTo('dead'), arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 2 } });
  const inbox = (await ch.inbox('q')).each({}, (x) => ch.nack(x));
  await ch.fill('q', ['a']);
  has(await ch.one('dead'), died('a', 'delivery_limit'));
  has(inbox.all().map((x) => x.headers['x-delivery-count'] ?? 0), [0, 1, 2]);
});

it('a consumer that is stuck loses its channel', { arguments: { 'x-consumer-timeout': 200 } },
  async (ch, at) => {
    await ch.fill('q', ['a']);
    has(await ch.refusal(() => ch.inbox('q')), { scope: 'channel', code: 406 });
    has(await (await at.client()).one('q'), { text: 'a', redelivered: true });
  });
