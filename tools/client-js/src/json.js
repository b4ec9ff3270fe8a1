// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Reads and writes JSON without rounding integers that a Number cannot hold.

/** @import { Options } from '../types.js' */
import { jsonOf, newId } from './messages.js';

// A longer integer stays a string. BigInt() takes more than linear time, and
// some browsers throw if the result is too large.
const bigintCharsMax = 1000;

/**
 * Puts quotes around each integer outside the safe range. The text must be
 * valid JSON.
 * @param {string} text
 */
function quoteLargeIntegers(text) {
  let isInString = false;
  // A pattern for a whole string could overflow the stack on a long one.
  return text.replace(/\\.|"|[-\d][-+.\deE]*/g, (token) => {
    if (token === '"')
      isInString = !isInString;
    return !isInString && /^-?\d+$/.test(token) && !Number.isSafeInteger(+token)
      ? `"${token}"` : token;
  });
}

/**
 * Like `JSON.parse`, but returns large integers as `largeIntegers` says.
 * @type {(text: string, options: Options) => any}
 */
export function parse(text, { largeIntegers = 'bigint' }) {
  const rounded = JSON.parse(text);
  // Every integer with fewer digits is safe.
  if (!/\d{16}/.test(text))
    return rounded;
  const root = [JSON.parse(quoteLargeIntegers(text))];
  // A large integer is a number in one tree and a string in the other, so it
  // needs no marker. The loop also visits the pairs that it appends.
  /** @type {any[][]} */
  const pairs = largeIntegers === 'bigint' ? [[root, [rounded]]] : [];
  for (const [exact, other] of pairs) {
    for (const [key, x] of Object.entries(exact)) {
      if (x && typeof x === 'object')
        pairs.push([x, other[key]]);
      else if (typeof x !== typeof other[key] && x.length <= bigintCharsMax)
        exact[key] = BigInt(x);
    }
  }
  return root[0];
}

/**
 * Writes a marker for each BigInt, and then replaces it with the digits.
 * @type {(value: unknown, marker: string) => string}
 */
function stringifyBigInts(value, marker) {
  /** @type {bigint[]} */
  const integers = [];
  const parts = jsonOf(value, (_, x) => {
    if (typeof x !== 'bigint')
      return x;
    integers.push(x);
    return marker;
  }).split(`"${marker}"`);
  // If the data itself contains the marker, try another.
  return parts.length > integers.length + 1
    ? stringifyBigInts(value, marker + newId())
    : parts.map((part, i) => part + (integers[i] ?? '')).join('');
}

/**
 * Like `JSON.stringify`, but writes a BigInt as an integer.
 * @param {unknown} value
 */
export function stringify(value) {
  try {
    return jsonOf(value); // Much faster than with a replacer.
  } catch {
    // An error with another cause, such as a cycle, is thrown again.
    return stringifyBigInts(value, newId());
  }
}
