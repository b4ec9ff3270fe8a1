// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The clients of upgrade.test.mjs. They go on while nodes restart, and remember what was accepted.

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

import { AmqpScene, deadTo } from '../amqp/amqp_scene.mjs';
import { BrokerScene } from '../support/broker_scene.mjs';
import { has, pluck, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { channelRef, event } from '../support/scene.mjs';

import * as longWindow from './long_window.mjs';

const to = (name) => ({ ref: channelRef(name) });
const firstOfEach = (ids) => [...new Set(ids)];

/** Returns one field of all events of a channel. */
async function stored(at, channel, field = 'id') {
  const all = [];
  for (;;) {
    const page = await at.get(`channels/${channel}/events?from=${all.length}`);
    if (page.length === 0)
      return all;
    all.push(...pluck(page, field));
  }
}

/** The objects and clients of one namespace. */
export class Traffic {
  #sent = [];
  #worked = [];
  #consumed = [];
  #clients = new Map();
  #subscriber;

  /** The node with the number `sourceNode` reads a file in `directory`. */
  constructor(t, namespace, directory, sourceNode) {
    Object.assign(this, { t, namespace, directory, sourceNode });
  }

  through(node) {
    return new AmqpScene(this.t, node, this.namespace);
  }

  get count() {
    return this.#sent.length;
  }

  async createObjects(node) {
    const at = this.through(node);
    for (const name of ['c', 'copies', 'replies', 'dead', 'later'])
      await at.createChannel(name, { 'dedup-window': 'PT1H' });
    await at.createChannel('lines', { 'dedup-window': 'PT0S' });
    const sinks = new BrokerScene(this.t, node);
    this.#subscriber = await sinks.sink(({ id }) => event(id, { type: 'reply' }));
    const refuser = await sinks.sink(() => 400);
    for (const [name, spec] of Object.entries({
      copy: { subscriber: to('copies') },
      web: { subscriber: this.#subscriber.to, reply: to('replies') },
      refused: { subscriber: refuser.to, delivery: { retry: 0, deadLetterSink: to('dead') } },
    })) {
      await at.create('Subscription', name, { spec: { channel: channelRef('c'), ...spec } },
        { start: 'earliest', ordering: 'ordered' });
    }
    await at.create('Group', 'g');
    await at.share();
    await at.create('FileSource', 's', {
      spec: {
        directory: this.directory, pattern: this.namespace, mode: 'Lines',
        nodeName: String(this.sourceNode), sink: to('lines'),
      },
    });
    const client = await at.client();
    await client.assertExchange('x', 'fanout');
    await client.assertQueue('rejected');
    await client.bound('q', 'x', '', deadTo('rejected'));
    await client.link.close();
  }

  /** Gives a node a member of the group, and an AMQP client. They end when the node stops. */
  async connect(node) {
    const at = this.through(node);
    (await at.join(`on${node.id}`, { leaseMs: 600_000 })).echoes().acksAll()
      .each('event', (x) => this.#worked.push(x.event.id));
    const client = await at.client();
    await client.prefetch(10);
    // Each message passes the exchange, the queue, and its dead letter queue.
    (await client.inbox('q')).each({ text: /./ }, (x) => client.reject(x, false));
    (await client.inbox('rejected')).each({ text: /./ }, (x) => {
      this.#consumed.push(x.text);
      client.ack(x);
    });
    this.#clients.set(node, client);
  }

  /** Sends the next id in each way, through this node. Calls must not overlap. */
  async send(node) {
    const at = this.through(node);
    const id = String(this.count);
    appendFileSync(join(this.directory, this.namespace), `${id}\n`);
    const [later, isConfirmed] = await Promise.all([
      publishLater(at, [event(id)], 'PT1S', 'later'),
      this.#clients.get(node).post('x', id),
      at.publish([event(id)]),
    ]);
    has({ later, isConfirmed }, { later: { status: 202 }, isConfirmed: true });
    this.#sent.push(id);
  }

  /** Waits until all ids that were accepted so far have arrived everywhere. */
  async checkArrivals(node) {
    const at = this.through(node);
    const sent = [...this.#sent];
    const inOrder = (ids) => sent.filter((id, i) => ids[i] !== id);
    const once = (ids) => sent.filter((id) => ids.filter((x) => x === id).length !== 1);
    for (const [where, faultsOf, read] of [
      ...['c', 'copies', 'replies', 'dead'].map((name) => [name, inOrder, () => stored(at, name)]),
      ['lines', inOrder, () => stored(at, 'lines', 'data')],
      ['later', once, () => stored(at, 'later')],
      // Clients get an event at least once.
      ['subscriber', inOrder, () => firstOfEach(pluck(this.#subscriber.all(), 'id'))],
      ['group', once, () => firstOfEach(this.#worked)],
      ['queue', once, () => firstOfEach(this.#consumed)],
    ])
      await until(async () => ({ where, wrongIds: faultsOf(await read()) }), { wrongIds: [] });
    has(this.#clients.get(node).news.all(), []);
  }
}

/** Publishes to a channel whose dedup window outlasts its retention. It can stand in for a `Traffic`. */
export class WindowTraffic {
  count = 0;

  constructor(t, namespace) {
    Object.assign(this, { t, namespace });
  }

  through(node) {
    return new AmqpScene(this.t, node, this.namespace);
  }

  async createObjects(node) {
    this.count = 3 * longWindow.retained;
    await longWindow.createChannel(this.through(node));
    await longWindow.publishAndTrim(this.through(node), this.count);
  }

  /** It keeps no connection. */
  connect() {}

  async send(node) {
    await this.through(node).publish([event(this.count)], longWindow.channel);
    ++this.count;
  }
}
