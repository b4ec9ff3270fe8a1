// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The schedules of PingSource, compared with those of another cron library.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'node:test';

import { Cron } from 'croner';

import { binDir } from '../support/fixture.mjs';

const begin = new Date('2027-01-01T00:00:00Z');
const end = new Date('2028-01-01T00:00:00Z');

const toText = (date) => `${date.toISOString().slice(0, 19)}Z`;
const toSeconds = (date) => date.getTime() / 1000;

/** Returns eventd's ticks for each { expression, zone, until }. */
function ticksOfEventd(schedules) {
  const input = schedules.map(({ expression, zone, until }) =>
    `${toSeconds(begin)} ${toSeconds(until)} ${zone} ${expression}\n`);
  const output = execFileSync(join(binDir, 'print_ticks'),
    { input: input.join(''), encoding: 'utf8', maxBuffer: 1 << 26 });
  return output.split('\n').slice(0, -1).map((line) =>
    line.split(' ').filter(Boolean).map((x) => toText(new Date(x * 1000))));
}

/** Returns croner's ticks: at most `max`, and none after `end`. */
function ticksOfCroner(expression, timezone, max = Infinity) {
  // Without this it refuses "5/15".
  const cron = new Cron(expression, { timezone, sloppyRanges: true });
  const ticks = [];
  let at = cron.nextRun(begin);
  for (; at && at <= end && ticks.length < max; at = cron.nextRun(at))
    ticks.push(toText(at));
  return ticks;
}

const expressions = [
  '15 2 * * *',
  '45 1 * * *',
  '*/20 1-3 * * *',
  '15 0,12 * MAR,OCT SUN',
  '0 9 1,15 * MON-FRI',
  '45 1 */10 4,10 *',
  '30 30 6 28-31 * *',
];

// Where both disagree, robfig/cron decides, because Knative uses it. A time that
// clocks skip is not run there ("jobs scheduled during daylight-savings
// leap-ahead transitions will not be run"); croner runs it later. A time that
// they show twice runs twice there (its test "1am nightly job (runs twice)"), and
// once in croner.
const differences = {
  UTC: {},
  'Europe/Berlin': {
    '15 2 * * *': {
      skipped: ['2027-03-28T01:00:00Z'],
      repeated: ['2027-10-31T01:15:00Z'],
    },
  },
  'America/New_York': {
    '15 2 * * *': { skipped: ['2027-03-14T07:00:00Z'], repeated: [] },
    '45 1 * * *': { skipped: [], repeated: ['2027-11-07T06:45:00Z'] },
  },
  'Australia/Lord_Howe': {
    '15 2 * * *': { skipped: ['2027-10-02T15:30:00Z'], repeated: [] },
    '45 1 * * *': { skipped: [], repeated: ['2027-04-03T15:15:00Z'] },
  },
};

for (const [zone, expected] of Object.entries(differences)) {
  test(`a year of ticks in ${zone} is that of croner`, () => {
    const all = ticksOfEventd(
      expressions.map((expression) => ({ expression, zone, until: end })));
    const found = {};
    expressions.forEach((expression, i) => {
      const ours = all[i];
      const theirs = ticksOfCroner(expression, zone);
      assert.ok(ours.length > 5, expression);
      const skipped = theirs.filter((x) => !ours.includes(x));
      const repeated = ours.filter((x) => !theirs.includes(x));
      if (skipped.length + repeated.length > 0)
        found[expression] = { skipped, repeated };
    });
    assert.deepEqual(found, expected);
  });
}

/** Expressions of all forms; the same ones in each run. */
function* someExpressions(count) {
  let state = 1;
  const below = (n) => {
    state = (state * 48271) % 2147483647;
    return state % n;
  };
  const months = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
  const weekdays = 'SUN MON TUE WED THU FRI SAT'.split(' ');
  const range = (first, last, names) => {
    const a = first + below(last - first + 1);
    const b = a + below(last - a + 1);
    const name = (x) => (names && below(2) ? names[x - first] : `${x}`);
    const step = 1 + below(last - first);
    return [name(a), name(a), `${name(a)}-${name(b)}`, `${a}-${b}/${step}`,
      `${a}/${step}`][below(5)];
  };
  const field = (...what) => [
    () => '*',
    () => `*/${2 + below(5)}`,
    () => range(...what),
    () => `${range(...what)},${range(...what)}`,
  ][below(4)]();
  for (let i = 0; i < count; ++i)
    yield [field(0, 59), field(0, 59), field(0, 23), field(1, 28),
      field(1, 12, months), field(0, 6, weekdays)].slice(below(2)).join(' ');
}

test('expressions of all forms mean the same to croner', () => {
  const schedules = [...someExpressions(400)].map((expression) => {
    const theirs = ticksOfCroner(expression, 'Etc/UTC', 12);
    return { expression, zone: 'UTC', theirs, until: new Date(theirs.at(-1)) };
  });
  const all = ticksOfEventd(schedules);
  schedules.forEach(({ expression, theirs }, i) =>
    assert.deepEqual(all[i], theirs, expression));
});
