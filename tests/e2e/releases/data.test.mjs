// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Today's eventd opens the data that each release has written. make_archive.mjs made the archives.

import { execFileSync } from 'node:child_process';
import test from 'node:test';

import { binDir } from '../support/fixture.mjs';
import { newFolder } from '../support/secured.mjs';

import { check } from './directory.mjs';
import { archived } from './releases.mjs';

function open(t, release, file) {
  const folder = newFolder(t);
  execFileSync('tar', ['--extract', '--file', release.archive, '--directory', folder]);
  return check(t, release, binDir, folder, file);
}

for (const release of archived) {
  test(`the data directory of ${release.name} opens`, (t) => open(t, release, 'data'));
  if (release.parts.includes('backup'))
    test(`a backup of ${release.name} can be restored`, (t) => open(t, release, 'backup'));
}
