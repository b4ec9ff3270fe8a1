// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A member asks for no new work, finishes what it has, and leaves.

import { has, pluck, range, until } from '../support/inbox.mjs';
import {
  Poller, finished, forKindsIn, gone, nobody, prepare, retries,
} from './member_kinds.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('drain');
const forKinds = forKindsIn(it);

const drain = (at, id, wait = 0) => at.http('POST', `groups/g/members/${id}/drain?wait=${wait}`);
const [left, stays] = [true, false].map((x) => ({ status: 200, body: { left: x } }));
const untilDraining = (at, id) => until(() => at.members(),
  { members: (all) => all.some((x) => x.id === id && x.draining) });

forKinds('a member finishes its event and its call, and then has left', async (at, jobs, join, kind) => {
  await prepare(at, {}, retries(0));
  const a = await join('a', { will: { channel: 'out', event: { type: 'lost' } } });
  const watch = await at.watch();
  await at.publish(events(1));
  const result = at.call('call');
  const [job, call] = [await jobs.next('event'), await jobs.next('call')];
  await a.drain();
  has(await watch.next('presence'), { change: 'update', id: 'a', draining: true, revision: 2 });
  await at.publish(events(3, 1));
  const waited = drain(at, 'a', 50);
  await call.end(200, ['done']);
  has(await result, { status: 200, body: ['done'] });
  has(await drain(at, 'a', 0.25), stays);
  has(await at.members(), { revision: 2, members: [{ draining: true }] });
  await job.end();
  has(await waited, left);
  has(await watch.next('presence'), { change: 'leave', reason: 'left', revision: 3 });
  if (kind !== 'endpoint')
    has(await jobs.next('left'), { reason: 'left' });
  await join('b');
  (await jobs.take(3, { op: 'event', member: 'b' })).forEach((x) => x.end());
  await finished(at);
  has(pluck(jobs.all({ op: 'event', member: 'a' }), 'id'), [0]);
  await at.holds('out', []);
});

forKinds('a member with nothing to do leaves at once, and may come back', async (at, jobs, join) => {
  await (await join('a')).drain();
  await until(() => at.members(), { members: [] });
  await join('a');
  has(await at.members(), { members: [{ draining: undefined }] });
  has(await drain(at, 'a', 50), left);
});

forKinds('no new call reaches a member that drains', async (at, jobs, join) => {
  await join('a');
  await at.operate();
  await jobs.next('call');
  has(await drain(at, 'a'), stays);
  has([await at.call('members/a/call'), await at.call('call'), await at.call('call-all')],
    [nobody, nobody, { status: 503, body: { type: /no-members/ } }]);
  jobs.each({ op: 'call', member: 'b' }, (x) => x.end());
  await join('b');
  for (const path of ['call', 'call'])
    has(await at.call(path), { status: 200, headers: { 'eventd-member': 'b' } });
  has(await at.call('call-all?keep=1'), { status: 200, body: { results: [{ member: 'b' }] } });
  await jobs.none({ member: 'a' });
});

forKinds('a call that waited for it by name is served, and others go elsewhere', async (at, jobs, join) => {
  await join('a', { calls: 1 });
  await at.operate();
  const first = await jobs.next('call');
  const [named, any] = [await at.operate('members/a/call'), await at.operate()];
  await join('b', { calls: 1 });
  const other = await jobs.next({ op: 'call', member: 'b' });
  const later = await at.operate();
  has(await drain(at, 'a'), stays);
  await first.end();
  await (await jobs.next({ op: 'call', member: 'a' })).end();
  has(await drain(at, 'a', 50), left);
  await other.end();
  await (await jobs.next({ op: 'call', member: 'b' })).end();
  await until(() => Promise.all([named, any, later].map((x) => at.get(x))),
    ['a', 'b', 'b'].map((member) => ({ state: 'succeeded', member })));
});

forKinds('an event that fails during a drain is retried by another member', async (at, jobs, join) => {
  await prepare(at, {}, retries(1));
  await join('a');
  await at.publish(events(2));
  const [failing, held] = await jobs.take(2, 'event');
  await drain(at, 'a');
  await failing.end(500);
  await jobs.none('event');
  await join('b');
  has(await jobs.next('event'), { member: 'b', id: failing.id });
  await held.end();
  has(await drain(at, 'a', 50), left);
});

