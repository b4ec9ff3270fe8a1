// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A WebhookSource: docs/reference/webhooks.md.

import assert from 'node:assert/strict';
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import Stripe from 'stripe';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { run } from '../commands/command_tools.mjs';
import { ledWithout } from '../support/cluster.mjs';
import { binDir, freePort, launch, soakOnly, startSink } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { channelRef } from '../support/scene.mjs';
import { User, newFolder, onSecuredNode, startSecuredCluster } from '../support/secured.mjs';
import { mac, nowS, senders } from '../support/webhook_senders.mjs';

const it = onSecuredNode('a WebhookSource');

const newSecret = () => `whsec_${randomBytes(24).toString('base64')}`;
const secret = newSecret();
const ready = { type: 'Ready', status: 'True' };
const ok = { status: 200, body: '' };

/** Every provider finds its own values here. No parser would write these bytes again. */
const bodyOf = (id, fill = 'ü') => `{ "id": "${id}", "event_id": "${id}", "fill": "${fill}", "price": 1.50,
  "data": {"object": {"id": "in_1"}}, "event": {"type": "message", "channel": "C1"},
  "object_kind": "push", "project": {"path_with_namespace": "a/b"}, "type": "invoice.paid" }\n`;

async function createSource(at, provider, spec, value = secret) {
  const secretToken = provider === 'none' ? undefined : { secretKeyRef: { name: 's', key: 'k' } };
  await at.create('Secret', 's', { stringData: { k: value } });
  await at.create('WebhookSource', 'in', { spec: { provider, secretToken, sink: { ref: channelRef('c') }, ...spec } });
  await at.becomes('WebhookSource', 'in', ready);
}

const post = (at, body, headers) => at.as().http('POST', `/${at.namespace}/webhooksources/in`, body, headers);

async function send(at, provider, id, more) {
  const request = { secret, id, body: bodyOf(id), ...more };
  return post(at, request.body, await senders[provider](request));
}

const shows = (at, eventd) => until(() => at.get(at.pathOf('WebhookSource', 'in')), { status: { eventd } });

/** Returns a subscriber of the channel, which keeps the bytes that it gets. */
async function subscribe(at) {
  const sink = await startSink(at.t);
  await at.share({ ordering: 'ordered' }, { subscriber: { uri: sink.url } });
  return sink;
}

for (const [provider, attributes] of Object.entries({
  stripe: { type: 'invoice.paid', subject: 'in_1' },
  shopify: { type: 'orders/create', subject: 'a', shopdomain: 'example.myshopify.com' },
  gitlab: { type: 'push', subject: 'a/b' },
  slack: { type: 'message', subject: 'C1' },
  standard: { type: 'invoice.paid' },
  hmac: { type: 'invoice.paid' },
  token: { type: 'invoice.paid' },
})) {
  it(`stores a webhook of ${provider} once, as it came, and refuses a wrong one`, async (at) => {
    await at.createChannel('c', { 'dedup-window': 'PT0S' });
    await createSource(at, provider);
    for (const id of ['a', 'a', 'b'])
      has(await send(at, provider, id), ok);
    has(await send(at, provider, 'c', { secret: newSecret() }), { status: 401, body: /is wrong/ });
    has(await post(at, bodyOf('d')), { status: 401, body: /is missing/ });
    const source = `/apis/v1/namespaces/${at.namespace}/webhooksources/in`;
    const stored = await at.holds('c', [{ id: 'a', source, ...attributes }, { id: 'b' }]);
    const [delivery] = await (await subscribe(at)).wait(1);
    has(String(delivery.body), bodyOf('a'));
    const proof = /gitlab|token/.test(provider) ? 'Token' : 'Signature';
    const status = await shows(at, { duplicates: 1, refusedRequests: { [`Bad${proof}`]: 1, [`Missing${proof}`]: 1 } });
    assert.ok(!JSON.stringify([stored, delivery.headers, status]).includes(secret.slice(6)));
  });
}

for (const provider of ['stripe', 'slack', 'standard']) {
  it(`refuses a stale signature of ${provider}`, async (at) => {
    await at.createChannel();
    await createSource(at, provider);
    has(await send(at, provider, 'old', { time: nowS() - 400 }), { status: 401, body: /\d s old/ });
    has(await send(at, provider, 'early', { time: nowS() + 1000 }), { status: 401, body: /in the future/ });
    await shows(at, { events: 0, refusedRequests: { StaleTimestamp: 2 } });
  });
}

