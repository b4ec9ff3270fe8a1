// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs the steps in rights.txt on three nodes that check their callers.

import test from 'node:test';

import { soakOnly } from '../e2e/support/fixture.mjs';
import { startSecuredCluster } from '../e2e/support/secured.mjs';

import { kubectls, play, read, startShell } from './session.mjs';

for (const kubectl of kubectls) {
  const options = kubectl === 'old' ? soakOnly : {};
  test(`the ${kubectl} kubectl gives rights over TLS, through a failover`, options, async (t) => {
    const cluster = await startSecuredCluster(t);
    const { url, dir } = cluster.follower;
    const env = { EVENTD_DATA_DIR: dir, LEADER: cluster.nodes[cluster.leader - 1].url };
    const shell = await startShell(t, { kubectl, url, env, config: '', folders: ['shop'] });
    await play(t, shell, [...read(`rights_${kubectl}.txt`), ...read('rights.txt')],
      () => cluster.killLeader());
  });
}
