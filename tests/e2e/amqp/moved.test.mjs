// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sets a RabbitMQ up with rabbitmqadmin, and starts eventd with its export. Both must
// then give the same answers.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';

import { needsRabbit, startRabbit } from '../sources/rabbitmq_server.mjs';
import { run } from '../support/client_tools.mjs';
import { freePort } from '../support/fixture.mjs';
import { has } from '../support/inbox.mjs';
import { newFolder, textOf } from '../support/secured.mjs';

import { apiAt, codeAt, everything, launchManaged } from './management_client.mjs';

const admin = 'eventd:open-sesame';
const rabbitmqadmin = async ({ apiUrl }, line) => (await run('/usr/bin/python3', ['/usr/bin/rabbitmqadmin',
  '-H', '127.0.0.1', '-P', new URL(apiUrl).port, '-u', 'eventd', '-p', 'open-sesame', ...line.split(' ')])).stdout;

const setup = [
  'declare vhost name=my_shop',
  'declare user name=shop password=secret tags=management',
  'declare user name=worker password=secret tags=',
  'declare user name=ops password=secret tags=policymaker,monitoring',
  'declare permission vhost=my_shop user=shop configure=^shop write=^(shop|orders) read=.*',
  'declare permission vhost=my_shop user=worker configure= write=^$ read=^jobs$',
  'declare permission vhost=/ user=ops configure=^$ write=^$ read=^$',
  ...[
    'exchange name=orders type=topic arguments={"alternate-exchange":"rest"}',
    'exchange name=rest type=fanout internal=true',
    'queue name=jobs arguments={"x-max-priority":5}',
    'queue name=shop.paid queue_type=quorum',
    'queue name=lost/found',
    'binding source=orders destination=jobs routing_key=order.#',
    'binding source=rest destination=lost/found',
    'binding source=amq.headers destination=orders destination_type=exchange arguments={"a":1}',
    'policy name=short pattern=^lost definition={"max-length":1} apply-to=queues priority=2',
    'operator_policy name=short pattern=^jobs definition={"max-length":9} apply-to=queues',
  ].map((x) => `-V my_shop declare ${x}`),
];

const post = (key, payload, properties = {}) => ({ routing_key: key, payload, payload_encoding: 'string', properties });
const take = (ackmode) => ({ count: 5, ackmode, encoding: 'auto' });
const policy = (definition, pattern = '^none') => ({ pattern, definition });

// V stands for the virtual host. Each login sends all, and the administrator is last.
const requests = [
  ['GET whoami?columns=name,tags'],
  ['GET queues/V?columns=name,vhost,type,durable,auto_delete,exclusive'],
  ['GET queues/V?page=1&use_regex=true&pagination=false&name=%5EJ%7Cpaid&page_size=1&columns=name'],
  ['GET queues/V?page=1&name=nothing'],
  ['GET queues/V?page=9'],
  ['GET queues/V/none'],
  ['GET queues/none'],
  ['GET exchanges/V/orders?columns=name,type,durable,internal,arguments'],
  ['GET exchanges/V/amq.default?columns=name,type'],
  ['GET queues/V/jobs/bindings'],
  ['GET exchanges/V/rest/bindings/source'],
  ['GET policies/V'],
  ['GET permissions'],
  ['GET topic-permissions/V/shop'],
  ['GET users/ops?columns=name,tags'],
  ['GET health/checks/alarms'],
  ['PUT queues/V/shop.new', { durable: true }],
  ['PUT queues/V/shop.new', { durable: true }],
  ['PUT queues/V/shop.new', { durable: true, arguments: { 'x-message-ttl': 5 } }],
  ['PUT queues/V/amq.mine', {}],
  ['PUT exchanges/V/other', { type: 'direct', durable: true }],
  ['PUT exchanges/V/other', { type: 'topic', durable: true }],
  ['POST bindings/V/e/orders/q/shop.new', { routing_key: 'order.#' }],
  ['GET bindings/V/e/orders/q/shop.new/order.%2523'],
  ['POST bindings/V/e/none/q/shop.new', {}],
  ['POST exchanges/V/orders/publish', post('order.a', 'low', { priority: 1, headers: { a: [1, 'ü', { b: true }] } })],
  ['POST exchanges/V/orders/publish', { ...post('order.b', '/w==', { priority: 4, timestamp: 7 }), payload_encoding: 'base64' }],
  ['POST exchanges/V/amq.default/publish', post('none', '')],
  ['POST exchanges/V/none/publish', post('', '')],
  ['POST queues/V/jobs/get', take('ack_requeue_true')],
  ['POST queues/V/jobs/get', take('ack_requeue_false')],
  ['POST queues/V/jobs/get', take('ack_requeue_false')],
  ['DELETE bindings/V/e/orders/q/shop.new/order.%2523'],
  ['DELETE bindings/V/e/orders/q/shop.new/order.%2523'],
  ['DELETE queues/V/shop.new?if-empty=true'],
  ['DELETE queues/V/shop.new/contents'],
  ['DELETE queues/V/shop.new?if-empty=true'],
  ['DELETE queues/V/shop.new'],
  ['DELETE exchanges/V/orders?if-unused=true'],
  ['PUT policies/%2F/p', policy({ 'max-length': 1 })],
  ['PUT policies/%2F/p', policy({ 'max-length': 2 })],
  ['PUT policies/%2F/p', policy({})],
  ['PUT policies/%2F/p', policy({ unknown: 1 })],
  ['PUT policies/%2F/p', policy({ 'max-length': 1 }, '(')],
  ['DELETE policies/%2F/p'],
  ['PUT policies/V/p', policy({ 'max-length': 1 })],
  ['PUT operator-policies/%2F/p', policy({ 'max-length': 1 })],
  ['PUT vhosts/new'],
  ['PUT vhosts/new'],
  ['PUT permissions/V/ann', everything],
  ['PUT users/ann', { password: 'x', tags: '' }],
  ['PUT permissions/V/ann', everything],
  ['PUT permissions/V/ann', everything],
  ['DELETE permissions/V/ann'],
  ['DELETE users/ann'],
  ['DELETE users/ann'],
];

