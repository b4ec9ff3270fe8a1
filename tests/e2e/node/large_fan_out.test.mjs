// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The memory of many Triggers, Channels and Subscriptions.

import { readFileSync } from 'node:fs';
import test from 'node:test';

import { freePort, launch, soakOnly } from '../support/fixture.mjs';
import { has, range, sorted, until } from '../support/inbox.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';

const peakKb = (node) => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${node.child.pid}/status`, 'utf8'))[1]);

test('800 live readers of a large batch take turns with the memory', soakOnly, async (t) => {
  const at = new Scene(t, await launch(t, ['--memory-bytes-max', String(512 << 20)]));
  await at.createChannel();
  const streams = await Promise.all(range(800).map(
    () => fetch(at.url('channels/c/events?wait=30&limit=500'), { headers: { accept: 'application/x-ndjson' } })));
  const before = peakKb(at.node);
  await at.publish(range(500).map((i) => event(i, { data: 'x'.repeat(400) })));
  for (const lines of await Promise.all(streams.map((x) => x.text())))
    has(lines.split('\n').length, 501);
  // Together their texts have 220 MB.
  has(peakKb(at.node) - before, (kB) => kB < 120_000);
});

test('600 Triggers pass 1 MB on to Subscriptions that wait, and none keeps a copy in memory', soakOnly, async (t) => {
  const at = new Scene(t, await launch(t));
  const names = range(600).map((i) => `c${i}`);
  await at.create('Broker', 'b');
  const nobody = { uri: `http://127.0.0.1:${await freePort()}/` };
  for (const name of names) {
    await at.createChannel(name);
    await at.create('Trigger', name,
      { spec: { broker: 'b', filter: { attributes: { type: 'a' } }, subscriber: { ref: channelRef(name) } } });
    await at.create('Subscription', name, { spec: { channel: channelRef(name), subscriber: nobody } });
  }
  await at.publish([event(1, { datacontenttype: 'text/plain', data: 'x'.repeat(1e6) })], 'brokers/b');
  for (const name of names)
    await until(() => at.get(at.pathOf('Channel', name)), { status: { eventd: { endOffset: 1 } } });
  has(peakKb(at.node), (kB) => kB < 450_000);
});

test('600 backlogs wait for workers in little memory, also after a kill, and a worker gets all that it can take', soakOnly, async (t) => {
  const node = await launch(t);
  const tenants = range(600).map((i) => new Scene(t, node, `n${i}`));
  const backlog = range(200).map((i) => event(i, { data: 'x'.repeat(4000) }));
  for (const at of tenants) {
    await at.createChannel();
    await at.create('Group', 'g');
    await at.share();
    await at.publish(backlog);
  }
  const peaks = [peakKb(node)];
  node.child.kill('SIGKILL');
  await node.ended;
  await node.start();
  for (const at of tenants)
    await until(() => at.object('subscriptions/jobs'), { body: { status: { eventd: { oldestWaiting: { reason: 'NoMembers' } } } } });

  const worker = await tenants.at(-1).join('w', { credit: 20 });
  const jobs = await worker.take(20, 'event');
  for (const i of range(180)) {
    worker.ack(jobs[i]);
    jobs.push(await worker.next('event'));
  }
  has(sorted(jobs.map((x) => Number(x.event.id))), range(200));
  has(Math.max(...peaks, peakKb(node)), (kB) => kB < 400_000);
});
