// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Each action that may drop events, with each tool, on a plain and a protected log.

import { join } from 'node:path';
import test from 'node:test';

import { asExchange, launchAmqp, numbered, stop, withAmqp } from '../amqp/amqp_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { freePort, launch, startSink } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { Scene, channelRef, events, manifest } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { outcomeOf, tools } from './editing_tools.mjs';

const count = 20;
const decade = { 'retention-age': '3650d' };

const nowhere = async () => ({ uri: `http://127.0.0.1:${await freePort()}/` });
const statusOf = async (at, kind, name) => (await at.http('GET', at.pathOf(kind, name))).body.status?.eventd;
const holdsAll = (at, kind = 'Channel', name = 'c') => until(() => statusOf(at, kind, name), { earliestOffset: 0, endOffset: count });
const isGone = (at, kind, name) => until(() => at.http('GET', at.pathOf(kind, name)), { status: 404 });

async function fill(at, kind, name, settings, fields) {
  await at.create(kind, name, fields, settings);
  await at.publish(events(count), /Channel/.test(kind) ? name : `${kind.toLowerCase()}s/${name}`);
}

async function fillWithBacklog(at, settings) {
  await at.createChannel('c', settings);
  await at.create('Subscription', 'billing', { spec: { channel: channelRef('c'), subscriber: await nowhere() } });
  await at.publish(events(count));
}

/** The first step or branch works, and the second is down. */
async function fillFlow(at, kind, settings) {
  const steps = [{ uri: (await startSink(at.t)).url }, await nowhere()];
  const specOf = (list) => ({ spec: kind === 'Sequence' ? { steps: list } : { branches: list.map((subscriber) => ({ subscriber })) } });
  await at.create(kind, 'f', specOf(steps), settings);
  await at.publish(events(count), kind === 'Sequence' ? 'f-kn-sequence-1' : 'parallels/f');
  await holdsAll(at, 'Channel', `f-kn-${kind.toLowerCase()}-1`);
  return { steps, with: (list) => manifest(kind, 'f', specOf(list)) };
}

const keepsDecade = async (at, kind, name = 'c') => has(await statusOf(at, kind, name), { retentionAge: 'P3650D' });

/**
 * `act` sets the scene with these settings, and returns the outcome. A plain log must have `said` this, and `left` that.
 * If the action `drops` events, the log and an Event say so too, and a protected log refuses it, and is `intact`.
 */
