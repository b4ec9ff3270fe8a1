// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The scenarios about eventd as an event store. scenarios.test.mjs runs them.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';

import { Driver } from './drivers.mjs';
import { fill, ids, oddSubjects } from './history.mjs';
import { settled } from '../support/cluster.mjs';
import { patientServer } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { event, events } from '../support/scene.mjs';
import { sendSignal } from '../support/threads.mjs';

const fine = { error: undefined };
const conflictAt = (offset) => ({ error: 'condition_failed', offset });

/** `append` publishes one event for each subject. The client makes their ids. */
const commandsOf = (driver, channel) => ({
  history: async (options) => has(await driver.ask('history', { channel, ...options }), fine).data,
  append: ({ unchangedFrom, filter }, ...subjects) => driver.ask('append', { channel, unchangedFrom, filter, subjects }),
});

async function newChannel(trial, name, settings) {
  await trial.at.createChannel(name, settings);
  return commandsOf(trial.caller, name);
}

async function conflictsAreNamed(trial) {
  const { history, append } = await newChannel(trial, 'h');
  const empty = has(await history({ subject: 'a' }), { ids: [], unchangedFrom: /^\d+:0$/, removed: 0 });
  const { unchangedFrom } = empty;
  has(await append({ unchangedFrom }, 'b'), { data: { offset: 0, count: 1 } });
  has(await append({ unchangedFrom }, 'c', 'b'), conflictAt(0));
  has(await append(empty, 'a', 'a'), { data: { offset: 1, count: 2 } });
  has(await append(empty, 'a'), conflictAt(1));

  // A history's condition covers what was read, whatever is appended.
  const [both, all] = [await history({ subjects: ['a', 'b'] }), await history()];
  has(both, { ids: { length: 3 }, unchangedFrom: /:3$/ });
  has(await append(all, 'c'), fine);
  has(await append(all, 'd'), conflictAt(3));
  has(await append(both, 'b'), fine);
  has(await append(both, 'a'), conflictAt(4));

  for (const [i, subject] of oddSubjects.entries()) {
    const seen = has(await history({ subjects: [subject, 'none'] }), { ids: [] });
    has({ subject, ...await append(seen, subject) }, fine);
    has({ subject, ...await append(seen, 'other') }, conflictAt(5 + i));
  }

  const now = await history();
  for (const wrong of [{}, { unchangedFrom: '7' }, { ...now, filter: 'type = ' }, { ...now, filter: 'TRUE\r\nPrefer: x' }])
    has(await append(wrong, 'a'), { error: 'invalid_request' });
  has(await append({ unchangedFrom: `9${unchangedFrom}` }, 'a'), { error: 'epoch_mismatch' });
  has(await history(), now);
  assert.doesNotMatch(trial.caller.log, /h: /);
  for (const [filter, message] of [['eventdoffset > 3', /leave it out/], ["data.acount = 'a'", /has no data.acount/]])
    has(await append({ ...now, filter }, 'a'), { error: 'invalid_request', message });
  has(await append({ ...now, filter: "NOT type = 'a' OR TRY(TRUE)" }, 'a'), { error: 'invalid_request' });
  has(await append({ ...now, filter: "type LIKE 'a*'" }, 'a'), fine);
  await until(() => trial.caller.log, /h: .*star/);
  has(await trial.at.get('channels/h/events?last=1'), [{ time: (x) => Math.abs(Date.parse(x) - Date.now()) < 600_000 }]);
}

async function reusedIdIsReported({ at, caller }) {
  await at.createChannel('once');
  const publish = (data) => caller.ask('publish', { channel: 'once', key: 'k', data });
  has(await publish({ n: 1 }), fine);
  has(await publish({ n: 1 }), fine);
  has(await publish({ n: 2 }), { error: 'id_reused', offset: 0 });
  has(await at.get('/metrics'), new RegExp(`channel="${at.namespace}/once",code="422"} 1$`, 'm'));
}

async function newestAreRead(trial) {
  const { history, append } = await newChannel(trial, 'long');
  const { at, caller } = trial;
  await fill(at, 'long');
  for (const [options, wanted] of [
    [{}, ids(2500)],
    [{ last: 2 }, ids(2, 2498)],
    [{ last: 1500 }, ids(1500, 1000)],
    [{ subject: 'rare', last: 2 }, ['1000', '2000']],
    [{ subject: 'rare', last: 9 }, ['0', '1000', '2000']],
    [{ subjects: ['rare', 'none'], filter: "id != '2000'", last: 1 }, ['1000']],
    [{ subject: 'none', last: 1 }, []],
  ]) {
    has(await caller.ask('read', { channel: 'long', ...options }), { data: wanted });
    has(await history(options), { ids: wanted, unchangedFrom: /:2500$/ });
  }
  has(await caller.ask('history', { channel: 'long', last: -1 }), { error: 'invalid_request' });
  has(await append(await history({ subject: 'usual' }), 'usual'), { data: { offset: 2500 } });

  const short = await newChannel(trial, 'short', { 'retention-events': 2 });
  for (const from of [0, 2])
    await at.publish(events(2, from), 'short');
  const rest = await until(() => short.history({ from: 'earliest' }), { ids: ids(2, 2), removed: 2 });
  const epoch = rest.unchangedFrom.split(':')[0];
  for (const options of [{}, { subject: 'none' }, { last: 3 }, { from: `${epoch}:1` }])
    has(await caller.ask('history', { channel: 'short', ...options }), { error: /trimmed/ });
  has(await caller.ask('history', { channel: 'short', from: `9${epoch}:3` }), { error: /epoch/ });
  has(await short.history({ last: 1 }), { ids: ['3'] });
  has(await short.history({ from: `${epoch}:3` }), { ids: ['3'], unchangedFrom: rest.unchangedFrom });
  has(await short.history({ from: rest.unchangedFrom }), { ids: [], unchangedFrom: rest.unchangedFrom });

  // A field that no event has yet does not keep the first one from being written.
  has(await short.history({ from: 'earliest', filter: 'data.soon = 1' }), { ids: [] });
  for (const filter of ['type > 1', 'eventdoffset > 1'])
    has(await caller.ask('history', { channel: 'long', filter }), { error: 'filter-error' });
}

