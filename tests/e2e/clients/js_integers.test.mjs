// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the JavaScript client reads and writes integers that a Number cannot hold.

import assert from 'node:assert/strict';
import test from 'node:test';

import { parse, stringify } from '../../../tools/client-js/src/json.js';
import { newId } from '../../../tools/client-js/src/messages.js';
import { becomes, startClient } from '../support/client_tools.mjs';
import { has } from '../support/inbox.mjs';
import { channelRef, onOneNode } from '../support/scene.mjs';

const digits = '820982911946154508';
const id = BigInt(digits);
const modes = [[undefined, BigInt], ['bigint', BigInt], ['string', String]];
const exactly = (text) => parse(text, { largeIntegers: 'bigint' });

test('only integers outside the safe range are converted', () => {
  for (const [largeIntegers, as] of modes) {
    for (const [text, wanted] of [
      [` ${digits}\n`, as(digits)],
      ['[9007199254740991,9007199254740992]', [2 ** 53 - 1, as('9007199254740992')]],
      ['[-9007199254740991,-9007199254740993]', [1 - 2 ** 53, as('-9007199254740993')]],
      [`[${digits}.0,0.${digits},${digits}e0,${digits}E+1,1e-${digits},0e${digits},1e30,-0]`],
      [`{"${digits}":"${digits}","a":"\\" ${digits} \\"","b":[null,true,false,{}]}`],
      [`["\\\\",${digits},"\\\\\\"",${digits},"\\u0022"]`, ['\\', as(digits), '\\"', as(digits), '"']],
      [`{"a":${digits},"a":"1","b":"1","b":${digits}}`, { a: '1', b: as(digits) }],
      [`{"__proto__":${digits},"a":{"__proto__":[${digits}]}}`,
        { ['__proto__']: as(digits), a: { ['__proto__']: [as(digits)] } }],
      ['9'.repeat(1000), as('9'.repeat(1000))],
      ['9'.repeat(1001), '9'.repeat(1001)],
    ])
      assert.deepEqual(parse(text, { largeIntegers }), wanted ?? JSON.parse(text), text);
    for (const text of [`{${digits}:1}`, `0${digits}`, `["${digits}`])
      assert.throws(() => parse(text, { largeIntegers }), SyntaxError);
  }
});

// With quadratic time, each of these would take hours.
test('long and deep texts are read and written', () => {
  const n = 4_000_000;
  for (const x of ['"'.repeat(n), '\\'.repeat(n), '1'.repeat(n), Array(n / 40).fill(id)])
    assert.deepEqual(exactly(stringify([x, id])), [x, id]);
  assert.equal(exactly('1'.repeat(n)).length, n);
  assert.equal(exactly(`${'1'.repeat(n)}.5`), Infinity);
  let deep = exactly('['.repeat(50_000) + digits + ']'.repeat(50_000));
  while (Array.isArray(deep))
    [deep] = deep;
  assert.equal(deep, id);
});

test('a BigInt is written as an integer, even beside its marker', (t) => {
  assert.equal(stringify(0n), '0');
  assert.equal(stringify({ b: -id, 1: [undefined, { toJSON: () => 2n }], c: undefined }),
    `{"1":[null,2],"b":-${digits}}`);
  t.mock.method(Math, 'random', () => 0.123);
  const marker = newId();
  const data = [marker, id, { [marker]: `"${marker}` }, marker + marker];
  assert.deepEqual(exactly(stringify(data)), data);
});

const it = onOneNode('large integers in the JavaScript client');

it('another value of largeIntegers is refused', (at) => {
  for (const largeIntegers of ['BigInt', 'number', '', true, null, BigInt])
    for (const poll of [false, true])
      assert.throws(() => startClient(at.t, at.node.url, { largeIntegers, poll }),
        { name: 'TypeError', message: "largeIntegers must be 'bigint' or 'string'" });
});

const sent = { id, list: [-id, 7n, 0.5], text: digits };

for (const [largeIntegers, as] of modes) {
  const got = { id: as(digits), list: [as(`-${digits}`), 7, 0.5], text: digits };

  for (const poll of [false, true]) {
    const how = `with ${largeIntegers}, over ${poll ? 'HTTP' : 'a WebSocket'}`;
    const start = (at) => startClient(at.t, at.node.url, { largeIntegers, poll });

    it(`events have them ${how}`, async (at) => {
      const client = start(at);
      await Promise.all(['c', 'replies'].map((name) => at.createChannel(name)));
      await at.share({}, { reply: { ref: channelRef('replies') } });
      const event = { type: 't', data: sent };
      has(await client.publish(at.channel, event), { offset: 0, count: 1 });
      const seen = [];
      client.join(at.group, { onEvent({ data }, { reply, offset, attempt }) {
        seen.push({ data, offset, attempt });
        reply(event);
      } });
      await at.holds('replies', [{}]);
      assert.deepEqual(seen, [{ data: got, offset: 0, attempt: 1 }]);
      has(String((await at.http('GET', 'channels/replies/events')).bytes),
        new RegExp(`"id":${digits},"list":\\[-${digits},7,0.5]`));

      const read = [];
      for await (const { data } of client.read(at.channel))
        read.push(data);
      assert.deepEqual(read, [got]);

      await client.publish(at.channel, { ...event, id: 'later' }, { delayMs: 600_000 });
      has(await client.getScheduled(at.channel, { id: 'later' }),
        { deliverAt: Number.isSafeInteger, event: { data: got } });
    });

    it(`calls and answers have them ${how}`, async (at) => {
      const client = start(at);
      const seen = [];
      const onCall = (data) => seen.push(data) && (data.list ? sent : id);
      await client.join(at.group, { meta: sent, onCall }).ready;
      assert.deepEqual((await client.call(at.group, sent)).data, got);
      assert.equal((await client.call(at.group, id)).data, got.id);
      has(await client.callAll(at.group, sent), { counts: { ok: 1 }, results: [{ reply: got }] });
      assert.deepEqual(seen, [got, got.id, got]);
      const watcher = startClient(at.t, at.node.url, { largeIntegers });
      has(await new Promise((take) => watcher.watch(at.group, take)), [{ meta: got }]);
    });
  }

  it(`a subscription and progress reports have them as ${as.name}`, async (at) => {
    const client = startClient(at.t, at.node.url, { largeIntegers });
    await at.createChannel();
    const seen = [];
    await client.subscribe(at.channel, ({ data }) => seen.push(data)).ready;
    await at.publish(`[{"specversion":"1.0","id":"a","source":"/s","type":"t","data":${digits}}]`);
    await becomes(() => seen, [got.id]);
    await client.join(at.group, { onCall: (_, { progress }) => progress(sent) }).ready;
    await client.call(at.group, 0, { onProgress: (data) => seen.push(data) });
    assert.deepEqual(seen, [got.id, got]);
  });
}
