// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Data that is no CloudEvent yet: a plain body, NDJSON and CSV.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { run, runWith } from './command_tools.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, pluck, range } from '../support/inbox.mjs';
import { event, onOneNode } from '../support/scene.mjs';

const it = onOneNode('plain data');

const tool = (s, program) => `${program} --server ${s.node.url} -n ${s.namespace}`;
const publish = (s, input, ...line) => runWith({ input }, tool(s, 'eventctl'), 'publish c', ...line);
const post = (s, query, body, headers) => s.http('POST', `/${s.namespace}/c?${query}`, body, headers);
const stored = (s) => s.get('channels/c/events?limit=10000');

it('stores a plain body byte for byte, and once for each key', async (s) => {
  await s.createChannel();
  const body = '{"apples":  3.10, "n": 12345678901234567890}';
  const first = has(await post(s, 'type=order.placed&subject=a+b%2Bc', body, { 'ce-partitionkey': '7' }),
    { status: 202, body: { offset: 0, duplicate: false, id: /^[0-9a-f-]{36}$/ } });
  assert.equal(first.headers['eventd-id'], first.body.id);
  for (const [key, duplicate] of [['"k 1"', false], ['k 1', true]])
    has(await post(s, 'type=t', 'x', { 'idempotency-key': key, 'content-type': 'text/plain' }),
      { status: 202, body: { id: 'k 1', offset: 1, duplicate } });
  has(await stored(s), [
    { id: first.body.id, type: 'order.placed', source: `/${s.namespace}/c`, subject: 'a b+c', partitionkey: '7' },
    { id: 'k 1', data: 'x' }]);
  assert.ok(has(await run(tool(s, 'replay'), 'c'), { code: 0 }).out.includes(`"data":${body}}`));
});

it('refuses a plain body that is unclear, or comes from a foreign page', async (s) => {
  has(await post(s, 'type=t', {}), { status: 404, body: { detail: /eventctl create channel case\d+\/c/ } });
  await s.createChannel();
  for (const [query, headers, status, detail] of [
    ['', {}, 400, /add \?type=TYPE/],
    ['type=', {}, 400, /type is empty/],
    ['type=t&id=', {}, 400, /id is empty/],
    ['type=t&id=1', { 'idempotency-key': '2' }, 400, /second id/],
    ['type=t&subjcet=x', {}, 400, /unknown parameter subjcet/],
    ['type=t&subject=a%0Ab', {}, 400, /subject/],
    ['type=t&delay=5', {}, 400, /Eventd-Delay/],
    ['type=t', { origin: 'https://other.example', 'content-type': 'text/plain' }, 403, /web pages/],
    ['type=t', { origin: 'null', 'content-type': 'text/plain' }, 403, /web pages/],
  ])
    has({ query, ...await post(s, query, {}, headers) }, { status, body: { detail } });
  has(await post(s, 'type=other&id=other', event(1), { 'content-type': 'application/cloudevents+json' }),
    { status: 202, body: '' });
  has(await stored(s), [{ id: '1', type: 'a' }]);
});

it('warns of a body that only looks like JSON', async (s) => {
  await s.createChannel();
  for (const [body, type, warning] of [['{a:1}', 'json', /not valid JSON/], ['{}', 'x-www-form-urlencoded', /--json/],
    ['{}', 'json', undefined]])
    has(await post(s, 'type=t', body, { 'content-type': `application/${type}` }), { status: 202, body: { warning } });
});

it('makes events of plain lines, and leaves CloudEvents as they are', async (s) => {
  await s.createChannel();
  const lines = `{"order":{"id":12345678901234567890},"who":"ann"}\r\n\r\n${JSON.stringify(event(1))}\r\n`;
  has(await publish(s, lines, '--ndjson -'), { code: 4, err: /line 1: .*give --type/ });
  has(await publish(s, lines, '--ndjson - --type t --id-field order.id --subject-field who',
    '--extension tenant=a --extension-field partitionkey=who'), { code: 0, out: '0\n1\n' });
  has(await stored(s), [
    { id: '12345678901234567890', source: '/eventctl/t', subject: 'ann', tenant: 'a', partitionkey: 'ann' },
    { id: '1', type: 'a', tenant: undefined }]);
});

