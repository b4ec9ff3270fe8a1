// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A duplicate is the same event. Another one with a known source and id is refused.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, event, onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const it = onOneNode('reused ids', []);

const post = (at, body, headers, path = 'c') => at.http('POST', `/${at.namespace}/${path}`, body, {
  'content-type': `application/cloudevents${Array.isArray(body) ? '-batch' : ''}+json`, ...headers });
const postPlain = (at, query, body, headers) => at.http('POST', `/${at.namespace}/c?${query}`, body, headers);
const idsIn = async (at) => pluck(await at.get('channels/c/events'), 'id');

const stored = { status: 202, headers: { 'eventd-duplicates': undefined } };
const duplicate = { status: 202, headers: { 'eventd-count': '0', 'eventd-duplicates': '1' } };
const reused = (offset, field = 'id') => (
  { status: 422, body: { type: '/errors/id_reused', offset: offset?.toString(), field } });

const order = event('o', { subject: 's', data: { n: 1, items: ['ü'] } });

/** The channel has `order` at offset 1. */
async function checkRepeats(at) {
  const binary = { 'ce-specversion': '1.0', 'ce-id': 'o', 'ce-source': '/test', 'ce-type': 'a', 'ce-subject': 's' };
  has(await post(at, { ...order, time: '2020-01-01T00:00:00Z', attempt: 2 }), duplicate);
  const respelt = '{ "items": ["\\u00fc"],\n "n": 1.0 }';
  has(await post(at, respelt, { ...binary, 'content-type': 'application/json' }), duplicate);
  has(await post(at, respelt, { ...binary, 'content-type': 'text/plain' }), reused(1));
  for (const change of [{ type: 'b' }, { subject: 't' }, { subject: undefined }, { data: { n: 2 } }, { data: undefined },
    { data: 'x'.repeat(500_000) }])
    has(await post(at, { ...order, ...change }), reused(1));
  has(await post(at, [event('new'), order, { ...order, type: 'b' }]), reused(1, '[2].id'));
  assert.deepEqual(await idsIn(at), ['first', 'o']);
}

for (const settings of [{}, { durability: 'memory' }]) {
  const where = settings.durability ?? 'a log';

  it(`only the same event is a duplicate in ${where}`, async (at) => {
    await at.createChannel('c', settings);
    await at.publish([event('first'), order]);
    await checkRepeats(at);
    has(await post(at, event('new')), stored);
    has(await at.get('/metrics'), new RegExp(`eventd_publish_total.channel="${at.channel}",code="422"`));
  });

  it(`a batch with two events of one id stores nothing in ${where}`, async (at) => {
    await at.createChannel('c', settings);
    has(await post(at, [event(1), event(1), event(2), event(2, { type: 'b' })]), reused(undefined, '[3].id'));
    has(await post(at, [event(2, { type: 'b' }), event(1), event(1)]), { headers: { 'eventd-count': '2', 'eventd-offset': '0' } });
  });

  it(`a large original in ${where} is parsed only once for many small repeats`, async (at) => {
    await at.createChannel('c', settings);
    const data = Object.fromEntries(range(70_000).map((i) => [`k${i}`, 1]));
    await at.publish([event('large', { data })]);
    // Parsing it for each repeat would take minutes.
    has(await post(at, range(1000).map((n) => event('large', { data: { n } }))), reused(0, '[0].id'));
  });

  it(`a repeat of an erased event is a duplicate in ${where}, whatever its data`, async (at) => {
    await at.createChannel('c', settings);
    await at.publish([order]);
    has(await at.http('POST', 'channels/c/erase', { subject: 's' }), { body: { events: 1 } });
    has(await post(at, { ...order, data: 1 }), duplicate);
  });
}

/** Sends three versions of each id at once, and checks that exactly the stored one got 202. */
async function race(scenes) {
  const sessions = await Promise.all(scenes.map((at) => at.connect()));
  const sent = range(300).map((i) => event(`race${Math.floor(i / 6)}`, { data: i % 3 }));
  const answers = await Promise.all(sent.map((x, i) => sessions[i % sessions.length]
    .ask({ op: 'publish', channel: scenes[0].channel, event: x })));
  const log = await scenes[0].get('channels/c/events');
  assert.equal(log.filter((x) => x.id.startsWith('race')).length, 50);
  for (const [i, { id, data }] of sent.entries()) {
    const offset = log.findIndex((x) => x.id === id);
    has(answers[i], log[offset].data === data ? { op: 'published', offset }
      : { op: 'error', status: 422, type: /id_reused/, offset: (x) => Number(x) === offset });
  }
}

