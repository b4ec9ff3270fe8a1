// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// On a busy machine a cluster may elect a leader at any time. Then a request can
// get 503, and its client has to send it again: docs/cluster.md.

import { until } from './inbox.mjs';

/** Sends a request until its answer is not 503. */
export async function despiteElections(send) {
  let attempts = 0;
  const answer = await until(() => {
    ++attempts;
    return send();
  }, ({ status }) => status !== 503);
  // An earlier attempt has created the object after all.
  const isCreated = attempts > 1 && answer.status === 409;
  return isCreated ? { ...answer, status: 201 } : answer;
}

/** Makes a scene send all its requests in this way. */
export function inCluster(at) {
  const http = at.http.bind(at);
  at.http = (...request) => despiteElections(() => http(...request));
  return at;
}
