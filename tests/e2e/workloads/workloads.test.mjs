// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Deployments, SinkBindings and JobSinks, with programs and with images.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import {
  canRunContainers, imagePrefix, limitWarnings, makeImage, podman, removeImages,
} from '../support/containers.mjs';
import { launch, patientServer } from '../support/fixture.mjs';
import { Inbox, has, pluck, until } from '../support/inbox.mjs';
import { Scene, channelRef, event, events, onOneNode } from '../support/scene.mjs';

const programs = mkdtempSync(join(tmpdir(), 'eventd-programs-'));
after(() => rmSync(programs, { recursive: true }));

function program(name, text) {
  writeFileSync(join(programs, name), text, { mode: 0o755 });
  return join(programs, name);
}

// It prints its sink, and the id of each event.
const display = program('display', `#!${process.execPath}
console.log('sink', process.env.K_SINK, process.env.K_CE_OVERRIDES, process.env.POD);
require('http').createServer((request, response) => {
  console.log('got', request.headers['ce-id']);
  request.resume().on('end', () => response.end());
}).listen(process.env.PORT ?? 0, '127.0.0.1');
`);

// It sends its event to the URL in its argument, and ends with the code in the answer.
const job = program('job', `#!/bin/sh
echo "event in $2"
exit "$(curl -sS --data-binary "@$K_EVENT_PATH/event" "$1")"
`);

const apis = {
  Deployment: 'apps/v1',
  JobSink: 'sinks.knative.dev/v1alpha1',
  SinkBinding: 'sources.knative.dev/v1',
  ContainerSource: 'sources.knative.dev/v1',
};
const pod = (container, more) => (
  { metadata: { labels: { app: 'a' } }, spec: { containers: [{ name: 'main', ...container }], ...more } });
const deployment = (template, more) => (
  { spec: { selector: { matchLabels: { app: 'a' } }, template, ...more } });

class Workloads extends Scene {
  pathOf(kind, name) {
    const all = `/apis/${apis[kind]}/namespaces/${this.namespace}/${kind.toLowerCase()}s`;
    return apis[kind] ? all + (name ? `/${name}` : '') : super.pathOf(kind, name);
  }

  post(kind, name, fields, settings) {
    return super.post(kind, name, { ...apis[kind] && { apiVersion: apis[kind] }, ...fields }, settings);
  }

  becomes(kind, name, condition) {
    return until(async () => (await this.get(this.pathOf(kind, name))).status?.conditions
      ?.find((x) => x.type === (condition.type ?? 'Ready')), condition);
  }

  async pods() {
    return (await this.get(this.pathOf('Pod'))).items;
  }

  /** Waits until the logs of all Pods together fit the pattern. */
  logs(pattern) {
    const logOf = (x) => this.http('GET', `${this.pathOf('Pod', x.metadata.name)}/log`);
    return until(async () => pluck(await Promise.all((await this.pods()).map(logOf)), 'bytes').join(''),
      pattern);
  }

  /** Creates a JobSink, and returns a function that sends events to it. */
  async jobSink(spec, settings) {
    await this.create('JobSink', 'j', { spec: { job: { spec } } }, settings);
    await this.becomes('JobSink', 'j', { status: 'True' });
    return (batch) => this.publish(batch, 'jobsinks/j');
  }

  /** A JobSink whose runs wait until the test ends them with `exit(code)`. */
  async controlledJobs(spec, settings) {
    const runs = new Inbox();
    const server = patientServer(async (request, response) => {
      const text = await request.toArray().catch(() => undefined);
      if (text) runs.add({ ...JSON.parse(text.join('')), exit: (code) => response.end(String(code)) });
    });
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
    this.t.after(() => {
      server.close();
      server.closeAllConnections();
    });
    const args = [`http://127.0.0.1:${server.address().port}`, '$(K_EVENT_PATH)'];
    runs.send = await this.jobSink({ template: pod({ command: [job], args }), ...spec }, settings);
    return runs;
  }

