// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A cluster of three real nodes, whose leader can be killed.

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';

import { bearer, inFolder, inTime, launch } from './fixture.mjs';
import { until } from './inbox.mjs';

const nodeIds = [1, 2, 3];

// Few shards settle soon, and a short stall starts no election.
const usualFlags = [['--shards', '3'], ['--election-timeout-ms', '800']];

// Below the ports that the system hands out, and those of the C++ tests.
let nextPort = randomInt(11_000, 19_000);

/**
 * A port that stays free while its server is down. To keep other tests away,
 * this process holds the UDP port of the same number until it ends.
 */
export async function freePort(host = '127.0.0.1') {
  const port = nextPort++;
  try {
    await once(createSocket('udp4').unref().bind(port, host), 'listening');
    const server = createServer().listen(port, host);
    await once(server, 'listening');
    await once(server.close(), 'close');
    return port;
  } catch (error) {
    if (error.code === 'EADDRINUSE')
      return freePort(host);
    throw error;
  }
}

/** Waits until `holds` is true of each shard, as this node sees them. */
const untilShards = ({ url, token }, holds) => until(async () => {
  const answer = fetch(`${url}/v1/cluster`, { headers: bearer(token) });
  return (await inTime(answer, 'the state of the cluster')).json();
}, { shards: (all) => all?.every(holds) });

/** Waits until each shard has its preferred leader, so that none is about to move. */
export const settled = (node) => untilShards(node,
  (x) => x.health === 'ok' && x.leader === nodeIds[x.shard % nodeIds.length]);

/** Waits until each shard has a leader other than the node with this id. */
export const ledWithout = (node, id) => untilShards(node, (x) => x.leader && x.leader !== id);

/** Starts three nodes with `start`, and waits until their shards have settled. */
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
      ...usualFlags.filter(([name]) => !flags.includes(name)).flat(),
      ...flags,
    ]))));
  for (const node of nodes)
    node.mayElect = true;
  await settled(nodes[0]);
  return new Cluster(nodes);
}

class Cluster {
  /** The preferred leader of shard 0. It gets the shard back after any election. */
  leader = nodeIds[0];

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

  /** Kills the leader of shard 0, which keeps the objects. */
  async killLeader() {
    const node = this.nodes[nodeIds.indexOf(this.leader)];
    await untilShards(node, (x) => x.shard > 0 || x.leader === this.leader);
    node.child.kill('SIGKILL');
    await node.ended;
  }
}
