// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Many slow clients hold a bounded amount of memory, and lock nobody out.

import { connect } from 'node:net';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { Scene, event } from '../support/scene.mjs';

/** Opens connections that send these bytes, and read nothing. */
const crowd = (at, n, bytes) => range(n).map(() => {
  const socket = connect(new URL(at.node.url).port, '127.0.0.1').on('error', () => {}).pause();
  at.t.after(() => socket.destroy());
  socket.write(bytes);
  return socket;
});

test('slow crowds', { concurrency: 4 }, async (all) => {
  const it = (claim, flags, body) => all.test(claim, async (t) => {
    const at = new Scene(t, await launch(t, ['--log-level', 'warn', ...flags]));
    await at.createChannel('c', { durability: 'memory' });
    await body(at, () => until(() => at.node.log, /slowly hold too much memory/));
  });
  const large = ['--body-bytes-max', '16000000'];

  await Promise.all([
    it('slow senders make way for others', [], async (at, someAreClosed) => {
      const head = 'POST /npm/c HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n';
      const start = head + 'x'.repeat(880_000);
      const sockets = crowd(at, 40, start);
      // Of a crowd that arrives at once, the node may refuse so many that room is left.
      const more = setInterval(() => sockets.push(...crowd(at, 1, start)), 150);
      const drip = setInterval(() => sockets.forEach((x) => x.write('x'.repeat(1000))), 500);
      at.t.after(() => [more, drip].forEach(clearInterval));
      await someAreClosed();
      clearInterval(more);
      await until(() => at.http('POST', '/npm/c', event(1, { data: 'x'.repeat(1_000_000) }),
        { 'content-type': 'application/cloudevents+json' }), { status: 202 });
    }),

    it('slow senders stay while nobody lacks room', large, async (at) => {
      const head = 'POST /npm/c HTTP/1.1\r\nHost: localhost\r\nContent-Length: 14000000\r\n\r\n';
      const sockets = crowd(at, 3, head + 'x'.repeat(13_840_000));
      const answered = new Set();
      sockets.forEach((x) => x.on('data', () => answered.add(x)).resume());
      for (const piece of range(16).map(() => 'x'.repeat(10_000))) {
        await sleep(500);
        sockets.forEach((x) => x.write(piece));
      }
      await until(() => answered.size, 3);
    }),

    it('unread answers shorten pages, and make way for others', large, async (at, someAreClosed) => {
      for (const id of range(5))
        await at.publish([event(id, { data: 'x'.repeat(id < 4 ? 300_000 : 15_000_000) })]);
      const page = () => at.http('GET', 'channels/c/events?to=4');
      const sockets = crowd(at, 20,
        'GET /v1/namespaces/npm/channels/c/events?from=4 HTTP/1.1\r\nHost: localhost\r\n\r\n');
      await until(page, { headers: { 'eventd-next-offset': '1' } });
      for (const path of ['/readyz', '/metrics', '/openapi/v2', at.pathOf('Channel')])
        await at.get(path);
      await someAreClosed();
      await until(page, { body: [{ id: '0' }], headers: { 'eventd-next-offset': '1' } });
      await until(() => at.http('GET', 'channels/c/events?from=4'), { status: 200 });
      sockets.forEach((x) => x.destroy());
      await until(page, { headers: { 'eventd-next-offset': '4' } });
    }),

    it('WebSockets that do not read make way for others', large, async (at, someAreClosed) => {
      for (const session of await Promise.all(range(17).map(() => at.subscribe())))
        session.socket.pause();
      await at.publish([event(0, { data: 'x'.repeat(15_000_000) })]);
      await someAreClosed();
      await (await at.subscribe({ from: 'earliest' })).next('event');
    }),
  ]);
});

test('a long list goes in pieces, and a short one has a length', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  const ids = range(1500).map((n) => String(n).padEnd(100, 'x'));
  for (const part of [ids.slice(0, 750), ids.slice(750)])
    await publishLater(at, part.map((id) => event(id)), 'P1D');
  has(await at.http('GET', 'channels/c/scheduled?limit=2000'),
    { headers: { 'transfer-encoding': 'chunked' }, body: { total: 1500, items: ids.map((id) => ({ id })) } });
  has(await at.http('GET', 'channels/c/scheduled'), { headers: { 'content-length': Boolean } });
});
