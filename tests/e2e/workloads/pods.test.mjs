// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Pods, their logs, and the status of workloads. tests/kubectl/pods.txt has what
// kubectl shows of them.

import assert from 'node:assert/strict';
import test from 'node:test';

import { ledWithout, startCluster } from '../support/cluster.mjs';
import { canRunContainers } from '../support/containers.mjs';
import { freePort, launch } from '../support/fixture.mjs';
import { fits, has, until } from '../support/inbox.mjs';
import { programs } from '../support/pod_programs.mjs';
import { Scene, channelRef, onOneNode } from '../support/scene.mjs';
import { bindingOf, startSecured } from '../support/secured.mjs';

const flags = ['--program-dir', programs];
const it = onOneNode('a workload', flags);

const apis = { Deployment: 'apps/v1', Service: 'serving.knative.dev/v1', JobSink: 'sinks.knative.dev/v1alpha1' };
const pathOf = (s, kind, name = 'w') => `/apis/${apis[kind]}/namespaces/${s.namespace}/${kind.toLowerCase()}s/${name}`;
const run = (program, ...args) => ({ command: [`${programs}/${program}`], args });
const merge = (s, path, body) => s.http('PATCH', path, body, { 'content-type': 'application/merge-patch+json' });

function specOf(kind, container, annotations) {
  const labels = { app: 'w' };
  const template = { metadata: { labels, annotations }, spec: { containers: [{ name: 'main', ...container }] } };
  return {
    Service: { template },
    Deployment: { template, selector: { matchLabels: labels } },
    JobSink: { job: { spec: { template } } },
  }[kind];
}

async function create(s, kind, container, { annotations, name = 'w', ...more } = {}) {
  const body = { apiVersion: apis[kind], kind, metadata: { name }, spec: specOf(kind, container, annotations), ...more };
  return has(await s.http('POST', pathOf(s, kind, ''), body), { status: 201 });
}

const some = (pattern) => (all) => all?.some((x) => fits(x, pattern));
const shows = (s, kind, condition, status) => until(() => s.get(pathOf(s, kind)),
  { status: { conditions: some(condition), ...status } });
const ready = { type: 'Ready', status: 'True' };
const pods = async (s) => (await s.get(s.pathOf('Pod'))).items;
const podWith = async (s, container) =>
  (await until(() => pods(s), [{ status: { containerStatuses: [container] } }]))[0].metadata.name;
const logOf = (s, pod, query = '') => s.http('GET', `${s.pathOf('Pod', pod)}/log?${query}`);
const recorded = (s, event) => until(() => s.get(s.pathOf('Event')), { items: some(event) });

it('has Pods that users cannot write, and that no quota counts', async (s) => {
  await s.create('ResourceQuota', 'q', { spec: { hard: { 'eventd.dev/objects': 2, pods: 0 } } });
  await create(s, 'Deployment', run('say', 'a'));
  const pod = await podWith(s, { ready: true });
  await s.create('ConfigMap', 'second');
  has(await s.post('Pod', 'mine'), { status: 405, headers: { allow: 'GET, DELETE' } });
  has(await s.patch('Pod', pod, { metadata: { labels: { a: 'b' } } }), { status: 405 });
  has(await s.patch('Pod', `${pod}/status`, { status: { phase: 'Failed' } }), { status: 405 });
  has(await s.get(s.pathOf('Event')), { items: [] });
  has(await s.http('DELETE', pathOf(s, 'Deployment')), { status: 200 });
  await until(() => pods(s), []);
});

it('keeps only the end of a long log', async (s) => {
  await create(s, 'Deployment', run('flood'));
  const pod = await podWith(s, { ready: true });
  const { body } = await until(() => logOf(s, pod), { body: /\n100000\n$/ });
  assert.ok(body.length > 10_000 && body.length < 256 << 10);
  has(await logOf(s, pod, 'tailLines=2&limitBytes=8'), { body: '99999\n10', headers: { 'content-type': 'text/plain' } });
  has(await logOf(s, pod, 'sinceTime=2999-01-01T00%3A00%3A00Z'), { status: 200, body: '' });
  has(await logOf(s, pod, 'container=other'), { status: 400 });
  has(await logOf(s, pod, 'tailLines=-1'), { status: 422 });
  has(await logOf(s, 'missing'), { status: 404 });
});

it('shows a crash loop, with the log of the last process', async (s) => {
  await create(s, 'Service', run('crash'));
  await shows(s, 'Service', { type: 'Ready', status: 'False', reason: 'CrashLoopBackOff' });
  const pod = await podWith(s, {
    restartCount: (n) => n > 0,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { exitCode: 3, reason: 'Error' } },
  });
  has(await logOf(s, pod, 'previous=true'), { status: 200, body: /^last words of \d+\n$/ });
  await recorded(s, { type: 'Warning', reason: 'BackOff', involvedObject: { kind: 'Pod', name: pod } });
});

it('shows a port that never opens', async (s) => {
  await create(s, 'Service', run('say', 'a'), { annotations: { 'serving.knative.dev/progress-deadline': '1s' } });
  await shows(s, 'Service', { type: 'Ready', status: 'False', reason: 'ProgressDeadlineExceeded' });
  await recorded(s, { reason: 'Unhealthy', message: /^Readiness probe failed/ });
});

it('keeps its last ready revision while the next one fails', async (s) => {
  const address = { url: `http://w.${s.namespace}.svc.cluster.local` };
  has(await create(s, 'Service', run('serve')), { body: { status: { address } } });
  await shows(s, 'Service', ready, { url: `http://w.${s.namespace}.example.com`, latestReadyRevisionName: 'w-00001' });
  has(await merge(s, pathOf(s, 'Service'), { spec: specOf('Service', run('crash')) }), { status: 200 });
  await shows(s, 'Service', { type: 'Ready', status: 'False' }, {
    address, latestCreatedRevisionName: 'w-00002', traffic: [{ revisionName: 'w-00001', percent: 100 }] });
});

