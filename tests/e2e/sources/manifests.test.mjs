// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A Subscription gets the events that a source of the same manifest sends.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';

import { eventctl } from '../support/client_tools.mjs';
import { launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, manifest, onOneNode } from '../support/scene.mjs';

const folder = mkdtempSync(join(tmpdir(), 'manifests-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'orders.log'), range(10).map((i) => `order ${i}\n`).join(''));

const flags = ['--file-dir', folder, '--program-dir', folder];
const it = onOneNode('sources and their manifests', flags);

const to = (kind, name) => ({ ref: { apiVersion: manifest(kind).apiVersion, kind, name } });
const byDefault = { metadata: { annotations: {} } };
const fileSource = (sink) => manifest('FileSource', 's', { ...byDefault, spec: { directory: folder, pattern: '*.log', mode: 'Lines', sink } });
const channel = (name) => manifest('Channel', name);
const subscription = (from, subscriber) => manifest('Subscription', from, { spec: { channel: channelRef(from), subscriber } });
const out = to('Channel', 'out');

const post = async (at, object) => has(await at.http('POST', at.pathOf(object.kind), object), { status: 201 }).body;
const getsAll = (at, count = 10) => at.holds('out', (all) => all.length === count);
const readiness = (object) => object.status.conditions.at(-1);
const isWaiting = { status: 'Unknown', reason: 'WaitingForSubscriptions' };

/** In each manifest, the source comes too early. */
const manifests = {
  'a Subscription': [channel('out'), channel('c'), fileSource(to('Channel', 'c')), subscription('c', out)],
  'a Trigger whose subscriber comes last': [manifest('Broker', 'b'), fileSource(to('Broker', 'b')),
    manifest('Trigger', 't', { spec: { broker: 'b', subscriber: out } }), channel('out')],
  'a chain in reverse': [fileSource(to('Channel', 'c')), subscription('c', to('Channel', 'd')), subscription('d', out),
    channel('c'), channel('out'), channel('d')],
  'a Subscription behind a flow': [channel('out'), channel('c'),
    manifest('Parallel', 'p', { spec: { branches: [{ subscriber: to('Channel', 'c') }] } }),
    fileSource(to('Parallel', 'p')), subscription('c', out)],
};

async function apply(at, objects) {
  const files = objects.map((object, i) => {
    const path = join(folder, `${at.namespace}-${i}.json`);
    writeFileSync(path, JSON.stringify(object));
    return ['-f', path];
  });
  return eventctl(at.node, '-n', at.namespace, 'apply', ...files.flat());
}

for (const [name, objects] of Object.entries(manifests)) {
  it(`eventctl: ${name} gets all events, and the source does not wait`, async (at) => {
    await apply(at, objects);
    has(readiness(await at.get(at.pathOf('FileSource', 's'))), { reason: (reason) => reason !== isWaiting.reason });
    await getsAll(at);
  });

  it(`slow requests: ${name} gets all events`, async (at) => {
    for (const object of objects) {
      await post(at, object);
      await pause(300);
    }
    await getsAll(at);
  });
}

it('other objects of the manifest extend the wait, and the source says so', async (at) => {
  const [source, last] = manifests['a Subscription'].slice(2);
  await Promise.all(['out', 'c'].map((name) => at.createChannel(name)));
  has(readiness(await post(at, source)), isWaiting);
  for (const i of range(6)) {
    await pause(500);
    await at.create('ConfigMap', `settings-${i}`);
  }
  await post(at, last);
  await getsAll(at);
});

it('a source that an edit points at other files waits for the new Subscription', async (at) => {
  await Promise.all(['out', 'c'].map((name) => at.createChannel(name)));
  const source = fileSource(to('Channel', 'c'));
  await post(at, { ...source, spec: { ...source.spec, pattern: '*.none' } });
  await until(async () => readiness(await at.get(at.pathOf('FileSource', 's'))), { type: 'Ready', status: 'True' });
  has(await at.http('PATCH', `${at.pathOf('FileSource', 's')}?fieldManager=kubectl`, { spec: source.spec },
    { 'content-type': 'application/merge-patch+json' }), { status: 200 });
  await pause(500);
  await post(at, subscription('c', out));
  await getsAll(at);
});

it('an object that is written again and again holds no source back', async (at) => {
  await at.createChannel('out');
  await at.create('ConfigMap', 'lock');
  await post(at, fileSource(out));
  await until(async () => {
    await at.patch('ConfigMap', 'lock', { data: { time: String(Date.now()) } });
    return (await at.get('channels/out/events')).length;
  }, 10);
});

it('a waiting source misses no change, and no tick', async (at) => {
  await Promise.all(['out', 'ticks'].map((name) => at.createChannel(name)));
  await post(at, manifest('ApiServerSource', 's', { ...byDefault, spec: { resources: [{ apiVersion: 'v1', kind: 'ConfigMap' }], sink: out } }));
  const soon = new Date(Date.now() + 2500);
  const schedule = `${soon.getUTCSeconds()} ${soon.getUTCMinutes()} * * * *`;
  await post(at, manifest('PingSource', 's', { ...byDefault, spec: { schedule, timezone: 'UTC', sink: to('Channel', 'ticks') } }));
  for (const i of range(3)) {
    await pause(1000);
    await at.create('ConfigMap', `settings-${i}`);
  }
  has(await at.get('channels/out/events'), []);
  await getsAll(at, 3);
  await at.holds('ticks', [{ type: 'dev.knative.sources.ping' }]);
});

it('a source does not wait for a URL, or if it is told not to', async (at) => {
  await at.createChannel('out');
  const spec = { schedule: '0 0 1 1 *' };
  for (const object of [
    manifest('PingSource', 'url', { ...byDefault, spec: { ...spec, sink: { uri: 'http://127.0.0.1:1/' } } }),
    manifest('PingSource', 'told', { spec: { ...spec, sink: out } }, { 'wait-for-subscriptions': false }),
  ])
    has(readiness(await post(at, object)), { reason: (reason) => reason !== isWaiting.reason });
});

const program = join(folder, 'send-once');
writeFileSync(program, `#!${process.execPath}
fetch(process.env.K_SINK, { method: 'POST', headers: { 'ce-specversion': '1.0', 'ce-id': '1', 'ce-source': '/', 'ce-type': 'a' } });
setInterval(() => {}, 1e6);`, { mode: 0o755 });
const sendsOnce = { template: { spec: { containers: [{ name: 'send', image: 'send', command: [program] }] } } };

for (const [name, senders] of Object.entries({
  ContainerSource: [manifest('ContainerSource', 's', { ...byDefault, spec: { ...sendsOnce, sink: to('Channel', 'c') } })],
  SinkBinding: [
    { apiVersion: 'sources.knative.dev/v1', kind: 'SinkBinding', metadata: { name: 's' },
      spec: { subject: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' }, sink: to('Channel', 'c') } },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'd' },
      spec: { selector: { matchLabels: { a: 'b' } }, template: { ...sendsOnce.template, metadata: { labels: { a: 'b' } } } } },
  ],
})) {
  it(`the program of a ${name} waits`, async (at) => {
    await Promise.all(['out', 'c'].map((each) => at.createChannel(each)));
    for (const object of senders)
      has(await at.http('POST', `/apis/${object.apiVersion}/namespaces/${at.namespace}/${object.kind.toLowerCase()}s`, object), { status: 201 });
    await pause(1000);
    await post(at, subscription('c', out));
    await getsAll(at, 1);
  });
}

it('eventctl applies no source if a Subscription has failed', async (at) => {
  const objects = [...manifests['a Subscription'].slice(0, 3), subscription('c', { uri: 'no-url' })];
  has(await apply(at, objects).catch((error) => error), { stderr: /filesource.*not applied, because subscription/ });
  has(await at.http('GET', at.pathOf('FileSource', 's')), { status: 404 });
});

// The requests of other cases would extend the wait beyond that of a webhook.
test('a webhook that comes early waits with its source', async (t) => {
  const at = new Scene(t, await launch(t));
  await Promise.all(['out', 'c'].map((name) => at.createChannel(name)));
  await post(at, manifest('WebhookSource', 's', { ...byDefault, spec: { provider: 'none', sink: to('Channel', 'c') } }));
  const answer = at.http('POST', `/${at.namespace}/webhooksources/s`, {});
  await pause(300);
  await post(at, subscription('c', out));
  has(await answer, { status: (status) => status < 300 });
  await getsAll(at, 1);
});

test('a waiting source starts after a crash', async (t) => {
  const node = await launch(t, flags);
  const at = new Scene(t, node);
  await at.createChannel('out');
  has(readiness(await post(at, fileSource(out))), isWaiting);
  node.child.kill('SIGKILL');
  await node.ended;
  await node.start();
  await until(() => at.http('GET', 'channels/out/events'), { status: 200, body: (all) => all.length === 10 });
});
