// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Who reaches a Service by its host, who may start one, and what its K_SINK allows.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { canRunContainers, imagePrefix, makeImage, removeImages } from '../support/containers.mjs';
import { bearer, inTime, launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events, onOneNode } from '../support/scene.mjs';
import { User, bindingOf, onSecuredNode, startSecuredCluster } from '../support/secured.mjs';

const programs = mkdtempSync(join(tmpdir(), 'eventd-programs-'));
after(() => rmSync(programs, { recursive: true }));

// It answers with the request. The query may ask for a status, or for no answer.
const echo = join(programs, 'echo');
writeFileSync(echo, `#!${process.execPath}
let count = 0;
require('http').createServer(async (request, response) => {
  const { method, url, headers } = request;
  const body = String(await require('stream/consumers').buffer(request));
  const asked = new URL(url, 'http://x').searchParams;
  count += 1;
  if (asked.has('hang-up')) return response.destroy();
  if (asked.has('silence')) return;
  if (asked.has('bytes'))
    return response.writeHead(Number(asked.get('status') ?? 200)).end('x'.repeat(asked.get('bytes')));
  const text = JSON.stringify({ method, url, headers, body, count, sink: process.env.K_SINK });
  const reply = { 'ce-specversion': '1.0', 'ce-id': 'r', 'ce-source': '/echo', 'ce-type': 'echo' };
  response.writeHead(Number(asked.get('status') ?? headers['ce-status'] ?? 200), {
    'content-type': 'application/json', 'set-cookie': ['a=1', 'b=2'],
    connection: 'x-secret', 'x-secret': '1', ...headers['ce-id'] && reply,
    ...method === 'HEAD' && { 'content-length': 77 },
  }).end(text);
}).listen(process.env.PORT, '127.0.0.1');
`, { mode: 0o755 });

/** Sends a request to any URL. Unlike `fetch`, it keeps all headers as they are given. */
async function send(url, { method = 'GET', headers, body } = {}) {
  const request = url.startsWith('https') ? tlsRequest : plainRequest;
  const answer = await inTime(new Promise((resolve, reject) => {
    request(url, { method, headers, servername: 'localhost', agent: false }, resolve)
      .on('error', reject).end(body);
  }), url);
  const text = String(await buffer(answer));
  const isJson = text && /json/.test(answer.headers['content-type']);
  return { status: answer.statusCode, headers: answer.headers, body: isJson ? JSON.parse(text) : text };
}

const hostOf = (scene, name = 'echo') => `${name}.${scene.namespace}.example.com`;
const visit = (scene, path = '/', { headers, ...more } = {}) => send(scene.node.url + path,
  { headers: { host: hostOf(scene), ...bearer(scene.token), ...headers }, ...more });
const post = (url, body, headers) => send(url, {
  method: 'POST', body: JSON.stringify(body),
  headers: { 'content-type': `application/cloudevents${Array.isArray(body) ? '-batch' : ''}+json`, ...headers },
});

const services = (scene) => `/apis/serving.knative.dev/v1/namespaces/${scene.namespace}/services`;
const serviceRef = (name) => ({ apiVersion: 'serving.knative.dev/v1', kind: 'Service', name });
const template = (env = [], more = {}) => ({ spec: { containers: [{ command: [echo], env }], ...more } });
const isReady = (status, more) => (
  { status: { conditions: (all) => all?.some((x) => x.type === 'Ready' && x.status === status && (more?.(x) ?? true)) } });

async function writeService(scene, name = 'echo', more = {}) {
  const { apiVersion, kind } = serviceRef(name);
  has(await scene.http('POST', services(scene),
    { apiVersion, kind, metadata: { name }, spec: { template: template([], more) } }), { status: 201 });
}

async function startService(scene, name = 'echo', more = {}) {
  await writeService(scene, name, more);
  await until(() => scene.get(`${services(scene)}/${name}`), isReady('True'));
}

/** Starts a Service that is bound to a sink, and returns its K_SINK. */
async function sinkUrlFor(scene, sink, name = 'sender') {
  const apiVersion = 'sources.knative.dev/v1';
  has(await scene.http('POST', `/apis/${apiVersion}/namespaces/${scene.namespace}/sinkbindings`,
    { apiVersion, kind: 'SinkBinding', metadata: { name }, spec: { subject: serviceRef(name), sink } }), { status: 201 });
  await startService(scene, name);
  return until(async () => (await visit(scene, '/', { headers: { host: hostOf(scene, name) } })).body.sink);
}

const open = onOneNode('a Service on a node that checks nobody',
  ['--program-dir', programs, '--public-url', 'http://events.own.example.com']);

