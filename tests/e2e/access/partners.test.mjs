// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Webhooks to partners: headers from a Secret, and the profile `webhook`.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';

import express from 'express';
import Fastify from 'fastify';
import { Webhook } from 'standardwebhooks';

import { launch } from '../support/fixture.mjs';
import { Inbox, has, until } from '../support/inbox.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';
import { onSecuredNode } from '../support/secured.mjs';

const it = onSecuredNode('webhooks to partners', ['--transform-runtime', process.execPath]);

const key = `whsec_${randomBytes(32).toString('base64')}`;
const apiKey = 'hush-hush-hush';
const profile = { 'delivery-profile': 'webhook' };
const all = { ...profile, 'signing-secret': 'keys', 'headers-secret': 'headers' };
const soon = { backoffDelay: 'PT0.02S' };
const order = event(1, { type: 'order.paid', data: { text: 'grüß dich' } });

async function prepare(at, headers = { stringData: { 'X-Api-Key': `${apiKey}\r\n` } }) {
  await at.createChannel();
  await at.create('Secret', 'keys', { stringData: { key } });
  await at.create('Secret', 'headers', headers);
  await at.publish([order]);
}

const statusOf = async (at) => (await at.object('subscriptions/jobs')).body.status;

it('a default Fastify takes a signed delivery', async (at) => {
  const inbox = new Inbox();
  const app = Fastify({ forceCloseConnections: true });
  app.post('/', ({ headers, body }, reply) => {
    inbox.add({ headers, body });
    reply.send('thanks');
  });
  const uri = await app.listen({ host: '127.0.0.1', port: 0 });
  at.t.after(() => app.close());
  await prepare(at);
  await at.share(all, { subscriber: { uri } });
  has(await inbox.next(), {
    headers: { 'x-api-key': apiKey, 'content-type': 'application/json', 'webhook-signature': /^v1,/ },
    body: { ...order, timestamp: /^\d{4}-.*Z$/ },
  });
});

it('another eventd stores the event', async (at) => {
  const other = new Scene(at.t, await launch(at.t), 'partner');
  await other.createChannel();
  await prepare(at);
  await at.share(all, { subscriber: { uri: `${other.node.url}/partner/c` } });
  await other.holds('c', [order]);
});

it('Express verifies it, and gets the same again after any failure', async (at) => {
  const inbox = new Inbox();
  const answers = [401, 400, 302, 415, 204];
  const app = express().post('/', express.raw({ type: 'application/json' }), ({ body, headers }, response) => {
    inbox.add({ ...new Webhook(key).verify(body, headers), signedId: headers['webhook-id'] });
    response.sendStatus(answers.shift());
  });
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  at.t.after(() => server.close());
  at.t.after(() => server.closeAllConnections());
  await prepare(at);
  await at.share(all, { subscriber: { uri: `http://127.0.0.1:${server.address().port}/` }, delivery: soon });
  const attempts = await inbox.take(5);
  assert.deepEqual(attempts, Array(5).fill(has(attempts[0], order)));
  await until(() => statusOf(at), { eventd: { delivered: 1, givenUp: 0 } });
});

it("the profile wins over the Channel's retries, and ends at 410", async (at) => {
  const [sink, dead] = await Promise.all([at.endpoint('sink'), at.endpoint('dead')]);
  await at.create('Channel', 'c', { spec: { delivery: { retry: 0, deadLetterSink: { uri: dead.url } } } });
  await at.share(profile, { subscriber: { uri: sink.url } });
  await at.publish([order]);
  (await sink.next()).reply(403);
  (await sink.next()).reply(410);
  has(await dead.next(), { headers: { 'ce-knativeerrorcode': '410' } }).reply(204);
  await until(() => statusOf(at), { eventd: { pausedReason: 'Gone' } });
});

it('a Secret with a login gives Basic, which no echo can show', async (at) => {
  const sink = await at.endpoint('sink');
  await prepare(at, { type: 'kubernetes.io/basic-auth', stringData: { username: 'ann', password: apiKey } });
  await at.share({ 'headers-secret': 'headers' }, { subscriber: { uri: sink.url } });
  const login = btoa(`ann:${apiKey}`);
  const { headers, reply } = has(await sink.next(), { headers: { authorization: `Basic ${login}`, 'ce-id': '1', password: undefined } });
  reply(400, `neither ${headers.authorization} nor ${apiKey} is known`);
  const failed = await until(async () => JSON.stringify(await at.get('subscriptions/jobs/failed')), /is known/);
  const shown = failed + JSON.stringify([await statusOf(at), await at.get('channels/c/trace?id=1')]) + at.node.log;
  assert.ok(!shown.includes(login) && !shown.includes(apiKey));
});

