// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Kubernetes' own client for JavaScript follows the Channels of a cluster.

import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

import { CustomObjectsApi, KubeConfig, makeInformer }
  from '@kubernetes/client-node';

import { startCluster } from '../support/cluster.mjs';
import { inTime, kubeconfig } from '../support/fixture.mjs';

const place = {
  group: 'messaging.knative.dev',
  version: 'v1',
  namespace: 'default',
  plural: 'channels',
};
const path = '/apis/messaging.knative.dev/v1/namespaces/default/channels';

/** Repeats a call that a change of leader may refuse or leave unanswered. */
async function untilDone(call, done = []) {
  for (;; await sleep(100)) {
    try {
      return await call();
    } catch (error) {
      if (done.includes(error.code))
        return undefined;
    }
  }
}

/** Follows all Channels. Returns a map of their names and labels that stays current. */
async function follow(t, config, api) {
  const informer = makeInformer(config, path,
    () => api.listNamespacedCustomObject(place));
  const seen = new Map();
  const keep = ({ metadata }) => seen.set(metadata.name, metadata.labels?.step);
  informer.on('add', keep);
  informer.on('update', keep);
  informer.on('delete', ({ metadata }) => seen.delete(metadata.name));
  // This is how its documentation says to go on after a broken connection.
  let ended = false;
  informer.on('error', () => setTimeout(() => ended || informer.start(), 100));
  t.after(() => {
    ended = true;
    return informer.stop();
  });
  await informer.start();
  return seen;
}

test('an informer misses no change while the leader dies', async (t) => {
  const cluster = await startCluster(t, ['--shards', '2']);
  const config = new KubeConfig();
  config.loadFromString(await kubeconfig(cluster.url));
  const api = config.makeApiClient(CustomObjectsApi);
  const seen = await follow(t, config, api);

  const wanted = new Map();
  for (let i = 0; i < 60; i += 1) {
    if (i === 20)
      await cluster.killLeader();
    const name = `c${i}`;
    const body = {
      apiVersion: 'messaging.knative.dev/v1',
      kind: 'Channel',
      metadata: { name, labels: { step: 'created' } },
    };
    await untilDone(
      () => api.createNamespacedCustomObject({ ...place, body }), [409]);
    wanted.set(name, 'created');
    if (i % 3 === 1) {
      await untilDone(async () => {
        const found = await api.getNamespacedCustomObject({ ...place, name });
        found.metadata.labels.step = 'changed';
        await api.replaceNamespacedCustomObject({ ...place, name, body: found });
      });
      wanted.set(name, 'changed');
    } else if (i % 3 === 2) {
      await untilDone(
        () => api.deleteNamespacedCustomObject({ ...place, name }), [404]);
      wanted.delete(name);
    }
  }

  const same = async () => {
    while (!isDeepStrictEqual(seen, wanted))
      await sleep(50);
  };
  await inTime(same(), 'the last change')
    .catch(() => assert.deepEqual(seen, wanted));
});
