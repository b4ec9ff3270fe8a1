// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// EventTransforms between real channels and subscribers.

import { join } from 'node:path';
import test from 'node:test';

import { eventctl } from '../support/client_tools.mjs';
import { ledWithout, startCluster } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { channelRef, event, events, onOneNode } from '../support/scene.mjs';
import { bindingOf, newFolder, startSecured } from '../support/secured.mjs';
import { ServiceScene } from '../support/service_scene.mjs';

const flags = ['--transform-runtime', process.execPath, '--log-level', 'error'];
const it = onOneNode('an EventTransform', flags, launch, ServiceScene);

const to = (name) => ({ ref: { apiVersion: 'eventing.knative.dev/v1alpha1', kind: 'EventTransform', name } });
const out = { ref: channelRef('out') };
const setting = (members) => ({ expression: `$merge([$, {${members}}])` });
const appending = (word) => setting(`"type": type & ".${word}"`);

const becomes = (at, ready, name = 't') => until(
  async () => (await at.get(at.pathOf('EventTransform', name))).status.conditions.at(-1), ready);

/** Subscribes the transform `t` to the channel `c`. */
async function connect(at, spec, link, settings) {
  await Promise.all([at.createChannel(), at.createChannel('out')]);
  await at.create('EventTransform', 't', { spec });
  await at.create('Subscription', 'sub', { spec: { channel: channelRef('c'), subscriber: to('t'), ...link } },
    { start: 'earliest', ...settings });
}

it('replies with the new event if it has no sink', async (at) => {
  await connect(at, { jsonata: setting('"userid": data.user.id, "data": data.user') }, { reply: out });
  const data = { user: { id: 'ü' } };
  await at.publish([event(1, { data }), event(2, { data_base64: Buffer.from(JSON.stringify(data)).toString('base64') })]);
  await at.holds('out', Array(2).fill({ userid: 'ü', data: { id: 'ü' } }));
});

it('sends to its sink, and the trace follows', async (at) => {
  await at.create('EventTransform', 'u', { spec: { jsonata: appending('u'), sink: out } });
  await connect(at, { jsonata: appending('t'), sink: to('u') });
  await at.publish(events(1));
  await until(() => at.get('channels/c/trace?id=0'), { subscriptions: [{
    transforms: [`${at.namespace}/t`, `${at.namespace}/u`],
    next: [{ via: 'transform', event: { channel: 'out', type: 'a.t.u' } }],
  }] });
});

it('may send an event with the same id back to its channel', async (at) => {
  await connect(at, { jsonata: appending('t'), sink: { ref: channelRef('c') } }, {}, { filter: "type = 'a'" });
  await at.publish(events(1));
  await at.holds('c', [{ id: '0', type: 'a' }, { id: '0', type: 'a.t' }]);
});

for (const [reply, expected] of [
  [undefined, [{ type: 'b' }]], [{ jsonata: appending('r') }, [{ type: 'b.r' }]], [{ discard: true }, []]]) {
  it(`retries its sink, gives it the sender's token, and obeys the reply ${Object.keys(reply ?? {})}`, async (at) => {
    const sink = await at.endpoint('m');
    await at.create('Secret', 'proof', { stringData: { token: 'sesame' } });
    await connect(at, { jsonata: appending('t'), sink: { uri: sink.url }, reply }, { reply: out }, { 'token-secret': 'proof' });
    await at.publish(events(1));
    has(await sink.next({}), { headers: { 'ce-type': 'a.t', authorization: 'Bearer sesame' } }).reply(503);
    (await sink.next({})).reply(200, event(9, { type: 'b' }), { 'content-type': 'application/cloudevents+json' });
    await until(() => at.get(at.pathOf('Subscription', 'sub')), { status: { eventd: { delivered: 1 } } });
    await at.holds('out', expected);
  });
}

it('fails an event with its error, and goes on in order', async (at) => {
  await connect(at, { jsonata: setting('"data": data + 1, "time": subject'), sink: out }, {}, { ordering: 'ordered' });
  await at.publish([event(0, { data: 'x' }), event(1, { data: 1, subject: 'noon' }), event(2, { data: 2 })]);
  await at.holds('out', [{ id: '2', data: 3 }]);
  await until(async () => (await at.get('subscriptions/sub/failed')).items.map((x) => JSON.stringify(x)),
    [/must evaluate to a number/, /not a valid event.*time/]);
  await until(() => at.get(at.pathOf('Subscription', 'sub')),
    { status: { eventd: { lastError: /^EventTransform .*not a valid event/ } } });
});

