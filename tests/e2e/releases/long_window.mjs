// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A channel whose dedup window outlasts its retention. Version 0.13 keeps the fingerprints of its
// removed events only in the index. Later versions move them into a replicated fingerprint log.
//
// Each function gets a scene. The events have the ids 0, 1, 2 and so on.

import { has, until } from '../support/inbox.mjs';
import { events } from '../support/scene.mjs';

export const century = 'P36500D';
// An archive must not expire. Without a dedup window, a repeated delivery shows.
export const lasting = { 'retention-age': century, 'dedup-window': 'PT0S' };
export const channel = 'recent';
export const retained = 10;

export const createChannel = (at, window = century) => at.createChannel(channel,
  { 'retention-age': century, 'retention-events': retained, 'dedup-window': window });

/** A `window` of null removes the annotation. */
export async function setWindow(at, window) {
  has(await at.patch('Channel', channel, { metadata: { annotations: { 'eventd.dev/dedup-window': window } } }),
    { status: 200 });
}

/** Publishes a batch, and returns how many of its events were dropped. */
export async function duplicatesIn(at, batch, name = channel) {
  const { headers } = has(await at.http('POST', `/${at.namespace}/${name}`, batch,
    { 'content-type': 'application/cloudevents-batch+json' }), { status: 202 });
  return Number(headers['eventd-duplicates'] ?? 0);
}

/** Publishes new events in whole batches, and waits until retention has left only the last batch. */
export async function publishAndTrim(at, count, from = 0) {
  for (let sent = 0; sent < count; sent += retained)
    has(await duplicatesIn(at, events(retained, from + sent)), 0);
  await until(() => at.http('GET', `channels/${channel}/events?from=latest`),
    ({ headers }) => headers['eventd-end-offset'] - headers['eventd-earliest-offset'] === retained);
}

/** Checks that these events are dropped if they are published again. */
export async function checkDropped(at, count, from = 0) {
  has({ namespace: at.namespace, dropped: await duplicatesIn(at, events(count, from)) }, { dropped: count });
}

const read = (at) => at.get(at.pathOf('Channel', channel));

/** Checks that the channel knows all its `count` events, and that its status says so. */
export async function checkWhole(at, count) {
  await checkDropped(at, count);
  const created = Date.parse((await read(at)).metadata.creationTimestamp);
  await until(async () => (await read(at)).status?.eventd,
    { endOffset: count, dedupSince: (x) => Date.parse(x) === created, dedupWarning: undefined });
}

export const checkWarns = (at) => until(async () => (await read(at)).status?.eventd,
  { dedupWarning: /reaches back only to/ });
