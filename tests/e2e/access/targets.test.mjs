// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Where deliveries may go. Only servers of this test are ever called: the other
// addresses stand in Subscriptions to a channel that does not exist.

import assert from 'node:assert/strict';
import test from 'node:test';

import { startSink } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { channelRef, events } from '../support/scene.mjs';
import { onSecuredNode, startSecured } from '../support/secured.mjs';

const https = (hosts) => hosts.split(/\s+/).map((x) => `https://${x}`);

/** By the reason that the audit log gives. */
const forbidden = {
  'loopback': https(`127.0.0.1 127.255.255.254 127.0.0.1:8443 [::1] [0:0:0:0:0:0:0:1]
    [::ffff:127.0.0.1] [::ffff:7f00:1] [64:ff9b::7f00:1] %31%32%37.0.0.1`),
  'private': https(`10.0.0.0 10.255.255.255 172.16.0.1 172.31.255.255 192.168.0.1
    192.168.255.255 [fc00::1] [fdff::1] [::ffff:10.0.0.1] [64:ff9b::c0a8:1]`),
  'link-local': https(`169.254.169.254 169.254.170.2 [fe80::1] [febf::1]
    [::ffff:169.254.169.254] [::FFFF:A9FE:A9FE] [64:ff9b::a9fe:a9fe]`),
  'metadata': https('[fd00:ec2::254] [fd20:ce::254] 168.63.129.16'),
  'special-purpose': https(`0.0.0.0 0.1.2.3 100.64.0.1 100.100.100.200 192.0.0.192
    192.0.2.1 192.88.99.1 198.18.0.1 198.19.255.255 198.51.100.1 203.0.113.1 224.0.0.1
    239.255.255.250 240.0.0.1 255.255.255.255 [::] [::127.0.0.1] [fec0::1] [ff02::1]
    [100::1] [2001::1] [2001:db8::1] [2002:7f00:1::] [3fff::1] [64:ff9b:1::1]`),
  'usual form': https(`2130706433 0x7f000001 0X7F.1 0177.0.0.1 127.1 127.0.0.1. 0
    127.000.000.001 1.2.3.4.5 %EF%BC%91%EF%BC%92%EF%BC%97.0.0.1 a%40b.example [v1.example]`),
  'not https': ['http://hooks.example', 'http://hooks.example:443'],
  'port': https('hooks.example:22 hooks.example:6379 hooks.example:80'),
};

const notUrls = ['ftp://a.example', 'file:///etc/passwd', 'gopher://a.example',
  'https://a.example\r\nHost: b', 'https://a.\texample', 'https://１２７.0.0.1',
  ...https('u:p@a.example a@b@c a.example\\@b a.example#@b [example.com] [fe80::1%eth0]')];

const subscription = (uri, more, channel = 'none') => (
  { spec: { channel: channelRef(channel), subscriber: { uri }, ...more } });

const it = onSecuredNode('targets', ['--allow-target', 'none']);

it('a forbidden target is refused, and only the audit log says why', async (at) => {
  assert.ok(Object.values(forbidden).flat().length >= 60);
  for (const [reason, servers] of Object.entries(forbidden))
    for (const target of servers) {
      const answer = await at.post('Subscription', 's', subscription(`${target}/secret`));
      assert.equal(answer.status, 403, target);
      assert.ok(!answer.body.detail.includes(reason), answer.body.detail);
      const line = await at.audited({ id: /entry (\w+)/.exec(answer.body.detail)[1] });
      has(line, { target, user: 'system:admin', reason: new RegExp(reason) });
    }
  for (const uri of notUrls)
    assert.equal((await at.post('Subscription', 's', subscription(uri))).status, 422, uri);
  await at.create('Subscription', 's', subscription('https://hooks.example/'));
});

it('each place that has a URL is checked', async (at) => {
  const { url: uri } = await startSink(at.t);
  const good = 'https://hooks.example/';
  for (const answer of await Promise.all([
    at.post('Subscription', 's', subscription(good, { reply: { uri } })),
    at.post('Subscription', 's', subscription(good, { delivery: { deadLetterSink: { uri } } })),
    at.post('PingSource', 'p', { spec: { sink: { uri } } }),
    at.post('Service', 's', {}, { url: uri }),
    at.put('m', { url: uri }),
  ]))
    has(answer, { status: 403 });
});

it('a channel of eventd is a target, by any of its addresses', async (at) => {
  await Promise.all([at.createChannel(), at.createChannel('d')]);
  await at.create('Subscription', 's', subscription(at.url(`/${at.namespace}/d`), {}, 'c'),
    { start: 'earliest' });
  await at.publish(events(1));
  await at.holds('d', [{ id: '0' }]);
});

test('a name is checked when eventd connects', async (t) => {
  const [allowed, service, other] = await Promise.all([1, 2, 3].map(() => startSink(t)));
  const byName = (sink) => sink.url.replace('127.0.0.1', 'localhost');
  const at = await startSecured(t, ['--service', `npm/s=${service.url}`,
    '--allow-target', `private,${new URL(allowed.url).host}`]);
  await at.createChannel();
  for (const [name, sink] of Object.entries({ allowed, service, other }))
    await at.create('Subscription', name, subscription(byName(sink), {}, 'c'),
      { start: 'earliest' });
  await at.publish(events(1));
  await Promise.all([allowed.wait(1), service.wait(1)]);
  await at.audited({ target: new URL(byName(other)).origin, reason: /loopback/ });
  const shown = await until(async () => JSON.stringify(
    (await at.get(at.pathOf('Subscription', 'other'))).status), /not an allowed target/);
  assert.doesNotMatch(shown, /loopback/);

  has(await at.put('m', { url: byName(other), leaseMs: 600_000 }), { status: 200 });
  has(await at.call('call', {}), { status: (x) => x >= 500 });
  assert.equal(other.deliveries.length, 0);
});
