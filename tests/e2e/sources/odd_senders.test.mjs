// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Senders of webhooks with odd but common habits.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';

import { run, runWith } from '../commands/command_tools.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { channelRef, onOneNode } from '../support/scene.mjs';
import { mac, nowS, senders } from '../support/webhook_senders.mjs';

const it = onOneNode('odd senders of webhooks');

const secret = `whsec_${Buffer.alloc(24, 0xfb).toString('base64')}`;
const token = { authorization: secret };
const specOf = (provider, more) => ({
  provider, secretToken: provider === 'none' ? undefined : { secretKeyRef: { name: 's', key: 'k' } },
  sink: { ref: channelRef('c') }, ...more,
});

/** Unlike fetch, it sends exactly these headers. */
async function send(at, body, headers, { method = 'POST', path = 'webhooksources/in' } = {}) {
  const [answer] = await once(request(`${at.node.url}/${at.namespace}/${path}`, { method, headers }).end(body), 'response');
  return { status: answer.statusCode, headers: answer.headers, body: await text(answer) };
}

async function createSource(at, provider, more) {
  await at.createChannel();
  await at.create('Secret', 's', { stringData: { k: secret } });
  await at.create('WebhookSource', 'in', { spec: specOf(provider, more) });
  await until(() => send(at, undefined, {}, { method: 'GET' }), { status: 200 });
}

const figures = async (at, kind = 'WebhookSource') => (await at.get(at.pathOf(kind, 'in'))).status?.eventd;

it('reads other charsets, odd types and gzip', async (at) => {
  await createSource(at, 'token', { id: { field: 'id' }, partitionKey: { field: 'name' } });
  const json = (id) => `{"name": "Müller", "id": "${id}", "type": "paid"}`;
  const ways = [
    [json(0), { 'content-type': 'application/json; utf-8', 'content-encoding': 'UTF-8' }],
    [Buffer.from(json(1), 'latin1'), { 'content-type': 'application/json; charset=ISO-8859-1' }],
    [Buffer.from(`\ufeff${json(2)}`, 'utf16le'), { 'content-type': 'json', 'content-encoding': 'identity' }],
    [Buffer.concat([gzipSync(json(3)), gzipSync(' '.repeat(200_000))]), { 'content-encoding': 'gzip' }],
    ['id=4&type=paid&name=M%FCller', { 'content-type': 'application/x-www-form-urlencoded; charset=windows-1252; a=b=c' }],
    [Buffer.concat([Buffer.from('{"odd": "\xe9",', 'latin1'), Buffer.from(json(5).slice(1))]), { 'content-type': 'text/plain; x; a=b' }],
  ];
  for (const [body, headers] of ways)
    has(await send(at, body, { ...token, ...headers }), { status: 200 });
  await at.holds('c', ['application/json', 'application/json; charset=ISO-8859-1', 'application/octet-stream', undefined,
    'application/x-www-form-urlencoded; charset=windows-1252; a="b=c"', 'text/plain; a=b']
    .map((datacontenttype, id) => ({ id: `${id}`, type: 'paid', partitionkey: 'Müller', datacontenttype })));
  const whole = gzipSync(json(4));
  for (const [body, coding, status] of [[gzipSync(Buffer.alloc(2 ** 20 + 1)), 'gzip', 413], [json(4), 'gzip', 400],
    [whole.subarray(0, -3), 'gzip', 400], [whole, 'br', 415]])
    has(await send(at, body, { ...token, 'content-encoding': coding }), { status });
});

it('reads a value in the declared charset, and guesses none', async (at) => {
  await createSource(at, 'token', { subject: { field: 'name' } });
  for (const more of ['; charset=windows-1252', ''])
    has(await send(at, Buffer.from('{"name": "\x8akoda"}', 'latin1'), { ...token, 'content-type': `application/json${more}` }), { status: 200 });
  await at.holds('c', [{ subject: 'Škoda' }, { subject: undefined, data_base64: /./ }]);
  await until(async () => JSON.stringify((await at.get(at.pathOf('WebhookSource', 'in'))).status), /the field name .* not in its charset/);
});

it('accepts a signature of the compressed body, and of the plain one', async (at) => {
  await createSource(at, 'hmac');
  const body = gzipSync('{}');
  for (const [signed, status] of [[body, 200], ['{}', 200], ['{ }', 401]])
    has(await send(at, body, { 'x-signature': mac(secret, signed, 'hex'), 'content-encoding': 'gzip' }), { status });
});