it('takes both secrets during a rotation, and loses no request to it', async (at) => {
  await at.createChannel();
  await createSource(at, 'stripe');
  const fresh = newSecret();
  const [, ...answers] = await Promise.all([
    at.patch('Secret', 's', { stringData: { k: `${secret}\r\n${fresh}\r\n` } }),
    ...range(20).map((i) => send(at, 'stripe', `e${i}`))]);
  has(answers, Array(20).fill(ok));
  await until(() => send(at, 'stripe', 'new', { secret: fresh }), ok);
  await at.patch('Secret', 's', { stringData: { k: fresh } });
  await until(() => send(at, 'stripe', 'e0'), { status: 401 });
  // Meanwhile, Stripe signs with both.
  const [old, both] = [secret, fresh].map((x) => senders.stripe({ secret: x, body: bodyOf('e0'), time: nowS() - 9 }));
  const header = `${both['stripe-signature']},${old['stripe-signature'].split(',')[1]},v0=00`;
  Stripe.webhooks.constructEvent(bodyOf('e0'), header, fresh);
  has(await post(at, bodyOf('e0'), { 'stripe-signature': header }), ok);
  await at.holds('c', { length: 21 });
});

it('answers the challenge of Slack, and takes its commands', async (at) => {
  await at.createChannel();
  await createSource(at, 'slack');
  const body = JSON.stringify({ type: 'url_verification', challenge: '<b>3eZ' });
  has(await send(at, 'slack', '', { body }), { status: 200, body: '<b>3eZ', headers: { 'content-type': /^text\/plain/ } });
  has(await send(at, 'slack', '', { body, secret: 'wrong' }), { status: 401, body: /^[^<]*$/ });
  const form = 'command=%2Fdeploy&text=a+b&trigger_id=13.7&channel_id=C2';
  const type = 'application/x-www-form-urlencoded';
  has(await post(at, 'ssl_check=1&token=x', { 'content-type': type }), ok);
  has(await post(at, form, { ...senders.slack({ secret, body: form }), 'content-type': type }), ok);
  const [delivery] = await (await subscribe(at)).wait(1);
  has(delivery.headers, { 'ce-id': '13.7', 'ce-type': '/deploy', 'ce-subject': 'C2', 'content-type': type });
  has(String(delivery.body), form);
});

it('checks a signature of Ed25519', async (at) => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const key = Buffer.from(publicKey.export({ format: 'jwk' }).x, 'base64url').toString('base64');
  await at.createChannel();
  await createSource(at, 'standard', {}, `whpk_${key}`);
  const time = nowS();
  const signature = `v1a,${sign(null, Buffer.from(`m.${time}.{}`), privateKey).toString('base64')}`;
  const headers = { 'svix-id': 'm', 'svix-timestamp': time, 'svix-signature': signature };
  has(await post(at, '{}', headers), ok);
  has(await post(at, '{ }', headers), { status: 401 });
});

it('follows the scheme and the places that the user names', async (at) => {
  await at.createChannel();
  await createSource(at, 'hmac', {
    header: 'Paddle-Signature', signedContent: '{timestamp}:{body}',
    id: { field: 'items.0.id' }, type: { header: 'X-Kind', value: 'other' }, subject: { field: 'who' },
  });
  const signed = (body, time = nowS()) => post(at, body,
    { 'paddle-signature': `ts=${time};h1=${mac(secret, `${time}:${body}`, 'hex')}` });
  has(await signed('{"items":[{"id":820982911946154508}],"who":"ann"}'), ok);
  has(await signed('{}', 1), { status: 401 });
  has(await signed('{}'), ok);
  await at.holds('c', [{ id: '820982911946154508', type: 'other', subject: 'ann' }, { id: /-/ }]);
  await shows(at, { lastError: /spec.id/ });
});

it('stores any bytes, and equal bodies without an id', async (at) => {
  await at.createChannel();
  await createSource(at, 'none');
  const bodies = [randomBytes(8000), Buffer.from('{"broken'), Buffer.from('{"broken'), Buffer.alloc(0)];
  for (const body of bodies)
    has(await post(at, body, { cookie: 'hush', 'ce-id': 'no' }), ok);
  has(await post(at, Buffer.alloc(2 << 20)), { status: 413 });
  assert.deepEqual(pluck(await (await subscribe(at)).wait(4), 'body'), bodies);
  await at.holds('c', Array(4).fill({ type: 'webhook' }));
  await shows(at, { refusedRequests: { TooLarge: 1 } });
});

