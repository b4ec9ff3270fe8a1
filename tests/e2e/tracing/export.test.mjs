// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How spans get to a collector, and what happens without one: docs/reference/spans.md.

import assert from 'node:assert/strict';
import test from 'node:test';

import { binDir, inTime, launch } from '../support/fixture.mjs';
import { run } from '../support/client_tools.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, event } from '../support/scene.mjs';
import { newCaller, partialSuccess, startCollector } from './collector.mjs';

async function start(t, variables) {
  const collector = await startCollector(t);
  const at = new Scene(t, await collector.launch(variables)(t, ['--log-level', 'warn']));
  await at.createChannel();
  return [at, collector];
}

async function counts(at) {
  const text = await at.get('/metrics');
  const count = (name) => Number(new RegExp(`^eventd_spans_${name}_total (\\d+)`, 'm').exec(text)[1]);
  return { exported: count('exported'), dropped: count('dropped') };
}

test('the export of spans', { concurrency: true }, (t) => Promise.all([
  t.test('uses the standard variables, and sends the rest at the stop', async (own) => {
    const [at, collector] = await start(own, {
      OTEL_BSP_SCHEDULE_DELAY: '3600000', OTEL_EXPORTER_OTLP_HEADERS: 'api-key=a%20b',
      OTEL_SERVICE_NAME: 'bus', OTEL_RESOURCE_ATTRIBUTES: 'zone=north',
    });
    await at.publish([event(1), event(2)]);
    at.node.child.kill('SIGTERM');
    has(await inTime(at.node.ended, 'the stop'), [0, null]);
    has(collector.all(), [{ 'service.name': 'bus', zone: 'north', 'messaging.batch.message_count': 2, parent: '' }]);
    has(collector.requests,
      [{ url: '/v1/traces', headers: { 'api-key': 'a b', 'content-type': 'application/x-protobuf' } }]);
  }),

  t.test('retries as OTLP says', async (own) => {
    const [at, collector] = await start(own);
    const answers = [[503, { 'retry-after': '2' }], [200], [400], [200, {}, partialSuccess(1, 'too old')]];
    collector.answer = (response) => {
      const [status, headers, body] = answers.shift();
      response.writeHead(status, headers).end(body);
    };
    for (const dropped of [0, 1, 2]) {
      await at.publish([event(dropped)]);
      await until(() => counts(at), { exported: 1, dropped });
    }
    const [first, second] = has(collector.requests, { length: 4 });
    assert.ok(second.atMs - first.atMs > 1900);
    assert.deepEqual(first.body, second.body);
    await until(() => at.node.log, /spans are dropped: 127.0.0.1:\d+ answers 400/);
  }),

  ...['hangs', 'is down'].map((fault) => t.test(`delays no event and no stop if the collector ${fault}`, async (own) => {
    const [at, collector] = await start(own, { OTEL_BSP_MAX_QUEUE_SIZE: '20', OTEL_EXPORTER_OTLP_TIMEOUT: '3600000' });
    collector.answer = () => {};
    if (fault === 'is down')
      collector.close();
    const sink = (await at.endpoint('sink')).each({}, (x) => x.reply(204));
    await at.share({}, { subscriber: { uri: sink.url } });
    await Promise.all(range(100).map((id) => at.publish([event(id)])));
    await sink.take(100);
    // Only the queue and one batch stay in memory.
    await until(() => counts(at), { exported: 0, dropped: (n) => n >= 200 - 2 * 20 });
    at.node.child.kill('SIGTERM');
    has(await inTime(at.node.ended, 'the stop'), [0, null]);
    assert.match(at.node.log, /spans are dropped: /);
  })),
]));

test('without an endpoint, the context still reaches workers and replays', async (t) => {
  const at = new Scene(t, await launch(t));
  await at.createChannel();
  await at.share();
  const worker = await at.join('w');
  const context = { traceparent: newCaller().traceparent, tracestate: 'a=b' };
  has(await at.http('POST', '/npm/c', event(1), { 'content-type': 'application/cloudevents+json', ...context }),
    { status: 202 });
  has(await worker.next('event'), { ...context, event: { traceparent: undefined } });
  const sink = (await at.endpoint('sink')).each({}, (x) => x.reply(204));
  await run(`${binDir}/replay`, ['--server', at.node.url, '--namespace', 'npm', '--channel', 'c', '--sink', sink.url]);
  has(sink.all(), [{ headers: { ...context, 'ce-traceparent': undefined } }]);
  has(await counts(at), { exported: 0, dropped: 0 });
});
