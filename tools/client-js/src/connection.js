// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Keeps one WebSocket open to one of the nodes, and tracks that node's clock.

/** @import { Message } from './messages.js' */
/** @import { Options } from '../types.js' */
import { parse, stringify } from './json.js';
import { min, mistake, problem } from './messages.js';
import { newTimer, onAbort } from './waiting.js';

const helloMsMax = 5000;
export const closeMsMax = 1000;

// A node that has not answered a request for so long may be frozen.
export const silentMs = 2000;

// A connection that ends sooner counts as a failed attempt.
const steadyMs = 1000;

export const now = () => performance.now();

/**
 * Resolves after `ms`, or as soon as the signal is aborted.
 * @type {(ms: number, signal?: AbortSignal) => Promise<void>}
 */
export const sleep = (ms, signal) => new Promise((resolve) => {
  const wake = () => {
    unlisten();
    resolve(clearTimeout(timer));
  };
  const timer = setTimeout(wake, signal?.aborted ? 0 : ms);
  const unlisten = onAbort(signal, wake);
});

/** @param {string} text */
export function sessionUrl(text) {
  if (!/^(http|ws)s?:\/\//.test(text))
    throw mistake(`${text} is not an http, https, ws or wss URL`);
  const url = new URL(text.replace(/^http/, 'ws'));
  url.pathname = url.pathname.replace(/(\/v1\/ws)?\/?$/, '/v1/ws');
  url.hash = '';
  return url.href;
}

/**
 * Returns the pause before a retry. It is partly random, so that the clients
 * of a node do not all return at once.
 * @type {(options: Options, failures: number) => number}
 */
export const pauseMs = ({ retryMsMax = 5000 }, failures) =>
  min(100 * 2 ** failures, retryMsMax) * (1 + Math.random()) / 2;

/** @param {NonNullable<Options['token']>} token */
export const tokenOf = async (token) =>
  (typeof token === 'string' ? token : await token()).trim();

/**
 * A browser cannot set a header, so the token travels as a subprotocol.
 * @param {NonNullable<Options['token']>} token
 */
async function protocolOf(token) {
  return 'base64url.bearer.authorization.k8s.io.' + btoa(await tokenOf(token))
    .replace(/=/g, '').replace(/\+/g, '-').replace(/\//g, '_');
}

export class Connection {
  #urls;
  #Socket;
  #options;
  #onMessage;
  #onStatus;
  /** @type {WebSocket & { terminate?(): void } | undefined} */
  #socket;
  /** @type {Message | undefined} */
  #hello;
  /** How far the node's clock was ahead of `now()` at the last pings. */
  #leadsMs = [0];
  /** Counts the finished attempts to connect. */
  #turn = 0;
  #failures = 0;
  #setTimer = newTimer();
  #heardAt = 0;
  /** How long the next attempt may take. */
  #helloMs = helloMsMax;
  /** Closes the socket that `move` has left open. */
  #retire = () => {};

  /**
   * @param {string[]} urls
   * @param {Options} options
   * @param {(message: Message) => void} onMessage
   * @param {(connected: boolean, url: string, why?: string) => void} onStatus
   */
  constructor(urls, options, onMessage, onStatus) {
    this.#urls = urls.map(sessionUrl);
    this.#Socket = options.WebSocket ?? globalThis.WebSocket;
    this.#options = options;
    this.#onMessage = onMessage;
    this.#onStatus = onStatus;
    this.pauseMs = pauseMs.bind(null, options);
    if (!this.#Socket)
      throw mistake('pass the option WebSocket, from the package ws');
    this.#dial();
  }

  get isOpen() {
    return !!this.#hello;
  }

  /** Takes the maximum, because a late ping makes the clock seem slow. */
  get time() {
    return now() + Math.max(...this.#leadsMs);
  }

  /**
   * Does nothing without a connection. Throws if the message is too large,
   * because eventd would close the connection.
   * @param {Message} message
   */
  send(message) {
    if (!this.#hello)
      return;
    const text = stringify(message);
    const max = this.#hello.messageBytesMax;
    if (text.length * 3 > max && new Blob([text]).size > max)
      throw problem(413, 'payload_too_large', `larger than ${max} bytes`);
    this.#socket?.send(text);
  }

  /** @returns {Promise<void>} */
  close(code = 1000) {
    const socket = this.#socket;
    this.#socket = this.#hello = undefined;
    if (code === 1000)
      this.#retire();
    ++this.#turn;
    this.#setTimer();
    return new Promise((resolve) => {
      if (!socket || socket.readyState === socket.CLOSED)
        return resolve();
      const timer = setTimeout(() => resolve(socket.terminate?.()), closeMsMax);
      socket.onmessage = null;
      socket.onclose = socket.onerror = () => resolve(clearTimeout(timer));
      socket.close(code);
    });
  }

  /**
   * Leaves a node that does not answer, if there is another. The old socket
   * stays open for `lingerMs`. The node may be fine while the group has no
   * leader, and then it must not report that the members have left before they
   * have joined again.
   * @param {number} lingerMs
   */
  move(lingerMs) {
    if (this.#urls.length < 2)
      return;
    const socket = /** @type {any} */ (this.#socket);
    this.#socket = undefined;
    socket.onmessage = null;
    this.#retire();
    const timer = setTimeout(this.#retire = () => {
      clearTimeout(timer);
      socket.close(4008);
      socket.terminate?.();
    }, lingerMs);
    // The next node may be the frozen one, and the lease is running out.
    this.#helloMs = min(lingerMs / 4, helloMsMax);
    socket.onclose();
  }

  /** Moves on if the node has said nothing since then. @param {number} time */
  doubt(time) {
    if (this.#hello && this.#heardAt < time && now() - time > silentMs)
      this.move(2 * this.#hello.pingMs);
  }

  #dial() {
    const turn = this.#turn;
    const url = this.#urls[turn % this.#urls.length];
    const began = now();
    /** @param {any} [cause] An error, or an event of the socket. */
    const drop = (cause) => {
      if (turn !== this.#turn)
        return;
      if (this.#hello && now() - began > steadyMs)
        this.#failures = 0;
      this.close(4008); // With 1000, its members would leave their groups.
      this.#setTimer(() => this.#dial(), this.pauseMs(this.#failures++));
      this.#onStatus(false, url, cause?.message ?? cause?.reason);
    };
    /** @param {string[]} protocols */
    const open = (...protocols) => {
      if (turn !== this.#turn)
        return;
      const socket = this.#socket = /** @type {WebSocket} */ (
        new this.#Socket(url, ['eventd.v1', ...protocols]));
      socket.onclose = socket.onerror = drop;
      socket.onmessage = ({ data }) => {
        const message = this.#read(data);
        this.#heardAt = now();
        if (!message || !this.#hello)
          return drop();
        this.#setTimer(drop, 2 * this.#hello.pingMs);
        if (message === this.#hello)
          this.#onStatus(true, url);
        else
          this.#onMessage(message);
      };
    };
    if (this.#options.token)
      protocolOf(this.#options.token).then(open).catch(drop);
    else
      open();
    // The user's token function may have closed the client.
    if (turn === this.#turn)
      this.#setTimer(drop, this.#helloMs);
    this.#helloMs = helloMsMax;
  }

  /** @type {(text: string) => Message | undefined} */
  #read(text) {
    try {
      const message = parse(text, this.#options);
      if (message.op === 'hello') {
        this.#hello = message;
        this.#leadsMs = [message.time - now()];
      } else if (message.op === 'ping') {
        this.#leadsMs = [...this.#leadsMs.slice(-2), message.time - now()];
      }
      return message;
    } catch {
      // The other side is not an eventd.
    }
  }
}
