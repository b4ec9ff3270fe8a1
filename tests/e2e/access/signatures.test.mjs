// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Deliveries with a token or a signature: docs/reference/targets.md.

import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes, verify } from 'node:crypto';

import { Webhook } from 'standardwebhooks';

import { has, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import { onSecuredNode } from '../support/secured.mjs';

const it = onSecuredNode('tokens and signatures of deliveries');

const newSecret = (bytes = 32) => `whsec_${randomBytes(bytes).toString('base64')}`;
const verified = (secret, { text, headers }) => new Webhook(secret).verify(text, headers);
const both = { 'token-secret': 's', 'signing-secret': 's' };
const soon = { retry: 1000, backoffPolicy: 'linear', backoffDelay: 'PT0.1S' };

/** Returns the subscriber. Its `another()` publishes an event, and returns the delivery. */
async function subscribe(at, stringData, settings, spec) {
  await at.createChannel();
  if (stringData)
    await at.create('Secret', 's', { stringData });
  const sink = await at.endpoint('sink');
  await at.share(settings, { subscriber: { uri: sink.url }, ...spec });
  let id = 0;
  sink.another = async (status = 204, ...reply) => {
    await at.publish([event(`e.${id++}`, { data: { text: 'grüß dich' } })]);
    const delivery = await sink.next();
    delivery.reply(status, ...reply);
    return delivery;
  };
  return sink;
}

it('the token is sent without its line end, and follows its Secret', async (at) => {
  const sink = await subscribe(at, { token: 'first\n' }, { 'token-secret': 's' });
  has(await sink.another(), { headers: { authorization: 'Bearer first', 'ce-id': 'e.0', 'webhook-id': undefined } });
  await at.patch('Secret', 's', { stringData: { token: 'second' } });
  await until(sink.another, { headers: { authorization: 'Bearer second' } });
});

it('standardwebhooks verifies the whole event, with one id for all attempts', async (at) => {
  const key = newSecret();
  const sink = await subscribe(at, { key: `${key}\n`, note: 'no key' }, { 'signing-secret': 's' }, { delivery: soon });
  const [first, again] = [await sink.another(503), await sink.next()];
  again.reply(204);
  const id = has(first.headers['webhook-id'], /^[^.]+$/);
  for (const x of [first, again]) {
    has(verified(key, x), { id: 'e.0', data: { text: 'grüß dich' } });
    has(x.headers, { 'webhook-id': id, 'content-type': /cloudevents\+json/, authorization: undefined });
  }
  assert.throws(() => verified(newSecret(), first));
  assert.notEqual((await sink.another()).headers['webhook-id'], id);
});

it('keys rotate without a gap, also in binary mode', async (at) => {
  const [old, fresh] = [newSecret(24), newSecret(64)];
  const sink = await subscribe(at, { old }, { 'signing-secret': 's' }, { delivery: { format: 'binary' } });
  const signatures = async (key) => {
    const delivery = await sink.another();
    has(verified(key, delivery), { text: 'grüß dich' });
    return delivery.headers['webhook-signature'].split(' ').length;
  };
  has(await signatures(old), 1);
  await at.patch('Secret', 's', { stringData: { fresh } });
  await until(() => signatures(old), 2);
  await at.patch('Secret', 's', { data: { old: null } });
  await until(() => signatures(fresh), 1);
});

it('an Ed25519 key signs, with or without its public half', async (at) => {
  const { privateKey: { d }, publicKey: key } = generateKeyPairSync('ed25519',
    { privateKeyEncoding: { format: 'jwk' }, publicKeyEncoding: { format: 'jwk' } });
  const secret = (...parts) => `whsk_${Buffer.concat(parts.map((x) => Buffer.from(x, 'base64url'))).toString('base64')}`;
  const sink = await subscribe(at, { a: secret(d), b: secret(d, key.x) }, { 'signing-secret': 's' });
  const { headers, text } = await sink.another();
  const signed = Buffer.from(`${headers['webhook-id']}.${headers['webhook-timestamp']}.${text}`);
  for (const x of has(headers['webhook-signature'].split(' '), [/^v1a,/, /^v1a,/]))
    assert.ok(verify(null, signed, { key, format: 'jwk' }, Buffer.from(x.slice(4), 'base64')));
});

const good = { token: 'hush-hush', key: newSecret() };

for (const [what, values] of Object.entries({
  'is missing': undefined,
  'has no token': { key: good.key },
  'has a token of two lines': { ...good, token: 'hush-hush\r\nX: 1' },
  'has no key': { token: good.token },
  'has a short key': { ...good, key: newSecret(23) },
  'has a long key': { ...good, key: newSecret(65) },
  'has a key that is not base64': { ...good, key: `whsec_${'hush!'.repeat(8)}` },
  'has five keys': { ...good, ...range(4).map(() => newSecret()) },
})) {
  it(`nothing is sent while the Secret ${what}`, async (at) => {
    const sink = await subscribe(at, values, both, { delivery: soon });
    await at.publish([event(1)]);
    const status = await until(async () => JSON.stringify((await at.object('subscriptions/jobs')).body.status), /Secret/);
    assert.doesNotMatch(status, /hush|whsec_\S{9}/);
    has(sink.all(), []);
    await at.http('DELETE', at.pathOf('Secret', 's'));
    await at.create('Secret', 's', { stringData: good });
    const delivery = await sink.next();
    delivery.reply(204);
    has(verified(good.key, delivery), { id: '1' });
  });
}

it('a Trigger sends both, if its author may get the Secret', async (at) => {
  await at.create('Broker', 'b');
  await at.create('Secret', 's', { stringData: good });
  const sink = (await at.endpoint('sink')).each({}, (x) => x.reply(204));
  const trigger = ['Trigger', 't', { spec: { broker: 'b', subscriber: { uri: sink.url } } }, both];
  has(await (await at.account('u', ['create triggers'])).post(...trigger), { status: 403 });
  await at.create(...trigger);
  await at.becomes('Trigger', 't', { type: 'Ready', status: 'True' });
  await at.publish([event(1)], 'brokers/b');
  const delivery = has(await sink.next(), { headers: { authorization: `Bearer ${good.token}` } });
  has(verified(good.key, delivery), { id: '1' });
});

it('replies, dead letters and members get neither', async (at) => {
  const other = await at.endpoint('other');
  const to = { uri: other.url };
  const sink = await subscribe(at, good, both, { reply: to, delivery: { retry: 0, deadLetterSink: to } });
  other.each({}, (x) => x.reply(204));
  await sink.another(200, event('reply'), { 'content-type': 'application/cloudevents+json' });
  await sink.another(400);
  await assert.rejects(at.share(both, {}, 'members'), /not supported for the members/);
  for (const { headers } of await other.take(2))
    has(headers, { authorization: undefined, 'webhook-signature': undefined });
});
