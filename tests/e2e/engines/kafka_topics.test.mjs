// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Topics of Kafka that are replaced or compressed, refuse events, or have an operator's settings.

import { once } from 'node:events';
import { connect } from 'node:net';

import { withIds } from '../support/broker_scene.mjs';
import { ids, idsOf, keyed, ofClass, refTo, unavailable, withEngine } from '../support/engine_scene.mjs';
import { has, until } from '../support/inbox.mjs';
import { ownKafkaOnly, realKafkaOnly, startKafka, startKafkaCluster, startMock } from '../support/kafka_server.mjs';
import { event, events } from '../support/scene.mjs';
import { sendSignal } from '../support/threads.mjs';

const it = withEngine('Topics of Kafka', startKafka);

const kind = 'KafkaChannel';
const days = (n) => String(n * 86_400_000);
const settingsOf = async (kafka, topic) => Object.fromEntries(new URLSearchParams(await kafka.ask('settings', topic)));

async function alter(kafka, topic, more) {
  await kafka.ask('settings', topic, ...Object.entries({ ...await settingsOf(kafka, topic), ...more }).flat());
  await until(() => settingsOf(kafka, topic), more);
}

for (const [when, signal, before, after] of [
  ['was stopped', 'SIGTERM', 1, 1], ['did not look', 'SIGSTOP', 1, 1],
  ['did not look', 'SIGSTOP', 3, 2], ['was stopped', 'SIGTERM', 2, 3],
]) {
  it(`nothing is skipped if ${after} partitions replace ${before} while eventd ${when}`, async (shared, kafka) => {
    const at = await shared.alone(kafka.flags);
    await at.channelIn('c', { numPartitions: before });
    const sink = await at.follow({ start: 'latest' });
    await at.publish(keyed(12, 100));
    await at.figures({ delivered: 12 });
    sendSignal(at.node.child, signal);
    if (signal !== 'SIGSTOP')
      await at.node.ended;
    await kafka.ask('delete', at.topic);
    await until(() => kafka.create(at.topic, after).catch((why) => why), (x) => !x);
    await kafka.write(at.topic, keyed(60).map((x) => `${x.partitionkey}|${JSON.stringify(x)}`));
    await (signal === 'SIGSTOP' ? at.node.child.kill('SIGCONT') : at.node.start());
    const lacks = (wanted) => wanted.filter((x) => !idsOf(sink.all()).includes(x));
    await until(() => lacks(ids(60)), []);
    await at.figures({ lastError: /replaced/ });
    await at.insist(keyed(12, 60));
    await until(() => lacks(ids(72)), []);
  }, realKafkaOnly);
}

it('a topic that is unknown for a while is not delivered again', async (shared) => {
  const mock = await startMock(shared.t);
  const at = await shared.alone(mock.flags, mock);
  await at.channelIn();
  const sink = await at.follow();
  await at.publish(events(2));
  await sink.take(2);
  const unknownTopic = 3;
  await mock.ask('fail', at.topic, unknownTopic);
  await at.reaches('Channel', 'c', { EngineReady: 'TopicNotFound' });
  await until(() => at.read({ from: 9 }), { body: { detail: /does not exist/ } });
  await mock.ask('fail', at.topic, 0);
  await at.insist([event(2)]);
  has(await sink.next(), event(2));
});

it('the search for a new leader does not use up the retries of a write', async (shared) => {
  const mock = await startMock(shared.t);
  const at = await shared.alone(mock.flags, mock);
  await at.channelIn();
  await at.publish(events(1));
  const notLeader = 6;
  await mock.ask('refuse', notLeader, 4);
  has(await at.offer([event(1), event(2)]), { status: 202 });
  await at.lists([0, 1, 2]);
});

it('a publisher does not notice that Kafka has refused a sequence number', async (shared) => {
  const mock = await startMock(shared.t);
  const at = await shared.alone(mock.flags, mock);
  await at.channelIn();
  await at.publish(events(1));
  const outOfOrderSequenceNumber = 45;
  await mock.ask('refuse', outOfOrderSequenceNumber, 1);
  has(await at.offer([event(1), event(2)]), { status: 202 });
  await at.lists([0, 1, 2]);
});

/** Allows these operations on all topics, and so no others. */
async function allowOnly({ servers }, operations) {
  const text = (x) => [0, x.length, ...Buffer.from(x)];
  const [createAcls, topic, allow] = [30, 2, 3];
  const request = [0, createAcls, 0, 0, 0, 0, 0, 1, ...text('test'), 0, 0, 0, operations.length,
    ...operations.flatMap((x) => [topic, ...text('*'), ...text('User:ANONYMOUS'), ...text('*'), x, allow])];
  const [host, port] = servers.split(':');
  const socket = connect(Number(port), host);
  socket.write(Buffer.from([0, 0, 0, request.length, ...request]));
  const [answer] = await once(socket, 'data');
  socket.destroy();
  has({ error: answer.readInt16BE(16) }, { error: 0 });
}