it('stores nothing twice when an import is repeated after the dedup window', async (s) => {
  await s.createChannel('c', { 'dedup-window': '0s' });
  const csv = (n) => `\ufeffNo;Sum\r\n${range(n).map((i) => `o'${i};1,50\r\n`).join('')};\r\n`;
  const line = '--csv - --type t --id-field No';
  has(await publish(s, csv(600), line), { code: 0, err: 'note: the columns are No, Sum\nnote: skipped 1 row(s) without any value\n' });
  has(await publish(s, `${csv(601)}o'600;1,50`, line), { code: 0, out: '600\n', err: /value\n601 stored before/ });
  has(await publish(s, "No;Sum\no'7;2", line), { code: 0, out: '', err: /1 record\(s\) differ .* line 2/ });
  const all = has(await stored(s), { length: 601, 0: { data: { No: "o'0", Sum: '1,50' } } });
  assert.equal(new Set(pluck(all, 'id')).size, 601);
});

it('checks a whole file before it sends any of it', async (s) => {
  await s.createChannel();
  for (const [input, line, code, err] of [
    ['a,b\n1,2\n3\n', '--csv - --type t', 4, /line 3: the row ends before the column 'b'/],
    ['a,b\n1,2\n1,3\n', '--csv - --type t --id-field a', 4, /lines 2 and 3 differ, but have the same id '1'/],
    ['a,b\n1,2\n,3\n', '--csv - --type t --id-field a', 4, /line 3: the field 'a' is empty/],
    ['a,b\n1,2\n', '--csv - --type t --id-field A', 4, /no field 'A', but only: a, b/],
    [Buffer.from('a\nM\xfcller\n', 'latin1'), '--csv - --type t', 4, /CSV UTF-8/],
    ['a,b\n1,2\n', '--ndjson - --type t', 4, /use --csv/],
    ['a\n1\n', '--csv -', 2, /--type/],
    ['{}', '--ndjson - --type t --id 1', 2, /--id-field/],
    ['', '--data 1 --id-field a', 2, /needs --ndjson/],
    ['', '--data 1 --extension Key=a', 2, /lower-case/],
  ])
    has({ line, ...await publish(s, input, line) }, { code, err });
  has(await stored(s), []);
});

it('leaves standard input to the shell loop, and warns if there is no data', async (s) => {
  await s.createChannel();
  const eventctl = `${binDir}/${tool(s, 'eventctl')} publish c`;
  const shell = (script) => promisify(execFile)('bash', ['-c', script]);
  has(await shell(`seq 2 | while read -r n; do ${eventctl} --data "$n"; done`), { stdout: '0\n1\n', stderr: '' });
  has(await shell(`echo 3 | ${eventctl}`), { stderr: /standard input is not read/ });
  has(await shell(`${eventctl} </dev/null`), { stderr: '' });
});

it('reads the last events, also as a table', async (s) => {
  await s.createChannel();
  await s.publish(range(30).map((i) => event(i, { subject: `s${i % 10}`, data: { i } })));
  const read = async (line) => has(await run(tool(s, 'eventctl'), 'read c', line), { code: 0 }).out;
  for (const [line, ids] of [['--last 2', '28 29'], ['--last 2 --filter subject=s3', '13 23'],
    ['--last 9 --filter subject=s3', '3 13 23'], ['--last 2 --to 10', '8 9'], ['--last 5 --from 28', '28 29']])
    assert.equal((await read(line)).trim().split('\n').map((x) => JSON.parse(x).id).join(' '), ids, line);
  has(await read('--last 1 -o table'), /^OFFSET +TIME +TYPE +ID +SUBJECT +DATA\n29 +\S+ +a +29 +s9 +\{"i":29\}\n$/);
});
