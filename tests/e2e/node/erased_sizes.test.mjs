// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Erased events take no room in a channel's size, a quota or `retention-bytes`.

import assert from 'node:assert/strict';
import test from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { ledWithout, startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, event } from '../support/scene.mjs';

const large = (id, subject) => event(id, { subject, data: 'x'.repeat(100_000) });
const sizeIs = (at, pattern) => until(async () => (await at.object('channels/c')).body.status?.eventd?.bytes, pattern);
/** The size of so many large events, and a few small ones. */
const about = (count) => (bytes) => bytes >= count * 100_000 && bytes < count * 100_000 + 2_000;
const erase = async (at, subject) => has(await at.http('POST', 'channels/c/erase', { subject }), { status: 200 });
const post = (at, x) => at.http('POST', `/${at.channel}`, x, { 'content-type': 'application/cloudevents+json' });
const idsIn = async (at) => pluck(await at.get('channels/c/events'), 'id');
const setLimit = async (at, bytes) => has(await at.patch('Channel', 'c',
  { metadata: { annotations: { 'eventd.dev/retention-bytes': String(bytes) } } }), { status: 200 });

for (const settings of [{}, { durability: 'memory' }]) {
  test(`retention-bytes in ${settings.durability ?? 'a log'} removes no event for erased ones`, async (t) => {
    const at = new Scene(t, await launch(t));
    await at.createChannel('c', { ...settings, 'retention-bytes': 650_000 });
    for (const batch of [[large('a')], [large('b'), large(0, 'junk')], [large(1, 'junk')], [large('c')], [large(2, 'junk')]])
      await at.publish(batch);
    await erase(at, 'junk');
    await sizeIs(at, about(3));
    for (const id of 'defg')
      await at.publish([large(id)]);
    await until(() => idsIn(at), [...'bcdefg']);
    await sizeIs(at, about(6));
    // These trims pass the erased events.
    await setLimit(at, 550_000);
    await until(() => idsIn(at), [...'cdefg']);
    await sizeIs(at, about(5));
    await setLimit(at, 150_000);
    await sizeIs(at, about(1));
  });

  test(`retention-events in ${settings.durability ?? 'a log'} does not count erased ones`, async (t) => {
    const at = new Scene(t, await launch(t));
    await at.createChannel('c', { ...settings, 'retention-events': 4 });
    for (const one of [event('a'), event('b'), event(0, { subject: 'junk' }), event(1, { subject: 'junk' })])
      await at.publish([one]);
    await erase(at, 'junk');
    for (const id of 'cde')
      await at.publish([event(id)]);
    await until(() => idsIn(at), [...'bcde']);
  });
}

test('a channel whose events are all erased has no size', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  await at.publish(range(7).map((id) => event(id, { subject: `s${id % 2}`, data: 'x'.repeat(id) })));
  await at.publish([event('last', { subject: 's0' })]);
  await sizeIs(at, (bytes) => bytes > 0);
  for (const subject of ['s0', 's1', 's0'])
    await erase(at, subject);
  await sizeIs(at, (bytes) => bytes === 0);
});

const interruptions = {
  'a crash': async (t) => {
    const node = await launch(t);
    return { node, interrupt: () => stop(node, 'SIGKILL').then(node.start) };
  },
  'a failover': async (t) => {
    const cluster = await startCluster(t, ['--shards', '1']);
    const node = cluster.follower;
    const interrupt = () => cluster.killLeader().then(() => ledWithout(node, cluster.leader)).then(() => node);
    return { node, interrupt };
  },
};

for (const [name, start] of Object.entries(interruptions)) {
  test(`an erase frees a quota at once, and it stays free after ${name}`, async (t) => {
    const { node, interrupt } = await start(t);
    const at = new Scene(t, node);
    await at.createChannel();
    await at.publish([event('kept'), ...range(8).map((id) => large(id, 'junk'))]);
    await at.create('ResourceQuota', 'q', { spec: { hard: { 'requests.storage': '500Ki' } } });
    await until(() => post(at, event('kept')), { status: 507 });
    await erase(at, 'junk');
    has(await post(at, large('a')), { status: 202 });
    at.node = await interrupt();
    assert.equal((await until(() => post(at, large('b')), (x) => x.status !== 503)).status, 202);
    await sizeIs(at, about(2));
  });
}
