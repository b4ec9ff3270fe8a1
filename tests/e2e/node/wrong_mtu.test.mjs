// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The links of one node pass small packets, and hang at the first large one.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { test } from 'node:test';

import { ledWithout, settled, startCluster } from '../support/cluster.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, event } from '../support/scene.mjs';

/** Passes data on until `isLost` is true of a chunk. After that, not even the end arrives. */
function pass(source, target, isLost) {
  let hangs = false;
  source.on('data', (chunk) => (hangs ||= isLost(chunk)) || target.write(chunk))
    .on('error', () => source.destroy())
    .on('close', () => hangs || target.destroy());
}

/** Returns the entry of `--peers` for a relay from the node `own` to this peer. */
async function relayed(t, own, peer, isLost) {
  const [id, host, port] = peer.split(/[=:]/);
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host, port, noDelay: true });
    t.after(() => [near, far].forEach((socket) => socket.destroy()));
    pass(near, far, (chunk) => isLost(own, id, chunk.length));
    pass(far, near, (chunk) => isLost(id, own, chunk.length));
  }).listen(0, host);
  t.after(() => server.close());
  await once(server, 'listening');
  return `${id}=${host}:${server.address().port}`;
}

const launchBehind = (isLost) => async (t, flags) => {
  const at = flags.indexOf('--peers') + 1;
  const own = flags[flags.indexOf('--node-id') + 1];
  const peers = await Promise.all(flags[at].split(',').map(
    (peer) => peer.startsWith(`${own}=`) ? peer : relayed(t, own, peer, isLost)));
  return launch(t, flags.map((flag, i) => i === at ? peers.join() : flag));
};

const faults = [
  ['in both directions', (from, to, bytes) => [from, to].includes('1') && bytes > 1_400, {}],
  ['that it sends', (from, to, bytes) => from === '1' && bytes > 1_400, soakOnly],
  ['that it receives', (from, to, bytes) => to === '1' && bytes > 1_400, soakOnly],
];

for (const [which, isLost, options] of faults)
  test(`a leader that loses large packets ${which} gives way, and recovers`, options, async (t) => {
    let isBroken = false;
    const { nodes } = await startCluster(t, [],
      launchBehind((...packet) => isBroken && isLost(...packet)));
    const [first, second] = nodes.map((node) => new Scene(t, node));
    const publish = (at, id) => Promise.all(range(3).map(
      (n) => at.publish([event(id, { data: 'x'.repeat(8_000) })], `c${n}`)));
    for (const n of range(3))
      await second.createChannel(`c${n}`);
    const before = await second.get('/v1/cluster');

    isBroken = true;
    await publish(second, 1);
    await ledWithout(nodes[1], 1);
    const degraded = { unfit: [{ reason: 'link', message: /check the MTU$/ }] };
    for (const at of [first, second])
      await until(() => at.get('/v1/cluster'), { nodes: [degraded, { unfit: [] }, { unfit: [] }] });
    await publish(second, 2);

    isBroken = false;
    await until(() => second.get('/v1/cluster'), { nodes: (all) => all[0].unfit.length === 0 });
    await settled(nodes[1]);
    await publish(first, 3);
    const termsOfOthers = ({ shards }) => shards.slice(1).map((shard) => shard.term);
    has(termsOfOthers(await second.get('/v1/cluster')), termsOfOthers(before));
  });
