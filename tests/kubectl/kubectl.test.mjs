// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The stories in the text files of this folder, with real programs.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { freePort } from '../npm/cluster.mjs';

import { here, kubectls, play, read, servers, startShell } from './session.mjs';
import { stepsOfPage } from './story.mjs';

const commands = {
  old: read('commands.txt'),
  current: [...read('commands.txt'), ...read('commands_current.txt')],
};

async function tell(t, steps, kubectl, start) {
  const server = await start(t);
  const shell = await startShell(t,
    { kubectl, url: server.url, folders: ['shop', 'knative'] });
  await play(t, shell, steps, server.failOver);
}

for (const kubectl of kubectls) {
  for (const [name, start] of Object.entries(servers)) {
    test(`every command of the ${kubectl} kubectl works with ${name}`,
      (t) => tell(t, commands[kubectl], kubectl, start));
  }
  test(`the ${kubectl} kubectl applies Knative's manifests`,
    (t) => tell(t, read('knative.txt'), kubectl, servers['one node']));
  test(`the ${kubectl} kubectl routes events through a Broker and flows`,
    (t) => tell(t, read('flows.txt'), kubectl, servers['one node']));
}

test('it does not matter how a manifest was saved',
  (t) => tell(t, read('saved.txt'), 'current', servers['one node']));

test('every command of the tutorial prints what the page says', async (t) => {
  const server = await servers['one node'](t);
  const page = readFileSync(join(here, '../../docs/tutorial/knative.md'), 'utf8')
    .replaceAll('127.0.0.1:8080', new URL(server.url).host)
    .replaceAll('127.0.0.1:9101', `127.0.0.1:${await freePort()}`);
  const shell = await startShell(t, { kubectl: 'current', url: server.url });
  await play(t, shell, stepsOfPage(page));
});

test("Kubernetes' client for Python lists, watches and applies", async (t) => {
  const server = await servers['one node'](t);
  const shell = await startShell(t, { kubectl: 'current', url: server.url });
  assert.equal(await shell.run(join(here, 'python_client.py')), '');
});
