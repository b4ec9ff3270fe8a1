// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// KafkaSource and KafkaSink, and who may use which topic and which servers.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';

import {
  byKey, engineThreads, idsOf, keyed, ofClass, refTo, unavailable, withEngine,
} from '../support/engine_scene.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { realKafkaOnly, startKafka, startMock } from '../support/kafka_server.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { User, launchSecured } from '../support/secured.mjs';

const it = withEngine('KafkaSource, KafkaSink and rights', startKafka);

const source = (at, more) => ({
  spec: { bootstrapServers: [at.engine.servers], topics: [at.topic], consumerGroup: at.namespace, ...more },
});
const sinkSpec = (at, more) => ({ spec: { bootstrapServers: [at.engine.servers], topic: at.topic, ...more } });

it('a KafkaSource goes on where its group has stopped, and moves it', async (at, kafka) => {
  await Promise.all([kafka.create(at.topic), at.createChannel()]);
  await kafka.write(at.topic, ['a', 'b', 'k|c', JSON.stringify(event(3))]);
  await kafka.position(at.topic, at.namespace, 2);
  await at.make('KafkaSource', 's',
    source(at, { sink: { ref: channelRef('c') }, ceOverrides: { extensions: { zone: 'north' } } }));
  await at.holds('c', [{
    id: 'partition:0/offset:2', type: 'dev.knative.kafka.event', key: 'k', zone: 'north',
    source: `/apis/v1/namespaces/${at.namespace}/kafkasources/s#${at.topic}`,
  }, event(3, { zone: 'north' })]);
  await until(() => kafka.position(at.topic, at.namespace), 4);
});

it('a KafkaSource of a new group gets what is written once it is ready', async (at, kafka) => {
  await Promise.all([kafka.create(at.topic), at.createChannel()]);
  await kafka.write(at.topic, ['old']);
  await at.make('KafkaSource', 's', source(at, { sink: { ref: channelRef('c') } }));
  await kafka.write(at.topic, ['new']);
  await at.holds('c', [{ id: 'partition:0/offset:1' }]);
});

it('a KafkaSource keeps the order of each key, and has dead letters', async (at, kafka) => {
  await kafka.create(at.topic, 3);
  const all = keyed(30);
  await kafka.write(at.topic, all.map((x) => `${x.partitionkey}|${JSON.stringify(x)}`));
  const [sink, dead] = [await at.sink(({ id }) => id === '4' ? 500 : 204), await at.sink()];
  await at.create('KafkaSource', 's', source(at, {
    initialOffset: 'earliest', sink: sink.to,
    delivery: { retry: 2, backoffDelay: 'PT0.05S', deadLetterSink: dead.to },
  }));
  const got = await sink.take(32);
  assert.deepEqual(byKey(got), byKey(all));
  has(got.filter((x) => x.partitionkey === 'key4').map((x) => x.id), ['4', '4', '4', '16', '28']);
  has(await dead.next(), { id: '4', knativeerrorcode: '500' });
});

it('a KafkaSource that waits for a topic misses nothing of it, or of its others', async (at, kafka) => {
  const other = `${at.topic}-other`;
  await Promise.all([kafka.create(other), at.createChannel()]);
  await kafka.write(other, ['old']);
  await at.make('KafkaSource', 's', source(at, { topics: [at.topic, other], sink: { ref: channelRef('c') } }),
    { Deployed: 'TopicNotFound' });
  await kafka.write(other, ['new']);
  has(await at.patch('KafkaSource', 's', { spec: { consumers: 0 } }), { status: 200 });
  await kafka.create(at.topic);
  await kafka.write(at.topic, ['first']);
  has(await at.patch('KafkaSource', 's', { spec: { consumers: 1 } }), { status: 200 });
  await until(async () => idsOf((await at.read()).body).sort(), ['partition:0/offset:0', 'partition:0/offset:1']);
}, realKafkaOnly);

