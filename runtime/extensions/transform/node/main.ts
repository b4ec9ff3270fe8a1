// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The program of one EventTransform. The folder $TRANSFORM_DIR has the file `expression`, and
// maybe `reply`. If one does not parse, the program says why in one line, and exits with 65.
//
// It listens on 127.0.0.1:$PORT. `POST /` and `POST /reply` take a structured CloudEvent.
// They answer 200 with the new event, 422 with a sentence, or 503 if no worker can be started.
// `/reply` answers 204 if it has no expression. Plain JSON comes and goes wrapped in an event.
// With `?plain`, a result counts as an event only if it has `specversion`.
// Only workers run expressions. They are child processes that run this same script.

import { type IncomingMessage, type ServerResponse, createServer } from 'node:http';

import { type Answer, eventBytesMax, eventMiBMax } from './messages';
import { enqueue, startFirstWorker } from './stages';
import { work } from './worker';

function handle(request: IncomingMessage, response: ServerResponse) {
  const answer = ({ status, text }: Answer) => response.writeHead(status, {
    'content-type': status === 200 ? 'application/cloudevents+json' : 'text/plain; charset=utf-8',
    'content-length': Buffer.byteLength(text),
  }).end(text);
  const [path, query] = request.url!.split('?');
  const isReply = path === '/reply';
  const chunks: Buffer[] = [];
  let bytes = 0;
  request.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
    if (bytes <= eventBytesMax)
      chunks.push(chunk);
  }).on('end', () => {
    if (request.method !== 'POST' || (path !== '/' && !isReply))
      return answer({ status: 404, text: 'post an event to / or /reply' });
    if (bytes > eventBytesMax)
      return answer({ status: 422, text: `the event is larger than ${eventMiBMax} MiB` });
    const text = Buffer.concat(chunks.splice(0)).toString();
    enqueue({ task: { isReply, isPlain: query === 'plain', text }, answer, isWanted: () => !request.socket.destroyed });
  });
}

async function serve() {
  process.on('SIGTERM', () => process.exit(0));
  const problem = await startFirstWorker();
  if (problem) {
    console.error(problem);
    process.exit(problem.startsWith('spec.') ? 65 : 1);
  }
  Object.assign(createServer(handle), { keepAliveTimeout: 0, headersTimeout: 0, requestTimeout: 0 })
    .listen({ host: '127.0.0.1', port: Number(process.env.PORT), backlog: 4096 });
}

if (process.argv[2] === 'worker')
  work(Number(process.argv[3]));
else
  serve();
