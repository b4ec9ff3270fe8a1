// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The scenarios about events for later. scenarios.test.mjs runs them.

import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';

import { Driver } from './drivers.mjs';
import { patientServer } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';

const dayMs = 86_400_000;
const fine = { error: undefined };

/** The commands of a driver, for one channel. */
const commandsOf = (driver, channel = 'c') => ({
  // On a busy machine, the JavaScript driver may give up too soon.
  publish: (key, when) => until(
    () => driver.ask('publish', { channel, key, data: { key }, ...when }),
    (x) => !/unreachable|outcome-unknown/.test(x.error)),
  list: async () => has(await driver.ask('scheduled', { channel }), fine).data,
  send: (key) => driver.ask('send', { channel, key }),
  cancel: (key, other = channel) => driver.ask('cancel', { channel: other, key }),
});

export async function eventsWait(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { at, worker } = trial;
  const { publish, list, cancel } = commandsOf(trial.caller);
  has(await list(), []);
  const odd = 'a b+c&d=%/ü';
  const tomorrow = Date.now() + dayMs;
  const inBerlin = new Date(tomorrow + 3_600_000).toISOString().replace('Z', '+01:00');
  has(await publish(odd, { deliverAt: inBerlin }), { data: tomorrow });
  // The event waits already, so these store nothing.
  has(await publish(odd, { delayMs: 1 }), { data: tomorrow });
  has(await publish(odd), fine);

  const began = Date.now();
  const soon = has(await publish('soon', { delayMs: 250 }), { data: (x) => x >= began + 250 });
  has(await publish('past', { deliverAt: '2020-01-01T00:00:00Z' }), fine);
  await worker.next({ done: 'soon' });
  has(Date.now(), (x) => x >= soon.data);
  await worker.next({ done: 'past' });
  has(await cancel('soon'), { data: false });

  // One more than a page has.
  has(await at.http('POST', `/${at.channel}`, events(1000),
    { 'content-type': 'application/cloudevents-batch+json', 'eventd-delay': 'PT48H' }), { status: 202 });
  has(await list(), [[odd, tomorrow], ...range(1000).map((n) => [`${n}`, (x) => x > tomorrow])]);
  has(await cancel(odd), { data: true });
  has(await cancel(odd), { data: false });
  has(await cancel(odd, 'none'), { error: 'not_found' });
  has(await publish('never', { delayMs: 11 * 366 * dayMs }), { error: 'invalid_request' });
  has(pluck(await at.get('channels/c/events'), 'id').sort(), ['past', 'soon']);

  await at.create('Broker', 'b', {});
  await until(() => at.http('GET', 'brokers/b/events'), { status: 200 });
  const broker = commandsOf(trial.caller, `${at.namespace}/brokers/b`);
  // eventd counts in milliseconds. The client rounds up, so that the event is not early.
  const deliverAt = new Date(tomorrow).toISOString().replace('Z', '500Z');
  has(await broker.publish(odd, { deliverAt }), { data: tomorrow + 1 });
  has(await broker.list(), [[odd, tomorrow + 1]]);
  has(await broker.cancel(odd), { data: true });
  has(await broker.list(), []);
}

export async function timersChange(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { publish } = commandsOf(trial.caller);
  const ask = (op, more) => trial.caller.ask(op, { channel: 'c', key: 't', ...more });
  has(await publish('t', { delayMs: dayMs }), fine);
  for (const op of ['cancel', 'get', 'send']) {
    has(await ask(op, { source: '/other' }), { error: 'not_found', message: /one from "\/driver"/ });
    has(await ask(op, { key: '' }), { error: 'invalid_request' });
  }
  const [due, data] = [Date.now() + 2 * dayMs, { key: 'new' }];
  has(await publish('t', { deliverAt: new Date(due), data, replace: true }), { data: due });
  has(await ask('get'), { data: [due, data] });
  has(await ask('send'), { data: true });
  await trial.worker.next({ done: 'new' });
  has([await ask('get'), await ask('send')], [{ data: null }, { data: false }]);
  has(await publish('overdue', { delayMs: -5 }), fine);
  await trial.worker.next({ done: 'overdue' });
}

/** It drops the headers for later, as an older node does, and the answer to each first cancel or send. */
async function startFaultyProxy(t, node) {
  const seen = new Set();
  const server = patientServer(async (request, response) => {
    const { method, url } = request;
    try {
      const answer = await fetch(node.url + url, {
        method, headers: { 'content-type': request.headers['content-type'] ?? '' },
        body: method === 'POST' ? await buffer(request) : undefined,
      });
      if ((method === 'DELETE' || url.includes('/send?')) && !seen.has(url) && seen.add(url))
        throw new Error('the answer is lost');
      response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(await answer.text());
    } catch {
      response.destroy();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${server.address().port}`;
}

export async function answersAreLost(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const direct = commandsOf(trial.caller);
  const faulty = commandsOf(
    trial.newDriver(Driver, { urls: [await startFaultyProxy(trial.at.t, node)] }));
  has(await direct.publish('waits', { delayMs: dayMs }), fine);
  // The second attempt gets the same answer for both, so neither may count as cancelled.
  for (const key of ['never waited', 'waits'])
    has(await faulty.cancel(key), { error: 'outcome-unknown', message: /no such event waits now/ });
  has(await direct.list(), []);
  has(await faulty.cancel(await trial.publish()), { data: false });
  has(await direct.publish('hurried', { delayMs: dayMs }), fine);
  has(await faulty.send('hurried'), { error: 'outcome-unknown' });
  // On a WebSocket, an older node refuses the fields.
  if (trial.program.hasSession)
    return;
  has(await faulty.publish('past', { deliverAt: '2020-01-01T00:00:00Z' }), fine);
  const deliverAt = new Date(Date.now() + dayMs).toISOString();
  for (const [key, when] of [['delay', { delayMs: dayMs }], ['time', { deliverAt }]]) {
    has(await faulty.publish(key, when), { error: 'not_scheduled', message: /delivered now.*too old/ });
    await trial.worker.next({ done: key });
  }
}
