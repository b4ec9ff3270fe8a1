// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Partners that answer oddly, quote our secrets, or try to publish.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

import { serve } from '../commands/command_tools.mjs';
import { freePort, patientServer, startSink } from '../support/fixture.mjs';
import { Inbox, has, range, until } from '../support/inbox.mjs';
import { channelRef, event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('a partner is a stranger');

const profile = { 'delivery-profile': 'webhook', start: 'earliest' };
const figures = async (at, kind = 'Subscription', name = 'jobs') => (await at.get(at.pathOf(kind, name))).status.eventd;
const replier = (at) => serve(at.t, (_, response) => response
  .writeHead(200, { 'content-type': 'application/cloudevents+json' })
  .end(JSON.stringify(event(randomBytes(4).toString('hex'), { type: 'refund' }))));

it('stores the answer to a Trigger only if the user accepts replies', async (at) => {
  await at.create('Broker', 'b');
  const spec = { broker: 'b', filter: { attributes: { type: 'a' } }, subscriber: { uri: (await replier(at)).url } };
  await at.create('Trigger', 't', { spec }, profile);
  await at.publish([event(1)], 'brokers/b');
  await until(() => figures(at, 'Trigger', 't'), { delivered: 1, replies: /^Ignored/ });
  has(await at.get('brokers/b/events'), [{ id: '1' }]);
  has(await at.patch('Trigger', 't', { metadata: { annotations: { 'eventd.dev/accept-replies': 'true' } } }), { status: 200 });
  await until(async () => {
    await at.publish([event(randomBytes(4).toString('hex'))], 'brokers/b');
    return at.get('brokers/b/events?filter=type%3Drefund');
  }, (found) => found.length > 0);
});

it('passes an answer on to the reply that the user has named', async (at) => {
  await at.createChannel();
  await at.createChannel('out');
  await at.share(profile, { subscriber: { uri: (await replier(at)).url }, reply: { ref: channelRef('out') } });
  await at.publish([event(1)]);
  await at.holds('out', [{ type: 'refund' }]);
});

/** Answers each request with these pieces. `null` closes the connection. */
async function rawPartner(t, pieces) {
  const sockets = [];
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => {}).setNoDelay().once('data', async () => {
      for (const piece of pieces)
        await new Promise((written) => piece === null ? socket.end(written) : socket.write(piece, written));
    }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => [...sockets.map((x) => x.destroy()), server.close()]);
  return `http://127.0.0.1:${server.address().port}/`;
}

const cutEvent = ['HTTP/1.1 200 OK\r\nContent-Type: application/cloudevents+json\r\nContent-Length: 99\r\n\r\n{', null];

for (const [what, pieces] of Object.entries({
  'is cut off': ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n6\r\nthanks\r\n', null],
  'hangs': ['HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\nthanks'],
  'has broken chunks': ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nthanks a lot\r\n'],
  'lacks a space': ['HTTP/1.1 204\r\n\r\n'],
  'has bare line feeds': ['HTTP/1.1 100 Continue\n\nHTTP/1.1 20', '0 OK\nContent-Length: 2\n', '\nok'],
  'has two lengths': ['HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\nok'],
  'has a huge header': [`HTTP/1.1 200 OK\r\nSet-Cookie: ${'x'.repeat(70_000)}\r\n\r\n`],
  'ends after its status line': ['HTTP/1.1 200 OK\r\n', null],
  'is half an event': cutEvent,
})) {
  it(`counts a 2xx that ${what} as a delivery`, async (at) => {
    await at.createChannel();
    await at.share(profile, { subscriber: { uri: await rawPartner(at.t, pieces) } });
    await at.publish([event(1)]);
    has(await until(() => figures(at), (x) => x?.delivered + x?.attemptsFailed > 0), { delivered: 1, attemptsFailed: 0 });
  });
}

it('asks again if a reply that it needs is cut off', async (at) => {
  await at.createChannel();
  await at.createChannel('out');
  await at.share({}, { subscriber: { uri: await rawPartner(at.t, cutEvent) }, reply: { ref: channelRef('out') } });
  await at.publish([event(1)]);
  await until(() => figures(at), { delivered: 0, retrying: 1, lastError: /cut off/ });
});

