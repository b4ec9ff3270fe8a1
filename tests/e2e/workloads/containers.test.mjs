// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// A container sees what it would see in Kubernetes: its neighbours, its mounts and its stop signal.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { root } from '../support/client_tools.mjs';
import { canRunContainers, imagePrefix, makeImage, podman, removeImages, runtime } from '../support/containers.mjs';
import { bearer, freePort, inTime, launch, soakOnly } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { PodScene } from '../support/pod_scene.mjs';
import { manifest } from '../support/scene.mjs';
import { User, launchSecured, newFolder, startSecuredCluster } from '../support/secured.mjs';

const skip = canRunContainers() !== true && canRunContainers();
const registry = process.env.TEST_REGISTRY;
const withServers = { skip: skip || (!registry && 'tools/soak runs it, in tests/containers/runtimes') };
const sinkPort = await freePort();
const flags = ['--container-runtime', runtime, '--allow-image', imagePrefix];

// Its server runs the body of a request as a script, or shows the headers.
const image = skip || makeImage('shell', {
  script: 'exec httpd -f -p $PORT -h /www',
  files: {
    'www/index.html': 'hello',
    'www/cgi-bin/run': '#!/bin/sh\nprintf "Content-Type: text/plain\\r\\n\\r\\n"; sh -c "$(cat)" 2>&1',
    'etc/app/default.conf': '', 'etc/empty/default.conf': '', 'etc/one/default.conf': '', 'data/old': '',
  },
  changes: ['STOPSIGNAL SIGQUIT'],
});
after(removeImages);

/** Runs `use(scene)`, and stops the nodes, so that they remove their containers. */
async function on(t, starting, use, Kind = User) {
  const started = await starting;
  const nodes = started.nodes ?? [started];
  try {
    await use(new Kind(t, nodes[0], 'shop'));
  } finally {
    for (const { child } of nodes) if (!child.killed) child.kill('SIGTERM');
    await inTime(Promise.all(nodes.map((x) => x.ended)), 'the stop');
  }
}

async function visit({ node, token }, name, path, body) {
  const request = node.url.startsWith('https') ? tlsRequest : plainRequest;
  const headers = { host: `${name}.shop.example.com`, ...bearer(token) };
  const answer = await inTime(new Promise((resolve, reject) => {
    request(node.url + path, { method: body ? 'POST' : 'GET', headers, servername: 'localhost', agent: false }, resolve)
      .on('error', reject).end(body);
  }), path);
  return (await text(answer)).trim();
}

const inFront = (scene, script) => visit(scene, 'front', '/cgi-bin/run', script);
const get = (scene, url) => inFront(scene, `wget -qO- ${url}`);
const publish = (scene, id, url) => get(scene, `${url} --post-data x --header ce-id:${id} \
  --header ce-type:a --header ce-source:s --header ce-specversion:1.0`);
const servicePath = (scene, name) => `/apis/serving.knative.dev/v1/namespaces/${scene.namespace}/services/${name}`;
const apply = async (scene, path, body) => has(await scene.http('PATCH', `${path}?fieldManager=test`, body,
  { 'content-type': 'application/apply-patch+yaml' }), { status: (x) => x < 300 });
const isReady = (scene, name) => until(() => scene.get(servicePath(scene, name)),
  { status: { conditions: (all) => all?.some((x) => x.type === 'Ready' && x.status === 'True') } });

async function serve(scene, name, container, pod) {
  const spec = { containers: [{ image, ...container }], terminationGracePeriodSeconds: 0, ...pod };
  await apply(scene, servicePath(scene, name),
    { apiVersion: 'serving.knative.dev/v1', kind: 'Service', metadata: { name }, spec: { template: { spec } } });
  return isReady(scene, name);
}

