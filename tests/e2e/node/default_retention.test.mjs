// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// With default settings, eight days remove only the events that have done their job.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { BrokerScene } from '../support/broker_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { isInFiles, marker } from '../support/stored_data.mjs';

const library = readdirSync('/usr/lib').map((x) => `/usr/lib/${x}/faketime/libfaketimeMT.so.1`).find(existsSync);
const skip = /[at]san/.test(binDir) && 'NOT RUN: libfaketime cannot be loaded before a sanitizer';

const figures = async (at, kind, name) => (await at.get(at.pathOf(kind, name))).status.eventd;
const shows = (at, kind, name, pattern) => until(() => figures(at, kind, name), pattern);
const channelShows = (at, pattern) => shows(at, 'Channel', 'c', pattern);
const absent = (x) => x === undefined;
const release = async (at) => eventctl(at.node, ...(await figures(at, 'Channel', 'c')).heldBy[0].release.split(' ').slice(1));

/** Subscribes a sink that answers as `at.status` says, and notes what it accepts. */
async function subscribe(at, status, spec, settings) {
  Object.assign(at, { status, accepted: new Set() });
  const sink = await at.sink(({ id }) => {
    const answer = at.status(id);
    if (answer === 200)
      at.accepted.add(id);
    return answer;
  });
  await at.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: sink.to, ...spec } }, settings);
}

