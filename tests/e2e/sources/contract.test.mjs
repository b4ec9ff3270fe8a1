// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a source promises, whether it reads from Kafka, RabbitMQ or Pub/Sub.

import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { withEngine } from '../support/engine_scene.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, range, sorted, until } from '../support/inbox.mjs';
import { channelRef, event } from '../support/scene.mjs';
import { consumerTimeoutMs, origins } from './contract_origins.mjs';
import { startApi } from '../support/source_tools.mjs';

/** Returns messages whose numbers count up. */
const texts = (count, from, bytes = 0) => range(count, from).map((n) => JSON.stringify({ n, pad: 'x'.repeat(bytes) }));

/** Returns the number in a message, or in the data of its event. */
function numberIn(data) {
  const { n, Data } = typeof data === 'string' ? JSON.parse(data) : data;
  return n ?? numberIn(atob(Data));
}

/** A URL whose `answer(n)` returns a status. It lists what it has `got`, and `taken`. */
async function urlSink(at, answer = () => 204) {
  const [got, taken] = [[], []];
  const { url } = await startApi(at.t, async ({ text }) => {
    const n = numberIn(text);
    got.push(n);
    const status = await answer(n);
    if (status === 204)
      taken.push(n);
    return { status };
  });
  return { to: { uri: url }, got, taken, numbers: () => taken };
}

async function channelSink(at) {
  await at.createChannel();
  const numbers = async () => (await until(() => at.read({ limit: 1_000 }), { status: 200 }))
    .body.map((x) => numberIn(x.data ?? atob(x.data_base64)));
  return { to: { ref: channelRef('c') }, numbers };
}

/** Waits until a sink has all of these numbers, and returns what it has. */
const getsAll = (sink, wanted) => until(sink.numbers, (all) => wanted.every((n) => all.includes(n)));
const getsOnce = async (sink, wanted) => has(sorted(await getsAll(sink, wanted)), wanted);

/** Returns an answer that works on one event at a time. */
function slowly(ms) {
  let last = Promise.resolve();
  return () => last = last.then(() => sleep(ms, 204));
}

/** Makes the origin and its source, and returns the sink. */
async function connect(origin, starting, { spec, ...options } = {}) {
  const [sink] = await Promise.all([starting, origin.create(options)]);
  await origin.attach({ sink: sink.to, ...spec }, options);
  return sink;
}

async function restart(at, origin, signal, meanwhile) {
  at.node.child.kill(signal);
  await at.node.ended;
  await origin.expire?.();
  await meanwhile?.();
  await at.node.start();
}

const refusingOne = (at) => urlSink(at, (n) => n === 1 ? 400 : 204);

const survivesReplacement = (options) => async (at, origin) => {
  const sink = await connect(origin, channelSink(at), options);
  await origin.write(texts(3));
  await getsOnce(sink, range(3));
  // More than before, and with the same ids.
  await origin.replace(texts(5, 3), origin.fails);
  await getsOnce(sink, range(8));
  await origin.shows({ lastError: Boolean });
};

const stopsInOrder = (options) => async (at, origin) => {
  const sink = await connect(origin, urlSink(at, () => sleep(30, 204)), options);
  await origin.write(texts(60));
  await until(() => sink.got.length >= 5);
  await restart(at, origin, 'SIGTERM');
  await getsAll(sink, range(60));
  await origin.write(texts(1, 60));
  await getsOnce(sink, range(61));
};

