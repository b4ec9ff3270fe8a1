// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

/**
 * Connects to one of the nodes, such as `http://127.0.0.1:8080`, and stays
 * connected until `close()`. You can use the client immediately.
 */
export function connect(urls: string | string[], options?: Options): Client;

export interface Options {
  /** Before Node 22, which has no global WebSocket, pass the one from `ws`. */
  WebSocket?: new (url: string, protocols: string[]) => unknown;
  /** Uses plain HTTP and no WebSocket. `subscribe` and `watch` then fail. */
  poll?: boolean;
  /**
   * Your token. A function is called before each attempt to connect. With
   * `poll`, it is called again when a node has refused the token.
   */
  token?: string | (() => string | Promise<string>);
  /**
   * How you get integers beyond `Number.MAX_SAFE_INTEGER`, of either sign, in
   * events, calls, answers and `meta`. The default is 'bigint'. An
   * integer of more than 1 000 characters is a string in both modes.
   */
  largeIntegers?: 'bigint' | 'string';
  /** The longest pause between two attempts; 5 000 by default. */
  retryMsMax?: number;
  /** Called after each attempt to connect, and when a connection is lost. */
  onStatus?(connected: boolean, url: string, why?: string): unknown;
  /**
   * Gets errors that belong to no promise; `console.error` by default. The
   * types `filter-error`, `filter-warning` and `removed` say what a `read` or
   * `subscribe` leaves out. Each comes at most once, and the call goes on.
   */
  onError?(error: unknown): void;
}

export interface Client {
  /**
   * Creates the channel, and a Subscription that feeds the group. It changes
   * nothing that exists, so each process may call it.
   */
  declare(channel: string, group?: string,
    options?: DeclareOptions): Promise<void>;
  /** Resolves when the events are on disk. */
  publish(channel: string, event: NewEvent | NewEvent[],
    options?: PublishOptions): Promise<Published>;
  /**
   * Stores all events if the condition holds. Otherwise it stores none, and
   * rejects with the type `condition_failed`. After a lost answer, it sends the
   * same request again until `timeoutMs`. That causes no conflict.
   */
  publishIf(channel: string, condition: Condition, event: NewEvent | NewEvent[],
    options?: RequestOptions): Promise<Published & { offset: number }>;
  /** Resolves with the events of a `read`, and a condition for `publishIf`. */
  history(channel: string, options?: HistoryOptions): Promise<History>;
  /**
   * Yields the events that are stored when the iteration begins, the earliest
   * first. It throws an error with the status 410 if retention overtakes it, or
   * if the channel is created again.
   */
  read(channel: string, options?: ReadOptions): AsyncIterable<CloudEvent>;
  /** Yields the events that wait for their time, the earliest first. */
  scheduled(channel: string,
    options?: RequestOptions): AsyncIterable<Scheduled>;
  /** Resolves with an event that waits, or else with undefined. */
  getScheduled(channel: string, event: EventName, options?: RequestOptions,
  ): Promise<Scheduled & { event: CloudEvent } | undefined>;
  /** Ends the wait of an event. Resolves with false if it did not wait. */
  sendNow(channel: string, event: EventName,
    options?: RequestOptions): Promise<boolean>;
  /** Removes an event that waits. Resolves with false if it did not wait. */
  cancel(channel: string, event: EventName,
    options?: RequestOptions): Promise<boolean>;
  /** Calls `onEvent` for one event at a time, in the order of each partition. */
  subscribe(channel: string,
    onEvent: (event: CloudEvent, position: string) => unknown,
    options?: SubscribeOptions): Stream;
  /** Calls `onChange` with all members, at first and after each change. */
  watch(group: string, onChange: (members: Member[], change: Change) => unknown,
    options?: WatchOptions): Stream;
  join(group: string, options?: JoinOptions): Membership;
  /** Calls any member, the one that you name, or the holder. */
  call<T = any>(group: string, data?: unknown,
    options?: CallOptions & { member?: string; holder?: boolean },
  ): Promise<Answer<T>>;
  /** Calls all members. Resolves with the rows even if the rule is not met. */
  callAll<T = any>(group: string, data?: unknown,
    options?: CallAllOptions): Promise<Rows<T>>;
  /** Ends all streams and requests. Waits at most a second for eventd. */
  close(): Promise<void>;
}

