// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// This takes three ping intervals, so it is not among the quick tests:
// node --test tests/npm/silence.soak.mjs

import assert from 'node:assert/strict';

import { has } from './inbox.mjs';
import { onOneNode } from './scene.mjs';

const it = onOneNode('silence');

it('a client that answers no ping is closed with 4008, and others stay', async (at) => {
  const living = await at.connect();
  const silent = await at.connect('/v1/ws', [], { autoPong: false });
  const { time, pingMs } = await silent.next('hello');
  has(await living.take(3, 'ping'), Array(3).fill({ time: (x) => x > time }));
  has(await silent.next('closed'), { code: 4008 });
  assert.ok(Date.now() - time >= 3 * pingMs - 1_000);
  has(await living.ask({ op: 'call', group: at.group }), { status: 503 });
});
