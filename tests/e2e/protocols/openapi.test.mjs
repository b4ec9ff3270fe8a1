// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// docs/reference/openapi.yaml, as a node serves it: it passes a linter, real answers fit it,
// and a client that is generated from it works.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

// Unlike Redocly's command line tool, its library has no telemetry and no update check.
import { createConfig, lintFromString, parseYaml } from '@redocly/openapi-core';
import { build } from 'esbuild';

import { launchAmqp } from '../amqp/amqp_scene.mjs';
import { has, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import { User, launchSecured, newFolder, textOf } from '../support/secured.mjs';
import { Contract } from './openapi_contract.mjs';
import { CheckedScene, scenarios, some } from './openapi_requests.mjs';

/** For an operation that cannot succeed in this test: its id, and the reason. */
const notExercised = {};

/** The findings of the linter that we accept, by rule and place. */
const accepted = [
  // Health checks and the document need no credentials, and ignore their query.
  ['operation-4xx-response', /~1(livez|healthz|startupz|readyz|openapi\.json)/],
  // A WebSocket handshake succeeds with 101.
  ['operation-2xx-response', /~1v1~1ws\//],
];

async function lint(document) {
  const config = await createConfig({
    extends: ['recommended-strict'],
    rules: { 'no-invalid-parameter-examples': 'error', 'no-invalid-schema-examples': 'error' },
  });
  const problems = await lintFromString({ source: JSON.stringify(document), absoluteRef: '/openapi.json', config });
  return problems
    .filter(({ ruleId, location }) => !accepted.some(
      ([rule, place]) => rule === ruleId && place.test(location[0].pointer)))
    .map(({ ruleId, location, message }) => `${ruleId} at ${location[0].pointer}: ${message}`);
}

/** Generates a TypeScript client with Hey API, and returns its module. */
async function generateClient(t, document) {
  const cwd = newFolder(t);
  const generator = fileURLToPath(new URL('../node_modules/.bin/openapi-ts', import.meta.url));
  writeFileSync(join(cwd, 'openapi.json'), JSON.stringify(document));
  await promisify(execFile)(process.execPath, [generator, '-i', './openapi.json', '-o', 'eventd'], { cwd });
  const contents = 'export * from "./eventd/sdk.gen"; export * from "./eventd/client.gen";';
  const outfile = join(cwd, 'client.mjs');
  await build({ stdin: { contents, resolveDir: cwd }, bundle: true, format: 'esm', outfile });
  return import(pathToFileURL(outfile));
}

async function useClient(at, api) {
  await Promise.all([at.createChannel(), at.create('Group', 'g')]);
  await at.share();
  api.client.setConfig({ baseUrl: at.node.url, auth: at.token, throwOnError: true });
  const { namespace } = at;

  const channel = { namespace, resource: 'channels', name: 'c' };
  await api.publishEvent({ path: channel, body: event(0, { data: { total: 42 } }) });
  const { response } = await api.publishEvents({ path: channel, body: [event(1), event(2, { type: 'b' })] });
  has(response.headers.get('eventd-offset'), '1');
  await assert.rejects(api.publishEvent({ path: channel, body: event(3, { source: '' }) }),
    { type: '/errors/invalid_event', field: 'source' });
  const read = await api.readEvents({ path: channel, query: { from: 'earliest', filter: 'type = \'a\'' } });
  has(read.data, [{ id: '0', data: { total: 42 } }, { id: '1' }]);

  const path = { namespace, name: 'g', member: 'w1' };
  const { data: { lease } } = await api.joinGroup({ path, body: { poll: true, leaseMs: 600_000 } });
  const work = async () => {
    const { data: { items } } = await until(() => api.takeItems({ path, query: { lease } }), { data: { items: some } });
    const acked = await api.acknowledgeItems({ path, query: { lease }, body: [{ op: 'ack', delivery: items[0].delivery }] });
    has(acked.data, { items: [{ op: 'acked' }] });
    return items[0].event;
  };
  has([await work(), await work(), await work()].map(({ id }) => id).sort(), ['0', '1', '2']);

  const subscription = { namespace, resource: 'subscriptions', name: 'jobs' };
  const { data: { name } } = await api.startReplay({ path: subscription, body: { last: 1 } });
  has(await work(), { id: '2', eventdreplay: name });
  await until(() => api.getReplay({ path: { ...subscription, replay: name } }), { data: { state: 'done', delivered: 1 } });
}

function refuseUndocumented(document) {
  const contract = new Contract(document);
  const check = (status, body, headers) => () => contract.check(contract.request('purgeQueue', {}, {}),
    { status, headers: { 'content-type': 'application/json', ...headers }, bytes: JSON.stringify(body) });
  check(200, { purged: 1 })();
  assert.throws(check(200, { purged: 1, more: 1 }), /additional properties/);
  assert.throws(check(200, {}), /required property/);
  assert.throws(check(201, { purged: 1 }), /is not documented/);
  assert.throws(check(200, { purged: 1 }, { 'eventd-more': '1' }), /has the header/);
  assert.throws(check(200, { purged: 1 }, { 'content-type': 'text/plain' }), /has the type/);
}

test('the OpenAPI document', { concurrency: true }, async (t) => {
  setMaxListeners(0, t.signal);
  const programs = newFolder(t);
  const node = Object.assign(await launchAmqp(t, ['--program-dir', programs], launchSecured), { programs });
  const document = await new User(t, node).as().get('/v1/openapi.json');
  const contract = new Contract(document);

  await t.test('is the file of the manual, with the version of the node', async (own) => {
    const written = parseYaml(textOf(new URL('../../../docs/reference/openapi.yaml', import.meta.url)));
    const [, version] = /eventd_build_info{version="(.*?)"/.exec(await new User(own, node).get('/metrics'));
    assert.deepEqual(document, { ...written, info: { ...written.info, version } });
  });
  await t.test('passes Redocly\'s strict rules', async () => assert.deepEqual(await lint(document), []));
  await t.test('is checked strictly', () => refuseUndocumented(document));
  await Promise.all([
    t.test('generates a client that publishes, reads, polls a group and starts a replay',
      async (own) => useClient(new User(own, node, 'generated'), await generateClient(own, document))),
    ...Object.entries(scenarios).map(([topic, run], i) => t.test(`describes the answers about ${topic}`,
      (own) => run(new CheckedScene(contract, own, node, `case${i}`)))),
  ]);
  await t.test('has no operation that this test leaves out',
    () => assert.deepEqual(contract.unexercised(), Object.keys(notExercised)));
});
