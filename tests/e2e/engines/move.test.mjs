// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A channel moves from eventd's log into NATS, or into four partitions of Kafka.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { go } from '../clients/go_tools.mjs';
import { withIds } from '../support/broker_scene.mjs';
import { eventctl, root, run, startClient, startProgram } from '../support/client_tools.mjs';
import { byKey, ids, idsOf, keyed, withEngine } from '../support/engine_scene.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { realKafkaOnly, startKafka } from '../support/kafka_server.mjs';
import { cancel, publishLater, scheduled } from '../support/later.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { ask, move, partitionsIn } from './move_tools.mjs';
import { startNats, startOne } from './nats_server.mjs';

const nats = withEngine('a move to NATS', startNats);
const kafka = withEngine('a move to Kafka', startKafka);

const pythonClient = join(root, 'tools/client-python');
const linesOf = (text) => text.split('\n').filter(Boolean).map((x) => JSON.parse(x));
const sortedIds = (list) => idsOf(list).sort((a, b) => a - b);
const byKeyOf = { ordering: 'by-key' };

function always(claim, body) {
  nats(claim, body);
  kafka(claim, body, realKafkaOnly);
}

/** The body begins when `c` has the events 0 to 23. */
const it = (claim, body) => always(claim, async (at, engine) => {
  await at.createChannel();
  await at.publish(keyed(24));
  await body(at, engine);
});

/** The same, once it has moved and has 24 to 47 in the engine. */
const moved = (claim, body) => it(claim, async (at, engine) => {
  await move(at);
  await at.publish(keyed(24, 24));
  await body(at, engine);
});

it('a Subscription finishes the sealed log before it begins the partitions', async (at, engine) => {
  let isDown = true;
  const taken = [];
  await at.follow({ ...byKeyOf, spec: { delivery: { retry: 1_000, backoffPolicy: 'linear', backoffDelay: 'PT0.01S' } },
    answer: (x) => isDown && x.id === '0' ? 500 : taken.push(x) && 204 });
  has(await move(at), { engine: engine.name, partitions: partitionsIn(engine), losses: { length: (n) => n > 5 } });
  await at.publish(keyed(24, 24));
  await at.figures({ sealed: { offset: 0 },
    byPartition: (all) => all?.some((x) => /before the move/.test(x.oldestWaiting?.message)) });
  has(taken.filter(({ id }) => id >= 24), []);
  isDown = false;
  await at.figures({ lag: 0, delivered: 48, position: /^sealed=24,0=\d+/ });
  assert.deepEqual(byKey(taken), byKey(keyed(48)));
  has(taken, { length: 48 });
  await at.reaches('Channel', 'c', { Ready: true,
    eventd: { engine: engine.name, storedEvents: 48, sealed: { endOffset: 24 }, retentionAge: 'P7D' } });
});

it('without an order, an old event that is retried holds nothing up', async (at) => {
  const sink = await at.follow({ ordering: 'unordered', answer: ({ id }) => ({ 0: 500, 1: 400, 30: 400 })[id] ?? 204 });
  await move(at);
  await at.publish(keyed(24, 24));
  await until(() => new Set(idsOf(sink.all())).size, 48);
  await until(() => at.get('subscriptions/s/failed'), { items: [{ id: '1', partition: undefined }, { id: '30', partition: (x) => x >= 0 }] });
  has(await eventctl(at.node, 'failed', 'list', at.channel.replace('/c', '/s'), '-o', 'table'),
    { stdout: /^PARTITION.*\nsealed +1 .*\n\d +\d+ +30 / });
  has(await at.http('POST', 'subscriptions/s/failed/retry?offset=1'), { body: { retried: 1 } });
  await until(() => sink.all({ id: '1' }), { length: 2 });
  for (const id of [2, 40])
    has(await at.get(`channels/c/trace?id=${id}`), { subscriptions: [{ state: 'delivered' }] });
});