open('has no public host while it is cluster-local', async (scene) => {
  await startService(scene);
  const label = (value) => scene.http('PATCH', `${services(scene)}/echo`,
    { metadata: { labels: { 'networking.knative.dev/visibility': value } } }, { 'content-type': 'application/merge-patch+json' });
  const inner = `echo.${scene.namespace}.svc.cluster.local`;
  has(await label('cluster-local'), { status: 200, headers: { warning: undefined } });
  await until(() => scene.get(`${services(scene)}/echo`), { status: { url: `http://${inner}` } });
  has(await visit(scene), { status: 404 });
  has(await visit(scene, '/', { headers: { host: inner } }), { status: 200 });
  await label(null);
  await until(() => visit(scene), { status: 200 });
});

open('gets every method and path, and only at its own host', async (scene) => {
  await startService(scene);
  const host = hostOf(scene);
  for (const [method, url] of [['GET', '/metrics'], ['GET', '/console'], ['POST', '/v1/sink'],
    ['PURGE', '/a%20b?c=d&&e'], ['DELETE', `${services(scene)}/echo`], ['OPTIONS', '/']])
    has(await visit(scene, url, { method }), { status: 200, body: { method, url, headers: { host } } });
  for (const other of [`${host.toUpperCase()}.:81`, `echo.${scene.namespace}.svc.cluster.local`])
    has(await visit(scene, '/livez', { headers: { host: other } }), { body: { headers: { host: other } } });
  for (const other of ['localhost', `www.${host}`, `${host}.test`, `echo.${scene.namespace}`])
    has(await visit(scene, '/none', { headers: { host: other } }), { status: 404 });
  has(await visit(scene, '/', { headers: { host: hostOf(scene, 'other') } }),
    { status: 404, body: { detail: /runs no Service with the host other\./ } });
  assert.match(await scene.get('/metrics'), /eventd_http_requests_total\{route="\{service\}",verb="create",code="200"\}/);

  has(await scene.http('DELETE', `${services(scene)}/echo`), { status: 200 });
  await until(() => visit(scene), { status: 404 });
});

open('never takes the host of the node or of a channel', async ({ t, node }) => {
  const scene = new Scene(t, node, 'own');
  await Promise.all([startService(scene, 'events'), startService(scene, 'c-channel'), scene.createChannel()]);
  has(await visit(scene, '/none', { headers: { host: 'events.own.example.com' } }), { status: 404 });
  has(await visit(scene, '/none', { headers: { host: 'events.own.svc.cluster.local' } }), { status: 200 });
  has(await post(`${node.url}/`, event(1), { host: 'c-channel.own.svc.cluster.local' }), { status: 202 });
  await scene.holds('c', [{ id: '1' }]);

  // The same holds for deliveries, and each of the two stays within reach.
  has(await visit(scene, '/', { headers: { host: hostOf(scene, 'c-channel') } }), { status: 200 });
  const toChannel = await sinkUrlFor(scene, { ref: channelRef('c') }, 'c-kn-channel');
  has(await post(toChannel, event(2)), { status: 202 });
  has(await post(await sinkUrlFor(scene, { ref: serviceRef('c-channel') }), event(3)), { status: 200 });
  await scene.createChannel('first');
  await scene.create('Subscription', 'sub',
    { spec: { channel: channelRef('first'), subscriber: { ref: channelRef('c') } } }, { start: 'earliest' });
  await scene.publish([event(4)], 'first');
  await scene.holds('c', [{ id: '1' }, { id: '2' }, { id: '4' }]);
});

open('is behind a correct proxy', async (scene) => {
  await startService(scene);
  const body = 'x'.repeat(200_000);
  const answer = await visit(scene, '/?access_token=its-own', {
    method: 'PUT', body,
    headers: {
      'transfer-encoding': 'chunked', connection: 'x-hop', 'x-hop': '1', upgrade: 'h2c', 'x-kept': '1',
      'content-encoding': 'gzip', 'x-forwarded-for': '192.0.2.1', 'x-forwarded-host': 'a', 'kn-namespace': 'a',
      authorization: 'Basic its-own',
    },
  });
  has(answer, { status: 200, body: { url: '/?access_token=its-own', body } });
  has(answer.headers, { 'set-cookie': ['a=1', 'b=2'], 'x-secret': undefined });
  has(answer.body.headers, {
    'x-kept': '1', 'x-hop': undefined, upgrade: undefined, 'kn-namespace': undefined,
    'content-length': '200000', 'content-encoding': 'gzip', authorization: 'Basic its-own',
    'x-forwarded-for': '192.0.2.1, 127.0.0.1', 'x-forwarded-host': hostOf(scene), 'x-forwarded-proto': 'http',
  });
  has(await visit(scene, '/', { method: 'HEAD' }), { status: 200, headers: { 'content-length': '77' } });
  for (const status of [204, 304])
    has(await visit(scene, `/?status=${status}`), { status, headers: { 'content-length': undefined } });
  for (const status of [302, 404, 503])
    has(await visit(scene, `/?status=${status}`), { status, body: { method: 'GET' } });
  has(await visit(scene, '/', { headers: { connection: 'upgrade', upgrade: 'websocket' } }), { status: 501 });
  has(await visit(scene, '/', { method: 'POST', headers: { 'content-length': 2 << 20 } }), { status: 413 });
});

