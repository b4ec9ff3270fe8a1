// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What eventd fills in as Knative does, and its warnings about what has no effect.

import assert from 'node:assert/strict';
import test from 'node:test';

import { launch } from '../support/fixture.mjs';
import { create, get, ready, startSteps, to } from '../support/flow_tools.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, events, manifest, onOneNode } from '../support/scene.mjs';

const it = onOneNode('defaults and warnings');

const classKey = 'eventing.knative.dev/broker.class';
const template = (kind, spec) => ({ apiVersion: 'messaging.knative.dev/v1', kind, ...spec && { spec } });
const subscriber = to('Channel', 'out');
const warningOf = (answer) => has(answer, { status: (x) => x < 300 }).headers.warning;
const read = (s, kind, name) => s.get(s.pathOf(kind, name));

/** Writes the manifest in each way that replaces fields, and checks that nothing changes. */
async function appliesAgain(s, kind, name, fields) {
  const before = await read(s, kind, name);
  const body = manifest(kind, name, fields);
  const apply = { 'content-type': 'application/apply-patch+yaml' };
  for (const [method, query, headers] of [
    ['PUT', ''], ['PATCH', '', apply], ['PATCH', '?fieldManager=m&dryRun=All', apply],
    ['PATCH', '?fieldManager=m', apply],
  ]) {
    const answer = await s.http(method, s.pathOf(kind, name) + query, body, headers);
    const { spec, metadata } = has(answer, { status: 200 }).body;
    assert.deepEqual([spec, metadata.annotations, metadata.labels, metadata.generation],
      [before.spec, before.metadata.annotations, before.metadata.labels, 1]);
  }
}

it('new objects get the defaults of Knative, and still take their manifests', async (s) => {
  for (const [kind, fields, filled] of [
    ['Channel', {}, { spec: { channelTemplate: template('InMemoryChannel') } }],
    ['InMemoryChannel', {}, { metadata: { annotations: { 'messaging.knative.dev/subscribable': 'v1' } } }],
    ['Broker', {}, { metadata: { annotations: { [classKey]: 'MTChannelBasedBroker' } } }],
    ['Trigger', { spec: { subscriber } },
      { metadata: { labels: { 'eventing.knative.dev/broker': 'default' } }, spec: { filter: {} } }],
    ['Sequence', { spec: { steps: [subscriber] } }, { spec: { channelTemplate: { kind: 'InMemoryChannel' } } }],
    ['PingSource', { spec: { schedule: '', sink: subscriber } }, { spec: { schedule: '* * * * *' } }],
    ['ApiServerSource', { spec: { resources: [{ apiVersion: 'v1', kind: 'Event' }], sink: subscriber } },
      { spec: { mode: 'Reference' } }],
  ]) {
    const answer = await s.post(kind, 'x', fields);
    has(answer.body, filled);
    assert.equal(warningOf(answer), undefined);
    await appliesAgain(s, kind, 'x', fields);
  }
  has(await get(s, 'Channel', 'x-kn-sequence-0'), { spec: { channelTemplate: { kind: 'InMemoryChannel' } } });
});

it('a default has no manager, so another value is no conflict', async (s) => {
  const fields = { spec: { resources: [{ apiVersion: 'v1', kind: 'Event' }], sink: subscriber } };
  has(await s.http('POST', `${s.pathOf('ApiServerSource')}?fieldManager=a`,
    manifest('ApiServerSource', 'x', fields)), { status: 201 });
  fields.spec.mode = 'Resource';
  has(await s.http('PATCH', `${s.pathOf('ApiServerSource', 'x')}?fieldManager=b`,
    manifest('ApiServerSource', 'x', fields), { 'content-type': 'application/apply-patch+yaml' }),
  { status: 200, body: { spec: { mode: 'Resource' } } });
});

it('a Channel stands for the InMemoryChannel of its template, and lists its Subscriptions', async (s) => {
  const { steps, step } = await startSteps(s.t);
  const { metadata: { uid } } = await create(s, 'Subscription', 's',
    { channel: to('InMemoryChannel', 'c').ref, subscriber: step('a'), reply: {} });
  await create(s, 'Subscription', 'other', { channel: to('KafkaChannel', 'elsewhere').ref, subscriber: to('Channel', 'c') });
  await s.createChannel();
  await ready(s, 'Subscription', 's');
  await s.publish(events(1));
  await steps.next({ letter: 'a' });
  assert.deepEqual((await get(s, 'Channel', 'c')).status.subscribers, [{ uid, observedGeneration: 1, ready: 'True' }]);
  await s.remove('Channel', 'c');
  await ready(s, 'Subscription', 's', { status: 'False' });
});

