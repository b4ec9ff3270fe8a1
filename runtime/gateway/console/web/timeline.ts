// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The last hour of the overview's charts: the node's history, then the console's own samples.

import { request } from './api';

/** `time` is in seconds since 1970, by the browser's clock. */
export type Sample = { time: number } & Partial<Record<string, number>>;

const hourS = 3600;
/** An hour of polls has 1 800 samples. The limit holds even if the clock is set back. */
const samplesMax = 4000;
/** A longer pause between two samples, as in a hidden tab, is filled from the node's history. */
const pauseMaxS = 60;

/** Adds a sample, and drops those that are more than `keepS` older. */
export function append(history: Sample[], sample: Sample, keepS: number) {
  history.push(sample);
  while (history.length > samplesMax || history.length > 2 && history[0].time < sample.time - keepS)
    history.shift();
}

/** Returns the node's history. An older node has none, and answers 404. */
async function loadHistory(namespace?: string) {
  // A 401 must not ask an anonymous visitor to sign in.
  const answer = await request('v1/history', { query: { namespace }, allow: [401, 404], timeoutS: 5 });
  if (!answer.ok)
    return undefined;
  const now = Date.now() / 1000;
  // The Date header is rounded down to a second.
  const skewS = now - (Date.parse(answer.headers.get('date') ?? '') / 1000 + 0.5) || 0;
  const { intervalSeconds, samples } = await answer.json() as { intervalSeconds: number; samples: Sample[] };
  return { intervalSeconds, samples: samples.map((x) => ({ ...x, time: Math.min(x.time + skewS, now) }) as Sample) };
}

export class Timeline {
  samples: Sample[] = [];
  /** The node had not yet sampled the last seconds of this gap, so it is read once more. */
  private gap?: { from: number; dueAt: number };

  /** Without a namespace, the history covers all. */
  constructor(private namespace?: string) {}

  /** Adds a sample for now, after the history that is missing before it. Never fails. */
  async add(values: Partial<Record<string, number>>) {
    const [now, last] = [Date.now() / 1000, this.samples.at(-1)?.time ?? 0];
    if (now - last > pauseMaxS) {
      const intervalS = await this.backfill(this.gap?.from ?? last);
      this.gap = intervalS ? { from: last, dueAt: now + intervalS } : undefined;
    } else if (this.gap && now > this.gap.dueAt) {
      await this.backfill(this.gap.from);
      this.gap = undefined;
    }
    append(this.samples, { ...values, time: Date.now() / 1000 } as Sample, hourS);
  }

  /** Replaces the samples after `from` with the node's, as far as it has any. Returns its interval. */
  private async backfill(from: number) {
    // The charts work without history, and the other polls report a node's trouble.
    const history = await loadHistory(this.namespace).catch(() => undefined);
    const fresh = history?.samples.filter((x) => x.time > from) ?? [];
    if (fresh.length > 0) {
      // The skew of two answers differs by up to a second, which would leave a duplicate.
      const [first, last] = [Math.max(from, fresh[0].time - 2), fresh.at(-1)!.time];
      this.samples = [...this.samples.filter((x) => x.time <= first), ...fresh, ...this.samples.filter((x) => x.time > last)];
    }
    return history?.intervalSeconds;
  }
}
