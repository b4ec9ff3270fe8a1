// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Calls to all members of a group, and the configuration that a group keeps.

import test from 'node:test';

import { launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, onOneNode } from '../support/scene.mjs';

const it = onOneNode('calls to all');

const error = { code: 'E_RULE', message: 'bad rule' };
const nobody = { status: 503, body: { type: /no-members/ } };

it('each member of that moment that takes calls gets a row', async (at) => {
  has(await at.call('call-all'), nobody);
  await at.join('deaf', { calls: 0 });
  has(await at.call('call-all'), nobody);
  (await at.join('a')).echoes();
  (await at.endpoint('b')).each({}, (x) => x.reply(422, error));
  const [slow, dying] = [await at.join('c'), await at.join('d')];
  dying.each('call', () => dying.socket.terminate());
  const result = at.call('call-all', { n: 1 });
  const held = await slow.next('call');
  const late = await at.join('late');
  slow.answer(held);
  has(await result, { status: 502, body: {
    outcome: 'failed', rosterRevision: 5, require: 'all',
    counts: { ok: 2, error: 1, timeout: 0, gone: 1 },
    results: [
      { member: 'a', status: 'ok', reply: { n: 1 } }, { member: 'b', status: 'error', error },
      { member: 'c', status: 'ok' }, { member: 'd', status: 'gone' }],
  } });
  has(late.all('call'), []);
});

it('a silent member runs out of time, and the other rows stay', async (at) => {
  (await at.join('a')).echoes();
  await at.join('b');
  // On a busy machine the first may be late too, so this tries again.
  const answer = await until(() => at.call('call-all', { n: 1 }, { prefer: 'wait=1' }),
    ({ body }) => body.counts?.timeout !== 2);
  has(answer, { status: 502, body: {
    outcome: 'failed', counts: { ok: 1, error: 0, timeout: 1, gone: 0 },
    results: [{ member: 'a', status: 'ok', reply: { n: 1 } },
      { member: 'b', status: 'timeout', ms: (x) => x >= 990 }],
  } });
});

it('the rule says how many rows must be ok, for every kind of caller', async (at) => {
  for (const i of range(4)) {
    const member = await at.join();
    member.each('call', (x) => member.answer(x, {}, i < x.data.ok ? 200 : 500));
  }
  const caller = await at.connect();
  for (const [rule, needed] of [['all', 4], ['quorum', 3], ['any', 1]]) {
    for (const [ok, status, outcome] of [[needed, 200, 'ok'], [needed - 1, 502, 'failed']]) {
      const [path, data] = [`call-all?require=${rule}`, { ok }];
      const rows = { outcome, require: rule, counts: { ok, error: 4 - ok } };
      has(await at.call(path, data), { status, body: rows });
      has(await caller.ask({ op: 'call', group: at.group, all: true, require: rule, data }),
        { op: 'result', status, data: rows });
      const { headers } = await at.call(path, data, { prefer: 'respond-async' });
      await until(() => at.get(headers.location), { status, data: rows });
    }
  }
  has(await at.call('call-all?require=most'), { status: 400 });
});

it('a reply that does not fit into 4 MiB is an error of its row', async (at) => {
  for (const id of range(5))
    (await at.endpoint(id)).each({}, (x) => x.reply(200, ['x'.repeat(900_000)]));
  const { body } = has(await at.call('call-all'), { body: { counts: { ok: 4, error: 1 } } });
  has(pluck(body.results, 'error').filter(Boolean), [{ code: 'too_large' }]);
});

it('members that join later get the newest kept call, until it is forgotten', async (at) => {
  has(await at.call('call-all?keep=1', [1]), nobody);
  has(await at.get('groups/g/kept'), [1]);
  const early = (await at.join('early')).echoes();
  has(await early.next('call'), { kept: true, data: [1] });
  has(await early.ask({ op: 'call', group: at.group, all: true, keep: true, data: [2] }),
    { status: 200 });
  await at.call('call-all', [3]);
  const late = await at.endpoint('late');
  has(await late.next(), { text: '[2]', headers: { 'eventd-kept': 'true' } }).reply(200);
  has(await at.http('DELETE', 'groups/g/kept'), { status: 200 });
  has(await at.http('GET', 'groups/g/kept'), { status: 404 });
  await (await at.join('last')).none('call');
  has(early.all('call').slice(1), [{ data: [2], kept: undefined }, { data: [3] }]);
});

it('a member gets the kept call again, until it has applied it', async (at) => {
  const member = await at.endpoint('a');
  const result = at.call('call-all?keep=1', [1]);
  (await member.next()).hangUp();
  has(await result, { status: 502 });
  await member.none();
  await at.put('a');
  has(await member.next(), { text: '[1]', headers: { 'eventd-kept': 'true' } }).reply(500, error);
  await until(() => at.members(), { keptNumber: 1, members: [{ keptError: /^status 500/ }] });
  has(await member.next(), { headers: { 'eventd-kept-number': '1' } }).reply(200);
  await until(() => at.members(), { members: [{ keptNumber: 1, keptError: undefined }] });
  await at.put('a');
  await member.none();
});

it('a kept call has at most 256 KiB, and ends with its group', async (at) => {
  const keep = (n) => at.call('call-all?keep=1', 'x'.repeat(n), { 'content-type': 'text/plain' });
  has([await keep(256 << 10), await keep((256 << 10) + 1)], [nobody, { status: 413 }]);
  has((await at.get('groups/g/kept')).length, 256 << 10);
  await at.object('groups/g', 'DELETE');
  await until(() => at.object('groups/g'), { status: 404 });
  await (await at.join('a')).none('call');
});

test('a node that stops refuses new calls, and lets the open ones finish', async (t) => {
  const node = await launch(t);
  const at = new Scene(t, node);
  const member = await at.join('a');
  const result = at.call('call-all');
  const call = await member.next('call');
  node.child.kill('SIGTERM');
  let refusal;
  while (!/shutting down/.test(refusal?.detail))
    refusal = await member.ask({ op: 'call', group: at.group, member: 'nobody' });
  member.answer(call);
  has(await result, { status: 200 });
});
