// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs eventctl and replay, and stands in for a node.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

import { binDir, inTime, patientServer } from '../support/fixture.mjs';
import { Inbox } from '../support/inbox.mjs';

/** A line is split at spaces. The words of a list stay as they are. */
const start = (line, env) => {
  const [program, ...words] = line.flatMap((x) => Array.isArray(x) ? x : x.split(' '));
  return spawn(join(binDir, program), words, { env: { ...process.env, ...env } });
};

/** Runs a command to its end, with these variables, and with `input` on stdin. */
export async function runWith({ input, ...env }, ...line) {
  const child = start(line, env);
  if (input !== undefined)
    child.stdin.on('error', () => {}).end(input);
  const [out, err, [code]] = await inTime(Promise.all(
    [text(child.stdout), text(child.stderr), once(child, 'close')]), line.join(' '))
    .finally(() => child.kill('SIGKILL'));
  return { out, err, code };
}

export const run = (...line) => runWith({}, ...line);

/** Starts a command, and returns an inbox with a `{ line }` for each line that it prints. */
export function follow(t, ...line) {
  const inbox = new Inbox();
  inbox.child = start(line);
  inbox.ended = once(inbox.child, 'close');
  t.after(() => inbox.child.kill('SIGKILL'));
  createInterface({ input: inbox.child.stdout }).on('line', (x) => inbox.add({ line: x }));
  return inbox;
}

/** Starts a server. `seen` has the method and path of each request but the probes. */
export async function serve(t, handler) {
  const seen = [];
  const server = patientServer((request, response) => {
    if (request.url !== '/readyz')
      seen.push(`${request.method} ${request.url}`);
    request.resume();
    handler(request, response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return { url: `http://127.0.0.1:${server.address().port}`, seen };
}
