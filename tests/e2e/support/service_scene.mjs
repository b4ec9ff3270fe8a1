// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Knative Services whose program is a small server in Node.

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { inTime } from './fixture.mjs';
import { has, until } from './inbox.mjs';
import { Scene, channelRef } from './scene.mjs';

/** The value of `--program-dir`. */
export const programDir = mkdtempSync(join(tmpdir(), 'eventd-programs-'));
process.on('exit', () => rmSync(programDir, { recursive: true, force: true }));

// It notes each request in the file NOTES before it answers. It listens only once
// the file START exists, and answers only once the file GO does, if they are named.
// The instance that creates the file FIRST does not wait for START.
// After a request for /close, it keeps running but no longer listens.
writeFileSync(join(programDir, 'server.cjs'), `#!${process.execPath}
const fs = require('fs');
const env = process.env;
const when = (file, then) => !file || fs.existsSync(file) ? then() : setTimeout(when, 10, file, then);
if (env.CRASH) { console.log(env.CRASH); process.exit(3); }
if (env.LIVES_MS) setTimeout(() => process.exit(4), Number(env.LIVES_MS));
let busy = 0;
const server = require('http').createServer((request, response) => {
  const { url, headers } = request;
  const note = JSON.stringify({ pid: process.pid, busy: ++busy, url, headers, env });
  fs.appendFileSync(env.NOTES, note + '\\n');
  if (env.FRAIL) process.exit(5);
  if (url === '/close') {
    response.setHeader('connection', 'close');
    server.close();
    setInterval(() => {}, 1000);
  }
  request.resume().on('end', () => when(env.GO, () => setTimeout(() => {
    --busy;
    response.end(note);
  }, Number(env.TAKES_MS ?? 0))));
});
const isFirst = () => { try { return fs.openSync(env.FIRST, 'wx'); } catch { return false; } };
when(!isFirst() && env.START, () => server.listen(env.PORT, '127.0.0.1'));
`, { mode: 0o755 });

export const serviceRef = { apiVersion: 'serving.knative.dev/v1', kind: 'Service', name: 's' };

export function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** A namespace with the Service `s`. */
export class ServiceScene extends Scene {
  file(name) {
    return join(programDir, `${this.namespace}.${name}`);
  }

  touch(name) {
    writeFileSync(this.file(name), '', { flag: 'a' });
  }

  /** The requests that its instances have got. */
  notes() {
    this.touch('notes');
    return readFileSync(this.file('notes'), 'utf8').split('\n').slice(0, -1).map(JSON.parse);
  }

  /** The ids of the events among them, each once. */
  ids() {
    const ids = this.notes().map((x) => x.headers['ce-id']).filter(Boolean);
    return [...new Set(ids)].map(Number).sort((a, b) => a - b);
  }

  get path() {
    return `/apis/serving.knative.dev/v1/namespaces/${this.namespace}/services`;
  }

  /** `scale` are annotations without `autoscaling.knative.dev/`. */
  template({ env = {}, scale = {}, ...spec } = {}) {
    const variables = Object.entries({ NOTES: this.file('notes'), ...env })
      .map(([name, x]) => typeof x === 'string' ? { name, value: x } : { name, valueFrom: x });
    const annotations = Object.fromEntries(
      Object.entries(scale).map(([name, x]) => [`autoscaling.knative.dev/${name}`, String(x)]));
    const containers = [{ command: [join(programDir, 'server.cjs')], env: variables }];
    return { template: { metadata: { annotations }, spec: { containers, ...spec } } };
  }

  async createService(settings) {
    const { apiVersion, kind, name } = serviceRef;
    const service = { apiVersion, kind, metadata: { name }, spec: this.template(settings) };
    has(await this.http('POST', this.path, service), { status: 201 });
  }

  patchService(spec) {
    return this.http('PATCH', `${this.path}/s`, { spec }, { 'content-type': 'application/merge-patch+json' });
  }

  async changeService(settings, traffic) {
    return has(await this.patchService({ ...this.template(settings), traffic }), { status: 200 }).body;
  }

  /** Waits until the condition Ready fits, and returns the status. */
  async ready(pattern = { status: 'True' }) {
    const { status } = await until(async () => {
      const service = await this.get(`${this.path}/s`);
      const ready = service.status.conditions.find((x) => x.type === 'Ready');
      return { ...service, ready };
    }, { ready: pattern });
    return status;
  }

  async pods() {
    return (await this.get(this.pathOf('Pod'))).items;
  }

  /** Subscribes it to the channel `c`. An event that fails once goes to `dead`. */
  async subscribeService(spec, settings) {
    await this.createChannel();
    await this.createChannel('dead');
    await this.create('Subscription', 'sub', {
      spec: {
        channel: channelRef('c'), subscriber: { ref: serviceRef },
        delivery: { retry: 0, deadLetterSink: { ref: channelRef('dead') } }, ...spec,
      },
    }, { start: 'earliest', ...settings });
  }

  /** Sends a request to its host name, which `fetch` cannot do. */
  async ask(path = '/', name = 's', data, headers) {
    const sent = request(this.node.url + path,
      { method: data ? 'POST' : 'GET', headers: { host: `${name}.${this.namespace}.example.com`, ...headers } }).end(data);
    const [answer] = await inTime(once(sent, 'response'), 'the answer of the Service');
    const body = await text(answer);
    return { status: answer.statusCode, body: body.startsWith('{') ? JSON.parse(body) : body };
  }
}
