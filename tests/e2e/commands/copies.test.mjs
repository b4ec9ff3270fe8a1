// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A copy equals its original, whichever way it takes.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { stop } from '../amqp/amqp_scene.mjs';
import { launch, startSink, usualOrLong } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { follow, run, serve } from './command_tools.mjs';

/** Returns requests that publish one random event each. Some have the same id. */
function randomRequests(seed, count) {
  let turn = 0;
  const bytes = (outputLength) => createHash('shake256', { outputLength }).update(`${seed} ${turn++}`).digest();
  const below = (n) => bytes(4).readUInt32LE() % n;
  const pick = (...all) => all[below(all.length)];
  const space = () => pick('', '', ' ', '\n', '\r\n', '\t', '\n\n  ', '\r');
  const text = (size) => pick('', 'Ärger 🎉 ', '\n', '"\\', '\0', ',"eventdoffset":"7"') + bytes(size).toString('base64');
  const json = (size) => pick(
    () => ['{', '"a"', ':', JSON.stringify(text(size)), ',', '"n"', ':', '[', '1.50', ',', '820982911946154508', ']', '}']
      .reduce((all, token) => all + space() + token),
    () => JSON.stringify(text(size)), () => pick('null', '1e2', '[]'))();
  return range(count).map(() => {
    const [id, size] = [String(below(count / 2)), below(20) ? pick(0, 10, 6_000, 60_000) : 780_000];
    const binary = (type, body) => [body,
      { 'ce-specversion': '1.0', 'ce-id': id, 'ce-source': '/test', 'ce-type': 'a', 'content-type': type }];
    const inJson = (more, data) => pick(
      (x) => [x, { 'content-type': 'application/cloudevents+json' }],
      (x) => [`[${x}]`, { 'content-type': 'application/cloudevents-batch+json' }],
    )(`${JSON.stringify(event(id, more)).slice(0, -1)},${data}}`);
    return pick(
      () => binary(pick('application/json', 'application/x+json; charset=utf-8', 'text/plain'), space() + json(size) + space()),
      () => binary('application/json', pick('{', '\ufeff{}', '1 2') + space()),
      () => binary(pick('application/octet-stream', 'text/plain', 'application/json'), bytes(size + 1)),
      () => inJson(pick({}, { datacontenttype: 'application/json' }), `"data":${json(size)}`),
      () => inJson({ datacontenttype: 'text/plain' }, `"data":${JSON.stringify(text(size))}`),
      () => inJson({}, `"data_base64":"${bytes(size).toString('base64')}"`))();
  });
}

const summary = ({ headers, body }) => [headers['ce-id'], headers['content-type'], body.length, createHash('sha1').update(body).digest('hex')];
const endOf = async (at, name) => Number((await at.http('GET', `channels/${name}/events?from=latest`)).headers['eventd-end-offset']);

/** Returns what a subscriber gets from the whole channel. */
async function delivered(at, name) {
  const sink = await startSink(at.t);
  await at.create('Subscription', name, { spec: { channel: channelRef(name), subscriber: { uri: sink.url } } },
    { start: 'earliest', ordering: 'ordered' });
  return (await sink.wait(await endOf(at, name))).map(summary);
}

for (const seed of range(usualOrLong(1, 10), 1)) {
  test(`each way of copying keeps all bytes and all repeats, with the seed ${seed}`, async (t) => {
    const folder = newFolder(t);
    const at = new Scene(t, await launch(t, ['--data-dir', join(folder, 'data')]));
    const other = new Scene(t, await launch(t));
    await at.createChannel('c', { 'dedup-window': 'PT0S' });
    for (const request of randomRequests(seed, 120))
      has(await at.http('POST', '/npm/c', ...request), { status: 202 });
    const original = await delivered(at, 'c');
    const replay = (...line) => run(`replay --server ${at.node.url} --channel npm/c`, ...line);

    const sink = await startSink(t);
    has(await replay('--sink', sink.url), { code: 0 });
    assert.deepEqual(sink.deliveries.map(summary), original);
    const epoch = (await at.http('GET', 'channels/c/events?limit=1')).headers['eventd-epoch'];
    assert.deepEqual(sink.deliveries.map((x) => x.headers['x-eventd-position']), original.map((_, offset) => `${epoch}:${offset}`));

    const file = join(folder, 'file');
    const publish = (name) => run(`eventctl --server ${other.node.url} publish npm/${name} --ndjson ${file}`);
    const ways = {
      into: [at, (name) => replay('--into', name)],
      sink: [other, (name) => replay('--sink', `${other.node.url}/npm/${name}`)],
      output: [other, (name) => replay('--output', file).then(() => publish(name))],
      read: [other, async (name) => {
        writeFileSync(file, (await run(`eventctl --server ${at.node.url} read npm/c`)).out);
        return publish(name);
      }],
      stopped: [other, async (name) => {
        if (at.node.child.exitCode === null)
          await stop(at.node, 'SIGTERM');
        has(await run(`replay --data-dir ${join(folder, 'data')} --channel npm/c --output ${file}`), { code: 0 });
        return publish(name);
      }],
    };
    for (const [name, [target, copy]] of Object.entries(ways)) {
      await t.test(name, async () => {
        await target.createChannel(name, { 'dedup-window': 'PT1H' });
        has(await copy(name), { code: 0 });
        has(await copy(name), { err: /dropped as duplicates/ });
        assert.deepEqual(await delivered(target, name), original);
      });
    }
  });
}

