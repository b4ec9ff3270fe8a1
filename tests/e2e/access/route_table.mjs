// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Every way into eventd, and who may use it. routes.test.mjs tries them all.
//
// A row has the request, the answer to an allowed caller, the weakest caller who
// is allowed, the rights that docs/reference/permissions.md names, and the body. The callers are
// `anybody`, `known` (has an identity), `view` and `edit` (have these roles in
// the namespace), and `right` (only with that right, or as the administrator).
//
// SSE and WS are a GET that asks for a stream or a WebSocket. OP is a message of
// `eventd.v1`. Each request gets the same answer however often it is sent.

import { channelRef, event, manifest } from '../support/scene.mjs';

const v1 = '/v1/namespaces/npm';
const group = `${v1}/groups/g`;
const messaging = '/apis/messaging.knative.dev/v1';
const channels = `${messaging}/namespaces/npm/channels`;
const scale = '/apis/apps/v1/namespaces/npm/deployments/missing/scale';
const core = '/api/v1/namespaces/npm';
const rbac = '/apis/rbac.authorization.k8s.io/v1';
const dry = '?dryRun=All';

const join = 'create groups/members g';
const call = 'create groups/calls g';
const publish = 'create channels/events c';
const follow = 'watch channels/events c';
const will = { channel: 'c', event: { type: 'gone' } };
const channel = manifest('Channel', 'c');

const review = (apiVersion, kind, spec) => [
  `POST /apis/${apiVersion}/${kind.toLowerCase()}s`, 201, 'known', [], { apiVersion, kind, spec }];
const pages = (paths, ...rest) => paths.flatMap(
  (path) => [[`GET ${path}`, 200, ...rest], [`HEAD ${path}`, 200, ...rest]]);

