// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The list of failed events, and what an operator does with it.

import test from 'node:test';

import { BrokerScene, withBrokers, withIds } from '../support/broker_scene.mjs';
import { ledWithout, startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { startSecured } from '../support/secured.mjs';

const it = withBrokers('failed events');
const list = 'subscriptions/s/failed';
const offsetsAre = (wanted) => (items) => String(pluck(items ?? [], 'offset')) === String(wanted);
const lists = (at, offsets, path = list) => until(
  async () => (await at.http('GET', path)).body, { items: offsetsAre(offsets) });
const figures = (at, eventd) => until(
  () => at.get(at.pathOf('Subscription', 's')), { status: { eventd } });
const tableOf = async (at, kind) => (await at.http('GET', at.pathOf(kind), undefined,
  { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' })).body.rows[0].cells.slice(-4, -2);

/** Makes a subscriber of `c` that answers with its `status`, at first 400. */
async function refuser(at, spec, name = 's', settings = {}) {
  const sink = await at.sink((x) => sink.answer?.(x) ?? sink.status);
  sink.status = 400;
  await at.create('Subscription', name,
    { spec: { channel: channelRef('c'), subscriber: sink.to, ...spec } },
    { start: 'earliest', ...settings });
  return sink;
}

it('a subscriber that refuses all shows, and alone gets its events again', async (at) => {
  await at.createChannel();
  const sink = await refuser(at);
  const other = await refuser(at, {}, 'well');
  other.status = 204;
  await at.publish(events(3));
  has((await lists(at, [0, 1, 2])).items[1], {
    id: '1', source: '/test', type: 'a', attempts: 1, status: 400, error: /^status 400 from http/,
    outcome: 'given-up', at: (x) => Math.abs(Date.parse(x) - Date.now()) < 600_000,
  });
  await until(() => tableOf(at, 'Subscription'), ['3', 'Failing: 400']);
  sink.status = 204;
  has(await at.http('POST', `${list}/retry?offset=1`), { status: 202, body: { retried: 1 } });
  await lists(at, [0, 2]);
  has(await at.http('POST', `${list}/retry`), { status: 202, body: { retried: 2, removed: 0 } });
  await lists(at, []);
  await figures(at, { failed: 0, lag: 0, delivered: 3, delivery: 'OK' });
  has([sink.all().length, other.all().length], [6, 3]);
});

it('an event that fails again stays listed, with the new reason', async (at) => {
  await at.createChannel();
  const sink = await refuser(at, {}, 's', { ordering: 'ordered' });
  await at.publish(events(2));
  await lists(at, [0, 1]);
  sink.status = 422;
  await at.http('POST', `${list}/retry?offset=0`);
  await until(() => at.get(list),
    { total: 2, items: [{ status: 422, retrying: undefined }, { status: 400 }] });
  has(await at.http('DELETE', `${list}?offset=1`), { status: 200, body: { dropped: 1 } });
  has(await at.http('DELETE', list), { status: 200, body: { dropped: 1 } });
  await lists(at, []);
});

it('dropping an event ends its new attempts', async (at) => {
  await at.createChannel();
  const sink = await refuser(at);
  await at.publish(events(1));
  await lists(at, [0]);
  sink.status = 503;
  await at.http('POST', `${list}/retry`);
  await figures(at, { waiting: 1, delivery: 'Failing: 503' });
  has(await at.get(list), { items: [{ retrying: true }] });
  await at.http('DELETE', list);
  await figures(at, { waiting: 0, inFlight: 0, lag: 0, failed: 0 });
});

/** Lets `n` events fail, and returns a subscriber that the test answers. */
async function failedAtMember(at, n, ordering) {
  await at.createChannel();
  const member = await at.endpoint('m');
  await at.create('Subscription', 's',
    { spec: { channel: channelRef('c'), subscriber: { uri: member.url } } }, { ordering });
  for (const id of range(n)) {
    await at.publish([event(id, { partitionkey: 'k' })]);
    (await member.next({})).reply(400);
  }
  await lists(at, range(n));
  return member;
}

it('an event that is sent again waits for the attempt of its key', async (at) => {
  const member = await failedAtMember(at, 1, 'by-key');
  await at.publish([event('new', { partitionkey: 'k' })]);
  const open = await member.next({ headers: { 'ce-id': 'new' } });
  await at.http('POST', `${list}/retry`);
  has(await at.get('channels/c/trace?id=0'), { subscriptions: [{ detail: /waiting to be redelivered/ }] });
  open.reply(204);
  (await member.next({ headers: { 'ce-id': '0' } })).reply(204);
  await lists(at, []);
});

for (const [way, method, path] of [['drop', 'DELETE', list], ['seek', 'POST', 'subscriptions/s/seek?to=1']]) {
  it(`a ${way} ends the attempts of an event that is on the wire`, async (at) => {
    const member = await failedAtMember(at, 1, 'ordered');
    await at.http('POST', `${list}/retry`);
    const open = await member.next({});
    has(await at.http(method, path), { status: 200 });
    open.reply(503);
    await at.publish(events(1, 1));
    has(await member.next({}), { headers: { 'ce-id': '1' } });
  });
}

it('a dead letter is listed, and names its Subscription and offset', async (at) => {
  await at.createChannel();
  await at.createChannel('dead');
  const hook = await at.sink();
  const delivery = (deadLetterSink) => ({ delivery: { retry: 1, backoffDelay: 'PT0S', deadLetterSink } });
  for (const [name, to] of [['s', { ref: channelRef('dead') }], ['t', hook.to]])
    (await refuser(at, delivery(to), name)).answer = ({ id }) => id === '1' ? 500 : 204;
  await at.publish(events(2));
  has(await lists(at, [1]), { items: [{ attempts: 2, status: 500, outcome: 'dead-lettered' }] });
  const from = (name) => ({ eventddeadsubscription: `${at.namespace}/${name}`, eventddeadoffset: '1' });
  await at.holds('dead', [from('s')]);
  await hook.next({ ...from('t'), 'eventd-cause': undefined });
});

it('the start and end of the answer are kept as text', async (at) => {
  const member = await failedAtMember(at, 0, 'ordered');
  await at.publish(events(2));
  (await member.next({})).reply(400, `<b>${'é'.repeat(999)}`);
  (await member.next({})).reply(400, Buffer.from([0xff, 0x41, 0x42, 0x43, 0x44]));
  has(pluck((await lists(at, [0, 1])).items, 'answer'), [/^<b>é{126} \[\.\.\.\] é{124}$/, '?ABCD']);
});

it('an event that retention has removed cannot be sent again', async (at) => {
  await at.createChannel('c', { 'retention-events': 1 });
  await refuser(at);
  await at.publish(events(1));
  await lists(at, [0]);
  await at.publish(events(1, 1));
  await until(() => at.get(at.pathOf('Channel', 'c')), { status: { eventd: { earliestOffset: 1 } } });
  await lists(at, [1]);
  has(await at.http('POST', `${list}/retry?offset=0`), { status: 410, body: { detail: /retention/ } });
  has(await at.http('POST', `${list}/retry`), { body: { retried: 1 } });
});

it('bad requests say what is wrong', async (at) => {
  await at.createChannel();
  await refuser(at);
  for (const [method, path, status, detail] of [
    ['GET', `${list}?offset=x`, 400, /offset must be a number/],
    ['GET', `${list}?limit=0`, 400, /from 1 to 10000/],
    ['GET', `${list}?partition=1`, 400, /only the partition 0/],
    ['DELETE', `${list}?ofset=1`, 400, /unknown parameter ofset/],
    ['DELETE', `${list}?offset=1`, 404, /offset 1 is not among/],
    ['POST', `${list}/retry?offset=1`, 404, /offset 1 is not among/],
    ['GET', 'subscriptions/none/failed', 404, /none/],
  ])
    has(await at.http(method, path), { status, body: { detail } });
});

it('a Trigger counts what its filter does, and lists what has failed', async (at) => {
  await at.broker();
  const sink = await at.trigger('t', { filters: [{ cesql: "type = 'a' AND size > 1" }] }, () => 400);
  await at.send(event(0, { size: 2 }), event(1, { size: 1 }), event(2, { size: 'x' }), event(3, { type: 'b' }));
  await at.shows('triggers/t', { eventd: {
    filterPassed: 1, filterRejected: 2, filterErrors: 1,
    filterLastError: /^offset 2: a value does not have the type/ } });
  await lists(at, [0], 'triggers/t/failed');
  await until(() => tableOf(at, 'Trigger'), ['1', 'Failing: 400']);
  await at.http('POST', 'triggers/t/failed/retry');
  await until(() => sink.all(), withIds(0, 0));
});

/** Fails 200 events, asks to send them again, and lets `strike` come before that happens. */
async function outlives(at, strike) {
  await at.createChannel();
  const sink = await refuser(at);
  await at.publish(events(200));
  await lists(at, range(200));
  await at.http('POST', 'subscriptions/s/pause');
  await at.http('DELETE', `${list}?offset=0`);
  has(await at.http('POST', `${list}/retry`), { body: { retried: 199 } });
  await figures(at, { failed: 199, failuresInRow: 200 });
  await strike();
  has((await lists(at, range(199, 1))).items[0], { id: '1', status: 400, retrying: true });
  has(await at.get('channels/c/trace?id=0'), { subscriptions: [{ state: 'failed' }] });
  sink.status = 204;
  await at.http('POST', 'subscriptions/s/resume');
  await lists(at, []);
  has(sorted(new Set(sink.all().slice(200).map((x) => Number(x.id)))), range(199, 1));
}

test('the list survives a crash', async (t) => {
  const node = await launch(t);
  await outlives(new BrokerScene(t, node), async () => {
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
  });
});

test('the list survives the loss of the leader', async (t) => {
  const cluster = await startCluster(t, ['--shards', '1']);
  await outlives(new BrokerScene(t, cluster.follower), async () => {
    await cluster.killLeader();
    await ledWithout(cluster.follower, cluster.leader);
  });
});

test('the list and the trace show only what the caller may read', async (t) => {
  const admin = await startSecured(t);
  for (const name of ['c', 'next'])
    await admin.createChannel(name);
  await admin.create('Subscription', 's',
    { spec: { channel: channelRef('c'), subscriber: { ref: channelRef('next') } } });
  await admin.publish(events(1));
  await admin.holds('next', withIds(0));
  const reader = await admin.account('reader', ['get channels/events c']);
  await admin.create('Subscription', 't', { spec: { channel: channelRef('next'),
    subscriber: { uri: 'http://c-kn-channel.npm.svc.cluster.local/secret' }, delivery: { retry: 0 } } },
  { start: 'earliest' });
  const stranger = await admin.account('stranger', ['get channels/events next', 'get subscriptions s']);
  has(await reader.http('GET', list), { status: 200 });
  has(await reader.http('DELETE', list), { status: 403, body: { detail: /subscriptions\/seek/ } });
  await until(() => admin.get('subscriptions/t/failed'), { items: [{ error: /local\/secret/ }] });
  has(await stranger.get('subscriptions/t/failed'), { items: [{ error: /local$/ }] });
  for (const path of [list, 'subscriptions/none/failed', 'channels/c/trace?id=0'])
    has(await stranger.http('GET', path), { status: 403 });
  await until(() => reader.get('channels/c/trace?id=0'), { subscriptions: [{ state: 'delivered',
    subscriber: /local$/, next: [{ event: undefined, target: 'npm/next', unknown: /may not read/ }] }] });
});

test('failed events beyond the 10 000 with details are counted, listed and resent, also after a crash', async (t) => {
  const at = new BrokerScene(t, await launch(t));
  await at.createChannel();
  await at.createChannel('to');
  // A channel refuses this path at once, which is quicker than a server.
  const uri = `http://to-kn-channel.${at.namespace}.svc.cluster.local/`;
  await refuser(at, { subscriber: { uri: `${uri}x` }, delivery: { retry: 0 } });
  for (const from of range(10))
    await at.publish(events(1000, 1000 * from));
  await figures(at, { failed: 10_000, lag: 0 });
  await at.publish(events(300, 10_000));
  await figures(at, { failed: 10_300, failedLacking: 0 });
  has(await at.http('DELETE', `${list}?state=failed&offset=10200`), { body: { dropped: 1 } });
  at.node.child.kill('SIGKILL');
  await at.node.ended;
  await at.node.start();
  has(await at.get(`${list}?from=9500&limit=600`), { items: offsetsAre(range(600, 9500)), next: { from: 10_100 } });
  has(await at.get(`${list}?from=10199&limit=2`),
    { total: 10_299, items: [{ offset: 10_199, id: '10199', state: 'failed' }, { offset: 10_201 }] });
  has(await at.get('channels/c/trace?id=10004'), { subscriptions: [{ state: 'failed' }] });
  has(await at.patch('Subscription', 's', { spec: { subscriber: { uri } } }), { status: 200 });
  has(await at.http('POST', `${list}/retry`), { body: { retried: 10_299 } });
  // With a sanitizer, all of them take longer than one wait.
  for (const left of [8000, 6000, 4000, 2000])
    await figures(at, { failed: (count) => count <= left });
  await figures(at, { failed: 0, pending: 0 });
  await until(() => at.get(at.pathOf('Channel', 'to')), { status: { eventd: { storedEvents: 10_299 } } });
});
