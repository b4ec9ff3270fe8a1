// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An OTLP receiver that decodes spans with OpenTelemetry's own definitions.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';

// This is an old @opentelemetry/otlp-transformer. The latest one cannot decode a request.
import root from 'otlp-definitions/build/src/generated/root.js';

import { launch, patientServer } from '../support/fixture.mjs';
import { Inbox } from '../support/inbox.mjs';

const { ExportTraceServiceRequest, ExportTraceServiceResponse } = root.opentelemetry.proto.collector.trace.v1;

export const producer = 4;
export const consumer = 5;

const hex = (bytes) => Buffer.from(bytes ?? []).toString('hex');
const byKey = (attributes) => Object.fromEntries(attributes.map(
  ({ key, value }) => [key, value.value === 'intValue' ? Number(value.intValue) : value[value.value]]));

const flat = (span, resource) => ({
  ...byKey(resource.attributes), ...byKey(span.attributes),
  name: span.name, kind: span.kind, state: span.traceState,
  trace: hex(span.traceId), id: hex(span.spanId), parent: hex(span.parentSpanId),
  links: span.links.map((x) => hex(x.spanId)),
  hasFailed: span.status?.code === 2, message: span.status?.message,
  beginMs: Number(span.startTimeUnixNano) / 1e6, endMs: Number(span.endTimeUnixNano) / 1e6,
});

export const partialSuccess = (rejectedSpans, errorMessage) =>
  ExportTraceServiceResponse.encode({ partialSuccess: { rejectedSpans, errorMessage } }).finish();

/** A new caller, with the `traceparent` that it sends. */
export function newCaller(flags = '01') {
  const [trace, id] = [hex(randomBytes(16)), hex(randomBytes(8))];
  return { trace, id, traceparent: `00-${trace}-${id}-${flags}` };
}

export const contextOf = (span) => `00-${span.trace}-${span.id}-01`;

/**
 * Returns an inbox of spans, which also has all `requests`. Its `answer(response)`
 * can be replaced, and its `launch(variables, start)` makes a launcher of nodes.
 */
export async function startCollector(t) {
  const spans = Object.assign(new Inbox(), { requests: [], answer: (response) => response.end() });
  const server = patientServer(async (request, response) => {
    const body = await buffer(request).catch(() => Buffer.alloc(0));
    spans.requests.push({ url: request.url, headers: request.headers, body, atMs: Date.now() });
    spans.answer(response);
    for (const { resource, scopeSpans } of ExportTraceServiceRequest.decode(body).resourceSpans)
      scopeSpans.flatMap((x) => x.spans).forEach((x) => spans.add(flat(x, resource)));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  spans.close = () => {
    server.close();
    server.closeAllConnections();
  };
  t.after(spans.close);
  spans.url = `http://127.0.0.1:${server.address().port}`;

  // A launcher copies the environment before it returns.
  spans.launch = (variables, start = launch) => (...what) => {
    const all = { OTEL_EXPORTER_OTLP_ENDPOINT: spans.url, OTEL_BSP_SCHEDULE_DELAY: '20', ...variables };
    Object.assign(process.env, all);
    const started = start(...what);
    Object.keys(all).forEach((name) => delete process.env[name]);
    return started;
  };
  return spans;
}
