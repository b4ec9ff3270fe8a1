// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A node of three fails while events flow to readers and, in all three modes,
// to workers. Each node has clients. Their histories are checked at the end.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { ledWithout, settled, startCluster } from '../support/cluster.mjs';
import { alsoInSoak, notInSoak, soakOnly } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, event, events } from '../support/scene.mjs';
import { sendSignal } from '../support/threads.mjs';

const modes = ['shared', 'by-key', 'exclusive'];
const keys = 5;

/** Returns a scene for each node. The first leads `names`: the channel, the group or both. */
async function arrange(t, names) {
  const count = names.length === 2 ? 1 : 3;
  const { nodes } = await startCluster(t,
    ['--shards', String(count), '--log-level', 'error']);
  const at = new Scene(t, nodes[0]);
  const leaders = pluck((await settled(at.node)).shards, 'leader');
  const leader = {};
  for (const name of ['c', 'g']) { // A group is on the shard of a channel of its name.
    await at.createChannel(name);
    leader[name] = await until(
      async () => leaders[(await at.object(`channels/${name}`)).body.status?.eventd?.shard]);
  }
  has(leader.c === leader.g, count === 1);
  return range(3, leader[names[0]] - 1).map((i) => new Scene(t, nodes[i % 3]));
}

/** Publishes until `stop()`, which returns how many events were acknowledged. */
function keepPublishing(at) {
  let goesOn = true;
  const done = (async () => {
    let id = 0;
    for (; goesOn; id += keys) {
      const batch = range(keys).map((key) => event(id + key, { subject: `k${key}` }));
      await until(() => at.publish(batch).then(() => true, () => at.t.signal.aborted));
      await sleep(60);
    }
    return id;
  })();
  at.t.after(() => { goesOn = false; });
  return () => {
    goesOn = false;
    return done;
  };
}

/** A worker that takes a moment for each event, so that some are always open. */
async function work(at, history, member, lease) {
  const session = await at.join(member, { lease, leaseMs: 60_000 });
  const jobs = [];
  session.each('event', async (x) => {
    const job = { member, mode: x.subscription, offset: x.offset, fence: x.fence };
    const id = jobs.push(job) - 1;
    history.push({ ...job, step: 'got' });
    await sleep(x.offset % 4 * 15);
    history.push({ ...job, step: 'acknowledged' });
    session.ack(x, { id });
  });
  return session.each('acked', ({ id }) => history.push({ ...jobs[id], step: 'confirmed' }));
}

/** The clients of one node. Those that come from another node resume. */
async function startClients(at, history, member, old) {
  const read = old?.reader.all('event') ?? [];
  const recover = old && `${old.reader.first.epoch}:${read.at(-1)?.offset ?? -1}`;
  const worker = await work(at, history, member, old?.worker.first.lease);
  const reader = await until(() => at.subscribe({ recover }), { first: { op: 'granted' } });
  has(reader.first, { recovered: Boolean(old) });
  return { worker, reader, events: () => pluck([...read, ...reader.all('event')], 'event') };
}

function checkWork(steps, mode) {
  const seen = { got: new Set(), acknowledged: new Set(), confirmed: new Set() };
  let fence = 1;
  for (const x of steps) {
    const demand = (holds, otherwise) => holds || assert.fail(`${mode}: ${x.offset} ${otherwise}: `
      + JSON.stringify(steps.filter(({ offset }) => offset === x.offset)));
    demand(x.step === 'acknowledged' || !seen.confirmed.has(x.offset), 'was confirmed before');
    if (x.step === 'got' && mode === 'by-key') {
      demand(x.offset < keys || seen.acknowledged.has(x.offset - keys), 'came too early');
      demand(!seen.confirmed.has(x.offset + keys), 'came after the next of its key');
    }
    if (x.step === 'got' && mode === 'exclusive') {
      demand(x.fence >= fence && x.member === `w${x.fence - 1}`, 'has the wrong fence');
      fence = x.fence;
    }
    seen[x.step].add(x.offset);
  }
  has(fence, mode === 'exclusive' ? 2 : 1);
}

/** Waits until each mode has had new events confirmed. */
async function flow(history) {
  const offset = Math.max(0, ...pluck(history, 'offset')) + 4 * keys;
  await until(() => modes.filter((mode) => !history.some(
    (x) => x.mode === mode && x.step === 'confirmed' && x.offset > offset)), []);
}

/** Opens a call and an operation. The function that it returns checks their end. */
async function openCalls(at, worker) {
  const address = await at.operate('members/w2/call', 'respond-async, wait=300');
  const watch = at.listen(`${address}?watch=1`);
  const result = at.call('members/w2/call').catch((error) => error);
  const calls = await worker.take(2, 'call');
  return async (hasMoved) => {
    calls.forEach((x) => worker.answer(x, 'done'));
    const answer = await result;
    // On a busy machine, a group may also move without our help. Or only a
    // connection between nodes breaks, which ends the call but not the operation.
    const isLost = hasMoved || answer.status !== 200;
    has(answer, isLost ? { status: 504, body: { type: /outcome-unknown/ } } : { body: 'done' });
    await watch.next({ state: hasMoved ? 'unknown' : isLost ? /unknown|succeeded/ : 'succeeded' });
    has(worker.all('call').length, 2);
    worker.echoes();
    await until(() => at.call('members/w2/call'), { status: 200 });
  };
}

