// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sequences and Parallels, with the Channels and Subscriptions that they own.

import {
  arrive, create, get, list, names, patch, ready, remove, startSteps, to, tryCreate, tryPatch,
} from '../support/flow_tools.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const onNode = onOneNode('flows');
const it = (claim, body) => onNode(claim, async (at) => {
  await at.createChannel();
  await body(at, await startSteps(at.t));
});

const reply = to('Channel', 'c');
const [first, second] = ['s-kn-sequence-0', 's-kn-sequence-1'];
const isReady = (kind, name) => ({ [kind]: { name }, ready: { status: 'True' } });

it('a Sequence takes events at once, and passes them through its steps', async (at, { step }) => {
  const { status } = await create(at, 'Sequence', 's', { steps: [...'xy'].map(step), reply });
  has(status.address.url, `${at.node.url}/${at.namespace}/sequences/s`);
  await at.publish(events(2), 'sequences/s');
  await arrive(at, ['0 axy', '1 axy']);
  has((await ready(at, 'Sequence', 's')).status, {
    observedGeneration: 1,
    conditions: ['ChannelsReady', 'SubscriptionsReady', 'Addressable', 'EventPoliciesReady', 'Ready']
      .map((type) => ({ type, status: 'True', message: undefined })),
    channelStatuses: [first, second].map((x) => isReady('channel', x)),
    subscriptionStatuses: [first, second].map((x) => isReady('subscription', x)),
  });
});

it('each branch gets what its filter replies, and has a reply', async (at, { steps, step }) => {
  steps.statusOf = ({ letter, id }) => letter === 'f' && id === '0' ? 204 : 200;
  await at.createChannel('own');
  await create(at, 'Parallel', 'p', { reply, branches: [
    { filter: step('f'), subscriber: step('x') },
    { subscriber: step('y') },
    { subscriber: step('z'), reply: to('Channel', 'own') },
  ] }, { annotations: { 'eventd.dev/ordering': 'ordered' } });
  await at.publish(events(2), 'parallels/p');
  await arrive(at, ['1 afx', '0 ay', '1 ay']);
  await arrive(at, ['0 az', '1 az'], 'own');
  has((await ready(at, 'Parallel', 'p')).status, {
    ingressChannelStatus: isReady('channel', 'p-kn-parallel'),
    branchStatuses: range(3).map((i) => ({
      filterSubscriptionStatus: isReady('subscription', `p-kn-parallel-filter-${i}`),
      filterChannelStatus: isReady('channel', `p-kn-parallel-${i}`),
      subscriberSubscriptionStatus: isReady('subscription', `p-kn-parallel-${i}`),
    })),
  });
});

it('a branch that is added later gets no older events', async (at, { step }) => {
  const branches = [...'xy'].map((x) => ({ subscriber: step(x) }));
  await create(at, 'Parallel', 'p', { reply, branches: [branches[0]] });
  await at.publish([event(0)], 'parallels/p');
  await arrive(at, ['0 ax']);
  await patch(at, 'Parallel', 'p', { spec: { branches } });
  await at.publish([event(1)], 'parallels/p');
  await arrive(at, ['0 ax', '1 ax', '1 ay']);
  await arrive(at, ['1 a'], 'p-kn-parallel-1');
});

it('a flow names the step that is not ready, and keeps its events', async (at, { step }) => {
  await create(at, 'Sequence', 's', { steps: [step('x'), to('Parallel', 'p')] });
  await ready(at, 'Sequence', 's', {
    status: 'False', reason: 'SubscriptionsNotReady',
    message: /^spec\.steps\[1\]: .*Parallel .*\/p does not exist/,
  });
  await at.publish([event(0)], 'sequences/s');
  await create(at, 'Parallel', 'p', { branches: [{ subscriber: step('y') }], reply });
  await arrive(at, ['0 axy']);
  await ready(at, 'Sequence', 's');
  await remove(at, 'Parallel', 'p');
  await ready(at, 'Sequence', 's', { status: 'False' });
});

