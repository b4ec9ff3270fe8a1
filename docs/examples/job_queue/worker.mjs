// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// usage: node worker.mjs NAME [--die]

import { setTimeout as sleep } from 'node:timers/promises';

import { client } from '../connect.mjs';

const [name, flag] = process.argv.slice(2);

const worker = client.join('demo/workers', {
  member: name,
  credit: 1,
  async onEvent(event, { signal }) {
    const job = JSON.stringify(event.data);
    console.log(`${worker.id} begins ${job}`);
    await sleep(100, null, { signal }); // The work.
    if (flag === '--die')
      process.kill(process.pid, 'SIGKILL');
    console.log(`${worker.id} has finished ${job}`);
  },
});
await worker.ready;
console.log(`${worker.id} is ready`);
