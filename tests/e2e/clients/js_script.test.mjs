// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The JavaScript client against a scripted socket, for what a real eventd does
// only rarely or after a long time.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';

import { newTimer } from '../../../tools/client-js/src/waiting.js';
import { becomes, startClient } from '../support/client_tools.mjs';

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

for (const [name, trouble] of [['onEvent', { op: 'event', offset: 1, event: 'bad' }], ['onGap', { op: 'gap', gap: 'trimmed', epoch: '3', from: 2 }]]) {
  test(`a stream ends if its ${name} throws, and handles no later event`, async (t) => {
    const { client, sent, say } = setUp(t);
    const [positions, ends, cause] = [[], [], new Error('the database is down')];
    const fail = () => Promise.reject(cause);
    client.subscribe('c', (event, at) => event === 'bad' ? fail() : positions.push(at), { onGap: fail, onEnd: (x) => ends.push(x) });
    await Promise.all([{ op: 'granted', epoch: '3', from: 0 }, { op: 'event', offset: 0 }, trouble, { op: 'event', offset: 2 }].map(say));
    assert.deepEqual(positions, ['3:0']);
    assert.deepEqual(ends.map((x) => [x.type, x.cause, x.position]), [['handler-error', cause, '3:0']]);
    assert.deepEqual(sent.at(-1), { op: 'unsubscribe', sid: sent[0].sid });
  });
}

test('a handler that throws on the first event gets a position before it', async (t) => {
  const { client, say } = setUp(t);
  const ends = [];
  client.subscribe('c', () => Promise.reject(new Error('no')), { onEnd: (x) => ends.push(x.position) });
  await Promise.all([{ op: 'granted', epoch: '3', from: 7 }, { op: 'event', offset: 7 }].map(say));
  assert.deepEqual(ends, ['3:6']);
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

test('what a handler returns after its signal does not count', async (t) => {
  const { client, sent, say } = setUp(t);
  const finish = [];
  const wait = () => new Promise((x) => finish.push(x));
  client.join('g', { onEvent: ({ id }, job) => wait(id === 'watches' && job.signal) });
  const deliver = async (turn) => {
    for (const id of ['watches', 'ignores'])
      await say({ op: 'event', job: id, delivery: `${id} ${turn}`, event: { id } });
  };
  const acks = () => sent.filter((x) => x.op === 'ack').map((x) => x.delivery);
  await deliver(1);
  await say({ op: 'left', reason: 'disconnected' });
  await becomes(() => sent.length, 2);
  await deliver(2);
  assert.equal(finish.length, 2);
  finish.splice(0).forEach((x) => x());
  await becomes(() => [acks(), finish.length], [['ignores 2'], 1]);
  assert.match(`${client.errors}`, /event watches .* late/);
  finish[0]();
  await becomes(acks, ['ignores 2', 'watches 2']);
});

test('a handler that blocks the process beyond its timeout is late', async (t) => {
  const { client, sent, say } = setUp(t);
  client.join('g', { onEvent: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300) });
  await say({ op: 'event', timeoutMs: 250, event: {} });
  assert.deepEqual([client.errors.map((x) => x.type), sent.length], [['late'], 1]);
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

/** Subscribes, and lets the test answer for each partition. */
function subscribed(t, options) {
  const { client, sent, say } = setUp(t, {}, { retryMsMax: 5 });
  const positions = [];
  const ends = [];
  const stream = client.subscribe('a/b', (_, at) => positions.push(at),
    { onEnd: (error) => ends.push(error.status), ...options });
  const opening = (partition) =>
    sent.findLast((x) => x.op === 'subscribe' && x.partition === partition);
  const answer = (partition, message) =>
    say({ ...message, sid: opening(partition).sid });
  const refuse = (partition, partitions) => answer(partition, { op: 'error',
    ended: true, status: 400, type: 'invalid_request', partitions });
  return { client, sent, stream, positions, ends, opening, answer, refuse };
}

test('it follows all partitions, and those that are added', async (t) => {
  const { client, sent, stream, positions, opening, answer, refuse }
    = subscribed(t);
  await refuse(undefined, 2);
  assert.equal(opening(1).from, undefined);
  await answer(0, { op: 'granted', epoch: '3', from: 5 });
  await answer(1, { op: 'granted', epoch: '4', from: 0 });
  await stream.ready;
  await answer(1, { op: 'event', offset: 7, event: {} });
  await becomes(() => opening().sid > opening(1).sid);
  await refuse(undefined, 3);
  assert.equal(opening(2).from, 'earliest');
  await answer(0, { op: 'event', offset: 9, event: {} });
  assert.deepEqual(positions, ['3:4,4:7', '3:9,4:7,earliest']);
  assert.deepEqual(client.errors, []);
  stream.close();
  const closed = sent.filter((x) => x.op === 'unsubscribe').map((x) => x.sid);
  assert.ok([0, 1, 2].every((x) => closed.includes(opening(x).sid)));
});

test('each partition resumes at its own place', async (t) => {
  const stored = subscribed(t, { recover: '3:9,4:7' });
  await stored.refuse(undefined, 3);
  const placesOf = ({ opening }) =>
    [0, 1, 2].map((x) => opening(x).recover ?? opening(x).from);
  assert.deepEqual(placesOf(stored), ['3:9', '4:7', 'earliest']);
  const grown = subscribed(t, { from: 5 });
  await grown.answer(undefined, { op: 'granted', epoch: '3', from: 5 });
  await grown.refuse(undefined, 3);
  assert.deepEqual(placesOf(grown), ['3:4', 'earliest', 'earliest']);
});

test('a refused partition or offset ends the subscription', async (t) => {
  for (const options of [{ partition: 7 }, { from: 5 }, {}]) {
    const { stream, ends, refuse } = subscribed(t, options);
    await refuse(options.partition, 2);
    if (!ends.length)
      await refuse(1, 1);
    await assert.rejects(stream.ready, { status: 400 });
    assert.deepEqual(ends, [400]);
  }
});

test('a deadline that has passed gives Node no negative delay to warn about', async (t) => {
  const { mock } = t.mock.method(globalThis, 'setTimeout');
  await new Promise((resolve) => newTimer()(resolve, -9));
  assert.equal(mock.calls[0].arguments[1], 0);
});