// Each row has a claim, what it `needs` of a server, and whether it has a node `alone`.
const claims = [
  ['progress is confirmed while the sink still works on the backlog', {}, async (at, origin) => {
    const sink = await connect(origin, urlSink(at, () => sink.got.length <= 20 ? 204 : new Promise(() => {})));
    await origin.write(texts(50));
    await until(() => sink.got.length > 20);
    has(await until(origin.confirmed, (n) => n >= 10), (n) => n <= 20);
  }],

  ['a slow sink gets each message once', soakOnly, async (at, origin) => {
    const sink = await connect(origin, urlSink(at, slowly(1.5 * consumerTimeoutMs / 60)));
    await origin.write(texts(60));
    await getsOnce(sink, range(60));
    await origin.shows({ events: 60, lastError: undefined });
    await until(origin.confirmed, 60);
  }],

  ['nothing is confirmed while the sink fails', {}, async (at, origin) => {
    const sink = await connect(origin, urlSink(at, () => 503));
    await origin.write(texts(1));
    await until(() => sink.got.length >= 2);
    has(await origin.confirmed(), (n) => n <= 0);
  }],

  ['a refused message holds up no other, and can be sent again', {}, async (at, origin) => {
    let refused = 1;
    const sink = await connect(origin, urlSink(at, (n) => n === refused ? 400 : 204));
    await origin.write(texts(4));
    await origin.shows({ events: 3, refused: 1, failed: 1, lastError: /refused/ });
    has(sorted(sink.got), range(4));
    refused = undefined;
    has(await at.http('POST', `${origin.kind.toLowerCase()}s/s/failed/retry`), { status: 202, body: { retried: 1 } });
    await until(() => sink.taken.includes(1));
    await until(origin.confirmed, 4);
    has(sorted(sink.taken), range(4));
  }],

  ['a refused message becomes a dead letter of the server', { needs: 'deadLetters' }, async (at, origin) => {
    const sink = await connect(origin, refusingOne(at), { attempts: 5 });
    await origin.write(texts(4));
    await until(origin.deadLetters, texts(1, 1));
    await getsOnce(sink, [0, 2, 3]);
    // RabbitMQ does not tell a consumer whether its queue dead-letters.
    await at.reaches(origin.kind, 's', { eventd: { refused: Boolean, failed: origin.kind === 'RabbitmqSource' ? 1 : 0 } });
  }],

  ['what a dead letter sink has taken is confirmed', { needs: 'delivery' }, async (at, origin) => {
    const dead = await urlSink(at);
    await connect(origin, refusingOne(at), { attempts: 5, spec: { delivery: { deadLetterSink: dead.to } } });
    await origin.write(texts(4));
    await origin.shows({ events: 3, deadLettered: 1 });
    await until(origin.confirmed, 4);
    has([dead.got, await origin.deadLetters?.() ?? []], [[1], []]);
  }],

  ['after SIGTERM, a URL gets nothing twice', { alone: true, needs: 'quickTakeover' }, stopsInOrder()],
  ['the same holds if the server counts attempts', { alone: true, needs: 'deadLetters' }, stopsInOrder({ attempts: 5 })],

  ['after SIGKILL, a URL misses nothing', { alone: true, needs: 'quickTakeover' }, async (at, origin) => {
    const { pid } = at.node.child;
    const hangs = (n) => n >= 5 && at.node.child.pid === pid;
    const sink = await connect(origin, urlSink(at, (n) => hangs(n) ? new Promise(() => {}) : 204));
    await origin.write(texts(30));
    await until(() => sink.got.some(hangs));
    await restart(at, origin, 'SIGKILL');
    await getsAll(sink, range(30));
  }],

  ['after SIGKILL, a Channel has each message once', { alone: true, needs: 'quickTakeover' }, async (at, origin) => {
    const sink = await connect(origin, channelSink(at));
    const reader = await at.subscribe();
    await Promise.all([origin.write(texts(600)), reader.next('event').then(() => restart(at, origin, 'SIGKILL'))]);
    await origin.write(texts(1, 600));
    await getsOnce(sink, range(601));
  }],

  ['an origin that is made again is read from its start', { needs: 'deletion' }, survivesReplacement()],
  ['the same holds with initialOffset earliest', { needs: ['offsets', 'deletion'] },
    survivesReplacement({ initialOffset: 'earliest' })],

  ['the same holds if eventd was stopped meanwhile', { alone: true, needs: ['backlog', 'deletion'] }, async (at, origin) => {
    const sink = await connect(origin, channelSink(at));
    await origin.write(texts(3));
    await getsOnce(sink, range(3));
    await restart(at, origin, 'SIGTERM', () => origin.replace(texts(5, 3)));
    await getsOnce(sink, range(8));
  }],

  ['different messages with one id all arrive', { needs: 'messageIds' }, async (at, origin) => {
    const sink = await connect(origin, channelSink(at));
    for (const n of range(3)) {
      await origin.write(texts(1, n), { id: 'same' });
      await getsOnce(sink, range(n + 1));
    }
  }],

  ['a CloudEvent that a Channel drops as a duplicate is counted', { needs: 'cloudEvents' }, async (at, origin) => {
    const sink = await connect(origin, channelSink(at));
    await origin.write([0, 0, 1].map((n) => JSON.stringify(event(n, { data: { n } }))), { id: 'same' });
    await getsOnce(sink, range(2));
    await origin.shows({ duplicates: 1 });
  }],

  ['large messages arrive once, and use up no attempts', { needs: 'space' }, async (at, origin) => {
    const sink = await connect(origin, urlSink(at, slowly(100)), { attempts: 1 });
    await origin.write(texts(30, 0, 900_000));
    await getsOnce(sink, range(30));
    await origin.shows({ events: 30, lastError: undefined });
    has(await origin.deadLetters?.() ?? [], []);
  }],
];

for (const [name, { kind, skip, start, lacks, slow, open }] of Object.entries(origins)) {
  const title = `the contract of a source: ${name}`;
  if (skip) {
    test(title, { skip });
    continue;
  }
  const it = withEngine(title, async (t) => ({ flags: [], server: await start(t) }));
  for (const [claim, { needs = [], alone, ...own }, body] of claims) {
    const options = [needs].flat().includes(slow) ? soakOnly : own;
    it(claim, async (shared, { server }) => {
      const at = alone ? await shared.alone([]) : shared;
      const shows = (eventd) => at.reaches(kind, 's', { Ready: true, eventd });
      const fails = () => at.reaches(kind, 's', { Ready: (x) => x !== true });
      await body(at, { ...await open(at, server), kind, shows, fails });
    }, { ...options, skip: options.skip || [needs].flat().map((x) => lacks[x]).find(Boolean) });
  }
}
