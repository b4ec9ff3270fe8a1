// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Kinds, objects, and what their status means.

import { everywhere, link } from './state';
import type { Query } from './api';
import { bytes, count, counted, duration, moment, quantity } from './format';

export interface Kind {
  /** The plural. If an earlier kind has the same, the group follows. */
  id: string;
  name: string;
  plural: string;
  group: string;
  apiVersion: string;
  isNamespaced: boolean;
  verbs: string[];
  role?: 'log' | 'subscription' | 'queue' | 'source' | 'transform' | 'group';
  /** Whether its objects can need attention. */
  hasHealth: boolean;
}

export interface Reference { apiVersion?: string; kind: string; name: string; namespace?: string }
export interface Destination extends Partial<Reference> { ref?: Reference; uri?: string; dnsName?: string }
export interface Binding { exchange: string; routingKey?: string; arguments?: object }
export interface Condition {
  type: string; status: string; reason?: string; message?: string; lastTransitionTime?: string;
}

type Counters = 'earliestOffset' | 'endOffset' | 'bytes' | 'duplicates' | 'partitions' | 'partition'
  | 'shard' | 'offset' | 'lag' | 'inFlight' | 'waiting' | 'delivered' | 'attemptsFailed'
  | 'deadLettered' | 'givenUp' | 'skipped' | 'failed' | 'failedLacking' | 'failuresInRow'
  | 'filterPassed' | 'filterRejected' | 'filterErrors' | 'events' | 'corruptOffset'
  | 'pending' | 'retrying' | 'refused' | 'messages' | 'unacknowledged' | 'consumers' | 'bindings' | 'acknowledged'
  | 'requeued' | 'dropped' | 'scheduled' | 'members' | 'senders' | 'published'
  | 'storedEvents' | 'retentionBytes' | 'retentionEvents' | 'erased';
type Texts = 'engine' | 'retentionAge' | 'topic' | 'lastError' | 'lastErrorTime' | 'filterLastError' | 'pausedReason'
  | 'delivery' | 'message' | 'nextDeliverAt' | 'overdue' | 'type' | 'policy' | 'operatorPolicy' | 'dedupSince' | 'dedupWarning'
  | 'movedAt';

export interface Client { connection: string; connectionName: string; user: string; address: string; node: number }
export interface Holder extends Client { tag: string; channel: number; unacknowledged: number; heldSince?: string }

/** `status.eventd` of any kind. */
export interface Figures
  extends Partial<Record<Counters, number>>, Partial<Record<Texts, string>> {
  /** A queue counts its messages that pause. */
  paused?: boolean | number;
  settings?: Record<string, unknown>;
  ignoredArguments?: string[];
  refusedRequests?: Record<string, number>;
  oldestWaiting?: { offset: number; partition?: number; since?: string; reason: string; message: string; holder?: Holder };
  oldestUnrouted?: Figures['oldestWaiting'];
  /** Why events outlive the default retention. */
  heldBy?: { message: string; release: string; pinsLog: boolean }[];
  lastLoss?: { at: string; message: string };
  byPartition?: Figures[];
  /** The log from before a move into an engine. */
  sealed?: Figures;
}

export interface Metadata {
  name: string; namespace?: string; uid: string; resourceVersion?: string;
  creationTimestamp?: string; annotations?: Record<string, string>;
  ownerReferences?: { kind: string; name: string; uid: string }[];
}

export interface Manifest {
  metadata: Metadata;
  spec?: {
    channel?: Reference; broker?: string; brokerRef?: Reference; through?: Reference; filter?: object; filters?: object[];
    subscriber?: Destination; sink?: Destination; reply?: Destination & { channel?: Reference };
    delivery?: { deadLetterSink?: Destination; retry?: number };
    name?: string; autoDelete?: boolean; bindings?: Binding[]; arguments?: Record<string, unknown>;
    memory?: { node: string; connection?: string };
    provider?: string; secretToken?: { secretKeyRef: { name: string; key: string } };
  };
  status?: {
    conditions?: Condition[]; eventd?: Figures; address?: { url?: string }; url?: string;
    hard?: Record<string, string>; used?: Record<string, string>;
  };
}

export type Tone = 'ok' | 'warn' | 'bad' | 'idle' | 'info';
export interface Health { tone: Tone; label: string; detail?: string; tab?: string }