const it = onOneNode('a copy');

it('a replay that is resumed after SIGHUP still knows the ids that it has sent', async (at) => {
  await at.createChannel('c', { 'dedup-window': 'PT0S' });
  await at.createChannel('copy');
  await at.publish(range(30).map(() => event('same')));
  const line = `replay --server ${at.node.url} --channel ${at.channel} --into copy --resume ${join(newFolder(at.t), 'token')}`;
  const first = follow(at.t, line, '--speed 2/s');
  await until(() => endOf(at, 'copy'));
  first.child.kill('SIGHUP');
  has(await first.ended, [6, null]);
  has(await run(line), { code: 0, err: /resumes at offset [1-9]/ });
  has(await endOf(at, 'copy'), 30);
});

it('a copy names its end, and the events that came meanwhile', async (at) => {
  await Promise.all([at.createChannel(), at.createChannel('copy')]);
  await at.publish(range(60).map((id) => event(id)));
  const line = `replay --server ${at.node.url} --channel ${at.channel} --into copy --resume ${join(newFolder(at.t), 'token')}`;
  const first = follow(at.t, line, '--speed 2/s');
  await until(() => endOf(at, 'copy'));
  await at.publish([event(60), event(61)]);
  first.child.kill('SIGHUP');
  await first.ended;
  const { err } = has(await run(line), { code: 0, err: /ends at offset 60; 2 events came meanwhile/ });
  has(await run(line, err.match(/--from \S+/)[0]), { code: 0, err: /ends at offset 62\n/ });
  has(await endOf(at, 'copy'), 62);
});

it('dead letters of two Subscriptions stay two, and keep their marks', async (at) => {
  await Promise.all(['c', 'dead', 'copy'].map((name) => at.createChannel(name)));
  const { url } = await serve(at.t, (_, response) => response.writeHead(400).end());
  for (const name of ['a', 'b']) {
    await at.create('Subscription', name, { spec: {
      channel: channelRef('c'), subscriber: { uri: url }, delivery: { deadLetterSink: { ref: channelRef('dead') } },
    } }, { start: 'earliest' });
  }
  await at.publish([event(1)]);
  const marks = (await at.holds('dead', { length: 2 })).map(({ eventddeadsubscription }) => ({ eventddeadsubscription }));
  const file = join(newFolder(at.t), 'file');
  has(await run(`replay --server ${at.node.url} --channel ${at.namespace}/dead --output ${file}`), { code: 0 });
  has(readFileSync(file, 'utf8').trim().split('\n').map((line) => JSON.parse(line)), marks);
  has(await run(`eventctl --server ${at.node.url} publish ${at.namespace}/copy --ndjson ${file}`), { code: 0 });
  has(await at.get('channels/copy/events'), marks);
});

it('a sink gets the login in its URL, and the name of the program', async (at) => {
  await at.createChannel();
  await at.publish([event(1)]);
  const sink = await startSink(at.t);
  has(await run(`replay --server ${at.node.url} --channel ${at.channel} --sink`, sink.url.replace('//', '//ann:p%40ss@')), { code: 0 });
  has(sink.deliveries, [{ headers: { 'authorization': `Basic ${btoa('ann:p@ss')}`, 'user-agent': 'eventd-replay' } }]);
});
