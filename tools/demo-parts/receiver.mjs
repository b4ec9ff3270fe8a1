// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The webhook of tools/demo. It prints each event that has a valid signature of
// Standard Webhooks, and refuses all other requests with 401.
// Arguments: the file with the key, and the port to listen at.

import { createHmac, timingSafeEqual } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const [keyFile, port] = process.argv.slice(2);
const key = Buffer.from(readFileSync(keyFile, 'ascii').replace('whsec_', ''), 'base64');
const ageMaxS = 300;

function isSigned({ 'webhook-id': id, 'webhook-timestamp': time, 'webhook-signature': signatures = '' }, body) {
  const wanted = Buffer.from(`v1,${createHmac('sha256', key).update(`${id}.${time}.${body}`).digest('base64')}`);
  return Math.abs(Date.now() / 1000 - time) <= ageMaxS && signatures.split(' ').map((x) => Buffer.from(x))
    .some((x) => x.length === wanted.length && timingSafeEqual(x, wanted));
}

createServer(async (request, response) => {
  // A node that is killed may break off its request.
  const body = await text(request).catch(() => '');
  if (!isSigned(request.headers, body))
    return void response.writeHead(401).end('the signature is not valid');
  console.log(JSON.stringify(JSON.parse(body)));
  response.writeHead(204).end();
}).listen(Number(port), '127.0.0.1');
