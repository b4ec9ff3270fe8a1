// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Single events are erased, with their copies, from each reader and then from the files.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';

import { AmqpScene, deadTo, launchAmqp, stop, texts } from '../amqp/amqp_scene.mjs';
import { BrokerScene, withBrokers, withIds } from '../support/broker_scene.mjs';
import { eventctl, run } from '../support/client_tools.mjs';
import { ledWithout, settled, startCluster } from '../support/cluster.mjs';
import { alsoInSoak, binDir, launch, soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { publishLater, scheduled } from '../support/later.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';
import { User, newFolder, startSecured, startSecuredCluster } from '../support/secured.mjs';
import { damageTables, isInFiles, marker, markerCore, wholeBlock } from '../support/stored_data.mjs';

const it = withBrokers('erasing on one node');

const about = (subject, id, more) => event(id, { subject, ...more });
/** One batch, in which Jo has the events 1 and 3. */
const mixed = (data) => range(5).map((id) => id % 2 ? about('jo', id, { data }) : about('al', id));
const others = withIds(0, 2, 4);
const jo = { subject: 'jo' };
const asText = ['--yes', '-o', 'table'];

// The tests share a node, which runs only four erases at a time. So these take turns, beside three of eventctl.
let lastErase = Promise.resolve();
function erase(at, selection, path = 'channels/c/erase') {
  const answer = lastErase.then(() => at.http('POST', path, selection));
  lastErase = answer.catch(() => {});
  return answer;
}
const erased = (events, more) => ({ status: 200, body: { complete: true, events, ...more } });
const reclaim = async (at) => has(await at.http('POST', '/v1/reclaim'), { status: 200 });

async function subscribe(at, sink, spec = {}) {
  await at.create('Subscription', 's',
    { spec: { channel: channelRef('c'), subscriber: sink.to, ...spec } }, { start: 'earliest' });
}

it('a full quota keeps out no report of an erase', async (at) => {
  await at.createChannel();
  await at.publish(mixed());
  const objects = `/api/v1/namespaces/${at.namespace}`;
  has(await at.http('POST', `${objects}/resourcequotas`, { metadata: { name: 'q' }, spec: { hard: { 'count/events': '1' } } }), { status: 201 });
  for (const [subject, count] of [['jo', 2], ['al', 3]])
    has(await erase(at, { subject }), erased(count));
  has((await at.get(`${objects}/events`)).items.filter((x) => x.reason === 'EventsErased'), { length: 2 });
});

for (const durability of ['disk', 'memory']) {
  it(`no reader gets an erased event from ${durability}, and the others stay as they were`, async (at) => {
    await at.createChannel('c', durability === 'memory' ? { durability } : {});
    await at.publish(mixed());
    const before = await at.get('channels/c/events');
    has(await erase(at, { ...jo, dryRun: true }), erased(2, { dryRun: true }));
    has(await at.get('channels/c/events'), { length: 5 });
    const held = await at.subscribe({ from: 'earliest', credit: 1 });
    await held.next('event');
    has(await erase(at, jo), erased(2));
    held.send({ op: 'credit', sid: 1, credit: 9 });
    has(await held.next('event'), { event: { id: '2' } });
    const after = await at.http('GET', 'channels/c/events');
    assert.deepEqual(after.body, before.filter((x) => x.subject === 'al'));
    has(after.headers, { 'eventd-erased': '2', 'eventd-next-offset': '5' });
    has(await at.get('channels/c/events?last=2'), withIds(2, 4));
    has(await at.get('channels/c/events?filter=subject%3D%27jo%27'), []);
    has(await at.http('GET', 'channels/c/trace?id=1'), { status: 404 });
    const sink = await at.sink();
    await subscribe(at, sink);
    await until(() => at.get(at.pathOf('Subscription', 's')), { status: { eventd: { delivered: 3, erased: 2 } } });
    has(await erase(at, jo), erased(0));
    has(await erase(at, { offsets: [0, 1] }), erased(1));
  });
}

it('an erase in a namespace finds copies, dead letters and delayed events', async (at) => {
  await Promise.all([at.createChannel(), at.createChannel('dead'), at.broker()]);
  const sink = await at.sink(({ subject }) => subject === 'jo' ? 500 : 204);
  await subscribe(at, sink, { delivery: { retry: 0, deadLetterSink: { ref: channelRef('dead') } } });
  await at.publish(mixed());
  await at.send(...mixed());
  await publishLater(at, [about('jo', 5), about('al', 6)], 'PT1H');
  await at.holds('dead', { length: 2 });
  has(await erase(at, jo, 'erase'), erased(6, { delayedEvents: 1, logsSearched: 3 }));
  has(await at.get('channels/dead/events'), []);
  has(await at.get('brokers/b/events'), others);
  has(await scheduled(at), { items: withIds(6) });
  has(sink.all(), { length: 5 });
});

it('a Subscription drops erased events that it retries or lists as failed', async (at) => {
  await at.createChannel();
  const sink = await at.sink(({ id }) => ({ 1: 400, 3: 503 })[id] ?? 204);
  await subscribe(at, sink);
  await at.publish(mixed());
  const listed = (state) => at.get(`subscriptions/s/failed?state=${state}`);
  await until(() => listed('failed'), { items: withIds(1) });
  await until(() => listed('retrying'), { items: withIds(3) });
  has(await erase(at, jo), erased(2, { logs: [{ subscriptions: [{ name: 's' }] }] }));
  has(await listed('failed'), { items: [] });
  await until(() => listed('retrying'), { items: [] });
  await until(() => at.get(at.pathOf('Subscription', 's')), { status: { eventd: { lag: 0, erased: 2 } } });
});

for (const mode of ['shared', 'exclusive', 'by-key']) {
  it(`a ${mode} group gives back the erased events that wait for a member`, async (at) => {
    await at.createChannel();
    const member = await at.join('m', { credit: 1 });
    await at.share({ mode });
    await at.publish([about('al', 0), ...range(20).map((id) => about('jo', id + 1)), about('al', 21)]);
    const held = await member.next('event');
    const { body } = await erase(at, jo);
    member.ack(held);
    has(body, { events: 20, logs: [{ inFlight: undefined }] });
    has(await member.next('event'), { event: { id: '21' } });
  });
}

it('a redirected receipt is JSON, and names no subscriber that began later', async (at) => {
  await at.createChannel();
  const sink = await at.sink();
  await subscribe(at, sink);
  await at.publish(mixed());
  await at.create('Subscription', 'late', { spec: { channel: channelRef('c'), subscriber: sink.to } });
  await until(() => at.get(at.pathOf('Subscription', 'late')), { status: { eventd: { lag: 0 } } });
  const { stdout } = await eventctl(at.node, 'erase', at.channel, '--subject', 'jo', '--yes');
  has(JSON.parse(stdout), { filter: /'jo'/, logs: [{ subscriptions: [{ name: 's' }] }] });
  has(await erase(at, { subject: 'nobody' }), erased(0, { logs: [{ subscriptions: undefined }] }));
});

it('server-sent events count all erased events', async (at) => {
  await at.createChannel();
  for (const first of range(15))
    await at.publish(range(100).map((id) => about(id % 2 ? 'jo' : 'al', first * 100 + id)));
  await erase(at, jo);
  const leaving = new AbortController();
  const answer = await fetch(`${at.node.url}/v1/namespaces/${at.namespace}/channels/c/events?from=earliest`,
    { headers: { accept: 'text/event-stream', prefer: 'progress' }, signal: leaving.signal });
  let text = '';
  answer.body.pipeThrough(new TextDecoderStream())
    .pipeTo(new WritableStream({ write(more) { text += more; } })).catch(() => {});
  await until(() => [...text.matchAll(/"erased":(\d+)/g)].reduce((sum, x) => sum + Number(x[1]), 0), 750);
  leaving.abort();
});

it('a receipt is incomplete if the filter fails or a channel is protected', async (at) => {
  await at.createChannel();
  await at.createChannel('kept', { protect: true });
  await at.publish([event(0, { size: 2 }), event(1, { size: 'large' }), event(2)]);
  await at.publish(mixed(), 'kept');
  has(await erase(at, { filter: 'size > 1' }),
    erased(1, { complete: false, problems: [/has failed on 1 event/] }));
  has(await erase(at, jo, 'channels/kept/erase'), { status: 403, body: { detail: /protected/ } });
  await assert.rejects(eventctl(at.node, 'erase', '-n', at.namespace, '--all-channels', '--subject', 'jo', ...asText),
    { code: 6, stdout: /kept .* protected: not erased[^]*filter: .*'jo'/ });
  has(await at.get('channels/kept/events'), { length: 5 });
});

it('a mistake erases nothing', async (at) => {
  await at.createChannel();
  await at.publish(mixed());
  for (const [selection, detail] of [
    [{}, /say which events/], [{ subject: '' }, /subject is empty/], [{ subjct: 'jo' }, /unknown parameter subjct/],
    [{ offset: [1, 5] }, /offset 5 is beyond the end/], [{ offset: 1, epoch: 77 }, /created again/],
    [{ ...jo, dryRun: 'yes' }, /true or false/],
  ])
    has(await erase(at, selection), { status: (x) => x >= 400, body: { detail } });
  const asking = eventctl(at.node, 'erase', at.channel, '--subject', 'jo');
  asking.child.stdin.end('y\n');
  await assert.rejects(asking, { stderr: /would erase 2 events[^]*nothing was erased/ });
  has(await at.get('channels/c/events'), { length: 5 });
});

it('a writer who may have missed an erased event has to read again', async (at) => {
  await at.createChannel();
  const epoch = (await at.http('GET', 'channels/c/events')).headers['eventd-epoch'];
  const appendAt = (offset) => at.http('POST', `/${at.channel}`, [about('jo', 9)],
    { 'content-type': 'application/cloudevents-batch+json', 'eventd-if-unchanged-from': `${epoch}:${offset}` });
  await at.publish(mixed());
  await erase(at, jo);
  has(await appendAt(0), { status: 410 });
  has(await appendAt(5), { status: 202 });
});

test('a queue drops erased messages, also unacknowledged ones', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  for (const durable of [true, false]) {
    const name = `q${durable}`;
    const client = await at.client();
    await client.assertQueue(name, { durable });
    for (const text of ['jo1', 'al1', 'jo2', 'al2'])
      await client.post('', name, text, { contentType: 'text/plain' });
    has(await client.one(name), { text: 'jo1' });
    has(await eventctl(at.node, 'erase', '-n', 'npm', `queue/${name}`, '--filter', "data LIKE 'jo_'", ...asText),
      { stdout: /erased 2 events[^]*1 delivery from Queue/ });
    await client.link.close();
    has(texts(await (await at.client()).empty(name)), ['al1', 'al2']);
  }
});

