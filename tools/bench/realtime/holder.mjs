// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A member that takes an event and never finishes it. It is a process of its
// own, so that it can be killed or paused.

import { Session } from './session.mjs';

const [url, group, leaseMs] = process.argv.slice(2);
const session = await Session.open({ url });
await session.ask({ op: 'join', sid: 1, group, leaseMs: Number(leaseMs) },
  'event');
console.log('holding');
