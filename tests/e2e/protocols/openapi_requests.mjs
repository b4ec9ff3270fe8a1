// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Real requests for the operations of the OpenAPI document. They aim at many shapes of
// answers. Other tests check what the routes do.

import { createHmac } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { AmqpScene, deadTo } from '../amqp/amqp_scene.mjs';
import { startCluster } from '../support/cluster.mjs';
import { freePort, launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';
import { replaceFile } from '../support/secured.mjs';
import { publishOnConditions } from './openapi_conditions.mjs';
import { eraseEvents, moveChannel } from './openapi_erase.mjs';

export const some = (list) => list?.length > 0;

/** A scene whose requests are built from the document, and whose answers are checked against it. */
export class CheckedScene extends AmqpScene {
  constructor(contract, ...scene) {
    super(...scene);
    this.contract = contract;
  }

  /** Returns the same scene with these defaults for the parameters in a path. */
  about(resource, name, more) {
    const scene = new CheckedScene(this.contract, this.t, this.node, this.namespace, this.token);
    return Object.assign(scene, { defaults: { resource, name, ...more } });
  }

  withToken(token) {
    return Object.assign(this.about(), { defaults: this.defaults, token });
  }

  #request(id, values) {
    return this.contract.request(id, values, { namespace: this.namespace, ...this.defaults });
  }

  async send(id, values = {}) {
    const request = this.#request(id, values);
    const answer = await this.http(request.method, request.target, request.body, request.headers);
    this.contract.check(request, answer);
    return answer;
  }

  /** Asserts the status of an operation, and returns its body. */
  async expect(status, id, values) {
    return has(await this.send(id, values), { status }).body;
  }

  /** Repeats an operation until its body fits. */
  async until(id, values, body) {
    return (await until(() => this.send(id, values), { body })).body;
  }

  /** Like `expect` for a stream or a WebSocket. It checks only the head of the answer. */
  async expectStream(status, id, values) {
    const request = this.#request(id, values);
    const answer = await this.open(request.target, { headers: request.headers });
    answer.socket.destroy();
    has(answer, { statusCode: status });
    this.contract.check(request, { status, headers: answer.headers });
  }
}

const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';

const handshake = (protocol) => ({
  headers: {
    'connection': 'Upgrade', 'upgrade': 'websocket', 'sec-websocket-version': '13',
    'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==', 'sec-websocket-protocol': protocol,
  },
});

async function publishAndRead(scene) {
  const at = scene.about('channels', 'c');
  await at.createChannel();
  const rich = event('rich', { subject: 's', time: '2026-03-01T12:00:00Z', region: 'eu', data: { n: 1 } });
  await at.expect(202, 'publishEvent', { body: rich, traceparent });
  await at.expect(202, 'publishEvents', { resource: 'channels', body: [rich, ...events(2)] });
  const attributes = { 'ce-specversion': '1.0', 'ce-id': 'binary', 'ce-source': '/test', 'ce-type': 'a' };
  await at.expect(202, 'publishEvent', { type: 'image/png', body: '\0', headers: attributes });
  await at.expect(400, 'publishEvent', { body: event(1, { source: '' }) });
  await at.expect(404, 'publishEvents', { resource: 'sequences', body: events(1) });
  await at.expect(413, 'publishEvents', { body: events(1001) });
  await at.expect(415, 'publishEvent', { body: rich, headers: { 'content-encoding': 'gzip' } });
  await at.withToken('').expect(401, 'publishEvent', { body: rich });
  await at.expect(200, 'validateChannelWebhook', { 'WebHook-Request-Origin': 'shop.test' });
  await at.expect(200, 'validateWebhook');
  await at.expect(404, 'validateWebhook', { name: 'missing' });

  has(await at.expect(200, 'readEvents', { from: 'earliest', to: 'latest', Prefer: 'exact' }), { length: 4 });
  has(await at.send('readEvents', { filter: 'regoin = \'eu\'' }), { headers: { 'eventd-filter-errors': '4', 'eventd-filter-absent': 'regoin' } });
  for (const accept of ['application/x-ndjson', 'text/event-stream'])
    await at.expect(200, 'readEvents', { limit: 1, wait: 1, headers: { accept } });
  await at.expect(400, 'readEvents', { limit: 0 });
  await at.expect(404, 'readEvents', { resource: 'brokers' });
  await at.expect(406, 'readEvents', { headers: { accept: 'text/html' } });
  await at.expect(410, 'readEvents', { from: '0', epoch: 0 });
  await at.expect(416, 'readEvents', { from: '99' });
  await at.expectStream(101, 'readEvents', handshake('cloudevents.json'));
  await at.expectStream(101, 'openSession', handshake('eventd.v1'));
  await at.expect(426, 'openSession');
}

