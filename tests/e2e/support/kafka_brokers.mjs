// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Real Kafka brokers and their ZooKeeper on loopback, from tools/install/kafka.

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { freePort, startServer } from '../../../tools/bench/launcher.mjs';
import { run } from './client_tools.mjs';
import { range, until } from './inbox.mjs';

const installer = fileURLToPath(new URL('../../../tools/install/kafka', import.meta.url));

/** Starts a Java server. `configure(dataDir, port)` returns its properties. */
async function startJava(t, mainClass, ready, configure) {
  const home = (await run(installer, [])).stdout.trim();
  const port = await freePort();
  const ownDir = mkdtempSync(join(tmpdir(), 'eventd-kafka-'));
  const file = join(ownDir, 'server.properties');
  writeFileSync(file, Object.entries(configure(join(ownDir, 'data'), port))
    .map(([name, value]) => `${name}=${value}\n`).join(''));
  const server = await startServer(t, join(home, 'java/bin/java'), [
    '-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', // Starts quickly on few cores.
    '-XX:-UsePerfData', `-Djava.io.tmpdir=${ownDir}`, // Leaves no files after SIGKILL.
    '-Dzookeeper.jmx.log4j.disable=true', '-cp', join(home, 'jars/*'), mainClass, file,
  ], ready, { ownDir });
  return Object.assign(server, { address: `127.0.0.1:${port}` });
}

const startZooKeeper = (t) => startJava(t, 'org.apache.zookeeper.server.ZooKeeperServerMain',
  /binding to port/, (dataDir, clientPort) => ({ dataDir, clientPort, clientPortAddress: '127.0.0.1' }));

async function startBroker(t, zooKeeper, id, replicas, settings) {
  const broker = await startJava(t, 'kafka.Kafka', /\[KafkaServer id=\d+\] started/, (dataDir, port) => ({
    'broker.id': id,
    'listeners': `PLAINTEXT://127.0.0.1:${port}`,
    'log.dirs': dataDir,
    'zookeeper.connect': zooKeeper.address,
    'zookeeper.connection.timeout.ms': 60_000,
    'offsets.topic.num.partitions': 1,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.num.partitions': 1,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': 1,
    'group.initial.rebalance.delay.ms': 0,
    'log.retention.check.interval.ms': 500,
    'log.cleaner.dedupe.buffer.size': 4 << 20,
    ...settings,
  }));
  // After a kill, a broker refuses to start until ZooKeeper has expired its old session.
  const { start } = broker;
  broker.start = () => until(() => start().then(() => 'started', String), 'started');
  return broker;
}

/** Starts a cluster. Returns its brokers as `startServer` does, each with its `address`. */
export async function startBrokers(t, count, settings) {
  const zooKeeper = await startZooKeeper(t);
  const brokers = await Promise.all(range(count).map((id) => startBroker(t, zooKeeper, id, count, settings)));
  for (const { address } of brokers) {
    await until(() => run('kcat', ['-b', address, '-L']).then(({ stdout }) => stdout, String),
      new RegExp(` ${count} brokers:`));
  }
  return brokers;
}
