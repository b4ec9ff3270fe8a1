// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { json, parseExactly, request, root } from './api';
import { count, indented, moment } from './format';
import { type Item, callPath } from './model';
import type { View } from './object';
import { canCall } from './session';
import { useAction, usePoll } from './state';
import { type Column, List } from './table';
import {
  Await, Badge, Button, Card, Code, Empty, Field, Forbidden, Form, Problem, Tile, type Values,
} from './ui';

interface Member {
  id: string; meta?: object; since: string; leaseMs: number; url?: string; keptNumber?: number; keptError?: string;
}
interface Roster { revision: number; holder?: string; fence?: number; keptNumber?: number; members: Member[] }

function pretty(text: string) {
  try {
    return indented(parseExactly(text));
  } catch {
    return text;
  }
}

const columnsOf = ({ holder, keptNumber }: Roster): Column<Member>[] => [
  { title: 'Member', value: (x) => x.id, cell: (x) => <><b>{x.id}</b> {x.id === holder && <Badge tone="info" label="Active consumer" />}</> },
  { title: 'Endpoint', cell: (x) => x.url ? <code>{x.url}</code> : <span class="muted">no URL</span>, look: 'extra' },
  { title: 'Joined', value: (x) => x.since, cell: (x) => moment(x.since), look: 'extra' },
  { title: 'Lease', cell: (x) => `${x.leaseMs / 1000} s`, look: 'extra' },
  ...keptNumber ? [{
    title: 'Configuration', value: (x: Member) => x.keptNumber,
    cell: (x: Member) => <>
      <Badge tone={x.keptNumber === keptNumber ? 'ok' : x.keptError ? 'bad' : 'warn'}
        label={x.keptNumber ? `number ${x.keptNumber}` : 'none'} /> {x.keptError}
    </>,
  }] : [],
  { title: 'Meta', cell: (x) => <code class="muted" title={JSON.stringify(x.meta)}>{JSON.stringify(x.meta)}</code>, look: 'wide' },
];

function Kept({ item, number }: { item: Item; number?: number }) {
  const may = canCall(item, 'get', 'calls');
  const body = usePoll(String(number), async () => number && may ? (await request(callPath(item, 'kept'))).text() : '', 0);
  return (
    <Card title="Kept configuration" aside={number ? <span class="muted">number {number}</span> : null}>
      {!number ? <Empty icon="objects" title="No kept configuration"><p>Call all members and keep the call. Members that join later receive it too.</p></Empty>
        : may ? <div class="padded"><Await of={body}>{(x) => <Code text={pretty(x)} />}</Await></div>
          : <Forbidden right="read the calls of this group" />}
    </Card>);
}

/** A member's id has no slash, so these differ from all ids. */
const targets = { '/call': 'Least busy member', '/call-all': 'All members', '/call-all?keep=1': 'All, and keep it as the configuration' };
const membersOffered = 200;

function Call({ item, members }: { item: Item; members: Member[] }) {
  const action = useAction<{ ok: boolean; label: string; text: string }>();
  const call = ({ to, body, wait }: Values) => action.run(async () => {
    const began = performance.now();
    const answer = await request(callPath(item, to.startsWith('/') ? to.slice(1) : `members/${to}/call`),
      { method: 'POST', body, headers: { prefer: `wait=${wait}` }, allow: [502], timeoutS: 10 * +wait + 10 });
    const member = answer.headers.get('eventd-member');
    const label = `${answer.status}${member ? ` from ${member}` : ''} in ${Math.round(performance.now() - began)} ms`;
    return { ok: answer.ok, label, text: pretty(await answer.text()) };
  });
  return (
    <Card title="Make a call" aside={action.data && <Badge tone={action.data.ok ? 'ok' : 'bad'} label={action.data.label} />}>
      <div class="padded">
        <Form onSubmit={call}>
          <Field label="Body"><textarea name="body" rows={3} spellcheck={false} defaultValue="{}" /></Field>
          <div class="toolbar">
            <Field label="To" isWide>
              <select name="to">
                {Object.entries(targets).map(([path, label]) => <option key={path} value={path}>{label}</option>)}
                {members.slice(0, membersOffered).map((x) => <option key={x.id}>{x.id}</option>)}
              </select>
            </Field>
            <Field label="Timeout (seconds)"><input name="wait" type="number" required min={1} max={300} defaultValue="5" /></Field>
            <Button look="primary" may={canCall(item, 'create', 'calls')} isBusy={action.isBusy}>Call</Button>
          </div>
          <Problem error={action.error} />
          {action.data?.text && <Code text={action.data.text} />}
        </Form>
      </div>
    </Card>);
}

function Members({ item }: { item: Item }) {
  const roster = usePoll('', () => json<Roster>(callPath(item, 'members')));
  const empty = (
    <Empty icon="group" title="No members">
      <p>Events for this group wait in their channel. An HTTP endpoint joins like this:</p>
      <Code text={`curl -X PUT ${root}${callPath(item, 'members/w1')} \\\n  -d '{"url": "http://127.0.0.1:9101/"}'`} />
    </Empty>);
  return <Await of={roster}>{(x) => <>
    <div class="tiles">
      <Tile label="Members" value={count(x.members.length)} note={`revision ${x.revision}`} />
      <Tile label="Active consumer" value={x.holder || '–'} note={x.holder && `fence ${x.fence}`} />
      <Tile label="Up-to-date members" note={x.keptNumber ? `number ${x.keptNumber}` : 'no kept configuration'}
        value={x.keptNumber ? `${x.members.filter((y) => y.keptNumber === x.keptNumber).length} of ${x.members.length}` : '–'} />
    </div>
    <List rows={x.members} columns={columnsOf(x)} keyOf={(y) => y.id} empty={empty}
      textOf={(y) => `${y.id} ${JSON.stringify(y.meta)}`} />
    <div class="grid"><Call item={item} members={x.members} /><Kept item={item} number={x.keptNumber} /></div>
  </>}</Await>;
}

export const groupView: View = {
  tabs: [{
    id: 'members', label: 'Members',
    Body: ({ item }) => canCall(item, 'get', 'members') ? <Members item={item} />
      : <Card><Forbidden right="list the members of this group" /></Card>,
  }],
};
