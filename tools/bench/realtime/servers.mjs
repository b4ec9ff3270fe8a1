// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The servers of a measurement, and what they cost.

import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

import * as launcher from '../launcher.mjs';

/**
 * @typedef {object} Plan
 * @property {string} programs the folder that has eventd
 * @property {number} sessions
 * @property {number} pollers
 * @property {number} events
 * @property {number} idleSeconds
 * @property {number} rounds
 */
/** @typedef {Record<string, string | number>} Row */
/** @typedef {{url: string, pid: number}} Server */

/** These end a measurement, the last one first. @type {(() => unknown)[]} */
export const cleanups = [];
const owner = { after: (/** @type {() => unknown} */ x) => cleanups.push(x) };

export async function cleanUp() {
  while (cleanups.length > 0)
    await cleanups.pop()?.();
}

const requireOfTests
  = createRequire(new URL('../../../tests/e2e/', import.meta.url));

/** @param {string} name */
export function npmPackage(name) {
  try {
    return requireOfTests(name);
  } catch (cause) {
    throw new Error(`${name} is missing: cd tests/e2e && ../../tools/install/npm`, { cause });
  }
}

/** @type {(program: string, flags: string[], ready: RegExp) => Promise<Server>} */
export const start = (...what) => launcher.startServer(owner, ...what);

/** @type {(plan: Plan, ...flags: string[]) => Promise<Server>} */
export const startEventd = (plan, ...flags) =>
  launcher.startEventd(owner, plan.programs, flags);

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

/** Percent of a core. @param {Server} node @param {number} seconds */
export async function cpuPercent(node, seconds) {
  const [began, before] = [performance.now(), cpuMs(node)];
  await sleep(seconds * 1000);
  return 100 * (cpuMs(node) - before) / (performance.now() - began);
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
