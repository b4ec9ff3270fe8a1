// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the command line tools report, and the files of the Debian package.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';

import { root, run } from '../support/client_tools.mjs';
import { binDir, launch, patientServer, soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { channelRef, events, onOneNode } from '../support/scene.mjs';
import { newFolder, replaceFile } from '../support/secured.mjs';

/** Runs a command line, and returns `code`, `stdout` and `stderr`. */
async function tool(server, line) {
  const [name, ...words] = line.split(' ');
  const { code = 0, stdout, stderr }
    = await run(join(binDir, name), ['--server', server, ...words]).catch((x) => x);
  return { line, code, stdout, stderr };
}

const it = onOneNode('the tools');

it('they keep the path of a proxy', async (at) => {
  const proxy = patientServer((asked, answer) => {
    const { url, method, headers } = asked;
    if (!url.startsWith('/bus/'))
      return answer.writeHead(404).end();
    asked.pipe(request(at.node.url + url.slice('/bus'.length), { method, headers },
      (x) => x.pipe(answer.writeHead(x.statusCode, x.headers))));
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  at.t.after(() => proxy.close());
  const base = `http://127.0.0.1:${proxy.address().port}/bus`;
  await at.createChannel();
  for (const [line, stdout] of [
    [`eventctl publish ${at.namespace}/c --id first`, '0\n'],
    [`eventctl get channels -n ${at.namespace} -o name`, /\/c$/m],
    [`replay --channel ${at.namespace}/c --output -`, /"first"/],
    ['eventctl kubeconfig', (x) => x.includes(base)],
  ])
    has(await tool(`${base}/`, line), { code: 0, stdout });
});

it('replay does not count the duplicates that a channel drops', async (at) => {
  await Promise.all([at.createChannel(), at.createChannel('copy')]);
  await at.publish(events(3));
  await at.publish(events(1), 'copy');
  const replay = (to) => tool(at.node.url, `replay --channel ${at.namespace}/c ${to}`);
  has(await replay(`--into ${at.namespace}/copy`),
    { code: 6, stderr: /replayed 2 events.*duplicates: 1;/s });
  has(await replay(`--sink ${at.node.url}/${at.namespace}/copy`),
    { code: 6, stderr: /replayed 0 events.*duplicates: 3;/s });
});

it('an event that is far too large is refused, and not unreachable', async (at) => {
  await at.createChannel();
  const file = replaceFile(join(newFolder(at.t), 'large'), Buffer.alloc(24 << 20, 0xff));
  has(await tool(at.node.url, `eventctl publish ${at.namespace}/c --data @${file}`),
    { code: 4, stderr: /payload_too_large/ });
});

it('a Subscription of 2019 is paused and resumed, from a file with CR', async (at) => {
  await at.createChannel();
  const file = replaceFile(join(newFolder(at.t), 'old.yaml'), [
    '# Lines end with CR.', 'apiVersion: eventing.knative.dev/v1alpha1', 'kind: Subscription',
    'metadata:', '  name: old', 'spec:', `  channel: ${JSON.stringify(channelRef('c'))}`,
    '  subscriber: {uri: "http://127.0.0.1:1/"}'].join('\r'));
  const eventctl = (line) => tool(at.node.url, `eventctl ${line} -n ${at.namespace}`);
  for (const line of [`apply -f ${file}`, 'subscription pause old', 'subscription resume old'])
    has(await eventctl(line), { code: 0 });
  await until(() => eventctl('subscription seek old --to earliest'), { code: 0 });
  has(await eventctl('subscription pause none'), { code: 3 });
});

it('eventd-bench measures sessions, and says what it cannot measure', async (at) => {
  const eventd = at.node.url;
  const bench = (line, server = eventd) => run(join(binDir, 'eventd-bench'), line.split(' '),
    { env: { ...process.env, EVENTD_SERVER: server } }).catch((x) => x);
  const briefly = '--warmup 0 --duration 0.05';
  const measure = (what) => bench(`session ${what} ${briefly}`);
  has(await bench('session call', `${eventd}/bus`), { code: 2, stderr: /neither https nor a path/ });
  for (const what of ['pipeline', 'crowd --clients 2'])
    has(await measure(what), { code: 3, stderr: /there is no channel default\/bench \(not_found\)\n$/ });
  has(await bench('publish --duration 86400'),
    { code: 1, stderr: /there is no channel default\/bench; create it with .* \(not_found\)\n$/ });
  const file = replaceFile(join(newFolder(at.t), 'bench.json'), JSON.stringify(
    { apiVersion: 'messaging.knative.dev/v1', kind: 'Channel', metadata: { name: 'bench' } }));
  has(await tool(eventd, `eventctl apply -f ${file}`), { code: 0 });
  await until(() => tool(eventd, 'eventctl publish default/bench'), { code: 0 });
  for (const what of ['pipeline --in-flight 8', 'call --in-flight 8', 'crowd --clients 120'])
    has(await measure(what), { stdout: /"events":[1-9]/, stderr: '' });
  has(await bench(`publish --batch 5 ${briefly}`), { stderr: /^warning: .* without --mode batch/ });
  has(await bench(`publish --pid 99999999 ${briefly}`), { stderr: /^warning: there is no process 99999999.*\n$/ });
  has(await bench(`load --events 3 --payloads ${file}`), { stdout: /"events":3,/, stderr: '' });
  has(await bench('load --payloads /dev/null'), { code: 2, stderr: /is empty/ });
  has(await bench('verify --acked /dev/null --channel default/bench'), { stderr: /^warning: .* no events/ });
});

test('tools/bench/cluster measures three nodes through delayed links', soakOnly, async () => {
  const flags = '--only eventd replay --round-trips 2 --runs 1 --seconds 1 --warmup 0 --events 1000';
  has(await run(join(root, 'tools/bench/cluster'), ['--bin', binDir, '--dir', '/var/tmp', ...flags.split(' ')]),
    { stdout: /the leader: [1-9].*\n.*round trip of 2 ms \| \d/ });
});

test('tools/bench/payloads measures with and without compression', soakOnly, async () => {
  const flags = '--only single backlog --servers eventd none --sizes 8 --seconds 1 --mb 5';
  has(await run(join(root, 'tools/bench/payloads'), ['--bin', binDir, '--dir', '/var/tmp', ...flags.split(' ')]),
    { stdout: /no compression \| [1-9].*backlog.*no compression \| \d/s });
});

test('tools/bench/payloads measures replays, also beside publishers', soakOnly, async () => {
  const flags = '--only replay replay-beside --servers eventd tool --sizes 8 --seconds 1 --mb 5';
  has(await run(join(root, 'tools/bench/payloads'), ['--bin', binDir, '--dir', '/var/tmp', ...flags.split(' ')]),
    { stdout: /replay to a file \| [1-9].*replay-beside.*eventd \| \d/s });
});

test('the eventd.yaml of the package has every option, with a default that works', async (t) => {
  const eventd = join(binDir, 'eventd');
  const { stdout: config } = await run(join(root, 'tools/debian/default-config'), [eventd]);
  const names = (text, pattern) => [...text.matchAll(pattern)].map((x) => x[1]);
  const flags = names((await run(eventd, ['--help'])).stdout, /^ {2}--([a-z-]+)/gm);
  const onlyFlags = ['config', 'restore', 'restore-only', 'pause-deliveries', 'salvage', 'prepare-downgrade', 'version'];
  assert.deepEqual(names(config, /^# [^-].*\n#?([a-z-]+):/gm), flags.filter((x) => !onlyFlags.includes(x)));
  assert.match(config, /^#shards: 8$/m);
  const file = replaceFile(join(newFolder(t), 'eventd.yaml'), config.replace(/^#([a-z-]+: )/gm, '$1'));
  await launch(t, ['--config', file]);
});
