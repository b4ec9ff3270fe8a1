// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs the commands of some pages, and compares what they print with the page.
// examples.test.mjs has the workers of the job queue.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { play, startShell } from '../../kubectl/session.mjs';
import { stepsOfPage } from '../../kubectl/steps.mjs';
import { eventctl, root } from '../support/client_tools.mjs';
import { freePort, launch } from '../support/fixture.mjs';

const read = (page) => readFileSync(join(root, 'docs', page), 'utf8');

async function playPage(t, { url }, text, env) {
  const shell = await startShell(t, { kubectl: 'current', url, env: {
    EVENTD_TOKEN_FILE: '', EVENTD_CA: '', PYTHONDONTWRITEBYTECODE: '1', ...env } });
  assert.equal(await shell.run(`cd '${root}'`), '');
  const steps = stepsOfPage(text);
  assert.ok(steps.length > 1);
  await play(t, shell, steps);
}

test('the tutorial of the job queue ends with a job for tomorrow', async (t) => {
  const node = await launch(t);
  await eventctl(node, 'apply', '-f', 'docs/examples/job_queue/queue.yaml');
  const [section] = read('tutorial/job-queue.md').match(/## Schedule a job for tomorrow.*?\n## /s);
  await playPage(t, node, section.replace(/\d{4}-\d\d-\d\d [\d:.]+/, '...'));
});

test('the tutorial about event sourcing overdraws nothing, and rebuilds its projection', async (t) => {
  // The projection is stopped when it has printed the newest event, and not after a time.
  const project = `project() {
    python3 docs/examples/event_sourcing/projection.py "$db" >"$db.out" &
    soon grep "^1:$1 " "$db.out"; kill $!; wait $! 2>/dev/null; cat "$db.out"; rm "$db.out"
  }`;
  const newest = [5, 6, 6];
  await playPage(t, await launch(t), read('tutorial/event-sourcing.md')
    .replace(/^(export PATH=|eventd ).*\n/gm, '')
    .replace(/^db=.*/m, 'db=$HOME/balances.db')
    .replace(/^project\(\).*/m, () => project)
    .replace(/^project(?=$| \|)/gm, () => `project ${newest.shift()}`)
    .replace('1:5 bob', '1:5 ...')
    .replace(/^## Clean up.*/ms, ''));
});

test('a worker runs inside an asyncio program', async (t) => {
  await playPage(t, await launch(t), read('how-to/asyncio.md').replace(/^400 .*/m, '...\n$&'),
    { PYTHONPATH: join(root, 'tools/client-python') });
});

test('the tutorial about webhooks receives, fails, fixes and replays', async (t) => {
  const [node, port] = await Promise.all([launch(t), freePort()]);
  const waits = [
    'soon has \'"delivered": 1\' eventctl get subscription billing -o json; soon has evt_2 eventctl failed list billing',
    'soon has \'"delivered": 2\' eventctl get subscription billing -o json',
  ];
  await playPage(t, node, read('tutorial/webhooks.md')
    .replaceAll('127.0.0.1:8080', new URL(node.url).host)
    .replace(/\b9101\b/g, port)
    // A replay's name is random, and the service may print before eventctl does.
    .replace(/^(subscription.*(created|again)|billing-\w+)\n/gm, '')
    .replace(/^booked .*/gm, '...\n$&\n...')
    .replace(/\$!; sleep 1$/gm, () => `$!; soon listens ${port}`)
    .replace(/^kill \$billing$/m, '$&; wait $billing 2>/dev/null')
    .replace(/^sleep \d+$/gm, () => waits.shift()));
});

test('the tutorial about functions starts a Service, and sends it only paid orders', async (t) => {
  const node = await launch(t, ['--program-dir', join(root, 'docs/examples/services')]);
  await playPage(t, node, read('tutorial/function.md')
    .replace(/^(eventd --|ready ).*\n/gm, '')
    .replaceAll('127.0.0.1:8080', new URL(node.url).host)
    .replace(/^sleep 1\n(.*)/m, 'soon has order $1\n$1'));
});

test('the first screen of the README publishes, delivers and replays', async (t) => {
  const [port, sinkPort] = [await freePort(), await freePort()];
  const url = `http://127.0.0.1:${port}`;
  const [section] = read('../README.md').match(/^Start a node.*?^The console/ms);
  const waits = [`soon eventctl get namespaces; soon listens ${sinkPort}`, 'soon has \'"delivered": 1\' eventctl get subscription billing -o json'];
  const shell = await startShell(t, { kubectl: 'current', url, config: '', env: { EVENTD_LISTEN: `127.0.0.1:${port}`, KUBECONFIG: '' } });
  const [step] = stepsOfPage(section.replace(/\b8080\b/g, port).replace(/\b9101\b/g, sinkPort).replace(/^sleep \d+$/gm, () => waits.shift()));
  // The subscriber may print before curl does, so curl's line waits in a file.
  const command = step.command.replace(/^(curl .*)\n(.*)/m, '$1 -s >answer\n$2\ncat answer');
  const [answer, delivery, stored] = step.output.split('\n');
  await play(t, shell, [{ command, output: ['...', delivery, answer, stored.replace(/20\d\d-[^"]*/, '...'), '...'].join('\n') }]);
});