/** Each event takes 1 from an account that began with `funds`. Returns how many this writer has stored. */
async function spendAll({ history, append }, subject, funds, onPaid = () => {}) {
  for (let paid = 0; ;) {
    const seen = await history({ subject });
    if (seen.ids.length >= funds)
      return paid;
    if (!has(await append(seen, subject), { error: (x) => !x || x === 'condition_failed' }).error)
      await onPaid(++paid);
  }
}

async function nobodyOverdraws(trial, funds, onPaid) {
  const writer = await newChannel(trial, 'race');
  await Promise.all(['a', 'b'].map(async (subject) => {
    const paid = await Promise.all(range(4).map(() => spendAll(writer, subject, funds, onPaid)));
    assert.equal(paid.reduce((sum, x) => sum + x), funds);
  }));
  has(await trial.at.get('channels/race/events'), { length: 2 * funds });
}

export async function writersOutlastLeader(trial, nodes, together) {
  let killed;
  await trial.start({ urls: pluck(nodes, 'url') });
  await nobodyOverdraws(trial, 40, (paid) => paid === 3 && (killed ??= together(async () => {
    await settled(nodes[2]);
    sendSignal(nodes[0].child, 'SIGKILL');
  })));
}

/** Handles the nth publish with `steps[n](response, forward)`, and keeps the `requests`. */
async function startScript(trial, node, ...steps) {
  const requests = [];
  const server = patientServer(async (request, response) => {
    const body = String(await buffer(request));
    const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => /^(eventd-|content-type)/.test(name)));
    await steps[requests.push({ headers, body }) - 1](response, () => fetch(node.url + request.url, { method: 'POST', headers, body }), request);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  trial.at.t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const driver = trial.newDriver(Driver, { urls: [`http://127.0.0.1:${server.address().port}`] });
  // JavaScript also tries to open a WebSocket.
  server.on('upgrade', (_, socket) => socket.destroy());
  return { ...commandsOf(driver, 'lost'), requests };
}

async function pass(response, forward) {
  const answer = await forward();
  response.writeHead(answer.status, Object.fromEntries(answer.headers)).end(await answer.text());
}

const loseAnswer = (response, forward) => forward().then(() => response.destroy());

function refuse(response) {
  response.writeHead(403, { 'content-type': 'application/problem+json' })
    .end(JSON.stringify({ type: '/errors/forbidden', status: 403, detail: 'no' }));
}

async function retriesAreStoredOnce(trial, node) {
  const { history } = await newChannel(trial, 'lost', { 'dedup-window': 'PT0S' });
  const { append, requests } = await startScript(trial, node,
    loseAnswer, pass, loseAnswer, pass, refuse, loseAnswer, refuse);
  const empty = await history({ subject: 'a' });
  has(await append(empty, 'a', 'a'), { data: { offset: 0, count: 0, duplicates: 2 } });
  assert.deepEqual(requests[1], requests[0]);
  has(await append(empty, 'a'), conflictAt(0));
  const seen = has(await history(), { ids: { length: 2 } });
  has(await append(seen, 'a'), { error: 'forbidden' });
  has(await append(seen, 'a'), { error: 'outcome-unknown' });
  has(await history(), { ids: { length: 3 } });
}

/** The parts share one node and one driver, whose starts take most of the time. */
export async function eventsAreStored(trial, [node]) {
  await trial.start({ urls: [node.url] });
  await conflictsAreNamed(trial);
  await reusedIdIsReported(trial);
  await newestAreRead(trial);
  await nobodyOverdraws(trial, 10);
  await retriesAreStoredOnce(trial, node);
}

export async function positionArrives(trial, [{ url, kafka }]) {
  await trial.start({ urls: [url] });
  const { at, worker } = trial;
  await kafka.prepare(kafka.topicOf(at.namespace, 'h'), 2);
  await at.create('KafkaChannel', 'h', { spec: { numPartitions: 2 } });
  await at.share({}, { channel: { apiVersion: 'messaging.knative.dev/v1', kind: 'KafkaChannel', name: 'h' } }, 'parts');
  await until(() => at.http('GET', 'channels/h/events?partition=1'), { status: 200 });
  for (const channel of ['c', 'h']) {
    await at.publish(range(8).map((i) => `${channel}${i}`)
      .map((key) => event(key, { type: 'work', partitionkey: key, data: { key, position: true } })), channel);
  }
  for (const [channel, partition] of [['c', 0], ['h', 0], ['h', 1]]) {
    const { headers, body } = await until(() => at.http('GET', `channels/${channel}/events?partition=${partition}`),
      (x) => x.body.length > 1);
    for (const [offset, { id }] of body.entries())
      has(await worker.next({ placed: id }), { epoch: headers['eventd-epoch'], offset, partition });
  }
}