const withSinkPort = [...flags, '--sink-listen', `0.0.0.0:${sinkPort}`];
test('a container reaches its neighbours by each name, but not the API', { skip }, (t) => on(t, launch(t, withSinkPort), async (scene) => {
  const env = [];
  for (const [kind, name] of [['Broker', 'b'], ['Channel', 'c']]) {
    await scene.create(kind, name);
    env.push({ name, value: (await scene.becomes(kind, name, { type: 'Ready', status: 'True' })).status.address.url });
  }
  await serve(scene, 'front', { env, ports: [{ containerPort: 80 }], securityContext: { runAsUser: 1000 } });
  const { status } = await serve(scene, 'stock'); // It is younger than its caller.
  for (const url of [status.address.url, status.url, 'stock', 'STOCK.shop', 'stock.shop.svc',
    'stock:8080', 'stock --header Host:another', '"stock/?a[0]=b|c"'])
    assert.equal(await get(scene, url), 'hello', url);
  has(await get(scene, 'stock/cgi-bin/run --post-data env'), /K_SERVICE=stock/);

  const ingress = 'broker-ingress.knative-eventing.svc.cluster.local';
  for (const [i, url] of ['$c', 'c-kn-channel.shop.svc.cluster.local', '$b', `${ingress}/shop/b`].entries())
    assert.doesNotMatch(await publish(scene, i, url), /wget/, url);
  await scene.holds('c', [{ id: '0' }, { id: '1' }]);
  has(await scene.get('brokers/b/events'), [{ id: '2' }, { id: '3' }]);
  for (const path of [scene.pathOf('Secret'), '/v1/namespaces/shop/channels/c/events', '/metrics'])
    has(await get(scene, ingress + path), /404/);
  has(await get(scene, `${scene.node.url}/metrics`), /refused/);

  await new PodScene(t, scene.node, 'shop').deploy({ image }, { terminationGracePeriodSeconds: 0 });
  has(await scene.http('POST', scene.pathOf('Service'), manifest('Service', 'sales-channel',
    { spec: { selector: { app: 'shop' }, ports: [{ port: 8080 }, { port: 9090 }] } })), { headers: { warning: /9090 has no effect/ } });
  await until(() => get(scene, 'sales-channel:8080'), 'hello');
  has(await get(scene, 'sales-channel:9090'), /404/);
  await scene.create('Service', 'second', { spec: { selector: { app: 'shop' }, ports: [{ port: 80, targetPort: 9090 }] } });
  await until(() => visit(scene, 'second', '/'), /serves only one port/);

  // A node that stops lets a request finish, also if that needs a neighbour.
  const last = inFront(scene, `touch /tmp/begun; port=${sinkPort}
    while nc host.containers.internal $port -e true 2>&-; do sleep 0.05; done; wget -qO- stock`);
  await until(() => inFront(scene, 'ls /tmp'), /begun/);
  scene.node.child.kill('SIGTERM');
  assert.equal(await last, 'hello');
}));

test('a container has the rights of its ServiceAccount, and no more', { skip }, (t) => on(t, launchSecured(t, flags), async (admin) => {
  const channel = 'c-kn-channel.shop.svc';
  for (const scene of [admin, admin.in('other')]) await scene.createChannel();
  const { subject } = await admin.account('clerk');
  await serve(admin, 'front', {}, { serviceAccountName: 'clerk' });
  for (const more of ['', `--header 'Authorization: Bearer ${admin.token}'`]) {
    has(await publish(admin, 1, `${channel} ${more}`), /403/);
    has(await get(admin, `front ${more}`), /403/);
  }
  await admin.audited({ user: 'system:serviceaccount:shop:clerk' });
  await admin.grant('clerk', subject, ['create channels/events',
    { verbs: ['create'], apiGroups: ['serving.knative.dev'], resources: ['services/proxy'] }]);
  await publish(admin, 2, channel);
  await admin.holds('c', [{ id: '2' }]);
  has(await get(admin, 'front/cgi-bin/run?access_token=own --post-data env'), /QUERY_STRING=access_token=own/);
  has(await publish(admin, 3, 'c-kn-channel.other.svc'), /403/);
  await admin.http('DELETE', admin.pathOf('ServiceAccount', 'clerk'));
  await admin.settle();
  has(await publish(admin, 4, channel), /403/);
}));

