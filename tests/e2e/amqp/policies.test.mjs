// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// QueuePolicies, the types of queues, and the time for an ack.

import assert from 'node:assert/strict';
import test from 'node:test';

import { soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { manifest } from '../support/scene.mjs';
import { launchChecking, launchSecured, startSecuredCluster } from '../support/secured.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, stop, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('policies', [], launchSecured);

const specOf = (definition, more) => ({ spec: { pattern: '^q', definition, ...more } });
const put = (at, name, ...spec) => at.create('QueuePolicy', name, specOf(...spec));
const statusOf = async (at, name) => (await at.get(at.pathOf('QueuePolicy', name))).status;
const toDead = { 'dead-letter-exchange': '', 'dead-letter-routing-key': 'dead' };
const quorum = { 'x-queue-type': 'quorum' };

it('a policy cuts old and later queues, and no declare sees it', async (at, ch) => {
  await ch.assertQueue('dead');
  await ch.assertQueue('q');
  await ch.fill('q', numbered(3, 0));
  await put(at, 'p', { 'max-length': 1, ...toDead });
  has(await ch.one('dead'), { text: '0', headers: { 'x-last-death-reason': 'maxlen', 'x-last-death-queue': 'q' } });
  has(await ch.assertQueue('q'), { messageCount: 1 });
  has(await at.codeOf((x) => x.assertQueue('q', { maxLength: 1 })), 406);
  await ch.assertQueue('q2', { exclusive: true, arguments: quorum });
  await ch.fill('q2', ['a', 'b']);
  await ch.counts('q2', 1);
  await at.shows('q', { policy: 'p', settings: { 'max-length': 1 } });
  has(await statusOf(at, 'p'), { eventd: { queues: 2, appliesTo: ['q', 'q2'] } });
  await at.remove('QueuePolicy', 'p');
  await ch.fill('q', ['a']);
  has(await ch.checkQueue('q'), { messageCount: 2 });
});

for (const [claim, declared, policies, settings] of [
  ['only the highest policy applies', {},
    [[{ expires: 1e9 }], [{ 'max-length': 1 }, { priority: 1 }]], { 'max-length': 1 }],
  ['the lower limit wins', { 'x-max-length': 1, 'x-expires': 2e9 },
    [[{ 'max-length': 2, 'expires': 1e9 }]], { 'max-length': 1, 'expires': 1e9 }],
  ['a classic queue keeps its overflow', { 'x-overflow': 'drop-head' },
    [[{ overflow: 'reject-publish' }]], { overflow: 'drop-head' }],
  ['a quorum queue does not', { ...quorum, 'x-overflow': 'drop-head' },
    [[{ overflow: 'reject-publish' }]], { overflow: 'reject-publish' }],
  ['a policy with a delivery limit passes over a classic queue', {},
    [[{ 'delivery-limit': 1, 'expires': 1e9 }, { priority: 1 }], [{ 'max-length': 1 }]], { 'max-length': 1 }],
  ['an operator policy comes on top', {},
    [[{ 'max-length': 9, 'expires': 1e9 }], [{ 'max-length': 5 }, { operator: true }]],
    { 'max-length': 5, 'expires': 1e9 }],
  ['dead letters bring a default limit', quorum, [[toDead]], { ...toDead, 'delivery-limit': 20 }],
  ['a policy raises that', { ...quorum, 'x-dead-letter-exchange': 'x' },
    [[{ 'delivery-limit': 1e5 }]], { 'dead-letter-exchange': 'x', 'delivery-limit': 1e5 }],
  ['a key needs an exchange', {}, [[{ 'dead-letter-routing-key': 'k' }]], undefined],
  ['a pattern may look ahead', {}, [[{ expires: 1e9 }, { pattern: '^(?!q)' }]], undefined],
  ['applyTo is heeded', {}, [[{ expires: 1e9 }, { applyTo: 'quorum_queues' }]], undefined],
]) {
  it(claim, async (at, ch) => {
    await ch.assertQueue('q', { arguments: declared });
    for (const [i, policy] of policies.entries())
      await put(at, `p${i}`, ...policy);
    assert.deepEqual((await at.shows('q')).settings, settings);
  });
}

it('a bad policy is refused by its field', async (at) => {
  for (const [detail, ...spec] of [
    [/definition: must not be empty/, {}],
    [/pattern: is not a regular/, { expires: 1 }, { pattern: '(' }],
    [/max-length\]?: must be at least 0/, { 'max-length': -1 }],
    [/applyTo/, { expires: 1 }, { applyTo: 'some' }],
    [/operator/, toDead, { operator: true }],
  ])
    has(await at.post('QueuePolicy', 'p', specOf(...spec)), { status: 422, body: { detail } });
});

it('the status names a missing exchange, and a costly pattern', async (at, ch) => {
  const name = `${'a'.repeat(40)}-`;
  await ch.assertQueue(name);
  await put(at, 'p', { 'dead-letter-exchange': 'x' }, { pattern: '^(a+)+$' });
  const status = has(await statusOf(at, 'p'), { eventd: { queues: 0, problem: /costly/, tooCostlyFor: [name] } });
  has(status.conditions.at(-1), { reason: 'ExchangeNotFound' });
  await ch.assertExchange('x', 'fanout');
  await until(async () => (await statusOf(at, 'p')).conditions.at(-1), { status: 'True' });
});

it('costly patterns do not keep an operator policy away', async (at, ch) => {
  await ch.assertQueue(`${'a'.repeat(40)}-`);
  for (const name of ['a', 'b', 'c'])
    await put(at, name, { 'max-length': 9 }, { pattern: '^(a+)+$', priority: 9 });
  await put(at, 'limit', { 'max-length': 1 }, { pattern: '', operator: true });
  has(await statusOf(at, 'limit'), { eventd: { queues: 1 } });
});

