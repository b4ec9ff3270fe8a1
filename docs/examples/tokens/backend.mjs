// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Serves the example pages, and gives them tokens that last for two minutes.
// usage: EVENTD_SERVER=URL,... EVENTD_TOKEN_FILE=FILE node backend.mjs [PORT]

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';

const servers = (process.env.EVENTD_SERVER ?? 'https://127.0.0.1:8080').split(',');
const port = Number(process.argv[2] ?? 3000);
const origin = `http://127.0.0.1:${port}`;
const pageFiles = /^\/(docs\/examples|tools\/client-js\/src)(\/\w+)+\.(html|js)$/;

async function makeToken(account) {
  const own = await readFile(process.env.EVENTD_TOKEN_FILE ?? 'backend.token', 'utf8');
  for (const server of servers) {
    const answer = await fetch(
      `${server}/api/v1/namespaces/demo/serviceaccounts/${account}/token`, {
        method: 'POST',
        headers: { authorization: `Bearer ${own.trim()}`, 'content-type': 'application/json' },
        body: JSON.stringify({ spec: { expirationSeconds: 120 } }),
        signal: AbortSignal.timeout(2000),
      }).catch((error) => console.error(`${server}: ${error.cause ?? error}`));
    if (answer?.ok)
      return (await answer.json()).status.token;
    if (answer)
      console.error(`${server}: ${await answer.text()}`);
  }
  throw new Error('no node has made a token');
}

async function serve({ method, url, headers }) {
  if (method === 'POST' && url === '/token') {
    // Your backend checks its login here, and chooses the account that fits.
    return headers.origin === origin ? [200, await makeToken('visitor')] : [403];
  }
  if (url === '/servers')
    return [200, JSON.stringify(servers), 'application/json'];
  const path = url.split('?')[0].replace(/\/$/, '/index.html');
  const file = pageFiles.test(path)
    && await readFile(new URL(`../../..${path}`, import.meta.url)).catch(() => false);
  return file ? [200, file, path.endsWith('.js') ? 'text/javascript' : 'text/html'] : [404];
}

createServer(async (request, response) => {
  const [status, body, type = 'text/plain'] = await serve(request).catch((error) => {
    console.error(error.message);
    return [502];
  });
  response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' }).end(body);
}).listen(port, '127.0.0.1', () => console.log(`serving ${origin}`));
