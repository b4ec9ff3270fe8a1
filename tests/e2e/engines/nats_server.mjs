// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Debian's nats-server with JetStream on loopback, and the official client.
// The soak uses 2.10 or newer, and EVENTD_TEST_NATS_SERVER names any other version.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, credsAuthenticator, headers, nkeys } from '@nats-io/transport-node';

import { startServer } from '../../../tools/bench/launcher.mjs';

import { freePort } from '../support/fixture.mjs';
import { range, until } from '../support/inbox.mjs';

const patient = { timeout: 30_000 };
const installer = fileURLToPath(new URL('../../../tools/install/nats', import.meta.url));
const program = process.env.EVENTD_TEST_NATS_SERVER
  ?? (process.env.TEST_SOAK === '1' ? execFileSync(installer, { encoding: 'utf8' }).trim() : 'nats-server');

/** `configure(dir)` returns more lines of its configuration. */
export async function startOne(t, configure = () => '', storage = 0, settings = '') {
  const ownDir = mkdtempSync(join(tmpdir(), 'eventd-nats-'));
  const file = join(ownDir, 'nats.conf');
  const port = await freePort();
  writeFileSync(file, `listen: "127.0.0.1:${port}"
    jetstream { store_dir: "${ownDir}"${storage ? `, max_file_store: ${storage}, max_memory_store: 1MB` : ''}
      ${settings} }
    ${configure(ownDir)}\n`);
  const server = await startServer(t, program, ['-c', file], /Server is ready/, { ownDir });
  return Object.assign(server, { port });
}

/** Starts a server, or a cluster of several, and returns a client. */
export async function startNats(t, count = 1, jetstreamSettings = '') {
  const links = await Promise.all(range(count).map(async () => `127.0.0.1:${await freePort()}`));
  const routes = JSON.stringify(links.map((x) => `nats://${x}`));
  const servers = await Promise.all(links.map((link, i) => startOne(t, () => count === 1 ? ''
    : `server_name: n${i}\ncluster { name: test, listen: "${link}", routes: ${routes} }`, 0, jetstreamSettings)));
  const nats = await new Nats(servers, servers.map((x) => `nats://127.0.0.1:${x.port}`)).connect(t);
  if (count > 1) {
    // The last server may join long after a leader is elected. Rarely it never does,
    // so the servers are restarted in turn, which makes them announce themselves again.
    let [turn, restartAt] = [0, Date.now() + 12_000];
    await until(async () => {
      if (Date.now() > restartAt) {
        const server = servers[turn++ % count];
        server.child.kill('SIGKILL');
        await server.ended.then(() => server.start());
        restartAt = Date.now() + 12_000;
      }
      return nats.streams.add({ name: 'ALL', num_replicas: count }).catch((why) => why);
    }, { config: Boolean });
    await until(() => nats.streams.delete('ALL').catch((why) => why.status === 404));
  }
  return nats;
}

/**
 * Starts a server with an account for eventd, which `limit` changes while it runs.
 * `storage` is that of the server, and `quota` that of the account.
 */
export async function startLimitedNats(t, { storage, ...limits }) {
  const account = ({ quota = -1, deny = 'nothing', needsSize = false }) => `accounts { A {
    jetstream { max_file: ${quota}, max_mem: -1, max_bytes_required: ${needsSize} }
    users: [{ user: test, password: x }, { user: eventd, password: x, permissions { publish { deny: ["${deny}"] } } }]
  } }`;
  const server = await startOne(t, (dir) => {
    writeFileSync(join(dir, 'account.conf'), account(limits));
    return 'include account.conf';
  }, storage);
  const limit = (changed) => {
    writeFileSync(join(server.ownDir, 'account.conf'), account(changed));
    server.child.kill('SIGHUP');
  };
  return Object.assign(new Nats([server], [`nats://eventd:x@127.0.0.1:${server.port}`]), { limit })
    .connect(t, { user: 'test', pass: 'x' });
}

