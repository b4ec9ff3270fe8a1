// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The page of one object. Some roles add tabs and buttons to it.

import type { FunctionComponent } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

import { type ApiError, json, request } from './api';
import { channelView } from './channel';
import { Edit, drafts, toYaml, warnedAtCreation } from './editor';
import { count, moment } from './format';
import { groupView } from './group';
import { record } from './live';
import { type Condition, type Item, type Kind, type Manifest, itemOf, linkTo, pathOf, shownName } from './model';
import { queueView } from './queue';
import { canCall, canOnKind, kindById } from './session';
import { settingsOf } from './settings';
import { type Action, everywhere, go, link, route, useAction, usePoll } from './state';
import { replayView, subscriptionView } from './subscription';
import { Table } from './table';
import { Ask, Await, Badge, Card, Code, Empty, Loading, Notice, Outcome, Page, PollProblem, Warnings } from './ui';
import { webhookView } from './webhook';

type Part = FunctionComponent<{ item: Item }>;

export interface View {
  Actions?: FunctionComponent<{ item: Item; action: Action }>;
  Summary?: Part;
  tabs: { id: string; label: string; Body: Part; count?: (x: Item) => number | undefined }[];
}

interface Report { type: string; reason: string; message: string; count?: number; lastTimestamp?: string }

function Reports({ item }: { item: Item }) {
  const query = { fieldSelector: `involvedObject.kind=${item.kind.name},involvedObject.name=${item.name.replace(/[\\,=]/g, '\\$&')}`, limit: 200 };
  const list = usePoll('', () => json<{ items: Report[] }>(pathOf(kindById('events')!, item.ns), { query }), 5000);
  return <Await of={list}>{({ items }) => (
    <Card title="Events about this object">
      {items.length === 0 ? <p class="padded muted">No recent events.</p> : (
        <Table rows={items.toSorted((a, b) => (b.lastTimestamp ?? '').localeCompare(a.lastTimestamp ?? ''))} columns={[
          { title: 'Last seen', cell: (x) => moment(x.lastTimestamp) },
          { title: 'Reason', cell: (x) => <Badge tone={x.type === 'Warning' ? 'warn' : 'idle'} label={x.reason} /> },
          { title: 'Message', cell: (x) => x.message, look: 'prose' },
          { title: 'Count', cell: (x) => count(x.count), look: 'number' }]} />)}
    </Card>)}</Await>;
}

function Status({ item }: { item: Item }) {
  const { conditions, ...rest } = item.object.status ?? {};
  const tone = (x: Condition) => x.status === 'True' ? 'ok' : x.status === 'False' ? 'bad' : 'warn';
  return <>
    {canOnKind(item.ns, 'list', kindById('events')!) && <Reports item={item} />}
    {conditions && <Card title="Conditions">
      <Table rows={conditions} columns={[
        { title: 'Condition', cell: (x) => x.type },
        { title: 'Status', cell: (x) => <Badge tone={tone(x)} label={x.status} /> },
        { title: 'Reason', cell: (x) => [x.reason, x.message].filter(Boolean).join(': '), look: 'prose' },
        { title: 'Since', cell: (x) => moment(x.lastTransitionTime), look: 'number extra' }]} />
    </Card>}
    {Object.keys(rest).length > 0 && <Card title="Status"><div class="padded"><Code text={toYaml(rest)} /></div></Card>}
  </>;
}

const logLinesMax = 500;

function Log({ item }: { item: Item }) {
  const log = usePoll('', async () => ({
    text: await (await request(`${pathOf(item.kind, item.ns, item.name)}/log`, { query: { tailLines: logLinesMax } })).text(),
  }), 3000);
  return <Await of={log}>{({ text }) => (
    <Card title={`Last ${logLinesMax} lines`}>
      {text ? <div class="padded"><pre class="code" tabIndex={0}>{text}</pre></div> : <p class="padded muted">No output yet.</p>}
    </Card>)}</Await>;
}

const status = { id: 'status', label: 'Status', Body: Status };
const settings = { id: 'settings', label: 'Settings', Body: ({ item }: { item: Item }) => <Edit item={item} asForm /> };
const manifest = { id: 'yaml', label: 'YAML', Body: Edit };

function listOf(kind: Kind, ns: string) {
  const page = kind.role && { log: 'channels', subscription: 'subscriptions', queue: 'queues', group: 'groups', source: '', transform: '' }[kind.role];
  return link(page ? [ns, page] : [ns, 'objects', kind.id]);
}

