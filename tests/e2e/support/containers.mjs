// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Images for tests. They are made from Debian's busybox-static, so no test
// needs a registry.

import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** The value of `--allow-image` that allows these images. */
export const imagePrefix = 'localhost/eventd-test/';

const busybox = '/bin/busybox';
/** tests/containers/runtimes names others. */
export const runtime = process.env.TEST_CONTAINER_RUNTIME ?? 'podman';
const network = process.env.TEST_CONTAINER_RUNTIME ? 'none' : 'slirp4netns';
const runFlags = ['--runtime=runc', `--network=${network}`, '--ulimit=nofile=1024:1024',
  '--ulimit=nproc=1024:1024', '--memory=64m'];
const images = new Set();
let verdict;

/** Returns what the command has printed. */
export function podman(...words) {
  const ran = spawnSync(runtime, words, { encoding: 'utf8', timeout: 60_000 });
  if (ran.status !== 0) {
    throw new Error(`${runtime} ${words[0]}: ${ran.error?.message ?? ran.stderr.trim().split('\n').at(-1)}`);
  }
  return ran.stdout;
}

/**
 * Imports an image with busybox (sh, httpd, nc, wget, ...), and returns its
 * name. `script` is the text of a shell script, which becomes the entry point
 * `/app`. Without it, the image runs `sh` unless a manifest has a command.
 * `files` maps paths to texts, and `changes` are lines of a Dockerfile.
 */
export function makeImage(name, { script, files = {}, changes = [] } = {}) {
  const work = mkdtempSync(join(tmpdir(), 'eventd-image-'));
  try {
    const root = join(work, 'root');
    for (const dir of ['bin', 'etc', 'tmp']) mkdirSync(join(root, dir), { recursive: true });
    chmodSync(join(root, 'tmp'), 0o1777);
    copyFileSync(busybox, join(root, 'bin/busybox'));
    // podman would share a layer with an equal image, which another test may remove.
    writeFileSync(join(root, 'etc/origin'), work);
    for (const tool of execFileSync(busybox, ['--list'], { encoding: 'utf8' }).trim().split('\n')) {
      if (tool !== 'busybox') symlinkSync('busybox', join(root, 'bin', tool));
    }
    if (script !== undefined) {
      const text = script.startsWith('#!') ? script : `#!/bin/sh\n${script}\n`;
      writeFileSync(join(root, 'app'), text, { mode: 0o755 });
    }
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text, { mode: 0o755 });
    }
    const archive = join(work, 'image.tar');
    execFileSync('tar', ['-C', root, '-cf', archive, '.']);
    // Test files run side by side, and each removes its own images.
    const image = `${imagePrefix}${name}:${process.pid}`;
    const start = script === undefined ? 'CMD ["/bin/sh"]' : 'ENTRYPOINT ["/app"]';
    podman('import', '--change', 'ENV PATH=/bin', '--change', start, archive, image);
    if (changes.length > 0) {
      writeFileSync(join(work, 'Dockerfile'), [`FROM ${image}`, ...changes].join('\n'));
      podman('build', '--tag', image, work);
    }
    images.add(image);
    return image;
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Removes the images that this process has made, and their containers. */
export function removeImages() {
  if (images.size > 0) podman('rmi', '--force', ...images);
  images.clear();
}

/**
 * Returns true, or the reason why containers cannot run on this machine:
 * `{ skip: canRunContainers() !== true && canRunContainers() }`.
 */
export function canRunContainers() {
  if (verdict !== undefined) return verdict;
  try {
    const image = makeImage('probe');
    images.delete(image);
    try {
      podman('run', '--rm', ...runFlags, image, 'true');
    } finally {
      podman('rmi', '--force', image);
    }
    verdict = true;
  } catch (error) {
    if (process.env.TEST_CONTAINER_RUNTIME) throw error;
    verdict = `NOT RUN: containers cannot run here: ${error.message}`;
  }
  return verdict;
}

/** Returns the first lines of each container's log, if podman may not set limits. */
export function limitWarnings() {
  const controllers = podman('info', '--format={{.Host.CgroupControllers}}');
  return [['memory', 'memory: it needs root, or cgroups v2 with the controller memory'], ['pids', 'processes']]
    .filter(([name]) => !controllers.includes(name))
    .map(([, limit]) => `eventd: warning: the container runtime cannot enforce the limit of ${limit}\n`).join('');
}

/** Whether `podman exec` sees the files of its container. In a chroot, it sees those of the machine. */
export function canEnterContainer(image) {
  const id = podman('run', '--detach', ...runFlags, image, 'sleep', '600').trim();
  try {
    // Only the images of `makeImage` have /etc/origin.
    return podman('exec', id, 'ls', '/etc').split('\n').includes('origin');
  } finally {
    podman('rm', '--force', '--time=0', id);
  }
}
