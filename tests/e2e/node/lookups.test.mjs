// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lookups by id, subject and type use an index, and so read little of the log.

import { existsSync, readFileSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { run } from '../commands/command_tools.mjs';
import { BrokerScene, ofType, withIds } from '../support/broker_scene.mjs';
import { settled, startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import { incompressible } from '../support/stored_data.mjs';

const count = 24_000;
const dataBytes = 1_000;
const batch = 200;
/** The newest 2 MiB may have no file yet. */
const indexedCount = count - Math.ceil(2 ** 21 / dataBytes);

/** These share a subject and a type. All other events have a subject of their own. */
const rare = [7, 6_100, 12_345, 18_999, count - 1];
const order = (id) => event(id, {
  subject: `order-${id}`, data: incompressible(dataBytes), ...rare.includes(id) && { subject: 'wanted', type: 'rare' },
});
const bySubject = "subject = 'wanted'";

const pathFor = (filter) => `brokers/b/events?from=earliest&filter=${encodeURIComponent(filter)}`;
const metric = async (at, name) => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(await at.get('/metrics'))?.[1]);
const bytesRead = (node) => Number(/rchar: (\d+)/.exec(readFileSync(`/proc/${node.pid}/io`, 'utf8'))[1]);
const parseLines = (text) => text.split('\n').filter(Boolean).map((line) => JSON.parse(line));

const indexFolder = (node) => join(node.dir, 'index');

/** Returns the files of the channel with this id, in the order of their offsets. */
function runsOf(node, id, suffix = '') {
  const folder = indexFolder(node);
  return (existsSync(folder) ? readdirSync(folder) : []).flatMap((name) => {
    const [, first, end] = new RegExp(`^${id}-(\\d+)-(\\d+)${suffix}$`).exec(name) ?? [];
    return end ? { path: join(folder, name), first: Number(first), end: Number(end) } : [];
  }).sort((a, b) => a.first - b.first);
}

/** Returns undefined if there is no such file, because the node may delete it at any time. */
function contentOf(path) {
  try {
    return readFileSync(path, 'latin1');
  } catch (error) {
    has(error, { code: 'ENOENT' });
    return undefined;
  }
}

/** Waits until the files have all offsets below `end`. */
const untilIndexed = (node, id, end) => until(
  () => runsOf(node, id).reduce((next, run) => run.first <= next ? Math.max(next, run.end) : next, 0),
  (next) => next >= end);

/** Reads to the end of the log, however long that takes. */
async function readAll(at, filter) {
  const answer = await fetch(at.url(pathFor(filter)), { headers: { accept: 'application/x-ndjson' } });
  return parseLines(await has(answer, { status: 200 }).text());
}

/** Fills the Broker `b`, and returns its id when the nodes have indexed it. */
async function fill(at, nodes = [at.node]) {
  const { eventd: { id } } = await at.broker('b', {}, { 'eventd.dev/dedup-window': 'P1D' });
  for (let first = 0; first < count; first += batch)
    await at.send(...range(batch, first).map(order));
  await Promise.all(nodes.map((node) => untilIndexed(node, id, indexedCount)));
  return id;
}

/** Empties the caches, so that each event that the node looks at comes from a file. */
async function restart(at, whileStopped) {
  await stop(at.node, 'SIGTERM');
  whileStopped?.();
  await at.node.start();
  await until(() => at.http('GET', 'brokers/b/events?limit=1'), { status: 200 });
}

/** Checks which share of the log the node reads for `work`. */
async function checkReads(at, work, isRight = (share) => share < 0.2) {
  const before = bytesRead(at.node);
  await work(at);
  const share = (bytesRead(at.node) - before) / (count * dataBytes);
  at.t.diagnostic(`${at.t.name}: ${(100 * share).toFixed(1)} % of the log read`);
  has({ share }, { share: isRight });
}

const checkScan = (at) => checkReads(at,
  async () => has(await readAll(at, "source = 'none'"), []), (share) => share > 0.7);

const firstPage = (filter, ids) => async (at) => has(await at.get(pathFor(filter)), withIds(...ids));
const replying = ({ id }) => event(`re-${id}`, { type: 'reply' });

const lookups = {
  'the first page by subject': firstPage(bySubject, rare),
  'the first page by id': firstPage("id = '12345'", [12_345]),
  'the first page by type': firstPage("type = 'rare'", rare),
  'the first page of an AND': firstPage(`source = '/test' AND ${bySubject} AND id <> '7'`, rare.slice(1)),
  'the first page of a common type and a subject': firstPage("type = 'a' AND subject = 'order-9000'", [9_000]),
  'a subject that no event has': async (at) => has(await readAll(at, "subject = 'none'"), []),
  'an SSE stream': async (at) => has(await at.listen(pathFor(bySubject)).take(rare.length, 'message'), withIds(...rare)),
  async 'a WebSocket'(at) {
    const session = await at.subscribe({ channel: 'npm/brokers/b', from: 'earliest', filter: bySubject });
    has(pluck(await session.take(rare.length, 'event'), 'event'), withIds(...rare));
  },
  async replay(at) {
    const done = await run(`replay --server ${at.node.url} --channel npm/brokers/b --output - --filter`, [bySubject]);
    has(parseLines(has(done, { code: 0 }).out), withIds(...rare));
  },
  'the trace of the oldest event': async (at) => has(await at.get('brokers/b/trace?id=0'), { event: { offset: 0 } }),
  'the first publish, which loads the dedup window,': async (at) => has(
    await at.http('POST', '/npm/brokers/b', [event(0)], { 'content-type': 'application/cloudevents-batch+json' }),
    { status: 422, body: { offset: '0' } }),
};

const triggerFilters = {
  type: ofType('rare'),
  subject: { filters: [{ exact: { subject: 'wanted' } }] },
  'subject in SQL': { filters: [{ cesql: bySubject }] },
};

function flipBits(path) {
  // Each page gets one, but the header stays valid.
  writeFileSync(path, readFileSync(path).map((byte, i) => i % 1_000 === 999 ? byte ^ 1 : byte));
}

const damages = {
  'a deleted folder': (node) => rmSync(indexFolder(node), { recursive: true }),
  'a wrong secret': (node) => writeFileSync(join(indexFolder(node), 'SECRET'), incompressible(100)),
  'a deleted file': (node, file) => rmSync(file),
  'a truncated file': (node, file) => truncateSync(file, 200),
  'a file with flipped bits': (node, file) => flipBits(file),
};

/** Starts a node with a filled Broker. `it` runs a subtest there. */
async function startFilled(t) {
  const node = await launch(t);
  const id = await fill(new BrokerScene(t, node));
  return { node, id, it: (claim, body) => t.test(claim, (own) => body(new BrokerScene(own, node))) };
}

test('lookups on one node', async (t) => {
  const { it } = await startFilled(t);

  await it('a filter that no index serves reads the whole log', async (at) => {
    await restart(at);
    await checkScan(at);
  });

  for (const [name, lookup] of Object.entries(lookups)) {
    await it(`${name} reads little`, async (at) => {
      await restart(at);
      await checkReads(at, lookup);
    });
  }

  for (const [name, spec] of Object.entries(triggerFilters)) {
    await it(`a new Trigger by ${name} reads little from the beginning`, async (at) => {
      await restart(at);
      await checkReads(at, async () => {
        const sink = await at.trigger('new', spec, undefined, { 'eventd.dev/start': 'earliest' });
        has(await sink.take(rare.length), withIds(...rare));
      }).finally(() => at.drop('triggers/new'));
    });
  }

  await it('a trace reads little to find a reply at the other end of the log', async (at) => {
    await at.trigger('answers', { filters: [{ exact: { id: '7' } }] }, replying, { 'eventd.dev/start': 'earliest' });
    await at.shows('triggers/answers', { eventd: { offset: count + 1 } });
    await restart(at);
    await checkReads(at, () => until(() => at.get('brokers/b/trace?id=7'),
      { subscriptions: [{ state: 'delivered', next: [{ via: 'reply', event: { id: 're-7', offset: count } }] }] }));
  });
});

test('the files of the index', async (t) => {
  const { node, id, it } = await startFilled(t);

  // A lookup by subject reads only the tables, and one by type only the runs.
  const kinds = [['runs', '', "type = 'rare'"], ['tables', '.subjects', bySubject]];
  const cases = kinds.flatMap((kind) => Object.entries(damages).map((damage) => [...kind, ...damage]));
  for (const [kind, suffix, filter, name, damage] of cases) {
    await it(`${name} changes no answer, and the ${kind} are rebuilt`, async (at) => {
      const [{ path }] = await until(() => runsOf(node, id, suffix), (files) => files.length > 0);
      let unusable;
      await restart(at, () => {
        damage(node, path);
        unusable = contentOf(path);
      });
      has(await readAll(at, filter), withIds(...rare));
      if (/truncated|flipped/.test(name))
        await until(() => metric(at, 'eventd_index_damaged_files_total'), 1);
      await until(() => !unusable || contentOf(path) !== unusable);
      await untilIndexed(node, id, indexedCount);
      await until(() => metric(at, 'eventd_index_backlog_events'), 0);
      await restart(at);
      await checkReads(at, firstPage(filter, rare));
      has(await metric(at, 'eventd_index_damaged_files_total'), 0);
    });
  }

  await it('an erasure rewrites or deletes each file that has removed events', async (at) => {
    // Retention removes whole batches. One file must keep some of its events.
    const earliest = [13_000, 13_000 + batch].find((offset) => runsOf(node, id).every((x) => x.first !== offset));
    const contents = () => runsOf(node, id).filter((x) => x.first < earliest).map((x) => contentOf(x.path));
    const before = has(contents(), (files) => files.length > 0);
    // A window of a day would keep the fingerprints.
    has(await at.change('brokers/b', { metadata: { annotations: {
      'eventd.dev/dedup-window': null, 'eventd.dev/retention-events': String(count - earliest),
    } } }), { status: 200 });
    await at.shows('brokers/b', { eventd: { earliestOffset: earliest } });
    has(await at.http('POST', '/v1/reclaim'), { status: 200, body: { done: true } });
    has(contents().filter((file) => before.includes(file)).length, 0);
    await restart(at);
    await checkReads(at, firstPage(bySubject, rare.slice(3)));
  });

  await it('the files of a deleted channel go, and those of another stay', async (at) => {
    const { eventd: other } = await at.broker('other');
    for (const first of [0, 1_000, 2_000, 3_000, 4_000])
      await at.publish(range(1_000, first).map((n) => event(n)), 'brokers/other');
    await untilIndexed(node, other.id, 1);
    has(runsOf(node, id).length, (files) => files > 0);
    await at.drop('brokers/b');
    await until(() => runsOf(node, id), []);
    has(runsOf(node, other.id), [{ first: 0 }]);
  });
});

test('a follower answers a lookup from its own index', async (t) => {
  const cluster = await startCluster(t, ['--shards', '1', '--log-level', 'error']);
  const at = new BrokerScene(t, cluster.follower);
  await fill(new BrokerScene(t, cluster.nodes[0]), cluster.nodes);
  await restart(at);
  await settled(at.node);
  await checkReads(at, firstPage(bySubject, rare));
  has(await metric(at, 'eventd_follower_read_events_total'), (events) => events >= rare.length);
  await checkScan(at);
});