it('publishers under load lose nothing, and store nothing twice', async (at) => {
  const sink = await at.follow({ start: 'latest', ...byKeyOf });
  await publishLater(at, [event('later')], 'PT1H'); // Then a SCHEDULE has to end too.
  let isOver = false;
  const sent = [];
  const publishers = Promise.all(range(4).map(async (key) => {
    for (let n = 0; !isOver || n < 5; ++n) {
      sent.push(event(`${key}-${n}`, { partitionkey: `key${key}` }));
      await at.publish([sent.at(-1)]);
    }
  }));
  await until(() => sent.length > 20);
  await move(at);
  const before = sent.length;
  await until(() => sent.length > before + 20);
  isOver = true;
  await publishers;
  await at.figures({ lag: 0, delivered: sent.length });
  assert.deepEqual(byKey(sink.all()), byKey(sent));
  has(await at.replay(), { length: 24 + sent.length });
});

moved('the retry of an event from before the move is a duplicate', async (at) => {
  has(await at.offer(keyed(1, 3)),
    { status: 202, headers: { 'eventd-duplicates': '1', 'eventd-offset': '3', 'eventd-partition': undefined } });
  has(await at.offer([...keyed(1, 3), ...keyed(1, 30), event(48)]),
    { status: 202, headers: { 'eventd-duplicates': '2', 'eventd-count': '1' } });
});

always('the retry of a delayed event from before the move is a duplicate at once', async (at) => {
  await at.createChannel();
  has(await publishLater(at, [event('timer')], 'PT1H'), { status: 202 });
  has(await publishLater(at, [event('brief')], 'PT0.5S'), { status: 202 });
  await at.holds('c', withIds('brief'));
  await move(at);
  has(await publishLater(at, [event('brief')], 'PT0.5S'),
    { status: 202, headers: { 'eventd-duplicates': '1', 'eventd-count': '0', 'eventd-offset': '0' } });
  has(await publishLater(at, [event('timer'), event('new')], 'PT1H'),
    { status: 202, headers: { 'eventd-duplicates': '1', 'eventd-count': '1' } });
});

it('groups, sources and delayed events carry on', async (at) => {
  await at.share({ start: 'latest' });
  const member = (await at.join('a')).acksAll();
  await at.create('PingSource', 'p', { spec: { schedule: '* * * * * *', sink: { ref: channelRef('c') } } });
  await member.next('event');
  await publishLater(at, [event('soon'), event('cancelled')], 'PT1H');
  await move(at);
  has(await scheduled(at), { total: 2 });
  has(await cancel(at, 'cancelled'), { status: (x) => x < 300 });
  has(await at.http('POST', 'channels/c/scheduled/send?id=soon&source=/test'), { status: (x) => x < 300 });
  await publishLater(at, [event('new')], 'PT0.1S');
  const inEngine = () => member.all('event').filter((x) => x.partition !== undefined).map((x) => x.event);
  await until(() => ['soon', 'new'].every((id) => idsOf(inEngine()).includes(id))
    && inEngine().some(({ type }) => /ping/.test(type)));
  await at.remove('PingSource', 'p');
  const all = idsOf(await at.replay());
  has({ all: all.length, cancelled: all.includes('cancelled') }, { all: new Set(all).size, cancelled: false });
  await at.reaches('Channel', 'c', { eventd: { scheduled: undefined } });
});

moved('an old position keeps its meaning, and a read at the seal is told', async (at, engine) => {
  const partitions = partitionsIn(engine);
  const { headers } = has(await at.read(), { body: keyed(24),
    headers: { 'eventd-partition': 'sealed', 'eventd-partitions': String(partitions), warning: /has moved/ } });
  const epoch = headers['eventd-epoch'];
  has(await at.read({ from: 23 }), { body: withIds(23) });
  has(await at.read({ from: 23, epoch, partition: 0 }), { body: withIds(23) });
  for (const query of [{ from: 24 }, { from: 24, epoch }, { from: 24, epoch, wait: 30 }])
    has(await at.read(query), { status: 410, body: { detail: /has moved into an engine at offset 24/, partitions } });
  has(await at.read({ partition: 0 }), { status: 200, headers: { 'eventd-epoch': (x) => x !== epoch } });
  has(await at.read({ partition: 'sealed', last: 1 }), { body: withIds(23) });
  has(await at.read({ last: 1 }), partitions > 1 ? { status: 400 } : { body: withIds(47) });
  has(await at.read({ last: 30 }), { status: 400, body: { partitions } });
  has(await at.read({ from: 'latest' }), { status: 400, body: { partitions } });
  const whole = await fetch(`${at.node.url}/v1/namespaces/${at.channel.replace('/', '/channels/')}/events`,
    { headers: { accept: 'application/x-ndjson' } });
  has(await whole.json(), { status: 410, detail: /partition=sealed/, partitions: undefined });
});