it('is not started while it has an address of its own', async (s) => {
  const url = 'http://127.0.0.1:1/';
  const metadata = { name: 'w', annotations: { 'eventd.dev/url': url } };
  const { body } = await create(s, 'Service', run('serve'), { metadata });
  has(body.status, { url, address: { url }, eventd: undefined, conditions: [{ type: 'RoutesReady' }, ready] });
  has(await pods(s), []);
  await merge(s, pathOf(s, 'Service'), { metadata: { annotations: null } });
  await podWith(s, { ready: true });
});

it('gives an address to the v1 Services that select it', async (s) => {
  const service = (status) => until(() => s.get(s.pathOf('Service', 'front')), { status });
  await s.create('Service', 'front', { spec: { selector: { app: 'w' } } });
  await s.createChannel();
  const subscriber = { ref: { apiVersion: 'v1', kind: 'Service', name: 'front' } };
  await s.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber } });
  await create(s, 'Deployment', { command: ['/bin/true'] }, { name: 'a' });
  await until(() => s.get(s.pathOf('Subscription', 's')), { status: { conditions:
    some({ reason: 'AddressUnknown', message: /Deployment a: .*--program-dir.*eventd\.dev\/url/ }) } });
  await create(s, 'Deployment', run('say'));
  await service({ address: { url: `http://front.${s.namespace}.svc.cluster.local` }, eventd: { deployment: 'w' } });
  await s.http('DELETE', pathOf(s, 'Deployment'));
  await service({ address: undefined });
});

it('loses its Pod when it is bound to a node that is not there', async (s) => {
  await s.createChannel();
  const { template } = specOf('Service', run('say'));
  await s.create('ContainerSource', 'w', { spec: { template, sink: { ref: channelRef('c') } } });
  await podWith(s, { ready: true });
  await s.patch('ContainerSource', 'w', { spec: { nodeName: '7' } });
  await until(() => pods(s), []);
});

test('only an author who may run programs starts a template', async (t) => {
  const admin = await startSecured(t, flags);
  const editor = await admin.account('editor');
  await admin.create('RoleBinding', 'editor', bindingOf('ClusterRole', 'edit', editor.subject));
  const status = { eventd: { author: 'Allowed', host: 'w', readyRevision: 1 } };
  const refused = { status: 'False', reason: 'AuthorNotAllowed' };
  for (const kind of Object.keys(apis)) {
    const path = pathOf(admin, kind);
    has(await create(editor, kind, run('serve'), { status }), { headers: { warning: /ContainerSources/ } });
    has(await merge(editor, `${path}/status`, { status }), { status: 200 });
    has(await merge(admin, path, { metadata: { labels: { a: 'b' } } }), { status: 200 });
    await shows(admin, kind, refused, { eventd: { author: 'LacksRight' } });
  }
  has(await pods(admin), []);
  for (const kind of Object.keys(apis)) {
    await merge(admin, pathOf(admin, kind), { spec: specOf(kind, run('serve'), { a: 'b' }) });
    await shows(admin, kind, { type: /^(Ready|Available)$/, status: 'True' }, { eventd: { revision: 2 } });
  }
  await merge(editor, pathOf(admin, 'Deployment'), { spec: { replicas: 2 } });
  await shows(admin, 'Deployment', { reason: 'NewReplicaSetAvailable' }, { readyReplicas: 2 });
  for (const kind of Object.keys(apis)) {
    await merge(editor, pathOf(admin, kind), { spec: specOf(kind, run('say', 'mine')) });
    await shows(admin, kind, refused, { eventd: { revision: 3 } });
  }
  assert.doesNotMatch(JSON.stringify(await pods(admin)), /mine/);
});

test('any node of a cluster has the log, also after a failover', async (t) => {
  const cluster = await startCluster(t, flags);
  const s = new Scene(t, cluster.follower);
  await create(s, 'Deployment', run('say', 'hello'));
  const pod = await podWith(s, { ready: true });
  for (const node of cluster.nodes)
    await until(() => logOf(new Scene(t, node), pod), { body: 'hello\n' });
  const followers = await Promise.all(cluster.nodes.map(
    (node) => fetch(`${node.url}${s.pathOf('Pod', pod)}/log?follow=true`)));
  await s.remove('Pod', pod);
  for (const x of followers)
    has(await x.text(), /^hello\n/);
  await cluster.killLeader();
  await ledWithout(cluster.follower, cluster.leader);
  await until(async () => {
    const [x] = await pods(s);
    return x && logOf(s, x.metadata.name);
  }, { body: 'hello\n' });
  await shows(s, 'Deployment', { type: 'Available', status: 'True' });
});

test('a missing image shows in the conditions and Events', async (t) => {
  if (canRunContainers() !== true)
    return t.skip(canRunContainers());
  // The runtime would ask a registry for the image, so this one is the node itself.
  const listen = `127.0.0.1:${await freePort()}`;
  const s = new Scene(t, await launch(t,
    ['--listen', listen, '--container-runtime', 'podman', '--allow-image', `${listen}/`]));
  await create(s, 'Service', { image: `${listen}/missing:1` });
  const reason = /^(ErrImagePull|ImagePullBackOff)$/;
  await shows(s, 'Service', { type: 'Ready', status: 'False', reason });
  const pod = await podWith(s, { state: { waiting: { reason } } });
  has(await logOf(s, pod), { status: 400, body: { detail: /is waiting to start/ } });
  await recorded(s, { reason: /^(Failed|BackOff)$/, involvedObject: { name: pod } });
});
