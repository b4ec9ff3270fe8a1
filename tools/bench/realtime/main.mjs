// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The command line and the report of tools/bench/sessions.

import { cpus, loadavg } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

import { inTime } from '../launcher.mjs';

import { bad, down } from './bad_events.mjs';
import { idle } from './crowd.mjs';
import { presence, takeover } from './groups.mjs';
import { backlog, pollers } from './polling.mjs';
import { cleanUp } from './servers.mjs';

/** @import { Plan, Row } from './servers.mjs' */

const usage = `usage: tools/bench/sessions [OPTION]... [PROGRAMS]

Measures sessions, groups and bad events in about eight minutes. Prints a
table for each part, and all figures as one line of JSON. PROGRAMS is the folder
that has eventd (default: build/release/bin).

  idle      memory and processor time of sessions that wait for events, with
            and without permessage-deflate
  takeover  from the signal to an exclusive holder until the next has its event
  presence  from a join or leave until watchers on all three nodes know of it
  backlog   events/s of one member that polls for batches of 100, and of one
            WebSocket session
  pollers   memory and processor time of members that poll and get nothing
  bad       events/s of sound events if one in a hundred is answered with 500
  down      requests that a subscriber gets while it answers all with 503

  --only PART,...   run only these parts
  --sessions N      for idle (10000)
  --pollers N       for pollers (1000)
  --events N        for each round of backlog and bad (100000)
  --idle-seconds S  how long idle, pollers and down measure (15)
  --rounds N        the number of samples grows with it (3)

tools/bench/compare --only P12 measures publishing, calls, and one event to many
sessions. Needs Linux, and the npm packages that (cd tests/e2e && ../../tools/install/npm)
installs.`;

/** @type {Record<string, (plan: Plan) => Promise<Row[]>>} */
const parts = { idle, takeover, presence, backlog, pollers, bad, down };

function readCommandLine() {
  const text = /** @type {const} */ ({ type: 'string' });
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      'help': { type: 'boolean', short: 'h' },
      'only': text,
      'sessions': text,
      'pollers': text,
      'events': text,
      'idle-seconds': text,
      'rounds': text,
    },
  });
  /** @type {(flag: keyof values, usual: number, range: number[]) => number} */
  const number = (flag, usual, [least, most]) => {
    const given = Number(values[flag] ?? usual);
    if (given >= least && given <= most)
      return given;
    throw new Error(`--${flag} must be a number from ${least} to ${most}`);
  };
  const names = values.only?.split(',') ?? Object.keys(parts);
  if (!names.every((name) => Object.hasOwn(parts, name)))
    throw new Error(`--only takes some of ${Object.keys(parts)}`);
  if (positionals.length > 1)
    throw new Error('name only one folder of programs');
  const plan = {
    programs: positionals[0]
      ?? fileURLToPath(new URL('../../../build/release/bin', import.meta.url)),
    // One address has about 28 000 ports to connect from.
    sessions: Math.round(number('sessions', 10_000, [10, 25_000])),
    // A group has room for 4 096 members.
    pollers: Math.round(number('pollers', 1000, [1, 4000])),
    events: Math.round(number('events', 100_000, [100, 1_000_000])),
    idleSeconds: number('idle-seconds', 15, [0.1, 600]),
    rounds: Math.round(number('rounds', 3, [1, 100])),
  };
  return { help: values.help, names, plan };
}

/** @param {string | number} x */
function rounded(x) {
  if (typeof x === 'string')
    return x;
  return x >= 100 ? Math.round(x) : Number(x.toPrecision(3));
}

/** A table in Markdown. @param {Row[]} rows */
function tableOf(rows) {
  const columns = Object.keys(rows[0]).map((name) => {
    const cells = [name, ...rows.map((row) => String(rounded(row[name])))];
    const width = Math.max(...cells.map((cell) => cell.length));
    cells.splice(1, 0, '-'.repeat(width));
    return cells.map((cell) => cell.padStart(width));
  });
  return columns[0]
    .map((_, i) => `| ${columns.map((cells) => cells[i]).join(' | ')} |`)
    .join('\n');
}

/** @param {ReturnType<typeof readCommandLine>} asked */
async function run({ help, names, plan }) {
  if (help)
    return console.log(usage);
  const machine = `${cpus().length} x ${cpus()[0]?.model}, `
    + `load ${loadavg()[0]}, Node ${process.version}`;
  console.log(`${machine}\n`);
  const patienceS = 90 + 4 * plan.idleSeconds
    + (6 + plan.events / 500) * plan.rounds;
  /** @type {Record<string, Row[]>} */
  const figures = {};
  for (const name of names) {
    figures[name] = await inTime(parts[name](plan), name, 1000 * patienceS);
    await cleanUp();
    console.log(`${name}\n\n${tableOf(figures[name])}\n`);
  }
  console.log(JSON.stringify({ machine, plan, ...figures }));
}

let failureCode = 2; // Until the command line is understood.
process.on('uncaughtException', (error) => {
  console.error(`sessions: ${error.message}`);
  process.exit(failureCode);
});
// The launcher stops the servers when this process exits.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => process.exit(1));
const asked = readCommandLine();
failureCode = 1;
await run(asked);
