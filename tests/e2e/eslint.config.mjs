// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The rules of tools/lint-js. Paths are relative to the root of the repository.

import js from '@eslint/js';
import globals from 'globals';
import ts from 'typescript-eslint';

const client = 'tools/client-js/**';
const typed = '{runtime/gateway/console/web,runtime/extensions/transform/node,tools/site/src}/**/*.{ts,tsx}';
const pages = 'docs/examples/**/*.js';

export default [
  js.configs.recommended,
  {
    rules: {
      'eqeqeq': ['error', 'smart'],
      'max-lines': ['error', 400],
      'max-lines-per-function': ['error', 60],
      'no-unused-vars': ['error', { ignoreRestSiblings: true }],
      'no-var': 'error',
      'prefer-const': ['error', { destructuring: 'all' }],
    },
  },
  { ignores: [client, pages], languageOptions: { globals: globals.node } },
  ...ts.configs.recommended.map((x) => ({ ...x, files: [typed] })),
  {
    files: [typed],
    rules: { '@typescript-eslint/no-unused-vars': ['error', { ignoreRestSiblings: true }] },
  },
  { files: [pages], languageOptions: { globals: globals.browser } },
  {
    files: [client],
    languageOptions: { globals: globals['shared-node-browser'] },
  },
];
