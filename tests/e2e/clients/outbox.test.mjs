// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Runs docs/examples/outbox with Debian's PostgreSQL.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';

import { startServer } from '../../../tools/bench/launcher.mjs';
import { eventctl, root, run, startProgram } from '../support/client_tools.mjs';
import { EventdNode, freePort, inFolder, launch, patientServer } from '../support/fixture.mjs';
import { Inbox, has, range, until } from '../support/inbox.mjs';

const example = (file) => join(root, 'docs/examples/outbox', file);

function postgresProgram(name) {
  const folder = '/usr/lib/postgresql';
  const version = existsSync(folder)
    && readdirSync(folder).find((x) => existsSync(join(folder, x, 'bin/initdb')));
  assert.ok(version, 'PostgreSQL is missing: run tools/setup');
  return join(folder, version, 'bin', name);
}

/** Starts a server that has only a Unix socket in its own folder, and returns its connection string. */
const startPostgres = (t) => inFolder(t, async (dir) => {
  // Added before the first `await`, this hook runs before the folder is removed.
  const stops = [];
  t.after(async () => {
    for (const stop of stops)
      await stop();
  });
  const env = ['-i', '-C', dir];
  if (process.getuid() === 0) { // PostgreSQL refuses to run as root.
    await run('chown', ['postgres:', dir]);
    env.push('setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups');
  }
  await run('env', [...env, postgresProgram('initdb'),
    '--pgdata=data', '--username=shop', '--auth=trust', '--encoding=UTF8', '--no-sync']);
  const server = await startServer({ after: (kill) => stops.push(kill) }, 'env',
    [...env, postgresProgram('postgres'), '-D', 'data', '-k', dir, '-h', '', '-F'], /ready to accept/);
  // SIGKILL would leave its shared memory behind.
  stops.unshift(() => server.child.kill('SIGQUIT') && server.ended);
  return `host=${dir} port=5432 user=shop dbname=postgres`;
});

