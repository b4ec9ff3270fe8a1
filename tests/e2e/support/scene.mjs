// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A namespace of its own for each test, so that many can share a node, and the
// clients of sessions, groups and calls. All of them end with their test.

import { randomUUID } from 'node:crypto';
import { once, setMaxListeners } from 'node:events';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';

import { EventSource } from 'eventsource';
import WebSocket from 'ws';

import { alsoInSoak, bearer, inTime, launch, notInSoak, patientServer } from './fixture.mjs';
import { Inbox, has, range, until } from './inbox.mjs';

export const event = (id, more) => (
  { specversion: '1.0', id: String(id), source: '/test', type: 'a', ...more });
export const events = (n, from) => range(n, from).map((id) => event(id));
export const channelRef = (name) => (
  { apiVersion: 'messaging.knative.dev/v1', kind: 'Channel', name });

const encoded = (x) => typeof x === 'string' || Buffer.isBuffer(x) ? x : JSON.stringify(x);
const decoded = (bytes, type) => (
  bytes.length && /json/.test(type) ? JSON.parse(bytes) : String(bytes));
const annotated = (settings) => Object.fromEntries(
  Object.entries(settings).map(([name, x]) => [`eventd.dev/${name}`, String(x)]));

const apiOf = (kind) => [
  [/Role/, 'rbac.authorization.k8s.io/v1'],
  [/Channel|Subscription/, 'messaging.knative.dev/v1'],
  [/Broker|Trigger/, 'eventing.knative.dev/v1'],
  [/EventTransform/, 'eventing.knative.dev/v1alpha1'],
  [/Revision|Route|Configuration/, 'serving.knative.dev/v1'],
  [/Sequence|Parallel/, 'flows.knative.dev/v1'],
  [/Group|FileSource|WebhookSource|Queue|Replay/, 'eventd.dev/v1'],
  [/GitHubSource/, 'sources.knative.dev/v1alpha1'],
  [/Source/, 'sources.knative.dev/v1'],
].find(([kinds]) => kinds.test(kind))?.[1] ?? 'v1';

/** Most tests create a source after its Subscriptions, so it need not wait for more. */
const usualSettings = (kind) => /Source|SinkBinding/.test(kind) ? { 'wait-for-subscriptions': false } : {};

/** `settings` are annotations without `eventd.dev/`. */
export const manifest = (kind, name, fields, settings = {}) => ({
  apiVersion: apiOf(kind), kind, ...fields,
  metadata: { name, annotations: annotated({ ...usualSettings(kind), ...settings }), ...fields?.metadata },
});

/** Returns `it(claim, body, options)`. The bodies run side by side on one node. */
export function onOneNode(title, flags, start = launch, Kind = Scene) {
  const cases = [];
  test(title, { concurrency: 24, ...alsoInSoak }, async (t) => {
    if (notInSoak.skip && cases.length === 0)
      return t.skip(notInSoak.skip);
    setMaxListeners(0, t.signal);
    const node = await start(t, flags);
    await Promise.all(cases.map(([claim, body, options], i) => t.test(claim, options,
      (own) => body(new Kind(own, node, `case${i}`)))));
    node.child.kill('SIGTERM');
    has(await inTime(node.ended, 'the stop'), [0, null]);
  });
  return (claim, body, options = {}) => {
    if (options.only || !notInSoak.skip)
      cases.push([claim, body, options]);
  };
}

/** A WebSocket of `ws`. Its end is the message `{ op: 'closed', code, reason }`. */
class Session extends Inbox {
  #lastId = 1e6;

  constructor(socket) {
    super();
    this.socket = socket
      .on('message', (text) => this.add(JSON.parse(text)))
      .on('error', (error) => this.add({ op: 'failed', message: error.message }))
      .on('close', (code, why) => this.add({ op: 'closed', code, reason: String(why) }));
  }

  send(message) {
    this.socket.send(encoded(message));
  }

