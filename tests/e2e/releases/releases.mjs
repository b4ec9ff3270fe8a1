// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The rows of releases.txt.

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
