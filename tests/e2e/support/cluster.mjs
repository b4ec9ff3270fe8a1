// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A cluster of three real nodes, whose leader can be killed.

import { nodeIds, startNodes, withDefaults } from '../../../tools/bench/launcher.mjs';

import { bearer, inTime, launch } from './fixture.mjs';
import { until } from './inbox.mjs';

// Few shards settle soon, and a short stall starts no election.
const usualFlags = { '--shards': '3', '--election-timeout-ms': '800', '--log-level': 'info' };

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
  const nodes = await startNodes(
    (own) => start(t, [...own, ...withDefaults(flags, usualFlags)]));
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

  /** A node for clients, which stays alive when the leader dies. */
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
