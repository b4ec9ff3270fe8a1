// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// ResourceQuotas. tests/kubectl/quota.txt has what kubectl shows of them.

import assert from 'node:assert/strict';
import test from 'node:test';

import { ledWithout, startCluster } from '../support/cluster.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, manifest, onOneNode } from '../support/scene.mjs';
import { bindingOf, startSecured } from '../support/secured.mjs';

const it = onOneNode('a ResourceQuota');

const storage = 'requests.storage';
const limit = (scene, hard, name = 'q') => scene.create('ResourceQuota', name, { spec: { hard } });
const change = async (scene, hard) =>
  has(await scene.patch('ResourceQuota', 'q', { spec: { hard } }), { status: 200 });
const shows = (scene, kind, name, status) => until(() => scene.get(scene.pathOf(kind, name)), { status });
const mentions = (words) => (x) => words.test(JSON.stringify(x));

let lastId = 0;
/** Publishes 10 kB. */
const send = (scene, channel = 'c') => scene.http('POST', `/${scene.namespace}/${channel}`,
  event(++lastId, { data: 'x'.repeat(10_000) }), { 'content-type': 'application/cloudevents+json' });

/** Publishes to the channels in turn until one refuses, and returns how many it has stored. */
async function fill(scene, ...channels) {
  for (let n = 0; n < 100; ++n) {
    const answer = await send(scene, channels[n % channels.length]);
    if (answer.status !== 202) {
      has(answer, { status: 507, body: { detail: /^exceeded quota: q, used: .*limited: requests.storage=/ } });
      return n;
    }
  }
  return assert.fail('nothing was refused');
}

it('refuses objects beyond a count, also if they come at once', async (s) => {
  await limit(s, { configmaps: 3 });
  const answers = await Promise.all(range(20).map((i) => s.post('ConfigMap', `m${i}`)));
  const made = answers.filter((x) => x.status === 201).map((x) => x.body.metadata.name);
  assert.equal(made.length, 3);
  has(await s.post('ConfigMap', 'more'), { status: 403, body: { detail:
    'configmaps "more" is forbidden: exceeded quota: q, requested: configmaps=1, '
    + 'used: configmaps=3, limited: configmaps=3' } });
  has(await s.http('POST', `${s.pathOf('ConfigMap')}?dryRun=All`, manifest('ConfigMap', 'dry')), { status: 403 });
  has(await s.patch('ConfigMap', made[0], { data: { a: 'b' } }), { status: 200 });
  await s.create('Secret', 'other-kind');
  await new Scene(s.t, s.node, 'elsewhere').create('ConfigMap', 'more');
  await shows(s, 'ResourceQuota', 'q', { hard: { configmaps: '3' }, used: { configmaps: '3' } });
  await s.remove('ConfigMap', made[0]);
  await shows(s, 'ResourceQuota', 'q', { used: { configmaps: '2' } });
  await s.create('ConfigMap', 'more');
});

it('counts all kinds together, and the strictest of several holds', async (s) => {
  await limit(s, { 'eventd.dev/objects': '1k' }, 'loose');
  await limit(s, { 'eventd.dev/objects': '2' });
  await s.create('Secret', 'a');
  await s.create('InMemoryChannel', 'b');
  has(await s.post('Broker', 'c'), { status: 403, body: { detail: /exceeded quota: q,/ } });
  has(await s.post('Event', 'e', { involvedObject: { namespace: s.namespace } }), { status: 403 });
  await s.remove('ResourceQuota', 'q');
  await s.create('Broker', 'c');
});

it('holds for the parts of a flow, which goes on when there is room', async (s) => {
  const key = 'count/channels.messaging.knative.dev';
  await limit(s, { [key]: 1 });
  await s.create('Sequence', 's', { spec: { steps: [{ uri: s.url('/a/b') }, { uri: s.url('/a/c') }] } });
  await shows(s, 'Sequence', 's', mentions(/exceeded quota/));
  await change(s, { [key]: 2 });
  await shows(s, 'Sequence', 's', { conditions: (all) => all.every((x) => x.status === 'True') });
});

it('warns of what has no effect, and refuses what is no quantity', async (s) => {
  has(await s.post('ResourceQuota', 'q', { spec: { hard: { cpu: 0.5, pods: '1', secrets: 1 }, scopes: ['BestEffort'] } }),
    { status: 201, headers: { warning: /scopes has no effect.*no effect: cpu, pods;/ } });
  has(await s.post('ResourceQuota', 'slips', { spec: { hard: { [storage]: '500m', 'count/channels': 1 } } }), {
    headers: { warning: /500m is only 1 byte.*count\/channels \(write count\/channels.messaging.knative.dev\)/ } });
  const onlyBytes = (x) => Object.keys(x ?? {}).join() === storage;
  await shows(s, 'ResourceQuota', 'slips', { hard: onlyBytes, used: onlyBytes });
  for (const wrong of ['1GB', '-1', '', true]) {
    has(await s.post('ResourceQuota', 'wrong', { spec: { hard: { [storage]: wrong } } }),
      { status: 422, body: { detail: /spec.hard\[requests.storage\]/ } });
  }
});

