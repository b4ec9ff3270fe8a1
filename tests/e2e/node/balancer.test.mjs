// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What clients see of a node that starts, stops or is cut off. The balancer is a
// real haproxy, with the configuration and the flags of the manual.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import amqp from 'amqplib';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { launchAmqp, stop } from '../amqp/amqp_scene.mjs';
import { root, startClient } from '../support/client_tools.mjs';
import { startCluster } from '../support/cluster.mjs';
import { freePort, inTime, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import {
  User, launchChecking, launchSecured, newFolder, replaceFile, startSecuredCluster, textOf,
} from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

const manual = textOf(join(root, 'docs/how-to/production.md'));
const block = (language) => manual.split(`\`\`\`${language}\n`)[1].split('```')[0];
const proxyHost = '127.0.0.9';
const nodeFlags = block('text').replace('10.0.0.9', proxyHost)
  .replace('events.example.com', '127.0.0.1').trim().split(/\s+/);

const statusOf = async (node, path) => (await new User(null, node).open(path)).resume().statusCode;

/** Starts haproxy with only the addresses changed. Clients can use it like a node. */
async function startBalancer(t, nodes) {
  const [port, amqpPort] = [await freePort(), await freePort()];
  const config = block('haproxy')
    .replace('defaults', `defaults\n  source ${proxyHost}`)
    .replace('bind :443', `bind 127.0.0.1:${port}`)
    .replace('bind :5671', `bind 127.0.0.1:${amqpPort}`)
    .replace(/ca-file \S+/, `ca-file ${nodes[0].file('ca.crt')}`)
    .replace(/10\.0\.0\.(\d):8443/g, (_, n) => new URL(nodes[n - 1].url).host)
    .replace(/10\.0\.0\.(\d):5671/g, (_, n) => `127.0.0.1:${nodes[n - 1].amqpPort}`);
  assert.doesNotMatch(config, /^ *(bind|server \S+) (?!127\.)/m);
  const file = replaceFile(join(newFolder(t), 'haproxy.cfg'), config.replace(
    'option httpchk', 'option log-health-checks\n  option httpchk'));
  const server = await startServer(t, 'haproxy', ['-db', '-f', file], /node3 succeeded/);
  return Object.assign(server, { url: `https://127.0.0.1:${port}`, amqpPort, token: nodes[0].token });
}

const connectAmqp = ({ url, amqpPort: port, token }) => amqp.connect({
  protocol: url.startsWith('https') ? 'amqps' : 'amqp',
  hostname: '127.0.0.1', port, username: 'any', password: token ?? 'any',
}).then((connection) => connection.on('error', () => {}));

test('a node that stops tells haproxy first, until a second signal comes', async (t) => {
  const node = await launchAmqp(t, [...nodeFlags, '--shutdown-delay', '600'], launchSecured);
  const balancer = await startBalancer(t, [node, node, node]);
  await new User(t, balancer).createChannel();
  await (await connectAmqp(balancer)).close();
  node.child.kill('SIGTERM');
  await until(() => balancer.log, /code: 503/);
  await new User(t, node).publish([event(1)]);
  has(await stop(node, 'SIGTERM'), [0, null]);
});

/** Calls `send(id)` again and again. `end()` returns the ids that it has sent, and its errors. */
function keepSending(t, prefix, send) {
  const [sent, errors] = [[], []];
  let goesOn = true;
  const running = (async () => {
    for (let n = 0; goesOn && !t.signal.aborted; await sleep(10)) {
      const id = `${prefix}-${n++}`;
      await inTime(send(id), id).then(() => sent.push(id), (x) => errors.push(`${id}: ${x.message}`));
    }
    return { sent, errors };
  })();
  return { sent, end: () => { goesOn = false; return running; } };
}

/** Returns a function that publishes to a queue, which the same connection consumes. */
function queueClient(node, received) {
  let channel;
  return async (id) => {
    if (!channel) {
      const connection = (await connectAmqp(node)).on('close', () => { channel = undefined; });
      const own = (await connection.createConfirmChannel()).on('error', () => {});
      await own.assertQueue('jobs');
      await own.consume('jobs', (message) => {
        received.add(String(message.content));
        own.ack(message);
      });
      channel = own;
    }
    channel.sendToQueue('jobs', Buffer.from(id), { persistent: true });
    await channel.waitForConfirms();
  };
}

/** The node keeps its ports after a restart, as a balancer needs it. */
async function launchForGood(t, flags, prepare) {
  const at = flags.indexOf('--listen') + 1;
  const [host] = flags[at].split(':');
  flags[at] = `${host}:${await freePort(host)}`;
  return launchAmqp(t, flags, (_, all) => launchChecking(t, all, prepare));
}

test('three rolling restarts fail no HTTP publish, and lose nothing', soakOnly, async (t) => {
  const { nodes } = await startSecuredCluster(t, nodeFlags, launchForGood);
  const balancer = await startBalancer(t, nodes);
  const admin = new User(t, nodes[0], 'default');
  const channels = ['a', 'b', 'c'];
  for (const name of channels)
    await admin.createChannel(name);
  // Unlike the administrator, this user needs a node that knows the roles.
  const { token } = await admin.account('shop', ['* *']);
  const shop = new User(t, Object.assign(balancer, { token }), 'default');
  const received = new Set();
  const client = startClient(t, balancer.url, { token });
  for (const name of channels)
    await client.subscribe(name, ({ id }) => received.add(id)).ready;

  const overHttp = channels.flatMap((name) => [
    keepSending(t, `kept-${name}`, (id) => shop.publish([event(id)], name)),
    keepSending(t, `new-${name}`, async (id) => {
      const answer = await shop.open(`/default/${name}`,
        { method: 'POST', body: event(id), headers: { 'content-type': 'application/cloudevents+json' } });
      assert.equal(answer.statusCode, 202, await text(answer));
    }),
  ]);
  const senders = [...overHttp,
    keepSending(t, 'ws', (id) => client.publish('c', event(id))),
    keepSending(t, 'amqp', queueClient(balancer, received))];
  for (const node of range(3).flatMap(() => nodes)) {
    await until(() => statusOf(node, '/readyz/safe-to-stop'), 200);
    has(await stop(node, 'SIGTERM'), [0, null]);
    await node.start();
    await Promise.all(senders.map(({ sent, sent: { length } }) => until(() => sent.length > length + 1)));
  }

  const results = await Promise.all(senders.map((x) => x.end()));
  const sent = results.flatMap((x) => x.sent);
  t.diagnostic(`${sent.length} acknowledged; errors: ${results.flatMap((x) => x.errors)}`);
  assert.deepEqual(results.slice(0, overHttp.length).flatMap((x) => x.errors), []);
  await until(() => sent.filter((id) => !received.has(id)), []);
});

test('a node that is cut off lets all clients go, and takes them back', soakOnly, async (t) => {
  const { nodes: [node, ...others] } = await startCluster(t, [], launchAmqp);
  const at = new User(t, node);
  await at.createChannel();
  const sockets = [await at.subscribe(), await at.join('m'), await at.connect('channels/c/events'),
    await at.connect('/v1/subscribe?eventNames=ping')];
  const streams = await Promise.all([
    ['channels/c/events', 'text/event-stream'],
    ['channels/c/events?wait=60', 'application/x-ndjson'],
    ['groups/g/members', 'text/event-stream'],
    [`${at.pathOf('Channel')}?watch=1`, 'application/json'],
  ].map(async ([path, accept]) => has(await fetch(at.url(path), { headers: { accept } }), { status: 200 })));
  const connection = await connectAmqp(node);
  const ends = Promise.all([
    new Promise((resolve) => connection.on('close', resolve)),
    Promise.all(sockets.map((x) => x.next('closed'))),
    Promise.allSettled(streams.map((x) => x.text())),
  ]);

  others.forEach((x) => sendSignal(x.child, 'SIGSTOP'));
  has(await inTime(ends, 'the end of all connections', 30_000), [
    { code: 320, message: /cut off/ },
    sockets.map(() => ({ code: 1013, reason: /cut off/ })),
    [{ value: /event: error|cut off/ }, {}, { value: /cut off/ }, { status: 'fulfilled' }],
  ]);
  await assert.rejects(connectAmqp(node), /320.*cut off/);
  await assert.rejects(at.connect(), /503/);
  for (const [path, status] of [['/readyz/balancer', 503], ['/v1/cluster', 200], ['/metrics', 200]])
    has(await fetch(at.url(path)), { status });

  others.forEach((x) => x.child.kill('SIGCONT'));
  await at.get('/readyz/balancer');
  const reader = await at.subscribe();
  await at.publish([event(1)]);
  await reader.next('event');
});
