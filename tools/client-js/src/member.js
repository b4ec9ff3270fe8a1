// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A member of a group. It rejoins when necessary, and runs its handlers.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
/** @import { JoinOptions, Membership } from '../types.js' */
import { answer } from './answer.js';
import { Deliveries } from './deliveries.js';
import { trackDrain } from './drain.js';
import { trackHold } from './hold.js';
import { assign, mistake, noGenerator, plain } from './messages.js';
import { Stream } from './stream.js';

// What eventd takes for `credit` and `calls` if they are missing.
const handlersDefault = 64;

/** @param {JoinOptions} options */
function check(options) {
  const { onEvent, onCall, onHold, onEnd, methods, events, ...fields }
    = options;
  // eventd refuses other wrong options, but JSON would drop a function.
  if ([options, ...Object.values(fields)].some((x) => typeof x === 'function'))
    throw mistake('join takes { onEvent, onCall, onHold, onEnd }');
  for (const [name, table] of Object.entries({ methods, events })) {
    const handlers = Object.values(table ?? {}).map(noGenerator);
    if (table && (!handlers.length
        || handlers.some((x) => typeof x !== 'function')))
      throw mistake(`${name} must be a plain object of functions`);
  }
  [onEvent, onCall, onHold, onEnd].forEach(noGenerator);
  if (fields.will?.event)
    assign(fields,
      { will: { ...fields.will, event: plain(fields.will.event) } });
  if ('poll' in fields)
    throw mistake('poll is an option of connect, not of join');
  return { ...fields, ...!onEvent && !events && { credit: 0 },
    ...!onCall && !methods && { calls: 0 } };
}

/** @type {(options: JoinOptions) => JoinOptions['onEvent']} */
const byType = ({ events = {}, onEvent }) => (event, delivery) => {
  if (Object.hasOwn(events, event.type))
    return events[event.type](event, delivery);
  if (onEvent)
    return onEvent(event, delivery);
  // The status is final: endless retries would hold up the other types.
  const error = new Error(`there is no handler for the type ${event.type}`);
  throw assign(error, { eventdStatus: 422 });
};

/**
 * Runs the handlers of a member, and knows how many are free.
 * @param {Session} session
 * @param {JoinOptions} options
 * @param {() => Stream} stream
 */
function trackWork(session, options, stream) {
  let onFree = () => {};
  const events = new Deliveries(session, {
    onEvent: byType(options),
    onFree: () => onFree(),
    onLate: (error) => stream().hasEnded || session.tell(session.report, error),
  });
  /** @type {Map<string, AbortController>} */
  const calls = new Map();
  /** @type {(max: number | undefined, running: { size: number }) => number} */
  const free = (max, { size }) => Math.max((max || handlersDefault) - size, 0);
  return {
    /** @param {Message} message */
    async take(message) {
      const { op, call, deadline } = message;
      if (op === 'event') {
        await events.take(message);
      } else if (op === 'cancel') {
        calls.get(call)?.abort();
      } else if (op === 'call' && session.link.time < deadline) {
        const stop = new AbortController();
        calls.set(call, stop);
        await session.tell(answer, stream(), options, message, stop);
        calls.delete(call);
        onFree();
      }
    },
    abortAll() {
      events.abortAll();
      calls.forEach((x) => x.abort());
    },
    /** @type {import('./poller.js').Load} */
    load: {
      events: () => free(options.credit, events.running),
      calls: () => free(options.calls, calls),
      busy: () => events.busy(),
      watch(callback) { onFree = callback; },
    },
  };
}

/**
 * @param {Session} session
 * @param {string} group
 * @param {JoinOptions} options
 * @returns {Membership}
 */
export function join(session, group, options = {}) {
  const work = trackWork(session, options, () => stream);
  /** @type {Message} Only a poller calls `load`. JSON leaves it out. */
  const opening
    = { ...check(options), op: 'join', group, load: () => work.load };
  const { onHold, onEnd } = options;
  const hold = trackHold(session, onHold);
  const drainer = trackDrain(opening, hold.resign);
  /** @type {Stream} */
  const stream = new Stream(session, {
    onEnd,
    expects: drainer.expects,
    opening: () => opening,
    take(message) {
      const { op, member, lease, leaseMs } = message;
      if (op === 'joined')
        assign(opening, { member, lease, leaseMs });
      else if (op === 'granted' || op === 'standby')
        hold.grant(message.fence, message.sid, opening.leaseMs);
      else if (op === 'polled')
        hold.confirm(message.fence, message.sentAt, opening.leaseMs);
      else if (op === 'cut-off')
        work.abortAll();
      else
        session.tell(work.take, message);
    },
    lose() {
      hold.grant();
      work.abortAll();
    },
  });
  return {
    ...stream.handle,
    drain: (limits) => drainer.drain(stream, limits),
    get id() { return opening.member; },
    get fence() { return hold.fence(); },
  };
}
