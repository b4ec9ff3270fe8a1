// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The scenarios of openapi_requests.mjs for erasing events and moving a channel.

import { startNats } from '../engines/nats_server.mjs';
import { has } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';

export async function eraseEvents(scene) {
  const at = scene.about('channels', 'c');
  await at.expect(404, 'eraseEventsInNamespace', { body: { subject: 's' } });
  await at.expect(404, 'eraseEvents', { body: { subject: 's' } });
  await at.createChannel();
  await at.expect(202, 'publishEvents', { body: events(3).map((x) => ({ ...x, subject: 's' })) });
  has(await at.expect(200, 'eraseEvents', { body: { offset: [1], receipt: 'case-1', force: true } }), { events: 1, complete: true });
  has(await at.expect(200, 'getEraseReceipt', { name: 'case-1' }), { id: 'case-1', events: 1 });
  await at.expect(404, 'getEraseReceipt');
  has(await at.send('readEvents'), { headers: { 'eventd-erased': '1' } });
  has(await at.expect(200, 'eraseEventsInNamespace', { body: { subject: 's' } }), { events: 2, logs: [{ name: 'c' }] });
  for (const id of ['eraseEvents', 'eraseEventsInNamespace'])
    await at.expect(400, id, { body: {} });
}

export async function moveChannel(scene) {
  const at = scene.about('channels', 'c');
  const { url } = await startNats(scene.t);
  await at.expect(404, 'moveChannel', { body: { to: 'nats' } });
  await at.createChannel();
  await at.expect(202, 'publishEvents', { body: events(1) });
  await at.expect(400, 'moveChannel', { body: { to: 'nats', replicas: 100_000 } });
  has(await at.http('POST', '/api/v1/namespaces/knative-eventing/configmaps',
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'config-nats' }, data: { 'eventing-nats': `url: ${url}` } }),
  { status: 201 });
  has(await at.expect(200, 'moveChannel', { body: { to: 'nats' } }), { engine: 'jetstream', partitions: 1 });
  has(await at.send('readEvents'), { headers: { 'eventd-partitions': '1' } });
}