open('is never sent a request twice, and its failures have a cause', async (scene) => {
  await Promise.all([startService(scene), startService(scene, 'slow', { timeoutSeconds: 1 })]);
  const { count } = (await visit(scene)).body;
  has(await visit(scene, '/?hang-up', { method: 'POST' }),
    { status: 502, body: { detail: /the Service \w+\/echo has not answered: ./ } });
  has(await visit(scene), { body: { count: count + 2 } });
  for (const status of [200, 404]) {
    has(await visit(scene, `/?status=${status}&bytes=8388608`), { status, body: (x) => x.length === 8 << 20 });
    has(await visit(scene, `/?status=${status}&bytes=8388609`), { status: 502, body: { detail: /larger/ } });
  }
  has(await visit(scene, '/?silence', { headers: { host: hostOf(scene, 'slow') } }), { status: 504 });

  await writeService(scene, 'gone', { containers: [{ command: [join(programs, 'gone')] }] });
  await until(() => visit(scene, '/', { headers: { host: hostOf(scene, 'gone') } }),
    { status: 502, body: { detail: /does not run/ } });
});

test('a Service that hangs leaves room for the requests to others', async (t) => {
  const scene = new Scene(t, await launch(t, ['--program-dir', programs]));
  await Promise.all([startService(scene), startService(scene, 'slow')]);
  const upload = (path, name) => visit(scene, path,
    { method: 'POST', body: 'x'.repeat(1e6), headers: { host: hostOf(scene, name) } });
  has(await Promise.any(Array.from({ length: 30 }, () => upload('/?silence', 'slow'))),
    { status: 503, body: { detail: /too many requests are waiting for it/ } });
  has(await upload('/?bytes=1', 'echo'), { status: 200 });
});

open('serves its own pages to a browser, and they cannot use the node', async (scene) => {
  await startService(scene);
  const origin = `http://${hostOf(scene)}`;
  const from = (more, path = '/') => visit(scene, path, { headers: { 'user-agent': 'Mozilla/5.0', ...more } });
  has(await from({}), { status: 200 });
  has(await from({ origin }), { status: 200, headers: { 'access-control-allow-origin': undefined } });
  has(await from({ origin: 'http://foreign.example' }), { status: 403 });
  has(await from({ origin, host: new URL(scene.node.url).host }, '/version'), { status: 403 });
  has(await from({ origin: 'http://a.b.example.com', host: 'a.b.example.com' }, '/version'), { status: 403 });
});

open('posts events to a channel by its K_SINK, in every mode', async (scene) => {
  await scene.createChannel();
  const url = await sinkUrlFor(scene, { ref: channelRef('c') });
  const binary = { 'ce-specversion': '1.0', 'ce-id': '0', 'ce-source': '/a', 'ce-type': 'a' };
  has(await send(url, { method: 'POST', headers: binary }), { status: 202 });
  has(await post(url, event(1)), { status: 202 });
  has(await post(url, events(3, 2)), { status: 202 });
  has(await post(url, {}), { status: 400 });
  await scene.holds('c', ['0', '1', '2', '3', '4'].map((id) => ({ id })));
});

open('posts to a member of a Group by its K_SINK', async (scene) => {
  const member = await scene.endpoint('a');
  const url = await sinkUrlFor(scene, { ref: { apiVersion: 'eventd.dev/v1', kind: 'Group', name: 'g' } });
  const answer = post(url, event(1));
  (await member.next({ headers: { 'ce-id': '1' } })).reply(204);
  has(await answer, { status: (x) => x < 300 });
});

