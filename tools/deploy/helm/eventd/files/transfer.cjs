// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// usage: node transfer.cjs receive | send FILE
// Takes a backup from the claim to node 1, while that waits for a restore.
// Both ends authenticate with the certificate of the nodes.
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const https = require('node:https');

const read = (name) => fs.readFileSync(`/run/eventd/cluster/${name}`);
const tls = { ca: read('ca.crt'), cert: read('tls.crt'), key: read('tls.key') };
const port = 7002;

function receive(request, response) {
  const { stdin } = execFile('/scripts/restore', (error, _, log) => {
    response.writeHead(error ? 500 : 200).end(log);
  });
  request.on('error', () => stdin.end()).pipe(stdin);
  // If the restore gives up early, the sender should still learn why.
  stdin.on('error', () => request.resume());
}

function send(file) {
  const request = https.request({
    ...tls, host: process.env.RESTORE_HOST, port, method: 'PUT', agent: false,
    checkServerIdentity: () => {}, // That certificate needs no host name.
  }, (response) => {
    response.on('end', () => process.exit(response.statusCode === 200 ? 0 : 1))
      .pipe(process.stderr);
  });
  fs.createReadStream(file).pipe(request);
}

process.on('uncaughtException', (error) => {
  console.error(`transfer: ${error.message}`);
  process.exit(1);
});
if (process.argv[2] === 'send') {
  send(process.argv[3]);
} else {
  https.createServer({ ...tls, requestCert: true, requestTimeout: 0 }, receive)
    .listen(port);
}
