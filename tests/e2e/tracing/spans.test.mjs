// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The spans of publishes and deliveries: docs/reference/spans.md.

import assert from 'node:assert/strict';
import test from 'node:test';

import { ROOT_CONTEXT, propagation, trace } from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-proto';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';

import { AmqpScene, asExchange, launchAmqp } from '../amqp/amqp_scene.mjs';
import { run, startClient } from '../support/client_tools.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { channelRef, event, onOneNode } from '../support/scene.mjs';
import { User, launchChecking, startSecuredCluster } from '../support/secured.mjs';
import { consumer, contextOf, newCaller, producer, startCollector } from './collector.mjs';

let spans;
const it = onOneNode('spans', [], async (t, flags) => {
  spans = await startCollector(t);
  return launchAmqp(t, flags, spans.launch());
}, AmqpScene);

const structured = { 'content-type': 'application/cloudevents+json' };
const retryOnce = { retry: 1, backoffDelay: 'PT0.01S' };
const childOf = (parent, like) => spans.next({ trace: parent.trace, parent: parent.id, ...like });

async function publish(at, caller, one = event(1), more = {}) {
  has(await at.http('POST', `/${at.channel}`, one, { ...structured, traceparent: caller.traceparent, ...more }),
    { status: 202 });
}

async function subscribe(at, spec, settings) {
  await at.createChannel();
  const sink = await at.endpoint('sink');
  await at.share(settings, { subscriber: { uri: sink.url }, ...spec });
  return sink;
}

test('a publisher and a worker with the official SDK form one trace on three secured nodes', async (t) => {
  const collector = await startCollector(t);
  const provider = new TracerProvider({
    resource: resourceFromAttributes({ 'service.name': 'shop' }),
    spanProcessors: [new SimpleSpanProcessor({ exporter: new OTLPTraceExporter({ url: `${collector.url}/v1/traces` }) })],
  });
  propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  const tracer = provider.getTracer('shop');
  const { nodes } = await startSecuredCluster(t, [], collector.launch({}, launchChecking));
  const [first, second, third] = nodes.map((node) => new User(t, node));
  await first.createChannel();
  await first.share({}, { delivery: retryOnce });

  const clientOf = ({ node }) => startClient(t, node.url, { token: node.token });
  clientOf(third).join(third.group, {
    onEvent(_, delivery) {
      tracer.startSpan(`work ${delivery.attempt}`, {}, propagation.extract(ROOT_CONTEXT, delivery.trace)).end();
      if (delivery.attempt === 1)
        throw new Error('the payload was wrong');
    },
  });
  const checkout = tracer.startSpan('checkout');
  const order = event(1, { data: { text: 'the payload '.repeat(700) } });
  const headers = { ...structured };
  propagation.inject(trace.setSpan(ROOT_CONTEXT, checkout), headers);
  has(await second.http('POST', '/npm/c', order, headers), { status: 202 });
  checkout.end();

  const root = await collector.next({ name: 'checkout', 'service.name': 'shop' });
  const below = (parent, like) => collector.next({ trace: root.trace, parent: parent.id, ...like });
  const stored = await below(root, { name: 'publish npm/c', 'service.name': 'eventd', 'service.instance.id': '2' });
  for (const attempt of [1, 2]) {
    const delivery = await below(stored, { name: 'deliver npm/c', 'eventd.attempt': attempt });
    has(delivery, { hasFailed: attempt === 1, 'messaging.consumer.group.name': 'npm/g' });
    await below(delivery, { name: `work ${attempt}` });
  }
  await provider.shutdown();
  await collector.none();
  for (const { body } of collector.requests)
    assert.ok(!body.includes('the payload') && !body.includes(second.token));
});

it('a publish and each attempt have a span, by the conventions', async (at) => {
  const sink = await subscribe(at, { delivery: retryOnce });
  const caller = newCaller();
  await publish(at, caller, event(7, { subject: 'a\u00e4', data: 'hush' }), { tracestate: 'a=b' });
  const ofEvent = {
    'messaging.system': 'eventd', 'messaging.destination.name': at.channel, 'messaging.message.id': '7',
    'cloudevents.event_id': '7', 'cloudevents.event_source': '/test', 'cloudevents.event_type': 'a',
    'cloudevents.event_subject': 'a\u00e4', 'cloudevents.event_spec_version': '1.0', 'eventd.offset': 0, state: 'a=b',
  };
  const stored = has(await childOf(caller), {
    ...ofEvent, name: `publish ${at.channel}`, kind: producer, hasFailed: false,
    'messaging.operation.name': 'publish', 'messaging.operation.type': 'send',
    beginMs: (ms) => Math.abs(ms - Date.now()) < 600_000,
  });
  for (const status of [503, 204]) {
    const request = await sink.next();
    request.reply(status, 'hush');
    const attempt = has(await childOf(stored), {
      ...ofEvent, name: `deliver ${at.channel}`, kind: consumer, links: [stored.id],
      'messaging.operation.type': 'process', 'messaging.destination.subscription.name': 'jobs',
      'http.response.status_code': status, hasFailed: status === 503, 'error.type': status === 503 ? '503' : undefined,
    });
    has(request.headers, { traceparent: contextOf(attempt), tracestate: 'a=b' });
    assert.ok(stored.beginMs <= attempt.beginMs && attempt.beginMs <= attempt.endMs);
  }
  for (const { body } of spans.requests)
    assert.ok(!body.includes('hush') && !body.includes(new URL(sink.url).pathname));
});

