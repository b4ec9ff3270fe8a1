// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The entry point. ../types.d.ts describes it.

import { publishIf } from './condition.js';
import { declare } from './declare.js';
import { subscribe, watch } from './follow.js';
import { about, checkDelayed, scheduled, whenOf } from './later.js';
import { join } from './member.js';
import { complete, completeNow, ofRequest, only } from './messages.js';
import { history, read } from './read.js';
import { Request } from './request.js';
import { Session } from './session.js';

export { EventdError } from './messages.js';

/** @type {typeof import('../types.js').connect} */
export function connect(urls, options = {}) {
  only(options, 'WebSocket poll token largeIntegers retryMsMax onStatus onError');
  const session = new Session([urls].flat(), options);
  /** @type {(group: string, data: unknown, options?: any) => Promise<any>} */
  const call = async (group, data, options = {}) => {
    const { signal, onProgress, ...fields } = options;
    const message = { ...fields, op: 'call', group, data };
    return new Request(session.admit(), message, options).answer;
  };
  return {
    declare: (...values) => declare(session, ...values),
    async publish(channel, given, options) {
      only(options, `${ofRequest} deliverAt delayMs replace`);
      const when = whenOf(options);
      // With another time, the retry of a delayed event would be a new timer.
      const fill = Object.keys(when)[0] ? complete : completeNow;
      const event = Array.isArray(given) ? given.map(fill) : fill(given);
      const isAhead = when.delayMs > 0 || when.deliverAt > Date.now();
      if (options?.replace)
        when.replace = true;
      const message = { op: 'publish', channel, event, ...when };
      const answer = new Request(session.admit(), message, options).answer;
      return isAhead ? checkDelayed(await answer) : answer;
    },
    publishIf: (...values) => publishIf(session, ...values),
    history: (...values) => history(session, ...values),
    read: (...values) => read(session, ...values),
    scheduled: (...values) => scheduled(session, ...values),
    getScheduled: (...values) => about(session, 'GET', '/event', ...values),
    sendNow: (...values) =>
      about(session, 'POST', '/send', ...values).then(Boolean),
    cancel: (...values) =>
      about(session, 'DELETE', '', ...values).then(Boolean),
    subscribe: (...values) => subscribe(session.admit(), ...values),
    watch: (...values) => watch(session.admit(), ...values),
    join: (...values) => join(session.admit(), ...values),
    call,
    callAll: async (group, data, options) =>
      (await call(group, data, { ...options, all: true })).data,
    close: () => session.close(),
  };
}
