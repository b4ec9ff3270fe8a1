// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sends one HTTP request to the node that works, and chooses another if it
// fails. It never repeats a request.

/** @import { Message } from './messages.js' */
/** @import { Options } from '../types.js' */
import { now, sessionUrl, silentMs, tokenOf } from './connection.js';
import { parse } from './json.js';
import { mistake } from './messages.js';
import { newTimer, onAbort } from './waiting.js';

// For so long, the other nodes are preferred to one that was silent.
const avoidMs = 30_000;
const tokenMsMax = 5000;

// After these errors of Node, nothing was sent. A browser gives no reason.
const unsent = /REFUSED|NOTFOUND|EAI_|CONNECT_TIME|CERT|UNABLE_TO|WRONG_VERS/;

// After these errors, another node may do better.
const nodeFault = /unknown|unreachable|not_leader|shutting_down|\/timeout/;

/**
 * @typedef {object} Outcome
 * @property {Message} [error] A problem, as eventd describes them.
 * @property {boolean} [isUnsent] eventd has certainly not carried it out.
 * @property {Headers} [headers]
 * @property {Blob} [body]
 * @property {any} [json] The body, if it is JSON.
 */

/** @type {(detail: string, isUnsent: boolean) => Outcome} */
const failure = (detail, isUnsent) => ({
  isUnsent, error: { status: 504, type: 'outcome-unknown', detail } });

/** Escapes the parts of a path. @param {unknown[]} names */
export const pathOf = (...names) => names.map((name) => {
  // A URL cannot hold these, not even escaped.
  if (/^\.{0,2}$/.test(`${name}`))
    throw mistake(`"${name}" is not a valid name`);
  return `/${encodeURIComponent(`${name}`)}`;
}).join('');

/** Splits `namespace/name`. @param {string} name */
export function partsOf(name) {
  if (typeof name !== 'string')
    throw mistake('the name of a channel or group must be a string');
  return name.includes('/') ? name.split('/') : ['default', name];
}

/** @type {(group: string, ...more: unknown[]) => string} */
export function groupPath(group, ...more) {
  const [namespace, ...rest] = partsOf(group);
  return pathOf('v1', 'namespaces', namespace, 'groups', rest.join('/'),
    ...more);
}

/** @type {(channel: string, route: string, query: Message) => string} */
export function channelPath(channel, route, query) {
  const [namespace, ...rest] = partsOf(channel);
  return pathOf('v1', 'namespaces', namespace,
    ...rest.length > 1 ? [] : ['channels'], ...rest)
    + `/${route}?${new URLSearchParams(query)}`.replaceAll('+', '%20');
}

/**
 * @template T
 * @param {Promise<T>} work
 * @param {AbortSignal} signal
 * @param {string} why The message of the error.
 * @returns {Promise<T>}
 */
const unlessAborted = (work, signal, why) => new Promise((resolve, reject) => {
  work.then(resolve, reject);
  signal.onabort = () => reject(new Error(why));
});

/**
 * @param {Response} answer
 * @param {() => void} onBytes
 * @param {Options} options
 * @returns {Promise<Outcome>}
 */
