// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A namespace whose channels are in an engine, such as Kafka or NATS.

import { randomBytes } from 'node:crypto';
import { join } from 'node:path';

import { BrokerScene } from './broker_scene.mjs';
import { run } from './client_tools.mjs';
import { binDir, launch } from './fixture.mjs';
import { has, pluck, range, until } from './inbox.mjs';
import { event, manifest, onOneNode } from './scene.mjs';
import { readThreads, sendSignal } from './threads.mjs';

/** All namespaces begin with this, because runs may share their Kafka. */
export const ownPrefix = `e${randomBytes(4).toString('hex')}`;

const apis = {
  GcpPubSubSource: 'sources.eventing.knative.dev/v1alpha1',
  NatsJetStreamChannel: 'messaging.knative.dev/v1alpha1',
  KafkaSink: 'eventing.knative.dev/v1alpha1',
  RabbitmqBrokerConfig: 'eventing.knative.dev/v1alpha1',
  RabbitmqSource: 'sources.knative.dev/v1alpha1',
  RabbitmqSink: 'eventd.dev/v1',
};

const typeOf = (kind) => ({ apiVersion: apis[kind] ?? manifest(kind).apiVersion, kind });
export const refTo = (kind, name) => ({ ...typeOf(kind), name });
export const ids = (n, from) => range(n, from).map(String);
export const idsOf = (list) => pluck(list, 'id');
export const ofClass = (name) => ({ annotations: { 'eventing.knative.dev/broker.class': name } });
export const unavailable = { status: 503, headers: { 'retry-after': /^\d+$/ } };

/** Returns events whose ids count up, and whose keys take turns. */
export const keyed = (n, from, keys = 12) => range(n, from)
  .map((id) => event(id, { partitionkey: `key${id % keys}` }));

/** Returns the names of the threads of a node that belong to an engine's library. */
export const engineThreads = ({ pid }) => readThreads(pid, 'comm').filter((x) => /rdk|kafka|nats|rabbit/i.test(x));

/** Returns the ids of each key, in the order of their first arrival. */
export function byKey(list) {
  const found = {};
  for (const { id, partitionkey } of list)
    (found[partitionkey] ??= new Set()).add(id);
  return Object.fromEntries(Object.entries(found).map(([key, x]) => [key, [...x]]));
}

/** Like `onOneNode`, for a node that has the flags of the engine that `start(t)` returns. */
export function withEngine(title, start) {
  const it = onOneNode(title, [], async (t) => {
    const engine = await start(t);
    return Object.assign(await launch(t, engine.flags), { engine });
  });
  return (claim, body, options) => it(claim,
    (x) => body(new EngineScene(x.t, x.node, ownPrefix + x.namespace), x.node.engine), options);
}

export class EngineScene extends BrokerScene {
  apis = { ...apis };

  get engine() {
    return this.node.engine;
  }

  /** The topic or stream of the channel `c`. */
  get topic() {
    return this.engine.topicOf(this.namespace, 'c');
  }

  in(namespace, token = this.token) {
    return new EngineScene(this.t, this.node, namespace, token);
  }

  /** Returns the same namespace on a new node, which a test may stop or configure. */
  async alone(flags, engine = this.engine, start = launch) {
    const node = Object.assign(await start(this.t, flags), { engine });
    return new EngineScene(this.t, node, this.namespace);
  }

  async restart(signal = 'SIGKILL') {
    sendSignal(this.node.child, signal);
    await this.node.ended;
    await this.node.start();
  }

  pathOf(kind, name) {
    const usual = super.pathOf(kind, name);
    const api = this.apis[kind];
    return api ? usual.replace(/.*?(?=\/namespaces\/)/, `/apis/${api}`) : usual;
  }

  /** Creates `c` as a Channel of 2019, which "Channel" means from now on. */
  provision(name, pattern) {
    const apiVersion = this.apis.Channel = 'eventing.knative.dev/v1alpha1';
    const provisioner = { apiVersion, kind: 'ClusterChannelProvisioner', name };
    return this.make('Channel', 'c', { apiVersion, spec: { provisioner } }, pattern);
  }

