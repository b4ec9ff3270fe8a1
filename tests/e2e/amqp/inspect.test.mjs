// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Who is connected, who holds a message, and reading and moving messages.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import test from 'node:test';

import { run } from '../commands/command_tools.mjs';
import { soakOnly, usualOrLong } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { launchChecking, startSecuredCluster } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

import { AmqpScene, deadTo, launchAmqp, numbered, startScenes, stop, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('inspection');
const ctl = (at, ...line) => run(`eventctl --server ${at.node.url} -n ${at.namespace}`, ...line);
const bodies = async (at, queue, query = '') => pluck((await at.get(`queues/${queue}/messages?${query}`)).items, 'body');
const move = (at, queue, query) => at.http('POST', `queues/${queue}/move?${query}`);
const diedIn = (queue) => ({ headers: { 'x-death': [{ queue }] } });
const named = (name, more) => ({ clientProperties: { connection_name: name, ...more } });

it('the holder of a message has a name, and closing its connection frees the message', async (at, ch) => {
  await ch.assertQueue('q');
  await ch.fill('q', ['a']);
  const stuck = await at.client(named('invoicer', { long: 'x'.repeat(5000) }));
  await (await stuck.inbox('q', { consumerTag: 'slow' })).take(1);
  const other = await ch.inbox('q', { consumerTag: '\x1b[2J' });
  const address = `127.0.0.1:${stuck.link.connection.stream.localPort}`;
  const holder = { tag: 'slow', connectionName: 'invoicer', address, heldSince: Boolean };
  const { connection } = (await at.shows('q', { oldestWaiting: { holder } })).oldestWaiting.holder;
  has(await at.get('queues/q/consumers'), { items: [{ ...holder, heldOffset: 0 }, { unacknowledged: 0, state: 'active' }] });
  has(await at.get('queues/q/messages/0'), { body: 'a', state: 'unacknowledged', holder });
  has(await move(at, 'q', 'offset=0'), { status: 409, body: { detail: /consumer holds it/ } });
  has(await at.get(`connections?connection=${connection}`), {
    items: [{ user: 'guest', channels: 1, state: 'running', clientProperties: { 'x-eventd-omitted-properties': 1 } }],
  });
  for (const line of ['describe queue q', 'trace queue/q --offset 0', 'consumers q', 'connections', 'get connections -A', `connections get ${connection}`])
    has(await ctl(at, line), { code: 0, out: (x) => x.includes('invoicer') && x.includes(address) && !x.includes('\x1b') });
  has(await at.in('other').http('DELETE', `connections/${connection}`), { status: 404 });
  has(await ctl(at, `connections close ${connection} --reason stuck`), { code: 0 });
  has(await stuck.news.next('closed'), { code: 320, message: /stuck/ });
  has(await other.take(1), [{ text: 'a', redelivered: true }]);
  await until(() => at.get('connections'), { total: 1 });
});

it('eventctl takes the name of a virtual host, but creates no namespace from a typo', async (at) => {
  const host = at.in('My_app');
  await (await at.client({ namespace: 'My_app', ...named('biller') })).assertQueue('due_jobs');
  has(await ctl(host, 'connections -o table'), { out: /biller/ });
  has(await ctl(host, 'get queues -o table'), { out: /due_jobs/ });
  has(await ctl(host, 'purge due_jobs'), { code: 0 });
  has(await ctl(host, 'create channel c'), { code: 2, err: /write -n my-app-/ });
});

for (const [kind, options] of Object.entries({ durable: {}, transient: { durable: false }, priority: { maxPriority: 3 } })) {
  it(`a dead letter in a ${kind} queue is read without a delivery, and moves back whole`, async (at, ch) => {
    await ch.assertExchange('shop.x', 'topic');
    await ch.assertQueue('dead', options);
    await ch.bound('Invoice jobs', 'shop.x', '#', { ...options, ...deadTo('dead') });
    for (const text of 'abc') {
      await ch.post('shop.x', `key.${text}`, text, { priority: 2, timestamp: 7, headers: { deep: { n: [1] } } });
      ch.reject(await ch.one('Invoice jobs'), false);
    }
    await ch.counts('dead', 3);
    const properties = { priority: 2, timestamp: 7, headers: { 'deep': { n: [1] }, 'x-death': [{ reason: 'rejected' }] } };
    has(await at.get('queues/dead/messages?skip=1&limit=1'), { total: 3, next: { skip: 2 }, items: [{ body: 'b', properties }] });
    has(await ctl(at, 'messages list dead'), { out: /Invoice jobs +rejected +c/ });
    has(await ctl(at, 'messages get dead --offset 1'), { out: /x-first-death-queue: Invoice jobs/ });
    has(await ctl(at, 'messages move dead --offset 1'), { code: 0, out: 'moved 1 message to Invoice jobs\n' });
    has(await move(at, 'dead', 'offset=1'), { status: 404 });
    await at.shows('dead', { messages: 2, delivered: 0, acknowledged: 0, requeued: 0 });
    has(await ch.one('dead'), { text: 'a', redelivered: false });
    has(await move(at, 'dead', 'all=true'), { body: { moved: 1, left: 0 } });
    has(await ch.empty('Invoice jobs'), [{ text: 'b', exchange: 'shop.x', routingKey: 'key.b', ...properties }, { text: 'c' }]);
  });

  it(`a long ${kind} queue moves once and in order, though its messages die again`, async (at, ch) => {
    const all = numbered(usualOrLong(3000, 60_000));
    await ch.assertQueue('dead', options);
    await ch.assertQueue('q', { ...options, ...deadTo('dead') });
    await Promise.all(all.map((x) => ch.post('', 'dead', x, { priority: x % 2, ...diedIn('q') })));
    const inbox = await ch.inbox('q');
    inbox.each({}, (x) => ch.reject(x, false));
    has(await ctl(at, 'messages move dead --all'), { code: 0, out: `moved ${all.length} messages to q\n` });
    await ch.counts('dead', all.length);
    has(await bodies(at, 'dead', 'limit=2&skip=550'), options.maxPriority ? ['1101', '1103'] : ['550', '551']);
  });
}

it('messages that cannot move stay in their place, and displace no others', async (at, ch) => {
  await ch.assertQueue('dead');
  await ch.assertQueue('short', { maxLength: 2 });
  await ch.assertQueue('own', { exclusive: true });
  await ch.fill('dead', ['plain'], { headers: { 'x-death': [7] } });
  await ch.fill('dead', ['orphan'], diedIn('gone'));
  await ch.fill('dead', ['a', 'b', 'c'], diedIn('short'));
  has(await ctl(at, 'messages move dead --all'), { code: 6, out: /2 messages to short/, err: /x-death[^]*gone does not exist[^]*is full/ });
  for (const [query, status] of [['', 400], ['all=false', 400], ['all=true&offset=0', 400], ['all=true&to=', 400],
    ['all=true&dryRun=All', 400], ['all=true&to=gone', 404], ['all=true&to=dead', 409], ['all=true&to=short', 409], ['offset=9', 404]])
    has({ query, ...await move(at, 'dead', query) }, { status });
  has(await at.http('GET', 'queues/own/messages'), { status: 409 });
  has(await bodies(at, 'short'), ['a', 'b']);
  await Promise.all(range(3).map(() => move(at, 'dead', 'all=true&to=own')));
  has(texts(await ch.empty('own')), ['plain', 'orphan', 'c']);
});

it('a list has only the start of a body, and the largest one moves', async (at, ch) => {
  const large = randomBytes(16 << 20);
  for (const name of ['q', 'to'])
    await ch.assertQueue(name);
  await ch.fill('q', ['€'.repeat(1000), large, '']);
  has(await at.get('queues/q/messages'), {
    items: [{ body: '€'.repeat(341), truncated: true }, { bodyBase64: large.toString('base64', 0, 1024), bodyBytes: large.length }],
    next: { skip: 2 },
  });
  has(await ctl(at, 'messages get q --offset 0 --body'), { out: '€'.repeat(1000) });
  has(await ctl(at, 'messages move q --all --to to'), { code: 0, out: /moved 3/ });
  assert(large.equals((await at.http('GET', 'queues/to/messages/1/body')).bytes));
});

it('messages that were set aside are read and moved, but not beyond the quota', async (at, ch) => {
  await ch.assertQueue('q');
  await ch.assertQueue('disk');
  await ch.assertQueue('memory', { durable: false });
  await ch.fill('disk', ['x']);
  await ch.fill('q', numbered(5));
  (await (await ch.inbox('q')).take(5)).slice(1).forEach((x) => ch.ack(x));
  await at.create('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': 0 } } });
  await at.shows('q', { unacknowledged: 1, earliestOffset: 5 });
  await ch.close();
  has(await move(at, 'q', 'all=true&to=disk'), { status: 507 });
  has(await bodies(at, 'q'), ['0']);
  has(await move(at, 'q', 'all=true&to=memory'), { body: { moved: 1, left: 0 } });
});

