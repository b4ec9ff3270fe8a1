// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Conditional publishes, the last matches of a read, and positions in deliveries.

import { setTimeout as sleep } from 'node:timers/promises';
import test from 'node:test';

import { withIds } from '../support/broker_scene.mjs';
import { settled } from '../support/cluster.mjs';
import { soakOnly, usualOrLong } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { channelRef, event, onOneNode } from '../support/scene.mjs';
import { User, startSecuredCluster } from '../support/secured.mjs';

const it = onOneNode('conditions on one node');

const about = (subject, id, more) => event(id, { subject, ...more });
const conflictAt = (offset) => ({ status: 412, body: { type: '/errors/condition_failed', offset: String(offset) } });
const storedAt = (offset, count = 1) => (
  { status: 202, headers: { 'eventd-offset': String(offset), 'eventd-count': String(count) } });
const refused = (status, detail) => ({ status, body: { detail } });
const positionOf = ({ headers }) => `${headers['eventd-epoch']}:${headers['eventd-next-offset']}`;

const read = async (at, query = '', log = 'channels/c') => has(
  await at.http('GET', `${log}/events?${new URLSearchParams(query)}`), { status: 200 });

const appendIf = (at, position, batch, headers, log = 'c') => at.http('POST', `/${at.namespace}/${log}`, batch,
  { 'content-type': 'application/cloudevents-batch+json', 'eventd-if-unchanged-from': position, ...headers });

/** Creates the channel, and returns its first position. */
async function begin(at, settings) {
  await at.createChannel('c', settings);
  return positionOf(await read(at));
}

for (const [kind, settings] of Object.entries({
  'a durable channel': {},
  'a channel without a dedup window': { 'dedup-window': 'PT0S' },
  'the memory of a single node': { durability: 'memory' },
})) {
  it(`in ${kind}, only a subject's own events conflict, and a retry is stored once`, async (at) => {
    const start = await begin(at, settings);
    const first = [about('a', 1), about('a', 2)];
    has(await appendIf(at, start, first), storedAt(0, 2));
    has(await appendIf(at, start, [about('b', 3)]), storedAt(2));
    has(await appendIf(at, start, [about('c', 4), about('b', 5)]), conflictAt(2));
    has(await appendIf(at, start, [event(6)]), conflictAt(0));
    has(await appendIf(at, positionOf(await read(at)), [about('a', 7)]), storedAt(3));
    has(await appendIf(at, start, first), { status: 202, headers: { 'eventd-offset': '0', 'eventd-duplicates': '2' } });
    await at.holds('c', withIds(1, 2, 3, 7));
  });
}

it('of writers that race, one wins for each subject', async (at) => {
  const start = await begin(at);
  const answers = await Promise.all(range(60).map((i) => appendIf(at, start, [about(`s${i % 6}`, i)])));
  const { body: log } = await read(at);
  has(new Set(log.map((x) => x.subject)).size, 6);
  answers.forEach((answer, i) => {
    const offset = log.findIndex((x) => x.subject === `s${i % 6}`);
    has(answer, log[offset].id === String(i) ? storedAt(offset) : conflictAt(offset));
  });
  has(log.length, 6);
});

it('a Broker takes any filter as the condition', async (at) => {
  await at.create('Broker', 'b');
  const start = positionOf(await until(() => at.http('GET', 'brokers/b/events'), { status: 200 }));
  const send = (id, filter, more) => appendIf(at, start, [event(id, more)],
    { 'eventd-conflict-filter': Buffer.from(filter).toString('latin1') }, 'brokers/b');
  has(await send(0, 'FALSE', { subject: 'zoë', data: { owner: 'x' } }), storedAt(0));
  has(await send(1, "data.owner = 'y'", { data: { owner: 'z' } }), storedAt(1));
  has(await send(2, "TRY(data.owner = 'x')"), conflictAt(0));
  has(await send(2, 'subject=zoë', { subject: 'zoë' }), conflictAt(0));
  has(await send(3, "type = 'b' AND id = '1' OR id = '9'"), { status: 202, headers: { 'eventd-filter-warning': /AND/ } });
  has(await send(4, "subjet = 'zoë'", { subject: 'zoë' }), refused(400, /has no subjet/));
  has(await send(5, "subject IN ('zoë') AND (data.owner=x)", { subject: 'other' }), conflictAt(0));
  // Two writers have made the same id, and their events differ only in an attribute.
  has(await send(6, "id = '6'", { seat: 'a', time: '2027-01-01T00:00:00Z' }), storedAt(3));
  has(await send(6, "id = '6'", { seat: 'b' }), conflictAt(3));
  has(await send(6, "id = '6'", { seat: 'a' }), { status: 202, headers: { 'eventd-duplicates': '1' } });
});

