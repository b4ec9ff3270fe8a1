// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the Prometheus exporter and Telegraf read of the management API.

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { has, until } from '../support/inbox.mjs';
import { needsMount, smallDisk } from '../support/small_disk.mjs';

import { AmqpScene, startScenes, stop } from './amqp_scene.mjs';
import { apiAt, everything, importing, launchManaged } from './management_client.mjs';

const positive = (x) => x > 0;
const healthy = {
  running: true, partitions: [], uptime: positive,
  disk_free: positive, disk_free_limit: 136 << 20, disk_free_alarm: false,
  mem_used: Number.isInteger, mem_limit: (x) => Math.abs(x / 2 ** 30 - 6 * 0.7) < 0.01, mem_alarm: false,
};

test('a full disk raises the alarm of its node, until there is space again', needsMount, async (t) => {
  const disk = await smallDisk(t, '300m');
  const node = await launchManaged(t, ['--data-dir', join(disk, 'data')]);
  const api = apiAt(node.apiUrl);
  has((await api('GET nodes')).body, [{ ...healthy, sockets_used: positive }]);
  writeFileSync(join(disk, 'filler'), Buffer.alloc(180 << 20));
  await until(() => api('GET nodes'), { body: [{ disk_free: (x) => x < 136 << 20, disk_free_alarm: true }] });
  has(await api('GET health/checks/alarms'), { status: 503 });
  rmSync(join(disk, 'filler'));
  await until(() => api('GET nodes'), { body: [healthy] });
  await until(() => api('GET health/checks/alarms'), { status: 200 });
});

test('each node has the statistics of all, and tells of one that is down', async (t) => {
  const [first, , last] = await startScenes(t);
  const api = apiAt(first.node.url);
  const { body: nodes } = await until(() => api('GET nodes'), { body: [healthy, healthy, healthy] });
  const memory = () => api(`GET nodes/${nodes[2].name}/memory`);
  has(await memory(), { body: { memory: { total: { allocated: Number.isInteger } } } });
  await stop(last.node);
  await until(() => api('GET nodes'), { body: [healthy, healthy, { running: false, disk_free: undefined }] });
  has(await memory(), { status: 200, body: { memory: undefined } });
  has(await api('GET nodes/none/memory'), { status: 404 });
});

test('the tag monitoring sees listeners, idle queues and all consumers', async (t) => {
  const node = await launchManaged(t, importing(t, {
    vhosts: [{ name: '/' }, { name: 'shop' }],
    users: [['ops', 'monitoring'], ['dev', 'management'], ['guest', '']].map(([name, tags]) => ({ name, tags, password: 'guest' })),
    permissions: [['ops', '/'], ['dev', '/'], ['guest', 'shop']].map(([user, vhost]) => ({ user, vhost, ...everything })),
    queues: [{ vhost: '/', name: 'idle' }, { vhost: 'shop', name: 'jobs' }],
  }));
  const [ops, dev] = ['ops', 'dev'].map((x) => apiAt(node.apiUrl, `${x}:guest`));
  const ch = await new AmqpScene(t, node, 'shop').client();
  has(ch.link.connection.serverProperties.capabilities, { consumer_priorities: true });
  await ch.inbox('jobs');
  await until(() => ops('GET consumers'), { body: [{ queue: { name: 'jobs' } }] });
  has(await dev('GET consumers'), { body: [] });
  has(await ops('GET overview'), { body: { listeners: [{ protocol: 'amqp', port: node.amqpPort }] } });
  has(await dev('GET overview'), { body: { listeners: [] } });
  has(await ops('GET federation-links'), { body: [] });
  await until(() => ops('GET queues/%2F/idle'), { body: { idle_since: /^[-\d]+T[:\d]+\.\d{3}\+00:00$/ } });
});
