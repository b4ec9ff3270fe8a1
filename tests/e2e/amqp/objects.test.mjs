// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Queues and exchanges as HTTP shows them: events in both directions, manifests and status.

import { startSink } from '../support/fixture.mjs';
import { has, pluck, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';

import { asExchange, numbered, texts, withAmqp } from './amqp_scene.mjs';

const it = withAmqp('objects');
const ready = { type: 'Ready', status: 'True' };

it('a message is an event for readers and webhooks, also after it was consumed', async (at, ch) => {
  const sink = await startSink(at.t);
  await ch.assertExchange('c', 'topic');
  await ch.bound('q', 'c', '#');
  await at.create('Subscription', 's',
    { spec: { channel: channelRef('c'), subscriber: { uri: sink.url } } }, { start: 'earliest' });
  await ch.post('c', 'order.placed', '{"n":1}', { contentType: 'application/json', messageId: 'm',
    correlationId: 'k', timestamp: 1_700_000_000, headers: { 'tenant': 'a', 'Odd Name': 1 } });
  await ch.post('c', '');
  has(await ch.empty('q'), [{}, {}]);
  const logged = await at.holds('c', [
    { type: 'order.placed', source: /\/c$/, data: { n: 1 }, time: /^2023-11-14T22:13:20/,
      messageid: 'm', correlationid: 'k', tenant: 'a' },
    { type: 'dev.eventd.amqp.message' },
  ]);
  has(await at.get('queues/q/events'), logged.map(({ id, source }) => ({ id, source })));
  const shown = [...logged, ...pluck(await sink.wait(2), 'headers')];
  has(shown.flatMap(Object.keys).filter((x) => /amqp/.test(x)), ['eventdamqp', 'eventdamqp']);
});

for (const [mode, body, options] of [
  ['binary', '1', { contentType: 'application/json',
    headers: { 'ce-specversion': '1.0', 'ce-id': '7', 'ce-source': '/test', 'ce-type': 'a' } }],
  ['structured', JSON.stringify(event(7, { data: 1 })), { contentType: 'application/cloudevents+json' }],
]) {
  it(`a ${mode} CloudEvent stays one, and only the exchange's log drops its repeats`, async (at, ch) => {
    await ch.assertExchange('c', 'fanout');
    await ch.bound('q', 'c');
    for (const key of 'xy')
      await ch.post('c', key, body, options);
    has(await ch.empty('q'), [{ text: body, ...options }, { text: body }]);
    await at.holds('c', [event(7, { data: 1 })]);
  });
}

it('an event from HTTP is routed once by its type, if it came after the binding', async (at, ch) => {
  await ch.assertExchange('c', 'topic');
  await at.publish([event('early')]);
  const inbox = await ch.inbox(await ch.bound('q', 'c', 'a.#'));
  await ch.post('c', 'a', 'from AMQP');
  await at.publish([event(1, { type: 'b' }),
    event(2, { type: 'a.b', datacontenttype: 'application/json', data: { n: 2 } })]);
  has(await inbox.take(2), [{ text: 'from AMQP' }, {
    exchange: 'c', routingKey: 'a.b', text: '{"n":2}', contentType: 'application/json',
    messageId: '2', deliveryMode: 2, headers: { 'ce-id': '2', 'ce-source': '/test' },
  }]);
  await inbox.none();
});

it('a headers exchange matches the attributes of an event', async (at, ch) => {
  await ch.assertExchange('c', 'headers');
  const { queue } = await ch.assertQueue('', { exclusive: true });
  await ch.bindQueue(queue, 'c', '', { tenant: 'b' });
  await at.publish([event(1, { tenant: 'a' }), event(2, { tenant: 'b' })]);
  has(await ch.one(queue), { messageId: '2' });
});

it('HTTP and Subscriptions can fill a durable queue, but not a transient one', async (at, ch) => {
  await ch.assertQueue('q');
  await ch.assertQueue('brief', { durable: false });
  await at.publish(events(2), 'queues/q');
  await at.createChannel();
  await at.share({}, { subscriber: { ref: { apiVersion: 'eventd.dev/v1', kind: 'Queue', name: 'q' } } });
  await at.publish([event(2)]);
  has(pluck(await (await ch.inbox('q')).take(3), 'messageId'), numbered(3));
  has(await at.http('POST', `/${at.namespace}/queues/brief`, event(1),
    { 'content-type': 'application/cloudevents+json' }), { status: 404, body: { detail: /transient|durable/ } });
});

it('a deleted exchange takes its Channel along, unless it has adopted that', async (at, ch) => {
  await at.createChannel('c', { 'retention-age': 'P30D' });
  for (const name of ['c', 'own']) {
    await ch.assertExchange(name, 'fanout');
    await ch.post(name, 'a');
    await at.holds(name, [{}]);
    await ch.deleteExchange(name);
  }
  has(await at.object('channels/own'), { status: 404 });
  has((await at.object('channels/c')).body.metadata.annotations, { 'eventd.dev/retention-age': 'P30D',
    'eventd.dev/retention-bytes': undefined, 'amqp.eventd.dev/type': undefined });
  await at.holds('c', [{ type: 'a' }]);
});

it('manifests declare, change and delete queues and bindings', async (at, ch) => {
  await at.create('Channel', 'c', asExchange('topic'));
  await at.create('Queue', 'q',
    { spec: { arguments: { 'x-max-length': 9 }, bindings: [{ exchange: 'c', routingKey: 'a' }] } });
  await at.becomes('Queue', 'q', ready);
  await ch.assertExchange('c', 'topic');
  await ch.assertQueue('q', { maxLength: 9 });
  await ch.post('c', 'a');
  await at.patch('Queue', 'q', { spec: { bindings: [{ exchange: 'c', routingKey: 'b' }] } });
  const inbox = await ch.inbox('q');
  await until(async () => await ch.post('c', 'b') && inbox.all().length > 1);
  has(texts(await inbox.take(2)), ['a', 'b']);
  await at.remove('Queue', 'q');
  await inbox.next('cancel');
});

it('a bad manifest is refused with the name of its field', async (at) => {
  for (const [kind, fields, detail] of [
    ['Queue', { spec: { arguments: { 'x-max-priority': 256 } } }, /x-max-priority/],
    ['Queue', { spec: { durable: false } }, /spec.durable/],
    ['Queue', { spec: { name: 'Other.Name' } }, /metadata.name/],
    ['Queue', { spec: { bindings: [{ routingKey: 'a' }] } }, /exchange/],
    ['Queue', { spec: { bindings: numbered(4097).map((exchange) => ({ exchange })) } }, /spec.bindings/],
    ['Channel', asExchange('x-random'), /amqp.eventd.dev\/type/],
  ])
    has(await at.post(kind, 'bad', fields), { status: 422, body: { detail } });
});

it('a virtual host is a namespace, and its objects keep the names of AMQP', async (at) => {
  await (await at.client({ namespace: '/' })).bound('Shop.Orders', 'amq.topic', 'a.#', { maxLength: 5 });
  has((await at.get(at.in('default').pathOf('Queue'))).items, [{
    metadata: { name: /^shop-orders-/ },
    spec: { name: 'Shop.Orders', arguments: { 'x-max-length': 5 },
      bindings: [{ exchange: 'amq.topic', routingKey: 'a.#' }] },
  }]);
  await at.lacks('Shop.Orders');
  has(await at.client({ namespace: 'apis' }).catch(String), /ConnectionClose/);
});

it('virtual hosts may have any names, and similar ones stay apart', async (at) => {
  const names = ['my_app', 'My App', 'my-app'];
  for (const namespace of names) {
    const ch = await at.client({ namespace });
    await ch.assertQueue('q');
    await ch.post('', 'q', namespace);
  }
  for (const namespace of names.reverse())
    has(await (await at.client({ namespace })).one('q'), { text: namespace });
});

for (const durable of [true, false]) {
  it(`the status of a ${durable ? 'durable' : 'transient'} queue tells why its oldest message waits`, async (at, ch) => {
    await ch.assertQueue('q', { durable });
    await ch.fill('q', numbered(3));
    await at.shows('q', { messages: 3, unacknowledged: 0, consumers: 0, delivery: 'No consumers',
      oldestWaiting: { offset: 0, since: Date.parse, reason: 'NoConsumers', message: /consumer/ } });
    await ch.prefetch(1);
    const inbox = await ch.inbox('q');
    ch.ack(await inbox.next());
    await at.shows('q', { messages: 1, unacknowledged: 1, consumers: 1 });
    inbox.each({}, (x) => ch.ack(x));
    await at.shows('q', { messages: 0, unacknowledged: 0, delivery: 'OK', oldestWaiting: undefined });
  });
}

it('the table of kubectl, the metrics and a trace show a queue', async (at, ch) => {
  await ch.assertExchange('c', 'fanout');
  await ch.bound('q', 'c');
  await ch.post('c', 'a');
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  await until(() => at.http('GET', at.pathOf('Queue'), undefined, { accept }),
    { body: { rows: [{ cells: (x) => x.join().startsWith('q,1,0,0,No consumers') }] } });
  await until(() => at.get('/metrics'), new RegExp(`^eventd_queue_ready_messages.*"${at.namespace}\\b.* 1$`, 'm'));
  const traced = (state) => until(() => at.get('channels/c/trace?offset=0'),
    { subscriptions: [{ kind: 'Queue', name: 'q', state }] });
  await traced('waiting');
  ch.ack(await ch.one('q'));
  await traced('done');
});