it('a plain body needs an id of its own', async (at) => {
  const headers = { 'eventd-if-unchanged-from': await begin(at) };
  const send = (query) => at.http('POST', `/${at.channel}?type=t&subject=a${query}`, { n: 1 }, headers);
  has(await send(''), refused(400, /Idempotency-Key/));
  has(await send('&id=1'), { status: 202, body: { offset: 0, duplicate: false } });
  has(await send('&id=1'), { status: 202, body: { offset: 0, duplicate: true } });
  has(await send('&id=2'), conflictAt(0));
});

it('a condition that cannot be checked is refused, with the reason', async (at) => {
  const start = await begin(at);
  const [epoch] = start.split(':');
  await at.create('Queue', 'q');
  const one = [about('a', 1)];
  for (const [position, batch, headers, answer, log] of [
    ['7', one, {}, refused(400, /EPOCH:OFFSET/)],
    [`${epoch}:-1`, one, {}, refused(400, /EPOCH:OFFSET/)],
    [`${Number(epoch) + 1}:0`, one, {}, refused(410, /created again/)],
    [`${epoch}:1`, one, {}, refused(416, /beyond the end/)],
    [start, [], {}, refused(400, /at least one/)],
    [start, [...one, ...one], {}, refused(400, /same source and id/)],
    [start, one, { 'eventd-delay': '1h' }, refused(400, /delayed/)],
    [start, one, { 'eventd-conflict-filter': 'type =' }, refused(400, /Eventd-Conflict-Filter/)],
    [start, one, { 'eventd-conflict-filter': "subject = 'zoë'" }, refused(400, /UTF-8/)],
    [start, one, {}, refused(400, /queue/), 'queues/q'],
  ])
    has(await appendIf(at, position, batch, headers, log), answer);
  has(await at.http('POST', `/${at.channel}?type=t`, {}, { 'eventd-conflict-filter': 'TRUE' }),
    refused(400, /needs the header/));
  await at.holds('c', []);
});

it('a WebSocket has conditions too', async (at) => {
  const ifUnchangedFrom = await begin(at);
  const session = await at.connect();
  const send = (x, more) => session.ask({ op: 'publish', channel: at.channel, event: x, ifUnchangedFrom, ...more });
  has(await send([about('a', 1), about('b', 2)]), { op: 'published', offset: 0, count: 2 });
  has(await send(about('b', 3)), { op: 'error', status: 412, offset: '1' });
  has(await send(about('b', 3), { conflictFilter: 'subject=c' }), { op: 'published', offset: 2 });
  has(await send(about('d', 4), { delayMs: 5 }), { op: 'error', status: 400, detail: /delayed/ });
  has(await send(about('d', 4), { ifUnchangedFrom: null }), { op: 'error', status: 400, detail: /ifUnchangedFrom/ });
});

it('last=N reads the newest matches, and names the end of the log', async (at) => {
  await begin(at);
  for (const page of range(9))
    await at.publish(range(1_000, 1_000 * page).map((i) => about(i % 2_000 === 7 ? 'rare' : `s${i}`, i)));
  for (const [query, ids, next = 9_000] of [
    [{ last: 2 }, [8_998, 8_999]],
    [{ last: 2, filter: 'subject=rare' }, [6_007, 8_007]],
    [{ last: 9, filter: 'subject=rare' }, [7, 2_007, 4_007, 6_007, 8_007]],
    [{ last: 2, filter: 'subject=rare', to: 5_000 }, [2_007, 4_007], 5_000],
    [{ last: 2, filter: 'subject=rare', from: 7_000 }, [8_007]],
    [{ last: 1, filter: 'subject=none' }, []],
    [{ last: 1_500 }, range(1_500, 7_500)],
  ])
    has(await read(at, query), { body: withIds(...ids), headers: { 'eventd-next-offset': String(next) } });
  has(await at.http('GET', 'channels/c/events?last=0'), refused(400, /last must be/));
  const stream = at.listen('channels/c/events?last=1&filter=subject=rare');
  has(await stream.next('message'), { id: '8007' });
  await at.publish([about('rare', 9_000)]);
  has(await stream.next('message'), { id: '9000' });
});

