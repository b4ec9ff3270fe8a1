// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The tools with which people edit objects.

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { binDir, kubeconfig } from '../support/fixture.mjs';
import { newFolder } from '../support/secured.mjs';

const kubectl = fileURLToPath(new URL('../../kubectl/node_modules/.kubectl/current/kubectl', import.meta.url));

const execute = (program, words, input, env) => new Promise((resolve) => {
  execFile(program, words, { env: { ...process.env, ...env } },
    (error, out, err) => resolve({ ok: !error, said: out + err })).stdin.end(input && JSON.stringify(input));
});

export const outcomeOf = (answer) => (
  { ok: answer.status < 300, said: `${answer.headers.warning ?? ''} ${answer.status < 300 ? '' : answer.bytes}`.replaceAll('\\"', '"') });

/** Each tool can `write` a whole manifest, and `remove` an object. They return `{ ok, said }`. */
export const tools = {
  async eventctl(at) {
    const run = (words, input) => execute(join(binDir, 'eventctl'), ['--server', at.node.url, '-n', at.namespace, ...words], input);
    return { run, write: (object) => run(['apply', '-f', '-'], object), remove: (kind, name) => run(['delete', kind, name]) };
  },
  async kubectl(at) {
    const home = newFolder(at.t);
    writeFileSync(join(home, 'config'), await kubeconfig(at.node.url));
    const run = (words, input) => execute(kubectl, ['-n', at.namespace, ...words], input,
      { HOME: home, KUBECONFIG: join(home, 'config'), GOGC: '1000' });
    return {
      run,
      async write(object) {
        const exists = (await at.http('GET', at.pathOf(object.kind, object.metadata.name))).status === 200;
        return run([exists ? 'replace' : 'create', '--validate=false', '-f', '-'], object);
      },
      remove: (kind, name) => run(['delete', kind, name]),
    };
  },
  HTTP: async (at) => ({
    write: async (object) => outcomeOf(await at.http('PATCH', at.pathOf(object.kind, object.metadata.name), object,
      { 'content-type': 'application/apply-patch+yaml' })),
    remove: async (kind, name) => outcomeOf(await at.http('DELETE', at.pathOf(kind, name))),
  }),
};
