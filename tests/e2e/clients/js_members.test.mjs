// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Polling, methods, calls to the holder and drain in the JavaScript client.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { becomes, startClient, startProxy } from '../support/client_tools.mjs';
import { freePort, patientServer } from '../support/fixture.mjs';
import { has, range, sorted, until } from '../support/inbox.mjs';
import { channelRef, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('members of the JavaScript client');
const polling = (at, urls = at.node.url, more = {}) =>
  startClient(at.t, urls, { poll: true, WebSocket: undefined, ...more });

function both(claim, body) {
  it(`${claim}, over a WebSocket`, (at) => body(at, startClient(at.t, at.node.url)));
  it(`${claim}, over HTTP`, (at) => body(at, polling(at)));
}

/** A promise that `open()` resolves. */
function gate() {
  let open;
  return Object.assign(new Promise((resolve) => { open = resolve; }), { open });
}

async function serve(at, handler) {
  const server = patientServer(handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  at.t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${server.address().port}`;
}

/** A proxy that knows no WebSocket. It drops an answer if `loses(path, text)`. */
const lossyProxy = (at, loses) => serve(at, async (request, response) => {
  const { method, url, headers } = request;
  try {
    const answer = await fetch(at.node.url + url,
      { method, body: await buffer(request), headers: { 'content-type': headers['content-type'] } });
    const text = await answer.text();
    if (loses(url, text))
      response.destroy();
    else
      response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(text);
  } catch {
    response.destroy(); // The test has ended.
  }
});

both('a member serves several methods', async (at, client) => {
  const methods = { 'double': (n) => n * 2, 'a/b:c': (_, call) => call.method };
  await client.join(at.group, { member: 'a@b', methods }).ready;
  const call = (method, more) => client.call(at.group, 21, { method, ...more });
  has(await call('double'), { member: 'a@b', data: 42 });
  has(await call('a/b:c', { member: 'a@b' }), { data: 'a/b:c' });
  for (const method of ['triple', 'constructor', undefined])
    await assert.rejects(call(method), { code: 'unknown_method', memberStatus: 404 });
  await assert.rejects(call('a&b=c'), { status: 400, message: /method/ });
  await client.join(at.group, { member: 'b', onCall: (_, x) => x.method }).ready;
  has(await client.callAll(at.group, 1, { method: 'double', keep: true }),
    { outcome: 'ok', keptNumber: 1, results: [{ reply: 2 }, { reply: 'double' }] });
  has(await client.callAll(at.group, 1, { method: 'triple' }),
    { outcome: 'failed', counts: { ok: 1, error: 1 } });
});

both('a call to the holder follows the role', async (at, client) => {
  const call = (more) => client.call(at.group, undefined, { holder: true, ...more });
  await assert.rejects(call(), { type: 'no-responders' });
  const join = (member) => client.join(at.group, { member, onCall: (_, x) => x.fence });
  const a = join('a');
  await becomes(() => a.fence, 1);
  const b = join('b');
  await b.ready;
  has(await Promise.all(range(4).map(() => call())), Array(4).fill({ member: 'a', data: 1 }));
  assert.equal(b.fence, 0);
  a.close();
  await becomes(() => [a.fence, b.fence], [0, 2]);
  has(await call(), { member: 'b', data: 2 });
  await assert.rejects(call({ member: 'b' }), /holder/);
});

both('a drain finishes what runs, and takes nothing new', async (at, client) => {
  await at.createChannel();
  await at.share();
  const end = gate();
  const began = [];
  const work = (x) => began.push(x) && end;
  const member = client.join(at.group, { onEvent: (x) => work(x.id), onCall: work });
  await member.ready;
  await at.publish(events(1));
  const call = client.call(at.group, 'call', { timeoutMs: 60_000 });
  await becomes(() => began.length, 2);
  const drained = Promise.all([member.drain(), member.drain()]);
  await until(() => at.members(), { members: [{ draining: true }] });
  await at.publish(events(1, 1));
  await assert.rejects(client.call(at.group), { type: 'no-responders' });
  end.open('late');
  has(await call, { data: 'late' });
  await drained;
  has(await at.members(), { members: [] });
  const next = [];
  client.join(at.group, { onEvent: (x) => next.push(x.id) });
  await becomes(() => next, ['1']);
  assert.deepEqual([began.length, client.errors], [2, []]);
});

both('a holder steps back before it drains', async (at, client) => {
  const fences = [];
  const member = client.join(at.group, { onHold: (x) => fences.push(x) });
  await becomes(() => member.fence, 1);
  const drained = member.drain();
  assert.deepEqual([member.fence, fences], [0, [1, 0]]);
  await drained;
  assert.deepEqual(fences, [1, 0]);
});

both('null names no member', async (at, client) => {
  const member = client.join(at.group, { member: null, onCall: () => 1 });
  await member.ready;
  assert.match(member.id, /.{8}/);
  has(await client.call(at.group, 1, { member: null }), { member: member.id });
});

both('a drain that takes too long ends the handlers', async (at, client) => {
  let signal;
  const member = client.join(at.group, { onCall: (_, x) => once(signal = x.signal, 'abort') });
  await member.ready;
  const call = assert.rejects(client.call(at.group, 1, { timeoutMs: 60_000 }), { code: 'gone' });
  await becomes(() => signal?.aborted, false);
  await assert.rejects(member.drain({ timeoutMs: '5' }), /timeoutMs/);
  await assert.rejects(member.drain({ timeoutMs: 50 }), { type: 'timeout' });
  assert.ok(signal.aborted);
  await call;
});

both('a member that another has drained or replaced stays out', async (at, client) => {
  await Promise.all(['a', 'b'].map((member) => client.join(at.group, { member }).ready));
  has(await at.http('POST', 'groups/g/members/a/drain?wait=30'), { body: { left: true } });
  await becomes(() => client.errors.length, 1);
  await polling(at).join(at.group, { member: 'b' }).ready;
  await becomes(() => client.errors.map((x) => x.type), ['left', 'replaced']);
  has(await at.members(), { members: [{ id: 'b', poll: true }] });
});

both('slips get a clear error', async (at, client) => {
  for (const methods of [{}, { a: 1 }, new Map([['a', () => 1]])])
    assert.throws(() => client.join(at.group, { methods }), /methods/);
  assert.throws(() => client.join(at.group, { poll: true }), /option of connect/);
  for (const [options, message] of [[{ leasMs: 1 }, /leasMs/], [{ leaseMs: 'x' }, /leaseMs/],
    [{ member: 'a/../b' }, /id|member/]])
    await assert.rejects(client.join(at.group, options).ready, { status: 400, message });
  await assert.rejects(client.publish(`${at.namespace}/nope`, { type: 'a' }), { type: 'not_found' });
});

both('a generator is no handler, because its body would not run', async (at, client) => {
  for (const handler of [function* () {}, async function* () {}]) {
    for (const options of [{ onEvent: handler }, { onCall: handler }, { methods: { handler } }])
      assert.throws(() => client.join(at.group, options), /generator/);
    assert.throws(() => client.subscribe(at.channel, handler), /generator/);
  }
  await Promise.all(['c', 'dead'].map((name) => at.createChannel(name)));
  await at.share({}, { delivery: { retry: 0, deadLetterSink: { ref: channelRef('dead') } } });
  await at.publish(events(1));
  const wrapped = async () => (async function* () {})();
  await client.join(at.group, { onEvent: wrapped, onCall: wrapped }).ready;
  await assert.rejects(client.call(at.group), /generator/);
  await at.holds('dead', [{ knativeerrordata: (x) => /generator/.test(atob(x)) }]);
});

it('a poller asks again as soon as a handler is free', async (at) => {
  await at.createChannel();
  await at.share();
  await at.publish(events(10));
  const seen = [];
  // A take that asks for no event would wait for 20 s each time.
  polling(at).join(at.group,
    { credit: 1, leaseMs: 600_000, onEvent: (x) => sleep(30).then(() => seen.push(Number(x.id))) });
  await becomes(() => sorted(seen), range(10));
});

it('lost answers lose no event, and repeat no call', async (at) => {
  await at.createChannel();
  await at.share();
  let count = 0;
  const url = await lossyProxy(at, (path) => /members/.test(path) && ++count % 3 === 1);
  const client = polling(at, url);
  const [seen, called] = [[], []];
  await client.join(at.group, {
    credit: 7,
    leaseMs: 60_000,
    onEvent: (x) => seen.push(Number(x.id)),
    onCall: (n) => called.push(n) && n,
  }).ready;
  has(await client.publish(at.channel, events(60)), { offset: 0, count: 60, duplicates: 0 });
  has(await client.publish(at.channel, events(1)[0]), { count: 0, duplicates: 1 });
  for (const n of range(10))
    has(await client.call(at.group, n, { timeoutMs: 60_000 }), { data: n });
  await becomes(() => sorted(seen), range(60));
  assert.deepEqual([called, client.errors], [range(10), []]);
  has(await at.members(), { revision: 1 });
});

it('a call goes to the next node only if it was not sent', async (at) => {
  const called = [];
  await polling(at).join(at.group, { onCall: (n) => called.push(n) }).ready;
  const down = `http://127.0.0.1:${await freePort()}`;
  const client = polling(at, [down, await lossyProxy(at, () => true), at.node.url]);
  await assert.rejects(client.call(at.group, 1, { timeoutMs: 60_000 }), { type: 'outcome-unknown' });
  await client.call(at.group, 2, { timeoutMs: 60_000 });
  assert.deepEqual([called, client.states], [[1, 2], [false, false, true]]);
  await assert.rejects(polling(at, down).call(at.group, 3, { timeoutMs: 1000 }),
    { type: 'unreachable', message: /ECONNREFUSED/ });
});

it('a poller that is cut off steps back, and joins again', async (at) => {
  const proxy = await startProxy(at.t, at.node);
  const member = polling(at, proxy.url).join(at.group, { leaseMs: 2000 });
  const fence = await until(() => member.fence);
  const { id } = member;
  proxy.cut();
  await until(() => at.members(), { members: [] });
  assert.equal(member.fence, 0);
  proxy.mend();
  await becomes(() => member.fence > fence);
  assert.equal(member.id, id);
});

for (const [when, timeout, cuts] of [['its timeout', 'PT1S', false], ['a lease without a node', 'PT600S', true]]) {
  it(`the signal of a polled event is aborted after ${when}`, async (at) => {
    await at.createChannel();
    await at.share({}, { delivery: { timeout } });
    await at.publish(events(1));
    const proxy = await startProxy(at.t, at.node);
    const began = gate();
    polling(at, proxy.url).join(at.group,
      { leaseMs: cuts ? 2000 : 600_000, onEvent: (_, x) => began.open(x.signal) ?? gate() });
    const signal = await began;
    assert.ok(!signal.aborted);
    if (cuts)
      proxy.cut();
    await becomes(() => signal.aborted);
  });
}

it('a poller moves on from a server whose 200 is not JSON', async (at) => {
  const page = await serve(at, (_, response) => response.end('<html>'));
  const client = polling(at, [page, at.node.url]);
  await client.join(at.group).ready;
  assert.deepEqual(client.states, [false, true]);
});

it('a poller moves on from silent servers, also after a garbage collection', async (at) => {
  setFlagsFromString('--expose-gc');
  const collectSoon = () => setTimeout(runInNewContext('gc'), 100);
  const silent = await serve(at, collectSoon);
  const stalled = await serve(at, (_, response) => response.write('{', collectSoon));
  const client = polling(at, [silent, stalled, at.node.url]);
  await client.join(at.group).ready;
  assert.equal(client.states.at(-1), true);
});

it('a bad answer fails only its own call', async (at) => {
  const client = polling(at);
  const end = gate();
  const cycle = [1n];
  cycle.push(cycle);
  const answers = ['x'.repeat(1 << 21), cycle, 'fine', undefined];
  let began = 0;
  await client.join(at.group, { onCall: (i) => ++began && end.then(() => answers[i]) }).ready;
  const calls = Promise.all(range(4).map(
    (i) => client.call(at.group, i, { timeoutMs: 60_000 }).catch((x) => x)));
  await becomes(() => began, 4);
  end.open();
  has(await calls, [{ code: 'payload_too_large' }, { message: /circular/ }, { data: 'fine' },
    { op: undefined, member: Boolean, code: undefined }]);
});

it('an answer that is not JSON keeps its type over HTTP', async (at) => {
  const endpoint = await at.endpoint('e');
  for (const [contentType, wanted] of [['text/plain', { data: 'ü' }], ['a/b', { dataBase64: 'w7w=' }]]) {
    const call = polling(at).call(at.group, 1, { timeoutMs: 60_000 });
    (await endpoint.next()).reply(200, 'ü', { 'content-type': contentType });
    has(await call, { contentType, ...wanted });
  }
});

it('close() of a client that polls leaves, and ends its requests', async (at) => {
  const client = polling(at);
  const began = gate();
  await client.join(at.group, { leaseMs: 600_000, onCall: () => began.open() ?? gate() }).ready;
  const call = assert.rejects(client.call(at.group, 1, { timeoutMs: 60_000 }), { type: 'closed' });
  await began;
  await Promise.all([client.close(), call]);
  await until(() => at.members(), { members: [] });
});

it('a token goes to no other server, and into no error', async (at) => {
  const requests = [];
  const location = await serve(at, (request, response) => requests.push(request) && response.end());
  const url = await serve(at, (_, response) => response.writeHead(307, { location }).end());
  await assert.rejects(polling(at, url, { token: 'secret' }).call(at.group), /307/);
  await assert.rejects(polling(at, location, { token: 'sec\nret' }).call(at.group, 1, { timeoutMs: 500 }),
    (x) => /token/.test(x.message) && !/sec/.test(x.message));
  assert.deepEqual(requests, []);
});

it('what HTTP cannot carry is refused at once', async (at) => {
  const client = polling(at);
  await assert.rejects(client.subscribe(at.channel, () => {}).ready, /without the option poll/);
  await assert.rejects(client.watch(at.group, () => {}).ready, /without the option poll/);
  await assert.rejects(client.call(at.group, 1, { member: '..' }), /not a valid name/);
  await assert.rejects(client.join().ready, /must be a string/);
});
