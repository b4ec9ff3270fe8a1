// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The servers of contract.test.mjs. Each has `start(t)`, the reasons why it
// `lacks` something, what is so `slow` that only tools/soak tests it, and
// `open(at, server)`, which returns an origin for one test:
//
//   create({ attempts })    makes it; with `attempts`, it has dead letters after so many
//   attach(spec, options)   makes the source `s`, and waits until that is ready
//   write(texts, { id })    adds a message for each text
//   confirmed()             how many messages the server will not send again
//   deadLetters()           the texts that the server has given up so far
//   expire()                makes what a stopped node has held come again now
//   redeliver()             the same for a node that runs
//   replace(texts, wait)    deletes it, waits, and makes it again with these messages

import amqp from 'amqplib';

import { has, until } from '../support/inbox.mjs';
import { realKafkaOnly, startKafka } from '../support/kafka_server.mjs';
import { needsEmulator, startEmulator, startProxy } from '../support/pubsub_server.mjs';
import { needsRabbit, startRabbit } from './rabbitmq_server.mjs';

const kafka = {
  kind: 'KafkaSource',
  start: startKafka,
  lacks: {
    deadLetters: 'Kafka has no dead letters',
    messageIds: 'the id of a record is its offset',
    deletion: realKafkaOnly.skip,
    space: realKafkaOnly.skip, // The mock keeps only 5 MiB.
  },
  slow: 'quickTakeover', // The group waits for its old member.
  open: (at, server, name = at.namespace) => ({
    create: () => server.create(name),
    attach: (spec, { initialOffset } = {}) => at.make(kafka.kind, 's',
      { spec: { bootstrapServers: [server.servers], topics: [name], consumerGroup: name, initialOffset, ...spec } }),
    write: (texts) => server.write(name, texts),
    confirmed: () => server.position(name, name),
    async replace(texts, wait) {
      await server.ask('delete', name);
      await wait?.();
      await until(() => this.create().catch(String), (x) => !x);
      await this.write(texts);
    },
  }),
};

/** RabbitMQ takes back what is not acknowledged within this time. */
export const consumerTimeoutMs = 8_000;

const rabbitmq = {
  kind: 'RabbitmqSource',
  skip: needsRabbit.skip,
  start: (t) => startRabbit(t, [], `{consumer_timeout, ${consumerTimeoutMs}}, {channel_tick_interval, 500}`),
  lacks: { offsets: 'a queue has no offsets' },
  async open(at, { port, user: username, password }, name = at.namespace) {
    const connection = await amqp.connect({ hostname: '127.0.0.1', port, username, password });
    at.t.after(() => connection.close());
    const client = await connection.createConfirmChannel();
    await at.create('Secret', 'rabbit', { stringData: { uri: '127.0.0.1', port: String(port), username, password } });
    const { queue: deadQueue } = await client.assertQueue(`${name}-dead`);
    const dead = [];
    let written = 0;
    return {
      create: ({ attempts } = {}) => client.assertQueue(name, attempts && {
        deadLetterExchange: '', deadLetterRoutingKey: deadQueue,
        arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': attempts },
      }),
      attach: (spec) => at.make(rabbitmq.kind, 's', {
        spec: {
          rabbitmqClusterReference: { connectionSecret: { name: 'rabbit' } },
          rabbitmqResourcesConfig: { queueName: name, predeclared: true }, ...spec,
        },
      }),
      write(texts, { id } = {}) {
        for (const text of texts) {
          const contentType = text.includes('specversion') ? 'application/cloudevents+json' : 'application/json';
          client.sendToQueue(name, Buffer.from(text), { messageId: id ?? `m${written}`, contentType });
          ++written;
        }
        return client.waitForConfirms();
      },
      // AMQP does not count what a consumer holds, so this ends the source.
      async confirmed() {
        await at.http('DELETE', at.pathOf(rabbitmq.kind, 's'));
        await until(() => client.checkQueue(name), { consumerCount: 0 });
        return written - (await client.checkQueue(name)).messageCount;
      },
      async deadLetters() {
        for (let x; (x = await client.get(deadQueue, { noAck: true }));)
          dead.push(String(x.content));
        return dead;
      },
      async replace(texts, wait) {
        await client.deleteQueue(name);
        await wait?.();
        written = 0;
        await this.create();
        await this.write(texts);
      },
    };
  },
};

const pubsub = {
  kind: 'GcpPubSubSource',
  skip: needsEmulator.skip,
  start: startEmulator,
  lacks: {
    offsets: 'Pub/Sub has no offsets',
    backlog: 'a topic keeps nothing for a later subscription',
    delivery: 'the kind has no spec.delivery',
    cloudEvents: 'the kind wraps each message',
  },
  slow: 'deletion', // The source looks only every few seconds.
  async open(at, server, name = at.namespace) {
    const call = async (...words) => has(await server.call(...words), { status: 200 }).body;
    const proxy = await startProxy(at.t, server);
    // The emulator never uses an id again, but Google may do so in a new topic.
    proxy.change = (_, { body }) => body.receivedMessages
      ?.forEach(({ message }) => message.messageId = message.attributes.id);
    const deadLetterTopic = (await call('PUT', `topics/${name}-dead`)).name;
    await call('PUT', `subscriptions/${name}-dead`, { topic: deadLetterTopic, ackDeadlineSeconds: 600 });
    const dead = [];
    let subscription, deadLetterPolicy;
    let written = 0;
    return {
      create({ attempts } = {}) {
        deadLetterPolicy = attempts && { deadLetterTopic, maxDeliveryAttempts: Math.max(attempts, 5) };
        return call('PUT', `topics/${name}`);
      },
      async attach(spec) {
        const { metadata } = await at.create(pubsub.kind, 's',
          { spec: { googleCloudProject: 'shop', topic: name, ...spec } }, { 'pubsub-url': proxy.url });
        subscription = `subscriptions/eventd-${metadata.uid}`;
        await at.reaches(pubsub.kind, 's');
        if (deadLetterPolicy)
          await call('PATCH', subscription, { subscription: { deadLetterPolicy }, updateMask: 'deadLetterPolicy' });
      },
      async write(texts, { id } = {}) {
        const messages = texts.map((x) => ({ data: btoa(x), attributes: { id: id ?? `m${written++}` } }));
        while (messages.length > 0)
          await call('POST', `topics/${name}:publish`, { messages: messages.splice(0, 2e6 / texts[0].length) });
      },
      confirmed: () => proxy.acknowledged.size,
      async deadLetters() {
        const { receivedMessages = [] }
          = await call('POST', `subscriptions/${name}-dead:pull`, { maxMessages: 100, returnImmediately: true });
        dead.push(...receivedMessages.map((x) => atob(x.message.data)));
        return dead;
      },
      async expire() {
        await until(() => proxy.open, 0);
        await this.redeliver();
      },
      async redeliver() {
        if (proxy.held.size > 0)
          await call('POST', `${subscription}:modifyAckDeadline`, { ackIds: [...proxy.held.keys()], ackDeadlineSeconds: 0 });
      },
      async replace(texts) {
        await call('DELETE', `topics/${name}`);
        await at.reaches(pubsub.kind, 's', { Ready: 'NotFound' });
        written = 0;
        await this.create();
        await at.reaches(pubsub.kind, 's');
        await this.write(texts);
      },
    };
  },
};

export const origins = { Kafka: kafka, RabbitMQ: rabbitmq, 'Pub/Sub': pubsub };
