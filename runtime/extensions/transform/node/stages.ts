// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A multilevel feedback queue. Each stage has a worker, and gives an event more time than the stage
// before. An event that runs out of time or memory starts again in the next stage, and fails in the
// last. So a bad event holds up the quick ones only for a time slice or two, or a worker's restart.

import { type ChildProcess, fork } from 'node:child_process';
import { readFileSync } from 'node:fs';

import type { Answer, Task } from './messages';

interface Job {
  task: Task;
  answer(x: Answer): void;
  isWanted(): boolean;
  /** It was in a batch whose worker died, so it now runs alone. */
  isSuspect?: boolean;
}

interface Limits {
  /** After this time the worker interrupts itself, which is much cheaper than a new process. */
  sliceMs: number;
  /** After this processor time it is killed. Some of V8's functions cannot be interrupted. */
  cpuMsMax: number;
  batchMax: number;
  /** A worker that has had no event for so long ends, to free its memory. */
  idleMsMax?: number;
}

/** Three workers and the server must fit into 1 GiB. V8 lets one giant string exceed the heap's limit. */
const [heapMiBMax, residentMiBMax] = [160, 256];
const checkEveryMs = 10;

const workerFlags = [
  `--max-old-space-size=${heapMiBMax}`, '--max-semi-space-size=4', '--single-threaded-gc',
  '--disallow-code-generation-from-strings',
];

/** Returns the processor time of a worker's main thread, and its memory. Both are NaN if it is gone. */
function usageOf({ pid }: ChildProcess) {
  try {
    const [user, system] = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ').slice(11);
    const kib = readFileSync(`/proc/${pid}/status`, 'utf8').match(/VmRSS:\s*(\d+)/)?.[1];
    return { cpuMs: 10 * (Number(user) + Number(system)), residentMiB: Number(kib) / 1024 };
  } catch {
    return { cpuMs: NaN, residentMiB: NaN };
  }
}

class Stage {
  private waiting: Job[] = [];
  private running: Job[] = [];
  private worker?: ChildProcess;
  private state: 'starting' | 'fresh' | 'used' = 'starting';
  private timer?: NodeJS.Timeout;

  constructor(private limits: Limits, private next?: Stage) {
    process.on('exit', () => this.stop());
  }

  add(job: Job) {
    // Requests that arrive together make one batch.
    if (this.waiting.push(job) === 1)
      setImmediate(() => this.dispatch());
  }

  /** Starts the worker. Returns why it cannot work, or nothing. */
  async start() {
    this.state = 'starting';
    const problem = await new Promise<string>((resolve) => {
      // A worker that runs out of memory aborts. The shell keeps it from leaving a core dump.
      const worker = this.worker = fork(__filename, ['worker', String(this.limits.sliceMs)], {
        execPath: '/bin/sh',
        execArgv: ['-c', 'ulimit -c 0; exec "$0" "$@"', process.execPath, ...process.execArgv, ...workerFlags],
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'], serialization: 'advanced',
      });
      const ended = (why: unknown) => {
        resolve(`cannot start a worker: ${why}`);
        if (worker === this.worker && this.state !== 'starting')
          this.abort('memory');
      };
      worker.on('error', ended).on('exit', (code, signal) => ended(signal ?? `exit code ${code}`));
      worker.on('message', (x: string | Answer[]) => typeof x === 'string' ? resolve(x) : worker === this.worker && this.finish(x));
    }).catch((why) => `cannot start a worker: ${why}`);
    if (problem) {
      this.stop();
      this.waiting.splice(0).forEach((x) => x.answer({ status: 503, text: problem }));
    } else {
      this.state = 'fresh';
      this.dispatch();
    }
    return problem;
  }

  private stop() {
    if (this.worker?.pid)
      this.worker.kill('SIGKILL');
    this.worker = undefined;
  }

  private dispatch() {
    if (this.running.length > 0 || (this.worker && this.state === 'starting'))
      return;
    clearTimeout(this.timer);
    this.waiting = this.waiting.filter((x) => x.isWanted());
    if (this.waiting.length === 0) {
      if (this.limits.idleMsMax)
        this.timer = setTimeout(() => this.stop(), this.limits.idleMsMax);
    } else if (this.worker) {
      this.running = this.waiting.splice(0, this.waiting[0].isSuspect ? 1 : this.limits.batchMax);
      this.worker.send(this.running.map((x) => x.task));
      this.watch(this.worker);
    } else {
      this.start();
    }
  }

  /** It counts from the first check on, so that a quick batch costs none. */
  private watch(worker: ChildProcess) {
    let beganMs: number;
    this.timer = setInterval(() => {
      const { cpuMs, residentMiB } = usageOf(worker);
      beganMs ||= cpuMs;
      if (residentMiB > residentMiBMax)
        this.abort('memory');
      else if (cpuMs - beganMs > this.limits.cpuMsMax)
        this.abort('time');
    }, checkEveryMs);
  }

  private finish(answers: Answer[]) {
    const jobs = this.running.splice(0);
    this.state = 'used';
    if (answers.length === 0)
      this.giveUp(jobs.shift()!, 'time');
    this.waiting.unshift(...jobs.slice(answers.length));
    this.dispatch();
    answers.forEach((x, i) => jobs[i].answer(x));
  }

  private abort(lack: 'time' | 'memory') {
    const jobs = this.running.splice(0);
    // Earlier events may have left garbage, so only a fresh worker fails an event for its memory.
    const isInDoubt = lack === 'memory' && !this.next && this.state === 'used';
    this.stop();
    if (jobs.length === 1 && !isInDoubt)
      this.giveUp(jobs[0], lack);
    else
      this.waiting.unshift(...jobs.map((x) => ({ ...x, isSuspect: true })));
    this.dispatch();
  }

  private giveUp(job: Job, lack: 'time' | 'memory') {
    if (this.next)
      return this.next.add(job);
    const limit = lack === 'time' ? `${this.limits.cpuMsMax / 1000} s of processor time` : `${heapMiBMax} MiB of memory`;
    job.answer({ status: 422, text: `the expression needs more than ${limit} for this event` });
  }
}

// The last stage's slice only ends a worker whose server was killed.
const slow = new Stage({ sliceMs: 30_000, cpuMsMax: 1000, batchMax: 1, idleMsMax: 30_000 });
const medium = new Stage({ sliceMs: 150, cpuMsMax: 400, batchMax: 1, idleMsMax: 30_000 }, slow);
const quick = new Stage({ sliceMs: 15, cpuMsMax: 70, batchMax: 32 }, medium);

/** A longer event would use up much of the first stage's slice just to be parsed. */
const quickLengthMax = 128 * 1024;

export const startFirstWorker = () => quick.start();
export const enqueue = (job: Job) => (job.task.text.length > quickLengthMax ? medium : quick).add(job);
