// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// RabbitmqSource and RabbitmqSink with a real RabbitMQ.

import amqp from 'amqplib';

import { ids, refTo, unavailable, withEngine } from '../support/engine_scene.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { needsRabbit, startRabbit } from './rabbitmq_server.mjs';
import { channelRef, event, events } from '../support/scene.mjs';

const onNode = withEngine('RabbitMQ',
  async (t) => ({ flags: [], ...needsRabbit.skip ? {} : await startRabbit(t) }));

const rabbitmqClusterReference = { connectionSecret: { name: 'rabbit' } };

/** A body gets a client, and the name of the exchange and the queue that are its own. */
const it = (claim, body) => onNode(claim, async (at, { port, user: username, password }) => {
  const connection = await amqp.connect({ hostname: '127.0.0.1', port, username, password });
  try {
    await at.create('Secret', 'rabbit', { stringData: { uri: '127.0.0.1', port: String(port), username, password } });
    await body(at, await connection.createConfirmChannel(), at.namespace);
  } finally {
    await connection.close();
  }
}, needsRabbit);

const sourceSpec = (name, sink, more) => ({
  spec: {
    rabbitmqClusterReference, sink,
    rabbitmqResourcesConfig: { exchangeName: name, queueName: name }, ...more,
  },
});
const sinkSpec = (name) => ({ spec: { rabbitmqClusterReference, exchange: name, routingKey: 'orders' } });
const waiting = async (client, queue) => (await client.checkQueue(queue)).messageCount;

it('a source makes its queue, and reads plain messages and CloudEvents', async (at, client, name) => {
  await at.createChannel();
  await at.make('RabbitmqSource', 's', sourceSpec(name, { ref: channelRef('c') }));
  const attributes = (id, prefix) => Object.fromEntries(
    Object.entries(event(id)).map(([key, x]) => [prefix + key, x]));
  for (const [body, options] of [
    ['{"n":1}', { messageId: 'plain', contentType: 'application/json' }],
    ['text', { headers: attributes(1, 'ce-'), contentType: 'text/plain' }],
    ['', { headers: attributes(2, '') }], // As Knative's Broker writes it.
    [JSON.stringify(event(3)), { contentType: 'application/cloudevents+json' }],
    ['no id', {}], ['no id', {}],
  ])
    client.publish(name, '', Buffer.from(body), options);
  const type = 'dev.knative.rabbitmq.event';
  await at.holds('c', [
    { id: 'plain', type, data: { n: 1 } }, event(1, { datacontenttype: 'text/plain' }), event(2), event(3),
    { type }, { type },
  ]);
});

it('a message keeps its properties from a source to a sink', async (at, client, name) => {
  const out = `${name}-out`;
  await client.assertExchange(out, 'fanout');
  await client.assertQueue(out);
  await client.bindQueue(out, out, '');
  await at.make('RabbitmqSink', 'k', sinkSpec(out));
  await at.make('RabbitmqSource', 's', sourceSpec(name, { ref: refTo('RabbitmqSink', 'k') }));
  const sent = { priority: 3, appId: 'a', messageId: undefined, headers: { root_id: [1.5, { deep: null }] } };
  client.publish(name, '', Buffer.from(' 1\n'), { ...sent, CC: ['other'] });
  has(await until(() => client.get(out)), {
    content: (x) => String(x) === ' 1\n',
    properties: { ...sent, headers: { ...sent.headers, 'CC': undefined, 'x-eventd-cc': ['other'] } },
  });
  for (const [id, contentType] of ['application/cloudevents+json', undefined].entries()) {
    client.publish(name, '', Buffer.from(JSON.stringify(event(id, { data: [1] }))), { contentType, appId: 'a' });
    has(await until(() => client.get(out)), {
      content: (x) => String(x) === '[1]',
      properties: { contentType: 'application/json', appId: 'a', headers: { 'ce-id': String(id) } },
    });
  }
  const withNan = '\x01a\0\0\0\x0d\x20\0\0\0\0\x07\x01hf\x7f\xc0\0\0';
  has(await at.offer([event(1, { eventdamqp: btoa(`\x01${'\0'.repeat(28)}${withNan}`) })], 'rabbitmqsinks/k'),
    { status: 400, body: { detail: /NaN/ } });
});

