// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Clients that do not read, with more data than the system's buffers hold.

import { once } from 'node:events';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';

import { inTime } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { event, onOneNode } from '../support/scene.mjs';

const it = onOneNode('slow readers');

const data = 'x'.repeat(500_000);
const path = 'channels/c/events';

async function flood(at, n) {
  for (const id of range(n))
    await at.publish([event(id, { data })]);
}

// 40 MB: if eventd queued them for the reader, it would close with 4029.
it('a reader that stands still delays nobody, and loses nothing', async (at) => {
  await at.createChannel('c', { durability: 'memory' });
  const slow = await at.subscribe();
  const other = await at.subscribe({ filter: "id = '79'" });
  slow.socket.pause();
  await flood(at, 80);
  await other.next('event');
  slow.socket.resume();
  has(pluck(await slow.take(80, 'event'), 'offset'), range(80));
});

it('a reader that retention overtakes is told so, in all three ways', async (at) => {
  await at.createChannel('c', { durability: 'memory', 'retention-events': 2 });
  const sessions = [await at.subscribe(), await at.connect(path)];
  const [sse] = await once(
    get(at.url(path), { headers: { accept: 'text/event-stream' } }), 'response');
  at.t.after(() => sse.destroy());
  sessions.forEach((x) => x.socket.pause());
  await flood(at, 40);
  await until(() => at.http('GET', `${path}?from=37&limit=1`), { status: 410 });
  sessions.forEach((x) => x.socket.resume());
  const [v1, bare] = sessions;
  await v1.next({ offset: 39 });
  has(await v1.next('gap'), { gap: 'trimmed' });
  let offset;
  for (const x of v1.all({ sid: 1 }))
    offset = x.from ?? has(x, { offset }).offset + 1;
  has(await bare.next('closed'), { code: 4510, reason: /offset/ });
  has((await inTime(text(sse), 'the end of the stream')).slice(-1_000), /event: error/);
});

it('a caller that lets its answers pile up is closed with 4029', async (at) => {
  const member = await at.join('a', { calls: 2, leaseMs: 60_000 });
  const caller = await at.connect();
  caller.socket.pause();
  for (const id of range(96))
    caller.send({ op: 'call', id, group: at.group, timeoutMs: 300_000 });
  member.each('call', (x) => member.answer(x, data));
  await member.take(60, 'call');
  await at.call('call'); // It waits behind the others.
  caller.socket.resume();
  has(await caller.next('closed'), { code: 4029 });
});

it('a member that stands still gets each call once when it reads again', async (at) => {
  const member = await at.join('a', { calls: 1_000, leaseMs: 60_000 });
  (await at.join('b', { leaseMs: 60_000 })).echoes();
  const caller = await at.connect();
  const call = { op: 'call', group: at.group, timeoutMs: 300_000 };
  member.socket.pause();
  for (const id of range(1_000)) {
    caller.send({ ...call, id, member: 'a', data: [id, data.slice(0, 16_000)] });
    if (id % 10 === 9) // It waits behind the others, so these are many turns.
      has(await caller.ask({ ...call, member: 'b' }), { op: 'result' });
  }
  const seen = [];
  member.each('call', (x) => {
    seen.push(x.data[0]);
    member.answer(x);
  });
  member.socket.resume();
  await caller.next({ op: 'result', id: 999 });
  has(seen, range(1_000));
});