it('a delivery names its position, to a subscriber and to a member', async (at) => {
  const [epoch] = (await begin(at)).split(':');
  await at.publish([event(0), event(1)]);
  const inbox = await at.endpoint('m');
  await at.share({ start: '1' });
  await at.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri: inbox.url } } }, { start: '1' });
  for (const { headers, reply } of await inbox.take(2)) {
    has(headers, { 'x-eventd-position': `${epoch}:1`, 'x-eventd-partition': undefined });
    reply(204);
  }
});

/** Checks that each accepted append is in the log once, with no event of its subject since its read. */
function checkHistory(log, attempts) {
  const offsets = new Map(log.map(({ id }, offset) => [id, offset]));
  has(offsets.size, log.length);
  const before = new Map();
  const previous = log.map(({ subject }, offset) => [before.get(subject) ?? -1, before.set(subject, offset)][0]);
  for (const { id, subject, from, status, offset } of attempts) {
    has({ id, at: offsets.get(id) }, { at: status === 202 ? offset : undefined });
    if (status === 202)
      has({ id, conflict: previous[offset] }, { conflict: (at) => at < from });
    else
      has({ status, offset, subject: log[offset].subject }, { status: 412, offset: (at) => at >= from, subject });
  }
}

/** Reads and appends at any node, and repeats each request until it has an outcome. */
async function writeUntil(isOver, users, writer, attempts) {
  const anyNode = (ask) => until(() => ask(users[Math.floor(Math.random() * users.length)]).catch(() => ({})),
    ({ status }) => status < 500 && status !== 429);
  for (let n = 0; !isOver(); ++n) {
    const [id, subject] = [`${writer}-${n}`, `account-${Math.floor(Math.random() * 5)}`];
    const position = positionOf(await anyNode((at) => at.http('GET', `channels/c/events?last=1&filter=subject=${subject}`)));
    const filter = writer % 3 === 0 && { 'eventd-conflict-filter': `subject LIKE '${subject}'` };
    const { status, headers, body } = await anyNode((at) => appendIf(at, position, [about(subject, id)], filter));
    attempts.push(
      { id, subject, from: Number(position.split(':')[1]), status, offset: Number(headers['eventd-offset'] ?? body.offset) });
  }
}

/** Lets writers race on three secured nodes without a dedup window, while `disturb` runs. */
async function race(t, disturb) {
  const { nodes } = await startSecuredCluster(t);
  const users = nodes.map((node) => new User(t, node));
  await users[0].createChannel('c', { 'dedup-window': 'PT0S' });
  await Promise.all(users.map((at) => until(() => at.http('GET', 'channels/c/events'), { status: 200 })));
  const attempts = [];
  let isOver = false;
  const writers = Promise.all(range(9).map((writer) => writeUntil(() => isOver, users, writer, attempts)));
  const progress = (count = attempts.length + 100) => until(() => attempts.length >= count);
  await Promise.race([writers, disturb(nodes, progress)]).finally(() => isOver = true);
  await writers;
  const log = [];
  for (let page; page?.length !== 0; log.push(...page))
    page = (await read(users[0], { from: log.length })).body;
  checkHistory(log, attempts);
  t.diagnostic(`${log.length} of ${attempts.length} appends were accepted`);
  has(log.length, (accepted) => accepted > 0 && accepted < attempts.length);
  return users[0];
}

test('conditions hold through any node of a secured cluster', async (t) => {
  const admin = await race(t, (_, progress) => progress(300));
  const position = positionOf(await read(admin, { last: 1 }));
  const publisher = await admin.account('publisher', ['create channels/events']);
  has(await appendIf(publisher, position, [about('new', 'x')]), refused(403, /cannot get/));
  const session = await publisher.connect();
  has(await session.ask({ op: 'publish', channel: admin.channel, event: event('x'), ifUnchangedFrom: position }),
    { op: 'error', status: 403 });
  await publisher.publish([event('x')]);
  await admin.createChannel('m', { durability: 'memory' });
  has(await appendIf(admin, positionOf(await read(admin, '', 'channels/m')), [event(0)], {}, 'm'), refused(400, /memory/));
});

test('conditions hold while nodes are killed and frozen', soakOnly, (t) => race(t, async (nodes, progress) => {
  for (const round of range(usualOrLong(9, 90))) {
    const node = nodes[round % nodes.length];
    await progress();
    if (Math.floor(round / nodes.length) % 3 === 1) {
      node.child.kill('SIGSTOP');
      await sleep(3_000);
      node.child.kill('SIGCONT');
    } else {
      node.child.kill('SIGKILL');
      await node.ended;
      await progress();
      await node.start();
    }
    await settled(node);
  }
}));