it('a policy routes messages only where its author may', async (at) => {
  const own = { verbs: ['*'], apiGroups: ['eventd.dev'], resources: ['queuepolicies'] };
  const ann = await at.account('ann', [own, 'watch queues/events', 'create channels/events mine']);
  for (const [i, [status, definition]] of [
    [201, { 'max-length': 1 }], [201, { 'dead-letter-exchange': 'mine' }],
    [403, { 'dead-letter-exchange': 'other' }], [403, { 'dead-letter-exchange': '' }],
    [403, { 'dead-letter-routing-key': 'k' }], [403, { 'alternate-exchange': 'mine' }],
  ].entries())
    has(await ann.post('QueuePolicy', `p${i}`, specOf(definition)), { status });
  await put(at, 'other', { 'dead-letter-exchange': 'other' });
  has(await ann.patch('QueuePolicy', 'other', { spec: { pattern: '' } }), { status: 403 });
});

it('so does that of a policymaker', async (at) => {
  const host = at.namespace;
  await at.http('PUT', `/api/vhosts/${host}`, {});
  await at.http('PUT', '/api/users/maker', { password: 'secret', tags: 'policymaker' });
  await at.http('PUT', `/api/permissions/${host}/maker`, { configure: '.*', read: '.*', write: '^mine$' });
  const authorization = `Basic ${Buffer.from('maker:secret').toString('base64')}`;
  const ask = (definition) => at.http('PUT', `/api/policies/${host}/p`, { pattern: '', definition }, { authorization });
  has(await ask({ 'dead-letter-exchange': 'mine' }), { status: 201 });
  for (const key of ['dead-letter-exchange', 'alternate-exchange', 'dead-letter-routing-key'])
    has(await ask({ [key]: 'other' }), { body: { reason: /write access/ } });
});

it('the order of a queue is fixed when it is created', async (at, ch) => {
  await ch.assertQueue('old', { maxPriority: 3 });
  has(await at.patch('Queue', 'old', { spec: { arguments: null } }), { status: 422 });
  has(await at.codeOf((x) => x.assertQueue('old', { maxPriority: 4 })), 406);
  await ch.assertQueue('plain');
  await at.create('Namespace', at.namespace,
    { metadata: { annotations: { 'queue.eventd.dev/default-type': 'quorum' } } });
  await at.patch('Queue', 'plain', { spec: { arguments: quorum }, status: { eventd: { quorum: true } } });
  await ch.assertQueue('brief', { durable: false });
  await ch.assertQueue('q', deadTo('plain'));
  await at.shows('q', { type: 'quorum', settings: { 'delivery-limit': 20 } });
  has(await at.http('PUT', at.pathOf('Queue', 'q'), manifest('Queue', 'q', { spec: {} })), { status: 200 });
  for (const [name, mark] of [['q', true], ['plain'], ['brief']])
    await at.shows(name, { quorum: mark });
});

test('a policy overrides the flag, also for a running consumer', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t, ['--amqp-consumer-timeout', '1s']));
  await put(at, 'p', { 'consumer-timeout': 1e9 });
  const [patient, plain] = await Promise.all(['q', 'other'].map(async (name) => {
    const ch = await at.client();
    await ch.assertQueue(name);
    await ch.inbox(name);
    await ch.fill(name, ['a']);
    return ch;
  }));
  has(await plain.news.next('closed'), { code: 406, message: /after 1000 ms/ });
  await at.patch('QueuePolicy', 'p', specOf({ 'consumer-timeout': 5 }));
  has(await patient.news.next('closed'), { code: 406, message: /after 5 ms/ });
});

/** Runs `restart`, which returns a scene, while policies must keep messages from getting lost. */
async function survives(before, restart) {
  let ch = await before.client();
  await ch.assertExchange('qx', 'direct');
  await ch.bound('unrouted', 'amq.fanout');
  await ch.assertQueue('dead');
  await ch.assertQueue('q');
  await ch.fill('q', ['spared']);
  await put(before, 'p', { 'message-ttl': 0, 'alternate-exchange': 'amq.fanout', ...toDead });
  await ch.fill('q', ['expires']);
  await before.shows('q', { policyTtls: [{ ttlMs: 0 }] });
  await before.patch('QueuePolicy', 'p', specOf({ 'message-ttl': null }));
  await ch.fill('q', ['later']);
  ch = await (await restart()).client();
  await ch.post('qx', 'lost');
  has(texts(await (await ch.inbox('q')).take(2)), ['spared', 'later']);
  has(texts([await ch.one('dead'), await ch.one('unrouted')]), ['expires', 'lost']);
}

test('policies hold right after a crash, and each message keeps its TTL', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  await survives(at, () => stop(at.node).then(() => at.node.start()).then(() => at));
});

test('so they do when one of three secured nodes fails', soakOnly, async (t) => {
  const { nodes } = await startSecuredCluster(t, [],
    (_, flags, prepare) => launchAmqp(t, flags, (__, all) => launchChecking(t, all, prepare)));
  const [first, second] = nodes.map((node) => new AmqpScene(t, node));
  await survives(first, () => stop(first.node).then(() => second));
});

test('a costly pattern holds up no other change', soakOnly, async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const ch = await at.client();
  for (const i of range(2000))
    await ch.assertQueue(`${'a'.repeat(40)}-${i}`, { durable: false });
  const slow = put(at, 'p', { expires: 1e9 }, { pattern: '^(a+)+$' });
  await until(() => at.http('GET', at.pathOf('QueuePolicy', 'p')), { status: 200 });
  has(await Promise.race([slow, ch.assertQueue('q')]), { queue: 'q' });
  await slow;
});
