// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What is going on: the objects that move events, this node, and their recent past.
// eventd keeps no history of single objects, so their charts begin when the console is opened.

import { type ApiError, Pace, request } from './api';
import { sum } from './format';
import { Listing } from './listing';
import { type Item, type Kind, keyOfItem, pendingOf } from './model';
import { canOnKind, canSeeCluster, canSeeMetrics, session } from './session';
import { changed, everywhere, repeat } from './state';
import { type Sample, Timeline, append } from './timeline';

/** How far back the charts of an object go. */
const historyS = 300;
/** Beyond so many objects, each keeps only the samples that its rate needs. */
const historiesMax = 300;
const rateWindowS = 6;

const histories = new Map<string, Sample[]>();
const counters = ['endOffset', 'events', 'delivered', 'attemptsFailed', 'deadLettered', 'givenUp'] as const;

/** Notes the figures of an object. A counter `x` also gives the rate `xRate`. */
export function record({ object, figures }: Item, keepS = historyS) {
  const history = histories.get(object.metadata.uid) ?? [];
  histories.set(object.metadata.uid, history);
  const sample: Sample = { time: Date.now() / 1000, pending: pendingOf(figures) };
  if (sample.time - (history.at(-1)?.time ?? 0) < 1)
    return;
  const base = history.findLast((x) => x.time <= sample.time - rateWindowS) ?? history.at(0);
  for (const name of counters.filter((x) => figures[x] !== undefined)) {
    const [then, now] = [base?.[name], sample[name] = figures[name]!];
    // A counter begins again at 0 after a restart or failover.
    if (then !== undefined)
      sample[`${name}Rate`] = Math.max(0, now - then) / (sample.time - base!.time);
  }
  append(history, sample, keepS);
}

export const historyOf = (x: Item) => histories.get(x.object.metadata.uid) ?? [];
export const rateOf = (x: Item, name: typeof counters[number]) => historyOf(x).at(-1)?.[`${name}Rate`];

const emptyWorld = (ns = everywhere) => ({
  items: [] as Item[], others: [] as Item[], lists: new Map<Kind, Listing>(),
  totals: new Timeline(ns === everywhere ? undefined : ns), isLoaded: false, isCut: false,
  error: undefined as Error | undefined,
});

/** The chosen namespace. Its `items` have a role, and the `others` can only need attention. */
export let world = emptyWorld();

export const withRole = (role: Kind['role']) => world.items.filter((x) => x.kind.role === role);

/** Objects that share a log count once. */
export const logs = () => [...new Map(withRole('log').reverse().map((x) => [keyOfItem(x), x])).values()].reverse();

function addTotals() {
  const readers = [...withRole('subscription'), ...withRole('queue')];
  const total = (all: Item[], name: typeof counters[number]) => (
    world.isLoaded ? sum(all.map((x) => rateOf(x, name))) : undefined);
  return world.totals.add({
    published: total(logs(), 'endOffset'),
    delivered: total(readers, 'delivered'),
    failures: total(readers, 'attemptsFailed'),
    pending: sum(readers.map((x) => pendingOf(x.figures))),
    lag: sum(readers.map((x) => x.figures.lag ?? x.figures.messages)),
  });
}

/**
 * Makes a request for each kind, and returns the last error. A browser opens six
 * connections. Some must stay free to ask why a cluster keeps these requests waiting.
 */
async function forEach(kinds: Kind[], load: (kind: Kind) => Promise<void>) {
  let error: ApiError | undefined;
  await Promise.all([1, 2, 3].map(async () => {
    while (kinds.length > 0 && error?.status !== 503 && error?.status !== 0)
      await load(kinds.shift()!).catch((why) => error = why);
  }));
  return error;
}

/** Keeps `world` up to date until the function that it returns is called. */
export function watchNamespace(ns: string) {
  const own = world = emptyWorld(ns);
  const { lists } = own;
  let round = 0;
  async function load(kind: Kind, isForced: boolean) {
    const list = lists.get(kind) ?? new Listing(kind, ns);
    const fresh = await list.update(isForced);
    lists.set(kind, list);
    const isCrowded = Math.max(own.items.length, fresh.length) > historiesMax;
    if (kind.role)
      fresh.forEach((x) => record(x, isCrowded ? 2 * rateWindowS : historyS));
  }
  return repeat(async (isForced) => {
    // Most kinds have no objects, so those are asked for less often.
    const asksAll = isForced || ++round % 5 === 0;
    const kinds = session.kinds.filter((x) => x.hasHealth && canOnKind(ns, 'list', x));
    const error = await forEach(kinds.filter((x) => asksAll || lists.get(x)?.items.length !== 0), (x) => load(x, isForced));
    if (own !== world)
      return;
    own.error = error;
    own.isCut = [...lists.values()].some((x) => x.isCut);
    const all = kinds.flatMap((x) => lists.get(x)?.items ?? []);
    [own.items, own.others] = [all.filter((x) => x.kind.role), all.filter((x) => !x.kind.role)];
    if (!own.error)
      await addTotals();
    own.isLoaded = true;
    for (const [uid, history] of histories) {
      if (history.at(-1)!.time < Date.now() / 1000 - historyS)
        histories.delete(uid);
    }
    changed();
    return error;
  }, 2000);
}

export interface Cluster {
  nodes: {
    id: number; address: string; self?: boolean; member: boolean; connected: boolean;
    version: string; leads: number; waitsFor?: string;
    cordoned?: boolean; unfit?: { reason: string; message: string }[]; warnings?: string[];
  }[];
  shards: {
    shard: number; leader: number; term?: number; commit?: number; health: string;
    replicas: { node: number; role: string; lag?: number }[];
  }[];
}

/** The node that serves the page. What the caller may not see is missing. */
export const node = {
  history: new Timeline(), isLoaded: false, isAlone: false, notReady: '',
  metrics: undefined as string | undefined,
  cluster: undefined as Cluster | undefined,
  error: undefined as Error | undefined,
};

/** Returns the values of all series of a metric. */
export const metric = (name: string) => [
  ...node.metrics?.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'gm')) ?? []].map((x) => +x[1]);

/** The metrics of 1 000 channels and Subscriptions have 1 MB. */
const metricsPace = new Pace(20_000);

async function loadNode() {
  node.notReady = await request('readyz').then(() => '', (x: ApiError) => x.status ? x.message : '');
  if (metricsPace.isDue)
    node.metrics = canSeeMetrics() ? await metricsPace.read('metrics') : undefined;
  if (canSeeCluster() && !node.isAlone) {
    const answer = await request('v1/cluster', { allow: [404] });
    node.isAlone = !answer.ok;
    node.cluster = answer.ok ? await answer.json() : undefined;
  }
  await node.history.add({
    diskFree: metric('eventd_disk_free_bytes').at(0),
    nodes: node.cluster?.nodes.filter((x) => x.member && x.connected).length ?? 1,
    replicaLag: Math.max(0, ...node.cluster?.shards.flatMap((x) => x.replicas.map((y) => y.lag ?? 0)) ?? []),
  });
}

export const watchNode = () => repeat(async () => {
  node.error = await loadNode().then(() => undefined, (why) => why);
  node.isLoaded = true;
  changed();
  return node.error;
}, 3000);
