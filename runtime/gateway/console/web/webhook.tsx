// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The page of a WebhookSource.

import { root } from './api';
import { count } from './format';
import type { Item } from './model';
import type { View } from './object';
import { Card, Copy, Facts, Target } from './ui';

function Summary({ item: { ns, name, figures, object: { spec, status } } }: { item: Item }) {
  // The server knows its full address only if it has --public-url.
  const url = status?.url?.startsWith('http') ? status.url : `${root}${ns}/webhooksources/${name}`;
  const rejected = Object.entries(figures.refusedRequests ?? {}).filter(([, n]) => n).map(([why, n]) => `${count(n)} ${why}`);
  return (
    <Card title="Give the sender this URL" aside={<Copy text={url} label="Copy URL" />}>
      <Facts rows={{
        'URL': <code>{url}</code>, 'Provider': spec?.provider, 'Sends events to': <Target ns={ns} to={spec?.sink} />,
        'Events': count(figures.events), 'Rejected requests': rejected.join(', ') || 'none',
      }} />
    </Card>);
}

export const webhookView: View = { Summary, tabs: [] };
