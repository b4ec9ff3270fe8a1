// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { Chart } from './chart';
import { FirstSteps } from './first_steps';
import { bytes, compact, count, counted, sum } from './format';
import { columns, number, scopeAndAge } from './lists';
import { logs, metric, node, rateOf, withRole, world } from './live';
import { type Health, type Item, linkTo, urgency, shownName } from './model';
import { link, route } from './state';
import { type Column, Table } from './table';
import { Badge, Card, Icon, Loading, Notice, Page, Tile } from './ui';

interface Finding extends Health { what: string; href: string }

const findingsShown = 8;

function findingsOfNodes() {
  const found: Finding[] = [];
  const add = (tone: Health['tone'], what: string, label: string, detail: string) => (
    found.push({ tone, what, label, detail, href: link([route().ns, 'cluster']) }));
  const [[free], [size]] = [metric('eventd_disk_free_bytes'), metric('eventd_disk_size_bytes')];
  const leaderless = node.cluster?.shards.filter((x) => !x.leader).length;
  if (node.notReady)
    add('bad', 'This node', 'Not ready', node.notReady);
  if (node.error && !world.error)
    add('warn', 'Nodes and disk', 'Unknown', node.error.message);
  if (leaderless)
    add('bad', counted(leaderless, 'shard'), 'No leader', 'Their channels reject events.');
  for (const { id, address } of node.cluster?.nodes.filter((x) => x.member && !x.connected) ?? [])
    add('bad', `Node ${id}`, 'Unreachable', `This node has no connection to ${address}.`);
  for (const { id, unfit = [] } of node.cluster?.nodes ?? [])
    if (unfit.length)
      add('warn', `Node ${id}`, 'Degraded', unfit.map((x) => x.message).join('; '));
  for (const { id, warnings = [] } of node.cluster?.nodes ?? [])
    if (warnings.length)
      add('warn', `Node ${id}`, 'Certificate', warnings.join('. '));
  const expiresMs = Math.min(...metric('eventd_certificate_expiry_timestamp_seconds')) * 1000;
  if (!node.cluster && expiresMs < Date.now() + 30 * 86_400_000)
    add('warn', 'This node', 'Certificate', `A certificate ${expiresMs < Date.now() ? 'expired' : 'expires'} on ${new Date(expiresMs).toISOString().slice(0, 10)}. The log says which.`);
  if (free < size / 10)
    add(free < size / 50 ? 'bad' : 'warn', 'Disk', 'Nearly full', `${bytes(free)} of ${bytes(size)} free.`);
  if (metric('eventd_corrupt_records_total')[0] > 0)
    add('bad', 'Disk', 'Corrupt data', 'This node has read corrupt records. See its log for details.');
  return found;
}

function Attention() {
  const found = [...findingsOfNodes(), ...[...world.others, ...world.items].filter((x) => urgency(x.health) < 2).map((x) => (
    { ...x.health, what: `${x.kind.name} ${x.ns}/${shownName(x)}`, href: linkTo(x, { tab: x.health.tab }) }))]
    .sort((a, b) => urgency(a) - urgency(b));
  const limit = route().query.all ? 1000 : findingsShown;
  if (found.length === 0)
    return world.error || !node.isLoaded || world.items.length === 0 ? null : <Notice tone="ok">Nothing needs attention.</Notice>;
  const more = found.length > limit && limit === findingsShown
    && <a href={link([route().ns, 'overview'], { all: 1 })}>Show more</a>;
  return (
    <Card title={<>Needs attention <span class="count">{count(found.length)}</span></>} aside={more}>
      <ul class="findings">
        {found.slice(0, limit).map((x) => (
          <li key={x.what + x.label}>
            <a href={x.href} class={x.tone}>
              <Icon name={x.tone} /><strong>{x.what}</strong><Badge {...x} /><span class="muted">{x.detail}</span>
            </a>
          </li>))}
      </ul>
    </Card>);
}

