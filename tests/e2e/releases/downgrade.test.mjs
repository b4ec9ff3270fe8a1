// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The last release reads today's data correctly, or refuses it.

import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { AmqpScene, stop } from '../amqp/amqp_scene.mjs';
import { eventctl, run } from '../support/client_tools.mjs';
import { binDir, patienceMs, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { tableBytes, webhook } from '../support/stored_data.mjs';

import { check, deleteIndex, fill, launchFrom, saveBackup, untilReplicated } from './directory.mjs';
import * as longWindow from './long_window.mjs';
import { markedData } from './marked_data.mjs';
import { lastRelease, releases } from './releases.mjs';

const firstMinorWithMarks = 9;
const refusal = { code: (x) => x > 0, stderr: /or newer .*--prepare-downgrade/ };

/** Runs an eventd that should end by itself. */
const outcome = (programs, ...flags) => run(join(programs, 'eventd'), ['--listen', '127.0.0.1:0', ...flags],
  { timeout: patienceMs }).then((x) => ({ code: 0, ...x }), (x) => x);

/** Leaves out RocksDB's diagnostic log. */
const filesOf = (dir) => readdirSync(dir, { withFileTypes: true }).filter((x) => !x.name.startsWith('LOG'))
  .map((x) => [x.name, x.isFile() && readFileSync(join(dir, x.name), 'latin1')]);

async function goBack(t, old, folder, data) {
  const [dir, backup] = [join(folder, 'data'), join(folder, 'backup')];
  const files = newFolder(t);
  const launch = (programs) => launchFrom(t, programs, ['--data-dir', dir, '--file-dir', files]);
  const at = Object.assign(new AmqpScene(t, await launch(binDir)), { folder: files });
  const visit = async (programs, ...steps) => {
    at.node = await launch(programs);
    await at.holds('c', events(3));
    for (const step of steps)
      await step?.(at);
    has(await stop(at.node, 'SIGTERM'), [0, null]);
    has(at.node.log, '');
  };
  const isRefused = async (...flags) => has(await outcome(old.folder, ...flags), refusal);
  // One release tries the spelling of a tag.
  const version = old.version.replace(/^0\.4\./, 'v$&');
  const prepare = () => outcome(binDir, '--data-dir', dir, '--prepare-downgrade', version);

  await at.createChannel();
  await at.publish(events(3));
  await data.fill(at);
  await saveBackup(at, backup);
  await stop(at.node);
  const canRead = old.minor >= data.since;
  if (!canRead || old.minor < firstMinorWithMarks) {
    const before = filesOf(dir);
    await isRefused('--data-dir', dir);
    has(filesOf(dir), before);
    await isRefused('--data-dir', join(folder, 'restored'), '--restore', backup);
  }
  if (!canRead) {
    has(await prepare(), { code: (x) => x > 0, stderr: data.reason });
    await isRefused('--data-dir', dir);
    if (data.erase) {
      // An erasure alone must keep what is still needed.
      await visit(binDir, data.erase);
      has(await prepare(), { code: (x) => x > 0, stderr: data.reason });
    }
    await visit(binDir, data.check, data.remove);
    if (!data.remove)
      return;
    // The node removes the rows a moment later, and no request tells when.
    await until(() => visit(binDir, () => sleep(1500), data.erase).then(prepare), { code: 0 });
  } else {
    if (old.minor >= firstMinorWithMarks)
      await visit(old.folder, data.check);
    has(await prepare(), { code: 0 });
  }
  for (const programs of [old.folder, binDir])
    await visit(programs, canRead ? data.check : undefined);
}

async function readCompressed(t, oldPrograms, folder) {
  const [dir, backup] = [join(folder, 'data'), join(folder, 'backup')];
  const at = new AmqpScene(t, await launchFrom(t, binDir, ['--data-dir', dir]));
  const sent = range(40).map(webhook);
  await at.createChannel();
  await at.publish(sent);
  // Without a restart, the backup would have the events in its write-ahead log.
  await stop(at.node, 'SIGTERM');
  await at.node.start();
  await saveBackup(at, backup);
  await stop(at.node, 'SIGTERM');
  has(tableBytes(at.node) / JSON.stringify(sent).length, (ratio) => ratio > 0.05 && ratio <= 0.3);
  for (const flags of [['--data-dir', dir], ['--restore', backup]]) {
    at.node = await launchFrom(t, oldPrograms, flags);
    await at.holds('c', sent);
    has([await stop(at.node, 'SIGTERM'), at.node.log], [[0, null], '']);
  }
}

/**
 * Each leaves a long window that the last release can open. It returns the number of events that it
 * has published, and whether the window has forgotten some. `prepare` stops the node.
 */
const waysBack = {
  async 'before it has removed an event'(at) {
    await longWindow.createChannel(at);
    await longWindow.publishAndTrim(at, longWindow.retained);
    return { count: longWindow.retained, isWhole: true };
  },
  async 'after it has removed events without a window'(at) {
    await longWindow.createChannel(at, 'PT0S');
    await longWindow.publishAndTrim(at, 30);
    return { count: 30, isWhole: false };
  },
  async 'after it has given up its fingerprints'(at, prepare) {
    await longWindow.createChannel(at);
    await longWindow.publishAndTrim(at, 30);
    await longWindow.setWindow(at, null);
    await until(async () => {
      await eventctl(at.node, 'reclaim');
      const result = await prepare();
      if (result.code !== 0)
        await at.node.start().then(() => sleep(1500));
      return result;
    }, { code: 0 });
    return { count: 30, isWhole: false };
  },
};

/** The last release removes more events, and today's eventd must learn their fingerprints from its index. */
async function goBackAndForth(t, old, folder, leave) {
  const flags = ['--data-dir', join(folder, 'data')];
  const at = new AmqpScene(t, await launchFrom(t, binDir, flags));
  const end = async () => has([await stop(at.node, 'SIGTERM'), at.node.log], [[0, null], '']);
  const changeTo = async (programs, whileStopped) => {
    await end();
    whileStopped?.(at.node);
    at.node = await launchFrom(t, programs, flags);
  };
  const { count, isWhole } = await leave(at,
    () => end().then(() => outcome(binDir, ...flags, '--prepare-downgrade', old.version)));

  await changeTo(old.folder);
  await longWindow.setWindow(at, longWindow.century);
  await longWindow.checkDropped(at, longWindow.retained, count - longWindow.retained);
  await longWindow.publishAndTrim(at, 30, count);

  const from = isWhole ? 0 : count - longWindow.retained;
  const total = count + 30;
  const checkWindow = async () => {
    await longWindow.checkDropped(at, total - from, from);
    await (isWhole ? longWindow.checkWhole(at, total) : longWindow.checkWarns(at));
  };
  await changeTo(binDir);
  await checkWindow();
  await untilReplicated(at, total - from, from);
  await changeTo(binDir, deleteIndex);
  await checkWindow();
  await end();
  has(await outcome(old.folder, ...flags), refusal);
}

test('a node goes back to the last release', soakOnly, async (t) => {
  const { folder, whyNot } = lastRelease();
  if (whyNot)
    return t.skip(whyNot);
  const [version, minor] = (await outcome(folder, '--version')).stdout.match(/0\.(\d+)\.\d+/);
  const old = { folder, version, minor: Number(minor) };
  for (const [name, data] of Object.entries(markedData)) {
    await t.test(`with ${name}, only if it can read all`, soakOnly,
      (own) => goBack(own, old, newFolder(t), data));
  }
  // Only this release keeps fingerprints in its index.
  for (const [name, leave] of Object.entries(old.minor === 13 ? waysBack : {})) {
    await t.test(`with a channel ${name}, and is upgraded again`, soakOnly,
      (own) => goBackAndForth(own, old, newFolder(t), leave));
  }
  await t.test('with compressed events, without any step', soakOnly, (own) => readCompressed(own, folder, newFolder(t)));
  await t.test('with other data, without any step', soakOnly, async (own) => {
    const { parts } = releases.findLast(({ name }) => Number(name.split('.')[1]) <= old.minor);
    const plain = { parts: old.minor >= 14 ? parts : parts.filter((name) => !['later', 'fingerprints'].includes(name)) };
    const written = newFolder(t);
    await fill(own, plain, binDir, written);
    for (const file of ['data', 'backup'])
      await check(own, plain, folder, written, file, binDir);
  });
});
