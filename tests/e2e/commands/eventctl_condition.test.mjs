// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a script reads a subject with eventctl, and appends to it on a condition.

import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { join } from 'node:path';

import { run, runWith, serve } from './command_tools.mjs';
import { freePort } from '../support/fixture.mjs';
import { has, range } from '../support/inbox.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';
import { newFolder } from '../support/secured.mjs';

const it = onOneNode('conditions in eventctl');

const eventctl = (at, url = at.node.url) => `eventctl --server ${url} -n ${at.namespace}`;
const about = (subject, id) => event(id, { subject });
const lines = (list) => list.map((x) => `${JSON.stringify(x)}\n`).join('');
const idsIn = (out) => out.split('\n').filter(Boolean).map((line) => JSON.parse(line).id).join(' ');

/** Returns the ids that a read prints, and the position that it writes. */
async function read(at, flags, url) {
  const file = join(newFolder(at.t), 'position');
  const { out } = has(await run(eventctl(at, url), `read ${flags} --position-file ${file}`), { code: 0, err: '' });
  return { ids: idsIn(out), position: readFileSync(file, 'utf8').trim() };
}

/** Starts a proxy to the node. `answer` may handle a request itself, and call `forward`. */
function proxy(at, answer) {
  return serve(at.t, (request, response) => answer(request, response, async () => {
    const onward = httpRequest(at.node.url + request.url, { method: request.method, headers: request.headers });
    request.pipe(onward);
    return (await once(onward, 'response'))[0];
  }));
}

function relay(answer, response) {
  response.writeHead(answer.statusCode, answer.headers);
  answer.on('end', () => response.addTrailers(answer.trailers)).pipe(response);
}

const refuse = (response, status, type) => response.writeHead(status).end(JSON.stringify({ type: `/errors/${type}` }));

it('of two writers of a subject, the second exits with 9 and can see why', async (at) => {
  await at.createChannel();
  await at.publish([about('a', 0), about('b', 1)]);
  const { position } = has(await read(at, 'c --filter subject=a'), { ids: '0', position: /^\d+:2$/ });
  const publish = (flags) => run(eventctl(at), `publish c --data 1 --if-unchanged-from ${position}`, flags);
  has(await publish('--subject b'), { code: 0, out: '2\n', err: '' });
  has(await publish('--subject a --id first --structured'), { code: 0, out: '3\n' });
  has(await publish('--subject a --id first --structured'), { code: 0, out: '3\n', err: /duplicate/ });
  const { err } = has(await publish('--subject a'), { code: 9, out: '', err: /nothing was stored.* offset 3 / });
  has(idsIn((await run(eventctl(at), /eventctl (.*)/.exec(err)[1])).out), 'first');
  has(await read(at, `c --filter subject=a --from ${position}`), { ids: 'first', position: /:4$/ });
});

