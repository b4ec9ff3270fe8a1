// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// One client in one scenario: a worker, a caller, and the record of what they did.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { Driver } from './drivers.mjs';
import { has, pluck, until } from '../support/inbox.mjs';

export const leaseMs = 8000;

// After these errors, a member must not have got the call.
const refusals = ['unreachable', 'no-responders', 'unauthorized', 'not_leader', 'shutting_down'];
const doubts = ['outcome-unknown', 'reply-timeout', 'handler-error'];

export class Trial {
  /** How to start a driver, from `buildDrivers`. */
  program;
  drivers = [];
  /** The keys of the events that eventd has accepted, and that no handler fails. */
  published = [];
  /** The answers to all calls that have ended, each with its `key`. */
  calls = [];
  #lastKey = 0;
  #settings;
  #member;

  /** `at` is the client's namespace, as the administrator sees it on a node that stays well. */
  constructor(at) {
    this.at = at;
  }

  /**
   * Starts the drivers with these settings, and waits until the worker is a member.
   * `member` has further fields for each `join`.
   */
  async start(settings, delivery = { retry: 100 }, member = {}) {
    const { at } = this;
    this.#settings = { namespace: at.namespace, ...settings };
    this.#member = member;
    await at.createChannel();
    await at.share({ ordering: 'unordered' },
      { delivery: { backoffPolicy: 'linear', backoffDelay: 'PT0.05S', ...delivery } });
    this.caller = this.newDriver(Driver);
    this.joined = await this.join(this.worker = this.newDriver(), 'w1');
  }

  newDriver(Kind = this.program.Worker ?? Driver, settings = {}) {
    this.drivers.push(new Kind(this.at.t, this.program, { ...this.#settings, ...settings }));
    return this.drivers.at(-1);
  }

  async join(driver, member) {
    has(await driver.ask('join', { group: 'g', member, leaseMs, ...this.#member }),
      { error: undefined });
    return until(() => this.at.members(), (x) => pluck(x.members, 'id').includes(member));
  }

  /** What the handlers of all drivers have printed for this key, such as `began done`. */
  story(key) {
    return this.drivers.flatMap((x) => x.all()).flatMap(
      (line) => ['began', 'cancelled', 'done'].filter((step) => line[step] === key)).join(' ');
  }

  /** Waits until the Subscription has finished all events, and checks its dead letters. */
  async endsWithDead(keys) {
    const { length } = await this.at.get('channels/c/events');
    await until(() => this.at.object('subscriptions/jobs'),
      { body: { status: { eventd: { lag: 0, offset: length } } } });
    assert.deepEqual(pluck(await this.at.get('channels/dead/events'), 'id').sort(), keys);
  }

  /** Publishes an event, and repeats that with the same id until it succeeds. */
  async publish(data, key = `event${++this.#lastKey}`) {
    await until(() => this.caller.ask('publish', { channel: 'c', key, data: { key, ...data } }),
      (x) => !x.error || this.at.t.signal.aborted);
    if (!data?.fail && !data?.crash && !data?.hang)
      this.published.push(key);
    return key;
  }

  /** Makes one call, and returns its answer. */
  async call(data, options) {
    const key = data?.key ?? `call${++this.#lastKey}`;
    const answer = await this.caller.ask('call',
      { group: 'g', method: 'work', data: { key, ...data }, timeoutMs: 30_000, ...options });
    this.calls.push({ ...answer, key });
    return { ...answer, key };
  }

  /** Gives the worker an event and a call that wait for `release`. */
  async keepBusy() {
    const call = this.call({ key: 'held call', hold: true });
    await this.publish({ hold: true }, 'held event');
    await this.worker.next({ began: 'held call' });
    await this.worker.next({ began: 'held event' });
    return { call };
  }

  /** Publishes and calls all the time. Returns the function that ends it. */
  flow() {
    let goesOn = true;
    const loops = Promise.all([() => this.publish(), () => this.call({}, { timeoutMs: 2000 })]
      .map(async (step) => {
        for (; goesOn && !this.at.t.signal.aborted; await sleep(100))
          await step();
      }));
    loops.catch(() => {}); // The function below reports it.
    return () => {
      goesOn = false;
      return loops;
    };
  }

  /** Waits until the flow has brought new events, and five good calls in a row. */
  async flows() {
    const [calls, events] = [this.calls.length, this.published.length];
    await until(() => this.calls.slice(calls).slice(-5), Array(5).fill({ error: undefined }));
    await until(() => this.published.slice(events),
      (keys) => keys.some((x) => this.worker.keys('done').includes(x)));
  }

  /** A member that has left and joined again would have a new `since` and `fence`. */
  async neverLeft() {
    has(await this.at.members(),
      { fence: this.joined.fence, members: [{ id: 'w1', since: this.joined.members[0].since }] });
  }

  /** Checks that no event is lost, and that no call was carried out twice. */
  async check() {
    const keys = (step) => this.drivers.flatMap((x) => x.keys(step));
    await until(() => {
      const done = new Set(keys('done'));
      return this.published.filter((x) => !done.has(x));
    }, []);
    // After its end, all lines of the worker have arrived.
    if (!this.worker.child.killed)
      this.worker.child.kill('SIGTERM');
    await this.worker.exits();
    const began = keys('began');
    for (const answer of this.calls) {
      const { key, error, data } = answer;
      const runs = began.filter((x) => x === key).length;
      const isRight = !error ? runs === 1 && data.key === key
        : refusals.includes(error) ? runs === 0 : doubts.includes(error) && runs <= 1;
      assert.ok(isRight, `${runs} runs of ${JSON.stringify(answer)}`);
    }
  }
}
