// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// JSONata has only doubles, but an id of 64 bits must survive being copied. So each integer beyond 2^53
// gets a nearby double of its own, which turns back into the same digits in the result.

/** A string, or a number without its sign. */
const token = /"[^"\\]*(?:\\.[^"\\]*)*"|\d[\d.eE+-]*/g;

const isLarge = (x: string) => /^\d{16,300}$/.test(x) && !Number.isSafeInteger(Number(x));

const replaced = (json: string, table: Map<string, string>) => (
  table.size === 0 ? json : json.replace(token, (x) => table.get(x) ?? x));

/** Parses JSON. `restore` puts its large integers back into JSON that was made from `value`. */
export function parseExactly(json: string) {
  const large = /[:,[\s]-?\d{16}/.test(json) ? [...new Set(json.match(token)?.filter(isLarge))] : [];
  const [doubles, originals] = [new Map<string, string>(), new Map<string, string>()];
  let double = 0;
  // Integers that round to the same double take the following ones, so they keep their order.
  for (const digits of large.sort((a, b) => a.length - b.length || (a < b ? -1 : 1))) {
    double = Number(digits) > double ? Number(digits) : double * (1 + Number.EPSILON);
    doubles.set(digits, String(double));
    originals.set(String(double), digits);
  }
  return { value: JSON.parse(replaced(json, doubles)), restore: (result: string) => replaced(result, originals) };
}
