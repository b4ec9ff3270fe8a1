// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Three nodes at three sites, and messages that take seconds between them.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream/promises';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startCluster } from '../support/cluster.mjs';
import { has, pluck } from '../support/inbox.mjs';

import { AmqpScene, launchAmqp } from './amqp_scene.mjs';

const bytesPerMs = 5_000;

/** Returns the entry of `--peers` for a relay to this peer. Its connections share the rate. */
async function slowLink(t, peer) {
  const [id, host, port] = peer.split(/[=:]/);
  let freeAt = 0;
  async function* throttle(chunks) {
    for await (const chunk of chunks) {
      freeAt = Math.max(freeAt, Date.now() - 20) + chunk.length / bytesPerMs;
      await sleep(Math.max(0, freeAt - Date.now()));
      yield chunk;
    }
  }
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host, port, noDelay: true });
    pipeline(near, throttle, far).catch(() => near.destroy());
    pipeline(far, near).catch(() => far.destroy());
  }).listen(0, host);
  t.after(() => server.close());
  await once(server, 'listening');
  return `${id}=${host}:${server.address().port}`;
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
