// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Logins, TLS, rights and the audit log.

import assert from 'node:assert/strict';
import test from 'node:test';

import amqp from 'amqplib';

import { launch, soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { bindingOf, launchSecured } from '../support/secured.mjs';

import { asExchange, deadTo, withAmqp } from './amqp_scene.mjs';
import { Wire, greeting } from './wire.mjs';

const it = withAmqp('access', [], launchSecured);

test('a node that checks nobody listens for AMQP only on loopback', (t) =>
  assert.rejects(launch(t, ['--amqp-listen', '0.0.0.0:0']), /amqp-listen.*loopback/));

it('a login needs TLS, and a token as its password', async (at) => {
  for (const mechanism of [amqp.credentials.plain, amqp.credentials.amqplain]) {
    await at.client({ credentials: mechanism('anybody', at.token) });
    for (const password of ['guest', '', `${at.token}x`])
      await assert.rejects(at.client({ credentials: mechanism('guest', password) }), /403/);
  }
  await at.audited({ verb: 'login', path: 'amqp', from: /127.0.0.1/ });
  assert(!(JSON.stringify(at.node.audit()) + at.node.log).includes(at.token));
  has(await new Wire(at.t, at.node.amqpPort).send(greeting, '\r\n\r\n').next(), { op: 'end' });
});

it('over HTTP, only its user or an impersonator can pass a user_id on', async (at, ch) => {
  const [ann, bob] = await Promise.all(['ann', 'bob'].map((x) => at.account(x, ['create queues/events'])));
  await ch.assertQueue('q');
  await (await at.client(ann)).post('', 'q', '', { userId: ann.name });
  const [{ specversion, id, source, type, eventdamqp }] = await at.get('queues/q/events');
  const kept = { userId: ann.name };
  for (const [name, user, copy] of [
    ['a', at, kept], ['b', ann, kept], ['c', bob, { userId: undefined, headers: { 'x-eventd-user-id': ann.name } }],
  ]) {
    await ch.assertQueue(name);
    await user.publish([{ specversion, id, source, type, eventdamqp }], `queues/${name}`);
    has(await ch.one(name), copy);
  }
});

const overAmqp = (act) => (at, user) => at.codeOf(act, user);
const byManifest = (kind, fields) => async (at, user) => (await user.post(kind, 'new', fields)).status;
const [readC, writeC] = ['watch channels/events c', 'create channels/events c'];
const consumeQ = 'create queues/consumers q';

// The queues `q` and `own`, and the exchanges `c` and `d` exist.
// The last column has rights that all callers get.
for (const [what, rights, attempt, common = []] of [
  ['a new queue', ['create queues'], overAmqp((ch) => ch.assertQueue('new'))],
  ['a named exclusive queue', ['create channels/events'], overAmqp((ch) => ch.assertQueue('new', { exclusive: true }))],
  ['a new exchange', ['create channels'], overAmqp((ch) => ch.assertExchange('new', 'topic'))],
  ['declaring a queue again', ['get queues q'], overAmqp((ch) => ch.assertQueue('q'))],
  ['declaring an exchange again', ['get channels c'], overAmqp((ch) => ch.assertExchange('c', 'topic'))],
  ['adopting a Channel', ['update channels plain'], overAmqp((ch) => ch.assertExchange('plain', 'topic')),
    ['get,create channels']],
  ['deleting a queue', ['delete queues q'], overAmqp((ch) => ch.deleteQueue('q'))],
  ['deleting an exchange', ['delete channels c'], overAmqp((ch) => ch.deleteExchange('c'))],
  ['a publish to an exchange', [writeC], overAmqp((ch) => ch.post('c', 'a')), ['create channels/events d']],
  ['a publish to a queue', ['create queues/events q'], overAmqp((ch) => ch.post('', 'q'))],
  ['a copy to a queue', ['create queues/events q'], overAmqp((ch) => ch.post('', 'own', '', { CC: ['q'] })),
    ['create queues/events own']],
  ['a binding', [readC, 'update queues q'], overAmqp((ch) => ch.bindQueue('q', 'c', '#'))],
  ['binding an exclusive queue', [readC], overAmqp((ch) => ch.bound('', 'c', '#', { exclusive: true }))],
  ['binding an exchange', [readC, 'create channels/events d'], overAmqp((ch) => ch.bindExchange('d', 'c', '#')),
    ['update channels d']],
  ['a consumer', [consumeQ], overAmqp((ch) => ch.inbox('q'))],
  ['a get', [consumeQ], overAmqp((ch) => ch.get('q'))],
  ['a purge', [consumeQ], overAmqp((ch) => ch.purgeQueue('q'))],
  ['a dead letter exchange', [writeC, 'watch queues/events new'],
    overAmqp((ch) => ch.assertQueue('new', { deadLetterExchange: 'c' })), ['create queues']],
  ['sending on the dead letters of an exclusive queue', ['create queues/events q'],
    overAmqp((ch) => ch.assertQueue('', { exclusive: true, ...deadTo('q') }))],
  ['an alternate exchange', [writeC, 'watch channels/events new'],
    overAmqp((ch) => ch.assertExchange('new', 'topic', { alternateExchange: 'c' })), ['create channels']],
  ['a binding in a manifest', [readC],
    byManifest('Queue', { spec: { bindings: [{ exchange: 'c' }] } }), ['create queues']],
  ['a binding in a patch', [readC], async (at, user) =>
    (await user.patch('Queue', 'q', { spec: { bindings: [{ exchange: 'c' }] } })).status, ['patch queues']],
  ['sending on the dead letters of another client', ['watch queues/events own'], async (at, user) =>
    (await user.patch('Queue', 'own', { spec: { arguments: { 'x-dead-letter-exchange': 'c' } } })).status,
  ['patch queues', writeC]],
  ['a dead letter exchange in a manifest', [writeC, 'watch queues/events new'],
    byManifest('Queue', { spec: { arguments: { 'x-dead-letter-exchange': 'c' } } }), ['create queues']],
  ['binding an exchange in a manifest', [readC, 'create channels/events new'],
    byManifest('Channel', asExchange('topic', { bindings: '[{"exchange":"c"}]' })), ['create channels']],
]) {
  it(`${what} needs ${rights.join(' and ')}`, async (at, ch) => {
    await Promise.all([ch.assertQueue('q'), ch.assertExchange('c', 'topic'),
      ch.assertExchange('d', 'topic'), ch.assertQueue('own', { exclusive: true }), at.createChannel('plain')]);
    for (const [i, missing] of rights.entries()) {
      const user = await at.account(`u${i}`, [...common, ...rights.filter((x) => x !== missing)]);
      has([missing, await attempt(at, user)], [missing, 403]);
    }
    has(await attempt(at, await at.account('all', [...common, ...rights])), (code) => code < 300);
  });
}

it('view only looks at queues, and edit uses them, each in its own namespace', async (at, admin) => {
  await admin.assertQueue('q');
  for (const [role, code] of [['view', 403], ['edit', 200]]) {
    const user = await at.account(role);
    await at.create('RoleBinding', role, bindingOf('ClusterRole', role, user.subject));
    await at.settle();
    has(await at.codeOf((ch) => ch.checkQueue('q'), user), 200);
    for (const act of [(ch) => ch.bound('new', 'amq.topic'), (ch) => ch.post('', 'q'), (ch) => ch.get('q')])
      has(await at.codeOf(act, user), code);
    has(await at.codeOf((ch) => ch.assertQueue('q'), user.in('other')), 403);
  }
});

it('a reply needs no right on its queue', async (at, ch) => {
  await ch.assertQueue('q');
  await (await at.client(await at.account('server', [consumeQ]))).serve('q');
  const caller = await at.client(await at.account('caller', ['create queues/events q']));
  for (const replyTo of [(await caller.assertQueue('', { exclusive: true })).queue, 'amq.rabbitmq.reply-to']) {
    const replies = await caller.inbox(replyTo, { noAck: true });
    await caller.fill('q', ['a'], { replyTo });
    has(await replies.next(), { text: 'A' });
  }
});

/** Returns a new user with the role `view`. */
async function viewerOf(at) {
  const user = await at.account('viewer');
  await at.create('RoleBinding', 'viewer', bindingOf('ClusterRole', 'view', user.subject));
  await at.settle();
  return user;
}

it('a reader cannot write to a name that the server has chosen', async (at, ch) => {
  const { queue } = await ch.assertQueue('', { exclusive: true });
  await ch.inbox('amq.rabbitmq.reply-to', { noAck: true });
  await ch.fill(queue, ['a'], { replyTo: 'amq.rabbitmq.reply-to' });
  const { replyTo } = await ch.one(queue, { noAck: true });
  const viewer = await viewerOf(at);
  for (const user of [viewer, await at.account('nobody')])
    for (const name of [queue, replyTo])
      has(await at.codeOf((other) => other.post('', name), user), 403);
  has(await at.codeOf(async (other) => other.post('',
    (await other.assertQueue('', { exclusive: true })).queue, '', { BCC: [queue] }), viewer), 403);
  has(await ch.empty(queue), []);
});

it('the queue of a reader gets copies, and changes nothing for publishers', async (at, ch) => {
  await ch.assertExchange('c', 'fanout');
  await ch.assertExchange('d', 'fanout', { alternateExchange: 'amq.fanout', autoDelete: true });
  await ch.bound('rest', 'amq.fanout');
  const viewer = await at.client(await viewerOf(at));
  const rejecting = { exclusive: true, maxLength: 1, overflow: 'reject-publish' };
  const tap = await viewer.bound('', 'c', '', rejecting);
  for (const text of ['a', 'b']) {
    has(await ch.post('c', '', text, { mandatory: true }), true);
    await ch.news.next({ op: 'return', text });
  }
  has(await viewer.empty(tap), [{ text: 'a' }]);
  await ch.deleteExchange('c', { ifUnused: true });

  await viewer.bindQueue(tap, 'd', '');
  await ch.post('d', 'c');
  has([await viewer.empty(tap), await ch.empty('rest')], [[{ text: 'c' }], [{ text: 'c' }]]);
  await viewer.unbindQueue(tap, 'd', '');
  await ch.bound('', 'd', '', rejecting);
  has([await ch.post('d', 'a'), await ch.post('d', 'b')], [true, false]);
});

it('full queues of a reader take no memory from others', async (at, ch) => {
  await ch.assertExchange('c', 'fanout', { durable: false });
  const viewer = await at.client(await viewerOf(at));
  const tap = await viewer.bound('', 'c', '', { exclusive: true });
  const own = await ch.bound('', 'c', '', { exclusive: true });
  for (let i = 0; i < 300; ++i)
    has([await ch.post('c', '', Buffer.alloc(1e6)), await ch.purgeQueue(own)], [true, { messageCount: 1 }]);
  has(await viewer.checkQueue(tap), { messageCount: (n) => n > 0 && n < 300 });
}, soakOnly);

it('the queues of a reader use up no quota', async (at, ch) => {
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'count/queues.eventd.dev': '1' } } });
  const viewer = await at.client(await viewerOf(at));
  for (const client of [viewer, viewer, ch])
    await client.assertQueue('', { exclusive: true });
  has(await at.codeOf((other) => other.assertQueue('', { exclusive: true })), 403);
});

