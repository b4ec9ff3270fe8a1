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

/** What each `sleep` of the tutorial waits for, in their order. */
const tutorialWaits = [
  "soon has 1 kubectl get subscription billing -o jsonpath='{.status.eventd.delivered}'",
  'soon has DeliveryFailed kubectl describe subscription billing',
  'soon has DeliveryResumed kubectl describe subscription billing',
  `soon has AddressUnknown eventctl read default/happenings
   id=$(eventctl read default/happenings | grep AddressUnknown | grep -oP '"id":"\\K[^"]+')
   soon grep -F "$id" display.log`,
];

/** The tutorial for a busy machine: it waits for its sink and events as a reader would. */
function readTutorial(url, sinkPort) {
  const waits = [...tutorialWaits];
  const page = readFileSync(join(here, '../../docs/tutorial/knative.md'), 'utf8')
    .replaceAll('127.0.0.1:8080', new URL(url).host)
    .replaceAll('127.0.0.1:9101', `127.0.0.1:${sinkPort}`)
    .replace(/^eventd-bench sink .*&$/gm, (line) => `${line}\nsoon listens ${sinkPort}`)
    .replace(/^kill \$!$/gm, (line) => `${line} && { wait $! 2>/dev/null || true; }`)
    .replace(/^sleep \d+$/gm, () => waits.shift() ?? assert.fail('a sleep has no wait'));
  assert.deepEqual(waits, []);
  return stepsOfPage(page);
}

test('every command of the tutorial prints what the page says', async (t) => {
  const server = await servers['one node'](t);
  const shell = await startShell(t, { kubectl: 'current', url: server.url });
  await play(t, shell, readTutorial(server.url, await freePort()));
});

test("Kubernetes' client for Python lists, watches and applies", async (t) => {
  const server = await servers['one node'](t);
  const shell = await startShell(t, { kubectl: 'current', url: server.url });
  assert.equal(await shell.run(`'${join(here, 'python_client.py')}'`), '');
});
