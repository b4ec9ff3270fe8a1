// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The data in the table of "Roll back" in docs/how-to/upgrade.md. Version 0.`since` is the first
// that reads it. `remove` follows the advice there. Each function gets a scene.
// `erase` is a last step that may have to be repeated.

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

import { numbered, texts } from '../amqp/amqp_scene.mjs';
import { BrokerScene } from '../support/broker_scene.mjs';
import { eventctl } from '../support/client_tools.mjs';
import { has, until } from '../support/inbox.mjs';
import { publishLater, replace, scheduled } from '../support/later.mjs';
import { event } from '../support/scene.mjs';

import * as longWindow from './long_window.mjs';

const sourceShows = (at, eventd) => until(() => at.get(at.pathOf('FileSource', 's')), { status: { eventd } });

/** The scene has the `folder` that sources may read. */
const source = {
  since: 5,
  reason: /a source has parked/,
  async fill(at) {
    const sink = await new BrokerScene(at.t, at.node).sink(
      ({ id }) => id === sink.all()[0].id && !at.takesAll ? 500 : 204);
    await at.create('FileSource', 's',
      { spec: { directory: at.folder, mode: 'Lines', nodeName: '1', sink: sink.to } });
    appendFileSync(join(at.folder, 'lines'), 'bad\n');
    await sink.next();
    appendFileSync(join(at.folder, 'lines'), 'good\n');
    await sourceShows(at, { events: 1, pending: 1 });
  },
  check: (at) => sourceShows(at, { pending: 1 }),
};

const fingerprints = {
  since: 14,
  reason: /fingerprints of removed events that a dedup window needs/,
  async fill(at) {
    await longWindow.createChannel(at);
    await longWindow.publishAndTrim(at, 30);
  },
  check: (at) => longWindow.checkWhole(at, 30),
  erase: (at) => eventctl(at.node, 'reclaim'),
};

export const markedData = {
  'a protected channel': {
    since: 14,
    reason: /eventd.dev\/protect/,
    fill: (at) => at.createChannel('kept', { protect: true, 'retention-age': 'forever' }),
    check: async (at) => has(await at.object('channels/kept', 'DELETE'), { status: 403 }),
    async remove(at) {
      await at.patch('Channel', 'kept', { metadata: { annotations: { 'eventd.dev/protect': 'false' } } });
      await at.remove('Channel', 'kept');
    },
  },
  'an event for later': {
    since: 4,
    reason: /delayed events/,
    fill: async (at) => has(await publishLater(at, [event('timer')], 'P1D'), { status: 202 }),
    check: async (at) => has(await scheduled(at), { items: [{ id: 'timer' }] }),
  },
  'failed events of a source that delivers them later': {
    ...source,
    remove(at) {
      at.takesAll = true;
      return sourceShows(at, { pending: 0 });
    },
  },
  'failed events of a source that is deleted later': { ...source, remove: (at) => at.remove('FileSource', 's') },
  'a message that a queue has set aside': {
    since: 7,
    reason: /a queue has spilled/,
    async fill(at) {
      const client = await at.client();
      await client.assertQueue('q');
      await client.fill('q', numbered(9));
      (await (await client.inbox('q')).take(9)).slice(1).forEach((x) => client.ack(x));
      await at.create('ResourceQuota', 'r', { spec: { hard: { 'requests.storage': 1 } } });
      await at.shows('q', { unacknowledged: 1, earliestOffset: 9 });
      await at.remove('ResourceQuota', 'r');
      await client.link.close();
    },
    check: async (at) => (await at.client()).counts('q', 1),
    remove: async (at) => has(texts(await (await at.client()).empty('q')), ['0']),
  },
  'a queue with priorities': {
    since: 11,
    reason: /x-max-priority/,
    fill: async (at) => (await at.client()).assertQueue('q', { maxPriority: 5 }),
    check: (at) => at.shows('q', { settings: { 'max-priority': 5 } }),
    remove: (at) => at.remove('Queue', 'q'),
  },
  'many bindings': {
    since: 7,
    reason: /32 bindings/,
    async fill(at) {
      const client = await at.client();
      for (const key of numbered(36))
        await client.bound('q', 'amq.direct', key);
    },
    check: (at) => until(() => at.get(at.pathOf('Queue', 'q')), { spec: { bindings: { length: 36 } } }),
    remove: async (at) => (await at.client()).deleteQueue('q'),
  },
  'an event for later that was replaced': {
    since: 8,
    reason: /delayed events/,
    async fill(at) {
      for (const type of ['old', 'new'])
        has(await replace(at, [event('timer', { type })], 'P1D'), { status: 202 });
    },
    check: async (at) => has(await scheduled(at), { items: [{ type: 'new' }] }),
  },
  'fingerprints of a dedup window that is unset later': { ...fingerprints, remove: (at) => longWindow.setWindow(at, null) },
  'fingerprints of a dedup window that is shortened later': { ...fingerprints, remove: (at) => longWindow.setWindow(at, 'PT1S') },
  'fingerprints of a channel that is deleted later': { ...fingerprints, remove: (at) => at.remove('Channel', longWindow.channel) },
};
