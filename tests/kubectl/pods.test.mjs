// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Runs the steps in pods.txt, on a node that may start the programs in $PROGRAMS.

import test from 'node:test';

import { launch, soakOnly } from '../e2e/support/fixture.mjs';
import { programs } from '../e2e/support/pod_programs.mjs';
import { kubectls, play, read, startShell } from './session.mjs';

for (const kubectl of kubectls) {
  test(`the ${kubectl} kubectl shows Pods and their logs`, kubectl === 'old' ? soakOnly : {}, async (t) => {
    const { url } = await launch(t, ['--program-dir', programs]);
    await play(t, await startShell(t, { kubectl, url, env: { PROGRAMS: programs } }), read('pods.txt'));
  });
}
