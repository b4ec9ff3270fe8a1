// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Changes to objects without a manifest, and eventctl's help.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import test from 'node:test';
import { promisify } from 'node:util';

import { run, runWith } from './command_tools.mjs';
import { binDir } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { events, manifest, onOneNode } from '../support/scene.mjs';

const it = onOneNode('eventctl update');

const prefix = (s) => `eventctl --server ${s.node.url} -n ${s.namespace}`;
const eventctl = (s, ...line) => run(prefix(s), ...line);
const output = async (s, ...line) => has(await eventctl(s, ...line), { code: 0 }).out;
const object = (s, kind, name) => s.get(s.pathOf(kind, name));
const settings = async (...which) => (await object(...which)).metadata.annotations;

it('changes one setting of a channel, and shows what matters', async (s) => {
  await output(s, 'create channel c --dedup-window 1h --annotation team=a --retention-bytes 1Gi');
  has(await eventctl(s, 'create channel c'), { code: 4, err: /eventctl update channel/ });
  await s.publish(events(3));
  for (const word of ['configured', 'unchanged'])
    has(await output(s, 'update channel c --retention-age 30d'), `channel.messaging.knative.dev/c ${word}\n`);
  has(await eventctl(s, 'update channel c --retention-events 1 --dry-run'),
    { code: 0, out: /configured \(dry run\)/, err: /warning: .*event/ });
  has(await settings(s, 'Channel', 'c'), {
    team: 'a', 'eventd.dev/dedup-window': 'PT1H', 'eventd.dev/retention-age': 'P30D',
    'eventd.dev/retention-events': undefined,
  });
  await until(() => output(s, 'get channels -o table'), /STORAGE +RETENTION +EVENTS +SIZE\n.* disk +30d,1Gi +3 +\d+B\n$/);
  has(await output(s, 'describe channel c'), /Storage: +on disk.*\nRetention: +30d,1Gi\nStored: +3 event/);
  await output(s, 'update channel c --annotation team- --unset dedup-window');
  has(await settings(s, 'Channel', 'c'), { team: undefined, 'eventd.dev/dedup-window': undefined });
  for (const [line, code, err] of [['c', 2, /name a setting/], ['c --unset nothing', 2, /no flag/],
    ['c --unset annotation', 2, /KEY-/], ['c --durability memory', 4, /--durability/], ['d --protect true', 3, /not found|no /]])
    has({ line, ...await eventctl(s, 'update channel', line) }, { code, err });
});

it('replaces a sink or a filter whole, and keeps the rest', async (s) => {
  await output(s, 'create channel c');
  await output(s, 'create channel out');
  await output(s, 'create subscription s --channel c --sink http://127.0.0.1:1/ --retry 3 --filter type=b');
  await output(s, 'update subscription s --sink channel:out --filter data.currency=EUR');
  has((await object(s, 'Subscription', 's')).spec,
    { subscriber: { uri: undefined, ref: { name: 'out' } }, delivery: { retry: 3 } });
  await s.publish(events(2).map((x, i) => ({ ...x, data: { currency: i ? 'EUR' : 'USD' } })));
  await s.holds('out', [{ id: '1' }]);

  await output(s, 'create broker b');
  await output(s, 'create trigger t --broker b --sink channel:out --filter type=a --filter', ['data.total > 9']);
  has(await object(s, 'Trigger', 't'),
    { spec: { filter: { attributes: { type: 'a' } } }, metadata: { annotations: { 'eventd.dev/filter': '(data.total > 9)' } } });
  await output(s, 'update trigger t --filter-sql TRUE');
  has((await object(s, 'Trigger', 't')).spec, { filter: { attributes: { type: 'a' } } });
  await output(s, 'update trigger t --filter', ["type='a' OR type='b'"]);
  has(await settings(s, 'Trigger', 't'), { 'eventd.dev/filter': "(type='a' OR type='b')" });
  await output(s, 'update trigger t --filter subject=x');
  const trigger = has(await object(s, 'Trigger', 't'),
    { spec: { broker: 'b' }, metadata: { annotations: { 'eventd.dev/filter': undefined } } });
  assert.deepEqual(trigger.spec.filter, { attributes: { subject: 'x' } });
});

