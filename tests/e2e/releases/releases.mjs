// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The rows of releases.txt, and where the tests find other programs than today's.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const beside = (path) => fileURLToPath(new URL(path, import.meta.url));
const rows = readFileSync(beside('releases.txt'), 'utf8').match(/^[^#\s].*/gm)
  .map((line) => line.split(/ +/));

/** The `parts` of a release include those of all older ones. */
export const releases = rows.map(([name], i) => ({
  name,
  parts: rows.slice(0, i + 1).flatMap((row) => row.slice(2)),
  archive: beside(`data/${name}.tar.xz`),
}));

/** The releases were built with RocksDB 7.8. The last archive is of 0.9.0 on Debian 13. */
export const archived = [
  ...releases,
  { ...releases.find((x) => x.name === '0.4.0'), name: 'rocksdb-9', archive: beside('data/rocksdb-9.tar.xz') },
];

/** Returns the `folder` with the eventd of the last release, or `whyNot`. */
export function lastRelease() {
  const { status, stdout, stderr } = spawnSync(beside('../../../tools/build-release-from-git'), { encoding: 'utf8' });
  if (status === 77)
    return { whyNot: stderr.match(/NOT RUN: .*/)[0] };
  if (status !== 0)
    throw new Error(`cannot build the last release:\n${stderr}`);
  return { folder: stdout.trim() };
}

/** The same for today's eventd, as built on the other release of Debian. */
export function otherBuild() {
  const folder = process.env.TEST_OTHER_BIN_DIR;
  return folder ? { folder }
    : { whyNot: 'NOT RUN: set TEST_OTHER_BIN_DIR to a folder with an eventd built on the other release of Debian' };
}