/** Returns a proxy that passes requests on, but keeps eventd's `answers` from the client. */
async function startSilentProxy(t, node) {
  const answers = new Inbox();
  const server = patientServer(async (request) => answers.add(await fetch(node.url + request.url, {
    method: 'POST', body: await buffer(request),
    headers: { 'content-type': request.headers['content-type'] },
  })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  t.after(() => server.closeAllConnections());
  return { answers, url: `http://127.0.0.1:${server.address().port}` };
}

/** Returns the statement that adds events whose data are `{ n, filler }`. */
const insert = (first, last, fillerBytes = 0) => `INSERT INTO outbox (source, type, data)
  SELECT '/shop', 'order.placed', jsonb_build_object('n', n, 'filler', repeat('x', ${fillerBytes}))
  FROM generate_series(${first}, ${last}) n;`;

/** A database with an outbox, and the node that gets its events. */
class Shop {
  #offset = 0;

  constructor(database, node) {
    Object.assign(this, { database, node });
  }

  async sql(...statements) {
    const { stdout } = await run('env', ['-i', postgresProgram('psql'), '-XqAt', '-d', this.database,
      '-v', 'ON_ERROR_STOP=1', ...statements.flatMap((x) => ['-c', x])]);
    return stdout.trim();
  }

  startRelay(t, url = `${this.node.url}/shop/orders`) {
    return startProgram(t, 'env', ['-i', '/usr/bin/python3', example('relay.py'), this.database, url]);
  }

  relaysGone() {
    return until(() => this.sql("SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'"), '1');
  }

  async killEventd() {
    this.node.child.kill('SIGKILL');
    await this.node.ended;
  }

  /** Waits until the outbox is drained, and returns the JSON of each event since the last call. */
  async newLines() {
    await until(() => this.sql('SELECT count(*) FROM outbox WHERE error IS NULL'), '0');
    const answer = await new EventdNode(this.node.url)
      .read('shop/orders', 'application/x-ndjson', `?from=${this.#offset}`);
    const lines = (await answer.text()).split('\n').filter(Boolean);
    this.#offset += lines.length;
    return lines;
  }

  async newEvents() {
    return (await this.newLines()).map((x) => JSON.parse(x));
  }

  async newNumbers() {
    return (await this.newEvents()).map((x) => x.data.n);
  }
}

const cases = [];
const it = (claim, body) => cases.push([claim, body]);

it('a commit publishes its event with all digits, and a rollback nothing', async (t, shop) => {
  shop.startRelay(t);
  const order = readFileSync(example('order.sql'), 'utf8');
  await shop.sql(order.replace('COMMIT', 'ROLLBACK'), order);
  has(await shop.newEvents(), [{ source: '/shop', type: 'order.placed', data: { id: 7 } }]);
  const digits = '12345678901234567890123.000000000000000000001';
  await shop.sql(`INSERT INTO outbox (source, type, data) VALUES ('/shop', 'a', '[${digits}, "Zoë"]')`);
  has(await shop.newLines(), [new RegExp(`\\[${digits}, ?"Zoë"]`)]);
});

it('a crash between the 202 and the commit stores each event once', async (t, shop) => {
  const proxy = await startSilentProxy(t, shop.node);
  await shop.sql(insert(1, 10));
  const relay = shop.startRelay(t, `${proxy.url}/shop/orders`);
  const answer = await proxy.answers.next();
  has([answer.status, answer.headers.get('eventd-count')], [202, '10']);
  relay.kill('SIGKILL');
  await shop.killEventd();
  await shop.relaysGone();
  has(await shop.sql('SELECT count(*) FROM outbox'), '10');
  await shop.sql(insert(11, 15));
  await shop.node.start();
  shop.startRelay(t);
  assert.deepEqual(await shop.newNumbers(), range(15, 1));
});

it('rows wait while eventd is down, and then arrive in order', async (t, shop) => {
  await shop.killEventd();
  await shop.sql(insert(1, 200));
  const relay = shop.startRelay(t);
  await until(() => relay.lines.join(), /not published.*Connection refused/);
  has(await shop.sql('SELECT count(*) FROM outbox WHERE error IS NULL'), '200');
  await shop.node.start();
  assert.deepEqual(await shop.newNumbers(), range(200, 1));
});

it('a wrong URL parks no row', async (t, shop) => {
  await shop.sql(insert(1, 1));
  const relay = shop.startRelay(t, `${shop.node.url}/shop/typo`);
  await until(() => relay.lines.join(), /not published: 404/);
  shop.startRelay(t);
  assert.deepEqual(await shop.newNumbers(), [1]);
});

it('a batch that is too large is split', async (t, shop) => {
  await assert.rejects(shop.sql(insert(1, 1, 1 << 20)), /outbox_data_check/);
  await shop.sql(insert(1, 40, 30_000));
  const relay = shop.startRelay(t);
  assert.deepEqual(await shop.newNumbers(), range(40, 1));
  await until(() => relay.lines.join(), /40 rows not published: 413/);
});

it('a refused row is parked with its reason, and can be sent again', async (t, shop) => {
  await shop.sql(insert(1, 20), "UPDATE outbox SET type = '' WHERE data->'n' = '7'");
  const relay = shop.startRelay(t);
  assert.deepEqual(await shop.newNumbers(), range(20, 1).filter((n) => n !== 7));
  has(await shop.sql('SELECT error FROM outbox'), /'type' must not be empty/);
  await until(() => relay.lines.join('\n'), /^1 rows not published: 400/m);
  await shop.sql("UPDATE outbox SET type = 'order.placed', error = NULL");
  assert.deepEqual(await shop.newNumbers(), [7]);
});

it('a row with the id of another event is parked, and the others go on', async (t, shop) => {
  const id = '00000000-0000-0000-0000-000000000001';
  await shop.sql(insert(1, 10), `UPDATE outbox SET id = '${id}' WHERE data->'n' IN ('3', '7')`);
  shop.startRelay(t);
  assert.deepEqual(await shop.newNumbers(), range(10, 1).filter((n) => n !== 7));
  has(await shop.sql('SELECT error FROM outbox'), /id_reused/);
  await shop.sql('UPDATE outbox SET id = DEFAULT, error = NULL');
  assert.deepEqual(await shop.newNumbers(), [7]);
});

it('a second relay passes the rows that the first one holds', async (t, shop) => {
  const proxy = await startSilentProxy(t, shop.node);
  await shop.sql(insert(1, 3));
  const stuck = shop.startRelay(t, `${proxy.url}/shop/orders`);
  await proxy.answers.next();
  await shop.sql(insert(4, 6));
  shop.startRelay(t);
  await until(() => shop.sql("SELECT string_agg(data->>'n', ',' ORDER BY seq) FROM outbox"), '1,2,3');
  stuck.kill('SIGKILL');
  assert.deepEqual(await shop.newNumbers(), range(6, 1));
});

test('the outbox example', async (t) => {
  const listen = ['--listen', `127.0.0.1:${await freePort()}`];
  const shop = new Shop(...await Promise.all([startPostgres(t), launch(t, listen)]));
  await shop.sql(readFileSync(example('schema.sql'), 'utf8'), 'CREATE TABLE orders (id int, total numeric)');
  await eventctl(shop.node, 'apply', '-f', example('channel.yaml'));
  for (const [claim, body] of cases) {
    await t.test(claim, (own) => body(own, shop));
    await shop.relaysGone();
  }
});
