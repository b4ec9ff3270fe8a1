// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sources say only what is true: in their status, and in their events.

import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import test from 'node:test';

import { startNode } from '../support/fixture.mjs';
import { until } from '../support/inbox.mjs';
import { Scene } from '../support/scene.mjs';
import { create, createSecret, eventsOf, sink } from '../support/source_tools.mjs';

test('a GitHubSource follows a rename, and shows what it refuses', async (t) => {
  const node = await startNode(t);
  await node.createChannel('in');
  await createSecret(node, 'github', { secret: 'hush' });
  const source = await create(node, 'githubsources', {
    apiVersion: 'sources.knative.dev/v1alpha1',
    kind: 'GitHubSource',
    name: 'shop',
    spec: {
      ownerAndRepository: 'octo/shop',
      eventTypes: ['push'],
      secretToken: { secretKeyRef: { name: 'github', key: 'secret' } },
      sink,
    },
  });
  await source.becomes('Ready', 'True');
  const push = async (id, name, text = '') => {
    const body = JSON.stringify({ repository: { id, full_name: name }, text });
    const signature = createHmac('sha256', 'hush').update(body).digest('hex');
    const answer = await fetch(`${node.url}/npm/githubsources/shop`, {
      method: 'POST',
      headers: {
        'x-github-event': 'push',
        'x-github-delivery': name,
        'x-hub-signature-256': `sha256=${signature}`,
      },
      body,
    });
    return answer.status;
  };
  assert.equal(await push(7, 'octo/shop'), 202);
  assert.equal(await push(7, 'octo/store'), 202);
  assert.equal(await push(8, 'octo/other'), 403);
  assert.equal(await push(7, 'octo/store', 'a'.repeat(1 << 20)), 413);
  await until(async () => (await source.get()).status.eventd,
    { pending: 0, warnings: 2, lastError: /not of octo\/other/, refusedRequests: { TooLarge: 1 } });
  await source.becomes('Ready', 'True');
});

test('an object that loses a selected label is not deleted', async (t) => {
  const node = await startNode(t, ['--insecure']); // Otherwise no source gets its Secrets.
  await node.createChannel('in');
  const source = await create(node, 'apiserversources', {
    apiVersion: 'sources.knative.dev/v1',
    kind: 'ApiServerSource',
    name: 'blue',
    spec: {
      resources: [{ apiVersion: 'v1', kind: 'Secret', selector: { matchLabels: { c: 'blue' } } }],
      sink,
    },
  });
  await source.becomes('Ready', 'True');
  const at = new Scene(t, node);
  const paint = (name, c) => at.patch('Secret', name, { metadata: { labels: { c } } });
  for (const name of ['a', 'b']) {
    await createSecret(node, name, {});
    await paint(name, 'blue');
  }
  await paint('a', 'green');
  await at.http('DELETE', at.pathOf('Secret', 'b'));
  const deleted = await until(
    async () => (await eventsOf(node, 3)).filter((x) => x.type.endsWith('.delete')),
    (all) => all.length > 0);
  assert.deepEqual(deleted.map((x) => `${x.apiversion} ${x.name}`), ['v1 b']);
});