const actions = {
  ...Object.fromEntries(['Channel', 'Broker', 'Queue'].map((kind) => [`omit the retention of a ${kind}`, {
    act: (at, tool, settings) => fill(at, kind, 'c', { ...decade, ...settings }).then(() => tool.write(manifest(kind, 'c'))),
    said: /retention-age stays "3650d"/,
    left: (at) => keepsDecade(at, kind),
  }])),
  'omit the retention of a flow': {
    async act(at, tool, settings) {
      const flow = await fillFlow(at, 'Sequence', { ...decade, ...settings });
      return tool.write(flow.with(flow.steps));
    },
    said: /retention-age stays "3650d"/,
    left: (at) => keepsDecade(at, 'Channel', 'f-kn-sequence-1'),
  },
  'shorten a retention': {
    async act(at, tool, settings) {
      await at.createChannel('c', settings);
      for (const from of [0, count / 2])
        await at.publish(events(count / 2, from));
      return tool.write(manifest('Channel', 'c', {}, { 'retention-events': count / 2 }));
    },
    drops: true,
    said: /removes 10 of the 20 events/,
    left: (at) => until(() => statusOf(at, 'Channel', 'c'), { earliestOffset: 10, retentionEvents: 10 }),
    intact: holdsAll,
  },
  'write six months as 6M': {
    act: (at, tool, settings) => fill(at, 'Channel', 'c', settings).then(() => tool.write(manifest('Channel', 'c', {}, { 'retention-age': '6M' }))),
    fails: true,
    said: /use days, such as 180d/,
    left: holdsAll,
  },
  'create the twin of an InMemoryChannel': {
    act: (at, tool, settings) => fill(at, 'InMemoryChannel', 'c', { ...decade, ...settings }).then(() => tool.write(manifest('Channel', 'c'))),
    said: /shares the log of InMemoryChannel/,
    left: (at) => keepsDecade(at, 'Channel'),
  },
  'delete the twin that has the retention': {
    async act(at, tool, settings) {
      await fill(at, 'InMemoryChannel', 'c', settings);
      await at.create('Channel', 'c', {}, decade);
      await keepsDecade(at, 'InMemoryChannel');
      return tool.remove('Channel', 'c');
    },
    said: /^/,
    left: (at) => keepsDecade(at, 'InMemoryChannel'),
  },
  'delete a Channel with a backlog': {
    act: (at, tool, settings) => fillWithBacklog(at, settings).then(() => tool.remove('Channel', 'c')),
    drops: true,
    said: /billing' loses 20 pending events/,
    left: (at) => isGone(at, 'Channel', 'c'),
    intact: holdsAll,
  },
  'delete a Queue': {
    act: (at, tool, settings) => fill(at, 'Queue', 'q', settings).then(() => tool.remove('Queue', 'q')),
    drops: true,
    said: /is deleted with 20 messages/,
    left: (at) => isGone(at, 'Queue', 'q'),
    intact: (at) => until(() => statusOf(at, 'Queue', 'q'), { messages: count }),
  },
  'delete the namespace': {
    act: (at, tool, settings) => fill(at, 'Broker', 'c', settings).then(() => tool.remove('Namespace', at.namespace)),
    drops: true,
    said: /is deleted with 20 events/,
    left: (at) => isGone(at, 'Broker', 'c'),
    intact: (at) => holdsAll(at, 'Broker'),
  },
  'delete the owner': {
    async act(at, tool, settings) {
      const { metadata: { uid } } = await at.create('ConfigMap', 'release');
      await fill(at, 'Channel', 'c', settings,
        { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'release', uid }] } });
      return tool.remove('ConfigMap', 'release');
    },
    drops: true,
    said: /Channel .* is deleted with 20 events/,
    left: (at) => isGone(at, 'Channel', 'c'),
    intact: holdsAll,
  },
  'delete a Subscription': {
    act: (at, tool, settings) => fillWithBacklog(at, settings).then(() => tool.remove('Subscription', 'billing')),
    isRecorded: true,
    said: /20 pending events at offset 0/,
    left: holdsAll,
  },
  'insert a first branch': {
    async act(at, tool, settings) {
      const flow = await fillFlow(at, 'Parallel', settings);
      return tool.write(flow.with([await nowhere(), ...flow.steps]));
    },
    said: /^/,
    async left(at) {
      has((await at.get(at.pathOf('Parallel', 'f'))).status.branchStatuses[2],
        { subscriberSubscriptionStatus: { subscription: { name: 'f-kn-parallel-1' } } });
      await until(() => statusOf(at, 'Subscription', 'f-kn-parallel-1'), { pending: count, delivered: 0 });
    },
  },
  ...Object.fromEntries([['the lagging branch', 'Parallel', 0], ['the first step', 'Sequence', 1]].map(([what, kind, kept]) => [`remove ${what}`, {
    async act(at, tool, settings) {
      const flow = await fillFlow(at, kind, settings);
      return tool.write(flow.with([flow.steps[kept]]));
    },
    fails: true,
    said: /-1' has 20 pending and 0 failed events|is protected, so/,
    left: (at) => holdsAll(at, 'Channel', `f-kn-${kind.toLowerCase()}-1`),
  }])),
  'remove a branch that is drained': {
    async act(at, tool, settings) {
      const flow = await fillFlow(at, 'Parallel', settings);
      await holdsAll(at, 'Channel', 'f-kn-parallel-0');
      await until(() => statusOf(at, 'Subscription', 'f-kn-parallel-0'), { delivered: count });
      return tool.write(flow.with([flow.steps[1]]));
    },
    drops: true,
    said: /-0' is deleted with 20 events/,
    left: (at) => isGone(at, 'Channel', 'f-kn-parallel-0'),
    intact: (at) => holdsAll(at, 'Channel', 'f-kn-parallel-0'),
  },
};

/** Waits for the text in an Event and in the log. */
async function isAnnounced(at, text) {
  const isOwn = (line) => text.test(line) && new RegExp(`${at.namespace}[/']`).test(line);
  await until(() => at.get('/api/v1/events'),
    ({ items }) => items.some((x) => text.test(x.message) && (x.metadata.namespace === at.namespace || x.involvedObject.name === at.namespace)));
  await until(() => at.node.log.split('\n').some(isOwn));
}

const it = withAmqp('no harmless action drops events, and the others say how many', ['--log-level', 'warn']);

for (const [name, action] of Object.entries(actions)) {
  for (const [toolName, makeTool] of Object.entries(tools)) {
    for (const protect of [false, true]) {
      it(`${toolName}: ${name}${protect ? ', protected' : ''}`, async (at) => {
        const outcome = await action.act(at, await makeTool(at), protect ? { protect } : {});
        if (protect && action.drops) {
          has(outcome, { ok: false, said: /is protected, so .* set its annotation eventd.dev\/protect to "false"/ });
          return action.intact(at);
        }
        has(outcome, { ok: !action.fails, said: action.said });
        await action.left(at);
        if (action.drops || action.isRecorded)
          await isAnnounced(at, action.said);
      });
    }
  }
}

