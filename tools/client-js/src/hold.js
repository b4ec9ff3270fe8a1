// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Decides whether a member can be sure that it is the holder. Silence proves
// nothing, and neither do the pings of a node that has lost its cluster. So the
// member asks the group to confirm its lease, and moves to another node if it
// gets no answer while there is still time. For a member that polls, each
// answered take is such a confirmation.

import { Connection, now } from './connection.js';
import { min } from './messages.js';
import { Request } from './request.js';
import { newTimer } from './waiting.js';

/**
 * @param {import('./session.js').Session} session
 * @param {Function | undefined} onHold
 */
export function trackHold(session, onHold) {
  let told = 0;
  let sureUntil = 0;
  const setDoubtTimer = newTimer();
  const setBeatTimer = newTimer();
  let grants = 0;
  let hasResigned = false;
  const tell = (fence = 0) => {
    if (told !== fence)
      session.tell(onHold, told = fence);
  };
  /** @type {(fence: number, askedAt: number, leaseMs: number) => void} */
  const confirm = (fence, askedAt, leaseMs) => {
    // The holder needs the last quarter of the lease to stop its work.
    const until = askedAt + leaseMs * 3 / 4;
    if (hasResigned || now() >= until)
      return;
    sureUntil = until;
    setDoubtTimer(tell, until - now());
    tell(fence);
  };
  /** @type {(fence: number, sid: number, leaseMs: number) => Promise<void>} */
  const beat = async (fence, sid, leaseMs) => {
    const grant = grants;
    const askedAt = now();
    const { status } = await new Request(session, { op: 'beat', sid },
      { timeoutMs: min(leaseMs / 2, 30_000) }).answer.catch((x) => x);
    if (grant !== grants)
      return;
    setBeatTimer(() => beat(fence, sid, leaseMs), leaseMs / 4);
    if (status > 502 && session.link instanceof Connection)
      session.link.move(leaseMs);
    if (!status)
      confirm(fence, askedAt, leaseMs);
  };
  return {
    confirm,
    /** Gives the role up for good. */
    resign() {
      hasResigned = true;
      tell();
    },
    // Checks the clock, because a timer fires late if the process was paused.
    fence: () => now() < sureUntil ? told : 0,
    /** Records the granted fence, or 0. Without a sid, it stops asking. */
    grant(fence = 0, sid = 0, leaseMs = 0) {
      ++grants;
      setBeatTimer();
      setDoubtTimer();
      if (sid)
        beat(fence, sid, leaseMs);
      tell();
    },
  };
}
