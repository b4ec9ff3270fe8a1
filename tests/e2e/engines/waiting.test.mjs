// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Channels, Brokers and sinks that have not reached their engine yet.

import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { EngineScene, ofClass, ownPrefix, refTo, unavailable, withEngine } from '../support/engine_scene.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { startKafka } from '../support/kafka_server.mjs';
import { channelRef, event, events } from '../support/scene.mjs';

const it = withEngine('waiting for an engine', async (t) => (
  Object.assign(await startKafka(t), { flags: [] })));

const refusal = (detail) => ({ ...unavailable, body: { detail } });
const shows = (at, line) => until(() => at.get('/metrics'), (page) => page.includes(`${line}\n`));

it('each kind says why it waits, in its answer and in the metrics, until it is deleted', async (at, kafka) => {
  await at.create('ConfigMap', 'm', { data: { 'bootstrap.servers': kafka.servers, 'auth.secret.ref.name': 'none' } });
  const secret = { name: 'none' };
  for (const [kind, path, engine, reason, fields] of [
    ['KafkaChannel', 'c', 'kafka', 'EngineNotConfigured'],
    ['NatsJetStreamChannel', 'c', 'jetstream', 'EngineNotConfigured'],
    ['Broker', 'brokers/c', 'kafka', 'ConfigInvalid',
      { metadata: ofClass('Kafka'), spec: { config: refTo('ConfigMap', 'm') } }],
    ['KafkaSink', 'kafkasinks/c', 'kafka', 'ConfigInvalid',
      { spec: { topic: 't', bootstrapServers: [kafka.servers], auth: { secret: { ref: secret } } } }],
    ['RabbitmqSink', 'rabbitmqsinks/c', 'rabbitmq', 'ConfigInvalid',
      { spec: { exchange: 'e', rabbitmqClusterReference: { connectionSecret: secret } } }],
  ]) {
    await at.create(kind, 'c', fields);
    has(await at.offer(events(1), path), unavailable);
    await until(() => at.offer(events(1), path), refusal(/is not configured|none does not exist/));
    await shows(at, `{engine="${engine}",kind="${kind}",name="${at.channel}",reason="${reason}"} 1`);
    await at.remove(kind, 'c');
    await until(() => at.offer(events(1), path), { status: 404 });
  }
  await until(() => at.get('/metrics'), (page) => !page.includes(`name="${at.channel}"`));
});

it('each protocol tells its client to try again', async (at) => {
  await at.make('KafkaChannel', 'c', {}, { EngineReady: 'EngineNotConfigured' });
  const why = refusal(/--kafka-servers/);
  await until(() => at.read(), why);
  has(await at.read({ partition: 1 }), why);
  has(await at.read({}, { accept: 'text/event-stream' }), { status: 200, body: /^retry:/ });
  has(await at.http('GET', 'channels/c/trace?id=1'), why);
  const session = await at.subscribe();
  has(session.first, { status: 503 });
  has(await session.ask({ op: 'publish', channel: at.channel, event: event(1) }), { status: 503 });
  has(await at.connect('channels/c/events').catch(String), /503/);
});

it('a local log can take the name, and give it back', async (at) => {
  await at.create('KafkaChannel', 'c');
  await at.createChannel();
  await at.publish(events(1));
  await at.remove('Channel', 'c');
  await until(() => at.offer(events(1)), refusal(/--kafka-servers/));
});

it('a source that cannot use its engine is down', async (at) => {
  await at.createChannel();
  await at.create('RabbitmqSource', 's', { spec: {
    rabbitmqClusterReference: { name: 'none' }, sink: { ref: channelRef('c') },
    rabbitmqResourcesConfig: { queueName: 'q', predeclared: true },
  } });
  await shows(at, `eventd_source_up{source="${at.namespace}/s",kind="RabbitmqSource"} 0`);
});

it('Subscriptions and sources wait without using up their retries', async (shared, kafka) => {
  const at = await shared.alone([]);
  await Promise.all([at.prepare('c'), at.prepare('in'), at.createChannel('in'), at.create('KafkaChannel', 'c')]);
  const [topic, delivery] = [kafka.topicOf(at.namespace, 'in'), { retry: 0 }];
  const uri = `http://c-kn-channel.${at.namespace}.svc.cluster.local`;
  const bootstrapServers = [kafka.servers];
  await at.make('KafkaSink', 'in', { spec: { topic, bootstrapServers, numPartitions: 1 } });
  await at.insist([event('source')], 'kafkasinks/in');
  await at.create('KafkaSource', 's',
    { spec: { topics: [topic], bootstrapServers, initialOffset: 'earliest', sink: { uri }, delivery } });
  for (const [name, subscriber] of [['uri', { uri }], ['ref', { ref: refTo('KafkaChannel', 'c') }]]) {
    await at.create('Subscription', name, { spec: { channel: channelRef('in'), subscriber, delivery } },
      { start: 'earliest', filter: `id = '${name}'` });
    await at.publish([event(name)], 'in');
  }
  await at.figures({ lastError: /--kafka-servers/ }, 'uri');
  await until(async () => JSON.stringify(await at.statusOf('KafkaSource', 's')), /--kafka-servers/);

  await at.configure('ConfigMap', 'kafka-channel-config', { 'bootstrap.servers': kafka.servers });
  await until(async () => has(await at.read(), { status: (x) => x !== 404 }), { body: (x) => x.length === 3 });
  await shows(at, `eventd_engine_up{engine="kafka",kind="KafkaChannel",name="${at.channel}"} 1`);
});

test('every node of a cluster knows what waits, also after a restart', soakOnly, async (t) => {
  const all = (await startCluster(t)).nodes.map((node) => new EngineScene(t, node, ownPrefix));
  await all[0].make('KafkaChannel', 'c', {}, { EngineReady: 'EngineNotConfigured' });
  await all[1].restart();
  for (const at of all) {
    at.node.mayElect = false;
    await until(async () => has(await at.offer(events(1)), unavailable), refusal(/--kafka-servers/));
    await until(() => at.offer(events(1), 'unknown'), { status: 404 });
    await shows(at, 'reason="EngineNotConfigured"} 1');
  }
});