it('a caller that does not sample gets no spans, and its context arrives', async (at) => {
  const sink = await subscribe(at);
  const [quiet, loud] = [newCaller('00'), newCaller()];
  await publish(at, quiet);
  has(await sink.next(), { headers: { traceparent: quiet.traceparent } }).reply(204);
  await publish(at, loud, event(2));
  (await sink.next()).reply(204);
  await childOf(await childOf(loud));
  has(spans.all({ trace: quiet.trace }), []);
});

it('a refused publish has a failed span', async (at) => {
  await at.createChannel();
  for (const [path, one, status] of [['c', { id: 'x' }, 400], ['missing', event(1), 404]]) {
    const caller = newCaller();
    has(await at.http('POST', `/${at.namespace}/${path}`, one, { ...structured, traceparent: caller.traceparent }),
      { status });
    has(await childOf(caller), { name: status === 404 ? 'publish' : `publish ${at.channel}`, hasFailed: true, 'error.type': /\w/ });
  }
});

it('the attribute of an event stays, while the context moves on', async (at) => {
  await at.createChannel();
  await at.share();
  const worker = await at.join('w');
  const caller = newCaller();
  await worker.ask({ op: 'publish', channel: at.channel, event: event(1, { traceparent: caller.traceparent }) });
  const job = await worker.next('event');
  worker.ack(job);
  has(job, { traceparent: contextOf(await childOf(await childOf(caller))), event: { traceparent: caller.traceparent } });
});

it('a reply and a dead letter stay in the trace', async (at) => {
  const letters = await at.endpoint('letters');
  await at.createChannel('replies');
  const sink = await subscribe(at,
    { reply: { ref: channelRef('replies') }, delivery: { retry: 0, deadLetterSink: { uri: letters.url } } });
  const next = await at.endpoint('next');
  await at.share({}, { channel: channelRef('replies'), subscriber: { uri: next.url } }, 'next');

  for (const [id, receiver, operation] of [[1, next, 'reply'], [2, letters, 'dead-letter']]) {
    const caller = newCaller();
    await publish(at, caller, event(id));
    (await sink.next()).reply(...id === 1 ? [200, event('reply'), structured] : [400]);
    const request = await receiver.next();
    request.reply(204);
    const last = await spans.next({ trace: caller.trace, id: request.headers.traceparent.split('-')[2] });
    has(id === 1 ? await spans.next({ id: last.parent }) : last, { name: `${operation} ${at.channel}`, kind: producer });
  }
});

it('a delayed event stays in the trace', async (at) => {
  const sink = await subscribe(at);
  const caller = newCaller();
  has(await publishLater(at, [event(1)], 'PT1S', 'c', { traceparent: caller.traceparent }), { status: 202 });
  const request = await sink.next();
  request.reply(204);
  has(request.headers.traceparent, contextOf(await childOf(await childOf(caller))));
});

it('a replay links to the original trace', async (at) => {
  const sink = await subscribe(at);
  const caller = newCaller();
  await publish(at, caller);
  (await sink.next()).reply(204);
  const stored = await childOf(caller);
  has(await at.http('POST', 'subscriptions/jobs/replays?last=1'), { status: 201 });
  const request = await sink.next();
  request.reply(204);
  const again = await spans.next({ links: [stored.id], parent: '' });
  assert.notEqual(again.trace, caller.trace);
  has(request.headers.traceparent, contextOf(again));
});

it('a webhook keeps the trace of its sender', async (at) => {
  const sink = await subscribe(at);
  await at.create('WebhookSource', 'in', { spec: { provider: 'none', sink: { ref: channelRef('c') } } });
  const caller = newCaller();
  await until(() => at.http('POST', `/${at.namespace}/webhooksources/in`, {}, { traceparent: caller.traceparent }),
    { status: (x) => x < 300 });
  const request = await sink.next();
  request.reply(204);
  has(request.headers.traceparent, contextOf(await childOf(await childOf(caller))));
});

