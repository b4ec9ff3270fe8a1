// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A private network of machines with a name server, as containers have it.

import { execFileSync, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';

import { needsTo } from '../support/privileges.mjs';

const gateway = '192.0.2.254';
const sh = (script) => execFileSync('sh', ['-ec', `PATH=$PATH:/usr/sbin; ${script}`]);

/** The options of a test that uses this network. */
export const needsNetwork = needsTo('create a private network', `unshare --net --mount sh -ec '
  mount -t tmpfs tmpfs /run
  ip netns add probe
  ip link add switch type bridge
  ip link add probe master switch type veth peer name eth0 netns probe'`);

/** Runs this program again in its own namespaces. It returns only there. */
export function enterPrivateNetwork() {
  if (process.argv.at(-1) !== 'private') {
    const { status } = spawnSync('unshare',
      ['--net', '--mount', process.execPath, ...process.execArgv, process.argv[1], 'private'], { stdio: 'inherit' });
    process.exit(status ?? 1);
  }
  // The resolver's timeout is so long that a node which waited for it would fail the test.
  sh(`files=$(mktemp -d)
    printf 'nameserver ${gateway}\noptions timeout:30 attempts:5\n' >$files/resolv.conf
    echo 'hosts: dns' >$files/nsswitch.conf
    mount -t tmpfs tmpfs /run
    for name in resolv.conf nsswitch.conf; do
      target=$(readlink -m /etc/$name)
      case $target in /run/*) install -D /dev/null $target ;; esac
      mount --bind $files/$name $target
    done
    rm -r $files
    ip link add switch address 02:00:00:00:00:01 up type bridge
    ip address add ${gateway}/24 dev switch`);
}

let machines = 0;

/** Returns its `address`, the arguments of nsenter to `enter` it, and `unplug()`. */
export function newMachine() {
  const name = `m${++machines}`;
  const address = `192.0.2.${machines}`;
  const enter = [`--net=/run/netns/${name}`];
  sh(`ip netns add ${name}
    ip link add ${name} up master switch type veth peer name eth0 netns ${name}
    nsenter ${enter} sh -ec 'ip link set lo up; ip link set eth0 up; ip address add ${address}/24 dev eth0'`);
  return { address, enter, unplug: () => sh(`ip link set ${name} down`) };
}

function answerTo(query, end, address) {
  const isFound = address && query.readUInt16BE(end + 1) === 1; // It asks for IPv4.
  return Buffer.from([
    ...query.subarray(0, 2), 0x85, address ? 0x80 : 0x83, 0, 1, 0, isFound ? 1 : 0, 0, 0, 0, 0,
    ...query.subarray(12, end + 5),
    ...isFound ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, ...address.split('.')] : [],
  ]);
}

/**
 * A test may change its `addresses` by name, its `delayMs`, and the `ignored` names, or `close()`
 * it. `asked` has the names of all queries.
 */
export async function startNameServer(t) {
  const open = new AbortController();
  const dns = { addresses: {}, ignored: [], asked: [], delayMs: 0, close: () => open.abort() };
  const socket = createSocket({ type: 'udp4', signal: open.signal }, (query, from) => {
    const name = query.toString('ascii', 13, 13 + query[12]);
    const answer = answerTo(query, query.indexOf(0, 12), dns.addresses[name]);
    dns.asked.push(name);
    if (!dns.ignored.includes(name))
      setTimeout(() => open.signal.aborted || socket.send(answer, from.port, from.address), dns.delayMs);
  });
  t.after(dns.close);
  await once(socket.bind(53, gateway), 'listening');
  return dns;
}
