// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The scenarios about a queue of jobs. scenarios.test.mjs runs them.

import { has, range, until } from '../support/inbox.mjs';
import { event } from '../support/scene.mjs';

const fine = { error: undefined };
const dayMs = 86_400_000;

export async function queueIsDeclared(trial, [node]) {
  await trial.start({ urls: [node.url] });
  const { at, caller } = trial;
  const declare = (channel, group, retry = 3) => caller.ask('declare', { channel, group, retry });
  has(await Promise.all(range(4).map(() => declare('a-b', 'c'))), Array(4).fill(fine));
  has(caller.log, (x) => !x.includes('other settings'));
  has(await declare('a-b', 'c', 9), fine);
  await until(() => caller.log, /a-b-c exists with other settings/);
  has(await declare('a', 'b-c'), { error: 'conflict' });
  // The Subscription `jobs` connects these already.
  has(await declare('c', 'g'), fine);
  has(await at.object('channels/dead'), { status: 200 });
  has((await at.object('subscriptions')).body.items, [{
    metadata: { generation: 1, annotations: { 'eventd.dev/start': 'earliest', 'eventd.dev/mode': 'by-key' } },
    spec: { delivery: { retry: 3, timeout: 'PT90.5S', deadLetterSink: { ref: { name: 'dead' } } } },
  }, { metadata: { name: 'jobs', generation: 1 } }]);
}

export async function jobsArePostponed(trial, [node]) {
  await trial.start({ urls: [node.url] }, {}, { handlers: 1 });
  const { at, worker } = trial;
  const began = Date.now();
  // As many failures would slow the member and the Subscription down.
  await at.publish(range(7).map((n) => event(n, { type: 'work', data: { key: `${n}`, postponeMs: dayMs } })));
  await worker.next({ done: await trial.publish({ postponeMs: 1000 }) });
  has(Date.now(), (x) => x >= began + 1000);
  await until(async () => (await at.object('subscriptions/jobs')).body.status.eventd,
    { delivery: 'OK', pending: 7, postponed: 7, attemptsFailed: 0, oldestWaiting: { reason: 'Postponed' } });
}