async function read({ ok, status, headers, body: stream }, onBytes, options) {
  const parts = [];
  const reader = stream?.getReader();
  for (let x; (x = await reader?.read()) && !x.done; onBytes())
    parts.push(x.value);
  const body = new Blob(parts);
  const json = body.size && /json/.test(`${headers.get('content-type')}`)
    ? parse(await body.text(), options) : undefined;
  // A call to all has its rows even with 502.
  if (ok || json?.results)
    return { headers, body, json };
  if (!/\/errors\//.test(json?.type))
    throw new Error(`the answer ${status} is not one of eventd`);
  return { error: json, isUnsent: status === 401 };
}

export class Nodes {
  #urls;
  #source;
  #options;
  #onStatus;
  #current = 0;
  /** The node of which `onStatus` has last heard that it works. */
  #working = -1;
  /** @type {number[]} */
  #avoidUntil = [];
  /** @type {Promise<string> | undefined} Kept until a node refuses it. */
  #token;

  /**
   * @param {string[]} urls
   * @param {Options} options
   * @param {(connected: boolean, url: string, why?: string) => void} onStatus
   */
  constructor(urls, options, onStatus) {
    this.#urls = urls.map((x) =>
      sessionUrl(x).replace(/^ws(.*)\/v1\/ws.*/, 'http$1'));
    this.#source = options.token;
    this.#options = options;
    this.#onStatus = onStatus;
  }

  /**
   * Never rejects. It gives up if nothing arrives for `silenceMs`.
   * A success must be JSON with the field that `needs` names, if any.
   * `more` has further headers.
   * @param {string} path
   * @param {{ method?: string, body?: string, more?: object, needs?: string,
   *   signal: AbortSignal, silenceMs?: number }} request
   * @returns {Promise<Outcome>}
   */
  async ask(path, { method = 'POST', body, more, needs, signal, silenceMs }) {
    const node = this.#current;
    const began = now();
    const stop = new AbortController();
    const abort = () => stop.abort();
    const setTimer = newTimer();
    const wait = (ms = silenceMs) => ms ? setTimer(abort, ms) : setTimer();
    const unlisten = onAbort(signal, abort);
    let outcome;
    let headers;
    try {
      signal.throwIfAborted();
      wait(tokenMsMax);
      headers = { ...await this.#authorization(stop.signal),
        'content-type': 'application/json', ...more };
      wait();
      const answer = fetch(this.#urls[node] + path,
        { method, body, headers, signal: stop.signal, redirect: 'manual' });
      // In Debian 12's Node, a garbage collection detaches `fetch` from its
      // signal (undici issue 1926).
      outcome = await unlessAborted(
        answer.then((x) => read(x, wait, this.#options)),
        stop.signal, 'the node did not answer');
      if (needs && !outcome.error && !outcome.json?.[needs])
        throw new Error('the answer is not one of eventd');
    } catch (/** @type {any} */ error) {
      const { code, syscall, message } = error?.cause ?? error ?? {};
      outcome = failure(message || `${code ?? error}`,
        !headers || syscall === 'connect' || unsent.test(code));
    }
    setTimer();
    unlisten();
    if (outcome.isUnsent)
      this.#token = undefined;
    if (headers && stop.signal.aborted
        && (!signal.aborted || now() - began > silentMs))
      this.#avoid(node);
    if (!signal.aborted)
      this.#judge(node, outcome);
    return outcome;
  }

  /** @type {(signal: AbortSignal) => Promise<object>} */
  async #authorization(signal) {
    if (!this.#source)
      return {};
    const text = await unlessAborted(this.#token ??= tokenOf(this.#source),
      signal, 'the token did not come');
    // The error of `fetch` would show the token.
    if (!/^[!-~]+$/.test(text))
      throw new Error('the token is empty, or is not one line of ASCII');
    return { authorization: `Bearer ${text}` };
  }

  /** @type {(node: number, outcome: Outcome) => void} */
  #judge(node, { error, isUnsent }) {
    if (isUnsent || nodeFault.test(error?.type)) {
      this.#working = -1;
      this.#leave(node);
      this.#onStatus(false, this.#urls[node], error?.detail);
    } else if (node === this.#current && node !== this.#working) {
      this.#working = node;
      this.#onStatus(true, this.#urls[node]);
    }
  }

  /** @param {number} node */
  #avoid(node) {
    this.#leave(node);
    this.#avoidUntil[node] = now() + avoidMs;
  }

  /** @param {number} node */
  #leave(node) {
    if (node !== this.#current)
      return;
    const { length } = this.#urls;
    const others = this.#urls.slice(1).map((_, i) => (node + i + 1) % length);
    this.#current = others.find((x) => !(this.#avoidUntil[x] > now()))
      ?? (node + 1) % length;
  }
}