async function delayEvents(scene) {
  const at = scene.about('channels', 'c');
  await at.createChannel();
  await at.share();
  const [first, second] = ['0', '1'].map((id) => ({ id, source: '/test' }));
  await at.expect(202, 'publishEvents', { 'body': events(2), 'Eventd-Delay': '1h' });
  await at.expect(202, 'publishEvent',
    { 'body': event(1, { subject: 's' }), 'Eventd-Deliver-At': `@${Math.round(Date.now() / 1000) + 7200}`, 'Eventd-Replace': true });
  const { next } = await at.expect(200, 'listDelayedEvents', { limit: 1 });
  has(await at.expect(200, 'listDelayedEvents', next), { items: [second] });
  await at.expect(200, 'getDelayedEvent', first);
  has(await at.expect(200, 'traceEvent', first), { subscriptions: [{ state: 'scheduled' }] });
  await at.expect(404, 'getDelayedEvent', { ...first, source: '/other' });
  await at.expect(400, 'cancelDelayedEvent');
  await at.expect(200, 'cancelDelayedEvent', second);
  await at.expect(404, 'sendDelayedEvent', second);
  await at.expect(200, 'sendDelayedEvent', first);
  await at.holds('c', some);
  await at.expect(409, 'cancelDelayedEvent', first);
}

/** Takes the next event of the member `w1`, and acknowledges it with `outcome`. */
async function finishNext(at, outcome) {
  const member = at.about('groups', 'g', { member: 'w1' });
  const { items: [{ delivery }] } = await member.until('takeItems', {}, { items: some });
  await member.expect(200, 'acknowledgeItems', { body: [{ op: 'ack', delivery, ...outcome }] });
}

async function failEvents(scene) {
  const at = scene.about('subscriptions', 'jobs');
  await Promise.all([at.createChannel(), at.createChannel('dead'), at.create('Group', 'g')]);
  await at.put('w1', { poll: true, leaseMs: 600_000 });
  await at.share({}, { delivery: { retry: 1, backoffDelay: 'PT1H', deadLetterSink: { ref: channelRef('dead') } } });
  await at.publish(events(2));
  await finishNext(at, { status: 500, message: 'the database is down' });
  await at.until('listFailedEvents', { state: 'retrying' }, { items: [{ state: 'retrying', outcome: 'waiting' }] });
  await finishNext(at, { status: 400 });
  await at.expect(202, 'retryFailedEvents', { offset: 0, state: 'waiting' });
  await finishNext(at, { status: 502 });
  const { next } = await at.until('listFailedEvents', { limit: 1 }, { total: 2, items: [{ history: some }] });
  await at.expect(200, 'listFailedEvents', next);
  const channel = at.about('channels', 'c');
  await channel.until('traceEvent', { offset: 0 }, { subscriptions: [{ next: [{ event: { cause: {} } }] }] });
  await channel.expect(400, 'traceEvent');
  await channel.expect(404, 'traceEvent', { id: 'missing' });

  await at.expect(200, 'pauseSubscription');
  await at.expect(200, 'dropFailedEvents', { offset: 0 });
  await at.expect(404, 'dropFailedEvents', { offset: 0 });
  await at.expect(202, 'retryFailedEvents', { since: '1h' });
  await at.expect(200, 'listFailedEvents');
  await at.expect(200, 'seekSubscription', { to: 'latest' });
  await at.expect(400, 'seekSubscription');
  await at.expect(416, 'seekSubscription', { to: '99' });
  await at.expect(200, 'resumeSubscription');
  await at.expect(404, 'pauseSubscription', { resource: 'triggers' });
}