it('a second member gets its partitions in the middle of a page, without repeats', async (at, kafka) => {
  await kafka.create(at.topic, 2);
  const all = keyed(600);
  await kafka.write(at.topic, all.map((x) => `${x.partitionkey}|${JSON.stringify(x)}`));
  const second = await at.sink();
  const first = await at.sink(() => second.all().length > 0 ? 204 : setTimeout(200, 204));
  await at.create('KafkaSource', 'a', source(at, { initialOffset: 'earliest', sink: first.to }));
  await first.next();
  await at.create('KafkaSource', 'b', source(at, { sink: second.to }));
  const got = () => [...first.all(), ...second.all()].map((x) => x.id);
  await until(() => new Set(got()).size, all.length);
  has([got().length, second.all().length > 0], [all.length, true]);
}, realKafkaOnly);

it('deleted KafkaSources leave no thread behind', async (shared, kafka) => {
  const at = await shared.alone([]);
  await Promise.all([kafka.create(at.topic), at.createChannel()]);
  // What a member finds in its queue when it leaves is a matter of chance.
  const names = range(12).map((n) => `s${n}`);
  await Promise.all(names.map((name) => at.make('KafkaSource', name,
    source(at, { consumerGroup: `${at.namespace}-${name}`, sink: { ref: channelRef('c') } }))));
  await Promise.all(names.map((name) => at.remove('KafkaSource', name)));
  await until(() => engineThreads(at.node), []);
});

for (const [contentMode, record] of Object.entries({
  binary: { headers: { ce_id: '0', 'eventd-hops': undefined }, payload: '[1]' },
  structured: {
    headers: { ce_id: undefined, 'content-type': /^application\/cloudevents\+json/ },
    payload: (x) => JSON.parse(x).id === '0',
  },
})) {
  it(`a KafkaSink writes in ${contentMode} mode, and cannot be read`, async (at, kafka) => {
    await Promise.all([kafka.prepare(at.topic), at.createChannel()]);
    await at.make('KafkaSink', 'k', sinkSpec(at, { contentMode, numPartitions: 1, replicationFactor: 1 }),
      { Ready: true, address: { url: at.url(`/${at.namespace}/kafkasinks/k`) } });
    await at.share({}, { subscriber: { ref: refTo('KafkaSink', 'k') } });
    await at.publish([event(0, { partitionkey: 'k', data: [1] })]);
    await at.figures({ delivered: 1 }, 'jobs');
    await at.publish([event(1)], 'kafkasinks/k');
    has(await kafka.read(at.topic), [{ key: 'k', ...record }, {}]);
    has(await at.http('GET', 'kafkasinks/k/events'), { status: (x) => x >= 400 && x < 500 });
  });
}

it('a KafkaSink answers 503 while its broker is away', async (at) => {
  const mock = await startMock(at.t);
  await mock.create(at.topic);
  await at.make('KafkaSink', 'k', sinkSpec(at, { bootstrapServers: [mock.servers] }));
  await mock.ask('down');
  has(await at.offer(events(1), 'kafkasinks/k'), unavailable);
  await at.remove('KafkaSink', 'k');
});

/** Returns the administrator of a node that checks its callers. */
const secured = (at, flags = []) => at.alone([...at.engine.flags, ...flags], at.engine, launchSecured);

/** Returns a user who may do everything in one namespace. */
async function teamOf(admin, namespace) {
  const { token } = await new User(admin.t, admin.node, namespace)
    .account('team', [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }]);
  return admin.in(namespace, token);
}

it("only an administrator adopts a topic with the operator's servers", async (shared, kafka) => {
  const admin = await secured(shared);
  const team = await teamOf(admin, admin.namespace);
  await kafka.create(admin.topic);
  await kafka.write(admin.topic, ['a secret']);
  await team.make('KafkaChannel', 'c', {}, { EngineReady: 'TopicExists' });
  has(await team.read(), { status: (x) => x !== 200 });
  has(await team.offer(events(1)), { status: (x) => x !== 202 });
  await team.remove('KafkaChannel', 'c');
  await until(() => team.http('GET', team.pathOf('KafkaChannel', 'c')), { status: 404 });

  await admin.make('KafkaChannel', 'c', {}, { Ready: true, eventd: { adopted: true } });
  await team.lists(['partition:0/offset:0']);
  const metadata = ofClass('Kafka');
  metadata.annotations['kafka.eventing.knative.dev/external.topic'] = admin.topic;
  await team.make('Broker', 'b', { metadata }, { EngineReady: /TopicExists|TopicTaken/ });
});