it('ends a loop of transforms', async (at) => {
  await connect(at, { jsonata: appending('t'), sink: to('t') });
  await at.publish(events(1));
  await until(async () => JSON.stringify(await at.get('subscriptions/sub/failed')), /form a loop/);
});

it('keeps its last good expression, and lets events wait for its sink', async (at) => {
  await connect(at, { jsonata: appending('t'), sink: out }, { delivery: { retry: 0 } });
  await becomes(at, { status: 'True' });
  await at.remove('Channel', 'out');
  await becomes(at, { status: 'False', reason: 'RefNotFound' });
  await at.publish(events(1));
  await at.patch('EventTransform', 't', { spec: { jsonata: { expression: '{\n"a": }' } } });
  await becomes(at, { status: 'False', reason: 'InvalidExpression', message: /spec.jsonata.expression: line 2/ });
  await at.createChannel('out');
  await at.holds('out', [{ type: 'a.t' }]);
});

it('does not discard replies for a change that has failed', async (at) => {
  await at.create('EventTransform', 'u', { spec: { jsonata: appending('u') } });
  await connect(at, { jsonata: appending('t'), sink: to('u') }, { reply: out });
  await becomes(at, { status: 'True' });
  await at.patch('EventTransform', 't', { spec: { jsonata: { expression: '{' }, reply: { discard: true } } });
  await becomes(at, { status: 'False', reason: 'InvalidExpression' });
  await at.publish(events(1));
  await at.holds('out', [{ type: 'a.t.u' }]);
});

it('takes plain JSON at its host', async (at) => {
  const expression = '{"specversion": "1.0", "id": order.id, "source": "/s", "type": "o", "data": order}';
  await at.create('EventTransform', 't', { spec: { jsonata: { expression } } });
  has(await at.ask('/', 't-jsonata', '{"order": {"id": "7"}}'), { status: 200, body: { id: '7' } });
  has(await at.ask('/', 't-jsonata', '{}'), { status: 422, body: { detail: /id/ } });
  has(await at.ask('/', 't-jsonata'), { status: 405 });
});

const sendBatch = (at, ...data) => at.ask('/', 't-jsonata', JSON.stringify(data.map((x, id) => event(id, { data: x }))),
  { 'content-type': 'application/cloudevents-batch+json' });
const numbersOnly = { expression: '($assert($type(data) = "number", "no number"); $)' };

it('stores all of a batch or nothing, also through a second transform', async (at) => {
  await at.createChannel('out');
  await at.create('EventTransform', 'u', { spec: { jsonata: numbersOnly, sink: out } });
  await at.create('EventTransform', 't', { spec: { jsonata: setting('"id": "same"'), sink: to('u') } });
  has(await sendBatch(at, 1, 'two', 3), { status: 422, body: { detail: /event 2 of 3.*no number; no event was passed on/ } });
  has(await at.get('channels/out/events'), []);
  for (let sent = 0; sent < 2; ++sent)
    has(await sendBatch(at, 1, 2, 3), { status: 202 });
  const stored = has(await at.get('channels/out/events'), [{ data: 1 }, { data: 2 }, { data: 3 }]);
  has(new Set(stored.map((x) => x.eventdtime)).size, 1);
});

it('stores nothing of a batch if one result is no event, or all are too large', async (at) => {
  await at.createChannel('out');
  const expression = 'data = "plain" ? {"a": 1} : $merge([$, {"data": $pad("", data, "x")}])';
  await at.create('EventTransform', 't', { spec: { jsonata: { expression }, sink: out } });
  has(await sendBatch(at, 1, 'plain'), { status: 422, body: { detail: /lacks the required attribute/ } });
  has(await sendBatch(at, ...Array(10).fill(900_000)), { status: 413, body: { detail: /more than 8 MiB/ } });
  has(await at.get('channels/out/events'), []);
});

it('evaluates a whole batch before a server gets any of it', async (at) => {
  const api = await at.endpoint('m');
  await at.create('EventTransform', 't', { spec: { jsonata: numbersOnly, sink: { uri: api.url } } });
  has(await sendBatch(at, 1, 'two'), { status: 422 });
  const answer = sendBatch(at, 3, 4, 5);
  has(await api.next({}), { text: '3' }).reply(200);
  has(await api.next({}), { text: '4' }).reply(418);
  has(await answer, { status: 418, body: { detail: /event 2 of 3.*1 event was passed on/ } });
});

