// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Requests about events for later. Each takes a Scene, and returns the answer.

/** `when` is a delay in ISO 8601, a Date, or a time as text. */
export function publishLater(at, batch, when, path = 'c', more = {}) {
  const header = /^-?P/.test(when) ? { 'eventd-delay': when }
    : { 'eventd-deliver-at': when.toISOString?.() ?? when };
  return at.http('POST', `/${at.namespace}/${path}`, batch,
    { 'content-type': 'application/cloudevents-batch+json', ...header, ...more });
}

export const cancel = (at, id, path = 'channels/c') => (
  at.http('DELETE', `${path}/scheduled?${new URLSearchParams({ id, source: '/test' })}`));

export const replace = (at, batch, when, channel = 'c') =>
  publishLater(at, batch, when, channel, { 'eventd-replace': 'true' });

export const scheduled = (at, path = 'channels/c') => at.get(`${path}/scheduled`);

export const inMs = (ms) => new Date(Date.now() + ms);

/** The pattern of a 202 for events that wait. */
export const waits = (count, duplicates) => ({
  status: 202,
  headers: {
    'eventd-offset': undefined, 'eventd-deliver-at': /^20.*Z$/,
    'eventd-count': String(count), 'eventd-duplicates': duplicates && String(duplicates),
  },
});
