// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads that are streamed in many pieces, and formatted in many turns.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { run } from '../commands/command_tools.mjs';
import { has, range } from '../support/inbox.mjs';
import { event, onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const it = onOneNode('long reads');

/** Events of all sizes up to 16 KB, and now and then one that exceeds a turn. */
const dataOf = (id) => ({ fill: String(id % 10).repeat(id % 400 === 7 ? 100_000 : id * 997 % 16_000) });

function assertEvents(lines, ids) {
  const found = lines.split('\n').slice(0, -1).map((line) => JSON.parse(line));
  assert.deepEqual(found.map(({ id }) => Number(id)), ids);
  assert.ok(found.every(({ id, data }) => data.fill === dataOf(Number(id)).fill));
}

it('a stream has each event once, wherever it begins and ends', async (at) => {
  await at.createChannel();
  let count = 0;
  for (const size of range(12).flatMap(() => [1, 90, 3, 25, 40])) {
    await at.publish(range(size, count).map((id) => event(id, { data: dataOf(id) })));
    count += size;
  }
  const cases = [
    ['', 0, count],
    ['from=50', 50, count],
    ['from=5&to=1650', 5, 1650],
    ['from=7&limit=1500', 7, 1507],
    ['from=10&limit=33', 10, 43],
  ];
  for (const [query, first, end] of cases) {
    const answer = await fetch(at.url(`channels/c/events?${query}`), { headers: { accept: 'application/x-ndjson' } });
    assertEvents(await answer.text(), range(end - first, first));
  }
  const file = join(newFolder(at.t), 'events.ndjson');
  has(await run(`replay ${at.channel} --server ${at.node.url} --output`, [file]), { code: 0 });
  assertEvents(readFileSync(file, 'utf8'), range(count));
});
