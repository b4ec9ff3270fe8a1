// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Users with passwords, and their permissions.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import amqp from 'amqplib';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { binDir, freePort, inFolder, launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { bindingOf, launchChecking, launchSecured, named, newFolder, startSecuredCluster } from '../support/secured.mjs';

import { AmqpScene, deadTo, launchAmqp, stop, withAmqp } from './amqp_scene.mjs';
import { apiAt, everything, importing } from './management_client.mjs';
import { Wire, bytes, greeting, method } from './wire.mjs';

const users = '/apis/eventd.dev/v1/amqpusers';
const login = (name, password = 'secret') => ({ credentials: amqp.credentials.plain(name, password) });
const patch = (at, name, fields) => at.http('PATCH', `${users}/${name}`, fields,
  { 'content-type': 'application/merge-patch+json' });

function ctl({ node }, words, input = '') {
  const server = node.file ? ['--kubeconfig', node.file('admin.kubeconfig')] : ['--server', node.url];
  const running = promisify(execFile)(join(binDir, 'eventctl'), [...server, ...words]);
  running.child.stdin.end(input);
  return running;
}

/** Creates a user with all permissions in the scene's virtual host, and returns its login. */
async function addUser(at, name = at.namespace, ...flags) {
  await ctl(at, ['create', 'user', name, '--vhost', at.namespace, ...flags], 'secret\n');
  return login(name);
}

/** Replaces the spec of the scene's user. */
async function permit(at, patterns, more) {
  const permissions = [{ vhost: at.namespace, ...patterns }];
  has(await patch(at, at.namespace, { spec: { permissions, ...more } }), { status: 200 });
}

async function sendLogin(t, port, name, password, preface = '') {
  const wire = new Wire(t, port);
  await wire.send(preface, greeting).next('ConnectionStart');
  wire.send(method(0, 'ConnectionStartOk', { clientProperties: {}, response: bytes(`\0${name}\0${password}`) }));
  return wire;
}

/** Returns the code with which a plain port refuses a login, or 200. */
async function tryLogin(...words) {
  const wire = await sendLogin(...words);
  const answer = await wire.next({ op: /Tune|Close/ });
  wire.socket.destroy();
  return answer.replyCode ?? 200;
}

const it = withAmqp('users', [], launchSecured);

it('a wrong password looks like an unknown user, and only the audit log tells', async (at) => {
  await at.client(await addUser(at, 'My App'));
  await at.client(login('My App', at.token));
  const texts = await Promise.all([login('My App', 'guess'), login('My App', ''), login('nobody')]
    .map((x) => at.client(x).catch((error) => error.message.replace(/entry \w+/, ''))));
  has(texts, [/403/, texts[0], texts[0]]);
  await at.audited({ verb: 'login', user: 'amqp:My App', reason: /password is wrong/ });
  await at.audited({ verb: 'login', user: 'amqp:nobody', reason: /no such user/ });
  await assert.rejects(at.client(login(at.token, '')), /403/);
  await at.audited({ verb: 'login', user: 'amqp:(hidden)' });
  assert.doesNotMatch(JSON.stringify([at.node.audit(), await at.get(users)]), /guess|secret/);
  await ctl(at, ['delete', 'user', 'My App']);
});

// The queue `q`, and the exchanges `x` and `y` exist.
for (const [what, needs, act] of [
  ['a passive declare', {}, (ch) => ch.checkQueue('q').then(() => ch.checkExchange('x'))],
  ['direct reply-to', {}, (ch) => ch.inbox('amq.rabbitmq.reply-to', { noAck: true })],
  ['declaring a queue again', { configure: 'q' }, (ch) => ch.assertQueue('q')],
  ['a queue without a name', { configure: 'amq.gen-.*' }, (ch) => ch.assertQueue('', { exclusive: true })],
  ['a dead letter exchange', { configure: 'n', read: 'n', write: 'amq.default' }, (ch) => ch.assertQueue('n', deadTo('q'))],
  ['an alternate exchange', { configure: 'n', read: 'n', write: 'x' },
    (ch) => ch.assertExchange('n', 'topic', { alternateExchange: 'x' })],
  ['deleting a queue', { configure: 'q' }, (ch) => ch.deleteQueue('q')],
  ['deleting an exchange', { configure: 'x' }, (ch) => ch.deleteExchange('x')],
  ['a publish', { write: 'x' }, (ch) => ch.post('x', 'a')],
  ['a publish to a queue', { write: 'amq.default' }, (ch) => ch.post('', 'q')],
  ['a binding', { write: 'q', read: 'amq.topic' }, (ch) => ch.bindQueue('q', 'amq.topic', '#')],
  ['an unbind', { write: 'q', read: 'x' }, (ch) => ch.unbindQueue('q', 'x', '#')],
  ['binding an exchange', { write: 'y', read: 'x' }, (ch) => ch.bindExchange('y', 'x', '#')],
  ['a consumer', { read: 'q' }, (ch) => ch.inbox('q')],
  ['a get', { read: 'q' }, (ch) => ch.get('q')],
  ['a purge of the last queue', { read: 'q' }, (ch) => ch.checkQueue('q').then(() => ch.purgeQueue(''))],
]) {
  it(`${what} needs exactly ${JSON.stringify(needs)}`, async (at, ch) => {
    const user = await addUser(at);
    await Promise.all([ch.assertQueue('q'), ch.assertExchange('x', 'topic'), ch.assertExchange('y', 'topic')]);
    for (const [right, name] of Object.entries(needs)) {
      await permit(at, { configure: '.*', write: '.*', read: '.*', [right]: `^(?!${name}$)` });
      has(await at.codeOf(act, user), 403);
    }
    await permit(at, Object.fromEntries(Object.entries(needs).map(([right, name]) => [right, `^${name}$`])));
    has(await at.codeOf(act, user), 200);
  });
}

