// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The streams that only read: a channel's events, and a group's members.

/** @import { Message } from './messages.js' */
/** @import { Kind } from './stream.js' */
/** @import { Session } from './session.js' */
/** @import { SubscribeOptions, WatchOptions } from '../types.js' */
import { mistake, noGenerator, only, problem } from './messages.js';
import { omissionsOf } from './omissions.js';
import { Stream } from './stream.js';

/**
 * @param {unknown} handler
 * @param {unknown} [from]
 */
function check(handler, from, credit = 1) {
  if (typeof handler !== 'function')
    throw mistake('the handler must be a function');
  noGenerator(handler);
  if (from === '')
    throw mistake('from must not be empty');
  if (!Number.isInteger(credit) || credit < 1)
    throw mistake('credit must be a whole number above 0');
}

/**
 * Reads one partition, and gives credit for the events that are finished.
 * @param {Session} session
 * @param {number} credit
 * @param {Partial<Kind>} kind
 * @param {() => Message} fields Those of the next `subscribe`.
 * @param {(place: string, message: Message) => Promise<void> | undefined} move
 *   Gets each new place. For an event, it returns the promise of its handler.
 */
function read(session, credit, kind, fields, move) {
  let epoch = '';
  let unfinished = 0;
  let owed = 0;
  const giveCredit = () => {
    --unfinished;
    if (++owed >= credit / 2) {
      stream.send({ op: 'credit', credit: owed });
      owed = 0;
    }
  };
  const stream = new Stream(session, {
    ...kind,
    opening() {
      // Events from the last connection stay in the queue, and use up credit.
      owed = 0;
      return { ...fields(), op: 'subscribe', credit: credit - unfinished };
    },
    take(message) {
      const { op, from, offset } = message;
      if (op === 'granted' || op === 'gap') {
        epoch = message.epoch;
        move(`${epoch}:${from - 1}`, message);
      }
      if (op === 'event')
        ++unfinished;
      if (op === 'event' || op === 'position')
        move(`${epoch}:${offset}`, message)?.then(giveCredit);
    },
  });
  return stream;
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
  const { credit = 64, onGap = reportGap, onEnd, recover, ...fields } = options;
  check(onEvent, fields.from, credit);
  // One for each partition: `EPOCH:OFFSET`, `earliest`, or empty for `from`.
  const places = String(recover ?? '').split(',');
  /** @type {import('../types.js').Stream[]} Empty with a single partition. */
  const parts = [];
  const note = omissionsOf(session, channel);
  let queue = Promise.resolve();
  /** @type {Stream['tell']} */
  const inTurn = (...call) => queue = queue.then(() => whole.tell(...call));

  /** @type {(partition: number | undefined, kind: Partial<Kind>) => Stream} */
  const follow = (partition, kind) => {
    const index = parts.length;
    const named = partition === undefined ? {} : { partition };
    return read(session, credit, kind, () => {
      const place = places[index];
      return { ...fields, channel, ...named,
        ...place && { [place === 'earliest' ? 'from' : 'recover']: place } };
    }, (place, { op, event, gap, epoch, from, ...rest }) => {
      if (parts.length && partition === undefined)
        return;
      // Only a start at a time can miss removed events without a gap.
      note(rest.filterWarning, rest.filterErrors, rest.filterError,
        !places[index] && fields.from !== 'earliest' && rest.removed);
      const before = places.join();
      places[index] = place;
      places.length = parts.length || 1;
      if (gap)
        inTurn(before, onGap, { gap, epoch, from, ...named });
      return op === 'event'
        ? inTurn(before, onEvent, event, places.join()) : undefined;
    });
  };
  // If the channel has several partitions, eventd refuses this stream each
  // time that it tries again. That is how we learn of added partitions.
  const whole = follow(fields.partition, {
    onEnd,
    lose: () => parts.forEach((x) => whole.hasEnded && x.close()),
    divide(partitions) {
      // An offset is that of one partition, and a session has 256 streams.
      if (fields.partition !== undefined || partitions > 255
          || !places[0] && /^\d+$/.test(`${fields.from}`))
        return;
      const added = parts.length || places.join() ? 'earliest' : '';
      for (let i = parts.length; i < partitions; ++i) {
        places[i] ??= added;
        parts.push(follow(i, { onEnd: whole.fail.bind(whole) }).handle);
      }
      return Promise.all(parts.map((x) => x.ready));
    },
  });
  return whole.handle;
}

/**
 * @param {Session} session
 * @param {string} group
 * @param {Function} onChange
 * @param {WatchOptions} options
 */
export function watch(session, group, onChange, options = {}) {
  const { onGap, onEnd } = options;
  only(options, 'onGap onEnd');
  check(onChange);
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
