// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Three nodes at three sites, and messages that take seconds between them.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import test from 'node:test';
import { Worker } from 'node:worker_threads';

import { startCluster } from '../support/cluster.mjs';
import { has, pluck } from '../support/inbox.mjs';

import { AmqpScene, launchAmqp } from './amqp_scene.mjs';

const bytesPerMs = 5_000;

/**
 * Returns the entry of `--peers` for a relay to this peer. The relay has its own thread,
 * because the clients block this one while they encode their messages.
 */
async function slowLink(t, peer) {
  const [id, host, port] = peer.split(/[=:]/);
  const relay = new Worker(new URL('../support/slow_link.mjs', import.meta.url),
    { workerData: { host, port, bytesPerMs } });
  t.after(() => relay.terminate());
  const [relayPort] = await once(relay, 'message');
  return `${id}=${host}:${relayPort}`;
}

async function launchFarAway(t, flags) {
  const at = flags.indexOf('--peers') + 1;
  const own = `${flags[flags.indexOf('--node-id') + 1]}=`;
  const peers = await Promise.all(
    flags[at].split(',').map((peer) => peer.startsWith(own) ? peer : slowLink(t, peer)));
  return launchAmqp(t, flags.map((flag, i) => i === at ? peers.join() : flag));
}

test('large messages on slow links unseat no leader', { timeout: 180_000 }, async (t) => {
  const { nodes } = await startCluster(t,
    ['--log-level', 'error', '--election-timeout-ms', '1500'], launchFarAway);
  const scenes = nodes.map((node) => new AmqpScene(t, node));
  const clients = await Promise.all(scenes.map((at) => at.client()));
  for (const ch of clients)
    await ch.assertQueue('scans');
  const terms = async () => pluck((await scenes[0].get('/v1/cluster')).shards, 'term');
  const before = await terms();
  const body = randomBytes(15_000_000);
  has(await Promise.all(clients.map((ch) => ch.post('', 'scans', body))), [true, true, true]);
  has(await clients[0].checkQueue('scans'), { messageCount: 3 });
  has(await terms(), before);
});
