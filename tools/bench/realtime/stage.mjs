// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The processes of a measurement, and what they cost. None outlives this one.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * @typedef {object} Plan
 * @property {string} programs the folder that has eventd
 * @property {number} sessions
 * @property {number} idleSeconds
 * @property {number} turnSeconds
 * @property {number} rounds
 */
/** @typedef {Record<string, string | number>} Row */
/** @typedef {{url: string, pid: number}} Server */

/** What ends a measurement, last first. @type {(() => unknown)[]} */
export const cleanups = [];
process.on('exit', () => cleanups.reverse().forEach((cleanup) => cleanup()));

export async function clearStage() {
  while (cleanups.length > 0)
    await cleanups.pop()?.();
}

const requireOfTests
  = createRequire(new URL('../../../tests/npm/', import.meta.url));

/** @param {string} name */
export function npmPackage(name) {
  try {
    return requireOfTests(name);
  } catch (cause) {
    throw new Error(`${name} is missing: cd tests/npm && ./install`, { cause });
  }
}

/** @type {<T>(work: Promise<T>, what: string, seconds: number) => Promise<T>} */
export const inTime = (work, what, seconds) => Promise.race([
  work,
  sleep(seconds * 1000, null, { ref: false }).then(() => {
    throw new Error(`${what} took more than ${seconds} s`);
  }),
]);

/**
 * Starts a program, and waits until it prints a line that matches `ready`.
 * @param {string} program
 * @param {string[]} flags
 * @param {RegExp} ready its first group is the program's address
 * @returns {Promise<Server>}
 */
export async function start(program, flags, ready) {
  // Debian has nats-server in a folder that only root searches.
  const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
  const child = spawn(program, flags, { env });
  await once(child, 'spawn').catch(({ code }) => {
    throw new Error(`cannot start ${program} (${code}); see --help`);
  });
  const ended = once(child, 'close');
  cleanups.push(() => child.kill('SIGKILL') && ended);
  return new Promise((started, failed) => {
    let last = '';
    ended.then(() => failed(new Error(`${program} ended: ${last}`)));
    for (const input of [child.stdout, child.stderr]) {
      createInterface({ input }).on('line', (line) => {
        last = line;
        const found = ready.exec(line);
        if (found)
          started({ url: found[1], pid: Number(child.pid) });
      });
    }
  });
}

/** Starts a node with an empty log. @param {Plan} plan @param {string[]} flags */
export function startEventd(plan, ...flags) {
  const folder = mkdtempSync(join(tmpdir(), 'eventd-bench-'));
  cleanups.push(() => rmSync(folder, { recursive: true, maxRetries: 3 }));
  return start(resolve(plan.programs, 'eventd'),
    ['--listen', '127.0.0.1:0', '--data-dir', folder, ...flags], /^ready (.*)/);
}

/**
 * Creates a Channel or a Subscription, and returns a reference to it.
 * @param {Server} node
 * @param {string} kind
 * @param {{name: string, annotations?: object}} metadata
 * @param {object} [spec]
 */
export async function create(node, kind, metadata, spec) {
  const apiVersion = 'messaging.knative.dev/v1';
  const path = `${apiVersion}/namespaces/default/${kind.toLowerCase()}s`;
  const answer = await fetch(`${node.url}/apis/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ apiVersion, kind, metadata, spec }),
  });
  const text = await answer.text();
  if (!answer.ok)
    throw new Error(`cannot create a ${kind}: ${text}`);
  return { apiVersion, kind, name: metadata.name };
}

/**
 * Processor time of all threads, finer than the ticks of `stat`.
 * @param {{pid: number}} process
 */
export function cpuMs({ pid }) {
  return readdirSync(`/proc/${pid}/task`)
    .map((id) => readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'ascii'))
    .reduce((sum, text) => sum + parseInt(text, 10) / 1e6, 0);
}

/** Resident memory, without the kernel's sockets. @param {Server} server */
export function residentKiB({ pid }) {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, 'ascii');
  return Number(/^Rss:\s*(\d+)/m.exec(text)?.[1]);
}

/** @param {number[]} samples @param {number} share 0.5 is the median */
export function quantile(samples, share) {
  const sorted = Float64Array.from(samples).sort();
  return sorted[Math.ceil(share * sorted.length) - 1];
}

/** The columns that describe some times. @param {number[]} samplesMs */
export function spread(samplesMs) {
  return {
    'samples': samplesMs.length,
    'median ms': quantile(samplesMs, 0.5),
    'worst ms': quantile(samplesMs, 1),
  };
}