it('only a change of its settings needs AlterConfigs', async (shared) => {
  const kafka = await startKafkaCluster(shared.t, 1,
    { 'authorizer.class.name': 'kafka.security.auth.SimpleAclAuthorizer', 'allow.everyone.if.no.acl.found': true });
  const [read, write, create, remove, grow, describeConfigs] = [3, 4, 5, 6, 7, 10];
  await allowOnly(kafka, [read, write, create, remove, grow, describeConfigs]);
  const at = await shared.alone(kafka.flags, kafka);
  await at.make(kind, 'c', {});
  await at.restart();
  await at.patch(kind, 'c', { spec: { numPartitions: 2 } });
  await at.reaches(kind, 'c', { Ready: true, eventd: { partitions: 2 } });
  const sink = await at.follow({ kind, ordering: 'unordered' });
  await at.insist(events(1));
  has(await sink.next(), event(0));
  await at.patch(kind, 'c', { spec: { retentionDuration: 'P30D' } });
  await at.reaches(kind, 'c', { Ready: 'Unauthorized', why: { EngineReady: /needs the AlterConfigs permission/ } });
}, ownKafkaOnly);

for (const [code, reason, detail] of [[19, 'NotEnoughReplicas', /replicas/], [29, 'WriteRefused', /authorization/]]) {
  it(`a channel and a sink say ${reason} until an event gets through`, async (shared) => {
    const mock = await startMock(shared.t);
    const at = await shared.alone(mock.flags, mock);
    await Promise.all([at.channelIn(), mock.create('out')]);
    const { address } = await at.make('KafkaSink', 'k', { spec: { topic: 'out', bootstrapServers: [mock.servers] } });
    const both = [['Channel', 'c', 'c'], ['KafkaSink', 'k', address.url.split(`/${at.namespace}/`)[1]]];
    await at.publish(events(1));
    await mock.ask('refuse', code, 1_000);
    await Promise.all(both.map(async ([type, name, path]) => {
      await until(() => at.offer([event(1)], path), { ...unavailable, body: { detail } });
      await at.reaches(type, name, { Ready: reason, why: { EngineReady: detail } });
    }));
    await at.lists([0]);
    await mock.ask('refuse', code, 0);
    await Promise.all(both.map(async ([type, name, path]) => {
      await at.insist([event(1)], path);
      await at.reaches(type, name);
    }));
  });
}

it('too few replicas show before anybody publishes, and deliveries go on', async (at, kafka) => {
  await at.channelIn();
  const sink = await at.follow({ paused: true });
  await at.publish(events(2));
  await alter(kafka, at.topic, { 'min.insync.replicas': '2' });
  await at.reaches('Channel', 'c', { Ready: 'NotEnoughReplicas', why: { EngineReady: /1 of 1 .* is 2/ } });
  has(await at.offer([event(2)]), { ...unavailable, body: { detail: /replicas/ } });
  await at.control('resume');
  has(await sink.take(2), withIds(0, 1));
  await alter(kafka, at.topic, { 'min.insync.replicas': '1' });
  await at.reaches('Channel', 'c');
  await at.publish([event(2)]);
}, realKafkaOnly);

it('only a change of that limit in the object shortens retention', async (shared, kafka) => {
  const at = await shared.alone([]);
  const useServers = (servers) => at.in('knative-eventing')
    .patch('ConfigMap', 'kafka-channel-config', { data: { 'bootstrap.servers': servers } });
  await at.configure('ConfigMap', 'kafka-channel-config', { 'bootstrap.servers': kafka.servers });
  await at.make(kind, 'c', { spec: { retentionDuration: 'P7D' } });
  const raised = { 'retention.ms': days(30), 'segment.ms': days(2), 'message.timestamp.type': 'CreateTime' };
  await alter(kafka, at.topic, raised);
  await at.restart();
  await at.reaches(kind, 'c', { Ready: true, why: { EngineSettings: /keeps more .*retention.ms=2592000000/ } });
  await at.patch(kind, 'c', { metadata: { annotations: { 'eventd.dev/retention-bytes': '9000000' } } });
  await until(() => settingsOf(kafka, at.topic), { ...raised, 'retention.bytes': '9000000' });

  await useServers('');
  await at.reaches(kind, 'c', { EngineReady: 'ConfigInvalid' });
  has(await at.patch(kind, 'c', { spec: { retentionDuration: 'P1D' } }), { status: 200 });
  await at.restart();
  await useServers(kafka.servers);
  await until(() => settingsOf(kafka, at.topic), { ...raised, 'retention.ms': days(1) });
  await at.reaches(kind, 'c', {
    why: { EngineSettings: /^Kafka removes only whole segments, so segment.ms=\d+ keeps events beyond retention.ms=\d+$/ },
    eventd: { appliedRetention: { 'retention.ms': days(1) } },
  });
}, realKafkaOnly);

