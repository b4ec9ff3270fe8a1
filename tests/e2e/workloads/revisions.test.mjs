// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Knative Services on their second day: new versions, traffic, and the way back.

import test from 'node:test';

import { ledWithout, startCluster } from '../support/cluster.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { events, onOneNode } from '../support/scene.mjs';
import { ServiceScene, programDir } from '../support/service_scene.mjs';

const flags = ['--program-dir', programDir, '--allow-target', 'none', '--log-level', 'error'];
const it = onOneNode('a Service with revisions', flags, launch, ServiceScene);

const version = (VERSION, env) => ({ env: { VERSION, ...env } });
const answerer = async (at, name) => has(await at.ask('/', name), { status: 200 }).body.env.VERSION;
const names = async (at, kind) => (await at.get(at.pathOf(kind))).items.map((x) => x.metadata.name);
const canary = [{ revisionName: 's-00001', percent: 90 }, { latestRevision: true, percent: 10, tag: 'new' }];

async function twoVersions(at, traffic, env) {
  await at.createService(version('1'));
  await at.ready();
  has(await at.changeService(version('2', env), traffic),
    { metadata: { generation: 2 }, status: { observedGeneration: 1 } });
  return has(await at.ready(), { observedGeneration: 2 });
}

it('sends a tenth to a new version, has a host for its tag, and goes back', async (at) => {
  const url = `http://new-s.${at.namespace}.example.com`;
  has(await twoVersions(at, canary), { traffic: [canary[0], { revisionName: 's-00002', url }] });
  await Promise.all(range(50).map(() => at.ask()));
  await at.subscribeService();
  await at.publish(events(50));
  await until(() => at.notes().length, 100);
  has(at.notes().filter((x) => x.env.VERSION === '2').length, 10);
  has(await answerer(at, 'new-s'), '2');
  has(await at.patch('Subscription', 'sub', { spec: { subscriber: { ref: null, uri: url } } }), { status: 200 });
  await at.publish(events(3, 50));
  await until(() => at.notes().filter((x) => x.headers['ce-id'] >= 50).map((x) => x.env.VERSION), ['2', '2', '2']);
  await at.patchService({ traffic: [{ revisionName: 's-00001', percent: 100 }] });
  await at.ready();
  has(await Promise.all(range(10).map(() => answerer(at))), Array(10).fill('1'));
  await until(async () => (await at.pods()).map((x) => x.metadata.labels.app), ['s-00001']);
});

it('shows what kn reads, and lets users delete only what is not in use', async (at) => {
  const { traffic, url } = await twoVersions(at);
  await until(() => at.get(at.pathOf('Route', 's')), { status: { traffic, url } });
  has(await at.get(at.pathOf('Configuration', 's')), { status: { latestReadyRevisionName: 's-00002' } });
  has(await at.get(at.pathOf('Revision', 's-00002')), {
    metadata: {
      labels: { 'serving.knative.dev/service': 's', 'serving.knative.dev/configurationGeneration': '2' },
      annotations: { 'serving.knative.dev/routes': 's' },
    },
    spec: { containers: [{ name: 'user-container' }] }, status: { actualReplicas: 1 },
  });
  has(await at.patch('Revision', 's-00001', { spec: {} }), { status: 405 });
  has(await at.http('DELETE', at.pathOf('Revision', 's-00002')), { status: 409 });
  await at.remove('Revision', 's-00001');
  await at.remove('Route', 's');
  await until(() => names(at, 'Route'), ['s']);
  has(await at.patchService({ traffic: canary }), { headers: { warning: /s-00001.*does not have/ } });
  await at.ready({ status: 'False', reason: 'RevisionMissing' });
  has(await at.patchService({ traffic: [canary[0]] }), { status: 422, body: { detail: /100, not 90/ } });
  has(await answerer(at), '2');
  await at.http('DELETE', `${at.path}/s`);
  has(await Promise.all(['Revision', 'Route', 'Configuration'].map((x) => names(at, x))), [[], [], []]);
});

it('takes the spelling of kn for the same template, and ends its wait after a refusal', async (at) => {
  await at.createService({ hostNetwork: true });
  const { template } = at.template({ hostNetwork: true });
  Object.assign(template.spec.containers[0], { name: '', resources: {} });
  const { metadata } = has(await at.patchService({ template }), { status: 200 }).body;
  const watch = await fetch(`${at.node.url}${at.path}?watch=true&timeoutSeconds=60&resourceVersion=${metadata.resourceVersion}`);
  let seen = '';
  for await (const piece of watch.body) {
    seen += Buffer.from(piece);
    if (/MODIFIED.*MODIFIED/s.test(seen))
      break;
  }
  has([seen, await names(at, 'Revision')], [/MODIFIED.*MODIFIED/s, ['s-00001']]);
});

it('brings the old version back if the new one dies of its first request', async (at) => {
  await twoVersions(at, undefined, { FRAIL: '1' });
  await at.ask();
  await until(() => at.ready({ status: 'False', message: /exit code 5/ }), { traffic: [{ revisionName: 's-00001' }] });
  has(await answerer(at), '1');
});

