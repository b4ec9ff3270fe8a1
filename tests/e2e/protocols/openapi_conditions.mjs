// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The scenario of openapi_requests.mjs for conditional publishes, and for `last`.

import { has } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';

export async function publishOnConditions(scene) {
  const at = scene.about('channels', 'c');
  await at.createChannel();
  const epoch = Number((await at.send('readEvents')).headers['eventd-epoch']);
  const from = (offset, own = epoch) => ({ 'Eventd-If-Unchanged-From': `${own}:${offset}` });
  const [first, second, third] = events(3).map((x) => ({ ...x, subject: 's' }));
  await at.expect(202, 'publishEvent', { body: first, ...from(0) });
  await at.expect(202, 'publishEvents', { body: [first], ...from(0) });
  has(await at.send('publishEvent', { 'body': second, ...from(0), 'Eventd-Conflict-Filter': "type LIKE 'other*'" }),
    { status: 202, headers: { 'eventd-filter-warning': /other/ } });
  for (const id of ['publishEvent', 'publishEvents']) {
    const type = 'application/cloudevents-batch+json';
    await at.expect(409, id, { type, body: [first, third], ...from(2) });
    await at.expect(410, id, { type, body: [third], ...from(0, epoch + 1) });
    has(await at.expect(412, id, { type, body: [third], ...from(1) }), { offset: '1' });
    has(await at.expect(422, id, { type, body: [{ ...second, type: 'other' }] }), { offset: '1' });
    await at.expect(416, id, { type, body: [third], ...from(99) });
  }
  has(await at.expect(200, 'readEvents', { last: 1, filter: 'subject=s' }), [{ id: second.id }]);
  await at.expect(400, 'readEvents', { last: 10_001 });
}
