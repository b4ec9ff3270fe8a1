// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Calls that name a method, calls to the holder, and deadlines in milliseconds.

import assert from 'node:assert/strict';

import { has, until } from '../support/inbox.mjs';
import { Poller, forKindsIn, nobody } from './member_kinds.mjs';
import { onOneNode } from '../support/scene.mjs';

const it = onOneNode('methods and the holder');
const forKinds = forKindsIn(it);

// The path of each kind of call, and its fields in a session.
const ways = [['call', {}], ['members/a/call', { member: 'a' }],
  ['holder/call', { holder: true }], ['call-all', { all: true }]];
const callOver = (session, at, more) => session.ask(
  { op: 'call', group: at.group, timeoutMs: 60_000, ...more });

forKinds('every kind of call brings its method, or none', async (at, jobs, join) => {
  jobs.each('call', (x) => x.end());
  await join('a');
  const caller = await at.connect();
  for (const [path, fields] of ways) {
    for (const method of ['Get', 'a-_.:@/9', 'x'.repeat(128), undefined]) {
      has(await at.call(method ? `${path}?${new URLSearchParams({ method })}` : path, [1]), { status: 200 });
      has(await callOver(caller, at, { ...fields, method, data: [1] }), { status: 200 });
      const call = { method, data: [1], fence: fields.holder && 1 };
      has(await jobs.take(2, 'call'), [call, call]);
    }
  }
  await at.operate('call?method=a/b');
  has(await jobs.next('call'), { method: 'a/b' });
});

it('a wrong method or deadline is refused, and nobody is called', async (at) => {
  const [member, caller] = [await at.join('a'), await at.connect()];
  for (const [path, fields] of ways) {
    for (const [name, values] of Object.entries({
      method: ['', 'x'.repeat(129), 'a b', 'a\r\nEventd-Fence: 9', 'é', '"', 'a\0'],
      timeoutMs: [0, 300_001, -1, 1.5, 'soon', ''],
    })) {
      const refused = { status: 400, detail: new RegExp(name) };
      for (const value of values) {
        has({ value, ...await at.call(`${path}?${name}=${encodeURIComponent(value)}`) }, { body: refused });
        has({ value, ...await callOver(caller, at, { ...fields, [name]: value }) }, refused);
      }
    }
  }
  for (const fields of [{ method: 1 }, { holder: 'yes' }, { holder: true, member: 'a' },
    { holder: true, all: true }])
    has({ fields, ...await callOver(caller, at, fields) }, { status: 400 });
  await member.none('call');
});

it('a caller cannot set the headers of an endpoint', async (at) => {
  const member = (await at.endpoint('a')).each({}, (x) => x.reply(200, {}));
  await at.call('call', {}, { 'eventd-method': 'm', 'eventd-fence': '9' });
  has(await member.next(), { headers: { 'eventd-method': undefined, 'eventd-fence': undefined } });
});

forKinds('a kept call keeps its method, until one without replaces it', async (at, jobs, join) => {
  await at.call('call-all?keep=1&method=configure', [1]);
  has(await at.http('GET', 'groups/g/kept'), { body: [1], headers: { 'eventd-method': 'configure' } });
  jobs.each('call', (x) => x.end());
  await join('a');
  has(await jobs.next('call'), { method: 'configure', keptNumber: 1, data: [1] });
  await at.call('call-all?keep=1', [2]);
  has(await at.http('GET', 'groups/g/kept'), { body: [2], headers: { 'eventd-method': undefined } });
  await join('b');
  has(await jobs.next({ op: 'call', member: 'b' }), { method: undefined, keptNumber: 2 });
});

it('`timeoutMs` sets the deadline of every kind of call, and wins over Prefer', async (at) => {
  const member = await at.join('a');
  for (const [path] of ways) {
    const began = Date.now();
    has(await at.call(`${path}?timeoutMs=150`, {}, { prefer: 'wait=300' }),
      { status: path === 'call-all' ? 502 : 504 });
    assert.ok(Date.now() - began >= 140);
  }
  await at.operate('call?timeoutMs=300000&method=long');
  has(await member.next({ method: 'long' }), { timeoutMs: (x) => x > 200_000 && x <= 300_000 });
});

forKinds('only the holder gets a call to the holder, with its fence', async (at, jobs, join) => {
  jobs.each('call', (x) => x.end(200, [x.fence]));
  await join('watcher', { credit: 0 });
  await join('a');
  await join('b');
  const caller = await at.connect();
  for (const [member, fence] of [['a', 2], ['b', 3], ['watcher', 4]]) {
    for (let i = 0; i < 3; ++i)
      has(await at.call('holder/call'), { body: [fence], headers: { 'eventd-member': member } });
    has(await callOver(caller, at, { holder: true }), { op: 'result', member, data: [fence] });
    await at.http('DELETE', `groups/g/members/${member}`);
  }
});

forKinds('without a holder that takes calls, the caller learns it at once', async (at, jobs, join) => {
  const caller = await at.connect();
  const isRefused = async () => has(
    [await at.call('holder/call?timeoutMs=300000'), await callOver(caller, at, { holder: true })],
    [nobody, nobody.body]);
  await isRefused();
  await join('deaf', { calls: 0 });
  await join('standby');
  await isRefused();
  await jobs.none('call');
});

forKinds('a call that waits follows the role, and one that has begun does not', async (at, jobs, join) => {
  await join('a', { calls: 1 });
  await join('b');
  const begun = at.call('holder/call?method=begun');
  await jobs.next('call');
  const waiting = await at.operate('holder/call?method=waiting');
  has(await at.call('holder/call?method=late&timeoutMs=100'), { status: 504 });
  await jobs.none('call');
  await at.http('DELETE', 'groups/g/members/a');
  has(await begun, { status: 502, body: { code: 'gone', member: 'a' } });
  await has(await jobs.next('call'), { member: 'b', method: 'waiting', fence: 2 }).end();
  await until(() => at.get(waiting), { state: 'succeeded', member: 'b' });
  await jobs.none('call');
});

it('a call that a poller has not taken follows the role, even if the poller stays', async (at) => {
  const old = await Poller.join(at, 'old', { credit: 0 });
  await at.operate('holder/call');
  const next = await Poller.join(at, 'next');
  await old.none();
  has(await next.collect(1), [{ op: 'call', fence: 2 }]);
});

it('a call that waits ends if the last holder goes', async (at) => {
  const a = await Poller.join(at, 'a');
  const address = await at.operate('holder/call?timeoutMs=3000');
  await a.leave();
  await until(() => at.get(address), { status: (x) => x === 503 || x === 504 });
});

it('a member may be called "holder"', async (at) => {
  for (const id of ['a', 'holder'])
    (await at.join(id)).echoes();
  has([await at.call('holder/call'), await at.call('members/holder/call')],
    ['a', 'holder'].map((x) => ({ headers: { 'eventd-member': x } })));
});
