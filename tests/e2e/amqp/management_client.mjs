// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Calls the management API of eventd or of RabbitMQ.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import amqp from 'amqplib';

import { freePort } from '../support/fixture.mjs';
import { newFolder } from '../support/secured.mjs';

import { launchAmqp } from './amqp_scene.mjs';

export const everything = { configure: '.*', write: '.*', read: '.*' };

/** Returns a function that takes 'GET queues', a body and headers. */
export const apiAt = (url, login = 'guest:guest') => async (line, given, more) => {
  const [method, path] = line.split(' ');
  const answer = await fetch(`${url}/api/${path}`, {
    method,
    headers: { ...login && { authorization: `Basic ${btoa(login)}` }, 'content-type': 'application/json', ...more },
    body: Buffer.isBuffer(given) ? given : JSON.stringify(given),
  });
  const text = await answer.text();
  return { status: answer.status, headers: Object.fromEntries(answer.headers), body: text && JSON.parse(text) };
};

/** Like `launchAmqp`. The node also has `apiUrl`, where only that API is. */
export async function launchManaged(t, flags = [], start) {
  const address = `127.0.0.1:${await freePort()}`;
  const node = await launchAmqp(t, ['--amqp-management-listen', address, ...flags], start);
  return Object.assign(node, { apiUrl: `${new URL(node.url).protocol}//${address}` });
}

/** Writes definitions to a file, and returns the flag for it. */
export function importing(t, definitions) {
  const file = join(newFolder(t), 'definitions.json');
  writeFileSync(file, Buffer.isBuffer(definitions) ? definitions : JSON.stringify(definitions));
  return ['--amqp-definitions', file];
}

/** Runs `act(channel)` over AMQP. Returns 200, or the code of the refusal. */
export async function codeAt(port, login, vhost, act = async () => {}) {
  const link = await amqp.connect(`amqp://${login}@127.0.0.1:${port}/${encodeURIComponent(vhost)}`)
    .catch((x) => /ConnectionOpenOk/.test(x.message) ? 530 : Number(/: (\d{3}) /.exec(x.message)?.[1]));
  if (!link.on)
    return link;
  let code = 200;
  const ch = await link.on('error', () => {}).createChannel();
  ch.on('error', (x) => code = x.code);
  await Promise.resolve(act(ch)).then(() => ch.prefetch(0)).catch(() => {});
  await link.close();
  return code;
}