it('a topic permission limits keys, and the name in it is no pattern', async (at, ch) => {
  const user = await addUser(at, 'a.*');
  const { metadata } = (await at.get(users)).items.find((x) => x.spec.name === 'a.*');
  const topicPermissions = [{ vhost: at.namespace, exchange: 'amq.topic', write: '^{username}$', read: '^news' }];
  await patch(at, metadata.name, { spec: { topicPermissions } });
  await ch.assertQueue('q');
  has(await Promise.all([
    (x) => x.post('amq.topic', 'a.*'), (x) => x.post('amq.topic', 'ann'), (x) => x.post('amq.direct', 'ann'),
    (x) => x.bindQueue('q', 'amq.topic', 'news.#'), (x) => x.bindQueue('q', 'amq.topic', '#'),
    (x) => x.post('amq.topic', 'a.*', '', { BCC: ['ann'] }),
  ].map((act) => at.codeOf(act, user))), [200, 403, 200, 200, 403, 403]);
});

it('user_id is the name of the login, unless that is an impersonator', async (at) => {
  const user = await addUser(at);
  const as = (userId) => at.codeOf((ch) => ch.post('', 'q', '', { userId }), user);
  has([await as(at.namespace), await as('other')], [200, 406]);
  await ctl(at, ['create', 'user', at.namespace, '--update', '--tag', 'impersonator']);
  has(await as('other'), 200);
});

it('a narrower permission holds for open channels', async (at) => {
  const user = await addUser(at);
  await permit(at, { configure: 'q', write: 'amq', read: 'q' });
  const [reader, writer] = [await at.client(user), await at.client(user)];
  await reader.assertQueue('q');
  await reader.inbox('q');
  await reader.assertQueue('q.own', { exclusive: true }); // To keep it needs no `read`.
  await writer.fill('q', ['a']);
  await permit(at, {});
  has(await writer.refusal((ch) => ch.post('', 'q')), { code: 403, message: /write access to exchange 'amq.default'/ });
  has(await reader.news.next('closed'), { scope: 'channel', code: 403 });
});

it('neither its name nor its tag gives a user more than its permissions', async (at) => {
  const name = 'system:admin';
  const user = await addUser(at, name, '--tag', 'administrator', '--vhost', 'eventd-system');
  await at.in('other').create('RoleBinding', 'all',
    bindingOf('ClusterRole', 'edit', named('User', name), named('Group', 'system:authenticated')));
  for (const namespace of ['other', `/${at.namespace}`, 'eventd-system'])
    await assert.rejects(at.client({ ...user, namespace }), /ConnectionClose/);
  const authorization = `Basic ${btoa(`${at.namespace}:secret`)}`;
  await addUser(at, at.namespace, '--tag', 'administrator');
  for (const path of [users, at.pathOf('Queue'), 'queues/q/events'])
    has(await at.http('GET', path, undefined, { authorization }), { status: 401 });
  await at.create('Channel', 'c');
  await at.create('InMemoryChannel', 'm');
  const adopt = () => Promise.all(['c', 'm'].map((x) => at.codeOf((ch) => ch.assertExchange(x, 'topic'), user)));
  await at.codeOf((ch) => ch.deleteExchange('c'), user);
  has(await adopt(), [403, 403]);
  await at.create('RoleBinding', 'own', bindingOf('ClusterRole', 'edit', named('User', `amqp:${name}`)));
  has(await adopt(), [200, 200]);
});