const methods = [
  (ch) => ch.assertQueue('jobs', { maxPriority: 5 }),
  (ch) => ch.assertQueue('jobs'),
  (ch) => ch.assertQueue('lost/found'),
  (ch) => ch.assertQueue('shop.paid', { arguments: { 'x-queue-type': 'quorum' } }),
  (ch) => ch.get('jobs'),
  (ch) => ch.get('shop.paid'),
  (ch) => ch.publish('orders', 'refund', Buffer.from('')),
  (ch) => ch.publish('orders', 'orderly', Buffer.from('')),
  (ch) => ch.publish('rest', '', Buffer.from('')),
];

/** Returns each entry of an export as a text, without what may differ. */
function entriesOf(definitions) {
  const plain = (key, x) => {
    if (/^(password|password_hash|hashing_algorithm|limits|loopback_only)$/.test(key) || x === 'classic')
      return undefined;
    return x?.constructor === Object ? Object.fromEntries(Object.entries(x).sort()) : x;
  };
  return ['users', 'permissions', 'topic_permissions', 'policies', 'parameters', 'queues', 'exchanges', 'bindings']
    .flatMap((list) => definitions[list].map((x) => JSON.stringify(x, plain))).sort();
}

/** Runs `ask(server, item)` for each item, and expects the same from both. */
async function compareOn(servers, items, ask) {
  const [ours, theirs] = await Promise.all(servers.map(async (server) => {
    const answers = [];
    for (const item of items)
      answers.push([String(item), await ask(server, item)]);
    return answers;
  }));
  const differs = (_, i) => !isDeepStrictEqual(ours[i], theirs[i]);
  assert.deepEqual(ours.filter(differs), theirs.filter(differs));
}

async function moveBack(ours, theirs) {
  const { body } = await ours('GET definitions');
  has(await theirs('POST definitions', body), { status: 400 });
  has(await theirs('POST definitions', { ...body, users: undefined }), { status: 204 });
}

test('eventd with the export of a RabbitMQ', needsRabbit, async (t) => {
  const apiPort = await freePort();
  const { port } = await startRabbit(t, ['management.tcp.ip = 127.0.0.1', `management.tcp.port = ${apiPort}`]);
  const rabbit = { amqpPort: port, apiUrl: `http://127.0.0.1:${apiPort}` };
  for (const line of setup)
    await rabbitmqadmin(rabbit, line);
  has(await apiAt(rabbit.apiUrl, admin)('PUT topic-permissions/my_shop/shop',
    { exchange: 'orders', write: '^order', read: '.*' }), { status: 201 });
  const file = join(newFolder(t), 'definitions.json');
  await rabbitmqadmin(rabbit, `export ${file}`);
  const node = await launchManaged(t, ['--amqp-definitions', file]);
  const api = apiAt(node.apiUrl, admin);
  const compare = (items, ask) => compareOn([node, rabbit], items, ask);

  await t.test('leaves nothing out, and exports the same', async () => {
    const exported = JSON.parse(textOf(file));
    has(await api('POST definitions', exported), { status: 204 });
    assert.deepEqual(entriesOf((await api('GET definitions')).body), entriesOf(exported));
  });

  await t.test('exports no hash that would lock the users of RabbitMQ out', () => moveBack(api, apiAt(rabbit.apiUrl, admin)));

  await t.test('refuses the same logins', () => compare(
    [['guest:guest', '/'], ['shop:secret', '/'], ['shop:secret', '/my_shop'], ['ops:secret', 'default'], [admin, 'none']],
    (server, [login, vhost]) => codeAt(server.amqpPort, login, vhost)));

  for (const login of ['worker:secret', 'shop:secret', admin])
    await t.test(`answers ${login} the same over AMQP`,
      () => compare(methods, (server, act) => codeAt(server.amqpPort, login, 'my_shop', act)));

  for (const login of ['', 'worker:secret', 'ops:secret', 'shop:secret', admin])
    await t.test(`answers '${login}' the same over HTTP`, () => compare(requests, async (server, [line, given]) => {
      const { status, headers, body } = await apiAt(server.apiUrl, login)(line.replace('/V', '/my_shop'), given);
      if (line === 'GET permissions' && status === 200)
        body.sort((x, y) => (x.user + x.vhost).localeCompare(y.user + y.vhost));
      if (status < 400)
        return [status, headers.location, body];
      return line.endsWith('publish') ? 'refused' : status; // Version 3 always says 400.
    }));

  await t.test('gives rabbitmqadmin the same output', () => compare([
    '-V my_shop publish routing_key=lost/found payload=last',
    '-V my_shop get queue=lost/found count=9 -f tsv',
    '-V my_shop list queues name durable --sort name --sort-reverse',
    '-V my_shop delete binding source=rest destination_type=queue destination=lost/found',
    'delete vhost name=my_shop',
    'list vhosts name',
    'list queues',
    ...[0, 4, 7, 9, 12, 15].map((i) => setup[i]),
    'list bindings',
  ], rabbitmqadmin));

  await t.test('takes the export of one virtual host', async () => {
    const { body } = await apiAt(rabbit.apiUrl, admin)('GET definitions/my_shop');
    has(await api('POST definitions/new', body), { status: 204 });
    has(await api('GET queues/new/jobs/bindings'), { body: [{ source: '' }, { source: 'orders' }] });
  });
});
