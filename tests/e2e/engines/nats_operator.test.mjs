// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What an operator does to the streams of eventd in NATS, and streams that refuse events.

import { withIds } from '../support/broker_scene.mjs';
import { ofClass, unavailable, withEngine } from '../support/engine_scene.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { startLimitedNats, startNats } from './nats_server.mjs';
import { event, events } from '../support/scene.mjs';

const it = withEngine('NATS and its operator', startNats);

const kind = 'NatsJetStreamChannel';
const subjectOf = (at) => `${at.namespace}.c._knative`;
const withConfig = (config) => ({ spec: { stream: { config } } });
const refused = (why) => ({ ...unavailable, body: (x) => why.test(JSON.stringify(x)) });
const fails = (at, reason, why) => at.reaches(kind, 'c',
  { Ready: (x) => x !== true, EngineReady: reason, why: { EngineReady: why } });

/** Publishes until an event is refused, and returns that answer. */
function fill(at) {
  let id = 0;
  return until(() => at.offer([event(id++, { data: 'x'.repeat(5_000) })]), { status: 503 });
}

async function recovers(at) {
  await at.reaches(kind, 'c');
  has(await at.offer([event('again')]), { status: 202 });
}

async function whileStopped(at, work) {
  at.node.child.kill('SIGTERM');
  await at.node.ended;
  await work();
  await at.node.start();
}

it('a mirror and a sourcing stream get every event', async (at, nats) => {
  await at.make(kind, 'c');
  await at.publish(events(3));
  const origin = { name: at.topic };
  for (const config of [{ name: 'MIRROR', mirror: origin }, { name: 'SOURCED', sources: [origin] }]) {
    await nats.streams.add(config);
    await until(() => nats.streams.info(config.name), { state: { messages: 3 } });
  }
});

it('an event that another stream takes is not accepted, and no more follow it', async (at, nats) => {
  await at.make(kind, 'c');
  await nats.edit(at.topic, { subjects: ['elsewhere'] });
  await nats.streams.add({ name: 'OTHER', subjects: [subjectOf(at)] });
  for (const x of events(3))
    has(await at.offer([x]), refused(/subject/));
  await fails(at, 'TopicRefused', /subject/);
  has(await nats.streams.info('OTHER'), { state: { messages: (n) => n <= 1 } });
  await nats.streams.delete('OTHER');
  await nats.edit(at.topic, { subjects: [subjectOf(at)] });
  await recovers(at);
});

for (const [maker, takes, writes] of [['Knative', '.>', '.events'], ['an older eventd', '', '']]) {
  it(`a Broker adopts the stream of ${maker}`, async (at, nats) => {
    const [name, root] = [`${at.namespace}-named`, `${at.namespace}.b._knative_broker`];
    await nats.streams.add({ name, subjects: [root + takes] });
    await nats.write(root + writes, JSON.stringify(event(0)));
    const annotations = {
      ...ofClass(nats.brokerClass).annotations,
      'natsjetstream.eventing.knative.dev/stream-name': name,
      'natsjetstream.eventing.knative.dev/config': 'tuned',
    };
    await at.make('Broker', 'b', { metadata: { annotations } },
      { Ready: true, eventd: { adopted: true }, why: { EngineSettings: /config has no effect/ } });
    await at.send(event(1));
    await at.stores(events(2));
    has(await nats.read(name, 2), { subject: root + writes });
  });
}

for (const [limit, value] of [['max_msgs', 2], ['max_bytes', 12_000], ['max_msgs_per_subject', 2]]) {
  it(`a stream at its ${limit} is not ready, delivers, and recovers`, async (at, nats) => {
    await at.make(kind, 'c');
    let status = 503;
    const delivery = { retry: 1_000, backoffPolicy: 'linear', backoffDelay: 'PT0.05S' };
    const sink = await at.follow({ kind, answer: () => status, spec: { delivery } });
    await nats.edit(at.topic, { discard: 'new', [limit]: value, discard_new_per_subject: limit.endsWith('subject') });
    has(await fill(at), refused(/is full/));
    await fails(at, 'TopicFull', new RegExp(`${limit} of ${value}`));
    status = 204;
    await sink.next({ id: '1' });
    await nats.streams.purge(at.topic);
    await recovers(at);
  });
}

it('a sealed stream is not ready, and can be read', async (at, nats) => {
  await at.make(kind, 'c');
  await at.publish(events(1));
  await nats.edit(at.topic, { sealed: true });
  await fails(at, 'TopicRefused', /sealed/);
  has(await at.offer([event(1)]), refused(/sealed/));
  await at.lists([0]);
});

for (const [who, limits] of [['an account', { quota: 20_000 }], ['a server', { storage: 20_000 }]]) {
  it(`${who} without storage makes a channel not ready`, async (shared) => {
    const nats = await startLimitedNats(shared.t, limits);
    const at = await shared.alone(nats.flags, nats);
    await at.make(kind, 'c');
    has(await fill(at), refused(/out of storage/));
    await fails(at, 'EngineFull', /storage/);
    await nats.streams.purge(at.topic);
    await recovers(at);
  });
}

