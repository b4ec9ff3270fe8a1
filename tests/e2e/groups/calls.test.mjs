// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Calls to one member of a group, over HTTP and over sessions, and operations.

import assert from 'node:assert/strict';

import { has, pluck, range, until } from '../support/inbox.mjs';
import { onOneNode } from '../support/scene.mjs';

const it = onOneNode('calls');

const fenced = { status: 409, type: /fenced/ };
const failure = { code: 'E42', message: 'bad "rule"' };
const timedOut = { status: 504, type: /reply-timeout/ };

// Each returns a function that makes a call, and returns the result as a session gets it.
const callers = {
  session: async (at) => {
    const session = await at.connect();
    return (more) => session.ask({ op: 'call', group: at.group, timeoutMs: 60_000, ...more });
  },
  HTTP: (at) => async ({ member, data = '', timeoutMs = 60_000 } = {}) => {
    const { status, headers, body } = await at.call(member ? `members/${member}/call` : 'call',
      data, { prefer: `wait=${timeoutMs / 1_000}` });
    return status === 200
      ? { status, member: headers['eventd-member'], data: body || undefined }
      : has(body, { status });
  },
};

// Each joins as a member that answers with the `[status, data]` of `serve`.
const callees = {
  session: async (at, id, serve) => {
    const member = await at.join(id);
    member.each('call', (x) => member.answer(x, ...serve(x.data).reverse()));
  },
  endpoint: async (at, id, serve) => (await at.endpoint(id)).each({}, (x) => {
    const [status, data] = serve(x.text ? JSON.parse(x.text) : undefined);
    x.reply(status, data, data ? {} : { 'content-type': 'text/plain' });
  }),
};

function byBoth(claim, body) {
  for (const [kind, open] of Object.entries(callers))
    it(`${kind} caller: ${claim}`, async (at) => body(at, await open(at)));
}

for (const [kind, join] of Object.entries(callees)) {
  byBoth(`${kind}s answer in turns, or the one that is named`, async (at, call) => {
    const served = [];
    for (const id of ['a', 'b'])
      await join(at, id, (data) => served.push(id) && [200, { ...data, id }]);
    for (const [n, member] of [...Array(4), 'b', 'b', 'a'].entries()) {
      has(await call({ member, data: { n } }),
        { status: 200, member: served[n], data: { n, id: served[n] } });
    }
    has(served.join(''), /^(abab|baba)bba$/);
  });

  byBoth(`the error of the ${kind} comes back, and is not retried`, async (at, call) => {
    let count = 0;
    await join(at, 'a', (data) => ++count && data);
    for (const [data, error] of [[[500, failure], failure],
      [[404, 'no such method'], { code: '404', message: /no such method/ }]]) {
      has(await call({ data }),
        { status: 502, type: /handler-error/, member: 'a', memberStatus: data[0], ...error });
    }
    has(count, 2);
  });

  byBoth(`an empty answer of the ${kind} ends the call`, async (at, call) => {
    await join(at, 'a', (data) => [204, data]);
    has(await call(), { status: 200, data: undefined });
  });
}

byBoth('if nobody takes calls, the caller does not wait for its deadline', async (at, call) => {
  const refused = async (member) => has(await call({ member, timeoutMs: 300_000 }),
    { status: 503, type: /no-responders/ });
  await refused();
  await at.put('present', {});
  await at.join('deaf', { calls: 0 });
  await refused();
  await at.join('a');
  await Promise.all(['present', 'deaf', 'unknown'].map(refused));
});

byBoth('a late answer is refused, and does not disturb the next call', async (at, call) => {
  const member = await at.join('a');
  const began = Date.now();
  has(await call({ timeoutMs: 1_000 }), timedOut);
  assert.ok(Date.now() - began >= 990);
  const late = await member.next('call');
  has(await member.next('cancel'), { sid: 1, call: late.call });
  const result = call();
  const next = await member.next('call');
  member.answer(late, 'late');
  member.answer(next, 'right');
  has(await member.next('error'), fenced);
  has(await result, { data: 'right' });
});

byBoth('calls that expire while they wait are never carried out', async (at, call) => {
  const member = await at.join('a', { calls: 1 });
  const first = call({ data: [1] });
  const held = await member.next('call');
  has(await Promise.all(range(11).map(() => call({ timeoutMs: 1_000 }))), Array(11).fill(timedOut));
  const last = call({ data: [2] });
  member.echoes().answer(held);
  has([await first, await last], [{ status: 200 }, { data: [2] }]);
  has(pluck(member.all('call'), 'data'), [[1], [2]]);
});

