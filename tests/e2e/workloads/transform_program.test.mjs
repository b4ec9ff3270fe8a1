// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The program of an EventTransform, as the build has bundled it, without eventd.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';

import { binDir, freePort, inFolder, inTime, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';

const script = join(binDir, '../runtime/transform/out/transform.cjs');
// Users run it on Debian's Node, which is older than ours. transforms.test.mjs runs it on ours.
const runtime = process.env.EVENTD_TEST_TRANSFORM_RUNTIME ?? ['/usr/bin/node', process.execPath].find(existsSync);

const run = (t, files, port, flags = []) => inFolder(t, (dir) => {
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(dir, name), content);
  const child = spawn(runtime, [...flags, script], { env: { PORT: port, TRANSFORM_DIR: dir } });
  t.after(() => child.kill());
  return child;
});

/** By default, each event brings its own expression, which `evaluate` sends. */
async function start(t, files = { expression: '$eval(code)' }, flags = []) {
  const port = await freePort();
  const child = run(t, files, port, flags);
  async function post(x, path = '/') {
    const answer = await fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', body: typeof x === 'string' ? x : JSON.stringify(x) });
    const raw = await answer.text();
    if (answer.status === 204)
      return null;
    has([answer.status, answer.headers.get('content-type')], answer.ok ? [200, 'application/cloudevents+json'] : [422, /^text\/plain/]);
    return answer.ok ? { raw, ...JSON.parse(raw) } : raw;
  }
  await until(() => post(event(0)).catch(() => false));
  const workers = () => readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').match(/\d+/g);
  return { child, post, workers, evaluate: (code, data) => post(event(1, { code, data })) };
}

const withFields = (fields) => `$merge([$, {${fields}}])`;
const withData = (code) => withFields(`"data": ${code}`);

test('an expression that does not parse ends the program with one short line', async (t) => {
  for (const [files, line] of [
    [{ expression: '# one\r\n{\r\n"a" 1\r\n}' }, /^spec.jsonata.expression: line 3: Expected ":".*\n$/],
    [{ expression: '# nothing else' }, /^spec.jsonata.expression: .*end of expression\n$/],
    [{ expression: '$', reply: `1 "${'ä\n'.repeat(500)}"` }, /^spec.reply.jsonata.expression: line .*…\n$/],
  ]) {
    const child = run(t, files, await freePort());
    const [said] = has(await inTime(Promise.all([text(child.stderr), once(child, 'exit')]), 'the end'), [line, [65, null]]);
    assert.ok(Buffer.byteLength(said) < 190);
  }
});

test('events, plain JSON and replies get their expression', async (t) => {
  const { post } = await start(t, {
    expression: '\uFEFF# one\r\n  # two\r\n{"id": id, "source": "/a#b", "type": "new",\r\n"data": data + 1}',
    reply: withFields('"type": "reply"'),
  });
  has(await post(event('ä', { data: 1 })), { specversion: '1.0', id: 'ä', source: '/a#b', type: 'new', data: 2 });
  has(await post(event(1, { data: 'text' })), /^spec.jsonata.expression: line 4: The left side/);
  has(await post(event(1, { type: 'dev.eventd.transform.plain', data: { id: 7, data: 2 } })), { id: '7', data: 3 });
  has(await post(event(1, { data_base64: 'AP8=' }), '/reply'), { type: 'reply', data_base64: 'AP8=' });
});

