// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The threads that all clients share do no long work, and call no file system.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import test from 'node:test';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { binDir, inFolder, inTime, launch, startSink } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { newAuthority } from '../support/issuers.mjs';
import { needsTo } from '../support/privileges.mjs';
import { Scene, event } from '../support/scene.mjs';
import { User, newFolder, replaceFile, startSecured, textOf, trust } from '../support/secured.mjs';

/** An actor that runs on a worker now may run on an I/O thread next time. */
const shared = /^eventd\.(io|stand-in|actors)$/;

const threadsOf = ({ pid }, name) => readdirSync(`/proc/${pid}/task`).filter((id) => {
  try {
    return name.test(textOf(`/proc/${pid}/task/${id}/comm`).trim());
  } catch {
    return false; // It has just ended.
  }
});

/** The processor time of these threads. A busy machine does not change it. */
const ticksOf = (node, name) => threadsOf(node, name)
  .flatMap((id) => textOf(`/proc/${node.pid}/task/${id}/stat`).split(' ').slice(13, 15))
  .reduce((sum, x) => sum + Number(x), 0);

test('costly filters and large manifests are left to other threads', async (t) => {
  const at = new Scene(t, await launch(t, ['--io-threads', '1']));
  await at.createChannel();
  const long = 'a'.repeat(900_000);
  for (const [id, data] of ['z', long, 'a', `${long}z`, 'z'].entries())
    await at.publish([event(id, { data })]);
  const filter = `data LIKE '%${'a'.repeat(50)}_b%' OR data LIKE '%z%'`;
  const path = `channels/c/events?filter=${encodeURIComponent(filter)}`;
  const ids = ['0', '3', '4'];
  const it = (name, body) => t.test(name, async () => {
    const used = () => [shared, /compute/].map((x) => ticksOf(at.node, x));
    const before = used();
    await body();
    const [here, there] = used().map((x, i) => x - before[i]);
    has({ here, there }, () => here < there);
  });

  await it('a read', async () => has(pluck(await at.get(path), 'id'), ids));
  await it('a WebSocket', async () => {
    const session = await at.subscribe({ filter, from: 'earliest' });
    has(pluck(await session.take(3, 'event'), 'offset'), ids.map(Number));
    session.socket.terminate();
  });
  await it('a Subscription', async () => {
    const sink = await startSink(t);
    await at.share({ filter, ordering: 'ordered' }, { subscriber: { uri: sink.url } });
    has((await sink.wait(3)).map((x) => x.headers['ce-id']), ids);
  });
  await it('a trace', async () => {
    has(await at.get('channels/c/trace?offset=1'), { subscriptions: [{ state: 'filtered' }] });
    await at.remove('Subscription', 'jobs');
  });
  await it('an EventSource', async () => {
    const source = at.listen(`${path}&from=4`);
    await source.next({ id: '4' });
    for (const id of [5, 6, 7])
      await at.publish([event(id, { data: id === 7 ? `${long}z` : long })]);
    has(await source.next('message'), { id: '7' });
  });
  await it('YAML', async () => {
    const yaml = `data:\n${range(40_000).map((i) => `  k${i}: v\n`).join('')}`;
    has(await at.http('POST', at.pathOf('ConfigMap'), yaml, { 'content-type': 'application/yaml' }),
      { status: 422, body: { field: 'metadata' } });
  });
});

const needsStrace = needsTo('trace a process', 'strace -D -o "|cat" true | grep -q exit_group');

/** Starts a secured node under strace, with a file as its standard error. */
const startTraced = (t, options, flags = []) => inFolder(t, async (dir) => {
  const node = await startServer(t, 'sh', ['-c', 'exec "$@" 2>"$0"', join(dir, 'stderr'),
    'strace', '-D', '-f', '-y', '-o', join(dir, 'calls'), ...options,
    join(binDir, 'eventd'), '--listen', '127.0.0.1:0', '--data-dir', join(dir, 'data'),
    '--shards', '2', '--tls', ...flags], /^ready (.*)/);
  trust(join(dir, 'data/access/ca.crt'));
  const token = textOf(join(dir, 'data/access/admin.token')).trim();
  return new User(t, Object.assign(node, { dir, token }));
});

