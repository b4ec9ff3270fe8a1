// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs the steps in the text files of this folder, with real programs.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { canRunContainers, imagePrefix, makeImage, removeImages } from '../e2e/support/containers.mjs';
import { freePort, launch, soakOnly, startNode } from '../e2e/support/fixture.mjs';
import {
  here, kubectls, play, read, startAlone, startShell, startThree,
} from './session.mjs';
import { stepsOfPage } from './steps.mjs';

const commands = {
  old: read('commands.txt'),
  current: [...read('commands.txt'), ...read('commands_current.txt')],
};

async function runSteps(t, steps, kubectl, start) {
  const server = await start(t);
  const shell = await startShell(t,
    { kubectl, url: server.url, folders: ['shop', 'knative'] });
  await play(t, shell, steps, server.failOver);
}

for (const kubectl of kubectls) {
  test(`every command of the ${kubectl} kubectl works with one node`,
    (t) => runSteps(t, commands[kubectl], kubectl, startAlone));
  test(`every command of the ${kubectl} kubectl works with three nodes`, soakOnly,
    (t) => runSteps(t, commands[kubectl], kubectl, startThree));
  test(`the ${kubectl} kubectl creates and describes a quota`,
    (t) => runSteps(t, read('quota.txt'), kubectl, startAlone));
  test(`the ${kubectl} kubectl creates, changes and scales a Deployment`,
    (t) => runSteps(t, read('deployment.txt'), kubectl,
      (own) => launch(own, ['--program-dir', '/usr/bin'])));
  // These use few commands, which the first test has shown for both versions.
  const options = kubectl === 'old' ? soakOnly : {};
  test(`the ${kubectl} kubectl applies Knative's manifests`, options,
    (t) => runSteps(t, read('knative.txt'), kubectl, startAlone));
  test(`the ${kubectl} kubectl routes events through a Broker and flows`, options,
    (t) => runSteps(t, read('flows.txt'), kubectl, startAlone));
}

test('it does not matter how a manifest was saved',
  (t) => runSteps(t, read('saved.txt'), 'current', startAlone));

/** What each `sleep` of the tutorial waits for, in their order. */
const tutorialWaits = [
  "soon has 1 kubectl get subscription billing -o jsonpath='{.status.eventd.delivered}'",
  // The Event may come a report later than the status, and DeliveryResumed needs it.
  'soon has Failing kubectl get subscription billing && soon has DeliveryFailed kubectl describe subscription billing',
  'soon has DeliveryResumed kubectl describe subscription billing',
];

/** Returns the steps of the tutorial, with conditions in place of its sleeps. */
function readTutorial(url, sinkPort) {
  const waits = [...tutorialWaits];
  const page = readFileSync(join(here, '../../docs/tutorial/knative.md'), 'utf8')
    .replaceAll('127.0.0.1:8080', new URL(url).host)
    .replaceAll('127.0.0.1:9101', `127.0.0.1:${sinkPort}`)
    .replace(/RefNotFound .*/, 'RefNotFound ...') // Statistics may be a second old.
    .replace(/^eventd-bench sink .*&$/gm, (line) => `${line}\nsoon listens ${sinkPort}`)
    .replace(/^kill \$!$/gm, (line) => `${line} && { wait $! 2>/dev/null || true; }`)
    .replace(/^sleep \d+$/gm, () => waits.shift() ?? assert.fail('a sleep has no wait'));
  assert.deepEqual(waits, []);
  return stepsOfPage(page);
}

test('every command of the tutorial prints what the page says', async (t) => {
  const server = await startAlone(t);
  const shell = await startShell(t, { kubectl: 'current', url: server.url });
  await play(t, shell, readTutorial(server.url, await freePort()));
});

/** Plays Knative's walk-through of 2019, with `container` in place of its image. */
async function playFunction(t, flags, container) {
  const { url } = await startNode(t, flags);
  const page = readFileSync(join(here, 'walk_through.md'), 'utf8')
    .replaceAll('127.0.0.1:8080', new URL(url).host)
    .replace(/image: .*/, container)
    .replace(/^pod=/m, 'soon has Running kubectl get pods\n$&')
    .replace(/^sleep \d+$/m, 'soon has SubscriptionReconciled kubectl logs "$pod"');
  await play(t, await startShell(t, { kubectl: 'current', url }), stepsOfPage(page));
}

test("Knative's walk-through works with a script", (t) => {
  const folder = join(here, '../../docs/examples/services');
  return playFunction(t, ['--program-dir', folder], `command: [${folder}/echo.py]`);
});

const echoInShell = `
cat >/tmp/echo <<'END'
#!/bin/sh
length=0
while read -r name value && [ "\${#name}" -gt 1 ]; do
  case $name in [Cc]ontent-[Ll]ength:) length=\${value%?} ;; esac
done
body=$(head -c "$length")
[ -z "$body" ] || echo "$body" >&2
printf 'HTTP/1.1 200 OK\\r\\nConnection: close\\r\\n\\r\\n%s' "$body"
END
chmod +x /tmp/echo
exec nc -ll -p "$PORT" -e /tmp/echo`;

test("Knative's walk-through works with an image",
  { skip: canRunContainers() !== true && canRunContainers() }, async (t) => {
    const image = makeImage('echo', { script: echoInShell });
    await playFunction(t, ['--container-runtime', 'podman', '--allow-image', imagePrefix],
      `image: ${image}`).finally(removeImages);
  });

test("Kubernetes' client for Python lists, watches and applies", async (t) => {
  const server = await startAlone(t);
  const shell = await startShell(t, { kubectl: 'current', url: server.url });
  assert.equal(await shell.run(`'${join(here, 'python_client.py')}'`), '');
});
