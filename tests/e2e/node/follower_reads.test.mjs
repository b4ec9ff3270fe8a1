// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A node that does not lead reads its own copy, and its reads are current.

import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, event, events } from '../support/scene.mjs';

const path = 'channels/c/events';
const count = 3000;
const ids = range(count).map(String);
const ownReads = async (at) => Number(
  /^eventd_follower_read_events_total (\d+)/m.exec(await at.get('/metrics'))[1]);

const readers = {
  'a page': (at) => at.get(`${path}?limit=${count}`),
  'a stream of lines': async (at) => {
    const answer = await fetch(at.url(path), { headers: { accept: 'application/x-ndjson' } });
    return (await answer.text()).trim().split('\n').map((line) => JSON.parse(line));
  },
  'an EventSource': (at) => at.listen(`${path}?from=earliest`).take(count, { op: 'message' }),
  'a WebSocket': async (at) => {
    const session = await at.subscribe({ from: 'earliest', credit: count });
    return pluck(await session.take(count, { op: 'event' }), 'event');
  },
};

test('reads at followers', async (t) => {
  const all = (await startCluster(t)).nodes.map((node) => new Scene(t, node));
  const [first] = all;
  await first.createChannel();
  // More than the 4 MiB with which an answer begins.
  for (let from = 0; from < count; from += 100)
    await first.publish(range(100, from).map((id) => event(id, { data: 'x'.repeat(1300) })));

  for (const [name, read] of Object.entries(readers)) {
    await t.test(`${name} comes from the copy of each follower`, (own) => until(
      () => Promise.all(all.map(async ({ node }) => {
        const at = new Scene(own, node);
        const before = await ownReads(at);
        const found = pluck(await read(at), 'id');
        has(found, name === 'a page' ? ids.slice(0, found.length) : ids);
        return await ownReads(at) - before >= found.length;
      })), (areLocal) => areLocal.filter(Boolean).length === 2));
  }

  await t.test('each node shows an event as soon as it is acknowledged', async () => {
    for (const id of range(30, count)) {
      await all[id % 3].publish([event(id)]);
      await Promise.all(all.map(async (at) => has(await at.get(`${path}?from=${id - 1}`), events(2, id - 1))));
    }
  });

  await t.test('no node shows the events of a deleted channel', async () => {
    for (const durability of ['memory', 'fsync', 'fsync']) {
      await first.remove('Channel', 'c');
      await first.createChannel('c', { durability });
      const fresh = [event(Math.random())];
      await first.publish(fresh);
      await Promise.all(all.map(async (at) => has(await at.get(path), fresh)));
    }
  });

  await t.test('a follower that has lost the others refuses', async () => {
    const counts = await Promise.all(all.map(ownReads));
    const last = await until(async () => {
      await Promise.all(all.map((at) => at.get(path)));
      const now = await Promise.all(all.map(ownReads));
      return all.find((at, i) => now[i] > counts[i]);
    });
    for (const { node } of all.filter((at) => at !== last)) {
      node.child.kill('SIGKILL');
      await node.ended;
    }
    has((await fetch(last.url(path))).status, 503);
  });
});
