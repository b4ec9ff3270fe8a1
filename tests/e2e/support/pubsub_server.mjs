// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Google's emulator of Pub/Sub, with the project `shop` and its topic `orders`.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';

import { freePort } from './fixture.mjs';
import { has, until } from './inbox.mjs';
import { startApi } from './source_tools.mjs';

const emulator = '/usr/lib/google-cloud-sdk/platform/pubsub-emulator/bin/'
  + 'cloud-pubsub-emulator';

/** The options of a test that needs the emulator. */
export const needsEmulator
  = { skip: !existsSync(emulator) && 'NOT RUN: install google-cloud-cli-pubsub-emulator' };

/** Starts the emulator, and returns its URL and a function that calls it. */
export async function startEmulator(t) {
  const port = await freePort();
  // For so short a run, Java's optimizing compiler is only a cost.
  const env = { ...process.env, JAVA_OPTS: '-XX:TieredStopAtLevel=1' };
  const child = spawn(emulator, ['--host=127.0.0.1', `--port=${port}`],
    { stdio: 'ignore', detached: true, env });
  const ended = once(child, 'exit');
  t.after(async () => {
    process.kill(-child.pid); // Its Java, too.
    await ended;
  });
  const url = `http://127.0.0.1:${port}`;
  const call = async (method, path, body) => {
    const answer = await fetch(`${url}/v1/projects/shop/${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: body && JSON.stringify(body),
    });
    return { status: answer.status, body: await answer.json() };
  };
  await until(() => call('GET', 'topics').catch((why) => why), { status: 200 });
  has(await call('PUT', 'topics/orders'), { status: 200 });
  return { url, call };
}

/**
 * Starts a proxy for one client of the emulator, which itself does not tell what
 * is acknowledged, and holds a pull for 90 s even if its client has gone.
 * A test can set `change(action, answer)`, which may edit each answer.
 */
export async function startProxy(t, { call }) {
  const held = new Map(); // The id of the message for each open ack id.
  const proxy = await startApi(t, async ({ method, path, text }) => {
    const [, target, action] = /shop\/([^:]*):?(.*)/.exec(path);
    const body = text ? JSON.parse(text) : undefined;
    if (action === 'pull')
      body.returnImmediately = true;
    ++proxy.open;
    const answer = await call(method, action ? `${target}:${action}` : target, body)
      .catch(() => ({ status: 503, body: {} })); // The emulator has ended.
    --proxy.open;
    for (const { ackId, message } of answer.body.receivedMessages ?? [])
      held.set(ackId, message.messageId);
    for (const ackId of action === 'acknowledge' ? body.ackIds : []) {
      proxy.acknowledged.add(held.get(ackId));
      held.delete(ackId);
    }
    proxy.change?.(action, answer);
    return answer;
  });
  return Object.assign(proxy, { open: 0, held, acknowledged: new Set() });
}
