// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Three nodes on three servers of an engine, while both are killed and paused.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { settled, startCluster } from '../support/cluster.mjs';
import { EngineScene, byKey, ownPrefix } from '../support/engine_scene.mjs';
import { launch, soakOnly, usualOrLong } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { ownKafkaOnly, startKafkaCluster } from '../support/kafka_server.mjs';
import { startNats } from './nats_server.mjs';
import { event, events } from '../support/scene.mjs';

const [loadMs, faultMs, keys] = [usualOrLong(20_000, 60_000), 3_000, 8];

/** Returns the processes that `startServer` has started, as victims of faults. */
const victimsOf = (servers) => servers.map((x) => ({
  signal: (name) => x.child.kill(name),
  revive: () => x.ended.then(() => x.start()),
}));

/** Publishes the events of one key, each until it is acknowledged, and returns their number. */
async function publish(nodes, namespace, key, run) {
  let [n, turn] = [0, key];
  while (!run.isOver) {
    const body = JSON.stringify(event(`${key}-${n}`, { partitionkey: `key${key}` }));
    const status = await fetch(`${nodes[turn % nodes.length].url}/${namespace}/c`, {
      method: 'POST', body, headers: { 'content-type': 'application/cloudevents+json' },
      signal: AbortSignal.timeout(7_000),
    }).then((x) => x.text().then(() => x.status)).catch(() => 503);
    if (status === 202)
      ++n;
    else if (status === 503 || status === 429)
      ++turn;
    else
      run.surprises.push(status);
    await sleep(status === 202 ? 10 : 100);
  }
  return n;
}

/** Kills or pauses one server or node at a time, until each kind of fault has happened. */
async function disturb(servers, nodes) {
  let faults = 0;
  for (const end = Date.now() + loadMs; faults < 4 || Date.now() < end; ++faults) {
    await sleep(faultMs);
    const victim = (faults % 2 ? victimsOf(nodes) : servers)[faults % 3];
    const isKill = faults % 4 < 2;
    victim.signal(isKill ? 'SIGKILL' : 'SIGSTOP');
    await sleep(isKill ? faultMs : 2 * faultMs);
    await (isKill ? victim.revive() : victim.signal('SIGCONT'));
  }
  return faults;
}

async function readAll(at, partitions) {
  const all = [];
  for (const partition of range(partitions)) {
    for (let from = 0, end = 1; from < end;) {
      const { body, headers } = await until(() => at.read({ partition, from }), { status: 200 });
      all.push(...body);
      [from, end] = [Number(headers['eventd-next-offset']), Number(headers['eventd-end-offset'])];
    }
  }
  return all;
}

async function survive(t, engine, servers, spec) {
  const { nodes } = await startCluster(t, [...engine.flags, '--log-level', 'warn']);
  const at = new EngineScene(t, Object.assign(nodes[0], { engine }), ownPrefix);
  const { eventd } = await at.channelIn('c', spec);
  const sink = await at.follow(
    { spec: { delivery: { retry: 1_000, backoffPolicy: 'linear', backoffDelay: 'PT0.1S' } } });
  const run = { isOver: false, surprises: [] };
  const publishers = Promise.all(range(keys).map((key) => publish(nodes, at.namespace, key, run)));
  const faults = await disturb(servers, nodes).then((n) => sleep(faultMs, n))
    .finally(() => run.isOver = true);
  const counts = await publishers;
  await settled(at.node);
  await at.reaches('Channel', 'c');

  const acknowledged = counts.reduce((x, y) => x + y);
  for (const [where, look] of [
    ['in the log', () => readAll(at, eventd.partitions)], ['at the subscriber', () => sink.all()],
  ]) {
    let all;
    const lastIds = counts.map((n, key) => `${key}-${n - 1}`);
    await until(async () => {
      const found = new Set((all = await look()).map((x) => x.id));
      return lastIds.filter((id) => !found.has(id));
    }, []);
    // After the last acknowledged event, there may be one whose outcome was unknown.
    const firsts = byKey(all);
    for (const [key, n] of counts.entries())
      assert.deepEqual(firsts[`key${key}`].slice(0, n), range(n).map((i) => `${key}-${i}`), where);
    t.diagnostic(`${engine.name}, ${faults} faults: ${acknowledged} acknowledged, none missing ${where}, `
      + `${all.length - Object.values(firsts).flat().length} came twice`);
  }
  has({ acknowledged, ...run }, { acknowledged: (n) => n > 500, surprises: [] });
}

// NATS 2.9.10 sometimes fails this by itself: see "Use a NATS cluster" in docs/how-to/nats.md.
test('on three NATS servers, nothing is lost and each key keeps its order', soakOnly, async (t) => {
  const nats = await startNats(t, 3);
  await survive(t, nats, victimsOf(nats.servers), { stream: { config: { replicas: 3 } } });
});

test('on three Kafka brokers, nothing is lost and each key keeps its order',
  { ...soakOnly, skip: soakOnly.skip || ownKafkaOnly.skip }, async (t) => {
    const kafka = await startKafkaCluster(t, 3);
    await kafka.create(kafka.topicOf(ownPrefix, 'c'), 6, 3, { 'min.insync.replicas': 2 });
    await survive(t, kafka, victimsOf(kafka.brokers), { numPartitions: 6, replicationFactor: 3 });
  });

test('a follower of Kafka that stalls doubles no batch',
  { ...soakOnly, skip: soakOnly.skip || ownKafkaOnly.skip }, async (t) => {
    const kafka = await startKafkaCluster(t, 2, { 'zookeeper.session.timeout.ms': 30_000, 'replica.lag.time.max.ms': 30_000 });
    const at = new EngineScene(t, Object.assign(await launch(t, kafka.flags), { engine: kafka }), ownPrefix);
    await at.channelIn('c', { replicationFactor: 2 });
    await at.insist(events(1));
    const follower = kafka.brokers[1 - await kafka.leaderOf(at.topic)].child;
    follower.kill('SIGSTOP');
    for (let tries = 0; tries < 2; ++tries)
      has(await at.offer(events(100, 1)), { status: 503 });
    follower.kill('SIGCONT');
    await at.insist(events(100, 1));
    await at.insist(events(1, 101));
    has(await readAll(at, 1), events(102));
  });

test('a NATS cluster takes a batch that repeats an event', soakOnly, async (t) => {
  const nats = await startNats(t, 3);
  const at = new EngineScene(t, Object.assign(await launch(t, nats.flags), { engine: nats }), ownPrefix);
  await at.channelIn();
  await at.insist(events(1));
  for (const id of range(20, 1))
    has(await at.offer([event(id), event(id)]), { status: 202, headers: { 'eventd-duplicates': '1' } });
  has(await readAll(at, 1), events(21));
});
