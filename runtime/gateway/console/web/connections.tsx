// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Who is connected over AMQP, and who consumes a queue.

import { json } from './api';
import { count, counted, cut, indented, moment } from './format';
import { scopeName } from './lists';
import { type Client, type Holder, type Item, callPath, linkTo } from './model';
import { can, canCall } from './session';
import { type Action, everywhere, go, here, link, route, useAction, usePoll } from './state';
import { type Column, List, Table } from './table';
import { Ask, Await, Badge, Card, Code, Empty, Facts, Forbidden, KeepFocus, Modal, Notice, Outcome, Page } from './ui';

interface Connection extends Client {
  namespace: string; vhost: string; state: string; channels: number; connectedAt: string; tls: boolean;
  heartbeat: number; clientProperties: Record<string, unknown>;
}
interface Listed { items: Connection[]; total: number; missingNodes: { node: number; error: string }[]; next?: { after: string } }
interface Consumer extends Holder { state: string; prefetch: number; heldOffset?: number }

const pathIn = (ns: string) => `v1/${ns === everywhere ? '' : `namespaces/${encodeURIComponent(ns)}/`}connections`;
const nameOf = (x: Client) => cut(x.connectionName || x.address, 40);
const libraryOf = ({ clientProperties: x }: Connection) => [x.product, x.version].filter((y) => typeof y === 'string').join(' ');

const troubles: Partial<Record<string, string>> = {
  blocked: 'Publishes are waiting for free space.', flow: 'eventd is applying backpressure to this client.',
  closing: 'The client has not confirmed the close yet.',
};
const State = ({ of: { state } }: { of: Connection }) => <Badge tone={troubles[state] ? 'warn' : 'ok'} label={state} detail={troubles[state]} />;

const ClientLink = ({ ns, of }: { ns: string; of: Client }) => of.connection
  ? <a href={link([ns, 'connections'], { id: of.connection })}>{nameOf(of)}</a> : <>a client of node {of.node}</>;

export const HeldBy = ({ ns, of }: { ns: string; of: Holder }) => <>
  {of.tag && <><code>{of.tag}</code> of </>}<ClientLink ns={ns} of={of} />
  {of.connectionName && ` at ${of.address}`}{of.heldSince && `, since ${moment(of.heldSince)}`}
</>;

function Disconnect({ ns, of, action }: { ns: string; of: Client; action: Action }) {
  async function close() {
    await json(`${pathIn(ns)}/${of.connection}`, { method: 'DELETE' });
    return `The connection ${nameOf(of)} is closed.`;
  }
  return (
    <Ask label="Disconnect" title={`Close the connection ${nameOf(of)}?`} verb="Disconnect" look="danger" isSmall
      may={can(ns, 'delete', 'eventd.dev', 'connections', of.connection)} action={action} work={close}>
      <p>Its unacknowledged messages are requeued, and its exclusive queues are deleted. Most clients reconnect.</p>
    </Ask>);
}

const Missing = ({ of }: { of: Listed }) => <>
  {of.missingNodes.map((x) => <Notice tone="warn">The connections of node {x.node} are missing: {x.error}</Notice>)}
</>;

function Panel({ id }: { id: string }) {
  const loaded = usePoll(id, () => json<Listed>(pathIn(route().ns), { query: { connection: id } }));
  return (
    <Modal title="Connection" look="drawer" onClose={() => go(here({ id: '' }))}>
      <Await of={loaded}>{({ items: [x] }) => x ? <>
        <Facts rows={{
          'Name': x.connectionName, 'Id': <code>{id}</code>, 'User': x.user, 'Virtual host': x.vhost,
          'Address': `${x.address}, ${x.tls ? 'with' : 'without'} TLS`, 'Node': x.node, 'State': <State of={x} />,
          'Channels': x.channels, 'Heartbeat': x.heartbeat ? `${x.heartbeat} s` : 'off', 'Connected': moment(x.connectedAt),
        }} />
        <h3>Client properties</h3>
        <Code text={indented(x.clientProperties)} />
      </> : <><Missing of={loaded.data!} /><Empty icon="search" title="No node reports this connection" /></>}</Await>
    </Modal>);
}