forKinds('a job that runs out of time does not hold up a drain', async (at, jobs, join) => {
  await prepare(at, {}, retries(5, { timeout: 'PT2S' }));
  await join('a');
  await at.publish(events(1));
  await jobs.next('event');
  await at.operate('call', 'respond-async, wait=2');
  has(await drain(at, 'a', 50), left);
});

forKinds('a holder keeps its role until it has finished, so that work never overlaps', async (at, jobs, join) => {
  await prepare(at, { mode: 'exclusive' }, retries(0));
  const a = await join('a', { credit: 3 });
  await join('b', { credit: 1 });
  await at.publish(events(10));
  const held = await jobs.take(3, { op: 'event', member: 'a', fence: 1 });
  await a.drain();
  await untilDraining(at, 'a');
  const result = at.call('holder/call');
  await Promise.all(held.slice(1).map((x) => x.end()));
  await jobs.none();
  has(await at.members(), { holder: 'a', fence: 1 });
  await held[0].end();
  jobs.each({ member: 'b' }, (x) => x.end());
  has(await jobs.take(7, 'event'), range(7, 3).map((id) => ({ id, member: 'b', fence: 2 })));
  has(await jobs.next('call'), { member: 'b', fence: 2 });
  has(await result, { status: 200 });
  await finished(at);
  await at.holds('out', []);
});

forKinds('a member that drains does not become the holder', async (at, jobs, join) => {
  await join('a');
  await join('b');
  await at.operate('members/b/call');
  await jobs.next('call');
  await drain(at, 'b');
  await drain(at, 'a', 50);
  has(await at.members(), { holder: undefined, members: [{ id: 'b' }] });
  has(await at.call('holder/call'), nobody);
  await join('c');
  has(await at.members(), { holder: 'c', fence: 2 });
});

forKinds('by-key: a key moves only when its open event is finished', async (at, jobs, join) => {
  await prepare(at, { mode: 'by-key' }, retries(0));
  await join('a', { credit: 2 });
  await at.publish(range(12).map((id) => event(id, { subject: `k${id % 4}` })));
  const held = await jobs.take(2, 'event');
  await drain(at, 'a');
  jobs.each({ op: 'event', member: 'b' }, (x) => x.end());
  await join('b');
  const ofKeys = (some) => ({ op: 'event', id: (id) => some.some((x) => x.id % 4 === id % 4) });
  await jobs.take(6, 'event');
  for (const [i, job] of held.entries()) {
    await jobs.none(ofKeys(held.slice(i)));
    await job.end();
    has(await jobs.take(2, 'event'), [4, 8].map((n) => ({ id: job.id + n, member: 'b' })));
  }
  for (const id of range(4))
    has(pluck(jobs.all(ofKeys([{ id }])), 'id'), [id, id + 4, id + 8]);
  has(await drain(at, 'a', 50), left);
});

for (const settings of [{ mode: 'shared' }, { mode: 'by-key' }, { mode: 'exclusive', ordering: 'ordered' }]) {
  forKinds(`${settings.mode}: members are replaced under load, and each event comes once`, async (at, jobs, join) => {
    await prepare(at, settings, retries(0));
    const count = settings.ordering ? 100 : 400;
    jobs.each('event', (x) => setTimeout(x.end, x.id % 3));
    await join('w0', { credit: 4 });
    await at.publish(range(count).map((id) => event(id, { subject: `k${id % 10}` })));
    for (const i of range(4)) {
      await jobs.take(count / 5, 'event');
      await join(`w${i + 1}`, { credit: 4 });
      has(await drain(at, `w${i}`, 50), left);
    }
    await jobs.take(count / 5, 'event');
    await finished(at);
    const order = { 'shared': (a, b) => a - b, 'by-key': (a, b) => a % 10 - b % 10 }[settings.mode] ?? (() => 0);
    has(pluck(jobs.all('event'), 'id').sort(order), range(count).sort(order));
    await at.holds('out', []);
  });
}

