// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// RFC 6455 and RFC 7692 by section, with frames written byte by byte.

import { once } from 'node:events';
import { request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';

import { inTime } from '../support/fixture.mjs';
import { Inbox, has, range } from '../support/inbox.mjs';
import { event, onOneNode } from '../support/scene.mjs';

const bytesMax = 100_000;
const it = onOneNode('WebSocket', ['--body-bytes-max', String(bytesMax)]);

const [MORE, TEXT, BINARY, CLOSE, PING, PONG, RSV1, FIN] = [0, 1, 2, 8, 9, 10, 0x40, 0x80];
const flush = { finishFlush: constants.Z_SYNC_FLUSH };
const deflated = (x) => deflateRawSync(x, flush).subarray(0, -4);
const offer = (more = '') => ({ 'sec-websocket-extensions': `permessage-deflate${more}` });
const hex = (digits) => Buffer.from(digits.replaceAll(' ', ''), 'hex');
const big = (n, bytes) => hex(n.toString(16).padStart(2 * bytes, '0'));

function fragment(bits, payload = '') {
  const mask = hex('37fa213d');
  const body = Buffer.from(payload).map((x, i) => x ^ mask[i % 4]);
  const n = body.length;
  const length = n < 126 ? [0x80 | n] : n < 65_536 ? [0xfe, ...big(n, 2)] : [0xff, ...big(n, 8)];
  return Buffer.concat([Buffer.from([bits, ...length]), mask, body]);
}

const frame = (bits, payload) => fragment(FIN | bits, payload);
const close = (code, why = '') => frame(CLOSE, [...big(code, 2), ...Buffer.from(why)]);

/** Moves whole frames to the inbox, and returns the rest. */
function readFrames(bytes, inbox) {
  while (bytes.length >= 2) {
    has(bytes[1] & 0x80, 0); // 5.1: a server does not mask.
    const head = { 126: 4, 127: 10 }[bytes[1]] ?? 2;
    const size = head === 2 ? bytes[1] : parseInt(bytes.toString('hex', 2, head), 16);
    if (!(bytes.length >= head + size))
      break;
    const body = bytes.subarray(head, head + size);
    const kind = bytes[0] & 0x0f;
    const code = kind === CLOSE && size > 0 ? body.readUInt16BE() : undefined;
    inbox.add({ kind, bits: bytes[0], head, body, text: String(body), code });
    bytes = bytes.subarray(head + size);
  }
  return bytes;
}

/** Makes a handshake. A header that is null is left out. */
async function shake(at, changes, method = 'GET') {
  const headers = Object.fromEntries(Object.entries({
    connection: 'Upgrade', upgrade: 'websocket', 'sec-websocket-version': '13',
    'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==', ...changes,
  }).filter(([, x]) => x !== null));
  const asked = request(at.url('/v1/ws'), { method, headers, agent: false }).end();
  const [answer, socket, first] = await inTime(
    Promise.race([once(asked, 'upgrade'), once(asked, 'response')]), 'the handshake');
  at.t.after(() => (socket ?? asked).destroy());
  const wire = Object.assign(new Inbox(), {
    status: answer.statusCode, headers: answer.headers,
    write: (...frames) => socket.write(Buffer.concat(frames)),
  });
  if (socket) {
    let rest = readFrames(first, wire);
    socket.setNoDelay()
      .on('data', (x) => { rest = readFrames(Buffer.concat([rest, x]), wire); })
      .on('error', () => wire.add({ op: 'reset' }))
      .on('end', () => wire.add({ op: 'end' }));
    has(await wire.next(), { bits: FIN | TEXT, text: /"hello"/ });
  }
  return wire;
}

for (const [claim, changes, status, headers = {}, method] of [
  ['the key is answered as in the example', {}, 101, {
    'sec-websocket-accept': 's3pPLMBiTxaQ9kYGzzhZRbK+xOo=',
    'sec-websocket-protocol': undefined, 'sec-websocket-extensions': undefined }],
  ['tokens may stand in a list, in any case',
    { connection: 'keep-alive, upgrade', upgrade: 'WebSocket' }, 101],
  ['a long cookie does no harm', { cookie: 'a='.padEnd(8_000, 'b') }, 101],
  ['the known subprotocol is chosen', { 'sec-websocket-protocol': 'chat, eventd.v1' }, 101,
    { 'sec-websocket-protocol': 'eventd.v1' }],
  ['an unknown extension is declined', { 'sec-websocket-extensions': 'x-zip' }, 101,
    { 'sec-websocket-extensions': undefined }],
  ['an unknown subprotocol is refused', { 'sec-websocket-protocol': 'chat' }, 400],
  ['a key is needed', { 'sec-websocket-key': null }, 400],
  ['a key that is too long is refused', { 'sec-websocket-key': 'A'.repeat(40) }, 400],
  ['another version is told the right one', { 'sec-websocket-version': '8' }, 426,
    { 'sec-websocket-version': '13' }],
  ['a plain request is told to upgrade', { upgrade: null, connection: null }, 426],
  ['only GET is upgraded', {}, 405, {}, 'POST'],
]) {
  it(`RFC 6455 4.2: ${claim}`, async (at) => {
    has(await shake(at, changes, method), { status, headers });
  });
}

// Its answer, a 503, shows that the whole message was understood.
const probe = '{"op":"call","id":7,"group":"nobody","data":"é€😀"}';
const answered = { kind: TEXT, text: /"id":7.*no-responders/ };
const padded = (n) => ' '.repeat(n - Buffer.byteLength(probe)) + probe;
const packed = deflated(probe);

for (const [claim, frames, headers] of [
  ...[125, 126, 65_535, 65_536, bytesMax].map(
    (n) => [`6455 5.2: a message of ${n} bytes`, [frame(TEXT, padded(n))]]),
  ['6455 5.4: fragments that are empty or split a character', [fragment(TEXT),
    ...[...Buffer.from(probe)].map((x) => fragment(MORE, [x])), frame(MORE)]],
  ['6455 5.5.3: a pong that it did not ask for', [frame(PONG, 'x'), frame(TEXT, probe)]],
  ['7692 6: a plain message although compression is on', [frame(TEXT, probe)], offer()],
  ['7692 6.1: a compressed message in fragments',
    [fragment(RSV1 | TEXT, packed.subarray(0, 9)), frame(MORE, packed.subarray(9))], offer()],
  ['7692 7.2.2: a message that inflates to the limit',
    [frame(RSV1 | TEXT, deflated(padded(bytesMax)))], offer()],
  ['7692 7.2.3.4: a block with BFINAL',
    [frame(RSV1 | TEXT, Buffer.concat([deflateRawSync(probe), hex('00')]))], offer()],
  ['7692 7.2.1: blocks behind one with BFINAL', [frame(RSV1 | TEXT, Buffer.concat(
    [...range(40).map((n) => deflateRawSync(' \t\n'.repeat(n * n))), packed]))], offer()],
  ['7692 7.2.3.3: a stored block',
    [frame(RSV1 | TEXT, deflateRawSync(probe, { ...flush, level: 0 }).subarray(0, -4))], offer()],
]) {
  it(`accepts, by RFC ${claim}`, async (at) => {
    const wire = await shake(at, headers);
    for (let round = 0; round < 2; ++round) {
      wire.write(...frames);
      has(await wire.next(), answered);
    }
  });
}

for (const [claim, frames, code, headers] of [
  ['6455 5.1: a frame without a mask', [hex('81 02 7b7d')], 1002],
  ...[0x40, 0x20, 0x10].map((x) => [`6455 5.2: reserved bit ${x}`, [frame(x | TEXT)], 1002]),
  ...[...range(5, 3), ...range(5, 11)].map((x) => [`6455 5.2: opcode ${x}`, [frame(x)], 1002]),
  ['6455 5.2: a short length in 16 bits', [hex('81 fe 0002 00000000 7b7d')], 1002],
  ['6455 5.2: a short length in 64 bits', [hex('81 ff 0000000000000002 00000000 7b7d')], 1002],
  ['6455 5.4: a continuation of nothing', [frame(MORE, 'x')], 1002],
  ['6455 5.4: a message inside another', [fragment(TEXT, '{'), frame(TEXT, '}')], 1002],
  ['6455 5.5: a ping in fragments', [fragment(PING), frame(MORE)], 1002],
  ['6455 5.5: a ping of 126 bytes', [frame(PING, 'x'.repeat(126))], 1002],
  ['6455 5.5.1: a close of one byte', [frame(CLOSE, 'x')], 1002],
  ['6455 5.5.1: a close without a code', [frame(CLOSE)], (x) => (x ?? 1000) === 1000],
  ['6455 5.5.1: a reason that is not UTF-8', [close(1000, hex('ff'))],
    (x) => x === 1002 || x === 1007],
  ['6455 5.6: a binary message', [frame(BINARY, probe)], 1003],
  ...[1000, 1001, 1011, 3000, 4999].map(
    (x) => [`6455 7.4: close code ${x}, which it echoes`, [close(x, 'x'.repeat(123))], x]),
  ...[999, 1004, 1005, 1006, 1015, 2999].map(
    (x) => [`6455 7.4: the reserved close code ${x}`, [close(x)], 1002]),
  ...['80', 'c0af', 'eda080', 'f4908080', 'e282', 'ff'].map(
    (x) => [`6455 8.1: the text ${x}`, [frame(TEXT, hex(x))], 1007]),
  ['6455 8.1: bad text in an unfinished message', [fragment(TEXT, hex('41ff41'))], 1007],
  ['6455 10.4: one byte too many', [frame(TEXT, padded(bytesMax + 1))], 1009],
  ['6455 10.4: too much in fragments', [fragment(TEXT, padded(bytesMax)), frame(MORE, ' ')], 1009],
  ['6455 10.4: a huge length', [hex('81 ff 7fffffffffffffff 00000000')], 1009],
  ['7692 6.1: a compressed ping', [frame(RSV1 | PING)], 1002, offer()],
  ['7692 6.1: the bit on a continuation',
    [fragment(RSV1 | TEXT, packed), frame(RSV1 | MORE)], 1002, offer()],
  ['7692 6.1: bad text inside', [frame(RSV1 | TEXT, deflated(hex('ff')))], 1007, offer()],
  ['7692 7.2.2: data that cannot be inflated', [frame(RSV1 | TEXT, hex('ffffffff'))],
    (x) => x === 1002 || x === 1007, offer()],
  ...[bytesMax + 1, 100 * bytesMax].map((n) => [`7692 8: a message that inflates to ${n} bytes`,
    [frame(RSV1 | TEXT, deflated(padded(n)))], 1009, offer()]),
]) {
  it(`closes, by RFC ${claim}`, async (at) => {
    const wire = await shake(at, headers);
    wire.write(...frames, frame(TEXT, probe));
    has(await wire.next(), { kind: CLOSE, code });
    has(await wire.next(), { op: 'end' }); // 7.1.1: the server closes first.
  });
}

it('RFC 6455 5.2: a frame may arrive byte by byte', async (at) => {
  const wire = await shake(at);
  for (const byte of frame(TEXT, padded(126))) {
    wire.write(Buffer.from([byte]));
    await sleep(1);
  }
  has(await wire.next(), answered);
});

it('RFC 6455 5.5.2: a ping is echoed, also in the middle of a message', async (at) => {
  const wire = await shake(at);
  wire.write(fragment(TEXT, probe));
  for (const body of [[], range(125, 130)]) {
    wire.write(frame(PING, body));
    has(await wire.next(), { bits: FIN | PONG, body });
  }
  wire.write(frame(MORE));
  has(await wire.next(), answered);
});

/** The frames in which events with data of these sizes arrive. */
async function framesOf(at, wire, sizes) {
  await at.createChannel();
  await at.publish(sizes.map((n, id) => event(id, { data: 'x'.repeat(n) })));
  wire.write(frame(TEXT, JSON.stringify({ op: 'subscribe', sid: 1, channel: at.channel, from: 0 })));
  return wire.take(1 + sizes.length, { kind: TEXT });
}

it('RFC 6455 5.2: eventd writes each length in its shortest form', async (at) => {
  has(await framesOf(at, await shake(at), [200, 70_000]), [{ head: 2 }, { head: 4 }, { head: 10 }]);
});

it('RFC 7692 7.1.1: only large messages are compressed, each on its own', async (at) => {
  const [, small, ...large] = await framesOf(at, await shake(at, offer()), [600, 1_100, 1_100]);
  has(small, { bits: FIN | TEXT });
  for (const x of large) {
    has(x, { bits: FIN | RSV1 | TEXT, body: { length: (n) => n < 600 } });
    has(JSON.parse(inflateRawSync(x.body, flush)), { event: { data: 'x'.repeat(1_100) } });
  }
});

for (const [parameters, answer] of [
  ['', /(?=.*server_no_context_takeover)(?=.*client_no_context_takeover)/],
  ['; client_max_window_bits', /client_max_window_bits=11/],
  ['; server_max_window_bits=9', /server_max_window_bits=9/],
  ['; server_max_window_bits=8', undefined],
  ['; server_max_window_bits=16', undefined],
  ['; unknown', undefined],
]) {
  it(`RFC 7692 7.1: the offer "${parameters}" is ${answer ? 'taken' : 'declined'}`, async (at) => {
    has(await shake(at, offer(parameters)),
      { status: 101, headers: { 'sec-websocket-extensions': answer } });
  });
}

it('ws and eventd understand the compression of each other', async (at) => {
  await at.createChannel();
  const client = await at.connect('/v1/ws', [], { perMessageDeflate: true });
  has(client.socket.extensions, 'permessage-deflate');
  await client.begin({ op: 'subscribe', channel: at.channel });
  for (const n of [1, 15_000, 500]) {
    const sent = event(n, { data: range(n).join() });
    await client.ask({ op: 'publish', channel: at.channel, event: sent });
    has(await client.next('event'), { event: sent });
  }
});

it('a crowd gets the same events, each with its own sid and compression', async (at) => {
  await at.createChannel();
  const offers = [{}, offer(), offer('; server_max_window_bits=9')];
  const crowd = await Promise.all(range(70).map(async (n) => {
    const [wire, sid] = [await shake(at, offers[n % 3]), n % 2];
    wire.write(frame(TEXT, JSON.stringify({ op: 'subscribe', sid, channel: at.channel })));
    has(await wire.next(), { text: /"granted"/ });
    return { wire, sid, isPlain: n % 3 === 0, windowBits: n % 3 === 1 ? 11 : 9 };
  }));
  const data = range(300).join().repeat(2);
  for (const id of range(3))
    await at.publish([event(id, { data })]);
  for (const { wire, sid, isPlain, windowBits } of crowd) {
    const texts = (await wire.take(3, { kind: TEXT })).map(
      (x) => (isPlain ? x.text : inflateRawSync(x.body, { ...flush, windowBits, chunkSize: 64 })));
    has(texts.map((x) => JSON.parse(x)), range(3).map((offset) => ({ sid, offset, event: { data } })));
  }
});
