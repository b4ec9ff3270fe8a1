// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Members that poll: what they get, and what happens if an answer is lost.

import assert from 'node:assert/strict';

import { Inbox, has, pluck, range, sorted, until } from '../support/inbox.mjs';
import {
  Poller, fenced, finished, kinds, nobody, out, prepare, retries,
} from './member_kinds.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('polling');
// Beside the busy cases, a request can take longer than their timeouts.
const onQuietNode = onOneNode('polling within a timeout');

const acked = { status: 200, body: { op: 'acked' } };
const offsets = (jobs) => sorted(pluck(jobs, 'offset'));
const acksOf = (jobs) => jobs.map(({ delivery }) => ({ op: 'ack', delivery }));
const noCursor = { after: undefined, lease: undefined };

/** A claim about the poller `a` in each mode. */
function always(claim, { spec, ...member }, body) {
  for (const mode of ['shared', 'by-key', 'exclusive']) {
    it(`${mode}: ${claim}`, async (at) => {
      await prepare(at, { mode }, spec);
      await body(at, await Poller.join(at, 'a', member), mode);
    });
  }
}

/** Returns the first answer that has items, and leaves the cursor where it was. */
const lose = async (poller, query) => (
  await until(() => poller.ask(query), { body: { items: (x) => x?.length > 0 } })).body;

always('a take that waits gets the next event, as a session would', {}, async (at, a, mode) => {
  const { answer } = await a.waiting();
  await at.publish([event(0, { data: { text: 'é"<\n' } })]);
  const { body } = has(await answer, { status: 200, body: {
    cursor: /./, revision: 1, holder: 'a', fence: 1, items: [{
      op: 'event', sid: undefined, delivery: /./, subscription: 'jobs', epoch: /^\d+$/, offset: 0,
      attempt: 1, fence: mode === 'exclusive' ? 1 : undefined,
      event: event(0, { data: { text: 'é"<\n' } }) }] } });
  has(await a.ack(body.items[0], { id: 1 }), acked);
  await finished(at);
});

always('credit limits what is open, and an ack makes room', { credit: 3 }, async (at, a) => {
  await at.publish(events(5));
  const held = await a.collect(3);
  await a.none();
  const { answer } = await a.waiting();
  await a.ack(held[0]);
  has(await answer, { body: { items: [{ op: 'event' }] } });
  await a.send(acksOf(held.slice(1)));
  has(offsets([...held, ...await a.collect(2)]), range(5));
});

always('a failed event is retried, and then becomes a dead letter',
  { spec: retries(2) }, async (at, a) => {
    await at.publish(events(1));
    for (const attempt of [1, 2, 3]) {
      const [job] = has(await a.collect(1), [{ attempt }]);
      has(await a.ack(job, { status: 500, message: 'no way' }), acked);
    }
    await at.holds('out', [event(0, { knativeerrordata: btoa('no way') })]);
    await a.none();
  });

always('the events of a member that leaves go to the next, as no attempt',
  { spec: retries(0) }, async (at, a, mode) => {
    await at.publish(events(5));
    const held = await a.collect(5);
    const b = await Poller.join(at, 'b');
    await a.leave();
    const again = has(await b.collect(5),
      Array(5).fill({ attempt: 1, fence: mode === 'exclusive' ? 2 : undefined }));
    has(await b.ack(held[0]), { body: fenced });
    await b.send(acksOf(again));
    await finished(at);
    await at.holds('out', []);
  });

always('with a cursor, a lost answer comes again at once, and no other',
  { spec: retries(0) }, async (at, a) => {
    await at.publish(events(1));
    const [first] = await a.collect(1);
    await at.publish(events(1, 1));
    const lost = await lose(a);
    has(await a.ask({ wait: 0 }), { body: { items: [{ offset: 1, attempt: 1 }] } });
    const [second] = has(await a.take({ wait: 0 }), [{ event: lost.items[0].event, attempt: 1 }]);
    await a.none();
    has(await a.send(acksOf([first, second])), { body: { items: [acked.body, acked.body] } });
    await finished(at);
    await at.holds('out', []);
  });

for (const [retry, spec] of [[0, retries(0, { timeout: 'PT2S' })],
  [1, retries(1, { timeout: 'PT2S' })], ['unset', { delivery: { timeout: 'PT2S' } }]]) {
  always(`without a cursor and with retry ${retry}, two lost answers lose no event`,
    { spec }, async (at, a) => {
      await at.publish(events(1));
      const began = Date.now();
      const [lost] = await a.collect(1, noCursor);
      await a.collect(1, noCursor);
      assert.ok(Date.now() - began >= 1_950);
      has(await a.ack(lost), { body: fenced });
      await until(async () => a.ack((await a.collect(1, noCursor))[0]), acked);
      await finished(at);
      await at.holds('out', []);
    });
}

