// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// EventTypes: written by users, and created for the types that a Broker sees.

import { create, list, patch, ready, remove, to, tryCreate } from '../support/flow_tools.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event, onOneNode } from '../support/scene.mjs';

const it = onOneNode('event types');

const asks = { annotations: { 'eventd.dev/event-types': 'true' } };
const { ref: reference } = to('Broker', 'b');
let lastId = 0;
const send = (at, all, broker = 'b') => at.publish(
  all.map((type) => event(++lastId, { type })), `brokers/${broker}`);
const listed = (at, pattern) => until(
  async () => (await list(at, 'EventType')).map((x) => x.spec.type).sort(), pattern);

it('an EventType is ready while what it refers to exists', async (at) => {
  const specs = Object.entries({
    old: { type: 'a', broker: 'b' },
    new: { attributes: [{ name: 'type', value: 'a', required: true }], reference },
  });
  const all = (pattern) => Promise.all(specs.map(([x]) => ready(at, 'EventType', x, pattern)));
  for (const [name, spec] of specs)
    await create(at, 'EventType', name, spec);
  await all({ status: 'False', message: /Broker 'b'/ });
  await create(at, 'Broker', 'b');
  await all({ status: 'True' });
  await remove(at, 'Broker', 'b');
  await all({ status: 'False' });
  await create(at, 'EventType', 'free', { type: 'a' });
  await ready(at, 'EventType', 'free');
  has(await tryCreate(at, 'EventType', 'none', { reference }),
    { status: 422, body: { detail: /spec\.type/ } });
});

it('only a Broker that asks for EventTypes gets them, and they go with it', async (at) => {
  await create(at, 'Broker', 'b', {}, asks);
  await create(at, 'Broker', 'quiet');
  await send(at, ['late'], 'quiet');
  await send(at, ['a', 'x'.repeat(1025), 'a', 'Ä "/<b>']);
  await listed(at, ['a', 'Ä "/<b>']);
  has((await list(at, 'EventType'))[0].spec, { source: '/test', reference });
  await patch(at, 'Broker', 'quiet', { metadata: asks });
  await remove(at, 'Broker', 'b');
  await listed(at, ['late']);
});

it('a deleted EventType comes back with the next event', async (at) => {
  await create(at, 'Broker', 'b', {}, asks);
  await send(at, ['a', 'a']);
  const [{ metadata }] = await until(() => list(at, 'EventType'), [{}]);
  await remove(at, 'EventType', metadata.name);
  await send(at, ['a']);
  await listed(at, ['a']);
});

it('an EventType that comes too late for its Broker is removed', async (at) => {
  await create(at, 'EventType', 'late', { type: 'a', reference },
    { ownerReferences: [{ ...reference, uid: 'gone', controller: true }] });
  await listed(at, []);
});

it('a Broker gets at most 500 EventTypes', async (at) => {
  await create(at, 'Broker', 'b', {}, asks);
  const types = range(510, 1000).map(String);
  await send(at, types);
  // Each one takes an fsync, so all together may take longer than one wait.
  for (const hundreds of range(4, 1))
    await listed(at, (all) => all.length >= 100 * hundreds);
  await listed(at, types.slice(0, 500));
  await create(at, 'Broker', 'other', {}, asks);
  await send(at, ['a'], 'other');
  await listed(at, [...types.slice(0, 500), 'a']);
});