it('the role admin does not show users, even for the whole cluster', async (at) => {
  const ann = await at.account('ann');
  await at.create('ClusterRoleBinding', at.namespace, bindingOf('ClusterRole', 'admin', ann.subject));
  has(await ann.http('GET', users), { status: 403 });
});

it('a user that cannot work is refused', async (at) => {
  await addUser(at);
  await assert.rejects(addUser(at), /--update/);
  await assert.rejects(ctl(at, ['create', 'user', 'empty']), /password is empty/);
  for (const fields of [{ passwordHash: 'secret' }, { spec: { name: 'other' } },
    { spec: { permissions: [{ vhost: '/', read: '(' }] } }, { spec: { permissions: [{ vhost: '/' }, { vhost: 'default' }] } }])
    has(await patch(at, at.namespace, fields), { status: 422 });
});

test('a node that checks nobody checks its users, and all at its plain port', async (t) => {
  const plain = await freePort();
  const at = new AmqpScene(t, await launchAmqp(t, ['--amqp-plain-listen', `127.0.0.1:${plain}`]));
  const codes = () => Promise.all([at.node.amqpPort, plain].map((port) => Promise.all(
    [['shop', 'secret'], ['shop', 'wrong'], ['guest', 'guest']].map((x) => tryLogin(t, port, ...x)))));
  has(await codes(), [[200, 200, 200], [403, 403, 403]]);
  const user = await addUser(at, 'shop', '--configure', '');
  has(await codes(), [[200, 403, 200], [200, 403, 403]]);
  has(await at.codeOf((ch) => ch.assertQueue('q'), user), 403);
});

test('at a plain port alone', async (t) => {
  const port = await freePort();
  const at = new AmqpScene(t, await launch(t, ['--amqp-plain-listen', `127.0.0.1:${port}`,
    '--trusted-proxy', '127.0.0.1', '--proxy-header', 'proxy-protocol', '--connections-per-address-max', '1']));
  const from = (n) => `PROXY TCP4 192.0.2.${n} 127.0.0.1 1000 ${port}\r\n`;
  await addUser(at, 'shop');

  await t.test('a crowd shares one hash', async () => {
    const codes = await Promise.all(range(500).map(() => tryLogin(t, port, 'shop', 'secret')));
    has([...new Set(codes)], [200]);
  });

  await t.test('guesses are slow, and the user is not locked out', async () => {
    const start = performance.now();
    const guesses = range(12).map((i) => tryLogin(t, port, 'shop', i));
    await Promise.race(guesses);
    assert(performance.now() - start >= 500);
    has(await tryLogin(t, port, 'shop', 'secret'), 200);
    has([...new Set(await Promise.all(guesses))], [403]);
  });

  await t.test('a user who is limited to loopback cannot come from a proxy, even without its header', async () => {
    has(await tryLogin(t, port, 'shop', 'secret', from(1)), 200);
    await patch(at, 'shop', { spec: { loopbackOnly: true } });
    has([await tryLogin(t, port, 'shop', 'secret', from(2)), await tryLogin(t, port, 'shop', 'secret')], [403, 403]);
    await patch(at, 'shop', { spec: { loopbackOnly: null } });
  });

  await t.test('one connection too many is told the flag', async () => {
    const greet = () => new Wire(t, port).send(from(3), greeting).next();
    await greet();
    has(await greet(), { replyCode: 530, replyText: /--connections-per-address-max/ });
  });

  await t.test('in a flood of guesses, the right password is no quicker', async () => {
    const waits = await Promise.all(range(150).map(async (i) => {
      sendLogin(t, port, 'shop', `flood ${i}`).catch(() => {});
      const start = performance.now();
      has(await tryLogin(t, port, 'shop', 'secret'), 200);
      return performance.now() - start;
    }));
    assert(Math.max(...waits) >= 1000);
  });
});

test('the log tells why guest is refused from another address, and why a publisher gets a nack', async (t) => {
  const node = await launchAmqp(t, ['--log-level', 'warn', '--trusted-proxy', '127.0.0.2', '--proxy-header', 'none', ...importing(t, {
    vhosts: [{ name: '/' }], users: [{ name: 'guest', password: 'guest' }],
    permissions: [{ user: 'guest', vhost: '/', ...everything }],
  })]);
  await assert.rejects(amqp.connect(`amqp://guest:guest@127.0.0.1:${node.amqpPort}`, { localAddress: '127.0.0.2' }), /403/);
  await until(() => node.log, /'guest' from 127.0.0.2: .*only over loopback.*loopback_only/);
  const ch = await new AmqpScene(t, node).client({ namespace: '/' });
  await ch.assertQueue('full', { maxLength: 0, overflow: 'reject-publish' });
  has(await ch.post('', 'full'), false);
  await until(() => node.log, /length limit: default.queues.full has rejected 1 messages of AMQP client 127.0.0.1/);
});

