// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Certificates from an intermediate authority, and logins that expire.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import tls from 'node:tls';

import { EngineScene } from '../support/engine_scene.mjs';
import { freePort, launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { newFolder, textOf } from '../support/secured.mjs';
import { needsRabbit, startRabbit } from '../sources/rabbitmq_server.mjs';
import { startLimitedNats, startOne } from './nats_server.mjs';

const natsChannel = 'NatsJetStreamChannel';
const newScene = async (t, flags) => new EngineScene(t, await launch(t, flags), 'knative-eventing');

/** Makes a root with one authority for servers and one for clients. Their files have whole chains. */
function newCompany(t) {
  const cwd = newFolder(t);
  const pem = (...names) => names.map((x) => `${textOf(join(cwd, x))}\n`).join('');
  const openssl = (words) => execFileSync('openssl', words.split(' '), { cwd, stdio: 'pipe' });
  for (const [name, issuer, host] of [
    ['root'], ['servers', 'root'], ['clients', 'root'], ['server', 'servers', 'localhost'], ['client', 'clients', 'me'],
  ]) {
    openssl(`req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} `
      + `-addext ${host ? `subjectAltName=DNS:${host}` : 'basicConstraints=critical,CA:TRUE'} `
      + `-keyout ${name}.key -out ${name}.crt${issuer ? ` -CA ${issuer}.crt -CAkey ${issuer}.key` : ''}`);
    if (host)
      writeFileSync(join(cwd, `${name}.chain`), pem(`${name}.crt`, `${issuer}.crt`));
  }
  const good = { host: 'localhost', ca: pem('servers.crt'), cert: pem('client.chain'), key: pem('client.key') };
  return { cwd, pem, good };
}

async function put(at, kind, name, data) {
  const fields = kind === 'Secret' ? { stringData: data } : { data };
  if ((await at.post(kind, name, fields)).status === 409)
    has(await at.patch(kind, name, fields), { status: 200 });
}

async function useNats(at, port, { host, ca, cert, key }) {
  const login = { secret: { name: 'login' } };
  await put(at, 'Secret', 'login', { 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key });
  await put(at, 'ConfigMap', 'config-nats',
    { 'eventing-nats': JSON.stringify({ url: `tls://${host}:${port}`, tls: login, auth: { tls: login } }) });
}

async function useKafka(at, port, { host, ca, cert, key }) {
  await put(at, 'Secret', 'login', { 'ca.crt': ca, 'user.crt': cert, 'user.key': key, protocol: 'SSL' });
  await put(at, 'ConfigMap', 'kafka-channel-config',
    { 'bootstrap.servers': `${host}:${port}`, 'auth.secret.ref.name': 'login' });
}

/** Gives `use` one wrong setting after the other, and expects each cause in the status of `c`. */
async function refusesMistakes(at, kind, { pem, good }, use) {
  for (const [mistake, why] of [
    [{ ca: pem('clients.crt') }, /not trusted: unable to get/],
    [{ key: pem('server.key') }, /key does not belong/],
    [{ host: '127.0.0.1' }, /not trusted: IP address mismatch/],
    [{ cert: pem('client.crt') }, /refuses the client certificate/],
  ]) {
    await use({ ...good, ...mistake });
    await at.reaches(kind, 'c', { why: { EngineReady: why } });
  }
}

async function listen(t, serve) {
  const server = net.createServer((socket) => serve(socket.on('error', () => {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return server.address().port;
}

for (const [kind, use, greeting] of [
  ['KafkaChannel', useKafka, ''], [natsChannel, useNats, 'INFO {"tls_required": true}\r\n'],
]) {
  test(`a ${kind} names its server, sends its chain, and trusts only its own authority`, async (t) => {
    const { cwd, pem, good } = newCompany(t);
    let name;
    const server = tls.createServer(
      { cert: pem('server.chain'), key: pem('server.key'), ca: pem('root.crt'), requestCert: true },
      (socket) => name = socket.on('error', () => {}).resume().servername);
    const port = await listen(t, (socket) => socket.write(greeting, () => server.emit('connection', socket)));
    process.env.SSL_CERT_FILE = join(cwd, 'root.crt');
    const at = await newScene(t).finally(() => delete process.env.SSL_CERT_FILE);
    await use(at, port, { ...good, ca: pem('clients.crt') });
    await at.make(kind, 'c', {}, { why: { EngineReady: /not trusted/ } });
    await use(at, port, good);
    await until(() => name, 'localhost');
  });
}

test('NATS takes the certificates of a company', async (t) => {
  const company = newCompany(t);
  const { cwd, pem, good } = company;
  const { port } = await startOne(t, () => `tls { verify: true, timeout: 10
    cert_file: "${cwd}/server.chain", key_file: "${cwd}/server.key", ca_file: "${cwd}/root.crt" }`);
  process.env.SSL_CERT_FILE = join(cwd, 'root.crt');
  const at = await newScene(t).finally(() => delete process.env.SSL_CERT_FILE);
  await useNats(at, port, good);
  await at.make(natsChannel, 'c');
  await at.publish(events(1));
  await refusesMistakes(at, natsChannel, company, (x) => useNats(at, port, x));

  // The authority beside the client's certificate only adds to the system's.
  await useNats(at, port, { ...good, ca: pem('clients.crt') });
  await put(at, 'ConfigMap', 'config-nats',
    { 'eventing-nats': `url: tls://localhost:${port}\nauth: {tls: {secret: {name: login}}}` });
  await at.lists([0]);
});

test('RabbitMQ takes the certificates of a company', needsRabbit, async (t) => {
  const company = newCompany(t);
  const [{ cwd, good }, port, at] = [company, await freePort(), await newScene(t)];
  const { user: username, password } = await startRabbit(t, [`listeners.ssl.1 = 127.0.0.1:${port}`, ...[
    `certfile = ${cwd}/server.chain`, `keyfile = ${cwd}/server.key`, `cacertfile = ${cwd}/root.crt`,
    'verify = verify_peer', 'fail_if_no_peer_cert = true',
  ].map((x) => `ssl_options.${x}`)]);
  const use = ({ host, ca, cert, key }) => put(at, 'Secret', 'login',
    { uri: `amqps://${host}:${port}`, username, password, 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key });
  const rabbitmqClusterReference = { connectionSecret: { name: 'login' } };
  await Promise.all([use(good), at.createChannel()]);
  const rabbitmqResourcesConfig = { exchangeName: 'e', queueName: 'q' };
  await at.make('RabbitmqSource', 's',
    { spec: { rabbitmqClusterReference, rabbitmqResourcesConfig, sink: { ref: channelRef('c') } } });
  await at.make('RabbitmqSink', 'c', { spec: { rabbitmqClusterReference, exchange: 'e' } });
  await at.insist(events(1), 'rabbitmqsinks/c');
  await at.lists([0]);
  await refusesMistakes(at, 'RabbitmqSink', company, use);
  await use({ ...good, cert: '', key: '' });
  await at.reaches('RabbitmqSink', 'c', { EngineReady: 'Unauthorized', why: { EngineReady: /wants .* tls.crt/ } });
});

test('a publish to NATS survives the end of its connection, and a check that is denied', async (t) => {
  const nats = await startLimitedNats(t, {});
  const cuts = ['ce-id: 1\r', '"seq":3}']; // An event is lost, and then an acknowledgement.
  const port = await listen(t, (client) => {
    const server = net.connect(nats.servers[0].port, '127.0.0.1').on('error', () => {});
    for (const [from, to] of [[client, server], [server, client]]) {
      from.on('close', () => to.destroy())
        .on('data', (x) => cuts[0] && x.includes(cuts[0]) && cuts.shift() ? from.destroy() : to.write(x));
    }
  });
  const at = await newScene(t, ['--nats-url', `nats://eventd:x@127.0.0.1:${port}`]);
  await at.make(natsChannel, 'c');
  for (const x of events(3))
    has(await at.offer([x]), { status: 202 });
  has(cuts, []);
  await at.lists(range(3));

  nats.limit({ deny: '$JS.API.STREAM.INFO.>' });
  await until(() => at.read({ from: 'latest' }), { status: 503 });
  has(await at.offer([event(3)]), { status: 202 });
});
