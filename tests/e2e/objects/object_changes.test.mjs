// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the answer to a change of an object promises.

import { create, patch, ready, remove } from '../support/flow_tools.mjs';
import { has, until } from '../support/inbox.mjs';
import { onOneNode } from '../support/scene.mjs';

const it = onOneNode('changes of objects');

it('the patch that removes the last finalizer is answered with the object', async (at) => {
  await create(at, 'Broker', 'b');
  await patch(at, 'Broker', 'b', { metadata: { finalizers: ['example.com/x'] } });
  await remove(at, 'Broker', 'b');
  const body = await patch(at, 'Broker', 'b', { metadata: { finalizers: null } });
  has([body.kind, 'finalizers' in body.metadata], ['Broker', false]);
});

const asOwner = ({ apiVersion, kind, metadata: { name, uid } }) => (
  { apiVersion, kind, name, uid });
const broker = async (at, name) => (await at.http('GET', at.pathOf('Broker', name)));

it('an object that owns itself can be deleted with Orphan', async (at) => {
  await create(at, 'Broker', 'b');
  const ownerReferences = [asOwner((await broker(at, 'b')).body)];
  await patch(at, 'Broker', 'b', { metadata: { ownerReferences } });
  await remove(at, 'Broker', 'b', { propagationPolicy: 'Orphan' });
  await until(() => broker(at, 'b'), { status: 404 });
});

it('a new object with the name of an owner is no owner', async (at) => {
  const ownerReferences = [];
  for (const name of ['a', 'b']) {
    await create(at, 'Broker', name);
    ownerReferences.push(asOwner((await broker(at, name)).body));
  }
  await create(at, 'Broker', 'owned');
  await patch(at, 'Broker', 'owned', { metadata: { ownerReferences } });
  await remove(at, 'Broker', 'b');
  await create(at, 'Broker', 'b');
  has(await broker(at, 'owned'), { status: 200 });
  await remove(at, 'Broker', 'a');
  await until(() => broker(at, 'owned'), { status: 404 });
});

it('a Channel that is sent back as it was read does not change', async (at) => {
  await create(at, 'Channel', 'c', { subscribers: [] });
  const read = await ready(at, 'Channel', 'c');
  has(await at.http('PUT', at.pathOf('Channel', 'c'), read),
    { status: 200, body: { metadata: { generation: 1 } } });
});