  /** Sends the events of the channel to the Deployment, through a `v1` Service. */
  async deliverToDeployment(targetPort) {
    await this.create('Service', 'a', { spec: { selector: { app: 'a' }, ports: [{ port: 80, targetPort }] } });
    await this.createChannel();
    const ref = { apiVersion: 'v1', kind: 'Service', name: 'a' };
    await this.create('Subscription', 'a',
      { spec: { channel: channelRef('c'), subscriber: { ref } } }, { start: 'earliest' });
  }
}

const it = onOneNode('workloads with programs', ['--program-dir', programs], launch, Workloads);

it('a ContainerSource keeps its program after a refused change, but not with another sink', async (s) => {
  await s.createChannel();
  await s.create('ContainerSource', 'a', { spec: { sink: { ref: channelRef('c') }, template: pod({ command: [display] }) } });
  await s.becomes('ContainerSource', 'a', { status: 'True' });
  const [{ metadata: { name } }] = await until(() => s.pods(), [{ status: { containerStatuses: [{ ready: true }] } }]);
  for (const [container, message] of [[{ command: ['/bin/sh'] }, /--program-dir.*stays in effect/],
    [{ command: [join(programs, 'typo')] }, /typo.*stays in effect/],
    [{ image: 'a' }, /--container-runtime.*stays in effect/],
    [{ command: [display], envFrom: [{ secretRef: { name: 'late' } }] }, /late.*stays in effect/]]) {
    await s.patch('ContainerSource', 'a', { spec: { template: pod(container) } });
    await s.becomes('ContainerSource', 'a', { status: 'False', message });
    has(await s.get(s.pathOf('Pod', name)), { status: { containerStatuses: [{ ready: true, restartCount: 0 }] } });
  }
  await s.create('Secret', 'late', { stringData: { POD: 'second' } });
  await s.logs(/second/);
  await s.becomes('ContainerSource', 'a', { status: 'True' });
  await s.patch('ContainerSource', 'a', { spec: { template: pod({ command: ['/bin/sh'] }) } });
  await s.patch('Secret', 'late', { stringData: { POD: 'third' } });
  await s.logs(/third/);
  await s.becomes('ContainerSource', 'a', { status: 'False', message: /stays in effect/ });
  await s.patch('ContainerSource', 'a', { spec: { sink: { ref: channelRef('missing') } } });
  await until(() => s.pods(), []);
});

it('a Service keeps its Deployment if a template with other labels fails', async (s) => {
  const labelled = (version, container) => ({ ...pod(container), metadata: { labels: { app: 'a', version } } });
  await s.create('Deployment', 'a', deployment(labelled('1', { command: [display] })));
  await s.deliverToDeployment();
  has(await s.patch('Service', 'a', { spec: { selector: { version: '1' } } }), { status: 200 });
  await s.becomes('Deployment', 'a', { type: 'Progressing', reason: 'NewReplicaSetAvailable' });
  await s.patch('Deployment', 'a', { spec: { template: labelled('2', { command: [join(programs, 'missing')] }) } });
  await s.becomes('Deployment', 'a', { type: 'Progressing', status: 'False' });
  await s.publish(events(1));
  await s.logs(/got 0/);
});

it('a Deployment gets the events of its Service, and has its replicas', async (s) => {
  await s.create('Deployment', 'a', deployment(pod({ command: [display] })));
  await s.deliverToDeployment(8080);
  await s.publish([event('one')]);
  await s.logs(/got one/);
  for (const replicas of [2, 0]) {
    has(await s.http('PATCH', `${s.pathOf('Deployment', 'a')}/scale`, { spec: { replicas } },
      { 'content-type': 'application/merge-patch+json' }), { status: 200, body: { spec: { replicas } } });
    await until(() => s.pods(), (all) => all.length === replicas);
  }
});

