// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Kinds, objects, and what their status means.

import { everywhere, link } from './state';
import type { Query } from './api';
import { bytes, count, counted, quantity } from './format';

export interface Kind {
  /** The plural. If an earlier kind has the same, the group follows. */
  id: string;
  name: string;
  plural: string;
  group: string;
  apiVersion: string;
  isNamespaced: boolean;
  verbs: string[];
  role?: 'log' | 'subscription' | 'source' | 'group';
}

export interface Reference { apiVersion?: string; kind: string; name: string; namespace?: string }
export interface Destination extends Partial<Reference> { ref?: Reference; uri?: string; dnsName?: string }
export interface Condition {
  type: string; status: string; reason?: string; message?: string; lastTransitionTime?: string;
}

type Counters = 'earliestOffset' | 'endOffset' | 'bytes' | 'duplicates' | 'partitions' | 'partition'
  | 'shard' | 'offset' | 'lag' | 'inFlight' | 'waiting' | 'delivered' | 'attemptsFailed'
  | 'deadLettered' | 'givenUp' | 'skipped' | 'failed' | 'failedLacking' | 'failuresInRow'
  | 'filterPassed' | 'filterRejected' | 'filterErrors' | 'events' | 'corruptOffset';
type Texts = 'engine' | 'topic' | 'lastError' | 'filterLastError' | 'pausedReason';

/** `status.eventd` of any kind. */
export interface Figures
  extends Partial<Record<Counters, number>>, Partial<Record<Texts, string>> {
  paused?: boolean;
  byPartition?: Figures[];
}

export interface Metadata {
  name: string; namespace?: string; uid: string; resourceVersion?: string;
  creationTimestamp?: string; annotations?: Record<string, string>;
}

export interface Manifest {
  metadata: Metadata;
  spec?: {
    channel?: Reference; broker?: string; brokerRef?: Reference; filter?: object; filters?: object[];
    subscriber?: Destination; sink?: Destination; reply?: Destination & { channel?: Reference };
    delivery?: { deadLetterSink?: Destination; retry?: number };
  };
  status?: {
    conditions?: Condition[]; eventd?: Figures; address?: { url?: string };
    hard?: Record<string, string>; used?: Record<string, string>;
  };
}

export type Tone = 'ok' | 'warn' | 'bad' | 'idle' | 'info';
export interface Health { tone: Tone; label: string; detail?: string; tab?: string }

export interface Item {
  kind: Kind; ns: string; name: string; object: Manifest; figures: Figures; health: Health;
}

/** A lag of so many events needs attention. */
const lagWorrying = 1000;

const pauses: Partial<Record<string, string>> = {
  Requested: 'Nothing is delivered until you resume.',
  Gone: 'The subscriber answered 410 Gone. Nothing is delivered until you resume.',
  CorruptRecord: 'The next event is damaged. Seek past it.',
};

function healthOfDelivery(x: Figures): Health | undefined {
  const failed = x.failed ? `${counted(x.failed, 'failed event')} can be sent again.` : '';
  if (x.paused)
    return { tone: 'warn', label: 'Paused', detail: pauses[x.pausedReason ?? 'Requested'] ?? x.pausedReason };
  if (x.failuresInRow)
    return { tone: 'bad', label: 'Failing', detail: x.lastError, tab: failed && 'failed' };
  if (failed)
    return { tone: 'warn', label: `${count(x.failed)} failed`, detail: failed, tab: 'failed' };
  if ((x.lag ?? 0) >= lagWorrying)
    return { tone: 'warn', label: 'Behind', detail: `${counted(x.lag, 'event')} behind.` };
  if (x.filterErrors)
    return { tone: 'warn', label: 'Filter errors', detail: x.filterLastError };
}