  /** Sends a request, and returns its answer. */
  ask(message) {
    const id = ++this.#lastId;
    this.send({ ...message, id });
    return this.next({ id, op: (op) => op !== 'progress' });
  }

  /** Begins a stream, and returns its first message. */
  begin({ sid = 1, ...message }) {
    this.send({ sid, ...message });
    return this.next({ sid });
  }

  ack({ sid, delivery }, more) {
    this.send({ op: 'ack', sid, delivery, ...more });
  }

  confirm({ sid, delivery }) {
    return this.ask({ op: 'ack', sid, delivery });
  }

  answer({ sid, call }, data, status) {
    this.send({ op: 'answer', sid, call, data, status });
  }

  progress({ sid, call }, data) {
    this.send({ op: 'progress', sid, call, data });
  }

  acksAll() {
    return this.each('event', (x) => this.ack(x));
  }

  echoes() {
    return this.each('call', (x) => this.answer(x, x.data));
  }
}

/** A namespace with the channel `c` and the group `g`, seen through one node. */
export class Scene {
  constructor(t, node, namespace = 'npm', token = node.token) {
    Object.assign(this, { t, node, namespace, token });
    this.channel = `${namespace}/c`;
    this.group = `${namespace}/g`;
  }

  url(path) {
    return new URL(path, `${this.node.url}/v1/namespaces/${this.namespace}/`).href;
  }

  async http(method, path, ...more) {
    let tries = 0;
    const send = () => ++tries && this.#httpOnce(method, path, ...more);
    // For a call, 503 also means that nobody is there.
    const answer = await (/\/call/.test(path) ? send() : this.#pastElections(send));
    const wasCreated = tries > 1 && answer.body?.reason === 'AlreadyExists';
    return wasCreated ? { ...answer, status: 201 } : answer;
  }

  async #httpOnce(method, path, body, headers, signal) {
    const answer = await inTime(fetch(this.url(path), {
      method, signal, body: encoded(body),
      headers: { 'content-type': 'application/json', ...bearer(this.token), ...headers },
    }).catch((error) => {
      if (error.cause) // The test runner does not show it.
        error.message += `: ${error.cause}`;
      throw error;
    }), path);
    const bytes = Buffer.from(await answer.arrayBuffer());
    return {
      status: answer.status, headers: Object.fromEntries(answer.headers), bytes,
      body: decoded(bytes, answer.headers.get('content-type')),
    };
  }