it('the span of a webhook has its offset, or says that it is a duplicate', async (at) => {
  await at.createChannel('c');
  await at.create('WebhookSource', 'in', { spec: { provider: 'none', sink: { ref: channelRef('c') } } });
  for (const like of [{ 'eventd.offset': 0 }, { 'eventd.duplicates': 1 }]) {
    const caller = newCaller();
    await until(() => at.http('POST', `/${at.namespace}/webhooksources/in`, {},
      { traceparent: caller.traceparent, 'idempotency-key': 'once' }), { status: 200 });
    has(await childOf(caller), like);
  }
});

it('an AMQP message has a span for its publish, and one for each delivery', async (at) => {
  const client = await at.client();
  await client.assertQueue('q');
  const caller = newCaller();
  await client.fill('q', ['hush'], { headers: { traceparent: caller.traceparent, own: 1 } });
  const stored = await childOf(caller, { kind: producer, 'messaging.rabbitmq.destination.routing_key': 'q' });
  const inbox = await client.inbox('q');
  for (const verdict of ['nack', 'ack']) {
    const message = await inbox.next();
    client[verdict](message);
    const attempt = await childOf(stored, { kind: consumer, hasFailed: verdict === 'nack' });
    assert.deepEqual(message.headers, { own: 1, traceparent: contextOf(attempt) });
  }
});

it('a trace crosses between HTTP and AMQP', async (at) => {
  await at.create('Channel', 'c', asExchange('fanout'));
  const sink = await at.endpoint('sink');
  await at.share({}, { subscriber: { uri: sink.url } });
  const client = await at.client();
  const inbox = await client.inbox(await client.bound('q', 'c'), { noAck: true });
  const [overHttp, overAmqp] = [newCaller(), newCaller()];
  await publish(at, overHttp);
  await client.post('c', '', 'x', { headers: { traceparent: overAmqp.traceparent } });
  for (const caller of [overHttp, overAmqp]) {
    const like = { headers: { traceparent: new RegExp(caller.trace) } };
    const [request, message] = [await sink.next(like), await inbox.next(like)];
    request.reply(204);
    const stored = await childOf(caller);
    const attempts = [await childOf(stored), await childOf(stored)];
    has(attempts.map(contextOf).sort(), pluck(pluck([request, message], 'headers'), 'traceparent').sort());
  }
});

it('a batch links to the trace in which each event was made', async (at) => {
  await at.createChannel();
  const [caller, ...makers] = range(3).map(() => newCaller());
  await publish(at, caller, makers.map(({ traceparent }, id) => event(id, { traceparent })),
    { 'content-type': 'application/cloudevents-batch+json' });
  has(await childOf(caller), { links: pluck(makers, 'id') });
});

it('a caller with B3 headers keeps its trace', async (at) => {
  const sink = await subscribe(at);
  const caller = newCaller();
  for (const sampled of ['0', '1']) {
    const headers = { 'x-b3-traceid': caller.trace, 'x-b3-spanid': caller.id, 'x-b3-sampled': sampled };
    has(await at.http('POST', `/${at.channel}`, event(sampled), { ...structured, ...headers }), { status: 202 });
    const request = has(await sink.next(), { headers });
    request.reply(204);
    has(request.headers.traceparent, sampled === '0' ? undefined : contextOf(await childOf(await childOf(caller))));
  }
});

it('a span takes no header from an AMQP message', async (at) => {
  const client = await at.client();
  const { queue } = await client.assertQueue('', { exclusive: true });
  const inbox = await client.inbox(queue, { noAck: true });
  for (const headers of [{ traceparent: `01${newCaller().traceparent.slice(2)}-x` }, { Traceparent: 'a' }]) {
    await client.fill(queue, ['x'], { headers });
    assert.deepEqual((await inbox.next()).headers, headers);
  }
  await spans.next({ name: 'deliver', 'messaging.destination.name': new RegExp(`^${at.namespace}/queues/`) });
});

it('a copy of a traced event has no more attributes than the original', async (at) => {
  await Promise.all(['c', 'copy'].map((name) => at.createChannel(name)));
  await at.publish([event(1)]);
  await run(`${binDir}/replay`, ['--server', at.node.url, '-n', at.namespace, '--channel', 'c', '--into', 'copy']);
  await at.holds('copy', [{ id: '1', traceparent: undefined, eventdtrace: undefined }]);
});