async function replayEvents(scene) {
  const at = scene.about('subscriptions', 'jobs', { replay: 'r' });
  await Promise.all([at.createChannel(), at.create('Group', 'g')]);
  await at.publish([event(0, { size: 2 }), event(1, { size: 'x' })]);
  await at.share({ start: 'latest' });
  const body = { name: 'r', from: 'earliest', filter: 'size > 1', parallel: 1, rate: 100, channel: 'c' };
  await at.until('startReplay', { body: { ...body, dryRun: true } }, { matching: 1, filterErrors: 1 });
  await at.expect(201, 'startReplay', { body });
  await at.expect(200, 'startReplay', { body });
  await at.expect(400, 'startReplay', { body: {} });
  await at.expect(409, 'startReplay', { body: { name: 'r', last: 1 } });
  await at.expect(416, 'startReplay', { body: { from: '99' } });
  await at.expect(200, 'pauseSubscription', { resource: 'replays', name: 'r' });
  await at.until('getReplay', {}, { state: 'paused' });
  await at.about('channels', 'c').until('traceEvent', { id: '0' }, { subscriptions: { 1: { kind: 'Replay' } } });
  has(await at.expect(200, 'listReplays'), { items: [{ name: 'r' }] });
  await at.expect(200, 'deleteReplay');
  await at.expect(404, 'getReplay');
}

async function joinAndLeave(scene) {
  const at = scene.about('groups', 'g', { member: 'w1' });
  await Promise.all([at.createChannel(), at.create('Group', 'g')]);
  const will = { channel: 'c', event: { type: 'worker.lost' } };
  const settings = { poll: true, leaseMs: 600_000, meta: { zone: 'a' }, credit: 8, calls: 8, will };
  const old = await at.expect(200, 'joinGroup', { body: { ...settings, instance: 'old' } });
  const { lease } = await at.expect(200, 'joinGroup', { body: { ...settings, instance: 'new' } });
  await at.expect(409, 'takeItems', { lease: old.lease });
  await at.expect(400, 'joinGroup', { body: { leaseMs: 1 } });
  await at.expect(404, 'joinGroup', { member: 'unknown' });
  await at.share();
  await at.expect(202, 'publishEvent',
    { name: 'c', body: event(0), traceparent, tracestate: 'shop=1' });
  const { items: [{ delivery, job }], cursor } = await at.until('takeItems',
    { lease, max: 8, after: '0' }, { items: [{ traceparent: Boolean, tracestate: 'shop=1' }] });
  await at.expect(200, 'takeItems', { lease, events: 0, calls: 1, busy: [job], wait: 0.01, after: cursor });
  await Promise.all([at.join('session'), at.endpoint('endpoint')]);
  has(await at.expect(200, 'drainMember', { lease }), { left: false });
  has(await at.expect(200, 'listMembers'), { members: { length: 3 } });
  await at.expectStream(200, 'listMembers', { watch: true, since: 1 });
  const ack = { op: 'ack', delivery, id: 1, reply: event('reply') };
  await at.expect(200, 'acknowledgeItems', { lease, body: JSON.stringify({ op: 'beat' }) });
  await at.expect(200, 'acknowledgeItems', { lease, body: [{ op: 'progress', call: delivery }, ack] });
  has(await at.expect(200, 'acknowledgeItems', { lease, body: [ack] }), { items: [{ op: 'error' }] });
  await at.expect(409, 'acknowledgeItems', { lease, body: JSON.stringify(ack) });
  await at.expect(400, 'acknowledgeItems', { body: [{ op: 'ack' }] });
  await at.expect(200, 'leaveGroup', { lease });
  has(await at.expect(404, 'takeItems', { lease }), { reason: 'left' });
}