moved('the read of a client before 0.14 is refused, and misses nothing silently', async (at) => {
  const { headers } = await at.read({ partition: 0, from: 'latest', limit: 1 });
  const range = { partition: 0, epoch: headers['eventd-epoch'], to: headers['eventd-end-offset'] };
  has(await at.read({ ...range, from: 'earliest' }), { status: 400, body: { detail: /upgrade the client/, partitions: undefined } });
  has(await at.read(range), { status: 200 });
  await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': 'PT1S' } } });
  await until(() => at.read({ ...range, from: 'earliest' }), { status: 200 });
});

it('live readers follow the move, or else are told', async (at, engine) => {
  const poll = at.read({ from: 24, wait: 50 });
  const source = at.listen('channels/c/events?from=20');
  const session = await at.subscribe({ from: 24 });
  const client = startClient(at.t, [at.node.url]);
  const followed = [];
  await client.subscribe(at.channel, (x) => followed.push(x), { from: 'earliest' }).ready;
  const watcher = startProgram(at.t, join(binDir, 'eventctl'), ['--server', at.node.url, 'read', at.channel, '--follow']);
  await until(() => watcher.lines.length, 24);
  const { lastEventId } = (await source.take(4, 'message')).at(-1);
  await move(at);
  await at.publish(keyed(24, 24));

  has(await poll, { status: 410, body: { partitions: partitionsIn(engine) } });
  has(sortedIds(await source.take(24, 'message')), ids(24, 24));
  has(sortedIds(await at.listen('channels/c/events', { 'last-event-id': lastEventId }).take(24, 'message')), ids(24, 24));
  if (partitionsIn(engine) > 1)
    has(await session.next('error'), { ended: true, status: 410, partitions: 4 });
  else
    has(await session.take(24, 'event'), range(24).map((offset) => ({ offset })));
  await until(() => sortedIds(followed), ids(48));
  await until(() => sortedIds(linesOf(watcher.lines.join('\n'))), ids(48));
  has(client.errors, []);
});

moved('the tools and the client read both the sealed log and the partitions', async (at) => {
  const read = async (...words) => linesOf((await eventctl(at.node, 'read', at.channel, ...words)).stdout);
  const all = [];
  for await (const x of startClient(at.t, [at.node.url]).read(at.channel))
    all.push(x);
  for (const list of [all, await read(), await at.replay(), await at.replay('--since', '1h', '--filter', "type = 'a'")])
    assert.deepEqual(byKey(list), byKey(keyed(48)));
  for (const list of [await read('--from', '20'), await at.replay('--from', '20')])
    has(sortedIds(list), ids(28, 20));
  has(idsOf(await at.replay('--from', '20', '--to', '22')), ids(2, 20));
  for (const tool of [read, (...words) => at.replay(...words)])
    has(idsOf(await tool('--partition', 'sealed', '--last', '2')), ids(2, 22));
});

moved('the last matches come from the sealed log only if the partitions lack them', async (at) => {
  const filter = "id IN ('3', '4', '30')";
  const python = `import eventd, json, sys
with eventd.Client(sys.argv[1]) as client:
    print(json.dumps([x.id for x in client.read(sys.argv[2], filter=sys.argv[3], last=int(sys.argv[4]))]))`;
  for (const wanted of [['30'], ['4', '30']]) {
    const all = [];
    for await (const x of startClient(at.t, [at.node.url]).read(at.channel, { filter, last: wanted.length }))
      all.push(x.id);
    assert.deepEqual(all, wanted);
    const { stdout } = await run('env', [`PYTHONPATH=${pythonClient}`, 'python3', '-Bc', python, at.node.url, at.channel, filter, String(wanted.length)]);
    assert.deepEqual(JSON.parse(stdout), wanted);
  }
});

