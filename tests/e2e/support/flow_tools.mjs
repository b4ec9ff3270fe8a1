// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Knative's objects in the namespace of a Scene, and services that reply.

import { once } from 'node:events';

import { patientServer } from './fixture.mjs';
import { Inbox, has, until } from './inbox.mjs';

const apiOf = (kind) => ({
  Sequence: 'flows.knative.dev/v1',
  Parallel: 'flows.knative.dev/v1',
  Broker: 'eventing.knative.dev/v1',
  EventType: 'eventing.knative.dev/v1beta2',
  PingSource: 'sources.knative.dev/v1',
}[kind] ?? 'messaging.knative.dev/v1');

const pathOf = (at, kind, name = '') => (
  `/apis/${apiOf(kind)}/namespaces/${at.namespace}/${kind.toLowerCase()}s/${name}`);

export const to = (kind, name) => ({ ref: { apiVersion: apiOf(kind), kind, name } });
export const get = (at, kind, name) => at.get(pathOf(at, kind, name));
export const list = async (at, kind) => (await get(at, kind)).items;
export const names = async (at, kind) => (await list(at, kind)).map((x) => x.metadata.name);

export const tryCreate = (at, kind, name, spec, metadata) => at.http('POST', pathOf(at, kind),
  { metadata: { name, ...metadata }, spec });
export const tryPatch = (at, kind, name, body) => at.http('PATCH', pathOf(at, kind, name), body,
  { 'content-type': 'application/merge-patch+json' });

export const create = async (...what) => has(await tryCreate(...what), { status: 201 }).body;
export const patch = async (...what) => has(await tryPatch(...what), { status: 200 }).body;
export const remove = async (at, kind, name, options) => has(
  await at.http('DELETE', pathOf(at, kind, name), options), { status: (x) => x < 300 });

/** Waits until the condition Ready fits, and returns the object. */
export async function ready(at, kind, name, pattern = { status: 'True' }) {
  let object;
  await until(async () => {
    object = (await at.http('GET', pathOf(at, kind, name))).body;
    return object.status?.conditions?.at(-1);
  }, { type: 'Ready', ...pattern });
  return object;
}

/**
 * `step(letter)` is a subscriber that replies with its letter added to the type.
 * If `statusOf({ letter, id })` is not 200, it answers with only that status. It may be a promise.
 */
export async function startSteps(t) {
  const steps = new Inbox();
  steps.statusOf = () => 200;
  const server = patientServer(async (request, response) => {
    const { 'ce-id': id, 'ce-type': type } = request.headers;
    const letter = request.url.slice(1);
    const outcome = steps.statusOf({ letter, id });
    steps.add({ letter, id, type });
    request.resume();
    const status = await outcome;
    response.writeHead(status, status !== 200 ? {} : {
      'ce-specversion': '1.0', 'ce-id': id, 'ce-source': request.url, 'ce-type': type + letter,
    }).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const step = (letter) => ({ uri: `http://127.0.0.1:${server.address().port}/${letter}` });
  return { steps, step };
}

/** Waits until a channel has these events, each as "ID TYPE", in any order and number. */
export const arrive = (at, wanted, channel = 'c') => until(async () => {
  const { status, body } = await at.http('GET', `channels/${channel}/events`);
  return status === 200 && [...new Set(body.map((x) => `${x.id} ${x.type}`))].sort();
}, [...wanted].sort());
