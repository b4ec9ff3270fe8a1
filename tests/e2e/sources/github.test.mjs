// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A GitHubSource receives real webhooks of GitHub.

import assert from 'node:assert/strict';
import { createHmac, randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { freePort, soakOnly, startNode } from '../support/fixture.mjs';
import { until } from '../support/inbox.mjs';
import { Scene } from '../support/scene.mjs';
import {
  create, createSecret, eventsOf, sink, startApi,
} from '../support/source_tools.mjs';

const webhooks = createRequire(import.meta.url)('@octokit/webhooks-examples');

const secret = 'It\'s a Secret to Everybody';

function sign(body) {
  return `sha256=${createHmac('sha256', secret).update(body).digest('hex')}`;
}

/** Calls a webhook as GitHub does. */
async function deliver(url, event, body, { id, signature, type } = {}) {
  const answer = await fetch(url, {
    method: 'POST',
    headers: {
      'user-agent': 'GitHub-Hookshot/044aadd',
      'content-type': type ?? 'application/json',
      'x-github-event': event,
      'x-github-delivery': id ?? randomUUID(),
      'x-hub-signature-256': signature ?? sign(body),
    },
    body,
  });
  return { status: answer.status, text: await answer.text() };
}

const specWith = (more) => ({
  eventTypes: ['*'],
  secretToken: { secretKeyRef: { name: 'github', key: 'secret' } },
  sink,
  ...more,
});

function createSource(node, name, spec) {
  return create(node, 'githubsources', {
    apiVersion: 'sources.knative.dev/v1alpha1',
    kind: 'GitHubSource',
    name,
    spec: specWith(spec),
  });
}

async function startWithSecret(t, flags) {
  const node = await startNode(t, flags);
  await node.createChannel('in');
  await createSecret(node, 'github', { secret, token: 't0ken' });
  return node;
}

/** Returns the owner of the event's repository or organization, or else a default. */
function ownerOf(payload) {
  const { repository, organization } = payload;
  const name = repository?.full_name ?? organization?.login ?? 'octo';
  return name.split('/')[0];
}

test('every webhook of GitHub becomes an event', async (t) => {
  const node = await startWithSecret(t);
  const payloads = webhooks.flatMap(({ name, examples }) =>
    examples.map((payload) => ({ name, payload, id: randomUUID() })));
  assert.ok(payloads.length > 300);
  const owners = [...new Set(payloads.map(({ payload }) => ownerOf(payload)))];
  const urls = new Map();
  for (const [i, owner] of owners.entries()) {
    const source = await createSource(node, `owner-${i}`,
      { ownerAndRepository: owner });
    await source.becomes('Ready', 'True');
    urls.set(owner, `${node.url}/npm/githubsources/owner-${i}`);
  }
  for (const [i, { name, payload, id }] of payloads.entries()) {
    const text = JSON.stringify(payload);
    // A webhook can be set to send forms.
    const [body, type] = i % 3 === 0
      ? [`${new URLSearchParams({ payload: text })}`,
        'application/x-www-form-urlencoded']
      : [text, 'application/json'];
    const url = urls.get(ownerOf(payload));
    const answer = await deliver(url, name, body, { id, type });
    assert.deepEqual(answer, { status: 202, text: '' }, `${name} ${id}`);
  }
  const stored = await eventsOf(node, payloads.length);
  const events = new Map(stored.map((x) => [x.id, x]));
  assert.equal(events.size, payloads.length);
  for (const { name, payload, id } of payloads) {
    const event = events.get(id);
    assert.equal(event.type, `dev.knative.source.github.${name}`);
    assert.equal(event.source, `https://github.com/${ownerOf(payload)}`);
    assert.deepEqual(event.data, payload);
    assert.equal(event.sender, payload.sender?.login);
    if (name === 'issues')
      assert.equal(event.subject, `${payload.issue.number}`);
    if (name === 'push')
      assert.equal(event.subject, payload.compare.split('/').at(-1));
  }
});

test('a deleted source that a finalizer holds is not found', async (t) => {
  const node = await startWithSecret(t);
  const source = await createSource(node, 'octo', { ownerAndRepository: 'octo/hello' });
  await source.becomes('Ready', 'True');
  const at = new Scene(t, node);
  await at.patch('GitHubSource', 'octo', { metadata: { finalizers: ['example.com/hold'] } });
  const path = at.pathOf('GitHubSource', 'octo');
  await at.http('DELETE', path);
  assert.ok((await at.http('GET', path)).body.metadata.deletionTimestamp);
  await until(() => deliver(`${node.url}/npm/githubsources/octo`, 'push', '{}'), { status: 404 });
});

test('a webhook that nobody signed is refused', async (t) => {
  const node = await startWithSecret(t);
  const source = await createSource(node, 'octo',
    { ownerAndRepository: 'octo/hello', eventTypes: ['push'] });
  await source.becomes('Ready', 'True');
  const url = `${node.url}/npm/githubsources/octo`;
  const wrong = await deliver(url, 'push', '{}', { signature: sign('other') });
  assert.equal(wrong.status, 401);
  assert.ok(!wrong.text.includes(secret));
  const missing = await deliver(url, 'push', '{}', { signature: '' });
  assert.equal(missing.status, 400);
  assert.equal((await deliver(url, 'issues', '{}')).status, 200);
  assert.equal((await deliver(`${url}2`, 'push', '{}')).status, 404);
  const large = JSON.stringify({ text: 'a'.repeat(1 << 20) });
  assert.equal((await deliver(url, 'push', large)).status, 413);
  // GitHub sends a delivery again when somebody asks for it.
  const id = randomUUID();
  for (let i = 0; i < 2; ++i)
    assert.equal((await deliver(url, 'push', '{}', { id })).status, 202);
  const events = await eventsOf(node, 1);
  assert.deepEqual(events.map((x) => x.id), [id]);
});

test('any node of a cluster takes webhooks, also after one died', soakOnly, async (t) => {
  const cluster = await startCluster(t);
  const scenes = cluster.nodes.map((node) => new Scene(t, node));
  await scenes[0].createChannel('in');
  await scenes[0].create('Secret', 'github', { stringData: { secret } });
  const names = ['a', 'b', 'c', 'd', 'e', 'f']; // Some run on each node.
  for (const name of names)
    await scenes[0].create('GitHubSource', name, { spec: specWith({ ownerAndRepository: name }) });
  const isReady = ({ status }) =>
    status.conditions.some((x) => x.type === 'Ready' && x.status === 'True');
  await until(() => scenes[0].get(scenes[0].pathOf('GitHubSource')),
    { items: names.map(() => isReady) });
  const ids = [];
  const deliverTo = async (url) => {
    for (const name of names) {
      const id = randomUUID();
      ids.push(id);
      await until(async () => {
        const answer = await deliver(`${url}/npm/githubsources/${name}`, 'push',
          '{}', { id }).catch((why) => ({ status: 0, text: `${why}` }));
        // Any other status is an error that a retry does not cure.
        assert.ok([0, 202, 503, 504].includes(answer.status),
          `${answer.status} ${answer.text}`);
        return { name, url, ...answer };
      }, { status: 202 });
    }
  };
  for (const { url } of cluster.nodes)
    await deliverTo(url);
  await cluster.killLeader();
  const living = scenes.filter(({ node }) => !node.child.killed);
  for (const { node } of living)
    await deliverTo(node.url);
  const events = await living[0].holds('in', (all) => all.length >= ids.length);
  assert.deepEqual(events.map((x) => x.id).sort(), ids.sort());
});

/** GitHub's API of one repository, with a ping for each new webhook. */
function startGitHub(t) {
  const hooks = new Map();
  return startApi(t, ({ method, path, headers, text }) => {
    if (headers.authorization !== 'Bearer t0ken' || !headers['user-agent'])
      return { status: 401, body: { message: 'Bad credentials' } };
    const [base, id] = path.split('/hooks');
    if (base !== '/api/v3/repos/octo/hello')
      return { status: 404, body: { message: 'Not Found' } };
    if (method === 'GET')
      return { body: [...hooks.values()] };
    if (method === 'DELETE')
      return { status: hooks.delete(id) ? 204 : 404 };
    if (method === 'PATCH' && !hooks.has(id))
      return { status: 404, body: { message: 'Not Found' } };
    const number = id ? Number(id.slice(1)) : hooks.size + 12;
    const hook = { ...JSON.parse(text), id: number };
    hooks.set(`/${number}`, hook);
    if (method === 'POST')
      setTimeout(() => deliver(hook.config.url, 'ping',
        JSON.stringify({ zen: 'Design for failure.', hook_id: number })), 50);
    return { status: method === 'POST' ? 201 : 200, body: hook };
  });
}

test('a webhook is created and removed with its source', async (t) => {
  const github = await startGitHub(t);
  const port = await freePort();
  const address = `127.0.0.1:${port}`;
  const node = await startWithSecret(t,
    ['--listen', address, '--public-url', `http://${address}`]);
  const source = await createSource(node, 'octo', {
    ownerAndRepository: 'octo/hello',
    eventTypes: ['push'],
    githubAPIURL: `${github.url}/api/v3/`,
    accessToken: { secretKeyRef: { name: 'github', key: 'token' } },
  });
  await source.becomes('Ready', 'True');
  const [ping] = await eventsOf(node, 1);
  assert.equal(ping.type, 'dev.knative.source.github.ping');
  assert.equal(ping.subject, '12');
  const created = github.calls.find((x) => x.method === 'POST');
  assert.equal(JSON.parse(created.text).config.url,
    `http://${address}/npm/githubsources/octo`);
  await source.remove();
  const isRemoved = ({ method, path }) =>
    method === 'DELETE' && path === '/api/v3/repos/octo/hello/hooks/12';
  await until(() => github.calls, (calls) => calls.some(isRemoved));
});

test('a source says why it has no webhook', async (t) => {
  const github = await startGitHub(t);
  const node = await startWithSecret(t);
  const spec = {
    ownerAndRepository: 'octo/hello',
    githubAPIURL: `${github.url}/api/v3`,
    accessToken: { secretKeyRef: { name: 'github', key: 'token' } },
  };
  const unknown = await createSource(node, 'unknown', spec);
  const { reason, message } = await unknown.becomes('Ready', 'False');
  assert.equal(reason, 'NoPublicURL');
  assert.match(message, /--public-url/);
  const secretToken = { secretKeyRef: { name: 'other', key: 'secret' } };
  const secretless = await createSource(node, 'secretless',
    { ...spec, secretToken });
  const { reason: why } = await secretless.becomes('Ready', 'False');
  assert.equal(why, 'SecretNotFound');
});
