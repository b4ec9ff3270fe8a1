// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The JavaScript client against a scripted socket, for what a real eventd does
// only rarely or after a long time.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';

import { becomes, startClient } from './client_tools.mjs';

/** A client that was greeted. `say` answers the stream that it opened last. */
function setUp(t, hello, options) {
  const sockets = [];
  const sent = [];
  class WebSocket {
    readyState = 1;
    constructor(url) {
      sockets.push(Object.assign(this, { url, at: performance.now() }));
    }
    send(text) { sent.push(JSON.parse(text)); }
    close(code) {
      this.code = code;
      this.onclose();
    }
  }
  const client = startClient(t, ['http://a.invalid', 'https://b.invalid/bus/'],
    { WebSocket, ...options });
  const say = (message) => {
    const sid = sent.findLast((x) => x.channel ?? x.group)?.sid;
    sockets.at(-1).onmessage({ data: JSON.stringify({ sid, ...message }) });
    return turn();
  };
  say({ op: 'hello', pingMs: 60_000, messageBytesMax: 1e6, time: 0, ...hello });
  return { client, sockets, sent, say };
}

test('without pings, it tries the nodes in turn, ever more slowly', async (t) => {
  const { sockets } = setUp(t, { pingMs: 5 }, { retryMsMax: 5000 });
  for (const n of [2, 3]) {
    await becomes(() => sockets.length, n);
    sockets.at(-1).onmessage({ data: '<html>' });
  }
  await becomes(() => sockets.length, 4);
  const urls = ['ws://a.invalid/v1/ws', 'wss://b.invalid/bus/v1/ws'];
  assert.deepEqual(sockets.map((x) => x.url), [...urls, ...urls]);
  assert.equal(sockets[0].code, 4008);
  assert.ok(sockets[3].at - sockets[2].at > 190);
});

test('a stream opens again after 401, 429, 503 and 507, not after 404', async (t) => {
  const { client, sent, say } = setUp(t);
  const stream = client.subscribe('c', () => {});
  for (const [i, status] of [401, 429, 503, 507, 404].entries()) {
    await becomes(() => new Set(sent.map((x) => x.sid)).size, i + 1);
    await say({ op: 'error', ended: true, type: '/errors/x', status });
  }
  await assert.rejects(stream.ready, { status: 404 });
  await sleep(60);
  assert.equal(sent.length, 5);
});

test('only a finished handler gives credit, also after a resume', async (t) => {
  const { client, sent, say } = setUp(t);
  const finish = [];
  client.subscribe('c', () => new Promise((x) => finish.push(x)), { credit: 2 });
  await say({ op: 'granted', epoch: '3', from: 0 });
  for (const [offset, op] of ['event', 'event', 'position', 'new'].entries())
    await say({ op, offset });
  await say({ op: 'error', ended: true, status: 503 });
  await becomes(() => sent.map((x) => x.credit), [2, 0]);
  assert.equal(sent[1].recover, '3:2');
  assert.equal(finish.length, 1);
  finish[0]();
  await becomes(() => sent[2], { op: 'credit', sid: sent[1].sid, credit: 1 });
});

test('a snapshot that skips revisions is a gap', async (t) => {
  const { client, say } = setUp(t);
  const seen = [];
  client.watch('g', (members) => seen.push(...members.map((x) => x.id)),
    { onGap: () => seen.push('gap') });
  for (const [revision, id] of [[1, 'a'], [9, 'b']])
    await say({ op: 'presence', change: 'snapshot', revision, members: [{ id }] });
  assert.deepEqual(seen, ['a', 'gap', 'b']);
});

test('deadlines follow the clock of the node, but no late ping', async (t) => {
  const { client, say } = setUp(t);
  const started = [];
  client.join('g', { onCall: (x) => started.push(x) });
  await say({ op: 'call', data: 'in time', deadline: 1e6 });
  for (const time of [2e6, 0]) {
    await say({ op: 'ping', time });
    await say({ op: 'call', data: 'late', deadline: 1e6 });
  }
  assert.deepEqual(started, ['in time']);
});

test('an event is remembered until its ack is confirmed', async (t) => {
  const { client, sent, say } = setUp(t);
  const finish = [];
  client.join('g', {
    onEvent: (_, { reply }) => new Promise((x) => finish.push(x))
      .then(() => reply({ type: 'done' })),
  });
  const deliver = (delivery) => say({ op: 'event', delivery, event: {} });
  const refuse = (status) =>
    say({ op: 'error', id: sent.at(-1).id, type: 'x', status });
  for (const delivery of 'abc')
    await deliver(delivery);
  finish[0]();
  await becomes(() => sent.at(-1).delivery, 'c');
  await refuse(409);
  await deliver('d');
  assert.equal(sent.at(-1).delivery, 'd');
  assert.equal(sent.at(-1).reply.type, 'done');
  assert.equal(finish.length, 1);
  await say({ op: 'acked', id: sent.at(-1).id });
  await deliver('e');
  finish[1](Promise.reject({ eventdStatus: 429, retryAfterMs: 7 }));
  await becomes(() => [sent.at(-1).status, sent.at(-1).retryAfterMs], [429, 7]);
  await deliver('f');
  finish[2]();
  await becomes(() => sent.at(-1).delivery, 'f');
  await refuse(400);
  assert.equal(sent.at(-1).status, 400, 'a bad reply fails the delivery');
});

test('a token is sent in base64url, unless it comes after close()', async (t) => {
  const offers = [];
  class WebSocket {
    constructor(url, protocols) { offers.push(protocols); }
  }
  startClient(t, 'http://a.invalid', { WebSocket, token: '???>>>a\n' });
  startClient(t, 'http://a.invalid', { WebSocket, token: async () => 'late' }).close();
  await turn();
  assert.deepEqual(offers, [['eventd.v1', 'base64url.bearer.authorization.k8s.io.Pz8_Pj4-YQ']]);
});
