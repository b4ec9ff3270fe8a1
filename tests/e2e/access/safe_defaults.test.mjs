// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// No default and no forgotten flag gives a secret to somebody else.

import assert from 'node:assert/strict';
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, closeSync, cpSync, openSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { promisify } from 'node:util';

import { run } from '../commands/command_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { binDir, freePort, launch, startSink } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, channelRef, events } from '../support/scene.mjs';
import { User, bindingOf, launchChecking, launchSecured, newFolder } from '../support/secured.mjs';

const needsRoot = { skip: process.getuid() !== 0 && 'NOT RUN: only root can be another user' };
const nobody = 65534;

async function stop(node) {
  node.child.kill('SIGTERM');
  await node.ended;
}

/** Returns the status of a request by the user `nobody`. */
async function asNobody(at, method, path, body) {
  const type = method === 'PATCH' ? 'merge-patch+json' : 'json';
  const { stdout } = await promisify(execFile)('curl', ['-qs', '--noproxy', '*', '-o', '/dev/null', '-w', '%{http_code}', '-X', method,
    ...body ? ['-H', `content-type: application/${type}`, '-d', JSON.stringify(body)] : [], at.url(path)],
  { uid: nobody, gid: nobody, cwd: '/' });
  return Number(stdout);
}

const subscription = (name, annotations) => ({
  metadata: { name, annotations }, spec: { channel: channelRef('c'), subscriber: { uri: 'http://127.0.0.1:9/' }, delivery: { retry: 0 } },
});

test('another account of the machine may do all that involves no secret', needsRoot, async (t) => {
  const signed = { 'eventd.dev/token-secret': 'key' };
  for (const [flags, refused] of [[[], 403], [['--insecure'], undefined]]) {
    const at = new Scene(t, await launch(t, flags));
    await at.create('Secret', 'key', { stringData: { token: 'x' } });
    await at.create('ConfigMap', 'own');
    await at.create('Subscription', 'signed', subscription('signed', signed));
    const subscriptions = at.pathOf('Subscription');
    for (const [method, path, body, usual, isSecret] of [
      ['POST', at.pathOf('Channel'), { metadata: { name: 'c' } }, 201],
      ['POST', subscriptions, subscription('plain'), 201],
      ['GET', 'channels/c/events', undefined, 200],
      ['GET', `${subscriptions}/signed`, undefined, 200],
      ['GET', at.pathOf('Secret', 'key'), undefined, 200, true],
      ['GET', '/api/v1/secrets', undefined, 200, true],
      ['GET', '/apis/eventd.dev/v1/amqpusers', undefined, 200, true],
      ['POST', '/v1/backup', undefined, 200, true],
      ['POST', subscriptions, subscription('thief', signed), 201, true],
      ['PATCH', `${subscriptions}/plain`, { metadata: { annotations: signed } }, 200, true],
      ['PATCH', `${subscriptions}/signed`, { spec: { subscriber: { uri: 'http://127.0.0.1:9/x' } } }, 200, true],
      ['POST', at.pathOf('ConfigMap'), { metadata: { name: 'm' } }, 201, true],
      ['POST', at.pathOf('ServiceAccount'), { metadata: { name: 'a' }, imagePullSecrets: [{ name: 'key' }] }, 201, true],
      ['POST', at.pathOf('RoleBinding'), { metadata: { name: 'r' }, ...bindingOf('ClusterRole', 'admin') }, 201, true],
      ['POST', '/v1/cluster/nodes', {}, 404, true],
      ['DELETE', `${subscriptions}/plain`, undefined, 200],
      ['DELETE', `${subscriptions}/signed`, undefined, 200, true],
      ['DELETE', at.pathOf('ConfigMap'), undefined, 200, true],
      ['DELETE', at.pathOf('Secret', 'key'), undefined, 200, true],
      ['DELETE', '/api/v1/namespaces/npm', undefined, 200, true],
    ])
      has({ flags, method, path, status: await asNobody(at, method, path, body) }, { status: (isSecret && refused) || usual });
  }
});