it('refuses events beyond its bytes, until a higher limit, a deletion or retention makes room', async (s) => {
  const other = new Scene(s.t, s.node, 'roomy');
  await Promise.all([s.createChannel(), s.createChannel('d'), other.createChannel(), s.create('Broker', 'b'),
    s.createChannel('memory', { durability: 'memory' }), limit(s, { [storage]: '45Ki' })]);
  assert.equal(await fill(s, 'c', 'd', 'brokers/b'), 5);
  has(await (await s.connect()).ask({ op: 'publish', channel: s.channel, event: event('ws') }),
    { op: 'error', detail: /exceeded quota/ });
  has(await send(other), { status: 202 });
  has(await send(s, 'memory'), { status: 202 });
  has(await s.http('GET', '/readyz'), { status: 200 });
  await shows(s, 'ResourceQuota', 'q', { used: { [storage]: /^5\d{4}$/ } });

  await change(s, { [storage]: '65k' });
  assert.equal(await fill(s, 'c'), 2);
  await s.remove('Channel', 'd');
  assert.equal(await fill(s, 'c'), 2);
  await s.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-events': '1' } } });
  await until(() => send(s), { status: 202 });
});

it('lets subscriptions and sources wait, without using up their retries', async (s) => {
  const from = new Scene(s.t, s.node, 'sender');
  await Promise.all([s.createChannel(), s.createChannel('ticks'), from.createChannel(), limit(s, { [storage]: 0 })]);
  await from.create('Subscription', 'on', { spec: {
    channel: channelRef('c'), subscriber: { uri: s.url(`/${s.channel}`) }, delivery: { retry: 0 } } });
  await from.publish([event(1), event(2)]);
  await s.create('PingSource', 'p', { spec: { schedule: '* * * * * *', sink: { ref: channelRef('ticks') } } });
  await shows(from, 'Subscription', 'on',
    { eventd: { lag: 2, givenUp: 0, delivery: 'Failing: 507', lastError: /exceeded quota/ } });
  await shows(s, 'PingSource', 'p', mentions(/exceeded quota/));
  await s.remove('ResourceQuota', 'q');
  await shows(from, 'Subscription', 'on', { eventd: { delivered: 2, givenUp: 0, delivery: 'OK' } });
  await s.holds('c', (all) => all.length === 2);
  await s.holds('ticks', (all) => all.length > 0);
});

it('does not excuse a member of a group that passes its refusal on', async (s) => {
  await Promise.all([s.createChannel(), s.createChannel('full')]);
  const member = await s.endpoint('m');
  await s.share({}, { delivery: { retry: 0 } });
  await s.publish([event(1)]);
  await limit(s, { [storage]: 0 });
  (await member.next()).reply(507, (await send(s, 'full')).body);
  await shows(s, 'Subscription', 'jobs', { eventd: { givenUp: 1 } });
});

test('the roles edit and admin can read a quota, but not get rid of it', async (t) => {
  const root = await startSecured(t);
  const { uid } = (await root.create('ConfigMap', 'owner')).metadata;
  await root.create('ResourceQuota', 'q', { spec: { hard: { secrets: 0 } },
    metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid }] } });
  const path = root.pathOf('ResourceQuota', 'q');
  let user;
  for (const role of ['edit', 'admin']) {
    user = await root.account(role);
    await root.create('RoleBinding', role, bindingOf('ClusterRole', role, user.subject));
    await until(() => user.http('GET', path), { status: 200 });
    for (const answer of await Promise.all([
      user.post('ResourceQuota', 'own'),
      user.patch('ResourceQuota', 'q', { spec: null }),
      user.patch('ResourceQuota', 'q/status', { status: null }),
      user.http('DELETE', path),
      user.http('DELETE', root.pathOf('ResourceQuota')),
      user.http('DELETE', root.pathOf('Namespace', root.namespace)),
      user.post('RoleBinding', 'up', bindingOf('ClusterRole', 'cluster-admin', user.subject)),
      user.post('Role', 'r', { rules: [{ verbs: ['delete'], apiGroups: [''], resources: ['resourcequotas'] }] }),
    ]))
      has(answer, { status: 403 });
  }
  await user.remove('ConfigMap', 'owner');
  has(await user.post('Secret', 's'), { status: 403, body: { detail: /exceeded quota/ } });
});

test('a subscription waits for a quota, whichever node its URL names', async (t) => {
  const { nodes } = await startCluster(t);
  const [s, from] = ['full', 'sender'].map((name) => new Scene(t, nodes[0], name));
  await Promise.all([s.createChannel('c', { 'dedup-window': 'PT0S' }), from.createChannel(), limit(s, { [storage]: 0 })]);
  await Promise.all(nodes.map(({ url }, i) => from.create('Subscription', `s${i}`, { spec: {
    channel: channelRef('c'), subscriber: { uri: `${url}/${s.channel}` }, delivery: { retry: 0 } } },
  { start: 'earliest' })));
  await from.publish([event(1)]);
  const allShow = (eventd) => Promise.all(range(3).map((i) => shows(from, 'Subscription', `s${i}`, { eventd })));
  await allShow({ lag: 1, givenUp: 0, lastError: /^exceeded quota/ });
  await s.remove('ResourceQuota', 'q');
  await s.holds('c', (all) => all.length >= 3);
});

test('a cluster adds up the channels of all nodes, also after a failover', async (t) => {
  const cluster = await startCluster(t);
  const s = new Scene(t, cluster.follower);
  const channels = range(6).map((i) => `c${i}`);
  await Promise.all(channels.map((name) => s.createChannel(name)));
  await limit(s, { [storage]: '200k' });
  // A node learns a moment later what the others have stored.
  has(await fill(s, ...channels), (n) => n >= 20 && n <= 26);
  await cluster.killLeader();
  await ledWithout(cluster.follower, cluster.leader);
  await until(() => s.http('GET', '/readyz'), { status: 200 });
  for (const name of channels)
    await until(() => send(s, name), { status: 507 });
  await change(s, { [storage]: '1Mi' });
  for (const name of channels)
    has(await send(s, name), { status: 202 });
});
