// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Today's eventd opens the data that each release has written. make_archive.mjs made the archives.

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';

import { AmqpScene, stop } from '../amqp/amqp_scene.mjs';
import { binDir } from '../support/fixture.mjs';
import { has } from '../support/inbox.mjs';
import { newFolder } from '../support/secured.mjs';

import { answersIn, check, deleteIndex, launchFrom, untilReplicated } from './directory.mjs';
import { checkWhole } from './long_window.mjs';
import { archived } from './releases.mjs';

function unpack(t, release) {
  const folder = newFolder(t);
  execFileSync('tar', ['--extract', '--file', release.archive, '--directory', folder]);
  return folder;
}

const open = (t, release, file) => check(t, release, binDir, unpack(t, release), file);

async function loseIndex(t, release) {
  const folder = unpack(t, release);
  const node = await launchFrom(t, binDir, ['--data-dir', join(folder, 'data')]);
  const windows = Object.entries(answersIn(folder))
    .map(([namespace, { fingerprints }]) => [new AmqpScene(t, node, namespace), fingerprints.count]);
  for (const [at, count] of windows)
    await untilReplicated(at, count);
  has(await stop(node, 'SIGTERM'), [0, null]);
  deleteIndex(node);
  await node.start();
  for (const [at, count] of windows)
    await checkWhole(at, count);
  has(node.log, '');
}

for (const release of archived) {
  test(`the data directory of ${release.name} opens`, (t) => open(t, release, 'data'));
  if (release.parts.includes('backup'))
    test(`a backup of ${release.name} can be restored`, (t) => open(t, release, 'backup'));
  if (release.parts.includes('fingerprints'))
    test(`the fingerprints that ${release.name} has kept soon survive without the index`, (t) => loseIndex(t, release));
}
