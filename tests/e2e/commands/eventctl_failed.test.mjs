// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// eventctl failed and trace, and what get and describe say of failures.

import test from 'node:test';

import { run, serve } from './command_tools.mjs';
import { Inbox, has, range, until } from '../support/inbox.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('eventctl failed and trace');

const hostile = 'no\x1b[2J\r\n\x7f\u009b2J entry';
const isCalm = (text) => !/\p{Cc}/u.test(text.replaceAll('\n', ''));

const eventctl = ({ node, namespace = 'a' }, ...line) =>
  run(`eventctl --server ${node.url} -n ${namespace}`, ...line);
const output = async (s, ...line) => has(await eventctl(s, ...line), { code: 0 }).out;
const listed = (s, name, items) => until(async () => {
  const { out } = await eventctl(s, `failed list ${name}`);
  return out && JSON.parse(out);
}, { items });

/** A subscriber that answers with its `status`. */
async function refusing(t) {
  const sink = await serve(t, (_, response) => response
    .writeHead(sink.status, { 'content-type': 'text/plain' }).end(sink.status === 400 ? hostile : ''));
  return Object.assign(sink, { status: 400 });
}

it('lists, retries and drops the failed events of a Subscription', async (s) => {
  const sink = await refusing(s.t);
  await s.createChannel();
  await output(s, `create subscription s --channel c --sink ${sink.url} --start earliest`);
  await s.publish(events(3));
  await listed(s, `${s.namespace}/s`, [{ offset: 0 }, { offset: 1 }, { offset: 2 }]);
  has(await output(s, 'failed list s --offset 1 -o table'),
    /^OFFSET +ID +TYPE +LAST-TRY +ATTEMPTS +STATE +ERROR\n1 +1 +a +\d+s +1 +failed .*400 .*\n$/);
  await until(() => output(s, 'get subscriptions -o table'), /FAILED +DELIVERY .*\n.* 3 +Failing: 400 +0\s/);
  has(await output(s, 'describe subscription s'), /failed: 3\n/);
  await until(() => output(s, 'get events -o table'), /EventsLost.* \d event\(s\) failed, see eventctl failed list: /);
  for (const line of ['failed list s -o wide', 'failed list s -o json', 'failed list s -o yaml',
    'trace NS/c --id 1', 'trace NS/c --id 1 -o json', 'describe subscription s'])
    has({ line, out: await output(s, line.replace('NS', s.namespace)) }, { out: isCalm });

  sink.status = 204;
  has(await output(s, 'failed retry s --offset 1'), /sends 1 failed event again/);
  await listed(s, 's', [{ offset: 0 }, { offset: 2 }]);
  for (const verb of ['list', 'retry', 'drop'])
    has(await eventctl(s, `failed ${verb} s --offset 1`), { code: 3, out: '' });
  has(JSON.parse(await output(s, 'failed drop s -o json')), { dropped: 2 });
  has(await eventctl(s, 'failed list s -o table'), { code: 0, out: '', err: /no failed events/ });
});

const statusOf = async (s) => (await s.get(s.pathOf('Subscription', 's'))).status.eventd;

it('sends all retrying events now, although it had slowed down', async (s) => {
  const sink = Object.assign(await refusing(s.t), { status: 503 });
  await s.createChannel();
  await output(s, `create subscription s --channel c --sink ${sink.url} --start earliest --backoff-delay 1h`);
  await s.publish(events(8));
  await listed(s, 's --retrying', range(8).map((offset) => ({ offset, state: 'retrying', nextAt: /./ })));
  has(JSON.parse(await output(s, 'failed list s --id 3')), { items: [{ offset: 3 }] });
  has(await eventctl(s, 'failed retry s'), { code: 0, err: /8 retrying events; .*failed retry .* --retrying/ });
  has(await output(s, 'failed retry s --retrying --until 1h'), /tries 0 retrying events now/);
  await output(s, 'subscription pause s');
  sink.status = 204;
  has(await eventctl(s, 'failed retry s --waiting'), { code: 0, out: /tries 8 retrying events now/, err: /paused/ });
  await output(s, 'subscription resume s');
  await until(() => statusOf(s), { delivered: 8, pending: 0, delivery: 'OK' });
});

it('gives up and forgets an event with commands that are safe to repeat', async (s) => {
  const sink = Object.assign(await refusing(s.t), { status: 503 });
  await s.createChannel();
  await output(s, `create subscription s --channel c --sink ${sink.url} --start earliest --backoff-delay 1h`);
  await s.publish(events(1));
  await listed(s, 's --retrying', [{ offset: 0 }]);
  has(await eventctl(s, 'failed forget s --offset 0'), { code: 4, err: /still retrying/ });
  has(await s.http('DELETE', 'subscriptions/s/failed?offset=0&state=failed'), { status: 404 });
  for (const out of [/has given up/, /had already given up/])
    has(await output(s, 'failed give-up s --id 0'), out);
  has(await eventctl(s, 'failed give-up s --offset 5'), { code: 3 });
  sink.status = 400;
  await output(s, 'failed retry s');
  await listed(s, 's --since 1h', [{ state: 'failed', status: 400 }]);
  await until(() => statusOf(s), { givenUp: 1, failed: 1, delivery: 'Failing: 400' });
  for (const out of [/has forgotten 1 failed event/, /nothing to forget/])
    has(await output(s, 'failed forget s --offset 0'), out);
  await until(() => statusOf(s), { failed: 0, delivery: 'OK' });
  has(await eventctl(s, 'failed drop s --offset 0'), { err: /use 'give-up' or 'forget'/ });
});