it('tables for scripts keep their columns, and end with the name in AMQP', async (at, ch) => {
  await ch.assertExchange('Shop.X', 'topic');
  await ch.assertQueue('a/B');
  has(await ctl(at, 'get queues -o table'), { out: /REASON +QUEUE\na-b-\w+ +0 .* a\/B\n/ });
  has(await ctl(at, 'get channels -o table'), { out: /REASON +STORAGE +RETENTION +EVENTS +SIZE +EXCHANGE\nshop-x-\w+ .* Shop.X\n/ });
  has(await ctl(at, `describe ${at.namespace}/queue/a/B`), { out: /AMQP name: +a\/B/ });
  has(await ctl(at, 'messages list queue/a/B'), { code: 0 });
});

test('three secured nodes check both queues of a move, and know the holder after a failover', async (t) => {
  const { nodes } = await startSecuredCluster(t, ['--log-level', 'error'],
    (_, flags, prepare) => launchAmqp(t, flags, (__, all) => launchChecking(t, all, prepare)));
  const scenes = nodes.map((node) => new AmqpScene(t, node));
  const clients = await Promise.all(scenes.map((x, i) => x.client(named(`at ${i + 1}`))));
  const [at, ch] = [scenes[2], clients[2]]; // This node leads no shard.
  const first = has(await at.get('connections?limit=2'), { total: 3, items: [{ tls: true }, {}], missingNodes: [] });
  has(await at.get(`connections?after=${first.next.after}`), { items: [{}], next: undefined });
  for (const name of ['dead', 'q', 'secret'])
    await ch.assertQueue(name);
  for (const name of ['secret', 'q'])
    await ch.fill('dead', [name], diedIn(name));
  const ann = await at.account('ann', ['create queues/consumers dead', 'create queues/events q']);
  has(await move(ann, 'dead', 'all=true&to=secret'), { status: 403 });
  has(await move(ann, 'dead', 'all=true'), { body: { moved: 1, left: 1, targets: [{ moved: 1 }, { stayed: 1, error: /cannot create/ }] } });
  await at.audited({ user: ann.name, name: 'q', reason: /moved 1 from/ }, 'changes');

  await (await ch.inbox('q', { consumerTag: 'slow' })).take(1);
  const { shard, oldestWaiting: { holder } } = await at.shows('q', { unacknowledged: 1 });
  sendSignal(nodes[shard].child, 'SIGSTOP');
  // The node may still answer until all its threads have stopped.
  const { items } = await until(() => at.get('connections'), { total: 2, missingNodes: [{ node: shard + 1 }] });
  await stop(nodes[shard]);
  const heldSince = (x) => Math.abs(Date.parse(x) - Date.parse(holder.heldSince)) <= 2000;
  await at.shows('q', { delivered: 0, oldestWaiting: { holder: { ...holder, heldSince } } });
  has(await bodies(at, 'dead'), ['secret']);
  const { connection } = items.find((x) => x.node !== 3);
  has(await at.http('DELETE', `connections/${connection}`), { status: 200 });
  has(await clients[1 - shard].news.next('closed'), { code: 320 });
  await at.audited({ verb: 'delete', resource: 'connections', name: connection }, 'changes');
});

for (const victim of range(3)) {
  test(`a move loses nothing if node ${victim + 1} is killed`, soakOnly, async (t) => {
    const scenes = await startScenes(t);
    const at = scenes[(victim + 1) % 3];
    const [ch, all] = [await at.client(), numbered(20_000)];
    for (const name of ['from', 'to'])
      await ch.assertQueue(name);
    await ch.fill('from', all);
    const cut = ctl(scenes[0], 'messages move from --all --to to');
    await at.shows('to', { messages: (n) => n > 0 });
    await stop(scenes[victim].node);
    await cut;
    await until(async () => {
      await move(at, 'from', 'all=true&to=to');
      return at.shows('from', {});
    }, { messages: 0, unacknowledged: 0 });
    await ch.counts('to', all.length);
    has(new Set(texts(await (await ch.inbox('to')).take(all.length))).size, all.length);
  });
}
