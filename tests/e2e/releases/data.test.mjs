// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Today's eventd opens the data that each release has written. make_archive.mjs made the archives.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { AmqpScene, launchAmqp, stop } from '../amqp/amqp_scene.mjs';
import { inFolder } from '../support/fixture.mjs';
import { has } from '../support/inbox.mjs';

import { partsOf } from './contents.mjs';
import { releases } from './releases.mjs';

/** Unpacks the archive, and starts a node that gets one `file` of it by a `flag`. */
const open = (t, release, flag, file) => inFolder(t, async (dir) => {
  execFileSync('tar', ['--extract', '--file', release.archive, '--directory', dir]);
  const answers = JSON.parse(readFileSync(join(dir, 'answers.json')));
  return { answers, node: await launchAmqp(t, [flag, join(dir, file)]) };
});

async function check(t, release, flag, file) {
  const { node, answers } = await open(t, release, flag, file);
  for (const namespace of ['tables', 'wal']) {
    for (const [name, part] of partsOf(release)) {
      await t.test(`${namespace}: ${part.claim}`, { timeout: 180_000 }, (own) => part.check(
        new AmqpScene(own, node, namespace), answers[namespace][name], { isRestored: file === 'backup' }));
    }
  }
  // The directory now has files of both versions.
  const read = (from) => new AmqpScene(t, from, 'wal').get('channels/c/events');
  const before = await read(node);
  has(await stop(node, 'SIGTERM'), [0, null]);
  const again = await launchAmqp(t, ['--data-dir', node.dir]);
  has(await read(again).finally(() => stop(again)), before);
  has(node.log + again.log, ''); // They log only errors.
}

for (const release of releases) {
  test(`the data directory of ${release.name} opens`, (t) => check(t, release, '--data-dir', 'data'));
  if (release.parts.includes('backup'))
    test(`a backup of ${release.name} can be restored`, (t) => check(t, release, '--restore', 'backup'));
}
