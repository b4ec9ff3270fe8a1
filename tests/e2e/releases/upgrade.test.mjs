// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A cluster of the last release is upgraded node by node, under traffic.
//
// tools/build-release-from-git builds that release. TEST_RELEASE_BIN_DIR names a folder with
// another eventd to begin with. TEST_OTHER_BIN_DIR names the build for the other release of Debian.

import { rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { nodeIds, removeFolder, startEventd } from '../../../tools/bench/launcher.mjs';

import { AmqpScene, launchAmqp, numbered, stop } from '../amqp/amqp_scene.mjs';
import { Poller } from '../groups/member_kinds.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { ledWithout, settled, startCluster } from '../support/cluster.mjs';
import { binDir, soakOnly } from '../support/fixture.mjs';
import { has, pluck, sorted, until } from '../support/inbox.mjs';
import { cancel, publishLater, replace, scheduled } from '../support/later.mjs';
import { event } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

import { deleteIndex, launchFrom, untilReplicated } from './directory.mjs';
import { century, checkWhole, duplicatesIn } from './long_window.mjs';
import { lastRelease, otherBuild } from './releases.mjs';
import { Traffic, WindowTraffic } from './traffic.mjs';

// With these names, each shard has a busy channel, events for later, a queue and a group.
const namespaces = ['red', 'teal', 'navy'];
// Node 1 leads shard 0, which keeps the objects: it is old in the first mixed state, and new in
// the second. Node 2 restarts twice, so that a new node also hands its leads to old ones.
const upgradeOrder = [2, 2, 1, 3];

/** Starts a node through a link. `install(folder)` chooses the program of its next start. */
async function launchLinked(t, flags, programs) {
  const link = join(newFolder(t), 'bin');
  const install = (folder) => {
    rmSync(link, { force: true });
    symlinkSync(resolve(folder), link);
  };
  install(programs);
  const id = Number(flags[flags.indexOf('--node-id') + 1]);
  const onLog = (text) => text.split('\n').filter((line) => line && !/level=info|\/refused: /.test(line))
    .forEach((line) => console.error(`node ${id}: ${line}`));
  const node = await launchAmqp(t, flags, (_, all) => startEventd(t, link, all, { onLog }));
  return Object.assign(node, { id, install });
}

/** Sends through each of `nodes` in turn while `act` runs, and once more after it. */
async function underTraffic(traffic, nodes, act) {
  let isOver = false;
  const sendRound = async (own) => {
    for (const node of nodes)
      await own.send(node);
  };
  const acting = act().finally(() => isOver = true);
  const senders = traffic.map(async (own) => {
    for (; !isOver; await sleep(100))
      await sendRound(own);
    await sendRound(own);
  });
  // `act` must not start a node after the test has failed and cleaned up.
  await Promise.all([acting, ...senders]).finally(() => acting.catch(() => {}));
}

const atLeast = (least) => (x) => x >= least;

/** Each is about an actor that may run on another node. `count` events have arrived. */
const requests = {
  async statuses(at, count) {
    const shows = (kind, name, eventd) => until(() => at.get(at.pathOf(kind, name)), {
      status: { eventd, conditions: (all) => all?.some((x) => x.type === 'Ready' && x.status === 'True') },
    });
    await shows('Channel', 'c', { endOffset: atLeast(count) });
    await shows('Subscription', 'web', { offset: atLeast(count) });
    await shows('FileSource', 's', { events: atLeast(1) });
    await shows('Queue', 'q', { consumers: nodeIds.length });
  },
  async objects(at) {
    await at.createChannel('brief');
    has(await at.patch('Channel', 'brief', { metadata: { labels: { a: 'b' } } }), { status: 200 });
    await at.remove('Channel', 'brief');
  },
  async subscriptions(at, count) {
    for (const action of ['pause', `seek?to=${count - 1}`, 'resume'])
      has(await at.http('POST', `subscriptions/copy/${action}`), { status: 200 });
    await until(() => at.get('subscriptions/refused/failed?limit=1'),
      { total: atLeast(count), items: [{ id: '0', outcome: 'dead-lettered' }] });
    await until(async () => pluck((await at.get('channels/c/trace?id=0')).subscriptions, 'state').sort(),
      ['delivered', 'delivered', 'delivered', 'failed']);
    has(await (await at.subscribe({ from: 'earliest' })).next('event'), { event: { id: '0' } });
  },
  async groups(at) {
    for (const id of nodeIds)
      await until(() => at.call(`members/on${id}/call`, { id }), { status: 200, body: { id } });
    const poller = await Poller.join(at, 'poller', { credit: 0 });
    has((await at.members()).members.length, nodeIds.length + 1);
    const operation = await at.operate('members/poller/call', 'respond-async, wait=60');
    has(await poller.answer((await poller.collect(1))[0], 'done'), { status: 200 });
    await until(() => at.get(operation), { state: 'succeeded' });
    await poller.leave();
  },
  async queues(at) {
    const client = await at.client();
    await client.assertQueue('own');
    await client.fill('own', ['first', 'second']);
    has(await client.one('own', { noAck: true }), { text: 'first' });
    has(await client.purgeQueue('own'), { messageCount: 1 });
    await client.deleteQueue('own');
    await client.link.close();
  },
  async later(at) {
    has(await publishLater(at, [event('never')], 'P1D'), { status: 202 });
    has(await scheduled(at), { items: [{ id: 'never' }, { id: 'distant' }] });
    has(await cancel(at, 'never'), { status: 200 });
  },
};

/** Binds more keys than a new cluster keeps in the Queue. Each node must route by them. */
async function checkBindings(scenes) {
  const clients = await Promise.all(scenes.map((at) => at.client()));
  const keys = numbered(36);
  for (const [i, key] of keys.entries())
    await clients[i % clients.length].bound('many', 'amq.direct', key);
  for (const client of clients)
    await Promise.all(keys.map((key) => client.post('amq.direct', key)));
  has(await clients[0].deleteQueue('many'), { messageCount: keys.length * clients.length });
  await Promise.all(clients.map((client) => client.link.close()));
}

/** A new node refuses these while an old node is left that could not read them. */
async function checkNewFeatures(at) {
  const oldest = Math.min(...pluck((await at.get('/v1/cluster')).nodes, 'protocol'));
  const answer = (protocol, status) => oldest < protocol
    ? { status: atLeast(400), body: { detail: /version|upgrade/ } } : { status };
  await until(() => at.http('POST', 'subscriptions/web/replays?from=latest'), answer(10, 201));
  await until(() => replace(at, [event('distant')], 'P3D'), answer(10, 202));
}

async function checkThroughEachNode(traffic, nodes) {
  await underTraffic(traffic, nodes, () => Promise.all(nodes.map(settled)));
  await checkBindings(nodes.map((node) => traffic[0].through(node)));
  await underTraffic(traffic, nodes, () => Promise.all(traffic.map(async (own) => {
    const { count } = own;
    for (const node of nodes) {
      await own.checkArrivals(node);
      for (const request of Object.values(requests))
        await request(own.through(node), count);
    }
  })));
  for (const node of nodes)
    has(await traffic[0].through(node).get('/metrics'), /^eventd_actor_restarts_total 0$/m);
}

/** The node hands its leads over when it stops, and the others hand them back. */
async function restart(traffic, nodes, node, change) {
  const others = nodes.filter((x) => x !== node);
  await underTraffic(traffic, others, async () => {
    has(await stop(node, 'SIGTERM'), [0, null]);
    // An election would come only after its timeout.
    has(await traffic[0].through(others[0]).get('/v1/cluster'),
      { shards: (all) => all.every((x) => x.leader !== node.id) });
  });
  await underTraffic(traffic, others, async () => {
    change(node);
    await node.start();
    await Promise.all(nodes.map(settled));
    await Promise.all(traffic.map((own) => own.connect(node)));
  });
}

async function startBusyCluster(t, folder) {
  const directory = newFolder(t);
  const { nodes } = await startCluster(t,
    ['--file-dir', directory, '--election-timeout-ms', '3000'],
    (_, flags) => launchLinked(t, flags, folder));
  const traffic = namespaces.map((name, i) => new Traffic(t, name, directory, nodeIds[i]));
  const scenes = traffic.map((own) => own.through(nodes[0]));
  await Promise.all(traffic.map(async (own, i) => {
    await own.createObjects(nodes[0]);
    await scenes[i].createChannel('g'); // It shows the shard of the group with this name.
    has(await publishLater(scenes[i], [event('distant')], 'P2D'), { status: 202 });
    await Promise.all(nodes.map((node) => own.connect(node)));
  }));
  for (const object of [['Channel', 'c'], ['Channel', 'later'], ['Channel', 'g'], ['Queue', 'q']]) {
    const all = await Promise.all(scenes.map((at) => at.get(at.pathOf(...object))));
    has({ object, shards: sorted(all.map((x) => x.status.eventd.shard)) }, { shards: [0, 1, 2] });
  }
  return { nodes, traffic };
}

test('a cluster of the last release is upgraded node by node, and loses nothing', soakOnly, async (t) => {
  const { folder, whyNot } = lastRelease();
  if (whyNot)
    return t.skip(whyNot);
  const { nodes, traffic } = await startBusyCluster(t, folder);
  await checkThroughEachNode(traffic, nodes);
  for (const id of upgradeOrder) {
    t.diagnostic(`upgrading node ${id}, after ${pluck(traffic, 'count').join(' + ')} events`);
    await restart(traffic, nodes, nodes[nodeIds.indexOf(id)], (node) => node.install(binDir));
    await checkThroughEachNode(traffic, nodes);
    await checkNewFeatures(traffic[0].through(nodes[nodeIds.indexOf(id)]));
  }
  await Promise.all(traffic.map((own) => own.checkArrivals(nodes[0])));
  has(nodes.flatMap((node) => node.log.match(/level=error.*/g) ?? []), []);
});

test('a protection and a long retention hold through a rolling upgrade', soakOnly, async (t) => {
  const { folder, whyNot } = lastRelease();
  if (whyNot)
    return t.skip(whyNot);
  const { nodes } = await startCluster(t, [], (_, flags) => launchLinked(t, flags, folder));
  const through = (node) => new AmqpScene(t, node);
  await through(nodes[0]).createChannel('c', { 'retention-age': century, protect: true });
  for (const upgraded of nodes) {
    await stop(upgraded, 'SIGTERM');
    upgraded.install(binDir);
    await upgraded.start();
    await Promise.all(nodes.map(settled));
    // Whichever version leads or takes the request, an omission changes neither.
    for (const at of nodes.map(through)) {
      await at.patch('Channel', 'c', { metadata: { annotations: null } });
      has((await at.object('channels/c')).body.metadata, { annotations: { 'eventd.dev/retention-age': century } });
      has(await at.object('channels/c', 'DELETE'), { status: 403 });
    }
  }
});

test('a dedup window that outlasts retention stays whole in a rolling upgrade', soakOnly, async (t) => {
  const { folder, whyNot } = lastRelease();
  if (whyNot)
    return t.skip(whyNot);
  const { nodes } = await startCluster(t, ['--election-timeout-ms', '3000'], (_, flags) => launchLinked(t, flags, folder));
  const busy = namespaces.map((name) => new WindowTraffic(t, name));
  // No later trim prompts the leader to look at these.
  const quiet = ['quiet', 'calm', 'still'].map((name) => new WindowTraffic(t, name));
  const all = [...busy, ...quiet];
  const checkAll = (node) => Promise.all(all.map((own) => checkWhole(own.through(node), own.count)));
  await Promise.all(all.map((own) => own.createObjects(nodes[0])));

  // While node 3 is old, nothing may be stored that keeps node 2 from going back.
  for (const [id, programs] of [[2, binDir], [1, binDir], [2, folder], [2, binDir], [3, binDir]]) {
    t.diagnostic(`node ${id} gets ${programs}, after ${pluck(busy, 'count').join(' + ')} events`);
    await restart(busy, nodes, nodes[nodeIds.indexOf(id)], (node) => node.install(programs));
    await underTraffic(busy, nodes, () => sleep(3000)); // Retention runs once a second.
    await checkAll(nodes[0]);
  }
  for (const own of all)
    await untilReplicated(own.through(nodes[0]), own.count);

  // The second round begins with no index left that the last release wrote.
  for (const node of [...nodes, ...nodes]) {
    const other = nodes.find((x) => x !== node);
    has(await stop(node, 'SIGTERM'), [0, null]);
    await ledWithout(other, node.id);
    await checkAll(other);
    deleteIndex(node);
    await node.start();
    await Promise.all(nodes.map(settled));
    await checkAll(node);
  }
  has(nodes.flatMap((node) => node.log.match(/level=error.*/g) ?? []), []);
});

test('events that the last release stored after a quiet time and a restart do not expire early', soakOnly, async (t) => {
  const { folder, whyNot } = lastRelease();
  if (whyNot)
    return t.skip(whyNot);
  const [lifeMs, life] = [30_000, 'PT30S'];
  const flags = ['--shards', '1', '--data-dir', join(newFolder(t), 'data')];
  const at = new AmqpScene(t, await launchFrom(t, folder, flags));
  const restartAs = async (programs) => {
    has(await stop(at.node, 'SIGTERM'), [0, null]);
    at.node = await launchFrom(t, programs, flags);
  };
  const isForgotten = async (name) => await duplicatesIn(at, [event('late')], name) === 0;
  const channels = {
    retention: [{ 'retention-age': life }, async (name) => !pluck(await at.get(`channels/${name}/events`), 'id').includes('late')],
    window: [{ 'retention-age': century, 'dedup-window': life }, isForgotten],
    'long-window': [{ 'retention-age': 'PT10S', 'dedup-window': life }, isForgotten],
  };
  const publishToAll = (id) => Promise.all(Object.keys(channels).map((name) => at.publish([event(id)], name)));
  for (const [name, [settings]] of Object.entries(channels))
    await at.createChannel(name, settings);
  await publishToAll('early');
  // If a restart forgets this time, the log time of the next events lags by as much.
  await sleep(25_000);
  // A new channel has the right time, and the shard's clock will continue from it.
  await at.createChannel();
  await at.publish([event('current')]);
  await restartAs(folder);
  const publishedAt = Date.now();
  await publishToAll('late');
  await restartAs(binDir);

  const ages = await Promise.all(Object.entries(channels).map(async ([name, [, isGone]]) => {
    while (!await isGone(name) && Date.now() < publishedAt + lifeMs + 90_000)
      await sleep(250);
    return { name, ageMs: Date.now() - publishedAt };
  }));
  t.diagnostic(JSON.stringify(ages));
  for (const age of ages)
    has(age, { ageMs: (ms) => ms >= lifeMs && ms < lifeMs + 90_000 });
});

test('two builds share a cluster, and each copies its state to an empty node of the other', soakOnly, async (t) => {
  const { folder, whyNot } = otherBuild();
  if (whyNot)
    return t.skip(whyNot);
  const { nodes, traffic } = await startBusyCluster(t, folder);
  const replaceDisk = async (node, programs) => {
    // This cuts the Raft logs, so that only a copy can fill the node.
    for (const own of nodes)
      await eventctl(own, 'reclaim');
    await restart(traffic, nodes, node, () => {
      removeFolder(node.dir);
      node.install(programs);
    });
    has(node.log, programs === binDir ? /copying entries/ : /cop(ies|ying) entries/);
    await checkThroughEachNode(traffic, nodes);
  };
  await checkThroughEachNode(traffic, nodes);
  // Each time, both other nodes have the build that the empty one does not have.
  await replaceDisk(nodes[0], binDir);
  await restart(traffic, nodes, nodes[1], (node) => node.install(binDir));
  await replaceDisk(nodes[2], folder);
  await Promise.all(traffic.map((own) => own.checkArrivals(nodes[0])));
  has(nodes.flatMap((node) => node.log.match(/level=error.*/g) ?? []), []);
});
