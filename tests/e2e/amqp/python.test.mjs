// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Debian's pika and Celery, with only their URL changed.

import { join } from 'node:path';

import { root, run, startProgram } from '../support/client_tools.mjs';
import { patienceMs } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';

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