byBoth('calls do not wait for each other, and answers are not mixed up', async (at, call) => {
  const member = await at.join('a');
  const results = Promise.all(range(30).map((n) => call({ data: [n] })));
  for (const x of (await member.take(30, 'call')).reverse())
    member.answer(x, x.data);
  has(pluck(await results, 'data').flat(), range(30));
});

byBoth('the call of a member that dies is gone, and another takes the next', async (at, call) => {
  const dying = await at.join('a');
  const result = call();
  await dying.next('call');
  const other = (await at.join('b')).echoes();
  dying.socket.terminate();
  has(await result, { status: 502, code: 'gone', member: 'a' });
  has(await call(), { status: 200, member: 'b' });
  has(other.all('call').length, 1);
});

it('a call is not repeated if an endpoint hangs up a used connection', async (at) => {
  const member = await at.endpoint('a');
  member.each({}, (x) => x.text === '1' ? x.reply(200, {}) : x.hangUp());
  has(await at.call('call', 1), { status: 200 });
  has(await at.call('call', 2), { status: 502, body: { code: 'gone' } });
  has(pluck(member.all(), 'text'), ['1', '2']);
});

it('an answer cannot be guessed, given by another member, or given twice', async (at) => {
  const [member, other] = [await at.join('a'), await at.join('b')];
  const result = at.call('members/a/call');
  const call = has(await member.next('call'), { call: /^[0-9a-f]{32,}$/ });
  other.answer(call, 'foreign');
  other.progress(call, 'foreign');
  has(await other.take(2, 'error'), [fenced, fenced]);
  member.answer({ ...call, call: '0'.repeat(32) }, 'guessed');
  member.answer(call, 'first');
  member.answer(call, 'second');
  has(await member.take(2, 'error'), [fenced, fenced]);
  has(await result, { body: 'first' });
});

it('a session serves two groups and calls them itself, with one run each', async (at) => {
  const groups = [at.group, `${at.group}.other`];
  const both = await at.connect();
  both.each('call', (x) => both.answer(x, groups[x.sid]));
  for (const [sid, group] of groups.entries())
    await both.begin({ op: 'join', sid, group, member: 'a' });
  for (const group of groups)
    has(await both.ask({ op: 'call', group }), { op: 'result', data: group });
  await both.take(2, 'call');
  await both.none('call');
});

it('a session whose membership has ended does not hang when it leaves', async (at) => {
  const member = await at.join('a');
  await at.http('DELETE', 'groups/g/members/a');
  await member.next('left');
  member.send({ op: 'leave', sid: 1 });
  has(await member.next('error'), { sid: 1, status: 404 });
  member.socket.close(1000);
  has(await member.next('closed'), { code: 1000 });
});

it('every call has a deadline, which the member learns', async (at) => {
  const member = (await at.join('a')).echoes();
  for (const [prefer, ms] of [['', 5_000], ['wait=300', 300_000], ['respond-async', 60_000]]) {
    const began = Date.now();
    await at.call('call', {}, { prefer });
    has(await member.next('call'), {
      timeoutMs: (x) => x <= ms && x >= ms - (Date.now() - began) - 500,
      deadline: (x) => x >= began + ms - 500 && x <= Date.now() + ms + 500,
    });
  }
  for (const prefer of ['wait=0', 'wait=301', 'wait=soon'])
    has(await at.call('call', {}, { prefer }), { status: 400 });
});

it('a session has 1 024 open calls, each with its own id', async (at) => {
  await at.join('a', { calls: 1 });
  const caller = await at.connect();
  for (const id of [...range(1_025), 0])
    caller.send({ op: 'call', id, group: at.group, timeoutMs: 300_000 });
  has(await caller.take(2, 'error'), [{ id: 1_024, status: 429 }, { id: 0, status: 409 }]);
});

it('a body can be anything', async (at) => {
  const session = (await at.join('session')).echoes();
  (await at.endpoint('endpoint')).each({},
    (x) => x.reply(200, x.bytes, { 'content-type': x.headers['content-type'] }));
  for (const [contentType, bytes, seen] of [
    ['text/plain', Buffer.from('{é'), { data: '{é' }],
    ['image/png', Buffer.from([0xff, 0, 1]), { data: undefined, dataBase64: '/wAB' }],
  ]) {
    const headers = { 'content-type': contentType };
    has(await at.call('members/endpoint/call', bytes, headers), { headers, bytes: [...bytes] });
    await at.call('members/session/call', bytes, headers);
    has(await session.next('call'), { contentType, ...seen });
  }
});

