// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The contents of the archives, in parts. A release runs `fill` once, and the archive keeps
// the result. Today's eventd runs `check` with it. Both get a scene.
//
// Old archives are never written again, so add a part instead of changing a `fill`.

import assert from 'node:assert/strict';

import { numbered, texts } from '../amqp/amqp_scene.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { cancel, publishLater, replace, scheduled, waits } from '../support/later.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { webhook } from '../support/stored_data.mjs';

import { parts as dedupParts } from './dedup_parts.mjs';
import { century, lasting } from './long_window.mjs';

const inOrder = { start: 'earliest', ordering: 'ordered' };

const withIds = (...ids) => ids.map((id) => ({ id: String(id) }));
const post = async (at, path) => has(await at.http('POST', path), { status: 200 });
const subscribe = (at, name, from, to, more) => at.create('Subscription', name,
  { spec: { channel: channelRef(from), subscriber: { ref: channelRef(to) }, ...more } }, inOrder);
const reaches = (at, kind, name, offset) => until(
  () => at.get(at.pathOf(kind, name)), { status: { eventd: { offset } } });

async function page(at, channel) {
  const { headers, body } = await until(
    () => at.http('GET', `channels/${channel}/events`), { status: 200 });
  return { epoch: headers['eventd-epoch'], body };
}

const parts = { ...dedupParts };

parts.events = {
  claim: 'events keep their bytes, offsets and times, and trimmed ones stay away',
  async fill(at) {
    await at.createChannel('c', lasting);
    await at.publish([
      event('json', { data: { price: 1.5, tags: ['ü', null] }, count: 7, urgent: true }),
      event('text', { datacontenttype: 'text/plain', data: 'Grüße\n'.repeat(300), subject: 'a b' }),
      event('bytes', { datacontenttype: 'image/png', data_base64: 'AP8Q/w==' }),
    ]);
    await at.publish([event('empty', { specversion: '0.3', time: '2020-02-29T12:00:00Z' })]);
    await at.createChannel('trimmed', { ...lasting, 'retention-events': 2 });
    for (const one of events(5))
      await at.publish([one], 'trimmed');
    await at.holds('trimmed', withIds(3, 4));
    return { c: await page(at, 'c'), trimmed: await page(at, 'trimmed') };
  },
  async check(at, pages, { isRestored }) {
    for (const [channel, before] of Object.entries(pages)) {
      const now = await page(at, channel);
      assert.deepEqual(now.body, before.body);
      has(now.epoch === before.epoch, !isRestored);
    }
    await at.publish([event('new')]);
    await at.holds('c', [...pages.c.body, { id: 'new', eventdoffset: '4' }]);
  },
};

parts.cursors = {
  claim: 'a paused Subscription goes on where it was',
  async fill(at) {
    await at.createChannel('orders', lasting);
    await at.createChannel('copies', lasting);
    await subscribe(at, 'copy', 'orders', 'copies');
    await at.publish(events(3), 'orders');
    await reaches(at, 'Subscription', 'copy', 3);
    await post(at, 'subscriptions/copy/pause');
    await at.publish(events(2, 3), 'orders');
  },
  async check(at) {
    await reaches(at, 'Subscription', 'copy', 3);
    await post(at, 'subscriptions/copy/resume');
    await at.holds('copies', withIds(0, 1, 2, 3, 4));
  },
};

parts.objects = {
  claim: 'objects keep their identity and settings, and a deleted one stays away',
  async fill(at) {
    await at.createChannel('deleted');
    await at.publish(events(1), 'deleted');
    await at.remove('Channel', 'deleted');
    return [
      await at.create('Channel', 'brief', { metadata: { labels: { team: 'shop' } } },
        { durability: 'memory' }),
      await subscribe(at, 'early', 'brief', 'deleted', { delivery: { retry: 3, backoffDelay: 'PT2S' } }),
    ];
  },
  async check(at, objects) {
    for (const { kind, spec, metadata: { resourceVersion, managedFields, ...metadata } } of objects)
      has(await at.get(at.pathOf(kind, metadata.name)), { metadata, ...spec && { spec } });
    has(await at.object('channels/deleted'), { status: 404 });
    await at.createChannel('deleted');
    await at.publish([event('new')], 'brief');
    await at.holds('deleted', [{ id: 'new', eventdoffset: '0' }]);
  },
};

