// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How eventctl and replay go on when they lose a node, or the changes of a watch.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { startCluster } from '../support/cluster.mjs';
import { follow, run, runWith, serve } from './command_tools.mjs';
import { freePort, inTime, launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { Scene, event, events } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

const closed = async () => ({ url: `http://127.0.0.1:${await freePort()}` });
const listOf = (...nodes) => `--server ${pluck(nodes, 'url').join(',')}`;
const naming = (...nodes) => (err) => nodes.every((x) => err.includes(x.url));
/** A node that is ready, and treats all other requests in this way. */
const ready = (t, handler) => serve(t,
  (request, response) => request.url === '/readyz' ? response.end() : handler(response, request));

/** Two nodes. Whichever gets the first request treats it in this way. The rest succeed. */
async function failingOnce(t, fail) {
  const pair = { sent: 0 };
  const handler = (response, { headers }) => {
    pair.first ??= `http://${headers.host}`;
    return pair.sent++ ? response.end('{}') : fail(response);
  };
  pair.servers = listOf(await ready(t, handler), await ready(t, handler));
  return pair;
}

test('a watch that lists again prints what was deleted meanwhile', async (t) => {
  const listen = ['--listen', `127.0.0.1:${await freePort()}`];
  const node = await launch(t, listen);
  const scene = new Scene(t, node);
  for (const name of ['gone', 'again', 'stays'])
    await scene.create('Secret', name);
  const watches = ['name', 'table'].map((format) => follow(t,
    `eventctl ${listOf(node)} get secrets -n npm -w --output-watch-events -o ${format}`));
  for (const watch of watches) {
    await watch.next({ line: /ADDED.*stays/ });
    sendSignal(watch.child, 'SIGSTOP');
  }
  // A restart makes the node forget its changes. The first one ends the streams.
  const restart = async (old) => {
    old.child.kill('SIGKILL');
    await old.ended;
    return launch(t, [...listen, '--data-dir', node.dir]);
  };
  const second = await restart(node);
  await scene.remove('Secret', 'gone');
  await scene.remove('Secret', 'again');
  await scene.create('Secret', 'again');
  await restart(second);
  for (const watch of watches) {
    watch.child.kill('SIGCONT');
    await watch.next({ line: /ADDED.*stays/ });
    has(pluck(watch.all(), 'line').slice(-4),
      [/^DELETED.*again/, /^DELETED.*gone/, /^ADDED.*again/, /^ADDED.*stays/]);
  }
});

const claims = {
  async 'passes over those that are down, silent or not ready'(t) {
    const unready = await serve(t, (_, response) => response.writeHead(503).end());
    const silent = await serve(t, () => {});
    const good = await ready(t, (response) => response.end('{}'));
    const all = [await closed(), silent, unready, good];
    const done = { code: 0, out: /goes on/, err: '' };
    const seek = 'subscription seek s --to 1';
    // On a busy machine, the good node can miss a probe too.
    await until(() => Promise.all([
      run('eventctl', listOf(...all), seek),
      run('eventctl', ...all.map((x) => listOf(x)), seek),
      runWith({ EVENTD_SERVER: pluck(all, 'url').join(', ') }, 'eventctl', seek),
    ]), [done, done, done]);
    has(silent.seen, []);
  },

  async 'uses one that is not ready if no other answers'(t) {
    const unready = await serve(t,
      ({ url }, response) => response.writeHead(url === '/readyz' ? 503 : 200).end('{}'));
    has(await run('eventctl', listOf(await closed(), unready), 'cluster'), { code: 0 });
  },

  async 'names them all if none answers'(t) {
    const all = [await closed(), await serve(t, () => {})];
    const failed = { code: 5, err: naming(...all) };
    has(await Promise.all([run('eventctl', listOf(...all), 'get channels'),
      run('replay', listOf(...all), '--channel a/b --output -')]), [failed, failed]);
  },

  async 'repeats only what does no harm twice'(t) {
    for (const [line, isRepeated] of [
      ['cluster', true], ['publish a/b', true], ['subscription pause s', true],
      ['publish a/kafkasinks/b', false], ['subscription seek s --to latest', false],
      ['create channel c', false], ['call a/b', false], ['cluster remove 2 --yes', false],
    ]) {
      const pair = await failingOnce(t, (response) => response.destroy());
      const outcome = await run('eventctl', pair.servers, line);
      has({ line, ...outcome, ...pair },
        { err: naming({ url: pair.first }), ...isRepeated ? { code: 0, sent: 2 } : { code: 8, sent: 1 } });
    }
  },

  async 'goes to the next after a 503, but not after a refusal'(t) {
    for (const [status, code] of [[503, 0], [403, 4]]) {
      const pair = await failingOnce(t, (response) => response.writeHead(status).end());
      has(await run('eventctl', pair.servers, 'publish a/b'), { code });
    }
  },

  async 'waits for a slow request while its node answers probes'(t) {
    let held;
    const slow = await serve(t, ({ url }, response) => {
      if (url !== '/readyz')
        return void (held = response);
      response.end();
      held?.end('{}');
    });
    has(await run('eventctl', listOf(slow, slow), 'cluster'), { code: 0, err: '' });
    has(slow.seen, ['GET /v1/cluster']);
  },

  async 'gives the token of EVENTD_SERVER only to its nodes'(t) {
    const echo = () => ready(t,
      (response, { headers }) => response.end(JSON.stringify([headers.authorization])));
    const [a, b, stranger] = [await echo(), await echo(), await echo()];
    const env = { EVENTD_SERVER: `${a.url},${b.url}`, EVENTD_TOKEN_FILE: join(newFolder(t), 'token') };
    writeFileSync(env.EVENTD_TOKEN_FILE, 'secret');
    has(await runWith(env, 'eventctl', listOf(b), 'cluster'), { out: /secret/ });
    has(await runWith(env, 'eventctl', listOf(stranger, a), 'cluster'), { out: /null/ });
  },

  async 'leaves a comma in the path or password of one server alone'(t) {
    const node = await ready(t, (response) => response.end('{}'));
    has(await run(`eventctl --server ${node.url.replace('//', '//u:p,q@')}/a,b cluster`), { code: 0 });
    has(node.seen, ['GET /a,b/v1/cluster']);
  },
};

test('--server with several nodes', { concurrency: true },
  (t) => Promise.all(Object.entries(claims).map(([claim, body]) => t.test(claim, body))));

test('commands that run move on when their node freezes', async (t) => {
  const cluster = await startCluster(t);
  const servers = listOf(...cluster.nodes);
  const scene = new Scene(t, cluster.follower);
  await scene.createChannel();
  await scene.createChannel('copy');
  await scene.publish(events(20));
  const reader = follow(t, 'eventctl', servers, 'read npm/c -f');
  const watch = follow(t, 'eventctl', servers, 'get channels -n npm -w -o name');
  await reader.take(20);
  await watch.take(2);
  const replay = follow(t, 'replay', servers, '--channel npm/c --to 20 --into npm/copy --speed 10/s');
  await until(() => scene.get('channels/copy/events'), (x) => x.length > 0);

  sendSignal(cluster.nodes[0].child, 'SIGSTOP');
  t.after(() => cluster.nodes[0].child.kill('SIGKILL'));
  const file = join(newFolder(t), 'events');
  writeFileSync(file, JSON.stringify(event(20)));
  await until(() => run('eventctl', servers, 'publish npm/c --ndjson', [file]), { code: 0 });
  await scene.createChannel('later');

  await watch.next({ line: /later/ });
  await reader.next();
  has(reader.all().map((x) => Number(JSON.parse(x.line).id)), range(21));
  // It ends with 6 if the frozen node had stored an event without saying so.
  has(await inTime(replay.ended, 'the replay'), [(code) => code === 0 || code === 6, null]);
  has(pluck(await scene.get('channels/copy/events'), 'id').map(Number), range(20));
});
