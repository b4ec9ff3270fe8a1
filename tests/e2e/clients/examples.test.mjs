// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs the examples of sessions in docs/examples as their READMEs describe.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';

import { startBrowser } from '../console/tab.mjs';
import {
  becomes, eventctl, startClient, startProgram, startProxy,
} from '../support/client_tools.mjs';
import { alsoInSoak, freePort, notInSoak, soakOnly, startNode } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import {
  User, newFolder, replaceFile, startSecured, startSecuredCluster,
} from '../support/secured.mjs';

const markup = '<b>bold</b>';

const startExample = (t, node, file, ...words) =>
  startProgram(t, process.execPath, [`docs/examples/${file}`, ...words],
    { EVENTD_SERVER: node.url, ...node.env });

/** Applies the examples' rights and a manifest or two. */
async function prepare(admin, ...files) {
  for (const file of ['tokens/rights.yaml', ...files]) {
    await eventctl(admin.node, '--ca', admin.node.file('ca.crt'), '--token-file',
      admin.node.file('admin.token'), 'apply', '-f', `docs/examples/${file}`);
  }
  await admin.settle();
}

/** The variables with which an example runs as this account. */
const variablesOf = async (admin, account) => ({
  NODE_EXTRA_CA_CERTS: admin.node.file('ca.crt'),
  EVENTD_TOKEN_FILE:
    replaceFile(join(newFolder(admin.t), 'token'), `${await admin.tokenFor(account)}\n`),
});

async function endTokens(admin, account) {
  await admin.remove('ServiceAccount', account);
  await admin.create('ServiceAccount', account);
}

async function say(page, text) {
  await page.getByLabel('Message').fill(text);
  await page.keyboard.press('Enter');
}

const shows = (page, selector, texts) =>
  becomes(() => page.locator(selector).allTextContents(), texts);

