// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Sends the messages of a member that polls, in their order and in batches.
// The member's `credit` and `calls` limit how many acks and answers can wait.

/** @import { Message } from './messages.js' */
import { sleep } from './connection.js';
import { stringify } from './json.js';

// A batch stays within the limits of eventd, unless one message is larger.
const batchMax = 1024;
const batchCharsMax = 256 * 1024;

// Beyond this, further progress reports are left out.
const waitingMax = 4096;

export class Outbox {
  #post;
  #onAnswer;
  /** @type {{ message: Message, text: string }[]} */
  #waiting = [];
  /** @type {Promise<void> | undefined} Set while messages wait. */
  sending;

  /**
   * @param {(body: string) => Promise<import('./nodes.js').Outcome>} post
   * @param {(message: Message, answer: Message) => void} onAnswer
   */
  constructor(post, onAnswer) {
    this.#post = post;
    this.#onAnswer = onAnswer;
  }

  /** Throws if the message has no JSON form. @param {Message} message */
  add({ sid, ...message }) {
    const isSpare = message.op === 'drain'
      ? this.#waiting.some((x) => x.message.op === 'drain')
      : message.op === 'progress' && this.#waiting.length >= waitingMax;
    if (isSpare)
      return;
    this.#waiting.push({ message, text: stringify(message) });
    this.sending ??= this.#sendAll();
  }

  async #sendAll() {
    // Handlers that end at the same moment share a request.
    await sleep(0);
    while (this.#waiting.length) {
      let chars = 0;
      const end = this.#waiting.findIndex((x, i) =>
        (chars += x.text.length) > batchCharsMax && i || i === batchMax);
      await this.#send(this.#waiting.splice(0, end < 0 ? batchMax : end));
    }
    this.sending = undefined;
  }

  /** @param {{ message: Message, text: string }[]} batch */
  async #send(batch) {
    const { error, json } = await this.#post(`[${batch.map((x) => x.text)}]`);
    if (batch.length > 1 && [400, 413].includes(error?.status)) {
      // One bad message must not fail the others.
      await this.#send(batch.splice(0, batch.length / 2));
      await this.#send(batch);
    } else {
      batch.forEach(({ message }, i) => this.#onAnswer(message,
        json?.items?.[i] ?? { ...error, op: 'error' }));
    }
  }
}