open('gets the status and the reply of a sink that is a Service', async (scene) => {
  await startService(scene);
  const url = await sinkUrlFor(scene, { ref: serviceRef('echo') });
  has(await post(url, event(1)), {
    status: 200, headers: { 'ce-type': 'echo' },
    body: { headers: { 'ce-id': '1', 'kn-namespace': scene.namespace } },
  });
  has(await post(url, [event(1), event(2, { status: '418' }), event(3)]),
    { status: 418, body: { detail: /has not taken event 2 of 3/ } });
  has(await send(url), { status: 405 });
  for (const wrong of [url.slice(0, -1), url.replace('=', '=A'), url.split('?')[0]])
    has(await post(wrong, event(1)), { status: 403 });
});

const checked = onSecuredNode('a Service on a node that checks its callers', ['--program-dir', programs]);
const ruleFor = (verbs, resource, more) => (
  { verbs, apiGroups: ['serving.knative.dev'], resources: [resource], ...more });

async function holderOf(admin, role) {
  const user = await admin.account(role);
  await admin.create('RoleBinding', role, bindingOf('ClusterRole', role, user.subject));
  await admin.settle();
  return user;
}

checked('needs services/proxy, and never sees a token', async (admin) => {
  await startService(admin);
  const user = await admin.account('user', [ruleFor(['create'], 'services/proxy', { resourceNames: ['echo'] })]);
  const other = await admin.account('other', [ruleFor(['create'], 'services/proxy', { resourceNames: ['b'] })]);
  for (const [who, status] of [[admin.as(), 401], [await holderOf(admin, 'view'), 403], [other, 403],
    [await holderOf(admin, 'edit'), 200], [user, 200]])
    has(await visit(who, '/healthz'), { status });
  await admin.audited({ user: other.name, verb: 'create', resource: 'services', subresource: 'proxy', name: 'echo' });

  const brief = await admin.tokenFor('user', 300);
  const answers = [
    await visit(user, '/?a=1&b=2', { method: 'POST' }),
    await visit(admin, '/?a=1&b=2', { headers: { 'impersonate-user': user.name } }),
    await visit(admin.as(), `/?a=1&access_token=${brief}&b=2`, { headers: { referer: `/?access_token=${brief}` } }),
  ];
  for (const answer of answers) {
    has(answer, { status: 200, body: { url: '/?a=1&b=2', headers: { 'x-forwarded-proto': 'https' } } });
    assert.doesNotMatch(JSON.stringify(answer.body), /authorization|impersonate|access_token/);
  }
  assert.ok(!admin.node.audit('changes').some((x) => x.subresource === 'proxy'));
});

checked('starts only if the author of its template may write ContainerSources', async (admin) => {
  const editor = await holderOf(admin, 'edit');
  const path = `${services(admin)}/echo`;
  const change = async (who, value) => has(await who.http('PATCH', path,
    { spec: { template: template([{ name: 'A', value }]) } },
    { 'content-type': 'application/merge-patch+json' }), { status: 200 });
  await writeService(editor);
  await until(() => admin.get(path), isReady('False', (x) => /ContainerSources/.test(x.message)));
  has(await admin.get(admin.pathOf('Pod')), { items: [] });
  has(await visit(admin), { status: (x) => x >= 400 });

  await admin.grant('runner', editor.subject, ['create containersources']);
  await change(editor, '1');
  await until(() => visit(editor), { status: 200 });
});

checked('takes events from another namespace only with a role', async (admin) => {
  const sender = admin.in(`${admin.namespace}-sender`);
  await startService(admin);
  const url = await sinkUrlFor(sender, { uri: `http://echo.${admin.namespace}.svc.cluster.local` });
  has(await post(url, event(1)), { status: 502, body: { detail: /cannot create resource "services\/proxy"/ } });
  await admin.audited({ user: `system:serviceaccount:${sender.namespace}:default`, subresource: 'proxy' });
  await admin.grant('sender', { kind: 'ServiceAccount', namespace: sender.namespace, name: 'default' },
    [ruleFor(['create'], 'services/proxy')]);
  has(await post(url, event(1)), { status: 200 });

  // The token is good for nothing else, and is never written down.
  const token = new URL(url).searchParams.get('access_token');
  has(await admin.as(token).whoami(), { status: 401 });
  has(await post(url.replace('/sink', '/sink/more'), event(1)), { status: 401 });
  has(await post(`${url}A`, event(1)), { status: 403 });
  await admin.audited({ path: '/v1/sink' });
  const audit = join(admin.node.dir, 'audit');
  for (const file of readdirSync(audit))
    assert.ok(!readFileSync(join(audit, file), 'utf8').includes(token));
  assert.ok(!JSON.stringify(await admin.get(sender.pathOf('Pod'))).includes(token));
});

