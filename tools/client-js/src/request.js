// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A message with one answer. It waits for a connection, and is sent only once.

/** @import { Message } from './messages.js' */
import { Connection, now } from './connection.js';
import {
  EventdError, min, mistake, outcomeUnknown, problem,
} from './messages.js';
import { newTimer, onAbort } from './waiting.js';

// eventd's own timeout error has more details, so give it time to arrive.
const graceMs = 2000;

/** @type {(ms: number, msMax: number) => void} */
export function checkTimeout(ms, msMax) {
  if (!Number.isFinite(ms) || ms < 1 || ms > msMax)
    throw mistake(`timeoutMs must be from 1 to ${msMax}`);
}

/**
 * Checks the options of a request, and returns its timeout.
 * @param {import('../types.js').RequestOptions} options
 * @param {number} usualMs
 */
export function timeoutOf({ timeoutMs, signal }, usualMs) {
  const ms = timeoutMs ?? usualMs;
  checkTimeout(ms, 300_000);
  signal?.throwIfAborted();
  return ms;
}

export class Request {
  #session;
  #message;
  #options;
  #isCall;
  #timeoutMs;
  #id;
  #began = now();
  #isSent = false;
  #sentAt = 0;
  #failures = 0;
  #why = 'no connection to eventd';
  #setTimer = newTimer();
  #unlisten;
  /** @type {(outcome: unknown) => void} */
  #resolve = () => {};
  /** @type {Promise<any>} */
  answer = new Promise((resolve) => { this.#resolve = resolve; });

  /**
   * @param {import('./session.js').Session} session
   * @param {Message} message
   * @param {import('../types.js').CallOptions} options
   */
  constructor(session, message, options = {}) {
    this.#session = session;
    this.#message = message;
    this.#options = options;
    this.#isCall = message.op === 'call';
    const ms = timeoutOf(options, this.#isCall ? 5000 : 30_000);
    const { signal } = options;
    this.#unlisten = onAbort(signal, () => this.end(signal?.reason));
    this.#id = session.add(this);
    this.#timeoutMs = ms;
    this.#wait(ms);
    if (session.link.isOpen)
      this.start();
  }

  start() {
    const leftMs = Math.round(this.#began + this.#timeoutMs - now());
    if (leftMs < 1)
      return this.#giveUp();
    if (this.#isCall)
      this.#message.timeoutMs = leftMs;
    this.#wait(this.#isCall ? leftMs + graceMs : leftMs);
    this.#sentAt = now();
    try {
      this.#session.link.send({ ...this.#message, id: this.#id });
      this.#isSent = true;
    } catch (error) {
      this.end(error);
    }
  }

  /** @param {Message} message */
  take({ op, id, ...answer }) {
    if (op === 'progress') {
      this.#wait(this.#timeoutMs + graceMs);
      this.#session.tell(this.#options.onProgress, answer.data, answer.member);
    } else if (op === 'unsent') {
      this.#isSent = false;
      this.#why = answer.detail;
      this.#setTimer(() => this.start(), min(
        this.#session.link.pauseMs(this.#failures++),
        this.#began + this.#timeoutMs - now()));
    } else if (op === 'error') {
      this.#settle(Promise.reject(new EventdError(answer)));
    } else if (['result', 'published', 'acked'].includes(op)) {
      this.#settle(answer);
    }
  }

  lose() {
    if (this.#isSent)
      this.#giveUp();
  }

  /** @param {unknown} error */
  end(error) {
    const { link } = this.#session;
    // Over HTTP, a publish has a connection that must be closed, too.
    if (this.#isSent && (this.#isCall || !(link instanceof Connection)))
      link.send({ op: 'cancel', id: this.#id });
    this.#settle(Promise.reject(error));
  }

  #giveUp() {
    this.end(this.#isSent
      ? outcomeUnknown('sent, but eventd did not answer')
      : problem(503, 'unreachable', `not sent: ${this.#why}`));
  }

  /** @param {number} ms */
  #wait(ms) {
    this.#setTimer(() => {
      const { link } = this.#session;
      this.#giveUp();
      if (this.#isSent && !this.#message.sid && link instanceof Connection)
        link.doubt(this.#sentAt);
    }, ms);
  }

  /** @param {unknown} outcome */
  #settle(outcome) {
    this.#setTimer();
    this.#session.remove(this.#id);
    this.#unlisten();
    this.#resolve(outcome);
  }
}
