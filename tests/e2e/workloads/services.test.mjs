// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Knative Services that eventd runs: how they scale, change and fail over.

import test from 'node:test';

import { ledWithout, startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { events, onOneNode } from '../support/scene.mjs';
import { ServiceScene, isAlive, programDir } from '../support/service_scene.mjs';

const flags = ['--program-dir', programDir];
const it = onOneNode('a Knative Service', flags, launch, ServiceScene);
const pidsOf = (at) => [...new Set(pluck(at.notes(), 'pid'))];
const figures = async (at) => (await at.object('subscriptions/sub')).body.status.eventd;

it('answers at its host, with the variables of Knative and of a Secret', async (at) => {
  await at.create('Secret', 'keys', { stringData: { word: 'first' } });
  await at.createService({ env: { WORD: { secretKeyRef: { name: 'keys', key: 'word' } } } });
  const { body } = has(await at.ask('/metrics?a=1'), {
    status: 200,
    body: {
      url: '/metrics?a=1', headers: { host: `s.${at.namespace}.example.com` },
      env: { K_SERVICE: 's', K_REVISION: 's-00001', WORD: 'first' },
    },
  });
  await at.patch('Secret', 'keys', { stringData: { word: 'second' } });
  await until(async () => has(await at.ask(), { status: 200 }).body.env.WORD, 'second');
  await until(() => isAlive(body.pid), false);
});

it('ends when it is idle, stays Ready, and starts for the next event', async (at) => {
  await at.createService({ scale: { window: '6s' } });
  await at.subscribeService();
  const { pid } = (await at.ask()).body;
  await until(() => isAlive(pid), false);
  await until(() => at.pods(), []);
  await at.ready();
  await at.publish(events(3));
  await until(() => at.ids(), range(3));
  has(pidsOf(at), [pid, Boolean]);
});

it('gets a replay through its Subscription', async (at) => {
  await at.createService();
  await at.subscribeService({}, { ordering: 'ordered' });
  await at.publish(events(3));
  await until(() => at.ids(), range(3));
  has(await at.http('POST', 'subscriptions/sub/replays?last=2&name=r'), { status: 201 });
  await until(() => pluck(at.notes().slice(3), 'headers'),
    ['1', '2'].map((id) => ({ 'ce-id': id, 'ce-eventdreplay': 'r' })));
});

it('lets events wait for a slow start without using up their attempts', async (at) => {
  await at.createService({ env: { START: at.file('start') } });
  await at.subscribeService({}, { ordering: 'ordered' });
  await at.publish(events(5));
  // That takes longer than one delivery waits for an instance.
  await until(async () => JSON.stringify(await at.pods()), /nothing listens/);
  at.touch('start');
  await until(() => at.notes().map((x) => Number(x.headers['ce-id'])), range(5));
  await at.holds('dead', []);
});

it('gets more instances for a backlog, within its bounds', async (at) => {
  await at.createService(
    { env: { GO: at.file('go') }, scale: { 'max-scale': 3 }, containerConcurrency: 2 });
  await at.subscribeService();
  await at.publish(events(20));
  await until(() => at.notes().length, 6);
  await until(async () => (await at.pods()).length, 3);
  at.touch('go');
  await until(() => at.ids(), range(20));
  has([pidsOf(at).length, Math.max(...pluck(at.notes(), 'busy'))], [3, 2]);
});

it('changes its template without a failed delivery', async (at) => {
  const version = (VERSION) => ({ env: { VERSION, TAKES_MS: '30' }, scale: { 'min-scale': 2 } });
  await at.createService(version('1'));
  await at.subscribeService();
  await at.publish(events(10));
  await until(() => at.ids(), range(10));
  const old = pidsOf(at);
  await at.changeService(version('2'));
  let sent = 10;
  await until(async () => {
    await at.publish(events(10, sent));
    sent += 10;
    return old.some(isAlive) || at.notes().at(-1).env.VERSION !== '2';
  }, false);
  await until(() => figures(at), { delivered: sent });
  has(at.notes().length, sent);
  await at.holds('dead', []);
  await until(async () => (await at.pods()).map((x) => x.metadata.labels.app),
    ['s-00002', 's-00002']);
});

it('keeps its instances if the new template does not start', async (at) => {
  await at.createService();
  await at.ready();
  const { pid } = (await at.ask()).body;
  await at.changeService({ env: { CRASH: 'no database' } });
  has(await at.ready({ status: 'False', message: /exit code 3; no database/ }),
    { latestCreatedRevisionName: 's-00002', latestReadyRevisionName: 's-00001' });
  has(await at.ask(), { status: 200, body: { pid } });
});

it('tells its callers why it does not run, but not what it has printed', async (at) => {
  await at.createService({ env: { CRASH: 'the password is wrong' } });
  has(await at.ask(),
    { status: 502, body: { detail: /does not run: CrashLoopBackOff; see its Pod s-[-\w]+$/ } });
});

it('restarts an instance that no longer listens, and uses up no attempt', async (at) => {
  await at.createService();
  await at.subscribeService();
  const { pid } = (await at.ask('/close')).body;
  await at.publish(events(50));
  await until(() => at.ids(), range(50));
  await at.holds('dead', []);
  has(isAlive(pid), false);
});

it('lets a request wait while its only instance starts again', async (at) => {
  await at.createService();
  const { pid } = (await at.ask('/close')).body;
  has(await at.ask(), { status: 200, body: { pid: (x) => x !== pid } });
});

it('loses no event if it is deleted and created again', async (at) => {
  const settings = { env: { TAKES_MS: '20' }, containerConcurrency: 4, scale: { 'max-scale': 1 } };
  await at.createService(settings);
  await at.subscribeService();
  await at.publish(events(200));
  await until(() => at.ids().length > 10);
  has(await at.http('DELETE', `${at.path}/s`), { status: 200 });
  await at.createService(settings);
  await until(() => at.ids(), range(200));
  await at.holds('dead', []);
});

it('shows in its Subscription that it cannot start, and gets the events later', async (at) => {
  await at.createService({ env: { CRASH: 'no database' } });
  await at.subscribeService();
  await at.publish(events(3));
  await until(() => figures(at), { delivery: 'Failing: 503', lastError: /CrashLoopBackOff/ });
  await at.changeService();
  await until(() => figures(at), { delivery: 'OK', delivered: 3 });
  await at.holds('dead', []);
});

it('takes events at the name that it has in Kubernetes', async (at) => {
  await at.createService({ scale: { 'initial-scale': 0 } });
  await at.ready();
  has(await at.pods(), []);
  await at.subscribeService(
    { subscriber: { uri: `http://s.${at.namespace}.svc.cluster.local/in?a=1` } });
  await at.publish(events(1));
  await until(() => at.notes(), [{ url: '/in?a=1' }]);
});

it('leaves no process and no Pod when it is deleted', async (at) => {
  await at.createService();
  const { pid } = (await at.ask()).body;
  has(await at.http('DELETE', `${at.path}/s`), { status: 200 });
  await until(() => isAlive(pid), false);
  await until(() => at.pods(), []);
});

test('after a crash of eventd, the last template that worked serves again', async (t) => {
  const node = await launch(t, flags);
  const at = new ServiceScene(t, node, 'crash');
  await at.createService({ env: { VERSION: '1' } });
  await at.ready();
  const { pid } = (await at.ask()).body;
  await at.changeService({ env: { CRASH: 'broken' } });
  const before = (await at.pods()).map((x) => x.metadata.name);
  node.child.kill('SIGKILL');
  await node.ended;
  await node.start();
  has(await at.ask(), { status: 200, body: { env: { VERSION: '1' } } });
  await until(() => isAlive(pid), false);
  await until(async () => (await at.pods()).some((x) => before.includes(x.metadata.name)), false);
});

test('a node that stops still answers a request that came through another', async (t) => {
  const cluster = await startCluster(t, [...flags, '--log-level', 'error']);
  const at = new ServiceScene(t, cluster.nodes[0], 'stop');
  await at.createService({ env: { GO: at.file('go') } });
  const [pod] = await until(() => at.pods(), [Boolean]);
  const id = Number(pod.spec.nodeName);
  at.node = cluster.nodes[id % 3];
  const answer = at.ask();
  await until(() => at.notes().length, 1);
  const { child, url } = cluster.nodes[id - 1];
  child.kill('SIGTERM');
  await until(() => fetch(`${url}/healthz`).then(() => 'listens', () => 'closed'), 'closed');
  at.touch('go');
  has(await answer, { status: 200 });
});

test('no event is lost if the node that runs a Service is killed', async (t) => {
  const cluster = await startCluster(t, [...flags, '--log-level', 'error']);
  const at = new ServiceScene(t, cluster.nodes[0], 'failover');
  await at.createService({ env: { TAKES_MS: '20' } });
  await at.create('Secret', 'proof', { stringData: { token: 'sesame' } });
  await at.subscribeService({}, { 'token-secret': 'proof' });
  const [pod] = await until(() => at.pods(), [Boolean]);
  const id = Number(pod.spec.nodeName);
  const victim = cluster.nodes[id - 1];
  at.node = cluster.nodes.find((x) => x !== victim);
  has(await at.ask(), { status: 200 });
  await at.publish(events(600));
  await until(() => at.ids().length > 20);
  victim.child.kill('SIGKILL');
  await ledWithout(at.node, id);
  await at.publish(events(100, 600));
  await until(() => at.ids(), range(700));
  await at.holds('dead', []);
  has(at.notes().filter((x) => x.headers['ce-id'] && x.headers.authorization !== 'Bearer sesame'), []);
  await until(async () => (await at.pods()).map((x) => Number(x.spec.nodeName)), [(x) => x !== id]);
});
