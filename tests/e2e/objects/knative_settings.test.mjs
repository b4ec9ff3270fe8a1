// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The settings of Knative's Kafka and RabbitMQ extensions. None is refused, and
// exactly those without an effect get a warning.

import { ofClass, refTo, withEngine } from '../support/engine_scene.mjs';
import { has, until } from '../support/inbox.mjs';
import { startKafka } from '../support/kafka_server.mjs';

const it = withEngine('settings of Knative', startKafka);

const [kafkaKey, rabbitKey] = ['kafka', 'rabbitmq'].map((x) => (key) => `${x}.eventing.knative.dev/${key}`);
const noted = (annotations) => ({ metadata: { annotations } });
const each = (keys, value) => Object.fromEntries(keys.map((key) => [key, value]));
const secret = { secretKeyRef: { name: 'none', key: 'k', optional: false } };
const sink = { ref: refTo('Service', 'none') };
const delivery = {
  retry: 10, backoffPolicy: 'exponential', backoffDelay: 'PT0.3S', timeout: 'PT600S',
  retryAfterMax: 'PT1M', format: 'json', deadLetterSink: sink,
};
const queue = (more) => ({ rabbitmqResourcesConfig: { queueName: 'q', exchangeName: 'e', ...more } });
const oauth = ['tokenProvider', 'roleARN', 'awsRegion'];

/** Every row has what an export from a cluster adds. */
const exported = {
  uid: '7c1d3a52-0000-4000-8000-000000000000', resourceVersion: '4711', generation: 3,
  creationTimestamp: '2025-01-01T00:00:00Z', finalizers: ['kafka.triggers.eventing.knative.dev', 'kafka.eventing/7c1d'],
};
const status = {
  conditions: [{ type: 'TopicReady', status: 'True' }], annotations: { 'default.topic': 't' },
  addresses: [{ name: 'http' }], placements: [{ podName: 'p', vreplicas: 1 }], consumers: 1, auth: {}, policies: [],
};

const required = (bootstrapServers) => ({
  KafkaSource: { bootstrapServers, topics: ['a,b'], sink },
  KafkaSink: { bootstrapServers, topic: 't' },
  RabbitmqSource: { rabbitmqClusterReference: { name: 'none' }, ...queue(), sink },
  Trigger: { subscriber: sink },
});

