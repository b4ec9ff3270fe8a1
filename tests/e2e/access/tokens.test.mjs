// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Which tokens eventd accepts, and for whom: docs/reference/authentication.md.

import assert from 'node:assert/strict';
import {
  createHash, createHmac, createPrivateKey, createPublicKey, randomUUID, sign,
} from 'node:crypto';
import { readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { SignJWT, decodeJwt, decodeProtectedHeader, jwtVerify } from 'jose';

import { soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { inSeconds, newAuthority, newKey, startIssuer } from '../support/issuers.mjs';
import { manifest } from '../support/scene.mjs';
import {
  User, launchChecking, newFolder, replaceFile, startSecured, startSecuredCluster, textOf,
} from '../support/secured.mjs';

const accepted = { status: 201 };
const refused = { status: 401 };
const day = 86_400;
const base64url = (x) => Buffer.from(x.length ? x : JSON.stringify(x)).toString('base64url');
const protocols = (token) => ['eventd.v1', `base64url.bearer.authorization.k8s.io.${base64url(token)}`];
const lasts = (token, seconds, since) => has(decodeJwt(token).exp - seconds,
  (made) => made >= since && made <= inSeconds(1));
const keyOf = ({ node }) => ({ format: 'jwk', key: JSON.parse(textOf(node.file('token.key'))) });
const knowsKeys = ({ node }) => until(() => node.log, /has \d usable keys/);

/** Tokens that jose refuses to make. Each differs in one way from the one that is `good`. */
function handMade(issuer) {
  const [ec, rsa, weak] = issuer.keys;
  const by = (key, hash = 'sha256', dsaEncoding = 'ieee-p1363') => (bytes) =>
    sign(hash, bytes, { key: key.privateKey, format: 'jwk', dsaEncoding });
  const make = (header, signer = by(ec), claims = issuer.claims()) => {
    const text = [{ alg: 'ES256', kid: ec.jwk.kid, ...header }, claims].map(base64url).join('.');
    return `${text}.${signer(Buffer.from(text)).toString('base64url')}`;
  };
  const pem = createPublicKey({ key: rsa.jwk, format: 'jwk' }).export({ type: 'spki', format: 'pem' });
  const good = make();
  const [head, claims, signature] = good.split('.');
  return { good, bad: [
    ['random text', 'this-is-not-a-token-at-all'],
    ['two parts', `${head}.${claims}`],
    ['four parts', `${good}.${signature}`],
    ['not base64', `${head}.!!!!.${signature}`],
    ['a header that is not JSON', `${base64url('{')}.${claims}.${signature}`],
    ['claims that are a list', make({}, by(ec), '[]')],
    ['deep claims', make({}, by(ec), '['.repeat(4000))],
    ['alg none', make({ alg: 'none' }, () => Buffer.alloc(0))],
    ['no alg', make({ alg: undefined })],
    ['HMAC with the public key', make({ alg: 'HS256', kid: rsa.jwk.kid },
      (x) => createHmac('sha256', pem).update(x).digest())],
    ['RS256 with an EC key', make({ alg: 'RS256' }, by(ec, 'sha256', 'der'))],
    ['ES384 with P-256', make({ alg: 'ES384' }, by(ec, 'sha384'))],
    ['PS256 with the padding of RS256', make({ alg: 'PS256', kid: rsa.jwk.kid }, by(rsa))],
    ['RSA of 1024 bits', make({ alg: 'RS256', kid: weak.jwk.kid }, by(weak))],
    ['an unknown critical header', make({ crit: ['x'], x: 1 })],
    ['no signature', `${head}.${claims}.`],
    ['a signature of zeros', make({}, () => Buffer.alloc(64)), /sign/],
    ['a signature in DER', make({}, by(ec, 'sha256', 'der')), /sign/],
    ['changed claims', `${head}.${base64url(issuer.claims({ sub: 'bob' }))}.${signature}`, /sign/],
  ] };
}

async function badOfIssuer(issuer, second, stranger) {
  const [foreign] = stranger.keys;
  return [
    ['expired', await issuer.sign({ exp: inSeconds(-1) }), /exp/],
    ['no end', await issuer.sign({ exp: undefined }), /exp/],
    ['an end that is text', await issuer.sign({ exp: `${inSeconds(day)}` }), /exp/],
    ['not valid yet', await issuer.sign({ nbf: inSeconds(900) }), /yet|nbf/],
    ['another audience', await issuer.sign({ aud: ['eventd2'] }), /aud/],
    ['no audience', await issuer.sign({ aud: undefined }), /aud/],
    ['no user', await issuer.sign({ sub: undefined })],
    ['an empty user', await issuer.sign({ sub: '' })],
    ['no issuer', await issuer.sign({ iss: undefined }), /iss/],
    ['an unknown issuer', await stranger.sign(), /key/],
    ['the key of the other issuer', await second.sign({ iss: issuer.url }), /key|sign/],
    ['another key with a known id', await issuer.sign({}, { kid: issuer.keys[0].jwk.kid }, foreign), /sign/],
    ['a key in the header', await issuer.sign({}, { jwk: foreign.jwk }, foreign), /key/],
    ['a URL of keys in the header', await issuer.sign({}, { jku: `${stranger.url}/keys` }, foreign), /key/],
    ['a large token of a stranger', await stranger.sign({ more: 'x'.repeat(9000) }), /key/],
  ];
}

async function badOfNode(admin, issuer) {
  const [shop, deleted, again] = await Promise.all(
    ['shop', 'deleted', 'again'].map((x) => admin.account(x)));
  for (const user of [deleted, again]) {
    has(await user.whoami(), accepted);
    await admin.remove('ServiceAccount', user.subject.name);
  }
  await admin.create('ServiceAccount', 'again');
  await admin.settle();
  const expired = await new SignJWT({ ...decodeJwt(shop.token), exp: inSeconds(-1) })
    .setProtectedHeader(decodeProtectedHeader(shop.token))
    .sign(createPrivateKey(keyOf(admin)));
  return [
    ['of a deleted account', deleted.token, /account/i],
    ['of an earlier account of that name', again.token, /account/i],
    ['of an account, expired', expired, /exp/],
    ['of an account, for others', (await admin.askToken('shop', { audiences: ['x'] })).body.status.token, /aud/],
    ["the administrator's claims from an issuer", await issuer.sign(decodeJwt(admin.token)), /key|sign/],
    ['of another eventd', (await startSecured(admin.t)).token, /key/],
  ];
}

test('bad tokens get the same 401, and only the audit log says why, unless they have only expired', async (t) => {
  const issuer = await startIssuer(t, ['P-256', 2048, 1024].map(newKey));
  const [second, stranger] = [await startIssuer(t), await startIssuer(t)];
  const admin = await startSecured(t, [...issuer.flags, '--oidc-issuer', second.url]);
  const { good, bad } = handMade(issuer);
  for (const token of [good, await second.sign()])
    await until(() => admin.as(token).whoami(), accepted);
  bad.push(...await badOfIssuer(issuer, second, stranger), ...await badOfNode(admin, issuer));
  assert.equal(bad.length, 40);
  const answers = new Set();
  for (const [name, token, reason = /\w+ \w+/] of bad) {
    const { bytes } = has({ name, ...await admin.as(token).whoami() },
      { status: 401, headers: { 'www-authenticate': /^Bearer/ } });
    const line = await admin.audited({ id: (id) => bytes.includes(id) });
    has({ name, ...line }, { reason, from: /127.0.0.1/ });
    const hasExpired = name.endsWith('expired');
    assert.ok(bytes.includes(line.reason) === hasExpired && !JSON.stringify(line).includes(token), name);
    if (!hasExpired)
      answers.add(String(bytes).replace(line.id, ''));
  }
  has([...answers], [/unauthorized/]);
  has(stranger.asked, []);
});

test('the token of a ServiceAccount lasts as asked, and travels in four ways', async (t) => {
  const admin = await startSecured(t);
  await admin.createChannel();
  const began = inSeconds(0);
  const shop = await admin.account('shop', ['watch channels/events']);
  has(await shop.whoami(), { username: 'system:serviceaccount:npm:shop',
    groups: ['system:authenticated', 'system:serviceaccounts', 'system:serviceaccounts:npm'] });
  await jwtVerify(shop.token, createPublicKey(keyOf(admin)),
    { algorithms: ['ES256'], audience: 'eventd', subject: shop.name });
  lasts(shop.token, 3600, began);
  for (const seconds of [1, 3650 * day])
    lasts(await admin.tokenFor('shop', seconds), seconds, began);
  for (const spec of [{ expirationSeconds: -1 }, { expirationSeconds: 3700 * day },
    { boundObjectRef: { kind: 'Secret', name: 's' } }])
    has(await admin.askToken('shop', spec), { status: 422 });
  has(await admin.askToken('missing'), { status: 404 });
  const { body } = await admin.askToken('shop', { audiences: ['x', 'eventd'] });
  has(await admin.as(body.status.token).whoami(), accepted);

  const nobody = admin.as();
  has(await nobody.whoami({ authorization: `Basic ${btoa(`any:${shop.token}`)}` }), { username: shop.name });
  has(await nobody.whoami({ authorization: `Basic ${btoa(`${shop.token}:wrong`)}` }), refused);
  has((await nobody.connect('/v1/ws', protocols(shop.token))).socket.protocol, 'eventd.v1');
  await assert.rejects(nobody.connect('/v1/ws', protocols('wrong')), /401/);
  const listen = (token) => nobody.listen(`channels/c/events?access_token=${token}&from=latest`).next();
  has(await listen(await admin.tokenFor('shop', 300)), { op: 'start' });
  has(await listen(shop.token), { op: 'error', code: 401 });
});

test('a token Secret is filled for an author who may, and its token ends with it', async (t) => {
  const admin = await startSecured(t);
  const secretOf = (account) => ({ type: 'kubernetes.io/service-account-token',
    metadata: { annotations: { 'kubernetes.io/service-account.name': account } } });
  const tokenIn = ({ data }) => atob(data.token);
  const shop = await admin.account('shop', ['create secrets']);
  for (const [author, account, why] of [
    [shop, 'shop', /cannot create .*serviceaccounts\/token/], [admin, 'missing', /before the Secret/]]) {
    has(await author.post('Secret', account, secretOf(account)), { status: 201, headers: { warning: why } });
    assert.equal((await admin.patch('Secret', account, { metadata: { labels: { a: 'b' } } })).body.data, undefined);
  }
  const made = await admin.create('Secret', 's', secretOf('shop'));
  has(made.data, { namespace: btoa('npm'), 'ca.crt': btoa(textOf(admin.node.file('ca.crt'))) });
  const user = admin.as(tokenIn(made));
  await until(() => user.whoami(), { username: shop.name });
  await admin.audited({ subresource: 'token', reason: /Secret/ }, 'changes');
  const again = await admin.http('PUT', admin.pathOf('Secret', 's'), manifest('Secret', 's', secretOf('shop')));
  has(tokenIn(again.body), user.token);

  await admin.in('other').create('Secret', 'copy', { type: made.type, data: made.data });
  await admin.remove('Secret', 's');
  await until(() => user.whoami(), refused);
  has(await shop.post('Secret', 'revived', { ...secretOf('shop'), data: made.data }), { status: 403 });
  const second = admin.as(tokenIn(await admin.create('Secret', 's', secretOf('shop'))));
  await until(() => second.whoami(), accepted);
  has(await user.whoami(), refused);
  await admin.remove('ServiceAccount', 'shop');
  await until(() => second.whoami(), refused);
});

test('the administrator gets a new token at each start, in private files', async (t) => {
  const began = inSeconds(0);
  const admin = await startSecured(t);
  const { node } = admin;
  for (const name of ['admin.token', 'admin.kubeconfig', 'token.key', 'ca.key'])
    has(statSync(node.file(name)).mode & 0o077, 0);
  lasts(admin.token, 365 * day, began);
  const shop = await admin.account('shop', ['list channels']);
  node.child.kill('SIGKILL');
  await node.ended;
  await node.start();
  has(await shop.can('list channels'), true);
  const token = textOf(node.file('admin.token')).trim();
  assert.notEqual(token, admin.token);
  assert.ok(textOf(node.file('admin.kubeconfig')).includes(token));
  for (const user of [admin, admin.as(token)])
    has(await user.whoami(), { username: 'system:admin', groups: ['system:authenticated', 'system:masters'] });
});

test('a start replaces only the files in access that eventd has written', async (t) => {
  const { node } = await startSecured(t);
  const restart = async (meanwhile) => {
    node.child.kill('SIGKILL');
    await node.ended;
    meanwhile?.();
    await node.start();
  };
  const names = ['admin.kubeconfig', 'admin.token', 'ca.key'];
  await restart(() => {
    rmSync(node.file('ca.crt'));
    names.forEach((name) => writeFileSync(node.file(name), `my ${name}`));
  });
  await restart();
  has(readdirSync(node.file('.')).filter((name) => name.includes('foreign')).sort(), names.map((name) => `${name}.foreign-1`));
  for (const name of names)
    has(textOf(node.file(`${name}.foreign-1`)), `my ${name}`);
});

test('keys rotate without a gap, and tokens outlive their node', soakOnly, async (t) => {
  const cluster = await startSecuredCluster(t);
  const admin = new User(t, cluster.nodes[cluster.leader - 1]);
  const other = new User(t, cluster.follower);
  const old = await admin.account('shop', ['list channels']);
  await until(() => old.on(other.node).whoami(), accepted);
  const { kid, d } = keyOf(admin).key;
  rmSync(admin.node.file('token.key'));
  const fresh = await until(async () => {
    const user = admin.as(await admin.tokenFor('shop'));
    has([await user.whoami(), await old.whoami()], [accepted, accepted]);
    return decodeProtectedHeader(user.token).kid !== kid && user.on(other.node);
  });
  const token = await until(() => textOf(admin.node.file('admin.token')).trim(), (x) => x !== admin.token);
  await until(() => fresh.whoami(), accepted);
  await cluster.killLeader();
  for (const user of [old, fresh, admin])
    await until(() => user.on(other.node).http('GET', user.pathOf('Channel')), { status: 200 });
  const key = other.in('eventd-system').pathOf('ConfigMap', `token-key-${kid}`);
  assert.ok(!JSON.stringify(await other.get(key)).includes(d));
  has(await other.get(key), { metadata: { labels: { 'eventd.dev/node': '1' } } });
  await until(() => other.http('DELETE', key), { status: 404 });
  for (const user of [old, admin])
    await until(() => user.on(other.node).whoami(), refused);
  has([await fresh.whoami(), await other.as(token).whoami()], [accepted, accepted]);
});

test('a file of tokens is read again, and a mistake in it changes nothing', async (t) => {
  const [a, b, c] = ['a', 'b', 'c'].map((x) => x.repeat(16));
  const hash = `sha256:${createHash('sha256').update(b).digest('hex')}`;
  const file = replaceFile(join(newFolder(t), 'tokens'), `# Two\r${a},al,1,"x,y"\r\n\n${hash},bo`);
  const start = () => launchChecking(t, ['--token-auth-file', file, '--log-level', 'warn']);
  const node = has(await start(), { url: /^http:/ });
  const whois = (token) => new User(t, node).as(token).whoami();
  has(await Promise.all([a, b, c, hash, ''].map(whois)), [
    { username: 'al', groups: ['system:authenticated', 'x', 'y'] }, { username: 'bo' },
    refused, refused, refused]);
  replaceFile(file, `${c},cy\n`);
  await until(() => whois(a), refused);
  for (const [spoil, message] of [
    [() => replaceFile(file, `${a},al\nshort-secret,bo\n`), /line 2/],
    [() => replaceFile(file, `${a},al\n`, 0o604), /other users/i],
    [() => rmSync(file), /No such file/i],
  ]) {
    spoil();
    await until(() => node.log, message);
    has([await whois(a), await whois(c)], [refused, { username: 'cy' }]);
    await assert.rejects(start(), /eventd ended/);
  }
  assert.doesNotMatch(node.log, /short-secret|aaaaaaaa/);
});

test('an issuer signs with nine algorithms, and speaks only for its own users', async (t) => {
  const keys = ['P-256', 'P-384', 'P-521', 2048].map(newKey);
  const issuer = await startIssuer(t, keys);
  const admin = await startSecured(t, [...issuer.flags, '--oidc-audience', 'second', '--log-level', 'info']);
  await knowsKeys(admin);
  const whois = async (...how) => admin.as(await issuer.sign(...how)).whoami();
  await until(whois, { username: `${issuer.url}#ann` });
  for (const [i, bits] of [256, 384, 512].entries()) {
    for (const [family, key] of [['ES', keys[i]], ['RS', keys[3]], ['PS', keys[3]]])
      has(await whois({}, { alg: `${family}${bits}` }, key), accepted);
  }
  has(await whois({ aud: ['x', 'second'], nbf: inSeconds(50) }), accepted);
  // Microsoft Entra ID names up to 200 groups.
  has((await whois({ groups: range(200).map(() => randomUUID()) })).groups.length, 201);
  has(await whois({ more: 'x'.repeat(16_000) }), { status: 431 });
  has(await whois({ sub: 'system:admin', groups: ['system:masters'] }), {
    username: `${issuer.url}#system:admin`,
    groups: [`${issuer.url}#system:masters`, 'system:authenticated'],
  });

  const began = Date.now();
  issuer.asked = [];
  issuer.keys = [newKey()];
  await until(() => whois({}, {}, issuer.keys[0]), accepted);
  has(await whois(), refused);
  for (const kid of range(20).map(String))
    has(await whois({}, { kid }), refused);
  has(issuer.asked.filter((x) => x === '/keys').length, (n) => n <= 1 + (Date.now() - began) / 30_000);
});

test('an issuer needs a trusted certificate, and its keys outlast its absence', async (t) => {
  const authority = newAuthority(t);
  const start = (by) => startIssuer(t, undefined, by.issue('/CN=login', { usage: 'serverAuth' }));
  const [issuer, untrusted] = [await start(authority), await start(newAuthority(t))];
  const admin = await startSecured(t, [...issuer.flags, '--oidc-issuer', untrusted.url, '--oidc-ca',
    authority.certFile, '--oidc-username-claim', 'email', '--oidc-groups-claim', 'teams', '--log-level', 'info']);
  await knowsKeys(admin);
  const email = 'ann@example.com';
  const whois = async (more, header, by = issuer) =>
    admin.as(await by.sign({ email, teams: ['a'], groups: ['b'], ...more }, header)).whoami();
  await until(whois, { username: `${issuer.url}#${email}`, groups: [`${issuer.url}#a`, /^system/] });
  for (const [verified, answer] of [[true, accepted], [false, refused], ['false', refused]])
    has(await whois({ email_verified: verified }), answer);
  Object.assign(issuer, { status: 503, asked: [], keys: [] });
  // If the first token came before the keys, eventd does not look again for 30 s.
  await until(async () => {
    has(await whois({}, { kid: 'unknown' }), refused);
    return issuer.asked.length;
  });
  has([await whois(), await whois({}, {}, untrusted), untrusted.asked], [accepted, refused, []]);
});