it('shows no secret that the partner quotes, and sends the User-Agent of the Secret', async (at) => {
  const [apiKey, key] = ['hush/hush+hush', `whsec_${randomBytes(32).toString('base64')}`];
  const seen = new Inbox();
  const partner = await serve(at.t, ({ headers }, response) => {
    seen.add(headers);
    response.writeHead(302, { location: `/login/${encodeURIComponent(apiKey)}` })
      .end(`${'.'.repeat(375)}hush\\/hush\\u002Bhush${'.'.repeat(2000)} ${key} is wrong`);
  });
  await at.createChannel();
  await at.createChannel('dead');
  await at.create('Secret', 'h', { stringData: { 'X-Api-Key': apiKey, 'user-agent': 'shop/1.0' } });
  await at.create('Secret', 'k', { stringData: { key } });
  await at.share({ ...profile, 'headers-secret': 'h', 'signing-secret': 'k' },
    { subscriber: { uri: partner.url }, delivery: { retry: 0, deadLetterSink: { ref: channelRef('dead') } } });
  await at.publish([event(1)]);
  has(await seen.next({}), { 'user-agent': 'shop/1.0', prefer: undefined });
  const [letter] = await at.holds('dead', [{}]);
  const shown = [atob(letter.knativeerrordata), await until(() => figures(at), { lastError: /login/ }),
    await until(() => at.get('subscriptions/jobs/failed'), { total: 1 }), await at.get('channels/c/trace?id=1')];
  has(JSON.stringify(shown), (text) => /\* is wrong/.test(text) && !text.includes('hush') && !text.includes(key.slice(-9)));
});

it('sends a new event soon after the partner is back, although the retries wait', async (at) => {
  const port = await freePort();
  await at.createChannel();
  await at.share(profile, { subscriber: { uri: `http://127.0.0.1:${port}/` }, delivery: { backoffDelay: 'PT34S' } });
  await at.publish(events(5));
  await until(() => figures(at), { retrying: 5 });
  const server = patientServer((_, response) => response.end()).listen(port, '127.0.0.1');
  at.t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  await at.publish([event('new')]);
  has(await until(() => figures(at), (x) => x.delivered > 0), { delivered: 1, retrying: 5 });
});

it('finds an id by a plus as its space, unless an id has that plus', async (at) => {
  await at.createChannel();
  const ids = ['a b', 'c d', 'c+d'];
  await at.publish(ids.map((id) => event(id)));
  has(await at.http('POST', `/${at.namespace}/c`, ids.map((id) => event(id, { source: '/later' })),
    { 'content-type': 'application/cloudevents-batch+json', 'eventd-delay': 'PT1H' }), { status: 202 });
  for (const [typed, id] of [['a+b', 'a b'], ['c+d', 'c+d'], ['c%20d', 'c d']]) {
    has(await at.get(`channels/c/trace?id=${typed}&source=/test`), { event: { id } });
    has(await at.http('DELETE', `channels/c/scheduled?id=${typed}&source=/later`), { status: 200, body: { id } });
    if (id === 'c+d')
      has(await at.http('DELETE', `channels/c/scheduled?id=${typed}&source=/later`), { status: 404, body: { detail: /was cancelled/ } });
  }
  has(await at.get(`channels/c/events?${new URLSearchParams({ from: '2020-01-01 00:00:00+00:00' })}`), ids.map((id) => ({ id })));
});

it('cuts a long tracestate, and keeps the trace of a later version', async (at) => {
  const sink = await startSink(at.t);
  await at.createChannel();
  await at.share({}, { subscriber: { uri: sink.url } });
  const traceparent = `01-${'a'.repeat(32)}-${'b'.repeat(16)}-01-more`;
  const entries = range(25).map((i) => `v${i}=${'x'.repeat(20)}`);
  has(await at.http('POST', `/${at.namespace}/c?type=t`, {},
    { traceparent, tracestate: [`big=${'y'.repeat(200)}`, ...entries].join(', ') }), { status: 202 });
  await until(() => sink.deliveries, [{ headers: { traceparent, tracestate: entries.slice(0, 20).join() } }]);
});

it('gets new events behind more refused ones than can be retried', async (at) => {
  await at.createChannel();
  const partner = await serve(at.t, (request, response) => response.writeHead(request.headers['ce-type'] === 'good' ? 200 : 404).end());
  await at.share(profile, { subscriber: { uri: partner.url }, delivery: { format: 'binary', backoffDelay: 'PT1H' } });
  for (const thousand of range(11))
    await at.publish(range(1000).map((i) => event(`${thousand}-${i}`)));
  await at.publish([event('last', { type: 'good' })]);
  await until(() => figures(at), (now) => now.delivered === 1 && now.failed >= 1000 && now.failed + now.retrying === 11_000);
});
