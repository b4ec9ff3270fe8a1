// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs JSONata inside the worker's context. No object of the worker may come within an expression's reach.

import jsonata from 'jsonata';

import { parseExactly } from './integers';
import type { Answer } from './messages';

declare const window: { atob(x: string): string };

/** eventd wraps plain JSON in an event of this type. */
const plainType = 'dev.eventd.transform.plain';
const required = ['id', 'source', 'type'];
const textual = [...required, 'specversion', 'subject'];

/** The key says whether it is the expression for replies. */
const compiled = new Map<boolean, { source: string; expression: jsonata.Expression }>();

function freezeDeeply(x: unknown, seen = new Set<unknown>([globalThis])) {
  if (Object(x) !== x || seen.has(x))
    return;
  seen.add(Object.freeze(x));
  freezeDeeply(Object.getPrototypeOf(x), seen);
  for (const key of Reflect.ownKeys(x as object))
    Object.values(Object.getOwnPropertyDescriptor(x, key)!).forEach((y) => freezeDeeply(y, seen));
}

/** Gives JSONata the base64 of a browser, and freezes the built-ins so that no event leaves anything in them. */
export function prepare(recode: (text: string, from: BufferEncoding, to: BufferEncoding) => string) {
  Object.assign(window, {
    btoa: (x: string) => recode(String(x), 'latin1', 'base64'),
    atob: (x: string) => recode(String(x), 'base64', 'latin1'),
  });
  Reflect.deleteProperty(Object.prototype, '__proto__');
  const roots = [Object, Array, String, Number, Boolean, Symbol, Date, RegExp, Promise, Map, Set, JSON, Math,
    TypeError, RangeError, SyntaxError, URIError, async () => {}, [].values(), window];
  // Without a setter, a frozen prototype would forbid fields with names such as "constructor".
  for (const [key, { value: inherited }] of Object.entries(Object.getOwnPropertyDescriptors(Object.prototype))) {
    roots.push(inherited);
    Object.defineProperty(Object.prototype, key, {
      get: () => inherited,
      set(value) {
        Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
      },
    });
  }
  freezeDeeply(roots);
}

function explain(isReply: boolean, source: string, why: unknown) {
  const { message, position } = why as Partial<jsonata.JsonataError>;
  const line = position === undefined ? '' : `line ${source.slice(0, position).trimEnd().split('\n').length}: `;
  return `spec.${isReply ? 'reply.' : ''}jsonata.expression: ${line}${message}`;
}

/** Throws if the text does not parse. Knative's docs use `#` comments and `$indexOf`, which JSONata lacks. */
export function compile(isReply: boolean, text: string) {
  const source = text.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n').replace(/^(\s*#.*)+/, (x) => x.replace(/./g, ''));
  try {
    const expression = jsonata(source);
    expression.registerFunction('indexOf', (x: string | undefined, part: string) => x?.indexOf(part), '<ss:n>');
    compiled.set(isReply, { source, expression });
  } catch (why) {
    throw new Error(explain(isReply, source, why), { cause: why });
  }
}

function onlyJson(_: string, x: unknown) {
  if (typeof x === 'function')
    throw new Error('the result contains a function');
  if (typeof x === 'number' && !isFinite(x))
    throw new Error(`the result contains ${x}, which is not a number of JSON`);
  return x;
}

/** Returns the JSON of the new event. An attribute becomes text if CloudEvents does not allow its type. */
function eventOf(result: unknown, restore: (json: string) => string) {
  if (typeof result !== 'object' || Array.isArray(result))
    throw new Error(`the result is ${Array.isArray(result) ? 'an array' : `a ${typeof result}`}, not an object`);
  const event: Record<string, unknown> = { ...result };
  if ((event.specversion ?? 1) === 1)
    event.specversion = '1.0';
  if (event.type === plainType)
    throw new Error(`the type "${plainType}" is reserved`);
  const missing = required.filter((name) => (event[name] ?? '') === '');
  if (missing.length > 0)
    throw new Error(`the result lacks the required attribute${missing.length > 1 ? 's' : ''} "${missing.join('", "')}"`);
  for (const [name, x] of Object.entries(event)) {
    if (name === 'data' || x == null || typeof x === 'string')
      continue;
    if (typeof x === 'object')
      throw new Error(`the attribute "${name}" of the result must be a string, number or boolean`);
    if (textual.includes(name) || (typeof x === 'number' && x !== (x | 0)))
      event[name] = restore(JSON.stringify(x, onlyJson));
  }
  return restore(JSON.stringify(event, onlyJson));
}

/** Returns the JSON of an event that wraps a plain result. `flaw` says why that is no event. */
function wrapped(result: { contenttype?: unknown }, flaw: string) {
  const contenttype = String(result.contenttype || 'application/json');
  if (!/^[ -~]{1,256}$/.test(contenttype))
    throw new Error('the "contenttype" of the result must be at most 256 characters of printable ASCII');
  return JSON.stringify({
    specversion: '1.0', id: '0', source: 'eventd', type: plainType, datacontenttype: 'application/json',
    contenttype, flaw: flaw.slice(0, 185).replace(/[^ -~]/g, '?'), data: result,
  }, onlyJson);
}

/** Returns what the expression gets. Data without a content type, as from Kafka, is often JSON. */
function parseInput(json: string) {
  const parsed = parseExactly(json);
  const { data_base64: encoded, datacontenttype, type, data } = parsed.value;
  const isPlain = type === plainType;
  if (!encoded || (datacontenttype && !isPlain))
    return isPlain ? { ...parsed, value: data } : parsed;
  let text = window.atob(encoded); // It stays Latin-1 if it is not UTF-8.
  try {
    text = decodeURIComponent(escape(text));
    const { value, restore } = parseExactly(text);
    delete parsed.value.data_base64;
    return { value: isPlain ? value : { ...parsed.value, data: value }, restore };
  } catch {
    return isPlain ? { ...parsed, value: text } : parsed;
  }
}

async function transform(isReply: boolean, isPlain: boolean, text: string): Promise<Answer> {
  const own = compiled.get(isReply);
  if (!own)
    return { status: 204, text: '' };
  try {
    const { value, restore } = parseInput(text);
    const result = await own.expression.evaluate(value);
    if (result == null)
      throw new Error('there is no result for this event');
    if (result.specversion != null)
      return { status: 200, text: eventOf(result, restore) };
    try {
      return { status: 200, text: isPlain ? restore(wrapped(result, 'it has no specversion')) : eventOf(result, restore) };
    } catch (flaw) {
      return { status: 200, text: restore(wrapped(result, explain(isReply, own.source, flaw))) };
    }
  } catch (why) {
    return { status: 422, text: explain(isReply, own.source, why) };
  }
}

let latest: Answer;

/**
 * Returns an answer that is filled in when the context's microtasks run. All work happens in those,
 * because V8 drops the rest when it interrupts one. So an interrupted event does not go on with the next.
 */
export function begin(isReply: boolean, isPlain: boolean, text: string) {
  const answer = latest = { status: 422, text: 'the expression never returns a result for this event' };
  Promise.resolve().then(async () => answer === latest && Object.assign(answer, await transform(isReply, isPlain, text)));
  return answer;
}
