// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// `eventctl backup` and `eventd --restore`. engines/nats.test.mjs has channels in an engine.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync, existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync,
} from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { startNodes } from '../../../tools/bench/launcher.mjs';

import { eventctl, run, startClient } from '../support/client_tools.mjs';
import { settled, startCluster } from '../support/cluster.mjs';
import { bearer, binDir, inTime, launch, patienceMs, soakOnly, startSink } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events } from '../support/scene.mjs';
import { User, bindingOf, launchSecured, newFolder } from '../support/secured.mjs';
import { incompressible } from '../support/stored_data.mjs';

const failureOf = (running) => running.then(() => assert.fail('it has succeeded'), (x) => x);
const all = (at, channel = 'c') => eventctl(at.node, 'read', `npm/${channel}`)
  .then(({ stdout }) => stdout.split('\n').slice(0, -1).map((x) => JSON.parse(x)));
const epochOf = async (at, channel = 'c') =>
  (await at.http('GET', `channels/${channel}/events?limit=1`)).headers['eventd-epoch'];
const hasCheckpoint = (node) => existsSync(join(node.dir, 'checkpoint.partial'));

async function backUp(t, node, ...flags) {
  const file = join(newFolder(t), 'backup');
  return { file, ...await eventctl(node, 'backup', file, ...flags) };
}

async function kill(node, signal = 'SIGKILL') {
  node.child.kill(signal);
  return inTime(node.ended, 'the stop');
}

/** Publishes to `c` until `stop()`, which returns the number of acknowledged events. */
function keepPublishing(at) {
  const load = { count: 0, isOver: false };
  const running = (async () => {
    for (; !load.isOver; load.count += 5)
      await at.publish(range(5, load.count).map((n) => event(n, { data: { n } })));
    return load.count;
  })();
  load.stop = () => {
    load.isOver = true;
    return running;
  };
  return load;
}

/** Makes channels on all shards, which get the events of `c` in their order. */
async function addCopies(at) {
  const names = range(4).map((n) => `copy${n}`);
  for (const name of names) {
    await at.createChannel(name);
    await at.create('Subscription', name,
      { spec: { channel: channelRef('c'), subscriber: { ref: channelRef(name) } } },
      { start: 'earliest', ordering: 'ordered' });
  }
  return (now, wanted) => Promise.all(names.map((name) =>
    until(async () => pluck(await all(now, name), 'id'), pluck(wanted, 'id'))));
}

