// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the answer to a change of an object promises.

import { create, patch, remove } from './flow_tools.mjs';
import { has } from './inbox.mjs';
import { onOneNode } from './scene.mjs';

const it = onOneNode('changes of objects');

it('the patch that removes the last finalizer is answered with the object', async (at) => {
  await create(at, 'Broker', 'b');
  await patch(at, 'Broker', 'b', { metadata: { finalizers: ['example.com/x'] } });
  await remove(at, 'Broker', 'b');
  const body = await patch(at, 'Broker', 'b', { metadata: { finalizers: null } });
  has([body.kind, 'finalizers' in body.metadata], ['Broker', false]);
});