test('a result becomes an event, or the answer says why not', async (t) => {
  const { post, evaluate } = await start(t);
  for (const [code, expected] of [
    [withFields('"specversion": 1.0, "subject": 5, "a": 1.5, "b": 2147483648, "c": -3, "d": true'),
      { specversion: '1.0', subject: '5', a: '1.5', b: '2147483648', c: -3, d: true }],
    [withData('[$base64encode("a"), $base64decode("Yg=="), $indexOf("a@b", "@"), $substring(?, 1, 1)("xy"), $fromMillis(0, "[Y]")]'),
      { data: ['YQ==', 'b', 1, 'y', '1970'] }],
    ['$ ~> |$|{"constructor": "x"}|', { constructor: 'x' }],
    [withData('$sum([1..30000].($ * 2))'), { data: 900030000 }],
    ['nothing', /no result/],
    ['[$, $]', { flaw: /an array, not an object/, data: { length: 2 } }],
    ['{"id": 1, "type": "a"}', { flaw: /required attribute "source"$/, data: { id: 1 } }],
    ['{"contenttype": "a\\r\\nb: c"}', /printable ASCII/],
    [withFields('"a": {}'), /attribute "a" of the result must be/],
    [withData('function($x) {$x}'), /contains a function/],
    [withData('1 / 0'), /Infinity|out of range/],
    ['$error($pad("no", 9999, "!"))', /no!{1,190}…$/],
  ])
    has(await evaluate(code), expected);
  const large = 'x'.repeat(5e6);
  assert.ok((await evaluate('$', large)).data === large);
  has(await evaluate(withData('data & data'), large), /result is larger than 8 MiB/);
  has(await evaluate('$', large + large), /event is larger than 8 MiB/);
  has(await post('{'), /JSON/);
  has(await post('{"id": 1.0}', '/reply'), null);
});

test('integers beyond 2^53 keep their digits and their order', async (t) => {
  const { post } = await start(t, { expression: '$ ~> |$|{"id": data[0], "greater": data[0] > data[1]}|' });
  const data = '[1234567890123456790,1234567890123456789,-9007199254740993,"\\" 9007199254740992",1234567890123456789012345]';
  has(await post(`{"source":"/a","type":"a","data":${data}}`), { id: '1234567890123456790', greater: true, raw: (x) => x.includes(data) });
});

test('an event leaves nothing for the next, and sees nothing of Node', async (t) => {
  const { evaluate } = await start(t);
  for (const code of ['$left := 1', '$ ~> |__proto__|{"left": 1}|', '$ ~> |$|{"__proto__": {"left": 1}}|', '$ ~> |$sum|{"implementation": 1}|'])
    await evaluate(code);
  has(await evaluate(withData('[$sum([1, 2]), $left, left, constructor, $process, $require, $sum.implementation]')), { data: [3] });
});

for (const [flags, options] of [[[], {}], [['--jitless'], soakOnly]]) {
  test(`events that exceed a limit fail, and no other: node ${flags}`, options, async (t) => {
    const { post, evaluate } = await start(t, undefined, flags);
    let isOver = false;
    const bad = Promise.all([
      [`$match("${'a'.repeat(60)}!", /^(a+)+$/)`, /1 s of processor time/],
      ['($f := function() {$f()}; [$error("early"), $f()])', /needs more than/],
      ['($f := function() {1 + $f()}; $f())', /needs more than/],
      ['$uppercase($reduce([1..28], function($x, $i) {$x & $x}, "a"))', /needs more than/],
    ].map(async ([code, why]) => has(await evaluate(code), why))).finally(() => isOver = true);
    await Promise.all([bad, ...range(4).map(async (sender) => {
      for (let i = 0; i < 300 && !isOver; ++i)
        has(await post(event(sender, { code: '$', data: i })), { id: String(sender), data: i });
    })]);
    has(await evaluate('$'), { id: '1' });
  });
}

test('a killed worker fails no event, and SIGTERM ends all processes', async (t) => {
  const { child, evaluate, workers } = await start(t, undefined, ['--jitless']);
  process.kill(Number(workers()[0]), 'SIGKILL');
  has(await evaluate('$'), { id: '1' });
  const folder = `/proc/${workers().at(-1)}`;
  has(['cmdline', 'environ'].map((x) => readFileSync(`${folder}/${x}`, 'utf8')), [/--jitless/, /TRANSFORM_DIR=/]);
  child.kill();
  has(await inTime(once(child, 'exit'), 'the end'), [0, null]);
  await until(() => !existsSync(`${folder}/exe`));
});
