// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The scenarios about reading stored events. scenarios.test.mjs runs them.

import assert from 'node:assert/strict';

import { Driver } from './drivers.mjs';
import { settled } from '../support/cluster.mjs';
import { launch } from '../support/fixture.mjs';
import { has, range, sorted, until } from '../support/inbox.mjs';
import { startMock } from '../support/kafka_server.mjs';
import { event, events } from '../support/scene.mjs';
import { sendSignal } from '../support/threads.mjs';

export const ids = (n, from) => range(n, from).map(String);

export const oddSubjects = ["O'Brien", "''", '"', "x' OR 'a' = 'a", 'a\\b', 'a\\', 'a\\\\', 'a\\\\\\', "a\\'b", "a\\\\'b", '\\"\\\'\\',
  'Ärger 日本 🎉', ' a+b&c=%20#_ ', '$&'];

/** Publishes two and a half pages of events. The subject of every thousandth is `rare`. */
export async function fill(at, channel, more = () => ({})) {
  for (const from of range(5).map((i) => i * 500))
    await at.publish(range(500, from).map((i) => event(i, { subject: i % 1000 ? 'usual' : 'rare', ...more(i) })), channel);
}

/** Begins a read, and stops it at its first event. Returns the function that finishes it. */
async function beginRead(trial, channel, settings) {
  const driver = trial.newDriver(Driver, settings);
  const answer = driver.ask('read', { channel, hold: true });
  await driver.next({ reading: Boolean });
  return () => driver.ask('release').then(() => answer);
}

export async function historyIsRead(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { at, caller } = trial;
  const read = (options) => caller.ask('read', { channel: 'h', ...options });
  has(await read(), { error: 'not_found' });
  await at.createChannel('h');
  has(await read(), { data: [] });
  has(await read({ filter: 'type = ' }), { error: 'invalid_request' });
  await fill(at, 'h');
  has(await read(), { data: ids(2500) });
  has(await read({ subject: 'rare' }), { data: ['0', '1000', '2000'] });
  has(await read({ subject: 'none' }), { data: [] });
  has(await read({ filter: "id IN ('7', '2499')" }), { data: ['7', '2499'] });
  has(await read({ subject: 'rare', filter: "id = '1000' OR id = '7'" }), { data: ['1000'] });

  await at.publish(oddSubjects.map((subject, i) => event(`s${i}`, { subject })), 'h');
  for (const [i, subject] of oddSubjects.entries())
    has({ subject, ...await read({ subject }) }, { data: [`s${i}`] });

  await at.create('Broker', 'b', {});
  await until(() => at.http('GET', 'brokers/b/events'), { status: 200 });
  await at.publish(events(2), 'brokers/b');
  has(await read({ channel: `${at.namespace}/brokers/b` }), { data: ids(2) });
}

export async function readIsOvertaken(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { at } = trial;
  await at.createChannel('h', { 'retention-events': 2500 });
  await fill(at, 'h');
  const finishTrimmed = await beginRead(trial, 'h');
  const finishRecreated = await beginRead(trial, 'h');
  for (const from of [3000, 4000, 5000])
    await at.publish(events(1000, from), 'h');
  await until(() => at.http('GET', 'channels/h/events?from=2499'), { status: 410 });
  has(await finishTrimmed(), { error: 'offset_trimmed' });
  has(await trial.caller.ask('read', { channel: 'h', filter: "id IN ('0', '5999')" }), { data: ['5999'] });

  await at.remove('Channel', 'h');
  await until(() => at.http('GET', 'channels/h/events'), { status: 404 });
  await at.createChannel('h');
  await fill(at, 'h');
  has(await finishRecreated(), { error: 'epoch_mismatch' });
}

export async function readOutlastsNode(trial, nodes, together) {
  await trial.start({ urls: [nodes[2].url] });
  const { at } = trial;
  await at.createChannel('h');
  await fill(at, 'h');
  const finish = await beginRead(trial, 'h', { urls: nodes.map((x) => x.url) });
  await at.publish(events(10, 2500), 'h');
  await together(async () => {
    await settled(nodes[2]);
    sendSignal(nodes[0].child, 'SIGKILL');
  });
  has(await finish(), { data: ids(2500) });
  await trial.publish();
}

export async function withKafka(t) {
  const kafka = await startMock(t);
  return [Object.assign(await launch(t, kafka.flags), { kafka })];
}

export async function partitionsAreRead(trial, [{ url, kafka }]) {
  await trial.start({ urls: [url] });
  const { at, caller } = trial;
  await kafka.prepare(kafka.topicOf(at.namespace, 'h'), 3);
  await at.create('KafkaChannel', 'h', { spec: { numPartitions: 3 } });
  for (const partition of range(3))
    await until(() => at.http('GET', `channels/h/events?partition=${partition}`), { status: 200 });
  await fill(at, 'h', (i) => ({ partitionkey: `key ${i}` }));
  const numbers = (answer) => sorted(has(answer, { error: undefined }).data.map(Number));
  assert.deepEqual(numbers(await caller.ask('read', { channel: 'h', subject: 'rare' })), [0, 1000, 2000]);
  const finish = await beginRead(trial, 'h');
  await at.publish(range(30, 2500).map((i) => event(i, { partitionkey: `key ${i}` })), 'h');
  assert.deepEqual(numbers(await finish()), range(2500));
}
