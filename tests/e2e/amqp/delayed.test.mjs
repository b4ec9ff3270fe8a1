// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The exchange type x-delayed-message, as RabbitMQ's plugin has it.

import test from 'node:test';

import { has, until } from '../support/inbox.mjs';
import { cancel, scheduled } from '../support/later.mjs';

import { AmqpScene, asExchange, launchAmqp, numbered, stop, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('delayed messages');

const declare = (ch, type = 'direct') => (
  ch.assertExchange('x', 'x-delayed-message', { arguments: { 'x-delayed-type': type } }));
const after = (ms, more) => ({ headers: { 'x-delay': ms, ...more } });

it('a message is routed when it is due, by the bindings of that moment', async (at, ch) => {
  await declare(ch, 'topic');
  const begin = Date.now();
  has(await ch.post('x', 'a.b', 'late', { ...after(2000, { own: 1 }), mandatory: true, messageId: 'm' }), true);
  await ch.bound('q', 'x', 'a.*');
  await ch.bound('other', 'x', 'b.*');
  has(await ch.one('q'),
    { text: 'late', exchange: 'x', routingKey: 'a.b', messageId: 'm', headers: { 'x-delay': -2000, 'own': 1 } });
  has(Date.now() - begin, (ms) => ms >= 2000);
  has([await ch.empty('q'), await ch.empty('other'), ch.news.all()], [[], [], []]);
});

it('a delayed message reaches the queues in BCC, and none sees that header', async (at, ch) => {
  await declare(ch);
  await ch.bound('q', 'x', 'hidden');
  await ch.post('x', 'other', 'text', { ...after(20), BCC: ['hidden'] });
  has(await ch.one('q'), { routingKey: 'other', headers: { 'x-delay': -20, 'BCC': undefined } });
});

it('any number above 0 is a delay, also as a text, and nothing else is', async (at, ch) => {
  await declare(ch, 'fanout');
  await ch.bound('q', 'x');
  const [now, later] = [[undefined, 0, -5, 'soon', true], [60_000, 60_000.5, '60000', '+60000', 2 ** 33]];
  for (const ms of [...now, ...later])
    has(await ch.post('x', '', String(ms), after(ms)), true);
  has(texts(await ch.empty('q')), now.map(String));
  has(await scheduled(at, 'channels/x'), { total: later.length });
  has(await ch.refusal(() => ch.post('x', '', '', after(2 ** 40))), { code: 406, message: /ten years/ });
});

it('the same CloudEvent may wait twice, and come back at once for another round', async (at, ch) => {
  await declare(ch, 'fanout');
  await ch.bound('q', 'x');
  const send = (text) => ch.post('x', '', text,
    after(50, { 'ce-specversion': '1.0', 'ce-id': '1', 'ce-source': '/s', 'ce-type': 't' }));
  await Promise.all([send('a'), send('b')]);
  await ch.counts('q', 2);
  await send('c');
  await ch.counts('q', 3);
  has(texts(await ch.empty('q')), ['a', 'b', 'c']);
});

it('a cancel takes all messages with its id, and a new type keeps the others', async (at, ch) => {
  await declare(ch, 'fanout');
  await ch.bound('q', 'x');
  for (const id of ['1', '1', '1', '2'])
    await ch.post('x', '', id, after(id === '1' ? 600_000 : 2000, { 'ce-specversion': '1.0', 'ce-id': id, 'ce-source': '/test', 'ce-type': 't' }));
  has(await at.patch('Channel', 'x', asExchange('fanout', { 'delayed-type': null })), { status: 200 });
  has(await cancel(at, '1', 'channels/x'), { status: 200 });
  has(await ch.one('q'), { text: '2' });
  await until(() => scheduled(at, 'channels/x'), { total: 0 });
});

it('it delays what another exchange or a queue passes on, and an ordinary exchange delays nothing', async (at, ch) => {
  await declare(ch, 'fanout');
  await ch.bound('q', 'x');
  await ch.bindExchange('x', 'amq.fanout', '');
  await ch.bound('direct', 'amq.fanout');
  await ch.assertQueue('dying', { messageTtl: 0, deadLetterExchange: 'x' });
  await ch.post('amq.fanout', '', 'bound', after(100));
  has(await ch.empty('direct'), [{ headers: { 'x-delay': 100 } }]);
  has(await ch.one('q'), { text: 'bound', headers: { 'x-delay': -100 } });
  await ch.post('', 'dying', 'dead', after(100));
  has(await ch.one('q'), { text: 'dead', headers: { 'x-delay': -100 } });
});

it('it is declared again only with the same types', async (at, ch) => {
  await declare(ch);
  for (const [act, code] of [[declare, 200], [(x) => declare(x, 'topic'), 406], [(x) => x.assertExchange('x', 'direct'), 406]])
    has(await at.codeOf(act), code);
});

test('confirmed messages outlive a kill, and keep their order', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const before = await at.client();
  await declare(before);
  await before.bound('q', 'x', 'k');
  await Promise.all(numbered(200).map((text) => before.post('x', 'k', text, after(1500))));
  await stop(at.node);
  await at.node.start();
  const ch = await at.client();
  await until(() => ch.checkQueue('q'), { messageCount: 200 });
  has(texts(await ch.empty('q')), numbered(200));
});
