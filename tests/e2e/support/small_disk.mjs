// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { run } from './client_tools.mjs';
import { needsTo } from './privileges.mjs';

/** Returns a folder on a file system of this size, such as '320m'. */
export async function smallDisk(t, size) {
  const folder = mkdtempSync(join(tmpdir(), 'eventd-disk-'));
  await run('mount', ['-t', 'tmpfs', '-o', `size=${size}`, 'tmpfs', folder]);
  t.after(() => run('umount', ['--lazy', folder]).then(() => rmdirSync(folder)));
  return folder;
}

/** The options of a test that calls `smallDisk`. */
export const needsMount = needsTo('mount a disk', `folder=$(mktemp -d)
  trap 'rmdir "$folder"' EXIT
  mount -t tmpfs tmpfs "$folder"
  umount --lazy "$folder"`);