it('takes a batch without a sink, but no condition', async (at) => {
  await at.create('EventTransform', 't', { spec: { jsonata: numbersOnly } });
  has(await sendBatch(at, 1, 2), { status: 202 });
  has(await sendBatch(at, 1, 'two'), { status: 422, body: { detail: /no event was passed on/ } });
  for (const type of ['application/json', 'application/cloudevents+json'])
    has(await at.ask('/', 't-jsonata', JSON.stringify(event(1, { data: 1 })), { 'content-type': type, 'eventd-if-unchanged-from': '1:0' }),
      { status: 400, body: { detail: /only a Channel or Broker supports conditional/ } });
});

const tidy = { expression: '{"id": id, "source": "tidy", "type": "tidied", "data": data}' };
const twoShops = ['/north', '/south'].map((source) => event(1, { source, data: source }));

test('results are duplicates only if their causes are, also after a restore', async (t) => {
  const node = await launch(t, flags);
  const ways = [
    [{ jsonata: tidy }, { reply: out }],
    [{ jsonata: tidy, sink: out }],
    [{ jsonata: appending('t') }, { reply: to('last') }],
    [{ jsonata: setting('"id": $string($random())') }, { reply: to('last') }],
    [{ jsonata: setting('"id": $string($random())'), sink: to('last') }],
    [{ jsonata: { expression: '{"at": $random()}' }, sink: to('last') }],
    [{ jsonata: { expression: '$error("no")' } }, { delivery: { deadLetterSink: to('last') } }],
  ];
  for (const [n, way] of ways.entries()) {
    const at = new ServiceScene(t, node, `n${n}`);
    if (n > 1)
      await at.create('EventTransform', 'last', { spec: { jsonata: { expression: '{"id": 1, "source": "a", "type": "b"}' }, sink: out } });
    await connect(at, ...way);
    await at.publish(twoShops);
    await at.holds('out', { length: 2 });
  }
  const file = join(newFolder(t), 'backup');
  await eventctl(node, 'backup', file);
  node.child.kill();
  const restored = await launch(t, [...flags, '--restore', file]);
  for (const n of ways.keys()) {
    const at = new ServiceScene(t, restored, `n${n}`);
    await until(() => at.http('POST', 'subscriptions/sub/seek?to=earliest'), { status: 200 });
    for (const offset of [0, 1])
      await until(() => at.get(`channels/c/trace?offset=${offset}`), { subscriptions: [{ duplicate: true, next: [{ event: { channel: 'out' } }] }] });
    await at.holds('out', { length: 2 });
  }
  has(await eventctl(restored, 'trace', 'n0/c', '--id', '1'), { stdout: /dropped a duplicate/ });
});

it('tells plain JSON apart by its content', async (at) => {
  await at.createChannel('out');
  await at.create('EventTransform', 't', { spec: { jsonata: tidy, sink: out } });
  for (const data of ['placed', 'placed', 'paid'])
    has(await at.ask('/', 't-jsonata', JSON.stringify({ id: 7, data })), { status: 202 });
  await at.holds('out', [{ data: 'placed' }, { data: 'paid' }]);
  has(await at.ask('/', 't-jsonata', '{}'), { status: 422, body: { detail: /lacks the required attribute "id"/ } });
});

it('sends any JSON to a web API, and passes its answer back', async (at) => {
  const api = await at.endpoint('m');
  await at.create('EventTransform', 't', { spec: { jsonata: { expression: '$' }, sink: { uri: api.url } } });
  const body = { long: 'x'.repeat(5000) };
  for (const [text, type = 'application/json'] of [
    ['{"text":"ü","n":12345678901234567891}'], ['[1,{}]'], ['"a"'], ['""'], ['0'], ['false'], ['{"contenttype":"text/x"}', 'text/x'],
    ['{"id":1,"source":"a","type":"b","more":{}}'], ['{"id":1,"source":"a","type":"b","time":"noon"}']]) {
    const answer = at.ask('/', 't-jsonata', text);
    has(await api.next({}), { text, headers: { 'content-type': type, 'ce-id': undefined } }).reply(201, body);
    has(await answer, { status: 201, body });
  }
  for (const text of ['{"specversion":"1.0"}', JSON.stringify(event(1, { time: 'noon' }))])
    has(await at.ask('/', 't-jsonata', text), { status: 422 });
});