it('a Deployment that asks for its node is stored with a warning, and not started', async (s) => {
  has(await s.post('Deployment', 'a', deployment(pod({ command: [display] }, { hostNetwork: true }))),
    { status: 201, headers: { warning: /does not start.*hostNetwork/ } });
  await s.becomes('Deployment', 'a', { type: 'Progressing', status: 'False', reason: 'PrivilegesRefused' });
  has(await s.pods(), []);
});

it('a SinkBinding is ready once it has a subject, which has the sink while the binding exists', async (s) => {
  await s.createChannel();
  await s.create('SinkBinding', 'b', { spec: {
    subject: { apiVersion: 'apps/v1', kind: 'Deployment', selector: { matchLabels: { sends: 'yes' } } },
    sink: { ref: channelRef('c') }, ceOverrides: { extensions: { team: 'blue' } },
  } });
  await s.becomes('SinkBinding', 'b', { status: 'False', reason: 'SubjectNotRun' });
  const env = [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }];
  await s.create('Deployment', 'a',
    { metadata: { labels: { sends: 'yes' } }, ...deployment(pod({ command: [display], env })) });
  await s.becomes('SinkBinding', 'b', { status: 'True' });
  const [, url] = (await s.logs(/sink http.*"team":"blue".* a-\w+/)).match(/sink (http\S+)/);
  has(await s.http('POST', url, event('bound'), { 'content-type': 'application/cloudevents+json' }),
    { status: 202 });
  await s.holds('c', [{ id: 'bound' }]);
  await s.remove('SinkBinding', 'b');
  await s.logs(/^sink undefined undefined \S+\n$/);
});

it('a JobSink runs once for each event, and only so many at a time', async (s) => {
  const runs = await s.controlledJobs({}, { 'max-in-flight': 2 });
  await runs.send([event(0, { data: { n: 1 } }), ...events(2, 1)]);
  const first = await runs.take(2);
  has(runs.all({ id: '0' }), [{ source: '/test', data: { n: 1 } }]);
  await runs.send([event(0, { data: { n: 1 } })]);
  await runs.none();
  for (const x of first) x.exit(0);
  (await runs.next({ id: '2' })).exit(0);
  await until(() => s.pods(), Array(3).fill({ status: { phase: 'Succeeded' } }));
  await s.logs(/event in \/.+\/etc\/jobsink-event/);
  await runs.none();
});

it('a job that fails or takes too long runs again, and its event is then a failed one', async (s) => {
  const runs = await s.controlledJobs({ backoffLimit: 1 });
  await runs.send([event('bad')]);
  for (let i = 0; i < 2; ++i) (await runs.next({ id: 'bad' })).exit(3);
  const failed = () => s.get('subscriptions/j-kn-jobsink/failed');
  await until(failed, { items: [{ id: 'bad', attempts: 2 }] });

  has(await s.patch('JobSink', 'j', { spec: { job: { spec: { backoffLimit: 0, activeDeadlineSeconds: 1 } } } }),
    { status: 200 });
  await until(() => s.get(s.pathOf('Subscription', 'j-kn-jobsink')),
    (x) => x.spec.delivery.timeout === 'PT1S' && x.status.observedGeneration === x.metadata.generation);
  await runs.send([event('slow')]);
  await until(failed, { items: [{ id: 'bad' }, { id: 'slow', attempts: 1 }] });
  await until(() => s.pods(), (all) => all.every((x) => x.status.phase === 'Failed'));
});