it('answers probes, and only counts what a stranger sends', async (at) => {
  await createSource(at, 'token');
  has(await send(at, undefined, {}, { method: 'HEAD' }), { status: 200, body: '' });
  has(await send(at, undefined, { 'webhook-request-origin': 'a.example' }, { method: 'OPTIONS' }),
    { status: 200, headers: { 'webhook-allowed-origin': 'a.example' } });
  has(await send(at, undefined, {}, { method: 'GET', path: 'webhooksources/none' }), { status: 404 });
  await at.create('PingSource', 'in', { spec: { schedule: '0 0 1 1 *', sink: { ref: channelRef('c') } } });
  await until(() => send(at, '{}', {}, { path: 'pingsources/in' }), { status: 404, body: /does not accept/ });
  has(await send(at, '{}', {}), { status: 401 });
  has(await until(() => figures(at), { refusedRequests: { MissingToken: 1 } }), { lastError: undefined, warnings: undefined });
  has(await until(() => figures(at, 'PingSource')), { lastError: undefined, refusedRequests: undefined });
  await until(async () => (await at.http('GET', '/metrics')).body,
    new RegExp(`^eventd_source_refused_requests_total\\{source="${at.namespace}/in",kind="WebhookSource"\\} 1$`, 'm'));
});

it('takes a server with the headers of a browser, but no page', async (at) => {
  await createSource(at, 'token');
  const browser = { 'user-agent': 'Mozilla/5.0', 'accept-language': 'en', host: 'hooks.example' };
  for (const [headers, status] of [[{}, 200], [{ origin: 'eventgrid.azure.net' }, 200], [{ origin: 'null' }, 403],
    [{ origin: 'http://hooks.example' }, 403], [{ 'sec-fetch-site': 'same-origin' }, 403]])
    has({ sent: headers, ...await send(at, '{}', { ...token, ...browser, ...headers }) }, { status });
  // Without authentication, a page could make up a token.
  has(await send(at, '{}', { ...browser, authorization: 'Bearer x' }, { path: 'c?type=t' }), { status: 403 });
});

it('takes a token in the URL, as it is or escaped', async (at) => {
  await createSource(at, 'token');
  for (const [typed, status] of [[secret, 200], [encodeURIComponent(secret), 200], ['wrong', 401]])
    has(await send(at, '{}', {}, { path: `webhooksources/in?a=1&token=${typed}` }), { status });
});

it('takes the signing token of GitLab', async (at) => {
  await createSource(at, 'gitlab');
  const body = '{"object_kind": "push"}';
  has(await send(at, body, senders.standard({ secret, body, id: 'a' })), { status: 200 });
  has(await send(at, body, senders.standard({ secret, body, id: 'b', time: nowS() - 999 })), { status: 401 });
  has(await send(at, `${body} `, senders.standard({ secret, body, id: 'c' })), { status: 401 });
  await at.holds('c', [{ id: 'a', type: 'push' }]);
});

for (const [sender, spec, headersAt] of [
  ['Zendesk', { signedContent: '{timestamp}{body}', timestampHeader: 'X-Time' }, (s) => {
    const time = new Date(s * 1000).toISOString().replace('.000', '');
    return { 'x-time': time, 'x-signature': mac(secret, `${time}{}`, 'base64') };
  }],
  ['Buildkite', { signedContent: '{timestamp}.{body}' },
    (s) => ({ 'x-signature': `timestamp=${s},signature=${mac(secret, `${s}.{}`, 'hex')}` })],
]) {
  it(`checks the timestamp of ${sender}`, async (at) => {
    await createSource(at, 'hmac', spec);
    has(await send(at, '{}', headersAt(nowS())), { status: 200 });
    has(await send(at, '{}', headersAt(nowS() - 999)), { status: 401, body: /old/ });
  });
}

it('refuses an unknown placeholder', async (at) => {
  has(await at.post('WebhookSource', 'in', { spec: specOf('hmac', { signedContent: '{time}.{body}' }) }),
    { status: 422, body: { detail: /placeholder \{time\}/ } });
});

/** Returns a function that picks from a list, the same for each seed. */
const picker = (seed) => (list) => list[(seed = (seed * 48_271) % 2_147_483_647) % list.length];