test('a dead letter that waits for its queue is not stored after its erase', async (t) => {
  const at = new AmqpScene(t, await launchAmqp(t));
  const client = await at.client();
  await client.assertQueue('dead', { maxLength: 1, overflow: 'reject-publish' });
  await client.assertQueue('q', { ...deadTo('dead'), arguments: {
    'x-queue-type': 'quorum', 'x-dead-letter-strategy': 'at-least-once', 'x-overflow': 'reject-publish' } });
  await client.post('', 'dead', 'first');
  await client.fill('q', ['jo', 'al']);
  for (const text of ['jo', 'al'])
    client.reject(has(await client.one('q'), { text }), false);
  await client.counts('q', 0);
  has(await erase(at, { offset: 0 }, 'queues/q/erase'), erased(1));
  for (const text of ['first', 'al'])
    has(await client.one('dead', { noAck: true }), { text });
});

test('erasing needs a permission of its own, and is audited', async (t) => {
  const admin = await startSecured(t);
  await admin.createChannel();
  await admin.publish(mixed());
  const writer = await admin.account('writer', ['get,create channels/events', 'update,patch,delete channels']);
  const officer = await admin.account('officer', ['create channels/erase']);
  has(await erase(writer, jo), { status: 403, body: { detail: /channels\/erase/ } });
  has(await erase(officer, jo, 'erase'), { status: 403, body: { detail: /brokers\/erase/ } });
  has(await erase(officer, { filter: 'data.age > 30', dryRun: true }), { status: 403 });
  has(await erase(officer, jo), erased(2));
  has(await erase(officer, { ...jo, dryRun: true }), erased(0));
  for (const [status, reason] of [[202, /^begun; receipt \w+$/], [200, /^receipt \w+$/], [200, 'dry run']])
    await admin.audited({ user: officer.name, subresource: 'erase', status, reason }, 'changes');
});