it('creates and changes Secrets and Queues', async (s) => {
  await output(s, 'create secret generic a.b --from-literal one=x=1 --from-literal two=2');
  has(await runWith({ input: 'new\n' }, prefix(s), 'update secret a.b --from-file three=- --from-literal two-'), { code: 0 });
  assert.deepEqual((await object(s, 'Secret', 'a.b')).data, { one: btoa('x=1'), three: btoa('new\n') });
  for (const entries of ['hunter2', 'hunter2-', 'a=b c=hunter2'])
    has(await eventctl(s, 'create secret c --from-literal', entries), { code: 2, err: (x) => !x.includes('hunter2') });

  await output(s, 'create channel c');
  const name = (await output(s, 'create queue my_jobs --bind c=a.# --message-ttl 1m -o name')).trim().split('/')[1];
  await output(s, 'update queue my_jobs --bind c=b --bind c=a.# --argument x-max-length=5');
  has((await object(s, 'Queue', name)).spec, {
    name: 'my_jobs', arguments: { 'x-message-ttl': 60_000, 'x-max-length': 5 },
    bindings: [{ exchange: 'c', routingKey: 'a.#' }, { exchange: 'c', routingKey: 'b' }],
  });
});

it('rotates the secret of a WebhookSource', async (s) => {
  await output(s, 'create channel c');
  const line = 'webhooksource w --secret-file -';
  has(await runWith({ input: 'old' }, prefix(s), 'create', line, '--provider token --sink c'), { code: 0 });
  has(await runWith({ input: 'new' }, prefix(s), 'update', line), { code: 0, out: /configured/ });
  await until(() => s.http('POST', `/${s.namespace}/webhooksources/w`, {}, { authorization: 'Bearer new' }), { status: 200 });
});

it('checks a manifest without applying it', async (s) => {
  const input = JSON.stringify(manifest('Channel', 'c'));
  has(await runWith({ input }, prefix(s), 'apply -f - --dry-run'), { code: 0, out: /\/c created \(dry run\)\n/ });
  has(await eventctl(s, 'get channel c'), { code: 3 });
});

it('shows a single node, and warns where an answer could mislead', async (s) => {
  has(await output(s, 'cluster -o table'), /\n1 +127\S+ +self .*\d\n\nThis node runs alone/);
  has(await output(s, 'version'), /^eventctl (\S+)\neventd \1\n$/);
  for (const line of ['members nobody', 'drain nobody m'])
    has(await eventctl(s, line), { code: 0, err: /no members and no Group object/ });
  has(await eventctl(s, 'get events'), { code: 0, err: /eventctl read CHANNEL/ });
});

const commandsIn = (help) => [...help.matchAll(/commands:\n((?:.+\n)+)/gi)]
  .flatMap((section) => [...section[1].matchAll(/^ {2}([a-z][a-z-]*)/gm)].map((x) => x[1]));

test('each help begins with examples, and has no noise of the parser', async () => {
  async function check(line) {
    const { out } = has(await run(line, '--help'), { code: 0 });
    has({ line, out }, { out: /^.+\n\n(.+\n)*.*Example[^]*\nUsage: / });
    assert.doesNotMatch(out, /UINT|Env:|Excludes:|TEXT:/);
    for (const command of commandsIn(out))
      await check(`${line} ${command}`);
    return commandsIn(out);
  }
  has(await check('eventctl'), (all) => all.includes('update') && all.includes('completion'));
  await check('eventd');
  await check('replay');
  assert.equal((await run('eventctl help failed retry')).out, (await run('eventctl failed retry --help')).out);
  for (const [line, err] of [['channel create x', /write 'eventctl create channel'/],
    ['subscription delete x', /write 'eventctl delete subscription'/], ['help nothing', /there are create, /],
    ['pause x', /write 'subscription pause' or 'trigger pause'/], ['publish', /See 'eventctl publish --help'/]])
    has(await run('eventctl', line), { code: 2, err });
});

test('the completion for bash offers commands and flags', async () => {
  for (const [words, offered] of [['up', 'update'], ['failed fo', 'forget'], ['failed retry --retr', '--retrying'],
    ['publish --ser', '--server']]) {
    const { stdout } = await promisify(execFile)('bash', ['-c', `source <(eventctl completion bash)
      COMP_WORDS=(eventctl ${words}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _eventd eventctl; echo "\${COMPREPLY[*]}"`],
    { env: { PATH: `${binDir}:${process.env.PATH}` } });
    assert.equal(stdout, `${offered}\n`);
  }
});
