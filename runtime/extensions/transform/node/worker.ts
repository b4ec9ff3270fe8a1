// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A process that runs expressions, in a V8 context that has nothing of Node and cannot compile code.

import { existsSync, readFileSync } from 'node:fs';
import { Script, createContext, runInContext } from 'node:vm';

import { type Answer, type Task, eventBytesMax, eventMiBMax } from './messages';

/** The bundle of sandbox.ts. */
declare const sandboxSource: string;

/** An error can quote a whole event, and eventd shows only so much of a program's last line. */
const problemBytesMax = 185;

function shortened(text: string) {
  const line = text.slice(0, 1000).replace(/\p{Cc}+/gu, ' ');
  const { read } = new TextEncoder().encodeInto(line, new Uint8Array(problemBytesMax));
  return read === line.length ? line : `${line.slice(0, read)}…`;
}

function openSandbox() {
  const context = createContext(Object.create(null), {
    codeGeneration: { strings: false, wasm: false }, microtaskMode: 'afterEvaluate',
  });
  // Each use of a context's global calls into Node, so the frequent ones become constants.
  const sandbox: typeof import('./sandbox') = runInContext(`(() => {
    const { Array, Date, JSON, Math, Number, Object, Promise, String, Symbol, isFinite, isNaN } = globalThis;
    const window = {};
    ${sandboxSource}
    return sandbox;
  })()`, context);
  sandbox.prepare((text, from, to) => Buffer.from(text, from).toString(to));
  const runMicrotasks = new Script('');
  function transform(task: Task): Answer {
    const outcome = sandbox.begin(task.isReply, task.isPlain, task.text);
    runMicrotasks.runInContext(context);
    const { status, text } = outcome;
    if (status !== 200)
      return { status, text: shortened(text) };
    return text.length > eventBytesMax || Buffer.byteLength(text) > eventBytesMax
      ? { status: 422, text: `the result is larger than ${eventMiBMax} MiB` } : { status, text };
  }
  return { compile: sandbox.compile, transform };
}

function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

export function work(sliceMs: number) {
  const { compile, transform } = openSandbox();
  // Only a script can have a timeout. That costs a thread, so a whole batch shares one.
  const [timed, scope] = [new Script('run()'), createContext()];
  process.on('unhandledRejection', () => {}).on('message', (tasks: Task[]) => {
    const answers: Answer[] = [];
    scope.run = () => tasks.forEach((x) => answers.push(transform(x)));
    // On a busy machine, the slice can pass while the worker waits for a processor.
    for (let timeout = sliceMs, usedMs = 0; answers.length === 0 && usedMs < sliceMs / 2; timeout *= 2) {
      const beganMs = cpuMs();
      try {
        timed.runInContext(scope, { timeout });
      } catch (why) {
        if ((why as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT')
          throw why;
        usedMs = cpuMs() - beganMs;
      }
    }
    process.send!(answers);
  });
  const [expression, reply] = ['expression', 'reply'].map((x) => `${process.env.TRANSFORM_DIR}/${x}`);
  try {
    compile(false, readFileSync(expression, 'utf8'));
    if (existsSync(reply))
      compile(true, readFileSync(reply, 'utf8'));
    process.send!('');
  } catch (why) {
    process.send!(shortened((why as Error).message));
  }
}
