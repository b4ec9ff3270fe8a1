// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The metrics, and the alerts and the dashboard in tools/deploy, with Debian's Prometheus.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { freePort, inFolder, launch, startSink } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';
import { User, startSecuredCluster, textOf } from '../support/secured.mjs';

const fileOf = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const rules = fileOf('tools/deploy/prometheus/rules.yaml');
const needsPrometheus = { skip: !existsSync('/usr/bin/promtool') && 'NOT RUN: install prometheus' };
const promtool = (words, input) => execFileSync('promtool', words, { input, encoding: 'utf8' });

/** Returns the value of each series, by the text before it. */
const seriesOf = (page) => Object.fromEntries(page.split('\n')
  .filter((line) => /^\w/.test(line)).map((line) => line.split(' ')).map(([name, x]) => [name, Number(x)]));
const scrape = async (scene) => seriesOf(await scene.get('/metrics'));

const subscribe = (scene, name, uri, channel = 'c') => scene.create('Subscription', name,
  { spec: { channel: channelRef(channel), subscriber: { uri } } });

/** Starts a Prometheus that scrapes the nodes. It returns a function that calls its API. */
const startPrometheus = (t, nodes, token) => inFolder(t, async (dir) => {
  const address = `127.0.0.1:${await freePort()}`;
  writeFileSync(join(dir, 'prometheus.yml'), JSON.stringify({
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [rules],
    scrape_configs: [{
      job_name: 'eventd', scheme: 'https',
      authorization: { credentials: token },
      tls_config: { ca_file: nodes[0].file('ca.crt') },
      static_configs: [{ targets: nodes.map((x) => new URL(x.url).host) }],
    }],
  }));
  await startServer(t, 'prometheus', [`--config.file=${dir}/prometheus.yml`,
    `--storage.tsdb.path=${dir}/data`, `--web.listen-address=${address}`], /Server is ready/);
  return async (path, query) => has(await (await fetch(
    `http://${address}/api/v1/${path}?${new URLSearchParams(query)}`)).json(), { status: 'success' }).data;
});

