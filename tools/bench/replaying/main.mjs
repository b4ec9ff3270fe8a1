// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The runs and the report of tools/bench/replays.

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';

import { Receiver } from './receiver.mjs';
import { inTime, patienceMs, startNodes } from '../launcher.mjs';
import { cleanUp, cleanups, create, quantile, startEventd } from '../realtime/servers.mjs';

const usage = `usage: tools/bench/replays [--events 100000] [--rounds 3] [PROGRAMS]

Sends the same events through a signed Subscription of three nodes in three ways:
as its backlog, as its backlog while the leader is killed, and with
replay --through while the leader is killed. Prints the medians of the rounds.
Fails unless all events arrive, each with a valid signature.
PROGRAMS is the folder with eventd and replay; by default build/release/bin.`;

const ways = [
  { title: 'backlog' },
  { title: 'backlog, leader killed', kills: true },
  { title: 'replay, leader killed', kills: true, replays: true },
];

const objects = '/apis/messaging.knative.dev/v1/namespaces/default';
const key = randomBytes(32);
const runMaxMs = 600_000;

async function ask(node, method, path, body, type = 'application/json') {
  const answer = await fetch(node.url + path, { method, body: JSON.stringify(body), headers: { 'content-type': type } });
  const text = await answer.text();
  if (!answer.ok)
    throw new Error(`${method} ${path}: ${text}`);
  return text && JSON.parse(text);
}

/** Returns the shards once the leads are spread evenly, so that none moves during a run. */
async function settledShards(node) {
  for (const endMs = performance.now() + 2 * patienceMs; performance.now() < endMs; await sleep(200)) {
    const { nodes, shards } = await ask(node, 'GET', '/v1/cluster');
    const leads = nodes.map((x) => x.leads);
    if (shards.every((x) => x.health === 'ok') && Math.max(...leads) - Math.min(...leads) <= 1)
      return shards;
  }
  throw new Error('the cluster does not settle');
}

async function prepare(plan) {
  const nodes = await startNodes((flags) => startEventd(plan, ...flags));
  const [node] = nodes;
  await settledShards(node);
  const channel = await create(node, 'Channel', { name: 'orders' });
  await ask(node, 'POST', '/api/v1/namespaces/default/secrets',
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'keys' }, stringData: { key: `whsec_${key.toString('base64')}` } });
  for (let first = 0; first < plan.events; first += 100) {
    const batch = Array.from({ length: Math.min(100, plan.events - first) }, (_, i) => (
      { specversion: '1.0', id: String(first + i), source: '/shop', type: 'order.paid', data: { note: randomBytes(128).toString('hex') } }));
    await ask(node, 'POST', '/default/orders', batch, 'application/cloudevents-batch+json');
  }
  const { shard } = (await ask(node, 'GET', `${objects}/channels/orders`)).status.eventd;
  return { ...plan, nodes, channel, shard };
}

function replay(programs, node) {
  const running = promisify(execFile)(resolve(programs, 'replay'), ['--server', node.url,
    '--channel', 'orders', '--since', '24h', '--filter', "type = 'order.paid'", '--through', 'billing']);
  cleanups.push(() => running.child.kill());
  return running;
}

/** The time runs from the command that starts the delivery until the last event has arrived. */
async function measure({ programs, events, nodes, channel, shard }, { title, kills, replays }) {
  const leader = nodes[(await settledShards(nodes[0])).find((x) => x.shard === shard).leader - 1];
  const other = nodes.find((x) => x !== leader);
  const receiver = new Receiver();
  const uri = await receiver.listen();
  const arrival = (wanted) => new Promise((done) => {
    receiver.on('count', (n) => n === wanted && done(performance.now()));
  });
  const subscribe = (start) => create(other, 'Subscription',
    { name: 'billing', annotations: { 'eventd.dev/start': start, 'eventd.dev/signing-secret': 'keys' } }, { channel, subscriber: { uri } });
  if (replays)
    await subscribe('latest');
  if (kills)
    arrival(Math.ceil(events / 2)).then(() => leader.child.kill('SIGKILL'));
  const beganMs = performance.now();
  const [endedMs] = await inTime(Promise.all([arrival(events), replays ? replay(programs, other) : subscribe('earliest')]), title, runMaxMs);
  const result = { ms: endedMs - beganMs, pauseMs: receiver.longestPauseMs, repeats: receiver.requests.length - events };
  if (kills)
    await leader.ended.then(leader.start);
  await settledShards(other);
  await ask(other, 'DELETE', `${objects}/subscriptions/billing`);
  const invalid = receiver.finish(key);
  if (invalid > 0)
    throw new Error(`${title}: ${invalid} signatures are not valid`);
  console.error(`${title}: ${Math.round(result.ms)} ms, with a pause of ${Math.round(result.pauseMs)} ms`);
  return result;
}

function report(events, results) {
  const medians = (value) => results.map((runs) => quantile(runs.map(value), 0.5));
  const rates = medians((x) => 1000 * events / x.ms);
  const columns = {
    'events/s': rates.map(Math.round),
    'to backlog': rates.map((x) => (x / rates[0]).toFixed(2)),
    'to killed backlog': rates.map((x) => (x / rates[1]).toFixed(2)),
    'longest pause ms': medians((x) => x.pauseMs).map(Math.round),
    'events/s without it': medians((x) => 1000 * events / (x.ms - x.pauseMs)).map(Math.round),
    'repeats': medians((x) => x.repeats),
  };
  console.log([''.padEnd(22), ...Object.keys(columns)].join('  '));
  for (const [i, { title }] of ways.entries())
    console.log([title.padEnd(22), ...Object.entries(columns).map(([name, x]) => String(x[i]).padStart(name.length))].join('  '));
  console.log(`In each run, all ${events} events arrived with valid signatures.`);
}

async function main() {
  const { values, positionals } = parseArgs({
    allowPositionals: true, options: { events: { type: 'string' }, rounds: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
  });
  if (values.help)
    return console.log(usage);
  const [events, rounds] = [Number(values.events ?? 100_000), Number(values.rounds ?? 3)];
  if (![events, rounds].every((x) => Number.isInteger(x) && x > 0) || positionals.length > 1)
    throw new Error(usage);
  const setup = await prepare({ events, programs: positionals[0] ?? fileURLToPath(new URL('../../../build/release/bin', import.meta.url)) });
  const results = ways.map(() => []);
  for (let round = 0; round < rounds; ++round) {
    for (const [i, way] of ways.entries())
      results[i].push(await measure(setup, way));
  }
  report(events, results);
}

// The launcher ends the nodes at an exit, but not at a signal.
for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => process.exit(130));

await main().catch((error) => {
  console.error(error.message);
  process.exitCode = 1;
}).finally(cleanUp);
