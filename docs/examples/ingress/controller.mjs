// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// usage: node controller.mjs NAME

import { client } from '../connect.mjs';

const name = process.argv[2] ?? `controller-${process.pid}`;

client.watch('demo/agents', (agents, { id, reason }) => {
  const ids = agents.map((x) => x.id).sort().join(' ');
  console.log(`${name} sees [${ids}]${reason ? `: ${id} ${reason}` : ''}`);
});

client.join('demo/controllers', {
  member: name,
  // Work that only one controller may do would start and stop here.
  onHold: (fence) => console.log(`${name} ${fence ? 'leads' : 'steps back'}`),
  // Either controller takes a configuration, and passes it on to all agents.
  async onCall(configuration, { signal }) {
    if (!configuration?.routes)
      throw new Error('send {"routes": {"HOST": "ADDRESS"}}');
    const { outcome, results } = await client.callAll('demo/agents',
      configuration, { require: 'quorum', keep: true, timeoutMs: 4000, signal });
    const rows = results.map((x) => [x.member, x.error?.message ?? x.status]);
    return { outcome, agents: Object.fromEntries(rows.sort()) };
  },
});
