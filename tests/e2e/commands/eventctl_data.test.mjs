// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What `--data` of eventctl does with JSON, and with what only looks like it.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { run } from './command_tools.mjs';
import { has } from '../support/inbox.mjs';
import { onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const it = onOneNode('eventctl --data');

const [good, broken] = ['{\r\n  "a": 1\r\n}\r\n', '{\r\n  "a": 1,\r\n}\r\n'];
const utf16 = (text) => Buffer.from(`\ufeff${text}`, 'utf16le');

function send(s, command, name, content, ...more) {
  const file = join(newFolder(s.t), name);
  writeFileSync(file, content);
  return run(`eventctl --server ${s.node.url} ${command} --data`, [`@${file}`], ...more);
}

it('a .json file that is not JSON is refused, with the place', async (s) => {
  await s.createChannel();
  for (const [name, content, err] of [
    ['a.json', broken, /a\.json: line 3, column 1: .*--content-type/],
    ['A.JSON', `\ufeff${broken}`, /A\.JSON: line 3, column 1/],
    ['a.json', utf16(broken), /line 3, column 1/],
    ['a.json', '{}\n{}\n', /line 2, column 1/],
    ['a.json', '', /line 1, column 1/],
    ['a.json', Buffer.from('"ü"', 'latin1'), /line 1, column 2: .* not UTF-8/],
  ]) {
    for (const command of [`publish ${s.channel}`, `call ${s.group}`])
      has(await send(s, command, name, content), { code: 2, err });
  }
  has(await s.get('channels/c/events'), []);
});

it('other data is sent, with a warning if it only begins like JSON', async (s) => {
  await s.createChannel();
  const json = { datacontenttype: 'application/json', data: { a: 1 } };
  const text = (data) => ({ datacontenttype: 'text/plain', data });
  for (const [name, content, stored, err, ...flags] of [
    ['a.json', `\ufeff${good}`, json, ''],
    ['a.json', utf16(good), json, ''],
    ['a.json', broken, text(broken), '', '--content-type text/plain'],
    ['a.txt', '[info] a', text('[info] a'), ''],
    ['a.txt', broken, text(broken), /^warning: .*line 3, column 1: .* not sent as JSON/],
  ]) {
    has(await send(s, `publish ${s.channel}`, name, content, ...flags), { code: 0, err });
    has((await s.get('channels/c/events')).at(-1), stored);
  }
});
