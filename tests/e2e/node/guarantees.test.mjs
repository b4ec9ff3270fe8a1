// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Promises of docs/explanation/guarantees.md about shards, changes and events for
// later. tests/README.md says where the others are tested.

import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { startSink } from '../support/fixture.mjs';
import { has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { publishLater, scheduled } from '../support/later.mjs';
import { Scene, channelRef, event, events } from '../support/scene.mjs';
import { sendSignal } from '../support/threads.mjs';

/** The others count on a frozen node for 8 s, and a 503 is not asked again. */
async function startSlowToElect(t) {
  const { nodes } = await startCluster(t,
    ['--log-level', 'error', '--shards', '2', '--election-timeout-ms', '8000']);
  return nodes.map((node) => new Scene(t, Object.assign(node, { mayElect: false })));
}

/** Creates channels until one is in shard 1, and returns its name. */
async function channelOfShard1(at) {
  for (const name of range(20).map((i) => `c${i}`)) {
    await at.createChannel(name);
    const { body } = await until(() => at.object(`channels/${name}`),
      { body: { status: { eventd: { shard: Number.isInteger } } } });
    if (body.status.eventd.shard === 1)
      return name;
  }
  throw new Error('no channel is in shard 1');
}

test('while a node is frozen', async (t) => {
  const [first, second, third] = await startSlowToElect(t);
  const channel = await channelOfShard1(third);

  await t.test('a change that it must confirm gets 503, and takes effect later', async () => {
    const sink = await startSink(t);
    const create = () => third.post('Subscription', 's',
      { spec: { channel: channelRef(channel), subscriber: { uri: sink.url } } });
    sendSignal(second.node.child, 'SIGSTOP');
    const answer = await create();
    second.node.child.kill('SIGCONT');
    has(answer, { status: 503, body: { detail: /stored, but not in effect yet/ } });
    await until(create, { status: 409 });
    await third.publish([event('a')], channel);
    await sink.wait(1);
  });

  await t.test('only objects need its shard 0', async () => {
    sendSignal(first.node.child, 'SIGSTOP');
    const change = third.post('Channel', 'new');
    await third.publish([event('b')], channel);
    has(await third.get(`channels/${channel}/events`), [{ id: 'a' }, { id: 'b' }]);
    has(await third.get('/v1/cluster'), { shards: [{ leader: 1 }, { leader: 2 }] });
    has(await change, { status: 503 });
  });
});

test('events for later outlive their leader, and enter once', async (t) => {
  const cluster = await startCluster(t, ['--log-level', 'error', '--shards', '1']);
  const at = new Scene(t, cluster.follower);
  await at.createChannel('c', { 'dedup-window': 'PT0S' });
  has(await publishLater(at, [event('far')], 'P1D'), { status: 202 });
  has(await publishLater(at, events(50), 'PT2S'), { status: 202 });
  await cluster.killLeader();
  await until(() => scheduled(at), { total: 1, items: [{ id: 'far' }] });
  has(sorted(pluck(await at.get('channels/c/events'), 'id').map(Number)), range(50));
});