export const table = [
  ['POST /npm/c', 202, 'edit', publish, event(1)],
  ['OPTIONS /npm/c', 200, 'edit', publish],
  ['POST /npm/inmemorychannels/m', 202, 'edit', 'create channels/events m', event(1)],
  ['OPTIONS /npm/inmemorychannels/m', 200, 'edit', 'create channels/events m'],
  ['POST /npm/missing', 404, 'edit', 'create channels/events missing', event(1)],
  ['POST /npm/githubsources/missing', 404, 'anybody', [], {}],
  ...['GET', 'HEAD', 'OPTIONS'].map((method) => [`${method} /npm/githubsources/missing`, 404, 'anybody', []]),
  // Only the token of a K_SINK counts there. workloads/service_access.test.mjs tries it, and the hosts of Services.
  ['POST /v1/sink', 403, 'anybody', [], event(1)],
  [`GET ${v1}/channels/c/events`, 200, 'view', 'get channels/events c'],
  [`GET ${v1}/inmemorychannels/m/events`, 200, 'view', 'get channels/events m'],
  [`SSE ${v1}/channels/c/events`, 200, 'view', follow],
  [`WS ${v1}/channels/c/events`, 101, 'view', follow],
  [`POST ${v1}/subscriptions/jobs/pause`, 200, 'edit', 'create subscriptions/pause jobs'],
  [`POST ${v1}/subscriptions/jobs/resume`, 200, 'edit', 'create subscriptions/resume jobs'],
  [`POST ${v1}/subscriptions/jobs/seek?to=latest`, 200, 'edit', 'create subscriptions/seek jobs'],

  [`GET ${v1}/subscriptions/jobs/failed`, 200, 'view', 'get channels/events c'],
  [`DELETE ${v1}/subscriptions/jobs/failed`, 200, 'edit', 'create subscriptions/seek jobs'],
  [`POST ${v1}/subscriptions/jobs/failed/retry`, 202, 'edit', 'create subscriptions/seek jobs'],
  [`POST ${v1}/subscriptions/jobs/replays?last=1&dryRun=true`, 200, 'edit', 'create subscriptions/seek jobs'],
  [`GET ${v1}/subscriptions/jobs/replays`, 200, 'view', 'create subscriptions/seek jobs'],
  [`GET ${v1}/subscriptions/jobs/replays/missing`, 404, 'view', 'create subscriptions/seek jobs'],
  [`DELETE ${v1}/subscriptions/jobs/replays/missing`, 404, 'edit', 'create subscriptions/seek jobs'],
  [`GET ${v1}/githubsources/missing/failed`, 404, 'view', 'get githubsources/failed missing'],
  [`DELETE ${v1}/githubsources/missing/failed`, 404, 'edit', 'delete githubsources/failed missing'],
  [`POST ${v1}/githubsources/missing/failed/retry`, 404, 'edit', 'create githubsources/failed missing'],
  [`GET ${v1}/channels/c/trace?id=missing`, 404, 'view', 'get channels/events c'],
  [`GET ${v1}/channels/c/scheduled`, 200, 'view', 'get channels/events c'],
  [`DELETE ${v1}/channels/c/scheduled?id=missing&source=s`, 404, 'edit', 'delete channels/events c'],
  [`POST ${v1}/channels/c/scheduled/send?id=missing&source=s`, 404, 'edit', [publish, 'delete channels/events c']],
  [`GET ${v1}/channels/c/scheduled/event?id=missing&source=s`, 404, 'view', 'get channels/events c'],
  [`POST ${v1}/channels/c/erase?subject=nobody`, 200, 'right', 'create channels/erase', {}],
  [`POST ${v1}/channels/c/move?to=kafka&dryRun=true`, 409, 'right', 'create channels/move', {}],
  [`GET ${v1}/receipts/none`, 404, 'right', ['create channels/erase', 'list subscriptions']],
  [`POST ${v1}/erase?subject=nobody&dryRun=true`, 200, 'right',
    ['create channels/erase', 'create brokers/erase', 'create queues/erase'], {}],
  [`POST ${v1}/queues/missing/purge`, 404, 'edit', 'create queues/consumers missing'],
  [`POST ${v1}/queues/missing/move?all=true`, 404, 'edit', 'create queues/consumers missing'],
  [`GET ${v1}/queues/missing/consumers`, 404, 'view', 'get queues/consumers missing'],
  ...['', '/0', '/0/body'].map((x) => [`GET ${v1}/queues/missing/messages${x}`, 404, 'view', 'get queues/events missing']),
  [`GET ${v1}/connections`, 200, 'view', 'get connections'],
  [`DELETE ${v1}/connections/missing`, 404, 'edit', 'delete connections missing'],
  // They share their names with the channel and the subscription, but not their rights.
  ['POST /npm/brokers/c', 202, 'edit', 'create brokers/events c', event(1)],
  [`GET ${v1}/brokers/c/events`, 200, 'view', 'get brokers/events c'],
  [`SSE ${v1}/brokers/c/events`, 200, 'view', 'watch brokers/events c'],
  [`WS ${v1}/brokers/c/events`, 101, 'view', 'watch brokers/events c'],
  ['OP subscribe', 'granted', 'view', 'watch brokers/events c', { sid: 1, channel: 'npm/brokers/c' }],
  ['OP publish', 'published', 'edit', 'create brokers/events c', { id: 1, channel: 'npm/brokers/c', event: event(1) }],
  [`POST ${v1}/triggers/jobs/pause`, 200, 'edit', 'create triggers/pause jobs'],
  [`POST ${v1}/triggers/jobs/resume`, 200, 'edit', 'create triggers/resume jobs'],
  [`POST ${v1}/triggers/jobs/seek?to=latest`, 200, 'edit', 'create triggers/seek jobs'],
  [`GET ${v1}/triggers/jobs/failed`, 200, 'view', 'get brokers/events c'],
  [`POST ${v1}/triggers/jobs/failed/retry`, 202, 'edit', 'create triggers/seek jobs'],
  [`GET ${v1}/brokers/c/trace?id=missing`, 404, 'view', 'get brokers/events c'],
  [`GET ${v1}/brokers/c/scheduled`, 200, 'view', 'get brokers/events c'],
  [`DELETE ${v1}/brokers/c/scheduled?id=missing&source=s`, 404, 'edit', 'delete brokers/events c'],
  ['POST /npm/sequences/c', 202, 'edit', 'create channels/events c-kn-sequence-0', event(1)],
  ['OPTIONS /npm/sequences/c', 200, 'edit', 'create channels/events c-kn-sequence-0'],
  ['POST /npm/parallels/c', 202, 'edit', 'create channels/events c-kn-parallel', event(1)],

  [`GET ${group}/members`, 200, 'view', 'get groups/members g'],
  [`GET ${group}/members?watch=1`, 200, 'view', 'watch groups/members g'],
  [`GET ${group}/members?w%61tch=%31`, 200, 'view', 'watch groups/members g'],
  [`PUT ${group}/members/a`, 200, 'edit', join, {}],
  [`PUT ${group}/members/b`, 200, 'edit', [join, publish], { will }],
  [`DELETE ${group}/members/missing`, 200, 'edit', join],
  [`PUT ${group}/members/p`, 200, 'edit', join, { poll: true, calls: 0, leaseMs: 600_000 }],
  [`POST ${group}/members/p/take?wait=0`, 200, 'edit', join],
  [`POST ${group}/members/p/ack`, 200, 'edit', join, { op: 'beat' }],
  [`POST ${group}/members/missing/drain`, 200, 'edit', join],
  [`POST ${group}/holder/call`, 503, 'edit', call, {}],
  [`POST ${group}/members/missing/call`, 503, 'edit', call, {}],
  [`POST ${group}/call`, 503, 'edit', call, {}],
  [`POST ${group}/call-all`, 503, 'edit', call, {}],
  [`POST ${group}/calls/1/progress`, 409, 'edit', join, {}],
  [`GET ${group}/kept`, 404, 'view', 'get groups/calls g'],
  [`DELETE ${group}/kept`, 200, 'edit', 'delete groups/calls g'],
  [`GET ${v1}/operations/g.1`, 200, 'edit', call],
  [`DELETE ${v1}/operations/g.1`, 200, 'edit', call],

  ['WS /v1/ws', 101, 'known'],
  ['OP subscribe', 'granted', 'view', follow, { sid: 1, channel: 'npm/c' }],
  ['OP publish', 'published', 'edit', publish, { id: 1, channel: 'npm/c', event: event(1) }],
  ['OP publish', 'published', 'edit', [publish, 'delete channels/events c'], { id: 1, channel: 'npm/c', event: event(2), delayMs: 1e7, replace: true }],
  ['OP join', 'joined', 'edit', join, { sid: 1, group: 'npm/g', calls: 0 }],
  ['OP join', 'joined', 'edit', [join, publish], { sid: 1, group: 'npm/g', calls: 0, will }],
  ['OP watch', 'presence', 'view', 'watch groups/members g', { sid: 1, group: 'npm/g' }],
  ['OP call', 503, 'edit', call, { id: 1, group: 'npm/g' }],
  ['OP call', 503, 'edit', call, { id: 1, group: 'npm/g', all: true }],
  ['OP call', 503, 'edit', call, { id: 1, group: 'npm/g', holder: true }],
  // These only refer to a stream or call of the same session, which has none.
  ['OP credit', 404, 'known', [], { sid: 1, credit: 1 }],
  ['OP unsubscribe', 404, 'known', [], { sid: 1 }],
  ['OP leave', 404, 'known', [], { sid: 1 }],
  ['OP cancel', 'nothing', 'known', [], { id: 1 }],
  ['OP beat', 409, 'known', [], { sid: 1, id: 1 }],
  ['OP drain', 409, 'known', [], { sid: 1 }],
  ['OP ack', 409, 'known', [], { sid: 1, delivery: '1' }],
  ['OP progress', 409, 'known', [], { sid: 1, call: '1' }],
  ['OP answer', 409, 'known', [], { sid: 1, call: '1' }],

  [`GET ${messaging}/channels`, 200, 'right', 'list channels'],
  [`GET ${messaging}/channels?watch=1`, 200, 'right', 'watch channels'],
  [`GET ${channels}`, 200, 'view', 'list channels'],
  [`GET ${channels}?watch=true`, 200, 'view', 'watch channels'],
  [`POST ${channels}${dry}`, 201, 'edit', 'create channels', manifest('Channel', 'new')],
  [`DELETE ${channels}${dry}`, 200, 'edit', 'deletecollection channels'],
  [`GET ${channels}/c`, 200, 'view', 'get channels c'],
  [`PUT ${channels}/c${dry}`, 200, 'edit', 'update channels c', channel],
  [`PATCH ${channels}/c`, 200, 'edit', 'patch channels c', {}],
  [`DELETE ${channels}/c${dry}`, 200, 'edit', 'delete channels c'],
  [`GET ${channels}/c/status`, 200, 'view', 'get channels/status c'],
  [`PUT ${channels}/c/status${dry}`, 200, 'edit', 'update channels/status c', channel],
  [`PATCH ${channels}/c/status`, 200, 'edit', 'patch channels/status c', {}],
  [`GET ${core}/pods`, 200, 'view', 'list pods'],
  [`POST ${core}/pods`, 405, 'edit', 'create pods', manifest('Pod', 'p')],
  [`DELETE ${core}/pods/missing`, 404, 'edit', 'delete pods missing'],
  [`GET ${core}/pods/missing/log`, 404, 'view', 'get pods/log missing'],
  [`GET ${scale}`, 404, 'view', 'get deployments/scale missing'],
  [`PUT ${scale}`, 404, 'edit', 'update deployments/scale missing', {}],
  [`PATCH ${scale}`, 404, 'edit', 'patch deployments/scale missing', {}],
  [`GET ${core}/secrets`, 200, 'edit', 'list secrets'],
  [`GET ${rbac}/namespaces/npm/roles`, 200, 'right', 'list roles'],
  [`GET ${rbac}/clusterroles`, 200, 'right', 'list clusterroles'],
  [`POST ${rbac}/clusterroles${dry}`, 201, 'right', 'create clusterroles', manifest('ClusterRole', 'new')],
  [`DELETE ${rbac}/clusterroles?labelSelector=none`, 200, 'right', 'deletecollection clusterroles'],
  [`GET ${rbac}/clusterroles/r`, 200, 'right', 'get clusterroles r'],
  [`PUT ${rbac}/clusterroles/r`, 200, 'right', 'update clusterroles r', manifest('ClusterRole', 'r')],
  [`PATCH ${rbac}/clusterroles/r`, 200, 'right', 'patch clusterroles r', {}],
  [`DELETE ${rbac}/clusterroles/r${dry}`, 200, 'right', 'delete clusterroles r'],
  [`DELETE ${core}${dry}`, 200, 'right', 'delete namespaces npm'],
  ['GET /api/v1/namespaces/n/status', 200, 'right', 'get namespaces/status n'],
  [`PUT /api/v1/namespaces/n/status${dry}`, 200, 'right', 'update namespaces/status n', manifest('Namespace', 'n')],
  ['PATCH /api/v1/namespaces/n/status', 200, 'right', 'patch namespaces/status n', {}],

  [`POST ${core}/serviceaccounts/a/token`, 201, 'edit', 'create serviceaccounts/token a', { spec: {} }],
  review('authorization.k8s.io/v1', 'SelfSubjectAccessReview', { nonResourceAttributes: { verb: 'get', path: '/' } }),
  review('authorization.k8s.io/v1', 'SelfSubjectRulesReview', { namespace: 'npm' }),
  review('authentication.k8s.io/v1', 'SelfSubjectReview'),
  review('authentication.k8s.io/v1beta1', 'SelfSubjectReview'),
  ['GET /apis/apiextensions.k8s.io/v1/customresourcedefinitions', 200, 'known'],
  ['GET /apis/apiextensions.k8s.io/v1/customresourcedefinitions/groups.eventd.dev', 200, 'known'],

  ['POST /v1/backup?wrong', 400, 'right', 'create backups'],
  ['POST /v1/backup/confirm?wrong', 400, 'right', 'create backups'],
  ['GET /v1/connections', 200, 'right', 'get connections'],
  ['POST /v1/reclaim?wrong', 400, 'right', 'create reclaims'],
  ['GET /v1/audit', 200, 'right', 'get auditlogs'],
  ['GET /v1/log-level', 200, 'right', 'get loglevels'],
  ['PUT /v1/log-level', 400, 'right', 'update loglevels', {}],
  // The node is not part of a cluster.
  ['GET /v1/cluster', 404, 'right', 'get cluster'],
  ['POST /v1/cluster/nodes', 404, 'right', 'create nodes', {}],
  ['DELETE /v1/cluster/nodes/9', 404, 'right', 'delete nodes'],
  ['POST /v1/cluster/nodes/9/cordon', 404, 'right', 'create nodes/cordon'],
  ['DELETE /v1/cluster/nodes/9/cordon', 404, 'right', 'delete nodes/cordon'],
  ['GET /readyz/safe-to-stop', 503, 'anybody'],
  ['HEAD /readyz/safe-to-stop', 503, 'anybody'],
  ['POST /v1/cluster/nodes/9/replace', 404, 'right', 'create nodes/replace'],
  ...pages(['/healthz', '/livez', '/readyz', '/readyz/balancer', '/startupz', '/version', '/v1/openapi.json'], 'anybody'),
  ['GET /v1/history', 200, 'known', []],
  ...pages(['/console', '/console/app.js'], 'anybody'),
  ...pages(['/metrics'], 'right', 'get /metrics'),
  ...pages(['/api', '/apis', '/apis/eventd.dev', '/api/v1', messaging, '/openapi/v2',
    '/openapi/v3', '/openapi/v3/api/v1', `/openapi/v3${messaging}`], 'known'),

  // All requests have the header X-API-Project-Id.
  ['GET /v3/projects', 200, 'right', 'list namespaces'],
  ...['/v3', '/v3/projects/npm'].flatMap((api) => [
    [`GET ${api}`, 200, 'known'],
    [`GET ${api}/schemas`, 200, 'known'],
    [`WS ${api}/subscribe?eventNames=a`, 101, 'view', 'watch channels/events rancher'],
    [`WS ${api}/subscribe?eventNames=a;handler=h`, 101, 'edit', 'create groups/members h'],
    [`WS ${api}/subscribe?eventNames=a;handler=h&fanout=1`, 101, 'view', 'watch channels/events rancher-h'],
    [`POST ${api}/subscribe`, 426, 'known', [], {}],
    [`POST ${api}/publish`, 201, 'edit', 'create channels/events rancher', { name: 'a' }],
    [`POST ${api}/publish`, 201, 'edit', 'create channels/events rancher-h', { name: 'a;handler=h' }],
    [`GET ${api}/externalhandlers`, 200, 'view', 'list subscriptions'],
    [`POST ${api}/externalhandlers`, 201, 'edit', ['create subscriptions', 'patch subscriptions'], { name: 'h' }],
    [`GET ${api}/externalhandlers/h`, 200, 'view', 'get subscriptions'],
    [`POST ${api}/externalhandlers/h?action=activate`, 202, 'edit', 'patch subscriptions'],
    [`DELETE ${api}/externalhandlers/missing`, 404, 'edit', 'patch subscriptions'],
  ]),
].map(([request, answer, least, rights = [], body]) => {
  const [way, path] = request.split(' ');
  const method = way.replace(/SSE|WS/, 'GET');
  return { request, way, method, path, answer, least, rights: [rights].flat(), body };
});

