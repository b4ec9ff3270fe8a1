// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sends the same seeded methods to RabbitMQ and to eventd, and compares all that comes back.
// TEST_SEEDS=17,18 chooses the seeds.
//
// The steps avoid what AMQP leaves to chance. Each queue has its own channel, at most one
// consumer, and its own queue for dead letters. No queue comes or goes during a transaction.
// About one seed in twenty meets a known difference: if a message is requeued into a full
// queue, RabbitMQ drops it, and eventd first offers it to the consumer.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';

import { needsRabbit, startRabbit } from '../sources/rabbitmq_server.mjs';
import { alsoInSoak, soakOnly, usualOrLong } from '../support/fixture.mjs';
import { pluck, range, until } from '../support/inbox.mjs';

import { launchAmqp } from './amqp_scene.mjs';
import { Wire, message, method, propertiesOf } from './wire.mjs';

const seeds = process.env.TEST_SEEDS?.split(',') ?? (soakOnly.skip ? range(3, 1) : range(usualOrLong(5, 20), 4));
const [observer, admin, confirming, transacting] = [1, 2, 3, 4];
const channels = range(7, admin);
const modes = { [confirming]: 'ConfirmSelect', [transacting]: 'TxSelect' };

/** Leaves out what may differ: times, wording, the flags of confirms, and headers of RabbitMQ 3.13. */
function comparable({ encoded, replyText, ...fields }) {
  return JSON.parse(JSON.stringify(
    { ...fields, reply: replyText?.split(' ')[0], ...encoded && propertiesOf({ encoded }) },
    (key, x) => /^(time|multiple|requeue|x-last-death-.*)$/.test(key) ? undefined : x));
}

/** The connection to one of the servers. */
class Side {
  /** The delivery tags that each channel has not settled. */
  tags = {};
  /** The consumer tag of each channel that has one. */
  consuming = new Map();
  #heard = [];

  async start(t, port, login) {
    this.wire = await new Wire(t, port).login('/', login);
    const { product, version } = this.wire.server;
    const isRabbit4 = product === 'RabbitMQ' && parseInt(version) >= 4;
    this.wire.each({ channel: (n) => n !== observer }, (x) => {
      const seen = comparable(x);
      // RabbitMQ 4 keeps CC when a dead letter gets a new routing key. 3.10 and eventd remove it.
      if (isRabbit4 && seen.headers?.['x-death'])
        delete seen.headers.CC;
      this.#heard.push(seen);
      if (x.op === 'BasicConsumeOk')
        this.consuming.set(x.channel, x.consumerTag);
      if (/Cancel|Close/.test(x.op))
        this.consuming.delete(x.channel);
      if (/Deliver|GetOk/.test(x.op) && x.consumerTag !== 'no-ack' && !this.isGetWithoutAck)
        this.tags[x.channel].push(x.deliveryTag);
    });
    for (const channel of channels)
      await this.#open(channel);
    return this;
  }

  async #open(channel) {
    this.tags[channel] = [];
    await this.wire.ask(channel, 'ChannelOpen');
    if (modes[channel])
      await this.wire.ask(channel, modes[channel]);
  }

  async #ask(channel, name, fields) {
    const answer = await this.wire.ask(channel, name, fields);
    assert.equal(answer.channel, channel, answer.replyText ?? answer.op);
    if (answer.op === 'ChannelClose')
      this.wire.send(method(channel, 'ChannelCloseOk'));
    if (answer.op.startsWith('ChannelClose'))
      await this.#open(channel);
    return answer;
  }

  async play([channel, name, fields, ...content]) {
    this.#heard = [];
    this.isGetWithoutAck = name === 'BasicGet' && fields.noAck;
    if (!/Publish|Ack|Nack|Reject/.test(name))
      return this.#ask(channel, name, fields);
    this.wire.send(content.length ? message(channel, fields, ...content) : method(channel, name, fields));
    // These methods have no answer, so one that changes nothing follows them.
    const { op } = await this.#ask(channel, 'ExchangeDeclare', { exchange: 'amq.direct', passive: true });
    return channel === confirming && op !== 'ChannelClose' && this.wire.next({ op: /BasicN?ack/i });
  }

  /** Returns the counts of the queues, and the methods that the last step has caused. */
  async look(queues) {
    const counts = {};
    for (const queue of queues) {
      const x = await this.#ask(observer, 'QueueDeclare', { queue, passive: true });
      counts[queue] = x.replyCode ?? `${x.messageCount} messages, ${x.consumerCount} consumers`;
    }
    const heard = [...this.#heard].sort((a, b) => a.channel - b.channel || a.op.localeCompare(b.op));
    return { counts, heard };
  }
}