it('an event that is known to have arrived uses up its attempts by timeouts', async (at) => {
  // Only the next poll shows that it has arrived. On a busy machine, that takes seconds.
  await prepare(at, {}, retries(1, { timeout: 'PT6S' }));
  const jobs = new Inbox();
  await kinds.poller(at, jobs, 'a');
  await at.publish(events(1));
  await at.holds('out', [event(0)]);
  has(pluck(jobs.all('event'), 'attempt'), [1, 2]);
});

onQuietNode('the timeout of an event starts when it is taken', async (at) => {
  await prepare(at, {}, retries(0, { timeout: 'PT2S' }));
  const [a, clock] = [await Poller.join(at, 'a'), await Poller.join(at, 'z', { credit: 0 })];
  await at.publish(events(1));
  await clock.none({ wait: 5 });
  has(await a.ack(has(await a.collect(1), [{ attempt: 1 }])[0]), acked);
  await finished(at);
  await at.holds('out', []);
});

onQuietNode('progress gives an event more time', async (at) => {
  await prepare(at, {}, retries(0, { timeout: 'PT3S' }));
  const a = await Poller.join(at, 'a');
  await at.publish(events(1));
  const [job] = await a.collect(1);
  for (const end = Date.now() + 4_000; Date.now() < end; await a.none())
    has(await a.send({ op: 'progress', call: job.delivery }), acked);
  has(await a.ack(job), acked);
});

it('a member that does not ask holds up no other', async (at) => {
  await prepare(at, {}, retries(0));
  await Poller.join(at, 'asleep');
  await at.publish(events(200));
  const jobs = new Inbox().each({ op: 'event' }, (x) => x.end());
  jobs.each('call', (x) => x.end());
  await kinds.poller(at, jobs, 'awake');
  has(offsets(await jobs.take(200, 'event')), range(200));
  for (let i = 0; i < 4; ++i)
    has(await at.call('call'), { status: 200, headers: { 'eventd-member': 'awake' } });
});

it('pollers, sessions and endpoints share one channel', async (at) => {
  await prepare(at);
  const jobs = new Inbox().each('event', (x) => x.end());
  for (const [kind, join] of Object.entries(kinds))
    await join(at, jobs, kind, { credit: 8 });
  await at.publish(events(300));
  const all = await jobs.take(300, 'event');
  await finished(at);
  has(sorted(pluck(jobs.all('event'), 'id')), range(300));
  has(new Set(pluck(all, 'member')).size, 3);
});

it('by-key: a key stays with its poller, and keeps its order', async (at) => {
  await prepare(at, { mode: 'by-key' });
  const jobs = new Inbox().each('event', (x) => x.end());
  await Promise.all(['a', 'b'].map((id) => kinds.poller(at, jobs, id)));
  await at.publish(range(200).map((id) => event(id, { subject: `k${id % 20}` })));
  const all = await jobs.take(200, 'event');
  for (const key of range(20)) {
    const own = all.filter((x) => x.id % 20 === key);
    has(own, range(10).map((i) => ({ id: key + 20 * i, member: own[0].member })));
  }
  has(new Set(pluck(all, 'member')).size, 2);
});

it('exclusive: a standby gets nothing, and its take returns when it takes over', async (at) => {
  await prepare(at, { mode: 'exclusive' });
  const [a, b] = [await Poller.join(at, 'a'), await Poller.join(at, 'b')];
  await at.publish(events(3));
  await b.none();
  has(offsets(await a.collect(3)), range(3));
  const { answer } = await b.waiting({ wait: 300 });
  await a.leave();
  has(await answer, { status: 200, body: { holder: 'b', fence: 2, revision: 3 } });
  has(await b.collect(3), range(3).map((offset) => ({ offset, fence: 2 })));
});

it('a take returns when its member gains or loses the role, also between takes', async (at) => {
  const a = await Poller.join(at, 'a', { credit: 0 });
  const { answer } = await a.waiting({ wait: 300 });
  const b = await Poller.join(at, 'b');
  a.cursor = has(await answer, { body: { items: [], holder: 'b', fence: 2 } }).body.cursor;
  await b.leave();
  // The first answer counts as lost.
  for (let i = 0; i < 2; ++i)
    has(await a.ask({ wait: 300 }), { body: { items: [], holder: 'a', fence: 3 } });
});