it('only "false" lifts a protection, and a list with a protected channel is not deleted', async (at) => {
  await at.createChannel('a');
  await fill(at, 'Channel', 'c', { protect: true, 'retention-age': 'forever' });
  const annotate = (value) => at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/protect': value } } });
  has(outcomeOf(await annotate(null)), { ok: true, said: /only "false" lifts the protection/ });
  has(await at.http('DELETE', at.pathOf('Channel')), { status: 403 });
  has(await at.get(at.pathOf('Channel')), { items: [{}, { status: { eventd: { retentionAge: 'forever' } } }] });
  await annotate('false');
  has(outcomeOf(await at.http('DELETE', at.pathOf('Channel'))), { ok: true, said: /is deleted with 20 events/ });
});

it('a seek says what it skips, and where it was', async (at) => {
  await fillWithBacklog(at, {});
  const { run } = await tools.eventctl(at);
  has(await run(['subscription', 'seek', 'billing', '--to', 'latest']),
    { ok: true, said: /skipped 20 pending event\(s\); to go back, seek --to 0/ });
  await isAnnounced(at, /was at 0; it skips 20 pending/);
  has(await at.http('POST', 'subscriptions/billing/seek?to=0'), { body: { offset: 0, previousOffset: count, skipped: undefined } });
});

it('failed events that expire leave the list, and are announced', async (at) => {
  await at.createChannel();
  await at.create('Subscription', 'billing', { spec: { channel: channelRef('c'), subscriber: await nowhere(), delivery: { retry: 0 } } });
  await at.publish(events(count));
  await until(() => statusOf(at, 'Subscription', 'billing'), { failed: count });
  await at.patch('Channel', 'c', { metadata: { annotations: { 'eventd.dev/retention-age': '1s' } } });
  await until(() => statusOf(at, 'Subscription', 'billing'), { failed: 0, skipped: count });
  await isAnnounced(at, /retention has removed 20 failed event/);
});

