// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Exchanges, bindings, names and replies.

import { has, range, until } from '../support/inbox.mjs';

import { numbered, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('routing');

const keys = ['', 'a', 'a.', 'a.b', 'a.c.b', 'b'];
for (const [type, patterns, wanted] of [
  ['direct', ['a', '', '#'], ['', 'a']],
  ['fanout', ['x', 'y'], keys],
  ['topic', ['#', 'a.#'], keys],
  ['topic', ['*'], ['a', 'b']],
  ['topic', ['a.*'], ['a.', 'a.b']],
  ['topic', ['a.#.b'], ['a.b', 'a.c.b']],
]) {
  it(`a ${type} exchange gives [${patterns}] one copy of [${wanted}], and returns the rest`, async (at, ch) => {
    await ch.assertExchange('x', type);
    for (const pattern of patterns)
      await ch.bound('q', 'x', pattern);
    for (const key of keys)
      has(await ch.post('x', key, key, { mandatory: true }), true);
    has(ch.news.all(), keys.filter((x) => !wanted.includes(x)).map((text) => ({ text, replyCode: 312 })));
    has(await ch.empty('q'), wanted.map((routingKey) => ({ exchange: 'x', routingKey })));
  });
}

for (const [binding, wanted] of [
  [{ a: 1, b: 'x' }, ['both']],
  [{ 'x-match': 'any', 'a': 1, 'b': 'x' }, ['both', 'wide']],
  [{ a: null }, ['both', 'wide', 'text']],
  [{}, ['both', 'wide', 'text', 'none']],
]) {
  it(`a headers exchange gives ${JSON.stringify(binding)} what matches`, async (at, ch) => {
    await ch.assertQueue('q');
    await ch.bindQueue('q', 'amq.headers', 'ignored', binding);
    for (const [text, headers] of Object.entries(
      { both: { a: 1, b: 'x' }, wide: { a: { '!': 'long', 'value': 1 } }, text: { a: '1' }, none: {} }))
      await ch.post('amq.headers', '', text, { headers });
    has(texts(await ch.empty('q')), wanted);
  });
}

it('CC and BCC add keys, and nobody sees BCC', async (at, ch) => {
  for (const name of 'abc')
    await ch.bound(name, 'amq.direct', name);
  await ch.post('amq.direct', 'a', '', { CC: ['a', 'b'], BCC: ['c'] });
  for (const name of 'abc')
    has(await ch.empty(name), [{ routingKey: 'a', headers: { CC: ['a', 'b'], BCC: undefined } }]);
});

it('exchanges lead to others, also in a circle, and the rest goes to the alternate', async (at, ch) => {
  await ch.assertExchange('x', 'direct', { alternateExchange: 'amq.fanout' });
  await ch.assertExchange('y', 'fanout', { internal: true });
  await ch.bindExchange('y', 'x', 'a');
  await ch.bindExchange('x', 'y', '');
  await ch.bound('q', 'y');
  await ch.bound('rest', 'amq.fanout');
  await ch.post('x', 'a');
  await ch.post('x', 'b');
  await ch.unbindExchange('y', 'x', 'a');
  await ch.post('x', 'a', 'late');
  has(await ch.empty('q'), [{ text: 'a', exchange: 'x' }]);
  has(texts(await ch.empty('rest')), ['b', 'late']);
});

it('the order of one publisher holds across exchanges', async (at, ch) => {
  await ch.assertExchange('brief', 'fanout', { durable: false });
  await ch.bound('q', 'brief');
  await ch.bound('q', 'amq.topic', '#');
  await Promise.all(numbered(300).map((x) => ch.post(['amq.topic', '', 'brief'][x % 3], 'q', x)));
  has(texts(await (await ch.inbox('q')).take(300)), numbered(300));
});

it('a deleted exchange leaves its messages, and a new one has no old bindings', async (at, ch) => {
  await ch.assertExchange('x', 'fanout');
  await ch.bound('q', 'x');
  await ch.post('x', '', 'old');
  await ch.deleteExchange('x');
  await ch.assertExchange('x', 'direct', { durable: false });
  await ch.post('x', '', 'unbound');
  await ch.bound('q', 'x');
  await ch.post('x', '', 'new');
  has(texts(await ch.empty('q')), ['old', 'new']);
});

for (const [what, end] of Object.entries({
  binding: (ch) => ch.unbindQueue('q', 'x', ''),
  queue: (ch) => ch.deleteQueue('q'),
  connection: (ch) => ch.cut(),
})) {
  it(`an auto-delete exchange goes with its last ${what}`, async (at, ch) => {
    await ch.assertExchange('x', 'fanout', { autoDelete: true });
    await ch.bound('q', 'x', '', { exclusive: true });
    await end(ch);
    await until(() => at.codeOf((other) => other.checkExchange('x')), 404);
  });
}

it('clients that declare and bind at the same time lose no binding', async (at, ch) => {
  await Promise.all(numbered(8).map(async (key) => {
    const own = await at.client();
    await own.assertExchange('x', 'direct');
    await own.bound('q', 'x', key);
  }));
  await Promise.all(numbered(8).map((key) => ch.post('x', key)));
  has(texts(await ch.empty('q')), numbered(8));
});

it('names may be anything, and similar ones stay apart', async (at, ch) => {
  const names = ['a-b', 'a.b', 'A.b', '../a b%"', '注文', '-', 'base64:YQ==',
    ...range(2).map((n) => 'x'.repeat(254) + n)];
  for (const name of names) {
    await ch.assertExchange(name, 'direct');
    await ch.bound(name, name, name);
    await ch.post(name, name);
  }
  for (const name of names)
    has(await ch.empty(name), [{ exchange: name, routingKey: name }]);
});

it('the server names a queue, and an empty name means the last one', async (at, ch) => {
  const { queue } = has(await ch.assertQueue('', { exclusive: true }), { queue: /^amq\.gen-/ });
  await ch.fill(queue, ['before']);
  await ch.bindQueue('', 'amq.direct', 'after');
  await ch.post('amq.direct', 'after');
  has(texts(await ch.empty('')), ['before', 'after']);
  await ch.link.close();
  await at.lacks(queue);
});

it('each caller gets its own direct reply', async (at, ch) => {
  const replyTo = 'amq.rabbitmq.reply-to';
  await ch.serve(await ch.bound('calls', 'amq.topic', 'rpc.*', { autoDelete: true, messageTtl: 1 }));
  await ch.bound('copies', 'amq.topic', '#');
  await Promise.all(['a', 'b'].map(async (text) => {
    const caller = await at.client();
    const replies = await caller.inbox(replyTo, { noAck: true });
    await caller.post('amq.topic', 'rpc.shout', text, { replyTo, correlationId: text });
    has(await replies.next(), { text: text.toUpperCase(), correlationId: text });
  }));
  await ch.checkQueue(has((await ch.one('copies')).replyTo, /^amq\.rabbitmq\.reply-to\../));
});

it('a mandatory reply to a caller that has gone is returned', async (at, ch) => {
  const caller = await at.client();
  await ch.assertQueue('calls');
  for (const replyTo of [(await caller.assertQueue('', { exclusive: true })).queue, 'amq.rabbitmq.reply-to']) {
    await caller.inbox(replyTo, { noAck: true });
    await caller.fill('calls', ['a'], { replyTo });
  }
  await caller.link.close();
  for (const { replyTo } of has(await ch.empty('calls'), [{}, {}])) {
    await at.lacks(replyTo);
    await ch.fill(replyTo, ['b'], { mandatory: true });
    has(await ch.news.next(), { op: 'return', routingKey: replyTo });
  }
});
