// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Each argument and policy key of RabbitMQ 4.2 has its effect, is refused by name, or is shown
// as having none. Other tests look at the effects more closely.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { has, until } from '../support/inbox.mjs';

import { withAmqp } from './amqp_scene.mjs';

const it = withAmqp('arguments', ['--log-level', 'warn']);
const page = readFileSync(new URL('../../../docs/reference/amqp-arguments.md', import.meta.url), 'utf8');
const [works, refused, ignored] = ['works', 'is refused', 'has no effect'];

// The key, a value, and what becomes of it as an argument of a queue, and in a policy.
const ofQueues = [
  ['message-ttl', 5, works, works],
  ['expires', 1e9, works, works],
  ['max-length', 5, works, works],
  ['max-length-bytes', 5, works, works],
  ['overflow', 'reject-publish', works, works],
  ['dead-letter-exchange', 'x', works, works],
  ['dead-letter-routing-key', 'k', works, works],
  ['delivery-limit', 5, works, works],
  ['consumer-timeout', 5, works, works],
  ['single-active-consumer', true, works, refused],
  ['max-priority', 5, works, refused],
  ['max-priority', 256, refused, refused],
  ['queue-type', 'stream', refused, refused],
  ['dead-letter-strategy', 'at-least-once', works, works],
  ['dead-letter-strategy', 'at-most-once', works, works],
  ['dead-letter-strategy', 'twice', ignored, ignored],
  ['queue-mode', 'lazy', ignored, ignored],
  ['queue-version', 2, ignored, ignored],
  ['max-in-memory-length', 5, ignored, ignored],
  ['max-in-memory-bytes', 5, ignored, ignored],
  ['queue-leader-locator', 'balanced', ignored, ignored],
  ['queue-master-locator', 'random', ignored, ignored],
  ['quorum-initial-group-size', 3, ignored, refused],
  ['quorum-target-group-size', 3, ignored, refused],
  ['target-group-size', 3, ignored, ignored],
  ['initial-cluster-size', 3, ignored, ignored],
  ['ha-mode', 'all', ignored, ignored],
  ['federation-upstream-set', 'all', ignored, ignored],
  ['max-age', '1D', refused, ignored],
  ['stream-max-segment-size-bytes', 5, refused, ignored],
  ['stream-filter-size-bytes', 32, ignored, ignored],
  ['message-deduplication', true, refused, refused],
];

for (const [key, value, asArgument, inPolicy] of ofQueues) {
  const name = `x-${key}`;
  it(`${name}: ${value} ${asArgument}`, async (at, ch) => {
    assert(page.includes(`${key}\``));
    const given = { arguments: { 'x-dead-letter-exchange': '', [name]: value } };
    if (asArgument === refused)
      return has(await ch.refusal(() => ch.assertQueue('q', given)), { code: 406, message: RegExp(name) });
    await ch.assertQueue('q', given);
    const eventd = asArgument === works ? { settings: { [key]: value } } : { ignoredArguments: [name] };
    return has(await at.get(at.pathOf('Queue', 'q')), { spec: given, status: { eventd } });
  });

  it(`the policy ${key}: ${value} ${inPolicy}`, async (at, ch) => {
    const definition = { 'dead-letter-exchange': '', [key]: value };
    const answer = await at.post('QueuePolicy', 'p', { spec: { pattern: '', definition } });
    if (inPolicy === refused)
      return has(answer, { status: 422, body: { detail: RegExp(key) } });
    if (inPolicy === ignored)
      return has(answer.body.status.eventd.warnings[0], RegExp(`${key}.? has no effect`));
    await ch.assertQueue('q', { arguments: { 'x-queue-type': 'quorum' } });
    return at.shows('q', { settings: { [key]: value } });
  });
}

for (const [name, value, code] of [
  ['x-priority', -5, 200], ['x-priority', 'high', 406], ['x-consumer-timeout', 5, 200],
  ['x-cancel-on-ha-failover', true, 200], ['x-stream-offset', 'first', 406], ['x-stream-filter', 'a', 406],
  ['x-stream-match-unfiltered', true, 406],
]) {
  it(`a consumer's ${name}: ${value} gets ${code}`, async (_, ch) => {
    assert(page.includes(`${name}\``));
    await ch.assertQueue('q');
    const consume = () => ch.inbox('q', { arguments: { [name]: value } });
    return code === 200 ? consume() : has(await ch.refusal(consume), { code, message: RegExp(name) });
  });
}

it('a new declare may have another x-consumer-timeout', async (at, ch) => {
  for (const timeout of [5, 6, undefined])
    await ch.assertQueue('q', { arguments: { 'x-consumer-timeout': timeout } });
  await at.shows('q', { settings: { 'consumer-timeout': 5 } });
});

it('unknown arguments are shown, up to a size, and never compared', async (at, ch) => {
  const own = { 'own': { list: [1, null] }, '': 1, '$patch': 'delete' };
  for (const given of [{ ...own, long: 'x'.repeat(5000) }, {}]) {
    await ch.assertQueue('q', { arguments: given });
    await ch.assertExchange('c', 'direct', { arguments: given, alternateExchange: 'other' });
  }
  await ch.bindExchange('c', 'amq.topic', 'k');
  const kept = { ...own, 'x-eventd-omitted-arguments': 1 };
  assert.deepEqual((await at.get(at.pathOf('Queue', 'q'))).spec.arguments, kept);
  const { annotations } = (await at.get(at.pathOf('Channel', 'c'))).metadata;
  assert.deepEqual(JSON.parse(annotations['exchange.eventd.dev/ignored-arguments']), kept);
  await ch.inbox('q', { arguments: { 'x-\ncredit': 1 } });
  await until(() => at.node.log, /consumer has no effect: .*x-\\+ncredit/);
});
