// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The manifests that new objects begin with.

import { withRole } from './live';
import type { Kind } from './model';
import { secretRefOf } from './webhook_secret';

/** It refers to the channel of that name, or else to the first one of the namespace. */
export function templateOf(kind: Kind, namespace: string, channelName: string, start?: string) {
  const name = `my-${kind.name.toLowerCase()}`;
  const known = withRole('log').find((x) => x.ns === namespace && x.kind.name !== 'Broker' && (!channelName || x.name === channelName));
  const channel = {
    apiVersion: known?.kind.apiVersion ?? 'messaging.knative.dev/v1', kind: known?.kind.name ?? 'Channel',
    name: known?.name ?? (channelName || 'my-channel'),
  };
  const subscriber = { uri: 'http://127.0.0.1:9101/' };
  const specs: Record<string, object> = {
    subscriptions: { channel, subscriber },
    triggers: { broker: 'my-broker', filters: [{ exact: { type: 'order.paid' } }], subscriber },
    queues: { bindings: [{ exchange: 'amq.topic', routingKey: 'order.#' }] },
    pingsources: { schedule: '* * * * *', data: '{}', sink: { ref: channel } },
    webhooksources: { provider: 'stripe', secretToken: secretRefOf(name), sink: { ref: channel } },
  };
  const metadata = { name, ...kind.isNamespaced && { namespace }, ...start && { annotations: { 'eventd.dev/start': start } } };
  return { apiVersion: kind.apiVersion, kind: kind.name, metadata, spec: specs[kind.id] };
}
