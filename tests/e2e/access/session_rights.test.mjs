// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sessions end with their token or their right, and the JavaScript client resumes.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:https';

import { startClient } from '../support/client_tools.mjs';
import { bearer, inTime } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import { briefly, onSecuredNode } from '../support/secured.mjs';

const origin = 'http://127.0.0.1:3000';
const it = onSecuredNode('sessions that last', ['--allow-origin', origin]);

const rights = ['get,watch channels/events', 'watch,create groups/members', 'watch channels'];

/** Opens one stream of each kind. Returns a function that says which have ended, and how. */
async function openAll(user) {
  const sessions = await Promise.all([user.subscribe(), user.watch(),
    user.join(undefined, { leaseMs: 60_000 }), user.connect('channels/c/events')]);
  const streams = await Promise.all([
    user.open('channels/c/events', { headers: { accept: 'text/event-stream' } }),
    user.open('channels/c/events?wait=60', { headers: { accept: 'application/x-ndjson' } }),
    user.open('groups/g/members?watch=1'),
    user.open(`${user.pathOf('Channel')}?watch=1`),
  ]);
  for (const stream of streams) {
    user.t.after(() => stream.destroy());
    has(stream.resume().statusCode, 200);
  }
  return () => [...sessions.map((x) => x.all('closed')[0]?.code ?? false), ...streams.map((x) => x.destroyed)];
}

for (const [cause, code, end] of [
  ['its account is deleted', 4401, (admin) => admin.remove('ServiceAccount', 'u')],
  ['its binding is deleted', 4403, (admin) => admin.remove('RoleBinding', 'u')],
  ['its role is emptied', 4403, (admin) => admin.patch('Role', 'u', { rules: [] })],
  ['its token expires', 4401],
]) {
  it(`every kind of session ends when ${cause}, and others stay`, async (admin) => {
    await admin.createChannel();
    await admin.publish([event(1)]);
    const others = await openAll(await admin.account('other', rights));
    const user = await admin.account('u', rights);
    const own = await (end ? openAll(user)
      : briefly(async (seconds) => openAll(admin.as(await admin.tokenFor('u', seconds)))));
    await end?.(admin);
    await until(own, [...Array(4).fill(code), ...Array(4).fill(true)]);
    has(others(), Array(8).fill(false));
    await admin.audited({ user: user.name, reason: /\w/ });
  });
}

it('a session outlives a refused message, and the right of a stream that is over', async (admin) => {
  await admin.createChannel();
  const user = await admin.account('u', ['watch channels/events c', 'create channels/events c']);
  const [session, witness] = [await user.subscribe(), await user.subscribe()];
  const publish = () => session.ask({ op: 'publish', channel: user.channel, event: event(1) });
  has(await session.begin({ op: 'watch', sid: 2, group: user.group }), { status: 403, ended: true });
  session.send({ op: 'unsubscribe', sid: 1 });
  has(await publish(), { op: 'published' });
  await admin.remove('RoleBinding', 'u');
  await witness.next('closed');
  await session.none('closed');
  has(await publish(), { type: '/errors/forbidden' });
});

it('a body that trickles is cut when its token ends', async (admin) => {
  await admin.createChannel();
  const user = await admin.account('u', ['create channels/events']);
  const post = request(user.url(`/${user.channel}`), { method: 'POST', headers: {
    ...bearer(user.token), 'content-type': 'application/cloudevents+json', 'expect': '100-continue',
  } }).on('error', () => {});
  await inTime(once(post, 'continue'), 'the admission');
  await admin.remove('ServiceAccount', 'u');
  await until(() => post.destroyed || void post.write(' '.repeat(500)));
  await admin.audited({ user: user.name, reason: /deleted/ });
});

it('a will is published', async (admin) => {
  await admin.createChannel();
  const user = await admin.account('u', ['create groups/members', 'create channels/events c']);
  (await user.join('m', { will: { channel: 'c', event: { type: 'gone' } } })).socket.terminate();
  await admin.holds('c', [{ type: 'gone' }]);
});

it('a reader of bare CloudEvents cannot publish through its socket', async (admin) => {
  await admin.createChannel();
  const session = await (await admin.account('u', rights)).connect('channels/c/events');
  session.send(event(1));
  has(await session.next(), { op: 'closed', code: 4403 });
  await admin.holds('c', []);
});

it('a page needs no token for its preflight, and can read a refusal', async (admin) => {
  const ask = (method, more) => admin.as().http(method, `/${admin.channel}`, undefined, { origin, ...more });
  has(await ask('OPTIONS', { 'access-control-request-method': 'POST', 'access-control-request-headers': 'authorization' }),
    { status: 200, headers: { 'access-control-allow-headers': /authorization/i } });
  has(await ask('POST'), { status: 401, headers: { 'access-control-allow-origin': origin } });
});

it('the client misses nothing and stays a member when its tokens expire', async (admin) => {
  await admin.createChannel();
  await admin.account('u', rights);
  const watcher = await admin.watch();
  let seconds = 1;
  const client = startClient(admin.t, admin.node.url, { token: () => admin.tokenFor('u', ++seconds) });
  const got = [];
  client.subscribe(admin.channel, ({ id }) => got.push(Number(id)), { from: 'earliest' });
  const member = client.join(admin.group, { member: 'm', leaseMs: 60_000, onCall: () => 42 });
  const fence = await until(() => member.fence);
  const before = client.states.length;
  let sent = 0;
  await until(async () => {
    await admin.publish([event(sent++)]);
    return client.states.includes(true, before);
  });
  await until(() => got, range(sent));
  await until(() => admin.call('call'), { body: 42 });
  has(await until(() => member.fence), fence);
  has(watcher.all({ change: 'leave' }), []);
});

it('after 4403, the client ends only the stream that is refused', async (admin) => {
  await admin.createChannel();
  const user = await admin.account('u', ['watch channels/events']);
  await admin.grant('more', user.subject, ['watch groups/members']);
  const client = startClient(admin.t, admin.node.url, { token: user.token });
  const got = [];
  await client.subscribe(user.channel, (x) => got.push(x)).ready;
  await client.watch(user.group, () => {}).ready;
  await admin.remove('RoleBinding', 'more');
  await until(() => client.errors, [{ status: 403 }]);
  await admin.publish([event(1)]);
  await until(() => got, [{ id: '1' }]);
  await assert.rejects(client.publish(user.channel, { type: 'a' }), { type: 'forbidden' });
});

it('the client says why it cannot connect, and asks for a token again', async (admin) => {
  let token = () => { throw new Error('no backend'); };
  let status;
  startClient(admin.t, admin.node.url,
    { token: () => token(), onStatus: (up, url, why) => { status = up || why; } });
  await until(() => status, 'no backend');
  token = () => 'wrong';
  await until(() => status, /401/);
  token = () => admin.token;
  await until(() => status, true);
});