/** The node that comes back must not answer with what it knew before. */
async function bringBack(scenes, signal) {
  const [{ node }, at] = scenes;
  await until(() => at.put('late', { leaseMs: 600_000 }), { status: 200 });
  if (signal === 'SIGSTOP')
    setTimeout(() => node.child.kill('SIGCONT'), 50); // A question waits for it.
  else
    await node.start();
  const views = pluck(await Promise.all(scenes.map(
    (x) => until(() => x.http('GET', 'groups/g/members'), { status: 200 }))), 'body');
  const members = ['w0', 'w1', 'w2', 'late'].map((id) => ({ id }));
  has(views[1], { revision: 4, holder: 'w0', fence: 1, members });
  has(views, Array(3).fill(views[1]));
}

async function failOver(t, signal, names) {
  const scenes = await arrange(t, names);
  const [victim, at] = scenes;
  const [history, clients] = [[], []];
  for (const [i, scene] of scenes.entries())
    clients.push(await startClients(scene, history, `w${i}`));
  for (const mode of modes)
    await at.share({ mode }, {}, mode);
  const balanced = new Scene(t, victim.node);
  const sources = [balanced, at].map((x) => x.listen('channels/c/events?from=latest'));
  const watches = [balanced.listen('groups/g/members?watch=1'), await at.watch()];
  await Promise.all([...sources, watches[0]].map((x) => x.next({ op: /start|snapshot/ })));
  const checkCalls = await openCalls(at, clients[2].worker);
  const stop = keepPublishing(at);
  await flow(history);

  await settled(at.node);
  balanced.node = at.node;
  sendSignal(victim.node.child, signal);
  if (signal !== 'SIGSTOP')
    await victim.node.ended;
  const id = Number(new URL(victim.node.url).hostname.at(-1));
  await Promise.all(scenes.slice(1).map((x) => ledWithout(x.node, id)));
  clients[0].worker.socket.terminate();
  clients[0] = await startClients(at, history, 'w0', clients[0]);
  await flow(history);
  await checkCalls(names.includes('g'));

  await bringBack(scenes, signal);
  await flow(history);
  clients[0].worker.socket.terminate();
  for (const watch of watches) {
    await watch.next({ revision: 5, holder: 'w1', fence: 2 });
    has(pluck(watch.all(), 'revision').join(''), /^3+4*5+$/); // The 4 is the late member.
  }
  await flow(history);

  const count = await stop();
  for (const mode of modes) {
    // A lag of 0 may have been measured before the last events came.
    await until(() => {
      const done = new Set(pluck(
        history.filter((x) => x.mode === mode && x.step === 'acknowledged'), 'offset'));
      return range(count).filter((offset) => !done.has(offset));
    }, []);
    await until(async () => (await at.object(`subscriptions/${mode}`)).body.status?.eventd,
      { lag: 0 });
    checkWork(history.filter((x) => x.mode === mode), mode);
  }
  for (const read of [...pluck(clients, 'events'), ...sources.map((x) => () => x.all('message'))])
    await until(() => pluck(read(), 'id').map(Number), range(count));
}

/** The old leader wakes up with a backlog that the new one has finished. */
async function wakeWithBacklog(t) {
  const [victim, at] = await arrange(t, ['c']);
  const worker = await at.join('w', { leaseMs: 60_000 });
  await at.publish(events(20));
  await at.share({ mode: 'exclusive', 'max-in-flight': 4 });
  const held = await worker.take(4, 'event');
  sendSignal(victim.node.child, 'SIGSTOP');
  held.forEach((x) => worker.ack(x));
  const [confirmed, again] = [new Set(), []];
  worker.each('acked', ({ id }) => confirmed.add(id)).each('event', (x) => {
    if (confirmed.has(x.offset))
      again.push(x.offset);
    worker.ack(x, { id: x.offset });
  });
  await until(() => confirmed.has(19));
  victim.node.child.kill('SIGCONT');
  await until(() => victim.publish([event(20)]).then(() => true, () => false));
  await worker.next({ offset: 20 });
  has(again, []);
}

test('failover', { concurrency: 4, ...alsoInSoak }, (t) => Promise.all([
  ...[
    ['the group stands still', 'SIGSTOP', ['g']],
    ['the channel stands still', 'SIGSTOP', ['c']],
    ['the group is killed', 'SIGKILL', ['g']],
    ['the channel is killed', 'SIGKILL', ['c']],
    ['both is killed', 'SIGKILL', ['c', 'g'], notInSoak],
    ['both stops', 'SIGTERM', ['c', 'g']],
  ].map(([what, signal, names, options = soakOnly]) => t.test(
    `nothing is lost and nobody leaves if the leader of ${what}`, options,
    (own) => failOver(own, signal, names))),
  t.test('a leader that wakes up repeats no confirmed event', soakOnly, wakeWithBacklog),
]));
