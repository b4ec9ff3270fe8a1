// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A source keeps the events that its sink refuses: docs/how-to/failed-events.md.

import { appendFileSync, rmSync } from 'node:fs';
import test from 'node:test';

import { run } from '../commands/command_tools.mjs';
import { settled, startCluster } from '../support/cluster.mjs';
import { inFolder, launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef } from '../support/scene.mjs';
import { startApi } from '../support/source_tools.mjs';

/** Starts a FileSource whose URL answers `sink.bad` to each line with that word. */
const begin = (t, start = (flags) => launch(t, flags)) => inFolder(t, async (directory) => {
  const at = new Scene(t, await start(['--file-dir', directory]));
  const sink = { bad: 422, taken: [] };
  const { url } = await startApi(t, ({ text }) => {
    const status = text.includes('bad') ? sink.bad : 204;
    if (status === 204)
      sink.taken.push(text);
    return { status };
  });
  await at.create('FileSource', 's', { spec: { directory, mode: 'Lines', sink: { uri: url } } });
  const statusOf = async () => (await at.get(at.pathOf('FileSource', 's'))).status;
  const eventctl = (line) => run(`eventctl --server ${at.node.url} -n ${at.namespace}`, line);
  return {
    at, sink, eventctl, statusOf,
    shows: (eventd) => until(statusOf, { eventd }),
    output: async (line) => has(await eventctl(line), { code: 0 }).out,
    write: (texts) => appendFileSync(`${directory}/log`, `${texts.join('\n')}\n`),
    remove: () => rmSync(`${directory}/log`),
  };
});

/** Lets two lines fail, and deletes their log. */
async function failTwo({ at, write, shows, remove }) {
  write(['bad 1', 'good', 'bad 2']);
  await shows({ events: 1, failed: 2, pending: 0, position: Boolean });
  // The answer to a change comes when the whole position is durable.
  await at.http('POST', 'filesources/s/failed/retry?until=1h');
  remove();
}

const claims = {
  'are listed, resent and forgotten after a crash': async (t) => {
    const scene = await begin(t);
    const { at: { node }, sink, output, eventctl, shows } = scene;
    await failTwo(scene);
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
    const item = { type: 'dev.eventd.file.line', state: 'failed', status: 422, attempts: 1 };
    const { items } = has(JSON.parse(await output('failed list filesource/s')), { total: 2, items: [item, item] });
    await until(() => output('describe filesource s'), /Oldest failures:[^]*failed +status 422/);
    await until(async () => (await fetch(`${node.url}/metrics`)).text(), /^eventd_source_failed_events\{.*\} 2$/m);
    await until(() => output('get filesources -o table'), /DELIVERY +PENDING +OLDEST +FAILED\n.* OK +0 +2\n/);
    sink.bad = 204;
    has(await output(`failed retry filesource s --id ${items[0].id}`), /sends 1 failed event again/);
    await shows({ failed: 1 });
    has(await output('failed forget filesource/s'), /has forgotten 1 failed event/);
    await shows({ failed: 0 });
    has(sink.taken.length, 2);
    has(await eventctl(`failed retry filesource/s --offset ${items[1].offset}`), { code: 3 });
    has(await eventctl('failed list pingsource/s'), { code: 3, err: /no PingSource 's'/ });
  },

  'are reached from any node, also after a failover': async (t) => {
    let leader;
    const scene = await begin(t, async (flags) => {
      const { nodes } = await startCluster(t, [...flags, '--shards', '1']);
      const id = (await settled(nodes[0])).shards[0].leader;
      leader = nodes[id - 1];
      return nodes[id % 3];
    });
    await failTwo(scene);
    has(await scene.at.get('filesources/s/failed'), { total: 2, items: [{ status: 422 }, { status: 422 }] });
    leader.child.kill('SIGKILL');
    await leader.ended;
    scene.sink.bad = 204;
    await until(() => scene.at.http('POST', 'filesources/s/failed/retry'), { status: 202 });
    await until(() => scene.sink.taken.toSorted(), ['bad 1', 'bad 2', 'good']);
  },

  'go to a new sink on request': async (t) => {
    const scene = await begin(t);
    const { at, output, shows, statusOf } = scene;
    await Promise.all([failTwo(scene), at.createChannel()]);
    await at.patch('FileSource', 's', { spec: { sink: { uri: null, ref: channelRef('c') } } });
    await until(statusOf, { observedGeneration: 2, eventd: { events: 0, failed: 2 } });
    await output('failed retry filesource/s');
    await shows({ events: 2, failed: 0 });
    has((await at.get('channels/c/events')).map((x) => x.data).toSorted(), ['bad 1', 'bad 2']);
  },

  'are counted when the source is deleted, even if it cannot run': async (t) => {
    const scene = await begin(t);
    await failTwo(scene);
    await scene.at.patch('FileSource', 's', { spec: { sink: { uri: null, ref: channelRef('none') } } });
    await until(() => scene.eventctl('failed list filesource/s'), { err: /cannot start/ });
    await scene.shows({ failed: 2 });
    has(await scene.eventctl('delete filesource s'), { code: 0, err: /is deleted with 2 failed events/ });
  },

  'are not lost when their list is full': async (t) => {
    const { sink, write, statusOf, output, shows } = await begin(t);
    write(range(50).map((n) => `bad ${n} ${'x'.repeat(200_000)}`));
    await until(statusOf, { conditions: (all) => all?.some((x) => x.reason === 'FailedListFull') });
    await shows({ retrying: Boolean, oldestWaiting: { reason: 'Retrying', message: /list of failed events is full/ } });
    sink.bad = 204;
    await output('failed retry filesource/s');
    await shows({ events: 50, failed: 0 });
    has(new Set(sink.taken).size, 50);
  },

  'are dropped if an annotation says so': async (t) => {
    const { at, write, shows, statusOf } = await begin(t);
    await at.patch('FileSource', 's', { metadata: { annotations: { 'eventd.dev/keep-failed': 'false' } } });
    await until(statusOf, { observedGeneration: 2, conditions: (all) => all.every((x) => x.status === 'True') });
    write(['bad']);
    await shows({ refused: 1, failed: 0, delivery: 'Failing' });
    const misspelt = { metadata: { annotations: { 'eventd.dev/keep-failed': 'no' } } };
    has(await at.patch('FileSource', 's', misspelt), { status: 422, body: { detail: /keep-failed must be/ } });
  },
};

test('the failed events of a FileSource', { concurrency: 4 },
  (suite) => Promise.all(Object.entries(claims).map(([claim, body]) => suite.test(claim, body))));