it('kubectl diff sees no figures', async (s) => {
  await s.createChannel();
  await until(() => read(s, 'Channel', 'c'), { status: { eventd: { endOffset: 0 } } });
  const seen = await s.http('GET', s.pathOf('Channel', 'c'), undefined, { 'kubectl-command': 'kubectl diff' });
  const dry = await s.http('PUT', `${s.pathOf('Channel', 'c')}?dryRun=All`, manifest('Channel', 'c'));
  assert.deepEqual(dry.body, seen.body);
});

it('a server-side apply of the last manifest is no difference, and owns no default', async (s) => {
  const key = 'kubectl.kubernetes.io/last-applied-configuration';
  const apiVersion = 'eventing.knative.dev/v1beta1';
  const path = `/apis/${apiVersion}/namespaces/${s.namespace}/triggers`;
  const body = (annotations) => (
    { apiVersion, kind: 'Trigger', metadata: { name: 't', namespace: s.namespace, ...annotations && { annotations } }, spec: { subscriber } });
  const annotations = { [key]: JSON.stringify(body({})) };
  has(await s.http('POST', path, body(annotations)), { status: 201 });
  const { metadata, spec } = has(await s.http('PATCH', `${path}/t?fieldManager=kubectl`, body(),
    { 'content-type': 'application/apply-patch+yaml' }), { status: 200 }).body;
  has([metadata.annotations, spec.broker], [annotations, 'default']);
  assert.doesNotMatch(JSON.stringify(metadata.managedFields.find((x) => x.manager === 'kubectl')), /f:broker/);
});

it('the delivery options of a template are those of the Channel', async (s) => {
  const make = (name, delivery) => s.post('Channel', name,
    { spec: { channelTemplate: template('InMemoryChannel', { delivery }) } });
  has((await make('a', { retry: 2 })).body.spec.delivery, { retry: 2 });
  assert.match(warningOf(await make('b', { retry: -1 })), /channelTemplate.spec.delivery has no effect/);
});

it('AND and OR without brackets get a warning that shows their meaning', async (s) => {
  let n = 0;
  const warning = async (filters, settings) => warningOf(
    await s.post('Trigger', `t${n++}`, { spec: { subscriber, filters } }, settings));
  assert.match(await warning([{ not: { any: [{ cesql: 'a OR b AND c' }] } }]),
    /spec.filters\[0\].not.any\[0\].cesql mixes .*: \(a OR b\) AND c"/);
  assert.match(await warning([], { filter: 'a AND b OR c' }), /eventd.dev\/filter\] mixes .*: \(a AND b\) OR c"/);
  for (const cesql of ['a OR (b AND c)', 'a OR b OR c', "type = 'a OR b AND c'"])
    assert.equal(await warning([{ cesql, exact: {} }]), undefined);
});

it('what is stored without effect gets a warning each time, and their number is bounded', async (s) => {
  for (const [kind, fields, why] of [
    ['ServiceAccount', { automountServiceAccountToken: false }, /"automountServiceAccountToken has no effect"/],
    ['Broker', { metadata: { annotations: { [classKey]: 'RabbitMQBroker' } } }, /class RabbitMQBroker has no effect/],
    ['Channel', { spec: { channelTemplate: template('KafkaChannel') } }, /could not use .*Kafka/],
    ['InMemoryChannel', { metadata: { annotations: { 'eventing.knative.dev/scope': 'namespace' } } }, /scope\] has no effect/],
    ['Trigger', { spec: { subscriber, filter: { attributes: { a: 'b' } }, filters: [{ cesql: 'a' }] } },
      /spec.filter has no effect/],
    ['Service', { metadata: { annotations: { 'networking.knative.dev/ingress.class': 'kourier' } } }, /ingress.class\] has no effect/],
    ['Sequence', { spec: { steps: [subscriber], channelTemplate: template('NatssChannel') } }, /NatssChannel has no effect/],
  ]) {
    assert.match(warningOf(await s.post(kind, kind.toLowerCase(), fields)), why);
    assert.match(warningOf(await s.patch(kind, kind.toLowerCase(), { metadata: { labels: { a: 'b' } } })), why);
  }
  const many = Object.fromEntries(events(100).map(({ id }) => [id + 'ä'.repeat(500), 1]));
  const text = warningOf(await s.post('Channel', 'many', { spec: { channelTemplate: template('InMemoryChannel', many) } }));
  has([text.length < 6000, text], [true, /"88 more warnings"$/]);
});