it('keeps the good version through more broken ones than its history holds', async (at) => {
  await at.createService(version('1'));
  await at.ready();
  for (const i of range(14))
    await at.changeService({ ...version(`bad ${i}`), hostNetwork: true });
  await until(async () => (await names(at, 'Revision')).length, 12);
  has(await answerer(at), '1');
});

it('lets busy old instances serve until the new ones can carry the load', async (at) => {
  const settings = { containerConcurrency: 1, scale: { 'max-scale': 3 } };
  await at.createService({ ...settings, ...version('1', { TAKES_MS: '50' }) });
  const state = { isOver: false };
  const load = Promise.all(range(3).map(async () => {
    while (!state.isOver)
      await answerer(at);
  }));
  const servers = (from) => [...new Map(at.notes().slice(from).map((x) => [x.pid, x.env.VERSION])).values()].sort().join('');
  try {
    await until(() => servers(0), '111');
    await at.changeService({ ...settings, ...version('2', { TAKES_MS: '50', FIRST: at.file('first'), START: at.file('start') }) });
    await at.ready({ status: 'Unknown', message: /s-00002 has 1 of 3 Pods ready/ });
    const from = at.notes().length;
    await until(() => servers(from), '1112');
    at.touch('start');
    await at.ready();
    has(await Promise.all(range(6).map(() => answerer(at))), Array(6).fill('2'));
    await until(async () => (await at.pods()).map((x) => x.metadata.labels.app), Array(3).fill('s-00002'));
  } finally {
    state.isOver = true;
    await load;
  }
});

it('refuses to overwrite a revision that its traffic names', async (at) => {
  await at.createService(version('1'));
  await at.ready();
  const spec = { ...at.template(version('2')), traffic: canary };
  const again = { apiVersion: 'serving.knative.dev/v1', kind: 'Service', metadata: { name: 's' }, spec };
  has(await at.patchService({ ...spec, template: { ...spec.template, metadata: { name: 's-00001' } } }),
    { status: 422, body: { detail: /has another template/ } });
  await at.http('DELETE', `${at.path}/s`);
  spec.template.metadata.annotations['client.knative.dev/updateTimestamp'] = '2026-01-01T00:00:00Z';
  has(await at.http('POST', `${at.path}?dryRun=All`, again), { status: 422, body: { detail: /would become 's-00001'/ } });
  spec.template.metadata.annotations = {};
  has(await at.http('POST', at.path, again), { status: 201, headers: { warning: /s-00001/ } });
});

it('cuts an event off after timeoutSeconds', async (at) => {
  await at.createService({ env: { GO: at.file('never') }, timeoutSeconds: 1 });
  await at.subscribeService({ delivery: { retry: 0, timeout: 'PT1H' } });
  await at.publish(events(1));
  await until(() => at.get('subscriptions/sub/failed'), { items: [{ id: '0' }] });
});

test('a split survives a crash of eventd', async (t) => {
  const at = new ServiceScene(t, await launch(t, flags));
  await twoVersions(at, canary);
  await at.changeService(version('3', { CRASH: 'broken' }));
  at.node.child.kill('SIGKILL');
  await at.node.ended;
  await at.node.start();
  has([await answerer(at), await answerer(at, 'new-s')], ['1', '2']);
});

async function changesUnderLoad(t, count) {
  const { nodes } = await startCluster(t, flags);
  const at = new ServiceScene(t, nodes[0]);
  await at.createService(version('0'));
  await at.ready();
  await at.subscribeService();
  const id = Number((await at.pods())[0].spec.nodeName);
  at.node = nodes[id % 3];
  const [statuses, state] = [new Set(), { sent: 0, asked: 0, isOver: false }];
  const steadily = async (step) => {
    while (!state.isOver)
      await Promise.all([step(), new Promise((resolve) => setTimeout(resolve, 20))]);
  };
  const load = Promise.all([
    steadily(() => at.publish(events(1, state.sent++))),
    steadily(async () => statuses.add((await at.ask(`/${state.asked++}`)).status))]);
  const faults = [null, { env: { LIVES_MS: '700' } }, { env: { CRASH: 'x' } }, null, { hostNetwork: true }];
  try {
    for (const i of range(count)) {
      const fault = faults[i % faults.length];
      await at.changeService({ hostNetwork: null, ...fault ?? version(String(i + 1)) });
      if (i === count / 2) {
        nodes[id - 1].child.kill('SIGKILL');
        await ledWithout(at.node, id);
      }
      await at.ready({ status: fault ? 'False' : 'True' });
      has(await answerer(at), fault ? Boolean : String(i + 1));
    }
  } finally {
    state.isOver = true;
    await load;
  }
  await until(() => at.ids(), range(state.sent));
  await at.holds('dead', []);
  has([[...statuses], at.notes().filter((x) => !x.env.VERSION)], [[200], []]);
  t.diagnostic(`${state.sent} events, ${state.asked} requests`);
}

test('six changes and a killed node lose no event and no request', (t) => changesUnderLoad(t, 6));
test('nor do twenty', soakOnly, (t) => changesUnderLoad(t, 20));
