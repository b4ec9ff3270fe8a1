// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A real eventd and a real subscriber, for plain Node tests. Both end with the
// test that asked for them.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';

import {
  freePort, inTime, patienceMs, removeFolder, startEventd, withDefaults,
} from '../../../tools/bench/launcher.mjs';

export { freePort, inTime, patienceMs };

const isSoak = process.env.TEST_SOAK === '1';
export const isLong = process.env.TEST_LONG === '1';

/** Chooses a number of rounds: the second one is for `tools/soak --long`. */
export const usualOrLong = (usual, long) => isLong ? long : usual;

/**
 * The options of a test that tools/soak runs again: it does more there, or has a
 * subtest that is `soakOnly`. Without --long, the soak skips unmarked tests.
 */
export const alsoInSoak = isSoak && !isLong ? { only: true } : {};

/** The options of a test that runs only with TEST_SOAK=1, as in tools/soak. */
export const soakOnly = { ...alsoInSoak, skip: !isSoak && 'tools/soak runs it' };

/** The options of a subtest that tools/soak need not repeat with its parent. */
export const notInSoak = { skip: Boolean(alsoInSoak.only) && 'tools/test runs it' };

export const binDir
  = process.env.EVENTD_BIN_DIR ?? join(import.meta.dirname, '../../../build/dev/bin');

export const bearer = (token) => token ? { authorization: `Bearer ${token}` } : {};

/** Returns the text of a kubeconfig for a server. */
export async function kubeconfig(url) {
  const { stdout } = await promisify(execFile)(join(binDir, 'eventctl'),
    ['--server', url, 'kubeconfig']);
  return stdout;
}

/** Starts a node, as `startEventd` does. It has few shards, so it starts quickly, and the same pools on any machine. */
export const launch = (t, flags = [], prepare) => startEventd(t, binDir,
  withDefaults(flags, { '--shards': '2', '--log-level': 'error', '--memory-bytes-max': '6Gi' }),
  { prepare, onLog: (text) => process.stderr.write(text) });

/**
 * Runs `start(dir)` with an empty folder, which is removed after the test. Hooks
 * run in order, so the processes that `start` has launched end before that.
 */
export function inFolder(t, start) {
  const dir = mkdtempSync(join(tmpdir(), 'eventd-npm-'));
  const started = start(dir);
  t.after(() => removeFolder(dir));
  return started;
}

/**
 * Starts a node with the usual number of shards, and returns a client of it. The
 * node is stopped in order, so that a hang or a sanitizer's report at the end shows.
 */
export async function startNode(t, flags = []) {
  const started = launch({
    after: (kill) => t.after(async () => {
      const node = await started.catch(() => {});
      node?.child.kill('SIGTERM');
      await inTime(node?.ended, 'the stop of eventd').finally(kill);
    }),
  }, withDefaults(flags, { '--shards': '8' }));
  return new EventdNode((await started).url);
}

export class EventdNode {
  constructor(url) {
    this.url = url;
  }

  /** Where `namespace/name` takes events. */
  channelUrl(channel) {
    return `${this.url}/${channel}`;
  }

  async create(plural, manifest) {
    const { namespace, name } = manifest.metadata;
    const path = `${this.url}/apis/messaging.knative.dev/v1/namespaces/`
      + `${namespace}/${plural}`;
    const answer = await fetch(path, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ apiVersion: 'messaging.knative.dev/v1', ...manifest }),
    });
    if (answer.status !== 201)
      throw new Error(`${name}: ${answer.status} ${await answer.text()}`);
  }

  createChannel(name) {
    return this.create('channels',
      { kind: 'Channel', metadata: { namespace: 'npm', name } });
  }

  /** Delivers all of a channel, in its order, to `uri`. */
  follow(channel, name, uri, delivery) {
    const ref
      = { apiVersion: 'messaging.knative.dev/v1', kind: 'Channel', name: channel };
    return this.create('subscriptions', {
      kind: 'Subscription',
      metadata: {
        namespace: 'npm',
        name,
        annotations: {
          'eventd.dev/start': 'earliest',
          'eventd.dev/ordering': 'ordered',
        },
      },
      spec: { channel: ref, subscriber: { uri }, delivery },
    });
  }

  /** Publishes a message as an SDK made it. */
  async publish(channel, message) {
    const answer = await fetch(this.channelUrl(channel),
      { method: 'POST', headers: message.headers, body: message.body });
    // Read to its end, or the connection is not used again.
    const text = await answer.text();
    if (answer.status !== 202)
      throw new Error(`${answer.status} ${text}`);
    return answer;
  }

  async read(channel, accept, query = '') {
    const [ns, name] = channel.split('/');
    const answer = await fetch(
      `${this.url}/v1/namespaces/${ns}/channels/${name}/events${query}`,
      { headers: { accept } });
    if (answer.status !== 200)
      throw new Error(`${answer.status} ${await answer.text()}`);
    return answer;
  }
}

/** Keeps idle connections. Node would close them after 5 s, even as a request comes. */
export const patientServer = (handler) =>
  Object.assign(createServer(handler), { keepAliveTimeout: 0 });

/** A subscriber that keeps what comes, bytes as they are, and says 204. */
export async function startSink(t) {
  const sink = { deliveries: [], waiting: [] };
  const server = patientServer(async (request, response) => {
    const body = await buffer(request).catch(() => undefined);
    if (!body)
      return; // The sender has ended in the middle of it.
    sink.deliveries.push({ headers: request.headers, body });
    response.writeHead(204).end();
    for (const look of sink.waiting)
      look();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.closeAllConnections?.();
    server.close();
  });
  sink.url = `http://127.0.0.1:${server.address().port}/`;
  sink.wait = (n) => inTime(new Promise((resolve) => {
    const look = () => sink.deliveries.length >= n && resolve(sink.deliveries);
    sink.waiting.push(look);
    look();
  }), `delivery ${n}`);
  return sink;
}
