// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What ordinary templates ask for, and what a killed node leaves.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';

import {
  canEnterContainer, canRunContainers, imagePrefix, limitWarnings, makeImage, podman, removeImages,
} from '../support/containers.mjs';
import { launch } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { programs } from '../support/pod_programs.mjs';
import { PodScene } from '../support/pod_scene.mjs';

const withImages = { skip: canRunContainers() !== true && canRunContainers() };
const imageFlags = ['--container-runtime', 'podman', '--allow-image', imagePrefix];
const start = async (t, flags = ['--program-dir', programs]) => new PodScene(t, await launch(t, flags));
const field = (name, fieldPath) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
after(removeImages);

test('a program knows its Pod, and runs without its emptyDir', async (t) => {
  const at = await start(t);
  has(await at.deploy({
    command: [join(programs, 'parent'), '$(APP) $(IP) $(NODE)'],
    env: [field('APP', "metadata.labels['app']"), field('IP', 'status.podIP'), field('NODE', 'spec.nodeName')],
    volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
  }, { volumes: [{ name: 'tmp', emptyDir: {} }] }), /volumeMounts\[0] has no effect/);
  const { name, log } = await at.pod({ log: /child/ });
  has(log, new RegExp(`${name} shop 127.0.0.1 1\n`));
});

test('a container that is not root has its volumes, name and probes', withImages, async (t) => {
  const image = makeImage('volumes');
  if (!canEnterContainer(image)) {
    t.skip('NOT RUN: podman exec does not enter its container, as in a chroot');
    return;
  }
  const at = await start(t, imageFlags);
  await at.create('ConfigMap', 'm', { data: { key: 'hidden\n', run: `#!/bin/sh
    echo $HOSTNAME $(hostname) $(cat /etc/m/key) $(stat -c %a /etc/m/*) $(ls /etc/origin 2>&-)
    head -c 2000000 /dev/zero 2>&- > /etc/big || wc -c < /etc/big
    touch /dev/shm/up; exec httpd -f -p 9000 -h /dev/shm` } });
  const items = [{ key: 'key', path: 'key' }, { key: 'run', path: 'run', mode: 0o4755 }];
  await at.deploy({
    image, command: ['/etc/m/run'], securityContext: { runAsUser: 1000 },
    volumeMounts: [{ name: 'm', mountPath: '/etc/m' }, { name: 'a', mountPath: '/etc' },
      { name: 'b', mountPath: '/dev/shm' }],
    startupProbe: { exec: { command: ['test', '-e', '/dev/shm/up'] } },
    readinessProbe: { httpGet: { path: '/up', port: 9000 } },
  }, { volumes: [{ name: 'm', configMap: { name: 'm', defaultMode: 0o400, items } },
    { name: 'a', emptyDir: { sizeLimit: '1Mi' } }, { name: 'b', emptyDir: { medium: 'Memory' } }] });
  const { name } = await at.pod({ ready: true });
  await at.pod({ log: `${limitWarnings()}${name} ${name} hidden 400 755\n1048576\n` });
});

function runs(pid) {
  try {
    return readFileSync(`/proc/${pid}/cmdline`).length > 0;
  } catch {
    return false;
  }
}

test('a new node ends what a killed one has left, but nothing of a living one', withImages, async (t) => {
  const [killed, living] = await Promise.all(['killed', 'living'].map(async (name) => {
    const at = await start(t, [...imageFlags, '--program-dir', programs]);
    const beside = new PodScene(t, at.node, 'beside');
    const word = `${name}${process.pid}`;
    await at.deploy({ image: makeImage(name), command: ['sh', '-c', 'echo up; sleep 600', word] });
    await beside.deploy({ command: [join(programs, 'parent')] });
    await at.pod({ log: `${limitWarnings()}up\n` });
    const [, child] = /child (\d+)/.exec((await beside.pod({ log: /child/ })).log);
    const left = () => [runs(child), podman('ps', '--all', '--no-trunc', '--format={{.Command}}').includes(word)];
    return { at, left };
  }));
  killed.at.node.child.kill('SIGKILL');
  await killed.at.node.ended;
  await start(t, imageFlags);
  await until(killed.left, [false, false]);
  has(living.left(), [true, true]);
  await living.at.pod({ restartCount: 0 });
  living.at.node.child.kill('SIGTERM');
  await living.at.node.ended;
});
