// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The audit log and the limits for each identity (docs/reference/permissions.md), and that
// eventd shows no secret.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import tls from 'node:tls';

import { inTime } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { startIssuer } from '../support/issuers.mjs';
import { event } from '../support/scene.mjs';
import { named, newFolder, replaceFile, startSecured, textOf } from '../support/secured.mjs';

const structured = { 'content-type': 'application/cloudevents+json' };
const publish = (user, data) => user.http('POST', '/npm/c', event(1, { data }), structured);

test('changes and refusals are logged apart, and events and reads are not', async (t) => {
  const admin = await startSecured(t);
  const user = await admin.account('u', ['* *']);
  await admin.createChannel();
  await user.share();
  await user.becomes('Subscription', 'jobs', { type: 'Ready', status: 'True' });
  await user.publish([event(1)]);
  await user.holds('c', [{}]);
  await user.can('get secrets');
  await user.in('other').object('channels/c', 'DELETE');
  await user.post('Channel', 'c');
  await user.tokenFor('u');
  await user.http('POST', 'subscriptions/jobs/seek?to=latest');
  await user.remove('Channel', 'c');
  await admin.http('DELETE', '/v1/cluster/nodes/9');
  await admin.audited({ user: 'system:admin', resource: 'nodes', status: 404 }, 'changes');
  const deletion = { time: Date.parse, id: /\w/, user: user.name, from: /127.0.0.1/, verb: 'delete',
    group: 'messaging.knative.dev', resource: 'channels', name: 'c' };
  has(admin.node.audit('changes').filter((x) => x.user === user.name), [
    { verb: 'create', resource: 'subscriptions', name: 'jobs', status: 201 },
    { verb: 'create', resource: 'channels', status: 409 },
    { resource: 'serviceaccounts', subresource: 'token', name: 'u', status: 201 },
    { subresource: 'seek', name: 'jobs' },
    { ...deletion, namespace: 'npm', status: 200 },
  ]);
  await until(admin.node.audit, [{ ...deletion, namespace: 'other', reason: /\w/ }]);
  const odd = 'a","user":"b\\';
  await admin.http('GET', '/metrics', undefined, { 'impersonate-user': odd });
  await admin.audited({ user: odd, path: '/metrics' });
});

test('a full file is set aside, and four older ones are kept', async (t) => {
  const dir = newFolder(t);
  const names = ['', '.1', '.2', '.3', '.4'].map((x) => `refusals${x}.log`);
  const lines = names.map((x) => JSON.stringify({ time: x }));
  const files = names.map((x, i) => replaceFile(join(dir, x), lines[i]));
  truncateSync(files[0], 16 << 20);
  await (await startSecured(t, ['--audit-dir', dir])).as().whoami();
  const size = (file) => statSync(file, { throwIfNoEntry: false })?.size;
  await until(() => files.slice(0, 2).map(size), [(n) => n < 1000, (n) => n >= 16 << 20]);
  has(files.slice(2).map(textOf), lines.slice(1, 4));
  has(readdirSync(dir).filter((x) => x !== 'changes.log').sort(), names.sort());
});

test('a flood of refusals is counted, but not all written', async (t) => {
  const admin = await startSecured(t);
  const user = await admin.account('u');
  const began = Date.now();
  const socket = tls.connect({ host: '127.0.0.1', port: new URL(admin.node.url).port });
  const request = 'GET /api HTTP/1.1\r\nHost: localhost\r\n';
  let sent = 8000;
  socket.write(`${`${request}\r\n`.repeat(sent - 1)}${request}Connection: close\r\n\r\n`);
  has((await inTime(text(socket), 'the answers')).match(/HTTP\/1.1 401/g).length, sent);
  const sum = (numbers) => numbers.reduce((a, b = 0) => a + Number(b), 0);
  // The next line that is written says how many were not.
  const lines = await until(async () => {
    ++sent;
    await publish(user);
    const all = admin.node.audit();
    return all.at(-1)?.user === user.name && all;
  });
  has(lines.length, (n) => n >= 5000 && n <= 5100 + (Date.now() - began) / 10);
  has(lines.length + sum(pluck(lines, 'skipped')), (n) => n > 8000 && n <= sent);
  has(sum((await admin.get('/metrics')).match(/(?<=^eventd_refusals_total.* )\d+$/gm)), sent);
});