export interface Item {
  kind: Kind; ns: string; name: string; object: Manifest; figures: Figures; health: Health;
}

const [minuteMs, dayMs] = [60_000, 86_400_000];

/** It is NaN if there is no time, so every comparison is false. */
const ageMs = (time = '') => Date.now() - Date.parse(time);

/** Joins texts. Not all of the server's are sentences. */
const sentences = (...all: (string | false | 0 | undefined)[]) => all.flatMap((x) => x || [])
  .map((x) => x[0].toUpperCase() + x.slice(1) + (/[.!?]$/.test(x) ? '' : '.')).join(' ');

/** With these reasons, the delivery works, and only has more to do. */
const harmless = ['InLine', 'RateLimit', 'MembersBusy'];

const pauses: Partial<Record<string, string>> = {
  Requested: 'Nothing is delivered until you resume.',
  Gone: 'The subscriber returned 410 Gone. Nothing is delivered until you resume.',
  NodeFlag: 'Its node runs with --pause-deliveries. Restart the node without that flag to continue.',
  CorruptRecord: 'The next event is corrupt. Seek past it.',
};

/** The unfinished events of a Subscription, or the messages of a queue. Lag also counts finished events after the oldest of them. */
export const pendingOf = (x: Figures) => x.pending ?? (x.messages === undefined ? undefined : x.messages + (x.unacknowledged ?? 0));

export const storageOf = ({ engine }: Figures) => engine === 'eventd' ? 'On disk' : engine === 'memory' ? 'In memory' : engine ? `In ${engine}` : '–';

/** Returns the limits in effect, the age first. An engine may not tell them. */
export const retentionOf = (x: Figures) => [
  x.retentionAge && duration(x.retentionAge), x.retentionBytes && bytes(x.retentionBytes), x.retentionEvents && counted(x.retentionEvents, 'event'),
].flatMap((y) => y || []);

/** Says how many events wait, since when, and why. */
export function waitingOf({ oldestWaiting: x, pending }: Figures, noun = 'event') {
  const since = x?.since ? `${pending === 1 ? '' : ', the oldest'} since ${moment(x.since)}` : '';
  return x ? sentences(`${counted(pending, noun)} pending${since}`, x.message) : '';
}

/** For a `delivery` that is not OK. */
export const toneOfDelivery = (text: string): Tone => /^(Failing|Waiting|Losing)/.test(text) ? 'bad' : 'warn';

function healthOfDelivery(x: Figures): Health | undefined {
  const { delivery = 'OK', oldestWaiting: oldest, lastLoss } = x;
  const loss = ageMs(lastLoss?.at) < dayMs && `Retention removed undelivered events at ${moment(lastLoss!.at)}. ${sentences(lastLoss!.message)}`;
  const isStuck = oldest && !harmless.includes(oldest.reason);
  const isBehind = delivery.startsWith('Behind');
  const tab = x.retrying ? 'waiting' : x.failed ? 'failed' : undefined;
  const detail = sentences(
    x.paused && (pauses[x.pausedReason ?? 'Requested'] ?? x.pausedReason),
    (isStuck || delivery !== 'OK') && waitingOf(x),
    delivery.startsWith('Failing') && !isStuck && x.lastError && `Last error: ${x.lastError}`,
    delivery === 'Filter fails' && `The filter failed on ${counted(x.filterErrors, 'event')}: ${x.filterLastError}`,
    loss, x.failed && `${counted(x.failed, 'failed event')} can be retried.`);
  if (isBehind && !isStuck && !loss && !x.failed)
    return { tone: ageMs(oldest?.since) > minuteMs ? 'warn' : 'info', label: delivery, detail };
  const label = delivery !== 'OK' ? delivery : isStuck ? (x.retrying ? 'Retrying' : 'Waiting')
    : loss ? 'Events removed' : x.failed && `${count(x.failed)} failed`;
  return label ? { tone: toneOfDelivery(delivery), label, detail, tab } : undefined;
}

