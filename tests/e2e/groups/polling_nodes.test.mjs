// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Pollers and drains with rights, through a restart, and in a cluster.

import assert from 'node:assert/strict';
import test from 'node:test';

import { settled, startCluster } from '../support/cluster.mjs';
import { inTime, launch, soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { Poller, fenced, finished, gone, prepare, retries } from './member_kinds.mjs';
import { Scene, events } from '../support/scene.mjs';
import { briefly, onSecuredNode } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

const it = onSecuredNode('pollers with rights');
const rights = ['create groups/members g'];

for (const [cause, status, end] of [
  ['its account is deleted', 401, (admin) => admin.remove('ServiceAccount', 'u')],
  ['its binding is deleted', 403, (admin) => admin.remove('RoleBinding', 'u')],
  ['its token expires', 401],
]) {
  it(`a take that waits gets nothing once ${cause}, and the event is kept`, async (admin) => {
    await prepare(admin, {}, retries(0));
    const user = await admin.account('u', rights);
    const a = await Poller.join(user, 'a');
    const { answer } = await (end ? a.waiting({ wait: 300 }) : briefly(async (seconds) => {
      a.at = admin.as(await admin.tokenFor('u', seconds));
      return a.waiting({ wait: 300 });
    }));
    await end?.(admin);
    await until(() => a.send({ op: 'beat' }), { status });
    await admin.publish(events(1));
    has(await answer, { status, body: { items: undefined } });
    has([await a.ask(), await a.send({ op: 'leave' }), await a.drain()], Array(3).fill({ status }));
    a.at = await admin.account('other', rights);
    has(await a.collect(1), [{ offset: 0, attempt: 1 }]);
  });
}

it('a take that gets nothing also ends with its right', async (admin) => {
  const a = await Poller.join(await admin.account('u', rights), 'a');
  const { answer } = await a.waiting({ wait: 300 });
  await admin.remove('RoleBinding', 'u');
  has(await answer, { status: 403 });
}, soakOnly);

it('a poller may leave a will only where it may publish', async (admin) => {
  await admin.createChannel();
  const user = await admin.account('u', rights);
  const will = { channel: 'c', event: { type: 'lost' } };
  has(await user.put('a', { poll: true, will }), { status: 403 });
  await admin.grant('more', user.subject, ['create channels/events c']);
  await Poller.join(user, 'a', { will, leaseMs: 1_000 });
  await admin.holds('c', [{ type: 'lost' }]);
});

/** `a` has had offset 0 confirmed and holds offset 1. `d` drains, with an open call. */
async function startWork(at) {
  await prepare(at, { mode: 'exclusive' }, retries(0));
  const [a, d] = [await Poller.join(at, 'a'), await Poller.join(at, 'd')];
  await at.publish(events(2));
  const [done, held] = await a.collect(2);
  has(await a.ack(done, { id: 1 }), { status: 200 });
  await at.operate('members/d/call', 'respond-async, wait=300');
  await d.collect(1);
  has(await d.drain(), { body: { left: false } });
  return { a, d, held };
}

/** The group runs anew. The member goes on with its lease and its cursor. */
async function checkWork(at, { a, d, held }) {
  [a.at, d.at] = [at, at];
  const [again] = has(await a.collect(1), [{ offset: 1, fence: 1 }]);
  assert.notEqual(again.delivery, held.delivery);
  has(await a.ack(held), { status: 409, body: fenced });
  has(await a.ack(again, { id: 1 }), { status: 200 });
  has(await at.put('a', a.settings), { body: { lease: a.lease, holder: 'a', fence: 1 } });
  // Its call has ended with the old leader, so it has nothing left to do.
  await until(() => d.ask({ wait: 1 }), gone('left'));
  await at.publish(events(1, 2));
  await until(() => a.ask(), { body: { items: [{ offset: 2 }] } });
  has(await a.take({ wait: 0 }), [{ offset: 2 }]);
  await a.none();
  await at.holds('out', []);
}

/** Sends one take, without repeating it after 503. Returns its status. */
const takeOnce = (a) => fetch(a.at.url(a.path('/take', { wait: 300 })), { method: 'POST' })
  .then((x) => x.status, () => 'broken');

async function restart(t, signal) {
  const at = new Scene(t, await launch(t));
  const work = await startWork(at);
  const { answer } = await work.a.waiting({ wait: 300 });
  const outcome = answer.then((x) => x.status, () => 'broken');
  sendSignal(at.node.child, signal);
  has(await outcome, signal === 'SIGTERM' ? 503 : 'broken');
  has(await inTime(at.node.ended, 'the stop'), signal === 'SIGTERM' ? [0, null] : [null, signal]);
  await at.node.start();
  await checkWork(at, work);
}

/** Returns a scene for each node. The first leads the only shard. */
async function startScenes(t) {
  const { nodes } = await startCluster(t, ['--shards', '1', '--log-level', 'error']);
  return nodes.map((node) => new Scene(t, node));
}

async function useAllNodes(scenes) {
  const [leader, second, third] = scenes;
  await prepare(leader, {}, retries(0));
  const a = await Poller.join(second, 'a');
  await leader.publish(events(30));
  const seen = [];
  for (let i = 0; seen.length < 30; ++i) {
    // The answer of one node is lost, the next repeats it, and the third gets the acks.
    const through = (n) => Object.assign(a, { at: scenes[(i + n) % 3] });
    await through(0).ask({ max: 4 });
    const items = await through(1).take({ max: 4 });
    seen.push(...pluck(items, 'offset'));
    await through(2).send(items.map(({ delivery }, id) => ({ op: 'ack', delivery, id })));
  }
  has(sorted(seen), range(30));
  await finished(leader);

  a.at = second;
  const { answer } = await a.waiting();
  const result = third.call('holder/call?method=m', [1]);
  const [call] = has(await answer, { body: { items: [{ method: 'm', fence: 1, data: [1] }] } }).body.items;
  const drained = third.http('POST', 'groups/g/members/a/drain?wait=50');
  await until(() => leader.members(), { members: [{ poll: true, draining: true }] });
  await a.answer(call, [2]);
  has([await result, await drained, await a.ask()], [{ body: [2] }, { body: { left: true } }, gone('left')]);
}

/** The wait is longer than a lease, and than a node waits for the answer of another. */
async function waitLong(at) {
  const a = await Poller.join(at, 'a', { leaseMs: 4_000 });
  const b = await Poller.join(at, 'b', { leaseMs: 4_000 });
  const [began, stop] = [Date.now(), new AbortController()];
  const waited = a.none({ wait: 11 });
  const { answer } = await b.waiting({ wait: 300 }, stop.signal);
  stop.abort();
  await Promise.all([assert.rejects(answer), waited]);
  assert.ok(Date.now() - began >= 10_950);
  has((await at.watch({ since: 2 })).first, { id: 'b', reason: 'lease-expired' });
}

async function askAnyNode(t) {
  const scenes = await startScenes(t);
  await Promise.all([useAllNodes(scenes), waitLong(new Scene(t, scenes[1].node, 'long'))]);
}

async function failOver(t, signal) {
  const [leader, second, third] = await startScenes(t);
  const work = await startWork(second);
  const idle = await Poller.join(third, 'idle');
  await settled(leader.node);
  const outcome = takeOnce(idle);
  await idle.at.members();
  sendSignal(leader.node.child, signal);
  await checkWork(third, work);
  // A take that waited through the change has ended, or is served by the new leader.
  await idle.leave();
  has(await inTime(outcome, 'the take'), (x) => x === 503 || x === 404);
}

test('a poller keeps its place, and loses nothing,', { concurrency: 3 }, (t) => Promise.all([
  t.test('whichever node it asks', askAnyNode),
  ...['SIGKILL', 'SIGSTOP'].map(
    (signal) => t.test(`if the leader gets ${signal}`, (own) => failOver(own, signal))),
  ...['SIGTERM', 'SIGKILL'].map(
    (signal) => t.test(`if its only node gets ${signal}`, (own) => restart(own, signal))),
]));
