// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lets one eventd write contents.mjs into a folder, and another one check them.
//
// The folder has `data`, `answers.json`, and a `backup` if the release can make one. Most parts
// are there twice: the namespace `tables` is in table files, and `wal` only in the write-ahead
// log of a node that was killed.

import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { removeFolder, startEventd, withDefaults } from '../../../tools/bench/launcher.mjs';

import { AmqpScene, launchAmqp, stop } from '../amqp/amqp_scene.mjs';
import { alsoInSoak, binDir } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

import { partsOf } from './contents.mjs';
import { duplicatesIn } from './long_window.mjs';

/** Starts the eventd of the folder `programs`, which logs only errors. */
export function launchFrom(owner, programs, flags, hasAmqp = true) {
  const start = (_, all) => startEventd(owner, programs, withDefaults(all, { '--shards': '2', '--log-level': 'error' }));
  return hasAmqp ? launchAmqp(owner, flags, start) : start(owner, flags);
}

export async function saveBackup(at, file) {
  writeFileSync(file, has(await at.http('POST', '/v1/backup'), { status: 200 }).bytes);
}

export const deleteIndex = (node) => removeFolder(join(node.dir, 'index'));

/**
 * Waits until the replicated state has the fingerprints of `count` events of the scene's long window.
 * No status tells that, but a backup has no index. This publishes nothing on the node itself.
 */
export async function untilReplicated(at, count, from = 0) {
  const backup = join(newFolder(at.t), 'backup');
  await until(async () => {
    await saveBackup(at, backup);
    const copy = await launchFrom(at.t, binDir, ['--restore', backup], false);
    const dropped = await duplicatesIn(new AmqpScene(at.t, copy, at.namespace), events(count, from));
    await stop(copy);
    if (dropped < count)
      await sleep(1000); // Each try starts a node.
    return { namespace: at.namespace, dropped };
  }, { dropped: count });
}

/**
 * Ends the node with `signal`. Returns whether `wal` is only in the write-ahead log. After many small
 * writes, eventd begins a new log and flushes the state, though not the events. A slow machine gets that far.
 */
export async function fill(owner, release, programs, folder, signal = 'SIGKILL') {
  const node = await launchFrom(owner, programs, ['--data-dir', join(folder, 'data')],
    release.parts.includes('queues'));
  const logs = () => readdirSync(node.dir).filter((name) => name.endsWith('.log')).sort();
  const answers = { tables: {}, wal: {} };
  const fillNamespace = async (namespace) => {
    for (const [name, part] of partsOf(release, namespace))
      answers[namespace][name] = await part.fill(new AmqpScene(owner, node, namespace));
  };
  await fillNamespace('tables');
  has(await stop(node, 'SIGTERM'), [0, null]);
  await node.start();
  const logsBefore = logs();
  await fillNamespace('wal');
  await sleep(3000); // No request tells when the cursors have been stored.
  if (release.parts.includes('backup'))
    await saveBackup(new AmqpScene(owner, node), join(folder, 'backup'));
  const logsAfter = logs();
  assert.ok(logsAfter.includes(logsBefore.at(-1)), 'eventd has flushed its write-ahead log');
  await stop(node, signal);
  writeFileSync(join(folder, 'answers.json'), JSON.stringify(answers));
  return logsAfter.at(-1) === logsBefore.at(-1);
}

export const answersIn = (folder) => JSON.parse(readFileSync(join(folder, 'answers.json')));

/** `file` is 'data' or 'backup'. At the end, the eventd of `next` opens the same directory. */
export async function check(t, release, programs, folder, file, next = programs) {
  const isRestored = file === 'backup';
  const answers = answersIn(folder);
  const node = await launchFrom(t, programs, [isRestored ? '--restore' : '--data-dir', join(folder, file)]);
  for (const namespace of ['tables', 'wal']) {
    for (const [name, part] of partsOf(release, namespace)) {
      await t.test(`${namespace}: ${part.claim}`, { timeout: 180_000, ...alsoInSoak }, (own) => part.check(
        new AmqpScene(own, node, namespace), answers[namespace][name], { isRestored }));
    }
  }
  // The directory now has files of both programs.
  const read = (from) => new AmqpScene(t, from, 'wal').get('channels/c/events');
  const before = await read(node);
  has(await stop(node, 'SIGTERM'), [0, null]);
  const again = await launchFrom(t, next, ['--data-dir', node.dir]);
  has(await read(again).finally(() => stop(again)), before);
  has(node.log + again.log, '');
}
