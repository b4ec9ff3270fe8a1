// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Read amplification: the bytes that a node reads from its files for a backlog.

import { randomBytes } from 'node:crypto';
import { cpSync, readFileSync, readdirSync } from 'node:fs';
import test from 'node:test';

import { AmqpScene, launchAmqp, stop } from '../amqp/amqp_scene.mjs';
import { Poller } from '../groups/member_kinds.mjs';
import { BrokerScene } from '../support/broker_scene.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';

const backlogs = [
  { bytes: 32_000, batch: 30, count: 90, options: {} },
  { bytes: 256, batch: 1_000, count: 3_000 },
  { bytes: 8_000, batch: 1, count: 300 },
  { bytes: 8_000, batch: 100, count: 1_200 },
  // These exceed the caches.
  { bytes: 1_000_000, batch: 1, count: 48 },
  { bytes: 160_000, batch: 100, count: 300 },
];

/** A smaller channel has no index yet, so its dedup window is read from the events. */
const indexRunBytes = 2 << 20;

/** The name of an index file ends with its first offset and its end. */
const indexedEvents = (node) => readdirSync(node.dir, { recursive: true })
  .map((path) => /^index\/\d+-(\d+)-(\d+)$/.exec(path)).reduce((sum, found) => sum + (found ? found[2] - found[1] : 0), 0);

// It counts files, but no sockets.
const bytesRead = (node) => Number(/rchar: (\d+)/.exec(readFileSync(`/proc/${node.child.pid}/io`, 'utf8'))[1]);
const incompressible = (bytes) => randomBytes(bytes * 3 / 4).toString('base64');

/** Writes the memtables to files, and empties the caches. */
async function restart(node) {
  await stop(node, 'SIGTERM');
  await node.start();
}

async function deliver(at, count, settings, name) {
  const sink = await at.sink();
  await at.share(settings, { subscriber: sink.to }, name);
  await sink.take(count);
}

const queues = {
  'a queue with a prefetch of 1': { prefetch: 1 },
  'a queue without a prefetch limit': { prefetch: 0 },
  'a priority queue with one level in use': { prefetch: 10, maxPriority: 5 },
};

const readers = {
  'a subscription': deliver,
  'an ordered subscription': (at, count) => deliver(at, count, { ordering: 'ordered' }),
  'a keyed subscription': (at, count) => deliver(at, count, { ordering: 'by-key' }),
  'a filtered subscription': (at, count) => deliver(at, count * 2 / 3, { filter: "partitionkey <> 'k0'" }),
  'three subscriptions': (at, count) => Promise.all(range(3).map((i) => deliver(at, count, {}, `s${i}`))),
  async 'a subscription with retries'(at, count) {
    const failing = new Set(range(count / 6).map((i) => String(6 * i)));
    const sink = await at.sink(({ id }) => failing.delete(id) ? 500 : 204);
    await at.share({}, { subscriber: sink.to, delivery: { retry: 3, backoffDelay: 'PT0.01S' } });
    await sink.take(count * 7 / 6);
  },
  async 'a replay'(at, count) {
    const sink = await at.sink();
    await at.share({ start: 'latest' }, { subscriber: sink.to });
    await until(() => at.http('POST', 'subscriptions/jobs/replays?since=1h'), { status: 201 });
    await sink.take(count);
  },
  async 'a poller'(at, count) {
    const poller = await Poller.join(at, 'p', { credit: 10 });
    await at.share();
    for (let taken = 0; taken < count; taken += 6)
      await poller.send((await poller.collect(6)).map(({ delivery }) => ({ op: 'ack', delivery })));
  },
  async 'a member of a group'(at, count) {
    const member = await at.join('m', { credit: 4, leaseMs: 600_000 });
    await at.share();
    await member.acksAll().take(count, 'event');
  },
  'a WebSocket': async (at, count) => (await at.subscribe({ from: 'earliest' })).take(count, 'event'),
  'an SSE stream': (at, count) => at.listen('channels/c/events?from=earliest').take(count, 'message'),
  async 'small pages'(at, count) {
    for (let from = 0; from < count;)
      from += has((await at.get(`channels/c/events?from=${from}&limit=6`)).length, (n) => n > 0);
  },
};