export class EventdError extends Error {
  constructor(problem: Record<string, any>);
  /** The name of the error, such as `not_found` or `handler-error`. */
  type: string;
  /** Its HTTP status. */
  status: number;
  /** The part of the request that is wrong, or a reason such as `Drained`. */
  field?: string;
  /** For `condition_failed` and `id_reused`: the offset of the other event. */
  offset?: number;
  /** If a handler of `subscribe` has thrown: the `recover` that retries it. */
  position?: string;
  /** For `handler-error`: the member that failed, and its own error code. */
  member?: string;
  code?: string;
  memberStatus?: number;
}

// -- events -------------------------------------------------------------------

/**
 * The client fills in `specversion`, `id` and `source` if they are missing. An
 * event of the package `cloudevents` fits, and so does one that you have read.
 */
export interface NewEvent {
  type: string;
  id?: string;
  source?: string;
  subject?: string;
  time?: string | Date;
  /**
   * Bytes, such as a Buffer, are sent as `data_base64`. A BigInt is written as
   * a JSON integer.
   */
  data?: any;
  [attribute: string]: unknown;
}

export interface CloudEvent extends NewEvent {
  specversion: string;
  id: string;
  source: string;
  time?: string;
}

export interface Published {
  /** Of the first event. Missing while it waits, and from a sink. */
  offset?: number;
  count: number;
  duplicates: number;
  /** When events for later are due, in milliseconds since 1970. */
  deliverAt?: number;
  /** With `replace`: how many events had waited under the same ids. */
  replaced?: number;
}

export interface PublishOptions extends RequestOptions {
  /** The events wait until then: a text needs a zone, a number is in ms. */
  deliverAt?: Date | string | number;
  /** Or they wait for so long, by the clock of eventd. */
  delayMs?: number;
  /** Each event takes the place of one that waits under its source and id. */
  replace?: boolean;
}

/** `timeoutMs` counts for each page. */
export interface ReadOptions extends RequestOptions {
  /** Selects the events with exactly this subject, or one of these. */
  subject?: string | string[];
  /** A condition in CloudEvents SQL, such as `data.total > 100`. */
  filter?: string;
  /** Selects only the newest matches of each partition, up to 10 000. */
  last?: number;
}

export interface HistoryOptions extends ReadOptions {
  /**
   * The `unchangedFrom` of an earlier history, to get only the later events.
   * Or 'earliest', to accept a channel whose start retention has removed.
   */
  from?: string;
}

export interface History {
  events: CloudEvent[];
  /** Holds until the same read would find a newer event. */
  condition: Condition;
  /** Retention has removed up to so many events, of any subject. */
  removed: number;
}

/** Holds while no event at `unchangedFrom` or later matches `filter`. */
export interface Condition {
  /** `EPOCH:OFFSET` of the first event that you have not seen. */
  unchangedFrom: string;
  /** In CloudEvents SQL. By default, the subjects of the new events. */
  filter?: string;
}

/** A request rejects if the id waits only under another source. */
export interface EventName {
  id: string;
  source?: string;
}

export interface Scheduled {
  id: string;
  source: string;
  type: string;
  subject?: string;
  /** In milliseconds since 1970. */
  deliverAt: number;
}

export interface Stream {
  /** Resolves when eventd first accepts the stream; rejects if it ends first. */
  readonly ready: Promise<void>;
  close(): void;
}

export interface StreamOptions {
  /**
   * Called if eventd ends the stream for good, or a handler of `subscribe`
   * throws. The default is `onError`.
   */
  onEnd?(error: EventdError): unknown;
}

export interface SubscribeOptions extends StreamOptions {
  /** `latest` (the default), `earliest`, an offset, or a time. */
  from?: string | number;
  /** The `position` of the last event that you have. */
  recover?: string;
  filter?: string;
  /** Reads only this partition. Without it, `position` covers all of them. */
  partition?: number;
  /** How many events of a partition may be unfinished; 64 by default. */
  credit?: number;
  /** Called if events are missing here. The default is `onError`. */
  onGap?(gap: { gap: 'trimmed' | 'epoch'; epoch: string; from: number;
    partition?: number }): unknown;
}

// -- groups -------------------------------------------------------------------

/** The settings of a Subscription that `declare` creates. */
export interface DeclareOptions extends RequestOptions {
  /** `CHANNEL-GROUP` by default. */
  name?: string;
  mode?: 'shared' | 'by-key' | 'exclusive';
  /** `earliest` (the default), `latest`, an offset, or a time. */
  start?: string;
  /** How many attempts may follow the first. */
  retry?: number;
  /** The time for one attempt; 30 000 by default. */
  jobTimeoutMs?: number;
  /** A channel for the events that have failed. It is created, too. */
  deadLetter?: string;
}

export interface Member {
  id: string;
  meta: Record<string, any>;
  since: string;
  leaseMs: number;
  url?: string;
  session?: string;
  poll?: boolean;
  draining?: boolean;
}

