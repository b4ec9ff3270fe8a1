// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How soon a group reacts when members come and go.

import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { startNodes } from '../launcher.mjs';

import { Session } from './session.mjs';
import { create, spread, start, startEventd } from './servers.mjs';

/** @import { Plan, Server } from './servers.mjs' */

const holderScript = fileURLToPath(new URL('holder.mjs', import.meta.url));
const joinsPerRound = 12;

/**
 * Milliseconds from the signal until the standby has the holder's event. The
 * holder has only just joined, so a pause costs almost its whole lease.
 * @param {Server} node
 * @param {string} name of a new channel, subscription and group
 * @param {{signal: string, leaseMs: number}} how
 */
async function timeTakeover(node, name, { signal, leaseMs }) {
  const channel = await create(node, 'Channel', { name });
  const annotations
    = { 'eventd.dev/mode': 'exclusive', 'eventd.dev/start': 'earliest' };
  const ref = { apiVersion: 'eventd.dev/v1', kind: 'Group', name };
  await create(node, 'Subscription', { name, annotations },
    { channel, subscriber: { ref } });
  const standby = await Session.open(node);
  await standby.publish(name);
  const holder = await start(process.execPath,
    [holderScript, node.url, name, String(leaseMs)], /^holding$/);
  await standby.ask({ op: 'join', sid: 1, group: name }, 'standby');
  const began = performance.now();
  process.kill(holder.pid, signal);
  const [{ sid, delivery }] = await once(standby, 'event');
  const tookMs = performance.now() - began;
  await standby.ask({ op: 'ack', sid, delivery, id: 2 }, 'acked');
  return tookMs;
}

/** @param {Plan} plan */
export async function takeover(plan) {
  const node = await startEventd(plan);
  const rows = [];
  for (const how of [
    { holder: 'killed', signal: 'SIGKILL', leaseMs: 6000, count: plan.rounds },
    { holder: 'paused', signal: 'SIGSTOP', leaseMs: 3000, count: 1 },
    { holder: 'paused', signal: 'SIGSTOP', leaseMs: 6000, count: 1 },
  ]) {
    const { holder, leaseMs, count } = how;
    const samples = [];
    for (let i = 0; i < count; ++i)
      samples.push(await timeTakeover(node, `${holder}-${leaseMs}-${i}`, how));
    rows.push({ holder, 'lease ms': leaseMs, ...spread(samples) });
  }
  return rows;
}

/** Waits until the cluster is healthy. The caller limits the time. @param {Plan} plan */
async function startCluster(plan) {
  const nodes = await startNodes((flags) => startEventd(plan, ...flags));
  for (;; await sleep(50)) {
    const answer = await fetch(`${nodes[0].url}/v1/cluster`);
    const { shards }
      = /** @type {{shards?: {health: string}[]}} */ (await answer.json());
    if (shards?.every(({ health }) => health === 'ok'))
      return nodes;
  }
}

/**
 * Milliseconds until all watchers have seen what `act` does.
 * @param {Session[]} watchers
 * @param {string} change
 * @param {() => Promise<unknown>} act
 */
async function timeAgreement(watchers, change, act) {
  const began = performance.now();
  const acted = act();
  const seen = await Promise.all(watchers.map((x) => once(x, 'presence')));
  const tookMs = performance.now() - began;
  await acted;
  const [[{ revision }]] = seen;
  if (seen.some(([x]) => x.change !== change || x.revision !== revision))
    throw new Error(`the nodes disagree: ${JSON.stringify(seen)}`);
  return tookMs;
}

/** @param {Plan} plan */
export async function presence(plan) {
  const group = 'agents';
  const nodes = await startCluster(plan);
  const members = await Promise.all(nodes.map((node) => Session.open(node)));
  const watchers = await Promise.all(nodes.map((node) => Session.open(node)));
  // The first member creates the group, which is not measured.
  await members[0].ask({ op: 'join', sid: 0, group }, 'joined');
  for (const watcher of watchers)
    await watcher.ask({ op: 'watch', sid: 0, group }, 'presence');
  const joins = [];
  const leaves = [];
  for (let sid = 1; sid <= joinsPerRound * plan.rounds; ++sid) {
    const member = members[sid % members.length];
    joins.push(await timeAgreement(watchers, 'join',
      () => member.ask({ op: 'join', sid, group }, 'joined')));
    leaves.push(await timeAgreement(watchers, 'leave',
      () => member.ask({ op: 'leave', sid }, 'left')));
  }
  return [
    { change: 'join', ...spread(joins) },
    { change: 'leave', ...spread(leaves) },
  ];
}
