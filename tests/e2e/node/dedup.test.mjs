// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A dedup window keeps its time, or its status says how far back it reaches.

import { statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { ledWithout, startCluster } from '../support/cluster.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, event, events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { needsMount, smallDisk } from '../support/small_disk.mjs';

/** More than the 65 536 events that a window keeps exactly. */
const count = 70_000;
const batch = 1_000;
const day = { 'dedup-window': 'P1D' };
const shortRetention = { ...day, 'retention-events': batch };

const shows = (at, pattern, name = 'c') => until(
  async () => (await at.object(`channels/${name}`)).body.status?.eventd, pattern);
const headersOf = async (at, name) => (await at.http('GET', `channels/${name}/events?from=latest`)).headers;
const endOf = async (at, name) => Number((await headersOf(at, name))['eventd-end-offset']);
const shortfalls = async (at) => (await at.get('/metrics'))
  .match(/(?<=^eventd_channel_dedup_shortfall_seconds\{channel=")[^"]+(?="\} [1-9])/gm) ?? [];

/** Publishes the ids from `from` on, and returns how many events the log has gained. */
async function runImport(at, { name = 'c', from = 0, size = count } = {}) {
  const before = await endOf(at, name);
  for (let sent = 0; sent < size; sent += batch)
    await at.publish(events(Math.min(batch, size - sent), from + sent), name);
  return await endOf(at, name) - before;
}

/** Waits for a status without a warning, whose window reaches back to the creation of the channel. */
async function checkWhole(at, name = 'c') {
  const created = Date.parse((await at.object(`channels/${name}`)).body.metadata.creationTimestamp);
  const endOffset = await endOf(at, name);
  await shows(at, { endOffset, dedupSince: (x) => Date.parse(x) === created, dedupWarning: undefined }, name);
}

// Each starts its nodes. `interrupt` returns the node that goes on.
const restartBy = (signal) => async (t) => {
  const node = await launch(t);
  return { node, interrupt: () => stop(node, signal).then(node.start) };
};

async function failover(t) {
  const cluster = await startCluster(t, ['--shards', '1', '--log-level', 'error']);
  const node = cluster.follower;
  return { node, async interrupt() {
    await cluster.killLeader();
    await ledWithout(node, cluster.leader);
    return node;
  } };
}

async function restore(t) {
  const node = await launch(t);
  return { node, async interrupt() {
    const file = join(newFolder(t), 'backup');
    await eventctl(node, 'backup', file);
    await stop(node);
    return launch(t, ['--restore', file]);
  } };
}

const interruptions = { 'kill -9': restartBy('SIGKILL'), 'a failover': failover, 'a restore': restore };

for (const [name, start] of Object.entries(interruptions)) {
  test(`an import that is repeated after ${name} is stored once`, async (t) => {
    const { node, interrupt } = await start(t);
    const before = new Scene(t, node);
    await before.createChannel('c', day);
    has(await runImport(before), count);
    const at = new Scene(t, await interrupt());
    has(await runImport(at, { size: count + 10 }), 10);
    await checkWhole(at);
    has(await shortfalls(at), []);
  });
}

/** Imports into a channel that keeps only the last batch, and returns the scene after the interruption. */
async function importAndTrim(t, start, size) {
  const { node, interrupt } = await start(t);
  const at = new Scene(t, node);
  await at.createChannel('c', shortRetention);
  has(await runImport(at, { size }), size);
  // The status would show the trim only after a delay.
  await until(() => headersOf(at, 'c'), { 'eventd-earliest-offset': String(size - batch) });
  // Without later writes, a killed node may still recover the removed events when it starts.
  for (const id of [-2, -1])
    await at.publish([event(id)]);
  return new Scene(t, await interrupt());
}

/** Too few events to get an index file. */
const few = 3 * batch;

for (const [name, start, size] of [
  ['a restart', restartBy('SIGTERM'), few],
  ['kill -9', restartBy('SIGKILL'), few],
  ['kill -9', restartBy('SIGKILL'), count],
  ['a failover', failover, few],
  ['a restore', restore, few],
]) {
  test(`a window of ${size} events that is longer than retention survives ${name}`, async (t) => {
    const at = await importAndTrim(t, start, size);
    has(await runImport(at, { size: size + 10 }), 10);
    await checkWhole(at);
  });
}

test('a tight disk costs the oldest fingerprints of a large window, and the status says so', needsMount, async (t) => {
  const disk = await smallDisk(t, '400m');
  const at = new Scene(t, await launch(t, ['--data-dir', join(disk, 'data')]));
  const sizes = { c: 100_000, small: few };
  for (const [name, size] of Object.entries(sizes)) {
    await at.createChannel(name, shortRetention);
    has(await runImport(at, { name, size }), size);
    await until(() => headersOf(at, name), { 'eventd-earliest-offset': String(size - batch) });
    await checkWhole(at, name);
  }
  // This leaves more than the reserve, so the node still takes events.
  const { bavail, bsize } = await statfs(disk);
  await writeFile(join(disk, 'filler'), Buffer.alloc(bavail * bsize - (220 << 20)));
  await shows(at, { dedupWarning: /a disk had no room/ });
  await until(() => shortfalls(at), ['npm/c']);
  has(await runImport(at, { from: sizes.c - batch, size: batch }), 0);
  // Until a restart, the tail cache still has the removed events.
  await stop(at.node, 'SIGTERM').then(at.node.start);
  await shows(at, { dedupWarning: /a disk had no room/ });
  has(await runImport(at, { size: batch }), batch);
  has(await runImport(at, { name: 'small', size: few }), 0);
});

test('a window that is made longer finds older events', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel('c', { 'dedup-window': 'PT1S' });
  has(await runImport(at), count);
  const importedAt = Date.now();
  await shows(at, { dedupSince: (x) => Date.parse(x) > importedAt });
  has(await runImport(at, { from: count - 1, size: 1 }), 1);
  has(await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/dedup-window': 'P1D' } } }),
    { status: 200 });
  has(await runImport(at), 0);
  await checkWhole(at);
});

test('a channel that exceeds the memory for windows warns, and a quiet one keeps its window', soakOnly, async (t) => {
  const at = new Scene(t, await launch(t, ['--memory-bytes-max', '512Mi', '--log-level', 'warn']));
  await at.createChannel('quiet', day);
  await at.createChannel('busy', day);
  has(await runImport(at, { name: 'quiet' }), count);
  const size = 1_600_000;
  has(await runImport(at, { name: 'busy', size }), size);

  const { dedupSince } = await shows(at, { endOffset: size, dedupWarning: /--memory-bytes-max/ }, 'busy');
  const [first] = await at.get(`channels/busy/events?limit=1&from=${new Date(Date.parse(dedupSince) + 1).toISOString()}`);
  // `dedupSince` has a margin of a second, which is most of the window on a fast machine.
  const from = Math.min(Number(first?.id ?? size), size - 801_000);
  has(await runImport(at, { name: 'busy', from, size: size - from }), 0);
  has(await runImport(at, { name: 'busy', size: batch }), batch);
  has(at.node.log, /the dedup window of npm\/busy is shorter than configured/);
  has(await shortfalls(at), ['npm/busy']);
  has(Number(/^eventd_dedup_window_bytes (\d+)/m.exec(await at.get('/metrics'))[1]), (bytes) => bytes <= 16 << 20);

  has(await runImport(at, { name: 'quiet' }), 0);
  await checkWhole(at, 'quiet');
  has(at.node.log.includes('npm/quiet'), false);
});
