// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Following and publishing over `eventd.v1`, bare CloudEvents and EventSource.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { startEventd } from '../../../tools/bench/launcher.mjs';
import { binDir, soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, event, events, onOneNode } from '../support/scene.mjs';

const friend = 'http://localhost:3000';
const it = onOneNode('sessions', ['--allow-origin', friend, '--io-threads', '2']);

const path = (query) => `channels/c/events?${new URLSearchParams(query)}`;
const offsets = async (reader, n) => pluck(await reader.take(n, 'event'), 'offset');

async function fill(at, n, settings) {
  await at.createChannel('c', settings);
  await at.publish(events(n));
}

/** Publishes until retention has removed the offset. */
async function trim(at, from) {
  for (const id of range(6, 100))
    await at.publish([event(id)]);
  await until(() => at.http('GET', path({ from })), { status: 410 });
}

it('eventd speaks first, and announces its limits', async (at) => {
  const before = Date.now();
  has(await (await at.connect('/v1/ws', 'eventd.v1')).next(), {
    op: 'hello', protocol: 'eventd.v1', pingMs: 15_000, messageBytesMax: 1 << 20,
    time: (x) => before <= x && x <= Date.now(),
  });
});

it('every reader gets every event', async (at) => {
  await at.createChannel();
  const readers = await Promise.all(range(20).map(() => at.subscribe()));
  for (const i of range(5))
    await at.publish(events(10, 10 * i));
  for (const reader of readers)
    has(pluck(await reader.take(50, 'event'), 'event'), events(50));
});

it('an event does not wait for a flush once a second', async (at) => {
  await at.createChannel('c', { durability: 'memory' });
  const reader = await at.subscribe();
  let id = 0;
  // With such a flush, three in a row could never take less than two seconds.
  await until(async () => {
    const began = Date.now();
    for (const end = id + 3; id < end; ++id)
      await Promise.all([at.publish([event(id)]), reader.next({ offset: id })]);
    return Date.now() - began;
  }, (ms) => ms < 1_500);
});

for (const [from, first] of [[undefined, 3], ['latest', 3], ['earliest', 0], [2, 2],
  ['2000-01-01T00:00:00Z', 0]]) {
  it(`a stream from ${from} begins at offset ${first}`, async (at) => {
    await fill(at, 3);
    const reader = await at.subscribe({ from });
    has(reader.first, { op: 'granted', from: first, recovered: false, gap: undefined });
    await at.publish([event(3)]);
    has(await offsets(reader, 4 - first), range(4 - first, first));
  });
}

it('streams of one connection have their own credit and their own end', async (at) => {
  await fill(at, 10);
  const reader = await at.subscribe({ from: 0, credit: 0 });
  await reader.begin({ op: 'subscribe', sid: 2 ** 53, channel: at.channel, from: 0 });
  await reader.take(10, { sid: 2 ** 53 });
  await reader.none('event');
  reader.send({ op: 'unsubscribe', sid: 2 ** 53 });
  for (const credit of [1, 2])
    reader.send({ op: 'credit', sid: 1, credit });
  has(await offsets(reader, 3), range(3));
  await at.publish([event(10)]);
  await reader.none('event');
  reader.send({ op: 'credit', sid: 1, credit: 100 });
  has(await offsets(reader, 8), range(8, 3));
});

it('a reader whose connection is cut again and again misses nothing', async (at) => {
  await at.createChannel();
  let reader = await at.subscribe();
  const { epoch } = reader.first;
  for (const round of range(6)) {
    reader.socket.terminate();
    await at.publish(events(5, 5 * round));
    const offset = 3 * round - 1;
    const recover = round % 2 ? { epoch, offset } : `${epoch}:${offset}`;
    reader = await at.subscribe({ recover, from: 'latest' });
    has(reader.first, { epoch, from: offset + 1, recovered: true, gap: undefined });
    has(await offsets(reader, 3), range(3, offset + 1));
  }
  has((await at.subscribe({ recover: `${epoch}:99` })).first, { status: 416, ended: true });
});

it('a reader is told what retention removed, at the start or later', async (at) => {
  await at.createChannel('c', { 'retention-events': 2 });
  const stalled = await at.subscribe({ credit: 0 });
  const { epoch } = stalled.first;
  await trim(at, 3);
  const late = await at.subscribe({ recover: `${epoch}:0` });
  has(late.first, { op: 'granted', recovered: false, gap: 'trimmed', from: 4 });
  has(await offsets(late, 2), [4, 5]);
  await assert.rejects(at.connect(path({ from: 0 })), /410/);
  await stalled.none('event');
  stalled.send({ op: 'credit', sid: 1, credit: 9 });
  has(await stalled.take(2, { sid: 1 }),
    [{ op: 'gap', gap: 'trimmed', epoch, from: 4 }, { offset: 4 }]);
});