export interface Change extends Partial<Member> {
  change: 'snapshot' | 'join' | 'update' | 'leave';
  revision: number;
  holder?: string;
  fence?: number;
  reason?: string;
}

export interface WatchOptions extends StreamOptions {
  /** Called if changes were missed. A snapshot of all members follows. */
  onGap?(): unknown;
}

export interface JoinOptions extends StreamOptions {
  /** The member's id; a random one by default. */
  member?: string;
  meta?: object;
  leaseMs?: number;
  /** How long it stays a member without a connection; at most its lease. */
  graceMs?: number;
  will?: { channel: string; event: NewEvent };
  /** How many events, and how many calls, it takes at a time; 64 by default. */
  credit?: number;
  calls?: number;
  /**
   * The handlers of events, by type. Return to acknowledge, or throw to fail
   * the attempt. An error with `retryAfterMs` postpones the event.
   */
  events?: Record<string, (event: CloudEvent, delivery: Delivery) => unknown>;
  /** The same for all other events. */
  onEvent?(event: CloudEvent, delivery: Delivery): unknown;
  /** The handlers of calls, by method. Return the answer, or throw to fail. */
  methods?: Record<string, (data: any, call: Call) => unknown>;
  /** The same for all other calls, with or without a method. */
  onCall?(data: any, call: Call): unknown;
  /** Gets the fence when it is the holder, and 0 if unsure or draining. */
  onHold?(fence: number): unknown;
}

export interface Membership extends Stream {
  /** Known once the stream is `ready`. */
  readonly id: string | undefined;
  /** The fence if it is certainly the holder right now, or else 0. */
  readonly fence: number;
  /**
   * Takes no new work, and resolves when the member has finished the rest and
   * left. After `timeoutMs`, 30 000 by default, it leaves at once and rejects.
   */
  drain(options?: { timeoutMs?: number }): Promise<void>;
}

export interface Delivery {
  /**
   * Aborted after `timeoutMs`, and when the member loses its connection or its
   * membership. What the handler returns after that does not count.
   */
  signal: AbortSignal;
  /** How much of the Subscription's timeout was left when eventd sent it. */
  timeoutMs?: number;
  /** Sets the event for the Subscription's `reply`. */
  reply(event: NewEvent): void;
  /** Stays the same if eventd hands this attempt out again. */
  job?: string;
  subscription?: string;
  /** The event's position. Compare offsets within one epoch and partition. */
  epoch?: string;
  offset?: number;
  /** Only for a channel in an engine. */
  partition?: number;
  attempt?: number;
  /** Only from an `exclusive` Subscription. */
  fence?: number;
  /**
   * The W3C trace context of this attempt, or `{}`. It is a carrier for
   * OpenTelemetry's `propagation.extract`.
   */
  trace: { traceparent?: string; tracestate?: string };
}

// -- calls --------------------------------------------------------------------

/** Describes a body that came over HTTP and is not JSON. */
export interface Body {
  contentType?: string;
  dataBase64?: string;
}

export interface Call extends Body {
  /** Aborted when nobody waits for the answer any more. */
  signal: AbortSignal;
  /** Reports progress to the caller, and extends the deadline. */
  progress(data?: unknown): void;
  timeoutMs: number;
  method?: string;
  /** Only in a call to the holder. */
  fence?: number;
  kept?: boolean;
  /** Set for a call that the group keeps. A newer one has a higher number. */
  keptNumber?: number;
}

export interface RequestOptions {
  /** Includes the wait for a connection. 5 000 for calls, otherwise 30 000. */
  timeoutMs?: number;
  signal?: AbortSignal;
}

export interface CallOptions extends RequestOptions {
  /** 1 to 128 letters, digits and `-_.:@/`. */
  method?: string;
  /** Not called with the option `poll`. */
  onProgress?(data: any, member: string): unknown;
}

export interface CallAllOptions extends CallOptions {
  require?: 'all' | 'quorum' | 'any';
  /** Members that join later get this call, too. */
  keep?: boolean;
}

export interface Answer<T> extends Body {
  member: string;
  data: T;
}

export interface Row<T> {
  member: string;
  status: 'ok' | 'error' | 'timeout' | 'gone';
  ms: number;
  reply?: T;
  error?: { code: string; message: string };
}

export interface Rows<T> {
  outcome: 'ok' | 'failed';
  rosterRevision: number;
  require: 'all' | 'quorum' | 'any';
  counts: Record<Row<T>['status'], number>;
  results: Row<T>[];
}