it('a take gives one item by default, at most `max`, and calls first', async (at) => {
  await prepare(at);
  const a = await Poller.join(at, 'a');
  await at.publish(events(10));
  has(await a.take({ max: undefined, wait: undefined }), [{ op: 'event' }]);
  await at.operate('members/a/call');
  has(await a.take({ max: 1 }), [{ op: 'call' }]);
  await until(() => a.ask({ max: 4 }), { body: { items: Array(4).fill({ op: 'event' }) } });
  has(await a.take({ max: 2 }), [{ offset: 1 }, { offset: 2 }]);
  has(offsets(await a.collect(7)), range(7, 3));
});

it('a backlog comes in full batches, without any setting', async (at) => {
  await prepare(at);
  const a = await Poller.join(at, 'a', { credit: 200 });
  await at.publish(events(1_000));
  const sizes = [];
  for (let count = 0; count < 1_000; count += sizes.at(-1)) {
    const items = await a.take();
    sizes.push(items.length);
    await a.send(acksOf(items));
  }
  has(Math.max(...sizes), 100);
});

it('a reply and a pause can be given with an ack', async (at) => {
  await prepare(at, {}, { ...retries(1), reply: out });
  const a = await Poller.join(at, 'a');
  await at.publish(events(1));
  const [job] = await a.collect(1);
  const began = Date.now();
  await a.ack(job, { status: 429, retryAfterMs: 1_000 });
  await a.ack((await a.collect(1))[0], { reply: event('reply') });
  assert.ok(Date.now() - began >= 950);
  await at.holds('out', [event('reply')]);
});

it('a foreign, invented or second ack is refused, alone or in a list', async (at) => {
  await prepare(at);
  const [a, b] = [await Poller.join(at, 'a'), await Poller.join(at, 'b', { credit: 0 })];
  await at.publish(events(3));
  const jobs = await a.collect(3);
  const [refused, error] = [{ status: 409, body: fenced }, { op: 'error', ...fenced, detail: /./ }];
  has([await b.ack(jobs[0]), await a.ack({ delivery: 'x' })], [refused, refused]);
  has([await a.ack(jobs[0]), await a.ack(jobs[0])], [acked, refused]);
  const list = [...acksOf([jobs[1], jobs[0], jobs[1]]), { op: 'beat' },
    { op: 'ack', sid: 7, id: 1, delivery: jobs[2].delivery }];
  has(await a.send(list),
    { status: 200, body: { items: [acked.body, error, error, acked.body, acked.body] } });
  has(await a.send(list), { status: 200, body: { items: [error, error, error, acked.body, error] } });
  await finished(at);
});

for (const [how, query] of [['with', {}], ['without', noCursor]]) {
  it(`${how} a cursor, a client that hangs up while it waits loses no event`, async (at) => {
    await prepare(at, {}, retries(0, { timeout: 'PT3S' }));
    const a = await Poller.join(at, 'a');
    await assert.rejects(a.ask(query, AbortSignal.timeout(250)));
    await at.publish(events(3));
    const jobs = await a.collect(3, query);
    has(offsets(jobs), range(3));
    await a.send(acksOf(jobs));
    await finished(at);
    await at.holds('out', []);
  });
}

it('16 takes may wait, and share the items; one more ends the oldest', async (at) => {
  await prepare(at);
  const [a, answers, stop] = [await Poller.join(at, 'a'), new Inbox(), new AbortController()];
  for (let i = 0; i < 17; ++i)
    a.ask({ ...noCursor, max: 1, wait: 300 }, stop.signal).then((x) => answers.add(x), () => {});
  has(await answers.next(), { status: 200, body: { items: [] } });
  await at.publish(events(5));
  has(offsets((await answers.take(5)).flatMap((x) => x.body.items)), range(5));
  stop.abort();
});