async function callMembers(scene) {
  const at = scene.about('groups', 'g', { member: 'w1' });
  await at.create('Group', 'g');
  await at.expect(503, 'callGroup', { body: {} });
  await at.expect(503, 'callAll', { body: {} });
  await at.put('w1', { poll: true, leaseMs: 600_000 });
  const nextCall = async () => (await at.until('takeItems', {}, { items: [{ op: 'call' }] })).items[0].call;
  const answer = (call, more) => at.expect(200, 'acknowledgeItems', { body: [{ op: 'answer', call, ...more }] });
  const failure = { status: 500, data: { code: 'E42', message: 'bad rule' } };
  for (const [status, id, values, reply] of [
    [200, 'callGroup', { method: 'load', body: { ask: 'load' } }, { data: { load: 0.3 } }],
    [200, 'callMember', { type: 'text/plain', body: 'text' }, {}],
    [200, 'callHolder', { type: 'image/png', body: '\0' }, { data: 1 }],
    [502, 'callGroup', {}, failure],
    [502, 'callAll', { require: 'quorum' }, failure],
    [200, 'callAll', { keep: true, method: 'configure', body: { rules: [] } }, { data: { applied: 0 } }],
  ]) {
    await Promise.all([at.expect(status, id, { timeoutMs: 60_000, ...values }),
      nextCall().then((call) => answer(call, reply))]);
  }
  await at.expect(200, 'getKeptCall');
  has(await at.expect(200, 'listMembers'), { keptNumber: Boolean });
  await at.expect(200, 'deleteKeptCall');
  await at.expect(404, 'getKeptCall');

  const start = async () => ({ operation: (await at.expect(202, 'callGroup', { Prefer: 'respond-async' })).id });
  const answered = await start();
  const call = await nextCall();
  await at.expect(200, 'acknowledgeItems', { body: [{ op: 'progress', call, data: 'half way' }] });
  await at.expectStream(200, 'getOperation', { ...answered, watch: true });
  await answer(call, { data: { load: 0.3 } });
  await at.until('getOperation', answered, { state: 'succeeded', progress: some });
  const cancelled = await start();
  await nextCall();
  await at.expect(200, 'cancelOperation', cancelled);
  await at.until('takeItems', {}, { items: [{ op: 'cancel' }] });
  await at.expect(404, 'getOperation', { operation: 'missing' });

  const endpoint = await at.endpoint('endpoint');
  await at.expect(202, 'callMember', { member: 'endpoint', Prefer: 'respond-async' });
  await at.expect(200, 'reportProgress', { call: (await endpoint.next()).headers['eventd-call'], body: {} });
  await at.expect(409, 'reportProgress', { call, body: {} });
  await at.expect(504, 'callMember', { member: 'endpoint', timeoutMs: 1 });
  await at.expect(400, 'callGroup', { body: '{' });
}

