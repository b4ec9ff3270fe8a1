// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// One membership over HTTP, from its join to its end. It reports the messages
// that a session would get, and `polled` whenever eventd has renewed the lease.
// It reports `cut-off` if that has not happened for a whole lease.

/** @import { Message } from './messages.js' */
/** @import { Nodes, Outcome } from './nodes.js' */
import { closeMsMax, now, sleep } from './connection.js';
import { stringify } from './json.js';
import { min, newId } from './messages.js';
import { groupPath } from './nodes.js';
import { Outbox } from './outbox.js';
import { newTimer } from './waiting.js';

const joinMsMax = 5000;

// A take waits no longer, because proxies close requests that seem idle.
const waitMsMax = 20_000;

// After a restart, eventd waits only 3 s to hear which jobs we still have.
const pauseMsMax = 500;

// Quick handlers return within this time, which saves a take that asks for 0.
const quickMs = 5;

/**
 * @typedef {object} Load What the handlers of the member are doing.
 * @property {() => number} events How many are free.
 * @property {() => number} calls
 * @property {() => string[]} busy
 * @property {(onFree: () => void) => void} watch Replaces the last callback.
 */

const ended = { status: 409, type: 'fenced', detail: 'no longer a member' };

export class Poller {
  #nodes;
  #pauseMs;
  #tell;
  #member;
  #path;
  #settings;
  /** @type {Load} */
  #load;
  #leaseMs;
  #lease = '';
  /** How long a take waits, and how much later its answer may be. */
  #quarterMs;
  #setCutOffTimer = newTimer();
  #isDraining = false;
  #isLeaving = false;
  #stop = new AbortController();
  /** @type {Promise<Outcome> | undefined} */
  #joining;
  /** @type {Promise<void> | undefined} */
  #leaving;
  // An ack waits for its confirmation, which must not delay an answer.
  #outboxes = [0, 1].map(() => new Outbox(
    (body) => this.#insist(() => [`/ack?lease=${this.#lease}`,
      { body, needs: 'items', silenceMs: 2 * this.#quarterMs }]),
    (message, answer) => this.#onAnswer(message, answer)));

  /**
   * @param {Nodes} nodes
   * @param {(failures: number) => number} pauseMs
   * @param {Message} join
   * @param {(message: Message) => void} tell
   */
  constructor(nodes, pauseMs, join, tell) {
    const { op, sid, group, member, lease, graceMs, load, ...more } = join;
    this.#load = load();
    this.#nodes = nodes;
    this.#pauseMs = pauseMs;
    this.#tell = tell;
    this.#member = member ?? newId();
    this.#path = groupPath(group, 'members', this.#member);
    this.#settings = stringify({ ...more, poll: true, instance: newId() });
    this.#leaseMs = more.leaseMs ?? 6000;
    this.#quarterMs = min(Math.ceil(this.#leaseMs / 4), waitMsMax);
  }

  /** Resolves when the membership has ended. */
  async run() {
    this.#joining = this.#insist(() => ['', { method: 'PUT',
      body: this.#settings, needs: 'lease', silenceMs: joinMsMax }]);
    const joined = await this.#joining;
    const error = joined.error ?? await this.#poll(joined.json.lease);
    this.#setCutOffTimer();
    if (this.#isLeaving)
      return this.#leaving;
    this.#stop.abort();
    // After a failover, eventd may no longer know why a member is gone.
    const guess = this.#isDraining ? 'left' : 'lease-expired';
    const reason = error?.reason
      ?? (this.#lease && error?.status === 404 && guess);
    this.#tell(reason ? { op: 'left', reason }
      : { ...error, op: 'error', ended: true });
  }

  /** @param {Message} message */
  send(message) {
    this.#isDraining ||= message.op === 'drain';
    if (message.op === 'leave')
      this.leave();
    else
      this.#outboxes[message.op === 'ack' ? 0 : 1].add(message);
  }

  /** Sends what waits, and leaves. If that takes long, the lease ends it. */
  leave() {
    this.#isLeaving = true;
    return this.#leaving ??= (async () => {
      const timer = setTimeout(() => this.#stop.abort(), closeMsMax);
      const { json } = await this.#joining ?? {};
      await Promise.all(this.#outboxes.map((x) => x.sending));
      const query = `?lease=${json?.lease}`;
      if (json)
        await this.#insist(() => [query, { method: 'DELETE' }]);
      clearTimeout(timer);
      this.#stop.abort();
    })();
  }

  /** Takes until there is an error, and returns it. @param {string} lease */
  async #poll(lease) {
    this.#lease = lease;
    const member = this.#member;
    const leaseMs = this.#leaseMs;
    this.#tell({ op: 'joined', member, leaseMs });
    for (let after = '0', isFirst = true; !this.#isLeaving;) {
      if (!this.#load.events() || !this.#load.calls()) {
        await new Promise((resolve) => {
          this.#load.watch(() => resolve(0));
          setTimeout(resolve, quickMs);
        });
      }
      const taken = await this.#take(after, isFirst);
      if (!taken)
        continue;
      const { error, json, sentAt, waitMs } = taken;
      if (error)
        return error;
      isFirst = false;
      after = json.cursor;
      this.#setCutOffTimer(() => this.#tell({ op: 'cut-off' }), leaseMs);
      const fence = json.holder === member ? json.fence : 0;
      this.#tell({ op: 'polled', fence, sentAt });
      // The answer may have waited for us while the process was paused.
      const givenAt = min(now(), sentAt + waitMs + this.#quarterMs);
      for (const item of json.items ?? []) {
        this.#tell('timeoutMs' in item
          ? { ...item, deadline: givenAt + item.timeoutMs } : item);
      }
    }
  }

  /**
   * Resolves with nothing if it has asked for 0 and a handler becomes free. The
   * next take then ends this one, and gets its items, as after a lost answer.
   * @param {string} after
   * @param {boolean} isFirst
   * @returns {Promise<Outcome & { sentAt: number, waitMs: number } | void>}
   */
  #take(after, isFirst) {
    const load = this.#load;
    let [sentAt, waitMs, isStale] = [0, 0, false];
    return new Promise((resolve) => void this.#insist((failures) => {
      if (isStale)
        return;
      // At first and after a failure, we want to know at once how we stand.
      waitMs = failures || isFirst ? 0 : this.#quarterMs;
      sentAt = now();
      const [events, calls, busy] = [load.events(), load.calls(), load.busy()];
      load.watch(() => {
        isStale ||= !!(!events && load.events() || !calls && load.calls());
        if (isStale)
          resolve();
      });
      const room = `&events=${events}&calls=${calls}`
        + (busy.length ? `&busy=${busy}` : '');
      const query = new URLSearchParams(
        { max: '1024', wait: `${waitMs / 1000}`, lease: this.#lease, after });
      return [`/take?${query}${room}`,
        { needs: 'cursor', silenceMs: waitMs + this.#quarterMs }];
    }).then((outcome) => resolve({ ...outcome, sentAt, waitMs })));
  }

  /**
   * Repeats a request until eventd has answered it, or the membership ends.
   * It also ends if `next` returns no request.
   * @param {(failures: number) => [string, object] | undefined} next
   * @returns {Promise<Outcome>}
   */
  async #insist(next) {
    const { signal } = this.#stop;
    for (let failures = 0; !signal.aborted; ++failures) {
      const [path, request] = next(failures) ?? [];
      if (!request)
        break;
      const outcome
        = await this.#nodes.ask(this.#path + path, { ...request, signal });
      const status = outcome.error?.status;
      if (![401, 429, 503, 504, 507].includes(status))
        return outcome;
      if (this.#isLeaving && !this.#lease)
        break;
      // A longer pause could cost the lease.
      const msMax
        = this.#lease ? min(this.#quarterMs / 2, pauseMsMax) : Infinity;
      await sleep(min(this.#pauseMs(failures), msMax), signal);
    }
    return { error: ended };
  }

  /** @type {(message: Message, answer: Message) => void} */
  #onAnswer({ op, id, call, status }, answer) {
    if (op === 'answer' && !status && [400, 413].includes(answer.status)) {
      const code = answer.type.split('/').pop();
      this.send(
        { op, call, status: 500, data: { code, message: answer.detail } });
    } else if (id || answer.op === 'error' && answer.status !== 404) {
      // After 404, the next take finds out why the member is gone.
      this.#tell({ ...answer, id });
    }
  }
}
