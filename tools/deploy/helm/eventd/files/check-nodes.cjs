// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Fails unless each node of the running cluster is up, and safe to stop.
// It asks the nodes of the previous release, and needs no token.
const { lookup } = require('node:dns/promises');
const { once } = require('node:events');
const https = require('node:https');
const { text } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');

const { NAME, REPLICAS } = process.env;
const pods = Array.from({ length: REPLICAS }, (_, i) => `${NAME}-${i + 1}`);
const hostOf = (pod) => `${pod}.${NAME}-nodes`;
// A failure of the DNS must not look like an empty cluster.
const exists = (pod) => lookup(hostOf(pod))
  .then(() => true, (error) => error.code !== 'ENOTFOUND');

async function problemOf(pod, path) {
  try {
    // Like a probe, this sends nothing secret, and checks no certificate.
    const [answer] = await once(https.get({
      host: hostOf(pod), port: 8443, path, rejectUnauthorized: false,
      signal: AbortSignal.timeout(5000),
    }), 'response');
    const body = await text(answer);
    if (answer.statusCode === 200) return [];
    return `${pod}: ${JSON.parse(body).detail}`;
  } catch (error) {
    return `${pod} does not answer: ${error.message}`;
  }
}

async function problems() {
  const found = await Promise.all(pods.map(exists));
  const running = pods.filter((_, i) => found[i]);
  // A single node is never safe to stop. It is ready only if it is the cluster.
  const path = running.length === 1 ? '/readyz' : '/readyz/safe-to-stop';
  const all = await Promise.all(running.map((pod) => problemOf(pod, path)));
  // Before an install or restore, no Pod runs. A growing cluster lacks an even
  // number of them. Five nodes that lack one would still be safe to stop.
  if (running.length > 0 && running.length % 2 === 0) {
    all.push(`${pods[found.indexOf(false)]} has no running Pod`);
  }
  return all.flat();
}

async function main() {
  // The DNS may remember a deleted Pod for 30 s.
  const end = Date.now() + 45_000;
  let left;
  while ((left = await problems()).length > 0 && Date.now() < end) {
    await sleep(2000);
  }
  if (left.length === 0) return;
  console.error(`${left.join('\n')}
The upgrade is refused, because it would stop a node while another is down.
Repair that node first. If this upgrade is the repair, add --set repair=true.`);
  process.exit(1);
}

main();