async function inspectQueues(scene) {
  const at = scene.about('queues', 'q');
  const [channel] = await Promise.all([at.client(), at.client()]);
  await channel.assertQueue('dead');
  await channel.assertQueue('q', deadTo('dead'));
  await channel.assertQueue('own', { exclusive: true });
  await channel.fill('q', ['rejected', 'held', 'text', '\0'], { contentType: 'text/plain', headers: { n: 1 } });
  channel.reject(await channel.one('q'), false);
  await channel.prefetch(1);
  await (await channel.inbox('q')).next();
  const { next } = await at.expect(200, 'listMessages', { limit: 1 });
  has(await at.expect(200, 'listMessages', next), { items: [{ bodyBase64: 'AA==' }] });
  has(await at.expect(200, 'getMessage', { offset: 1 }), { holder: {} });
  await at.expect(200, 'getMessageBody', { offset: 2 });
  await at.expect(404, 'getMessage', { offset: 99 });
  await at.expect(409, 'listMessages', { name: 'own' });
  has(await at.expect(200, 'listConsumers', { limit: 10 }), { items: some });
  await at.until('traceEvent', { offset: 0 }, { subscriptions: [{ state: 'dead-lettered' }] });
  has(await at.expect(200, 'moveMessages', { name: 'dead', all: true }), { targets: [{ queue: 'q' }] });
  await at.expect(200, 'moveMessages', { offset: 2, to: 'dead' });
  await at.expect(400, 'moveMessages');
  await at.expect(200, 'purgeQueue');
  await at.expect(404, 'purgeQueue', { name: 'missing' });

  const page = await at.expect(200, 'listConnections', { limit: 1 });
  const { items: [{ connection }] } = await at.expect(200, 'listConnections', page.next);
  await at.expect(200, 'listAllConnections', { connection });
  await at.expect(200, 'closeConnection', { connection, reason: 'a test' });
  await at.expect(404, 'closeConnection', { connection: 'missing' });
}

async function receiveWebhooks(scene) {
  const at = scene.about('', 's');
  await at.createChannel();
  await at.create('Secret', 'hook', { stringData: { secret: 'open' } });
  const spec = { sink: { ref: channelRef('c') }, secretToken: { secretKeyRef: { name: 'hook', key: 'secret' } } };
  await at.create('WebhookSource', 's', { spec: { ...spec, provider: 'token' } });
  await at.create('GitHubSource', 's', { spec: { ...spec, ownerAndRepository: 'octo', eventTypes: ['push'] } });
  const ready = { type: 'Ready', status: 'True' };
  await Promise.all(['WebhookSource', 'GitHubSource'].map((kind) => at.becomes(kind, 's', ready)));
  await at.withToken('open').expect(200, 'receiveWebhook', { body: {} });
  const sender = at.withToken('');
  for (const operation of ['probe', 'probeHeadOf', 'validate'].flatMap((x) => [`${x}WebhookSource`, `${x}GitHubSource`])) {
    await sender.expect(200, operation);
    await sender.expect(404, operation, { name: 'missing' });
  }
  await sender.expect(401, 'receiveWebhook', { body: {} });
  await sender.expect(404, 'receiveWebhook', { name: 'missing', body: {} });
  const body = { repository: { full_name: 'octo/shop' } };
  const signature = `sha256=${createHmac('sha256', 'open').update(JSON.stringify(body)).digest('hex')}`;
  const push = { body, 'X-GitHub-Event': 'push', 'X-GitHub-Delivery': '1', 'X-Hub-Signature-256': signature };
  await sender.expect(202, 'receiveGitHubWebhook', push);
  await sender.expect(200, 'receiveGitHubWebhook', { ...push, 'X-GitHub-Event': 'fork' });
  await sender.expect(400, 'receiveGitHubWebhook', { ...push, 'X-GitHub-Event': '' });
  await sender.expect(401, 'receiveGitHubWebhook', { ...push, body: {} });
}

async function sendFromWorkload(at) {
  // With a channel as its sink, the program would get the channel's own address.
  const sink = { ref: { apiVersion: 'eventd.dev/v1', kind: 'Group', name: 'g' } };
  await at.create('Group', 'g');
  (await at.join('w1')).acksAll();
  const program = replaceFile(join(at.node.programs, 'tell'),
    '#!/bin/sh\necho "$K_SINK" >"$0.url"; exec sleep 600', 0o700);
  await at.create('ContainerSource', 's', { spec: { sink, template: { spec: { containers: [{ command: [program] }] } } } });
  const url = new URL(await until(() => readFile(`${program}.url`, 'utf8').catch(() => ''), /\n/));
  const token = Object.fromEntries(url.searchParams);
  const sender = at.withToken('');
  await sender.expect(200, 'sendToSink', { token, body: event(1) });
  await sender.expect(202, 'sendToSink', { token, type: 'application/cloudevents-batch+json', body: events(2) });
  await sender.expect(400, 'sendToSink', { token, body: {} });
  await sender.expect(403, 'sendToSink', { body: event(1) });
  await at.remove('ContainerSource', 's');
}