const startImage = (t, variables, ...flags) => inFolder(t, (dir) => startServer(t, '/usr/bin/env', [
  `PATH=${binDir}:/usr/bin`, ...variables, fileURLToPath(new URL('../../../tools/deploy/docker/start', import.meta.url)),
  '--tls', '--listen=127.0.0.1:0', '--shards=1', `--data-dir=${dir}`, ...flags], /^ready (.*)/, {}));

test('RabbitMQ\'s variables open no port, and the YAML file beats them', async (t) => {
  const [port, file] = [await freePort(), join(newFolder(t), 'eventd.yaml')];
  const variables = ['RABBITMQ_DEFAULT_PASS=secret', `EVENTD_CONFIG=${file}`];
  writeFileSync(file, '# amqp-listen: 127.0.0.1:1\namqp-plain-listen: ""\n');
  has((await startImage(t, variables)).log, /AMQP is off/);
  const [, definitions] = importing(t, { users: [{ name: 'shop', password: 'secret' }] });
  writeFileSync(file, `amqp-plain-listen: 127.0.0.1:${port}\namqp-definitions: ${definitions}\n`);
  await startImage(t, variables);
  has([await tryLogin(t, port, 'shop', 'secret'), await tryLogin(t, port, 'guest', 'secret')], [200, 403]);
});

test('the entry point of the image makes the administrator of RabbitMQ\'s variables', async (t) => {
  const [port, api] = [await freePort(), await freePort()];
  const password = 'a "b" \\ $HOME:ü';
  const node = await startImage(t, [
    'RABBITMQ_DEFAULT_USER=guest', `RABBITMQ_DEFAULT_PASS=${password}`, 'RABBITMQ_DEFAULT_VHOST=my_app',
    `EVENTD_AMQP_PLAIN_LISTEN=127.0.0.1:${port}`, `EVENTD_AMQP_MANAGEMENT_LISTEN=127.0.0.1:${api}`],
  '--trusted-proxy=127.0.0.1', '--proxy-header=proxy-protocol');
  const remote = `PROXY TCP4 192.0.2.1 127.0.0.1 1000 ${port}\r\n`;
  await new Wire(t, port).send(remote).login('my_app', { password: Buffer.from(password).toString('latin1') });
  // These share a connection, which must not keep the login.
  for (const [given, status] of [[password, 200], ['', 401], ['guest', 401], [password, 200]]) {
    const headers = given ? { authorization: `Basic ${Buffer.from(`guest:${given}`).toString('base64')}` } : {};
    const answer = await fetch(`http://127.0.0.1:${api}/api/users`, { headers });
    assert.equal(answer.status, status, await answer.text());
  }
  assert(!node.log.includes('HOME'));
  const as = (text) => apiAt(`http://127.0.0.1:${api}`, Buffer.from(`guest:${text}`).toString('latin1'));
  // A restart brings back neither its password nor the user.
  for (const [given, line, body] of [
    [password, 'PUT users/guest', { password: 'new', tags: 'administrator' }], ['new', 'DELETE users/guest'],
  ]) {
    has(await as(given)(line, body), { status: 204 });
    await stop(node, 'SIGTERM').then(node.start);
    has(await as(password)('GET whoami'), { status: 401 });
  }
});

test('on three secured nodes, a user is made, changed, deleted and made again', async (t) => {
  const cluster = await startSecuredCluster(t, ['--log-level', 'error'],
    (_, flags, prepare) => launchAmqp(t, flags, (__, all) => launchChecking(t, all, prepare)));
  const scenes = cluster.nodes.map((node) => new AmqpScene(t, node));
  const each = (act) => Promise.all(scenes.map(act));
  const at = scenes[1];
  const user = await addUser(at, 'shop');
  const open = await each((x) => x.client(user));
  await ctl(at, ['create', 'user', 'shop', '--update'], 'new');
  await each((x) => assert.rejects(x.client(user), /403/));
  await each((x) => x.client(login('shop', 'new')));
  await each((_, i) => open[i].assertQueue('', { exclusive: true }));
  await ctl(at, ['delete', 'user', 'shop']);
  await addUser(at, 'shop');
  for (const ch of open)
    has(await ch.news.next('closed'), { scope: 'connection', code: 320 });
  await until(() => at.get(at.pathOf('Queue')), { items: (all) => all.length === 0 });
  await cluster.killLeader();
  await until(() => at.client(user).then(() => true, () => false));
});