it('a policy expires a plain queue aloud, and spares a protected one', async (at, client) => {
  await fill(at, 'Queue', 'plain');
  await fill(at, 'Queue', 'kept', { protect: true });
  has(outcomeOf(await at.post('QueuePolicy', 'tidy', { spec: { pattern: '.*', definition: { expires: 500, 'max-length': 25 } } })),
    { ok: true, said: /kept' is protected, so this policy/ });
  await isAnnounced(at, /plain' is deleted with 20 messages, because it has expired after 500 ms/);
  await client.fill('kept', numbered(count));
  await until(() => statusOf(at, 'Queue', 'kept'), { messages: 2 * count, warnings: [/expires has no effect/, /max-length has no effect/] });
  has(await at.patch('Queue', 'kept', { spec: { arguments: { 'x-message-ttl': 1 } } }), { status: 403 });
  for (const act of [(x) => x.deleteQueue('kept'), (x) => x.purgeQueue('kept')])
    has(await (await at.client()).refusal(act), { code: 403, message: /is protected/ });
  await client.counts('kept', 2 * count);
});

it('a lower limit, a lifted protection and a purge say how many messages go', async (at, client) => {
  await fill(at, 'Queue', 'q');
  has(outcomeOf(await at.patch('Queue', 'q', { spec: { arguments: { 'x-max-length': 15 } } })), { said: /removes 5 of the 20 messages/ });
  await client.counts('q', 15);
  const policy = { pattern: '.*', definition: { 'max-length': 10 } };
  has(outcomeOf(await at.post('QueuePolicy', 'short', { spec: policy })), { said: /removes 5 of the 15 messages/ });
  await client.counts('q', 10);
  const protect = (value) => at.patch('Queue', 'q', { metadata: { annotations: { 'eventd.dev/protect': value } } });
  await protect('true');
  await client.fill('q', numbered(2));
  has(outcomeOf(await protect('false')), { said: /removes 2 of the 12 messages/ });
  await client.counts('q', 10);
  await client.purgeQueue('q');
  await isAnnounced(at, /is purged of 10 message/);
});

it('a protected exchange keeps its bindings when its deletion is refused', async (at, client) => {
  await client.assertExchange('x', 'fanout');
  await client.bound('q', 'x');
  await at.patch('Channel', 'x', { metadata: { annotations: { 'eventd.dev/protect': 'true' } } });
  has(await (await at.client()).refusal((other) => other.deleteExchange('x')), { code: 403 });
  await client.post('x', '');
  await client.counts('q', 1);
});

it('a deletion counts the delayed events that have just come', async (at) => {
  await at.createChannel();
  await publishLater(at, events(3), 'P3D');
  has(outcomeOf(await at.object('channels/c', 'DELETE')), { said: /and 3 delayed events/ });
});

it('the part of a protected flow cannot lose its protection', async (at) => {
  await fillFlow(at, 'Sequence', { protect: true });
  has(outcomeOf(await at.patch('Channel', 'f-kn-sequence-1', { metadata: { annotations: { 'eventd.dev/protect': 'false' } } })),
    { ok: false, said: /Sequence .* sets eventd.dev\/protect for its parts/ });
});

for (const toolName of ['eventctl', 'HTTP']) {
  it(`${toolName}: an unchanged manifest keeps the bindings and the exchange of an application`, async (at, client) => {
    const { write } = await tools[toolName](at);
    const applyAll = () => Promise.all([write(manifest('Queue', 'q', { spec: {} })), write(manifest('Channel', 'c'))]);
    await applyAll();
    await client.assertExchange('c', 'fanout');
    await client.bindQueue('q', 'c', '');
    has(await applyAll(), [{ ok: true }, { ok: true }]);
    await client.post('c', '');
    await client.counts('q', 1);
  });
}

it('eventctl apply removes only what create or a manifest has set', async (at, client) => {
  const { run, write } = await tools.eventctl(at);
  await run(['create', 'channel', 'c', '--label', 'mine=1', '--retention-events', '5']);
  await at.patch('Channel', 'c', { metadata: { labels: { theirs: '1' }, ...asExchange('direct').metadata } });
  has(await write(manifest('Channel', 'c')), { said: /configured/ });
  has(await write(manifest('Channel', 'c')), { said: /unchanged/ });
  has((await at.get(at.pathOf('Channel', 'c'))).metadata, {
    labels: { mine: undefined, theirs: '1' },
    annotations: { 'eventd.dev/retention-events': undefined, 'amqp.eventd.dev/type': 'direct' },
  });

  const queueWith = (...keys) => manifest('Queue', 'q', { spec: { bindings: keys.map((routingKey) => ({ exchange: 'c', routingKey })) } });
  await write(queueWith('old', 'same'));
  await client.bindQueue('q', 'c', 'theirs');
  await write(queueWith('same', 'new'));
  has((await at.get(at.pathOf('Queue', 'q'))).spec.bindings, ['same', 'new', 'theirs'].map((routingKey) => ({ routingKey })));
});

test('a finalizer keeps the events of a deleted channel readable, also after its twin has gone', async (t) => {
  const node = await launchAmqp(t);
  const at = new Scene(t, node);
  const refusal = { status: 404, body: { detail: /being deleted/ } };
  const isReadOnly = async () => {
    await at.holds('c', { length: count });
    for (const when of ['PT0S', 'PT1H']) has(await publishLater(at, events(1), when), refusal);
    has(await at.http('POST', `/${at.namespace}/c`, events(1), { 'content-type': 'application/cloudevents-batch+json' }), refusal);
  };
  await fill(at, 'Channel', 'c');
  await at.create('InMemoryChannel', 'c');
  await at.patch('Channel', 'c', { metadata: { finalizers: ['example.com/archive'] } });
  for (const kind of ['Channel', 'InMemoryChannel']) await at.http('DELETE', at.pathOf(kind, 'c'));
  await isGone(at, 'InMemoryChannel', 'c');
  await isReadOnly();
  await stop(node);
  await node.start();
  await isReadOnly();

  await at.patch('Channel', 'c', { metadata: { finalizers: null } });
  await isGone(at, 'Channel', 'c');
  await at.createChannel('c');
  has(await statusOf(at, 'Channel', 'c'), { endOffset: 0 });
});

test('a protection holds through a restart and a restore', async (t) => {
  const node = await launchAmqp(t);
  const isProtected = async (at) => {
    has(await until(() => at.object('channels/c', 'DELETE'), (x) => x.status !== 503), { status: 403 });
    await holdsAll(at);
  };
  await fill(new Scene(t, node), 'Channel', 'c', { protect: true });
  await stop(node);
  await node.start();
  await isProtected(new Scene(t, node));
  const file = join(newFolder(t), 'backup');
  await eventctl(node, 'backup', file);
  await isProtected(new Scene(t, await launch(t, ['--restore', file])));
});
