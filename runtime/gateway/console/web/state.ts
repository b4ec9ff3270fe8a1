// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The address of the view, and hooks that keep a view up to date.

import { useEffect, useState } from 'preact/hooks';

import { type ApiError, type Query, withQuery } from './api';

/** Stands for all namespaces in an address. */
export const everywhere = '-';

function decoded(text: string) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** An address is `#/NAMESPACE/PAGE[/NAME][?QUERY]`. */
export function route() {
  const [, path, query] = location.hash.match(/^#?\/?([^?]*)\??(.*)/)!;
  const [ns = '', page = '', name = ''] = path.split('/').map(decoded);
  return { ns, page, name, query: Object.fromEntries(new URLSearchParams(query)) };
}

export const link = (parts: string[], query?: Query) => (
  withQuery(`#/${parts.filter(Boolean).map(encodeURIComponent).join('/')}`, query));

/** Returns the current address with these changes. */
export function here(changes: Query) {
  const { ns, page, name, query } = route();
  return link([ns, page, name], { ...query, ...changes });
}

export const go = (address: string) => location.assign(address);

/** Says that something outside the components has changed. */
export const changed = () => dispatchEvent(new Event('changed'));

/** Makes everything that polls ask again now. */
export const refresh = () => dispatchEvent(new Event('refresh'));

/** The frequent polls whose last request got no answer. The others would notice too late that eventd is back. */
const unanswered = new Set<object>();
export const isAway = () => unanswered.size > 0;

/**
 * Calls `step` again and again, and returns a function that stops this. It rests
 * while the tab is hidden. To spare the server and its audit log, it slows down if
 * steps are slow, or if the errors that they return are refusals.
 */
export function repeat(step: (isForced: boolean) => Promise<Error | undefined>, everyMs: number) {
  let timer = 0, refusals = 0, isBusy = false, isWanted = true, hasEnded = false;
  function note(isUnanswered: boolean) {
    if (isUnanswered ? unanswered.add(run) : unanswered.delete(run))
      changed();
  }
  async function run() {
    clearTimeout(timer);
    if (isBusy || hasEnded)
      return;
    const began = performance.now(), isForced = isWanted;
    [isBusy, isWanted] = [true, false];
    if (isForced || !document.hidden) {
      const { status = 200 } = await step(isForced) as ApiError | undefined ?? {};
      refusals = status >= 400 && status < 500 ? refusals + 1 : 0;
      note(status === 0 && !hasEnded && everyMs > 0 && everyMs <= 3000);
    }
    isBusy = false;
    const pauseMs = Math.max(Math.min(everyMs * 2 ** refusals, 60_000), Math.min(4 * (performance.now() - began), 30_000));
    if (isWanted || everyMs > 0)
      timer = setTimeout(run, isWanted ? 0 : pauseMs);
  }
  function force() {
    isWanted = true;
    run();
  }
  addEventListener('refresh', force);
  run();
  return () => {
    hasEnded = true;
    note(false);
    removeEventListener('refresh', force);
  };
}

export interface Loaded<T> { data?: T; error?: Error }

/** Polls `load`, which gets its last result. A new `key` starts afresh. */
export function usePoll<T>(key: string, load: (last?: T) => Promise<T>, everyMs = 2000) {
  const [state, setState] = useState<Loaded<T> & { key?: string }>({});
  useEffect(() => {
    let data: T | undefined, isCurrent = true;
    const stop = repeat(async () => {
      let error;
      try {
        data = await load(data);
      } catch (why) {
        error = why as Error;
      }
      if (isCurrent)
        setState({ key, data, error });
      return error;
    }, everyMs);
    return () => {
      isCurrent = false;
      stop();
    };
  }, [key, everyMs]);
  return (state.key === key ? state : {}) as Loaded<T>;
}

/** What an action tells the user, perhaps with the server's warnings. */
export type Report = string | { text: string; warnings: string[] };

export interface Action<T = Report> extends Loaded<T> {
  isBusy?: boolean;
  run(work: () => Promise<T>): Promise<boolean>;
  clear(): void;
}

/** Runs what the user has asked for, and keeps the outcome. */
export function useAction<T = Report>(): Action<T> {
  const [state, setState] = useState<Loaded<T> & { isBusy?: boolean }>({});
  async function run(work: () => Promise<T>) {
    setState({ isBusy: true });
    const outcome: Loaded<T> = await work().then((data) => ({ data }), (error) => ({ error }));
    setState(outcome);
    refresh();
    return !outcome.error;
  }
  return { ...state, run, clear: () => setState({}) };
}