it('segments follow the retention, and settings without effect show', async (at, kafka) => {
  await at.make(kind, 'c', { spec: { numPartitions: 2 } }, { Ready: true, EngineSettings: undefined });
  has(await settingsOf(kafka, at.topic), { 'segment.ms': days(1), 'segment.bytes': undefined });
  await at.patch(kind, 'c', {
    metadata: { annotations: { 'eventd.dev/retention-bytes': '70000000' } },
    spec: { retentionDuration: 'PT7M', numPartitions: 1, replicationFactor: 3 },
  });
  await until(() => settingsOf(kafka, at.topic), { 'segment.ms': '60000', 'segment.bytes': '10000000' });
  await at.reaches(kind, 'c', { Ready: true, why: { EngineSettings: /2 partitions.*replication factor is 1, not 3/ } });
}, realKafkaOnly);

it('a new topic keeps the order of a subject', async (at, kafka) => {
  await at.make(kind, 'c', { spec: { numPartitions: 4 } }, { Ready: true, eventd: { partitionBy: 'subject' } });
  await at.publish(events(60).map((x, i) => ({ ...x, subject: `account-${i % 6}` })));
  const places = (await kafka.read(at.topic)).map((x) => `${x.headers.ce_subject} ${x.partition}`);
  has([places.length, new Set(places).size], [60, 6]);
  await at.share({ mode: 'by-key' }, { channel: refTo(kind, 'c') });
  await at.reaches('Subscription', 'jobs', { Ready: true, OrderKept: undefined });
}, realKafkaOnly);

it('an adopted topic keeps its mapping, and warns of the orders that it breaks', async (at, kafka) => {
  await kafka.create(at.topic, 4);
  await at.make(kind, 'c', {}, { Ready: true, eventd: { adopted: true, partitionBy: undefined } });
  for (const [name, settings, why] of [
    ['keyed', { mode: 'by-key' }, /subject is not enough/], ['ordered', { mode: 'exclusive', ordering: 'ordered' }, /4 partitions/],
    ['shared', {}, undefined],
  ]) {
    await at.share(settings, { channel: refTo(kind, 'c') }, name);
    await at.reaches('Subscription', name, { Ready: true, why: { OrderKept: why } });
  }
});

it('a ConfigMap does not shorten the retention of a topic that exists', async (shared, kafka) => {
  const at = await shared.alone(kafka.flags);
  await at.brokerIn();
  await at.configure('ConfigMap', 'kafka-broker-config', {
    'default.topic.config.retention.ms': days(1), 'default.topic.config.cleanup.policy': 'compact',
    'default.topic.config.segment.ms': days(2),
  });
  await until(() => settingsOf(kafka, kafka.topicOf(at.namespace, 'b', 'Broker')),
    { 'retention.ms': days(7), 'cleanup.policy': undefined, 'segment.ms': days(2) });
  await at.reaches('Broker', 'b', { why: { EngineSettings: /cleanup.policy=delete, retention.ms/ } });
  await at.make('Broker', 'new', { metadata: ofClass('Kafka') },
    { Ready: true, why: { EngineSettings: /compacted.*partitionkey/ } });
}, realKafkaOnly);

for (const [codec, flags] of [
  ['gzip', []], ['uncompressed', ['--compression', 'none']],
  ['snappy', ['--compression', 'none', '--kafka-compression', 'Snappy']],
]) {
  it(`records are ${codec} with ${flags.join(' ') || 'the defaults'}`, async (shared, kafka) => {
    const at = await shared.alone([...kafka.flags, ...flags]);
    await at.channelIn();
    const data = 'x'.repeat(8_000);
    await at.publish([event(0, { data })]);
    has(await at.lists([0]), [{ data }]);
    has(await kafka.read(at.topic), [{ payload: (x) => x.includes(data) }]);
    has(await kafka.codecs(at.topic), [codec]);
  });
}

it('a server that refuses gzip gets plain records', async (shared) => {
  const mock = await startMock(shared.t);
  const at = await shared.alone(mock.flags, mock);
  await at.channelIn();
  const unsupportedCompressionType = 76;
  await mock.ask('refuse', unsupportedCompressionType, 1);
  await at.insist([event(0, { data: 'x'.repeat(8_000) })]);
  has(await mock.codecs(at.topic), ['uncompressed']);
});
