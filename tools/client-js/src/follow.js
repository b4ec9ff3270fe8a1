// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The streams that only read: a channel's events, and a group's members.

/** @import { Session } from './session.js' */
/** @import { SubscribeOptions, WatchOptions } from '../types.js' */
import { problem } from './messages.js';
import { Stream } from './stream.js';

/** @param {unknown} handler */
function checkHandler(handler) {
  if (typeof handler !== 'function')
    throw new TypeError('the handler must be a function');
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {Function} onEvent
 * @param {SubscribeOptions} options
 */
export function subscribe(session, channel, onEvent, options = {}) {
  const reportGap = () =>
    session.report(problem(410, 'gap', `events of ${channel} are missing`));
  const { credit = 64, onGap = reportGap, onEnd, ...fields } = options;
  checkHandler(onEvent);
  if (!Number.isInteger(credit) || credit < 1)
    throw new TypeError('credit must be a whole number above 0');
  let epoch = '';
  let unfinished = 0;
  let owed = 0;
  let queue = Promise.resolve();
  /** @type {Session['tell']} */
  const inTurn = (...call) => queue
    = queue.then(() => stream.hasEnded ? undefined : session.tell(...call));
  const giveCredit = () => {
    --unfinished;
    if (++owed >= credit / 2) {
      stream.send({ op: 'credit', credit: owed });
      owed = 0;
    }
  };
  const stream = new Stream(session, {
    onEnd,
    opening() {
      // Events from the last connection stay in the queue, and use up credit.
      owed = 0;
      const left = credit - unfinished;
      return { ...fields, op: 'subscribe', channel, credit: left };
    },
    take(message) {
      const { op, from, gap, offset } = message;
      if (op === 'granted' || op === 'gap') {
        epoch = message.epoch;
        fields.recover = `${epoch}:${from - 1}`;
        if (gap)
          inTurn(onGap, { gap, epoch, from });
      }
      if (op === 'event' || op === 'position')
        fields.recover = `${epoch}:${offset}`;
      if (op === 'event') {
        ++unfinished;
        inTurn(onEvent, message.event, fields.recover).then(giveCredit);
      }
    },
  });
  return stream.handle;
}

/**
 * @param {Session} session
 * @param {string} group
 * @param {Function} onChange
 * @param {WatchOptions} options
 */
export function watch(session, group, onChange, { onGap, onEnd } = {}) {
  checkHandler(onChange);
  const members = new Map();
  /** @type {number | undefined} */
  let since;
  return new Stream(session, {
    onEnd,
    opening: () => ({ op: 'watch', group, since }),
    take({ op, sid, ...news }) {
      if (op !== 'presence')
        return;
      const { change, revision, holder, fence, ...member } = news;
      if (change === 'snapshot') {
        if (since !== undefined && since !== revision)
          session.tell(onGap);
        members.clear();
        for (const each of news.members)
          members.set(each.id, each);
      } else if (change === 'leave') {
        members.delete(member.id);
      } else {
        members.set(member.id, member);
      }
      since = revision;
      session.tell(onChange, [...members.values()], news);
    },
  }).handle;
}
