// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Debian's nats-server with JetStream on loopback, and the official client.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { connect, credsAuthenticator, headers, nkeys } from 'nats';

import { startServer } from '../../tools/bench/launcher.mjs';

import { freePort } from './fixture.mjs';
import { range, until } from './inbox.mjs';

/** `configure(dir)` returns more lines of its configuration. */
async function startOne(t, configure = () => '') {
  const ownDir = mkdtempSync(join(tmpdir(), 'eventd-nats-'));
  const file = join(ownDir, 'nats.conf');
  const port = await freePort();
  writeFileSync(file, `listen: "127.0.0.1:${port}"
    jetstream { store_dir: "${ownDir}" }
    ${configure(ownDir)}\n`);
  const server = await startServer(t, 'nats-server', ['-c', file], /Server is ready/, { ownDir });
  return Object.assign(server, { port });
}

/** Starts a server, or a cluster of several, and returns a client. */
export async function startNats(t, count = 1) {
  const links = await Promise.all(range(count).map(async () => `127.0.0.1:${await freePort()}`));
  const routes = JSON.stringify(links.map((x) => `nats://${x}`));
  const servers = await Promise.all(links.map((link, i) => startOne(t, () => count === 1 ? ''
    : `server_name: n${i}\ncluster { name: test, listen: "${link}", routes: ${routes} }`)));
  return new Nats(servers, servers.map((x) => `nats://127.0.0.1:${x.port}`)).connect(t);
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
    const manager = await until(() => this.client.jetstreamManager().catch((why) => why),
      { streams: Boolean });
    return Object.assign(this, { streams: manager.streams, consumers: manager.consumers });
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

  write(subject, body, fields = {}) {
    const all = headers();
    for (const [name, value] of Object.entries(fields))
      all.set(name, value);
    return this.client.jetstream().publish(subject, Buffer.from(body),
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
