// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Kafka for tests: the brokers that EVENTD_TEST_KAFKA names, a real broker of the
// test's own in `tools/soak --long`, or else the mock cluster of librdkafka. kcat
// reads and writes, and kafka_tool.cpp does the rest.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { run } from './client_tools.mjs';
import { ownPrefix } from './engine_scene.mjs';
import { binDir, inTime, isLong, patienceMs } from './fixture.mjs';
import { until } from './inbox.mjs';
import { startBrokers } from './kafka_brokers.mjs';

const externalServers = process.env.EVENTD_TEST_KAFKA;

/** The options of a test that calls `startKafkaCluster`. */
export const ownKafkaOnly = { skip: !isLong && 'NOT RUN: needs a real Kafka, which tools/soak --long starts' };

/** The options of a test that needs more than the mock can do. */
export const realKafkaOnly = { skip: !externalServers && ownKafkaOnly.skip };

/** Returns a client of `servers`. If that is empty, it starts a mock of its own. */
async function connect(t, servers) {
  const child = spawn(join(binDir, 'kafka_tool'), [servers], { stdio: ['pipe', 'pipe', 'inherit'] });
  const kafka = new Kafka(child, !servers);
  t.after(() => kafka.removeTopics().finally(() => child.kill('SIGKILL')));
  await once(child, 'spawn');
  kafka.servers = await kafka.ask();
  kafka.flags = ['--kafka-servers', kafka.servers];
  return kafka;
}

export const startMock = (t) => connect(t, '');

/** Starts real brokers, and returns a client that has them as `brokers`. */
export async function startKafkaCluster(t, count, settings) {
  const brokers = await startBrokers(t, count, settings);
  return Object.assign(await connect(t, brokers.map(({ address }) => address).join()), { brokers });
}

export function startKafka(t) {
  if (externalServers)
    return connect(t, externalServers);
  return isLong ? startKafkaCluster(t, 1) : startMock(t);
}

class Kafka {
  name = 'kafka';
  kind = 'KafkaChannel';
  brokerClass = 'Kafka';
  #child;
  #answers;

  constructor(child, isMock) {
    this.#child = child;
    this.#answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    this.isMock = isMock;
  }

  /** Gives kafka_tool a command, and returns its answer. */
  async ask(...words) {
    if (words.length > 0)
      this.#child.stdin.write(`${words.join(' ')}\n`);
    const { value } = await inTime(this.#answers.next(), `kafka_tool ${words}`);
    if (!value?.startsWith('ok '))
      throw new Error(`kafka_tool: ${value ?? 'it has ended'}`);
    return value.slice('ok '.length);
  }

  async #kcat(words, input, output = 'stdout') {
    const running = run('kcat', ['-b', this.servers, '-q', '-X', 'fetch.wait.max.ms=10', ...words],
      { timeout: patienceMs, maxBuffer: 1 << 24 });
    running.child.stdin.end(input);
    return (await running)[output];
  }

  topicOf(namespace, name, kind) {
    return kind === 'Broker' ? `knative-broker-${namespace}-${name}`
      : `knative-messaging-kafka.${namespace}.${name}`;
  }

  /** Returns the number of partitions of each topic that has all its leaders. */
  async topics() {
    const { topics } = JSON.parse(await this.#kcat(['-L', '-J']));
    return Object.fromEntries(topics.filter((x) => x.partitions.every(({ leader }) => leader >= 0))
      .map((x) => [x.topic, x.partitions.length]));
  }

  /** Returns the id of the broker that leads partition 0. */
  async leaderOf(topic) {
    return JSON.parse(await this.#kcat(['-L', '-J', '-t', topic])).topics[0].partitions[0].leader;
  }

  async leaderServerOf(topic) {
    return this.brokers[await this.leaderOf(topic)];
  }

  async create(topic, partitions = 1, replicas = 1, settings = {}) {
    await this.ask('create', topic, partitions, replicas, ...Object.entries(settings).flat());
    if (!this.isMock)
      await until(() => this.topics(), { [topic]: partitions });
  }

  /** The mock has no CreateTopics, so there eventd has to adopt a topic. */
  async prepare(topic, partitions) {
    if (this.isMock)
      await this.create(topic, partitions);
  }

  /** Only external brokers outlive the test. */
  async removeTopics() {
    if (this.isMock || this.brokers || !this.servers)
      return;
    for (const topic of Object.keys(await this.topics()).filter((x) => x.includes(ownPrefix)))
      await this.ask('delete', topic).catch(() => {}); // eventd may be deleting it, too.
  }

  /** Writes a record for each `KEY|VALUE` or `VALUE`, and places it as Java does. */
  write(topic, lines, headers = {}) {
    return this.#kcat(['-P', '-t', topic, '-K', '|', '-X', 'partitioner=murmur2_random',
      ...Object.entries(headers).flatMap((x) => ['-H', x.join('=')])], `${lines.join('\n')}\n`);
  }

  /** Returns all records, with `partition`, `offset`, `key`, `headers` and `payload`. */
  async read(topic) {
    const lines = (await this.#kcat(['-C', '-t', topic, '-e', '-J'])).split('\n').filter(Boolean);
    return lines.map((x) => JSON.parse(x)).map(({ headers = [], ...x }) => ({
      ...x,
      headers: Object.fromEntries(headers.flatMap((name, i) => i % 2 ? [] : [[name, headers[i + 1]]])),
    }));
  }

  /** Returns the codec of each fetched set of records. Only librdkafka's debug log shows it. */
  async codecs(topic) {
    const log = await this.#kcat(['-C', '-t', topic, '-e', '-d', 'fetch'], undefined, 'stderr');
    return [...log.matchAll(/Enqueue [1-9].*, (\w+)\)$/gm)].map(([, codec]) => codec);
  }

  /** Returns a group's offset in partition 0. With an `offset`, it commits that first. */
  async position(topic, group, ...offset) {
    return Number(await this.ask('position', topic, 0, group, ...offset));
  }
}
