// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The connection of the examples that run in Node. EVENTD_SERVER may name
// several nodes, with commas between them. EVENTD_TOKEN_FILE is read for each
// connection, so you can replace a token while they run.

import { readFile } from 'node:fs/promises';

import { connect } from '../../tools/client-js/src/client.js';

const servers = process.env.EVENTD_SERVER ?? 'http://127.0.0.1:8080';
const tokenFile = process.env.EVENTD_TOKEN_FILE;

export const client = connect(servers.split(','), {
  token: tokenFile && (() => readFile(tokenFile, 'utf8')),
  onStatus: (up, url, why) => up || console.error(`waiting for ${url}`, why ?? ''),
});

for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => client.close());
