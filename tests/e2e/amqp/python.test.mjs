// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Debian's pika and Celery, with only their URL changed.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { root, run, startProgram } from '../support/client_tools.mjs';
import { freePort, launch, patienceMs } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { newFolder } from '../support/secured.mjs';

import { withAmqp } from './amqp_scene.mjs';

const it = withAmqp('programs in Python');

// Celery would prefer a broker that the environment names, so there is no environment.
const python = (at, file, word) =>
  ['env', ['-i', '/usr/bin/python3', join(root, 'tests/e2e/amqp', file), at.amqpUrl(), word]];
const finish = (...program) => run(...python(...program), { timeout: patienceMs });

for (const [name, claim] of Object.entries({
  hello: 'a message outlives its sender',
  work: 'a busy worker gets no more tasks, and another one takes over when it ends',
  fanout: 'each subscriber gets all messages',
  direct: 'a subscriber gets the keys that it has bound',
  topic: 'a subscriber gets the keys that match its patterns',
  rpc: 'a reply comes through an exclusive queue, and by direct reply-to',
  properties: 'properties and headers come out as they went in',
}))
  it(`pika: ${claim}`, (at) => finish(at, 'pika_programs.py', name));

it('Celery returns results and answers a ping, and countdown tasks hold up no others', async (at, ch) => {
  const worker = startProgram(at.t, ...python(at, 'celery_app.py', 'worker'));
  await until(() => worker.lines, (all) => all.some((x) => x.endsWith('w1@test ready.')));
  has(JSON.parse((await finish(at, 'celery_app.py', 'client')).stdout), {
    results: [0, 0.5, 1, 1.5], failure: /^ZeroDivisionError/, chain: 2, behind: 3, due: 4,
    ping: [{ 'w1@test': { ok: 'pong' } }],
  });
  worker.kill('SIGKILL');
  await ch.counts('celery', (n) => n >= 6);
  await at.lacks('w1@test.celery.pidbox');
});

test('Celery logs in with a password, and runs the urgent task first', async (t) => {
  const file = join(newFolder(t), 'definitions.json');
  writeFileSync(file, JSON.stringify({
    users: [{ name: 'shop', password: 'secret', tags: [] }],
    vhosts: [{ name: 'prod' }],
    permissions: [{ user: 'shop', vhost: 'prod', configure: '.*', write: '.*', read: '.*' }],
  }));
  const host = `127.0.0.1:${await freePort()}`;
  await launch(t, ['--amqp-definitions', file, '--amqp-plain-listen', host]);
  const as = (password) => ({ amqpUrl: () => `amqp://shop:${password}@${host}/prod` });
  await assert.rejects(finish(as('guess'), 'celery_app.py', 'ranked'), /ACCESS_REFUSED/);
  await finish(as('secret'), 'celery_app.py', 'ranked');
  const worker = startProgram(t, ...python(as('secret'), 'celery_app.py', 'worker'));
  has(await until(() => worker.lines.filter((x) => x.includes('] note ')), (all) => all.length === 3),
    [/urgent 6$/, /first 5$/, /largelar 2500000$/]);
});
