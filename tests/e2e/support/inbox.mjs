// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What a client has received, and ways to wait for it and to check it.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';

import { inTime, patienceMs } from './fixture.mjs';

export const range = (n, from = 0) => Array.from({ length: n }, (_, i) => from + i);
export const pluck = (list, field) => list.map((x) => x[field]);
export const sorted = (numbers) => [...numbers].sort((a, b) => a - b);

const shown = (x) => inspect(x, { depth: 5, maxStringLength: 200, breakLength: 200 });

/** An object may have more fields than its pattern; a list has the same length. */
export function fits(value, pattern) {
  if (pattern instanceof RegExp)
    return typeof value === 'string' && pattern.test(value);
  if (typeof pattern === 'function')
    return pattern(value);
  if (typeof pattern !== 'object' || !pattern || !value)
    return value === pattern;
  return (!Array.isArray(pattern) || value.length === pattern.length)
    && Object.entries(pattern).every(([name, x]) => fits(value[name], x));
}

/** Asserts that `value` fits `pattern`, and returns it. */
export function has(value, pattern) {
  if (!fits(value, pattern))
    assert.fail(`${shown(value)}\ndoes not fit ${shown(pattern)}`);
  return value;
}

/** Asks until the answer fits, and returns it. */
export async function until(ask, pattern = Boolean) {
  const end = Date.now() + patienceMs;
  // Most conditions hold within a few milliseconds.
  for (let pauseMs = 5; ; await sleep(Math.min(pauseMs += 5, 50))) {
    const value = await ask();
    if (fits(value, pattern) || Date.now() > end)
      return has(value, pattern);
  }
}

const patternOf = (x) => typeof x === 'string' ? { op: x } : x;

/** Messages in their order. A string as a pattern stands for `{ op }`. */
export class Inbox {
  #log = [];
  #unread = [];
  #waiting = [];
  #handlers = [];

  add(message) {
    this.#log.push(message);
    const wants = ({ pattern }) => fits(message, pattern);
    for (const { handle } of this.#handlers.filter(wants))
      handle(message);
    const i = this.#waiting.findIndex(wants);
    if (i < 0)
      this.#unread.push(message);
    else
      this.#waiting.splice(i, 1)[0].resolve(message);
  }

  /** Returns the messages that fit and have come so far, read or not. */
  all(like = {}) {
    return this.#log.filter((x) => fits(x, patternOf(like)));
  }

  /** Handles the unread messages and all later ones. */
  each(like, handle) {
    const pattern = patternOf(like);
    this.#handlers.push({ pattern, handle });
    this.#unread.filter((x) => fits(x, pattern)).forEach((x) => handle(x));
    return this;
  }

  /** Takes the first unread message that fits, and waits if there is none. */
  async next(like = {}) {
    const pattern = patternOf(like);
    const i = this.#unread.findIndex((x) => fits(x, pattern));
    if (i >= 0)
      return this.#unread.splice(i, 1)[0];
    try {
      return await inTime(
        new Promise((resolve) => this.#waiting.push({ pattern, resolve })));
    } catch {
      throw new Error(`no ${shown(pattern)} came after ${shown(this.#log.slice(-4))}`);
    }
  }

  async take(n, like) {
    const taken = [];
    while (taken.length < n)
      taken.push(await this.next(like));
    return taken;
  }

  /** Asserts that no unread message fits, also after a moment. */
  async none(like = {}) {
    await sleep(250);
    has(this.#unread.filter((x) => fits(x, patternOf(like))), []);
  }
}
