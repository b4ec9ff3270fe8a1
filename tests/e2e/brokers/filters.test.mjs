// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Filters in pages of a read, in `replay`, in an ApiServerSource and in the manual.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';

import { binDir, inFolder, inTime, launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('filters');
const path = (query) => `channels/c/events?${new URLSearchParams(query)}`;

const replay = (...words) => inTime(new Promise((resolve) => {
  execFile(join(binDir, 'replay'), ['--channel', 'npm/c', '--output', '-', ...words],
    (error, out, err) => resolve({
      code: error ? error.code : 0,
      err,
      ids: out.split('\n').filter(Boolean).map((line) => JSON.parse(line).id),
    }));
}), 'replay');

it('a filtered read moves on, also when nothing matches', async (at) => {
  await at.createChannel();
  await at.publish(events(20));
  for (const [query, ids, next] of [
    [{ filter: 'id > 99' }, [], '20'],
    [{ filter: 'absent = 1', to: 9 }, [], '9'],
    [{ filter: 'id % 7 = 1', limit: 2 }, ['1', '8'], '9'],
    [{ filter: 'id % 7 = 1', limit: 2, from: 9 }, ['15'], '20'],
  ]) {
    const { body, headers } = await at.http('GET', path(query));
    assert.deepEqual([pluck(body, 'id'), headers['eventd-next-offset']], [ids, next]);
  }
});

it('each of the five filters of the manual finds its event', async (at) => {
  const page = readFileSync(new URL('../../../docs/reference/filters.md', import.meta.url), 'utf8');
  await at.createChannel();
  await at.publish([
    { type: 'order.refunded' },
    { type: 'order.paid', data: { total: 100.5 } },
    { type: 'dev.knative.source.github.push',
      data: { ref: 'refs/heads/main', sender: { login: 'ada' } } },
    { type: 'user.created' },
    { data: { level: 'Error' } },
    { type: 'user.created', environment: 'test' },
  ].map((more, i) => event(i, more)));
  const found = await Promise.all([...page.matchAll(/```sql\n([^`]*)/g)]
    .map(async ([, filter]) => pluck(await at.get(path({ filter })), 'id').join()));
  assert.deepEqual(found, ['0', '1', '2', '3', '4']);
});

it('an ApiServerSource sends only what its filters match', async (at) => {
  await at.createChannel();
  const apiVersion = 'sources.knative.dev/v1';
  const map = { apiVersion: 'v1', kind: 'ConfigMap' };
  const sources = `/apis/${apiVersion}/namespaces/${at.namespace}/apiserversources`;
  const create = (filters) => at.http('POST', sources, {
    apiVersion, kind: 'ApiServerSource', metadata: { name: 's', annotations: { 'eventd.dev/wait-for-subscriptions': 'false' } },
    spec: { mode: 'Resource', resources: [map], filters, sink: { ref: channelRef('c') } },
  });
  has(await create([{ prefx: { name: 'b' } }]),
    { status: 422, body: { detail: /spec.filters\[0\].prefx/ } });
  has(await create([{ prefix: { name: 'b' } }, { cesql: 'data.data.n > 1' }]), { status: 201 });
  const add = async (name, n) => has(await at.http('POST',
    `/api/v1/namespaces/${at.namespace}/configmaps`,
    { ...map, metadata: { name }, data: { n } }), { status: 201 });
  // The source does not report objects that were created before it began to watch.
  let round = 0;
  const sent = await until(async () => {
    await add(`a${++round}`, '2');
    await add(`b${round}-small`, '1');
    await add(`b${round}`, '2');
    return pluck(await at.get(path()), 'name');
  }, (names) => names.length > 1);
  assert.deepEqual(sent.filter((name) => !/^b\d+$/.test(name)), []);
});

test('replay finds the same events on a server and in its files', async (t) => {
  const node = await launch(t);
  const at = new Scene(t, node);
  await at.createChannel();
  for (const i of range(12))
    await at.publish(range(1_000, i * 1_000).map((n) => event(n, { data: { n } })));
  const check = async (...source) => {
    has(await replay(...source, '--filter', 'data.n IN (11000, 11500)'),
      { code: 0, ids: ['11000', '11500'] });
    has(await replay(...source, '--filter', "type = 'b'"), { code: 0, ids: [] });
    has(await replay(...source, '--filter', 'type ='), { code: 2, err: /--filter.*position 7/ });
  };
  await check('--server', node.url);
  node.child.kill('SIGTERM');
  await inTime(node.ended, 'the stop');
  await check('--data-dir', node.dir);
});

test('a filtered replay goes on where a stream ended, with the same filter only', async (t) => {
  const asked = [];
  const server = createServer((request, answer) => {
    if (request.url.includes('from=latest'))
      return void answer.writeHead(200, { 'eventd-next-offset': 30 }).end();
    asked.push(/from=(\w+)/.exec(request.url)[1]);
    answer.writeHead(asked.length === 3 ? 403 : 200, {
      'eventd-earliest-offset': 0, 'eventd-end-offset': 30,
      'preference-applied': 'exact', trailer: 'eventd-next-offset', connection: 'close',
    });
    answer.addTrailers({ 'eventd-next-offset': Math.min(asked.length * 10, 30) });
    answer.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  const words = ['--server', `http://127.0.0.1:${server.address().port}`,
    '--resume', inFolder(t, (dir) => `${dir}/token`), '--filter'];
  has(await replay(...words, 'id = 1'), { err: /stopped before the end/ });
  assert.deepEqual(asked, ['earliest', '10', '20']);
  has(await replay(...words, 'id = 2'), { code: 2, err: /another filter/ });
  has(await replay(...words, 'id = 1'), { code: 0 });
});
