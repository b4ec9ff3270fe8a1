// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The parts of contents.mjs in which a dedup window must recognise an old event.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { startOne } from '../engines/nats_server.mjs';
import { withIds } from '../support/broker_scene.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events } from '../support/scene.mjs';
import { mac } from '../support/webhook_senders.mjs';

import * as longWindow from './long_window.mjs';

const { century, lasting } = longWindow;

export const parts = {};

const parcel = (id, more) => event(id, { subject: `parcel-${id % 50}`, type: id === 7 ? 'rare' : 'a', ...more });

parts.lookups = {
  claim: 'lookups find the events that the index has, and those after them',
  async fill(at) {
    await at.createChannel('parcels', { ...lasting, 'dedup-window': century });
    // The index gets a file for 2 MiB of events.
    for (let first = 0; first < 80; first += 20)
      await at.publish(range(20, first).map((id) => parcel(id, { data: '.'.repeat(27_000) })), 'parcels');
    const { status } = await until(() => at.get(at.pathOf('Channel', 'parcels')), { status: { eventd: { id: Boolean } } });
    await until(() => existsSync(join(at.node.dir, 'index', `${status.eventd.id}-0-80`)));
    await at.publish([parcel(107)], 'parcels');
  },
  async check(at) {
    has(await longWindow.duplicatesIn(at, [parcel(7, { data: '.'.repeat(27_000) }), parcel(107), parcel(157)], 'parcels'), 2);
    for (const [filter, ids] of [["subject = 'parcel-7'", [7, 57, 107, 157]], ["id = '79'", [79]], ["type = 'rare'", [7]]])
      has(await at.get(`channels/parcels/events?from=earliest&filter=${encodeURIComponent(filter)}`), withIds(...ids));
    has(await at.get('channels/parcels/trace?id=57'), { event: { offset: 57 } });
  },
};

const hookSecret = 'only for this test';

function sendHook(at, id, secret = hookSecret) {
  const body = JSON.stringify({ type: 'invoice.paid', id });
  return at.http('POST', `/${at.namespace}/webhooksources/in`, body,
    { 'x-signature': `sha256=${mac(secret, body, 'hex')}`, 'idempotency-key': id });
}

parts.webhooks = {
  claim: 'a WebhookSource keeps its secret, and recognises a retry',
  async fill(at) {
    // The source alone would recognise a retry for only four days.
    await at.createChannel('hooks', { ...lasting, 'dedup-window': century });
    await at.create('Secret', 'hook', { stringData: { key: hookSecret } });
    await at.create('WebhookSource', 'in', {
      spec: { provider: 'hmac', secretToken: { secretKeyRef: { name: 'hook', key: 'key' } }, sink: { ref: channelRef('hooks') } },
    });
    await until(() => sendHook(at, 'old'), { status: 200 });
  },
  async check(at) {
    await until(() => sendHook(at, 'old'), { status: 200 });
    has(await sendHook(at, 'forged', 'another secret'), { status: 401 });
    has(await sendHook(at, 'new'), { status: 200 });
    await at.holds('hooks', withIds('old', 'new'));
  },
};

parts.fingerprints = {
  claim: 'a dedup window knows the events that retention has removed, or warns',
  async fill(at) {
    const count = 5 * longWindow.retained;
    await longWindow.createChannel(at);
    // Two trims leave two files in the index.
    await longWindow.publishAndTrim(at, 30);
    await longWindow.publishAndTrim(at, count - 30, 30);
    const version = execFileSync(at.node.child.spawnfile, ['--version'], { encoding: 'utf8' });
    return { count, isInBackup: !version.startsWith('eventd 0.13.') };
  },
  async check(at, { count, isInBackup }, { isRestored }) {
    const { retained } = longWindow;
    if (isInBackup || !isRestored) {
      await longWindow.checkWhole(at, count);
      await longWindow.publishAndTrim(at, retained, count);
      return longWindow.checkWhole(at, count + retained);
    }
    await longWindow.checkWarns(at);
    await longWindow.checkDropped(at, retained, count - retained);
    // The channel takes the forgotten events as new ones. It remembers those that it removes now.
    await longWindow.publishAndTrim(at, count - retained);
    await longWindow.checkDropped(at, count);
    await longWindow.checkWarns(at);
  },
};

parts.protection = {
  claim: 'a protected channel stays protected, and keeps its events forever',
  async fill(at) {
    await at.createChannel('ledger', { protect: true, 'retention-age': 'forever', 'dedup-window': '36500d' });
    await at.publish(events(1), 'ledger');
  },
  async check(at) {
    has(await at.object('channels/ledger', 'DELETE'), { status: 403 });
    await until(() => at.get(at.pathOf('Channel', 'ledger')), { status: { eventd: { retentionAge: 'forever' } } });
    has(await longWindow.duplicatesIn(at, events(2), 'ledger'), 1);
  },
};

const personal = range(3).map((id) => event(id, { subject: `person-${id}` }));

parts.erased = {
  claim: 'an erased event stays away, even if its sender retries',
  async fill(at) {
    await at.createChannel('people', { ...lasting, 'dedup-window': century });
    await at.publish(personal, 'people');
    has(await at.http('POST', 'channels/people/erase', { filter: "subject = 'person-1'" }),
      { body: { complete: true, events: 1 } });
  },
  async check(at) {
    has(await longWindow.duplicatesIn(at, [...personal, event('new')], 'people'), personal.length);
    await at.holds('people', withIds(0, 2, 'new'));
  },
};

/** Runs `act` with a new NATS server. Its address must not stay in the data. */
async function withNats(at, act) {
  const operator = new Scene(at.t, at.node, 'knative-eventing');
  const { port } = await startOne(at.t);
  await operator.create('ConfigMap', 'config-nats', { data: { 'eventing-nats': `url: nats://127.0.0.1:${port}` } });
  await act();
  await operator.remove('ConfigMap', 'config-nats');
}

parts.moved = {
  claim: 'a channel that has moved keeps its sealed log, and stores new events in NATS',
  async fill(at) {
    await at.createChannel('moved', { ...lasting, 'dedup-window': century });
    await at.publish(events(2), 'moved');
    await withNats(at, async () => {
      await until(() => at.http('POST', 'channels/moved/move', { to: 'nats' }), { status: 200 });
      // The answer comes only once the log is sealed.
      has(await longWindow.duplicatesIn(at, events(1), 'moved'), 1);
    });
  },
  check: (at) => withNats(at, async () => {
    await until(() => at.http('POST', `/${at.namespace}/moved`, events(3),
      { 'content-type': 'application/cloudevents-batch+json' }), { status: 202 });
    for (const [partition, ids] of [['sealed', [0, 1]], [0, [2]]])
      await until(() => at.http('GET', `channels/moved/events?partition=${partition}`), { body: withIds(...ids) });
  }),
};
