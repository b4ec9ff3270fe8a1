// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A namespace with the Broker `b`, its Triggers and their subscribers.

import { once } from 'node:events';

import { patientServer } from './fixture.mjs';
import { Inbox, has, until } from './inbox.mjs';
import { Scene, onOneNode } from './scene.mjs';

const apiVersion = 'eventing.knative.dev/v1';
export const brokerRef = (name) => ({ apiVersion, kind: 'Broker', name });
export const ofType = (type) => ({ filters: [{ exact: { type } }] });
export const withIds = (...ids) => ids.map((id) => ({ id: String(id) }));

/** Like `onOneNode`, but each body gets a BrokerScene. */
export function withBrokers(title) {
  const it = onOneNode(title);
  return (claim, body) => it(claim, (x) => body(new BrokerScene(x.t, x.node, x.namespace)));
}

export class BrokerScene extends Scene {
  #path(rest, api = apiVersion) {
    return `/apis/${api}/namespaces/${this.namespace}/${rest}`;
  }

  declare(kind, name, spec, annotations, api = apiVersion) {
    return this.http('POST', this.#path(`${kind.toLowerCase()}s`, api),
      { apiVersion: api, kind, metadata: { name, annotations }, spec });
  }

  change(path, patch) {
    return this.http('PATCH', this.#path(path), patch,
      { 'content-type': 'application/merge-patch+json' });
  }

  async drop(path) {
    has(await this.http('DELETE', this.#path(path)), { status: 200 });
  }

  /** Waits for a status, in which each condition is `true` or its reason. */
  shows(path, pattern) {
    return until(async () => {
      const { status } = (await this.http('GET', this.#path(path))).body;
      const conditions = status?.conditions?.map((x) => [x.type, x.status === 'True' || x.reason]);
      return { ...status, ...Object.fromEntries(conditions ?? []) };
    }, pattern);
  }

  async broker(name = 'b', spec = {}, annotations = {}) {
    has(await this.declare('Broker', name, spec, annotations), { status: 201 });
    return this.shows(`brokers/${name}`, { Ready: true });
  }

  /** Creates a Trigger that delivers in order, and returns its subscriber. */
  async trigger(name, spec, answer, annotations) {
    const sink = await this.sink(answer);
    has(await this.declare('Trigger', name, { broker: 'b', subscriber: sink.to, ...spec },
      { 'eventd.dev/ordering': 'ordered', ...annotations }), { status: 201 });
    await this.shows(`triggers/${name}`, { Ready: true });
    return sink;
  }

  send(...batch) {
    return this.publish(batch, 'brokers/b');
  }

  stores(pattern, name = 'b') {
    return until(() => this.get(`brokers/${name}/events?limit=1000`), pattern);
  }

  /** Keeps the attributes of each event. `answer` returns a status or a reply. */
  async sink(answer = () => 204) {
    const inbox = new Inbox();
    const server = patientServer(async (request, response) => {
      const got = Object.fromEntries(Object.entries(request.resume().headers)
        .map(([name, x]) => [name.replace(/^ce-/, ''), x]));
      inbox.add(got);
      const given = await answer(got);
      if (typeof given === 'number')
        return response.writeHead(given).end();
      return response.writeHead(200, { 'content-type': 'application/cloudevents+json' })
        .end(JSON.stringify(given));
    }).listen(0, '127.0.0.1');
    server.keepAliveTimeout = 0;
    await once(server, 'listening');
    this.t.after(() => {
      server.close();
      server.closeAllConnections();
    });
    inbox.to = { uri: `http://127.0.0.1:${server.address().port}/` };
    return inbox;
  }
}
