// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What sessions, groups and calls keep when their only node starts again.

import test from 'node:test';

import { inTime, launch } from '../support/fixture.mjs';
import { has, pluck, sorted, until } from '../support/inbox.mjs';
import { Scene, events } from '../support/scene.mjs';

const settings = { leaseMs: 60_000, will: { channel: 'wills', event: { type: 'lost' } } };

async function restart(t, signal, code, exit) {
  const at = new Scene(t, await launch(t));
  await Promise.all([at.createChannel(), at.createChannel('wills')]);
  await at.share({ mode: 'exclusive' });
  await at.call('call-all?keep=1', ['configuration']);
  const source = at.listen('channels/c/events?from=latest');
  await source.next('start');
  const [reader, bare] = [await at.subscribe(), await at.connect('channels/c/events')];
  const holder = await at.join('holder', settings);
  holder.answer(await holder.next('call'));
  const operation = await at.operate();
  await at.publish(events(3));
  const held = await holder.next({ offset: 0 });
  has(await holder.confirm(await holder.next({ offset: 1 })), { op: 'acked' });
  await at.join('lost', { ...settings, leaseMs: 6_000 }); // It must outlast a slow stop or start.
  const before = await at.members();
  const watch = at.listen('groups/g/members?watch=1');
  await watch.next('snapshot');

  at.node.child.kill(signal);
  for (const session of [reader, bare, holder])
    has(await session.next('closed'), { code });
  has(await inTime(at.node.ended, 'the stop'), exit);
  await at.node.start();

  has(await at.members(), before);
  has((await at.watch({ since: 1 })).first, { change: 'snapshot' });
  has(await at.get(operation), { state: 'unknown' });
  has(await at.get('groups/g/kept'), ['configuration']);
  const again = await at.join('holder', { ...settings, lease: holder.first.lease });
  has(await again.next({ sid: 1 }), { op: 'granted', fence: 1 });
  has(await again.confirm(held), { type: /fenced/ });
  await at.publish(events(1, 3));
  await until(() => sorted(pluck(again.all('event'), 'offset')), [0, 2, 3]);
  has((await at.subscribe({ recover: `${reader.first.epoch}:1` })).first,
    { recovered: true, from: 2 });
  has(await source.take(4, 'message'), events(4));
  has(await watch.next('leave'), { id: 'lost', reason: 'lease-expired', revision: 3 });
  await at.holds('wills', [{ subject: 'lost' }]);
  has(again.all('call'), []);
}

test('places, members, fences and confirmations outlive', { concurrency: 2 }, (t) => Promise.all([
  t.test('SIGTERM, which closes with 1001', (own) => restart(own, 'SIGTERM', 1001, [0, null])),
  t.test('SIGKILL', (own) => restart(own, 'SIGKILL', 1006, [null, 'SIGKILL'])),
]));