it("gives its token no other right, and takes none of eventd's", async (at) => {
  await at.createChannel();
  await createSource(at, 'token');
  has(await post(at, 'x', { authorization: `Basic ${btoa(`any:${secret}`)}` }), ok);
  has(await post(at, 'x', { authorization: `Bearer ${at.token}` }), { status: 401, headers: { 'www-authenticate': /^Basic/ } });
  has(await at.as(secret).http('GET', 'channels/c/events'), { status: 401 });
  has(await at.http('POST', `/${at.namespace}/c`, bodyOf('a')), { status: 400, body: { detail: /cloudevents\+json.*webhooksource/ } });
});

it('answers 503 while its channel is full, and stores the retry', async (at) => {
  await at.createChannel();
  await createSource(at, 'token');
  await at.create('ResourceQuota', 'q', { spec: { hard: { 'requests.storage': '1Ki' } } });
  let id = 0;
  await until(() => send(at, 'token', `e${++id}`, { body: bodyOf(id, 'x'.repeat(8000)) }),
    { status: 503, headers: { 'retry-after': '1' } });
  await shows(at, { refusedRequests: { SinkFull: 1 }, lastError: /quota/i });
  await at.remove('ResourceQuota', 'q');
  await until(() => send(at, 'token', `e${id}`), ok);
  await at.holds('c', range(id, 1).map((n) => ({ id: `e${n}` })));
});

for (const [kind, apiVersion, fields] of [
  ['Broker', 'eventing.knative.dev/v1', {}],
  ['Sequence', 'flows.knative.dev/v1', { spec: { steps: [{ ref: channelRef('c') }] } }],
]) {
  it(`recognises a retry in a ${kind}, also after it was deleted and made again`, async (at) => {
    await at.create(kind, 'b', fields, { 'dedup-window': 'PT0S' });
    await at.createChannel();
    for (const first of [true, false]) {
      await createSource(at, 'stripe', { sink: { ref: { apiVersion, kind, name: 'b' } } });
      has(await send(at, 'stripe', 'a'), ok);
      await shows(at, { events: 1, duplicates: first ? undefined : 1, dedupWarning: undefined });
      await at.remove('WebhookSource', 'in');
      await at.remove('Secret', 's');
    }
  });
}

it('says that a URL gets retries again, and passes its refusal on', async (at) => {
  const sink = await at.endpoint('sink');
  await createSource(at, 'token', { sink: { uri: sink.url } });
  for (const [given, status] of [[400, 503], [500, 503], [204, 200]]) {
    const answer = send(at, 'token', 'a');
    (await sink.next()).reply(given);
    has(await answer, { status });
  }
  await shows(at, { dedupWarning: /duplicate/ });
});

test('eventctl creates a source with its Secret, and prints the URL', async (t) => {
  const at = new User(t, await launch(t, ['--public-url', 'https://bus.example']), 'default');
  const file = join(newFolder(t), 'key.txt');
  writeFileSync(file, `\ufeff${secret}\r\n`, 'utf16le');
  const create = (...more) => run(`eventctl --server ${at.node.url} create webhooksource in --provider stripe`, ...more);
  await at.createChannel();
  has(await create('--sink c'), { code: 2, err: /--secret-file/ });
  has(await create('--sink c --dry-run=server --secret-file', [file]), { code: 0, out: /kind: Secret[^]*kind: WebhookSource/ });
  for (const id of ['first', 'second']) {
    has(await create('--sink c --secret-file', [file]),
      { code: 0, err: '', out: /created\n.*\nhttps:\/\/bus.example\/default\/webhooksources\/in\n$/ });
    has(await send(at, 'stripe', id), ok);
    await at.remove('WebhookSource', 'in');
  }
  await until(() => at.http('GET', at.pathOf('Secret', 'in-webhook')), { status: 404 });
  await at.create('Secret', 'in-webhook', { stringData: { other: 'mine' } });
  has(await create('--sink c --secret-file', [file]), { code: (x) => x > 0, err: /give --secret instead/ });
  has(await create('--sink c --secret in-webhook'), { code: 0, err: /not Ready.*no key 'secret'/ });
  has(await send(at, 'stripe', 'third'), { status: 503, body: /not Ready/ });
  has(await create('--sink typo --secret in-webhook'), { code: 2, err: /no sink has this name/ });
});