it('of publishes that arrive together, each gets its own answer', async (at) => {
  await at.createChannel();
  await race([at, at]);
});

it('plain bodies and Brokers follow the same rule', async (at) => {
  await at.createChannel();
  has(await postPlain(at, 'type=order', { n: 1 }, { 'idempotency-key': '17' }), stored);
  has(await postPlain(at, 'type=order&id=17', '{"n": 1}'), duplicate);
  has(await postPlain(at, 'type=invoice', { n: 1 }, { 'idempotency-key': '17' }), reused(0));
  await at.create('Broker', 'b');
  await until(() => post(at, order, {}, 'brokers/b'), { status: 202 });
  has(await post(at, { ...order, type: 'b' }, {}, 'brokers/b'), reused(0));
});

it('a condition tells a reformatted retry from a reused id', async (at) => {
  await at.createChannel();
  const epoch = (await at.http('GET', 'channels/c/events')).headers['eventd-epoch'];
  const book = (offset, body) => postPlain(at, 'type=booked&subject=al&id=1', body,
    { 'eventd-if-unchanged-from': `${epoch}:${offset}` });
  has(await book(0, '{"a":1,"b":2}'), stored);
  has(await book(0, '{ "b": 2, "a": 1 }'), duplicate);
  has(await book(0, '{"a":2}'), { status: 412 });
  has(await book(1, '{"a":2}'), reused(0));
  has(await book(1, '{"a":1,"b":2}'), duplicate);
});

it('delayed events and marked copies are not compared', async (at) => {
  await at.createChannel();
  has(await post(at, event('timer'), { 'eventd-delay': 'PT1H' }), stored);
  has(await post(at, event('timer', { data: 1 })), duplicate);
  has(await post(at, event('fired'), { 'eventd-delay': 'PT0.05S' }), stored);
  await at.holds('c', [{ id: 'fired' }]);
  has(await post(at, event('fired', { data: 1 })), duplicate);
  has(await post(at, event('copy', { eventdrepeat: '5' })), stored);
  has(await post(at, event('copy', { eventdrepeat: '5', data: 1 })), duplicate);
});

it('eventctl reports a reused id, and the line of a file', async (at) => {
  await at.createChannel();
  const publish = (...words) => eventctl(at.node, 'publish', at.channel, ...words);
  await publish('--id', '17', '--source', '/test', '--type', 'order');
  await assert.rejects(publish('--id', '17', '--source', '/test', '--type', 'invoice'),
    { code: 4, stderr: /offset 0 .*id_reused/ });
  const file = join(await newFolder(at.t), 'events.ndjson');
  await writeFile(file, [event(16), event(17)].map((x) => JSON.stringify(x)).join('\n'));
  await assert.rejects(publish('--ndjson', file), { code: 4, stderr: /line 2: the event at offset 0 .*nothing was stored/ });
});

test('an original is compared after a restart, unless retention has removed it', async (t) => {
  const node = await launch(t);
  const at = new Scene(t, node);
  await at.createChannel();
  await at.createChannel('short', { 'retention-events': 1, 'dedup-window': 'P1D' });
  await at.publish([event('first'), order]);
  for (const x of [order, event(1), event(2)])
    await at.publish([x], 'short');
  await at.holds('short', (log) => log[0].id !== order.id);
  await stop(node, 'SIGTERM');
  at.node = await node.start();
  await until(() => post(at, order), duplicate);
  await checkRepeats(at);
  has(await post(at, { ...order, type: 'b' }, {}, 'short'), duplicate);
});

test('each node of a cluster gives the same answers', async (t) => {
  const scenes = (await startCluster(t)).nodes.map((node) => new Scene(t, node));
  await scenes[0].createChannel();
  await scenes[0].publish([event('first'), order]);
  for (const at of scenes) {
    await at.holds('c', { length: 2 });
    await checkRepeats(at);
  }
  await race(scenes);
});
