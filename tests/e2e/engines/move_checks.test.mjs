// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a move into an engine checks first, also in a dry run: the dedup window, and the engine's limits.

import { idsOf, withEngine } from '../support/engine_scene.mjs';
import { has, until } from '../support/inbox.mjs';
import { ownKafkaOnly, startKafka, startKafkaCluster } from '../support/kafka_server.mjs';
import { channelRef, events } from '../support/scene.mjs';
import { ask, move } from './move_tools.mjs';
import { startLimitedNats, startNats } from './nats_server.mjs';

const nats = withEngine('the checks of a move to NATS', startNats);
const kafka = withEngine('the checks of a move to Kafka', startKafka);

const annotate = async (at, settings) => has(await at.patch('Channel', 'c', { metadata: { annotations:
  Object.fromEntries(Object.entries(settings).map(([name, x]) => [`eventd.dev/${name}`, x])) } }), { status: 200 });
const hookSpec = { spec: { provider: 'none', sink: { ref: channelRef('c') } } };
const sendHook = (at, id) => until(
  () => at.http('POST', `/${at.namespace}/webhooksources/in`, '{}', { 'idempotency-key': id }), { status: 200 });

async function isRefused(at, detail, order, path) {
  for (const dryRun of [true, false])
    has(await ask(at, { dryRun, ...order }, path), { status: 409, body: { detail } });
}

nats('a move is refused unless NATS can keep a dedup window that was set', async (at, engine) => {
  for (const [name, settings, detail] of [
    ['age', { 'retention-age': 'PT1M' }, /window of PT1H.*retention age/],
    ['count', { 'retention-events': 5 }, /when NATS restarts/],
    ['size', { 'retention-bytes': 100_000 }, /when NATS restarts/],
  ]) {
    await at.createChannel(name, { 'dedup-window': 'PT1H', ...settings });
    await isRefused(at, detail, {}, `channels/${name}`);
  }
  await at.createChannel('c', { 'dedup-window': 'PT1H' });
  await move(at);
  has(await engine.streams.info(at.topic), { config: { duplicate_window: 3_600e9 } });
});

nats("a move keeps a WebhookSource's dedup window, once the channel's own is as long", async (at, engine) => {
  await at.createChannel();
  await at.create('WebhookSource', 'in', hookSpec);
  await sendHook(at, 'before');
  await isRefused(at, /WebhookSource needs a dedup window of P4D.*set the channel's eventd.dev\/dedup-window to P4D/);
  await annotate(at, { 'dedup-window': 'P4D' });
  await move(at);
  for (const id of ['after', 'before', 'after'])
    await sendHook(at, id);
  has(idsOf(await at.replay()), ['before', 'after']);
  has(await engine.streams.info(at.topic), { config: { duplicate_window: 4 * 86_400e9 } });
  await at.reaches('WebhookSource', 'in', { Ready: true, eventd: { dedupWarning: undefined } });
});

nats('a WebhookSource that comes after the move says what it needs', async (at) => {
  await at.createChannel();
  await move(at);
  const advice = /retry as a duplicate.*dedup-window to P4D/;
  has(await at.post('WebhookSource', 'in', hookSpec), { status: 201, headers: { warning: advice } });
  await at.reaches('WebhookSource', 'in', { eventd: { dedupWarning: advice } });
  await annotate(at, { 'dedup-window': 'P4D' });
  await at.reaches('WebhookSource', 'in', { Ready: true, eventd: { dedupWarning: undefined } });
});

kafka('a move to Kafka is refused while somebody relies on the dedup window', async (at) => {
  await at.createChannel('set', { 'dedup-window': 'PT1H' });
  await isRefused(at, /fixed number of events.*remove the annotation/, {}, 'channels/set');
  await at.createChannel();
  await at.create('WebhookSource', 'in', hookSpec);
  await isRefused(at, /WebhookSource needs.*fixed number of events.*another Channel/);
});

nats('a dry run refuses what NATS would, and leaves no stream', async (shared) => {
  const engine = await startLimitedNats(shared.t, { quota: 100_000, needsSize: true });
  const at = await shared.alone(engine.flags, engine);
  await at.createChannel('large', { 'retention-bytes': 200_000 });
  await isRefused(at, /insufficient storage/, {}, 'channels/large');
  await at.createChannel();
  await isRefused(at, /max bytes.*eventd.dev\/retention-bytes/);
  await annotate(at, { 'retention-bytes': '30000' });
  await isRefused(at, /replicas/, { replicas: 3 });
  await move(at, { dryRun: true });
  has(await engine.names(), []);

  // This is what a dry run leaves if its node is killed.
  const { metadata: { uid } } = await at.get(at.pathOf('Channel', 'c'));
  await engine.streams.add({ name: at.topic, max_bytes: 30_000, description: `created by eventd for ${uid} in a dry run` });
  await move(at);
  await at.publish(events(1));
  has(await engine.streams.info(at.topic), { config: { description: `created by eventd for ${uid}` } });
});

nats('a dry run notices an account that is full', async (shared) => {
  const engine = await startLimitedNats(shared.t, { quota: 10_000 });
  await engine.streams.add({ name: 'OTHER', subjects: ['other'] });
  await engine.write('other', 'x'.repeat(9_900));
  const at = await shared.alone(engine.flags, engine);
  await at.createChannel();
  await isRefused(at, /used up its storage/);
  has(await engine.names(), ['OTHER']);
});

kafka('a dry run refuses too few replicas for min.insync.replicas', async (shared) => {
  const engine = await startKafkaCluster(shared.t, 1, { 'min.insync.replicas': 2 });
  const at = await shared.alone(engine.flags, engine);
  await at.createChannel();
  await isRefused(at, /min.insync.replicas is 2/);
}, ownKafkaOnly);

nats('a move says that the default retention stops waiting, and a Subscription counts what it misses', async (at) => {
  await at.createChannel();
  await at.follow({ paused: true });
  const notes = async () => (await move(at, { dryRun: true })).losses.filter((x) => /no longer waits/.test(x));
  has(await notes(), [/after P7D/]);
  await annotate(at, { 'retention-age': 'P1D', 'retention-events': '2' });
  has(await notes(), []);
  await move(at);
  await at.publish(events(5));
  await at.control('resume');
  await at.figures({ lag: 0, delivered: (n) => n >= 2, skipped: (n) => n > 0, lastLoss: { message: /before they were delivered/ } });
});
