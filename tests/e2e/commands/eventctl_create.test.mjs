// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// eventctl create, against a node that checks its callers.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { run } from './command_tools.mjs';
import { has, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';
import { newFolder, onSecuredNode } from '../support/secured.mjs';

const it = onSecuredNode('eventctl create');

const eventctl = ({ node, namespace }, ...line) => run(
  `eventctl --server ${node.url} -n ${namespace} --kubeconfig`, [node.file('admin.kubeconfig')], ...line);
const create = async (s, ...line) => has(await eventctl(s, 'create', ...line), { code: 0 }).out;

it('makes a Subscription that filters and delivers', async (s) => {
  has(await create(s, 'channel c'), 'channel.messaging.knative.dev/c created\n');
  await create(s, `channel ${s.namespace}/out`);
  for (const name of ['c', 'out'])
    await until(() => s.http('GET', `channels/${name}/events`), { status: 200 });
  await s.publish([event(1), event(2, { subject: "it's" }), event(3, { subject: "it's" })]);
  await create(s, 'subscription s --channel c --sink channel:out --start earliest --ordering ordered',
    "--filter subject=it's --filter type=a --filter-sql", ["id = '1' OR id = '3'"]);
  await s.holds('out', [{ id: '3' }]);
  has(await eventctl(s, 'create channel c'), { code: 4, err: /exists already.*eventctl update channel/ });
});

it('makes a Trigger of the default Broker', async (s) => {
  await s.createChannel('out');
  await create(s, 'broker default');
  await create(s, 'trigger t --filter type=b -s channel:out --start earliest');
  await s.becomes('Trigger', 't', { type: 'Ready', status: 'True' });
  await s.publish([event(1), event(2, { type: 'b' })], 'brokers/default');
  await s.holds('out', [{ id: '2' }]);
});

it('takes NAMESPACE/NAME, as pause, resume and seek do', async (s) => {
  const ns = s.namespace;
  const bare = (line) => run(`eventctl --server ${s.node.url} ${line} --kubeconfig`, [s.node.file('admin.kubeconfig')]);
  await Promise.all([s.createChannel(), s.createChannel('out'), s.create('Broker', 'b')]);
  for (const [word, kind, from] of [['subscription', 'Subscription', `--channel ${ns}/c`],
    ['trigger', 'Trigger', `--broker ${ns}/b`]]) {
    has(await bare(`create ${word} ${ns}/x ${from} --sink channel:out`), { code: 0 });
    await s.becomes(kind, 'x', { type: 'Ready', status: 'True' });
    for (const verb of ['pause', 'seek --to earliest', 'resume'])
      has(await bare(`${word} ${verb} ${ns}/x`), { code: 0, out: /dev\/x / });
  }
  has(await bare(`trigger pause ${ns}/x -n other`), { code: 2, err: /different namespaces/ });
});

it('ends with 4 if a quota refuses, as publish does', async (s) => {
  await s.createChannel();
  await s.create('ResourceQuota', 'q', { spec: { hard: { 'requests.storage': 0, 'eventd.dev/objects': 0 } } });
  const file = join(newFolder(s.t), 'events');
  writeFileSync(file, JSON.stringify(event(1)));
  for (const line of [['create channel d'], [`publish ${s.channel}`], [`publish ${s.channel} --ndjson`, [file]]])
    has(await eventctl(s, ...line), { code: 4, err: /exceeded quota/ });
});

it('puts each flag into its field', async (s) => {
  has(JSON.parse(await create(s, 'channel c -o json --retention-age 36h --retention-bytes 1Mi',
    '--retention-events 5 --dedup-window 0s --durability memory -l app=shop')), {
    metadata: {
      uid: /./,
      labels: { app: 'shop' },
      annotations: {
        'eventd.dev/retention-age': 'P1DT12H', 'eventd.dev/retention-bytes': '1048576',
        'eventd.dev/retention-events': '5', 'eventd.dev/dedup-window': 'PT0S',
        'eventd.dev/durability': 'memory',
      },
    },
  });
  has(JSON.parse(await create(s, 'subscription s -o json --channel c --sink group:g --retry 3',
    '--sink-reply broker:b --sink-dead-letter http://127.0.0.1:1/ --backoff-delay 50ms',
    '--backoff-policy linear --timeout PT5S')).spec, {
    subscriber: { ref: { kind: 'Group', name: 'g' } },
    reply: { ref: { kind: 'Broker', name: 'b' } },
    delivery: {
      retry: 3, backoffDelay: 'PT0.050S', backoffPolicy: 'linear', timeout: 'PT5S',
      deadLetterSink: { uri: 'http://127.0.0.1:1/' },
    },
  });
});

it('creates nothing in a dry run, and prints what apply takes', async (s) => {
  const file = join(newFolder(s.t), 'c.yaml');
  writeFileSync(file, await create(s, 'channel --dry-run c --retention-events 5'));
  has(await create(s, 'channel c --dry-run=server -o yaml'), /kind: Channel/);
  has(await s.object('channels/c'), { status: 404 });
  has(await eventctl(s, 'apply -f', [file]), { code: 0, out: /created/ });
});

it('prints a token that works for so long', async (s) => {
  has(await eventctl(s, 'create token shop'), { code: 3, out: '', err: /shop/ });
  await create(s, 'serviceaccount shop');
  await s.settle();
  const token = has(await create(s, 'token shop --duration 1h30m'), /^\S+\n$/).trim();
  has(await s.as(token).whoami(), { username: `system:serviceaccount:${s.namespace}:shop` });
  const { exp, iat } = JSON.parse(Buffer.from(token.split('.')[1], 'base64url'));
  has(exp - iat, (seconds) => Math.abs(seconds - 5400) <= 1);
});

it('names the flag that is wrong', async (s) => {
  const follower = 'subscription s --channel c --sink channel:d';
  for (const [line, code, err] of [
    ['subscription s --channel c', 2, /--sink is required/],
    ['trigger t --sink billing', 2, /--sink: .*KIND:NAME.*http:/],
    ['trigger t --sink channel:d --filter type', 2, /--filter: 'type' is not KEY=VALUE/],
    [`${follower} --filter a=1 --filter a=2`, 2, /--filter: a is set twice/],
    [`${follower} --retry many`, 2, /--retry: 'many'/],
    [`${follower} --start soon`, 4, /--start: /],
    ['subscription s --channel c --sink ftp://127.0.0.1/', 4, /--sink: /],
    ['channel c --retention-age 7', 2, /--retention-age: .*7d/],
    ['channel c --dry-run=maybe', 2, /--dry-run/],
    ['channel shop/c', 2, /'shop\/c' and -n .* different namespaces/],
    ['subscription s --sink channel:d --channel other/c', 2, /--channel: .*namespace of the Subscription/],
    ['subscription s --sink channel:d --channel c:other', 2, /--channel: .*not NAME or \S+\/NAME/],
    ['trigger t --sink channel:d --broker other/b', 2, /--broker: .*namespace of the Trigger/],
    ['channel Orders', 2, /lower-case/],
  ])
    has(await eventctl(s, 'create', line), { code, err, out: '' });
});
