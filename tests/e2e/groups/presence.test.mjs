// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Who is in a group: leases, watches, the holder, and last wills.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { has, pluck, range, until } from '../support/inbox.mjs';
import { onOneNode } from '../support/scene.mjs';

const it = onOneNode('presence');

const lasting = { leaseMs: 600_000 };
const will = { channel: 'c', event: { type: 'lost' } };
const watchPath = 'groups/g/members?watch=1';

it('the first member creates the group, and members stand in their order', async (at) => {
  assert.deepEqual(await at.members(), { revision: 0, members: [] });
  has(await at.object('groups/g'), { status: 404 });
  const { first } = await at.join(undefined, { meta: { zone: 'é"<' } });
  has(first, { member: /./, lease: /.{16}/, leaseMs: 6_000, revision: 1 });
  has((await at.put('-_.:@', {})).body,
    { lease: /.{16}/, expiresInMs: 6_000, revision: 2, holder: first.member, fence: 1 });
  const all = has(await at.members(), { revision: 2, members: [
    { id: first.member, meta: { zone: 'é"<' }, since: /^\d{4}-.*Z$/, leaseMs: 6_000 },
    { id: '-_.:@', meta: {}, url: undefined }] });
  assert.ok(!JSON.stringify(all).includes(first.lease));
  has(await at.object('groups/g'), { body: { kind: 'Group' } });
});

it('a watch shows each change once, and can be resumed in all ways', async (at) => {
  await at.put('a', lasting);
  const [session, source] = [await at.watch(), at.listen(watchPath)];
  const snapshot = { revision: 1, holder: 'a', fence: 1, members: [{ id: 'a' }] };
  has(session.first, { change: 'snapshot', ...snapshot });
  has(await source.next(), { op: 'snapshot', lastEventId: '1', ...snapshot });
  for (const body of [lasting, lasting, undefined, { ...lasting, meta: { n: 1 } }])
    has(await at.put('b', body), { status: 200 });
  await at.http('DELETE', 'groups/g/members/a');
  const changes = [
    { change: 'join', revision: 2, id: 'b', holder: 'a', fence: 1 },
    { change: 'update', revision: 3, id: 'b', meta: { n: 1 } },
    { change: 'leave', revision: 4, id: 'a', reason: 'left', holder: 'b', fence: 2 }];
  has(await session.take(3, 'presence'), changes);
  for (const x of [source, at.listen(`${watchPath}&since=1`),
    at.listen(`${watchPath}&since=0`, { 'last-event-id': '1' })]) {
    has(await x.take(3), changes.map(
      ({ change, ...rest }) => ({ op: change, lastEventId: String(rest.revision), ...rest })));
  }
  has((await at.watch({ since: 3 })).first, changes[2]);
  has((await at.watch({ since: 99 })).first, { change: 'snapshot', revision: 4 });
});

it('a watch may begin before the group exists, and ends when asked', async (at) => {
  const watch = await at.watch();
  has(watch.first, { change: 'snapshot', revision: 0, members: [] });
  await at.put('a', lasting);
  has(await watch.next('presence'), { change: 'join', id: 'a', revision: 1 });
  watch.send({ op: 'unsubscribe', sid: 1 });
  await watch.ask({ op: 'call', group: at.group });
  await at.put('b', lasting);
  await watch.none('presence');
});

it('a watch that is more than 1 024 changes behind gets a snapshot', async (at) => {
  await at.put('a', lasting);
  const client = await at.connect();
  for (const round of range(3)) {
    await Promise.all(range(175, 175 * round).map(async (sid) => {
      has(await client.begin({ op: 'join', sid, group: at.group, ...lasting }), { op: 'joined' });
      client.send({ op: 'leave', sid });
      await client.next({ sid, op: 'left' });
    }));
  }
  has((await at.watch({ since: 26 })).first, { change: 'snapshot', revision: 1_051 });
  has((await at.watch({ since: 27 })).first, { revision: 28 });
});

for (const [how, reason, act, isTold] of [
  ['says so', 'left', (x) => x.send({ op: 'leave', sid: 1 }), true],
  ['closes with 1000', 'left', (x) => x.socket.close(1000)],
  ['is removed over HTTP', 'left', (_, at) => at.http('DELETE', 'groups/g/members/a'), true],
  ['closes with 1001', 'disconnected', (x) => x.socket.close(1001)],
  ['loses its connection', 'disconnected', (x) => x.socket.terminate()],
  ['stands still', 'lease-expired', (x) => x.socket.pause(), true],
  ['meets another with its id', 'replaced', (_, at) => at.join('a'), true],
  ['meets an endpoint with its id', 'replaced', (_, at) => at.endpoint('a'), true],
]) {
  const isLost = /disconnected|expired/.test(reason);
  it(`a session that ${how} is "${reason}", with${isLost ? '' : 'out'} its will`, async (at) => {
    await at.createChannel();
    const member = await at.join('a', { will, leaseMs: /expired/.test(reason) ? 1_000 : 60_000 });
    await act(member, at);
    has((await at.watch({ since: 1 })).first, { change: 'leave', id: 'a', reason });
    member.socket.resume();
    if (isTold)
      has(await member.next('left'), { sid: 1, reason });
    (await at.join('last', { will })).socket.terminate();
    await at.holds('c', [...isLost ? ['a'] : [], 'last'].map(
      (subject) => ({ subject, type: 'lost', specversion: '1.0', id: /./, source: /groups\/g$/ })));
  });
}

