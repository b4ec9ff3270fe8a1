// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The JavaScript client against a real eventd.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';

import { becomes, eventctl, startClient, startProxy } from '../support/client_tools.mjs';
import { launch, startNode } from '../support/fixture.mjs';

const limit = { timeout: 120_000 };
const queue = 'docs/examples/job_queue/queue.yaml';
const job = (data) => ({ type: 'job', data });

/** A node with a job queue, a `near` client, and a `far` one behind a proxy. */
async function setUp(t) {
  const node = await startNode(t);
  await eventctl(node, 'apply', '-f', queue);
  const proxy = await startProxy(t, node);
  const [near, far] = [node, proxy].map((x) => startClient(t, x.url));
  return { node, proxy, near, far };
}

test('a subscriber gets each event once, through cuts', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  const seen = [];
  const positions = [];
  await far.subscribe('demo/jobs', ({ data }, position) => {
    seen.push(data);
    positions.push(position);
    if (data % 37 === 0) {
      proxy.cut();
      proxy.mend();
    }
  }, { credit: 5, filter: "type = 'job'" }).ready;
  proxy.cut();
  const all = [...Array(200).keys()];
  await near.publish('demo/jobs', all.flatMap((n) => [job(n), { type: 'x' }]));
  proxy.mend();
  await becomes(() => seen, all);
  assert.deepEqual(far.errors, []);
  const rest = [];
  near.subscribe('demo/jobs', (x) => rest.push(x.data ?? x.type),
    { recover: positions[198] });
  await becomes(() => rest, ['x', 199, 'x']);
});

test('a channel that was created again is a gap', limit, async (t) => {
  const { node, proxy, near, far } = await setUp(t);
  const seen = [];
  await far.subscribe('demo/jobs', (x) => seen.push(x.data),
    { onGap: (x) => seen.push(x.gap) }).ready;
  await far.subscribe('demo/jobs', () => {}).ready;
  proxy.cut();
  await eventctl(node, 'delete', 'channel', 'jobs', '-n', 'demo');
  await eventctl(node, 'apply', '-f', queue);
  await near.publish('demo/jobs', job(1));
  proxy.mend();
  await becomes(() => seen, ['epoch', 1]);
  await becomes(() => far.errors.map((x) => x.type), ['gap']);
});

test('a watch gets the changes that it has missed', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  const seen = [];
  const a = near.join('g', { member: 'a' });
  await a.ready;
  await far.watch('g', (members, { change, reason }) =>
    seen.push(`${reason ?? change} ${members.map((x) => x.id)}`)).ready;
  proxy.cut();
  await near.join('g', { member: 'b' }).ready;
  a.close();
  proxy.mend();
  await becomes(() => seen, ['snapshot a', 'join a,b', 'left b']);
  await near.close();
  await becomes(() => seen[3], 'left ');
});

test('a holder keeps its fence when its node restarts', limit, async (t) => {
  const node = await launch(t);
  const client = startClient(t, (await startProxy(t, node)).url);
  const fences = [];
  client.join('g', { leaseMs: 60_000, onHold: (x) => fences.push(x) });
  await becomes(() => fences, [1]);
  node.child.kill();
  await node.ended;
  await node.start();
  await becomes(() => fences, [1, 0, 1]);
});

test('a holder that is cut off steps back, and returns', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  let told;
  const old = far.join('g', { leaseMs: 1000, onHold: (x) => { told = x; } });
  await becomes(() => old.fence > 0);
  const { id } = old;
  proxy.freeze();
  let next;
  const fence = await new Promise((onHold) => {
    next = near.join('g', { onHold });
  });
  assert.equal(old.fence, 0);
  await becomes(() => told, 0);
  proxy.mend();
  next.close();
  await becomes(() => old.fence > fence);
  assert.equal(old.id, id);
  assert.deepEqual(far.states, [true]);
});

test('a member moves on from a node that stands still', limit, async (t) => {
  const { node, proxy, near } = await setUp(t);
  const client = startClient(t, [proxy.url, node.url]);
  const member = client.join('g', { leaseMs: 2000, graceMs: 2000, onCall: () => 1 });
  await becomes(() => member.fence, 1);
  proxy.freeze();
  await becomes(() => client.states.slice(0, 3), [true, false, true]);
  proxy.cut();
  await becomes(() => member.fence, 1);
  assert.equal((await near.call('g')).data, 1);
});

test('a member that was replaced stays out', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  await far.join('g', { member: 'a', onCall: () => 'old' }).ready;
  await near.join('g', { member: 'a', onCall: () => 'new' }).ready;
  await becomes(() => far.errors.map((x) => x.type), ['replaced']);
  await far.join('g', { member: 'b', leaseMs: 60_000 }).ready;
  proxy.freeze(); // This time, it does not hear of it.
  await near.join('g', { member: 'b' }).ready;
  proxy.cut();
  proxy.mend();
  await becomes(() => far.errors.map((x) => x.type), ['replaced', 'fenced']);
  assert.deepEqual(near.errors, []);
  assert.equal((await far.call('g')).data, 'new');
});

test('a drain succeeds if it ends while the member is away', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  let members;
  let isBusy = false;
  await near.watch('g', (x) => { members = x; }).ready;
  const member = far.join('g', { onCall: () => new Promise(() => { isBusy = true; }) });
  await member.ready;
  near.call('g', 1, { timeoutMs: 60_000 }).catch(() => {});
  await becomes(() => isBusy);
  const drained = member.drain();
  await becomes(() => members[0]?.draining);
  proxy.cut();
  await becomes(() => members, []);
  proxy.mend();
  await drained;
});

