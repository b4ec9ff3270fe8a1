// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Tries each row of route_table.mjs as eight kinds of caller.

import assert from 'node:assert/strict';
import { Agent } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';

import { root } from '../support/client_tools.mjs';
import { until } from '../support/inbox.mjs';
import { newAuthority, startIssuer } from '../support/issuers.mjs';
import { furnish, resources, table } from './route_table.mjs';
import { bindingOf, named, newFolder, replaceFile, startSecured, textOf } from '../support/secured.mjs';

/** The rows of a table in C++, as text. */
function rowsIn(file, name) {
  const [, rows] = textOf(join(root, 'runtime', file)).match(`${name} = [^{]*{([^]*?)\n}\\);`);
  return rows.replace(/^ *\/\/.*/gm, '').split(/^ {2}(?=\S)\{?/m).slice(1);
}

const routeList = textOf(join(root, 'runtime/node/route_list.hpp'));
const foldersWithRoutes = () => [...routeList.match(/return router\{([^]*?)\},/)[1].matchAll(/(\w+)_routes/g)].map((x) => x[1]);
const routesFileOf = (folder) => routeList.match(`runtime/(\\w+/${folder}/routes.hpp)`)[1];

/** The server's own lists, in the order in which it looks. An odd row throws. */
const routesOfServer = () => [
  ...rowsIn('gateway/bus/client_message.cpp', 'op_table')
    .map((row) => ['OP', row.match(/^"(.+?)",/)[1]]),
  ...rowsIn('gateway/kube_api/reviews.cpp', 'review_table')
    .map((row) => ['POST', row.match(/^"(.+?)",/)[1]]),
  ...foldersWithRoutes().flatMap((x) => rowsIn(routesFileOf(x), `${x}_routes`)).flatMap((row) => {
    const [, pattern, methods] = row.replace('read_only', '"GET, HEAD"').match(/^(?:\w+\(\s*)*\{?"(.+?)",\s+"(.+?)",/);
    return methods.split(', ').map((x) => [x, pattern, row.match(/route_kinds::(\w+)/)?.[1], row.startsWith('for_websockets')]);
  }),
];

function takes([method, pattern, kinds, needsWebSocket], row) {
  const parts = { namespace: 'npm', rancher: 'v3', resource: resources[kinds] ?? 'unknown' };
  const paths = pattern.replace(/\*|\{(\w+)\}/g, (_, x) => `(${parts[x] ?? '[^/?]+'})`);
  return method === row.method && (!needsWebSocket || row.way === 'WS')
    && new RegExp(`^${paths}($|\\?)`).test(
      pattern.startsWith('/apis/{') ? row.path.replace(/^\/api\//, '/apis/core/') : row.path);
}

function withoutRow(routes) {
  const reached = table.map((row) => routes.find((route) => takes(route, row)));
  return routes.filter((route) => !reached.includes(route));
}

test('every route, method and operation has a row in route_table.mjs', () => {
  const routes = routesOfServer();
  assert.ok(routes.length > 100);
  assert.deepEqual(withoutRow(routes), []);
  const added = [['PUT', '/v1/cluster'], ['GET', '/v1/new'], ['OP', 'new'],
    ['POST', '/{namespace}/{resource}/{name}', 'new']];
  assert.deepEqual(withoutRow([...routes, ...added]), added);
});

const headersOf = {
  PATCH: { 'content-type': 'application/merge-patch+json' },
  SSE: { accept: 'text/event-stream' },
  WS: {
    'connection': 'upgrade',
    'upgrade': 'websocket',
    'sec-websocket-version': 13,
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
  },
};

async function sendRequest(user, agent, { way, method, path, body }) {
  const headers = { 'x-api-project-id': 'npm', ...headersOf[way] };
  if (body?.specversion)
    headers['content-type'] = 'application/cloudevents+json';
  const answer = await user.open(path, { method, body, headers, agent });
  if (way !== method || decodeURI(path).includes('watch='))
    answer.socket.destroy();
  else
    await text(answer);
  return answer.statusCode;
}

async function sendMessage(user, agent, { path, body, answer }) {
  const session = await user.connect('/v1/ws', [], { agent }).catch((error) => error);
  if (session instanceof Error)
    return Number(session.message.match(/response: (\d+)/)[1]);
  await session.next('hello');
  session.send({ op: path, ...body });
  // The error for this one shows that nothing came before it.
  if (answer === 'nothing')
    session.send({ op: 'unknown', id: 2 });
  const { op, status, id } = await session.next({ op: (x) => x !== 'ping' });
  session.socket.close();
  return id === 2 ? 'nothing' : status ?? op;
}

/** Returns a function that lists the callers for a row: name, user, answer and agent. */
async function startCallers(t) {
  const issuer = await startIssuer(t);
  const authority = newAuthority(t);
  const fileToken = 'the-token-of-the-neighbour';
  const admin = await startSecured(t, [...issuer.flags, '--client-ca', authority.certFile,
    '--token-auth-file', replaceFile(join(newFolder(t), 'tokens'), `${fileToken},neighbour\n`)]);
  await furnish(admin);
  for (const [space, role, user] of [['other', 'cluster-admin', 'neighbour'],
    ['npm', 'view', `${issuer.url}#ann`], ['npm', 'edit', 'editor']])
    await admin.in(space).create('RoleBinding', role, bindingOf('ClusterRole', role, named('User', user)));
  const viewer = admin.as(await issuer.sign());
  await until(() => viewer.whoami(), { status: 201 });
  const certified = new Agent({ keepAlive: true, ...authority.issue('/CN=editor') });
  const allRights = [...new Set(table.flatMap((row) => row.rights))];
  const accounts = new Map();
  const holding = (rights) => {
    if (!accounts.has(`${rights}`))
      accounts.set(`${rights}`, admin.account(`a${accounts.size}`, rights, 'ClusterRole'));
    return accounts.get(`${rights}`);
  };
  return async ({ least, rights, answer }) => {
    const ranks = ['anybody', 'known', 'view', 'edit', 'right'];
    const as = (rank, refusal = 403) => ranks.indexOf(rank) < ranks.indexOf(least) ? refusal : answer;
    return [
      ['anonymous', admin.as(), as('anybody', 401)],
      ['a bad token', admin.as(`${fileToken}s`), as('anybody', 401)],
      ['the owner of another namespace, from the file', admin.as(fileToken), as('known')],
      ['a viewer, by OpenID Connect', viewer, as('view')],
      ['an editor, by certificate', admin.as(), as('edit'), certified],
      ['an account with all other rights', await holding(allRights.filter((x) => x !== rights.at(-1))), as('known')],
      ['an account with only these rights', await holding(rights), answer],
      ['the administrator', admin, answer],
    ];
  };
}

test('each of eight kinds of caller gets the answer in the table', async (t) => {
  const callersOf = await startCallers(t);
  const plain = new Agent({ keepAlive: true });
  const wrong = [];
  // Accounts that are created together share their syncs.
  for (let i = 0; i < table.length; i += 16)
    await Promise.all(table.slice(i, i + 16).map(callersOf));
  for (const row of table) {
    for (const [name, user, wanted, agent = plain] of await callersOf(row)) {
      const got = await (row.way === 'OP' ? sendMessage : sendRequest)(user, agent, row);
      if (got !== wanted)
        wrong.push(`${row.request} as ${name}: ${got}, not ${wanted}`);
    }
  }
  t.diagnostic(`${table.length} rows`);
  assert.ok(wrong.length === 0, wrong.join('\n'));
});
