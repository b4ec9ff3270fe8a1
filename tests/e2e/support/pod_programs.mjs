// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// A folder of programs for `--program-dir`. It is removed when this process ends.

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const programs = realpathSync(mkdtempSync(join(tmpdir(), 'eventd-programs-')));
process.on('exit', () => rmSync(programs, { recursive: true, force: true }));

const stay = 'trap "echo stopped; exit" TERM; sleep 600 & wait';
const scripts = {
  say: `trap "echo stopped; exit" TERM; printf '%s\\n' "$@"; sleep 600 & wait`,
  parent: 'echo "$HOSTNAME" "$@"; sleep 600 & echo "child $!"; wait',
  crash: 'echo "last words of $$" >&2; exit 3',
  flood: `seq 100000; ${stay}`,
  serve: `exec ${process.execPath} -e 'http.createServer((_, x) => x.end()).listen(process.env.PORT)'`,
};
for (const [name, text] of Object.entries(scripts))
  writeFileSync(join(programs, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