test('a retry after three days and a crash is stored once, with all defaults', async (t) => {
  const library = readdirSync('/usr/lib').map((x) => `/usr/lib/${x}/faketime/libfaketimeMT.so.1`).find(existsSync);
  if (/[at]san/.test(binDir))
    return t.skip('NOT RUN: libfaketime cannot be loaded before a sanitizer');
  const dir = newFolder(t);
  const startAfter = async (days) => new User(t, await startServer(t, 'env', [
    `LD_PRELOAD=${library}`, `FAKETIME=+${days}d`, 'FAKETIME_DONT_FAKE_MONOTONIC=1',
    join(binDir, 'eventd'), '--listen', '127.0.0.1:0', '--data-dir', dir], /^ready (.*)/));
  const plain = { specversion: '1.0', id: 'plain', source: '/test', type: 'a' };
  let at = await startAfter(0);
  await at.createChannel();
  await createSource(at, 'stripe');
  has(await send(at, 'stripe', 'a'), ok);
  await at.publish([plain]);
  // Of each outage a minute counts, so three of them end the default window.
  for (const day of [1, 2, 3]) {
    at.node.child.kill('SIGKILL');
    await at.node.ended;
    at = await startAfter(day);
    await at.publish([{ ...plain, id: `day ${day}` }]);
  }
  await until(() => send(at, 'stripe', 'a', { time: nowS() + 3 * 86400 }), ok);
  await at.publish([plain]);
  await at.holds('c', ['a', 'plain', 'day 1', 'day 2', 'day 3', 'plain'].map((id) => ({ id })));
  at.node.child.kill('SIGKILL');
  await at.node.ended;
});

test('three secured nodes store each webhook once, although a node dies', async (t) => {
  const cluster = await startSecuredCluster(t);
  const [dying, ...others] = cluster.nodes.map((node) => new User(t, node));
  // One of the two shards has its leader on the node that dies.
  const spaces = range(4).map((i) => `n${i}`);
  await Promise.all(spaces.map(async (space) => {
    await dying.in(space).createChannel();
    await createSource(dying.in(space), 'stripe');
  }));
  const ids = range(40).map((i) => `e${i}`);
  const sendAll = (nodes, some) => Promise.all(spaces.flatMap((space) => some.map((id, i) => until(
    () => send(nodes[i % nodes.length].in(space), 'stripe', id, { body: bodyOf(id, 'x'.repeat(8000)) }),
    ({ status }) => has(status, (x) => x === 200 || x >= 500) === 200))));
  await sendAll([dying, ...others], ids.slice(0, 10));
  await Promise.all([sendAll(others, ids.slice(10)), cluster.killLeader()]);
  await ledWithout(others[0].node, cluster.leader);
  await sendAll(others, ids);
  for (const space of spaces)
    assert.deepEqual(pluck(await others[0].in(space).get('channels/c/events'), 'id').sort(), [...ids].sort());
});

const alertmanager = '/usr/bin/prometheus-alertmanager';

test('Alertmanager sends to a secured cluster, also while a node dies', {
  ...soakOnly, skip: soakOnly.skip || (!existsSync(alertmanager) && 'NOT RUN: install prometheus-alertmanager'),
}, async (t) => {
  const cluster = await startSecuredCluster(t);
  const at = new User(t, cluster.follower);
  await at.createChannel();
  await createSource(at, 'token', { type: { field: 'status' }, subject: { field: 'groupLabels.alertname' } });
  const dir = newFolder(t);
  writeFileSync(join(dir, 'config.yml'), JSON.stringify({
    route: { receiver: 'eventd', group_by: ['alertname'], group_wait: '0s' },
    receivers: [{ name: 'eventd', webhook_configs: [{
      url: `${at.node.url}/npm/webhooksources/in`,
      http_config: { authorization: { credentials: secret }, tls_config: { ca_file: at.node.file('ca.crt') } },
    }] }],
  }));
  const address = `127.0.0.1:${await freePort()}`;
  await startServer(t, alertmanager, [`--config.file=${dir}/config.yml`, `--storage.path=${dir}/data`,
    `--web.listen-address=${address}`, '--cluster.listen-address='], /Listening on/);
  const fire = async (alertname) => has(await fetch(`http://${address}/api/v2/alerts`, {
    method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify([{ labels: { alertname } }]),
  }), { status: 200 });
  await fire('DiskFull');
  await at.holds('c', [{ type: 'firing', subject: 'DiskFull', data: { version: '4' } }]);
  await cluster.killLeader();
  await fire('NodeDown');
  await at.holds('c', (all) => pluck(all, 'subject').includes('NodeDown'));
});
