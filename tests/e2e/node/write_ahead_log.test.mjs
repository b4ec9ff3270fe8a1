// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The write-ahead log in prepared files. tests/storage/rocks tears and damages it.

import { readdirSync, statSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { eventctl } from '../support/client_tools.mjs';
import { inTime, launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, event } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const disk = statfsSync(tmpdir());
const needsRoom = { skip: disk.bavail * disk.bsize < 2 ** 30 && 'NOT RUN: spare logs need 1 GiB of free space' };

const sizes = (node, pattern) => readdirSync(node.dir).filter((x) => pattern.test(x))
  .map((x) => statSync(join(node.dir, x), { throwIfNoEntry: false })?.size);
const ids = async (node) => (await eventctl(node, 'read', 'npm/c')).stdout
  .split('\n').slice(0, -1).map((x) => JSON.parse(x).id);

async function stop(node, signal) {
  node.child.kill(signal);
  await inTime(node.ended, 'the stop');
}

/** Publishes single events until some are in a prepared file. Returns the ids of all. */
async function reachPreparedFile(t) {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  has(sizes(at.node, /^SPARE/), []);
  const sent = [];
  const publish = () => at.publish([event(sent.push(String(sent.length)) - 1)]);
  while (!sizes(at.node, /\.log$/).includes(4 * 2 ** 20))
    await publish();
  for (let i = 0; i < 20; i++)
    await publish();
  return { node: at.node, sent };
}

test('events in a prepared file are in a backup, and survive a kill', needsRoom, async (t) => {
  const { node, sent } = await reachPreparedFile(t);
  const file = join(newFolder(t), 'backup');
  await eventctl(node, 'backup', file);
  has(statSync(file).size < 4 * 2 ** 20, true);
  has(await ids(await launch(t, ['--restore', file])), sent);
  await stop(node, 'SIGKILL');
  await node.start();
  has(await ids(node), sent);
});

test('a node that becomes idle gives a large log and its spares back', needsRoom, async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  const mib = () => sizes(at.node, /\.log$|^SPARE/).reduce((sum, x) => sum + (x ?? 0), 0) / 2 ** 20;
  const data = 'x'.repeat(100_000);
  let sent = 0;
  for (; mib() < 49; sent += 8)
    await at.publish(range(8, sent).map((id) => event(id, { data })));
  await until(() => mib() < 1);
  await at.publish([event('last')]);
  await stop(at.node, 'SIGKILL');
  await at.node.start();
  has(await at.get(`channels/c/events?from=${sent}`), [{ id: 'last' }]);
});

test('a stop leaves no frames, which older versions would refuse', needsRoom, async (t) => {
  const { node, sent } = await reachPreparedFile(t);
  await stop(node, 'SIGTERM');
  has(sizes(node, /\.log$|^SPARE/), [0]);
  await node.start();
  has(await ids(node), sent);
});