it('a filter says which events of a Broker conflict', async (at) => {
  await at.create('Broker', 'b');
  const { position } = await read(at, 'broker/b');
  const publish = (filter) => run(eventctl(at),
    `publish broker/b --subject müller --data 1 --if-unchanged-from ${position} --conflict-filter`, [filter]);
  has(await publish('subject=müller'), { code: 0 });
  has(await publish('subject=meier'), { code: 0, err: '' });
  has(await publish('subject = meier'), { code: 4, err: /has no meier/ });
  const { err } = has(await publish('subject IN (\'meier\', \'müller\')'), { code: 9, err: /offset 0 / });
  has(await run(eventctl(at), /eventctl (.*)/.exec(err)[1]), { code: 0, out: /müller/ });
  has(await publish('subject=m*'), { code: 2, err: /write "subject LIKE.*--conflict-filter|--conflict-filter.*subject LIKE/ });
});

it('a file is stored whole or not at all', async (at) => {
  await at.createChannel();
  const { position } = await read(at, 'c');
  const publish = (list, from = position) => runWith({ input: lines(list) }, eventctl(at), `publish c --ndjson - --if-unchanged-from ${from}`);
  has(await publish(events(1001)), { code: 4, err: /nothing was stored/ });
  has(await publish([event(0), event(1, { source: '' })]), { code: 4, err: /line 2: .*source/ });
  has(await publish([]), { code: 2, err: /at least one event/ });
  // Without a condition, these would be two batches.
  const stored = { code: 0, out: lines(range(600)) };
  has(await publish(events(600)), stored);
  has(await publish(events(600)), { ...stored, err: /600 stored before/ });
  has(await publish(events(2, 600)), { code: 9 });
  const end = has(await read(at, 'c --last 1'), { ids: '599', position: /:600$/ });
  has(await publish(events(2, 599), end.position), { code: 4, err: /nothing was stored/ });
});

it('a condition that cannot be checked is no conflict', async (at) => {
  await at.createChannel();
  const epoch = Number((await read(at, 'c')).position.split(':')[0]);
  const flag = '--if-unchanged-from';
  for (const [flags, code, err] of [
    [`${flag} ${epoch + 1}:0`, 4, /epoch.*nothing was stored/],
    [`${flag} ${epoch}:1`, 3, /nothing was stored/],
    ...['', '7', '1:', ':1', '1:2:3', '1:latest'].map((text) => [[flag, text], 2, /--if-unchanged-from/]),
    [`${flag} ${epoch}:0 --delay 1h`, 2, /--delay/],
    [`${flag} ${epoch}:0 --at 2099-01-01T00:00:00Z`, 2, /--at/],
    ['--conflict-filter subject=a', 2, /--if-unchanged-from/],
  ])
    has(await run(eventctl(at), 'publish c --data 1', flags), { code, err });
  has(await run(eventctl(at, `http://127.0.0.1:${await freePort()}`), `publish c --data 1 ${flag} 1:0`),
    { code: 5, err: /nothing was stored/ });
  has(await at.get('channels/c/events'), []);
});

it('a publish whose answer is lost is sent again, and stored once', async (at) => {
  await at.createChannel();
  const { position } = await read(at, 'c');
  const steps = ['lose', 503, 429, 'pass', 'lose', 410];
  const { url } = await proxy(at, async (request, response, forward) => {
    const step = steps.shift();
    if (typeof step === 'number')
      return refuse(response, step, { 503: 'not_leader', 429: 'overloaded', 410: 'epoch_mismatch' }[step]);
    const answer = await forward();
    return step === 'lose' ? request.socket.destroy() : relay(answer, response);
  });
  const publish = (subject) => run(eventctl(at, url), `publish c --subject ${subject} --data 1 --if-unchanged-from ${position}`);
  has(await publish('a'), { code: 0, out: '0\n', err: /trying again/ });
  has(await publish('b'), { code: 8, err: /may have been stored/ });
  has(await at.get('channels/c/events'), [{ subject: 'a' }, { subject: 'b' }]);
});

it('a publish goes on to the next node if the first loses its answer', async (at) => {
  await at.createChannel();
  const { position } = await read(at, 'c');
  let isDown = false;
  const first = await proxy(at, async (request, response, forward) => {
    const answer = await forward();
    isDown ||= request.method === 'POST';
    return isDown ? request.socket.destroy() : relay(answer, response);
  });
  has(await run(eventctl(at, `${first.url},${at.node.url}`), `publish c --data 1 --if-unchanged-from ${position}`),
    { code: 0, out: '0\n', err: /1 stored before/ });
});

it('--last has the same events and position with a server that lacks last=N', async (at) => {
  await at.createChannel();
  await at.publish(range(30).map((id) => about(`s${id % 10}`, id)));
  const [current, old] = await Promise.all([false, true].map((isOld) => proxy(at, async (request, response, forward) => (
    isOld && /last=/.test(request.url) ? refuse(response, 400, 'invalid_request') : relay(await forward(), response)))));
  for (const [flags, ids, end] of [
    ['--last 2 --filter subject=s3', '13 23', 30],
    ['--last 10001 --filter subject=s3', '3 13 23', 30],
    ['--last 1 --filter subject=none', '', 30],
    ['--last 2 --to 10', '8 9', 10],
  ]) {
    for (const { url } of [current, old])
      has(await read(at, `c ${flags}`, url), { ids, position: RegExp(`:0?${end}$`) });
  }
  has(current.seen.filter((line) => /\/events.*none/.test(line)), { length: 1 });
});

it('only a complete read writes a position', async (at) => {
  await at.createChannel();
  const file = join(newFolder(at.t), 'position');
  has(await run(eventctl(at), `read c --from 5 --position-file ${file}`), { code: 3 });
  has(await run(eventctl(at), `read c --follow --position-file ${file}`), { code: 2 });
  has(existsSync(file), false);
  has(await run(eventctl(at), `read c --position-file ${file}/missing`), { code: 1, err: /missing: No such file/ });
});