function healthOfQueue(x: Figures): Health | undefined {
  const { delivery: label = 'OK', messages = 0, unacknowledged = 0 } = x;
  const pending = messages + unacknowledged;
  const detail = sentences(x.lastError, x.oldestUnrouted?.message,
    pending ? waitingOf({ ...x, pending }, 'message') : x.oldestWaiting?.message,
    x.paused && `Consumers keep requeuing ${counted(+x.paused, 'message')}, so others go first`,
    ageMs(x.lastLoss?.at) < 2 * minuteMs && x.lastLoss!.message);
  return label === 'OK' ? undefined : { tone: /^(No|Behind|Waiting|Dropping|Messages)/.test(label) ? 'warn' : 'bad', label, detail };
}

/** A source stays Ready while single events fail. One that its sink has refused is lost. */
function healthOfSource({ lastError, lastErrorTime, refused }: Figures): Health | undefined {
  const detail = sentences(`At ${moment(lastErrorTime)}: ${lastError}`, refused && `The sink rejected ${counted(refused, 'event')}`);
  return ageMs(lastErrorTime) < (refused ? dayMs : 5 * minuteMs) ? { tone: 'warn', label: 'Recent error', detail } : undefined;
}

/** It warns at 90 %, as the alert does. A limit of 0 objects forbids a kind, which is no trouble. */
function healthOfQuota({ hard = {}, used = {} }: Manifest['status'] = {}): Health | undefined {
  const tight = Object.keys(hard)
    .map((name) => ({ name, isBytes: name === 'requests.storage', max: quantity(hard[name]), now: quantity(used[name]) }))
    .filter((x) => x.now >= 0.9 * x.max && (x.max > 0 || x.isBytes));
  const detail = tight.map(({ name, isBytes, max, now }) => `${name}: ${[now, max].map(isBytes ? bytes : count).join(' of ')}.`
    + (now < max ? '' : ` New ${isBytes ? 'events' : 'objects'} are rejected.`)).join(' ');
  if (tight.some((x) => x.now >= x.max))
    return { tone: 'bad', label: 'Full', detail };
  return detail ? { tone: 'warn', label: 'Nearly full', detail } : undefined;
}

function healthOf(kind: Kind, { status }: Manifest): Health {
  const condition = (type: string) => status?.conditions?.find((x) => x.type === type);
  // A Deployment has no condition Ready.
  const ready = condition('Ready') ?? condition(condition('Progressing')?.status === 'False' ? 'Progressing' : 'Available');
  const figures = status?.eventd ?? {};
  if (ready?.reason === 'PodCompleted')
    return { tone: 'ok', label: 'Completed' };
  // A finished replay still shares the pause and the conditions of its Subscription.
  if (kind.id === 'replays' && figures.pending === 0)
    return healthOfDelivery({ failed: figures.failed, lastLoss: figures.lastLoss }) ?? { tone: 'ok', label: 'Done' };
  if (ready && ready.status !== 'True') {
    const tone = ready.status === 'False' ? 'bad' : 'warn';
    const why = ready.message || figures.message || ready.reason;
    return { tone, label: 'Not ready', detail: figures.oldestWaiting && kind.role !== 'queue' ? sentences(why, waitingOf(figures)) : why, tab: 'status' };
  }
  if (figures.corruptOffset !== undefined)
    return { tone: 'bad', label: 'Corrupt', detail: `The event at offset ${figures.corruptOffset} is corrupt.` };
  if (figures.overdue)
    return { tone: 'bad', label: 'Overdue', detail: `A delayed event was due at ${moment(figures.nextDeliverAt)}: ${figures.overdue}`, tab: 'scheduled' };
  return (kind.role === 'source' ? healthOfSource : kind.role === 'queue' ? healthOfQueue : healthOfDelivery)(figures)
    ?? healthOfQuota(status) ?? (ready ? { tone: 'ok', label: 'Ready' } : { tone: 'idle', label: 'Stored' });
}

export const itemOf = (kind: Kind, object: Manifest): Item => ({
  kind, object, ns: object.metadata.namespace ?? everywhere, name: object.metadata.name,
  figures: object.status?.eventd ?? {}, health: healthOf(kind, object),
});

/** Users know a queue or an exchange by its name in AMQP. */
export const shownName = ({ kind, name, object }: Item) => (
  kind.role === 'queue' ? object.spec?.name : object.metadata.annotations?.['amqp.eventd.dev/name']) ?? name;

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
