// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Fan-outs and large messages within a bounded memory.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';

import { soakOnly } from '../support/fixture.mjs';
import { has, pluck, range } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';

import { AmqpScene, launchAmqp, numbered, stop, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('the memory of queues');
const large = 'x'.repeat(1e6);

async function fanOut(ch, count, options) {
  await ch.assertExchange('c', 'fanout');
  return Promise.all(range(count).map((i) => ch.bound(`q${i}`, 'c', '', options)));
}

function checkPeak({ child }) {
  const kB = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))[1]);
  assert.ok(kB < 300_000, `the peak is ${kB} kB`);
}

it('a fan-out in portions keeps the order of each publisher', async (at, ch) => {
  const queues = await fanOut(ch, 12);
  await Promise.all(['a', 'b'].map(async (key) => {
    const own = await at.client();
    has(await Promise.all(numbered(3).map((messageId, i) =>
      own.post('c', key, i % 2 ? 'small' : large.slice(7e5), { messageId }))), [true, true, true]);
  }));
  for (const inbox of await Promise.all(queues.map((x) => ch.inbox(x)))) {
    const all = await inbox.take(6);
    for (const key of ['a', 'b'])
      has(pluck(all.filter((x) => x.routingKey === key), 'messageId'), numbered(3));
  }
});

it('a body that transient queues share counts once', async (_, ch) => {
  await fanOut(ch, 60, { exclusive: true });
  for (const key of numbered(20))
    has(await ch.post('c', key, large), true);
});

it('an attribute that fits into no frame is left out, and counted', async (at, ch) => {
  const [queue] = await fanOut(ch, 1);
  await at.publish([event(1, { subject: large.slice(7e5) }), event(2, { subject: 'short' })]);
  const headers = pluck(await (await ch.inbox(queue)).take(2), 'headers');
  assert.deepEqual(headers.map((x) => [x['ce-id'], x['ce-subject'], x['x-eventd-omitted-headers']]),
    [['1', undefined, 1], ['2', 'short', undefined]]);
});

for (const [way, send] of Object.entries({
  'over AMQP': (_, ch) => ch.post('c', '', large),
  'over HTTP': (at) => at.publish([event(1, { datacontenttype: 'text/plain', data: large })]),
  'as a dead letter': async (_, ch) => {
    await ch.assertQueue('brief', { messageTtl: 0, deadLetterExchange: 'c' });
    await ch.fill('brief', [large]);
  },
})) {
  test(`400 queues get 1 MB ${way}, restart and deliver it in little memory`, soakOnly, async (t) => {
    const at = new AmqpScene(t, await launchAmqp(t));
    let ch = await at.client();
    const queues = await fanOut(ch, 400);
    await send(at, ch);
    for (const queue of queues)
      await ch.counts(queue, 1);
    checkPeak(at.node);

    await stop(at.node);
    await at.node.start();
    ch = await at.client();
    has(await ch.post('c', 'next'), true); // It loads all dedup windows.
    for (const queue of queues) {
      has((await ch.one(queue)).text === large, true);
      has(await ch.one(queue), { text: 'next' });
    }
    checkPeak(at.node);
  });
}