// A row has a kind, its fields, and a part of each warning.
const table = [
  ['KafkaChannel', { spec: {
    numPartitions: 1, replicationFactor: 1, retentionDuration: 'PT168H', delivery, subscribers: [{ uid: 'u' }],
  } }],
  ['KafkaChannel', { spec: { numPartitions: 0, replicationFactor: 0, retentionDuration: '' } }],
  ['KafkaChannel', { spec: { delivery: { backoffMax: 'PT1M' } } }, 'backoffMax'],
  ['KafkaSink', { spec: {
    numPartitions: 3, replicationFactor: 1, contentMode: 'structured', auth: { secret: { ref: { name: 's' } } },
  } }],
  ['KafkaSource', { spec: {
    consumerGroup: 'g', consumers: 1, initialOffset: 'latest', ordering: 'ordered', delivery,
    ceOverrides: { extensions: { a: 'b' } },
    net: { sasl: each(['user', 'password', 'type', ...oauth], {}), tls: each(['cert', 'key', 'caCert'], {}) },
  } }],
  ['KafkaSource', { spec: { net: {
    sasl: { enable: true, ...each(['user', 'password', 'type'], secret) },
    tls: { enable: true, ...each(['cert', 'key', 'caCert'], secret) },
  } } }],
  ['KafkaSource', { spec: { net: { sasl: { enable: true, ...each(['type', ...oauth], secret) } } } }, ...oauth],
  ['KafkaSource', { spec: { consumers: 3, net: { tls: { caCert: secret } } } }, 'consumers', 'net.tls'],
  ['KafkaSource', { metadata: { labels: { 'kafkasources.sources.knative.dev/key-type': 'int' } } }, 'key-type'],
  ['KafkaSource', noted({ 'autoscaling.knative.dev/minScale': '0', 'keda.autoscaling.knative.dev/cooldownPeriod': '9' }),
    'minScale', 'cooldownPeriod'],
  ['KafkaSource', noted({ [kafkaKey('delivery.order')]: 'unordered' }), 'delivery.order'],
  ['KafkaSource', { spec: { delivery, sink: { ref: refTo('Broker', 'b') } } }, 'retries'],
  ['KafkaSource', { spec: { sink: { ref: { ...sink.ref, group: 'g', address: 'http' } } } }, 'group', 'address'],
  ['RabbitmqSource', { spec: { ...queue({ vhost: 'v', queueType: 'quorum', parallelism: 10 }), delivery } }],
  ['RabbitmqSource', { spec: queue({ predeclared: true, queueType: 'classic' }) }, 'exchangeName', 'queueType'],
  ['RabbitmqSource', { spec: {
    serviceAccountName: 'a', rabbitmqClusterReference: { name: 'a', connectionSecret: { name: 'b' } },
  } }, 'Reference.name', 'serviceAccountName'],
  ['RabbitmqSource', noted(each(['cpu-request', 'memory-limit'].map(rabbitKey), '1')), 'cpu', 'memory'],
  ['RabbitmqBrokerConfig', { spec: {
    rabbitmqClusterReference: { name: 'a', namespace: 'b' }, queueType: 'quorum', vhost: 'v',
  } }, 'own log'],
  ['Broker', { metadata: ofClass('RabbitMQBroker'), spec: { config: refTo('RabbitmqBrokerConfig', 'c') } },
    'class', 'no order', 'spec.config'],
  ['Broker', { metadata: ofClass('KafkaNamespaced'), spec: { config: refTo('ConfigMap', 'c'), delivery } }],
  ['Trigger', noted({ [kafkaKey('delivery.order')]: 'ordered', [rabbitKey('parallelism')]: '1' })],
  ['Trigger', noted(each(['parallelism', 'prefetchCount'].map(rabbitKey), '10')), 'parallelism', 'prefetchCount'],
  ['Trigger', noted({ 'autoscaling.eventing.knative.dev/lag-threshold': '9' }), 'lag-threshold'],
  ['Secret', { stringData: { protocol: 'PLAINTEXT' } }],
  ['ConfigMap', { metadata: { name: 'config-kafka-features' }, data: {
    _example: '', 'dispatcher-rate-limiter': 'disabled', 'controller-autoscaler-keda': 'enabled',
    ...each(['brokers-topic-template', 'channels.topic.template', 'triggers-consumergroup-template'], '{{ .Name }}'),
  } }, 'autoscaler', 'consumergroup'],
  ['ConfigMap', { metadata: { name: 'config-kafka-ours' }, data: { 'default.topic.partitions': '1' } }],
  ...['config-kafka-broker-data-plane', 'config-kafka-source-defaults', 'config-kafka-scheduler',
    'config-namespaced-broker-resources', 'kafka-config-logging',
  ].map((name) => ['ConfigMap', { metadata: { name } }, name]),
];

for (const [kind, fields, ...wanted] of table) {
  it(`a ${kind} is accepted, and warns of ${wanted.join(', ') || 'nothing'}`, async (own, kafka) => {
    const at = own.in('knative-eventing');
    const answer = await at.http('POST', `${at.pathOf(kind)}?dryRun=All&fieldValidation=Strict`, {
      apiVersion: refTo(kind).apiVersion, kind, ...fields,
      metadata: { name: 'x', ...exported, ...fields.metadata },
      ...!/Config|Secret/.test(kind) && { status, spec: { ...required([kafka.servers])[kind], ...fields.spec } },
    });
    has(answer, { status: 201, body: { metadata: (x) => !x.finalizers } });
    has((answer.headers.warning ?? '').split('299 - ').slice(1), wanted.map((x) => new RegExp(x)));
  });
}

it('a Broker names the keys of its ConfigMap and Secret that it does not use', async (at, kafka) => {
  await at.create('Secret', 's', { stringData: { protocol: 'PLAINTEXT', ...each(['ca.crt', 'user', 'sasl.jaas.config'], 'x') } });
  await at.create('ConfigMap', 'm', { data: {
    'bootstrap.servers': kafka.servers, 'auth.secret.ref.name': 's', 'default.topic.partitions': '1', sarama: 'x',
  } });
  await at.brokerIn({ config: refTo('ConfigMap', 'm') });
  await until(async () => (await at.statusOf('Broker', 'b')).why.EngineSettings.match(/\S+(?= in the )/g),
    ['ca.crt', 'user', 'sasl.jaas.config', 'sarama']);
});