function signed(issuer, subject, nats) {
  const text = [{ typ: 'JWT', alg: 'ed25519-nkey' }, {
    iat: 1, iss: issuer.getPublicKey(), sub: subject.getPublicKey(), nats: { ...nats, version: 2 },
  }].map((x) => Buffer.from(JSON.stringify(x)).toString('base64url')).join('.');
  return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString('base64url')}`;
}

const unlimited = (names) => Object.fromEntries(names.split(' ').map((x) => [x, -1]));

/** Returns the text of a credentials file for a new user of this account. */
export function newCredentials(account = nkeys.createAccount()) {
  const user = nkeys.createUser();
  return [
    ['NATS USER JWT', signed(account, user, { type: 'user', ...unlimited('subs data payload') })],
    ['USER NKEY SEED', Buffer.from(user.getSeed())],
  ].map(([name, x]) => `-----BEGIN ${name}-----\n${x}\n------END ${name}------\n`).join('\n');
}

/** Starts a server that wants TLS and credentials. Its client has `ca` and `credentials`. */
export async function startSecuredNats(t) {
  const operator = nkeys.createOperator();
  const [system, account] = [nkeys.createAccount(), nkeys.createAccount()];
  const preload = (key, more) => `${key.getPublicKey()}: "${signed(operator, key,
    { type: 'account', limits: unlimited(`subs data payload conn${more}`) })}"`;
  const server = await startOne(t, (cwd) => {
    execFileSync('openssl', ('req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 '
      + '-subj /CN=localhost -addext subjectAltName=DNS:localhost,IP:127.0.0.1 '
      + '-keyout tls.key -out tls.crt').split(' '), { cwd, stdio: 'pipe' });
    writeFileSync(join(cwd, 'operator.jwt'), signed(operator, operator, { type: 'operator' }));
    return `tls { cert_file: "${cwd}/tls.crt", key_file: "${cwd}/tls.key" }
      operator: "${cwd}/operator.jwt"
      system_account: ${system.getPublicKey()}
      resolver: MEMORY
      resolver_preload {
        ${preload(system, '')}
        ${preload(account, ' mem_storage disk_storage streams consumer')}
      }`;
  });
  const ca = readFileSync(join(server.ownDir, 'tls.crt'), 'utf8');
  const credentials = newCredentials(account);
  return Object.assign(new Nats([server], [`tls://localhost:${server.port}`]), { ca, credentials })
    .connect(t, { tls: { ca }, authenticator: credsAuthenticator(Buffer.from(credentials)) });
}

class Nats {
  name = 'jetstream';
  kind = 'NatsJetStreamChannel';
  brokerClass = 'NatsJetStreamBroker';

  constructor(servers, urls) {
    this.servers = servers;
    this.url = urls.join();
    this.flags = ['--nats-url', this.url];
  }

  async connect(t, options) {
    this.client = await connect({
      servers: this.servers.map((x) => `127.0.0.1:${x.port}`),
      maxReconnectAttempts: -1, reconnectTimeWait: 100, ...options,
    });
    t.after(() => this.client.close());
    // A cluster has to elect a leader first.
    const manager = await until(() => jetstreamManager(this.client).catch((why) => why),
      { streams: Boolean });
    return Object.assign(this, { jetstream: jetstream(this.client), streams: manager.streams, consumers: manager.consumers });
  }

  topicOf(namespace, name, kind) {
    return `KN_${kind === 'Broker' ? 'BROKER_' : ''}${namespace}__${name}`
      .toUpperCase().replaceAll('-', '_');
  }

  async names() {
    const all = [];
    for await (const name of this.streams.names())
      all.push(name);
    return all;
  }

  async leaderServerOf(name) {
    return this.servers[(await this.streams.info(name)).cluster.leader.slice('n'.length)];
  }

  /** Changes a stream as an operator does. */
  async edit(name, changes) {
    return this.streams.update(name, { ...(await this.streams.info(name)).config, ...changes });
  }

  async api(subject, body) {
    const { data } = await this.client.request(`$JS.API.${subject}`, Buffer.from(JSON.stringify(body)), patient);
    return JSON.parse(Buffer.from(data));
  }

  /** Takes a snapshot of a small stream, and returns a function that restores it. */
  async backUp(name) {
    const [inbox, chunks] = [this.client.subscribe(`snapshot.${name}`), []];
    const { config, state } = await this.api(`STREAM.SNAPSHOT.${name}`,
      { deliver_subject: inbox.getSubject(), no_consumers: true });
    for await (const x of inbox) {
      chunks.push(x.data);
      if (x.data.length === 0)
        break;
      x.respond();
    }
    return async () => {
      const answer = await this.api(`STREAM.RESTORE.${name}`, { config, state });
      for (const x of chunks)
        await this.client.request(answer.deliver_subject, x, patient);
    };
  }

  write(subject, body, fields = {}) {
    const all = headers();
    for (const [name, value] of Object.entries(fields))
      all.set(name, value);
    return this.jetstream.publish(subject, Buffer.from(body),
      Object.keys(fields).length > 0 ? { headers: all } : {});
  }

  /** Returns the `subject`, `headers` and `payload` of a message. */
  async read(stream, seq) {
    const { subject, header, data } = await this.streams.getMessage(stream, { seq });
    return {
      subject, payload: String(Buffer.from(data)),
      headers: Object.fromEntries(header.keys().map((x) => [x, header.get(x)])),
    };
  }
}
