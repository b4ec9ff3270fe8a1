// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// One large event for many Triggers, Channels and Subscriptions.

import { readFileSync } from 'node:fs';
import test from 'node:test';

import { freePort, launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';

test('600 Triggers pass 1 MB on to Subscriptions that wait, and none keeps a copy in memory', soakOnly, async (t) => {
  const at = new Scene(t, await launch(t));
  const names = range(600).map((i) => `c${i}`);
  await at.create('Broker', 'b');
  const nobody = { uri: `http://127.0.0.1:${await freePort()}/` };
  for (const name of names) {
    await at.createChannel(name);
    await at.create('Trigger', name,
      { spec: { broker: 'b', filter: { attributes: { type: 'a' } }, subscriber: { ref: channelRef(name) } } });
    await at.create('Subscription', name, { spec: { channel: channelRef(name), subscriber: nobody } });
  }
  await at.publish([event(1, { datacontenttype: 'text/plain', data: 'x'.repeat(1e6) })], 'brokers/b');
  for (const name of names)
    await until(() => at.get(at.pathOf('Channel', name)), { status: { eventd: { endOffset: 1 } } });
  const [, peakKb] = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${at.node.child.pid}/status`, 'utf8'));
  has(Number(peakKb), (kB) => kB < 450_000);
});