it('readers are told when the channel is deleted, and created again', async (at) => {
  await fill(at, 3);
  const [live, stalled, bare] = await Promise.all(
    [at.subscribe(), at.subscribe({ credit: 0 }), at.connect(path())]);
  const { epoch } = live.first;
  await at.object('channels/c', 'DELETE');
  has(await live.next('error'), { sid: 1, ended: true, status: 404 });
  has(await bare.next('closed'), { code: 4504, reason: /./ });
  await until(() => at.object('channels/c'), { status: 404 });
  await assert.rejects(at.connect(path()), /404/);
  await fill(at, 5);
  const gap = { gap: 'epoch', from: 0, epoch: (x) => x !== epoch };
  has((await at.subscribe({ recover: `${epoch}:2` })).first, { ...gap, recovered: false });
  await assert.rejects(at.connect(path({ from: 3, epoch })), /410/);
  stalled.send({ op: 'credit', sid: 1, credit: 9 });
  has(await stalled.take(2, { sid: 1 }), [{ op: 'gap', ...gap }, { offset: 0 }]);
});

const samples = [{ subject: 'x1' }, { subject: 'x%', type: 'b' }, {}, { subject: 'xé', zone: 'n' },
  { subject: 'x_y', data: { n: [1, 2.5] } }, { subject: "it's" }];

for (const [filter, wanted] of [
  ["type = 'b'", [1]],
  ["subject LIKE '%'", [0, 1, 3, 4, 5]],
  ["subject like 'x_'", [0, 1, 3]],
  ["subject LIKE 'x\\%'", [1]],
  ["subject LIKE '%\\_%'", [4]],
  ["subject = 'x%'", [1]],
  ["subject = 'it''s'", [5]],
  ["zone = 'n'", [3]],
  ["type = 'a' AND subject LIKE 'x%'", [0, 3, 4]],
  ["type != 'a' OR data.n[1] > 1 + 1", [1, 4]],
]) {
  it(`all four ways of reading agree on ${filter}`, async (at) => {
    await at.createChannel();
    const round = (from) => samples.map((more, i) => event(from + i, more));
    await at.publish(round(0));
    const v1 = await at.subscribe({ from: 0, filter, credit: 2 * wanted.length });
    const bare = await at.connect(path({ filter }));
    const source = at.listen(path({ filter }));
    await source.next('start');
    await at.publish(round(10));
    const all = [...wanted, ...wanted.map((i) => i + 10)].map((i) => ({ id: String(i) }));
    has(pluck(await v1.take(all.length, 'event'), 'event'), all);
    has(await bare.take(all.length), all);
    has(await source.take(all.length, 'message'), all);
    has(await at.get(path({ filter })), all);
  });
}

it('all four ways of reading refuse a wrong filter, and say where', async (at) => {
  await at.createChannel();
  const sized = (n) => `${"type = '".padEnd(n - 1, 'x')}'`;
  has(await at.get(path({ filter: sized(4_096) })), []);
  for (const [filter, detail] of [
    ["type == 'a'", /position 7/], ["type = 'a", /position 8/],
    ["type = 'a' AND", /position 15/], [sized(4_097), /4096/],
  ]) {
    has((await at.subscribe({ filter })).first, { status: 400, ended: true, detail });
    has(await at.http('GET', path({ filter })), { status: 400, body: { detail } });
    has(await at.listen(path({ filter })).next(), { op: 'error', code: 400 });
    await assert.rejects(at.connect(path({ filter })), /400/);
  }
});

it('a reader learns how far its filter has skipped', async (at) => {
  await fill(at, 20);
  const reader = await at.subscribe({ from: 0, filter: "type = 'b'" });
  has(await reader.next({ sid: 1 }), { op: 'position', offset: 19 });
});

it('a publish is answered with its place, and a repeated one is not stored', async (at) => {
  await at.createChannel();
  const client = await at.connect();
  for (const [sent, answer] of [
    [event(0), { op: 'published', offset: 0, count: 1, duplicates: 0 }],
    [events(2, 1), { offset: 1, count: 2, duplicates: 0 }],
    [event(0), { count: 0, duplicates: 1 }],
    [[event(3), { id: 'x' }], { op: 'error', status: 400 }],
  ])
    has(await client.ask({ op: 'publish', channel: at.channel, event: sent }), answer);
  has(await at.get(path()), events(3));
});

it('more publishes than may be open at a time keep their order', async (at) => {
  await at.createChannel();
  const client = await at.connect();
  for (const id of range(2_500)) {
    const data = 'x'.repeat(id % 100 === 50 ? 20_000 : 1); // Large ones are not joined.
    client.send({ op: 'publish', id, channel: at.channel, event: event(id, { data }) });
  }
  for (const answer of await client.take(2_500, { id: Number.isInteger }))
    has(answer, { op: 'published', offset: answer.id });
});

it('a name alone is in the namespace default', async (at) => {
  await fill(new Scene(at.t, at.node, 'default'), 2);
  has((await at.subscribe({ channel: 'c' })).first, { op: 'granted', from: 2 });
});

