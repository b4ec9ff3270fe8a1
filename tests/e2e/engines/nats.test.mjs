// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Channels and Brokers in JetStream, beyond channel_contract.test.mjs.

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

import { withIds } from '../support/broker_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { idsOf, ofClass, refTo, unavailable, withEngine } from '../support/engine_scene.mjs';
import { alsoInSoak } from '../support/fixture.mjs';
import { has, pluck, until } from '../support/inbox.mjs';
import { newCredentials, startNats, startSecuredNats } from './nats_server.mjs';
import { event, events } from '../support/scene.mjs';
import { User, launchSecured, newFolder } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

const it = withEngine('NATS', startNats);

const kind = 'NatsJetStreamChannel';
const subjectOf = (at) => `${at.namespace}.c._knative`;
const withConfig = (config) => ({ spec: { stream: { config } } });
const addStream = (at, more) => at.engine.streams.add({ name: at.topic, subjects: [subjectOf(at)], ...more });
const configure = (at, lines) => at.configure('ConfigMap', 'config-nats', { 'eventing-nats': lines.join('\n') });

it('without a server, a channel waits, and a Broker stays in the local log', async (shared, nats) => {
  const at = await shared.alone([]);
  await at.make(kind, 'c', {},
    { EngineReady: 'EngineNotConfigured', why: { EngineReady: /--nats-url|config-nats/ } });
  await at.make('Broker', 'b', { metadata: ofClass(nats.brokerClass) },
    { Ready: true, EngineSettings: 'EngineNotConfigured', eventd: { engine: 'eventd' } });
  await at.send(event(0));
  await configure(at, [`url: ${nats.url}`, 'connOpts: {maxReconnects: 5}']);
  await at.reaches(kind, 'c', { why: { EngineSettings: /connOpts .* no effect/ } });
  await at.reaches(kind, 'c', { Ready: true, eventd: { engine: 'jetstream', topic: at.topic } });
  await at.restart();
  await at.reaches('Broker', 'b', { Ready: true, eventd: { engine: 'eventd' } });
  await at.stores([event(0)]);
});

it('TLS and credentials come from Secrets, and wrong ones are named', async (shared) => {
  const nats = await startSecuredNats(shared.t);
  const at = await shared.alone([], nats);
  await at.configure('Secret', 'authority', { 'ca.crt': nats.ca });
  await configure(at, [`url: ${nats.url}`, 'tls: {secret: {name: authority}}',
    'auth: {credentialFile: {secret: {name: login}}}']);
  await at.make(kind, 'c', {}, { EngineReady: 'ConfigInvalid', why: { EngineReady: /login/ } });
  await at.configure('Secret', 'login', { 'nats.creds': newCredentials() });
  await at.reaches(kind, 'c', { EngineReady: 'Unauthorized' });
  has(await at.in('knative-eventing').patch('Secret', 'login',
    { stringData: { 'nats.creds': nats.credentials } }), { status: 200 });
  await at.reaches(kind, 'c');
  await at.insist(events(1));
  has(await nats.read(at.topic, 1), { headers: { 'ce-id': '0' } });
});

it('a channel does not take the name of a local log', async (at) => {
  await at.createChannel();
  await at.make(kind, 'c', {}, { EngineReady: 'NameTaken' });
});

it('a Channel of 2019 with natss gets JetStream',
  (at) => at.provision('natss', { Ready: true, eventd: { engine: 'jetstream' } }));

it("a client finds the events under Knative's names", async (at, nats) => {
  await Promise.all([at.make(kind, 'my-c', withConfig({ maxMsgs: 7 })), at.brokerIn()]);
  const order = event(0, { subject: 'é', datacontenttype: 'application/json', data: { n: 1 } });
  await Promise.all([at.publish([order], 'my-c'), at.send(order)]);
  const capitals = at.namespace.toUpperCase();
  for (const [stream, subject] of [
    [`KN_${capitals}__MY_C`, `${at.namespace}.my-c._knative`],
    [`KN_BROKER_${capitals}__B`, `${at.namespace}.b._knative_broker.events`],
  ]) {
    has(await nats.read(stream, 1), {
      subject, payload: '{"n":1}',
      headers: { 'ce-id': '0', 'ce-subject': '%C3%A9', 'ce-datacontenttype': 'application/json' },
    });
  }
  has(await nats.streams.info(`KN_${capitals}__MY_C`), { config: { max_msgs: 7 } });
});

