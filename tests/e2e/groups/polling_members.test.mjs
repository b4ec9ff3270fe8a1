// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Members that poll: joining, leases, the end, and requests that are refused.

import assert from 'node:assert/strict';

import { has, range, until } from '../support/inbox.mjs';
import { Poller, fenced, gone, prepare, retries } from './member_kinds.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('members that poll');

const will = { channel: 'c', event: { type: 'lost' } };
const refused = (word) => ({ status: 400, body: { detail: new RegExp(word) } });

it('a poller is listed, and a repeated PUT changes its settings and keeps it', async (at) => {
  await prepare(at);
  const a = await Poller.join(at, 'a', { credit: 1 });
  has(a.joined, { lease: /.{16}/, expiresInMs: 600_000, revision: 1, holder: 'a', fence: 1 });
  await at.put('present', {});
  has(await at.members(), { members: [{ id: 'a', poll: true, url: undefined }, { poll: undefined }] });
  await at.publish(events(2));
  const [job] = await a.collect(1);
  for (const body of [a.settings, undefined])
    has(await at.put('a', body), { status: 200, body: { lease: a.lease, revision: 2 } });
  await a.none();
  has(await at.put('a', { ...a.settings, credit: 2, meta: { n: 1 } }),
    { body: { lease: a.lease, revision: 3, fence: 1 } });
  has(await a.collect(1), [{ offset: 1 }]);
  has(await a.ack(job), { status: 200 });
});

it('by default, a poller has 64 events and 64 calls open', async (at) => {
  await prepare(at, { 'max-in-flight': 100 });
  const [a, caller] = [await Poller.join(at, 'a', { instance: undefined }), await at.connect()];
  await at.publish(events(70));
  has(await a.collect(64), Array(64).fill({ op: 'event' }));
  for (const id of range(70))
    caller.send({ op: 'call', id, group: at.group, timeoutMs: 300_000 });
  has(await a.collect(64), Array(64).fill({ op: 'call' }));
  await a.none();
});

for (const [how, reason, act] of [
  ['sends DELETE', 'left', (a) => a.leave()],
  ['sends leave', 'left', (a) => a.send({ op: 'leave' })],
  ['meets another instance', 'replaced', (a) => Poller.join(a.at, 'a')],
  ['meets a session with its id', 'replaced', (a) => a.at.join('a')],
  ['meets an endpoint with its id', 'replaced', (a) => a.at.endpoint('a')],
  ['loses its group', 'deleted', (a) => a.at.object('groups/g', 'DELETE')],
]) {
  it(`a poller that ${how} learns "${reason}", and has no will`, async (at) => {
    await at.createChannel();
    const a = await Poller.join(at, 'a', { will });
    const { answer } = await a.waiting({ wait: 300 });
    await act(a);
    has(await answer, gone(reason));
    // Nothing remembers the members of a group that was deleted.
    const later = reason === 'deleted' ? { status: 404 } : gone(reason);
    has([await a.ask(), await a.send({ op: 'beat' })], [later, { status: reason === 'deleted' ? 404 : 409 }]);
    (await at.join('last', { will })).socket.terminate();
    await at.holds('c', [{ subject: 'last' }]);
  });
}

it('a replaced poller loses its jobs, and cannot touch its successor', async (at) => {
  await prepare(at, { mode: 'exclusive' }, retries(0));
  const old = await Poller.join(at, 'a');
  await at.publish(events(1));
  const [held] = await old.collect(1);
  const result = at.call('call');
  await old.collect(1);
  const next = await Poller.join(at, 'a');
  assert.notEqual(next.lease, old.lease);
  has(await result, { status: 502, body: { code: 'gone' } });
  const [again] = has(await next.collect(1), [{ offset: 0, attempt: 1, fence: 2 }]);
  has([await old.ack(held), await old.ack(again)], [{ body: fenced }, { body: fenced }]);
  await Promise.all([old.drain(), old.leave(), old.send({ op: 'leave' }), old.send({ op: 'drain' })]);
  has(await at.members(), { members: [{ id: 'a', draining: undefined }] });
  has(await next.ack(again), { status: 200 });
});

it('a silent poller expires, its will is published, and it can join again', async (at) => {
  await at.createChannel();
  const a = await Poller.join(at, 'a', { will, leaseMs: 1_000 });
  await at.holds('c', [{ type: 'lost', subject: 'a' }]);
  has([await a.ask(), await a.ask({ lease: undefined }), await a.send({ op: 'beat' })],
    [gone('lease-expired'), gone('lease-expired'), { body: fenced }]);
  has(await at.put('a'), { status: 404 });
  await (await Poller.join(at, 'a')).none();
  has(await a.ask(), { status: (x) => x === 404 || x === 409 });
});