it('a source and a pasted address reach a flow', async (at, { steps, step }) => {
  await create(at, 'PingSource', 'p', { schedule: '* * * * * *', sink: to('Sequence', 's') });
  const { status } = await create(at, 'Sequence', 's', { steps: [step('x')] });
  await create(at, 'Sequence', 'outer', { steps: [step('y')], reply: { uri: status.address.url } });
  await at.publish([event(0)], 'sequences/outer');
  await steps.next({ letter: 'x', type: 'ay' });
  await steps.next({ letter: 'x', type: 'dev.knative.sources.ping' });
  await remove(at, 'PingSource', 'p');
});

it('a step has its own retries, and the sink of the template', async (at, { steps, step }) => {
  steps.statusOf = () => 503;
  await create(at, 'Sequence', 's', {
    steps: [{ ...step('x'), delivery: { retry: 2, backoffDelay: 'PT0.01S' } }],
    channelTemplate: {
      apiVersion: 'messaging.knative.dev/v1', kind: 'InMemoryChannel',
      spec: { delivery: { retry: 9, deadLetterSink: reply } },
    },
  });
  await at.publish([event(0)], 'sequences/s');
  await arrive(at, ['0 a']);
  has(steps.all().length, 3);
});

it('the parts follow each change of the steps, and go with the flow', async (at, { step }) => {
  const { metadata: { uid } } = await create(at, 'Sequence', 's', { steps: [step('x')], reply });
  await create(at, 'Channel', 'mine', {},
    { ownerReferences: [{ ...to('Sequence', 's').ref, uid, controller: true }] });
  const results = [];
  for (const [id, letters] of ['xyz', 'zx', 'y', 'xy'].entries()) {
    await patch(at, 'Sequence', 's', { spec: { steps: [...letters].map(step) } });
    const { status } = await ready(at, 'Sequence', 's');
    await at.publish([event(id)], 'sequences/s');
    results.push(`${id} a${letters}`);
    await arrive(at, results);
    const parts = status.channelStatuses.map(({ channel }) => channel.name).sort();
    has([parts.length, parts[0]], [letters.length, first]);
    await until(() => names(at, 'Subscription'), parts);
    await until(() => names(at, 'Channel'), ['c', 'mine', ...parts]);
  }
  await remove(at, 'Sequence', 's');
  await until(() => names(at, 'Channel'), ['c']);
  await until(() => names(at, 'Subscription'), []);
});

it('parts that are deleted or changed are repaired', async (at, { step }) => {
  await create(at, 'Sequence', 's', { steps: [...'xy'].map(step), reply });
  const results = [];
  for (const [id, kind] of ['Channel', 'Subscription'].entries()) {
    await ready(at, 'Sequence', 's');
    await remove(at, kind, second);
    await at.publish([event(id)], 'sequences/s');
    results.push(`${id} axy`);
    await arrive(at, results);
  }
  const kept = { 'note': 'mine', 'eventd.dev/paused': 'true' };
  await patch(at, 'Subscription', first, {
    metadata: { annotations: { ...kept, 'eventd.dev/rate': '1' } }, spec: { subscriber: step('z') },
  });
  await until(() => get(at, 'Subscription', first), {
    metadata: { annotations: { ...kept, 'eventd.dev/rate': undefined } },
    spec: { subscriber: step('x') },
  });
});

for (const kind of ['Channel', 'InMemoryChannel', 'Subscription']) {
  it(`a flow leaves somebody else's ${kind} alone`, async (at, { step }) => {
    const spec = kind === 'Subscription' ? { channel: reply.ref, subscriber: step('z') } : {};
    const { metadata: { uid } } = await create(at, kind, first, spec);
    const flow = { steps: [step('x')], reply };
    await create(at, 'Sequence', 's', flow);
    await ready(at, 'Sequence', 's', { status: 'False', message: /steps\[0\].*does not own/ });
    has((await list(at, 'Subscription')).filter((x) => x.metadata.ownerReferences), []);
    await remove(at, 'Sequence', 's');
    has((await get(at, kind, first)).metadata, { uid, generation: 1, ownerReferences: undefined });
    await create(at, 'Sequence', 's', flow);
    await remove(at, kind, first);
    await ready(at, 'Sequence', 's');
  });
}

