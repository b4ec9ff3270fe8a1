// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Asks a node to move a channel into the engine of a scene.

import { has } from '../support/inbox.mjs';

export const partitionsIn = ({ name }) => name === 'kafka' ? 4 : 1;
export const ask = (at, more, path = 'channels/c') => at.http('POST', `${path}/move`,
  { to: at.engine.name === 'kafka' ? 'kafka' : 'nats', partitions: partitionsIn(at.engine), ...more });
export const move = async (...words) => has(await ask(...words), { status: 200 }).body;
