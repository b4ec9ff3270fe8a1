// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Helpers for the tests of sources.

import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';

import { patientServer } from './fixture.mjs';
import { until } from './inbox.mjs';

/** The sink of all sources here: a channel of the namespace `npm`. */
export const sink = {
  ref: { apiVersion: 'messaging.knative.dev/v1', kind: 'Channel', name: 'in' },
};

/** An object of the namespace `npm`, at its URL. */
class Source {
  constructor(url) {
    this.url = url;
  }

  async get() {
    const answer = await fetch(this.url);
    return answer.json();
  }

  /** Waits until the condition `type` has this status, and returns it. */
  becomes(type, status) {
    return until(async () =>
      (await this.get()).status?.conditions?.find((x) => x.type === type), { type, status });
  }

  async remove() {
    const answer = await fetch(this.url, { method: 'DELETE' });
    if (answer.status !== 200)
      throw new Error(`${answer.status} ${await answer.text()}`);
  }
}

/** Creates an object of the namespace `npm`. */
export async function create(node, plural, manifest) {
  const { apiVersion, kind, name, annotations, ...fields } = manifest;
  const atOnce = /Source|SinkBinding/.test(kind) && { 'eventd.dev/wait-for-subscriptions': 'false' };
  const base = apiVersion.includes('/') ? 'apis' : 'api';
  const url = `${node.url}/${base}/${apiVersion}/namespaces/npm/${plural}`;
  const answer = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      apiVersion,
      kind,
      metadata: { name, namespace: 'npm', annotations: { ...atOnce, ...annotations } },
      ...fields,
    }),
  });
  if (answer.status !== 201)
    throw new Error(`${name}: ${answer.status} ${await answer.text()}`);
  return new Source(`${url}/${name}`);
}

export function createSecret(node, name, stringData) {
  return create(node, 'secrets',
    { apiVersion: 'v1', kind: 'Secret', name, stringData });
}

/** Waits until the channel has `n` events, and returns all that it has. */
export function eventsOf(node, n) {
  return until(async () => {
    const answer = await node.read('npm/in', 'application/x-ndjson',
      '?limit=1000');
    return (await answer.text()).split('\n').filter(Boolean).map((x) => JSON.parse(x));
  }, (events) => events.length >= n);
}

/**
 * Starts a server that keeps all requests in `calls`. For each of them,
 * `answer({ method, path, headers, text })` returns `{ status, body }`.
 */
export async function startApi(t, answer) {
  const api = { calls: [] };
  const server = patientServer(async (request, response) => {
    const bytes = await buffer(request).catch(() => undefined);
    if (!bytes)
      return; // The source has ended in the middle of its request.
    const call = {
      method: request.method,
      path: request.url,
      headers: request.headers,
      text: String(bytes),
    };
    api.calls.push(call);
    const { status = 200, body } = await answer(call);
    response.writeHead(status, { 'content-type': 'application/json' })
      .end(body === undefined ? '' : JSON.stringify(body));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.closeAllConnections?.();
    server.close();
  });
  api.url = `http://127.0.0.1:${server.address().port}`;
  return api;
}