for (const [stringData, why] of [
  [{ 'Content-Type': 'hush' }, /only eventd may set/],
  [{ 'CE-ID': 'hush' }, /only eventd may set/],
  [{ 'Transfer-Encoding': 'hush' }, /only eventd may set/],
  [{ 'webhook-signature': 'hush' }, /only eventd may set/],
  [{ 'X-A': 'hush\r\nX-B: 1' }, /one line/],
  [{ 'X-A': 'hush', 'x-a': 'hush' }, /repeats/],
  [{ 'X-A': 'hush'.repeat(3000) }, /8 KiB/],
  [{ Authorization: 'hush', token: 'hush' }, /token-secret/],
]) {
  it(`nothing is sent with the header ${Object.keys(stringData)}: ${why.source}`, async (at) => {
    const sink = await at.endpoint('sink');
    await prepare(at, { stringData });
    await at.share({ 'headers-secret': 'headers', 'token-secret': 'headers' }, { subscriber: { uri: sink.url } });
    assert.doesNotMatch(JSON.stringify(await until(() => statusOf(at), { eventd: { lastError: why } })), /hush/);
    has(sink.all(), []);
  });
}

const transform = (namespace) => ({ ref: { apiVersion: 'eventing.knative.dev/v1alpha1', kind: 'EventTransform', name: 't', namespace } });

for (const isForeign of [false, true]) {
  it(`the sink of a transform gets the signature and headers${isForeign ? ', but not in another namespace' : ''}`, async (at) => {
    const sink = await at.endpoint('sink');
    const home = isForeign ? at.in('far') : at;
    await prepare(at);
    if (isForeign) {
      await home.create('Secret', 'headers', { stringData: { 'X-Api-Key': 'not for others' } });
      await home.grant('near', { kind: 'ServiceAccount', namespace: at.namespace, name: 'default' },
        [{ verbs: ['*'], apiGroups: ['eventing.knative.dev'], resources: ['eventtransforms/proxy'] }]);
    }
    await home.create('EventTransform', 't', { spec: { jsonata: { expression: '{"say": data.text}' }, sink: { uri: sink.url } } });
    await at.share(all, { subscriber: transform(home.namespace) });
    const { text, headers, reply } = has(await sink.next(), { headers: { 'x-api-key': isForeign ? undefined : apiKey } });
    reply(204);
    if (isForeign)
      return at.becomes('Subscription', 'jobs', { type: 'SecretsSent', status: 'False' });
    assert.deepEqual(new Webhook(key).verify(text, headers), { say: 'grüß dich' });
    assert.doesNotMatch(JSON.stringify(await statusOf(at)), /SecretsSent/);
  });
}

it('the profile does not retry an event that a transform cannot take', async (at) => {
  await prepare(at);
  await at.create('EventTransform', 't', { spec: { jsonata: { expression: 'data.text + 1' } } });
  await at.share(profile, { subscriber: transform() });
  await until(() => statusOf(at), { eventd: { givenUp: 1, attemptsFailed: 1 } });
});

for (const throughTransform of [false, true]) {
  it(`a Subscription says that a channel${throughTransform ? ' behind a transform' : ''} gets no signature`, async (at) => {
    const out = { ref: channelRef('out') };
    await Promise.all([prepare(at), at.createChannel('out')]);
    await at.create('EventTransform', 't', { spec: { jsonata: { expression: '$' }, sink: out } });
    await at.share(all, { subscriber: throughTransform ? transform() : out });
    await at.becomes('Subscription', 'jobs', { type: 'SecretsSent', status: 'False', message: /signature/ });
    await at.holds('out', [order]);
  });
}

it('a login in a URL and a profile for a Group are refused', async (at) => {
  await assert.rejects(at.share({}, { subscriber: { uri: 'http://ann:hush@127.0.0.1:1/' } }), /headers-secret/);
  await assert.rejects(at.share(profile), /members of a Group/);
});