it('a poller answers calls, reports progress, and fails', async (at) => {
  const [a, caller] = [await Poller.join(at, 'a'), await at.connect()];
  caller.send({ op: 'call', id: 1, group: at.group, data: [1], timeoutMs: 60_000 });
  const [call] = has(await a.collect(1), [{ op: 'call', sid: undefined, data: [1],
    timeoutMs: (x) => x > 0 && x <= 60_000, deadline: (x) => x > Date.now() }]);
  await a.send([{ op: 'progress', call: call.call, data: 'half' },
    { op: 'answer', call: call.call, data: [2] }]);
  has(await caller.take(2, { id: 1 }), [{ data: 'half' }, { op: 'result', member: 'a', data: [2] }]);
  has(await a.answer(call, [3]), { body: fenced });
  const result = at.call('call', Buffer.from([0xff, 0, 1]), { 'content-type': 'image/png' });
  const [binary] = has(await a.collect(1), [{ contentType: 'image/png', dataBase64: '/wAB' }]);
  has(await a.answer(binary, { code: 'E42', message: 'no' }, 500), acked);
  has(await result, { status: 502, body: { code: 'E42', memberStatus: 500 } });
});

it('`calls` limits the open calls, and 0 takes none', async (at) => {
  await Poller.join(at, 'deaf', { calls: 0 });
  has(await at.call('call'), nobody);
  const a = await Poller.join(at, 'a', { calls: 1 });
  await Promise.all([at.operate(), at.operate()]);
  const [first] = has(await a.take(), [{ op: 'call' }]);
  await a.none();
  await a.answer(first);
  has(await a.take(), [{ op: 'call' }]);
});

it('a call in a lost answer comes again with a cursor, and times out without', async (at) => {
  const a = await Poller.join(at, 'a');
  const result = at.call('call', [1]);
  const [{ call }] = (await lose(a)).items;
  has(await a.take({ wait: 0 }), [{ call, data: [1] }]);
  await a.none();
  await a.answer({ call }, [2]);
  has(await result, { body: [2] });
  const b = await Poller.join(at, 'b');
  const late = at.call('members/b/call?timeoutMs=3000');
  const [lost] = await b.collect(1, noCursor);
  has(await b.collect(1, noCursor), [{ op: 'cancel', call: lost.call }]);
  has(await late, { status: 504 });
});

it('a cancel survives a lost answer, and a call that nobody took never comes', async (at) => {
  const a = await Poller.join(at, 'a');
  has(await at.call('call?timeoutMs=100'), { status: 504 });
  await at.http('DELETE', await at.operate());
  await a.none();
  const address = await at.operate();
  const [call] = await a.collect(1);
  await at.http('DELETE', address);
  await lose(a);
  has(await a.take({ wait: 0 }), [{ op: 'cancel', call: call.call, sid: undefined }]);
  await a.none();
  has(await a.answer(call), { body: fenced });
});

it('a call that was cancelled after its answer was lost does not come again', async (at) => {
  const a = await Poller.join(at, 'a');
  const address = await at.operate();
  await lose(a);
  await at.http('DELETE', address);
  has((await a.take({ wait: 0.25 })).filter((x) => x.op === 'call'), []);
});

it('a call that a member has taken ends with it, and others go to the next', async (at) => {
  const a = await Poller.join(at, 'a');
  const result = at.call('call');
  await a.collect(1);
  const address = await at.operate();
  const b = await Poller.join(at, 'b');
  await a.leave();
  has(await result, { status: 502, body: { code: 'gone', member: 'a' } });
  await b.answer((await b.collect(1))[0]);
  await until(() => at.get(address), { state: 'succeeded', member: 'b' });
  await b.none();
});

it('a poller gets the kept call when it joins, and again until it has applied it', async (at) => {
  await at.call('call-all?keep=1', [1]);
  const a = await Poller.join(at, 'a');
  const kept = [{ op: 'call', kept: true, keptNumber: 1, data: [1] }];
  await a.answer(has(await a.collect(1), kept)[0], { message: 'starting' }, 503);
  await until(() => at.members(), { members: [{ keptError: /^status 503/ }] });
  await a.answer(has(await a.collect(1), kept)[0]);
  await until(() => at.members(), { members: [{ keptNumber: 1, keptError: undefined }] });
  await a.none();
  const result = at.call('call-all?keep=1', [2]);
  await a.answer(has(await a.collect(1), [{ keptNumber: 2, kept: undefined }])[0], 'done');
  has(await result, { status: 200, body: { results: [{ member: 'a', reply: 'done' }] } });
});

it('a poller that was away gets the newest kept call last', async (at) => {
  const a = await Poller.join(at, 'a');
  for (const n of [1, 2])
    has(await at.call('call-all?keep=1&timeoutMs=100', [n]), { status: 502 });
  const jobs = new Inbox().each('call', (x) => a.answer(x));
  a.run((x) => jobs.add(x));
  await until(() => at.members(), { members: [{ keptNumber: 2 }] });
  has(jobs.all('call').at(-1), { data: [2] });
});