it('keeps the start and the end of a long answer', async (s) => {
  const sink = await serve(s.t, (_, response) => response.writeHead(400).end(`Traceback${'é'.repeat(9000)}KeyError`));
  await s.createChannel();
  await output(s, `create subscription s --channel c --sink ${sink.url} --start earliest`);
  await s.publish(events(1));
  await listed(s, 's', [{ answer: /^Tracebacké+ \[\.\.\.\] é+KeyError$/ }]);
});

for (const verb of ['pause s', 'seek s --to latest']) {
  it(`waits for an open delivery at ${verb}, or says that it is still open`, async (s) => {
    const requests = new Inbox();
    const sink = await serve(s.t, (_, response) => requests.add({ answer: () => response.end() }));
    await s.createChannel();
    await output(s, `create subscription s --channel c --sink ${sink.url} --start earliest`);
    await s.publish(events(1));
    const open = await requests.next({});
    has(await eventctl(s, 'subscription', verb), { code: 0, err: /1 older delivery is still open/ });
    open.answer();
    has(await s.http('POST', 'subscriptions/s/pause'), { headers: { 'eventd-open-deliveries': '0', warning: undefined } });
  });
}

it('pauses a Subscription that does not run without a warning', async (s) => {
  await output(s, 'create subscription s --channel none --sink http://127.0.0.1:1/');
  has(await eventctl(s, 'subscription pause s'), { code: 0, err: '' });
});

it('finds a Trigger by its name, and traces an event of a Broker', async (s) => {
  const sink = await refusing(s.t);
  await s.createChannel('dead');
  await output(s, 'create broker default');
  await output(s, `create trigger other --sink ${sink.url} --filter type=b --start earliest`);
  await output(s, `create trigger t --sink ${sink.url} --dl-sink channel:dead --start earliest`);
  for (const name of ['other', 't'])
    await listed(s, name, []);
  await s.publish([event('a&b')], 'brokers/default');
  await listed(s, 'trigger t', [{ id: 'a&b', outcome: 'dead-lettered' }]);
  has(await eventctl(s, 'failed list subscription t'), { code: 3 });
  const trace = `trace ${s.namespace}/brokers/default`;
  await until(() => output(s, trace, '--id a&b --source /test'), new RegExp([
    '^Broker .*/default, offset 0\n│ id a&b, type a, source /test', '├─ Trigger other: filtered',
    '└─ Trigger t: failed', 'error: .*400', '   └─ dead letter in Channel .*/dead, offset 0',
  ].join('.*'), 's'));
  has(JSON.parse(await output(s, trace, '--offset 0 -o json')), { event: { id: 'a&b' } });
  has(await eventctl(s, trace, '--id a&b --source /other'), { code: 3, out: '' });
});

it('refuses a command line that names nothing', async (s) => {
  for (const [line, code, err] of [
    ['failed list nobody', 3, /no Subscription or Trigger .*nobody/],
    ['failed drop channel c', 2, /subscription\|trigger/],
    ['failed retry s --offset -1', 2, /--offset/],
    ['trace a/b', 2, /--id or --offset/],
    ['trace a/b --id 1 --offset 1', 2, /excludes/],
  ])
    has(await eventctl(s, line), { code, err });
});

test('failed joins pages, and tells what is lacking or removed', async (t) => {
  let retried;
  let lacking = [{ count: 5, from: 12, partition: 1 }];
  const node = await serve(t, ({ method, url }, response) => response.end(JSON.stringify(
    method === 'POST' ? retried
      : url.endsWith('?from=9&partition=1') ? { items: [{ offset: 9, partition: 1 }], lacking }
        : { items: [{ offset: 7, partition: 0 }], next: { from: 9, partition: 1 }, lacking })));
  const warning = /lacks 5 failed events from offset 12 on in partition 1/;
  has(await eventctl({ node }, 'failed list s -o table'),
    { code: 0, out: /^PARTITION +OFFSET.*\n0 +7 .*\n1 +9 .*\n$/, err: warning });
  retried = { retried: 2, removed: 0 };
  has(await eventctl({ node }, 'failed retry s'), { code: 6, err: warning });
  lacking = undefined;
  for (const [count, code] of [[1, 6], [0, 3]]) {
    retried = { retried: count, removed: 2 };
    has(await eventctl({ node }, 'failed retry s'), { code, err: /retention has removed 2/ });
  }
});

test('trace says why it does not follow a step', async (t) => {
  const next = [{ via: 'reply', target: 'b/secret', unknown: hostile }];
  const node = await serve(t, (_, response) => response.end(JSON.stringify({
    event: { id: hostile }, subscriptions: [{ kind: 'Subscription', name: 's', state: 'delivered', next }],
  })));
  has(has(await output({ node }, 'trace a/b --id 1'), /└─ reply in b\/secret: unknown\n +no .* entry\n$/), isCalm);
});
