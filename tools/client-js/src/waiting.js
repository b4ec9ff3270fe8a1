// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Timers and abort listeners that are easy to cancel.

/**
 * Returns a `setTimeout` whose every call cancels the previous one. A call
 * without an action only cancels. A negative delay counts as 0, because Node
 * would print a warning.
 * @returns {(action?: () => void, ms?: number) => void}
 */
export function newTimer() {
  let id = 0;
  return (action, ms = 0) => {
    clearTimeout(id);
    if (action)
      id = setTimeout(action, Math.max(ms, 0));
  };
}

/**
 * Listens to a signal, and returns the function that stops listening.
 * @type {(signal: AbortSignal | undefined, action: () => void) => () => void}
 */
export function onAbort(signal, action) {
  signal?.addEventListener('abort', action);
  return () => signal?.removeEventListener('abort', action);
}
