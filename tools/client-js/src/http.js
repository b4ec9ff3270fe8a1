// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Takes the place of the WebSocket if the option `poll` is set. It turns the
// messages of `eventd.v1` into HTTP requests, and their answers into messages.

/** @import { Message } from './messages.js' */
/** @import { Outcome } from './nodes.js' */
import { now, pauseMs } from './connection.js';
import { stringify } from './json.js';
import { base64Of, mistake, ownHeader } from './messages.js';
import { Nodes, groupPath, partsOf, pathOf } from './nodes.js';
import { Poller } from './poller.js';

/** @param {Message} message */
function callPath({ op, id, group, data, member, holder, all, ...fields }) {
  if ([member, holder, all].filter(Boolean).length > 1)
    throw mistake('a call goes to a member, the holder or all');
  const query = new URLSearchParams();
  for (const [name, x] of Object.entries(fields))
    if ((x ?? false) !== false)
      query.set(name, x === true ? '1' : x);
  const whom = (member ?? null) !== null ? ['members', member]
    : holder ? ['holder'] : [];
  return `${groupPath(group, ...whom, all ? 'call-all' : 'call')}?${query}`;
}

/** @type {(outcome: Outcome) => Promise<Message>} */
async function resultOf({ headers, body, json }) {
  const result = { op: 'result', member: ownHeader({ headers }, 'member') };
  if (json !== undefined || !body?.size)
    return { ...result, data: json };
  const contentType = headers?.get('content-type');
  if (contentType?.startsWith('text/'))
    return { ...result, contentType, data: await body.text() };
  return { ...result, contentType,
    dataBase64: base64Of(await body.arrayBuffer()) };
}

/** @type {(outcome: Outcome) => Message} */
export function publishedOf(outcome) {
  const [offset, count, duplicates, due, replaced]
    = ['offset', 'count', 'duplicates', 'deliver-at', 'replaced']
      .map((x) => ownHeader(outcome, x));
  return { op: 'published', ...offset && { offset: +offset },
    ...due && { deliverAt: Date.parse(due) },
    ...replaced && { replaced: +replaced },
    count: +count, duplicates: +duplicates };
}

export const batchHeaders
  = { 'content-type': 'application/cloudevents-batch+json' };

/** @type {(message: Message) => Record<string, string>} */
const headersOf = ({ deliverAt, delayMs, replace }) => ({
  ...batchHeaders,
  ...replace && { 'eventd-replace': 'true' },
  ...deliverAt !== undefined
    && { 'eventd-deliver-at': new Date(deliverAt).toISOString() },
  ...delayMs !== undefined
    && { 'eventd-delay': `PT${(delayMs / 1000).toFixed(3)}S` },
});

export class HttpLink {
  nodes;
  #onMessage;
  /** @type {Map<number, AbortController>} By `id`. */
  #requests = new Map();
  /** @type {Map<number, Poller>} By `sid`. */
  #pollers = new Map();
  isOpen = true;

  /**
   * @param {string[]} urls
   * @param {import('../types.js').Options} options
   * @param {(message: Message) => void} onMessage
   * @param {(connected: boolean, url: string, why?: string) => void} onStatus
   */
  constructor(urls, options, onMessage, onStatus) {
    this.nodes = new Nodes(urls, options, onStatus);
    this.#onMessage = onMessage;
    this.pauseMs = pauseMs.bind(null, options);
  }

  /** A poller gives the deadlines of calls on our own clock. */
  get time() {
    return now();
  }

  /** Throws if the message cannot become a request. @param {Message} message */
  send(message) {
    const { op, id, sid } = message;
    if (!this.isOpen)
      return;
    if (op === 'publish') {
      this.#request(message, pathOf(...partsOf(message.channel)),
        [message.event].flat(), headersOf(message));
    } else if (op === 'call') {
      this.#request(message, callPath(message), message.data);
    } else if (op === 'cancel') {
      this.#requests.get(id)?.abort();
    } else if (op === 'join') {
      const poller = new Poller(this.nodes, this.pauseMs, message,
        (x) => this.#onMessage({ ...x, sid }));
      this.#pollers.set(sid, poller);
      poller.run().then(() => this.#pollers.delete(sid));
    } else if (op === 'subscribe' || op === 'watch') {
      throw mistake(`${op} needs a client without the option poll`);
    } else {
      this.#pollers.get(sid)?.send(message);
    }
  }

  async close() {
    this.isOpen = false;
    this.#requests.forEach((x) => x.abort());
    await Promise.all([...this.#pollers.values()].map((x) => x.leave()));
  }

  /** @type {(x: Message, path: string, data: any, more?: object) => void} */
  #request({ op, id }, path, data, more) {
    const body = stringify(data);
    const stop = new AbortController();
    this.#requests.set(id, stop);
    const { signal } = stop;
    this.nodes.ask(path, { body, more, signal }).then(async (outcome) => {
      this.#requests.delete(id);
      const { error, isUnsent } = outcome;
      // eventd gives these two errors only before a member has got the call.
      const mayRepeat = isUnsent
        || op === 'call' && /not_leader|shutting_down/.test(error?.type);
      const answer = error ? { ...error, op: mayRepeat ? 'unsent' : 'error' }
        : await (op === 'call' ? resultOf : publishedOf)(outcome);
      this.#onMessage({ ...answer, id });
    });
  }
}
