// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The common mistakes of a new user lose nothing, and eventctl shows their cause.

import test from 'node:test';

import { serve } from './command_tools.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, channelRef, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('first mistakes', ['--log-level', 'info']);

const output = async (s, line) => (await eventctl(s.node, '-n', s.namespace, ...line.split(' '))).stdout;

async function subscribe(s, spec) {
  await s.createChannel();
  await s.create('Subscription', 's', { spec: { channel: channelRef('c'), ...spec } });
  await s.publish(events(2));
}

const [late, out] = ['late', 'out'].map((name) => ({ ref: channelRef(name) }));
for (const [part, spec] of Object.entries({
  'subscriber': { subscriber: late },
  'reply': { subscriber: out, reply: late },
  'dead letter sink': { subscriber: out, delivery: { deadLetterSink: late } },
})) {
  it(`events wait for a ${part} that does not exist yet`, async (s) => {
    await s.createChannel('out');
    await subscribe(s, spec);
    await until(() => output(s, 'describe subscription s'), /pending: 2\n[^]*Waiting: not ready[^]*False +Ready .* RefNotFound/);
    await s.createChannel('late');
    await s.holds(spec.subscriber.ref.name, { length: 2 });
  });
}

it('a worker with a mistyped group shows in the list and in the log', async (s) => {
  await s.createChannel();
  await s.share();
  await s.create('Group', 'g');
  await s.join('worker', { group: `${s.namespace}/typo` });
  await until(() => output(s, 'get groups -o table'), /MEMBERS +SENDERS\ng .* 0 +1\ntypo .* 1 +0\n/);
  await until(() => s.node.log, /\/typo is new, and no Subscription/);
  has(s.node.log.includes('/g is new'), false);
});

it('the error of a redirect says where it leads', async (s) => {
  const sink = await serve(s.t, (_, response) => response.writeHead(307, { location: '/hook/' }).end());
  await subscribe(s, { subscriber: { uri: sink.url } });
  await until(() => output(s, 'describe subscription s'), /Oldest failures:[^]* failed +status 307 .*redirects to \/hook\/;/);
});

test('describe has the answer of a handler, also after a restart, but the status, Events and log do not', async (t) => {
  const s = new Scene(t, await launch(t, ['--log-level', 'info']));
  const sink = await serve(t, (_, response) => response.writeHead(500).end('no stock'));
  await subscribe(s, { subscriber: { uri: sink.url }, delivery: { retry: 5, backoffDelay: 'PT10M' } });
  const described = () => until(() => output(s, 'describe subscription s'), /\n {2}1 +1 +retrying +status 500 .* no stock\n/);
  await described();
  const told = await until(() => output(s, 'get events -o json'), /failed list \S+ --retrying -o wide.+ shows the answer/);
  has((told + await output(s, 'get subscription s -o json') + s.node.log).includes('no stock'), false);
  s.node.child.kill('SIGTERM');
  await s.node.ended;
  await s.node.start();
  await described();
});
