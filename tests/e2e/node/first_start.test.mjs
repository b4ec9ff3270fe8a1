// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a container or Kubernetes needs of a node: probes, addresses, and its volume.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmodSync, copyFileSync } from 'node:fs';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

import { run } from '../support/client_tools.mjs';
import { binDir, freePort, launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { launchSecured, newFolder } from '../support/secured.mjs';

const statusOf = (url, options) => fetch(url, options).then((x) => x.status, () => 'closed');

test('probes pass while clients have all connections, and their port has nothing else', async (t) => {
  const probes = `127.0.0.1:${await freePort()}`;
  const node = await launch(t, ['--probe-listen', probes, '--connections-max', '20']);
  const clients = range(20).map(() => connect(new URL(node.url).port, '127.0.0.1').on('error', () => {}));
  t.after(() => clients.forEach((x) => x.destroy()));
  await Promise.all(clients.map((x) => once(x, 'connect')));
  await until(() => statusOf(`${node.url}/livez`), (x) => x !== 200);
  for (const path of ['/livez', '/healthz', '/startupz', '/readyz', '/readyz/balancer'])
    has([path, await statusOf(`http://${probes}${path}`)], [path, 200]);
  has((await fetch(`http://${probes}/livez`)).headers.get('connection'), 'close');
  for (const path of ['/', '/metrics', '/console', '/v1/cluster', '/api/v1/secrets'])
    has([path, await statusOf(`http://${probes}${path}`)], [path, 404]);
  has(await statusOf(`http://${probes}/default/c`, { method: 'POST' }), 404);
});

test('the probes of a secured node need neither TLS nor a token', async (t) => {
  const probes = `127.0.0.1:${await freePort()}`;
  await launchSecured(t, ['--probe-listen', probes]);
  has(await Promise.all(['readyz', 'version'].map((x) => statusOf(`http://${probes}/${x}`))), [200, 404]);
});

const hasIpv6 = Object.values(networkInterfaces()).flat().some((x) => x.address === '::1');

test('the last --listen counts, and [::] also takes IPv4', { skip: !hasIpv6 && 'NOT RUN: needs IPv6' }, async (t) => {
  const node = await launch(t, ['--insecure', '--log-level', 'info', '--listen', '0.0.0.0:1', '--listen', '[::]:0']);
  const { port } = new URL(node.url);
  has(await Promise.all(['[::1]', '127.0.0.1'].map((x) => statusOf(`http://${x}:${port}/livez`))), [200, 200]);
  await until(() => node.log, RegExp(`--listen is repeated.*console at http://127.0.0.1:${port}/console`, 's'));
});

test('a data directory of another user gets the command that fixes it', async (t) => {
  const folder = newFolder(t);
  // Root may write anywhere, and another user may not reach the build.
  const user = process.getuid() === 0 ? { uid: 10001, gid: 10002 } : {};
  const [uid, gid] = [user.uid ?? process.getuid(), user.gid ?? process.getgid()];
  copyFileSync(join(binDir, 'eventd'), join(folder, 'eventd'));
  const { stdout: libraries } = await run('ldd', [join(binDir, 'eventd')]);
  copyFileSync(libraries.match(/libstdc\+\+\S* => (.*) \(/)[1], join(folder, 'libstdc++.so.6'));
  const options = { ...user, env: { ...process.env, LD_LIBRARY_PATH: folder } };
  chmodSync(folder, 0o555);
  for (const [dir, flags, cure] of [
    [folder, [], `chown -R ${uid}:${gid} ${folder} `],
    [folder, ['--tls'], `chown -R ${uid}:${gid} ${folder} `],
    [`${folder}/new`, [], `install -d -m 700 -o ${uid} -g ${gid} ${folder}/new `],
  ])
    await assert.rejects(run(join(folder, 'eventd'), ['--listen', '127.0.0.1:0', '--data-dir', dir, ...flags], options),
      { code: 2, stderr: RegExp(cure) });
  chmodSync(folder, 0o700);
});

test('no program loads libraries from the current directory', async () => {
  for (const name of ['eventd', 'eventctl', 'replay', 'eventd-bench']) {
    const { stdout } = await run('readelf', ['--dynamic', join(binDir, name)]);
    for (const folder of stdout.match(/\(R(?:UN)?PATH\).*\[(.*)\]/)[1].split(':'))
      assert.match(folder, /^(\/|\$ORIGIN\/)/, name);
  }
});
