// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Every reason for which events stand still or are lost shows in the status, the
// metrics, an alert and the log. And what an operator does with a bad event.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { startEventd } from '../../../tools/bench/launcher.mjs';
import { BrokerScene } from '../support/broker_scene.mjs';
import { binDir, freePort, inFolder, launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { channelRef, event, events, onOneNode } from '../support/scene.mjs';
import { ServiceScene, programDir, serviceRef } from '../support/service_scene.mjs';

const run = promisify(execFile);
const rules = fileURLToPath(new URL('../../../tools/deploy/prometheus/rules.yaml', import.meta.url));
const it = onOneNode('events that wait', ['--shards', '2', '--program-dir', programDir],
  (t, flags) => startEventd(t, binDir, flags), BrokerScene);

const group = { ref: { apiVersion: 'eventd.dev/v1', kind: 'Group', name: 'g' } };
const nowhere = async () => ({ uri: `http://127.0.0.1:${await freePort()}/` });
const failsFirst = async (at) => (await at.sink((x) => x.id === '0' ? 500 : 204)).to;
const takesAll = async (at) => (await at.sink()).to;
const subscribe = (at, subscriber, spec, settings) => at.create('Subscription', 's',
  { spec: { channel: channelRef('c'), subscriber, ...spec } }, { start: 'earliest', ...settings });
const figures = (at, eventd) => until(
  async () => (await at.get(at.pathOf('Subscription', 's'))).status, { eventd });

/** Returns the series of this scene's Subscription, by their names. */
async function seriesOf(at) {
  const lines = (await at.get('/metrics')).split('\n')
    .filter((line) => line.includes(`subscription="${at.namespace}/s"`));
  return Object.fromEntries(lines.map((line) => line.split(' ')).map(([series, value]) => (
    [/^eventd_subscription_(\w+)/.exec(series)[1], { series, value: Number(value) }])));
}

/** Checks that the alert fires if these real series appear and stay for a while. */
const checkAlert = (at, series, alert) => inFolder(at.t, (dir) => {
  const step = ({ value }, name) => name.endsWith('_seconds') && value > 0 ? 60 : 0;
  writeFileSync(join(dir, 'test.json'), JSON.stringify({
    rule_files: [rules],
    tests: [{
      interval: '1m',
      input_series: Object.entries(series).map(([name, x]) => (
        { series: x.series, values: `0 ${x.value}+${step(x, name)}x15` })),
      promql_expr_test: [{
        expr: `count(ALERTS{alertstate="firing", alertname="${alert}", subscription="${at.namespace}/s"})`,
        eval_time: '13m', exp_samples: [{ labels: '{}', value: 1 }],
      }],
    }],
  }));
  return run('promtool', ['test', 'rules', join(dir, 'test.json')]);
});

const waits = (reason, delivery, more) => (
  { delivery, oldestWaiting: { offset: 0, reason, since: /^20/, ...more } });
const ageAndReason = (reason) => ({
  oldest_waiting_seconds: { value: (x) => x >= 10 }, pending_events: { value: (x) => x > 0 },
  waiting_reason: { series: new RegExp(`reason="${reason}"`) },
});
const stands = (reason, delivery, log, more) => (
  { status: waits(reason, delivery, more), metric: ageAndReason(reason), alert: 'EventdEventsWait', log });

// A row makes the Subscription `s` of the channel `c`, which then gets its events.
const reasons = {
  'an event that is retried': {
    make: async (at) => subscribe(at, await failsFirst(at)),
    ...stands('Retrying', /^(Retry|Fail)ing: 500/, /warn.* 1 event\(s\) pending: the event at offset 0 has failed/),
  },
  'a subscriber that is down': {
    make: async (at) => subscribe(at, await nowhere()),
    ...stands('SubscriberDown', 'Failing: no answer', /warn.* 3 event\(s\) pending: the subscriber cannot be reached/),
  },
  'a group without members': {
    make: (at) => at.create('Group', 'g').then(() => subscribe(at, group)),
    ...stands('NoMembers', 'Waiting: no members', /warn.* pending: the group has no member/),
  },
  'a group that does not exist': {
    make: (at) => subscribe(at, group),
    ...stands('NoMembers', 'Waiting: no members', /warn.* pending: the group \S+ has had no member/),
  },
  'members that take nothing': {
    make: (at) => at.put('w', { poll: true, leaseMs: 600_000 }).then(() => subscribe(at, group)),
    ...stands('MembersBusy', 'Behind: members are busy', /pending: no member of the group is free/),
  },
  'a Service that cannot start': {
    async make(at) {
      await new ServiceScene(at.t, at.node, at.namespace).createService({ env: { CRASH: 'no database' } });
      await subscribe(at, { ref: serviceRef });
    },
    ...stands('ServiceDown', 'Failing: 503', /warn.* pending: .* does not run/),
  },
  'a pause': {
    make: async (at) => subscribe(at, await takesAll(at), {}, { paused: true }),
    ...stands('Paused', 'Paused', /3 event\(s\) pending: delivery is paused/),
  },
  'a quota': {
    async make(at) {
      const full = new BrokerScene(at.t, at.node, `${at.namespace}-full`);
      await full.createChannel();
      await full.create('ResourceQuota', 'q', { spec: { hard: { 'requests.storage': 0 } } });
      await subscribe(at, { uri: at.url(`/${full.channel}`) });
    },
    ...stands('QuotaExceeded', 'Failing: 507', /warn.* pending: exceeded quota/),
  },
  'a rate': {
    count: 100, make: async (at) => subscribe(at, await takesAll(at), {}, { rate: 1 }),
    ...stands('RateLimit', 'Behind: rate limit', /pending: the subscriber gets at most 1 /, { offset: Number.isInteger }),
  },
  'order': {
    make: async (at) => subscribe(at, await failsFirst(at), {}, { ordering: 'ordered' }),
    ...stands('Retrying', 'Failing: 500', /warn.* newer events wait for the event at offset 0/, { blocks: 'Order' }),
  },
  'a reply that is not taken': {
    make: async (at) => subscribe(at, (await at.sink(() => event('r'))).to, { reply: await nowhere() }),
    ...stands('ReplyFails', 'Failing: no answer', /warn.* the reply to the event at offset 0 is not accepted/),
  },
  'a dead letter sink that is down': {
    make: async (at) => subscribe(at, await failsFirst(at), { delivery: { deadLetterSink: await nowhere() } }),
    ...stands('DeadLetterSinkFails', 'Waiting: dead letter sink fails', /warn.* the dead letter sink does not accept/),
  },
  'the limit of waiting events': {
    count: 10_100,
    make: async (at) => subscribe(at, (await at.sink(() => 400)).to, { delivery: { deadLetterSink: await nowhere() } }),
    ...stands('DeadLetterSinkFails', /^Waiting/, /warn.* no new event is tried, because 10000 are waiting for a retry/, { blocks: 'Limit' }),
  },
  'a filter that fails': {
    make: async (at) => subscribe(at, await takesAll(at), {}, { filter: 'type > 1' }),
    status: { delivery: 'Filter fails', filterErrors: 3 }, metric: { filter_errors_total: { value: 3 } },
    alert: 'EventdFilterFails', log: /warn.* its filter fails/, event: 'FilterFailed',
  },
  ...Object.fromEntries(Object.entries({
    'a pause': async (at) => subscribe(at, await takesAll(at), {}, { paused: true }),
    'an outage': async (at) => subscribe(at, await nowhere()),
    'the wait for a member': (at) => at.create('Group', 'g').then(() => subscribe(at, group)),
  }).map(([when, make]) => [`retention during ${when}`, {
    make, count: 100, channel: { 'retention-age': 'PT2S' },
    status: { delivery: (x) => x !== 'OK', skipped: 100, pending: 0, lastLoss: { at: /^20/ } },
    metric: { skipped_total: { value: 100 } },
    alert: 'EventdEventsSkipped', log: /warn.* retention has removed \d+ event/, event: 'EventsLost',
  }])),
};

for (const [reason, row] of Object.entries(reasons)) {
  it(`${reason} shows in the status, the metrics, an alert and the log`, async (at) => {
    await at.createChannel('c', row.channel);
    await row.make(at);
    await figures(at, { pending: 0 });
    for (let sent = 0, count = row.count ?? 3; sent < count; sent += 1000)
      await at.publish(events(Math.min(1000, count - sent), sent));
    const series = await until(() => seriesOf(at), row.metric);
    has(await figures(at, row.status),
      { conditions: (all) => all.some((x) => x.type === 'Ready' && x.status === 'True') });
    await checkAlert(at, series, row.alert);
    await until(() => at.node.log.split('\n').some(
      (line) => line.includes(`subscription ${at.namespace}/s: `) && row.log.test(line)));
    if (row.event) {
      await until(() => at.get(at.pathOf('Event')),
        { items: (all) => all.some((x) => x.reason === row.event && x.type === 'Warning') });
    }
  });
}

const list = 'subscriptions/s/failed';
const waiting = (at, pattern) => until(
  async () => (await at.http('GET', `${list}?state=waiting`)).body, pattern);
const hourly = { retry: 5, backoffDelay: 'PT1H' };

it('sound events get past a thousand bad ones, also by key', async (at) => {
  await at.createChannel();
  const [sink, keyed] = await Promise.all(range(2).map(() => at.sink((x) => x.id < 1000 ? 500 : 204)));
  await at.publish(events(1000));
  await at.publish(events(20, 1000));
  await subscribe(at, sink.to);
  await at.create('Subscription', 'keyed', { spec: { channel: channelRef('c'), subscriber: keyed.to } },
    { start: 'earliest', ordering: 'by-key' });
  for (const x of [sink, keyed])
    await until(() => x.all().filter(({ id }) => id >= 1000).length === 20);
  await figures(at, { delivered: 20, pending: 1000 });
});

it('one waiting event is tried now, or given up, and no other', async (at) => {
  await Promise.all([at.createChannel(), at.createChannel('dead')]);
  const bad = new Set(['1', '2', '3']);
  const sink = await at.sink((x) => bad.has(x.id) ? 500 : 204);
  await subscribe(at, sink.to, { delivery: { ...hourly, deadLetterSink: { ref: channelRef('dead') } } });
  await at.publish(events(5));
  has((await waiting(at, { total: 3 })).items[0], {
    offset: 1, id: '1', type: 'a', outcome: 'waiting', attempts: 1, status: 500,
    nextAt: (x) => Date.parse(x) > Date.now() + 3_000_000,
  });
  has(await at.http('POST', `${list}/retry`), { status: 202, body: { retried: 0 } });
  has(await at.http('DELETE', list), { status: 200, body: { dropped: 0 } });
  has(await at.http('DELETE', `${list}?state=waiting`), { status: 400 });
  has(await at.http('DELETE', `${list}?offset=0`), { status: 404 });
  bad.delete('1');
  has(await at.http('POST', `${list}/retry?offset=1`), { status: 202, body: { retried: 1, state: 'waiting' } });
  has(await at.http('DELETE', `${list}?offset=2`), { status: 200, body: { dropped: 1, state: 'waiting' } });
  await at.holds('dead', [{ id: '2', knativeerrorcode: '500' }]);
  await until(() => at.get(list), { items: [{ id: '2', outcome: 'dead-lettered', status: 500 }] });
  // A second click on "give up" must not take it off the list of failed events.
  has(await at.http('DELETE', `${list}?offset=2&state=waiting`), { status: 404 });
  await waiting(at, { total: 1, items: [{ id: '3', attempts: 1 }] });
  has(await at.get(list), { total: 1 });
  has(pluck(sink.all(), 'id').sort(), ['0', '1', '1', '2', '3', '4']);
});

it('failed events are sent again by the time of their failure', async (at) => {
  await at.createChannel();
  let status = 400;
  const sink = await at.sink(() => status);
  await subscribe(at, sink.to);
  await at.publish(events(1));
  const [first] = (await until(() => at.get(list), { total: 1 })).items;
  await until(() => Date.now() > Date.parse(first.at) + 1);
  await at.publish(events(1, 1));
  const [, second] = (await until(() => at.get(list), { total: 2 })).items;
  status = 204;
  has(await at.http('POST', `${list}/retry?since=soon`), { status: 400 });
  has(await at.http('POST', `${list}/retry?since=${second.at}`), { status: 202, body: { retried: 1 } });
  await until(() => at.get(list), { items: [{ id: '0' }] });
  has(await at.http('POST', `${list}/retry?until=${first.at}`), { status: 202, body: { retried: 1 } });
  await until(() => at.get(list), { total: 0 });
});

test('after a kill, eventctl lists a waiting event, and gives it up', async (t) => {
  const node = await launch(t);
  const at = new BrokerScene(t, node);
  await at.createChannel();
  await subscribe(at, await failsFirst(at), { delivery: hourly }, { ordering: 'ordered' });
  await at.publish(events(3));
  // The answer to a change comes when the cursor is on disk.
  await waiting(at, { total: 1 });
  await at.http('DELETE', list);
  node.child.kill('SIGKILL');
  await node.ended;
  await node.start();
  await figures(at, { pending: 3, retrying: 1, oldestWaiting: { blocks: 'Order', since: /^20/ } });
  const eventctl = async (...words) => (await run(join(binDir, 'eventctl'),
    ['--server', node.url, '-n', 'npm', '-o', 'table', ...words])).stdout;
  has(await eventctl('get', 'subscriptions'), /PENDING +OLDEST\n.* Failing: 500 +3 +\d+s\n/);
  has(await eventctl('failed', 'list', 's', '--waiting'), /NEXT.*\n0 +0 +a .* 1 +in \d+m /);
  has(await eventctl('failed', 'drop', 's', '--offset', '0'), /has given up the event at offset 0/);
  await figures(at, { pending: 0, failed: 1, delivered: 2, delivery: 'OK', oldestWaiting: undefined });
});