async function operateNode(at) {
  for (const id of ['checkLiveness', 'checkHealth', 'checkStartup', 'checkReadiness', 'checkBalancer', 'getOpenApi'])
    await at.withToken('').expect(200, id);
  await at.expect(503, 'checkSafeToStop');
  await at.expect(404, 'getCluster');
  await at.expect(200, 'getMetrics');
  await at.expect(200, 'setLogLevel', { body: { level: (await at.expect(200, 'getLogLevel')).level } });
  await at.expect(400, 'setLogLevel', { body: { level: 'loud' } });
  await at.expect(200, 'readAuditLog', { node: 1, log: 'changes', since: '2020-01-01T00:00:00Z' });
  await at.expect(200, 'readAuditLog', { after: 'none' });
  await at.expect(404, 'readAuditLog', { node: 2 });
  await at.expect(200, 'takeBackup', { withoutMajority: true });
  await at.expect(200, 'takeBackup', { withoutMajority: false });
  await at.expect(200, 'confirmBackup');
  const { node, ticket } = has(await at.send('reclaim', { wait: 0 }), { status: (status) => status < 300 }).body;
  await at.expect(200, 'reclaim', { node, ticket });
  await at.expect(404, 'reclaim', { node: 9 });

  const stranger = at.withToken((await at.account('stranger')).token);
  await stranger.expect(403, 'getMetrics');
  await at.until('getHistory', { namespace: at.namespace }, { samples: { 0: { lag: 0, diskFree: Boolean } } });
  has(await stranger.expect(200, 'getHistory'), { samples: { 0: { lag: undefined } } });
}

/** Starts a cluster of its own, with a fourth node to add. */
async function changeCluster({ contract, t }) {
  const [first] = (await startCluster(t, ['--log-level', 'error', '--shards', '2'])).nodes;
  const at = new CheckedScene(contract, t, first);
  const { nodes } = await at.expect(200, 'getCluster');
  await until(() => at.send('checkSafeToStop'), { status: 200 });
  const address = `127.0.0.4:${await freePort('127.0.0.4')}`;
  const peers = nodes.map((node) => `${node.id}=${node.address}`).join();
  // The new node is ready only when it has been added.
  await Promise.all([launch(t, ['--node-id', '4', '--cluster-listen', address, '--peers', peers]),
    at.expect(200, 'addNode', { body: { id: 4, address } })]);
  await at.expect(409, 'addNode', { body: { id: 4, address } });
  await at.expect(400, 'addNode', { body: { id: 0 } });
  await at.expect(200, 'replaceNode', { node: 4 });
  await at.expect(200, 'cordonNode', { node: 4 });
  await at.expect(200, 'uncordonNode', { node: 4 });
  await at.expect(404, 'cordonNode', { node: 9 });
  await at.expect(200, 'removeNode', { node: 4 });
}

/** Each runs in a namespace of its own, on a node that authenticates callers. */
export const scenarios = {
  'publishes and reads': publishAndRead,
  'conditional publishes': publishOnConditions,
  'erased events': eraseEvents,
  'a move into an engine': moveChannel,
  'delayed events': delayEvents,
  'subscriptions, failed events and traces': failEvents,
  'replays': replayEvents,
  'groups': joinAndLeave,
  'calls': callMembers,
  'queues and connections': inspectQueues,
  'incoming webhooks': receiveWebhooks,
  'K_SINK': sendFromWorkload,
  'monitoring and maintenance': operateNode,
  'a cluster': changeCluster,
};
