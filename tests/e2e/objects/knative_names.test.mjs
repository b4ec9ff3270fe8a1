// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// The ways in which Knative's manifests and tools name things: references to other namespaces, the
// host of the broker ingress, the Broker and Trigger of 2019, and CustomResourceDefinitions.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { launch, patientServer } from '../support/fixture.mjs';
import { Inbox, has, until } from '../support/inbox.mjs';
import { channelRef, event, onOneNode } from '../support/scene.mjs';
import { launchSecured, newFolder, onSecuredNode, replaceFile } from '../support/secured.mjs';

const ingress = 'broker-ingress.knative-eventing.svc.cluster.local';
const schedule = '* * * * * *';
const some = (events) => events.length > 0;
const refused = { status: 422 };
const withIds = (...ids) => ids.map((id) => ({ id: String(id) }));
const brokerHas = (at, name, pattern) => until(() => at.get(`brokers/${name}/events`), pattern);

let programs;
const it = onSecuredNode('names on a node that checks callers', [], (t) => {
  programs = newFolder(t);
  return launchSecured(t, ['--program-dir', programs]);
});

/** Makes a second namespace. Both get a channel `c`, so a reference that loses its namespace shows. */
async function farFrom(at) {
  const far = at.in(`${at.namespace}-far`);
  await Promise.all([at.createChannel(), at.createChannel('dead'), far.createChannel()]);
  far.to = { ref: { ...channelRef('c'), namespace: far.namespace } };
  far.allow = (right) => far.grant('near',
    { kind: 'ServiceAccount', namespace: at.namespace, name: 'default' }, [right]);
  return far;
}
const giveUp = { retry: 0, deadLetterSink: { ref: channelRef('dead') } };

it('a subscriber in another namespace needs the right that its uri needs', async (at) => {
  const far = await farFrom(at);
  await at.share({}, { subscriber: far.to, delivery: giveUp });
  await at.publish([event(1)]);
  await at.holds('dead', withIds(1));
  await far.allow('create channels/events c');
  await at.publish([event(2)]);
  await far.holds('c', withIds(2));
});

it('a Group in another namespace needs the right to call it', async (at) => {
  const far = await farFrom(at);
  const member = await far.join('m');
  const ref = { apiVersion: 'eventd.dev/v1', kind: 'Group', name: 'g', namespace: far.namespace };
  await at.share({}, { subscriber: { ref }, delivery: giveUp });
  await at.publish([event(1)]);
  await at.holds('dead', withIds(1));
  await at.audited({ namespace: far.namespace, reason: /another namespace/ });
  await far.allow('create groups/calls g');
  await at.publish([event(2)]);
  has(await member.next({ op: 'event' }), { event: { id: '2' } });
});

it('a reference waits for its object, also in a dead letter sink and a flow', async (at) => {
  const far = await farFrom(at);
  await far.allow('create channels/events');
  const late = (name) => ({ ref: { ...far.to.ref, name } });
  const nowhere = { uri: `http://nothing-kn-channel.${at.namespace}.svc.cluster.local` };
  await at.share({}, { subscriber: nowhere, delivery: { retry: 0, deadLetterSink: late('letters') } });
  await at.create('Sequence', 's', { spec: { steps: [late('step')] } });
  await at.becomes('Subscription', 'jobs', { type: 'Ready', status: (x) => x !== 'True' });
  await Promise.all([far.createChannel('letters'), far.createChannel('step')]);
  await at.becomes('Sequence', 's', { type: 'Ready', status: 'True' });
  await at.publish([event(1)]);
  await at.publish([event(2)], 'sequences/s');
  await far.holds('letters', withIds(1));
  await far.holds('step', withIds(2));
});

it('a source does not append to another namespace without the right', async (at) => {
  const far = await farFrom(at);
  await at.create('PingSource', 's', { spec: { schedule, sink: far.to } });
  await at.becomes('PingSource', 's', { status: 'False', message: /cannot create/ });
  await far.holds('c', []);
  await far.allow('create channels/events c');
  await far.holds('c', some);
  await at.holds('c', []);
});

it('a program needs the right too, and its K_SINK gives no other', async (at) => {
  const far = await farFrom(at);
  const tell = replaceFile(join(programs, 'tell'), '#!/bin/sh\necho "$K_SINK" >"$0.url"; exec sleep 600', 0o700);
  await at.create('ContainerSource', 's',
    { spec: { sink: far.to, template: { spec: { containers: [{ command: [tell] }] } } } });
  const url = new URL(await until(() => readFile(`${tell}.url`, 'utf8').catch(() => ''), /\n/));
  const post = (path) => at.as().http('POST', url.origin + path + url.search, event(1),
    { 'content-type': 'application/cloudevents+json' });
  has(await post(url.pathname), { status: (x) => x >= 400, body: { detail: /cannot create/ } });
  await far.allow('create channels/events');
  has(await post(url.pathname), { status: 202 });
  has(await post(`/${far.namespace}/other`), { status: (x) => x === 401 || x === 403 });
  await far.holds('c', withIds(1));
});

it('a reference tells nothing private about another namespace', async (at) => {
  const far = await farFrom(at);
  const service = (name, url) => far.create('Service', name, { metadata: { annotations: { 'eventd.dev/url': url } } });
  const host = `https://c-kn-channel.${far.namespace}.svc.cluster.local`;
  await Promise.all([far.create('Secret', 'here'), service('plain', `${host}/`), service('hook', `${host}/hidden`)]);
  async function status(kind, name) {
    const ref = { apiVersion: 'v1', kind, name, namespace: far.namespace };
    const made = await at.create('Subscription', name, { spec: { channel: channelRef('c'), subscriber: { ref } } });
    return JSON.stringify(made.status).replace(/"[\d-]+T[^"]+"/g, '').replaceAll(name, '');
  }
  has(await status('Secret', 'here'), await status('Secret', 'gone'));
  has(await status('Service', 'plain'), (x) => x.includes(host));
  has(await status('Service', 'hook'), (x) => /use a uri/.test(x) && !/hidden/.test(x));
});

