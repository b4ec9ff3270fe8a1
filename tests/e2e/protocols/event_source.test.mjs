// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Unlike browsers, the npm package `eventsource` accepts an id only together with
// an event. So a stream must begin with an event.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import test from 'node:test';

import { EventSource } from 'eventsource';

import { inTime, startNode } from '../support/fixture.mjs';

/** A TCP proxy for `url`. After `cut()`, it refuses connections until `whole` is set. */
async function startWire(t, url) {
  const { hostname, port } = new URL(url);
  const open = new Set();
  const wire = { whole: true };
  const server = createServer((client) => {
    if (!wire.whole) {
      client.destroy();
      return;
    }
    const there = connect(port, hostname);
    for (const [one, other] of [[client, there], [there, client]]) {
      open.add(one);
      one.on('error', () => {}).on('close', () => other.destroy());
      one.pipe(other);
    }
  });
  wire.cut = () => {
    wire.whole = false;
    for (const socket of open)
      socket.destroy();
    open.clear();
  };
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    wire.cut();
    server.close();
  });
  wire.url = `http://127.0.0.1:${server.address().port}`;
  return wire;
}

const event = (id) => ({
  headers: { 'content-type': 'application/cloudevents+json' },
  body: JSON.stringify({ specversion: '1.0', type: 'a', source: '/a', id }),
});

test('a stream cut before its first event goes on where it stood', async (t) => {
  const node = await startNode(t);
  await node.createChannel('stream');
  const wire = await startWire(t, node.url);
  // Without an event in the channel, and with one.
  for (const before of [[], ['old']]) {
    for (const id of before)
      await node.publish('npm/stream', event(id));
    wire.whole = true;
    const source = new EventSource(
      `${wire.url}/v1/namespaces/npm/channels/stream/events?from=latest`);
    t.after(() => source.close());
    await inTime(once(source, 'start'), 'the begin of the stream');
    wire.cut();
    const wanted = [`first-${before.length}`, `second-${before.length}`];
    const ids = [];
    const got = new Promise((resolve) => {
      source.onmessage = (message) => {
        if (ids.push(JSON.parse(message.data).id) === wanted.length)
          resolve();
      };
    });
    for (const id of wanted)
      await node.publish('npm/stream', event(id));
    wire.whole = true;
    await inTime(got, 'what was published since the cut');
    assert.deepEqual(ids, wanted);
    source.close();
  }
});