test('another account of the machine cannot join a cluster that has no TLS', needsRoot, async (t) => {
  const { nodes } = await startCluster(t);
  const flagOf = (node, flag) => node.child.spawnargs[node.child.spawnargs.lastIndexOf(flag) + 1];
  const flags = ['--node-id', '--cluster-listen', '--peers', '--shards'].flatMap((flag) => [flag, flagOf(nodes[2], flag)]);
  await stop(nodes[2]);
  // The build directory may be closed to that account.
  const home = newFolder(t);
  chmodSync(home, 0o777);
  cpSync(join(binDir, 'eventd'), join(home, 'eventd'), { dereference: true });
  const stranger = spawn(join(home, 'eventd'), [...flags, '--listen', '127.0.0.1:0', '--data-dir', join(home, 'data')],
    { uid: nobody, gid: nobody, cwd: '/', stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(stranger, 'exit');
  let log = '';
  stranger.stderr.on('data', (text) => log += text);
  try {
    await until(() => log, /must run as the same user or group/);
    has(await new Scene(t, nodes[0]).get('/v1/cluster'), { shards: (all) => all.every((x) => x.health !== 'ok') });
  } finally {
    stranger.kill('SIGKILL');
    await ended;
  }
});

test('a delivery does not count as the owner of the node', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  await at.publish(events(1));
  for (const [name, path] of [['backup', '/v1/backup'], ['user', '/apis/eventd.dev/v1/amqpusers']]) {
    await at.create('Subscription', name, { spec: { channel: channelRef('c'), subscriber: { uri: at.url(path) }, delivery: { retry: 0 } } },
      { start: 'earliest' });
    await until(() => at.get(`subscriptions/${name}/failed`), { items: [{ status: 403 }] });
  }
});

test('secured data and its backup are served only with authentication, or --insecure', async (t) => {
  const [dir, restored, other] = [1, 2, 3].map(() => newFolder(t));
  const backup = join(other, 'backup');
  const node = await launchSecured(t, ['--data-dir', dir]);
  has(await run('eventctl backup', backup, '--kubeconfig', node.file('admin.kubeconfig')), { code: 0 });
  await stop(node);
  const start = async (folder, ...more) => run('eventd --listen', `127.0.0.1:${await freePort()}`, '--data-dir', folder, ...more);
  has(await start(restored, '--restore', backup), { code: 2, err: /without --restore, which has succeeded.*--tls.*--insecure/ });
  has(await start(join(other, 'only'), '--restore', backup, '--restore-only'), { code: 0 });
  has(await start(dir, '--salvage'), { code: 0, out: '' });
  rmSync(node.file('admin.token'));
  for (const folder of [dir, restored]) {
    has(await start(folder), { code: 2, err: /would serve it to anybody/ });
    await stop(await launch(t, ['--data-dir', folder, '--insecure']));
  }
});

test('files are private, also in an open folder, after an older release, and behind a redirection', async (t) => {
  const umask = process.umask(0o022);
  t.after(() => process.umask(umask));
  const dir = newFolder(t);
  chmodSync(dir, 0o755);
  writeFileSync(join(dir, 'notes.txt'), 'not of eventd');
  const open = () => readdirSync(dir).filter((name) => statSync(join(dir, name)).mode & 0o077);
  const node = await launch(t, ['--data-dir', dir]);
  await new Scene(t, node).createChannel();
  const file = join(newFolder(t), 'backup');
  const output = openSync(file, 'w');
  has(spawnSync(join(binDir, 'eventctl'), ['--server', node.url, 'backup', '-'], { stdio: ['ignore', output, 'ignore'] }), { status: 0 });
  closeSync(output);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  await stop(node);
  assert.deepEqual(open(), ['notes.txt']);
  for (const name of readdirSync(dir).filter((x) => /\.(sst|log)$|^MANIFEST/.test(x)))
    chmodSync(join(dir, name), 0o644);
  await stop(await launch(t, ['--data-dir', dir]));
  assert.deepEqual(open(), ['notes.txt']);
});

test('behind a proxy, a Subscription to an inner server waits for the operator, and keeps its attempts', async (t) => {
  const sink = await startSink(t);
  const { host } = new URL(sink.url);
  const dir = newFolder(t);
  const start = async (...flags) => new User(t, await launchChecking(t, ['--tls', '--data-dir', dir, ...flags]), 'npm');
  let at = await start();
  await at.createChannel();
  await at.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri: sink.url }, delivery: { retry: 0 } } },
    { start: 'earliest' });
  for (const [i, flags] of [['--public-url', 'https://events.example'], ['--trusted-proxy', '10.0.0.1/32']].entries()) {
    await stop(at.node);
    at = await start(...flags);
    await at.publish(events(1, i));
    await until(() => at.get(at.pathOf('Subscription', 's')),
      { status: { eventd: { lastError: new RegExp(`needs --allow-target ${host}`), failed: 0, lag: i + 1 } } });
  }
  assert.equal(sink.deliveries.length, 0);
  await stop(at.node);
  await start('--public-url', 'https://events.example', '--allow-target', host);
  await sink.wait(2);
});

test('the log shows no token from a mistyped URL', async (t) => {
  const at = new Scene(t, await launch(t, ['--log-level', 'trace']));
  for (const slip of ['&token=', ';token=', '%3Ftoken=', '/token=', '/', '?tokn='])
    has(await at.http('POST', `/npm/hook${slip}s3cret`, {}), { status: (x) => x >= 400 });
  await at.http('POST', '/npm/last', {});
  await until(() => at.node.log, /npm\/last/);
  assert.doesNotMatch(at.node.log, /s3cret/);
});