test('a backup under load has all that was acknowledged, and subscriptions and sources go on', async (t) => {
  const directory = newFolder(t);
  const flags = ['--file-dir', directory];
  const at = new Scene(t, await launch(t, flags));
  const sink = await startSink(t);
  await at.createChannel();
  await at.createChannel('brief', { durability: 'memory' });
  await at.createChannel('lines', { 'dedup-window': 'PT0S' });
  const areCopied = await addCopies(at);
  await at.create('FileSource', 's',
    { spec: { directory, pattern: 'log', mode: 'Lines', sink: { ref: channelRef('lines') } } });
  await at.create('Subscription', 'out',
    { spec: { channel: channelRef('lines'), subscriber: { uri: sink.url } } }, { ordering: 'ordered' });
  await until(() => at.get(at.pathOf('FileSource', 's')),
    { status: { conditions: (x) => x?.every(({ status }) => status === 'True') } });
  await at.create('Subscription', 'loop',
    { spec: { channel: channelRef('lines'), subscriber: { ref: channelRef('lines') }, delivery: { retry: 0 } } });
  writeFileSync(`${directory}/log`, 'a\nb\n');
  const failed = (await until(() => at.get('subscriptions/loop/failed'), { total: 2 })).items;
  await until(() => at.get(at.pathOf('Subscription', 'out')), { status: { eventd: { offset: 2 } } });
  has(await at.http('POST', 'subscriptions/out/replays?from=latest'), { status: 201 });
  await kill(at.node, 'SIGTERM'); // This stores the cursor.
  await at.node.start();

  const load = keepPublishing(at);
  const before = await until(() => load.count, (n) => n >= 50);
  const { file, stdout } = await backUp(t, at.node);
  await load.stop();
  has(stdout, /does not have the events of these channels:\n {2}npm\/brief \(in memory\)\n$/);
  has([statSync(file).mode & 0o777, hasCheckpoint(at.node)], [0o600, false]);
  const original = await all(at);
  await kill(at.node);

  appendFileSync(`${directory}/log`, 'c\n');
  const copy = new Scene(t, await launch(t, [...flags, '--restore', file]));
  const restored = await all(copy);
  assert.ok(restored.length >= before);
  assert.deepEqual(restored, original.slice(0, restored.length));
  await copy.publish([event(0, { data: { n: 0 } }), event('new')]); // The first is a duplicate.
  await areCopied(copy, [...restored, event('new')]);
  has((await sink.wait(3)).map((x) => String(x.body)), ['a', 'b', 'c']);
  has(pluck(await all(copy, 'lines'), 'data'), ['a', 'b', 'c']);
  await until(() => copy.get('subscriptions/loop/failed'), { items: [...failed, { offset: 2 }] });
  await until(() => copy.get('subscriptions/out/replays'), { items: [] });
  await copy.publish(events(1), 'brief');

  await kill(copy.node);
  const again = new Scene(t, await launch(t, [...flags, '--data-dir', copy.node.dir]));
  has(await all(again), { length: restored.length + 1 });
  await kill(again.node);
});

test('after a restore, readers are told of the gap, and no number comes twice', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  await at.create('Group', 'g');
  await at.publish(events(2));
  await at.createChannel('rancher');
  const rancher = `/v3/projects/npm/subscribe?eventNames=a&lastEventId=${await epochOf(at, 'rancher')}:-1`;
  await at.connect(rancher);
  const { file } = await backUp(t, at.node);
  const token = join(newFolder(t), 'token');
  const replay = (node) => run(join(binDir, 'replay'),
    ['--server', node.url, '--channel', 'npm/c', '--output', `${token}.out`, '--resume', token]);

  /** Goes on after the backup, and returns the numbers that this has used. */
  async function goOn(now) {
    await now.publish(events(3, 2));
    await now.createChannel('later');
    await now.join('m');
    const { revision, fence } = await now.members();
    const version = (await now.get(now.pathOf('Channel'))).metadata.resourceVersion;
    return { epoch: await epochOf(now), later: await epochOf(now, 'later'), revision, fence, version };
  }

  let old = await goOn(at);
  for (const round of ['the first restore', 'the same backup again']) {
    const copy = new Scene(t, await launch(t, ['--restore', file]));
    const now = await goOn(copy);
    for (const name of ['epoch', 'revision', 'fence', 'version'])
      assert.ok(Number(now[name]) > Number(old[name]) + 10, `${round}: ${name}`);
    assert.notEqual(now.later, old.later);
    const last = `${old.epoch}:3`;
    has(await copy.http('GET', `channels/c/events?from=4&epoch=${old.epoch}`),
      { status: 410, body: { detail: /restored from a backup/ } });
    has(await copy.listen('channels/c/events', { 'last-event-id': last }).next(), { op: 'error', code: 410 });
    has((await copy.subscribe({ recover: last })).first, { gap: 'epoch', from: 0, recovered: false });
    await assert.rejects(copy.connect(rancher), /410/);
    const gaps = [];
    startClient(t, copy.node.url).subscribe('npm/c', () => {}, { recover: last, onGap: (x) => gaps.push(x) });
    await until(() => gaps, [{ gap: 'epoch' }]);
    for (const reading of [
      () => eventctl(copy.node, 'read', 'npm/c', '--from', last),
      () => eventctl(copy.node, 'watch', 'npm/c', '--from', last),
      () => {
        writeFileSync(`${token}.out`, '');
        writeFileSync(token, JSON.stringify({
          version: 1, source: copy.node.url, channel: 'npm/c', epoch: old.epoch, next: 3, to: '5',
          target: `file:${token}.out`, output_bytes: 0, events: 3, bytes: 0, failures: 0,
        }));
        return replay(copy.node);
      },
    ])
      has(await failureOf(reading()), { code: 4, stderr: /restored from a backup/ });
    has((await eventctl(copy.node, 'read', 'npm/c', '--from', `${now.epoch}:4`)).stdout, /^[^\n]*"id":"4"[^\n]*\n$/);
    has(await copy.http('GET', `${copy.pathOf('Channel')}?watch=true&resourceVersion=${old.version}`),
      (x) => x.status === 410 || /"code":410/.test(x.bytes));
    old = now;
  }
});

