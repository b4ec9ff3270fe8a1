// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The lists of channels, subscriptions and groups.

import type { ComponentChildren as Children } from 'preact';

import { inputsOf } from './bindings';
import { Sparkline } from './chart';
import { bytes, count, moment, perSecond } from './format';
import { historyOf, rateOf, withRole, world } from './live';
import { type Item, type Kind, keyOfItem, linkTo, logOf, pendingOf, retentionOf, shownName, storageOf, urgency } from './model';
import { canOnKind, kindById } from './session';
import { everywhere, link, route } from './state';
import { type Column, List } from './table';
import { Badge, Empty, Forbidden, Loading, ObjectLink, Page, Target } from './ui';

export const scopeName = () => route().ns === everywhere ? 'All namespaces' : `Namespace ${route().ns}`;

/** Also says how old the figures may be, if long lists make that matter. */
export function scopeAndAge() {
  const pauseS = Math.max(0, ...[...world.lists.values()].map((x) => x.whole.pauseMs)) / 1000;
  return scopeName() + (pauseS < 10 ? '' : ` · statistics are up to ${Math.ceil(pauseS / 10) * 10} s old`);
}

export function CreateLink({ kind: id, channel, isPrimary }: { kind: string; channel?: string; isPrimary?: boolean }) {
  const [kind, { ns }] = [kindById(id)!, route()];
  return canOnKind(ns, 'create', kind)
    ? <a class={isPrimary ? 'button primary' : 'button'} href={link([ns, 'objects', id], { new: 1, channel })}>Create {kind.name}</a>
    : null;
}

const Name = ({ of }: { of: Item }) => (
  <a class="name" href={linkTo(of)}>
    {route().ns === everywhere && <span class="muted">{of.ns} / </span>}{shownName(of)}
  </a>);

export const number = (title: string, value: (x: Item) => number | undefined, format = count, look = '') => (
  { title, value, cell: (x: Item) => format(value(x)), look: `number ${look}` });

const rate = (title: string, name: 'endOffset' | 'delivered'): Column<Item> => ({
  title, look: 'number', value: (x) => rateOf(x, name),
  cell: (x) => <span class="rate"><Sparkline history={historyOf(x)} name={`${name}Rate`} />{perSecond(rateOf(x, name))}</span>,
});

export const storedEvents = ({ figures: x }: Item) => x.storedEvents ?? (x.endOffset && x.endOffset - (x.earliestOffset ?? 0));

export const columns = {
  name: { title: 'Name', value: (x) => `${x.ns} ${shownName(x)}`, cell: (x) => <Name of={x} /> },
  kind: { title: 'Kind', value: (x) => x.kind.name, cell: (x) => x.kind.name, look: 'extra' },
  state: { title: 'State', value: (x) => urgency(x.health), cell: (x) => <Badge {...x.health} /> },
  published: rate('Published', 'endOffset'),
  events: number('Events', storedEvents),
  size: number('Size', (x) => x.figures.bytes, bytes, 'extra'),
  storage: { title: 'Storage', value: (x) => storageOf(x.figures), cell: (x) => storageOf(x.figures) },
  retention: { title: 'Retention', cell: (x) => retentionOf(x.figures).join(', ') || '–' },
  reads: { title: 'Reads from', cell: (x) => <ObjectLink ns={x.ns} to={logOf(x)} />, look: 'extra' },
  subscriber: { title: 'Subscriber', cell: (x) => <Target ns={x.ns} to={x.object.spec?.subscriber} />, look: 'wide extra' },
  delivered: rate('Delivered', 'delivered'),
  pending: number('Pending', (x) => pendingOf(x.figures)),
  failed: number('Failed', (x) => x.figures.failed),
} satisfies Record<string, Column<Item>>;

export const ItemList = (props: { rows: Item[]; columns: Column<Item>[]; empty: Children }) => (
  world.error && props.rows.length === 0 ? null : world.isLoaded
    ? <List {...props} keyOf={(x) => x.object.metadata.uid} linkOf={linkTo}
      textOf={(x) => `${x.ns}/${x.name} ${shownName(x)} ${x.kind.name} ${x.health.label}`} />
    : <Loading />);

export function RolePage({ title, role, kinds, shown, children }: {
  title: string; role: Kind['role'] & string; kinds: string[]; shown: Column<Item>[]; children: Children;
}) {
  const actions = kinds.map((x, i) => <CreateLink kind={x} isPrimary={i === 0} />).reverse();
  const empty = canOnKind(route().ns, 'list', kindById(kinds[0])!)
    ? <Empty icon={role} title={`No ${kinds[0]} yet`}>{children}<CreateLink kind={kinds[0]} /></Empty>
    : <Forbidden right={`list ${kinds[0]} here, or choose another namespace`} />;
  return (
    <Page title={title} above={scopeAndAge()} actions={actions}>
      <ItemList rows={withRole(role)} columns={shown} empty={empty} />
    </Page>);
}

export function Channels() {
  const readers = new Map<string, number>();
  for (const key of world.items.flatMap(inputsOf))
    readers.set(key, (readers.get(key) ?? 0) + 1);
  const { name, kind, state, storage, retention, published, events, size } = columns;
  const subscribers = number('Subscribers', (x) => readers.get(keyOfItem(x)) ?? 0, count, 'extra');
  return (
    <RolePage title="Channels and Brokers" role="log" kinds={['channels', 'brokers', 'webhooksources']}
      shown={[name, kind, state, storage, retention, events, size, { ...published, look: 'number extra' }, subscribers]}>
      <p>A channel stores events in order. Create one, subscribe to it, and then publish an event.</p>
    </RolePage>);
}

export function Subscriptions() {
  const { name, state, reads, subscriber, delivered, pending, failed } = columns;
  return (
    <RolePage title="Subscriptions and Triggers" role="subscription" kinds={['subscriptions', 'triggers']}
      shown={[name, state, reads, subscriber, pending, failed, delivered]}>
      <p>A Subscription delivers the events of a channel to a URL or a group. A Trigger does that for a Broker.</p>
    </RolePage>);
}

export const Groups = () => (
  <RolePage title="Groups" role="group" kinds={['groups']} shown={[columns.name, columns.state,
    number('Members', (x) => x.figures.members), number('Senders', (x) => x.figures.senders),
    { title: 'Created', cell: (x) => moment(x.object.metadata.creationTimestamp), look: 'number extra' }]}>
    <p>A group shares events and calls among its members. It appears when the first member joins.</p>
  </RolePage>);
