// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The Go client: its own tests, those of tests/clients/go/live against real
// nodes, and its example. scenarios.test.mjs has the failures of nodes.

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { eventctl, root, startProgram } from '../support/client_tools.mjs';
import { EngineScene } from '../support/engine_scene.mjs';
import { launch } from '../support/fixture.mjs';
import { go } from './go_tools.mjs';
import { has, until } from '../support/inbox.mjs';
import { startMock } from '../support/kafka_server.mjs';
import { Scene } from '../support/scene.mjs';
import { newFolder, startSecured } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

const client = join(root, 'tools/client-go');

test('the module passes go test', () => go(client, ['test', '-count=1', './...']));

test('the client works with real nodes', async (t) => {
  const engine = await startMock(t);
  const node = Object.assign(await launch(t, engine.flags), { engine });
  const at = new EngineScene(t, node, 'go');
  await at.channelIn('parts', { numPartitions: 3 });
  for (const name of ['c', 'twice', 'follow', 'replies', 'plain'])
    await at.createChannel(name);
  await at.createChannel('short', { 'retention-events': 2 });
  await at.share({}, { reply: { uri: `${node.url}/go/replies` } });
  for (const [namespace, timeout] of [['brief', 'PT1S'], ['slow', 'PT2S'], ['cut', 'PT10M']]) {
    const own = new Scene(t, node, namespace);
    await own.createChannel('c');
    await own.share({}, { delivery: { timeout, retry: 3 } });
  }
  const admin = await startSecured(t, [], 'safe');
  await admin.createChannel();
  const kubeconfig = join(newFolder(t), 'kubeconfig');
  const { stdout } = await eventctl(admin.node, '-n', 'safe', 'kubeconfig', '-o', 'json',
    '--admin', '--data-dir', admin.node.dir);
  writeFileSync(kubeconfig, `\ufeff${stdout.replaceAll('\n', '\r\n')}`, 'utf16le');
  await go(join(root, 'tests/clients/go'), ['test', '-count=1', './live'], {
    TEST_URL: node.url, TEST_KUBECONFIG: kubeconfig,
    TEST_TLS_URL: admin.node.url, TEST_ACCESS: admin.node.file(''),
  });
});

test('the ingress builds outside the checkout, and goes on when its parts fail', async (t) => {
  const dir = newFolder(t);
  const own = join(dir, 'ingress');
  cpSync(client, join(dir, 'clone'), { recursive: true });
  cpSync(join(root, 'docs/examples/ingress_go'), own,
    { recursive: true, filter: (x) => !x.endsWith('go.mod') });
  for (const line of ['mod init ingress', 'mod edit -replace eventd.dev/eventd=../clone',
    'mod tidy', 'build -o bin/ ./...'])
    await go(own, line.split(' '));

  const at = new Scene(t, await launch(t), 'demo');
  const start = (role, ...words) => startProgram(t, join(own, 'bin', role),
    ['-id', ...words], { EVENTD_SERVER: at.node.url });
  const says = (child, line) => until(() => child.lines.join('\n'), line);
  const routes = join(own, 'routes.json');
  const c1 = start('controller', 'c1', '-routes', routes);
  await says(c1, /c1 leads/);
  const c2 = start('controller', 'c2', '-routes', routes);
  const [a1, a2] = [start('agent', 'a1'), start('agent', 'a2'), start('agent', 'a3', '-fail')];
  await says(a1, /a1 serves .*shop:8000/);
  await says(c2, /c2 sees \[a. a. a.\]/);
  writeFileSync(routes, '{"shop.example": "new:80"}');
  await until(() => at.http('POST', 'groups/controllers/holder/call?method=rollout'), { body: 2 });
  for (const line of [/a1 has 1 routes/, /a2 has 1 routes/, /a3 failed: .*port 80 is in use/])
    await says(c1, line);

  sendSignal(a2, 'SIGSTOP');
  c1.kill('SIGKILL');
  await says(c2, /c2 sees \[a[13] a[13]\] a2 lease-expired/);
  await says(c2, /c2 leads/);
  writeFileSync(routes, '{"shop.example": "newest:80"}');
  a2.kill('SIGCONT');
  await says(a2, /a2 serves .*newest:80/);
  a1.kill('SIGTERM');
  await says(c2, /a1 left/);
  has(await until(() => a1.exitCode, Number.isInteger), 0);
});