test('only the log is written on a shared thread', needsStrace, async (t) => {
  const authority = newAuthority(t);
  const certificates = newFolder(t);
  const tokens = replaceFile(join(newFolder(t), 'tokens'), '');
  // eventd knows "localhost" without a lookup, so this is another name for it.
  const host = /^127\.0\.0\.1\s+(?!localhost\s)(\S+)/m.exec(textOf('/etc/hosts'))?.[1] ?? '127.0.0.1';
  const at = await startTraced(t,
    ['-e', 'trace=%file,%desc', '-E', `SSL_CERT_DIR=${certificates}`, '-E', 'SSL_CERT_FILE=/dev/null'],
    ['--token-auth-file', tokens, '--allow-target', '127.0.0.1', '--allow-target', host]);
  const threads = threadsOf(at.node, shared);

  const sink = await startSink(t);
  const secure = createServer(authority.issue('/CN=sink', { usage: 'serverAuth' }),
    (_, response) => response.setHeader('connection', 'close').end()).listen(0, '127.0.0.1');
  t.after(() => secure.close());
  await once(secure, 'listening');
  const [refused, delivered] = ['tlsClientError', 'request'].map((x) => once(secure, x));
  await at.createChannel();
  await at.share({}, { subscriber: { uri: `https://127.0.0.1:${secure.address().port}` } });
  await at.share({ filter: "UPPER(type) = 'A'" },
    { subscriber: { uri: sink.url.replace('127.0.0.1', host) } }, 'named');
  await at.publish([event(1)]);
  await sink.wait(1);
  await inTime(refused, 'the refusal of an unknown authority');
  const hash = execFileSync('openssl', ['x509', '-hash', '-noout', '-in', authority.certFile]);
  replaceFile(join(certificates, `${String(hash).trim()}.0`), authority.cert);
  await inTime(delivered, 'the delivery');
  const refusedAgain = once(secure, 'tlsClientError');
  replaceFile(join(certificates, `${String(hash).trim()}.0`), '');
  await at.publish([event(2)]);
  await inTime(refusedAgain, 'the refusal of a removed authority');

  await at.create('PingSource', 'p',
    { spec: { schedule: '0 0 1 1 *', timezone: 'Europe/Berlin', sink: { uri: sink.url } } });
  const token = 'a'.repeat(32);
  has(await at.as(token).whoami(), { status: 401 });
  replaceFile(tokens, `${token},ann\n`);
  await until(() => at.as(token).whoami(), { username: 'ann' });
  await (await at.subscribe({ from: 'earliest' })).next('event');
  (await at.join('m')).echoes();
  has(await at.call('call'), { status: 200 });
  has(await at.http('POST', '/v1/backup'), { status: 200 });
  for (const path of ['/metrics', '/readyz', '/openapi/v3', 'channels/c/trace?id=1', 'subscriptions/jobs/failed'])
    await at.get(path);
  await at.remove('Channel', 'c');

  const calls = textOf(join(at.node.dir, 'calls')).split('\n').slice(0, -1)
    .filter((x) => threads.includes(x.split(' ')[0]) && /^\d+ +\w+\((AT_FDCWD|"|\d+<\/)/.test(x));
  const log = /\/data\/(\d+\.log|SYNCED)/; // Both belong to the LOG WRITER's guarded write.
  const byMalloc = /overcommit_memory|\/sys\/devices\/system\/cpu|\/proc\/\w+\/maps/; // Once, and no disk.
  has(calls.some((x) => log.test(x)), true);
  if (readFileSync(join(binDir, 'eventd')).includes('__tsan_init')) {
    t.skip('NOT RUN: ThreadSanitizer reads symbols from files on any thread');
    return;
  }
  has(calls.filter((x) => !log.test(x) && !byMalloc.test(x)), []);
});

test('a node serves while nobody reads its log, and keeps the lines', async (t) => {
  const at = new Scene(t, await inFolder(t, (dir) => startServer(t, join(binDir, 'eventd'),
    ['--listen', '127.0.0.1:0', '--data-dir', dir, '--shards', '1'], /^ready (.*)/)));
  at.node.child.stderr.pause();
  const name = (i) => `${'n'.repeat(240)}-${i}`;
  for (const round of range(20))
    await Promise.all(range(50, round * 50).map((i) => at.create('ConfigMap', name(i))));
  await at.get('/metrics');
  at.node.child.stderr.resume();
  await until(() => at.node.log.match(/configmap .* created/g)?.length, 1000);
});

test('probes and metrics answer while every call on the data directory hangs', needsStrace, async (t) => {
  let tracer = null;
  t.after(() => tracer?.kill('SIGKILL')); // Before the node, which it would keep from ending.
  const at = await startSecured(t, ['--io-threads', '1']);
  const paths = String(execFileSync('find', [at.node.dir])).trim().split('\n');
  tracer = spawn('strace', ['-f', '-p', at.node.pid, '-o', '/dev/null',
    '-e', 'inject=%file,%desc:delay_enter=600s', ...paths.flatMap((x) => ['-P', x])]);
  if (/not permitted|Permission denied/.test(await once(tracer.stderr, 'data')))
    return t.skip('NOT RUN: this user may not attach strace to a process');
  const change = at.post('ConfigMap', 'm');
  await until(() => at.get('/metrics'), /^eventd_metrics_complete 0/m);
  has(await at.as().whoami(), { status: 401 });
  await at.get('/healthz');
  has(await at.http('GET', '/readyz'), { status: (x) => x === 200 || x === 503 });
  const token = () => at.http('POST', '/api/v1/namespaces/npm/serviceaccounts/none/token', {});
  await until(token, { status: 429 });
  await until(() => at.node.log, /audit log is behind.*selfsubjectreviews/);
  tracer.kill('SIGKILL');
  await change;
  await at.audited({ path: /selfsubjectreviews/ });
  await until(() => at.get('/metrics'), /^eventd_metrics_complete 1/m);
});
