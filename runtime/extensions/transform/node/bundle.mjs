// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Bundles the program. The build runs it in a copy of this folder. It writes
// `files.cpp`, which defines `transform_script()`, and the script and its licences to `out`.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';

import { build } from 'esbuild';

// The program runs on the --transform-runtime of a node, which may be Debian 12's Node 18. So @types/node stays at 18, too.
const bundle = async (entry, options) => (await build({
  entryPoints: [entry], write: false, bundle: true, target: 'node18', legalComments: 'none', ...options,
})).outputFiles[0].text;

const { version } = JSON.parse(readFileSync('node_modules/jsonata/package.json'));
const copyrights = new Set(readFileSync('node_modules/jsonata/jsonata.js', 'utf8').match(/Copyright .*/g));
const licences = [
  "eventd's program for an EventTransform contains this library.", `== jsonata ${version} ==`,
  [...copyrights].join('\n'), readFileSync('node_modules/jsonata/LICENSE'),
].join('\n\n');

const sandbox = await bundle('sandbox.ts', { format: 'iife', globalName: 'sandbox', minifyWhitespace: true });
const script = await bundle('main.ts', {
  platform: 'node', banner: { js: `/*\n${licences}*/` }, define: { sandboxSource: JSON.stringify(sandbox) },
});

mkdirSync('out', { recursive: true });
writeFileSync('out/licences.txt', licences);
writeFileSync('out/transform.cjs', script);
writeFileSync('files.cpp', `#include "runtime/extensions/transform/script.hpp"
std::string_view eventd::runtime::transform_script() {
  static const unsigned char bytes[] = {${Buffer.from(script).join(',')}};
  return {reinterpret_cast<const char*>(bytes), sizeof bytes};
}
`);