/** Makes the steps of a seed. A step is `[channel, method, fields, body, properties]`. */
class Script {
  #draws = 0;

  constructor(seed, side) {
    Object.assign(this, { seed, side });
    this.exchanges = ['direct', 'fanout', 'topic', 'headers'].map((type) =>
      ({ exchange: `${seed}.${type}`, type, durable: this.oneIn(2) }));
    this.exchanges[0].arguments = { 'alternate-exchange': `${seed}.fanout` };
    this.queues = range(4, transacting + 1).map((channel) => this.queue(channel));
    this.bindings = range(12).map(() => ({
      queue: this.pick(this.queues).queue, ...this.binding('exchange') }));
    this.links = range(3).map(() => ({ destination: this.exchange(), ...this.binding('source') }));
  }

  pick(list) {
    const hash = createHash('sha256').update(`${this.seed} ${this.#draws++}`).digest();
    return list[hash.readUInt32BE() % list.length];
  }

  oneIn(n) {
    return this.pick(range(n)) === 0;
  }

  exchange() {
    return this.pick(this.exchanges).exchange;
  }

  queue(channel) {
    const queue = `${this.seed}.q${channel}`;
    const limit = this.pick([{}, {}, { 'x-max-length': 3 }, { 'x-max-length-bytes': 20 },
      { 'x-max-length': 4, 'x-overflow': 'reject-publish' }]);
    const exit = { 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': `${queue}.dead` };
    return { channel, queue, durable: this.oneIn(2), arguments: { ...limit, ...!this.oneIn(4) && exit } };
  }

  binding(field) {
    return {
      [field]: this.exchange(),
      routingKey: this.pick(['a', 'a', 'b', 'a.b', '', '#', '*', 'a.*', '#.b', 'a.#.b', '*.*']),
      arguments: this.pick([{}, { k: 1 }, { k: 1, l: 'x' }, { 'x-match': 'any', 'k': 2, 'l': 'x' }]),
    };
  }

  publish(channel, queue) {
    const key = this.pick(['a', 'b', 'a.b', 'a..b', 'a.', 'b.a.b', '']);
    const to = this.oneIn(3) ? { routingKey: queue } : { exchange: this.exchange(), routingKey: key };
    const headers = this.pick([{}, { k: 1 }, { k: 2 }, { k: 1, l: 'x' }, { CC: ['b'] }]);
    return [channel, 'BasicPublish',
      { ...to, mandatory: this.oneIn(2) }, `m${this.#draws}`,
      { headers, deliveryMode: this.pick([1, 2]), expiration: this.pick([undefined, '3600000']) }];
  }

  settle(channel) {
    const { tags, consuming } = this.side;
    const name = this.pick(['BasicAck', 'BasicNack', 'BasicReject']);
    const requeue = this.oneIn(2);
    // The servers differ in the order in which several rejected messages move on.
    const multiple = this.oneIn(3)
      && (name === 'BasicAck' || (name === 'BasicNack' && requeue && !consuming.has(channel)));
    const deliveryTag = this.pick(tags[channel]);
    tags[channel] = tags[channel].filter((x) => multiple ? x > deliveryTag : x !== deliveryTag);
    return deliveryTag && [channel, name, { deliveryTag, multiple, requeue }];
  }

  /** Starts the consumer of a queue, or cancels it. */
  toggle({ channel, queue }) {
    const noAck = channel === channels.at(-1);
    const consumerTag = this.side.consuming.get(channel);
    return consumerTag ? [channel, 'BasicCancel', { consumerTag }]
      : [channel, 'BasicConsume', { queue, noAck, consumerTag: noAck ? 'no-ack' : `c${this.#draws}` }];
  }

  /** Returns the possible steps, each with its weight. */
  choices(own) {
    const { channel, queue } = own;
    return [
      [30, () => this.publish(this.oneIn(3) ? admin : confirming, queue)],
      [30, () => this.settle(channel)],
      [12, () => [channel, 'BasicGet', { queue, noAck: this.oneIn(4) }]],
      [4, () => [admin, 'BasicGet', { queue: `${queue}.dead`, noAck: true }]],
      [5, () => this.toggle(own)],
      [4, () => [channel, 'BasicQos', { prefetchCount: this.pick([0, 1, 1, 2]) }]],
      [2, () => !this.side.consuming.has(channel) && [channel, 'BasicRecover', { requeue: true }]],
      [1, () => [channel, 'BasicAck', { deliveryTag: 9999 }]],
      [1, () => [channel, 'ChannelClose', { replyCode: 200, classId: 0, methodId: 0 }]],
      [5, () => [this.oneIn(9) ? admin : transacting, this.oneIn(4) ? 'TxRollback' : 'TxCommit']],
      [7, () => [admin, 'QueueDeclare', this.oneIn(4) ? this.queue(channel) : own]],
      [1, () => [admin, 'QueuePurge', { queue }]],
      [2, () => [admin, 'QueueDelete', { queue, ifEmpty: this.oneIn(2), ifUnused: this.oneIn(2) }]],
      [7, () => [admin, this.oneIn(4) ? 'QueueUnbind' : 'QueueBind', this.pick(this.bindings)]],
      [5, () => [admin, 'ExchangeDeclare', { ...this.pick(this.exchanges), internal: this.oneIn(9) }]],
      [1, () => [admin, 'ExchangeDelete', { exchange: this.exchange(), ifUnused: this.oneIn(2) }]],
      [2, () => [admin, this.oneIn(3) ? 'ExchangeUnbind' : 'ExchangeBind', this.pick(this.links)]],
    ];
  }

  * steps(count) {
    const dead = pluck(this.queues, 'queue').map((x) => ({ queue: `${x}.dead`, durable: this.oneIn(2) }));
    yield* this.exchanges.map((x) => [admin, 'ExchangeDeclare', x]);
    yield* [...dead, ...this.queues].map((x) => [admin, 'QueueDeclare', x]);
    yield* this.bindings.slice(4).map((x) => [admin, 'QueueBind', x]);
    for (let i = 0; i < count; i++) {
      const own = this.pick(this.queues);
      const step = this.pick(this.choices(own).flatMap(([weight, make]) => Array(weight).fill(make)))();
      if (step?.[0] === transacting)
        yield* range(2).map(() => this.publish(transacting, own.queue));
      if (step)
        yield step;
    }
    // This shows all that is left.
    yield* dead.map(({ queue }) => [admin, 'BasicConsume', { queue, consumerTag: queue, noAck: true }]);
  }
}

/** Waits until RabbitMQ is at rest and eventd shows the same, and returns that. */
async function agree(theirs, ours, queues) {
  let wanted = await theirs.look(queues);
  let got;
  await until(async () => {
    const before = wanted;
    got = await ours.look(queues);
    wanted = await theirs.look(queues);
    return isDeepStrictEqual(before, wanted) && isDeepStrictEqual(got, wanted);
  }).catch((error) => {
    assert.deepEqual(got, wanted);
    throw error;
  });
  return wanted;
}

async function compare(t, seed, { port, user, password }, node) {
  const theirs = await new Side().start(t, port, { user, password });
  const ours = await new Side().start(t, node.amqpPort);
  const played = [];
  let queues = [];
  try {
    for (const step of new Script(seed, theirs).steps(300)) {
      played.push(JSON.stringify(step));
      await Promise.all([theirs.play(step), ours.play(step)]);
      if (step[1] === 'QueueDeclare')
        queues.push(step[2].queue);
      const { counts } = await agree(theirs, ours, queues);
      queues = Object.keys(counts).filter((x) => counts[x] !== 404);
    }
  } catch (error) {
    played.forEach((x) => t.diagnostic(x));
    throw error;
  }
}

test('eventd answers as RabbitMQ does', { ...needsRabbit, ...alsoInSoak }, async (t) => {
  const servers = await Promise.all([startRabbit(t), launchAmqp(t)]);
  for (const seed of seeds)
    await t.test(`seed ${seed}`, (own) => compare(own, seed, ...servers));
});
