// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Compares calls with request/reply of nats-server. Each server gets one caller
// and one member of a group, which reads the JSON of a call and sends it back.

import { payload, Session } from './session.mjs';
import {
  cleanups, cpuMs, npmPackage, quantile, start, startEventd,
} from './servers.mjs';

/** @import { Plan } from './servers.mjs' */
/**
 * @typedef {object} Contender
 * @property {string} name
 * @property {number} pid of the server
 * @property {() => Promise<typeof payload>} call
 */

const group = 'echo';
const timeoutMs = 5000;

/** @param {Plan} plan @returns {Promise<Contender>} */
async function withEventd(plan) {
  const node = await startEventd(plan);
  const member = await Session.open(node);
  member.on('call',
    ({ sid, call, data }) => member.send({ op: 'answer', sid, call, data }));
  await member.ask({ op: 'join', sid: 1, group }, 'joined');
  const caller = await Session.open(node);
  const waiting = new Map();
  caller.on('result', ({ id, data }) => {
    waiting.get(id)(data);
    waiting.delete(id);
  });
  let lastId = 0;
  const call = () => new Promise((resolve) => {
    waiting.set(++lastId, resolve);
    caller.send({ op: 'call', id: lastId, group, data: payload, timeoutMs });
  });
  return { name: 'eventd', pid: node.pid, call };
}

/** @returns {Promise<Contender>} */
async function withNats() {
  /** @type {typeof import('../../../tests/npm/node_modules/nats/lib/src/mod.js')} */
  const { connect } = npmPackage('nats');
  const { url, pid } = await start('nats-server',
    ['--addr', '127.0.0.1', '--port', '-1'], /client connections on (\S+)/);
  // By default the client records a stack trace for each request, which is slow.
  const options = { servers: url, reconnect: false, noAsyncTraces: true };
  const [member, caller] = [await connect(options), await connect(options)];
  cleanups.push(() => member.close(), () => caller.close());
  /** @param {unknown} data */
  const encode = (data) => Buffer.from(JSON.stringify(data));
  member.subscribe(group, {
    queue: group,
    callback: (_, message) => message.respond(encode(message.json())),
  });
  await member.flush();
  return {
    name: `nats-server ${caller.info?.version}`,
    pid,
    call: () => caller.request(group, encode(payload), { timeout: timeoutMs })
      .then((answer) => answer.json()),
  };
}

/** @param {Contender} server @param {number} inFlight @param {number} seconds */
async function takeTurn(server, inFlight, seconds) {
  /** @type {number[]} */
  const samples = [];
  const [serverMs, clientMs] = [server, process].map(cpuMs);
  const began = performance.now();
  await Promise.all(Array.from({ length: inFlight }, async () => {
    while (performance.now() < began + seconds * 1000) {
      const sent = performance.now();
      if ((await server.call())?.text !== payload.text)
        throw new Error(`${server.name} gave a wrong answer`);
      samples.push(performance.now() - sent);
    }
  }));
  return {
    'calls/s': 1000 * samples.length / (performance.now() - began),
    'server CPU µs/call': 1000 * (cpuMs(server) - serverMs) / samples.length,
    'client CPU µs/call': 1000 * (cpuMs(process) - clientMs) / samples.length,
    'p50 ms': quantile(samples, 0.5),
    'p99 ms': quantile(samples, 0.99),
  };
}

/** The median of each figure. @param {Record<string, number>[]} turns */
function mediansOf(turns) {
  return Object.fromEntries(Object.keys(turns[0]).map(
    (name) => [name, quantile(turns.map((turn) => turn[name]), 0.5)]));
}

/** @param {Plan} plan */
export async function calls(plan) {
  const servers = [await withNats(), await withEventd(plan)];
  const rows = [];
  for (const inFlight of [1, 64]) {
    /** @type {Record<string, number>[][]} */
    const turns = servers.map(() => []);
    for (const server of servers)
      await takeTurn(server, inFlight, plan.turnSeconds / 2); // Warms up.
    for (let round = 0; round < plan.rounds; ++round) {
      for (const [i, server] of servers.entries())
        turns[i].push(await takeTurn(server, inFlight, plan.turnSeconds));
    }
    rows.push(...turns.map(mediansOf).map((figures, i, [ofNats]) => ({
      'server': servers[i].name,
      'in flight': inFlight,
      'rate / NATS': figures['calls/s'] / ofNats['calls/s'],
      ...figures,
    })));
  }
  return rows;
}