/** Each has a claim, what happens on the first day, and what must hold on the ninth. */
const scenes = [
  ['a backlog stays, says who holds it, and is delivered', async (at) => {
    await subscribe(at, () => 503);
    await at.publish(events(5));
  }, async (at) => {
    await channelShows(at, { earliestOffset: 0, heldBy: [{ reason: 'Pending', kind: 'Subscription', name: 's', events: 5, pinsLog: true }] });
    assert.match(at.node.log, new RegExp(`the backlog of Subscription 's' holds 5 events .* of ${at.namespace}/c; .* seek `));
    await until(async () => String((await at.http('GET', '/metrics')).bytes),
      new RegExp(`eventd_channel_held_events{channel="${at.namespace}/c"} 5`));
    at.status = () => 200;
    has(await at.http('POST', 'subscriptions/s/failed/retry?state=retrying'), { status: 202 });
    await until(() => at.accepted.size, 5);
    await channelShows(at, { earliestOffset: 5, heldBy: absent });
  }],
  ['a short quota refuses the channel that is held, until its command releases it', async (at) => {
    await subscribe(at, () => 200, {}, { paused: 'true' });
    await at.publish(range(6).map((id) => event(id, { data: 'x'.repeat(100_000) })));
    await at.createChannel('other');
  }, async (at) => {
    await channelShows(at, { heldBy: [{ events: 6 }] });
    await at.create('ResourceQuota', 'q', { spec: { hard: { 'requests.storage': '1Mi' } } });
    const publish = () => at.http('POST', `/${at.namespace}/c?type=new`, {});
    has(await until(publish, { status: 507 }), { body: { detail: /backlog of Subscription 's'.*eventctl subscription seek/ } });
    await at.publish(events(1), 'other');
    await release(at);
    await until(publish, { status: 202 });
  }],
  ['a limit that is set waits for nobody', async (at) => {
    has(await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': '7d' } } }), { status: 200 });
    await subscribe(at, () => 503);
    await at.publish(events(3));
  }, async (at) => {
    await channelShows(at, { earliestOffset: 3, heldBy: absent });
    await shows(at, 'Subscription', 's', { skipped: 3 });
  }],
  ['failed events let the log go, and can be erased or sent again after a restart', async (at) => {
    await subscribe(at, (id) => id % 2 ? 422 : 200);
    await at.publish([...events(5), event(5, { subject: 'jo', data: marker('jo') })]);
    await shows(at, 'Subscription', 's', { failed: 3, pending: 0 });
  }, async (at) => {
    await channelShows(at, { earliestOffset: 6, heldBy: [{ reason: 'Failed', events: 3, pinsLog: false }] });
    for (const which of ['id=1', 'offset=1'])
      has(await at.http('GET', `channels/c/trace?${which}`), { status: 404, body: { detail: /'eventctl failed list' still has it/ } });
    has(await at.http('POST', 'channels/c/erase', { subject: 'jo', dryRun: true }), { body: { events: 1 } });
    assert.ok(await isInFiles(at.node.dir, 'jo'));
    has(await at.http('POST', 'channels/c/erase', { subject: 'jo' }), { body: { events: 1, complete: true } });
    await shows(at, 'Subscription', 's', { failed: 2, skipped: 0 });
    has(await at.http('POST', '/v1/reclaim'), { status: 200 });
    assert.ok(!await isInFiles(at.node.dir, 'jo'));
    // The restart finds them on their way again.
    has(await at.patch('Subscription', 's', { metadata: { annotations: { 'eventd.dev/ordering': 'ordered' } } }), { status: 200 });
    at.status = () => 503;
    has(await at.http('POST', 'subscriptions/s/failed/retry'), { body: { retried: 2, removed: 0 } });
    await shows(at, 'Subscription', 's', { retrying: 1 });
  }, async (at) => {
    at.status = () => 200;
    await shows(at, 'Subscription', 's', { failed: 0, pending: 0, skipped: 0 });
    assert.deepEqual([...at.accepted].sort(), ['0', '1', '2', '3', '4']);
    await channelShows(at, { heldBy: absent });
  }],
  ['an event that is still retried, while others are accepted, becomes a failed one', async (at) => {
    await subscribe(at, (id) => id === '0' ? 500 : 200);
    await at.publish(events(1));
    await shows(at, 'Subscription', 's', { retrying: 1 });
    await at.publish(events(1, 1));
    await shows(at, 'Subscription', 's', { delivered: 1, attemptsFailed: (n) => n > 2 });
  }, async (at) => {
    await shows(at, 'Subscription', 's', { failed: 1, retrying: 0, skipped: 0 });
    await channelShows(at, { earliestOffset: 2 });
  }],
  ['dead letters stay until a Subscription has them', async (at) => {
    await at.createChannel('dead');
    await subscribe(at, () => 422, { delivery: { deadLetterSink: { ref: channelRef('dead') } } });
    await at.publish(events(2));
    await at.holds('dead', { length: 2 });
  }, async (at) => {
    await channelShows(at, { earliestOffset: 2, heldBy: absent });
    await shows(at, 'Channel', 'dead', { earliestOffset: 0, heldBy: [{ reason: 'DeadLetters', events: 2 }] });
    const sink = await at.sink();
    await at.create('Subscription', 'd', { spec: { channel: channelRef('dead'), subscriber: sink.to } }, { start: 'earliest' });
    await shows(at, 'Channel', 'dead', { earliestOffset: 2, heldBy: absent });
    await shows(at, 'Subscription', 'd', { delivered: 2 });
  }],
  ['a protected event store keeps its history, and takes only a limit that removes none of it', async (at) => {
    const { headers } = await at.http('GET', 'channels/c/events');
    has(await at.http('POST', `/${at.namespace}/c`, event(0, { subject: 'a' }),
      { 'content-type': 'application/cloudevents+json', 'eventd-if-unchanged-from': `${headers['eventd-epoch']}:0` }), { status: 202 });
    has(await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/protect': 'true' } } }), { status: 200 });
  }, async (at) => {
    await channelShows(at, { earliestOffset: 0, heldBy: [{ reason: 'ConditionalPublish', release: /--retention-age forever$/ }] });
    for (const [age, status] of [['7d', 403], ['180h', 403], ['30d', 200]])
      has(await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': age } } }), { status });
    await channelShows(at, { heldBy: absent });
    assert.deepEqual(pluck(await at.get('channels/c/events'), 'id'), ['0']);
  }],
  ['the Subscription of a Rancher handler holds nothing', async (at) => {
    has(await at.http('POST', `/v2-beta/projects/${at.namespace}/publish`, { id: '1', name: 'a;handler=h' }), { status: 201 });
    const [{ metadata }] = (await at.get(at.pathOf('Subscription'))).items;
    at.name = metadata.name;
  }, (at) => shows(at, 'Channel', at.name, { earliestOffset: 1, heldBy: absent })],
];

test('the default retention', { skip, concurrency: true }, async (t) => {
  const folder = newFolder(t);
  const [dir, clock] = [join(folder, 'data'), join(folder, 'clock')];
  const setClock = (text) => {
    writeFileSync(`${clock}.new`, text);
    renameSync(`${clock}.new`, clock);
  };
  const all = scenes.map((_, i) => new BrokerScene(t, {}, `scene${i}`));
  let node;
  async function restart(signal, fakesSteadyClock = false) {
    node?.child.kill(signal);
    await node?.ended;
    node = await startServer(t, 'env', [`LD_PRELOAD=${library}`, `FAKETIME_TIMESTAMP_FILE=${clock}`, 'FAKETIME_NO_CACHE=1',
      `FAKETIME_DONT_FAKE_MONOTONIC=${Number(!fakesSteadyClock)}`, join(binDir, 'eventd'),
      '--listen', '127.0.0.1:0', '--data-dir', dir, '--shards', '1'], /^ready (.*)/);
    for (const at of all)
      at.node = Object.assign(node, { dir });
  }
  setClock('+0d');
  await restart();
  await Promise.all(all.map(async (at, i) => {
    await at.createChannel();
    await scenes[i][1](at);
  }));
  const ticker = new BrokerScene(t, node, 'clock');
  await ticker.createChannel();

  // An event expires when both clocks agree. A write stores their time, and a restart gives the node working timers.
  await restart('SIGTERM', true);
  ticker.node = node;
  await ticker.publish(events(1));
  setClock('+8d');
  await sleep(1000);
  await ticker.publish(events(1, 1));
  await sleep(1000);
  await restart('SIGKILL');

  await Promise.all(scenes.map(([claim, , later], i) => t.test(claim, () => later(all[i]))));
  await restart('SIGKILL');
  await Promise.all(scenes.map(([claim, , , last], i) => last && t.test(`${claim}: the restart`, () => last(all[i]))));
});