test('the backup of a follower, or of the last node, grows into a cluster again', async (t) => {
  const cluster = await startCluster(t);
  const [first, second, last] = cluster.nodes;
  const at = new Scene(t, first);
  await at.createChannel();
  const areCopied = await addCopies(at);
  const load = keepPublishing(at);
  const before = await until(() => load.count, (n) => n >= 30);
  const { file } = await backUp(t, second);
  await load.stop();
  const original = await all(at);
  const { clusterId } = await at.get('/v1/cluster');
  await until(async () => (await at.get('/v1/cluster')).shards,
    (x) => x?.every(({ replicas }) => replicas.every(({ lag }) => lag === 0)));
  await Promise.all([kill(first), kill(second)]);
  has(await failureOf(backUp(t, last)), { stderr: /--without-majority/ });
  const rescued = await backUp(t, last, '--without-majority');
  has(rescued.stdout, /may lack/);
  await kill(last);

  const alone = new Scene(t, await launch(t, ['--restore', file]));
  const restored = await all(alone);
  assert.ok(restored.length >= before);
  assert.deepEqual(restored, original.slice(0, restored.length));
  await areCopied(alone, restored);
  await kill(alone.node);

  // The others are not ready before they are added.
  const flags = await startNodes((own) => [...own, '--shards', '3', '--election-timeout-ms', '800']);
  const one = await launch(t, [...flags[0], '--restore', rescued.file]);
  const others = flags.slice(1).map((own) => launch(t, own));
  for (const [i, own] of flags.entries())
    if (i > 0)
      await eventctl(one, 'cluster', 'add', `${i + 1}=${own[own.indexOf('--cluster-listen') + 1]}`);
  const grown = new Scene(t, Object.assign((await Promise.all(others))[0], { mayElect: true }));
  await settled(one);
  assert.notEqual((await grown.get('/v1/cluster')).clusterId, clusterId);
  await kill(one);
  await grown.publish([event('new')]);
  await until(() => all(grown).catch(() => []), [...original, event('new')]);
  await until(() => grown.get('channels/copy0/events?limit=10000'), { length: original.length + 1 });
  await backUp(t, grown.node);
});

/** Writes frames as docs/internals/storage-format.md describes them. */
function forged(...frames) {
  let crc = 0;
  return Buffer.concat([Buffer.from('eventd backup 1\n'), ...frames.map(([kind, text]) => {
    const bytes = Buffer.from(`${kind}....${text}....`);
    bytes.writeUInt32LE(text.length, 1);
    crc = ~bytes.subarray(0, -4).reduce((sum, byte) =>
      range(8).reduce((x) => x >>> 1 ^ (x & 1 ? 0x82f63b78 : 0), sum ^ byte), ~crc);
    bytes.writeInt32LE(crc, bytes.length - 4);
    return bytes;
  })]);
}