test('after a reclaim the bytes are in no file or backup, and a late retry stays out', async (t) => {
  const at = new Scene(t, await launch(t));
  const batch = mixed(marker('private').repeat(2));
  const backup = join(newFolder(t), 'backup');
  await at.createChannel();
  await at.publish(batch);
  await erase(at, jo);
  await stop(at.node);
  has(await isInFiles(at.node.dir, 'private'), true);
  const { stdout } = await run(join(binDir, 'replay'), ['--data-dir', at.node.dir, at.channel]);
  has(stdout.trim().split('\n').map((line) => JSON.parse(line)), others);
  await at.node.start();
  await reclaim(at);
  await stop(at.node);
  await at.node.start();
  await at.publish(batch);
  await eventctl(at.node, 'backup', backup);
  for (const path of [at.node.dir, backup])
    has(await isInFiles(path, 'private'), false);
  await new Scene(t, await launch(t, ['--restore', backup])).holds('c', others);
});

test('an erase is repeated on a restored backup before anything is delivered', async (t) => {
  const at = new BrokerScene(t, await launch(t));
  const backup = join(newFolder(t), 'backup');
  const sink = await at.sink(() => 503);
  await at.createChannel();
  await subscribe(at, sink);
  await at.publish(mixed());
  await eventctl(at.node, 'backup', backup);
  const { filter } = (await erase(at, jo, 'erase')).body;
  await stop(at.node);

  const restored = new BrokerScene(t, await launch(t, ['--restore', backup, '--pause-deliveries']));
  const receiver = await restored.sink();
  await restored.patch('Subscription', 's', { spec: { subscriber: receiver.to } });
  has(await erase(restored, { filter }, 'erase'), erased(2));
  has(receiver.all(), []);
  await stop(restored.node, 'SIGTERM');
  await launch(t, ['--data-dir', restored.node.dir]);
  await until(() => pluck(receiver.all(), 'id').sort(), ['0', '2', '4']);
});

