// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A member of a group. It rejoins when necessary, and runs its handlers.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
/** @import { JoinOptions, Membership } from '../types.js' */
import { deliveries } from './deliveries.js';
import { trackHold } from './hold.js';
import { failureOf } from './messages.js';
import { Stream } from './stream.js';

/**
 * @param {Stream} stream
 * @param {Function | undefined} onCall
 * @param {Message} message
 * @param {AbortSignal} signal
 */
async function answer(stream, onCall, message, signal) {
  const { op, sid, call, deadline, data, ...facts } = message;
  /** @type {(op: string, data: unknown, status?: number) => void} */
  const send = (op, data, status) => {
    if (!signal.aborted)
      stream.send({ op, call, data, status });
  };
  const progress = (/** @type {unknown} */ data) => send('progress', data);
  try {
    send('answer', await onCall?.(data, { ...facts, signal, progress }));
  } catch (/** @type {any} */ error) {
    const { status, message } = failureOf(error);
    const code = String(error?.code ?? error?.type ?? status).slice(0, 128);
    send('answer', { code, message }, status);
  }
}

/**
 * @param {Session} session
 * @param {string} group
 * @param {JoinOptions} options
 * @returns {Membership}
 */
export function join(session, group, options = {}) {
  const { onEvent, onCall, onHold, onEnd, ...fields } = options;
  // eventd refuses other wrong options, but JSON would drop a function.
  if ([options, ...Object.values(fields)].some((x) => typeof x === 'function'))
    throw new TypeError('join takes { onEvent, onCall, onHold, onEnd }');
  /** @type {Message} */
  const opening = { ...fields, op: 'join', group };
  if (!onEvent)
    opening.credit = 0;
  if (!onCall)
    opening.calls = 0;
  const deliver = deliveries(session, onEvent);
  const hold = trackHold(session, onHold);
  /** @type {Map<string, AbortController>} The open deliveries and calls. */
  const open = new Map();
  /** @type {(id: string, work: (x: AbortSignal) => unknown) => Promise<void>} */
  const run = async (token, work) => {
    const controller = new AbortController();
    open.set(token, controller);
    await session.tell(work, controller.signal);
    open.delete(token);
  };
  /** @type {Stream} */
  const stream = new Stream(session, {
    onEnd,
    opening: () => opening,
    take(message) {
      const { op, member, lease, leaseMs, call } = message;
      if (op === 'joined')
        Object.assign(opening, { member, lease, leaseMs });
      else if (op === 'granted' || op === 'standby')
        hold.grant(message.fence, message.sid, opening.leaseMs);
      else if (op === 'event')
        run(message.delivery, (signal) => deliver(message, signal));
      else if (op === 'call' && session.link.time < message.deadline)
        run(call, (signal) => answer(stream, onCall, message, signal));
      else if (op === 'cancel')
        open.get(call)?.abort();
    },
    lose() {
      hold.grant();
      for (const controller of open.values())
        controller.abort();
    },
  });
  return {
    ...stream.handle,
    get id() { return opening.member; },
    get fence() { return hold.fence(); },
  };
}