const oddTypes = ['application/json', 'application/json; utf-8', 'json', 'text/plain; charset', 'text/plain;charset=latin1',
  'application/json, text/plain', 'a/b; c="d', 'application/x-www-form-urlencoded', 'application/cloudevents+json',
  'application/cloudevents-batch+json', 'tëxt/é', ';', '/', 'text/xml; charset=utf-16', `a/${'b'.repeat(1500)}; c`];
const oddValues = ['"a"', '""', '" "', '1e400', 'null', '{}', '"\\u0000"', '"\\ud800"', '"a\\nb"', '"\\uffff"', '"%zz ü"', '"\xff"',
  `"${'é'.repeat(600)}"`];
const fields = ['id', 'type', 'event_id', 'object_kind', 'key'];

function oddBody(pick) {
  const json = `{${fields.map((name) => `"${name}":${pick(oddValues)}`).join(pick([',', ',\r\n ']))}}`;
  return pick([
    Buffer.from(json), Buffer.from(json), Buffer.from(json, 'latin1'), Buffer.from(json, 'utf16le'), Buffer.from(`\ufeff${json}`),
    Buffer.from(json.slice(0, -3)), Buffer.from(`payload=${encodeURIComponent(json)}`), Buffer.alloc(0), Buffer.from(' 1 '),
    Buffer.from('['.repeat(99) + ']'.repeat(99)), Buffer.from(range(40).map(() => pick(range(256)))), Buffer.from('null')]);
}

/** The providers' libraries sign only text. */
function proofOf(provider, body, id) {
  const time = nowS();
  const signed = (prefix, encoding, key = secret) => mac(key, Buffer.concat([Buffer.from(prefix), body]), encoding);
  return {
    stripe: { 'stripe-signature': `t=${time},v1=${signed(`${time}.`, 'hex')}` },
    shopify: { 'x-shopify-hmac-sha256': signed('', 'base64') },
    gitlab: { 'x-gitlab-token': secret },
    slack: { 'x-slack-request-timestamp': time, 'x-slack-signature': `v0=${signed(`v0:${time}:`, 'hex')}` },
    standard: {
      'webhook-id': id, 'webhook-timestamp': time,
      'webhook-signature': `v1,${signed(`${id}.${time}.`, 'base64', Buffer.from(secret.slice(6), 'base64'))}`,
    },
    hmac: { 'x-signature': signed('', 'hex') },
    token,
  }[provider];
}

for (const [i, provider] of ['stripe', 'shopify', 'gitlab', 'slack', 'standard', 'hmac', 'token', 'none'].entries()) {
  it(`copies whatever ${provider} has sent, through an export and a forward`, async (at) => {
    const pick = picker(Number(process.env.TEST_SEED ?? 1) * 8_191 + i);
    await createSource(at, provider, { partitionKey: { field: 'key' } });
    for (const name of ['imported', 'forwarded'])
      await at.createChannel(name);
    await Promise.all(range(50).map(async (n) => {
      const body = oddBody(pick);
      const odd = () => pick(['a', 'ü', '"', '%', 'a\tb', 'x'.repeat(2000)]);
      has(await send(at, body, {
        'content-type': pick(oddTypes), 'x-shopify-topic': odd(), 'x-gitlab-event': odd(), 'x-shopify-shop-domain': odd(),
        'idempotency-key': odd() + n, traceparent: odd(), ...proofOf(provider, body, `${n}`),
      }), { status: 200 });
    }));
    const tool = (name) => `${name} --server ${at.node.url} -n ${at.namespace}`;
    const exported = async (channel) => has(await run(tool('replay'), channel), { code: 0 }).out;
    const input = await exported('c');
    has(await runWith({ input }, tool('eventctl'), 'publish imported --ndjson -'), { code: 0, err: '' });
    assert.equal(await exported('imported'), input);
    has(await run(tool('replay'), `c --sink ${at.node.url}/${at.namespace}/forwarded`), { code: 0 });
    const [original, copy] = await Promise.all(['c', 'forwarded'].map((x) => at.get(`channels/${x}/events`)));
    assert.ok(original.length > 9);
    for (const name of ['id', 'type', 'subject', 'partitionkey', 'data', 'data_base64'])
      assert.deepEqual(pluck(copy, name), pluck(original, name), name);
  });
}
