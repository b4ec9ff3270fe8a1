// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An OpenID Connect issuer and a certificate authority, for tests of identities.

import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { join } from 'node:path';

import { SignJWT } from 'jose';

import { newFolder, textOf } from './secured.mjs';

export const inSeconds = (n) => Math.floor(Date.now() / 1000) + n;

/** A key of this curve, or an RSA key with this many bits. */
export function newKey(size = 'P-256') {
  const { privateKey, publicKey } = generateKeyPairSync(Number(size) ? 'rsa' : 'ec', {
    namedCurve: size,
    modulusLength: size,
    // Node can deadlock if it exports a key object that it has just generated.
    privateKeyEncoding: { format: 'jwk' },
    publicKeyEncoding: { format: 'jwk' },
  });
  return { privateKey, jwk: { ...publicKey, kid: randomUUID(), use: 'sig' } };
}

/**
 * An issuer on loopback. A test may change its `keys`, and the `status` of its
 * answers. `asked` has the paths of all requests.
 */
export async function startIssuer(t, keys = [newKey()], certificate) {
  const issuer = { keys, asked: [], status: 200 };
  const server = (certificate ? https : http).createServer(certificate ?? {}, ({ url }, response) => {
    issuer.asked.push(url);
    const body = {
      '/.well-known/openid-configuration': issuer.discovery,
      '/keys': { keys: issuer.keys.map((x) => x.jwk) },
    }[url];
    response.writeHead(body ? issuer.status : 404, { 'content-type': 'application/json' })
      .end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  const url = `http${certificate ? 's' : ''}://127.0.0.1:${server.address().port}`;
  const claims = (more) => ({ iss: url, aud: 'eventd', sub: 'ann', exp: inSeconds(3600), ...more });
  return Object.assign(issuer, {
    url,
    claims,
    discovery: { issuer: url, jwks_uri: `${url}/keys` },
    flags: ['--oidc-issuer', url, '--oidc-audience', 'eventd'],
    sign: (more, header, key = keys[0]) => new SignJWT(claims(more))
      .setProtectedHeader({ alg: 'ES256', kid: key.jwk.kid, ...header }).sign(key.privateKey),
  });
}

/** The authority and each pair from its `issue` have `cert`, `key`, `certFile` and `keyFile`. */
export function newAuthority(t) {
  const cwd = newFolder(t);
  const openssl = (words, ...more) =>
    execFileSync('openssl', [...words.split(' '), ...more], { cwd, stdio: 'pipe' });
  const request = (name, subject, words) => openssl(
    `req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -utf8 -keyout ${name}.key ${words}`,
    '-subj', subject);
  const pair = (name) => {
    const [certFile, keyFile] = ['crt', 'key'].map((x) => join(cwd, `${name}.${x}`));
    return { certFile, keyFile, cert: textOf(certFile), key: textOf(keyFile) };
  };
  request('ca', `/CN=${randomUUID()}`, '-x509 -out ca.crt');
  // Of openssl's commands, only `ca` sets the end to the second.
  writeFileSync(join(cwd, 'ca.cnf'), `[own]
    database = index
    serial = serial
    policy = any
    default_md = sha256
    copy_extensions = copy
    [any]
    commonName = optional
    organizationName = optional\n`);
  const issue = (subject, { usage = 'clientAuth', seconds = 3600, startsIn = -3600 * 24 * 365, host = 'IP:127.0.0.1' } = {}) => {
    const name = randomUUID();
    const [start, end] = [startsIn, seconds].map((x) => new Date(inSeconds(x) * 1000).toISOString().replace(/[-T:]|\.000/g, ''));
    writeFileSync(join(cwd, 'index'), '');
    request(name, subject,
      `-out csr -addext extendedKeyUsage=${usage} -addext subjectAltName=${host}`);
    openssl('ca -batch -notext -config ca.cnf -name own -cert ca.crt -keyfile ca.key -rand_serial '
      + `-preserveDN -startdate ${start} -enddate ${end} -outdir . -in csr -out ${name}.crt`);
    return pair(name);
  };
  return { ...pair('ca'), issue };
}
