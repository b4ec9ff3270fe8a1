// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An event that a URL does not take stops no other event of its source, and is not lost.

import { appendFileSync, renameSync, rmSync } from 'node:fs';
import test from 'node:test';

import { settled, startCluster } from '../support/cluster.mjs';
import { withEngine } from '../support/engine_scene.mjs';
import { alsoInSoak, inFolder, launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef } from '../support/scene.mjs';
import { startApi } from '../support/source_tools.mjs';
import { origins } from './contract_origins.mjs';

const lines = (word, count) => range(count).map((n) => `${word} ${n}`);
const never = new Promise(() => {});

/** A URL that answers `bad` to each text with that word. It lists what it has `taken`. */
async function pickySink(t, textOf = String) {
  const sink = { bad: 500, taken: [] };
  const { url } = await startApi(t, async (call) => {
    const text = textOf(call.text);
    const status = text.includes('bad') ? await sink.bad : 204;
    if (status === 204)
      sink.taken.push(text);
    return { status };
  });
  return Object.assign(sink, { to: { uri: url } });
}

/** Starts a FileSource that sends the lines of a log to a picky sink. */
const begin = (t, start = (flags) => launch(t, flags)) => inFolder(t, async (directory) => {
  const at = new Scene(t, await start(['--file-dir', directory]));
  const sink = await pickySink(t);
  await at.create('FileSource', 's', { spec: { directory, mode: 'Lines', sink: sink.to } });
  const shows = (eventd, ready = 'True') => until(async () => (await at.get(at.pathOf('FileSource', 's'))).status,
    { eventd, conditions: (all) => all?.some((x) => x.type === 'Ready' && (!ready || x.status === ready)) });
  const write = (texts) => appendFileSync(`${directory}/log`, `${texts.join('\n')}\n`);
  return { at, sink, shows, write, remove: () => rmSync(`${directory}/log`) };
});

/** Lets a good line pass a bad one, and deletes their log. */
async function passBadLine({ shows, write, remove }) {
  write(['bad']);
  await shows({ retrying: 1 }, null);
  write(['good']);
  await shows({ events: 1, pending: 1, oldestWaiting: { reason: 'Retrying', since: /^20/, message: /500/ } });
  remove();
}

const passes = (all) => async (t) => {
  const { sink, shows, write } = await begin(t);
  const good = all.filter((x) => !x.includes('bad')).length;
  write(all);
  for (const tenth of range(10, 1))
    await until(() => sink.taken.length, (n) => n >= good * tenth / 10);
  await shows({ events: good, pending: all.length - good }, null);
  sink.bad = 204;
  await shows({ events: all.length, pending: 0, delivery: 'OK', oldestWaiting: undefined });
  has([sink.taken.length, new Set(sink.taken).size], [all.length, all.length]);
};

const outlasts = (signal) => async (t) => {
  const scene = await begin(t);
  const { at: { node }, sink } = scene;
  await passBadLine(scene);
  node.child.kill(signal);
  await node.ended;
  sink.bad = 204;
  await node.start();
  await until(() => sink.taken, ['good', 'bad']);
};