function Delete({ item, item: { kind, ns, name, object } }: { item: Item }) {
  async function remove() {
    await request(pathOf(kind, ns, name), { method: 'DELETE' });
    drafts.delete(object.metadata.uid);
    go(listOf(kind, ns));
    return '';
  }
  const loses = kind.role === 'log' ? 'Its events are deleted with it. '
    : kind.role === 'queue' ? 'Its messages are deleted with it. '
      : kind.name === 'Namespace' ? 'All its objects and events are deleted with it. ' : '';
  return (
    <Ask label="Delete" title={`Delete ${kind.name} ${shownName(item)}?`} verb="Delete" look="danger"
      may={canOnKind(ns, 'delete', kind, name)} action={useAction()} work={remove}>
      <p>{loses}You cannot undo this.</p>
    </Ask>);
}

function Loaded({ item, above, error }: { item: Item; above: preact.ComponentChildren; error?: Error }) {
  const action = useAction();
  const views: Record<string, View | undefined> = {
    log: channelView, subscription: subscriptionView, queue: queueView(item), group: groupView, replays: replayView,
    webhooksources: webhookView,
  };
  const { Actions, Summary, tabs: own = [] } = views[item.kind.id] ?? views[item.kind.role ?? ''] ?? {};
  const editors = settingsOf[item.kind.id] ? [settings, manifest] : [manifest];
  const tabs: View['tabs'] = [...own, ...item.object.status ? [status, ...editors] : [...editors, status]];
  if (item.kind.id === 'pods' && canCall(item, 'get', 'log'))
    tabs.push({ id: 'log', label: 'Log', Body: Log });
  const open = tabs.find((x) => x.id === route().query.tab) ?? tabs[0];
  const { health, object: { metadata: { uid } } } = item;
  const nav = useRef<HTMLElement>(null);
  // On a phone, the open tab may be outside the bar.
  useEffect(() => void (nav.current!.scrollLeft = nav.current!.querySelector<HTMLElement>('[aria-current]')!.offsetLeft - 120), [open.id]);
  useEffect(() => () => void warnedAtCreation.delete(uid), [uid]);
  return (
    <Page title={shownName(item)} above={<>{above}{shownName(item) !== item.name && ` · object ${item.name}`}</>}
      badge={health.tone !== 'idle' && <Badge {...health} />}
      actions={<>
        <Delete item={item} />
        {canOnKind(item.ns, 'update', item.kind, item.name) && <a class="button" href={linkTo(item, { tab: editors[0].id })}>Edit</a>}
        {Actions && <Actions item={item} action={action} />}
      </>}>
      <PollProblem error={error} />
      <Warnings of={warnedAtCreation.get(uid)} />
      {health.detail && <Notice tone={health.tone}>
        {health.label !== `${count(item.figures.failed)} failed` && <b>{health.label}{health.label.includes(':') ? '.' : ':'} </b>}{health.detail}
      </Notice>}
      <Outcome of={action} />
      {Summary && <Summary item={item} />}
      <nav ref={nav} class="tabs" aria-label="Views of this object">
        {tabs.map((x) => (
          <a href={linkTo(item, { tab: x.id })} aria-current={x === open ? 'page' : undefined}>
            {x.label}{!!x.count?.(item) && <span class="count">{count(x.count(item))}</span>}
          </a>))}
      </nav>
      <open.Body key={open.id} item={item} />
    </Page>);
}

export function ObjectPage({ kind }: { kind: Kind }) {
  const { ns, name } = route();
  const { data, error } = usePoll('', async () => {
    const item = itemOf(kind, await json<Manifest>(pathOf(kind, ns, name)));
    record(item);
    return item;
  });
  const above = <><a href={listOf(kind, ns)}>{kind.name}</a>{ns !== everywhere && kind.isNamespaced && ` in ${ns}`}</>;
  const isGone = (error as ApiError)?.status === 404;
  if (data && !isGone)
    return <Loaded item={data} above={above} error={error} />;
  return (
    <Page title={name} above={above}>
      {isGone ? <Card><Empty icon="search" title={`There is no such ${kind.name}`}><a href={listOf(kind, ns)}>See the list</a></Empty></Card>
        : error ? <PollProblem error={error} /> : <Loading />}
    </Page>);
}
