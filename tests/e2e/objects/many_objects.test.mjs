// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lists in pages, and the routes of subscriptions that do not run yet.

import test from 'node:test';

import { BrokerScene } from '../support/broker_scene.mjs';
import { startCluster } from '../support/cluster.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, range } from '../support/inbox.mjs';
import { channelRef, manifest } from '../support/scene.mjs';

const nameOf = (i) => `s${1000 + i}`;
const routes = [
  ['POST', 'failed/retry', 202], ['GET', 'failed', 200], ['POST', 'seek?to=latest', 200],
];

async function pagesOf(at, query) {
  const pages = [];
  let next = '';
  do {
    pages.push(await at.get(`${at.pathOf('Subscription')}?${query}&continue=${next}`));
    next = pages.at(-1).metadata.continue;
  } while (next);
  return pages;
}

async function listsAll(at) {
  for (const [query, wanted, remaining] of [
    ['limit=0', range(600), [0]],
    ['limit=200', range(600), [400, 200, 0]],
    ['limit=3&labelSelector=rest=7', [7, 157, 307, 457], [0, 0]],
    ['limit=3&labelSelector=rest=none', [], [0]],
    ['limit=1&fieldSelector=metadata.name=s1599', [599], [0]],
  ]) {
    const pages = await pagesOf(at, query);
    has(pages.map((x) => x.metadata.remainingItemCount ?? 0), remaining);
    has(pages.flatMap((x) => x.items), wanted.map(
      (i) => ({ metadata: { name: nameOf(i) }, status: { eventd: { lag: 0 } } })));
  }
}

/** Makes many subscriptions, lists them, and asks them right after the fault. */
async function answersAfter(at, fault) {
  await at.createChannel();
  const spec = { channel: channelRef('c'), subscriber: (await at.sink()).to };
  await Promise.all(range(20).map(async (worker) => {
    for (const i of range(30, worker * 30)) {
      const metadata = { labels: { rest: String(i % 150) } };
      has(await at.http('POST', at.pathOf('Subscription'),
        manifest('Subscription', nameOf(i), { metadata, spec })), { status: 201 });
    }
  }));
  await listsAll(at);
  await fault();
  await Promise.all(routes.map(async ([method, path, status], i) => has(
    await at.http(method, `subscriptions/${nameOf(599 - i)}/${path}`), { status })));
}

test('many subscriptions are listed in pages, and answer right after a crash', async (t) => {
  const node = await launch(t);
  const at = new BrokerScene(t, node);
  await answersAfter(at, async () => {
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
  });
  await listsAll(at);
});

test('a follower lists them, and finds them during a failover', soakOnly, async (t) => {
  const cluster = await startCluster(t, ['--shards', '1']);
  await answersAfter(new BrokerScene(t, cluster.follower), () => cluster.killLeader());
});

test('a subscription that cannot run says why, and only a missing one is 404', async (t) => {
  const at = new BrokerScene(t, await launch(t));
  const answers = async (wanted) => {
    for (const [method, path, status] of routes) {
      const answer = await fetch(at.url(`subscriptions/s/${path}`), { method });
      has({ status: answer.status, text: await answer.text() }, wanted ?? { status });
    }
  };
  await answers({ status: 404 });
  await at.http('POST', at.pathOf('Subscription'), manifest('Subscription', 's',
    { spec: { channel: channelRef('c'), subscriber: { ref: channelRef('d') } } }));
  await answers({ status: 503, text: /its channel or Broker does not exist/ });
  await at.createChannel();
  await answers();
  await at.create('Channel', 'd');
  await answers();
  has(await at.http('DELETE', at.pathOf('Channel', 'd')), { status: 200 });
  await answers();
});