async function changeShopUnderLoad(scene) {
  const folder = join(root, 'docs/examples/shop');
  const built = `${imagePrefix}shop:${process.pid}`;
  podman('build', '--build-arg', `BASE=${makeImage('base')}`, '--tag', built, folder);
  scene.t.after(() => podman('rmi', '--force', '--no-prune', built));
  const applyAll = async (yaml) => {
    for (const part of yaml.replaceAll('localhost/shop', built).split('---\n')) {
      const [, kind, name] = /^kind: (\w+)\nmetadata: \{name: (\w+)/m.exec(part);
      await apply(scene, kind === 'Service' ? servicePath(scene, name) : scene.pathOf(kind, name), part);
    }
  };
  const yaml = readFileSync(join(folder, 'shop.yaml'), 'utf8');
  await applyAll(yaml);
  for (const name of ['front', 'stock']) await isReady(scene, name);

  const answers = [];
  let [orders, isOver] = [0, false];
  const load = Promise.all(range(3).map(async () => {
    while (!isOver) answers.push(await visit(scene, 'front', `/cgi-bin/order?${orders++}`).catch(String));
  }));
  try {
    await until(() => answers.at(-1), 'reserved in Bonn for 12 EUR');
    await applyAll(yaml.replace('Bonn', 'Rome').replace('12 EUR', '13 EUR'));
    await until(() => answers.at(-1), 'reserved in Rome for 13 EUR');
    await until(async () => (await scene.get(scene.pathOf('Pod'))).items.length, 2);
  } finally {
    isOver = true;
    await load;
  }
  assert.deepEqual(answers.filter((x) => !x.startsWith('reserved')), []);
  has(await scene.http('GET', 'brokers/orders/events'), { headers: { 'eventd-end-offset': String(orders) } });
  scene.t.diagnostic(`${orders} orders`);
}

for (const [where, start, options] of [['an open node', launch], ['a secured node', launchSecured],
  ['three secured nodes', startSecuredCluster, soakOnly]])
  test(`the shop is changed under load without a failed request, on ${where}`,
    { ...options, skip: skip || options?.skip }, (t) => on(t, start(t, flags), changeShopUnderLoad));

test('a mount hides a folder, an emptyDir is writable, and the image chooses its stop signal', { skip },
  (t) => on(t, launch(t, flags), async (scene) => {
    await scene.createChannel();
    await scene.create('ConfigMap', 'site', { data: { site: 'a', inner: 'hidden' } });
    const say = (id) => `wget -qO /dev/null c-kn-channel --post-data x --header ce-id:${id} \
      --header ce-type:a --header ce-source:s --header ce-specversion:1.0`;
    const mounts = [['site', '/etc/app/inner'], ['site', '/etc/app'], ['site', '/etc/one/site', 'site'],
      ['none', '/etc/empty'], ['data', '/data'], ['cache', '/etc/app/cache']];
    await scene.deploy({
      image, securityContext: { runAsUser: 1000 },
      volumeMounts: mounts.map(([name, mountPath, subPath]) => ({ name, mountPath, subPath })),
      command: ['sh', '-c', `${say('first')}; trap '${say('quit')}; exit' QUIT; touch /data/new /etc/app/cache/new
        cd /etc; echo $(find /data app empty one -type f | sort) $(cat app/site); while :; do sleep 0.1; done`],
    }, {
      volumes: [{ name: 'site', configMap: { name: 'site', defaultMode: 0o400 } },
        { name: 'none', configMap: { name: 'none', optional: true } },
        { name: 'data', emptyDir: {} }, { name: 'cache', emptyDir: {} }],
    });
    await scene.pod({ log: /^\/data\/new app\/cache\/new app\/inner\/inner app\/inner\/site app\/site one\/default.conf one\/site a$/m });
    await scene.http('DELETE', `${scene.path}/d`);
    await scene.holds('c', [{ id: 'first' }, { id: 'quit' }]);
  }, PodScene));

test('a limit or a network that the runtime cannot provide gives a warning', { skip }, (t) => {
  const weak = join(newFolder(t), 'runtime');
  writeFileSync(weak, `#!/bin/bash
    [ $1 = run ] && exit 1
    [[ $1 = info || $3 = *ResolvConfPath* ]] || exec ${runtime} "$@"
    ${runtime} "$@" | sed s/memory//\\;s/resolv.conf/none/`, { mode: 0o755 });
  return on(t, launch(t, ['--container-runtime', weak, '--allow-image', imagePrefix]), async (scene) => {
    const warning = /cannot enforce the limit of memory.*cannot reach Services/;
    has(await serve(scene, 'front'), { status: { eventd: { warning } } });
    has(await scene.get(scene.pathOf('Pod')), { items: [{ status: { eventd: { warning } } }] });
    assert.equal(await visit(scene, 'front', '/'), 'hello');
  });
});

test('other names go to the name server of the machine', withServers, (t) => on(t, launch(t, flags), async (scene) => {
  await serve(scene, 'front');
  for (const name of ['db', 'db.corp.test'])
    has(await inFront(scene, `ping -c1 -w1 ${name}`), /192\.0\.2\.7/);
  has(await get(scene, 'nobody'), /bad address/);
}));

test('imagePullSecrets log in at a registry', withServers, (t) => on(t, launch(t, [...flags, '--allow-image', registry]), async (scene) => {
  const hidden = `${registry}/shell:1`;
  podman('tag', image, hidden);
  podman('login', '--username=ann', '--password=ann', registry);
  podman('push', hidden);
  podman('logout', registry);
  podman('rmi', hidden);
  const login = (name, password) => scene.create('Secret', name, {
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': JSON.stringify({ auths: { [registry]: { username: 'ann', password } } }) },
  });
  await login('old', 'wrong');
  assert.equal(await scene.deploy({ image: hidden }, { imagePullSecrets: [{ name: 'old' }, { name: 'new' }] }), '');
  await scene.pod({ status: /Secret old: .*auth.*Secret new: it does not exist/ });
  await login('new', 'ann');
  await scene.pod({ ready: true });
}, PodScene));