moved('the Go client reads both logs', async (at) => {
  const program = join(newFolder(at.t), 'main.go');
  writeFileSync(program, `package main
import ("context"; "fmt"; "eventd.dev/eventd")
func main() {
  client, _ := eventd.New(eventd.Config{URLs: []string{"${at.node.url}"}, Namespace: "${at.namespace}"})
  for _, last := range []int{0, 2, 1} {
    options := eventd.ReadOptions{Filter: "id IN ('3', '4', '30')", Last: last}
    err := client.Read(context.Background(), "c", options, func(e eventd.Event) error { fmt.Print(e.ID, " "); return nil })
    fmt.Println(err)
  }
}`);
  has(await go(join(root, 'tools/client-go'), ['run', program]), { stdout: '3 4 30 <nil>\n4 30 <nil>\n30 <nil>\n' });
});

moved('a Subscription starts, seeks and replays across the seal', async (at) => {
  const late = await at.follow({ name: 'late', start: 'latest', ...byKeyOf });
  const sink = await at.follow({ start: '12', ...byKeyOf });
  assert.deepEqual(byKey(await sink.take(36)), byKey(keyed(36, 12)));
  await at.control('seek?to=20');
  assert.deepEqual(byKey(await sink.take(28)), byKey(keyed(28, 20)));
  has(await at.http('POST', 'subscriptions/s/replays?from=earliest&name=r'), { status: 201 });
  assert.deepEqual(byKey(await sink.take(48)), byKey(keyed(48)));
  await until(() => at.get('subscriptions/s/replays/r'), { state: 'done', delivered: 48 });
  await at.figures({ lag: 0 });
  await at.control('pause');
  await at.publish(keyed(4, 48));
  has(sortedIds(await late.take(4)), ids(4, 48));
  const { eventd: { position } } = await at.figures({ lag: 4 });
  has(await at.http('DELETE', at.pathOf('Subscription', 's')), { headers: { warning: (x) => x.includes(position) } });
  const again = await at.follow({ start: position, ...byKeyOf });
  has(sortedIds(await again.take(4)), ids(4, 48));
  await again.none();
});

moved('a start in the partitions skips the sealed log, and one beyond it is refused', async (at) => {
  const sink = await at.follow({ start: '0=0', ...byKeyOf });
  has(sortedIds(await sink.take(24)), ids(24, 24));
  await sink.none();
  for (const start of ['25', 'sealed=25,0=0'])
    await assert.rejects(at.follow({ name: 'far', start, ...byKeyOf }), /moved at offset 24/);
});

it('a move that is refused, or a dry run, changes nothing', async (at, engine) => {
  await at.follow();
  await at.createChannel('memory', { durability: 'memory' });
  const other = engine.name === 'kafka' ? 'nats' : 'kafka';
  for (const [order, path, status, detail] of [
    [{ to: 'redis' }, undefined, 400, /kafka or nats/], [{ partitions: 0 }, undefined, 400, /from 1 to 1024/],
    [{ to: other, partitions: 1 }, undefined, 409, /not configured/],
    [{ partitions: 2 }, undefined, 409, engine.name === 'kafka' ? /is ordered/ : /only one partition/],
    [{ partitions: 1, replicas: 3 }, undefined, 409, /cannot move/],
    [{ partitions: 1, replicas: 3, dryRun: true }, undefined, 409, /cannot move/],
    [{}, 'channels/memory', 409, /in memory/], [{}, 'channels/none', 404, /none/],
  ])
    has(await ask(at, order, path), { status, body: { detail } });
  has(await eventctl(at.node, 'move', at.channel, '--to', engine.name === 'kafka' ? 'kafka' : 'nats', '--dry-run'),
    { stdout: /would move[^]*conditional publishes[^]*lookups[^]*erased/ });
  await at.reaches('Channel', 'c', { eventd: { engine: 'eventd', movedAt: undefined } });
  has(await at.offer(events(1, 24)), { status: 202, headers: { 'eventd-offset': '24' } });
  has((await (engine.names?.() ?? engine.topics().then(Object.keys))).includes(at.topic), false);
});

