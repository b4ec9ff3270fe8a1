// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The names and bounds that the commands of eventctl take.

import { run, serve } from './command_tools.mjs';
import { soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { event, onOneNode, Scene } from '../support/scene.mjs';

const it = onOneNode('names and bounds in eventctl');

const eventctl = ({ node }, ...line) => run(`eventctl --server ${node.url}`, ...line);
const inside = (s, ...line) => eventctl(s, `-n ${s.namespace}`, ...line);
const done = async (s, ...line) => has(await inside(s, ...line), { code: 0 }).out;
const ready = (s, name) => until(() => s.http('GET', `${name}/failed`), { status: 200 });

/** Returns the name of the object, which a first refusal tells. */
async function createQueue(s, name) {
  const { body } = await s.post('Queue', 'x', { spec: { name } });
  const [, stored] = body.detail.match(/must be (\S+) for/);
  await s.create('Queue', stored, { spec: { name } });
  await until(() => s.http('GET', `queues/${stored}/events`), { status: 200 });
  return stored;
}

const logCommands = ['publish % --id 1', 'read %', 'trace % --id 1'];

/** By kind and name: a command that succeeds, or one with the outcome that shows whom it asked. */
const commands = {
  'channel c': [...logCommands, 'scheduled list %', 'get channel %', 'describe channel %',
    ['watch % --from 99', { err: /beyond the end/ }],
    ['scheduled cancel % --id x', { err: /is pending for case\d+\/c/ }],
    ['create channel %', { err: /exists already/ }]],
  'queue invoice_jobs': [...logCommands, 'get queue %', 'purge %', 'consumers %', 'messages list %'],
  'subscription s': ['sub pause %', 'sub resume %', 'sub seek % --to latest', 'failed list %',
    'failed retry %', 'failed drop subscription %', 'describe subscription %'],
  'trigger t': ['trigger pause %', 'trigger resume %', 'trigger seek % --to latest', 'failed list %'],
  'group g': [['members %', { out: /"m"/ }], 'call %', ['drain % x', { out: /of case\d+\/g/ }],
    ['work % -- /missing', { err: /missing/ }]],
};

it('takes each form of a name in each command', async (s) => {
  const ns = s.namespace;
  await Promise.all([s.createChannel(), s.create('Broker', 'default'), createQueue(s, 'invoice_jobs')]);
  await done(s, 'create sub s --channel c --sink group:idle');
  await done(s, 'create trigger t --sink group:idle');
  await Promise.all([ready(s, 'subscriptions/s'), ready(s, 'triggers/t')]);
  (await s.join('m')).echoes();
  for (const [object, rows] of Object.entries(commands)) {
    const [kind, name] = object.split(' ');
    for (const [command, outcome = { code: 0 }] of rows.map((x) => [x].flat())) {
      const isStrict = /^(create|delete|get|describe|purge|consumers|messages|sub|trigger) /.test(command);
      for (const [form, wanted] of [[`${name} -n ${ns}`, outcome], [`${ns}/${name}`, outcome],
        [`${kind}/${name} -n ${ns}`, outcome], [`${ns}/${kind}s/${name}`, outcome],
        [`${ns}/${name} -n other`, isStrict ? { code: 2, err: /different namespaces/ } : outcome]]) {
        const line = command.replace('%', form).replace(new RegExp(`(?<=get|describe) ${kind}(?= ${kind}/)`), '');
        has({ line, ...await eventctl(s, line) }, wanted);
      }
    }
  }
}, soakOnly);

it('finds a queue by its AMQP name', async (s) => {
  const stored = await createQueue(s, 'invoice_jobs');
  await createQueue(s, 'celery');
  for (const name of ['invoice_jobs', 'celery']) {
    await done(s, `publish ${name} --id ${name}`);
    has(JSON.parse(await done(s, `read ${name}`)), { id: name });
  }
  has(await eventctl(s, `delete queue ${s.namespace}/invoice_jobs`), { out: new RegExp(`${stored} deleted`) });
  await s.createChannel('celery');
  has(await inside(s, 'read celery'), { code: 0, out: '', err: /queue\/celery/ });
  has(await inside(s, 'read Orders'), { code: 3, err: /'Orders' was read as an AMQP name/ });
});

it('prefers a namespace to a kind with its name', async (s) => {
  const [usual, odd] = ['default', 'channel'].map((ns) => new Scene(s.t, s.node, ns));
  for (const at of [usual, odd]) {
    await at.createChannel();
    has(await eventctl(s, `publish channel/c --id ${at.namespace}`), { code: 0 });
    await at.holds('c', [{ id: at.namespace }]);
  }
});

it('reads group/NAME as a kind unless there is such a namespace', async (s) => {
  has(await eventctl(s, 'drain group/g x'), { out: /of default\/g/ });
  await new Scene(s.t, s.node, 'group').createChannel();
  has(await eventctl(s, 'drain group/g x'), { out: /of group\/g/ });
});

it('pauses a replay, and lists its failures', async (s) => {
  await s.createChannel();
  await s.publish([event(1)]);
  await s.share();
  await ready(s, 'subscriptions/jobs');
  has(await s.http('POST', 'subscriptions/jobs/replays?from=earliest&name=r'), { status: 201 });
  await ready(s, 'replays/r');
  for (const verb of ['pause', 'resume'])
    has(await done(s, `sub ${verb} replay/r`), `replay.eventd.dev/r ${verb}d\n`);
  has(await inside(s, 'failed list replay/r -o table'), { code: 0, err: /^replay .*\/r lists no/ });
});

it('takes a sink without its kind if only one object has the name', async (s) => {
  await s.createChannel();
  const create = (sink) => inside(s, `create sub s --channel channel/c --dry-run=server -o json --sink ${sink}`);
  for (const [sink, ref] of [['c', { kind: 'Channel' }], [s.channel, { name: 'c' }],
    ['ksvc:web', { apiVersion: 'serving.knative.dev/v1' }], [`${s.namespace}/group/g`, { kind: 'Group' }]])
    has(JSON.parse(has(await create(sink), { code: 0 }).out).spec.subscriber, { ref });
  await s.create('Broker', 'c');
  has(await create('c'), { code: 2, err: /write channel:c or broker:c/ });
});

it('points to ksvc and to --retrying', async (s) => {
  await s.createChannel();
  has(await inside(s, 'create sub a --channel c --sink service:web'), { code: 0, err: /ksvc:NAME/ });
  const sink = await serve(s.t, (_, response) => response.writeHead(500).end());
  await done(s, `create sub s --channel c --start earliest --sink ${sink.url}`);
  await s.publish([event(1)]);
  await until(() => inside(s, 'failed list s'), { code: 0, err: /1 retrying event; .*failed list .* --retrying/ });
});

it('refuses a bound that is empty or ambiguous', async (s) => {
  await s.createChannel();
  await s.publish([event(1), event(2, { type: 'paid' })]);
  await s.share();
  await ready(s, 'subscriptions/jobs');
  for (const line of ['read c --from', 'read c --to', 'read c --since', 'read c --limit', 'watch c --filter',
    'sub seek jobs --to 0 --partition', 'failed retry jobs --since', 'failed retry jobs --until',
    'failed drop jobs --offset', 'delete channel'])
    has({ line, ...await inside(s, line, ['']) }, { code: 2, err: /is empty/ });
  for (const [line, code, err] of [
    ['read c --filter= --follow', 2, /is empty/],
    ['read c --from 09:30', 4, /time of day/],
    ['read c --to 20260131', 3, /a time is written/],
    ['failed retry jobs --since 60', 4, /no unit/],
    ['failed drop jobs --offset 010', 2, /leading 0/],
    ['create trigger t --sink group:g --filter type=a.*', 2, /"type LIKE 'a.%'".*--filter-sql/],
  ])
    has({ line, ...await inside(s, line) }, { code, err, out: '' });
  for (const route of ['GET channels/c/events?from', 'GET channels/c/events?to', 'POST subscriptions/jobs/seek?to',
    'POST subscriptions/jobs/failed/retry?since', 'DELETE subscriptions/jobs/failed?offset'])
    for (const value of ['', '09:30'])
      has(await s.http(...`${route}=${value}`.split(' ')), { status: 400 });
  has(JSON.parse(await done(s, 'read c --since 1h --filter type=paid')), { id: '2' });
  await done(s, 'failed retry jobs --since 1h --until 1min');
  has(JSON.parse((await eventctl(s, `read ${s.namespace}/c -n other --limit 01`)).out), { id: '1' });
});

it('prints the version of eventd', async () => {
  const [, version] = (await run('eventd --version')).out.split(/\s/);
  for (const tool of ['eventctl', 'replay'])
    has(await run(`${tool} --version`), { code: 0, out: `${tool} ${version}\n` });
});
