// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// TLS for clients, and certificates as identities: docs/reference/authentication.md.

import assert from 'node:assert/strict';
import { X509Certificate, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Agent } from 'node:https';
import { createConnection } from 'node:net';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { Duplex } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import test from 'node:test';
import tls from 'node:tls';

import { freePort, inTime, launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { newAuthority } from '../support/issuers.mjs';
import { event } from '../support/scene.mjs';
import {
  User, briefly, launchChecking, newFolder, onSecuredNode, replaceFile, startSecured, textOf,
  trust, whoamiBody, whoamiPath,
} from '../support/secured.mjs';

const addressOf = ({ node }) => ({ host: '127.0.0.1', port: new URL(node.url).port });

async function shakeHands(at, options) {
  const socket = tls.connect({ ...addressOf(at), ...options });
  at.t.after(() => socket.destroy());
  await inTime(once(socket, 'secureConnect'), 'the handshake');
  return socket.on('error', () => {});
}

const it = onSecuredNode('over TLS',
  ['--public-url', 'https://events.example', '--body-bytes-max', '8Mi']);

it('versions 1.2 and 1.3 work, but no older one and no plain HTTP', async (at) => {
  const only = (x) => shakeHands(at, { minVersion: x, maxVersion: x, ciphers: 'ALL:@SECLEVEL=0' });
  for (const version of ['TLSv1.2', 'TLSv1.3'])
    has((await only(version)).getProtocol(), version);
  for (const version of ['TLSv1', 'TLSv1.1'])
    await assert.rejects(only(version), /alert protocol version/);
  has(await fetch(at.url('/livez').replace('https', 'http')).then((x) => x.ok, () => false), false);
  const socket = await only('TLSv1.2');
  socket.resume().renegotiate({}, () => {});
  has(await inTime(once(socket, 'error'), 'the refusal'), [{ message: /renegotiation/ }]);
});

it('its own certificate is for this machine and its public name', async (at) => {
  for (const servername of ['localhost', hostname(), 'events.example'])
    await shakeHands(at, { servername });
  await assert.rejects(shakeHands(at, { servername: 'other.example' }), /altnames/);
  await assert.rejects(shakeHands(at, { ca: tls.rootCertificates }), /certificate/);
  const { validTo } = new X509Certificate(textOf(at.node.file('ca.crt')));
  has(Math.round((new Date(validTo) - Date.now()) / 86_400_000 / 365), 10);
});

it('bodies arrive whole, around the size of a record and far above', async (at) => {
  await at.createChannel();
  const session = await at.subscribe();
  for (const [id, size] of [1, 16_200, 16_384, 16_385, 65_537, 3_000_000].entries()) {
    const data = randomBytes(size).toString('base64').slice(0, size);
    await at.publish([event(id, { data })]);
    has(await session.ask({ op: 'publish', channel: at.channel, event: event(`ws${id}`, { data }) }),
      { op: 'published' });
    has(await at.get(`channels/c/events?from=${2 * id}&limit=1`), [{ data }]);
    has(pluck(await session.take(2, 'event'), 'event'), [{ data }, { data }]);
  }
});

it('a body that is too large, or from a stranger, is refused before it is sent', async (at) => {
  await at.createChannel();
  for (const [user, bytes, status] of [[at, 9 << 20, 413], [at.as(), 1 << 20, 401]]) {
    const answer = await user.open(`/${at.channel}`, { method: 'POST', headers: { 'content-length': bytes } });
    has(answer.destroy().statusCode, status);
  }
});

it('pipelined requests are answered in order, each for its own caller', async (at) => {
  const socket = await shakeHands(at);
  const request = (header) => `GET /api HTTP/1.1\r\nHost: localhost\r\n${header}\r\n\r\n`;
  socket.write(request(`Authorization: Bearer ${at.token}`).repeat(200) + request('Connection: close'));
  has((await inTime(text(socket), 'the answers')).match(/(?<=HTTP\/1.1 )\d+/g),
    [...Array(200).fill('200'), '401']);
});

it('a record may arrive in pieces', async (at) => {
  const wire = createConnection({ ...addressOf(at), noDelay: true }).on('error', () => {});
  at.t.after(() => wire.destroy());
  const trickle = new Duplex({
    read() {},
    async write(bytes, _, done) {
      for (const byte of bytes)
        await new Promise((sent) => wire.write(Buffer.of(byte), () => setImmediate(sent)));
      done();
    },
  });
  wire.on('data', (x) => trickle.push(x)).on('end', () => trickle.push(null));
  const socket = await shakeHands(at, { socket: trickle });
  for (let i = 0; i < 3; ++i) {
    socket.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
    assert.match(String(await inTime(once(socket, 'data'), 'the answer')), /^HTTP\/1.1 200/);
  }
});

it('readers that stand still delay nobody, and lose nothing', async (at) => {
  await at.createChannel('c', { durability: 'memory' });
  const data = randomBytes(250_000).toString('hex');
  const stream = (accept) => at.open('channels/c/events?limit=32', { headers: { accept } });
  const [slow, other] = [await at.subscribe(), await at.subscribe({ filter: "id = '31'" })];
  const [sse, leaving] = [await stream('text/event-stream'), await stream('text/event-stream')];
  slow.socket.pause();
  for (const id of range(32))
    await at.publish([event(id, { data })]);
  const lines = await stream('application/x-ndjson');
  await other.next('event');
  leaving.destroy();
  slow.socket.resume();
  const all = range(32).map((id) => event(id, { data }));
  has(pluck(await slow.take(32, 'event'), 'event'), all);
  for (const answer of [sse, lines])
    has((await inTime(text(answer), 'the stream')).match(/\{".*/g).map((x) => JSON.parse(x)), all);
});

it('a caller that leaves is noticed', async (at) => {
  const member = await at.join('a', { leaseMs: 60_000 });
  const caller = new AbortController();
  const answer = at.call('call', {}, { prefer: 'wait=300' }, caller.signal);
  const { call } = await member.next('call');
  caller.abort();
  await assert.rejects(answer);
  has(await member.next('cancel'), { call });
});

it('a handshake that never ends is cut', async ({ t }) => {
  const at = await startSecured(t, ['--header-timeout', '2']);
  const socket = createConnection(addressOf(at)).resume().on('error', () => {});
  socket.write(Buffer.from([22, 3, 1, 2, 0, 1]));
  await until(() => socket.destroyed);
});

it('a new certificate is used when its key is there, and connections stay', async ({ t }) => {
  const authority = newAuthority(t);
  trust(authority.certFile);
  const [first, second] = ['/CN=first', '/CN=second'].map((x) => authority.issue(x, { usage: 'serverAuth' }));
  const start = () => launchChecking(t,
    ['--tls-cert', first.certFile, '--tls-key', first.keyFile, '--log-level', 'warn']);
  const at = new User(t, await start());
  const shown = async () => (await shakeHands(at)).getPeerCertificate().subject.CN;
  has(await at.as().whoami(), { status: 401 });
  const session = await at.connect();
  replaceFile(first.certFile, second.cert);
  await until(() => at.node.log, /key/);
  has(await shown(), 'first');
  await assert.rejects(start(), /eventd ended/);
  replaceFile(first.keyFile, second.key);
  await until(shown, 'second');
  for (const [options, why] of [
    [{ seconds: -60 }, /has expired/], [{ startsIn: 1800 }, /is not yet valid/],
    [{ usage: 'clientAuth' }, /purpose/], [{ host: 'DNS:other.example' }, /not valid for 127.0.0.1/],
  ]) {
    const bad = authority.issue('/CN=bad', { usage: 'serverAuth', ...options });
    replaceFile(first.certFile, bad.cert);
    replaceFile(first.keyFile, bad.key);
    await until(() => at.node.log, why);
    has(await shown(), 'second');
  }
  has(await session.begin({ op: 'watch', group: at.group }), { op: 'presence' });
});

test('the plain listener has the same checks, and --insecure has none', async (t) => {
  const plain = `127.0.0.1:${await freePort()}`;
  const admin = (await startSecured(t, ['--plain-listen', plain])).on({ url: `http://${plain}` });
  has([await admin.whoami(), await admin.as().whoami()], [{ username: 'system:admin' }, { status: 401 }]);
  const open = has(await launch(t, ['--tls', '--insecure']), { url: /^https:/ });
  trust(join(open.dir, 'access/ca.crt'));
  await admin.on(open).as().createChannel();
  await admin.on(open).as('any token').publish([event(1)]);
});

test('a client certificate is an identity while it and its authority are valid', async (t) => {
  const [authority, other] = [newAuthority(t), newAuthority(t)];
  const file = replaceFile(join(newFolder(t), 'ca.crt'), authority.cert);
  const admin = await startSecured(t, ['--client-ca', file]);
  const whois = async (options, token) => {
    const answer = await admin.as(token).open(whoamiPath, { method: 'POST', body: whoamiBody, ...options });
    const { status } = await json(answer);
    return status.userInfo ? [status.userInfo.username, ...status.userInfo.groups.sort()] : status;
  };
  const ann = authority.issue('/O=a/O=b,O=c/OU=d/CN=änn');
  const bob = other.issue('/CN=bob');
  // An agent tries to resume its TLS session for the second request.
  const agents = ['TLSv1.2', 'TLSv1.3'].map((maxVersion) => new Agent({ ...ann, maxVersion }));
  for (const agent of [...agents, ...agents])
    has(await whois({ agent }), ['änn', 'a', 'b,O=c', 'system:authenticated']);
  has(await whois(ann, admin.token), { 0: 'system:admin' });
  has(await whois(ann, 'a bad token'), 401);
  for (const bad of [{}, bob, authority.issue('/O=a'), authority.issue('/CN=a/CN=b'),
    authority.issue('/CN=a', { seconds: -60 }), authority.issue('/CN=a', { usage: 'serverAuth' })])
    has(await whois(bad), 401);
  await admin.audited({ reason: /certificate/ });

  const connect = (pair) => admin.as().connect('/v1/ws', [], pair);
  const lasting = await connect(ann);
  const brief = await briefly((seconds) => connect(authority.issue('/CN=a', { seconds })));
  has(await brief.next('closed'), { code: 4401 });
  has(lasting.all('closed'), []);
  replaceFile(file, other.cert);
  await until(() => whois(bob), { 0: 'bob' });
  for (const agent of agents)
    has(await whois({ agent }), 401);
  has(await lasting.next('closed'), { code: 4401 });
});
