// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A RabbitmqSink whose server refuses events. An alarm stops all publishers, so it has its own server.

import test from 'node:test';

import amqp from 'amqplib';

import { EngineScene, unavailable } from '../support/engine_scene.mjs';
import { launch, soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { controlRabbit, needsRabbit, startRabbit } from './rabbitmq_server.mjs';
import { events } from '../support/scene.mjs';

test('a RabbitmqSink names why it is not ready, and recovers without events',
  { ...soakOnly, skip: needsRabbit.skip || soakOnly.skip }, async (t) => {
    const server = await startRabbit(t);
    const { port, user: username, password } = server;
    const control = (...words) => controlRabbit(server, words);
    const connection = await amqp.connect({ hostname: '127.0.0.1', port, username, password });
    const client = await connection.on('error', () => {}).createChannel();
    const at = new EngineScene(t, await launch(t), 'demo');
    const offer = () => at.offer(events(1), 'rabbitmqsinks/k');
    const ready = () => at.reaches('RabbitmqSink', 'k');
    const fails = async (reason, why) => {
      await at.reaches('RabbitmqSink', 'k', { EngineReady: reason, why: { EngineReady: why } });
      has(await offer(), { ...unavailable, body: (x) => why.test(JSON.stringify(x)) });
    };

    await client.assertExchange('out', 'fanout');
    await client.assertQueue('q', { arguments: { 'x-max-length': 1, 'x-overflow': 'reject-publish' } });
    await client.bindQueue('q', 'out', '');
    await control('set_permissions', username, '.*', '^q$', '.*');
    await at.create('Secret', 'rabbit', { stringData: { uri: '127.0.0.1', port: String(port), username, password } });
    await at.create('RabbitmqSink', 'k',
      { spec: { rabbitmqClusterReference: { connectionSecret: { name: 'rabbit' } }, exchange: 'out' } });
    await fails('Forbidden', /refused/);
    await control('set_permissions', username, '.*', '.*', '.*');
    await ready();

    for (const [command, bad, good, why] of [
      ['set_vm_memory_high_watermark', '0.000001', '0.9', /memory/], ['set_disk_free_limit', '900000GB', '1MB', /disk/],
    ]) {
      await control(command, bad);
      await fails('EngineFull', why);
      await control(command, good);
      await ready();
    }
    has(await client.checkQueue('q'), { messageCount: 0 }); // No probe has arrived.

    await until(offer, { status: 503 });
    await fails('WriteRefused', /full/);
    await client.unbindQueue('q', 'out', '');
    await ready();
    await offer();
    await fails('WriteRefused', /no queue/);
    await client.purgeQueue('q');
    await client.bindQueue('q', 'out', '');
    has(await offer(), { status: 202 });
    await ready();
    await connection.close();
  });
