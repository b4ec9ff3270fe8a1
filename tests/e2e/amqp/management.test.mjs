// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the management API and definitions do beyond the comparison in moved.test.mjs.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import test from 'node:test';

import { run } from '../support/client_tools.mjs';
import { alsoInSoak, binDir, freePort, launch, soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { launchChecking, launchSecured, newFolder, startSecuredCluster, textOf } from '../support/secured.mjs';

import { stop, withAmqp } from './amqp_scene.mjs';
import { apiAt, codeAt, everything, importing, launchManaged } from './management_client.mjs';

/** Calls with the scene's token. V in a path stands for its virtual host. */
const apiOf = (at) => (line, ...more) =>
  apiAt(at.node.url, `any:${at.token}`)(line.replace('/V', `/${at.namespace}`), ...more);

const shop = (count) => ({
  vhosts: [{ name: '/shop', metadata: { default_queue_type: 'quorum' } }],
  users: ['ann', 'bob', 'cy'].map((name) => ({ name, password: 'pässword', tags: 'administrator' }))
    .concat({ name: 'shop', password: 'secret', tags: ['administrator'] }),
  permissions: [{ user: 'shop', vhost: '/shop', ...everything }],
  policies: [{ vhost: '/shop', name: 'Short', pattern: '', definition: { 'max-length': 9 } }],
  exchanges: [{ vhost: '/shop', name: 'orders', type: 'topic', durable: true }],
  queues: range(count).map((i) => ({ vhost: '/shop', name: `q.${i}`, durable: true })),
  bindings: range(count).flatMap((i) => [0, i].map((to) =>
    ({ vhost: '/shop', source: 'orders', destination: `q.${to}`, destination_type: 'queue', routing_key: `k${i}` }))),
});

const it = withAmqp('the management API', [], launchSecured);

it('KEDA and Flower get the figures of queues, and people see who consumes', async (at, ch) => {
  const api = apiOf(at);
  await Promise.all(['a job', 'other'].map((x) => ch.assertQueue(x)));
  await ch.fill('a job', ['1', '2', '3']);
  await ch.prefetch(1);
  await (await ch.inbox('a job', { consumerTag: 'me' })).next({ text: '1' });
  const figures = { name: 'a job', messages: 3, messages_ready: 2, messages_unacknowledged: 1, consumers: 1 };
  has((await api('GET queues/V/a%20job')).body, { ...figures, consumer_details: [{ consumer_tag: 'me' }],
    message_stats: { publish: 3, publish_details: { rate: (x) => x >= 0 } } });
  has((await api('GET queues/V?page=1&use_regex=true&pagination=false&name=%5Ea+j.%2B&page_size=100')).body,
    { items: [figures], page_count: 1, total_count: 2 });
  has((await api('GET queues/V//?sort=messages')).body, [{ name: 'other' }, figures]);
  has((await api(`GET queues/V/other?columns=${'name,'.repeat(200)}`)).body, { name: 'other' });
  has((await api('GET vhosts/V')).body, { messages: 3 });
  has((await api('GET overview')).body, { rabbitmq_version: /^4/, disable_stats: false, queue_totals: { messages: (x) => x >= 3 } });
  const [{ name }] = has((await api('GET vhosts/V/connections')).body, [{ state: 'running', peer_host: '127.0.0.1' }]);
  has((await api('GET consumers/V')).body, [{ channel_details: { connection_name: name } }]);
  has(await api(`DELETE connections/${encodeURIComponent(name)}`, undefined, { 'x-reason': 'stuck' }), { status: 204 });
  has(await ch.news.next('closed'), { code: 320, message: /stuck/ });
});

it('the Location of a binding leads to it, whatever its key and arguments', async (at, ch) => {
  const api = apiOf(at);
  await ch.assertQueue('a/b');
  for (const binding of [{}, { routing_key: '~' }, { routing_key: 'é +%\r\n/' }, { arguments: { a: 0.1, b: [null] } }]) {
    const { headers } = has(await api('POST bindings/V/e/amq.match/q/a%2Fb', binding), { status: 201 });
    has(await api(`DELETE bindings/V/e/amq.match/q/${headers.location}`), { status: 204 });
    has((await api('GET bindings/V')).body, [{ source: '' }]);
  }
});

it('a get carries large messages, and a full queue refuses a publish', async (at, ch) => {
  const api = apiOf(at);
  await ch.assertQueue('q', { maxLength: 2, overflow: 'reject-publish' });
  await ch.fill('q', [Buffer.alloc(16 << 20, 'a'), 'next']);
  has(await api('POST exchanges/V//publish', { routing_key: 'q', payload: '' }), { status: 400 });
  has((await api('POST queues/V/q/get', { count: 9, ackmode: 'reject_requeue_true', truncate: 2 })).body,
    [{ payload: 'aa' }, { payload: 'ne' }]);
  has((await api('POST queues/V/q/get', { count: 9, ackmode: 'ack_requeue_false' })).body,
    [{ payload: (x) => x.length === 16 << 20, message_count: 1 }]);
  await ch.counts('q', 1);
});

it('bad requests get a reason', async (at, ch) => {
  await ch.assertQueue(`${'a'.repeat(60)}!`);
  for (const [line, body, status, reason] of [
    ['GET shovels', undefined, 404, /does not have this route/],
    ['DELETE queues/V/', undefined, 404, /does not have this route/],
    ['DELETE queues/V', undefined, 405, /GET/],
    ['PUT queues/V/q', Buffer.from('{'), 400, /line 1/],
    ['PUT queues/V/q', { durable: 'yes' }, 400, /durable must be/],
    [`GET queues/V?columns=${range(129)}`, undefined, 400, /at most 128/],
    ['GET queues/V?page=1&use_regex=true&name=*', undefined, 400, /byte [01]/],
    ['PUT queues/V/q', { arguments: { 'x-queue-type': 'stream', 'x-max-age': '1h' } }, 400, /type 'stream'/],
    ['POST exchanges/V//publish', { payload: 'a'.repeat(1 << 20) }, 413, /--body-bytes-max/],
    ['PUT vhost-limits/V/max-queues', { value: 1 }, 405, /DELETE/],
    ['PUT vhosts/api', {}, 400, /reserved/],
    ['PUT users/%FF%0A', { tags: '' }, 400, /./],
    ['POST exchanges/V//publish', { routing_key: '', payload: '', properties: { user_id: 'boss' } }, 400, /user_id/],
    ['GET queues/V?page=1&use_regex=true&name=%5E(a%2B)%2B%24', undefined, 400, /too costly/],
  ])
    has(await apiOf(at)(line, body), { status, body: { reason } });
});

it('a token has the rights of its roles, and a foreign page has none', async (at, ch) => {
  await ch.assertQueue('q');
  const api = apiOf(await at.account('reader', ['get,list queues']));
  has(await api('GET queues'), { body: [{ name: 'q' }] });
  has(await api('GET connections'), { body: [] });
  const body = { ...everything, tags: '', routing_key: 'q', payload: '', count: 1, ackmode: 'ack_requeue_true',
    pattern: '', definition: { expires: 1 } };
  for (const line of ['GET queues/%2F', 'GET exchanges/V', 'GET users', 'GET permissions', 'GET nodes', 'GET definitions/V',
    'POST definitions', 'PUT queues/V/n', 'DELETE queues/V/q', 'DELETE queues/V/q/contents', 'POST queues/V/q/get',
    'POST exchanges/V//publish', 'POST bindings/V/e/amq.topic/q/q', 'PUT policies/V/p', 'PUT users/me',
    'PUT permissions/V/me', 'PUT vhosts/V', 'DELETE vhosts/V'])
    has([line, await api(line, line[0] === 'P' ? body : undefined)], [line, { status: 401 }]);
  has(await apiAt(at.node.url, '')('GET queues'), { status: 401, headers: { 'www-authenticate': /^Basic/ } });
  has(await apiOf(at)('POST queues/V/q/get', body, { origin: 'https://other.example' }), { status: 403 });
});

it('deleting a virtual host leaves what is not of AMQP', async (at, ch) => {
  const api = apiOf(at);
  await Promise.all(['events', 'shared'].map((x) => at.createChannel(x)));
  await Promise.all(['own', 'shared'].map((x) => ch.assertExchange(x, 'topic')));
  await Promise.all([ch.bound('q', 'own'), ch.bound('', 'amq.topic', '#', { exclusive: true })]);
  has(await api('PUT vhosts/V', { description: 'ours' }), { status: 204 });
  has(await api('PUT policies/V/p', { pattern: '', definition: { 'max-length': 1 } }), { status: 201 });
  has(await api('DELETE vhosts/V'), { status: 204 });
  has(await api('GET vhosts/V'), { status: 404 });
  has(pluck(pluck((await at.get(at.pathOf('Channel'))).items, 'metadata'), 'name'), ['events', 'shared']);
  await at.audited({ verb: 'delete', resource: /queuepolicies/ }, 'changes');
  has(await ch.news.next('closed'), { code: 320, message: /is deleted/ });
});

it('an import names what it leaves out, and widens no right', async (at) => {
  const [api, vhost] = [apiOf(at), at.namespace];
  await at.createChannel('payroll');
  const { body } = has(await api('POST definitions', {
    vhosts: [`/${vhost}`, vhost, 'eventd-system'].map((name) => ({ name })),
    users: [...['twin', 'topic', 'good'].map((name) => ({ name, password: 'x' })),
      { name: 'odd', password_hash: 'AAAA', hashing_algorithm: 'rot13' }],
    permissions: [['twin', `/${vhost}`], ['topic', vhost], ['good', vhost]].map(([user, x]) => ({ user, vhost: x, ...everything })),
    topic_permissions: [{ user: 'topic', vhost, exchange: 'amq.topic', write: '(', read: '' }],
    parameters: [{ component: 'shovel', vhost, name: 'out', value: { 'src-uri': 'amqp://a:hidden@b' } }],
    policies: [{ vhost, name: 'ha', pattern: '', definition: { 'ha-mode': 'all' } }],
    exchanges: [{ vhost, name: 'payroll' }, { vhost, name: 'ring', type: 'x-consistent-hash' }],
    queues: [{ vhost, name: 'log', type: 'stream' }, { vhost, name: 'q' }],
    bindings: [{ vhost, source: 'payroll', destination: 'q', destination_type: 'queue' }],
  }), { status: 200 });
  for (const named of [/^the virtual host '\//, /reserved/, /user 'odd'/, /of 'twin'/, /of 'topic'/, /shovel/, /ha-mode/,
    /^the exchange 'payroll'/, /'ring'/, /'log'/, /^the binding/])
    has(body.left_out, (all) => all.some((x) => named.test(x)));
  assert.doesNotMatch(body.left_out.join(), /hidden/);
  has((await api('GET permissions')).body, [{ user: 'good' }]);
  has(await api('POST definitions', { queues: [{ vhost: 'none', name: 'q' }] }), { status: 400, body: { reason: /no virtual host/ } });
});

it('Terraform finds no limits, and scripts find the node', async (at) => {
  const api = apiOf(at);
  await api('PUT vhosts/V');
  const [{ name }] = (await api('GET nodes')).body;
  has(await Promise.all(['GET vhost-limits/V', 'DELETE vhost-limits/V/max-queues', `GET nodes/${name}`, 'GET cluster-name',
    'GET queues/detailed'].map((x) => api(x))),
  [{ body: [] }, { status: 204 }, { body: { name } }, { body: { name: 'eventd' } }, { status: 200 }]);
});

test('each import tells of typos, and a start of what the file lacks', async (t) => {
  const node = await launchManaged(t, ['--log-level', 'warn', ...importing(t, {
    original_vhost_name: 'prod', queues: [{ name: 'q' }],
    users: [{ name: 'old', password_hash: 'c2FsdNQqD3Qv/Bvk4cwIRcJCnJc=', tags: 'administrator' }], // MD5
  })]);
  const post = () => apiAt(node.apiUrl, 'old:secret')('POST definitions', {
    original_vhost_name: 'prod',
    users: [{ name: 'new', tags: 'adminstrator' }],
    permissions: [{ user: 'new', vhost: '/', ...everything }],
    policies: [{ name: 'My HA', pattern: '', definition: { 'ha-mode': 'all' } }],
    queues: [{ name: 'q', type: 'quorum', argument: {} }],
  });
  for (const { body } of [await post(), await post()])
    has(body.left_out, [/field 'argument'/, /tag 'adminstrator'/, /x-queue-type/, /policy 'My HA'.*ha-mode/, /quorum/]);
  await stop(node, 'SIGTERM').then(node.start);
  for (const line of [/users\/NAME: new"/, /permissions\/NAME: %2F\/new"/, /policies\/NAME: prod\/My%20HA"/])
    await until(() => node.log, line);
});

test('a restart brings back no user or password, until the file changes', async (t) => {
  const definitions = (...more) => ({
    users: ['boss', 'left', 'leaked', ...more].map((name) => ({ name, password: 'old', tags: 'administrator' })),
    permissions: [{ user: 'boss', vhost: '/', ...everything }],
    queues: [{ vhost: '/', name: 'transient', durable: false }],
    bindings: [{ vhost: '/', source: 'amq.fanout', destination: 'transient', destination_type: 'queue' }],
  });
  const flags = importing(t, definitions());
  const node = await launchManaged(t, flags);
  const logins = () => Promise.all(['left:old', 'leaked:old', 'leaked:new'].map((login) => apiAt(node.apiUrl, login)('GET whoami')));
  const boss = apiAt(node.apiUrl, 'boss:old');
  has(await boss('DELETE users/left'), { status: 204 });
  has(await boss('PUT users/leaked', { password: 'new', tags: 'administrator' }), { status: 204 });
  writeFileSync(flags[1], JSON.stringify(definitions(), null, 2));
  await stop(node, 'SIGKILL').then(node.start);
  has(await logins(), [{ status: 401 }, { status: 401 }, { status: 200 }]);
  has(await boss('POST exchanges/%2F/amq.fanout/publish', { routing_key: '', properties: {}, payload: 'x', payload_encoding: 'string' }),
    { body: { routed: true } });
  writeFileSync(flags[1], JSON.stringify(definitions('more')));
  await stop(node, 'SIGTERM').then(node.start);
  has(await logins(), [{ status: 200 }, { status: 200 }, { status: 401 }]);
});

test('the export of a running broker loses no user or queue, and brings no temporary one', async (t) => {
  const queue = (name, more) => ({ name, vhost: '/', durable: true, auto_delete: false, arguments: { 'x-queue-mode': 'lazy' }, ...more });
  const queues = [
    queue('a'), queue('b'), queue('odd', { arguments: { 'x-queue-type': 'undefined', 'x-expires': 0, 'x-max-length': '5' } }),
    queue('pod-1', { durable: false, auto_delete: true }), queue('pod-2', { auto_delete: true }), queue('amq.gen-x'),
  ];
  const text = JSON.stringify({
    rabbit_version: '3.13.0',
    policies: [{ vhost: '/', name: 'p', pattern: '^a', definition: { 'message-deduplication': true, 'dead-letter-exchange': 'x' } }],
    vhosts: [{ name: '/' }],
    users: [{ name: 'guest', password: 'guest', tags: 'administrator' }, { name: 'odd', password_hash: 'AAAA', tags: 'monitoring' }],
    permissions: ['guest', 'odd'].map((user) => ({ user, vhost: '/', ...everything })),
    topic_permissions: ['', 'amq.topic'].map((exchange) => ({ user: 'guest', vhost: '/', exchange, write: '^a', read: '' })),
    exchanges: [{ name: 'amq.rabbitmq.log', vhost: '/', type: 'topic', internal: true }],
    queues,
    bindings: queues.map(({ name }) => ({ vhost: '/', source: 'amq.fanout', destination: name, destination_type: 'queue' })),
  }).replace(/]}$/, ',],}');
  const node = await launchManaged(t, ['--log-level', 'info', ...importing(t, Buffer.from(text))]);
  has((await apiAt(node.apiUrl)('GET definitions')).body, {
    users: [{ name: 'guest' }, { name: 'odd', password_hash: '', tags: ['monitoring'] }],
    permissions: [{ user: 'guest' }, { user: 'odd' }],
    policies: [{ definition: { 'dead-letter-exchange': 'x' } }],
    topic_permissions: [{ exchange: 'amq.topic', write: '^a' }],
    queues: [{ name: 'a' }, { name: 'b' }, { name: 'odd', arguments: { 'x-max-length': 5, 'x-expires': undefined } }],
    bindings: [{ destination: 'a' }, { destination: 'b' }, { destination: 'odd' }],
  });
  has(await codeAt(node.amqpPort, 'odd:AAAA', '/'), 403);
  await until(() => node.log, /a login was refused: 'odd' from 127.0.0.1: the password is wrong/);
  has(node.log.match(/definitions: (left out|ignored|guest).*/g), [
    /key of the policy 'p'.*message-deduplication/, /x-queue-type of the queue 'odd'/, /x-expires of the queue 'odd'/, /no effect on the default exchange/,
    /amq.gen-x, pod-1, pod-2/, /password of the user 'odd'.*cannot log in/, /guest may log in only over loopback/,
    /ignored the argument x-queue-mode .* and of 1 more/,
  ]);
});

test('its own port has nothing else, and kubectl keeps its routes', async (t) => {
  const node = await launchManaged(t);
  has(await apiAt(node.apiUrl)('PUT vhosts/new'), { status: 201 });
  await until(async () => (await fetch(`${node.url}/metrics`)).text(), /\{management\}.*code="201"/);
  for (const path of ['/api', '/api/', '/api/v1', '/api/v1/namespaces', '/metrics'])
    has(await Promise.all([node.url, node.apiUrl].map((url) => fetch(url + path))), [{ status: 200 }, { status: 404 }]);
  has(await (await fetch(node.apiUrl)).json(), { reason: /console/ });
  has(await fetch(`${node.apiUrl}/default/c`, { method: 'POST' }), { status: 404 });
  has(await apiAt((await launch(t)).url)('GET overview'), { status: 404 });
});

test('a node is not open because all its users were left out', async (t) => {
  const node = await launchManaged(t, ['--log-level', 'warn', ...importing(t, {
    users: [{ name: 'shop', password: 'secret' }],
    topic_permissions: range(20_000).map((i) => ({ user: 'shop', vhost: '/', exchange: `x${i}`, write: '', read: '' })),
  })]);
  has(await Promise.all([codeAt(node.amqpPort, 'any:body', '/'), apiAt(node.apiUrl)('GET users')]), [403, { status: 401 }]);
  has(node.log, /left out the user 'shop': a user may have 2048/);
});

test('a bad file ends the start, and says where', async (t) => {
  const flags = ['--listen', '127.0.0.1:0', '--amqp-listen', `127.0.0.1:${await freePort()}`, '--data-dir', newFolder(t)];
  for (const [more, stderr] of [
    [importing(t, Buffer.from('{\n"users": [,]}')), /line 2/],
    [importing(t, { queues: [{ name: 'a' }, { name: 5 }] }), /queues\[1\].name must be/],
    [importing(t, { error: 'not_authorised' }), /not definitions/],
    [['--amqp-definitions', newFolder(t)], /directory/],
  ])
    await assert.rejects(run(`${binDir}/eventd`, [...flags, ...more]), { code: 2, stderr });
});

test('the first client finds all, a restart writes nothing, and an export imports', alsoInSoak, async (t) => {
  const count = soakOnly.skip ? 200 : 1000;
  const port = await freePort();
  const file = importing(t, Buffer.from(`\ufeff${JSON.stringify(shop(count))}\r\n`, 'utf16le'));
  const starting = launch(t, ['--amqp-listen', `127.0.0.1:${port}`, ...file]);
  const first = (...how) => until(() => codeAt(port, ...how), (code) => code < 541);
  has(await Promise.all([first('guest:guest', '/'), first('shop:secret', '/shop', (ch) => ch.checkQueue(`q.${count - 1}`))]),
    [403, 200]);
  const node = await starting;
  const api = (...words) => apiAt(node.url, 'shop:secret')(...words);
  has((await api('GET queues')).body, range(count).map(() => ({ type: 'quorum', policy: 'Short', messages: 0 })));
  const { body } = await api('GET definitions');
  has(body.bindings.length, 2 * count - 1);
  const restart = () => stop(node, 'SIGTERM').then(node.start);
  const changes = () => textOf(`${node.dir}/audit/changes.log`);
  await restart();
  const before = changes();
  await restart();
  assert.equal(changes(), before);
  assert.deepEqual((await api('GET definitions')).body, body);
  const copy = await launchManaged(t, importing(t, body));
  assert.deepEqual((await apiAt(copy.apiUrl, 'shop:secret')('GET definitions')).body, body);
});

test('three secured nodes may all have the file, and two of them still answer', async (t) => {
  const { nodes } = await startSecuredCluster(t, ['--log-level', 'warn', ...importing(t, shop(40))],
    (_, flags, prepare) => launchManaged(t, flags, (__, all) => launchChecking(t, all, prepare)));
  const apis = nodes.map((x) => apiAt(x.apiUrl, 'shop:secret'));
  for (const [i, api] of apis.entries()) {
    assert.doesNotMatch(nodes[i].log, /left out/);
    has(await api('POST exchanges/%2Fshop/orders/publish', { routing_key: 'k39', payload: 'x' }), { body: { routed: true } });
    has((await api('GET bindings')).body.length, 119);
  }
  // Each change holds on all nodes as soon as it is answered.
  for (const i of range(9)) {
    for (const [line, body, status] of [
      ['PUT users/new', { password: 'x', tags: 'management' }, 404], [`PUT vhosts/host${i}`, {}, 401],
      [`PUT permissions/host${i}/new`, everything, 200],
    ]) {
      has(await apis[i % 3](line, body), { status: 201 });
      has(await Promise.all(nodes.map((x) => apiAt(x.apiUrl, 'new:x')(`GET queues/host${i}`))), nodes.map(() => ({ status })));
    }
    has(await apis[i % 3]('DELETE users/new'), { status: 204 });
  }
  await stop(nodes[0]);
  await until(() => apis[1]('GET overview'), { body: { queue_totals: { messages: 6 } } });
  has((await apis[2]('POST queues/%2Fshop/q.39/get', { count: 9, ackmode: 'ack_requeue_false' })).body.length, 3);
});