it('fails no event for a plain answer that nobody needs', async (at) => {
  const api = await at.endpoint('m');
  await connect(at, { jsonata: tidy, sink: { uri: api.url }, reply: { jsonata: { expression: '$error("no")' } } },
    { delivery: { deadLetterSink: out } }, { ordering: 'ordered' });
  await at.publish([1, 2, 3].map((id) => event(id)));
  for (const answer of [[200, 'OK'], [200, 'x'.repeat(2 ** 20 + 1)], [400]])
    (await api.next({})).reply(...answer);
  await at.holds('out', [{ id: '3' }]);
});

it('makes a reply of a plain answer, or says why not', async (at) => {
  const api = await at.endpoint('m');
  const expression = 'bad ? $ : {"id": 1, "source": "api", "type": "answer", "data": {"got": $}}';
  await connect(at, { jsonata: { expression: '{"q": id}' }, sink: { uri: api.url }, reply: { jsonata: { expression } } },
    { reply: out }, { ordering: 'ordered' });
  const good = [[200, { long: 'x'.repeat(5000) }], [201, 'grüß'], [202, { job: 1 }]];
  const answers = [[204], [200, { bad: true }], [200, 'x'.repeat(2 ** 20 + 1)], ...good];
  await at.publish(events(answers.length));
  for (const answer of [[503, { busy: true }], ...answers])
    (await api.next({})).reply(...answer);
  await at.holds('out', good.map(([, got]) => ({ data: { got } })));
  await until(() => at.get('subscriptions/sub/failed'), { items: [{ error: /spec.reply.*lacks/ }, { error: /larger than 1 MiB/ }] });
  const asked = at.ask('/', 't-jsonata', '{}');
  (await api.next({})).reply(200, { bad: true });
  has(await asked, { status: 200, body: { bad: true } });
});

it('is refused if its fields contradict each other', async (at) => {
  const jsonata = appending('t');
  for (const [spec, detail] of [[{}, /spec.jsonata/], [{ jsonata, reply: { jsonata } }, /needs a spec.sink/],
    [{ jsonata, sink: out, reply: { jsonata, discard: true } }, /not both/]])
    has(await at.post('EventTransform', 't', { spec }), { status: 422, body: { detail } });
});

test('an expression needs the flag, and an author who may run programs', async (t) => {
  const spec = { jsonata: appending('t') };
  const plain = new ServiceScene(t, await launch(t));
  has(await plain.post('EventTransform', 't', { spec }), { headers: { warning: /--transform-runtime/ } });
  const admin = await startSecured(t, flags);
  const editor = await admin.account('editor');
  await admin.create('RoleBinding', 'editor', bindingOf('ClusterRole', 'edit', editor.subject));
  await editor.create('EventTransform', 't', { spec });
  await becomes(admin, { status: 'False', reason: 'AuthorNotAllowed' });
  has(await admin.get(admin.pathOf('Pod')), { items: [] });
  await admin.patch('EventTransform', 't', { spec: { jsonata: appending('u') } });
  await becomes(admin, { status: 'True' });
});

test('a sink has each event once, although the node of its transform is killed', async (t) => {
  const { nodes } = await startCluster(t, flags);
  const at = new ServiceScene(t, nodes[0]);
  await connect(at, { jsonata: setting('"id": "same"'), sink: out });
  await becomes(at, { status: 'True' });
  const id = Number((await at.pods())[0].spec.nodeName);
  at.node = nodes[id % 3];
  await at.publish(events(900));
  await at.holds('out', (x) => x.length > 0);
  nodes[id - 1].child.kill('SIGKILL');
  await ledWithout(at.node, id);
  await until(() => at.get(at.pathOf('Subscription', 'sub')), { status: { eventd: { offset: 900 } } });
  await until(() => at.get(at.pathOf('Channel', 'out')), { status: { eventd: { endOffset: 900 } } });
});

test('each node of a cluster takes a batch for a transform as a whole', async (t) => {
  const { nodes } = await startCluster(t, flags);
  const at = new ServiceScene(t, nodes[0]);
  await at.createChannel('out');
  await at.create('EventTransform', 't', { spec: { jsonata: numbersOnly, sink: out } });
  await becomes(at, { status: 'True' });
  for (const node of nodes) {
    at.node = node;
    await until(() => sendBatch(at, 1, 'two'), { status: 422, body: { detail: /no event was passed on/ } });
  }
  has(await at.get('channels/out/events'), []);
  for (const node of nodes) {
    at.node = node;
    has(await sendBatch(at, 1, 2), { status: 202 });
  }
  has(await at.get('channels/out/events'), [{ data: 1 }, { data: 2 }]);
});
