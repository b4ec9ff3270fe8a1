// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Errors and events in the form of the protocol `eventd.v1`.

/** @typedef {Record<string, any>} Message */

// A minifier can shorten these names, but not `Object.assign`.
export const { assign } = Object;
export const { min } = Math;
export const jsonOf = JSON.stringify;

export class EventdError extends Error {
  name = 'EventdError';

  /** @param {Message} problem */
  constructor({
    type, status, detail, field, message, member, code, memberStatus, offset,
  }) {
    super(message ?? detail);
    this.type = type.split('/').pop();
    this.status = status;
    if (field)
      this.field = field;
    if (offset)
      this.offset = +offset;
    if (member)
      assign(this, { member, code, memberStatus });
  }
}

/** @type {(status: number, type: string, detail: string) => EventdError} */
export const problem = (status, type, detail) =>
  new EventdError({ status, type, detail });

/** @param {string} detail */
export const outcomeUnknown = (detail) =>
  problem(504, 'outcome-unknown', detail);

/** Returns the error for a wrong argument. @param {string} text */
export const mistake = (text) => new TypeError(text);

/**
 * Throws if an option has none of these names. It may be a misspelt one.
 * @type {(options: object | undefined, names: string) => void}
 */
export function only(options, names) {
  for (const name of Object.keys(options ?? {})) {
    if (!names.split(' ').includes(name))
      throw mistake(`${name} is no option`);
  }
}

/** The names of `RequestOptions`. */
export const ofRequest = 'timeoutMs signal';

/**
 * Returns the outcome of an HTTP request, or throws its error.
 * @type {<T extends { error?: Message }>(outcome: T) => T}
 */
export function checked(outcome) {
  if (outcome.error)
    throw new EventdError(outcome.error);
  return outcome;
}

/**
 * Describes what a handler has thrown. Many errors have the `status` of some
 * other request, which must not decide whether an event is given up.
 * @param {any} error
 */
export function failureOf(error) {
  const status = error?.eventdStatus;
  return {
    status: /^[45]\d\d$/.test(status) ? +status : 500,
    // eventd stores no more than this, and refuses half of a surrogate pair.
    message: String(error?.message ?? error)
      .replace(/^(.{512}).{8,}(.{505})$/s, '$1 [...] $2')
      .replace(/\p{Cs}/gu, '?'),
  };
}

/**
 * Adds a handler's error and its stack to the report for `onError`.
 * @type {(error: EventdError, cause: any) => EventdError}
 */
export function causedBy(error, cause) {
  error.message += `: ${failureOf(cause).message}`;
  return assign(error,
    { cause, stack: `${error}\n${cause?.stack ?? ''}` });
}

/** @type {(job: string, cause: unknown) => EventdError} */
export const handlerError = (job, cause) => causedBy(
  problem(502, 'handler-error', `the handler of ${job} has failed`), cause);

// Node 18 has no global `crypto`, and an id only has to be unique.
const random = () => Math.random().toString(36).slice(2);
export const newId = () => random() + random();

/**
 * Returns a handler or its result, unless that is a generator. Its body would
 * never run, and yet the call would seem to succeed.
 * @param {any} x
 */
export function noGenerator(x) {
  if (/Generator/.test(x?.[Symbol.toStringTag]))
    throw mistake('a handler cannot be a generator');
  return x;
}

/** @type {(x: unknown) => x is ArrayBuffer | ArrayBufferView} */
const isBytes = (x) => ArrayBuffer.isView(x) || x instanceof ArrayBuffer;

/** @param {ArrayBuffer | ArrayBufferView} x */
export function base64Of(x) {
  const bytes = ArrayBuffer.isView(x)
    ? new Uint8Array(x.buffer, x.byteOffset, x.byteLength) : new Uint8Array(x);
  return btoa(Array.from(bytes, (n) => String.fromCharCode(n)).join(''));
}

/**
 * Returns an event in its JSON format. It leaves out what eventd adds to an
 * event that is read, because eventd refuses these attributes in a publish.
 * @param {any} given
 */
export function plain(given) {
  const { eventdoffset, eventdtime, eventdpartition, ...event }
    = given?.toJSON?.() ?? given ?? {};
  if (isBytes(event.data)) {
    event.data_base64 = event.data;
    delete event.data;
  }
  return Object.fromEntries(Object.entries(event)
    .filter(([, x]) => x !== undefined)
    .map(([name, x]) => [name, isBytes(x) ? base64Of(x) : x]));
}

export const ownSource = '/eventd-client';

/** @param {import('../types.js').NewEvent} event */
export const complete = (event) => ({
  specversion: '1.0',
  id: newId(),
  source: ownSource,
  ...plain(event),
});

/**
 * The same, with the current time. An event that has a `specversion` was
 * created elsewhere, and stays as it is.
 * @param {any} event
 */
export const completeNow = (event) => ({
  ...!event?.specversion && { time: new Date().toJSON() },
  ...complete(event),
});

/**
 * Returns the header `Eventd-NAME` of an answer.
 * @type {(outcome: { headers?: Headers }, name: string) => any}
 */
export const ownHeader = (outcome, name) => outcome.headers?.get(`eventd-${name}`);
