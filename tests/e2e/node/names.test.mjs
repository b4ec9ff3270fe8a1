// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Three nodes with the same flags find each other by name, each on a machine of its own.

import { join } from 'node:path';
import { test } from 'node:test';

import { startServer } from '../../../tools/bench/launcher.mjs';

import { stop } from '../amqp/amqp_scene.mjs';
import { run } from '../support/client_tools.mjs';
import { binDir, soakOnly } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { newAuthority } from '../support/issuers.mjs';
import { event, manifest } from '../support/scene.mjs';
import { newFolder, replaceFile } from '../support/secured.mjs';
import { sendSignal } from '../support/threads.mjs';

import { enterPrivateNetwork, needsNetwork, newMachine, startNameServer } from './named_network.mjs';

if (!needsNetwork.skip)
  enterPrivateNetwork();

const inSoak = { ...soakOnly, skip: soakOnly.skip || needsNetwork.skip };
const names = ['alpha', 'beta', 'gamma'];
const listen = '127.0.0.1:8080';

class NamedNode {
  machine = newMachine();

  constructor(t, flags) {
    t.after(() => this.kill?.());
    this.flags = [...flags, '--data-dir', newFolder(t)];
  }

  /** Does not wait for the other nodes. */
  async start() {
    this.server = await startServer({ after: (kill) => this.kill = kill }, 'nsenter',
      [...this.machine.enter, join(binDir, 'eventd'), ...this.flags], /level=/);
  }

  /** Returns the body of the answer, or undefined for an error. */
  http(path, body, type = 'application/json') {
    const post = body ? ['--header', `content-type: ${type}`, '--data', JSON.stringify(body)] : [];
    return run('nsenter', [...this.machine.enter, 'curl', '--fail', '--noproxy', '*', '--max-time', '10',
      ...post, `http://${listen}${path}`]).then(({ stdout }) => stdout, () => undefined);
  }

  reaches(id, is = 1) {
    return until(() => this.http('/metrics'), new RegExp(`^eventd_peer_connected{peer="${id}"} ${is}`, 'm'));
  }
}

/** `works(nodes)` publishes through each of them, and expects all events so far on each. */
async function startNamed(t, { delayMs = 0, wildcard = '0.0.0.0' } = {}) {
  const dns = Object.assign(await startNameServer(t), { delayMs });
  const authority = newAuthority(t);
  const { cert, key } = authority.issue('/CN=node', { usage: 'clientAuth,serverAuth' });
  const folder = newFolder(t);
  const flags = [
    '--listen', listen, '--shards', '1', '--election-timeout-ms', '800',
    '--cluster-listen', `${wildcard}:7001`, '--peers', names.map((x, i) => `${i + 1}=${x}:7001`).join(),
    ...Object.entries({ cert, key, ca: authority.cert })
      .flatMap(([name, text]) => [`--cluster-tls-${name}`, replaceFile(join(folder, name), text)]),
  ];
  const nodes = names.map((_, i) => new NamedNode(t, ['--node-id', String(i + 1), ...flags]));
  const updateNames = () => names.forEach((x, i) => dns.addresses[x] = nodes[i].machine.address);
  const sent = [];
  const works = async (some = nodes) => {
    for (const node of some) {
      for (const other of some.filter((x) => x !== node))
        await node.reaches(nodes.indexOf(other) + 1);
      sent.push(event(sent.length));
      await until(() => node.http('/npm/c', sent.at(-1), 'application/cloudevents+json'), /^/);
    }
    for (const node of some)
      await until(async () => JSON.parse(await node.http('/v1/namespaces/npm/channels/c/events') ?? '[]'), sent);
  };
  await Promise.all(nodes.map((x) => x.start()));
  // The name of a container exists only after its start.
  await until(() => names.every((x) => dns.asked.includes(x)));
  updateNames();
  const channels = '/apis/messaging.knative.dev/v1/namespaces/npm/channels';
  await until(async () => await nodes[0].http(channels, manifest('Channel', 'c', {}, { 'dedup-window': 'PT1H' }))
    ?? nodes[0].http(`${channels}/c`));
  await works();
  return { dns, nodes, updateNames, works };
}

test('nodes find each other by name, also one that returns with another address', needsNetwork, async (t) => {
  const { nodes: [, , gamma], updateNames, works } = await startNamed(t);
  gamma.machine.unplug(); // So nobody hears that its connections have ended.
  await gamma.kill();
  gamma.machine = newMachine();
  updateNames();
  await gamma.start();
  await works();
});

test('two nodes swap their addresses, and their names follow later', inSoak, async (t) => {
  const { nodes: [alpha, beta, gamma], updateNames, works } = await startNamed(t);
  await Promise.all([beta.kill(), gamma.kill()]);
  [beta.machine, gamma.machine] = [gamma.machine, beta.machine];
  await Promise.all([beta.start(), gamma.start()]);
  await until(() => alpha.server.log, /node 2 at beta.*the node there is 3/);
  await until(() => alpha.server.log, /node 3 at gamma.*the node there is 2/);
  await alpha.reaches(2, 0);
  updateNames();
  await works();
});

test('a name that gets no answer delays neither the other names nor a stop', inSoak, async (t) => {
  const { dns, nodes, works } = await startNamed(t);
  await Promise.all(nodes.map((x) => x.kill()));
  dns.ignored = ['alpha'];
  const others = nodes.slice(1);
  await Promise.all(others.map((x) => x.start()));
  await works(others);
  has(await stop(others[0].server, 'SIGTERM'), [0, null]);
});

test('a slow name server is enough to found a cluster, and to follow a node', inSoak, async (t) => {
  const { nodes: [alpha], updateNames, works } = await startNamed(t, { delayMs: 2000, wildcard: '[::]' });
  await alpha.kill();
  alpha.machine = newMachine();
  updateNames();
  await alpha.start();
  await works();
});

for (const [state, fail] of Object.entries({ silent: (dns) => dns.ignored = names, away: (dns) => dns.close() })) {
  test(`nodes connect again while the name server is ${state}`, inSoak, async (t) => {
    const { dns, nodes: [alpha, beta, gamma], works } = await startNamed(t);
    fail(dns);
    sendSignal(gamma.server.child, 'SIGSTOP');
    await Promise.all([alpha.reaches(3, 0), beta.reaches(3, 0)]);
    gamma.server.child.kill('SIGCONT');
    await works();
  });
}