it('nor do the built-in exchanges to which it binds them', async (at, ch) => {
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'count/channels.messaging.knative.dev': '1' } } });
  const viewer = await at.client(await viewerOf(at));
  for (const exchange of ['amq.topic', 'amq.match'])
    await viewer.bound('', exchange, '', { exclusive: true });
  await ch.assertExchange('a', 'fanout');
  has(await at.codeOf((other) => other.assertExchange('b', 'fanout')), 403);
  await ch.bound('q', 'amq.fanout');
});

it('a reader does not keep a queue from expiring', async (at, ch) => {
  const viewer = await viewerOf(at);
  await ch.assertQueue('q', { expires: 2000 });
  await until(() => at.codeOf((other) => other.checkQueue('q'), viewer), 404);
});

for (const [right, kept, options] of [
  [readC, [writeC], {}],
  [consumeQ, [readC], {}],
  ['create channels/events d', [readC, writeC], { deadLetterExchange: 'd' }],
  ['create queues/events q', [readC, writeC], deadTo('q')],
]) {
  it(`an exclusive queue without a consumer ends with the right to ${right}`, async (at, ch) => {
    await ch.assertExchange('c', 'fanout');
    const user = await at.account('u', kept);
    await at.grant('more', user.subject, [right]);
    const owner = await at.client(user);
    const queue = await owner.bound('', 'c', '', { exclusive: true, ...options });
    await at.remove('RoleBinding', 'more');
    await owner.news.next({ op: 'closed', scope: 'connection', code: 403 });
    await at.lacks(queue);
  });
}

