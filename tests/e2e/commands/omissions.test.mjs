// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Each way to select events says what it has left out.

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { launch, startSink } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events, onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { run } from './command_tools.mjs';

const it = onOneNode('omissions');

const totals = ['150', '149.99', 403, 'free', 'unknown', 20, undefined];
const orders = totals.map((total, id) => event(id, { data: { total } }));
const removed = /retention has removed up to 30 events of this range/;
const failed = /left out 2 events on which the filter failed, such as offset [34]: .*(TRY|EXISTS)/;

/** Leaves the last 10 of 40 events, and returns a time just before these. */
async function expire(at, name) {
  await at.createChannel(name, { 'retention-events': 10 });
  await at.publish(events(30), name);
  await sleep(10);
  const between = new Date().toISOString();
  await sleep(10);
  await at.publish(events(10, 30), name);
  await until(() => at.http('GET', `channels/${name}/events`), { headers: { 'eventd-earliest-offset': '30' } });
  return between;
}

test('each source and target of replay says what it has left out', async (t) => {
  const folder = newFolder(t);
  const node = await launch(t, ['--data-dir', join(folder, 'data')]);
  const at = new Scene(t, node);
  const sink = await startSink(t);
  const between = await expire(at, 'expired');
  await at.createChannel('orders');
  await at.publish(orders, 'orders');
  await at.createChannel('copy', { 'dedup-window': 'PT0S' });
  await at.createChannel('memory', { durability: 'memory' });
  await at.publish(orders, 'memory');
  for (const name of ['expired', 'orders', 'memory'])
    await at.create('Subscription', name, { spec: { channel: channelRef(name), subscriber: { uri: sink.url } } }, { start: 'latest' });

  const omissions = [
    { flags: '--channel expired --since 30d', count: 10, says: removed, isIncomplete: true },
    { flags: '--channel expired --last 11', count: 10, says: removed },
    { flags: '--channel expired --from earliest', count: 10, says: removed },
    { flags: '--channel expired --last 10', count: 10 },
    // Only a running node knows when the last removed event was stored.
    { flags: `--channel expired --from ${between}`, count: 10, isOnlineOnly: true },
    { flags: '--channel orders --since 1h --filter data.total>100', count: 3, says: failed, isIncomplete: true },
    { flags: '--channel orders --last 2 --filter data.total>100', count: 2, says: failed, isIncomplete: true },
    { flags: '--channel orders --since 1h --filter subject=order-7', count: 0 },
    { flags: '--channel orders --since 2h --until 1h', count: 0 },
    { flags: '--channel orders --since 1h', count: 7 },
  ];
  const local = [`--sink ${sink.url}`, `--output ${join(folder, 'out')}`, '--dry-run'];
  const check = (source, target, { flags, count, says, isIncomplete }) => t.test(`${source} ${flags} ${target}`, async () => {
    const line = [`replay -n npm ${source}`, flags, target.replace('OWN', flags.split(' ')[1])];
    const { out, err } = has(await run(...line), { code: isIncomplete ? 6 : 0 });
    has(out + err, RegExp(`replay(ed)? ${count} events`));
    has(err.trim().split('\n').at(-1), says ?? ((last) => !/retention|filter failed/.test(last)));
    if (isIncomplete)
      has(await run(...line, '--no-strict'), { code: 0, err: says });
  });
  for (const target of [...local, '--into copy', '--through OWN', '--through OWN --dry-run'])
    for (const omission of omissions)
      await check(`--server ${node.url}`, target, omission);

  const { name } = (await at.get('subscriptions/orders/replays')).items.find((x) => x.filterErrors);
  await stop(node, 'SIGTERM');
  for (const target of local)
    for (const omission of omissions.filter((x) => !x.isOnlineOnly))
      await check(`--data-dir ${join(folder, 'data')}`, target, omission);
  await node.start();
  for (const target of [...local, '--through OWN'])
    await check(`--server ${node.url}`, target, { flags: '--channel memory --since 1h', count: 0, says: /in memory/, isIncomplete: true });
  has(await run(`replay -n npm --server ${node.url} --through orders --strict --follow ${name}`), { code: 6, err: failed });
});