it('an endpoint expires after its lease, and its will keeps its own fields', async (at) => {
  await at.createChannel();
  const event = { type: 'lost', id: 'mine', source: '/me', subject: 's', data: { n: 1 } };
  const began = Date.now();
  await at.put('a', { leaseMs: 1_000, will: { channel: 'c', event } });
  has((await at.watch({ since: 1 })).first, { reason: 'lease-expired' });
  assert.ok(Date.now() - began >= 1_000);
  await at.holds('c', [event]);
  has(await at.put('a'), { status: 404 });
});

it('a will for a missing channel does not hold up later ones', async (at) => {
  await at.createChannel();
  for (const channel of ['missing', 'c'])
    (await at.join(channel, { will: { ...will, channel } })).socket.terminate();
  await at.holds('c', [{ subject: 'c' }]);
});

it('pongs, beats and renewals keep a lease, even if one is late', async (at) => {
  const lease = { leaseMs: 6_000 };
  const beats = await at.connect('/v1/ws', [], { autoPong: false });
  await Promise.all([at.join('pongs', lease), at.put('renews', lease),
    beats.begin({ op: 'join', group: at.group, ...lease })]);
  // Together more than a lease. One is due after a third of it.
  for (const ms of [0, 2_500, ...Array(8).fill(500)]) {
    await sleep(ms);
    beats.send({ op: 'beat' });
    has(await at.put('renews'), { status: 200 });
  }
  has(await at.members(), { revision: 3 });
});

it('a session that comes back with its lease keeps its place and fence', async (at) => {
  const old = await at.join('a');
  await at.join('b');
  const again = await at.join('a', { lease: old.first.lease });
  has(await again.next({ sid: 1 }), { op: 'granted', fence: 1 });
  old.socket.terminate();
  await again.none('left');
  has(await at.members(), { revision: 2, members: [{ id: 'a' }, { id: 'b' }] });
});

it('a session that was replaced can neither renew its lease nor come back with it', async (at) => {
  const old = await at.join('a');
  has(await old.ask({ op: 'beat', sid: 1 }), { op: 'acked' });
  await at.join('a');
  has(await old.ask({ op: 'beat', sid: 1 }), { type: /fenced/ });
  has(await old.begin({ op: 'join', sid: 2, group: at.group, member: 'a', lease: old.first.lease }),
    { type: /fenced/, ended: true });
  has(await at.members(), { revision: 3 });
});

it('the oldest member that takes events is the holder, and fences grow', async (at) => {
  const role = (x) => x.next({ sid: 1 });
  const idle = await at.join('idle', { credit: 0 });
  has(await role(idle), { op: 'granted', fence: 1 });
  const [a, b] = [await at.join('a'), await at.join('b')];
  has(await Promise.all([idle, a, b].map(role)),
    [{ op: 'standby' }, { op: 'granted', fence: 2 }, { op: 'standby' }]);
  a.socket.terminate();
  has(await role(b), { op: 'granted', fence: 3 });
  b.socket.terminate();
  has(await role(idle), { op: 'granted', fence: 4 });
  idle.socket.terminate();
  await until(() => at.members(), { members: [], holder: undefined });
  has(await role(await at.join('idle')), { op: 'granted', fence: 5 });
});

it('deleting a group removes its members, and its fence never comes again', async (at) => {
  await at.put('a', lasting);
  const [member, watch] = [await at.join('b'), await at.watch()];
  has(await at.object('groups/g', 'DELETE'), { status: 200 });
  has(await member.next('left'), { reason: 'deleted' });
  has(await watch.next('presence'), { change: 'snapshot', members: [] });
  has(await at.put('a'), { status: 404 });
  has((await at.put('c', lasting)).body, { revision: 4, fence: 3, holder: 'c' });
  await watch.next({ revision: 4, holder: 'c' });
});

it('settings beyond their limits are refused by name', async (at) => {
  const sized = (n) => ({ x: 'x'.repeat(n - 8) });
  for (const bad of [{ leaseMs: 999 }, { leaseMs: 3_600_001 }, { credit: 1_025 }, { calls: -1 },
    { meta: [] }, { meta: sized(4_097) }, { url: 'no url' }, { leasems: 2_000 },
    { will: { ...will, channel: 'other/c' } }, { will: { ...will, event: {} } },
    { will: { ...will, event: { type: 'a', data: sized(4_096) } } }])
    has(await at.put('a', bad), { status: 400, body: { detail: RegExp(Object.keys(bad)[0]) } });
  for (const [id, body] of [['a%20b', {}], ['x'.repeat(129), {}], ['a', '{']])
    has(await at.put(id, body), { status: 400 });
  has(await at.http('GET', `${watchPath}&since=x`), { status: 400 });
  has(await at.put('x'.repeat(128), { leaseMs: 3_600_000, credit: 1_024, meta: sized(4_096) }),
    { body: { revision: 1 } });
});

it('the members of a group have 512 KiB together', async (at) => {
  const client = await at.connect();
  const meta = { x: 'x'.repeat(4_096 - 8 - 3) };
  const answers = await Promise.all(range(130, 100).map((sid) => client.begin(
    { op: 'join', sid, group: at.group, member: String(sid), meta, ...lasting })));
  has(pluck(answers, 'status').filter(Boolean), [429, 429]);
  has((await at.members()).members.length, 128);
});
