// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Clients behind a proxy, and the places that they hold: docs/reference/configuration.md.
// The addresses in the headers are only text. All connections go to the test's node.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

import { launchAmqp } from '../amqp/amqp_scene.mjs';
import { bytes, greeting, short } from '../amqp/wire.mjs';
import { launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event, events } from '../support/scene.mjs';
import { User, launchSecured } from '../support/secured.mjs';

const proxy = '127.0.0.2';
const flagsFor = (header) => ['--trusted-proxy', `${proxy}/32`, '--proxy-header', header,
  '--connections-per-address-max', '1', '--log-level', 'warn', '--io-threads', '1'];

const signature = '\r\n\r\n\0\r\nQUIT\n';
const v1 = (address, port = 1) => `PROXY TCP4 ${address} 127.0.0.1 ${port} 80\r\n`;
/** It has an extension, which eventd skips. */
const v2 = (address) => bytes(signature, [0x21, 0x11], short(315), address.split('.').map(Number),
  [127, 0, 0, 1], short(1), short(80), [4], short(300), 'x'.repeat(300));
const local = bytes(signature, [0x20, 0, 0, 0]);
const forwarded = (list) => `x-FORWARDED-for: ${list}\r\n`;

/** Connects as the proxy. A `preface` that is a function gets the socket's own port. */
async function dial({ t, node }, preface = '', { from = proxy, port = new URL(node.url).port } = {}) {
  const raw = connect({ host: '127.0.0.1', port, localAddress: from, noDelay: true });
  t.after(() => raw.destroy());
  await once(raw.on('error', () => {}), 'connect');
  await new Promise((done) => raw.write(preface.call ? preface(raw.localPort) : preface, done));
  const socket = node.token ? tls.connect({ socket: raw, host: '127.0.0.1' }) : raw;
  const client = { socket, text: '' };
  socket.on('error', () => {}).on('data', (x) => client.text += x.toString('latin1'));
  /** Returns the start of the answer, or an empty text if the node closes. */
  client.ask = async (request) => {
    client.text = '';
    socket.write(request);
    await until(() => client.text || socket.destroyed);
    return client.text;
  };
  return client;
}

const requestOf = (at, path, headers = '', method = 'GET', body = '') =>
  `${method} ${at.url(path).slice(at.node.url.length)} HTTP/1.1\r\nHost: 127.0.0.1\r\n${headers}`
  + (at.token ? `Authorization: Bearer ${at.token}\r\n` : '')
  + `Content-Length: ${body.length}\r\n\r\n${body}`;
const probe = async (at, ...how) => (await dial(at, ...how)).ask(requestOf(at, '/livez'));
const ok = /^HTTP\/1.1 200/;
const stream = 'Accept: text/event-stream\r\n';