test('no secret shows in logs, errors, metrics or a status', async (t) => {
  const [listed, wrong, value, key] = range(4).map(() => randomBytes(18).toString('hex'));
  const issuer = await startIssuer(t);
  const admin = await startSecured(t, ['--log-level', 'trace', ...issuer.flags,
    '--token-auth-file', replaceFile(join(newFolder(t), 'tokens'), `${listed},ann\n`)]);
  const { node } = admin;
  await admin.createChannel();
  const tokens = [listed, wrong, admin.token, await issuer.sign(), await issuer.sign({ aud: 'x' }),
    (await admin.account('u', ['* *'])).token, await admin.tokenFor('u', 300)];
  const answers = [];
  for (const token of tokens) {
    for (const path of ['/nowhere', '/metrics', '/v3/schemas', 'channels/missing/events', '/npm/c', '/%zz'])
      answers.push(await admin.as().http('GET', `${path}?access_token=${token}&typo=1`));
    for (const authorization of [`Bearer ${token}`, `Basic ${btoa(`:${token}`)}`, `Basic ${token}`, token])
      answers.push(await admin.http('POST', admin.pathOf('Channel'), '{', { authorization }));
    answers.push(await admin.as().connect('/v1/ws',
      [`base64url.bearer.authorization.k8s.io.${Buffer.from(token).toString('base64url')}`])
      .then((x) => ({ body: x.socket.protocol }), (error) => ({ body: error.message })));
  }
  answers.push(await admin.post('Secret', 'bad', { data: { token: `${value}!` } }));
  await admin.create('Secret', 's', { stringData: { token: value, key: `whsec_${key}` } });
  const sink = (await admin.endpoint('sink')).each({}, (x) => x.reply(500));
  await admin.share({ 'token-secret': 's', 'signing-secret': 's' }, { subscriber: { uri: sink.url } });
  await admin.publish([event(1)]);
  await sink.take(2);
  answers.push(await admin.object('subscriptions/jobs'), await admin.http('GET', '/metrics'));
  node.child.kill('SIGTERM');
  await until(() => node.child.stderr.destroyed);
  const shown = [...node.log.split('\n'), ...node.audit(), ...node.audit('changes'),
    ...answers.map((x) => [x.headers, x.body])].map((x) => JSON.stringify(x));
  const keys = [JSON.parse(textOf(node.file('token.key'))).d, textOf(node.file('ca.key')).split('\n')[2]];
  for (const secret of [...tokens, value, key, ...keys]) {
    for (const form of [secret, btoa(secret), btoa(`:${secret}`)])
      assert.deepEqual(shown.filter((x) => x.includes(form.slice(-28, -4))), []);
  }
});

/** Sends 20 at a time until one is refused, and returns that answer. */
const overrun = (send) => until(async () =>
  (await Promise.all(range(20).map(send))).find((x) => x.status === 429));

test('requests are limited for each user, and for each anonymous address', async (t) => {
  const admin = await startSecured(t, ['--identity-requests-per-second', '3']);
  await admin.createChannel();
  const [a, b, c] = await Promise.all(['a', 'b', 'c'].map((x) => admin.account(x, ['* *'])));
  has(await overrun(() => publish(a)), { headers: { 'retry-after': /^\d+$/ }, body: { type: /overloaded/ } });
  await admin.audited({ user: a.name });
  for (const [n, send] of [[3, () => publish(b)], [20, () => publish(admin)], [20, () => a.http('GET', '/readyz')]])
    has(await Promise.all(range(n).map(() => send())), Array(n).fill({ status: (x) => x < 300 }));
  await until(() => publish(a), { status: 202 });

  const session = await c.connect();
  let sid = 0;
  await overrun(() => session.ask({ op: 'publish', channel: c.channel, event: event(1) }));
  await overrun(() => session.ask({ op: 'call', group: c.group }));
  await overrun(() => session.begin({ op: 'watch', sid: ++sid, group: c.group }));

  await admin.grant('all', named('User', 'system:anonymous'), ['* *']);
  await overrun(() => publish(admin.as()));
  has((await admin.as().open('channels/c/events', { localAddress: '127.0.0.2' })).resume().statusCode, 200);
});

test('a large body is accepted and makes its user wait, but reading is free', async (t) => {
  const admin = await startSecured(t, ['--identity-bytes-per-second', '1000']);
  await admin.createChannel();
  const [a, b, c] = await Promise.all(['a', 'b', 'c'].map((x) => admin.account(x, ['* *'])));
  const data = 'x'.repeat(500_000);
  has([await publish(a, data), await publish(admin.as(await admin.tokenFor('a')))], [{ status: 202 }, { status: 429 }]);
  has(await b.get('channels/c/events'), [{ data }]);
  const session = await b.connect();
  const send = () => session.ask({ op: 'publish', channel: b.channel, event: event(2, { data }) });
  has([await send(), await send(), await publish(b)], [{ op: 'published' }, { status: 429 }, { status: 429 }]);
  const chunked = await c.open('/npm/c',
    { method: 'POST', body: event(3, { data }), headers: { ...structured, 'transfer-encoding': 'chunked' } });
  has([chunked.resume().statusCode, await publish(c)], [202, { status: 429 }]);
});
