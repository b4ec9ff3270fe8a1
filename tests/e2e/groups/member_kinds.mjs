// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A member that polls with plain requests, and one face for all kinds of member.

import { randomUUID } from 'node:crypto';

import { Inbox, has, until } from '../support/inbox.mjs';
import { channelRef } from '../support/scene.mjs';

export const out = { ref: channelRef('out') };
export const retries = (retry, more) => (
  { delivery: { retry, backoffDelay: 'PT0S', deadLetterSink: out, ...more } });
export const fenced = { status: 409, type: /fenced/ };
export const nobody = { status: 503, body: { type: /no-responders/ } };
export const gone = (reason) => reason === 'replaced'
  ? { status: 409, body: { type: /fenced/, reason } }
  : { status: 404, body: { type: /not_found/, reason } };

/** Makes the channels `c` and `out`, and lets the group share `c`. */
export async function prepare(at, settings, spec) {
  await Promise.all([at.createChannel(), at.createChannel('out')]);
  await at.share(settings, spec);
}

/** Waits until the Subscription has nothing left to do. */
export const finished = (at) => until(() => at.object('subscriptions/jobs'),
  { body: { status: { eventd: { lag: 0 } } } });

const queryOf = (fields) => new URLSearchParams(
  Object.entries(fields).filter(([, x]) => x !== undefined));

/** The requests of one member that polls. `at` may change to another node. */
export class Poller {
  cursor = '0';

  static async join(at, id, more) {
    const settings = { poll: true, leaseMs: 600_000, instance: randomUUID(), ...more };
    const { body } = has(await at.put(id, settings), { status: 200 });
    return Object.assign(new Poller(), { at, id, settings, joined: body, lease: body.lease });
  }

  path(action, query) {
    return `groups/g/members/${this.id}${action}?${queryOf({ lease: this.lease, ...query })}`;
  }

  /** A take whose answer counts as lost, because the cursor stays. */
  ask(query, signal) {
    const path = this.path('/take', { max: 100, wait: 50, after: this.cursor, ...query });
    return this.at.http('POST', path, undefined, {}, signal);
  }

  /** Returns the items of one take. */
  async take(query) {
    const { body } = has(await this.ask(query), { status: 200 });
    this.cursor = body.cursor;
    return body.items;
  }

  /** Takes until it has `n` items, and never more. */
  async collect(n, query) {
    const items = [];
    await until(async () => items.push(
      ...await this.take({ max: n - items.length, wait: 1, ...query })), n);
    return items;
  }

  /** Asserts that a short take brings nothing. */
  async none(query) {
    has(await this.take({ wait: 0.25, ...query }), []);
  }

  /** Returns `{ answer }` once a take waits in eventd. Of two, the later ends the other. */
  async waiting(query, signal) {
    const both = [this.ask(query, signal), this.ask(query, signal)];
    const ended = await Promise.race(both.map((x, i) => x.then(() => i)));
    has(await both[ended], { status: 200, body: { items: [] } });
    return { answer: both[1 - ended] };
  }

  send(messages, query, headers) {
    return this.at.http('POST', this.path('/ack', query), messages, headers);
  }

  ack({ delivery }, more) {
    return this.send({ op: 'ack', delivery, ...more });
  }

  answer({ call }, data, status) {
    return this.send({ op: 'answer', call, data, status });
  }

  drain(query) {
    return this.at.http('POST', this.path('/drain', query));
  }

  leave(query) {
    return this.at.http('DELETE', this.path('', query));
  }

  /** Polls until the member is gone or the test ends. The last item is `left`. */
  async run(onItem) {
    const stop = new AbortController();
    this.at.t.after(() => stop.abort());
    for (;;) {
      const answer = await this.ask({}, stop.signal).catch((error) => ({ body: error }));
      if (answer.status !== 200)
        return onItem({ op: 'left', reason: answer.body.reason ?? answer.body });
      this.cursor = answer.body.cursor;
      answer.body.items.forEach(onItem);
    }
  }
}

const numberIn = (header) => header && Number(header);

/** The job for a message of `eventd.v1`. A test may end before its last request does. */
const jobOf = (member, client, x) => ({
  ...x, member, id: x.event && Number(x.event.id),
  end: async (status, data) => {
    try {
      await (x.event ? client.ack(x, { status, ...data }) : client.answer(x, data, status));
    } catch (error) {
      console.error(`${member} cannot end a job: ${error.message}`);
    }
  },
});

// Each joins, and adds to `jobs` what it gets, with `member` and `end(status, data)`.
// An event has its `id` as a number. Each returns `drain()`, in its own way.
export const kinds = {
  async session(at, jobs, member, more) {
    const session = await at.join(member, { leaseMs: 600_000, ...more });
    session.each({ op: /^(event|call|cancel|left)$/ }, (x) => jobs.add(jobOf(member, session, x)));
    return { drain: () => session.send({ op: 'drain', sid: 1 }) };
  },
  async poller(at, jobs, member, more) {
    const poller = await Poller.join(at, member, more);
    poller.run((x) => jobs.add(jobOf(member, poller, x)));
    return { drain: async () => has(await poller.send({ op: 'drain' }), { status: 200 }) };
  },
  async endpoint(at, jobs, member, more) {
    (await at.endpoint(member, more)).each({}, ({ headers, text, reply }) => jobs.add({
      member, op: headers['ce-id'] ? 'event' : 'call', id: numberIn(headers['ce-id']),
      fence: numberIn(headers['eventd-fence']), method: headers['eventd-method'],
      keptNumber: numberIn(headers['eventd-kept-number']),
      timeoutMs: numberIn(headers['eventd-timeout-ms']),
      data: text ? JSON.parse(text) : undefined,
      end: (status = 200, data = undefined) => reply(status, data ?? {}),
    }));
    return { drain: async () => has(
      await at.http('POST', `groups/g/members/${member}/drain`), { status: 200 }) };
  },
};

/** Returns `forKinds(claim, body)`, which makes a claim about each kind of member. */
export const forKindsIn = (it) => (claim, body) => {
  for (const [kind, join] of Object.entries(kinds)) {
    it(`${kind}: ${claim}`, (at) => {
      const jobs = new Inbox();
      return body(at, jobs, (member, more) => join(at, jobs, member, more), kind);
    });
  }
};
