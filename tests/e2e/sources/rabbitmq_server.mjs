// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A real RabbitMQ for plain Node tests. It shares nothing with the system's, and
// ends with the test that asked for it.

import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { run } from '../support/client_tools.mjs';
import { freePort, inFolder } from '../support/fixture.mjs';

// The program in /usr/sbin would switch to the system's user and folders.
const other = process.env.EVENTD_TEST_RABBITMQ;
const program = other || '/usr/lib/rabbitmq/bin/rabbitmq-server';

/** The options of a test that needs RabbitMQ. */
export const needsRabbit
  = { skip: !other && !existsSync(program) && 'NOT RUN: install rabbitmq-server' };

/** Runs rabbitmqctl for a server of `startRabbit`, in the same environment. */
export function controlRabbit({ child }, words) {
  const variables = child.spawnargs.filter((x) => /^[A-Z_]+=/.test(x));
  if (!variables.some((x) => x.startsWith('ERL_EPMD_PORT=')))
    throw new Error('rabbitmqctl would look for the server of the system');
  return run('env', [...variables, program.replace(/-server$/, 'ctl'), ...words]);
}

function environment(dir, epmdPort, nodePort) {
  return Object.entries({
    HOME: dir, // Erlang keeps its cookie there.
    ERL_CRASH_DUMP_SECONDS: 0,
    ERL_EPMD_ADDRESS: '127.0.0.1',
    ERL_EPMD_PORT: epmdPort,
    ERL_FLAGS: '-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}',
    PATH: `${dirname(program)}:${process.env.PATH}`, // It may have its own Erlang.
    RABBITMQ_ADVANCED_CONFIG_FILE: join(dir, 'advanced.config'),
    RABBITMQ_CONFIG_FILE: join(dir, 'rabbitmq.conf'),
    RABBITMQ_CONF_ENV_FILE: join(dir, 'rabbitmq-env.conf'),
    RABBITMQ_DIST_PORT: nodePort,
    RABBITMQ_ENABLED_PLUGINS_FILE: join(dir, 'plugins'),
    RABBITMQ_LOGS: '-',
    RABBITMQ_LOG_BASE: dir,
    RABBITMQ_MNESIA_BASE: join(dir, 'data'),
    RABBITMQ_NODENAME: 'rabbit@localhost',
    // One scheduler, which does not spin while it waits.
    RABBITMQ_SERVER_ERL_ARGS: '+S 1 +SDcpu 1 +sbwt none +sbwtdcpu none +sbwtdio none',
    // The script then becomes the server, so that signals reach it.
    RUNNING_UNDER_SYSTEMD: true,
  }).map((pair) => pair.join('='));
}

/**
 * Starts a server on 127.0.0.1, as `startServer` does, and returns it with its
 * `port`, `user` and `password`. `settings` are more lines of rabbitmq.conf, and
 * `advanced` has Erlang terms for what that cannot say.
 */
export const startRabbit = (t, settings = [], advanced = '') => inFolder(t, async (dir) => {
  const login = { user: 'eventd', password: 'open-sesame' };
  // Added before the first `await`, this hook runs before the folder is removed.
  const stops = [];
  const owner = { after: (stop) => stops.unshift(stop) };
  t.after(async () => {
    for (const stop of stops)
      await stop();
  });
  const [port, epmdPort, nodePort]
    = await Promise.all([freePort(), freePort(), freePort()]);
  writeFileSync(join(dir, 'rabbitmq.conf'), [
    `listeners.tcp.1 = 127.0.0.1:${port}`,
    `default_user = ${login.user}`,
    `default_pass = ${login.password}`,
    ...settings,
    '',
  ].join('\n'));
  writeFileSync(join(dir, 'advanced.config'), `[{rabbit, [${advanced}]}].\n`);
  if (settings.some((x) => x.startsWith('management.')))
    writeFileSync(join(dir, 'plugins'), '[rabbitmq_management, rabbitmq_shovel, rabbitmq_federation].\n');
  const variables = environment(dir, epmdPort, nodePort);
  await startServer(owner, 'env',
    [...variables, 'epmd', '-d', '-address', '127.0.0.1', '-port', String(epmdPort)], /epmd running/);
  const server = await startServer(owner, 'env',
    [...variables, program], /Server startup complete/);
  return Object.assign(server, login, { port });
});