it('a commit needs the rights for its publishes again', async (at, ch) => {
  await ch.assertExchange('c', 'fanout');
  await ch.bound('q', 'c');
  const user = await at.account('u', [writeC, 'create queues/events q']);
  // amqplib has no functions for tx.select and tx.commit.
  const tx = (client, method) => client.rpc((90 << 16) + method, {}, (90 << 16) + method + 1);
  const clients = [];
  for (const exchange of ['c', '']) {
    const client = await at.client({ ...user, confirms: false });
    await tx(client, 10);
    client.publish(exchange, 'q', Buffer.from('early'));
    await tx(client, 20);
    client.publish(exchange, 'q', Buffer.from('late'));
    await client.prefetch(0);
    clients.push(client);
  }
  await at.remove('RoleBinding', 'u');
  await at.settle();
  for (const client of clients)
    has(await client.refusal(() => tx(client, 20)), { code: 403 });
  has(await ch.empty('q'), [{ text: 'early' }, { text: 'early' }]);
});

it('user_id must be the identity of the token', async (at) => {
  const user = await at.account('u', ['create channels/events']);
  for (const [userId, code] of [[user.name, 200], ['guest', 406]])
    has(await at.codeOf((ch) => ch.post('amq.topic', 'a', '', { userId }), user), code);
});