test('a restore refuses a bad file or a used directory, and leaves nothing behind', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  await at.publish(events(20));
  const { file } = await backUp(t, at.node);
  const good = readFileSync(file);
  const folder = newFolder(t);
  const [bad, dir] = ['bad', 'data'].map((name) => join(folder, name));
  const words = ['--listen', '127.0.0.1:0', '--data-dir', dir];
  const refuses = async (flags, stderr) => has(await failureOf(
    run(join(binDir, 'eventd'), [...words, ...flags], { timeout: patienceMs })), { code: 2, stderr });
  const flipped = (i) => Buffer.from(good).fill(good[i] ^ 1, i, i + 1);
  const withFile = (name) => forged(['a', '{}'], ['f', name], ['d', 'x'], ['e', '']);
  for (const [bytes, why] of [
    ['', /bad is empty/],
    ['apiVersion: v1\nkind: List\n', /not a file that eventctl backup has made/],
    ['eventd backup 2\n', /newer version/],
    ...[8, good.length >> 1, good.length - 9, good.length - 1].map((n) => [good.subarray(0, n), /cut short/]),
    ...[30, good.length >> 1, good.length - 1].map((i) => [flipped(i), /damaged|cut short/]),
    [Buffer.concat([good, good]), /more after its end/],
    ...['../../out', join(folder, 'out'), 'access/../../../out', 'access/..', 'DAMAGED']
      .map((name) => [withFile(name), /does not belong in a backup/]),
    [withFile('1.sst'), /has no database/],
  ]) {
    writeFileSync(bad, bytes);
    await refuses(['--restore', bad], why);
    has(readdirSync(folder), ['bad']);
  }
  await refuses(['--restore', `${bad}.missing`], /No such file/);
  await refuses(['--restore', file, '--node-id', '2', '--cluster-listen', '127.0.0.1:1', '--peers', '1=127.0.0.1:2'],
    /is node 1/);

  // This restore waits for the rest of its file, and is killed.
  const pipe = join(folder, 'pipe');
  await run('mkfifo', [pipe]);
  const stuck = spawn(join(binDir, 'eventd'), [...words, '--restore', pipe], { stdio: 'ignore' });
  const feeder = spawn('sh', ['-c', 'exec >"$1"; head -c 2000 "$0"; exec sleep 600', file, pipe], { stdio: 'ignore' });
  t.after(() => [stuck, feeder].map((x) => x.kill('SIGKILL')));
  await until(() => existsSync(join(dir, 'restore.partial')));
  await refuses(['--restore', file], /another restore/);
  stuck.kill('SIGKILL');
  await once(stuck, 'exit');
  await refuses([], /has not finished/);

  mkdirSync(join(dir, 'lost+found'));
  const copy = await launch(t, ['--data-dir', dir, '--restore', file]);
  has(await all(new Scene(t, copy)), events(20));
  await kill(copy);
  const files = readdirSync(dir);
  await refuses(['--restore', file], /is not empty/);
  has(readdirSync(dir), files);
});

test('a node makes one backup at a time, and cleans up however it ends', async (t) => {
  const node = await launch(t, ['--idle-timeout', '600']);
  const at = new Scene(t, node);
  await at.createChannel();
  // This is more than the sockets hold.
  for (const n of range(32))
    await at.publish([event(n, { data: incompressible(900_000) })]);
  const stall = async () => {
    const ask = () => request(`${node.url}/v1/backup`, { method: 'POST', agent: false }).end();
    const [answer] = await until(() => once(ask(), 'response'), ([x]) => x.statusCode !== 409);
    t.after(() => answer.destroy());
    has(answer.on('error', () => {}).statusCode, 200);
    return answer;
  };
  const stalled = await stall();
  has(hasCheckpoint(node), true);
  await at.publish([event('meanwhile')]);
  const folder = newFolder(t);
  const file = join(folder, 'backup');
  writeFileSync(file, 'older');
  has(await failureOf(eventctl(node, 'backup', file)), { code: 4, stderr: /making a backup already, for .* at 127.0.0.1/ });
  has([readdirSync(folder), readFileSync(file, 'utf8')], [['backup'], 'older']);
  stalled.destroy();
  await until(() => !hasCheckpoint(node));

  await stall();
  await kill(node);
  await node.start();
  has(hasCheckpoint(node), false);
  await stall();
  has([await kill(node, 'SIGTERM'), hasCheckpoint(node)], [[0, null], false]);

  const impatient = await launch(t, ['--data-dir', node.dir, '--idle-timeout', '1', '--log-level', 'warn']);
  node.url = impatient.url;
  await stall();
  await until(() => /stopped reading/.test(impatient.log) && !hasCheckpoint(node));
  await until(async () => String(await at.get('/metrics')), /backup.*code="500"} 1/);
  await kill(impatient);
});