it('what a client writes arrives, also as Knative writes it or as no CloudEvent', async (at, nats) => {
  await at.channelIn();
  const sink = await at.follow();
  await nats.write(subjectOf(at), 'text',
    { 'ce-specversion': '1.0', 'ce-id': '0', 'ce-source': '/test', 'ce-type': 'a' });
  await nats.write(subjectOf(at), JSON.stringify(event(1)));
  await nats.write(subjectOf(at), 'plain');
  has(await sink.take(3), [event(0), event(1), { type: 'dev.eventd.nats.message' }]);
});

it('a flawed event keeps its type, and is counted once', async (shared, nats) => {
  const at = await shared.alone(nats.flags);
  await at.channelIn();
  const sink = await at.follow();
  await nats.write(subjectOf(at), JSON.stringify(event(0)));
  await sink.take(1);
  await nats.write(subjectOf(at), JSON.stringify(event(1, { subject: '' })));
  await sink.next(event(1));
  await at.holds('c', events(2));
  has(await at.http('GET', '/metrics'), { body: /^eventd_engine_flawed_messages_total 1$/m });
});

it('the plain messages of a new stream are no duplicates of the old ones', async (shared, nats) => {
  const at = await shared.alone(nats.flags);
  await addStream(at);
  await Promise.all([at.channelIn(), at.channelIn('next'), at.createChannel('last')]);
  for (const [from, to] of [['c', 'next'], ['next', 'last']]) {
    await at.make('Subscription', from,
      { spec: { channel: refTo('Channel', from), subscriber: { ref: refTo('Channel', to) } } });
  }
  const plain = { id: 'partition:0/offset:0' };
  await nats.write(subjectOf(at), 'same');
  await at.holds('last', [plain]);
  await at.restart();
  await nats.streams.delete(at.topic);
  await addStream(at).catch(() => {}); // eventd may have been faster.
  await nats.write(subjectOf(at), 'same');
  await at.holds('last', [plain, plain]);
});

it('a stream that would drop or not acknowledge events is refused', async (at, nats) => {
  for (const [name, config] of Object.entries({
    interest: { retention: 'Interest' }, work: { retention: 'Work' }, silent: { noAck: true },
  })) {
    const { status } = has(await at.post(kind, name, withConfig(config)), { status: (x) => x === 201 || x === 422 });
    if (status === 201)
      await at.reaches(kind, name, { EngineReady: 'ConfigInvalid' });
    has(await nats.names(), (all) => !all.includes(nats.topicOf(at.namespace, name)));
  }
  await addStream(at, { retention: 'workqueue' });
  await at.make(kind, 'c', {}, { Ready: (x) => x !== true, why: { EngineReady: /retention/i } });
});

it('readers pass deleted messages', async (at, nats) => {
  await addStream(at);
  for (const x of events(6))
    await nats.write(subjectOf(at), JSON.stringify(x));
  for (const offset of [1, 2, 5])
    await nats.streams.deleteMessage(at.topic, offset + 1, false);
  await at.channelIn();
  has(pluck(await at.lists([0, 3, 4]), 'eventdoffset'), ['0', '3', '4']);
  has(await at.read({ from: 5 }), { body: [], headers: { 'eventd-next-offset': '6' } });
  has(idsOf(await at.replay()), ['0', '3', '4']);
  const sink = await at.follow();
  await at.figures({ offset: 6, lag: 0 });
  await at.publish([event(6)]);
  has(await sink.take(4), withIds(0, 3, 4, 6));
});

it('readers are told that the stream was purged, and go on', async (at, nats) => {
  await at.channelIn();
  const stalled = await at.subscribe({ credit: 0 });
  await at.publish(events(6));
  await nats.streams.purge(at.topic, { keep: 2 });
  await until(() => at.read({ from: 0 }), { status: 410, body: { earliest: '4' } });
  await at.lists([4, 5]);
  stalled.send({ op: 'credit', sid: 1, credit: 9 });
  has(await stalled.take(2, { sid: 1 }), [{ op: 'gap', gap: 'trimmed', from: 4 }, { offset: 4 }]);
});

it('readers are told that the stream was replaced, even by a longer one', async (at, nats) => {
  await addStream(at);
  await at.channelIn();
  const [sink, session] = [await at.follow(), await at.subscribe()];
  await at.publish(events(2));
  await Promise.all([at.figures({ offset: 2 }), session.take(2, 'event')]);
  await nats.streams.delete(at.topic);
  await addStream(at).catch(() => {}); // eventd may have been faster.
  for (const x of events(3, 10))
    await nats.write(subjectOf(at), JSON.stringify(x));
  has(await session.next('gap'), { gap: 'epoch', from: 0 });
  for (const { id } of events(3, 10))
    await Promise.all([sink.next({ id }), session.next({ event: { id } })]);
});

