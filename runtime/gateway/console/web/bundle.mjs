// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Bundles the console. The build runs it in a copy of this folder. It writes
// `files.cpp`, which defines `console_files()`, and the licences of the libraries.

import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { gzipSync } from 'node:zlib';

import { build } from 'esbuild';

const types = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain; charset=utf-8',
};

const { outputFiles, metafile } = await build({
  entryPoints: ['app.tsx'], outdir: 'out', write: false, metafile: true,
  bundle: true, minify: true, format: 'esm', target: 'es2022', legalComments: 'none',
});

const libraries = new Set(Object.keys(metafile.inputs)
  .flatMap((path) => path.match(/node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? []));
const licences = [...libraries].sort().map((folder) => {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`));
  return `\n== ${name} ${version} ==\n\n${readFileSync(`${folder}/LICENSE`)}`;
});

const files = [
  ...['index.html', 'icon.svg'].map((name) => [name, readFileSync(name)]),
  ...outputFiles.map((x) => [basename(x.path), x.contents]),
  ['licences.txt', Buffer.from(`eventd's console contains these libraries.\n${licences.join('')}`)],
];

const arrays = [];
function viewOf(bytes) {
  const name = `bytes_${arrays.length}`;
  arrays.push(`const unsigned char ${name}[] = {${bytes.join(',')}};`);
  return `{reinterpret_cast<const char*>(${name}), sizeof ${name}}`;
}

mkdirSync('out', { recursive: true });
const rows = files.map(([name, bytes]) => {
  writeFileSync(`out/${name}`, bytes);
  const hash = createHash('sha256').update(bytes).digest('hex').slice(0, 20);
  return `{"${name}", "${types[extname(name)]}", R"(W/"${hash}")",
    ${viewOf(bytes)}, ${viewOf(gzipSync(bytes, { level: 9 }))}}`;
});

writeFileSync('files.cpp', `#include "runtime/gateway/console/files.hpp"
namespace eventd::runtime {
${arrays.join('\n')}
std::span<const console_file> console_files() {
  static const console_file all[] = {${rows.join(',\n')}};
  return all;
}
}
`);