/** Fills the channel, and returns the size of the backlog. */
async function fill(at, { bytes, batch, count }) {
  let size = 0;
  for (let first = 0; first < count; first += batch) {
    const body = JSON.stringify(range(batch, first).map(
      (id) => event(id, { partitionkey: `k${id % 3}`, data: incompressible(bytes) })));
    await at.publish(body);
    size += body.length;
  }
  return size;
}

async function checkReads({ t, node }, size, read) {
  const before = bytesRead(node);
  await read();
  const ratio = (bytesRead(node) - before) / size;
  t.diagnostic(`${t.name}: ${ratio.toFixed(2)} bytes read for each byte`);
  has(ratio, (x) => x <= 2);
  // The counter works. A priority queue may have read all its messages at the start.
  has(bytesRead(node) / size, (x) => x > 0.1);
}

for (const { options = soakOnly, bytes, batch, count } of backlogs) {
  test(`events of ${bytes} bytes in batches of ${batch} are read at most twice`, options, async (t) => {
    const origin = new BrokerScene(t, await launch(t, ['--body-bytes-max', String(16 << 20)]));
    await origin.createChannel('c', { 'dedup-window': 'PT1H' });
    await origin.create('Group', 'g');
    const size = await fill(origin, { bytes, batch, count });
    // The index follows the log a little later.
    await until(() => (count - indexedEvents(origin.node)) * bytes < indexRunBytes);
    await stop(origin.node, 'SIGTERM');
    // With a copy for each reader, no compaction of earlier work is counted.
    const copy = (dir) => cpSync(origin.node.dir, dir, { recursive: true });
    for (const [name, read] of Object.entries(readers)) {
      await t.test(name, options, async (own) => {
        const at = new BrokerScene(own, await launch(own, [], copy));
        await checkReads(at, name === 'three subscriptions' ? 3 * size : size, () => read(at, count));
      });
    }
    await t.test('the dedup window', options, async (own) => {
      const at = new BrokerScene(own, await launch(own, [], copy));
      const before = bytesRead(at.node);
      await at.publish([event('new')]);
      const loaded = bytesRead(at.node);
      has(loaded - before, (read) => read < (size < indexRunBytes ? 2 * size : size / 4));
      // A known id costs the batch of its original, and no more.
      has(await at.http('POST', `/${at.channel}`, event(0), { 'content-type': 'application/cloudevents+json' }),
        { status: 422, body: { offset: '0' } });
      has(bytesRead(at.node) - loaded, (read) => read < 2 * batch * size / count + (256 << 10));
    });
    for (const [name, { prefetch, maxPriority }] of Object.entries(queues)) {
      await t.test(name, options, async (own) => {
        const at = new AmqpScene(own, await launchAmqp(own));
        const publisher = await at.client();
        await publisher.assertQueue('q', { maxPriority });
        for (let sent = 0; sent < count; sent += batch)
          await publisher.fill('q', range(batch).map(() => incompressible(bytes)));
        await restart(at.node);
        const client = await at.client();
        await client.prefetch(prefetch);
        await checkReads(at, size,
          async () => (await client.inbox('q')).each({}, (message) => client.ack(message)).take(count));
      });
    }
  });
}

test("a replay does not read another channel's large entry in a newer file", async (t) => {
  const at = new BrokerScene(t, await launch(t, ['--shards', '1']));
  await at.createChannel('c');
  await at.createChannel('large');
  for (const [channel, count, bytes] of [['c', 50, 8_000], ['large', 1, 1_000_000]]) {
    for (const id of range(count))
      await at.publish([event(id, { data: incompressible(bytes) })], channel);
    await restart(at.node);
  }
  await checkReads(at, 50 * 8_000, () => readers['an SSE stream'](at, 50));
});