/** It warns at 90 %, as the alert does. A limit of 0 objects forbids a kind, which is no trouble. */
function healthOfQuota({ hard = {}, used = {} }: Manifest['status'] = {}): Health | undefined {
  const tight = Object.keys(hard)
    .map((name) => ({ name, isBytes: name === 'requests.storage', max: quantity(hard[name]), now: quantity(used[name]) }))
    .filter((x) => x.now >= 0.9 * x.max && (x.max > 0 || x.isBytes));
  const detail = tight.map(({ name, isBytes, max, now }) => `${name}: ${[now, max].map(isBytes ? bytes : count).join(' of ')}.`
    + (now < max ? '' : ` New ${isBytes ? 'events' : 'objects'} are refused.`)).join(' ');
  if (tight.some((x) => x.now >= x.max))
    return { tone: 'bad', label: 'Full', detail };
  return detail ? { tone: 'warn', label: 'Nearly full', detail } : undefined;
}

function healthOf({ status }: Manifest): Health {
  const condition = (type: string) => status?.conditions?.find((x) => x.type === type);
  // A Deployment has no condition Ready.
  const ready = condition('Ready') ?? condition(condition('Progressing')?.status === 'False' ? 'Progressing' : 'Available');
  const figures = status?.eventd ?? {};
  if (ready?.reason === 'PodCompleted')
    return { tone: 'ok', label: 'Completed' };
  if (ready && ready.status !== 'True') {
    const tone = ready.status === 'False' ? 'bad' : 'warn';
    return { tone, label: 'Not ready', detail: ready.message || ready.reason, tab: 'status' };
  }
  if (figures.corruptOffset !== undefined)
    return { tone: 'bad', label: 'Damaged', detail: `The event at offset ${figures.corruptOffset} is damaged.` };
  return healthOfDelivery(figures) ?? healthOfQuota(status)
    ?? (ready ? { tone: 'ok', label: 'Ready' } : { tone: 'idle', label: 'Stored' });
}

export const itemOf = (kind: Kind, object: Manifest): Item => ({
  kind, object, ns: object.metadata.namespace ?? everywhere, name: object.metadata.name,
  figures: object.status?.eventd ?? {}, health: healthOf(object),
});

export const urgency = ({ tone }: Health) => ({ bad: 0, warn: 1, info: 2, ok: 3, idle: 3 })[tone];

export const apiOf = (kind: Kind) => `${kind.group ? 'apis' : 'api'}/${kind.apiVersion}`;

/** Returns the path of an object, or without a name that of its list. */
export const pathOf = (kind: Kind, ns: string, name = '') => apiOf(kind)
  + (kind.isNamespaced && ns !== everywhere ? `/namespaces/${encodeURIComponent(ns)}` : '')
  + `/${kind.plural}${name && '/'}${encodeURIComponent(name)}`;

/** Returns the path of one of eventd's own calls, such as `events` or `pause`. */
export const callPath = ({ kind, ns, name }: Item, call: string) => (
  `v1/namespaces/${ns}/${kind.plural}/${name}/${call}`);

export const linkTo = ({ kind, ns, name }: Item, query?: Query) => link([ns, kind.id, name], query);

/** Names an object as references do. All kinds of channel share their names. */
export function keyOf(ns: string, kind: string, name: string) {
  const first = { Sequence: '-kn-sequence-0', Parallel: '-kn-parallel', JobSink: '-kn-jobsink' }[kind];
  return first || kind.endsWith('Channel') ? `${ns}/Channel/${name}${first ?? ''}` : `${ns}/${kind}/${name}`;
}

export const keyOfItem = (x: Item) => keyOf(x.ns, x.kind.name, x.name);

/** Returns the channel or Broker that a Subscription or Trigger reads. */
export const logOf = ({ object: { spec } }: Item): Reference => (
  spec?.channel ?? spec?.brokerRef ?? { kind: 'Broker', name: spec?.broker ?? 'default' });

export const keyOfLog = (x: Item) => keyOf(x.ns, logOf(x).kind, logOf(x).name);

/** Kinds of 2019 name their sink without `ref`, and their reply in `channel`. */
export const referenceOf = (x?: Destination & { channel?: Reference }) => (
  x?.ref ?? x?.channel ?? (x?.kind ? x as Reference : undefined));