for (const [name, start, refused] of [['plain', launch, /as many as it may/], ['TLS', launchSecured, '']]) {
  test(`${name}: a PROXY header moves the limit to the client`, async (t) => {
    const at = new User(t, await launchAmqp(t, flagsFor('proxy-protocol'), start));
    for (const address of ['192.0.2.1', '127.0.0.1', proxy])
      has([await probe(at, v2(address)), await probe(at, v1(address))], [ok, refused]);
    for (const check of ['', local, 'PROXY UNKNOWN\r\n', (port) => v1(proxy, port)])
      has([await probe(at, check), await probe(at, check)], [ok, ok]);
    const greet = async (preface) => (await dial(at, preface, { port: at.node.amqpPort })).ask(greeting);
    has([await greet(v2('192.0.2.2')), await greet(v2('192.0.2.2')), await greet('')], [/PLAIN/, refused, /PLAIN/]);
    has(String(await at.get('/metrics')), /connections_refused_total{reason="address"} 4\n/);

    has(await probe(at, v1('nobody')), '');
    await until(() => at.node.log, /127.0.0.2: its PROXY header must have/);
    for (const preface of [v1('192.0.2.3'), v2('192.0.2.3')])
      has(await probe(at, preface, { from: '127.0.0.3' }), at.token ? '' : /400.*--trusted-proxy/s);
    await until(() => at.node.log, /needs --proxy-header proxy-protocol and --trusted-proxy 127.0.0.3/);
  });

  test(`${name}: a client that has gone frees its place at once`, async (t) => {
    const at = new User(t, await start(t, flagsFor('x-forwarded-for')));
    await at.createChannel();
    await at.put('m', { poll: true, leaseMs: 60_000 });
    const other = await dial(at);
    const from = forwarded('192.0.2.1');
    // Without the node's help, the shortest of these waits would last 10 s.
    const soon = async (what, ...condition) => {
      const began = Date.now();
      await until(...condition);
      assert.ok(Date.now() - began < 8_000, what);
    };
    for (const [path, headers = '', method = 'GET', unread = ''] of [
      ['channels/c/events', stream],
      ['channels/c/events', stream, 'GET', '\r\n'],
      ['channels/c/events?wait=60'],
      ['channels/c/events?wait=60', 'Accept: application/x-ndjson\r\n'],
      [`${at.pathOf('Channel')}?watch=true`],
      ['groups/g/members', stream],
      ['groups/g/members/m/take?wait=60', '', 'POST'],
    ]) {
      const client = await dial(at);
      await client.ask(requestOf(at, '/livez'));
      client.socket.write(requestOf(at, path, from + headers, method));
      await other.ask(requestOf(at, '/livez')); // The node has now read the client's request.
      const enter = () => other.ask(requestOf(at, '/livez', from));
      has(await enter(), /^HTTP\/1.1 503/);
      client.socket.write(unread, () => client.socket.destroy());
      await soon(path, enter, ok);
    }
    const metrics = async () => String(await at.get('/metrics'));
    const watcher = await at.watch();
    has(await metrics(), /^eventd_websocket_connections 1$/m);
    watcher.socket.terminate();
    await soon('the gauge', metrics, /^eventd_websocket_connections 0$/m);
  });

  test(`${name}: a client that closes its half gets its answer`, async (t) => {
    const at = new User(t, await start(t));
    await at.createChannel();
    await at.publish(events(3));
    const structured = 'Content-Type: application/cloudevents+json\r\n';
    for (const [answer, ...request] of [
      [/^HTTP\/1.1 202/, '/npm/c', structured, 'POST', JSON.stringify(event('last'))],
      [/"last"/, 'channels/c/events?wait=60'],
      [/"last".*Next-Offset: 4/s, 'channels/c/events', stream],
      [/Next-Offset: 4.*\[\]$/s, 'channels/c/events?wait=60&from=latest'],
      [/ADDED/, `${at.pathOf('Channel')}?watch=true`],
    ]) {
      const client = await dial(at);
      client.socket.end(requestOf(at, ...request));
      await until(() => client.socket.destroyed);
      has(client.text, answer);
    }
  });
}

test('the log names a proxy that passes a user on without the PROXY header', async (t) => {
  const at = new User(t, await launchSecured(t, flagsFor('proxy-protocol')));
  has(await (await dial(at)).ask(requestOf(at, at.pathOf('Channel'), 'Connection: close\r\n')), ok);
  await until(() => at.node.log, /check that 127.0.0.2 sends the PROXY header/);
});

test('a PROXY header may come in pieces, but not take for ever', async (t) => {
  const at = new User(t, await launch(t, [...flagsFor('proxy-protocol'), '--header-timeout', '3']));
  const [stuck, slow] = await Promise.all(range(2).map(() => dial(at, 'PRO')));
  await sleep(50);
  has(await slow.ask(v1('192.0.2.1').slice(3) + requestOf(at, '/livez')), ok);
  await until(() => stuck.socket.destroyed);
});

for (const [header, preface, expected] of [
  ['x-forwarded-for', '', ['192.0.2.1', '2001:db8::1', proxy]],
  ['proxy-protocol', v2('192.0.2.9'), Array(3).fill('192.0.2.9')],
  ['none', '', Array(3).fill(proxy)],
]) {
  test(`${header}: the audit log believes only that header, and only the proxy`, async (t) => {
    const at = new User(t, await launchSecured(t, flagsFor(header)));
    const change = (headers) => requestOf(at, at.pathOf('Channel', 'c'), headers, 'DELETE');
    const shared = await dial(at, preface);
    for (const headers of [forwarded('127.0.0.1') + forwarded(`192.0.2.1, ${proxy}`), forwarded('2001:db8::1'), ''])
      await shared.ask(change(headers));
    await (await dial(at, '', { from: '127.0.0.3' })).ask(change(forwarded('192.0.2.1')));
    await until(() => at.node.audit('changes').map((x) => x.from), [...expected, '127.0.0.3']);
  });
}