it('a job that kills its pollers becomes a dead letter', async (at) => {
  await prepare(at, {}, retries(0));
  await at.publish(events(1));
  for (const id of ['a', 'b'])
    has(await (await Poller.join(at, id, { leaseMs: 3_000 })).collect(1), [{ offset: 0 }]);
  await at.holds('out', [event(0)]);
});

for (const [what, renew] of [
  ['short takes', (a) => a.none()],
  ['a take that is longer than the lease', (a) => a.none({ wait: 5 })],
  ['beats', (a) => a.send({ op: 'beat' })],
  ['acks that are refused', (a) => a.ack({ delivery: 'x' })],
  ['empty lists', (a) => a.send([])],
  ['PUTs without a body', (a) => a.at.put('a')],
]) {
  it(`the lease is kept by ${what}`, async (at) => {
    const [a, end] = [await Poller.join(at, 'a', { leaseMs: 3_000 }), Date.now() + 4_500];
    await until(async () => {
      await renew(a);
      return Date.now() > end;
    });
    has(await at.members(), { revision: 1 });
  });
}

// Each take lasts for about 4 s, and the lease for 6 s.
for (const [claim, wait, getsItem, endMs] of [
  ['a take of 2/3 of the lease renews it only on arrival', 4, false, 6_000],
  ['a longer take renews the lease at its end', 4.1, false, 10_100],
  ['a take that returns items renews the lease at its end', 4, true, 8_000],
]) {
  it(claim, async (at) => {
    const a = await Poller.join(at, 'a', { leaseMs: 6_000 });
    const [watch, clock] = [await at.watch(), await Poller.join(at, 'z', { calls: 0 })];
    const began = Date.now();
    const taken = a.take({ wait });
    if (getsItem)
      await clock.none({ wait: 2 }).then(() => at.operate());
    await taken;
    has(await watch.next({ change: 'leave' }), { id: 'a', reason: 'lease-expired' });
    has(Date.now() - began, (ms) => ms >= endMs - 50 && ms < endMs + 3_500);
  });
}

it('a long take no longer keeps the lease when its client has hung up', async (at) => {
  const a = await Poller.join(at, 'a', { leaseMs: 3_000 });
  const stop = new AbortController();
  const { answer } = await a.waiting({ wait: 300 }, stop.signal);
  stop.abort();
  await assert.rejects(answer);
  has((await at.watch({ since: 1 }).then((x) => x.first)), { reason: 'lease-expired' });
});

it('a take waits as long as it was told, also for a fraction of a second', async (at) => {
  const a = await Poller.join(at, 'a');
  for (const wait of [0, 0.5, 1]) {
    const began = Date.now();
    await a.none({ wait });
    has(Date.now() - began, (ms) => ms >= 1_000 * wait - 20 && ms < 10_000);
  }
});

it('a join with wrong fields is refused', async (at) => {
  for (const [fields, word] of [
    [{ url: 'http://127.0.0.1:1/' }, 'url'], [{ graceMs: 1_000 }, 'graceMs'],
    [{ poll: 'yes' }, 'poll'], [{ instance: 'x'.repeat(65) }, 'instance'],
    [{ instance: 1 }, 'instance'], [{ credit: 1_025 }, 'credit'],
  ])
    has(await at.put('a', { poll: true, ...fields }), refused(word));
  has(await (await at.connect()).begin({ op: 'join', group: at.group, poll: true }), { status: 400 });
  has(await at.members(), { members: [] });
  await Poller.join(at, '-_.:@', { instance: 'x'.repeat(64) }).then((x) => x.none());
});

it('a take or drain with wrong parameters is refused, and names them', async (at) => {
  const a = await Poller.join(at, 'a');
  const waits = ['-1', '300.5', '301', 'soon', '', 'nan', 'inf', '1s', '1,5', '1e99'];
  for (const [name, values] of Object.entries({
    max: ['0', '1025', '-1', '1.5', 'all', '', '9'.repeat(30)],
    wait: waits, after: ['x', '-1', ''], wiat: ['1'],
  })) {
    for (const value of values)
      has({ value, ...await a.ask({ wait: 0, [name]: value }) }, refused(name));
  }
  for (const wait of waits)
    has({ wait, ...await a.drain({ wait }) }, refused('wait'));
  has([await a.drain({ laese: 'x' }), await a.send([], { laese: 'x' }), await a.leave({ laese: 'x' })],
    Array(3).fill(refused('laese')));
  for (const action of ['take', 'ack', 'drain'])
    has(await at.http('GET', `groups/g/members/a/${action}`), { status: 405 });
  await a.none({ max: 1_024, wait: 0 });
  has(await at.members(), { revision: 1 });
});