test('a handler runs again after a throw, not a lost ack', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  const runs = [];
  far.join('demo/workers', {
    credit: 1,
    onEvent({ data }, { attempt }) {
      runs.push(data);
      if (data === 1)
        proxy.cut();
      if (data === 2 && attempt === 1)
        throw Object.assign(new Error('of another server'), { status: 403 });
    },
  });
  await near.publish('demo/jobs', job(1));
  await becomes(() => far.states.includes(false));
  proxy.mend();
  await near.publish('demo/jobs', job(2));
  await becomes(() => runs, [1, 2, 2]);
  await far.close();
  near.join('demo/workers', { onEvent: (x) => runs.push(x.data) });
  await near.publish('demo/jobs', job(3));
  await becomes(() => runs.filter((n) => n !== 2), [1, 3]);
});

test('whatever a handler does wrong reaches the caller', limit, async (t) => {
  const { near, far } = await setUp(t);
  const cases = [
    [() => { throw Object.assign(new Error('bad rule'), { code: 'E42' }); },
      { code: 'E42', message: 'bad rule' }],
    [() => Promise.reject(null), { message: 'null' }],
    [() => Promise.reject(`x${'😀'.repeat(999)}`), { message: /^x😀/ }],
    [() => ({ get n() { throw new Error('no JSON'); } }), { message: 'no JSON' }],
    [() => 'ü'.repeat(1 << 20), { code: 'payload_too_large' }],
    [() => far.call('nobody'), { code: 'no-responders' }],
  ];
  await far.join('g', { member: 'a', onCall: (i) => cases[i][0]() }).ready;
  for (const [i, [, wanted]] of cases.entries())
    await assert.rejects(near.call('g', i),
      { status: 502, type: 'handler-error', member: 'a', ...wanted });
  assert.equal((await near.callAll('g', 0)).results[0].error.code, 'E42');
  assert.deepEqual(far.states, [true]);
});

test('a handler learns that nobody waits any more', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  const aborted = [];
  await near.join('g', {
    async onCall(data, { signal, progress }) {
      progress('enough');
      await once(signal, 'abort');
      aborted.push(data);
    },
  }).ready;
  const stop = new AbortController();
  const timeoutMs = 300_000;
  await assert.rejects(far.call('g', 1, {
    timeoutMs, signal: stop.signal, onProgress: (x) => stop.abort(new Error(x)),
  }), { message: 'enough' });
  await becomes(() => aborted, [1]);
  await assert.rejects(far.call('g', 2, { timeoutMs, onProgress: proxy.cut }),
    { type: 'outcome-unknown' });
  await becomes(() => aborted, [1, 2]);
});

test('a call that expires on its way is not started', limit, async (t) => {
  const { proxy, near, far } = await setUp(t);
  const started = [];
  const began = Date.now();
  await far.join('g', { leaseMs: 60_000, onCall: (x) => started.push(x) }).ready;
  // It knows the node's clock only as well as the greeting was quick.
  const doubtMs = Date.now() - began;
  proxy.freeze();
  await assert.rejects(near.call('g', 1, { timeoutMs: 100 }), { status: 504 });
  setTimeout(proxy.mend, doubtMs);
  await near.call('g', 2, { timeoutMs: 60_000 });
  assert.deepEqual(started, [2]);
});

test('slips get a clear error, and the connection stays', limit, async (t) => {
  const { near } = await setUp(t);
  await assert.rejects(near.subscribe('demo/nope', () => {}).ready,
    { name: 'EventdError', type: 'not_found', message: /demo\/nope/ });
  await assert.rejects(near.join('g', { leasMs: 1 }).ready, /leasMs/);
  await assert.rejects(near.publish('demo/jobs', {}), /type/);
  await assert.rejects(near.call('g', 1, { timeoutMs: '5' }), /timeoutMs/);
  assert.throws(() => near.subscribe('demo/jobs', {}), /function/);
  assert.throws(() => near.subscribe('c', () => {}, { credit: 0 }), /credit/);
  assert.throws(() => startClient(t, []), /empty/);
  assert.throws(() => startClient(t, 'no url'), /not an http/);
  assert.deepEqual(near.states, [true]);
});

test('requests wait for a connection, within bounds', limit, async (t) => {
  const { node, proxy, far } = await setUp(t);
  proxy.cut();
  await assert.rejects(far.publish('demo/jobs', job(), { timeoutMs: 20 }),
    { type: 'unreachable' });
  const waiting = Promise.allSettled(
    Array.from({ length: 4096 }, () => far.publish('demo/jobs', job())));
  await assert.rejects(far.call('g'), { type: 'overloaded' });
  await far.close();
  assert.ok((await waiting).every((x) => x.reason.type === 'closed'));
  const both = startClient(t, [proxy.url, node.url]);
  assert.equal((await both.publish('demo/jobs', job())).offset, 0);
  assert.deepEqual(both.states, [false, true]);
});

test('close() waits for no handler and no network', limit, async (t) => {
  const { proxy, far } = await setUp(t);
  let signal;
  const onCall = (_, call) => new Promise(() => { signal = call.signal; });
  await far.join('g', { onCall }).ready;
  const open = assert.rejects(far.call('g'), { type: 'closed' });
  await becomes(() => signal?.aborted, false);
  proxy.freeze();
  await Promise.all(
    [far.close(), far.close(), startClient(t, proxy.url).close(), open]);
  assert.ok(signal.aborted);
  assert.throws(() => far.join('g'), { type: 'closed' });
  proxy.cut();
});
