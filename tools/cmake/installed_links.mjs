// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// usage: node installed_links.mjs DOCS DATA
//
// Makes the links in the installed pages below DOCS work. A link to a file of
// tools/deploy follows it to DATA. The source code is not installed, so a
// link to it becomes plain text.
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';

const [docs, data] = process.argv.slice(2).map((x) => path.resolve(x));
const deploy = path.join(docs, 'tools/deploy');
// Code comes first, because a lambda of C++ looks like a link.
const codeOrLink = /```[^]*?```|`[^`]*`|\[([^\]]+)\]\(([^)#:]+)(#[^)]*)?\)/g;

function repair(page) {
  const folder = path.dirname(page);
  const text = fs.readFileSync(page, 'utf8');
  fs.writeFileSync(page, text.replace(codeOrLink, (all, label, target) => {
    if (!target) return all;
    const file = path.join(folder, target);
    if (fs.existsSync(file)) return all;
    if (!file.startsWith(deploy)) return label;
    const moved = path.join(data, path.relative(deploy, file));
    if (!fs.existsSync(moved)) return label;
    return `[${label}](${path.relative(folder, moved)})`;
  }));
}

function repairAll(folder) {
  for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) repairAll(file);
    else if (file.endsWith('.md')) repair(file);
  }
}

repairAll(docs);
