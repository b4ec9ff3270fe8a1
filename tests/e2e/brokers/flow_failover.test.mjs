// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Flows and EventTypes when the node that keeps the objects is killed.

import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { arrive, create, list, names, ready, startSteps, to, tryCreate } from '../support/flow_tools.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, event, events } from '../support/scene.mjs';

async function survive(at, fail) {
  const { steps, step } = await startSteps(at.t);
  const uids = async () => (await list(at, 'Subscription')).map((x) => x.metadata.uid);
  const publish = (...what) => until(() => at.publish(...what).then(() => true, () => false));
  await at.createChannel();
  await create(at, 'Broker', 'b', {}, { annotations: { 'eventd.dev/event-types': 'true' } });
  await create(at, 'Parallel', 'p',
    { branches: [{ subscriber: step('y') }], reply: to('Channel', 'c') });
  await create(at, 'Sequence', 's', { steps: [step('x'), to('Parallel', 'p')] });
  steps.statusOf = ({ letter }) => letter === 'y' ? 503 : 200;
  await publish(events(10), 'sequences/s');
  await steps.next({ letter: 'y' });
  const before = await uids();
  await publish([event(0, { type: 'before' })], 'brokers/b');

  // This one is stored, and usually not complete yet.
  const cut = tryCreate(at, 'Sequence', 'z', { steps: range(40).map(step) }).catch(() => {});
  for (let i = 0; i < 1000 && !(await names(at, 'Sequence')).includes('z'); ++i);
  await until(() => names(at, 'Sequence'), ['s', 'z']);
  await fail();
  await cut;

  steps.statusOf = () => 200;
  await publish(events(10, 10), 'sequences/s');
  await publish([event(1, { type: 'after' })], 'brokers/b');
  await arrive(at, range(20).map((id) => `${id} axy`));
  await ready(at, 'Sequence', 'z');
  has(await uids(), [...before, ...range(40).map(() => Boolean)]);
  await until(async () => (await list(at, 'EventType')).map((x) => x.spec.type).sort(),
    ['after', 'before']);
}

test('flows and EventTypes go on after a crash', async (t) => {
  const node = await launch(t);
  await survive(new Scene(t, node), async () => {
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
  });
});

test('flows and EventTypes go on under a new leader', soakOnly, async (t) => {
  const cluster = await startCluster(t, ['--log-level', 'error']);
  const at = new Scene(t, cluster.nodes[1]);
  await survive(at, async () => {
    cluster.nodes[0].child.kill('SIGKILL');
    await cluster.nodes[0].ended;
  });
});
