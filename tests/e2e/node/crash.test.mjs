// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The report of a crashed node, and tools/symbolize. The test of the package runs
// this with its stripped program, and the symbols that tools/package has written.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { binDir, inTime, launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';

const program = join(binDir, 'eventd');
const isStripped = process.env.TEST_STRIPPED === '1';
const symbolize = (input, ...symbols) => spawnSync(
  fileURLToPath(new URL('../../../tools/symbolize', import.meta.url)), symbols, { input, encoding: 'utf8' });

test('a crash names its build, and the symbols of that build resolve its stack', async (t) => {
  const node = await launch(t, ['--log-level', 'off']);
  spawnSync('prlimit', ['--core=0', `--pid=${node.child.pid}`]);
  node.child.kill('SIGABRT');
  has(await inTime(node.ended, 'the crash'), [null, 'SIGABRT']);
  const [, version, id] = /^eventd (\S+).*build id (\w{40})/s.exec(spawnSync(program, ['--version']).stdout);
  const log = await until(() => node.log, /Please report/);
  has(log, new RegExp(`signal SIGABRT.*\n.*version ${version}, build id ${id}\n`));
  const fromJournal = log.replaceAll(/^/gm, 'Jan 02 03:04:05 host eventd[7]: ');
  const fromWindows = Buffer.from(`\ufeff${log.replaceAll('\n', '\r\n')}`, 'utf16le');
  for (const saved of [log, fromJournal, fromWindows]) {
    has(symbolize(saved, ...isStripped ? [] : [program]),
      { status: 0, stdout: isStripped ? / main at .*runtime\/main\.cpp:[1-9]/ : / main at / });
  }
  has(symbolize(log, join(binDir, 'eventctl')), { status: 1, stderr: /does not belong to the build/ });
  has(symbolize('all is well'), { status: 1, stderr: /no crash report/ });
});
