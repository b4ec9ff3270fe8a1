// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Nodes that listen for AMQP, and clients of amqplib that end with their test.

import amqp from 'amqplib';

import { startCluster } from '../support/cluster.mjs';
import { freePort, inTime, launch } from '../support/fixture.mjs';
import { Inbox, has, pluck, range, until } from '../support/inbox.mjs';
import { onOneNode } from '../support/scene.mjs';
import { User } from '../support/secured.mjs';

export const texts = (messages) => pluck(messages, 'text');
export const numbered = (n, from) => range(n, from).map(String);
export const deadTo = (queue) => ({ deadLetterExchange: '', deadLetterRoutingKey: queue });

/** The fields of a Channel that is an exchange. */
export const asExchange = (type, more) => ({
  metadata: {
    annotations: Object.fromEntries(
      Object.entries({ type, ...more }).map(([name, x]) => [`amqp.eventd.dev/${name}`, x])),
  },
});

/** Like `launch`. The node also has `amqpPort`, which stays the same after a restart. */
export async function launchAmqp(t, flags = [], start = launch) {
  const amqpPort = await freePort();
  const node = await start(t, ['--amqp-listen', `127.0.0.1:${amqpPort}`, ...flags]);
  return Object.assign(node, { amqpPort });
}

/** Starts three nodes, and returns a scene for each. */
export async function startScenes(t) {
  const { nodes } = await startCluster(t, ['--log-level', 'error'], launchAmqp);
  return nodes.map((node) => new AmqpScene(t, node));
}

export function stop(node, signal = 'SIGKILL') {
  node.child.kill(signal);
  return inTime(node.ended, 'the stop');
}

/** Like `onOneNode`. Each body gets an AmqpScene, and a channel with confirms. */
export function withAmqp(title, flags, start) {
  const it = onOneNode(title, flags, (t, all) => launchAmqp(t, all, start), AmqpScene);
  // amqplib would wait for an answer for ever.
  return (claim, body, options) => it(claim, async (at) => body(at, await at.client()),
    { timeout: 180_000, ...options });
}

/** Puts a message's fields, properties and `text` at its top. It can still be acknowledged. */
const flat = (x) => ({ ...x.fields, ...x.properties, text: String(x.content), ...x });

/** What the tests add to a channel of amqplib. */
const shortcuts = {
  /** Publishes a persistent message. Returns true for an ack, and false for a nack. */
  post(exchange, key, body = key, options = {}) {
    return inTime(new Promise((resolve) => this.publish(exchange, key, Buffer.from(body),
      { persistent: true, ...options }, (error) => resolve(!error))), 'the confirm');
  },

  async fill(queue, bodies, options) {
    has(await Promise.all(bodies.map((x) => this.post('', queue, x, options))),
      bodies.map(() => true));
  },

  /** Declares a queue, binds it, and returns its name. */
  async bound(name, exchange, key = '', options = {}) {
    const { queue } = await this.assertQueue(name, options);
    await this.bindQueue(queue, exchange, key);
    return queue;
  },

  /** Returns the inbox of a new consumer. The server's cancel is `{ op: 'cancel' }`. */
  async inbox(queue, options) {
    const inbox = new Inbox();
    return Object.assign(inbox,
      await this.consume(queue, (x) => inbox.add(x ? flat(x) : { op: 'cancel' }), options));
  },

  /** Gets one message, and waits if there is none. */
  async one(queue, options) {
    return flat(await until(() => this.get(queue, options)));
  },

  /** Takes all that the queue has now. */
  async empty(queue) {
    const all = [];
    for (let x; (x = await this.get(queue, { noAck: true }));)
      all.push(flat(x));
    return all;
  },

  counts(queue, messageCount) {
    return until(() => this.checkQueue(queue), { messageCount });
  },

  /** Answers each message of a queue with its text in capitals. */
  async serve(queue) {
    (await this.inbox(queue, { noAck: true })).each({ replyTo: Boolean },
      ({ replyTo, text, correlationId }) =>
        this.sendToQueue(replyTo, Buffer.from(text.toUpperCase()), { correlationId }));
  },

  /** Runs `act(channel)`, and returns why the server closes the channel or its connection. */
  refusal(act) {
    Promise.resolve(act(this)).catch(() => {});
    return this.news.next('closed');
  },
};

/** A namespace, which is also a virtual host. */
export class AmqpScene extends User {
  amqpUrl({ token = this.token ?? 'guest', namespace = this.namespace } = {}) {
    const scheme = this.node.url.startsWith('https') ? 'amqps' : 'amqp';
    return `${scheme}://guest:${encodeURIComponent(token)}@127.0.0.1:${this.node.amqpPort}`
      + `/${encodeURIComponent(namespace)}`;
  }

  /**
   * Returns a channel on a new connection, which is its `link`. Its inbox `news` gets
   * `return`, `blocked`, `unblocked`, and `closed` with a `scope`, `code` and `message`.
   */
  async client({ confirms = true, credentials, clientProperties, ...login } = {}) {
    const link = await inTime(
      amqp.connect(this.amqpUrl(login), { noDelay: true, credentials, clientProperties }), 'the login');
    const cut = () => void link.connection.stream.destroy(new Error('cut by the test'));
    this.t.after(cut);
    const news = new Inbox();
    const closed = (scope) => (x) => news.add({ op: 'closed', scope, code: x?.code, message: x?.message });
    link.on('error', () => {}).on('close', closed('connection'));
    for (const op of ['blocked', 'unblocked'])
      link.on(op, (reason) => news.add({ op, reason }));
    const channel = await (confirms ? link.createConfirmChannel() : link.createChannel());
    channel.on('error', closed('channel')).on('return', (x) => news.add({ op: 'return', ...flat(x) }));
    return Object.assign(channel, shortcuts, { link, news, cut });
  }

  /** Runs `act` on a new client. Returns 200, or the code with which the server closes it. */
  async codeOf(act, login) {
    const ch = await this.client(login);
    // The server answers a qos, unless it has closed the channel.
    const code = await act(ch).then(() => ch.prefetch(0))
      .then(() => 200, async () => (await ch.news.next('closed')).code);
    await ch.link.close().catch(() => {});
    return code;
  }

  /** Waits until a queue does not exist. */
  lacks(queue) {
    return until(() => this.codeOf((ch) => ch.checkQueue(queue)), 404);
  }

  /** Waits until `status.eventd` of a Queue fits. */
  shows(name, pattern) {
    return until(async () => (await this.get(this.pathOf('Queue', name))).status?.eventd, pattern);
  }
}