for (const signal of ['SIGSTOP', 'SIGKILL']) {
  it(`after ${signal} of the server, publishers get 503 and other channels work`, async (shared) => {
    const nats = await startNats(shared.t);
    const [[server], at] = [nats.servers, await shared.alone(nats.flags, nats)];
    await Promise.all([at.channelIn(), at.createChannel('local')]);
    const sink = await at.follow();
    await at.publish(events(1));
    sendSignal(server.child, signal);
    const refused = at.offer([event(1)]);
    await at.publish(events(1), 'local');
    await at.holds('local', events(1));
    has(await refused, unavailable);
    await at.reaches('Channel', 'c', { Ready: (x) => x !== true, EngineReady: 'Unreachable' });
    await (signal === 'SIGSTOP' ? server.child.kill('SIGCONT') : server.start());
    await at.reaches('Channel', 'c');
    await at.insist([event(1)]);
    await at.insist([event(2)]);
    has(await sink.take(3), withIds(0, 1, 2));
  });
}

it('an event that is too large for the stream or the server gets 413', async (at) => {
  await Promise.all([at.make(kind, 'small', withConfig({ maxMsgSize: 1_000 })), at.channelIn()]);
  has(await at.offer([event(0, { data: 'x'.repeat(2_000) })], 'small'), { status: 413 });
  // eventd takes this body, but with its headers it is more than the server's 1 MiB.
  has(await at.http('POST', `/${at.channel}`, Buffer.alloc((1 << 20) - 10), {
    'ce-specversion': '1.0', 'ce-id': '0', 'ce-source': '/test', 'ce-type': 'a',
    'content-type': 'application/octet-stream',
  }), { status: 413 });
  await Promise.all([at.publish([event(1)], 'small'), at.publish([event(1)])]);
  await at.lists([1]);
});

it('only a stream that eventd has created is deleted with its channel', async (at, nats) => {
  const own = nats.topicOf(at.namespace, 'own');
  await addStream(at);
  await at.make(kind, 'c', {}, { Ready: true, eventd: { adopted: true } });
  await at.make(kind, 'own', {}, { Ready: true, eventd: { topic: own, adopted: (x) => !x } });
  for (const name of ['c', 'own']) {
    await at.remove(kind, name);
    await until(() => at.http('GET', at.pathOf(kind, name)), { status: 404 });
  }
  await until(() => nats.names(), (all) => !all.includes(own));
  has(await nats.names(), (all) => all.includes(at.topic));
});

it('a restored channel keeps its offsets and cursors, and never deletes its stream', async (shared, nats) => {
  const at = await shared.alone(nats.flags, nats);
  await at.channelIn();
  const sink = await at.follow();
  await at.publish(events(2));
  await at.figures({ offset: 2 });
  await at.restart('SIGTERM');
  const file = `${newFolder(at.t)}/backup`;
  has((await eventctl(at.node, 'backup', file)).stdout, /\/c \(in jetstream\)/);
  await at.publish([event(2)]);
  const epoch = (await at.read({ from: 0 })).headers['eventd-epoch'];
  await sink.take(3);
  at.node.child.kill('SIGKILL');
  const copy = await shared.alone([...nats.flags, '--restore', file], nats);
  has(await sink.take(1), withIds(2));
  has(await copy.read({ from: 1, epoch }), { status: 200, body: { length: 2 } });
  await copy.remove('Channel', 'c');
  await until(() => copy.http('GET', copy.pathOf('Channel', 'c')), { status: 404 });
  has(await nats.names(), (all) => all.includes(at.topic));
});

it('a Subscription starts where a durable consumer has stopped', async (at, nats) => {
  await at.channelIn();
  await at.publish(events(5));
  await nats.consumers.add(at.topic, { durable_name: 'old', ack_policy: 'explicit' });
  const consumer = await nats.jetstream.consumers.get(at.topic, 'old');
  for (let i = 0; i < 3; ++i)
    await (await consumer.next()).ackAck();
  const sink = await at.follow({ start: 'group:old' });
  has(await sink.take(2), withIds(3, 4));
});

it("no team gets another's stream by choosing a name", async (shared, nats) => {
  const admin = await shared.alone(nats.flags, nats, launchSecured);
  const { token } = await new User(admin.t, admin.node, admin.namespace)
    .account('team', [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }]);
  const [team, other] = [admin.in(admin.namespace, token), admin.in(`${admin.namespace}-other`)];
  await Promise.all([addStream(team), other.channelIn()]);
  await team.make(kind, 'c', {}, { EngineReady: 'TopicExists' });
  await team.make(kind, 'd', { spec: { stream: { overrideName: other.topic } } },
    { EngineReady: 'ConfigInvalid' });
  for (const name of ['c', 'd']) {
    has(await team.http('GET', `channels/${name}/events`), { status: (x) => x !== 200 });
    await team.remove(kind, name);
    await until(() => team.http('GET', team.pathOf(kind, name)), { status: 404 });
  }
  await team.make(kind, 'own');
  has(await nats.names(), (all) => all.includes(team.topic) && all.includes(other.topic));
});

