// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { Chart } from './chart';
import { bytes, count, counted } from './format';
import { type Cluster as View, logs, metric, node } from './live';
import type { Tone } from './model';
import { NodeCharts } from './overview';
import { canSeeCluster, session } from './session';
import { type Column, Table } from './table';
import { Badge, Card, Facts, Forbidden, Loading, Notice, Page, PollProblem } from './ui';

type Member = View['nodes'][number];
type Shard = View['shards'][number];

/** A single node has shards, too. Only its metrics tell of them. */
function viewOfSingleNode(): View {
  const shards = metric('eventd_shard_has_leader').map((leader, shard) => (
    { shard, leader, health: leader ? 'ok' : 'no leader', replicas: [{ node: 1, role: 'voter' }] }));
  return {
    shards,
    nodes: [{
      id: 1, address: location.host, self: true, member: true, connected: true, version: session.version,
      leads: shards.filter((x) => x.leader).length, waitsFor: node.notReady,
    }],
  };
}

function Node({ of }: { of: Member }) {
  const [tone, label]: [Tone, string] = node.error ? ['idle', 'Unknown'] : !of.member ? ['idle', 'Not a member']
    : !of.connected ? ['bad', 'Unreachable'] : of.waitsFor ? ['bad', 'Not ready']
      : of.unfit?.length ? ['warn', 'Degraded'] : of.cordoned ? ['info', 'Cordoned'] : ['ok', 'Connected'];
  const own = (name: string) => of.self && node.metrics && bytes(metric(name).at(0));
  return (
    <Card title={<>Node {of.id} {of.self && <span class="count">serving this page</span>}</>} aside={<Badge tone={tone} label={label} />}>
      <Facts rows={{
        'Address': <code>{of.address}</code>, 'Version': of.version, 'Leads': counted(of.leads, 'shard'),
        'Degraded because': of.unfit?.map((x) => x.message).join('; '),
        'Waiting for': of.waitsFor, 'Memory': node.isAlone && own('process_resident_memory_bytes'),
      }} />
    </Card>);
}

function Replica({ shard, member }: { shard: Shard; member: Member }) {
  const copy = shard.replicas.find((x) => x.node === member.id);
  if (!copy)
    return <span class="muted">no replica</span>;
  if (shard.leader === member.id)
    return <Badge tone="info" label="Leader" />;
  if (!member.connected)
    return <Badge tone="bad" label={copy.lag ? `Unreachable, lag ${count(copy.lag)}` : 'Unreachable'} />;
  return <>{copy.role === 'voter' ? 'Follower' : copy.role} <span class="muted">lag {count(copy.lag)}</span></>;
}

function Shards({ view }: { view: View }) {
  const tones: Record<string, Tone> = { 'ok': 'ok', 'no leader': 'bad' };
  const channels = logs();
  const columns: Column<Shard>[] = [
    { title: 'Shard', cell: (x) => <b>{x.shard}</b> },
    { title: 'Health', cell: (x) => <Badge tone={node.error ? 'idle' : tones[x.health] ?? 'warn'} label={node.error ? 'unknown' : x.health} /> },
    ...view.nodes.filter((x) => x.member).map((member) => (
      { title: `Node ${member.id}`, cell: (x: Shard) => <Replica shard={x} member={member} /> })),
    { title: 'Channels', look: 'number extra', cell: (x) => count(channels.filter((y) => y.figures.shard === x.shard).length) },
    ...node.isAlone ? [] : [
      { title: 'Term', look: 'number extra', cell: (x: Shard) => count(x.term) },
      { title: 'Committed', look: 'number extra', cell: (x: Shard) => count(x.commit) }],
  ];
  return view.shards.length ? <Card title="Shards"><Table rows={view.shards} columns={columns} /></Card> : null;
}

export function Cluster() {
  const view = node.isAlone ? viewOfSingleNode() : node.cluster;
  return (
    <Page title="Cluster" above="As seen by the node serving this page">
      <PollProblem error={node.error} />
      {!canSeeCluster() ? <Card><Forbidden right="get the resource cluster.eventd.dev" /></Card> : !node.isLoaded && <Loading />}
      {node.isAlone && <Notice tone="info">
        This is a single node, so it holds the only copy of your events. For high availability, run three nodes:
        see <code>docs/how-to/cluster.md</code>.
      </Notice>}
      {view && <>
        <div class="grid three">{view.nodes.map((x) => <Node key={x.id} of={x} />)}</div>
        <Shards view={view} />
        {node.cluster && <Chart title="Maximum replication lag" history={node.history.samples}
          lines={[{ name: 'replicaLag', label: 'log entries', colour: 'amber' }]} />}
        <NodeCharts />
      </>}
    </Page>);
}
