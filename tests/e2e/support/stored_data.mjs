// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Data for tests that depend on the bytes in table files, which LZ4 compresses.

import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { run } from './client_tools.mjs';
import { has, range } from './inbox.mjs';
import { event } from './scene.mjs';

/** Returns text that takes its full size on disk, unless a block has it twice. */
export const incompressible = (bytes) => randomBytes(bytes).toString('base64').slice(0, bytes);

const digest = (name, encoding) => createHash('sha256').update(String(name)).digest(encoding);

/** Returns valid Base64 that resembles no other text, so LZ4 keeps its first occurrence in a block. */
export const marker = (name) => digest(name, 'base64').replace(/\W/g, '').slice(0, 24);

/** The text to search for. LZ4 may merge the ends of a marker with the bytes around it. */
export const markerCore = (name) => marker(name).slice(6, -6);

/** Whether a file in a folder has a marker. */
export async function isInFiles(path, name, files = '*') {
  // grep also fails if a file goes away meanwhile.
  const { stdout } = await run('grep', ['-ral', `--include=${files}`, markerCore(name), path]).catch((x) => x);
  return stdout !== '';
}

/** Data with a marker. Its entry is large enough to get a compressed block of its own. */
export const wholeBlock = (name) => marker(name).padEnd(30_000, '.');

/** Returns an event of about 8 KB that resembles a webhook of GitHub. */
export function webhook(id) {
  const links = ['followers', 'following', 'gists', 'starred', 'subscriptions', 'orgs', 'repos', 'events'];
  const user = (login) => ({
    login, type: 'User', site_admin: false,
    ...Object.fromEntries(links.map((name) => [`${name}_url`, `https://api.example.com/users/${login}/${name}`])),
  });
  const commits = range(12).map((n) => ({
    id: digest(`${id}/${n}`, 'hex').slice(0, 40),
    timestamp: new Date(1.7e12 + id * 7_654_321 + n * 98_765).toISOString(),
    author: user(marker(id + n % 4).slice(0, 8)),
  }));
  return event(id, { data: { ref: 'refs/heads/main', commits } });
}

export const tablesOf = ({ dir }) => readdirSync(dir).filter((name) => name.endsWith('.sst'))
  .map((name) => join(dir, name));

/** The size of the table files of a stopped node. */
export const tableBytes = (node) => tablesOf(node).reduce((sum, path) => sum + statSync(path).size, 0);

/** Flips a bit wherever a table file of a stopped node has the text. Fails if none has it. */
export function damageTables(node, text) {
  const tables = tablesOf(node).filter((path) => readFileSync(path).includes(text));
  has({ text, tables: tables.length }, { tables: (count) => count > 0 });
  for (const path of tables) {
    const bytes = readFileSync(path);
    for (let at; (at = bytes.indexOf(text)) >= 0;)
      bytes[at] ^= 1;
    writeFileSync(path, bytes);
  }
}
