// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The customers, subscribers and workers of docs/examples/demo/shop.yaml, for
// `tools/demo --stay`. Arguments: the URL of eventd, and the port to listen at.

import { randomInt } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [server, port] = process.argv.slice(2);
const packers = `${server}/v1/namespaces/shop/groups/packers`;
const oneOf = (...all) => all[randomInt(all.length)];

createServer((request, response) => {
  request.resume();
  const answer = (status, data, headers) => response
    .writeHead(status, { 'content-type': 'application/json', ...headers })
    .end(JSON.stringify(data));
  if (request.headers['eventd-call'])
    return answer(200, { packer: request.url.slice(1), parcelsToday: randomInt(400) });
  if (request.url === '/v1/invoices')
    return answer(401, { error: 'keys of API v1 have expired; use /v2/invoices' });
  if (request.url !== '/warehouse')
    return response.writeHead(204).end();
  answer(200, { order: request.headers['ce-id'], carrier: oneOf('DHL', 'UPS', 'DPD') }, {
    'ce-specversion': '1.0',
    'ce-id': `ship-${request.headers['ce-id']}`,
    'ce-source': '/warehouse',
    'ce-type': 'shipment.requested',
  });
}).listen(Number(port), '127.0.0.1');

async function send(method, url, body, type = 'application/json') {
  try {
    const answer = await fetch(url,
      { method, body: JSON.stringify(body), headers: { 'content-type': type } });
    const detail = await answer.text();
    if (!answer.ok)
      console.error(`${url}: ${detail}`);
  } catch (error) {
    console.error(`${url}: ${error.cause ?? error}`);
  }
}

let lastId = 4700;
const order = () => ({
  id: String(++lastId),
  source: '/checkout',
  type: oneOf('order.created', 'order.created', 'order.paid', 'order.paid', 'order.cancelled'),
  subject: `customer-${randomInt(100, 999)}`,
  data: { order: lastId, total: randomInt(900, 24000) / 100, currency: 'EUR', items: randomInt(1, 6) },
});
const click = () => ({
  id: String(++lastId),
  source: '/storefront',
  type: oneOf('page.viewed', 'page.viewed', 'cart.changed'),
  data: { path: oneOf('/', '/shoes', '/bags', '/sale'), device: oneOf('phone', 'desktop') },
});

/** Publishes about `mean` events a second, in waves of `periodS`. */
function publish(path, make, mean, periodS) {
  const wave = 1 + 0.5 * Math.sin(Date.now() / 1000 / periodS * 2 * Math.PI);
  const batch = Array.from({ length: Math.round(mean * wave * (0.9 + 0.2 * Math.random()) / 2) },
    () => ({ specversion: '1.0', datacontenttype: 'application/json', ...make() }));
  return send('POST', `${server}/shop/${path}`, batch, 'application/cloudevents-batch+json');
}

for (let tick = 0; ; ++tick) {
  await sleep(500);
  await publish('brokers/orders', order, 12, 47);
  await publish('clicks', click, 32, 71);
  for (const city of tick % 8 === 0 ? ['berlin', 'lyon', 'porto'] : []) {
    await send('PUT', `${packers}/members/${city}`,
      { url: `http://127.0.0.1:${port}/${city}`, leaseMs: 15_000, meta: { city, version: '2.4.1' } });
  }
  if (tick === 0)
    await send('POST', `${packers}/call-all?keep=1`, { parcelKgMax: 31.5, carriers: ['DHL', 'UPS', 'DPD'] });
}