function Tiles() {
  const now = world.totals.samples.at(-1);
  const subscriptions = withRole('subscription');
  const queues = withRole('queue').length;
  const failed = sum(subscriptions.map((x) => x.figures.failed));
  const retrying = sum(subscriptions.map((x) => x.figures.retrying));
  const [free] = metric('eventd_disk_free_bytes');
  const members = node.cluster?.nodes.filter((x) => x.member).length ?? 1;
  const up = node.history.samples.at(-1)?.nodes ?? members;
  return (
    <div class="tiles">
      <Tile label="Pending" value={compact(now?.pending)} note={retrying ? `${count(retrying)} retrying` : 'not delivered yet'} />
      <Tile label="Failed events" value={count(failed)} note="can be retried" tone={failed > 0 && 'bad'} />
      <Tile label="Published" value={<>{compact(now?.published)}<small>/s</small></>} note={`to ${counted(logs().length, 'channel')}`} />
      <Tile label="Delivered" value={<>{compact(now?.delivered)}<small>/s</small></>} note={`by ${counted(subscriptions.length, 'subscription')}${queues ? `, ${counted(queues, 'queue')}` : ''}`} />
      <Tile label="Stored" value={bytes(sum([...logs(), ...withRole('queue')].map((x) => x.figures.bytes)))} note={free !== undefined && `${bytes(free)} free`} />
      {(node.cluster || node.isAlone) && (
        <Tile label="Nodes" value={<>{up}<small> of {members}</small></>} tone={up < members && 'bad'}
          note={node.cluster ? counted(node.cluster.shards.length, 'shard') : 'a single node'} />)}
    </div>);
}

function Top({ title, page, rows, by, shown }: {
  title: string; page: string; rows: Item[]; by: (x: Item) => number | undefined; shown: Column<Item>[];
}) {
  const top = rows.map((item) => ({ item, weight: by(item) ?? 0 })).sort((a, b) => b.weight - a.weight);
  return rows.length === 0 ? null : (
    <Card title={title} aside={<a href={link([route().ns, page])}>All {count(rows.length)}</a>}>
      <Table rows={top.slice(0, 5).map((x) => x.item)} columns={shown} linkOf={linkTo} keyOf={(x) => x.object.metadata.uid} />
    </Card>);
}

const Traffic = () => <>
  <Tiles />
  <div class="grid">
    <Chart title="Throughput (events/s)" history={world.totals.samples} lines={[
      { name: 'published', label: 'in', colour: 'accent' }, { name: 'delivered', label: 'out', colour: 'teal' }]} />
    <Chart title="Pending" history={world.totals.samples} lines={[{ name: 'pending', label: 'events', colour: 'amber' }]} />
    <Chart title="Failed attempts" history={world.totals.samples} lines={[{ name: 'failures', label: 'per second', colour: 'red' }]} />
    <Chart title="Lag (distance to the oldest pending event)" history={world.totals.samples} lines={[{ name: 'lag', label: 'offsets', colour: 'edge' }]} />
  </div>
  <div class="grid">
    <Top title="Busiest channels" page="channels" rows={logs()} by={(x) => rateOf(x, 'endOffset')}
      shown={[columns.name, columns.published, columns.size]} />
    <Top title="Most pending" page="subscriptions" rows={withRole('subscription')} by={(x) => x.figures.pending}
      shown={[columns.name, columns.state, columns.pending]} />
    <Top title="Longest queues" page="queues" rows={withRole('queue')} by={(x) => x.figures.messages}
      shown={[columns.name, number('Messages', (x) => x.figures.messages)]} />
  </div>
</>;

export const NodeCharts = () => (
  <div class="grid">
    {node.metrics && <Chart key="disk" title="Disk space on this node" history={node.history.samples} format={bytes}
      lines={[{ name: 'diskFree', label: 'free', colour: 'teal' }]} />}
    {(node.cluster || node.isAlone) && <Chart key="nodes" title="Nodes" history={node.history.samples}
      lines={[{ name: 'nodes', label: 'connected', colour: 'accent' }]} />}
  </div>);

export const Overview = () => (
  <Page title="Overview" above={scopeAndAge()}>
    <Attention />
    {!world.isLoaded ? <Loading /> : world.items.length ? <Traffic /> : !world.error && <FirstSteps />}
    <NodeCharts />
  </Page>);
