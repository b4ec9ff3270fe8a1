// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What an operator sees and does when one node of three should not lead.

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { eventctl, run } from '../support/client_tools.mjs';
import { ledWithout, settled, startCluster } from '../support/cluster.mjs';
import { inTime, launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, events } from '../support/scene.mjs';
import { needsMount, smallDisk } from '../support/small_disk.mjs';

const page = async (node, path) => (await fetch(node.url + path)).text();
const table = async (node) => (await eventctl(node, 'cluster', '-o', 'table')).stdout;

test('a cordon keeps the leads off a node, also after a restart', async (t) => {
  const { nodes: [first, second] } = await startCluster(t);
  has(await eventctl(second, 'cluster', 'cordon', '1'), { stdout: 'node/1 cordoned\n' });
  await ledWithout(second, 1);
  assert.match(await table(second), /^1 .* it is cordoned$/m);

  await eventctl(second, 'cluster', 'safe-to-stop', '1', '--wait');
  first.child.kill('SIGTERM');
  await inTime(first.ended, 'the stop');
  await assert.rejects(eventctl(second, 'cluster', 'safe-to-stop', '2'), { code: 1, stderr: /node 1 is/ });
  assert.equal((await fetch(`${second.url}/readyz/safe-to-stop`)).status, 503);

  await first.start();
  await until(() => page(second, '/readyz/safe-to-stop'), 'ok\n');
  await until(() => page(first, '/metrics'), /^eventd_node_unfit{reason="cordoned"} 1$/m);
  await eventctl(second, 'cluster', 'uncordon', 'node/1');
  await settled(second);
});

test('no node is safe to stop while another one waits out its shutdown delay', soakOnly, async (t) => {
  const { nodes: [first, second] } = await startCluster(t, ['--shutdown-delay', '20']);
  await until(() => page(first, '/readyz/balancer'), 'ok\n'); // Without a balancer, there is no delay.
  await until(() => page(second, '/readyz/safe-to-stop'), 'ok\n');
  first.child.kill('SIGTERM');
  await until(() => page(second, '/readyz/safe-to-stop'), /node 1 is stopping/);
  assert.equal((await fetch(`${first.url}/readyz/balancer`)).status, 503);
  assert.equal((await fetch(`${first.url}/livez`)).status, 200);
});

test('one full disk stops no channel, and its node leads again with room',
  { ...soakOnly, skip: soakOnly.skip || needsMount.skip }, async (t) => {
    const disk = await smallDisk(t, '300m');
    const { nodes } = await startCluster(t, [], (_, flags) => launch(t,
      flags.includes('127.0.0.3:0') ? [...flags, '--data-dir', join(disk, 'data')] : flags));
    const at = new Scene(t, nodes[2]);
    for (const n of range(3))
      await at.createChannel(`c${n}`);
    await run('fallocate', ['--length', '200M', join(disk, 'other')]);
    await ledWithout(nodes[0], 3);
    for (const n of range(3))
      await at.publish(events(3), `c${n}`);
    assert.match(await table(nodes[0]), /^3 .* its disk is full/m);
    assert.match(await page(nodes[0], '/readyz/safe-to-stop'), /node 3 has/);
    await until(() => nodes[2].log, /gets the lead, because this node is unfit: its disk is full/);
    rmSync(join(disk, 'other'));
    await settled(nodes[0]);
  });