it('only a member that polls can take, and only with its own lease', async (at) => {
  const take = (id, query = '') => at.http('POST', `groups/g/members/${id}/take?wait=0${query}`);
  has(await take('a'), { status: 404, body: { type: /not_found/ } });
  has(await at.object('groups/g'), { status: 404 });
  await Promise.all([at.join('session'), at.endpoint('endpoint'), at.put('present', {})]);
  for (const id of ['session', 'endpoint', 'present'])
    has(await take(id), { status: (x) => x >= 400 && x < 500, body: { detail: /poll/ } });
  const [a, b] = [await Poller.join(at, 'a'), await Poller.join(at, 'b')];
  has([await take('a'), await take('a', `&lease=${a.lease}`), await take('a', `&lease=${b.lease}`),
    await take('unknown'), await take('a%20b')],
  [200, 200, 409, 404, 400].map((status) => ({ status })));
});

it('one malformed message refuses the whole request, and nothing is done', async (at) => {
  await prepare(at);
  const a = await Poller.join(at, 'a');
  await at.publish(events(1));
  const [{ delivery }] = await a.collect(1);
  const good = { op: 'ack', delivery };
  for (const [message, word] of [
    [{}, 'op'], [{ op: 'ack' }, 'delivery'], [{ op: 'answer' }, 'call'],
    [{ ...good, status: 99 }, 'status'], [{ ...good, stauts: 500 }, 'stauts'],
    [{ ...good, reply: { id: 'x' } }, 'reply'], [{ op: 'nack', delivery }, 'op'],
    [{ op: 'publish', id: 1, channel: at.channel, event: event(9) }, 'op'],
    [{ op: 'call', id: 1, group: at.group }, 'op'], [{ op: 'join', sid: 1, group: at.group }, 'op'],
    [{ op: 'unsubscribe', sid: 1 }, 'op'], [7, '.'], [null, '.'], [[[good]], '.'],
  ])
    has([await a.send(message), await a.send([good, message])], [refused(word), refused(word)]);
  const text = JSON.stringify(good);
  for (const body of ['', '{', `[${text},`, `[${text},]`, `${text}${text}`, `[${text}] x`,
    '['.repeat(9_000), Buffer.from([0x7b, 0x22, 0xff, 0x22, 0x3a, 0x31, 0x7d])])
    has({ sent: body, ...await a.send(body) }, { status: 400 });
  has(await a.send(Array(2_049).fill(good)), { status: (x) => x === 400 || x === 413 });
  has(await a.send({ ...good, message: 'x'.repeat(1 << 20) }), { status: 413 });
  has(await a.send([]), { status: 200, body: { items: [] } });
  has(await a.send(Array(2_048).fill(good)),
    { body: { items: [{ op: 'acked' }, ...Array(2_047).fill(fenced)] } });
  await at.holds('c', [event(0)]);
});

it('a body is read however it was saved, and whatever curl calls it', async (at) => {
  const form = { 'content-type': 'application/x-www-form-urlencoded' };
  for (const encode of [
    (x) => `\r\n ${x}\r\n`, (x) => Buffer.from(`\ufeff${x}\n`),
    (x) => Buffer.from(`\ufeff${x}\r\n`, 'utf16le'), (x) => Buffer.from(`\ufeff${x}`, 'utf16le').swap16(),
  ]) {
    const saved = (x) => encode(JSON.stringify(x, undefined, 1));
    const a = await Poller.join(at, 'a');
    has(await at.http('PUT', 'groups/g/members/a', saved(a.settings), form), { body: { lease: a.lease } });
    for (const wrap of [(x) => x, (x) => [x]]) {
      const result = at.call('call');
      const [{ call }] = await a.collect(1);
      has(await a.send(saved(wrap({ op: 'answer', call, data: ['ü😀'] })), {}, form), { status: 200 });
      has(await result, { body: ['ü😀'] });
    }
  }
});

it('large events come in answers of a bounded size, and none is lost', async (at) => {
  await prepare(at);
  const a = await Poller.join(at, 'a');
  for (const id of range(24))
    await at.publish([event(id, { data: 'x'.repeat(900_000) })]);
  for (let count = 0; count < 24;) {
    const items = has(await a.take(), { length: (n) => n < 20 });
    count += items.length;
    await a.send(items.map(({ delivery }) => ({ op: 'ack', delivery })));
  }
  await a.none();
});
