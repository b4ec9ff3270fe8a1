// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An import stores the whole file or nothing, once, and keeps the events' times.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { run, runWith } from './command_tools.mjs';
import { has, pluck, range } from '../support/inbox.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('imports');

const tool = (s, program) => `${program} --server ${s.node.url} -n ${s.namespace}`;
const publish = (s, input, ...line) => runWith({ input }, tool(s, 'eventctl'), 'publish', ...line);
const stored = (s, channel = 'c') => s.get(`channels/${channel}/events?limit=10000`);
const lines = (all) => all.map((x) => JSON.stringify(x)).join('\n');
const noWindow = { 'dedup-window': '0s' };

const writeRows = String.raw`
import csv, io, json, random, sys
random.seed(sys.argv[1])
rows = [{name: "".join(random.choices('ab 0,;\t"\'\r\n|é\\', k=random.randrange(name == "a", 6))) for name in "abc"} for _ in range(60)]
out = io.StringIO(newline="")
writer = csv.DictWriter(out, "abc", dialect=sys.argv[2])
writer.writeheader()
writer.writerows(rows)
json.dump([rows, out.getvalue()], sys.stdout)`;

for (const dialect of ['excel', 'excel-tab', 'unix']) {
  it(`imports what Python writes as ${dialect}`, async (s) => {
    await s.createChannel();
    const all = [];
    for (const seed of range(4)) {
      const [rows, text] = JSON.parse((await promisify(execFile)('python3', ['-c', writeRows, seed, dialect])).stdout);
      has({ seed, ...await publish(s, text, 'c --csv - --type t') }, { code: 0 });
      all.push(...rows);
    }
    assert.deepEqual(pluck(await stored(s), 'data'), all);
  });
}

it('stores nothing of a file with a late fault', async (s) => {
  await s.createChannel();
  const good = lines(events(1100));
  const csv = `at\n${'2026-03-01T09:00:00Z\n'.repeat(1100)}`;
  for (const [input, flags, err] of [
    [`${csv}2026-03-01 09:00\n`, '--csv - --type t --extension-field time=at', /line 1102: .*time/],
    [`${good}\n${lines([{ ...event(2000), source: undefined }])}`, '--ndjson -', /line 1101: .*source/],
    [`${good}\n${lines([{ ...event(7), type: 'other' }])}`, '--ndjson -', /lines 8 and 1101 differ/],
    [`[${good}`, '--ndjson -', /line 1100.*cut off/],
  ])
    has(await publish(s, input, 'c', flags), { code: 4, err });
  has(await stored(s), []);
});

it('reads the charset that it is told', async (s) => {
  await s.createChannel();
  const input = Buffer.from('name\n\x8akoda\n', 'latin1');
  has(await publish(s, input, 'c --csv - --type t'), { code: 4, err: /line 2, column 1: .*--encoding/ });
  has(await publish(s, input, 'c --csv - --type t --encoding nonsense'), { code: 2 });
  has(await publish(s, input, 'c --csv - --type t --encoding windows-1252'), { code: 0 });
  has(await stored(s), [{ data: { name: 'Škoda' }, time: /^20/ }]);
});

it('imports an export once, with its repeated ids and its times', async (s) => {
  await Promise.all(['c', 'read', 'replayed', 'copied'].map((name) => s.createChannel(name, noWindow)));
  const time = '2020-01-01T00:00:00Z';
  for (const batch of [[event(0), { ...event(1), time }], [event(0)], [{ ...event(0), type: 'other' }]])
    await s.publish(batch);
  const wanted = (await stored(s)).map((x) => ({ id: x.id, type: x.type, time: x.time ?? x.eventdtime }));
  for (const [channel, exporter] of [['read', `${tool(s, 'eventctl')} read`], ['replayed', tool(s, 'replay')]]) {
    const { out } = has(await run(exporter, 'c'), { code: 0 });
    has(await publish(s, out.split('\n').slice(0, 3).join('\n'), channel, '--ndjson -'), { code: 0, out: '0\n1\n2\n' });
    has(await publish(s, out, channel, '--ndjson -'), { code: 0, out: '3\n', err: /^3 stored before/ });
    for (const target of [channel, 'c'])
      has(await publish(s, out, target, '--ndjson -'), { code: 0, out: '', err: /^4 stored before/ });
    has(await stored(s, channel), wanted);
  }
  has(await run(tool(s, 'replay'), 'c --into copied'), { code: 0 });
  has(await stored(s, 'copied'), wanted);
});

it('keeps a time that was added to an export', async (s) => {
  await s.createChannel();
  const time = '2020-01-01T00:00:00Z';
  has(await publish(s, lines([{ ...event(0), eventdoffset: '0', eventdtime: '2026-01-01T00:00:00Z', data: {}, time }]), 'c --ndjson -'), { code: 0 });
  has(await stored(s), [{ time }]);
});

it('looks a few ids up in a long channel', async (s) => {
  await s.createChannel('c', noWindow);
  await s.publish(events(900));
  has(await publish(s, lines([event(5), event(900), event(900)]), 'c --ndjson -'), { code: 0, out: '900\n', err: /^2 stored before/ });
});