it('the parts of a flow can be orphaned', async (at, { step }) => {
  await create(at, 'Sequence', 's', { steps: [step('x')], reply });
  await remove(at, 'Sequence', 's', { propagationPolicy: 'Orphan' });
  await at.publish([event(0)], first);
  await arrive(at, ['0 ax']);
});

it('a namespace with flows can be deleted', async (at, { step }) => {
  await create(at, 'Parallel', 'p', { branches: range(30).map((x) => ({ subscriber: step(x) })) });
  const path = `/api/v1/namespaces/${at.namespace}`;
  await at.http('DELETE', path);
  await until(() => at.http('GET', path), { status: 404 });
});

it('a flow passes its options on, and no other annotations', async (at, { step }) => {
  const [rate, age] = ['eventd.dev/rate', 'eventd.dev/retention-age'];
  const own = async (kind) => (await get(at, kind, first)).metadata.annotations;
  const annotate = (annotations) => tryPatch(at, 'Sequence', 's', { metadata: { annotations } });
  await create(at, 'Sequence', 's', { steps: [step('x')] },
    { annotations: { [rate]: '5', [age]: 'PT1H', note: 'mine' } });
  has(await own('Channel'), { [rate]: undefined, [age]: 'PT1H', note: undefined });
  has(await own('Subscription'), { [rate]: '5', [age]: undefined, note: undefined });
  await annotate({ [rate]: '6', [age]: null });
  has([await own('Channel'), await own('Subscription')], [undefined, { [rate]: '6' }]);
  for (const [name, value] of [['token-secret', 'a'], ['rate', 'x'], ['durability', 'memory']]) {
    has(await annotate({ [`eventd.dev/${name}`]: value }),
      { status: 422, body: { detail: new RegExp(name) } });
  }
});

it('a wrong flow is refused with the path of the mistake', async (at, { step }) => {
  const x = step('x');
  for (const [kind, spec, detail, name = 's'] of [
    ['Sequence', undefined, /spec\.steps/],
    ['Sequence', { steps: [] }, /spec\.steps.*1 to 100/],
    ['Sequence', { steps: range(101).map(step) }, /spec\.steps.*1 to 100/],
    ['Sequence', { steps: [x, null] }, /spec\.steps\[1\]/],
    ['Sequence', { steps: [x, { uri: '/a' }] }, /spec\.steps\[1\]\.uri/],
    ['Sequence', { steps: [{ ...x, delivery: { retry: -1 } }] }, /steps\[0\]\.delivery\.retry/],
    ['Sequence', { steps: [x], reply: { ref: { ...reply.ref, namespace: 'A/b' } } }, /reply\.ref/],
    ['Sequence', { steps: [x], reply: { ...x, CACerts: 'a'.repeat(40_000) } }, /32768 bytes/],
    ['Sequence', { steps: [x] }, /metadata\.name.*48/, 'a'.repeat(49)],
    ['Parallel', { branches: [{ filter: x }] }, /spec\.branches\[0\]\.subscriber/],
    ['Parallel', { branches: [{ filter: {}, subscriber: x }] }, /spec\.branches\[0\]\.filter/],
  ])
    has(await tryCreate(at, kind, name, spec), { status: 422, body: { detail } });
  has(await names(at, 'Channel'), ['c']);
  await create(at, 'Sequence', 'a'.repeat(48), { steps: range(100).map(step) });
  await ready(at, 'Sequence', 'a'.repeat(48));
});
