// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// usage: node worker.mjs NAME [--die]

import { setTimeout as sleep } from 'node:timers/promises';

import { client } from '../connect.mjs';

const [name, flag] = process.argv.slice(2);

await client.declare('demo/jobs', 'demo/workers');

const worker = client.join('demo/workers', {
  member: name,
  credit: 1,
  async onEvent(event, { attempt, signal }) {
    const job = JSON.stringify(event.data);
    console.log(`${worker.id} begins ${job}`);
    if (event.data?.wait && attempt === 1) {
      const retryAfterMs = event.data.wait * 1000;
      throw Object.assign(new Error('too early'), { retryAfterMs });
    }
    await sleep(100, null, { signal }); // The work.
    if (flag === '--die')
      process.kill(process.pid, 'SIGKILL');
    console.log(`${worker.id} has finished ${job}`);
  },
});
await worker.ready;
console.log(`${worker.id} is ready`);
