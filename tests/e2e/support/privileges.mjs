// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Root may lack a privilege, as in a container. So a test tries what it needs.

import { spawnSync } from 'node:child_process';

/** Returns the options of a test that is skipped if `script` fails. `action` says what it tries. */
export function needsTo(action, script) {
  const { status, stderr, error } = spawnSync('sh', ['-ec', `PATH=$PATH:/usr/sbin; ${script}`], { encoding: 'utf8' });
  if (error)
    throw error;
  return { skip: status !== 0 && `NOT RUN: cannot ${action}: ${stderr.split('\n')[0]}` };
}