it('what is read stays in its namespace', async (at) => {
  const ref = { ...channelRef('c'), namespace: 'other' };
  const subscriber = { ref };
  has(await at.post('Subscription', 'a', { spec: { channel: ref, subscriber } }), refused);
  const brokerRef = { apiVersion: 'eventing.knative.dev/v1', kind: 'Broker', name: 'b', namespace: 'other' };
  has(await at.post('Trigger', 'a', { spec: { brokerRef, subscriber } }), refused);
  has(await at.post('Trigger', 'a', { spec: { subscriber: { ref: { ...ref, namespace: 'a/b' } } } }), refused);
});

it('the ingress means the Broker, with its rights, and else the Channel', async (at) => {
  await at.createChannel();
  const user = await at.account('u', ['create channels/events']);
  const post = async (who, id, name = 'c') => (await who.open(`/${at.namespace}/${name}`, {
    method: 'POST', body: event(id), servername: 'localhost',
    headers: { host: ingress, 'content-type': 'application/cloudevents+json' },
  })).resume().statusCode;
  has(await post(user, 1), 202);
  await at.create('Broker', 'c');
  has([await post(user, 2), await post(at, 3), await post(at, 4, 'none')], [403, 202, 404]);
  await at.holds('c', withIds(1));
  await brokerHas(at, 'c', withIds(3));
});

it('CustomResourceDefinitions have the labels that kn looks for', async (at) => {
  const path = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const user = await at.account('u');
  const labelled = async (label) => (await user.get(`${path}?labelSelector=${label}=true`)).items;
  const sources = await labelled('duck.knative.dev/source');
  has(sources.some((x) => x.metadata.name === 'pingsources.sources.knative.dev'), true);
  for (const { spec } of sources) // As `kn source list` does.
    await at.get(`/apis/${spec.group}/${spec.versions[0].name}/namespaces/${at.namespace}/${spec.names.plural}`);
  has((await labelled('messaging.knative.dev/subscribable')).map((x) => x.spec.names.kind),
    ['Channel', 'InMemoryChannel', 'KafkaChannel', 'NatsJetStreamChannel']);
  has(await user.get(`${path}/brokers.eventing.knative.dev`), { spec: { scope: 'Namespaced' } });
  has(await user.http('GET', `${path}/secrets.`), { status: 404 });
  has(await user.http('GET', `${path}?watch=true`), { status: 405 });
  has(await at.http('DELETE', `${path}/brokers.eventing.knative.dev`), { status: 405 });
});

// The proxy stands in for a real Knative, which has the host of the ingress.
const outside = new Inbox();
const open = onOneNode('names on an open node', [], async (t) => {
  const proxy = patientServer((request, response) => {
    outside.add({ url: request.url, id: request.headers['ce-id'] });
    request.resume().on('end', () => response.writeHead(202).end());
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  t.after(() => {
    proxy.close();
    proxy.closeAllConnections();
  });
  return launch(t, ['--proxy', `http://127.0.0.1:${proxy.address().port}`]);
});

open('a delivery to the ingress leaves eventd only if it has no such Broker', async (at) => {
  await at.createChannel();
  const uri = `http://${ingress}/${at.namespace}/b`;
  await at.share({}, { subscriber: { uri } });
  await at.publish([event(1)]);
  await outside.next({ url: uri, id: '1' });
  await at.create('Broker', 'b');
  await at.publish([event(2)]);
  await brokerHas(at, 'b', withIds(2));
  await at.create('PingSource', 's', { spec: { schedule, sink: { uri } } });
  await brokerHas(at, 'b', (all) => all.length > 1);
});

open('the Broker and Trigger of 2019 work', async (at) => {
  const apiVersion = 'eventing.knative.dev/v1alpha1';
  const post = (kind, name, spec) => at.http('POST',
    `/apis/${apiVersion}/namespaces/${at.namespace}/${kind.toLowerCase()}s?fieldValidation=Strict`,
    { apiVersion, kind, metadata: { name }, spec });
  has(await post('Broker', 'default', { channelTemplate: { provisioner: { name: 'kafka' } } }),
    { status: 201, headers: { warning: /channelTemplate has no effect/ } });
  const cases = [
    ['typed', { type: 'a', source: 'Any' }, [1, 3]],
    ['both', { type: 'a', source: '/b' }, [3]],
    ['all', { type: '' }, [1, 2, 3]],
  ];
  for (const [name, sourceAndType] of cases) {
    await at.createChannel(name);
    const subscriber = { dnsName: `${name}-kn-channel.${at.namespace}.svc.cluster.local` };
    has(await post('Trigger', name, { filter: { sourceAndType }, subscriber }), { status: 201 });
  }
  const subscriber = { ref: { apiVersion, kind: 'Broker', name: 'default' } };
  for (const filter of [{ sourceAndType: { typ: 'a' } }, { sourceAndType: {}, attributes: { type: 'a' } }])
    has(await post('Trigger', 'bad', { filter, subscriber }), refused);
  await at.createChannel();
  await at.share({ ordering: 'ordered' }, { subscriber });
  await at.publish([event(1), event(2, { type: 'b' }), event(3, { source: '/b' })]);
  for (const [name, , ids] of cases)
    await at.holds(name, (all) => String(all.map((x) => x.id).sort()) === String(ids));
});