const withImages = {
  async 'a job finds its event, a ConfigMap and its user'(s, image) {
    await s.create('ConfigMap', 'm', { data: { city: 'Rome' } });
    const send = await s.jobSink({ template: pod({
      image, command: ['sh', '-c', 'echo `cat /conf/city` `id -u` $PATH `cat $(K_EVENT_PATH)/event`'],
      env: [{ name: 'PATH', value: '/bin:/own' }], securityContext: { runAsUser: 1234 },
      volumeMounts: [{ name: 'jobsink-event', mountPath: '/in' }, { name: 'conf', mountPath: '/conf' }],
    }, { volumes: [{ name: 'conf', configMap: { name: 'm' } }] }) });
    await send([event('in-a-file')]);
    await s.logs(/Rome 1234 \/bin:\/own .*"id":"in-a-file"/);
  },
  async 'a Deployment gets events at the targetPort of its Service'(s, image) {
    const serve = 'mkdir -p /tmp/cgi-bin; cd /tmp; printf "#!/bin/sh\\necho got \\$HTTP_CE_ID >&2; echo Content-Type: text/plain; echo" >cgi-bin/index.cgi;'
      + 'chmod +x cgi-bin/*; exec httpd -f -p 3000';
    await s.create('Deployment', 'a', deployment(pod(
      { image, command: ['sh', '-c', serve], ports: [{ name: 'web', containerPort: 3000 }] },
      { terminationGracePeriodSeconds: 0 })));
    await s.deliverToDeployment('web');
    await s.publish([event('one')]);
    await s.logs(/got one/);
    await s.remove('Deployment', 'a');
  },
  async 'a new revision gets the build that its tag has now, and an old one keeps its own'(s) {
    const build = (word) => makeImage(word, { script: `echo ${word}; exec sleep 600` });
    const [first, second] = [build('first'), build('second')];
    const tag = `${first}-moving`;
    s.t.after(() => podman('rmi', '--force', tag));
    const template = (...args) => pod({ image: tag, args }, { terminationGracePeriodSeconds: 0 });
    podman('tag', first, tag);
    await s.create('Deployment', 'a', deployment(template('1')));
    await s.becomes('Deployment', 'a', { type: 'Available', status: 'True' });
    podman('tag', second, tag);
    for (const [version, log] of [['2', 'second\n'], ['1', 'first\n']]) {
      await s.patch('Deployment', 'a', { spec: { template: template(version) } });
      await s.logs(limitWarnings() + log);
    }
    await s.remove('Deployment', 'a');
  },
  async 'a ContainerSource runs an image, but only one that is allowed'(s, image) {
    await s.createChannel();
    const script = 'wget -q -O- --header "Content-Type: application/cloudevents+json"'
      + ` --post-data '${JSON.stringify(event('sent'))}' "$K_SINK"; sleep 600`;
    const source = (name) => ({ spec: { sink: { ref: channelRef('c') },
      template: pod({ image: name, command: ['sh', '-c', script] }, { terminationGracePeriodSeconds: 0 }) } });
    await s.create('ContainerSource', 'no', source('localhost/eventd-test-other/a'));
    await s.becomes('ContainerSource', 'no', { status: 'False', reason: 'ImageNotAllowed' });
    await s.create('ContainerSource', 'yes', source(image));
    await s.holds('c', [{ id: 'sent' }]);
    await s.becomes('ContainerSource', 'yes', { status: 'True' });
    await s.patch('ContainerSource', 'yes', source(`${imagePrefix}typo`));
    await s.becomes('ContainerSource', 'yes', { status: 'False', message: /typo.*stays in effect/s });
    await s.patch('ContainerSource', 'yes', source(image));
    await s.becomes('ContainerSource', 'yes', { status: 'True' });
    await s.remove('ContainerSource', 'yes');
  },
};

test('workloads with images', { skip: canRunContainers() !== true && canRunContainers() }, async (t) => {
  const node = await launch(t, ['--container-runtime', 'podman', '--allow-image', imagePrefix]);
  t.after(removeImages);
  const image = makeImage('workloads');
  for (const [i, [claim, body]] of Object.entries(withImages).entries())
    await t.test(claim, (own) => body(new Workloads(own, node, `case${i}`), image));
  node.child.kill('SIGTERM');
  await node.ended;
});
