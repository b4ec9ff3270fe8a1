// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A GcpPubSubSource with a server that sends messages again, and with the
// emulator of Google Cloud.

import assert from 'node:assert/strict';
import { createVerify, generateKeyPairSync } from 'node:crypto';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startNode } from '../support/fixture.mjs';
import { until } from '../support/inbox.mjs';
import { needsEmulator, startEmulator } from '../support/pubsub_server.mjs';
import {
  create, createSecret, eventsOf, sink, startApi,
} from '../support/source_tools.mjs';

const { publicKey, privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  publicKeyEncoding: { type: 'spki', format: 'pem' },
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
});

/** In the form of 2019, as the samples of Knative have it. */
function createSource(node, url, spec = {}) {
  return create(node, 'gcppubsubsources', {
    apiVersion: 'sources.eventing.knative.dev/v1alpha1',
    kind: 'GcpPubSubSource',
    name: 'orders',
    annotations: { 'eventd.dev/pubsub-url': url },
    spec: {
      googleCloudProject: 'shop',
      topic: 'orders',
      sink: sink.ref,
      ...spec,
    },
  });
}

function createKey(node, url) {
  return createSecret(node, 'google-cloud-key', {
    'key.json': JSON.stringify({
      type: 'service_account',
      client_email: 'eventd@shop.example',
      private_key_id: '1',
      private_key: privateKey,
      token_uri: `${url}/token`,
    }),
  });
}

const inOrder = (numbers) => numbers.sort((x, y) => x - y);
const decode = (text) => JSON.parse(Buffer.from(text, 'base64url'));

/** Has the service account signed this token for `audience`? */
function isSigned(token, audience) {
  const [header, claims, signature] = token.split('.');
  const verifier = createVerify('RSA-SHA256').update(`${header}.${claims}`);
  const { iss, aud, exp, iat } = decode(claims);
  return verifier.verify(publicKey, signature, 'base64url')
    && decode(header).alg === 'RS256' && iss === 'eventd@shop.example'
    && aud === audience && exp - iat === 3600
    && Math.abs(iat - Date.now() / 1000) < 60;
}

/** Google's answer to somebody who asks for a token. */
function answerToken(url, text) {
  const form = new URLSearchParams(text);
  const grant = 'urn:ietf:params:oauth:grant-type:jwt-bearer';
  return form.get('grant_type') === grant
    && isSigned(form.get('assertion'), `${url}/token`)
    ? { body: { access_token: 't0ken', expires_in: 3599 } }
    : { status: 400, body: { error: 'invalid_grant' } };
}

test('a message that comes again is stored once', async (t) => {
  const waiting = new Map(); // Messages that are not acknowledged.
  let lostAnswers = 3;
  let pulls = 0;
  let isRemoved = false;
  const google = await startApi(t, async ({ path, headers, method, text }) => {
    if (path === '/token')
      return answerToken(google.url, text);
    if (method === 'DELETE') {
      const [, token] = headers.authorization.split(' ');
      isRemoved = isSigned(token, 'https://pubsub.googleapis.com/');
      return { body: {} };
    }
    if (headers.authorization !== 'Bearer t0ken')
      return { status: 401, body: { error: { message: 'no token' } } };
    if (method === 'PUT')
      return { body: JSON.parse(text) };
    if (method === 'GET')
      return { body: { topic: 'projects/shop/topics/orders' } };
    if (path.endsWith(':pull')) {
      const some = [...waiting.values()].slice(0, 10);
      const receivedMessages = some.map((message) =>
        ({ ackId: `${message.messageId}@${++pulls}`, message }));
      if (receivedMessages.length === 0)
        await sleep(100);
      return { body: { receivedMessages } };
    }
    if (--lostAnswers >= 0)
      return { status: 503, body: { error: { message: 'try again' } } };
    for (const id of JSON.parse(text).ackIds)
      waiting.delete(id.split('@')[0]);
    return { body: {} };
  });
  for (let i = 1; i <= 25; ++i)
    waiting.set(`${i}`, {
      messageId: `${i}`,
      data: Buffer.from(`order ${i}`).toString('base64'),
      publishTime: new Date().toISOString(),
    });
  const node = await startNode(t);
  await node.createChannel('in');
  await createKey(node, google.url);
  const source = await createSource(node, google.url,
    { gcpCredsSecret: { name: 'google-cloud-key', key: 'key.json' } });
  await until(() => waiting.size, 0);
  const events = await eventsOf(node, 25);
  assert.deepEqual(inOrder(events.map((x) => x.id - 1)), [...Array(25).keys()]);
  assert.ok(lostAnswers < 0);
  assert.equal(Buffer.from(events[0].data.Data, 'base64').toString(),
    `order ${events[0].id}`);
  await source.remove();
  await until(() => isRemoved);
});

test('messages of the emulator become events', needsEmulator, async (t) => {
  const google = await startEmulator(t);
  const node = await startNode(t);
  await node.createChannel('in');
  const source = await createSource(node, google.url);
  await source.becomes('Subscribed', 'True');
  const subscriptions = async () =>
    (await google.call('GET', 'subscriptions')).body.subscriptions ?? [];
  assert.equal((await subscriptions()).length, 1);
  const data = Buffer.from('an order').toString('base64');
  for (let i = 0; i < 20; ++i)
    await google.call('POST', 'topics/orders:publish',
      { messages: [{ data, attributes: { shop: `${i}` } }] });
  const events = await eventsOf(node, 20);
  assert.equal(events.length, 20);
  const [event] = events;
  assert.equal(event.type, 'google.pubsub.topic.publish');
  assert.equal(event.source, '//pubsub.googleapis.com/shop/topics/orders');
  assert.equal(event.data.ID, event.id);
  assert.equal(event.data.Data, data);
  assert.deepEqual(inOrder(events.map((x) => Number(x.data.Attributes.shop))),
    [...Array(20).keys()]);
  await source.remove();
  await until(subscriptions, []);
});
