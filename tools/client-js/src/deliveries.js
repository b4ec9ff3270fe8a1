// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs a member's handler for its events. eventd hands a job out again after a
// restart or a lost connection. The handler that runs, or has succeeded, then
// answers for the new delivery.

/** @import { Message } from './messages.js' */
import { now } from './connection.js';
import { timeoutMsMax } from './drain.js';
import {
  assign, causedBy, complete, failureOf, handlerError, min, noGenerator,
  problem,
} from './messages.js';
import { Request } from './request.js';

// Four times the largest credit. Beyond it, the oldest success is forgotten.
const rememberedMax = 4096;

// A take names at most so many jobs, and a finished one only for so long.
const busyMax = 128;
const busyMsMax = 60_000;

/**
 * @typedef {object} Job
 * @property {string} key
 * @property {Message} message Its newest delivery.
 * @property {number} until When that delivery times out.
 * @property {boolean} isOpen That delivery can still be acknowledged.
 * @property {number} [timer]
 * @property {AbortController} [stop]
 * @property {number} [doneAt] When the handler has succeeded.
 * @property {object} [reply]
 */

/** @param {Job} job */
function abort(job) {
  clearTimeout(job.timer);
  job.isOpen = false;
  job.stop?.abort();
}

/** @type {(job: Job, until: number) => void} */
function abortAt(job, until) {
  clearTimeout(job.timer);
  job.until = until;
  job.timer = setTimeout(abort, min(until - now(), timeoutMsMax), job);
}

/** @param {Message} message */
const endOf = ({ timeoutMs = Infinity }) => now() + timeoutMs;

export class Deliveries {
  #session;
  #member;
  /** @type {Map<string, Job>} The jobs whose handlers have not returned. */
  running = new Map();
  /** @type {Map<string, Job>} The successes that eventd has not confirmed. */
  #done = new Map();

  /**
   * @param {import('./session.js').Session} session
   * @param {{ onEvent?: Function, onFree(): void,
   *   onLate(error: Error): void }} member
   */
  constructor(session, member) {
    this.#session = session;
    this.#member = member;
  }

  /** The jobs that eventd should give to no other member. */
  busy() {
    return [...this.running.values(), ...this.#done.values()]
      .filter((x) => x.doneAt ? now() < x.doneAt + busyMsMax : x.isOpen)
      .flatMap((x) => x.message.job ?? []).slice(0, busyMax);
  }

  abortAll() {
    this.running.forEach(abort);
  }

  /** @param {Message} message */
  async take(message) {
    const key = message.job;
    // A poller has set the deadline on our own clock.
    const until = message.deadline ?? endOf(message);
    if (until <= now())
      return;
    const known = this.running.get(key) ?? this.#done.get(key);
    /** @type {Job} */
    const job = assign(known ?? {},
      { key, message, until, isOpen: true });
    if (job.doneAt)
      return this.#confirm(job);
    abortAt(job, until);
    if (known)
      return;
    this.running.set(key, job);
    // The job may come again while a handler that was aborted still runs.
    // It then starts anew, and asks for a whole timeout.
    while (!await this.#run(job) && job.isOpen && now() < job.until) {
      const { sid, delivery: call } = job.message;
      this.#session.link.send({ op: 'progress', sid, call });
      abortAt(job, endOf(job.message));
      job.reply = undefined;
    }
    clearTimeout(job.timer);
    this.running.delete(key);
    this.#member.onFree();
    if (!job.doneAt)
      return;
    if (this.#done.set(key, job).size > rememberedMax) {
      const [oldest] = this.#done.keys();
      this.#done.delete(oldest);
    }
    if (job.isOpen)
      await this.#confirm(job);
  }

  /** Runs the handler. Returns whether its result counts. @param {Job} job */
  async #run(job) {
    const { op, sid, delivery, deadline, event, traceparent, tracestate,
      ...facts } = job.message;
    const { signal } = job.stop = new AbortController();
    let hasSignal = false;
    // A handler that has seen its signal may have stopped halfway.
    const isLate = () => hasSignal && signal.aborted || now() >= job.until;
    try {
      noGenerator(await this.#member.onEvent?.(event, {
        ...facts,
        trace: { ...traceparent && { traceparent },
          ...tracestate && { tracestate } },
        get signal() {
          hasSignal = true;
          return signal;
        },
        reply(/** @type {any} */ x) { job.reply = complete(x); },
      }));
      if (isLate())
        this.#reportLate(job);
      else
        job.doneAt = now();
      return !!job.doneAt;
    } catch (/** @type {any} */ error) {
      const counts = !isLate();
      if (counts)
        this.#fail(job, error);
      else if (error?.name !== 'AbortError')
        this.#reportLate(job, error);
      return counts;
    }
  }

  /** @param {Job} job */
  async #confirm(job) {
    const { message: { sid, delivery }, reply } = job;
    try {
      await new Request(this.#session, { op: 'ack', sid, delivery, reply })
        .answer;
    } catch (/** @type {any} */ error) {
      if (error.status === 409 && now() >= job.until)
        this.#reportLate(job);
      // A reply that is not valid would be refused again and again.
      if (![undefined, 400, 413].includes(error.status))
        return;
      this.#fail(job, { eventdStatus: 400, message: error.message });
    }
    this.#done.delete(job.key);
  }

  /** @type {(job: Job, error: any) => void} */
  #fail({ isOpen, message: { sid, delivery, event } }, error) {
    const ms = Math.ceil(error?.retryAfterMs);
    const retryAfterMs = ms > 0 && Number.isSafeInteger(ms) ? ms : undefined;
    if (isOpen) {
      this.#session.link.send(
        { op: 'ack', sid, delivery, ...failureOf(error), retryAfterMs });
    }
    // To postpone an event is no error.
    if (!retryAfterMs || failureOf(error).status !== 500) {
      this.#session.tell(this.#session.report,
        handlerError(`event ${event.id}`, error));
    }
  }

  /** @type {(job: Job, cause?: unknown) => void} */
  #reportLate(job, cause) {
    const error = problem(409, 'late', 'the handler of event '
      + `${job.message.event.id} has ended too late to count`);
    this.#member.onLate(cause ? causedBy(error, cause) : error);
  }
}