it('reads, streams and seeks tell what retention has removed', async (at) => {
  await expire(at, 'c');
  const eventctl = `eventctl --server ${at.node.url} -n ${at.namespace}`;
  const from = '2020-01-01T00:00:00Z';
  has(await at.http('GET', `channels/c/events?from=${from}`), { headers: { 'eventd-removed': '30' } });
  has(await at.http('GET', 'channels/c/events?from=30'), { headers: { 'eventd-removed': undefined } });
  has((await at.subscribe({ from })).first, { op: 'granted', from: 30, removed: 30 });
  has(await run(eventctl, 'read c --since 30d'), { code: 6, err: removed });
  has(await run(eventctl, 'read c --from 31'), { code: 0, err: '' });
  await at.share({ start: 'latest' });
  await until(() => run(eventctl, `subscription seek jobs --to ${from}`), { code: 0, err: removed });
});

it('reads and streams tell on how many events the filter has failed', async (at) => {
  await at.createChannel();
  await at.publish(orders);
  const filter = 'data.total>100';
  const page = has(await at.http('GET', `channels/c/events?filter=${filter}`),
    { headers: { 'eventd-filter-errors': '2', 'eventd-filter-error': /^offset 3: .*data.total/ } });
  has(pluck(page.body, 'id'), ['0', '1', '2']);
  has(await (await at.subscribe({ from: 'earliest', filter })).next('position'), { filterErrors: 2, filterError: /^offset 3/ });
  has(await run(`eventctl --server ${at.node.url} read ${at.channel} --filter ${filter}`),
    { code: 6, out: (out) => out.trim().split('\n').length === 3, err: failed });
});

it('a filter means the same in the tools, over HTTP and in an annotation', async (at) => {
  await at.createChannel();
  const ids = ['820982911946154508', '820982911946154509'];
  await at.publish(JSON.stringify(range(2).map((id) => event(id, {
    subject: `order-${id}`, type: `order.${['paid', 'sent'][id]}`, time: `2027-01-01T1${id}:00:00+02:00`,
    data: { currency: ['EUR', 'USD'][id], total: ['100.00', '99.50'][id], id: 'ID' + id },
  }))).replace(/"ID(\d)"/g, (_, i) => ids[i]));
  const filters = ['subject=order-0', 'type=order.paid', 'data.currency=EUR', 'data.total=100.00', 'data.total >= 100',
    `data.id=${ids[0]}`, "time < '2027-01-01T08:30:00Z'"];
  for (const [i, filter] of filters.entries()) {
    const sink = await startSink(at.t);
    has(await at.post('Subscription', `s${i}`, { spec: { channel: channelRef('c'), subscriber: { uri: sink.url } } },
      { start: 'earliest', filter }), { status: 201, headers: { warning: undefined } });
    has(await at.get(`channels/c/events?${new URLSearchParams({ filter })}`), [{ id: '0' }]);
    has(await run(`replay --server ${at.node.url} --channel ${at.channel} --output - --strict --filter`, [filter]),
      { code: 0, out: /^\{[^\n]*"id":"0"[^\n]*\n$/ });
    await until(() => at.object(`subscriptions/s${i}`), { body: { status: { eventd: { offset: 2, delivered: 1, filterErrors: 0 } } } });
  }
});

it('a likely mistake gets the right spelling everywhere', async (at) => {
  await at.createChannel();
  const [filter, warning] = ["NOT type = 'a'", /write NOT \(type = 'a'\)/];
  has(await at.http('GET', `channels/c/events?${new URLSearchParams({ filter })}`), { headers: { 'eventd-filter-warning': warning } });
  has((await at.subscribe({ filter })).first, { filterWarning: warning });
  has(await at.post('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri: 'http://127.0.0.1:1' } } }, { filter }),
    { status: 201, headers: { warning } });
  for (const program of [`eventctl read ${at.channel}`, `replay --channel ${at.channel} --dry-run`])
    has(await run(program, `--server ${at.node.url} --filter`, [filter]), { code: 0, err: warning });
  has(await at.http('POST', `/${at.channel}?delay=10m`, event(1), { 'content-type': 'application/cloudevents+json' }),
    { status: 400, body: { detail: /Eventd-Delay/ } });
});
