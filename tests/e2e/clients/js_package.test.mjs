// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The JavaScript client as a user gets it from `npm pack`.

import assert from 'node:assert/strict';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { eventctl, modules, root, run } from '../support/client_tools.mjs';
import { inFolder, startNode } from '../support/fixture.mjs';

const typedUse = `import { connect } from 'eventd-client';
import { CloudEvent } from 'cloudevents';
const client = connect('', { WebSocket, largeIntegers: 'bigint' });
// @ts-expect-error
connect('', { largeIntegers: true });
export const n: number = (await client.call<number>('g')).data;
client.publish('c', [new CloudEvent({ type: 'a', data: new Uint8Array() })]);
// @ts-expect-error
client.publish('c', { data: 'an event needs a type' });
const { condition } = await client.history('c', { subject: ['a', 'b'], last: 1 });
export const offset: number = (await client.publishIf('c', condition, { type: 'a' })).offset;
`;

test('the package is small and typed, and runs its README', async (t) => {
  const cwd = inFolder(t, (dir) => dir);
  const env = { NODE_EXTRA_CA_CERTS: process.env.NPM_CA_CERTS, ...process.env };
  const here = async (program, ...words) =>
    (await run(program, words, { cwd, env, timeout: 300_000 })).stdout;
  // tools/install/npm has usually left esbuild in npm's cache.
  const npm = (...words) => here('npm', ...words, '--prefer-offline', '--no-audit');
  const installed = (file) =>
    readFileSync(join(cwd, 'node_modules/eventd-client', file), 'utf8');
  cpSync(join(root, 'tools/client-js'), join(cwd, 'source'), { recursive: true });
  writeFileSync(join(cwd, 'package.json'), '{"type": "module"}');
  const packed = (await npm('pack', './source')).trim().split('\n').pop();
  assert.deepEqual((await here('tar', 'tf', packed)).match(/(?<=^package\/)(?!src).+/gm).sort(),
    ['LICENSE', 'README.md', 'dist/client.js', 'dist/client.js.map', 'package.json',
      'types.d.ts']);
  await npm('install', `./${packed}`);
  assert.equal(JSON.parse(installed('package.json')).dependencies, undefined);
  const bytes = Buffer.byteLength(installed('dist/client.js'));
  t.diagnostic(`${bytes} bytes`);
  assert.ok(bytes < 32_000);

  const node = await startNode(t);
  await eventctl(node, 'apply', '-f', 'docs/examples/demo/channel.yaml');
  symlinkSync(join(modules, 'cloudevents'), join(cwd, 'node_modules/cloudevents'));
  const [, example] = installed('README.md').match(/```js\n(.*?)```/s);
  writeFileSync(join(cwd, 'use.js'), example.replace(/http:[^']*/, node.url));
  assert.equal(await here(process.execPath, 'use.js'), 'hello\n42\n');
  writeFileSync(join(cwd, 'bundled.js'), readFileSync(join(cwd, 'use.js'), 'utf8')
    .replace('eventd-client', './node_modules/$&/dist/client.js'));
  assert.equal(await here(process.execPath, 'bundled.js'), 'hello\n42\n');

  writeFileSync(join(cwd, 'use.ts'), typedUse);
  await here(join(modules, '.bin/tsc'), '--strict', '--noEmit', '--skipLibCheck', '--module',
    'nodenext', 'use.ts');
});
