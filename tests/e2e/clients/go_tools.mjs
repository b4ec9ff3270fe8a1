// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs Go's tools without a network or a home folder. All tests and tools/lint
// share one build cache.

import { join } from 'node:path';

import { root, run } from '../support/client_tools.mjs';

export const goSettings = {
  GOCACHE: join(root, 'build/go/cache'), GOPATH: join(root, 'build/go/path'),
  GOPROXY: 'off', GOWORK: 'off', GOFLAGS: '-buildvcs=false',
};

/** Runs `go` in a folder. If it fails, the error has all that it has printed. */
export const go = (cwd, words, env) =>
  run('go', words, { cwd, env: { ...process.env, ...goSettings, ...env } }).catch((error) => {
    throw new Error(`${error.message}${error.stdout}`);
  });
