// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A real eventd and a real subscriber, for plain Node tests. Both end with the
// test that asked for them.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { buffer } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

// What a busy machine may take.
export const patienceMs = Number(process.env.TEST_PATIENCE_MS ?? 60_000);

const here = fileURLToPath(new URL('.', import.meta.url));
export const binDir
  = process.env.EVENTD_BIN_DIR ?? join(here, '../../build/dev/bin');

export const bearer = (token) => token ? { authorization: `Bearer ${token}` } : {};

/** Rejects where `promise` takes too long. */
export async function inTime(promise, what) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what} took too long`)),
      patienceMs);
  });
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** How Kubernetes' clients reach a server: the text of a kubeconfig. */
export async function kubeconfig(url) {
  const { stdout } = await promisify(execFile)(join(binDir, 'eventctl'),
    ['--server', url, 'kubeconfig']);
  return stdout;
}

/**
 * Starts an eventd with some flags. `ended` resolves when it has ended. After
 * that, `start()` runs it again, and sets `url`, `child` and `ended` again.
 * `dir` is its data directory, and `log` what it has logged.
 */
export function launch(t, flags) {
  const node = { dir: flags[flags.indexOf('--data-dir') + 1], log: '' };
  t.after(async () => {
    node.child.kill('SIGCONT');
    node.child.kill('SIGTERM');
    await node.ended;
  });
  node.start = async () => {
    node.child = spawn(join(binDir, 'eventd'), flags,
      { stdio: ['ignore', 'pipe', 'pipe'] });
    node.child.stderr.setEncoding('utf8').on('data', (text) => {
      node.log += text;
      process.stderr.write(text);
    });
    node.ended = once(node.child, 'exit');
    const lines = createInterface({ input: node.child.stdout });
    const [line] = await inTime(
      Promise.race([once(lines, 'line'), node.ended.then(() => ['eventd ended'])]),
      'the start of eventd');
    if (!line.startsWith('ready '))
      throw new Error(line);
    node.url = line.slice('ready '.length);
    return node;
  };
  return node.start();
}

/**
 * Runs `start(dir)` with an empty folder, which is removed after the test: once
 * all processes that `start` launched have ended, because hooks run in order.
 */
export function inFolder(t, start) {
  const dir = mkdtempSync(join(tmpdir(), 'eventd-npm-'));
  const started = start(dir);
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  return started;
}

/** Starts an eventd with an empty log, by default on a free port. */
export async function startNode(t, flags = [], listen = '127.0.0.1:0') {
  const { url } = await inFolder(t, (dir) => launch(t,
    ['--listen', listen, '--data-dir', join(dir, 'data'), ...flags]));
  return new EventdNode(url);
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
