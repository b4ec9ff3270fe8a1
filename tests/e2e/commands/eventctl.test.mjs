// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// eventctl watch, members and call, against a real eventd.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import test from 'node:test';

import { binDir, EventdNode, freePort, inTime, launch, startNode } from '../support/fixture.mjs';
import { sendSignal } from '../support/threads.mjs';

const eventctl = (node, words) =>
  spawn(join(binDir, 'eventctl'), ['--server', node.url, ...words]);

/** Runs a command to its end. `more` are words that may have spaces. */
async function run(node, line, ...more) {
  const child = eventctl(node, [...line.split(' '), ...more]);
  const [out, err, [code]] = await inTime(Promise.all(
    [text(child.stdout), text(child.stderr), once(child, 'close')]), line);
  return { out, err, code };
}

/** Starts a command that goes on until it is stopped. */
function follow(t, node, line, ...more) {
  const child = eventctl(node, [...line.split(' '), ...more]);
  t.after(() => child.kill('SIGKILL'));
  const ended = once(child, 'exit');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const next = async () => (await inTime(lines.next(), line)).value;
  return {
    child,
    next,
    json: async () => JSON.parse(await next()),
    code: async () => (await inTime(ended, line))[0],
  };
}

async function serve(t, handler) {
  const server = createServer(handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return { url: `http://127.0.0.1:${server.address().port}` };
}

async function request(node, method, path, body) {
  const answer
    = await fetch(node.url + path, { method, body: JSON.stringify(body) });
  const said = await answer.text();
  assert.ok(answer.ok, said);
  return said;
}

const groups = '/v1/namespaces/npm/groups';
const enter = (node, group, id, fields) => request(node, 'PUT',
  `${groups}/${group}/members/${id}`, { leaseMs: 600_000, ...fields });
const publish = (node, id, type) => node.publish('npm/orders', {
  headers: { 'content-type': 'application/cloudevents+json' },
  body: JSON.stringify({ specversion: '1.0', source: '/test', id, type }),
});

test('watch and members --watch miss nothing in a restart', async (t) => {
  const server = await launch(t, ['--listen', `127.0.0.1:${await freePort()}`]);
  const node = new EventdNode(server.url);
  await node.createChannel('orders');
  await publish(node, 'e0', 'other');
  await publish(node, 'e1', 'a&b');
  const filter = "type = 'a&b'";
  const read = await run(node, 'read npm/orders --filter', filter);
  const events = follow(t, node, 'watch npm/orders --from 0 --filter', filter);
  assert.equal(JSON.parse(read.out).id, 'e1');
  assert.equal(`${await events.next()}\n`, read.out);
  const changes = follow(t, node, 'members npm/agents --watch');
  assert.deepEqual(await changes.json(),
    { change: 'snapshot', revision: 0, members: [] });

  // They sleep through it, so that they must catch up afterwards.
  const both = [events.child, changes.child];
  both.forEach((child) => sendSignal(child, 'SIGSTOP'));
  server.child.kill('SIGKILL');
  await server.ended;
  await server.start();
  await publish(node, 'e2', 'other');
  await publish(node, 'e3', 'a&b');
  await enter(node, 'agents', 'a1');
  both.forEach((child) => child.kill('SIGCONT'));
  assert.equal((await events.json()).id, 'e3');
  assert.match(await changes.next(), /"id":"a1"/);

  changes.child.kill('SIGINT');
  assert.equal(await changes.code(), 0);
  await request(node, 'DELETE',
    '/apis/messaging.knative.dev/v1/namespaces/npm/channels/orders');
  assert.equal(await events.code(), 3);
});

test('watch resumes after skipped events, and before a torn one', async (t) => {
  const asked = [];
  const node = await serve(t, ({ url }, response) => {
    asked.push(url.split('?')[1]);
    response.writeHead(asked.length < 3 ? 200 : 404, { 'Eventd-Epoch': 3 });
    response.end(
      ['id: 3:41\n\nid: 3:42\ndata: {}\n', 'retry: 1000\n\n'][asked.length - 1]);
  });
  assert.equal((await run(node, 'watch npm/channel/orders')).out, '');
  assert.deepEqual(asked, ['from=latest', 'from=42&epoch=3', 'from=42&epoch=3']);
});

test('members shows who is there, who holds, and why one left', async (t) => {
  const node = await startNode(t);
  assert.deepEqual(await run(node, 'members npm/agents -o table'),
    { code: 0, out: '', err: 'The group has no members.\n'
      + 'warning: npm/agents has no members and no Group object; check its name and namespace\n' });
  await enter(node, 'agents', 'a1', { meta: { load: 0.3 } });
  await enter(node, 'agents', 'a2');
  assert.match((await run(node, 'members npm/agents -o table')).out,
    /^MEMBER .*\na1 +fence=1 +\d+s +600000ms +- +{"load":0.3}\na2 +- .*\n$/);
  assert.equal((await run(node, 'members npm/agents -o json')).out,
    `${await request(node, 'GET', `${groups}/agents/members`)}\n`);
  assert.match((await run(node, 'members npm/agents -o yaml')).out,
    /^holder: a1$/m);
  const table = follow(t, node, 'members npm/agents -w -o table');
  for (const row of [/^REVISION/, /^2 +snapshot +a1 +a1/, /^2 +snapshot +a2/])
    assert.match(await table.next(), row);
  await request(node, 'DELETE', `${groups}/agents/members/a1`);
  assert.match(await table.next(), /^3 +leave +a1 +a2 +left /);
});

/** A node with groups whose members do what their names say. */
async function startAgents(t, membersByGroup) {
  const node = await startNode(t);
  const called = [];
  const { url } = await serve(t, async (call, response) => {
    const body = await text(call);
    called.push(call.url);
    if (call.url === '/echo') {
      const type = call.headers['content-type'] ?? 'text/plain';
      response.writeHead(200, { 'content-type': type }).end(body);
    } else if (call.url === '/fail') {
      response.writeHead(500).end('{"code":"E42","message":"bad rule"}');
    } else if (call.url === '/die') {
      response.destroy();
    }
  });
  for (const [group, ids] of Object.entries(membersByGroup)) {
    for (const id of ids)
      await enter(node, group, id, { url: `${url}/${id}` });
  }
  return { node, called };
}

test('call prints a row per member, and exits by the outcome', async (t) => {
  const { node, called } = await startAgents(t,
    { good: ['echo'], mixed: ['echo', 'fail'], bad: ['fail'], lost: ['die', 'hang'] });
  await Promise.all([
    ['good --data [0.3,12345678901234567890123]', 0,
      /^{"member":"echo","status":"ok",.*"reply":\[0.3,12345678901234567890123]}\n$/],
    ['good -o table --data a\x1b[2J\n\x9bé', 0, /\necho +ok +\d+ms +a \[2J {2}é\n$/],
    ['mixed --member fail -o table', 7, /\nfail +error +\d+ms +E42: bad rule\n/],
    ['mixed --member nobody', 3, /no-responders/],
    ['mixed --all -o table', 6, /\necho +ok .*\nfail +error .*\nerror: 1 of 2/],
    ['mixed --all --require any', 0, /^{"outcome":"ok"/],
    ['bad --all', 7, /0 of 1/],
    ['lost --member die', 8, /"status":"gone"/],
    ['lost --member hang --timeout 1s', 8, /reply-timeout/],
    ['empty --all --keep --data rules', 3, /the call is kept/],
  ].map(async ([line, expected, pattern]) => {
    const patience = line.includes('--timeout') ? [] : ['--timeout', '50'];
    const { out, err, code } = await run(node, `call npm/${line}`, ...patience);
    assert.match(out + err, pattern);
    assert.equal(code, expected, line);
  }));
  assert.equal(called.filter((path) => path === '/die').length, 1);
  assert.equal(await request(node, 'GET', `${groups}/empty/kept`), 'rules');
});

test('a call whose answer is lost is not repeated', async (t) => {
  for (const lose of [(x) => x.destroy(), (x) => x.writeHead(504).end()]) {
    let calls = 0;
    const node = await serve(t, (_, response) => {
      ++calls;
      lose(response);
    });
    assert.equal((await run(node, 'call npm/agents')).code, 8);
    assert.equal(calls, 1);
  }
});

test('a wrong command line is refused with the reason', async (t) => {
  const node = await startNode(t);
  await node.createChannel('orders');
  for (const [expected, pattern, ...words] of [
    [2, /NAMESPACE\/NAME/, 'members a/b/c'],
    [2, /--member/, 'call npm/a --member', ''],
    [2, /excludes/, 'call npm/a --all --member a1'],
    [2, /requires --all/, 'call npm/a --keep'],
    [2, /quorum/, 'call npm/a --all --require most'],
    [2, /300/, 'call npm/a --timeout 0'],
    [3, /npm\/missing/, 'watch npm/missing'],
    [4, /filter/, 'watch npm/orders --filter type>'],
  ]) {
    const { out, err, code } = await run(node, ...words);
    assert.match(err, pattern);
    assert.deepEqual([code, out], [expected, ''], words[0]);
  }
});

test('a password in the URL is neither in the way nor shown', async (t) => {
  const { url } = await serve(t, (_, answer) => answer.end('{"members":[]}'));
  for (const [scheme, expected] of [['http', 0], ['https', 5], ['ftp', 2]]) {
    const server = { url: `${url.replace('http://', `${scheme}://me:hush@`)}#x` };
    const { err, code } = await run(server, 'members npm/a');
    assert.equal(code, expected, err);
    assert.doesNotMatch(err, /hush/);
  }
});
