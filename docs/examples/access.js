// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Where the example pages find eventd, and how they get a token. They ask
// tokens/backend.mjs, and do without a token if a plain file server serves them.

async function askForToken() {
  const answer = await fetch('/token', { method: 'POST' });
  if (!answer.ok)
    throw new Error(`the backend gives no token: ${answer.status}`);
  return answer.text();
}

const backend = await fetch('/servers');

export const token = backend.ok ? askForToken : undefined;

// Anybody can write a link, so `?server=` must never decide where a token goes.
export const servers = backend.ok ? await backend.json()
  : [new URLSearchParams(location.search).get('server') ?? 'http://127.0.0.1:8080'];
