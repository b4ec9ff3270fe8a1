// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Three nodes on three servers of an engine, while both are killed and paused.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { ledWithout, settled, startCluster } from '../support/cluster.mjs';
import { EngineScene, byKey, ownPrefix } from '../support/engine_scene.mjs';
import { alsoInSoak, launch, soakOnly, usualOrLong } from '../support/fixture.mjs';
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

/** Passes connections on to a port, until it is `cut`. */
async function startRelay(t, port) {
  const open = [];
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    open.push(near.on('error', () => {}), far.on('error', () => {}));
    near.pipe(far).pipe(near);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cut = () => {
    server.close();
    open.forEach((x) => x.destroy());
  };
  t.after(cut);
  return { port: server.address().port, cut };
}

/** Publishes the events of one key, each until it is acknowledged, and returns their number. */
async function publish(nodes, namespace, key, run) {
  let [n, turn] = [0, key];
  while (!run.isOver) {
    const began = performance.now();
    const body = JSON.stringify(event(`${key}-${n}`, { partitionkey: `key${key}` }));
    const status = await fetch(`${nodes[turn % nodes.length].url}/${namespace}/c`, {
      method: 'POST', body, headers: { 'content-type': 'application/cloudevents+json' },
      signal: AbortSignal.timeout(7_000),
    }).then((x) => x.text().then(() => x.status)).catch(() => 503);
    run.longestMs = Math.max(run.longestMs ?? 0, performance.now() - began);
    run.refusals = (run.refusals ?? 0) + (status === 202 ? 0 : 1);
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

async function readAll(at, partitions, ...first) {
  const all = [];
  for (const partition of [...first, ...range(partitions)]) {
    for (let from = 0, end = 1; from < end;) {
      const { body, headers } = await until(() => at.read({ partition, from }), { status: 200 });
      all.push(...body);
      [from, end] = [Number(headers['eventd-next-offset']), Number(headers['eventd-end-offset'])];
    }
  }
  return all;
}

const patient = { delivery: { retry: 1_000, backoffPolicy: 'linear', backoffDelay: 'PT0.1S' } };

async function startScene(t, engine) {
  const { nodes } = await startCluster(t, [...engine.flags, '--log-level', 'warn']);
  return [new EngineScene(t, Object.assign(nodes[0], { engine }), ownPrefix), nodes];
}

/** Publishes while `act` runs, and checks what the log and the subscriber have then. */
async function underLoad(at, nodes, sink, act, isExact = false) {
  const { t, engine } = at;
  const run = { isOver: false, surprises: [] };
  const publishers = Promise.all(range(keys).map((key) => publish(nodes, at.namespace, key, run)));
  const faults = await act().then((n) => sleep(faultMs, n)).finally(() => run.isOver = true);
  const counts = await publishers;
  await settled(at.node);
  const { eventd } = await at.reaches('Channel', 'c');

  const acknowledged = counts.reduce((x, y) => x + y);
  for (const [where, look] of [
    ['in the log', () => readAll(at, eventd.partitions, ...eventd.movedAt ? ['sealed'] : [])], ['at the subscriber', () => sink.all()],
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
    if (isExact)
      has(all.length, acknowledged);
  }
  has({ acknowledged, ...run }, { acknowledged: (n) => n > 500, surprises: [] });
  return run;
}

async function survive(t, engine, servers, spec) {
  const [at, nodes] = await startScene(t, engine);
  await at.channelIn('c', spec);
  await underLoad(at, nodes, await at.follow({ spec: patient }), () => disturb(servers, nodes));
}

/** Moves a channel once in peace, and then in clusters whose leaders die during the move. */
async function moveUnderLoad(t, engine, order) {
  for (const [round, victim] of ['nobody', 'the objects', 'the channel', 'the engine'].entries()) {
    await t.test(`with a kill of the leader of ${victim}`, alsoInSoak, async (own) => {
      const [first, nodes] = await startScene(own, engine);
      const at = first.in(`${ownPrefix}r${round}`);
      await at.createChannel();
      const sink = await at.follow({ ordering: 'by-key', spec: patient });
      const { shard } = (await at.reaches('Channel', 'c')).eventd;
      const index = victim === 'the channel' ? shard % nodes.length : 0;
      const client = new EngineScene(own, nodes[(index + 1) % nodes.length], at.namespace);
      const move = () => client.http('POST', 'channels/c/move', order);
      const run = await underLoad(at, nodes, sink, async () => {
        await sleep(1_000);
        if (victim === 'nobody')
          return has(await move(), { status: 200 }) && 0;
        const moving = move();
        await (victim === 'the engine' ? moving : sleep(Math.random() * (order.partitions ? 600 : 60)));
        const [dying] = victimsOf([victim === 'the engine' ? await engine.leaderServerOf(at.topic) : nodes[index]]);
        dying.signal('SIGKILL');
        await moving;
        await sleep(faultMs);
        await dying.revive();
        await until(move, { status: 200 });
        return 1;
      }, victim === 'nobody');
      own.diagnostic(`${engine.name}: the slowest publish took ${Math.round(run.longestMs)} ms`);
      if (victim === 'nobody')
        has(run, { refusals: 0 });
    });
  }
}

test('a channel moves to three NATS servers under load', soakOnly, async (t) => {
  await moveUnderLoad(t, await startNats(t, 3), { to: 'nats' });
});

test('a channel moves to three Kafka brokers under load',
  { ...soakOnly, skip: soakOnly.skip || ownKafkaOnly.skip }, async (t) => {
    await moveUnderLoad(t, await startKafkaCluster(t, 3), { to: 'kafka', partitions: 4 });
  });

test('a node that alone cannot reach NATS hands its shards over', soakOnly, async (t) => {
  const nats = await startNats(t);
  const relay = await startRelay(t, nats.servers[0].port);
  const urls = [nats.url, nats.url, `nats://127.0.0.1:${relay.port}`];
  const { nodes } = await startCluster(t, [], (own, flags) => launch(own,
    [...flags, '--nats-url', urls[flags[flags.indexOf('--node-id') + 1] - 1]]));
  const at = new EngineScene(t, Object.assign(nodes[0], { engine: nats }), ownPrefix);
  const names = range(9).map((i) => `c${i}`);
  const shards = await Promise.all(names.map(async (name) => (await at.channelIn(name)).eventd.shard));
  has(shards.includes(2), true);
  relay.cut();
  await ledWithout(nodes[0], 3);
  has(JSON.stringify(await at.get('/v1/cluster')), /"engine".*cannot reach NATS/);
  for (const name of names)
    await at.insist(events(1), name);
});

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
