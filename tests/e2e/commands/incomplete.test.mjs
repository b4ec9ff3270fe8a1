// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A result that lacks events, or a condition that cannot be checked, never looks right.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { run } from './command_tools.mjs';
import { has, until } from '../support/inbox.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const it = onOneNode('incomplete results');

const tool = (s, program) => `${program} --server ${s.node.url} -n ${s.namespace}`;
const readers = (s) => [`${tool(s, 'eventctl')} read c`, `${tool(s, 'replay')} c`];
const withData = (...all) => all.map((data, i) => ({ ...event(i), data }));
const lineCount = (count) => (text) => text.split('\n').length === count + 1;

it('a range that has lost events exits with 6, but what is left is complete', async (s) => {
  await s.createChannel('c', { 'retention-events': 2 });
  for (const from of [0, 2])
    await s.publish(events(2, from));
  await until(() => s.get('channels/c/events'), { length: 2 });
  for (const reader of readers(s)) {
    for (const [flags, code] of [['--since 1h', 6], ['--since 1h --no-strict', 0], ['--strict', 0], ['--from earliest', 0]])
      has({ reader, flags, ...await run(reader, flags) }, { code, out: lineCount(2) });
  }
  const file = join(newFolder(s.t), 'position');
  has(await run(readers(s)[0], '--position-file', file), { code: 6, err: /--from earliest/ });
  assert.ok(!existsSync(file));
  for (const flags of ['--from earliest', '--from 2', '--last 1'])
    has({ flags, ...await run(readers(s)[0], flags, '--position-file', file) }, { code: 0 });
});

it('a filter fails on a bad value or a misspelt name, but not on a missing field', async (s) => {
  await s.createChannel();
  await s.publish(withData({ email: 'jo', n: 'x' }, { contact: 'jo', n: 2 }, { email: null }));
  for (const reader of readers(s)) {
    for (const [filter, code, count, err = /(?:)/] of [
      ["data.email = 'jo' OR data.contact = 'jo'", 0, 2],
      ['data.email=nobody', 0, 0],
      ['data.n=2', 0, 1],
      ["TYPEOF(data.n) = 'string'", 0, 1],
      ['data.n > 1', 6, 1, /offset 0/],
      ['data.email=jo OR data.contcat=jo', 6, 1, /none of the events has data.contcat/],
      ["time < '2100-01-01T00:00:00Z'", 6, 0, /none of the events has time/],
      ["tenant = 'a' OR data.email = 'jo'", 6, 0, /has no tenant/],
    ])
      has({ reader, filter, ...await run(reader, '--filter', [filter]) }, { code, out: lineCount(count), err });
  }
  has(await s.http('GET', 'channels/c/events?filter=data.emial%3Djo'),
    { headers: { 'eventd-filter-errors': '3', 'eventd-filter-absent': 'data.emial' } });
});

it('an erase takes one customer, and shows a misspelt name', async (s) => {
  await Promise.all(['c', 'other'].map((name) => s.createChannel(name)));
  await s.publish(withData(...['0042', '042', '42', 42].map((customer) => ({ customer }))));
  await s.publish(withData({ unrelated: 1 }), 'other');
  const erase = (filter) => run(tool(s, 'eventctl'), 'erase --all-channels --yes --filter', [filter]);
  has(await erase('data.custmer=0042'), { code: 6, out: /none of the events has data.custmer/ });
  has(await erase('data.customer = 0042'), { code: 4, err: /0042 begins with 0/ });
  has(await erase('data.customer=0042'), { code: 0 });
  has(await s.get('channels/c/events'), [{ id: '1' }, { id: '2' }, { id: '3' }]);
  // With spaces it is SQL, which casts "042" to 42.
  has(await erase('data.customer = 42'), { code: 6, out: /offset 1: data.customer is a text with a leading zero/ });
  has(await s.get('channels/c/events'), [{ id: '1' }]);
  await s.publish([{ ...event(5), data: { phone: '+4915112345678' } }]);
  has(await erase('data.phone IN (4915112345678)'), { code: 6, out: /data.phone is a text with/ });
});