it('a bad message is refused, and harms neither the session nor its streams', async (at) => {
  await at.createChannel();
  const client = await at.subscribe();
  const subscribe = { op: 'subscribe', sid: 2, channel: at.channel };
  const call = { op: 'call', id: 3, group: at.group };
  for (const [message, error] of [
    ...['', '{', '[]', 'null', '{"op":"beat"} x', '['.repeat(9_000)].map((x) => [x, {}]),
    [{}, { detail: /op/ }],
    [{ op: 'dance', sid: 4, id: 5 }, { sid: 4, id: 5, detail: /subscribe/ }],
    ...[undefined, -1, 1.5, 'x', 2 ** 54].map((sid) => [{ ...subscribe, sid }, { detail: /sid/ }]),
    ...Object.entries({ form: 0, from: 'soon', recover: '7', credit: -1, channel: 'A/b/c' }).map(
      ([name, x]) => [{ ...subscribe, [name]: x }, { sid: 2, ended: true, detail: RegExp(name) }]),
    [{ ...subscribe, channel: 'no/such' }, { status: 404, ended: true, detail: /no\/such/ }],
    [{ ...subscribe, sid: 1 }, { status: 409, sid: 1, ended: undefined }],
    [{ op: 'credit', sid: 9, credit: 1 }, { status: 404, sid: 9 }],
    [{ op: 'ack', sid: 1, delivery: 'x' }, { status: 409, type: /fenced/ }],
    [{ op: 'publish', id: 3, channel: at.channel }, { id: 3, detail: /event/ }],
    [{ op: 'publish', id: 3, channel: 'no/such', event: event(0) }, { id: 3, status: 404 }],
    [{ op: 'join', sid: 2, group: at.group, member: 'a b' }, { ended: true, detail: /member/ }],
    [{ ...call, timeoutMs: 300_001 }, { detail: /timeoutMs/ }],
    [{ ...call, all: true, member: 'a' }, { detail: /member/ }],
    [{ ...call, all: true, require: 'most' }, { detail: /quorum/ }],
  ]) {
    client.send(message);
    has(await client.next('error'), { status: 400, type: /^\/errors\//, title: /./, ...error });
  }
  await at.publish([event(0)]);
  has(await offsets(client, 1), [0]);
});

it('a connection has 256 streams, and one more when one has ended', async (at) => {
  await at.createChannel();
  const client = await at.connect();
  const begin = (sid) => client.begin({ op: 'subscribe', sid, channel: at.channel });
  has(await Promise.all(range(257).map(begin)),
    [...Array(256).fill({ op: 'granted' }), { status: 429, ended: true }]);
  client.send({ op: 'unsubscribe', sid: 0 });
  has(await begin(300), { op: 'granted' });
});

it('bare CloudEvents go both ways, and carry the place to resume from', async (at) => {
  await fill(at, 1);
  const client = await at.connect(path(), 'cloudevents.json');
  const latest = await at.connect(path({ from: 'latest' }));
  client.send(event(1));
  const [{ eventdepoch: epoch }] = has(await client.take(2),
    events(2).map((x) => ({ ...x, eventdoffset: x.id, eventdepoch: /^\d+$/ })));
  has(await latest.next(), event(1));
  has(await (await at.connect(path({ from: 1, epoch }))).next(), event(1));
  await assert.rejects(at.connect(path(), 'eventd.v1'), /400/);
});

it('a bad bare event closes with 4500, and nothing behind it is stored', async (at) => {
  await at.createChannel();
  const client = await at.connect(path());
  for (const x of [event(0), event(1, { source: undefined }), event(2)])
    client.send(x);
  has(await client.next('closed'), { code: 4500, reason: /source/ });
  has(await at.get(path()), [event(0)]);
});

it('a page of a foreign origin can neither read nor call', async (at) => {
  await at.createChannel();
  for (const origin of ['http://foreign.example', 'http://localhost:3001', 'null']) {
    for (const address of ['/v1/ws', path()])
      await assert.rejects(at.connect(address, [], { origin }), /403/);
    for (const address of [path(), 'groups/g/members?watch=1'])
      has(await at.listen(address, { origin }).next(), { code: 403 });
    has(await at.call('call', {}, { origin }), { status: 403 });
  }
  for (const origin of [friend, at.node.url]) {
    has(await (await at.connect('/v1/ws', [], { origin })).next(), { op: 'hello' });
    has(await at.listen(path(), { origin }).next(), { op: 'start' });
  }
});

// This takes three ping intervals.
it('a client that answers no ping is closed with 4008, and others stay', async (at) => {
  const living = await at.connect();
  const silent = await at.connect('/v1/ws', [], { autoPong: false });
  const { time, pingMs } = await silent.next('hello');
  has(await living.take(3, 'ping'), Array(3).fill({ time: (x) => x > time }));
  has(await silent.next('closed'), { code: 4008 });
  assert.ok(Date.now() - time >= 3 * pingMs - 1_000);
  has(await living.ask({ op: 'call', group: at.group }), { status: 503 });
}, soakOnly);

test('a start says how many I/O threads the cores gave', async (t) => {
  let log = '';
  await startEventd(t, binDir, ['--io-threads', '0'], { onLog: (text) => { log += text; } });
  await until(() => log.includes('ready at'));
  assert.match(log, /msg="I\/O threads: [1-8]"/);
});
