// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lists any kind, with the columns that the server names for it.

import { useState } from 'preact/hooks';

import { Pace } from './api';
import { amqpNameOf } from './bindings';
import { Create } from './editor';
import { count } from './format';
import { type Table, asTable, objectsMax } from './listing';
import { CreateLink, scopeName } from './lists';
import { type Kind, type Metadata, pathOf, toneOfDelivery } from './model';
import { canOnKind, kindById, session } from './session';
import { everywhere, go, link, route, usePoll } from './state';
import { type Column, List } from './table';
import { Await, Badge, Card, Empty, Forbidden, Notice, Page } from './ui';

type Listing = Table<{ object: { metadata: Metadata } }>;
type Row = NonNullable<Listing['rows']>[number];

function Cell({ title, text }: { title: string; text: string }) {
  const isGood = /^(True|OK|(\d+)\/\2)$/.test(text);
  return /^(Ready|Delivery)$/i.test(title) && text
    ? <Badge tone={isGood ? 'ok' : text === 'False' ? 'bad' : toneOfDelivery(text)} label={text} />
    : <span class="cell" title={text}>{text}</span>;
}

function Rows({ kind, ns }: { kind: Kind; ns: string }) {
  const [pace] = useState(() => new Pace(40_000));
  const listing = usePoll<Listing>('', async (last) => last && !pace.isDue ? last
    : JSON.parse(await pace.read(pathOf(kind, ns), { query: { limit: objectsMax }, headers: asTable })), 3000);
  const linkOf = ({ object: { metadata } }: Row) => link([metadata.namespace ?? ns, kind.id, metadata.name]);
  const nameOf = (x: Row) => amqpNameOf(x.object.metadata.namespace ?? ns, { kind: kind.name, name: String(x.cells[0]) });
  function show({ columnDefinitions, rows, metadata }: Listing) {
    const columns: Column<Row>[] = columnDefinitions.flatMap(({ name: title, type, priority }, i) => priority ? [] : {
      title: title.replaceAll('_', ' '), look: type === 'integer' ? 'number' : '',
      value: (x) => title === 'Age' ? -Date.parse(x.object.metadata.creationTimestamp ?? '') || 0 : x.cells[i] ?? '',
      cell: (x) => i === 0 ? <a class="name" href={linkOf(x)}>{nameOf(x)}</a> : <Cell title={title} text={String(x.cells[i] ?? '')} />,
    });
    const namespaceOf = (x: Row) => x.object.metadata.namespace;
    if (kind.isNamespaced && ns === everywhere)
      columns.unshift({ title: 'Namespace', value: namespaceOf, cell: namespaceOf });
    return <>
      {metadata.continue && <Notice tone="warn">Showing only the first {count(objectsMax)}.</Notice>}
      <List rows={rows ?? []} columns={columns} linkOf={linkOf} keyOf={linkOf} textOf={(x) => `${namespaceOf(x) ?? ''}/${x.cells.join(' ')} ${nameOf(x)}`}
        empty={<Empty icon="objects" title={`No ${kind.plural} here`}><CreateLink kind={kind.id} /></Empty>} />
    </>;
  }
  return <Await of={listing}>{show}</Await>;
}

function KindChoice({ kind, ns }: { kind: Kind; ns: string }) {
  const kinds = session.kinds.filter((x) => x === kind || canOnKind(ns, 'list', x));
  return (
    <select aria-label="Kind" value={kind.id} onChange={(event) => go(link([ns, 'objects', event.currentTarget.value]))}>
      {[...new Set(kinds.map((x) => x.group))].map((group) => (
        <optgroup label={group || 'core'}>
          {kinds.filter((x) => x.group === group).map((x) => <option value={x.id}>{x.name}</option>)}
        </optgroup>))}
    </select>);
}

const common = ['channels', 'subscriptions', 'brokers', 'triggers', 'webhooksources', 'pingsources', 'events'];

export function Objects() {
  const { ns, name, query } = route();
  const kind = kindById(name) ?? kindById('channels')!;
  if (query.new) {
    return (
      <Page title={`New ${kind.name}`} above={<a href={link([ns, 'objects', kind.id])}>Objects</a>}>
        <Create key={kind.id} kind={kind} ns={ns} />
      </Page>);
  }
  return (
    <Page title="Objects" above={scopeName()} actions={<><KindChoice kind={kind} ns={ns} /><CreateLink kind={kind.id} isPrimary /></>}>
      <nav class="tabs" aria-label="Common kinds">
        {[...new Set([...common, kind.id])].map((id) => (
          <a href={link([ns, 'objects', id])} aria-current={id === kind.id ? 'page' : undefined}>{kindById(id)!.name}</a>))}
      </nav>
      {canOnKind(ns, 'list', kind) ? <Rows key={kind.id} kind={kind} ns={ns} />
        : <Card><Forbidden right={`list ${kind.plural} here`} /></Card>}
    </Page>);
}