it('a number beyond 64 bits hides no field, and is found exactly', async (s) => {
  await s.createChannel();
  for (const data of ['{"email":"jo","n":89490200001234567890}', '{"n":89490200001234567891,"x":"\\"99999999999999999999"}',
    '{"email":"jo","n":-9223372036854775809}', '{"n":1e999,"small":1e-999}'])
    has(await s.http('POST', `/${s.namespace}/c?type=t`, data, { 'content-type': 'application/json' }), { status: 202 });
  for (const [filter, count] of [['data.email=jo', 2], ['data.n=89490200001234567890', 1], ["TYPEOF(data.n) = 'number'", 4],
    ['data.n > 100', 3], [`data.x = '"99999999999999999999'`, 1]])
    has({ filter, ...await run(readers(s)[0], '--filter', [filter]) }, { code: 0, out: lineCount(count) });
});

it('a condition that cannot be checked refuses the publish', async (s) => {
  await s.createChannel();
  const { headers } = await s.http('GET', 'channels/c/events');
  const position = `${headers['eventd-epoch']}:0`;
  await s.publish(withData({ from: 'alice', amount: 'much' }));
  const own = { ...event(9), data: { account: 'alice', amount: 1 } };
  const socket = await s.connect();
  for (const [filter, status, detail] of [
    ["data.account = 'alice' OR data.from = 'alice'", 412, /offset 0/],
    ['data.amount > 0', 400, /fails at offset 0: .*TRY/],
    ['data.acount=alice', 400, /cannot judge.*has no data.acount/],
    ["eventdtime > '2020-01-01T00:00:00Z'", 400, /eventdtime.*leave it out/],
  ]) {
    has({ filter, ...await s.http('POST', `/${s.namespace}/c`, own, { 'content-type': 'application/cloudevents+json',
      'eventd-if-unchanged-from': position, 'eventd-conflict-filter': filter }) }, { status, body: { detail } });
    has(await socket.ask({ op: 'publish', channel: `${s.namespace}/c`, event: own, ifUnchangedFrom: position, conflictFilter: filter }),
      { status, detail });
  }
  // Neither a second event nor a forgotten subject turns the protection off.
  for (const filter of ["type = 'a' AND data.acount = 'alice'", "type LIKE 'a' AND data.acount = 'alice'", 'subject=alice']) {
    has({ filter, ...await s.http('POST', `/${s.namespace}/c`, [{ ...event(8), type: 'audit' }, own], { 'content-type': 'application/cloudevents-batch+json',
      'eventd-if-unchanged-from': position, 'eventd-conflict-filter': filter }) }, { status: 400, body: { detail: /cannot judge/ } });
  }
  // Nor does a filter that is too costly to try on the request.
  const large = { ...own, data: { account: 'alice', note: 'x'.repeat(300_000) } };
  const costly = (name) => s.http('POST', `/${s.namespace}/c`, large, { 'content-type': 'application/cloudevents+json',
    'eventd-if-unchanged-from': position, 'eventd-conflict-filter': `data LIKE '%fraud%' OR data LIKE '%frozen%' OR data.${name} = 'alice'` });
  has(await costly('acount'), { status: 400, body: { detail: /none of the events has data.acount/ } });
  has(await s.get('channels/c/events'), { length: 1 });
  has(await costly('account'), { status: 202 });
});

it('the help of each command has only its own examples', async () => {
  async function check(...path) {
    const { out } = await run('eventctl', ...path, '--help');
    const examples = out.match(/^ {2}(?![- ]).*eventctl .*/gm);
    if (path.length)
      assert.ok(examples?.some((x) => x.includes(path.join(' '))), `${path}: ${examples}`);
    if (path.length === 2 && path[0] !== 'create')
      assert.deepEqual(examples.filter((x) => !x.includes(path.join(' '))), []);
    const listed = out.split('\n\n').filter((x) => /^[A-Z].*:\n/.test(x) && !/^(Options|Arguments|Example)/.test(x)).join('\n');
    if (/Usage: .*(COMMAND|KIND)$/m.test(out) && path.length < 2) {
      for (const [, name] of listed.matchAll(/^ {2}([a-z][-a-z]*)(?:, \w+)* {2,}\S/gm))
        await check(...path, name);
    }
  }
  await check();
});