always('a channel that was deleted and created again can move at once', async (at) => {
  for (let round = 0; round < 3; ++round) {
    await at.createChannel();
    await move(at);
    await at.publish(keyed(4));
    await at.remove('Channel', 'c');
    await until(() => at.object('channels/c'), { status: 404 });
  }
});

nats('a move names the limits that change', async (shared) => {
  const { port } = await startOne(shared.t, () => 'max_payload: 4096');
  const at = await shared.alone(['--nats-url', `nats://127.0.0.1:${port}`]);
  await at.create('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-events': '3' } } });
  await at.insist(events(1));
  has((await move(at)).losses.join('\n'), /stays overdue[^]*separately[^]*more than 4096 bytes/);
});

kafka('a Kafka that cannot create the topic is a refusal', async (at, { isMock }) => {
  await at.createChannel();
  await at.engine.create(at.topic);
  has(await ask(at), { status: 409, body: { detail: isMock ? /cannot move to Kafka/ : /was not created for this object/ } });
  await at.reaches('Channel', 'c', { eventd: { engine: 'eventd' } });
});

always('a Broker moves with its Triggers, and stays protected', async (at) => {
  const manifest = { 'eventd.dev/protect': 'true', 'eventd.dev/retention-age': 'forever' };
  await at.broker('b', {}, manifest);
  const sink = await at.trigger('t', {}, undefined, { 'eventd.dev/ordering': 'by-key' });
  await at.send(...keyed(12));
  const { movedAt } = await move(at, {}, 'brokers/b');
  has(await move(at, {}, 'brokers/b'), { wasMoved: true, movedAt });
  has(await at.patch('Broker', 'b', { metadata: { annotations: manifest } }), { status: 200 });
  await at.send(...keyed(12, 12));
  assert.deepEqual(byKey(await sink.take(24)), byKey(keyed(24)));
  has(await at.http('DELETE', at.pathOf('Broker', 'b')), { status: 403 });
  has(await at.patch('Broker', 'b', { metadata: { annotations: { 'eventd.dev/retention-age': 'PT1H' } } }), { status: 403 });
  await at.reaches('Broker', 'b', { Ready: true, eventd: { movedAt, retentionAge: 'forever' } });
});

moved('the sealed log can be erased from, and retention empties it', async (at, engine) => {
  has(await at.http('POST', 'channels/c/erase', { filter: "id IN ('3', '30')" }),
    { body: { complete: false, events: 1, problems: [/since its move/] } });
  has(await at.replay(), { length: 47 });
  await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': 'PT1S' } } });
  await at.reaches('Channel', 'c', { eventd: { sealed: { storedEvents: 0 } } });
  has(await at.read(), { status: 400, body: { partitions: partitionsIn(engine) } });
  await at.remove('Channel', 'c');
  await until(() => at.object('channels/c'), { status: 404 });
  await at.createChannel();
  has(await at.offer(events(1)), { status: 202, headers: { 'eventd-offset': '0', 'eventd-partition': undefined } });
});

always('a move outlives a crash and a restore', async (shared, engine) => {
  const at = await shared.alone(engine.flags);
  const [early, late] = ['early', 'late'].map((x) => join(newFolder(at.t), x));
  await at.createChannel();
  const sink = await at.follow({ paused: true, ...byKeyOf });
  await at.publish(keyed(24));
  await eventctl(at.node, 'backup', early);
  await move(at);
  await at.publish(keyed(24, 24));
  await at.restart();
  has(await at.insist(keyed(1)), { headers: { 'eventd-duplicates': '1' } });
  await eventctl(at.node, 'backup', late);
  at.node.child.kill('SIGKILL');
  await at.node.ended;
  has(await run(join(binDir, 'replay'), ['--data-dir', at.node.dir, at.channel, '--no-strict']),
    { stdout: (x) => linesOf(x).length === 24, stderr: /before the channel's move/ });

  const before = await shared.alone([...engine.flags, '--restore', early]);
  await before.insist(keyed(1, 100));
  has(await ask(before), { status: 409, body: { detail: /left from an earlier move/ } });
  const after = await shared.alone([...engine.flags, '--restore', late]);
  await after.insist(keyed(12, 48));
  await after.control('resume');
  assert.deepEqual(byKey(await sink.take(60)), byKey(keyed(60)));
});
