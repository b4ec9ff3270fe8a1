// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Jobs that a member asks to get again later.

import test from 'node:test';

import { soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';
import { User, onSecuredNode, startSecuredCluster } from '../support/secured.mjs';

const it = onSecuredNode('a postponed job');

const shows = (at, eventd) => until(() => at.object('subscriptions/jobs'), { body: { status: { eventd } } });

async function firstJob(at) {
  await at.createChannel();
  await at.share();
  await at.publish(events(1));
  const member = await at.join('m');
  return [member, await member.next('event')];
}

it('may be due after the default retention, which waits for it', async (at) => {
  const [member, job] = await firstJob(at);
  member.ack(job, { status: 500, retryAfterMs: 8 * 86_400_000 });
  await shows(at, { delivery: 'OK', postponed: 1 });
});

it('fails if a retention that is set would remove it before it is due', async (at) => {
  const later = { status: 500, retryAfterMs: 8 * 86_400_000 };
  const [member, first] = await firstJob(at);
  await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': 'P7D' } } });
  member.ack(first, later);
  const second = has(await member.next('event'), { attempt: 2 });
  await shows(at, { delivery: /500/, oldestWaiting: { message: /beyond the retention/ } });
  await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': 'P9D' } } });
  member.ack(second, later);
  member.each('event', (x) => member.ack(x, later));
  await shows(at, { delivery: 'OK', postponed: 1 });
});

test('a postponed job keeps its time through the death of each node', soakOnly, async (t) => {
  const { nodes } = await startSecuredCluster(t);
  const at = new User(t, nodes[0]);
  const [member, job] = await firstJob(at);
  const due = Date.now() + 20_000;
  member.ack(job, { id: 1, status: 500, retryAfterMs: 20_000 });
  await member.next('acked');
  await shows(at, { postponed: 1 });
  for (const node of nodes) {
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
    await shows(at, { postponed: 1 });
  }
  has(await (await at.join('n')).next('event'), { attempt: 2 });
  has(Date.now() - due, (ms) => ms > -100);
});