it('a missing right to publish shows before the first event', async (shared) => {
  const nats = await startLimitedNats(shared.t, { deny: subjectOf(shared) });
  const at = await shared.alone(nats.flags, nats);
  await at.create(kind, 'c');
  await fails(at, 'Unauthorized', /publish to .*_knative/);
  await until(() => at.offer(events(1)), refused(/permission/));
  nats.limit({});
  await recovers(at);
  await at.lists(['again']);
});

it('a stream without a quorum is not ready', async (shared) => {
  const nats = await startNats(shared.t, 3);
  const at = await shared.alone(nats.flags, nats);
  await at.make(kind, 'c');
  const { leader } = (await nats.streams.info(at.topic)).cluster;
  const others = nats.servers.filter((_, i) => `n${i}` !== leader);
  others.forEach((x) => x.child.kill('SIGKILL'));
  await fails(at, Boolean, /quorum/);
  await until(() => at.offer(events(1)), refused(/quorum|has no leader/));
  await Promise.all(others.map((x) => x.start()));
  await at.reaches(kind, 'c');
  await at.insist(events(1));
}, soakOnly);

it('a stream with three copies is read from its leader', async (shared) => {
  const nats = await startNats(shared.t, 3);
  const at = await shared.alone(nats.flags, nats);
  await at.make(kind, 'c');
  await at.insist(events(6));
  // Each of these reads needs a consumer of its own.
  for (const from of [5, 4, 3, 2, 1, 0])
    has(await at.read({ from }), { status: 200 });
  const { leader } = (await nats.streams.info(at.topic)).cluster;
  has(await nats.consumers.list(at.topic).next(),
    (all) => all.length > 0 && all.every((x) => x.cluster.leader === leader));
}, soakOnly);

it("an operator's settings stay, until the object changes them", async (shared, nats) => {
  const at = await shared.alone(nats.flags, nats);
  await at.make(kind, 'c', withConfig({ maxMsgs: 5, maxMsgSize: 1_000, discard: 'Old' }));
  const edits = {
    max_age: 0, max_msgs: 50, max_bytes: 100_000, max_msg_size: 2_000, discard: 'new',
    duplicate_window: 7e9, subjects: [subjectOf(at), 'more'],
  };
  await whileStopped(at, () => nats.edit(at.topic, edits));
  await at.reaches(kind, 'c', { why: { EngineSettings: /max_msgs/ } });
  has(await nats.streams.info(at.topic), { config: edits });
  has(await at.patch(kind, 'c', withConfig({ maxMsgs: 6, maxMsgSize: 900 })), { status: 200 });
  await until(() => nats.streams.info(at.topic), { config: { ...edits, max_msgs: 6, max_msg_size: 900 } });
  await at.patch(kind, 'c', withConfig({ maxMsgs: null }));
  await until(() => nats.streams.info(at.topic), { config: { ...edits, max_msgs: -1, max_msg_size: 900 } });
});

it("after a restore of NATS' backup, subscribers go on where they were", async (shared, nats) => {
  const at = await shared.alone(nats.flags, nats);
  await at.make(kind, 'c');
  const sink = await at.follow({ kind });
  await at.publish(events(2));
  await at.figures({ offset: 2 });
  const restore = await nats.backUp(at.topic);
  await whileStopped(at, () => nats.streams.delete(at.topic).then(restore));
  await at.insist([event(2)]);
  has(await sink.take(3), withIds(0, 1, 2));
});

it('an edit between two restarts of the server repeats nothing', async (shared) => {
  const nats = await startNats(shared.t);
  const [[server], at] = [nats.servers, await shared.alone(nats.flags, nats)];
  await at.make(kind, 'c');
  const sink = await at.follow({ kind });
  await at.publish(events(2));
  await at.figures({ offset: 2 });
  for (const most of [50, 60]) {
    server.child.kill('SIGINT');
    await server.ended;
    await server.start();
    await until(() => nats.edit(at.topic, { max_msgs: most }).catch((why) => why), { config: Boolean });
  }
  await at.insist([event(2)]);
  has(await sink.take(3), withIds(0, 1, 2));
});

for (const from of ['its own configuration', 'an older backup']) {
  it(`nothing is skipped in a stream that was made again from ${from}`, async (shared, nats) => {
    const at = await shared.alone(nats.flags, nats);
    await at.make(kind, 'c');
    await at.patch(kind, 'c', withConfig({ maxMsgs: 99 }));
    const { config } = await until(() => nats.streams.info(at.topic), { config: { max_msgs: 99 } });
    const sink = await at.follow({ kind });
    const make = from.endsWith('backup') ? await nats.backUp(at.topic) : () => nats.streams.add(config);
    await at.publish(events(2));
    await at.figures({ offset: 2 });
    await whileStopped(at, async () => {
      await nats.streams.delete(at.topic).then(make);
      for (const x of events(3, 10))
        await nats.write(subjectOf(at), JSON.stringify(x));
    });
    for (const { id } of events(3, 10))
      await sink.next({ id });
  });
}
