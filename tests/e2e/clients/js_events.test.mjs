// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the JavaScript client publishes, with the CloudEvents SDK and without.

import assert from 'node:assert/strict';

import { CloudEvent, HTTP } from 'cloudevents';

import { startClient, startProxy } from '../support/client_tools.mjs';
import { has } from '../support/inbox.mjs';
import { channelRef, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('events of the JavaScript client');

const time = '2026-01-02T03:04:05.678Z';
const bytes = Buffer.from([0, 255]);
const sdk = (more) => new CloudEvent({ source: '/s', type: 't', ...more });
const binary = { data: undefined, data_base64: 'AP8=' };

/** What is given, and what is then stored. */
const cases = [
  [sdk({ id: 'a', data: { n: 1 } }), { id: 'a', source: '/s', data: { n: 1 }, subject: undefined }],
  [sdk({ time }), { time, data: undefined }],
  [sdk({ datacontenttype: 'text/plain', data: 'ü' }), { data: 'ü' }],
  [sdk({ datacontenttype: 'image/png', data: bytes }), binary],
  [sdk({ data: new Uint8Array(bytes) }), binary],
  [sdk({ data: Buffer.alloc(0) }), { data: undefined }],
  [sdk({ data_base64: 'AP8=' }), binary],
  [{ ...sdk({ data_base64: 'AP8=' }), subject: 's' }, { ...binary, subject: 's' }],
  [sdk({ data: bytes }).cloneWith({ type: 'u' }), { ...binary, type: 'u' }],
  [HTTP.toEvent(HTTP.binary(sdk({ datacontenttype: 'image/png', data: bytes }))), binary],
  [HTTP.toEvent(HTTP.structured(sdk({ data: bytes }))), binary],
  [sdk({ text: 'a b', count: 7, flag: true, since: new Date(time), key: bytes }),
    { text: 'a b', count: 7, flag: true, since: time, key: 'AP8=' }],
  [{ type: 't', id: undefined, source: undefined, time: new Date(time) },
    { id: /./, source: '/eventd-client', time }],
  [{ type: 't', data: Buffer.from([1, 0, 255, 2]).subarray(1, 3) }, binary],
  [{ type: 't', data: new Uint8Array(bytes).buffer }, binary],
];
const stored = cases.map(([, x]) => x);

for (const [how, poll] of [['a WebSocket', false], ['HTTP', true]]) {
  it(`events arrive as they were made, alone and in a batch, over ${how}`, async (at) => {
    const client = startClient(at.t, at.node.url, { poll });
    await Promise.all(['c', 'batch'].map((name) => at.createChannel(name)));
    for (const [event] of cases)
      await client.publish(at.channel, event);
    await client.publish(`${at.namespace}/batch`, cases.map(([event]) => event));
    for (const name of ['c', 'batch'])
      has(await at.get(`channels/${name}/events`), stored);
  });

  it(`a reply can be such an event, over ${how}`, async (at) => {
    await Promise.all(['c', 'replies'].map((name) => at.createChannel(name)));
    await at.share({ ordering: 'ordered' }, { reply: { ref: channelRef('replies') } });
    await at.publish(events(cases.length));
    startClient(at.t, at.node.url, { poll }).join(at.group,
      { credit: 1, onEvent: ({ id }, { reply }) => reply(cases[id][0]) });
    await at.holds('replies', stored);
  });

  it(`an event that was read can be passed on, over ${how}`, async (at) => {
    const client = startClient(at.t, at.node.url, { poll });
    await Promise.all(['c', 'next'].map((name) => at.createChannel(name)));
    await client.publish(at.channel, sdk({ data: bytes }));
    const read = await new Promise((take) =>
      startClient(at.t, at.node.url).subscribe(at.channel, take, { from: 'earliest' }));
    await client.publish(`${at.namespace}/next`, [read, new CloudEvent({ ...read, id: 'b' })]);
    await at.holds('next', [{ ...binary, id: read.id }, { ...binary, id: 'b' }]);
    await assert.rejects(client.publish(at.channel, { type: 't', eventdmine: 1 }), /eventdmine/);
  });
}

it('a will can be an event of the SDK', async (at) => {
  const will = { channel: 'c', event: sdk({ data: Buffer.alloc(0) }) };
  await startClient(at.t, at.node.url).join(at.group, { will }).ready;
});

it('a time that is not clear is refused with its cause', async (at) => {
  const client = startClient(at.t, at.node.url);
  for (const [when, message] of [
    [{ deliverAt: '2030-01-01T10:00:00' }, /with a zone/],
    [{ deliverAt: 'day 1 10:00Z' }, /valid time/],
    [{ deliverAt: new Date(NaN) }, /valid time/],
    [{ delayMs: NaN }, /must be a number/],
    [{ deliverAt: time, delayMs: 1 }, /not both/],
  ])
    await assert.rejects(client.publish(at.channel, { type: 't' }, when), { name: 'TypeError', message });
});

it('a cancel that gets no answer ends with its timeout, its signal or its client', async (at) => {
  const proxy = await startProxy(at.t, at.node);
  proxy.cut();
  const client = startClient(at.t, proxy.url, { poll: true });
  const cancel = (options) => client.cancel(at.channel, { id: 'a' }, options);
  await assert.rejects(cancel({ timeoutMs: 100 }), { type: /^(outcome-unknown|unreachable)$/ });
  await assert.rejects(cancel({ signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' });
  await Promise.all([assert.rejects(cancel(), { type: 'closed' }), client.close()]);
});
