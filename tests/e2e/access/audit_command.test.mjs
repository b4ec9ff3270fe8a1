// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Who has done what on all nodes, and tokens that are revoked one by one.

import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { run } from '../commands/command_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { fits, has, until } from '../support/inbox.mjs';
import { channelRef } from '../support/scene.mjs';
import { User, bindingOf, named, newFolder, startSecured, startSecuredCluster } from '../support/secured.mjs';

const eventctlAt = (node) => (...line) => run('eventctl -n npm --kubeconfig', node.file('admin.kubeconfig'), ...line);

test('the audit shows what has changed on each node, and names a node that is away', async (t) => {
  const { nodes } = await startSecuredCluster(t);
  const [first, second, third] = nodes.map((node) => new User(t, node, 'npm'));
  const annotate = (annotations) => second.patch('Channel', 'c', { metadata: { annotations } });
  await first.createChannel('c', { protect: 'true' });
  await annotate({ 'eventd.dev/protect': 'false' });
  await annotate({ 'eventd.dev/retention-age': '1h' });
  await second.patch('Channel', 'c', { metadata: { labels: { a: 'b' } } });
  await first.create('Subscription', 's', { spec: { channel: channelRef('none'), subscriber: { uri: 'https://a.example/s3cret' } } });
  await third.patch('Subscription', 's', { metadata: { annotations: { 'eventd.dev/filter': 'subject=jo-private' } },
    spec: { subscriber: { uri: 'https://b.example/s3cret' } } });
  await third.create('RoleBinding', 'r', bindingOf('ClusterRole', 'edit', named('User', 'ann')));
  const audit = (...more) => eventctlAt(nodes[0])('audit --since 1d', ...more);
  const { out } = await until(audit, { code: 0, out: /"ann"/ });
  const lines = out.trim().split('\n').map((line) => JSON.parse(line));
  for (const wanted of [
    { node: 2, user: 'system:admin', changes: [{ what: 'protection', old: 'true', new: 'false' }] },
    { node: 2, changes: [{ what: 'retention', old: null, new: '1h' }] },
    { node: 2, verb: 'patch', changes: undefined },
    { node: 3, changes: [{ what: 'filter', new: undefined }, { old: { uri: 'https://a.example' }, new: { uri: 'https://b.example' } }] },
    { node: 3, changes: [{ what: 'permission', new: { name: 'edit' } }, { new: [{ name: 'ann' }] }] },
  ])
    assert.ok(lines.some((line) => fits(line, wanted)), JSON.stringify(wanted));
  assert.doesNotMatch(out, /s3cret|jo-private/);
  has(await audit('-o table'), { out: /protect: true -> false/ });
  await first.http('DELETE', first.pathOf('RoleBinding'));
  await first.http('DELETE', first.pathOf('Channel', nodes[0].token));
  const later = await until(audit, { out: /"name":"r".*with its collection.*"old":\[\{.*"ann"[^]*"status":40/ });
  assert.doesNotMatch(later.out, /eyJ/);
  has(await eventctlAt(nodes[0])('audit --since 2100-01-01T00:00:00Z'), { code: 0, out: '' });
  nodes[2].child.kill('SIGKILL');
  await nodes[2].ended;
  has(await audit(), { code: 6, out: /protection/, err: /node 3 are missing/ });
});

test('one token is revoked, at once and for good, and another stays', async (t) => {
  const { nodes } = await startSecuredCluster(t);
  const eventctl = eventctlAt(nodes[0]);
  const other = new User(t, nodes[1], 'npm');
  has(await eventctl('create serviceaccount shop'), { code: 0 });
  const [old, next] = [await eventctl('create token shop'), await eventctl('create token shop --duration 30d')];
  const statuses = () => Promise.all([old, next].map(async ({ out }) => (await other.as(out.trim()).whoami()).status));
  has(await statuses(), [201, 201]);
  const [, name] = /delete token (\S+) -n npm/.exec(old.err);
  has(await eventctl('delete token', old.out.trim()), { code: 2, err: /not its name/ });
  has(await eventctl('get tokens -o table'), { out: new RegExp(`${name} +shop +system:admin`) });
  const manifest = await other.get(`/apis/eventd.dev/v1/namespaces/npm/tokens/${name}`);
  has(await eventctl('delete token', name), { code: 0 });
  has(await statuses(), [401, 201]);
  delete manifest.metadata.resourceVersion;
  has(await other.http('POST', '/apis/eventd.dev/v1/namespaces/npm/tokens', manifest), { status: 201 });
  has(await statuses(), [401, 201]);
  await other.remove('ServiceAccount', 'shop');
  await until(() => other.get('/apis/eventd.dev/v1/tokens'), { items: [] });
});

test('a node without authentication does not serve a secured cluster', async (t) => {
  const { nodes } = await startSecuredCluster(t);
  await new User(t, nodes[0], 'npm').createChannel();
  const { spawnargs } = nodes[2].child;
  const flags = ['--node-id', '--cluster-listen', '--peers', '--shards']
    .flatMap((flag) => spawnargs.includes(flag) ? [flag, spawnargs[spawnargs.lastIndexOf(flag) + 1]] : []);
  nodes[2].child.kill('SIGKILL');
  await nodes[2].ended;
  await assert.rejects(launch(t, [...flags, '--data-dir', newFolder(t)]), /the cluster has authentication/);
});

test('an open node stops serving when another one secures its cluster, even without a majority', async (t) => {
  const { nodes } = await startCluster(t);
  const secrets = async (node) => (await fetch(`${node.url}/api/v1/secrets?resourceVersion=0`)).status;
  has(await secrets(nodes[2]), 200);
  const { spawnargs } = nodes[0].child;
  const flags = ['--node-id', '--cluster-listen', '--peers', '--shards', '--data-dir']
    .flatMap((flag) => [flag, spawnargs[spawnargs.lastIndexOf(flag) + 1]]);
  const kill = async (node) => {
    node.child.kill('SIGKILL');
    await node.ended;
  };
  await kill(nodes[0]);
  const secured = await launch(t, [...flags, '--tls']);
  await until(() => secrets(nodes[2]), 503);
  for (const node of [secured, nodes[1], nodes[2]])
    await kill(node);
  await assert.rejects(nodes[2].start(), /the cluster has authentication/);
});

test('the audit finds the line after one that a crash has cut, and says if rotation has left a gap', async (t) => {
  const admin = await startSecured(t, [], 'npm');
  const file = join(admin.node.dir, 'audit', 'changes.log');
  const audit = (since) => eventctlAt(admin.node)('audit --since', since);
  appendFileSync(file, '{"time":"2020-01-01T00:00:00.000Z","id":"cut","us');
  await admin.createChannel('after-crash');
  await until(() => audit('1d'), { code: 0, out: /after-crash/ });
  appendFileSync(file.replace('.log', '.4.log'), `{"time":"${new Date(Date.now() - 3_600_000).toISOString()}","id":"old","namespace":"npm"}\n`);
  has(await audit('1d'), { code: 6, out: /"old"[^]*after-crash/, err: /rotation/ });
  has(await audit('10m'), { code: 0, out: /after-crash/ });
});