it('a caller that cancels or leaves stops its calls, running or waiting', async (at) => {
  const member = await at.join('a', { calls: 1 });
  const caller = await at.connect();
  for (const id of range(3))
    caller.send({ op: 'call', id, group: at.group, data: id, timeoutMs: 300_000 });
  const first = has(await member.next('call'), { data: 0 });
  for (const id of [1, 0])
    caller.send({ op: 'cancel', id });
  has(await member.next('cancel'), { call: first.call });
  const last = has(await member.next('call'), { data: 2 });
  await caller.none({ id: Number.isInteger });
  caller.socket.terminate();
  has(await member.next('cancel'), { call: last.call });
});

it('an endpoint reports progress until its HTTP caller leaves', async (at) => {
  const member = await at.endpoint('a');
  const caller = new AbortController();
  const result = assert.rejects(at.call('call', {}, { prefer: 'wait=300' }, caller.signal));
  const call = has(await member.next(),
    { headers: { 'eventd-timeout-ms': (x) => x > 200_000 && x <= 300_000 } });
  const report = (n) => at.call(`calls/${call.headers['eventd-call']}/progress`, '1'.repeat(n));
  has([await report(4_096), await report(4_097)], [{ status: 200 }, { status: 413 }]);
  caller.abort();
  await result;
  await until(call.isClosed);
  has(await report(1), { status: 409 });
});

it('the caller sees each report of progress, and then the result', async (at) => {
  const [member, caller] = [await at.join('a'), await at.connect()];
  caller.send({ op: 'call', id: 1, group: at.group, timeoutMs: 60_000 });
  const call = await member.next('call');
  range(5).forEach((n) => member.progress(call, n));
  member.answer(call, 'done');
  has(await caller.take(6, { id: 1 }), [
    ...range(5).map((data) => ({ op: 'progress', member: 'a', data })), { data: 'done' }]);
});

it('progress extends the deadline, but only to ten waits', async (at) => {
  const [member, call] = [await at.join('a'), await callers.session(at)];
  const timer = setInterval(() => member.all('call').slice(-1).map((x) => member.progress(x)), 40);
  at.t.after(() => clearInterval(timer));
  // On a busy machine a report may come too late, so this tries again.
  await until(async () => {
    const began = Date.now();
    has(await call({ timeoutMs: 200 }), timedOut);
    return Date.now() - began;
  }, (ms) => ms >= 1_990 && ms < 4_000);
});

it('an operation can be followed through all its states', async (at) => {
  const member = await at.join('a', { calls: 1 });
  await at.operate();
  const address = await at.operate();
  const watch = at.listen(`${address}?watch=1`);
  has(await watch.next(), { state: 'pending', progress: [] });
  member.answer(await member.next('call'));
  has(await watch.next(), { state: 'running' });
  const call = await member.next('call');
  range(40).forEach((n) => member.progress(call, n));
  const progress = range(32, 8).map((data) => ({ member: 'a', data }));
  await watch.next({ state: 'running', progress });
  member.answer(call, { load: 0.3 });
  const end = { state: 'succeeded', member: 'a', status: 200, data: { load: 0.3 }, progress };
  await watch.next(end);
  await watch.next('error'); // The stream has ended.
  await at.http('DELETE', address);
  has(await at.get(address), end);
  has(await at.http('GET', `${address}0`), { status: 404 });
  has(await at.http('GET', address.replace(at.namespace, 'other')), { status: 404 });
});

it('an operation can fail, be cancelled, or run out of time', async (at) => {
  has(await at.call('call', {}, { prefer: 'respond-async' }), { status: 503 });
  const member = await at.join('a');
  const [failed, cancelled] = [await at.operate(), await at.operate()];
  const [first, second] = await member.take(2, 'call');
  member.answer(first, failure, 500);
  await at.http('DELETE', cancelled);
  has(await member.next('cancel'), { call: second.call });
  const late = await at.operate('call', 'respond-async, wait=1');
  await until(() => Promise.all([failed, cancelled, late].map((x) => at.get(x))), [
    { state: 'failed', status: 502, data: failure }, { state: 'cancelled' },
    { state: 'timeout', status: 504, data: timedOut }]);
});

it('JSON arrives the same however it was saved, and broken JSON not at all', async (at) => {
  await callees.session(at, 'a', (data) => [200, data]);
  const call = (body) => at.call('call', body, { 'content-type': 'application/json' });
  for (const encoding of ['utf8', 'utf16le'])
    has(await call(Buffer.from('\ufeff{"a":"ü"}\r\n', encoding)), { body: { a: 'ü' } });
  has(await call('{"a":'), { status: 400, body: { detail: /line 1, column 6/ } });
});