test('a backup ends if it is slow and another is asked for, or if its right ends', soakOnly, async (t) => {
  const admin = new User(t, await launchSecured(t, ['--idle-timeout', '18', '--log-level', 'warn']));
  await admin.createChannel();
  for (const n of range(32))
    await admin.publish([event(n, { data: incompressible(900_000) })]);
  const user = await admin.account('user');
  await admin.create('ClusterRoleBinding', 'all', bindingOf('ClusterRole', 'cluster-admin', user.subject));
  await admin.settle();
  const readSlowly = async () => {
    const answer = await fetch(user.url('/v1/backup'), { method: 'POST', headers: bearer(user.token) });
    has(answer.status, 200);
    const write = (piece) => sleep(piece.length / 100);
    answer.body.pipeTo(new WritableStream({ write }), { signal: t.signal }).catch(() => {});
  };
  await readSlowly();
  has(await admin.http('POST', '/v1/backup'), { status: 409 });
  await until(async () => (await admin.http('POST', '/v1/backup')).status, 200);
  await admin.audited({ resource: 'backups', status: 500, reason: /too slowly/ }, 'changes');
  await readSlowly();
  await admin.remove('ClusterRoleBinding', 'all');
  await admin.audited({ resource: 'backups', user: user.name, reason: /cannot/ });
  await until(async () => String(await admin.get('/metrics')), /backup.*code="500"} 2/);
});

test('only an administrator gets a backup, and tokens and certificates outlast it', async (t) => {
  const admin = new User(t, await launchSecured(t));
  await admin.createChannel();
  const user = await admin.account('user');
  for (const role of ['view', 'edit', 'admin'])
    await admin.create('ClusterRoleBinding', role, bindingOf('ClusterRole', role, user.subject));
  await admin.create('RoleBinding', 'all', bindingOf('ClusterRole', 'cluster-admin', user.subject));
  await admin.settle();
  has(await user.http('POST', '/v1/backup'), { status: 403 });
  has(await admin.as().http('POST', '/v1/backup'), { status: 401 });
  has(await admin.http('GET', '/v1/backup'), { status: 405 });
  for (const origin of [admin.node.url, 'https://page.example'])
    has(await admin.http('POST', '/v1/backup', undefined, { origin }), { status: 403 });
  const { file } = await backUp(t, admin.node, '--kubeconfig', admin.node.file('admin.kubeconfig'));
  await admin.audited({ user: 'system:admin', verb: 'create', resource: 'backups', status: 200 }, 'changes');

  const restoring = ['--restore', file, '--log-level', 'warn'];
  await assert.rejects(launch(t, restoring), /would serve it to anybody.*--tls/);
  const copy = await launchSecured(t, restoring);
  assert.deepEqual(readFileSync(copy.file('ca.crt')), readFileSync(admin.node.file('ca.crt')));
  has([statSync(copy.file('token.key')).mode & 0o077, statSync(copy.file('.')).mode & 0o077], [0, 0]);
  await user.on(copy).publish(events(1));
  has(await admin.on(copy).whoami(), { username: 'system:admin' });
});
