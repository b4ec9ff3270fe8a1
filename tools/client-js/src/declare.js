// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Creates a channel and its Subscription, unless they exist.

/** @import { Message } from './messages.js' */
/** @import { Session } from './session.js' */
/** @import { DeclareOptions } from '../types.js' */
import { EventdError, checked, jsonOf, mistake, problem } from './messages.js';
import { partsOf, pathOf } from './nodes.js';
import { repeat } from './repeat.js';

const apiVersion = 'messaging.knative.dev/v1';
const modeKey = 'eventd.dev/mode';

/** @param {string} name */
const refTo = (name) => ({ apiVersion, kind: 'Channel', name });

/** @type {(found: any, wanted: any) => boolean} */
const contains = (found, wanted) => wanted instanceof Object
  ? Object.entries(wanted).every(([key, x]) => contains(found?.[key], x))
  : wanted === undefined || found === wanted;

/** @type {(namespace: string, name: string) => string} */
function nameIn(namespace, name) {
  const [first, own, more] = partsOf(name);
  if (first !== namespace || !own || more !== undefined)
    throw mistake(`"${name}" must be ${namespace}/NAME`);
  return own;
}

/**
 * The Channels and Subscriptions of a namespace.
 * @param {Session} session
 * @param {string} namespace
 * @param {import('../types.js').RequestOptions} options
 */
function objectsOf(session, namespace, options) {
  /** @param {string[]} names @param {Message} [object] */
  const ask = (names, object) => repeat(session,
    `/apis/${apiVersion}${pathOf('namespaces', namespace, ...names)}`,
    { method: object ? 'POST' : 'GET', needs: 'kind',
      body: jsonOf(object) }, options);
  return {
    /** @returns {Promise<Message[]>} */
    subscriptions: async () => checked(await ask(['subscriptions'])).json.items,
    /** @param {string} kind @param {Message} metadata */
    async create(kind, metadata, spec = {}) {
      const all = `${kind.toLowerCase()}s`;
      const { error } = await ask([all], { apiVersion, kind, metadata, spec });
      // A worker needs no right to create an object that exists.
      if (error && !error.type.endsWith('/already_exists')
          && (error.status !== 403 || (await ask([all, metadata.name])).error))
        throw new EventdError(error);
    },
  };
}

/**
 * @param {Session} session
 * @param {string} channel
 * @param {string} [group]
 * @param {DeclareOptions} options
 */
export async function declare(session, channel, group, options = {}) {
  const { signal, timeoutMs, ...settings } = options;
  const { name, mode, start = 'earliest', retry, jobTimeoutMs, deadLetter,
    ...unknown } = settings;
  const [wrong] = Object.keys(group ? unknown : settings);
  if (wrong)
    throw mistake(`${wrong} ${group ? 'is no option' : 'needs a group'}`);
  const [namespace] = partsOf(channel);
  const from = nameIn(namespace, channel);
  const [to, sink] = [group, deadLetter]
    .map((x) => x === undefined ? x : nameIn(namespace, x));
  const delivery = {
    ...retry !== undefined && { retry },
    ...jobTimeoutMs !== undefined && { timeout: `PT${jobTimeoutMs / 1000}S` },
    ...sink && { deadLetterSink: { ref: refTo(sink) } },
  };
  const subscriber
    = { ref: { apiVersion: 'eventd.dev/v1', kind: 'Group', name: to } };
  const objects = objectsOf(session, namespace, { signal, timeoutMs });
  // Any name counts: a second Subscription would double each job.
  const find = async () => (await objects.subscriptions()).find(({ spec }) =>
    contains(spec, { channel: { name: from }, subscriber })
    && (spec.subscriber.ref.namespace || namespace) === namespace);

  await objects.create('Channel', { name: from });
  if (!to)
    return;
  const own = name ?? `${from}-${to}`;
  let found = await find();
  if (!found) {
    if (sink)
      await objects.create('Channel', { name: sink });
    const annotations = { 'eventd.dev/start': start, [modeKey]: mode };
    await objects.create('Subscription', { name: own, annotations }, {
      channel: refTo(from), subscriber,
      ...Object.keys(delivery).length && { delivery },
    });
    found = await find();
  }
  if (!found) {
    throw problem(409, 'conflict', `the Subscription ${own} has another `
      + 'channel or subscriber; choose another name');
  }
  if (!contains(found.spec.delivery, delivery)
      || !contains(found.metadata.name, name)
      || !contains(found.metadata.annotations?.[modeKey] ?? 'shared', mode)) {
    session.tell(session.report, problem(409, 'differs', 'the Subscription '
      + `${found.metadata.name} exists with other settings, and keeps them`));
  }
}
