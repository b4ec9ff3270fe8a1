// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// One table of scenarios for the Go, Python and JavaScript clients, and for
// `eventctl work`. All go through a scenario at the same time, each in a namespace
// of its own. Each scenario ends with the check that no event is lost and no call
// has run twice.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { eventsAreStored, positionArrives, writersOutlastLeader } from './conditions.mjs';
import { buildDrivers } from './drivers.mjs';
import { historyIsRead, partitionsAreRead, readIsOvertaken, readOutlastsNode, withKafka } from './history.mjs';
import { answersAreLost, eventsWait, timersChange } from './later.mjs';
import { jobsArePostponed, queueIsDeclared } from './queues.mjs';
import { Trial, leaseMs } from './trial.mjs';
import { settled, startCluster } from '../support/cluster.mjs';
import { alsoInSoak, freePort, launch, notInSoak, soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { channelRef, event } from '../support/scene.mjs';
import { User, launchSecured, newFolder, replaceFile } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

const oneNode = async (t) => [await launch(t)];

/** With a single shard, node 1 leads all groups. No scenario harms node 3. */
const threeNodes = async (t) =>
  (await startCluster(t, ['--shards', '1', '--log-level', 'error'])).nodes;

/** The node has the same address after a restart. */
const fixedNode = async (t) => [await launch(t, ['--listen', `127.0.0.1:${await freePort()}`])];

async function fixedNodes(t) {
  const start = async (owner, flags) => {
    const at = flags.indexOf('--listen') + 1;
    const [host] = flags[at].split(':');
    flags[at] = `${host}:${await freePort(host)}`;
    return launch(owner, flags);
  };
  return (await startCluster(t, ['--shards', '1', '--log-level', 'error'], start)).nodes;
}

/** Waits until a member that joins now and never renews its lease has expired. */
async function outlastLease(at, ms = leaseMs) {
  await at.http('PUT', 'groups/clock/members/idle', { leaseMs: ms });
  await until(() => at.get('groups/clock/members'), { members: [] });
}

/** Node `victim` gets `signal`. The clients have the addresses of the nodes in `order`. */
const nodeFails = (signal, victim, order) => async (trial, nodes, together) => {
  await trial.start({ urls: order.map((id) => nodes[id - 1].url) });
  const stop = trial.flow();
  await trial.flows();
  const { call } = await trial.keepBusy();
  await together(async () => {
    await settled(nodes[2]);
    sendSignal(nodes[victim - 1].child, signal);
  });
  await trial.flows();
  await trial.worker.ask('release');
  if (signal === 'SIGSTOP') {
    await outlastLease(trial.at);
    await trial.neverLeft();
    // The node now reads the requests that the clients have given up.
    await together(() => nodes[victim - 1].child.kill('SIGCONT'));
    await settled(nodes[2]);
    await trial.flows();
  }
  await Promise.all([call, stop()]);
  await trial.neverLeft();
};

async function tokenExpires(trial, [node]) {
  const { at } = trial;
  await at.account('app', ['create channels/events', 'create groups/members', 'create groups/calls']);
  const tokenFile = join(newFolder(at.t), 'token');
  let token;
  const renew = async (seconds) =>
    replaceFile(tokenFile, `${token = await at.tokenFor('app', seconds)}\n`);
  // However slow the start is, the clients only ever see tokens with a short life.
  await renew(3);
  let isStarting = true;
  const started = trial.start({ urls: [node.url], tokenFile, caFile: node.file('ca.crt') })
    .then(async () => {
      const stop = trial.flow();
      await trial.flows();
      return stop;
    }).finally(() => { isStarting = false; });
  while (isStarting)
    await Promise.race([started, sleep(500)]).then(() => renew(3));
  const stop = await started;
  // The node cuts a request whose token expires before its body has come.
  await until(() => at.as(token).whoami().catch((error) => ({ error })), { status: 401 });
  await renew(3600);
  await trial.flows();
  await stop();
  await trial.neverLeft();
}

async function deadlinePasses(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { worker } = trial;
  const late = { error: /^(reply-timeout|outcome-unknown)$/ };
  has(await trial.call(), { error: undefined });
  // On a busy machine, the deadline can pass before the handler begins.
  const { key } = await until(async () => {
    const began = performance.now();
    const answer = has(await trial.call({ hold: true }, { timeoutMs: 700 }), late);
    // 5 s would be the deadline of a call that has none of its own.
    has(performance.now() - began, (ms) => ms > 500 && ms < 5000);
    return answer;
  }, (x) => worker.keys('began').includes(x.key));
  await worker.next({ cancelled: key });

  const held = range(8).map((i) => trial.call({ key: `held${i}`, hold: true }));
  await worker.take(8, { began: /^held/ });
  has(await trial.call({ key: 'queued' }, { timeoutMs: 300 }), late);
  // The caller's own deadline may pass a moment before that of eventd.
  has(await trial.call({}, { timeoutMs: 300 }), late);
  await trial.publish();
  await worker.ask('release');
  has(await Promise.all(held), Array(8).fill({ error: undefined }));
  has(await trial.call(), { error: undefined });
  has(worker.all({ began: 'queued' }), []);
}

async function handlerThrows(trial, [node]) {
  await trial.at.createChannel('dead');
  await trial.start({ urls: [node.url] }, { retry: 2, deadLetterSink: { ref: channelRef('dead') } });
  has(await trial.call({ fail: true }), { error: 'handler-error', code: 'E_WORK', message: /it failed/ });
  has(await trial.call({ key: 'unknown' }, { method: 'toString' }),
    { error: 'handler-error', code: 'unknown_method' });
  const key = await trial.publish({ fail: true });
  await trial.at.holds('dead', [{ id: key }]);
  await until(() => trial.worker.log, new RegExp(`(${key}|OnEvent).*(driver.(py|mjs)|main.go)`, 's'));
  await trial.at.publish([{ specversion: '1.0', id: 'odd', source: '/test', type: 'toString' }]);
  await until(() => trial.worker.log, /no handler for the type .?toString/);
  await trial.publish();
  const last = has(await trial.call({}, { member: 'w1' }), { error: undefined });
  await trial.worker.next({ done: last.key });
  assert.equal(trial.worker.all({ began: key }).length, 3);
  has(trial.worker.all({ began: 'unknown' }), []);
  await trial.neverLeft();
}

/** A node without an OTLP endpoint passes the context on unchanged. */
async function traceArrives(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { at, caller, worker } = trial;
  const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
  const both = { traceparent, tracestate: 'congo=t61rcWkgMzE,rojo=00f067aa0ba902b7' };
  const inHeaders = async (key, data, headers) => has(await at.http('POST', `/${at.channel}`,
    event(key, { type: 'work', data }), { 'content-type': 'application/cloudevents+json', ...headers }), { status: 202 });
  const inAttributes = (when) => (key, data, attributes) =>
    until(() => caller.ask('publish', { channel: 'c', key, data, attributes, ...when }), { error: undefined });
  for (const [key, publish, trace] of [
    ['none', inHeaders, {}],
    ['headers', inHeaders, both],
    ['no state', inHeaders, { traceparent }],
    ['attributes', inAttributes(), both],
    ['delayed', inAttributes({ delayMs: 100 }), both],
  ]) {
    await publish(key, { key, trace: true }, trace);
    const line = await worker.next({ traced: key });
    // Go prints its nil map as null.
    assert.deepEqual({ ...line, trace: line.trace === null ? {} : line.trace }, { traced: key, trace });
  }
}

async function workerDrains(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { at, worker, caller: standby } = trial;
  const watch = await at.watch();
  const { call } = await trial.keepBusy();
  await trial.join(standby, 'w2');
  for (const answer of await Promise.all(range(3).map(() => trial.call({}, { holder: true }))))
    await worker.next({ done: answer.key });

  worker.child.kill('SIGTERM');
  await watch.next({ change: 'update', id: 'w1', draining: true });
  const forHolder = trial.call({ key: 'for the holder' }, { holder: true });
  has(await trial.call({}, { member: 'w1' }), { error: 'no-responders' });
  const fresh = await Promise.all([
    ...range(5).map(() => trial.publish()), ...range(5).map(async () => (await trial.call()).key)]);
  for (const key of fresh)
    await standby.next({ done: key });
  has(await at.members(), { holder: 'w1', members: [{ draining: true }, { id: 'w2' }] });

  await worker.ask('release');
  has(await call, { data: { key: 'held call' } });
  has(await watch.next({ change: 'leave' }), { id: 'w1', reason: 'left', holder: 'w2' });
  await worker.exits();
  has(await forHolder, { error: undefined });
  await standby.next({ done: 'for the holder' });
  await standby.none({ began: /^held/ });
  assert.deepEqual(worker.keys('done').slice(3).sort(), ['held call', 'held event']);
}

/** Starts a worker whose events become dead letters after `retry` more attempts. */
async function startQueue(trial, nodes, delivery, member) {
  await trial.at.createChannel('dead');
  await trial.start({ urls: pluck(nodes, 'url') },
    { retry: 0, deadLetterSink: { ref: channelRef('dead') }, ...delivery }, member);
}

// `eventctl work` reports progress, so it has ten timeouts for a job.
const timeoutOf = ({ program }) => program.Worker ? 'PT1S' : 'PT2S';

async function jobHangs(trial, nodes) {
  await startQueue(trial, nodes, { timeout: timeoutOf(trial) }, { handlers: 1 });
  const { at, worker } = trial;
  await trial.publish({ hang: true }, 'hung');
  await worker.next({ began: 'hung' });
  await Promise.all(range(4).map(() => trial.publish()));
  await until(() => at.get('channels/dead/events'), (x) => x.length > 0);
  // An event that the worker took now, and did not start, would time out.
  await outlastLease(at, 3000);
  await worker.ask('release');
  await trial.endsWithDead(['hung']);
}

async function resultIsLate(trial, nodes) {
  await startQueue(trial, nodes, { timeout: timeoutOf(trial), retry: 100 }, { handlers: 1 });
  const { at, worker } = trial;
  await trial.publish({ hang: true }, 'slow');
  await worker.next({ began: 'slow' });
  const isLogged = () => /^(?=.*late).*slow/m.test(worker.log);
  // `eventctl work` stops the command by itself.
  await (trial.program.Worker ? until(isLogged) : outlastLease(at, 2500));
  await worker.ask('release');
  await until(isLogged);
  // The retry has to run the handler again.
  await worker.next({ began: 'slow' });
  await trial.endsWithDead([]);
}

/** The nodes restart in turn, and the last one twice. Two jobs run all that time. */
const nodesRestart = (signal) => async (trial, nodes, together) => {
  // eventd keeps a job for its worker only if that polls.
  const { hasSession } = trial.program;
  await startQueue(trial, nodes, { timeout: 'PT300S' },
    { handlers: hasSession ? 3 : 2, leaseMs: 60_000 });
  for (const key of ['hold', 'hang']) {
    await trial.publish({ [key]: true }, key);
    await trial.worker.next({ began: key });
  }
  const standby = hasSession ? trial.worker : trial.newDriver();
  if (!hasSession)
    await trial.join(standby, 'w2');
  const restart = (node) => together(async () => {
    sendSignal(node.child, signal);
    await node.ended;
    await node.start();
    if (nodes.length > 1)
      await settled(node);
  });
  for (const node of nodes) {
    await restart(node);
    // eventd hands the two older events out before this one.
    await standby.next({ done: await trial.publish() });
  }
  // This time, the jobs end before eventd hands them out again.
  await restart(nodes.at(-1));
  await trial.worker.ask('release');
  await trial.endsWithDead([]);
  await until(() => trial.story('hang'), 'began done');
  // A session cancels its handlers when its connection breaks.
  await until(() => trial.story('hold'), hasSession ? /^(began cancelled )*began done$/ : 'began done');
};

async function jobKillsWorker(trial, nodes) {
  // The new worker is there long before the lease of the old one ends.
  await startQueue(trial, nodes, { retry: 1 }, { handlers: 2, leaseMs: 600_000 });
  let isSupervised = true;
  const supervise = () => trial.worker.ended.then(async () => {
    if (!isSupervised)
      return;
    await trial.join(trial.worker = trial.newDriver(), 'w1').catch(() => {}); // It may die first.
    supervise();
  });
  supervise();
  try {
    await trial.publish({ crash: true }, 'killer');
    await Promise.all(range(4).map(() => trial.publish()));
    await trial.endsWithDead(['killer']);
  } finally {
    isSupervised = false;
  }
  has(trial.story('killer'), /^began( began){1,3}$/);
}

/** `eventctl work` takes part in these. */
const jobScenarios = [
  ['a hung job costs no other job its attempt', oneNode, jobHangs],
  ['postponed jobs hold up nothing', oneNode, jobsArePostponed],
  ['a late result is logged, and does not count', oneNode, resultIsLate],
  ['long jobs outlast a restart of eventd', fixedNode, nodesRestart('SIGKILL')],
  ['long jobs outlast restarts of three nodes', fixedNodes, nodesRestart('SIGTERM'), soakOnly],
  ['a job that kills its worker becomes a dead letter', oneNode, jobKillsWorker],
];

const scenarios = [
  ['the node that leads the group is killed', threeNodes, nodeFails('SIGKILL', 1, [2, 1, 3])],
  ['the node that the client uses is killed', threeNodes, nodeFails('SIGKILL', 2, [2, 3, 1])],
  ['the node that the client uses freezes', threeNodes, nodeFails('SIGSTOP', 2, [2, 3, 1])],
  ['the leader freezes, and is the next address', threeNodes, nodeFails('SIGSTOP', 1, [2, 1, 3])],
  ['the token expires', async (t) => [await launchSecured(t)], tokenExpires],
  ['a deadline passes', oneNode, deadlinePasses],
  ['a handler throws', oneNode, handlerThrows],
  ['the trace context reaches the handler', oneNode, traceArrives],
  ['a busy worker drains on SIGTERM', oneNode, workerDrains],
  ['events for later wait, and are listed and cancelled', oneNode, eventsWait],
  ['a timer is replaced, read and sent now', oneNode, timersChange],
  ['the history of a subject is read to its end', oneNode, historyIsRead],
  ['a read fails if its events are gone', oneNode, readIsOvertaken],
  ['a read outlasts its node, and ends where the channel ended', threeNodes, readOutlastsNode],
  ['a read covers all partitions', withKafka, partitionsAreRead],
  ['a conditional publish after a history is stored once, or names its conflict', oneNode, eventsAreStored],
  ['conditional writers outlast the leader', threeNodes, writersOutlastLeader, soakOnly],
  ['the position of an event reaches the handler', withKafka, positionArrives],
  ['a queue is declared again and again', oneNode, queueIsDeclared],
  ['events for later meet a lost answer and an older node', oneNode, answersAreLost],
];

/** `together(action)` runs the action once, when all clients that are still running have called it. */
function meeting(count) {
  const waiting = [];
  const look = () => {
    if (count === 0 || waiting.length < count)
      return;
    const done = Promise.resolve().then(waiting[0].action);
    waiting.splice(0).forEach((x) => x.resolve(done));
  };
  return {
    together: (action) => new Promise((resolve) => look(waiting.push({ action, resolve }))),
    leave: () => look(--count),
  };
}

async function runScenario(t, clients, start, script) {
  const nodes = await start(t);
  const { together, leave } = meeting(clients.length);
  await Promise.all(clients.map(([name, program]) => t.test(name, async (own) => {
    const trial = new Trial(new User(own, nodes.at(-1), name));
    try {
      trial.program = await program;
      await script(trial, nodes, together);
      await trial.check();
    } catch (error) {
      pluck(trial.drivers.slice(0, 8), 'log').forEach((log) => own.diagnostic(log.slice(-3000)));
      throw error;
    }
  }).finally(leave)));
}

// The scenarios mostly wait for leases and timeouts, so two run at a time.
test('all clients', { concurrency: 2, ...alsoInSoak }, async (t) => {
  const clients = buildDrivers(newFolder(t));
  await Promise.allSettled(clients.map(([, program]) => program));
  const libraries = clients.filter(([name]) => name !== 'eventctl');
  const only = new RegExp(process.env.TEST_SCENARIOS ?? '');
  await Promise.all([[scenarios, libraries], [jobScenarios, clients]].flatMap(([table, some]) => table
    .filter(([claim]) => only.test(claim))
    .map(([claim, start, script, options = notInSoak]) => t.test(claim, { concurrency: true, ...options },
      (own) => runScenario(own, some, start, script)))));
});
