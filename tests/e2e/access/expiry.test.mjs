// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Years pass for the certificates and tokens that eventd has made.

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { once } from 'node:events';
import { join } from 'node:path';
import test from 'node:test';
import { connect } from 'node:tls';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { stop } from '../amqp/amqp_scene.mjs';
import { run } from '../commands/command_tools.mjs';
import { Tab, startBrowser } from '../console/tab.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { newFolder, replaceFile, textOf } from '../support/secured.mjs';

const library = readdirSync('/usr/lib').map((x) => `/usr/lib/${x}/faketime/libfaketimeMT.so.1`).find(existsSync);
const needsFaketime = { skip: /[at]san/.test(binDir) && 'NOT RUN: libfaketime cannot be loaded before a sanitizer' };
const dayMs = 86_400_000;

/** Starts a node so many days from today, and then again today. Returns it with the CA and token of the first start. */
async function startTwice(t, days) {
  const dir = newFolder(t);
  const file = (name) => join(dir, 'access', name);
  const start = (offset) => startServer(t, 'env', [
    `LD_PRELOAD=${library}`, `FAKETIME=${offset < 0 ? '' : '+'}${offset}d`, 'FAKETIME_DONT_FAKE_MONOTONIC=1',
    join(binDir, 'eventd'), '--tls', '--listen', '127.0.0.1:0', '--data-dir', dir], /^ready (.*)/);
  const first = await start(days);
  const [ca, token] = [textOf(file('ca.crt')), textOf(file('admin.token')).trim()];
  await stop(first);
  return { ca, token, file, node: await start(0) };
}

async function isTrusted(node, ca) {
  const socket = connect({ host: '127.0.0.1', port: new URL(node.url).port, ca, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  socket.destroy();
  return socket.authorized;
}

for (const [when, days, isOldTrusted] of [['expires soon', -3640, true], ['has expired', -3660, false], ['was made in the future', 400, false]]) {
  test(`eventd renews its CA if that ${when}`, needsFaketime, async (t) => {
    const { ca, file, node } = await startTwice(t, days);
    const renewed = textOf(file('ca.crt'));
    has(Date.parse(new X509Certificate(renewed).validTo), (ms) => ms > Date.now() + 3650 * dayMs);
    has([await isTrusted(node, renewed), await isTrusted(node, ca)], [true, isOldTrusted]);
    has(node.log, /renewed .*ca.crt; give it/);
    if (!isOldTrusted)
      return stop(node);
    const warning = /the previous certificate of eventd's own CA expires on .*\(12 day\(s\) from now\)/;
    await until(() => node.log, warning);
    has(await run('eventctl cluster --server', [node.url, '--ca', file('ca.crt'), '--token-file', file('admin.token')]), { err: warning });
    await stop(node);
  });
}

test('a client is told that its token has expired', needsFaketime, async (t) => {
  const { token, file, node } = await startTwice(t, -400);
  has(await run('eventctl get channels --server', [node.url, '--ca', file('ca.crt'), '--token-file', replaceFile(file('old.token'), token)]),
    { err: /the token or certificate has expired/ });
  await stop(node);
});

test('the log and the console warn of a certificate that expires in ten days', async (t) => {
  const dir = newFolder(t);
  const [cert, key] = [join(dir, 'own.crt'), join(dir, 'own.key')];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '10', '-subj', '/CN=eventd', '-out', cert, '-keyout', key],
    { stdio: 'ignore' });
  const node = await startServer(t, join(binDir, 'eventd'),
    ['--tls-cert', cert, '--tls-key', key, '--listen', '127.0.0.1:0', '--data-dir', join(dir, 'data')], /^ready (.*)/);
  await until(() => node.log, /certificate.* expires on/);
  const browser = await startBrowser();
  t.after(() => browser.close());
  const tab = await Tab.open(browser, node.url);
  await tab.signIn(textOf(join(dir, 'data/access/admin.token')).trim());
  await tab.shows(/Needs attention.*Certificate.*expires on 2/);
  await tab.close();
  await stop(node);
});