function ConnectionList() {
  const { ns, query: { id, after } } = route();
  const action = useAction();
  const loaded = usePoll(`${after}`, () => json<Listed>(pathIn(ns), { query: { after } }), 3000);
  const linkOf = (x: Connection) => here({ id: x.connection });
  const plain = (title: string, value: (x: Connection) => string | number, look?: string) => ({ title, value, cell: value, look });
  const columns: Column<Connection>[] = [
    {
      title: 'Name', value: nameOf,
      cell: (x) => <a class="name" href={linkOf(x)}>{ns === everywhere && <span class="muted">{x.namespace} / </span>}{nameOf(x)}</a>,
    },
    plain('User', (x) => cut(x.user.replace('system:serviceaccount:', ''), 24)), plain('Address', (x) => x.address),
    plain('Client', libraryOf, 'wide extra'), { title: 'State', value: (x) => x.state, cell: (x) => <State of={x} /> },
    plain('Channels', (x) => x.channels, 'number extra'), plain('Node', (x) => x.node, 'number extra'),
    { title: 'Actions', cell: (x) => <Disconnect ns={x.namespace} of={x} action={action} />, look: 'number' },
  ];
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{(list) => <>
    <Missing of={list} />
    {(after || list.next) && <Notice tone="info">
      The list and its search cover {count(list.items.length)} of {counted(list.total, 'connection')}.{' '}
      <a href={here({ after: list.next?.after, page: '' })}>Show the {list.next ? 'next' : 'first'} batch</a>
    </Notice>}
    <List rows={list.items.toSorted((a, b) => a.connectedAt.localeCompare(b.connectedAt))} columns={columns} keyOf={(x) => x.connection}
      textOf={(x) => [x.connection, x.connectionName, x.namespace, x.user, x.address, x.state, libraryOf(x)].join(' ')}
      empty={<Empty icon="connection" title="No AMQP connections" />} />
  </>}</Await>{id && <Panel id={id} />}</KeepFocus>;
}

export const Connections = () => (
  <Page title="AMQP connections" above={scopeName()}>
    {can(route().ns, 'get', 'eventd.dev', 'connections') ? <ConnectionList />
      : <Card><Forbidden right="get connections here, or choose another namespace" /></Card>}
  </Page>);

function ConsumerList({ item, item: { ns } }: { item: Item }) {
  const action = useAction();
  const loaded = usePoll('', () => json<{ items: Consumer[]; total: number }>(callPath(item, 'consumers'), { query: { limit: 100 } }));
  const columns: Column<Consumer>[] = [
    { title: 'Tag', cell: (x) => <code title={x.tag}>{x.tag}</code>, look: 'wide' },
    { title: 'Connection', cell: (x) => <ClientLink ns={ns} of={x} /> },
    { title: 'Address', cell: (x) => x.address, look: 'extra' },
    { title: 'State', cell: (x) => <Badge tone={x.state === 'active' ? 'ok' : 'idle'} label={x.state} />, look: 'extra' },
    { title: 'Unacked', cell: (x) => count(x.unacknowledged) + (x.prefetch ? ` of ${count(x.prefetch)}` : ''), look: 'number' },
    {
      title: 'Oldest unacked',
      cell: (x) => x.unacknowledged > 0 && <>
        <a href={linkTo(item, { tab: 'messages', offset: x.heldOffset })}>offset {x.heldOffset}</a> since {moment(x.heldSince)}
      </>,
    },
    { title: 'Actions', cell: (x) => <Disconnect ns={ns} of={x} action={action} />, look: 'number' },
  ];
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{({ items, total }) => total === 0
    ? <Card><Empty icon="connection" title="This queue has no consumers" /></Card>
    : <Card title={(total > items.length ? `${items.length} of ` : '') + counted(total, 'consumer')}>
      <Table rows={items} columns={columns} keyOf={(x) => `${x.connection} ${x.channel} ${x.tag}`} />
      <footer>Sorted by oldest unacknowledged message.</footer>
    </Card>}</Await></KeepFocus>;
}

export const Consumers = ({ item }: { item: Item }) => (
  canCall(item, 'get', 'consumers') ? <ConsumerList item={item} /> : <Card><Forbidden right="see the consumers of this queue" /></Card>);