it('a source makes a queue of the type that it names', async (at, client, name) => {
  await at.createChannel();
  await at.make('RabbitmqSource', 's', sourceSpec(name, { ref: channelRef('c') },
    { rabbitmqResourcesConfig: { exchangeName: name, queueName: name, queueType: 'quorum' } }));
  await client.assertQueue(name, { arguments: { 'x-queue-type': 'quorum' } });
  client.publish(name, '', Buffer.from('x'), { messageId: 'a' });
  await at.holds('c', [{ id: 'a' }]);
});

const says = (pattern) => (x) => pattern.test(JSON.stringify(x));

it('a source gets every key of a topic exchange, also after that was made again', async (at, client, name) => {
  await client.assertExchange(name, 'topic');
  const sink = await at.sink();
  await at.make('RabbitmqSource', 's', sourceSpec(name, sink.to));
  client.publish(name, 'order.placed', Buffer.from('x'), { messageId: 'before' });
  await sink.next({ id: 'before' });
  await client.deleteExchange(name);
  await at.reaches('RabbitmqSource', 's', { Deployed: 'Unreadable' });
  await client.assertExchange(name, 'topic');
  await at.reaches('RabbitmqSource', 's');
  client.publish(name, 'refund', Buffer.from('x'), { messageId: 'after' });
  await sink.next({ id: 'after' });
});

for (const type of ['direct', 'topic']) {
  it(`a queue keeps the keys that its owner has bound on a ${type} exchange, with a warning`, async (at, client, name) => {
    await client.assertExchange(name, type);
    await client.assertQueue(name);
    await client.bindQueue(name, name, 'wanted');
    await at.createChannel();
    await at.make('RabbitmqSource', 's', sourceSpec(name, { ref: channelRef('c') }), says(RegExp(`has the type ${type}`)));
    await at.reaches('RabbitmqSource', 's', type === 'topic' ? { Deployed: 'Unreadable' } : { Ready: true });
    for (const key of ['other', 'wanted'])
      client.publish(name, key, Buffer.from('x'), { messageId: key });
    await at.holds('c', [{ id: 'wanted' }]);
    await at.reaches('RabbitmqSource', 's');
  });
}

it('a source on a stream is not ready', async (at, client, name) => {
  await client.assertQueue(name, { arguments: { 'x-queue-type': 'stream' } });
  await at.make('RabbitmqSource', 's', sourceSpec(name, (await at.sink()).to), { Deployed: 'NotSupported' });
});

it('a sink answers 202 only for what has reached a queue', async (at, client, name) => {
  await client.assertExchange(name, 'direct');
  await at.make('RabbitmqSink', 'k', sinkSpec(name),
    { Ready: true, address: { url: at.url(`/${at.namespace}/rabbitmqsinks/k`) } });
  has(await at.offer(events(1), 'rabbitmqsinks/k'), unavailable);
  await client.assertQueue(name, { arguments: { 'x-max-length': 4, 'x-overflow': 'reject-publish' } });
  await client.bindQueue(name, name, 'orders');
  await at.insist(range(3).map((id) => event(id, { data: [id] })), 'rabbitmqsinks/k');
  has(await waiting(client, name), 3);

  await at.createChannel();
  await at.share({}, { subscriber: { ref: refTo('RabbitmqSink', 'k') } });
  await at.publish([event(3, { data: [3] })]);
  await until(() => waiting(client, name), 4);
  has(await at.offer([event(4)], 'rabbitmqsinks/k'), unavailable); // The queue is full.
  for (const id of ids(4)) {
    has(await client.get(name), {
      content: (x) => String(x) === `[${id}]`,
      properties: { contentType: 'application/json', deliveryMode: 2, headers: { 'ce-id': id } },
    });
  }
});

it('a wrong password shows in the conditions, and the right one helps', async (at, client, name) => {
  const setPassword = async (password) => has(
    await at.patch('Secret', 'rabbit', { stringData: { password } }), { status: 200 });
  await Promise.all([at.createChannel(), client.assertExchange(`${name}-out`, 'direct'), setPassword('not-this')]);
  const statuses = [
    await at.make('RabbitmqSink', 'k', sinkSpec(`${name}-out`), { EngineReady: 'Unauthorized' }),
    await at.make('RabbitmqSource', 's', sourceSpec(name, { ref: channelRef('c') }),
      (x) => Object.values(x).includes('Unauthorized')),
  ];
  has(JSON.stringify(statuses), (x) => !x.includes('not-this'));
  await setPassword(at.engine.password);
  await Promise.all([at.reaches('RabbitmqSink', 'k'), at.reaches('RabbitmqSource', 's')]);
});