test('every node of a cluster takes a Service, and requests for it', async (t) => {
  const { nodes } = await startSecuredCluster(t, ['--program-dir', programs]);
  const admin = new User(t, nodes[0]);
  await Promise.all(nodes.map((node, i) => startService(new User(t, node), `s${i}`)));
  for (const node of nodes)
    for (const name of ['s0', 's1', 's2'])
      await until(() => visit(new User(t, node), '/', { method: 'POST', body: 'a', headers: { host: hostOf(admin, name) } }),
        { status: 200, body: { body: 'a' } });
});

test('a container reaches its K_SINK, and nothing else on that port',
  { skip: canRunContainers() !== true && canRunContainers() }, async (t) => {
    const node = await launch(t,
      ['--container-runtime', 'podman', '--allow-image', imagePrefix, '--connections-per-address-max', '1']);
    t.after(removeImages);
    const scene = new Scene(t, node);
    // All containers have one address, so its limit must not count for the idle connection.
    const image = makeImage('sink', {
      script: `port=\${K_SINK##*:}; sleep 600 | nc host.containers.internal \${port%%/*} &
        until netstat -tn | grep -q ESTABLISHED; do sleep 0.05; done
        wget -q -O - --header 'ce-specversion: 1.0' --header 'ce-id: 1' --header 'ce-type: a' \\
        --header "ce-source: $K_SINK" --post-data x "$K_SINK" && exec sleep 600`,
    });
    await scene.createChannel();
    await scene.create('ContainerSource', 's',
      { spec: { template: { spec: { containers: [{ image }] } }, sink: { ref: channelRef('c') } } });
    const [{ source }] = await scene.holds('c', [{ id: '1' }]);
    const url = new URL(source);
    assert.equal(url.hostname, 'host.containers.internal');
    url.hostname = '127.0.0.1';
    assert.notEqual(url.origin, node.url);

    const upgrade = { connection: 'upgrade', upgrade: 'websocket', 'sec-websocket-version': '13' };
    for (const host of [new URL(node.url).host, 'c-kn-channel.npm.svc.cluster.local'])
      for (const path of ['/', '/npm/c', '/livez', '/v1/ws', scene.pathOf('Secret'), '/v1/sink/x'])
        for (const [method, headers] of [['GET'], ['POST'], ['OPTIONS', { origin: node.url }], ['GET', upgrade]])
          has(await send(url.origin + path + url.search, { method, headers: { host, ...headers } }),
            { status: 404, body: { detail: /only at a K_SINK/ } });
    has(await post(url.href, event(2), { host: 'other-kn-channel.npm.svc.cluster.local' }), { status: 202 });
    await scene.holds('c', [{ id: '1' }, { id: '2' }]);
    node.child.kill('SIGTERM');
    has(await inTime(node.ended, 'the stop'), [0, null]);
  });

test('the digest of another image does not run under an allowed name',
  { skip: canRunContainers() !== true && canRunContainers() }, async (t) => {
    const name = `${imagePrefix}allowed`;
    const node = await launch(t, ['--container-runtime', 'podman', '--allow-image', name]);
    t.after(removeImages);
    const scene = new Scene(t, node);
    for (const each of ['allowed', 'other']) {
      const image = makeImage(each, { script: 'exec httpd -f -p $PORT' });
      const digest = execFileSync('podman', ['image', 'inspect', '--format={{.Digest}}', image]);
      // Kubernetes allows such a name for a variable.
      const env = [{ name: '.a-b', value: '1' }];
      await writeService(scene, each, { containers: [{ image: `${name}:1@${String(digest).trim()}`, env }] });
    }
    await until(() => scene.get(`${services(scene)}/allowed`), isReady('True'));
    await until(() => scene.get(`${services(scene)}/other`),
      // podman 5 does not find the image under that name at all.
      isReady('False', (x) => /digest is that of another image|is not on this node/.test(x.message)));
    node.child.kill('SIGTERM');
    has(await inTime(node.ended, 'the stop'), [0, null]);
  });

test('a kill of eventd does not cut a command of the container runtime short', async (t) => {
  const runtime = join(programs, 'runtime');
  writeFileSync(runtime, `#!/bin/sh
test "$1" = create || exit 0
touch "$0.begun"
while test -d /proc/$PPID; do sleep 0.05; done
touch "$0.ended"
`, { mode: 0o755 });
  const node = await launch(t, ['--container-runtime', runtime, '--allow-image', imagePrefix]);
  await writeService(new Scene(t, node), 's', { containers: [{ image: `${imagePrefix}none` }] });
  await until(() => existsSync(`${runtime}.begun`));
  node.child.kill('SIGKILL');
  await until(() => existsSync(`${runtime}.ended`));
});
