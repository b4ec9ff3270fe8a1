// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The driver of the JavaScript client: see ../README.md. Node takes the
// authority only from NODE_EXTRA_CA_CERTS, so the table sets that.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';

import { connect } from '../../../tools/client-js/src/client.js';

const { urls, namespace, tokenFile, poll } = JSON.parse(process.argv[2]);
const fullName = (channel) => channel.includes('/') ? channel : `${namespace}/${channel}`;
const client = connect(urls, {
  poll,
  token: tokenFile && (() => readFile(tokenFile, 'utf8')),
  onStatus: (...status) => console.error(...status),
});

const selection = (subject, options) => ({ ...subject && { subject }, ...options });
const print = (line) => console.log(JSON.stringify(line));

function die(error) {
  console.error(error);
  process.exit(1);
}

let release;
const released = new Promise((resolve) => { release = resolve; });

async function work({ key, crash, hold, hang, fail, postponeMs, trace, position }, job) {
  if (position)
    print({ placed: key, epoch: job.epoch, offset: job.offset, partition: job.partition ?? 0 });
  if (trace)
    print({ traced: key, trace: job.trace });
  if (postponeMs && job.attempt === 1)
    throw Object.assign(new Error('not yet'), { retryAfterMs: postponeMs });
  print({ began: key });
  if (crash)
    process.kill(process.pid, 'SIGKILL');
  if (hold && await Promise.race([released, once(job.signal, 'abort')])) {
    print({ cancelled: key });
    throw job.signal.reason;
  }
  if (hang)
    await released;
  if (fail)
    throw Object.assign(new Error('it failed'), { code: 'E_WORK' });
  print({ done: key });
  return { key };
}

const nameOf = ({ channel, key, source = '/driver' }) => [fullName(channel), { id: key, source }];

const commands = {
  async join({ group, member: id, leaseMs, handlers = 8 }) {
    const member = client.join(`${namespace}/${group}`, {
      member: id, leaseMs, graceMs: leaseMs, credit: handlers, calls: 8,
      events: { work: (event, delivery) => work(event.data, delivery) },
      methods: { work },
      onEnd: die,
    });
    // The process must end by itself: nothing of the client may be left.
    process.once('SIGTERM', () => member.drain().then(async () => {
      await client.close();
      process.stdin.destroy();
    }, die));
    await member.ready;
  },
  async publish({ channel, key, data, attributes, deliverAt, delayMs, replace }) {
    return (await client.publish(fullName(channel),
      { id: key, source: '/driver', type: 'work', data, ...attributes },
      { timeoutMs: 3000, deliverAt, delayMs, replace })).deliverAt;
  },
  async read({ channel, subjects, hold, ...options }) {
    const ids = [];
    for await (const x of client.read(fullName(channel), selection(subjects, options))) {
      if (ids.push(x.id) === 1 && hold) {
        print({ reading: x.id });
        await released;
      }
    }
    return ids;
  },
  async history({ channel, subjects, ...options }) {
    const { events, condition, removed } = await client.history(fullName(channel), selection(subjects, options));
    return { ids: events.map((x) => x.id), ...condition, removed };
  },
  append: ({ channel, subjects, ...condition }) =>
    client.publishIf(fullName(channel), condition, subjects.map((subject) => ({ type: 'work', subject }))),
  async scheduled({ channel }) {
    const all = [];
    for await (const x of client.scheduled(fullName(channel)))
      all.push([x.id, x.deliverAt]);
    return all;
  },
  cancel: (command) => client.cancel(...nameOf(command)),
  send: (command) => client.sendNow(...nameOf(command)),
  async get(command) {
    const found = await client.getScheduled(...nameOf(command));
    return found ? [found.deliverAt, found.event.data] : null;
  },
  declare: ({ channel, group, retry }) => client.declare(fullName(channel), fullName(group),
    { retry, jobTimeoutMs: 90_500, mode: 'by-key', deadLetter: fullName('dead') }),
  call: async ({ group, data, ...options }) =>
    (await client.call(`${namespace}/${group}`, data, options)).data,
  release: async () => release(),
};

createInterface({ input: process.stdin }).on('line', (line) => {
  const { id, op, ...fields } = JSON.parse(line);
  commands[op](fields).then((data) => print({ id, data }),
    ({ type = 'invalid_request', code, message, offset }) => print({ id, error: type, code, message, offset }));
}).on('close', () => client.close());
