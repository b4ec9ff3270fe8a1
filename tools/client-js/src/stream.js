// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A stream that survives lost connections. Each time, it gets a new sid.

/** @import { Message } from './messages.js' */
import { EventdError, assign, handlerError, problem } from './messages.js';
import { closed } from './session.js';
import { newTimer } from './waiting.js';

/**
 * @typedef {object} Kind What differs between subscribe, watch and join.
 * @property {() => Message} opening The message that opens or resumes it.
 * @property {(message: Message) => void} take
 * @property {() => void} [lose] Its sid is no longer valid.
 * @property {(partitions: number) => Promise<unknown> | undefined} [divide]
 *   eventd wants a partition. Returns a promise if other streams take over.
 * @property {(error: any) => boolean} [expects] The stream has ended. Returns
 *   true if the user hears of it in another way than by `onEnd`.
 * @property {Function} [onEnd] The user's callback.
 */

export class Stream {
  #session;
  #kind;
  #sid;
  /** The operation that has opened the stream; empty while it is not open. */
  #op = '';
  #failures = 0;
  #setTimer = newTimer();
  #resolve = () => {};
  /** @type {(error: unknown) => void} */
  #reject = () => {};
  hasEnded = false;

  /** @type {import('../types.js').Stream} The object for the user. */
  handle = {
    ready: new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    }),
    close: () => {
      this.send({ op: this.#op === 'join' ? 'leave' : 'unsubscribe' });
      this.end(closed());
    },
  };

  /**
   * @param {import('./session.js').Session} session
   * @param {Kind} kind
   */
  constructor(session, kind) {
    this.#session = session;
    this.#kind = kind;
    this.#sid = session.add(this);
    this.handle.ready.catch(() => {}); // The user does not have to wait for it.
    if (session.link.isOpen)
      this.start();
  }

  /** @param {Message} message */
  send(message) {
    if (this.#op)
      this.#session.link.send({ ...message, sid: this.#sid });
  }

  start() {
    const message = this.#kind.opening();
    this.#op = message.op;
    try {
      this.send(message);
    } catch (error) {
      this.fail(error);
    }
  }

  /** @param {Message} message */
  take(message) {
    const { op, ended, status, reason, partitions } = message;
    if (op === 'left') {
      if (['lease-expired', 'disconnected'].includes(reason))
        this.#retry();
      else
        this.fail(problem(410, reason, `no longer a member: ${reason}`));
    } else if (op !== 'error') {
      this.#failures = 0;
      this.#resolve();
      this.#kind.take(message);
    } else if (!ended) {
      // 409 only says that an answer came too late.
      if (status !== 409)
        this.#session.report(new EventdError(message));
    } else if ([401, 429, 503, 507].includes(status)) {
      this.#retry();
    } else {
      const ready = partitions && this.#kind.divide?.(partitions);
      if (!ready)
        return this.fail(new EventdError(message));
      ready.then(() => this.#resolve(), this.#reject);
      this.#retry();
    }
  }

  lose() {
    this.#setTimer();
    this.#op = '';
    this.#session.remove(this.#sid);
    if (!this.hasEnded)
      this.#sid = this.#session.add(this);
    this.#kind.lose?.();
  }

  /** Returns whether the end was expected. @param {unknown} error */
  end(error) {
    this.hasEnded = true;
    this.#reject(error);
    this.lose();
    return this.#kind.expects?.(error);
  }

  /**
   * Runs one of the user's handlers. If that fails, the stream ends, because
   * the position of the next event would skip this one.
   * @param {string} position Where another stream would repeat this call.
   * @param {Function | undefined} handler
   * @param {unknown[]} values
   */
  async tell(position, handler, ...values) {
    try {
      if (!this.hasEnded)
        await handler?.(...values);
    } catch (cause) {
      this.#session.tell(
        !this.hasEnded && this.#kind.onEnd || this.#session.report,
        assign(handlerError('a stream', cause), { position }));
      this.handle.close();
    }
  }

  #retry() {
    this.lose();
    if (!this.hasEnded)
      this.#setTimer(() => this.start(),
        this.#session.link.pauseMs(this.#failures++));
  }

  /** @param {unknown} error */
  fail(error) {
    if (!this.end(error))
      this.#session.tell(this.#kind.onEnd ?? this.#session.report, error);
  }
}
