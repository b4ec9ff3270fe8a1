// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lets a released eventd fill a data directory, and packs it for data.test.mjs.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { removeFolder } from '../../../tools/bench/launcher.mjs';

import { fill } from './directory.mjs';
import { archived } from './releases.mjs';

const index = join('data', 'index');
const entriesOf = (dir) => readdirSync(dir).map((name) => join(dir, name));

function pack(archive) {
  // RocksDB's diagnostic log describes the machine.
  entriesOf('data').filter((file) => file.startsWith('data/LOG')).forEach((file) => rmSync(file));
  const names = readdirSync('.');
  // The index may have the only record of removed events. Its SECRET is just the key of its hashes.
  const opened = (path) => ['data', index].includes(path) ? entriesOf(path).flatMap(opened) : [path];
  for (const file of names.flatMap(opened)) {
    assert.ok(statSync(file).isFile(), `${file} is a folder, which may hold keys`);
    assert.ok(!readFileSync(file).includes(process.cwd()), `${file} holds a path of this machine`);
  }
  execFileSync('tar', ['--create', '--xz', '--file', archive, '--sort=name', '--mtime=@1',
    '--owner=0', '--group=0', '--numeric-owner', '--mode=go=', ...names]);
  console.log(`${archive}: ${statSync(archive).size} bytes`);
}

const release = archived.find(({ name }) => name === process.argv[2]);
if (!release || process.argv.length !== 4) {
  console.error('usage: node make_archive.mjs NAME_IN_RELEASES_TXT FOLDER_OF_ITS_EVENTD');
  process.exit(2);
}
// RocksDB writes the host name into each table file, so run again under a neutral one.
if (hostname() !== 'example') {
  const { status, error } = spawnSync('unshare', ['--map-root-user', '--uts',
    'sh', '-c', 'hostname example && exec "$@"', 'sh', ...process.argv], { stdio: 'inherit' });
  assert.ifError(error);
  process.exit(status ?? 1);
}

const programs = resolve(process.argv[3]);
const folder = mkdtempSync(join(tmpdir(), 'eventd-archive-'));
const cleanups = [];
process.chdir(folder);
try {
  const isInOneLog = await fill({ after: (cleanup) => cleanups.push(cleanup) }, release, programs, '.');
  assert.ok(isInOneLog, 'eventd has begun a new write-ahead log; try again on an idle machine');
  pack(release.archive);
} finally {
  await Promise.all(cleanups.map((cleanup) => cleanup()));
  removeFolder(folder);
}
