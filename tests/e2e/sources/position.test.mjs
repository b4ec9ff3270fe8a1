// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A source that is edited or stopped in the middle of a batch repeats nothing.

import { writeFileSync } from 'node:fs';
import test from 'node:test';

import { alsoInSoak, inFolder, inTime, launch } from '../support/fixture.mjs';
import { has, range, sorted, until } from '../support/inbox.mjs';
import { Scene, channelRef } from '../support/scene.mjs';
import { startApi } from '../support/source_tools.mjs';

const lines = 400;

const interruptions = {
  async SIGTERM(at) {
    at.node.child.kill('SIGTERM');
    has(await inTime(at.node.ended, 'the stop'), [0, null]);
    await at.node.start();
  },
  'an edit': (at) => at.patch('FileSource', 's',
    { spec: { ceOverrides: { extensions: { team: 'blue' } } } }),
  'a new sink': (at) => at.patch('FileSource', 's',
    { spec: { sink: { uri: null, ref: channelRef('c') } } }),
};

/** Starts a FileSource whose sink is slow, and returns once it has got some lines. */
const begin = (t) => inFolder(t, async (directory) => {
  const at = new Scene(t, await launch(t, ['--file-dir', directory]));
  const sink = await startApi(t, () => new Promise((resolve) => {
    setTimeout(resolve, 30, { status: 202 });
  }));
  await at.createChannel('c', { 'dedup-window': 'PT0S' });
  await at.create('FileSource', 's',
    { spec: { directory, pattern: 'log', mode: 'Lines', sink: { uri: sink.url } } });
  const status = async () => (await at.get(at.pathOf('FileSource', 's'))).status;
  await until(status, { conditions: (all) => all?.every((x) => x.status === 'True') });
  writeFileSync(`${directory}/log`, range(lines).map((n) => `${n}\n`).join(''));
  await until(() => sink.calls.length > 0);
  const sent = async () => sorted([
    ...sink.calls.map((x) => x.text),
    ...(await at.get('channels/c/events?limit=1000')).map((x) => x.data),
  ].map(Number));
  return { at, status, sent };
});

/**
 * A source waits only half a second for its sink, and may then repeat lines. A
 * stall of the machine looks the same, so this tries again, except in tools/soak,
 * which has the machine to itself. It never excuses a missing line.
 */
async function sendsOnce(t, interrupt, attempts = process.env.TEST_SOAK ? 1 : 3) {
  const { at, sent } = await begin(t);
  await interrupt(at);
  const all = await until(sent, (x) => new Set(x).size === lines);
  if (all.length > lines && attempts > 1)
    return sendsOnce(t, interrupt, attempts - 1);
  has(all, range(lines));
}

test('each line is sent once', { concurrency: 4, ...alsoInSoak }, (t) => Promise.all([
  ...Object.entries(interruptions).map(
    ([name, interrupt]) => t.test(name, (own) => sendsOnce(own, interrupt))),
  t.test('a new label or annotation does not even restart the source', async (own) => {
    const { at, status } = await begin(own);
    await at.patch('FileSource', 's',
      { metadata: { labels: { a: 'b' }, annotations: { note: 'hello' } } });
    await until(status, { eventd: { events: lines } });
  }),
]));
