// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A cluster of three real nodes, whose leader can be killed.

import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { bearer, inFolder, inTime, launch } from './fixture.mjs';

const nodeIds = [1, 2, 3];

/** A port that nobody listens on now. */
export async function freePort(host = '127.0.0.1') {
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  await once(server, 'close');
  return port;
}

/** Starts three nodes with `start`, and waits until all shards are healthy. */
export async function startCluster(t, flags = [], start = launch) {
  const hosts = nodeIds.map((id) => `127.0.0.${id}`);
  const links = await Promise.all(
    hosts.map(async (host) => `${host}:${await freePort(host)}`));
  const peers = nodeIds.map((id, i) => `${id}=${links[i]}`).join();
  const nodes = await inFolder(t, (dir) => Promise.all(
    nodeIds.map((id, i) => start(t, [
      '--listen', `${hosts[i]}:0`,
      '--data-dir', join(dir, String(id)),
      '--node-id', String(id),
      '--cluster-listen', links[i],
      '--peers', peers,
      ...flags,
    ]))));
  const cluster = new Cluster(nodes);
  await inTime(cluster.becomeHealthy(), 'the start of the cluster');
  return cluster;
}

class Cluster {
  constructor(nodes) {
    this.nodes = nodes;
  }

  /** Where a client talks to: a node that lives on when the leader dies. */
  get follower() {
    return this.nodes.find((node, i) => nodeIds[i] !== this.leader);
  }

  get url() {
    return this.follower.url;
  }

  async becomeHealthy() {
    for (;; await sleep(50)) {
      const [{ url, token }] = this.nodes;
      const answer = await fetch(`${url}/v1/cluster`, { headers: bearer(token) });
      const { shards } = await answer.json();
      if (shards?.every((shard) => shard.leader && shard.health === 'ok')) {
        this.leader = shards[0].leader;
        return;
      }
    }
  }

  /** Kills the leader of shard 0, which keeps the objects. */
  async killLeader() {
    const node = this.nodes[nodeIds.indexOf(this.leader)];
    node.child.kill('SIGKILL');
    await node.ended;
  }
}