parts.triggers = {
  claim: 'a Trigger keeps its filter and its position',
  async fill(at) {
    await at.create('Broker', 'b', {}, lasting);
    await at.createChannel('matches', lasting);
    await at.create('Trigger', 't', {
      spec: { broker: 'b', filters: [{ exact: { type: 'a' } }], subscriber: { ref: channelRef('matches') } },
    }, inOrder);
    await at.publish([event(0, { type: 'b' }), event(1)], 'brokers/b');
    await reaches(at, 'Trigger', 't', 2);
  },
  async check(at) {
    await at.publish([event(2, { type: 'b' }), event(3)], 'brokers/b');
    await at.holds('matches', withIds(1, 3));
  },
};

parts.groups = {
  claim: 'a group keeps its member and its work, and its fence never goes back',
  async fill(at) {
    await at.create('Group', 'g');
    await at.createChannel('jobs', lasting);
    await at.share({ ordering: 'ordered' }, { channel: channelRef('jobs') });
    await at.publish(events(1), 'jobs');
    const worker = (await at.join('worker')).acksAll();
    await reaches(at, 'Subscription', 'jobs', 1);
    worker.socket.close(1000);
    await until(() => at.members(), { members: [] });
    await at.publish(events(1, 1), 'jobs');
    has(await at.put('watcher', { leaseMs: 3_600_000, meta: { zone: 'north' } }), { status: 200 });
    return at.members();
  },
  async check(at, { fence }) {
    has(await at.members(),
      { members: [{ id: 'watcher', meta: { zone: 'north' } }], fence: (x) => x >= fence });
    has(await (await at.join('worker')).next('event'), { offset: 1, event: { id: '1' } });
  },
};

parts.failures = {
  claim: 'a failed event stays listed',
  async fill(at) {
    // A delivery into its own channel fails, and needs no address.
    await at.createChannel('loop', { 'retention-age': century });
    await subscribe(at, 'loop', 'loop', 'loop', { delivery: { retry: 0 } });
    await at.publish(events(1), 'loop');
    const list = await until(() => at.get('subscriptions/loop/failed'), { total: 1 });
    // `state` is not stored, and 0.13 does not show it.
    delete list.items[0].state;
    return list;
  },
  async check(at, list) {
    has(await at.get('subscriptions/loop/failed'), list);
  },
};

parts.queues = {
  claim: 'a queue keeps its binding, and the messages that nobody has acknowledged',
  async fill(at) {
    const client = await at.client();
    await client.assertExchange('shop', 'topic');
    await client.bound('tasks', 'shop', 'order.*');
    for (const text of numbered(4))
      has(await client.post('shop', 'order.paid', text, { headers: { tries: 2 } }), true);
    const taken = [await client.one('tasks'), await client.one('tasks'), await client.one('tasks')];
    client.ack(taken[0]);
    client.ack(taken[2]);
    await client.close();
  },
  async check(at) {
    const client = await at.client();
    has(await client.post('shop', 'order.new', 'new'), true);
    const messages = await (await client.inbox('tasks')).take(3);
    has(texts(messages), ['1', '3', 'new']);
    has(messages[0], { routingKey: 'order.paid', headers: { tries: 2 }, redelivered: true });
  },
};

parts.later = {
  claim: 'events for later enter once when they are due, and a cancelled one never',
  async fill(at) {
    await at.createChannel('later', lasting);
    const delays = { entered: 'PT0.5S', overdue: 'PT1M', cancelled: 'PT1M', distant: 'P3600D' };
    for (const [id, delay] of Object.entries(delays))
      has(await publishLater(at, [event(id)], delay, 'later'), waits(1));
    has(await cancel(at, 'cancelled', 'channels/later'), { status: 200 });
    await at.holds('later', withIds('entered'));
    return has(await scheduled(at, 'channels/later'), { total: 2 }).items;
  },
  async check(at, items) {
    // No event can wait for more than ten years, so one day the distant one is due too.
    const waiting = items.filter((x) => Date.parse(x.deliverAt) > Date.now() + 60_000);
    const due = items.filter((x) => !waiting.includes(x));
    await at.holds('later', withIds('entered', ...pluck(due, 'id')));
    await until(() => scheduled(at, 'channels/later'), { items: waiting });
    for (const { id } of waiting)
      has(await cancel(at, id, 'channels/later'), { status: 200 });
  },
};