for (const kind of ['RoleBinding', 'ServiceAccount']) {
  it(`deleting a ${kind} ends its consumers and publishers`, async (at, ch) => {
    await ch.assertQueue('q');
    await ch.assertExchange('c', 'fanout');
    const user = await at.account('u', [consumeQ, readC, writeC]);
    const [worker, listener, publisher] = [await at.client(user), await at.client(user), await at.client(user)];
    await ch.fill('q', ['a']);
    await (await worker.inbox('q')).next();
    await listener.inbox(await listener.bound('', 'c', '', { exclusive: true }));
    has(await publisher.post('c', 'a'), true);
    await at.remove(kind, 'u');
    await until(() => publisher.post('c', 'a').catch(() => false), false);
    for (const [who, { news }] of Object.entries({ worker, publisher, listener }))
      await until(() => [who, news.all('closed')[0]], [who, { code: 403 }]);
    has(await ch.one('q'), { text: 'a', redelivered: true });
  });
}

it('update-secret takes a new token of the same user, and no other', async (at) => {
  const user = await at.account('u');
  for (const [token, code] of [[await at.tokenFor('u'), 200], ['wrong', 403], [at.token, 530]])
    has(await at.codeOf((ch) => ch.link.updateSecret(Buffer.from(token), 'renewal'), user), code);
});

it('the audit log has changes and refusals, but no messages', async (at, admin) => {
  await admin.assertExchange('c', 'topic');
  const user = await at.account('u', ['* queues', 'create queues/events', 'watch channels/events']);
  const ch = await at.client(user);
  await ch.assertQueue('q');
  await ch.bound('q', 'c');
  await ch.fill('q', ['a']);
  await at.codeOf((other) => other.get('q'), user);
  await ch.deleteQueue('q');
  const line = { user: user.name, from: /127.0.0.1/, namespace: at.namespace, resource: 'queues', name: 'q' };
  await at.audited({ ...line, verb: 'create', subresource: 'consumers' });
  await until(() => at.node.audit('changes').filter((x) => x.user === user.name),
    ['create', 'update', 'delete'].map((verb) => ({ ...line, verb })));
});