/** A resource in the table for each of the `route_kinds` of router.hpp. */
export const resources = {
  logs: 'channels|inmemorychannels',
  flows: 'sequences',
  sources: 'githubsources',
  subscriptions: 'subscriptions',
  groups: 'groups',
  namespaced: 'channels',
  cluster_wide: 'clusterroles|namespaces',
};

/** Makes the objects that the table names. */
export async function furnish(admin) {
  await admin.create('Namespace', 'npm');
  await admin.create('Namespace', 'n');
  await admin.create('InMemoryChannel', 'm');
  await admin.create('ClusterRole', 'r');
  await admin.create('ServiceAccount', 'a');
  await admin.create('Group', 'g');
  await admin.createChannel();
  await admin.share();
  const subscriber = { ref: channelRef('c') };
  await admin.create('Broker', 'c');
  await admin.create('Trigger', 'jobs', { spec: { broker: 'c', subscriber } });
  await admin.create('Sequence', 'c', { spec: { steps: [subscriber] } });
  await admin.create('Parallel', 'c', { spec: { branches: [{ subscriber }] } });
  for (const object of [['Subscription', 'jobs'], ['Trigger', 'jobs'], ['Sequence', 'c'], ['Parallel', 'c']])
    await admin.becomes(...object, { type: 'Ready', status: 'True' });
}
