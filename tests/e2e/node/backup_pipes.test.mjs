// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Backups through standard output and input, and the metric that tells their age.

import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { run } from '../support/client_tools.mjs';
import { binDir, launch, patienceMs } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, event } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

// This is more than a pipe holds.
const stored = [event(0, { data: randomBytes(300_000).toString('hex') }), event(1)];
const backUp = 'eventctl --server "$server" backup';
const restore = 'eventd --listen 127.0.0.1:0 --data-dir restored --restore - --restore-only';

/** Starts a node with events. `sh` runs a line in `folder`, and returns how it has ended. */
async function start(t) {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  await at.publish(stored);
  const folder = newFolder(t);
  const sh = (line) => {
    const running = run('bash', ['--norc', '-o', 'pipefail', '-c', line], {
      cwd: folder, timeout: patienceMs, killSignal: 'SIGKILL',
      env: { ...process.env, PATH: `${binDir}:${process.env.PATH}`, server: at.node.url },
    });
    return Object.assign(running.then((x) => ({ code: 0, ...x }), (x) => x), { child: running.child });
  };
  const lastBackup = async () => Number(
    (await at.get('/metrics')).match(/^eventd_backup_timestamp_seconds (.*)/m)[1]);
  return { node: at.node, folder, sh, lastBackup };
}

test('a backup goes through a pipe into a restore', async (t) => {
  const { folder, sh } = await start(t);
  has(await sh(`${backUp} - | ${restore}`), { code: 0, stdout: '', stderr: /wrote to standard output/ });
  has(await sh(`${restore} </dev/null`), { code: 2, stderr: /empty/ });
  const copy = await launch(t, ['--data-dir', join(folder, 'restored')]);
  has(await new Scene(t, copy).get('channels/c/events').finally(() => stop(copy)), stored);
});

test('--verify passes only a whole backup, and needs no node', async (t) => {
  const { node, sh } = await start(t);
  has(await sh(`${backUp} file`), { code: 0 });
  await stop(node);
  for (const line of ['--verify file', '--verify - <file'])
    has(await sh(`${backUp} ${line}`), { code: 0, stdout: /complete backup of node 1, taken at 20/ });
  for (const input of ['true', 'head -c 100000 file', 'head -c -1 file', 'cat file file', 'tr a b <file', 'echo text'])
    has({ input, ...await sh(`${input} >other; ${backUp} --verify other`) }, { code: (x) => x > 0, stderr: /other / });
  has(await sh(`${backUp} --verify none`), { code: (x) => x > 0, stderr: /none: No such file/ });
});

test('a restore leaves nothing if its input is not a whole backup, or if it is stopped', async (t) => {
  const { folder, sh } = await start(t);
  has(await sh(`${backUp} - >file`), { code: 0 });
  for (const input of ['true', 'head -c 100000 file', 'head -c -1 file', 'cat file file']) {
    has({ input, ...await sh(`${input} | ${restore}`) }, { code: 2, stderr: /standard input/ });
    has(readdirSync(folder), ['file']);
  }
  const waiting = sh(`exec ${restore}`); // Its input stays open and silent.
  await until(() => existsSync(join(folder, 'restored/restore.partial')));
  waiting.child.kill('SIGTERM');
  has(await waiting, { code: (x) => x > 0, stderr: /interrupted/ });
  has(readdirSync(folder), ['file']);
});

test('a backup that fails or is not confirmed does not count', async (t) => {
  const { sh, lastBackup } = await start(t);
  for (const [rest, result] of [
    ['- | head -c 6', { code: (x) => x > 0, stdout: 'eventd' }],
    ['- >/dev/full', { code: (x) => x > 0, stderr: /No space left/ }],
    ['- --no-confirm >piped', { code: 0 }],
    ['file --no-confirm', { code: 0 }],
    ['file --confirm', { code: 2, stderr: /alone/ }],
  ]) {
    // The node may not have noticed yet that the last reader has left.
    await until(() => sh(`${backUp} ${rest}`), result);
    has({ rest, time: await lastBackup() }, { time: 0 });
  }
});

for (const rest of ['file', '- | cat >file', '--confirm']) {
  test(`"backup ${rest}" sets the time of the last backup, which survives a kill`, async (t) => {
    const { node, sh, lastBackup } = await start(t);
    const began = Math.floor(Date.now() / 1000);
    has(await sh(`${backUp} ${rest}`), { code: 0 });
    const time = has(await lastBackup(), (x) => x >= began && x <= Date.now() / 1000);
    await stop(node);
    await node.start();
    has(await lastBackup(), time);
  });
}