  post(kind, name, fields, settings) {
    return super.post(kind, name, { ...typeOf(kind), ...fields }, settings);
  }

  /** Returns a status. Each condition is `true` or its reason, and `why` has the messages. */
  async statusOf(kind, name) {
    const { status = {} } = (await this.http('GET', this.pathOf(kind, name))).body;
    const each = (pick) => Object.fromEntries(status.conditions?.map((x) => [x.type, pick(x)]) ?? []);
    return { ...status, ...each((x) => x.status === 'True' || x.reason), why: each((x) => x.message) };
  }

  reaches(kind, name, pattern = { Ready: true }) {
    return until(() => this.statusOf(kind, name), pattern);
  }

  /** Creates an object, and returns its status once that fits. */
  async make(kind, name, fields, pattern, settings) {
    await this.create(kind, name, fields, settings);
    return this.reaches(kind, name, pattern);
  }

  /** Lets an engine that cannot create topics have one for this object. */
  prepare(name, kind, partitions) {
    return this.engine.prepare?.(this.engine.topicOf(this.namespace, name, kind), partitions);
  }

  /** The part of a `spec` that puts a Channel or a flow into the engine. */
  template(spec) {
    return this.engine.kind && { channelTemplate: { ...typeOf(this.engine.kind), spec } };
  }

  async channelIn(name = 'c', spec) {
    await this.prepare(name, 'Channel', spec?.numPartitions);
    return this.make('Channel', name, { spec: this.template(spec) },
      { Ready: true, eventd: { engine: this.engine.name } }, this.engine.settings);
  }

  async brokerIn(spec = {}) {
    const { brokerClass, name, settings } = this.engine;
    await this.prepare('b', 'Broker');
    const metadata = brokerClass && ofClass(brokerClass);
    return this.make('Broker', 'b', { spec, metadata },
      { Ready: true, eventd: { engine: name } }, settings);
  }

  /** Makes the ordered Subscription `s` of `c`, and returns its subscriber. */
  async follow({ name = 's', kind = 'Channel', answer, spec, ...settings } = {}) {
    const sink = await this.sink(answer);
    const channel = refTo(kind, 'c');
    channel.apiVersion = this.apis[kind] ?? channel.apiVersion;
    await this.make('Subscription', name,
      { spec: { channel, subscriber: sink.to, ...spec } }, undefined,
      { start: 'earliest', ordering: 'ordered', ...settings });
    return sink;
  }

  figures(eventd, name = 's') {
    return this.reaches('Subscription', name, { eventd });
  }

  async control(action, name = 's') {
    return has(await this.http('POST', `subscriptions/${name}/${action}`), { status: 200 }).body;
  }

  /** Publishes, and returns the answer, whatever it is. */
  offer(batch, path = 'c') {
    return this.http('POST', `/${this.namespace}/${path}`, batch,
      { 'content-type': 'application/cloudevents-batch+json' });
  }

  /** Publishes again and again, as a client does after a 503. */
  insist(batch, path) {
    return until(async () => has(await this.offer(batch, path),
      { status: (x) => x === 202 || x === 503 }), { status: 202 });
  }

  read(query, headers) {
    return this.http('GET', `channels/c/events?${new URLSearchParams(query)}`, undefined, headers);
  }

  /** Waits until a read returns the events with these ids, and returns them. */
  async lists(wanted, query) {
    const { body } = await until(() => this.read(query),
      { status: 200, body: wanted.map((id) => ({ id: String(id) })) });
    return body;
  }

  /** Returns the events that `replay` prints. */
  async replay(...words) {
    const { stdout } = await run(join(binDir, 'replay'),
      ['--server', this.node.url, '--channel', this.channel, '--output', '-', ...words]);
    return stdout.split('\n').filter(Boolean).map((x) => JSON.parse(x));
  }

  /** Creates a ConfigMap or a Secret where Knative's operator has them. */
  configure(kind, name, data) {
    return this.in('knative-eventing').create(kind, name,
      kind === 'Secret' ? { stringData: data } : { data });
  }
}