parts.priorities = {
  claim: 'a queue keeps its priorities, and an urgent message that was consumed stays away',
  async fill(at) {
    const client = await at.client();
    await client.assertQueue('ranked', { maxPriority: 5 });
    for (const priority of [1, 5, 3])
      await client.fill('ranked', [String(priority)], { priority });
    client.ack(has(await client.one('ranked'), { text: '5' }));
    await client.close();
  },
  async check(at) {
    const client = await at.client();
    await client.fill('ranked', ['2'], { priority: 2 });
    has(texts(await client.empty('ranked')), ['3', '2', '1']);
  },
};

parts.policies = {
  claim: 'a QueuePolicy still limits its queue',
  async fill(at) {
    await at.create('QueuePolicy', 'short', { spec: { pattern: '^short$', definition: { 'max-length': 2 } } });
    const client = await at.client();
    await client.assertQueue('short');
    await client.fill('short', numbered(3));
    await client.counts('short', 2);
    await client.close();
  },
  async check(at) {
    const client = await at.client();
    await client.fill('short', ['new']);
    has(texts(await client.empty('short')), ['2', 'new']);
  },
};

parts.bindings = {
  claim: 'a queue keeps more bindings than fit into its object',
  async fill(at) {
    const client = await at.client();
    for (const key of numbered(36))
      await client.bound('many', 'amq.direct', key);
    await client.close();
  },
  async check(at) {
    const client = await at.client();
    await Promise.all(numbered(37).map((key) => client.post('amq.direct', key)));
    has(texts(await client.empty('many')), numbered(36));
  },
};

parts.replaced = {
  claim: 'only the last version of a delayed event is published',
  async fill(at) {
    await at.createChannel('replaced', lasting);
    for (const type of ['old', 'new'])
      has(await replace(at, [event('timer', { type })], 'PT20S', 'replaced'), { status: 202 });
  },
  check: (at) => at.holds('replaced', [{ id: 'timer', type: 'new' }]),
};

parts.compressed = {
  claim: 'compressed events keep their bytes',
  async fill(at) {
    await at.createChannel('pushes', lasting);
    await at.publish(range(4).map(webhook), 'pushes');
    return at.holds('pushes', { length: 4 });
  },
  async check(at, stored) {
    assert.deepEqual((await page(at, 'pushes')).body, stored);
  },
};

parts.branches = {
  claim: "a Parallel's branch that has changed its place keeps its backlog",
  async fill(at) {
    const branches = ['left', 'right'].map((name) => ({ subscriber: { ref: channelRef(name) } }));
    await at.createChannel('left', lasting);
    await at.createChannel('right', lasting);
    await at.create('Parallel', 'p', { spec: { branches } }, lasting);
    await until(() => at.get(at.pathOf('Parallel', 'p')),
      { status: { conditions: (all) => all?.some((x) => x.type === 'Ready' && x.status === 'True') } });
    await post(at, 'subscriptions/p-kn-parallel-1/pause');
    await at.publish(events(1), 'parallels/p');
    await reaches(at, 'Subscription', 'p-kn-parallel-0', 1);
    await at.patch('Parallel', 'p', { spec: { branches: branches.toReversed() } });
    await until(() => at.get(at.pathOf('Parallel', 'p')), { status: { eventd: { branchNumbers: [1, 0] } } });
  },
  async check(at) {
    await until(() => at.http('POST', 'subscriptions/p-kn-parallel-1/resume'), { status: 200 });
    await at.holds('right', withIds(0));
    await at.publish([event('new')], 'parallels/p');
    for (const channel of ['left', 'right'])
      await at.holds(channel, withIds(0, 'new'));
  },
};

// eventd begins a new write-ahead log after 256 small writes, and the parts of 0.14 need more.
// So from then on, the namespace `wal` lacks these, which the older archives have there.
const onlyInTables = ['groups', 'later', 'priorities', 'policies', 'bindings'];

/** Returns `[name, part]` for each part of a release in a namespace. A backup has the same parts again. */
export function partsOf(release, namespace) {
  const omitted = namespace === 'wal' && release.parts.includes('moved') ? onlyInTables : [];
  return release.parts.filter((name) => name !== 'backup' && !omitted.includes(name))
    .map((name) => [name, parts[name]]);
}
