// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lets a released eventd fill a data directory, and packs it for data.test.mjs.
//
// The archive has `data`, `answers.json`, and a `backup` if the release can make one. Each part
// of contents.mjs is there twice: the namespace `tables` is in table files, and `wal` only in
// the write-ahead log of a node that was killed.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { removeFolder, startEventd } from '../../../tools/bench/launcher.mjs';

import { AmqpScene, launchAmqp, stop } from '../amqp/amqp_scene.mjs';
import { has } from '../support/inbox.mjs';

import { partsOf } from './contents.mjs';
import { releases } from './releases.mjs';

async function fill(owner, release, programs) {
  const start = (_, flags) => startEventd(owner, programs, flags);
  const flags = ['--data-dir', 'data', '--shards', '2'];
  const node = await (release.parts.includes('queues')
    ? launchAmqp(owner, flags, start) : start(owner, flags));
  const answers = { tables: {}, wal: {} };
  const fillNamespace = async (namespace) => {
    for (const [name, part] of partsOf(release))
      answers[namespace][name] = await part.fill(new AmqpScene(owner, node, namespace));
  };
  await fillNamespace('tables');
  has(await stop(node, 'SIGTERM'), [0, null]);
  await node.start();
  const logsBefore = filesLike(/\.log$/);
  await fillNamespace('wal');
  await sleep(3000); // No request tells when the cursors have been stored.
  if (release.parts.includes('backup')) {
    const answer = await new AmqpScene(owner, node).http('POST', '/v1/backup');
    writeFileSync('backup', has(answer, { status: 200 }).bytes);
  }
  await stop(node);
  assert.deepEqual(filesLike(/\.log$/), logsBefore, 'eventd has flushed its write-ahead log');
  writeFileSync('answers.json', JSON.stringify(answers));
}

function filesLike(pattern) {
  return readdirSync('data').filter((name) => pattern.test(name)).map((name) => join('data', name));
}

function pack(archive) {
  // RocksDB's diagnostic log describes the machine.
  filesLike(/^LOG/).forEach((file) => rmSync(file));
  const names = readdirSync('.');
  for (const file of [...filesLike(/./), ...names.filter((name) => name !== 'data')]) {
    assert.ok(statSync(file).isFile(), `${file} is a folder, which may hold keys`);
    assert.ok(!readFileSync(file).includes(process.cwd()), `${file} holds a path of this machine`);
  }
  execFileSync('tar', ['--create', '--xz', '--file', archive, '--sort=name', '--mtime=@1',
    '--owner=0', '--group=0', '--numeric-owner', '--mode=go=', ...names]);
  console.log(`${archive}: ${statSync(archive).size} bytes`);
}

const release = releases.find(({ name }) => name === process.argv[2]);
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
  await fill({ after: (cleanup) => cleanups.push(cleanup) }, release, programs);
  pack(release.archive);
} finally {
  await Promise.all(cleanups.map((cleanup) => cleanup()));
  removeFolder(folder);
}