/** A node of its own, because its ConfigMaps hold for all namespaces. */
async function operated(t) {
  const node = await launch(t);
  const [home, s, other] = ['knative-eventing', 'shop', 'other'].map((x) => new Scene(t, node, x));
  const set = async (name, key, text) => {
    await home.http('DELETE', home.pathOf('ConfigMap', name));
    return warningOf(await home.post('ConfigMap', name, { data: { [key]: text } }));
  };
  const forBrokers = (text) => set('config-br-defaults', 'default-br-config', text);
  const forChannels = (text) => set('default-ch-webhook', 'default-ch-config', text);
  return { s, other, set, forBrokers, forChannels };
}

test('the defaults of the operator for Brokers', async (t) => {
  const { s, other, forBrokers } = await operated(t);

  await t.test('new Brokers get them and keep them, and stored ones do not', async () => {
    await s.create('Broker', 'stored');
    await s.createChannel('dead');
    assert.equal(await forBrokers(`
      clusterDefault:
        brokerClass: Kafka
        delivery: {retry: 7}
        brokerClasses: {Other: {delivery: {retry: 8}}}
      namespaceDefaults:
        shop:
          brokerClass: MTChannelBasedBroker
          delivery: {retry: 0, deadLetterSink: ${JSON.stringify(to('Channel', 'dead'))}}`), undefined);
    has(await other.create('Broker', 'b'),
      { metadata: { annotations: { [classKey]: 'Kafka' } }, spec: { delivery: { retry: 7 } } });
    has(await s.create('Broker', 'named', { metadata: { annotations: { [classKey]: 'Other' } } }),
      { spec: { delivery: { retry: 8 } } });
    await s.create('Broker', 'b');
    const { steps, step } = await startSteps(t);
    steps.statusOf = () => 500;
    await s.create('Trigger', 't', { spec: { broker: 'b', subscriber: step('a') } });
    await s.publish(events(1), 'brokers/b');
    await until(() => read(s, 'Channel', 'dead'), { status: { eventd: { endOffset: 1 } } });
    await appliesAgain(s, 'Broker', 'stored');
    await forBrokers('clusterDefault: {delivery: {retry: 9}}');
    await appliesAgain(s, 'Broker', 'b');
    await appliesAgain(other, 'Broker', 'b');
  });

  await t.test('options of the user replace a default for good', async () => {
    const replace = (fields) => s.http('PUT', s.pathOf('Broker', 'b'), manifest('Broker', 'b', fields));
    assert.deepEqual((await replace({ spec: { delivery: { retry: 1 } } })).body.spec, { delivery: { retry: 1 } });
    assert.deepEqual((await replace()).body.spec, {});
  });
});

test('the defaults of the operator for Channels, and wrong ones', async (t) => {
  const { s, other, set, forBrokers, forChannels } = await operated(t);

  await t.test('new Channels and flows get the template, and keep it', async () => {
    await s.createChannel('stored');
    await forChannels(JSON.stringify({
      clusterDefault: template('InMemoryChannel', { delivery: { retry: 3 } }),
      namespaceDefaults: { other: template('KafkaChannel', { numPartitions: 2 }) },
    }));
    has(await s.create('Channel', 'c'), { spec: { delivery: { retry: 3 } } });
    has(await other.create('Channel', 'c'), { spec: { channelTemplate: { kind: 'KafkaChannel' } } });
    await s.create('Sequence', 'f', { spec: { steps: [subscriber] } });
    has(await read(s, 'Subscription', 'f-kn-sequence-0'), { spec: { delivery: { retry: 3 } } });
    await appliesAgain(s, 'Channel', 'stored');
    assert.match(await forChannels(JSON.stringify({ clusterDefault:
      template('NatsJetStreamChannel', { stream: { config: { storage: 'Memory' } } }) })), /stay on disk/);
    has(await s.create('Channel', 'n'),
      { spec: { channelTemplate: { spec: { stream: { config: { storage: 'File' } } } } } });
    await appliesAgain(s, 'Channel', 'c');
    await appliesAgain(other, 'Channel', 'c');
  });

  await t.test('wrong ones get warnings, and refuse nothing', async () => {
    let n = 0;
    for (const [text, why] of [
      ['clusterDefault: [', /line \d/], ['cluster: {}', /cluster: is not a field/],
      ['namespaceDefaults: {shop: 1}', /shop: must be an object/], ['#'.repeat(40000), /32 KiB/],
      ['clusterDefault: {delivery: {retry: -1}}', /spec.delivery.retry/],
    ]) {
      assert.match(await forBrokers(text), why);
      assert.match(warningOf(await s.post('Broker', `b${n++}`)), why);
    }
    assert.match(warningOf(await s.post('ConfigMap', 'config-br-defaults')), /outside the namespace/);
    assert.match(await set('config-features', 'a', 'b'), /does not read config-features/);
  });
});
