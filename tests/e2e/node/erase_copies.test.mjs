// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An erase reaches every copy that eventd has, and can be proved afterwards.

import assert from 'node:assert/strict';
import { appendFileSync, rmSync } from 'node:fs';
import test from 'node:test';

import { run } from '../commands/command_tools.mjs';
import { launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';
import { newFolder, startSecured } from '../support/secured.mjs';
import { startApi } from '../support/source_tools.mjs';
import { isInFiles, marker, markerCore } from '../support/stored_data.mjs';

const jsonLines = (text) => text.split('\n').filter(Boolean).map((line) => JSON.parse(line));

test('a marker is in no answer, delivery or file after an erase and a reclaim', async (t) => {
  const directory = newFolder(t);
  const at = new Scene(t, await launch(t, ['--file-dir', directory]));
  const eventctl = (...line) => run(`eventctl --server ${at.node.url} -n ${at.namespace}`, ...line);
  const person = marker('jo');
  const about = (id) => event(id, { subject: person, source: `/people/${encodeURIComponent(person)}`, data: { who: person } });
  let isBroken = true;
  const accepted = [];
  // It quotes the event in its answer, with the status that its path names.
  const { url } = await startApi(t, ({ text, path }) => {
    if (isBroken && text.includes(markerCore('jo')))
      return { status: Number(path.slice(-3)), body: text };
    accepted.push(text);
    return { status: 204 };
  });
  const sink = (status) => ({ uri: `${url}/${status}` });

  await Promise.all([at.createChannel(), at.createChannel('dead'), at.createChannel('memory', { durability: 'memory' })]);
  await at.create('Broker', 'b', {}, { 'event-types': 'true' });
  for (const [name, status, delivery] of [['failed', 422], ['retrying', 500], ['dead', 422, { deadLetterSink: { ref: channelRef('dead') } }]])
    await at.create('Subscription', name, { spec: { channel: channelRef('c'), subscriber: sink(status), delivery } }, { start: 'earliest' });
  for (const [name, status] of [['parked', 500], ['refused', 422]])
    await at.create('FileSource', name, { spec: { directory, mode: 'Lines', contentType: 'application/json', sink: sink(status) } });
  for (const log of ['c', 'memory', 'brokers/b'])
    await at.publish([about(1), event(2)], log);
  await publishLater(at, [about(3)], 'PT1H');
  appendFileSync(`${directory}/log`, `${JSON.stringify({ who: person })}\n{"who":"al"}\n`);
  await until(() => at.get('channels/dead/events'), { length: 1 });
  await until(() => at.get(at.pathOf('FileSource', 'refused')), { status: { eventd: { failed: 1 } } });
  const types = '/apis/eventing.knative.dev/v1beta2/namespaces/npm/eventtypes';
  await until(() => at.get(types), { items: { length: 1 } });
  has(await at.http('POST', 'subscriptions/retrying/replays', { from: 'earliest', filter: `TRY(data.who = '${person}')` }), { status: 201 });
  // A source reads on only when it has parked the line.
  appendFileSync(`${directory}/log`, '{"who":"later"}\n');
  await until(() => accepted.filter((x) => x.includes('later')).length, 2);
  rmSync(`${directory}/log`);
  has(jsonLines((await eventctl('read --all-channels --subject', [person])).out), { length: 4 });
  assert.ok(await isInFiles(at.node.dir, 'jo'));

  const { out } = await eventctl('erase --all-channels --yes --filter', [`TRY(data.who = '${person}')`]);
  const { id } = has(JSON.parse(out), { events: 6, delayedEvents: 1, problems: [] });
  has(await eventctl('reclaim'), { code: 0 });
  for (const path of [types, '/apis/eventd.dev/v1/replays', '/api/v1/events', '/api/v1/configmaps', `receipts/${id}`,
    at.pathOf('Subscription'), at.pathOf('FileSource'), 'channels/c/scheduled', 'brokers/b/events',
    ...['c', 'dead', 'memory'].map((name) => `channels/${name}/events`),
    ...['subscriptions/failed', 'subscriptions/retrying', 'filesources/parked', 'filesources/refused'].map((x) => `${x}/failed`)])
    assert.ok(!JSON.stringify(await at.get(path)).includes(markerCore('jo')), path);
  assert.ok(!await isInFiles(at.node.dir, 'jo'));

  isBroken = false;
  at.node.child.kill('SIGKILL');
  await at.node.ended;
  await at.node.start();
  await at.publish([about(1), event(4, { data: 'last' })]);
  appendFileSync(`${directory}/log`, '{"who":"last"}\n');
  await until(() => accepted.filter((x) => x.includes('last')).length, 5);
  assert.ok(!accepted.join().includes(markerCore('jo')));
});

test('--force needs both rights, and the receipt can be fetched by its id in the audit log', async (t) => {
  const admin = await startSecured(t, [], 'npm');
  await admin.createChannel('c', { protect: 'true' });
  await admin.publish([event(0, { subject: 'jo' }), event(1)]);
  const eraser = await admin.account('eraser', ['create channels/erase']);
  const keeper = await admin.account('keeper', ['create channels/erase', 'patch channels']);
  const erase = (user, more) => user.http('POST', 'channels/c/erase', { subject: 'jo', receipt: 'case-1', ...more });
  has(await erase(keeper), { status: 403, body: { detail: /--force/ } });
  has(await erase(eraser, { force: true }), { status: 403, body: { detail: /permission to update/ } });
  has(await erase(keeper, { force: true }), { status: 200, body: { id: 'case-1', events: 1, forced: true, filter: /jo/ } });
  has(await erase(keeper, { force: true }), { status: 409 });
  has(await admin.http('DELETE', admin.pathOf('Channel', 'c')), { status: 403 });
  await admin.audited({ user: keeper.name, status: 200, reason: 'receipt case-1, forced' }, 'changes');
  for (const user of [keeper, admin])
    has(await user.get('receipts/case-1'), { complete: true, events: 1, filter: undefined });
  has(await eraser.http('GET', 'receipts/case-1'), { status: 403 });
  has(await run('eventctl -n npm erase --receipt case-1 --kubeconfig', admin.node.file('admin.kubeconfig')), { code: 0, out: /"case-1"/ });
});

for (const state of ['runs', 'cannot start'])
  test(`a source that ${state} keeps no erased event, even in a large position`, async (t) => {
    const directory = newFolder(t);
    const at = new Scene(t, await launch(t, ['--file-dir', directory]));
    const { url } = await startApi(t, () => ({ status: 422 }));
    const source = () => at.get(at.pathOf('FileSource', 'f'));
    await at.create('FileSource', 'f', { spec: { directory, mode: 'Lines', contentType: 'application/json', sink: { uri: url } } });
    // The second event is stored as a change of the position.
    for (const [i, who] of ['x'.repeat(100_000), marker('jo')].entries()) {
      appendFileSync(`${directory}/log`, `${JSON.stringify({ who })}\n`);
      await until(source, { status: { eventd: { failed: i + 1 } } });
    }
    await until(() => isInFiles(at.node.dir, 'jo'), true);
    rmSync(`${directory}/log`);
    const setSink = (sink) => at.patch('FileSource', 'f', { spec: { sink } });
    if (state === 'cannot start') {
      await setSink({ uri: null, ref: channelRef('gone') });
      await until(source, (x) => JSON.stringify(x.status).includes('RefNotFound'));
    }
    has(await at.http('POST', 'erase', { filter: 'data.woh = 1' }), { body: { complete: false } });
    has(await at.http('POST', 'erase', { filter: `data.who = '${marker('jo')}'` }), { body: { complete: true, events: 1 } });
    has(await run('eventctl reclaim --server', at.node.url), { code: 0 });
    assert.ok(!await isInFiles(at.node.dir, 'jo'));
    await setSink({ uri: url, ref: null });
    await until(() => at.http('GET', 'filesources/f/failed'), { body: { total: 1 } });
  });

test('a Replay that names the person goes, unless it has other events to send', async (t) => {
  const at = new Scene(t, await launch(t));
  const { url } = await startApi(t, ({ text }) => ({ status: text.includes('/shop') ? 500 : 204 }));
  await at.createChannel();
  await at.publish([event(0, { subject: 'jo' }), ...[1, 2].map((id) => event(id, { subject: 'al', source: '/shop' }))]);
  await at.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri: `${url}/SECRET` } } }, { start: 'earliest' });
  const replay = (filter) => at.http('POST', 'subscriptions/s/replays', { from: 'earliest', filter });
  const replays = () => at.get('/apis/eventd.dev/v1/replays');
  for (const filter of ['subject = \'jo\'', 'subject LIKE \'jo%\'', 'LOWER(subject) = \'jo\''])
    has(await replay(filter), { status: 201 });
  await until(replays, ({ items }) => items.every((x) => x.status?.eventd?.lag === 0));
  has(await at.http('POST', 'erase', { subject: 'jo', receipt: 'one' }),
    { body: { complete: true, logs: [{ deletedReplays: { length: 3 }, subscriptions: (all) => all.some((x) => x.subscriber.endsWith('SECRET')) }] } });
  has(await replay('source = \'/shop\''), { status: 201 });
  has(await at.http('POST', 'channels/c/erase', { offset: 1, filter: 'source = \'/shop\'' }),
    { body: { events: 1, problems: [/other events to send/] } });
  has(await replays(), { items: { length: 1 } });
  await at.http('POST', 'erase', { filter: 'data.SECRET = 1' });
  assert.doesNotMatch(JSON.stringify(await at.get('/api/v1/configmaps')), /SECRET/);
  const read = (...more) => run(`eventctl --server ${at.node.url} -n ${at.namespace} read --all-channels`, ...more);
  await at.createChannel('last');
  has(await read('--filter subjct=al'), { code: 6, err: /none of the events has subjct/ });
  has(await read(), { code: 2, out: '' });
});

test('a restore keeps the receipt, and a retry of an erased event stays out', async (t) => {
  const at = new Scene(t, await launch(t));
  const backup = `${newFolder(t)}/backup`;
  const batch = [event(0, { subject: 'jo' }), event(1)];
  await at.createChannel();
  await at.publish(batch);
  has(await at.http('POST', 'erase', { subject: 'jo', receipt: 'one' }), { body: { events: 1 } });
  has(await run('eventctl backup', backup, '--server', at.node.url), { code: 0 });
  const copy = new Scene(t, await launch(t, ['--restore', backup]));
  await copy.publish(batch);
  has(await copy.get('channels/c/events'), [{ id: '1' }]);
  has(await copy.get('receipts/one'), { complete: true, events: 1 });
});