/** Checks the form of a page, that the reference lists it all, and the facts of the machine. */
async function checkPage(admin) {
  const page = await admin.get('/metrics');
  assert.equal(promtool(['check', 'metrics'], page), '');
  const reference = textOf(fileOf('docs/reference/metrics.md'));
  for (const name of page.match(/(?<=^# TYPE )\w+/gm))
    assert.ok(new RegExp(`\`${name}[\`{]`).test(reference), `${name} is not in the reference`);
  const { socket } = await admin.open('/metrics');
  const { validTo } = new X509Certificate(socket.getPeerCertificate().raw);
  has(seriesOf(page), {
    'eventd_certificate_expiry_timestamp_seconds{certificate="server"}': Date.parse(validTo) / 1000,
    'eventd_disk_free_bytes': (x) => x > 0 && x < seriesOf(page).eventd_disk_size_bytes,
  });
}

test('every alert fires when it should, and only then', needsPrometheus, () => {
  const cases = fileOf('tools/deploy/prometheus/rules_test.yaml');
  promtool(['test', 'rules', cases]);
  assert.deepEqual(textOf(cases).match(/(?<=alertname: )\w+/g).sort(), textOf(rules).match(/(?<=alert: )\w+/g).sort());
});

/** Creates objects that work, fail and wait, so that each metric has a value. */
async function createTrouble(admin) {
  await admin.createChannel();
  await admin.createChannel('copy', { 'dedup-window': 'PT1H' });
  await publishLater(admin, [event('later')], 'P1D');
  await admin.create('KafkaChannel', 'waits');
  await subscribe(admin, 'copies', admin.url('/npm/copy'));
  await subscribe(admin, 'fails', admin.url('/npm/missing'));
  await subscribe(admin, 'unready', admin.url('/npm/copy'), 'missing');
  await admin.create('Queue', 'q', { spec: {} });
  await subscribe(admin, 'fills', admin.url('/npm/queues/q'));
  await admin.create('ResourceQuota', 'q', { spec: { hard: { 'count/channels.messaging.knative.dev': 2 } } });
  await admin.create('PingSource', 'p', { spec: { schedule: '* * * * * *', sink: { ref: channelRef('c') } } });
}

test('Prometheus has data for the dashboard, and sees a lost majority', needsPrometheus, async (t) => {
  const { nodes } = await startSecuredCluster(t);
  const admin = new User(t, nodes[0]);
  const reader = await admin.account('prometheus', ['get /metrics'], 'ClusterRole');
  const ask = await startPrometheus(t, nodes, reader.token);
  const query = async (text) => (await ask('query', { query: text })).result;
  await createTrouble(admin);

  let id = 0;
  const { panels } = JSON.parse(textOf(fileOf('tools/deploy/grafana/eventd.json')));
  for (const { expr } of panels.flatMap((x) => x.targets ?? [])) {
    const text = expr.replaceAll('$job', 'eventd').replaceAll('$__rate_interval', '1m');
    await until(async () => {
      await admin.publish([event(++id)]);
      return { text, found: await query(text) };
    }, ({ found }) => found.some((x) => Number.isFinite(Number(x.value[1]))));
  }

  await checkPage(admin);

  const alerts = (await ask('rules')).groups[0].rules;
  for (const { query: text } of alerts) {
    await query(text);
    for (const name of text.match(/eventd_\w+/g) ?? [])
      await until(async () => ({ name, found: await query(name) }), ({ found }) => found.length > 0);
  }
  const becomes = (name, pattern) => until(() => query(alerts.find((x) => x.name === name).query), pattern);
  await becomes('EventdSubscriptionFailing', [{ metric: { subscription: 'npm/fails' } }]);
  await becomes('EventdObjectsNotReady', (all) => all.some((x) => x.metric.kind === 'Subscription'));
  await becomes('EventdEngineDown', [{ metric: { engine: 'kafka' } }]);
  await becomes('EventdQuotaNearlyUsed', [{ metric: { quota: 'npm/q' } }]);
  for (const name of ['EventdDown', 'EventdNoLeader', 'EventdNotReady', 'EventdPeerUnreachable'])
    await becomes(name, []);

  nodes[2].child.kill('SIGKILL');
  await becomes('EventdPeerUnreachable', [{ metric: { peer: '3' } }]);
  await until(() => query('max(eventd_replica_lag_entries{peer="3"}) > 0'), [{}]);
  nodes[1].child.kill('SIGKILL');
  await becomes('EventdNoLeader', [{ value: { 1: '2' } }]);
  await becomes('EventdNotReady', [{}]);
  has(await scrape(reader), { eventd_ready: 0, eventd_metrics_complete: 1 });

  // After a restart the node cannot learn the roles, so only an administrator gets it all.
  nodes[0].child.kill('SIGKILL');
  await nodes[0].ended;
  const address = `127.0.0.1:${await freePort()}`;
  const [program, ...flags] = nodes[0].child.spawnargs;
  const again = await startServer(t, program, flags.map((x) => x === '127.0.0.1:0' ? address : x),
    /data directory/);
  Object.assign(nodes[0], { child: again.child, ended: again.ended, url: `https://${address}` });
  assert.deepEqual(await scrape(reader), { eventd_ready: 0 });
  has(await scrape(admin), {
    'eventd_ready': 0, 'eventd_shard_has_leader{shard="1"}': 0, 'eventd_peer_connected{peer="2"}': 0,
  });
});

test('a subscription that fails is named among more than are shown', async (t) => {
  const s = new Scene(t, await launch(t));
  const sink = await startSink(t);
  await s.createChannel();
  await Promise.all(range(10).map(async (i) => {
    for (const k of range(101))
      await subscribe(s, `a${i}-${k}`, sink.url);
  }));
  await subscribe(s, 'zz', s.url('/npm/missing'));
  await s.publish([event(1)]);
  await until(() => scrape(s), {
    'eventd_ready': 1,
    'eventd_shard_has_leader{shard="1"}': 1,
    'eventd_subscription_failures_in_row{subscription="npm/zz",channel="npm/c"}': (x) => x > 0,
    'eventd_subscription_delivered_total{subscription="other",channel="other"}': 11,
    'eventd_metrics_left_out{what="subscriptions"}': 11,
    'eventd_objects{group="messaging.knative.dev",kind="Subscription"}': 1011,
  });
});

test('deleted objects leave no series behind', async (t) => {
  const at = new Scene(t, await launch(t), 'shortlived');
  const left = async () => Object.keys(await scrape(at)).filter((x) => x.includes(at.namespace));
  const subscriber = { ref: channelRef('d') };
  const objects = [
    ['Channel', 'c'], ['Channel', 'd'], ['Broker', 'b'], ['Queue', 'q'],
    ['Subscription', 's', { spec: { channel: channelRef('c'), subscriber } }],
    ['Trigger', 't', { spec: { broker: 'b', subscriber } }],
    ['PingSource', 'p', { spec: { schedule: '* * * * *', sink: subscriber } }],
    ['ResourceQuota', 'r', { spec: { hard: { secrets: '1' } } }],
  ];
  for (const object of objects)
    await at.create(...object);
  for (const path of ['c', 'brokers/b', 'queues/q'])
    await at.publish([event(1)], path);
  await until(left, (all) => ['publish', 'channel', 'subscription', 'source', 'queue', 'quota']
    .every((what) => all.some((x) => x.startsWith(`eventd_${what}`))));
  for (const [kind, name] of objects.reverse())
    await at.remove(kind, name);
  await until(left, []);
});
