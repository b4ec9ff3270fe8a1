// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// eventd deletes no file that it did not write. tests/storage/rocks has the rules for each name.

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';

import { eventctl, run } from '../support/client_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { binDir, inTime, launch, patienceMs } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

function put(dir, names) {
  for (const name of names) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), 'mine\n');
  }
}
const lost = (dir, names) => names.filter((x) => !existsSync(join(dir, x)) || readFileSync(join(dir, x), 'utf8') !== 'mine\n');
const eventd = (dir, ...flags) => run(join(binDir, 'eventd'), ['--data-dir', dir, '--listen', '127.0.0.1:0', ...flags],
  { timeout: patienceMs }).catch((x) => x);

async function stop(node, signal) {
  node.child.kill(signal);
  await inTime(node.ended, 'the stop');
}

const names = ['20270108.log', '20270108.sst', '1.dbtmp', 'MANIFEST-20270108', 'OPTIONS-2027', 'LOG.old.1', 'SPARE-1', 'x.trash',
  'archive/20270108.log', 'index/partial', 'index/2027-1-8.subjects', 'instances/eventd-notes/a', 'checkpoint.partial/1.sst',
  'salvage.partial/notes'];

test('foreign files outlive a backup, a reclaim, a kill and a salvage', async (t) => {
  const node = await launch(t, ['--shards', '1']);
  const at = new Scene(t, node);
  await at.createChannel();
  put(node.dir, names);
  await at.publish(events(3));
  await eventctl(node, 'backup', join(newFolder(t), 'backup'));
  has(await at.http('POST', '/v1/reclaim'), { status: 200 });
  await stop(node, 'SIGKILL');
  await node.start();
  await at.holds('c', { length: 3 });
  await stop(node, 'SIGTERM');
  has(await eventd(node.dir, '--salvage'), { stderr: /salvage.partial has data that eventd has not written/ });
  has(lost(node.dir, names), []);

  rmSync(join(node.dir, 'salvage.partial'), { recursive: true });
  rmSync(join(node.dir, 'CURRENT'));
  const salvaged = await launch(t, ['--data-dir', node.dir, '--salvage']);
  await new Scene(t, salvaged).holds('c', { length: 3 });
  has(lost(node.dir, names), ['salvage.partial/notes']);
  await stop(salvaged, 'SIGTERM');
});

test('a quarantine takes only the files of the database', async (t) => {
  const { nodes } = await startCluster(t, ['--shards', '1']);
  const [first, , node] = nodes;
  await new Scene(t, first).createChannel();
  await stop(node, 'SIGKILL');
  put(node.dir, [...names, 'notes.txt']);
  rmSync(join(node.dir, 'CURRENT'));
  await node.start();
  has(existsSync(join(node.dir, 'damaged-1/REASON')), true);
  await until(() => new Scene(t, node).http('POST', '/v1/reclaim').then(() => existsSync(join(node.dir, 'damaged-1'))), false);
  has(lost(node.dir, [...names, 'notes.txt']), []);
});

test('a start and a restore refuse if a foreign file is in their way', async (t) => {
  for (const name of ['LOG', 'CURRENT', 'audit/changes.2.log', 'restore.partial/notes']) {
    const dir = newFolder(t);
    const flags = name.startsWith('restore') ? ['--restore', '/dev/null'] : ['--audit-dir', join(dir, 'audit')];
    put(dir, [name]);
    has([name, await eventd(dir, ...flags)], [name, { stderr: /eventd needs that name/ }]);
    has(lost(dir, [name]), []);
  }
});
