// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What bad events cost the sound ones, and what a subscriber gets that is down.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

import { Session } from './session.mjs';
import { cleanUp, cleanups, create, quantile, startEventd } from './servers.mjs';

/** @import { Plan, Server } from './servers.mjs' */
/** @typedef {(id: number) => number} Handler returns a status */

const publishBatch = 1000;

/** Each says which of `count` events are bad: one in a hundred, or none. */
/** @type {Record<string, (id: number, count: number) => boolean>} */
const patterns = {
  'none': () => false,
  'spread': (id) => id % 100 === 0,
  'in runs of 100': (id) => id % 10_000 < 100,
  'all first': (id, count) => id < count / 100,
};

/** @type {Record<string, (node: Server, handle: Handler) => Promise<object>>} */
const subscribers = {
  async webhook(_, handle) {
    const server = createServer((request, response) => {
      response.writeHead(handle(Number(request.resume().headers['ce-id']))).end();
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    cleanups.push(() => {
      server.close();
      server.closeAllConnections();
    });
    const { port } = /** @type {{port: number}} */ (server.address());
    return { uri: `http://127.0.0.1:${port}/` };
  },
  async 'two members'(node, handle) {
    for (const member of ['a', 'b']) {
      const session = await Session.open(node);
      session.on('event', ({ delivery, event }) => session.send(
        { op: 'ack', sid: 1, delivery, status: handle(Number(event.id)) }));
      await session.ask({ op: 'join', sid: 1, group: 'default/g', member }, 'joined');
    }
    return { ref: { apiVersion: 'eventd.dev/v1', kind: 'Group', name: 'g' } };
  },
};

/**
 * Fills a channel of a new node, and then subscribes to it with all defaults.
 * @param {Plan} plan @param {string} kind @param {Handler} handle
 * @returns {Promise<number>} the time at which it has subscribed
 */
async function begin(plan, kind, handle) {
  const node = await startEventd(plan);
  const channel = await create(node, 'Channel', { name: 'c' });
  for (let first = 0; first < plan.events; first += publishBatch) {
    const batch = Array.from({ length: Math.min(publishBatch, plan.events - first) },
      (_, i) => ({ specversion: '1.0', id: String(first + i), source: '/bench', type: 'job' }));
    const answer = await fetch(`${node.url}/default/c`, {
      method: 'POST', body: JSON.stringify(batch),
      headers: { 'content-type': 'application/cloudevents-batch+json' },
    });
    if (!answer.ok)
      throw new Error(`eventd answered ${await answer.text()}`);
  }
  const subscriber = await subscribers[kind](node, handle);
  const began = performance.now();
  await create(node, 'Subscription',
    { name: 's', annotations: { 'eventd.dev/start': 'earliest' } }, { channel, subscriber });
  return began;
}

/** Returns sound events a second. @param {Plan} plan @param {string} kind @param {string} pattern */
async function rateOfSound(plan, kind, pattern) {
  const isBad = (/** @type {number} */ id) => patterns[pattern](id, plan.events);
  const left = new Set(Array.from({ length: plan.events }, (_, id) => id).filter((id) => !isBad(id)));
  const sound = left.size;
  const end = new EventTarget();
  const ended = once(end, 'end');
  const began = await begin(plan, kind, (id) => {
    if (left.delete(id) && left.size === 0)
      end.dispatchEvent(new Event('end'));
    return isBad(id) ? 500 : 200;
  });
  await ended;
  const rate = 1000 * sound / (performance.now() - began);
  await cleanUp();
  return rate;
}

/** @param {Plan} plan */
export async function bad(plan) {
  const rows = [];
  for (const kind of Object.keys(subscribers)) {
    /** @type {Record<string, number[]>} */
    const rates = {};
    for (let round = 0; round < plan.rounds; ++round) {
      for (const pattern of Object.keys(patterns))
        (rates[pattern] ??= []).push(await rateOfSound(plan, kind, pattern));
    }
    rows.push(...Object.entries(rates).map(([pattern, all]) => ({
      'subscriber': kind, 'bad events': pattern, 'sound events/s': quantile(all, 0.5),
      'against none': quantile(all.map((x, round) => x / rates.none[round]), 0.5),
    })));
  }
  return rows;
}

/** @param {Plan} plan */
export async function down(plan) {
  const rows = [];
  for (const kind of Object.keys(subscribers)) {
    let requests = 0;
    await begin(plan, kind, () => ++requests && 503);
    await sleep(1000);
    const first = requests;
    await sleep(1000 * plan.idleSeconds);
    rows.push({
      'subscriber': kind, 'requests in the first second': first,
      'requests/s after it': (requests - first) / plan.idleSeconds,
    });
    await cleanUp();
  }
  return rows;
}
