// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The builds for Debian 12 and 13 have different versions of RocksDB, and open each other's data.
// upgrade.test.mjs mixes them in a cluster.

import test from 'node:test';

import { binDir, soakOnly } from '../support/fixture.mjs';
import { newFolder } from '../support/secured.mjs';

import { check, fill } from './directory.mjs';
import { otherBuild, releases } from './releases.mjs';

const forms = [
  ['the directory of a killed node', 'data', 'SIGKILL'],
  ['the directory of a stopped node', 'data', 'SIGTERM'],
  ['a backup', 'backup', 'SIGKILL'],
];

// The cases run side by side, because each waits a minute for an event.
test('data moves between two builds', { ...soakOnly, concurrency: true }, async (t) => {
  const { folder: other, whyNot } = otherBuild();
  if (whyNot)
    return t.skip(whyNot);
  const ways = [['to', binDir, other], ['from', other, binDir]];
  await Promise.all(ways.flatMap(([way, writer, reader]) => forms.map(([form, file, signal]) => (
    t.test(`${form} goes ${way} the other build, and back`, soakOnly, async (own) => {
      const folder = newFolder(t);
      await fill(own, releases.at(-1), writer, folder, signal);
      await check(own, releases.at(-1), reader, folder, file, writer);
    })))));
});