it('two Brokers whose names give the same topic do not share it', async (shared) => {
  const admin = await secured(shared);
  const [first, second] = [await teamOf(admin, `${admin.namespace}-b`), await teamOf(admin, admin.namespace)];
  const topic = `knative-broker-${admin.namespace}-b-c`;
  await first.make('Broker', 'c', { metadata: ofClass('Kafka') }, { Ready: true, eventd: { topic } });
  await first.publish(events(1), 'brokers/c');
  await second.make('Broker', 'b-c', { metadata: ofClass('Kafka') }, { EngineReady: /TopicTaken|TopicExists/ });
  has(await second.http('GET', 'brokers/b-c/events'), { status: (x) => x !== 200 });
  await second.remove('Broker', 'b-c');
  await until(() => second.http('GET', second.pathOf('Broker', 'b-c')), { status: 404 });
  await first.stores(events(1), 'c');
}, realKafkaOnly);

it('the servers that a user names obey --allow-target', async (shared, kafka) => {
  let connections = 0;
  const other = createServer((socket) => socket.destroy(void ++connections)).listen(0, '127.0.0.1');
  await once(other, 'listening');
  shared.t.after(() => other.close());
  const admin = await secured(shared, ['--allow-target', kafka.servers]);
  const team = await teamOf(admin, admin.namespace);
  await Promise.all([kafka.create(team.topic), team.createChannel()]);
  await team.make('KafkaSink', 'allowed', sinkSpec(team));

  // A name can be checked only when eventd connects.
  const bootstrapServers = [`localhost:${other.address().port}`];
  await team.create('ConfigMap', 'own', { data: { 'bootstrap.servers': bootstrapServers[0] } });
  const config = { apiVersion: 'v1', kind: 'ConfigMap', name: 'own' };
  await Promise.all(Object.entries({
    Broker: { metadata: ofClass('Kafka'), spec: { config } },
    KafkaSink: sinkSpec(team, { bootstrapServers }),
    KafkaSource: source(team, { bootstrapServers, sink: { ref: channelRef('c') } }),
  }).map(async ([kind, fields]) => {
    const { status } = has(await team.post(kind, 'x', fields), { status: (x) => x === 201 || x === 403 });
    if (status === 201)
      await team.reaches(kind, 'x', { why: (all) => /allow/.test(Object.values(all).join()) });
  }));
  has(connections, 0);
});

it('a sink can name only a Secret that its author may get', async (shared) => {
  const admin = await secured(shared);
  const { token } = await new User(admin.t, admin.node, admin.namespace)
    .account('author', [{ verbs: ['create'], apiGroups: ['*'], resources: ['kafkasinks', 'rabbitmqsinks'] }]);
  const author = admin.in(admin.namespace, token);
  const refusal = { status: 403, body: { detail: /secrets/ } };
  has(await author.post('KafkaSink', 'k', sinkSpec(admin, { auth: { secret: { ref: { name: 'login' } } } })), refusal);
  has(await author.post('RabbitmqSink', 'r', { spec: { rabbitmqClusterReference: { name: 'r' }, exchange: 'e' } }),
    refusal);
  await author.create('KafkaSink', 'k', sinkSpec(admin));
});

it('one namespace cannot use up the connections of a node', async (shared, kafka) => {
  const at = await shared.alone([]);
  const other = at.in(`${at.namespace}-other`);
  await kafka.create(at.topic);
  // Each list of servers gets connections of its own.
  const nth = (n) => sinkSpec(at, { bootstrapServers: Array(n + 1).fill(kafka.servers.split(',')[0]) });
  await Promise.all(range(16).map((n) => at.make('KafkaSink', `s${n}`, nth(n))));
  await at.make('KafkaSink', 'more', nth(16), { EngineReady: 'TooManyEngines' });
  await kafka.create(other.topic);
  await other.make('KafkaSink', 's', { spec: { ...nth(16).spec, topic: other.topic } });
});
