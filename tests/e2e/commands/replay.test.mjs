// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The program replay with a real node, and with a stand-in for a failover.

import { execFile } from 'node:child_process';
import { existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { promisify } from 'node:util';

import { startCluster } from '../support/cluster.mjs';
import { binDir, inTime, soakOnly } from '../support/fixture.mjs';
import { Inbox, has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events, onOneNode } from '../support/scene.mjs';
import { newFolder, replaceFile } from '../support/secured.mjs';
import { follow, run, serve } from './command_tools.mjs';

const it = onOneNode('replay');

/** Fills the channel, and starts a sink. A `status` that returns nothing holds the request. */
async function stage(at, count, status = () => 204) {
  await at.createChannel();
  await at.publish(range(count).map((id) => event(id, { type: id % 2 ? 'odd' : 'even' })));
  const sink = Object.assign(new Inbox(), { status });
  const { url } = await serve(at.t, ({ headers }, response) => {
    const id = Number(headers['ce-id']);
    const reply = (code) => code && response.writeHead(code).end();
    sink.add({ id, headers, reply });
    reply(sink.status(id));
  });
  const program = `replay --server ${at.node.url} -n ${at.namespace}`;
  return {
    sink, url, file: join(newFolder(at.t), 'file'),
    ids: () => sorted(pluck(sink.all(), 'id')),
    replay: (...line) => run(program, ...line),
    start: (...line) => follow(at.t, program, ...line),
    subscribe: () => at.create('Subscription', 'billing',
      { spec: { channel: channelRef('c'), subscriber: { uri: url } } }, { start: 'latest' }),
  };
}

it('after a failed write, the file ends where the advice continues', async (at) => {
  const { file } = await stage(at, 0);
  for (const first of [0, 100, 200])
    await at.publish(range(100, first).map((id) => event(id, { data: 'x'.repeat(8_000) })));
  const limited = `trap '' XFSZ; ulimit -f 1500; exec "$@"`;
  const { stderr } = await promisify(execFile)('bash', ['-c', limited, '-', join(binDir, 'replay'),
    at.channel, '--server', at.node.url, '--output', file]).catch((failed) => failed);
  const next = Number(/File too large.*continue with --from \d+:(\d+)/s.exec(stderr)[1]);
  const lines = readFileSync(file, 'utf8').split('\n');
  has(lines.pop(), '');
  has(lines.map((line) => Number(JSON.parse(line).id)), range(next));
  has(next, (count) => count > 0);
});

it('after a full disk, --resume appends each event to stdout once', async (at) => {
  const { file } = await stage(at, 0);
  for (const first of [0, 100, 200])
    await at.publish(range(100, first).map((id) => event(id, { data: 'x'.repeat(8_000) })));
  const append = (limit) => promisify(execFile)('bash', ['-c', `trap '' XFSZ; ulimit -f ${limit}; exec "$@" >>"$0"`, file,
    join(binDir, 'replay'), at.channel, '--server', at.node.url, '--resume', `${file}.token`]).catch((failed) => failed);
  has((await append(1500)).stderr, /stdout: File too large.*\nthe same command continues from \S+ append with >>/);
  has((await append('unlimited')).stderr, /earlier runs wrote the first \d+ events/);
  has(readFileSync(file, 'utf8').trimEnd().split('\n').map((line) => Number(JSON.parse(line).id)), range(300));
});

/** Sends `signal` to a slow replay of channel c, once its token or stdout shows that it has begun. */
async function interrupt(start, signal, ...line) {
  const running = start('--channel c --speed 5/s', ...line);
  const said = text(running.child.stderr);
  if (line.includes('--output'))
    await until(() => readFileSync(line.at(-1), 'utf8'), /\n/);
  else
    await running.next();
  running.child.kill(signal);
  await inTime(running.ended, 'the tool');
  return said;
}

it('--resume continues only the file that it has written', async (at) => {
  const { replay, start, file } = await stage(at, 400);
  const resume = ['--resume', `${file}.token`, '--output'];
  writeFileSync(file, '');
  await interrupt(start, 'SIGINT', ...resume, file);
  const written = readFileSync(file);
  has(await replay('--channel c --filter type=odd --output', file), { code: 0 });
  const other = readFileSync(file, 'utf8');
  has(await replay('--channel c', ...resume, file), { code: 1, err: /has changed since the last run; remove \S+token to/ });
  has(readFileSync(file, 'utf8'), other);
  writeFileSync(file, written.subarray(1));
  has(await replay('--channel c', ...resume, file), { code: 1, err: /but the earlier runs wrote/ });
  rmSync(file);
  has(await replay('--channel c', ...resume, file), { code: 1, err: /No such file/ });
  writeFileSync(file, written);
  has(await replay('--channel c', ...resume, `${dirname(file)}/./file`), { code: 0 });
  has(readFileSync(file, 'utf8').trimEnd().split('\n').map((line) => Number(JSON.parse(line).id)), range(400));
});

it('a replay to stdout warns of repeats only after a kill', async (at) => {
  const { replay, start, file } = await stage(at, 400);
  for (const signal of ['SIGINT', 'SIGKILL']) {
    await interrupt(start, signal, '--resume', file);
    const { err } = has(await replay('--channel c --resume', file), { code: 0 });
    has(err.includes('may repeat its last events'), signal === 'SIGKILL');
  }
});

it('a replay that stops warns that the reader of its pipe may have lost events', async (at) => {
  const { file } = await stage(at, 400);
  const { stderr } = await promisify(execFile)('bash', ['-c', '"$@" | head -n 1', '-', join(binDir, 'replay'),
    at.channel, '--server', at.node.url, '--speed', '5/s', '--resume', file]);
  has(stderr, /if its reader has lost events, start over/);
});

it('after retention, a replay names the offsets that it misses', async (at) => {
  const { replay, start, file } = await stage(at, 390);
  await at.publish(events(10, 390));
  await interrupt(start, 'SIGINT', '--since', '1h', '--resume', file);
  await interrupt(start, 'SIGINT', '--to', '300', '--resume', `${file}2`);
  has(await run(`eventctl --server ${at.node.url} -n ${at.namespace} update channel c --retention-events 10`), { code: 0 });
  await until(() => at.http('GET', 'channels/c/events?from=389'), { status: 410 });
  has(await replay('--channel c --since 1h --resume', file),
    { err: /misses the offsets \d+ to 389; to read what is left, .* --to 400 in place of --since/ });
  has(await replay('--channel c --resume', `${file}2`), { err: /misses the offsets \d+ to 299; nothing of its range is left/ });
});

it('the advice to continue says that it omits failed events', async (at) => {
  const { replay, url } = await stage(at, 4, (id) => [204, 400, 204, 401][id]);
  has(await replay('--channel c --sink', url), { err: /continue with --from \d+:3 --to 4 \(this omits the events that failed/ });
});

it('--through sends the range, and names the command for its failures', async (at) => {
  const { replay, subscribe, ids } = await stage(at, 6, (id) => id === 4 ? 400 : 204);
  await subscribe();
  const line = '--channel c --since 1h --filter type=odd --through billing';
  has(await replay(line, '--dry-run'), { code: 0, out: 'would replay 3 events\n' });
  has(await replay('--channel other --last 1 --through billing'), { code: 4, err: /other/ });
  has(await replay(line), { code: 0, out: /^billing-\w+\n$/, err: /replayed 3 events/ });
  has(ids(), [1, 3, 5]);
  const { err } = has(await replay('--through billing --last 2'), { code: 6 });
  has(await run(/eventctl failed list.*/.exec(err)[0]), { code: 0, out: /400/ });
});

it('a replay outlives the tool, and can be listed, followed and cancelled', async (at) => {
  const { replay, start, subscribe, sink } = await stage(at, 1, () => undefined);
  await subscribe();
  const first = start('--through billing --from earliest');
  const said = text(first.child.stderr);
  const { line: name } = await first.next();
  const held = await sink.next();
  first.child.kill('SIGINT');
  has(await inTime(first.ended, 'the tool'), [6, null]);
  held.reply(204);
  has(await run(/follow it: (.*)/.exec(await said)[1]), { code: 0, err: /replayed 1 event / });
  const second = has(await replay('--through billing --last 1 --detach'), { code: 0 });
  has(await run(/cancel it: (.*)/.exec(second.err)[1]), { code: 0, out: `cancelled ${second.out}` });
  has(await replay('--through billing --list'), { out: RegExp(`^NAME.*\n${name} +done +1 .*\n$`) });
  has(await replay('--through billing --follow', second.out.trim()), { code: 3 });
});

it('--through takes a Trigger, but no name with two meanings', async (at) => {
  const { replay, subscribe, url, ids } = await stage(at, 1);
  await at.create('Broker', 'b');
  await until(() => at.http('GET', 'brokers/b/events'), { status: 200 });
  await at.publish(events(1, 7), 'brokers/b');
  await at.create('Trigger', 'billing', { spec: { broker: 'b', subscriber: { uri: url } } });
  has(await replay('--channel b --last 1 --through billing'), { code: 0 });
  await subscribe();
  has(await replay('--last 1 --through billing'), { code: 2, err: /trigger\/billing/ });
  has(await replay('--channel broker/b --last 1 --through trigger/billing'), { code: 0 });
  has(ids(), [7, 7]);
});

it('--through repeats its request under one name, and follows through a failover', async ({ t }) => {
  const answers = [{}, 503, { state: 'running' }, 503, ...range(4).map(() => ({ state: 'unknown' })),
    { state: 'done', delivered: 2, lost: 1 }];
  const { url, seen } = await serve(t, (_, response) => {
    const next = answers.shift();
    response.writeHead(next === 503 ? 503 : 200).end(JSON.stringify(next));
  });
  has(await run(`replay --server ${url} --through a/trigger/b --since 1h`),
    { code: 6, err: /waiting for the server.*failover.*not delivered: 1 event/s });
  has(seen.slice(1, 3), [/^POST .*name=b-/, seen[1]]);
});

it('a mistake or a dry run sends nothing, and changes no file', async (at) => {
  const { replay, url, ids, file } = await stage(at, 6);
  for (const words of [...['--from', '--to', '--since', '--last', '--filter'].map((x) => [x, '']),
    '--from 04:00', '--last 0', '--to 1 --to 5', '--last 1 --last 5', '--filter a=b --filter TRUE'])
    has(await replay(`--channel c --sink ${url}`, words), { code: 2 });
  for (const target of [`--sink ${url}`, `--output ${file}.out`]) {
    has(await replay(`--channel c --since 1h --to 4 --dry-run --resume ${file}`, target),
      { code: 0, out: 'would replay 4 events\n' });
  }
  has([ids(), readdirSync(join(file, '..'))], [[], []]);
});

it('--last counts the events that match, and a note counts those that wait', async (at) => {
  const { replay, url, ids } = await stage(at, 40);
  await run(`eventctl --server ${at.node.url} publish ${at.channel} --delay 1h`);
  has(await replay(`--channel c --last 3 --filter type=even --sink ${url}`),
    { code: 0, err: /leaves out 1 event / });
  has(ids(), [34, 36, 38]);
});

it('--parallel keeps that many requests open, each with the headers', async (at) => {
  const { replay, url, sink, ids, file } = await stage(at, 64, () => undefined);
  const ended = replay(`--channel c --sink ${url} --parallel 32 --speed 1000/s --header A:1`,
    `--header @${replaceFile(file, 'Authorization: Bearer x\r\n')}`);
  for (let round = 0; round < 2; round++) {
    const open = await sink.take(32, { headers: { a: '1', authorization: 'Bearer x' } });
    await sink.none();
    open.forEach((x) => x.reply(204));
  }
  has([await ended, ids()], [{ code: 0 }, range(64)]);
});

it('after SIGKILL, --resume sends the events that were refused or on their way', async (at) => {
  const { replay, start, url, sink, ids, file }
    = await stage(at, 20, (id) => id === 3 ? undefined : id === 5 ? 400 : 204);
  const line = `--channel c --last 19 --sink ${url} --parallel 4 --resume ${file}`;
  const first = start(line);
  await until(() => existsSync(file) && JSON.parse(readFileSync(file)),
    { next: 20, missing: [{ offset: 3 }, { offset: 5 }] });
  first.child.kill('SIGKILL');
  await inTime(first.ended, 'the tool');
  await at.publish(events(5, 20));
  sink.status = () => 204;
  has(await replay(line), { code: 0 });
  has([ids(), existsSync(file)], [sorted([...range(19, 1), 3, 5]), false]);
});

it('a replay from a time resumes at that time, also if nothing has arrived', async (at) => {
  const { replay, url, sink, ids, file } = await stage(at, 3, () => 401);
  const time = Date.parse((await at.get('channels/c/events'))[2].eventdtime) + 1;
  await until(() => Date.now() > time);
  await at.publish(events(2, 3));
  const line = `--channel c --since ${new Date(time).toISOString()} --sink ${url} --resume ${file}`;
  has(await replay(line), { code: 6, err: /401.*--through.*--header/ });
  sink.status = () => 204;
  has([await replay(line), ids()], [{ code: 0 }, [3, 3, 4]]);
});

test('--through follows its replay when the leader is killed', soakOnly, async (t) => {
  const cluster = await startCluster(t);
  const { subscribe, sink, ids } = await stage(new Scene(t, cluster.follower), 100);
  await subscribe();
  const ended = run(`replay --server ${pluck(cluster.nodes, 'url')}`,
    '--through npm/billing --since 1h --speed 30/s');
  await sink.take(40);
  await cluster.killLeader();
  has([await ended, [...new Set(ids())]], [{ code: 0, err: /replayed 100 events/ }, range(100)]);
});