/** Erases while the third node is away. Each node's files have the marker before, and none has it after. */
async function eraseWithoutThirdNode(t, nodes, ...flags) {
  const [first, second, away] = nodes;
  const at = new User(t, first);
  const command = (...words) => eventctl(first, ...words, ...flags);
  await at.createChannel();
  await at.publish(mixed(wholeBlock('private')));
  for (const node of nodes) {
    await until(() => isInFiles(node.dir, 'private'));
    await stop(node, 'SIGTERM');
    has(await isInFiles(node.dir, 'private', '*.sst'), true);
    await settled(await node.start());
  }
  await stop(away);
  await ledWithout(first, 3);
  await assert.rejects(command('erase', at.channel, '--subject', 'jo', ...asText),
    { code: 6, stdout: /erased 2 events[^]*node 3 has not confirmed/ });
  has(await at.on(second).get('channels/c/events'), others);

  await away.start();
  has(await at.on(away).get('channels/c/events'), others);
  await settled(first);
  has(await command('erase', at.channel, '--subject', 'jo', ...asText), { stdout: /confirmed by nodes 1, 2, 3/ });
  await command('reclaim');
  for (const node of nodes) {
    has(await isInFiles(node.dir, 'private'), false);
    has(await at.on(node).get('channels/c/events'), others);
  }
}

for (const compression of ['lz4', 'none']) {
  test(`a node that was away erases too, with --compression ${compression}`, alsoInSoak, async (t) => {
    const { nodes } = await startCluster(t, ['--shards', '2', '--compression', compression]);
    await eraseWithoutThirdNode(t, nodes);
  });
}

test('a secured node that was away erases too', soakOnly, async (t) => {
  const { nodes } = await startSecuredCluster(t);
  await eraseWithoutThirdNode(t, nodes, '--kubeconfig', nodes[0].file('admin.kubeconfig'));
});

test('a leader that was frozen during an erase does not retry the events', soakOnly, async (t) => {
  const { nodes: [frozen, other] } = await startCluster(t, ['--shards', '1']);
  const at = new BrokerScene(t, other);
  const sink = await at.sink(({ subject }) => subject === 'jo' ? 500 : 204);
  await at.createChannel();
  await subscribe(at, sink, { delivery: { retry: 100, backoffPolicy: 'linear', backoffDelay: 'PT2S' } });
  await at.publish([about('al', 0), about('jo', 1)]);
  await until(() => at.get('subscriptions/s/failed?state=retrying'), { items: withIds(1) });
  frozen.child.kill('SIGSTOP');
  await ledWithout(other, 1);
  has(await erase(at, jo), erased(1, { complete: false }));
  const attempts = () => sink.all().filter(({ id }) => id === '1').length;
  const before = attempts();

  frozen.child.kill('SIGCONT');
  await settled(other);
  await at.publish([about('al', 2)]);
  await until(() => pluck(sink.all(), 'id').includes('2'));
  assert.equal(attempts(), before);
});

test('a repair from a node that has not reclaimed brings no erased bytes back', alsoInSoak, async (t) => {
  const { nodes: [first, , victim] } = await startCluster(t, ['--shards', '2', '--compression', 'none']);
  const at = new Scene(t, victim);
  await at.createChannel();
  await at.publish([about('jo', 0, { data: wholeBlock('private') }), about('al', 1, { data: marker('kept') })]);
  has(await erase(at, jo), erased(1));
  await reclaim(at);
  await stop(victim, 'SIGTERM');
  damageTables(victim, markerCore('kept'));
  await settled(await victim.start());
  has(await isInFiles(first.dir, 'private'), true);
  await at.holds('c', [{ data: marker('kept') }]);
  await until(() => isInFiles(victim.dir, 'kept'));
  has(await isInFiles(victim.dir, 'private'), false);
});