test('the job of a worker that dies is finished by another', async (t) => {
  const node = await startNode(t);
  const workers = [['w1'], ['w2'], ['w3', '--die']]
    .map((words) => startExample(t, node, 'job_queue/worker.mjs', ...words));
  await Promise.all(workers.map((x, i) => x.says(`w${i + 1} is ready`)));
  const jobs = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  await startClient(t, node.url)
    .publish('demo/jobs', jobs.map((data) => ({ type: 'job', data })));
  const finished = (worker) => worker.lines
    .filter((x) => x.includes('finished')).map((x) => Number(x.at(-1)));
  await becomes(() => workers.flatMap(finished).sort(), jobs);
  await becomes(() => workers[2].signalCode, 'SIGKILL');
  assert.match(workers[2].lines.at(-1), /^w3 begins/);
  assert.deepEqual(workers.map((x) => finished(x).length > 0),
    [true, true, false]);
  await eventctl(node, 'publish', 'demo/jobs', '--type', 'job', '--data', '{"wait":0.05}');
  await until(() => workers.flatMap((x) => x.lines).join(), /finished {"wait/);
  workers[0].kill('SIGINT');
  await becomes(() => workers[0].exitCode, 0);
});

test('an ingress goes on when agents fail and a controller dies', async (t) => {
  const node = await startNode(t);
  const start = (role, ...words) =>
    startExample(t, node, `ingress/${role}.mjs`, ...words);
  const call = async (who, body) => (await fetch(
    `${node.url}/v1/namespaces/demo/groups/${who}/call`,
    { method: 'POST', headers: { prefer: 'wait=60' }, body: JSON.stringify(body) })).json();
  const c1 = start('controller', 'c1');
  await c1.says('c1 leads');
  const c2 = start('controller', 'c2');
  start('agent', 'a1');
  const a2 = start('agent', 'a2');
  start('agent', 'a3', '--fail');
  await c1.says('c1 sees [a1 a2 a3]');
  await c2.says('c2 sees [a1 a2 a3]');
  const a3 = 'port 80 is in use';
  assert.deepEqual(await call('controllers', { routes: { shop: 'old:80' } }),
    { outcome: 'ok', agents: { a1: 'ok', a2: 'ok', a3 } });
  assert.equal((await call('controllers', {})).status, 502);
  assert.ok(!c2.lines.includes('c2 leads'));

  a2.kill('SIGKILL');
  c1.kill('SIGKILL');
  await c2.says('c2 sees [a1 a3]: a2 disconnected');
  await c2.says('c2 leads');
  const routes = { shop: 'new:80' };
  assert.deepEqual(await call('controllers', { routes }),
    { outcome: 'failed', agents: { a1: 'ok', a3 } });
  await start('agent', 'a2').says('a2 serves {"shop":"new:80"}');
  assert.deepEqual(await call('agents/members/a2'), { routes });
});

test('the programs go on with the next token in their file', async (t) => {
  const admin = await startSecured(t, [], 'demo');
  await prepare(admin, 'job_queue/queue.yaml');
  const env = await variablesOf(admin, 'program');
  const programs = ['job_queue/worker', 'ingress/controller', 'ingress/agent']
    .map((file) => startExample(t, { ...admin.node, env }, `${file}.mjs`, 'x'));
  const [worker, controller] = programs;
  await worker.says('x is ready');
  await controller.says('x sees [x]');
  await endTokens(admin, 'program');
  await until(() => programs.every(({ lines }) => /waiting for/.test(lines)));
  await admin.publish([event(1, { data: 1 })], 'jobs');
  replaceFile(env.EVENTD_TOKEN_FILE, await admin.tokenFor('program'));
  await worker.says('x has finished 1');
  await until(() => admin.http('POST', 'groups/controllers/call', { routes: {} }),
    { body: { agents: { x: 'ok' } } });
});

async function livePage(t, { node, origin, open }) {
  await eventctl(node, 'apply', '-f', 'docs/examples/live_page/news.yaml');
  const proxy = await startProxy(t, node);
  const client = startClient(t, node.url);
  const page = await open(origin, 'live_page', { server: proxy.url });
  const lines = [];
  const publish = (data) => {
    lines.push(`news ${JSON.stringify(data)}`);
    return client.publish('demo/news', { type: 'news', data });
  };
  await shows(page, 'output', ['live', 'live']);
  await publish({ markup });
  await shows(page, 'li', [...lines, ...lines]);
  proxy.freeze();
  await publish({ lost: 'on its way' });
  proxy.cut();
  await shows(page, 'output', ['reconnecting', 'reconnecting']);
  await publish({ sent: 'while it was away' });
  proxy.mend();
  await shows(page, 'output', ['live', 'live']);
  await publish({ sent: 'afterwards' });
  await shows(page, '#websocket li', lines);
  await shows(page, '#eventsource li', lines);
  await page.close();
}

async function foreignPage({ node, origin, open }) {
  const page = await open(origin.replace('127.0.0.1', 'localhost'), 'live_page',
    { server: node.url });
  await shows(page, 'output', ['reconnecting', 'refused']);
  await becomes(() => page.log.some((x) => /WebSocket.*: 403/.test(x)));
  assert.equal(await page.locator('li').count(), 0);
  await page.close();
}

async function chat({ node, origin, open }) {
  await eventctl(node, 'apply', '-f', 'docs/examples/chat/chat.yaml');
  const enter = (name) => open(origin, 'chat', { server: node.url, name });
  const ada = await enter('Ada');
  await shows(ada, '#people li', ['Ada']);
  await say(ada, markup);
  const other = await enter(markup);
  await shows(other, '#messages li', [`Ada: ${markup}`]);
  await say(other, 'grüß dich');
  const lines = [`Ada: ${markup}`, `${markup}: grüß dich`];
  for (const page of [ada, other]) {
    await shows(page, '#people li', ['Ada', markup]);
    await shows(page, '#messages li', lines);
  }
  await other.close();
  await shows(ada, '#people li', ['Ada']);
  await shows(ada, '#messages li', [...lines, `${markup}: (has gone)`]);
}

/** The pages begin on the leader of three nodes, which dies in the interruption. */
async function onThreeNodes(t, flags) {
  const cluster = await startSecuredCluster(t, flags);
  return {
    admin: new User(t, cluster.follower, 'demo'),
    url: `${cluster.nodes[cluster.leader - 1].url},${cluster.url}`,
    interrupt: () => cluster.killLeader(),
  };
}

/** The node dies in the interruption, and comes back at the same address. */
async function onOnlyNode(t, flags) {
  const admin = await startSecured(t,
    ['--listen', `127.0.0.1:${await freePort()}`, ...flags], 'demo');
  const { node } = admin;
  const interrupt = async () => {
    node.child.kill('SIGKILL');
    await node.ended;
    await node.start();
  };
  return { admin, url: node.url, interrupt };
}

/** The pages lose their node, and then their tokens end. */
async function securedPages(t, open, start) {
  const port = await freePort();
  const origin = `http://127.0.0.1:${port}`;
  const { admin, url, interrupt } = await start(t, ['--allow-origin', origin]);
  await prepare(admin, 'live_page/news.yaml', 'chat/chat.yaml');
  const env = await variablesOf(admin, 'backend');
  await startExample(t, { url, env }, 'tokens/backend.mjs', port)
    .says(`serving ${origin}`);
  has(await fetch(`${origin}/token`, { method: 'POST' }), { status: 403 });
  has(await fetch(`${origin}/README.md`), { status: 404 });
  // The page must ignore a server that its link names.
  const live = await open(origin, 'live_page', { server: origin });
  const ada = await open(origin, 'chat', { name: 'Ada' });
  const lines = [];
  const goOn = async (data) => {
    for (const [channel, more] of [['news', { data }],
      ['chat', { type: 'chat.message', data: { name: 'Bob', text: data } }]]) {
      await until(() => admin.http('POST', `/demo/${channel}`, event(data, more),
        { 'content-type': 'application/cloudevents+json' }), { status: 202 });
    }
    lines.push(data);
    await shows(live, 'li', [...lines, ...lines].map((x) => `a "${x}"`));
    await shows(ada, 'li:has-text("Bob")', lines.map((x) => `Bob: ${x}`));
    await shows(ada, '#people li', ['Ada']);
  };
  await goOn('first');
  await interrupt();
  await goOn('after the interruption');
  await until(() => admin.http('DELETE', admin.pathOf('ServiceAccount', 'visitor')), { status: 404 });
  for (const page of [live, ada])
    await until(() => page.locator('output').allTextContents(), (x) => !/live|Ada/.test(x));
  await admin.create('ServiceAccount', 'visitor');
  await goOn('with new tokens');
  await say(ada, 'still here');
  await shows(ada, 'li:has-text("still")', ['Ada: still here']);
  await Promise.all([live.close(), ada.close()]);
}

test('in Chromium, pages resume and chat, also with tokens', alsoInSoak, async (t) => {
  const files = startProgram(t, 'python3',
    ['-u', '-m', 'http.server', '--bind', '127.0.0.1', '0']);
  const browser = await startBrowser();
  t.after(() => browser.close());
  await becomes(() => files.lines.length > 0);
  const [origin] = files.lines[0].match(/http:[^)]*\d/);
  const node = await startNode(t, ['--allow-origin', origin]);
  const tabs = await browser.newContext({ ignoreHTTPSErrors: true });
  tabs.setDefaultTimeout(120_000);
  const errors = [];
  const open = async (at, name, query) => {
    const page = Object.assign(await tabs.newPage(), { log: [] });
    page.on('pageerror', (error) => errors.push(error));
    page.on('console', (line) => page.log.push(line.text()));
    await page.goto(`${at}/docs/examples/${name}/?${new URLSearchParams(query)}`);
    return page;
  };
  // They share one browser, because its start takes the most time.
  await livePage(t, { node, origin, open });
  await foreignPage({ node, origin, open });
  await chat({ node, origin, open });
  await t.test('through a restart', notInSoak, (own) => securedPages(own, open, onOnlyNode));
  await t.test('through a failover', soakOnly, (own) => securedPages(own, open, onThreeNodes));
  assert.deepEqual(errors, []);
});