it('a member that is not there has left, and no group is made for it', async (at) => {
  has(await drain(at, 'a', 300), left);
  has(await at.object('groups/g'), { status: 404 });
  await at.put('present', { leaseMs: 600_000 });
  has([await drain(at, 'a', 300), await drain(at, 'present', 50)], [left, left]);
});

it('a session can drain only its own stream, and goes on afterwards', async (at) => {
  const session = await at.join('a');
  await session.begin({ op: 'watch', sid: 2, group: at.group });
  for (const message of [{ sid: 2 }, { sid: 3 }, {}]) {
    session.send({ op: 'drain', ...message });
    has(await session.next('error'), { status: (x) => x >= 400 && x < 500 });
  }
  session.send({ op: 'drain', sid: 1 });
  has(await session.next('left'), { sid: 1, reason: 'left' });
  has(await session.begin({ op: 'join', sid: 4, group: at.group }), { op: 'joined' });
});

it('a session that connects again with its lease still drains', async (at) => {
  const first = await at.join('a', { leaseMs: 60_000 });
  await at.operate();
  await first.next('call');
  await drain(at, 'a');
  const again = await at.join('a', { leaseMs: 60_000, lease: first.first.lease });
  has(await again.next('left'), { reason: 'left' });
});

it('a repeated PUT does not end a drain, but a new instance is a new member', async (at) => {
  const a = await Poller.join(at, 'a');
  await at.operate();
  await a.collect(1);
  const waited = a.drain({ wait: 50 });
  await untilDraining(at, 'a');
  for (const body of [undefined, a.settings, { ...a.settings, meta: { n: 1 } }])
    has(await at.put('a', body), { body: { lease: a.lease } });
  has(await at.members(), { members: [{ draining: true, meta: { n: 1 } }] });
  await Poller.join(at, 'a');
  has(await waited, left);
  has(await at.members(), { members: [{ draining: undefined }] });
});

it('a poller that drains still gets a lost answer, and a call by name', async (at) => {
  await prepare(at, {}, retries(0));
  const a = await Poller.join(at, 'a');
  await at.publish(events(1));
  await a.ask();
  await at.operate('members/a/call');
  await at.publish(events(1, 1));
  has(await a.drain(), stays);
  const items = await a.collect(2);
  await a.none();
  has(await a.send(items.map(({ call, delivery }) => call ? { op: 'answer', call } : { op: 'ack', delivery })),
    { body: { items: [{ op: 'acked' }, { op: 'acked' }] } });
  has(await a.ask(), gone('left'));
  has(await (await Poller.join(at, 'b')).collect(1), [{ offset: 1, attempt: 1 }]);
});

it('the last acks and the drain or leave can share one request', async (at) => {
  await prepare(at, {}, retries(0));
  for (const [id, op] of ['drain', 'leave'].entries()) {
    const a = await Poller.join(at, 'a');
    await at.publish([event(id)]);
    const [{ delivery }] = has(await a.collect(1), [{ offset: id }]);
    has(await a.send([{ op: 'ack', delivery, id }, { op }]),
      { status: 200, body: { items: [{ op: 'acked' }, { op: 'acked' }] } });
    has(await a.ask(), gone('left'));
  }
});

it('a member that drains must keep its lease, or it is lost', async (at) => {
  await at.createChannel();
  const a = await Poller.join(at, 'a', { leaseMs: 3_000, will: { channel: 'c', event: { type: 'lost' } } });
  const result = at.call('call');
  await a.collect(1);
  has(await drain(at, 'a', 50), left);
  has([await a.ask(), await result], [gone('lease-expired'), { body: { code: 'gone' } }]);
  await at.holds('c', [{ type: 'lost' }]);
});

it('a member that drains can still leave at once', async (at) => {
  const a = await Poller.join(at, 'a');
  const result = at.call('call');
  await a.collect(1);
  has(await a.drain(), stays);
  await a.leave();
  has([await result, await a.drain()], [{ body: { code: 'gone' } }, left]);
});