test('a FileSource with bad lines', { concurrency: 4, ...alsoInSoak }, (suite) => Promise.all([
  suite.test('passes one in ten', passes(range(3_000).map((n) => `${n % 10 ? 'good' : 'bad'} ${n}`))),
  suite.test('passes a run of several batches', passes([...lines('bad', 2_500), ...lines('good', 20)])),
  suite.test('sends 100 000 after one', soakOnly, passes(['bad', ...lines('good', 100_000)])),
  suite.test('keeps one through a stop', outlasts('SIGTERM')),
  suite.test('keeps one through a crash', outlasts('SIGKILL')),

  suite.test('keeps one through a failover', async (t) => {
    let leader;
    const scene = await begin(t, async (flags) => {
      const { nodes } = await startCluster(t, [...flags, '--shards', '1']);
      const id = (await settled(nodes[0])).shards[0].leader;
      leader = nodes[id - 1];
      return nodes[id % 3];
    });
    await passBadLine(scene);
    leader.child.kill('SIGKILL');
    await leader.ended;
    scene.sink.bad = 204;
    await until(() => scene.sink.taken.includes('bad'));
  }),

  suite.test('gives one to its new sink', async (t) => {
    const scene = await begin(t);
    const { at } = scene;
    await Promise.all([passBadLine(scene), at.createChannel()]);
    await at.patch('FileSource', 's', { spec: { sink: { uri: null, ref: channelRef('c') } } });
    await until(() => at.get('channels/c/events'), [{ data: 'bad', type: 'dev.eventd.file.line' }]);
  }),

  suite.test('stops reading at its limit, and says so', async (t) => {
    const { shows, write } = await begin(t);
    write(lines('bad', 30_000));
    await shows({ pending: (n) => n <= 11_000, oldestWaiting: { blocks: 'Limit' } }, 'False');
  }),

  suite.test('shows a sink that hangs', async (t) => {
    const { sink, shows, write } = await begin(t);
    sink.bad = never;
    write(lines('bad', 50));
    await shows({ pending: 50, oldestWaiting: { reason: 'InLine', since: /^20/ } });
  }),

  suite.test('shows a sink that is down', async (t) => {
    const { at, shows, write } = await begin(t);
    let close;
    const { url } = await startApi({ after: (hook) => close = hook }, () => ({}));
    await at.patch('FileSource', 's', { spec: { sink: { uri: url } } });
    await shows({ pending: 0 });
    close();
    write(lines('bad', 50));
    await shows({ pending: 50, delivery: /^Failing/, oldestWaiting: { reason: 'SubscriberDown' } }, 'False');
  }),
]));

/** Returns the settings with which a source promises no order. */
const unordered = (queueName) => ({
  KafkaSource: { ordering: 'unordered' },
  RabbitmqSource: { rabbitmqResourcesConfig: { queueName, predeclared: true, parallelism: 2 } },
});

for (const [name, { kind, skip, start, open }] of Object.entries(origins)) {
  const it = withEngine(`a bad message of ${name}`, async (t) => ({ flags: [], server: skip || await start(t) }));
  it('stops no other, and arrives once', async (at, { server }) => {
    const origin = await open(at, server);
    const sink = await pickySink(at.t, (text) => text.includes('Data') ? atob(JSON.parse(text).Data) : text);
    const shows = (eventd) => at.reaches(kind, 's', { eventd });
    await origin.create();
    await origin.attach({ sink: sink.to, ...unordered(at.namespace)[kind] });
    await origin.write(['"bad"']);
    await shows({ retrying: 1 });
    await origin.write(range(5).map(String));
    await shows({ events: 5, pending: 1 });
    await origin.redeliver?.();
    await origin.write(['5']);
    await shows({ events: 6, pending: 1 });
    sink.bad = 204;
    await shows({ events: 7, pending: 0 });
    await until(async () => {
      await origin.redeliver?.();
      return origin.confirmed();
    }, 7);
    has(sink.taken.filter((x) => x.includes('bad')).length, 1);
  }, { skip });
}

test('a log that is rotated before its first line has arrived is found again', (t) => inFolder(t, async (directory) => {
  const at = new Scene(t, await launch(t, ['--file-dir', directory]));
  const sink = await pickySink(t);
  appendFileSync(`${directory}/log`, 'old\n');
  // The sink speaks no TLS, so the source gets no connection.
  const uri = sink.to.uri.replace('http:', 'https:');
  await at.create('FileSource', 's', { spec: { directory, pattern: 'log', mode: 'Lines', sink: { uri } } });
  await until(() => at.get(at.pathOf('FileSource', 's')), { status: { eventd: { pending: 1 } } });
  at.node.child.kill('SIGKILL');
  await at.node.ended;
  renameSync(`${directory}/log`, `${directory}/log.1`);
  appendFileSync(`${directory}/log`, 'new\n');
  await at.node.start();
  await at.patch('FileSource', 's', { spec: { sink: sink.to } });
  await until(() => [...sink.taken].sort(), ['new', 'old']);
}));