  /** A stall can start an election in a cluster at any time. Clients then ask again. */
  #pastElections(ask) {
    return until(ask, (x) => !this.node.mayElect || x.status !== 503);
  }

  async get(path) {
    return has(await this.http('GET', path), { status: 200 }).body;
  }

  /** Reads or deletes an object, such as `channels/c`. */
  object(path, method = 'GET') {
    const api = path.startsWith('groups') ? 'eventd.dev' : 'messaging.knative.dev';
    return this.http(method, `/apis/${api}/v1/namespaces/${this.namespace}/${path}`);
  }

  /** The path of an object, or without a name that of its list. */
  pathOf(kind, name) {
    const api = apiOf(kind);
    const space = /^Cluster|^Namespace/.test(kind) ? '' : `/namespaces/${this.namespace}`;
    return `/${api === 'v1' ? 'api' : 'apis'}/${api}${space}/${kind.toLowerCase().replace(/(?<!a)y$/, 'ie')}s`
      + (name ? `/${name}` : '');
  }

  /** Asks to create an object, and returns the answer. */
  post(kind, name, fields, settings) {
    return this.http('POST', this.pathOf(kind), manifest(kind, name, fields, settings));
  }

  async create(...object) {
    return has(await this.post(...object), { status: 201 }).body;
  }

  patch(kind, name, fields) {
    return this.http('PATCH', this.pathOf(kind, name), fields,
      { 'content-type': 'application/merge-patch+json' });
  }

  async remove(kind, name) {
    has(await this.http('DELETE', this.pathOf(kind, name)), { status: 200 });
  }

  async createChannel(name = 'c', settings = {}) {
    await this.create('Channel', name, {}, settings);
    await until(() => this.http('GET', `channels/${name}/events`), { status: 200 });
  }

  /** Makes the group a subscriber of the channel. */
  share(settings, spec, name = 'jobs') {
    const ref = { apiVersion: 'eventd.dev/v1', kind: 'Group', name: 'g' };
    return this.create('Subscription', name,
      { spec: { channel: channelRef('c'), subscriber: { ref }, ...spec } },
      { start: 'earliest', ...settings });
  }

  async publish(batch, channel = 'c') {
    has(await this.http('POST', `/${this.namespace}/${channel}`, batch,
      { 'content-type': 'application/cloudevents-batch+json' }), { status: 202 });
  }

  /** Waits until the events of a channel fit the pattern. */
  holds(channel, pattern) {
    return until(() => this.get(`channels/${channel}/events`), pattern);
  }

  async connect(path = '/v1/ws', protocols = [], options = {}) {
    const session = new Session(new WebSocket(this.url(path), protocols,
      { perMessageDeflate: false, headers: bearer(this.token), ...options }));
    this.t.after(() => session.socket.terminate());
    await inTime(once(session.socket, 'open'), 'the handshake');
    return session;
  }

  /** A new session with one stream, whose first message is its `first`. */
  async #stream(message) {
    const session = await this.connect();
    session.first = await this.#pastElections(() => session.begin(message));
    return session;
  }

  subscribe(more) {
    return this.#stream({ op: 'subscribe', channel: this.channel, ...more });
  }

  watch(more) {
    return this.#stream({ op: 'watch', group: this.group, ...more });
  }

  async join(member, more) {
    const session = await this.#stream({ op: 'join', group: this.group, member, ...more });
    has(session.first, { op: 'joined' });
    return session;
  }

  members() {
    return this.get('groups/g/members');
  }

  put(member, settings) {
    return this.http('PUT', `groups/g/members/${member}`, settings);
  }

  call(path, body = {}, headers, signal) {
    return this.http('POST', `groups/g/${path}`, body, { prefer: 'wait=60', ...headers }, signal);
  }

  /** Begins an operation, and returns its address. */
  async operate(path = 'call', prefer = 'respond-async') {
    return has(await this.call(path, {}, { prefer }), { status: 202 }).headers.location;
  }

  /** An EventSource. Like a load balancer, it connects to the current `node`. */
  listen(path, headers) {
    const inbox = new Inbox();
    inbox.source = new EventSource(this.url(path), {
      fetch: (_, init) => fetch(this.url(path),
        { ...init, headers: { ...bearer(this.token), ...headers, ...init.headers } }),
    });
    this.t.after(() => inbox.source.close());
    for (const op of ['message', 'start', 'error', 'snapshot', 'join', 'update', 'leave']) {
      inbox.source.addEventListener(op, ({ data, lastEventId, code }) => inbox.add(
        { op, lastEventId, code, ...JSON.parse(data || '{}') }));
    }
    return inbox;
  }

  /** An HTTP server that has joined the group. The test answers its requests. */
  async endpoint(member, more) {
    const inbox = new Inbox();
    // The member of a test that has ended may have had the same port.
    const path = `/${randomUUID()}`;
    const server = patientServer(async (request, response) => {
      if (request.url !== path)
        return void response.writeHead(410).end();
      const bytes = await buffer(request).catch(() => undefined);
      const reply = (status, body, headers) => response
        .writeHead(status, { 'content-type': 'application/json', ...headers })
        .end(encoded(body));
      inbox.add({
        headers: request.headers, bytes, text: String(bytes), reply,
        hangUp: () => response.destroy(), isClosed: () => request.socket.destroyed,
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    this.t.after(() => {
      server.close();
      server.closeAllConnections();
    });
    inbox.url = `http://127.0.0.1:${server.address().port}${path}`;
    has(await this.put(member, { url: inbox.url, leaseMs: 600_000, ...more }), { status: 200 });
    return inbox;
  }
}
