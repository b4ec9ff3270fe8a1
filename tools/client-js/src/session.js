// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Passes each message to its request or stream, and tells all of them when the
// connection comes and goes.

/** @import { Message } from './messages.js' */
import { Connection } from './connection.js';
import { HttpLink } from './http.js';
import { EventdError, mistake, problem } from './messages.js';
import { Nodes } from './nodes.js';

/**
 * @typedef {object} Task A request or a stream.
 * @property {() => void} start There is a connection now.
 * @property {(message: Message) => void} take
 * @property {() => void} lose The connection is gone.
 * @property {(error: any) => void} end
 */

// Beyond this, new requests and streams fail with 429.
const tasksMax = 4096;

export const closed = () => problem(499, 'closed', 'close() was called');

export class Session {
  /** @type {Map<number, Task>} By `id` or `sid`, which share one counter. */
  #tasks = new Map();
  #lastId = 0;
  /** @type {Promise<void> | undefined} */
  #closing;

  /**
   * @param {string[]} urls
   * @param {import('../types.js').Options} options
   */
  constructor(urls, options) {
    this.report = options.onError ?? console.error;
    if (!urls.length)
      throw mistake('the list of URLs is empty');
    if (![undefined, 'bigint', 'string'].includes(options.largeIntegers))
      throw mistake("largeIntegers must be 'bigint' or 'string'");
    const Link = options.poll ? HttpLink : Connection;
    this.link = new Link(urls, options, (message) => {
      // In a presence message, `id` is the name of a member.
      const id = typeof message.id === 'number' ? message.id : message.sid;
      if (!id && message.op === 'error')
        this.report(new EventdError(message));
      this.#tasks.get(id)?.take(message);
    }, (connected, url, why) => {
      // Over HTTP, no request or stream depends on a connection.
      for (const id of options.poll ? [] : [...this.#tasks.keys()])
        this.#tasks.get(id)?.[connected ? 'start' : /* @__KEY__ */ 'lose']();
      this.tell(options.onStatus, connected, url, why);
    });
    // Some requests have no message on a WebSocket.
    this.nodes = this.link instanceof HttpLink ? this.link.nodes
      : new Nodes(urls, options, () => {});
  }

  /** Throws unless the user may begin another request or stream. */
  admit() {
    if (this.#closing)
      throw closed();
    if (this.#tasks.size >= tasksMax)
      throw problem(429, 'overloaded', 'too many requests are open');
    return this;
  }

  /** @param {Task} task */
  add(task) {
    this.#tasks.set(++this.#lastId, task);
    return this.#lastId;
  }

  /** @param {number} id */
  remove(id) {
    this.#tasks.delete(id);
  }

  /**
   * Runs one of the user's callbacks. Its errors must not break the client.
   * @param {Function | undefined} callback
   * @param {unknown[]} values
   */
  async tell(callback, ...values) {
    try {
      await callback?.(...values);
    } catch (error) {
      this.report(error);
    }
  }

  close() {
    this.#closing ??= this.link.close();
    for (const task of this.#tasks.values())
      task.end(closed());
    return this.#closing;
  }
}
