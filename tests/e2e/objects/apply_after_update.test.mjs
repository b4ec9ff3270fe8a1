// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Applying a manifest again undoes what `eventctl update` has changed.

import assert from 'node:assert/strict';

import { has } from '../support/inbox.mjs';
import { channelRef, manifest, onOneNode } from '../support/scene.mjs';
import { tools } from './editing_tools.mjs';

const it = onOneNode('a manifest that is applied after an update');

const toChannel = { ref: channelRef('c') };
const paid = { attributes: { type: 'paid' } };
const trigger = (spec, metadata) => manifest('Trigger', 'x', { spec: { broker: 'b', subscriber: toChannel, ...spec }, metadata });
const webhookSource = manifest('WebhookSource', 'x', { spec: { provider: 'none', id: { field: 'id' }, sink: toChannel } });
const elsewhere = 'http://127.0.0.1:1/';

/** Each row has a manifest, and the flags of an `update` that spells one of its settings differently. */
const updates = [
  [trigger({ filter: paid }), '--filter', "type LIKE 'test.%'"],
  [trigger({ filter: paid }), '--filter', 'source=/test'],
  [trigger({ filters: [{ exact: paid.attributes }] }), '--filter', 'type=test'],
  [trigger({}, { annotations: { 'eventd.dev/filter': "type = 'paid'" } }), '--filter', 'type=test'],
  [trigger({}), '--sink', elsewhere],
  [trigger({ subscriber: { uri: elsewhere } }), '--sink', 'channel:c'],
  [trigger({ delivery: { deadLetterSink: toChannel } }), '--sink-dead-letter', elsewhere],
  [webhookSource, '--id-header', 'X-Id', '--sink', 'broker:b'],
];

const appliers = {
  'eventctl apply': (own) => [own.eventctl, 'apply'],
  'kubectl apply': (own) => [own.kubectl, 'apply', '--validate=false'],
  'server-side apply': (own) => [own.kubectl, 'apply', '--validate=false', '--server-side', '--force-conflicts'],
};

for (const [name, commandOf] of Object.entries(appliers)) {
  it(`after an update, ${name} restores each setting as a whole`, async (at) => {
    const own = { eventctl: await tools.eventctl(at), kubectl: await tools.kubectl(at) };
    const [tool, ...words] = commandOf(own);
    await at.createChannel();
    await at.create('Broker', 'b');
    for (const [object, ...flags] of updates) {
      const apply = async () => {
        has(await tool.run([...words, '-f', '-'], object), { ok: true });
        const { spec, metadata } = await at.get(at.pathOf(object.kind, 'x'));
        return [{ filter: {}, ...spec }, metadata.annotations?.['eventd.dev/filter']];
      };
      const first = await apply();
      has(await own.eventctl.run(['update', object.kind.toLowerCase(), 'x', ...flags]), { ok: true });
      assert.deepEqual(await apply(), first, flags.join(' '));
      await at.remove(object.kind, 'x');
    }
  });
}

it('eventctl apply removes a filter that the manifest lacks, and leaves other updates alone', async (at) => {
  const { run, write } = await tools.eventctl(at);
  await write(trigger({ filter: paid }, { annotations: { 'kafka.eventing.knative.dev/delivery.order': 'ordered' } }));
  await run(['update', 'trigger', 'x', '--filter', "type LIKE 'test.%'", '--rate', '5', '--ordering', 'unordered']);
  await write(trigger({}, { annotations: { 'kafka.eventing.knative.dev/delivery.order': 'ordered' } }));
  has(await at.get(at.pathOf('Trigger', 'x')), {
    spec: { filter: (filter) => !filter?.attributes },
    metadata: { annotations: { 'eventd.dev/filter': undefined, 'eventd.dev/ordering': undefined, 'eventd.dev/rate': '5' } },
  });
  await run(['update', 'trigger', 'x', '--filter', 'type=test']);
  await write(trigger({}));
  has(await at.get(at.pathOf('Trigger', 'x')), { spec: { filter: (filter) => !filter?.attributes } });
});
