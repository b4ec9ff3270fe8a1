// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What Rancher's clients send, and what they demand of the answers. It follows
// rancher/event-subscriber, rancher/go-rancher and rancher/python-agent.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

import WebSocket from 'ws';

import { inTime, patienceMs } from '../support/fixture.mjs';

const authorization = `Basic ${Buffer.from('key:secret').toString('base64')}`;

/** Sends a request, checks the status of the answer, and returns its JSON. */
export async function ask(status, method, url, body, headers) {
  const answer = await fetch(url, {
    method,
    headers: { authorization, ...headers ?? { 'content-type': 'application/json' } },
    body: body && Buffer.from(JSON.stringify(body)),
  });
  const text = await answer.text();
  assert.equal(answer.status, status, `${method} ${url}: ${text}`);
  return text && JSON.parse(text);
}

export async function until(isDone) {
  for (const end = Date.now() + patienceMs; !await isDone(); await sleep(10))
    assert.ok(Date.now() < end, `never true: ${isDone}`);
}

/** Go drops a frame that does not fit its struct; Python needs these keys. */
function checkFrame(x) {
  for (const key of ['id', 'name', 'replyTo', 'resourceType', 'resourceId'])
    assert.ok(x[key] === null || typeof x[key] === 'string', key);
  assert.ok(Number.isSafeInteger(x.time));
  assert.equal(x.data.constructor, Object);
  assert.equal(x.previousIds, undefined);
  return x;
}

/** Resolves with the first frame. `events` are all frames but plain pings. */
export async function subscribe(t, url, options, onEvent) {
  const socket = new WebSocket(url.replace('http', 'ws'),
    options ?? { headers: { authorization }, perMessageDeflate: false });
  t.after(() => socket.terminate());
  const client = { socket, events: [], pings: [] };
  socket.on('close', (code) => { client.closed = code; });
  socket.on('message', (text) => {
    const x = checkFrame(JSON.parse(text));
    const isPing = x.name === 'ping' && !x.replyTo;
    (isPing ? client.pings : client.events).push(x);
    if (!isPing)
      onEvent?.(x);
  });
  client.wait = async (n) => {
    await until(() => client.events.length >= n);
    return client.events;
  };
  const [first] = await inTime(once(socket, 'message'), 'the first frame');
  assert.equal(JSON.parse(first).name, 'ping');
  return client;
}

export class GoClient {
  /** NewRancherClient */
  static async at(url) {
    const root = await fetch(url, { headers: { authorization } });
    assert.equal(root.status, 200, await root.text());
    const client = new GoClient();
    client.schemas = (await ask(200, 'GET', root.headers.get('x-api-schemas'))).data;
    return client;
  }

  link(type, method, list = 'collectionMethods') {
    const schema = this.schemas.find((x) => x.id === type);
    assert.ok(schema[list].includes(method));
    return schema.links.collection;
  }

  create(type, fields) {
    return ask(201, 'POST', this.link(type, 'POST'), { links: null, actions: null, ...fields });
  }

  publish(name, fields) {
    return this.create('publish', { name, ...fields });
  }

  reply(request, fields) {
    return this.publish(request.replyTo, { previousIds: [request.id], ...fields });
  }

  listen(t, names, onEvent, more = '') {
    const query = new URLSearchParams(names.map((x) => ['eventNames', x]));
    return subscribe(t, `${this.link('subscribe', 'GET')}?${query}${more}`, undefined, onEvent);
  }

  async settled({ id }) {
    const x = await ask(200, 'GET', `${this.link('externalHandler', 'GET', 'resourceMethods')}/${id}`);
    assert.notEqual(x.transitioning, 'yes');
    return x;
  }

  /** The older generation does this at each start, and then `register`. */
  async removeOld(name) {
    const { data } = await ask(200, 'GET', `${this.link('externalHandler', 'GET')}?name=${name}&state=active`);
    const states = [];
    for (let x of data) {
      for (const action of ['deactivate', 'remove']) {
        x = await this.settled(await ask(202, 'POST', x.actions[action]));
        states.push(x.state);
      }
    }
    return states;
  }

  async register(name, more) {
    const processConfigs = [{ name: 'demo.create', onError: 'host.error' }];
    return this.settled(await this.create('externalHandler',
      { name, uuid: name, priority: 2000, processConfigs, ...more }));
  }
}

/** The Python agent's reply, which has no Content-Type. */
export function pythonReply(url, x, more) {
  return ask(201, 'POST', `${url}/publish`, {
    id: `re-${x.id}`,
    name: x.replyTo,
    data: {},
    resourceType: x.resourceType,
    resourceId: x.resourceId,
    previousIds: [x.id],
    previousNames: [x.name],
    time: 1_700_000_000_000,
    ...more,
  }, {});
}
