// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// tools/demo checks its own steps. These tests run it.

import { join, resolve } from 'node:path';
import test from 'node:test';

import { root, run } from '../support/client_tools.mjs';
import { binDir, soakOnly } from '../support/fixture.mjs';
import { has } from '../support/inbox.mjs';

for (const flags of [[], ['--cluster']]) {
  test(`${['tools/demo', ...flags].join(' ')} ends with a signed replay`, soakOnly, async () => {
    const { code, stdout, stderr } = await run(join(root, 'tools/demo'), [...flags, '--programs', resolve(binDir)]).catch((error) => error);
    has({ code, stdout, stderr }, { code: undefined, stdout: /ok +pushes that arrived with a valid signature: [1-9][^]*RESULT: ok/ });
  });
}