it('a pull asks for no more messages than the server allows', async (shared) => {
  const nats = await startNats(shared.t, 1, 'limits { max_request_batch: 7 }');
  const at = await shared.alone(nats.flags, nats);
  await at.channelIn();
  await at.publish(events(300));
  has(await at.read({ limit: 300 }), { body: events(300) });
});

// NATS 2.10 also answers a pull that is complete, which is no reason to give up the consumer.
it('a long read needs only one consumer', async (at, nats) => {
  await at.channelIn();
  for (let i = 0; i < 16; ++i)
    await at.publish(Array.from({ length: 500 }, (_, n) => event(500 * i + n, { data: 'x'.repeat(2_000) })));
  // A busy machine may let a pull expire, so one such read is enough.
  await until(async () => {
    const created = nats.client.subscribe(`$JS.API.CONSUMER.CREATE.${at.topic}`);
    await nats.client.flush();
    const answer = await fetch(`${at.node.url}/v1/namespaces/${at.namespace}/channels/c/events`,
      { headers: { accept: 'application/x-ndjson' } });
    const lines = (await answer.text()).trim().split('\n').length;
    await created.drain();
    return { lines, consumers: created.getReceived() };
  }, { lines: 8_000, consumers: 1 });
}, alsoInSoak);

it('on a slow link, pulls stay small, and a page ends in time', async (shared, nats) => {
  const relay = new Worker(new URL('../support/slow_link.mjs', import.meta.url),
    { workerData: { host: '127.0.0.1', port: nats.servers[0].port, bytesPerMs: 200, slowsAnswers: true } });
  shared.t.after(() => relay.terminate());
  const [port] = await once(relay, 'message');
  const at = await shared.alone(['--nats-url', `nats://127.0.0.1:${port}`]);
  await at.channelIn();
  // The link needs 17 s for these, and 3 s for 70 of them.
  for (let i = 0; i < 4; ++i)
    await at.publish(Array.from({ length: 100 }, (_, n) => event(100 * i + n, { data: 'x'.repeat(8_000) })));
  const batches = [];
  nats.client.subscribe(`$JS.API.CONSUMER.MSG.NEXT.${at.topic}.*`, { callback: (_, x) => batches.push(x.json().batch) });
  await nats.client.flush();
  has(await at.read({ limit: 400 }), { status: 200, body: (x) => x.length > 0 && x.length < 400 });
  has(batches, (x) => x.length > 0 && Math.max(...x) < 70);
});

it('a long read has each event once, also where their size changes', async (at) => {
  await at.channelIn();
  let count = 0;
  for (const [batches, each, bytes] of [[20, 1_000, 10], [2, 1_000, 700], [12, 100, 8_000], [10, 1_000, 10]]) {
    for (let i = 0; i < batches; ++i)
      await at.publish(Array.from({ length: each }, () => event(count++, { data: 'x'.repeat(bytes) })));
  }
  const answer = await fetch(`${at.node.url}/v1/namespaces/${at.namespace}/channels/c/events`,
    { headers: { accept: 'application/x-ndjson' } });
  const lines = (await answer.text()).trim().split('\n');
  has({ count: lines.length, misplaced: lines.findIndex((x, i) => JSON.parse(x).id !== String(i)) }, { count, misplaced: -1 });
});

it('a Subscription that is created in an outage gets all events since', async (shared) => {
  const nats = await startNats(shared.t);
  const at = await shared.alone(nats.flags, nats);
  const [server] = nats.servers;
  const sink = await at.sink();
  await at.channelIn();
  await at.publish([event('old')]);
  server.child.kill('SIGKILL');
  await at.reaches('Channel', 'c', { EngineReady: 'Unreachable' });
  await at.create('Subscription', 's', { spec: { channel: refTo('Channel', 'c'), subscriber: sink.to } });
  const { startTime } = (await at.figures({ startTime: Boolean })).eventd;
  sendSignal(at.node.child, 'SIGKILL');
  await Promise.all([at.node.ended, server.start()]);
  await until(() => nats.write(subjectOf(at), JSON.stringify(event('new')), { 'Nats-Msg-Id': 'new' }).catch(String),
    { seq: 2 });
  await until(() => Date.now() > Date.parse(startTime) + 1_000, true);
  await at.node.start();
  has(await sink.next(), { id: 'new' });
  await at.figures({ delivered: 1, lag: 0 });
});
