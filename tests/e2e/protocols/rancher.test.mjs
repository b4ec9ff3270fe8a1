// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Rancher's clients work, and the weaknesses of Rancher's bus are gone.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';

import { ledWithout, startCluster } from '../support/cluster.mjs';
import { inTime, soakOnly, startNode } from '../support/fixture.mjs';
import { ask, GoClient, pythonReply, subscribe, until } from './rancher_clients.mjs';

const job = 'demo.create;handler=h';
const upTo = (n) => Array.from({ length: n }, (_, i) => String(i));
const ids = (events) => events.map((x) => x.id);

/** What a test needs to work in one project on one node. */
async function enter(url, space, version = 'v3') {
  const api = `${url}/${version}/projects/${space}`;
  const groups = `${url}/v1/namespaces/${space}/groups`;
  const objects = `${url}/apis/messaging.knative.dev/v1/namespaces/${space}`;
  const call = (status, body, group = 'h', prefer = 'wait=60') =>
    ask(status, 'POST', `${groups}/${group}/call`, { name: 'demo.create', ...body }, { prefer });
  return { url, space, api, groups, objects, call, go: await GoClient.at(api) };
}

// They share a node, and each has a project of its own.
const claims = new Map();

claims.set('pings go on in both directions, and the connection stays', async (t, { go }) => {
  const client = await go.listen(t, ['ping']);
  client.socket.ping();
  await inTime(once(client.socket, 'pong'), 'the pong');
  await until(() => client.pings.length >= 2);
  assert.deepEqual(client.pings[1].data, { options: {}, resources: [] });
  assert.equal(client.closed, undefined);
});

claims.set('anybody can call a Go handler, and learns if there is none', async (t, { url, space, go, call }) => {
  assert.match((await call(503)).type, /no-responders/);
  const h = await go.listen(t, [job, 'ping;handler=h']);
  const { id } = await call(202, { resourceType: 'host', resourceId: '1h1', data: { a: 1 } }, 'h', 'respond-async');
  const [x] = await h.wait(1);
  assert.deepEqual([x.name, x.resourceType, x.resourceId], [job, 'host', '1h1']);
  assert.ok(x.timeoutMillis > 0);
  await go.reply(x, { transitioning: 'yes', transitioningMessage: 'half way' });
  await go.reply(x, { data: { echo: x.data } });
  const done = await ask(200, 'GET', `${url}/v1/namespaces/${space}/operations/${id}`);
  assert.deepEqual([done.progress[0].data, done.data], [{ message: 'half way' }, { echo: { a: 1 } }]);
  const failing = call(502);
  await go.reply((await h.wait(2))[1], { transitioning: 'error', transitioningMessage: 'asked to fail' });
  assert.equal((await failing).message, 'asked to fail');
  assert.match((await call(502, { name: 'other' })).message, /not subscribed to other/);
  assert.match((await call(502, { data: 1 })).message, /data must be an object/);
});

claims.set('an older Go handler registers again without cutting off its twin', async (t, { url, space }) => {
  const { go, call } = await enter(url, space, 'v2-beta');
  assert.deepEqual(await go.removeOld('goMachine'), []);
  const { id, state, priority } = await go.register('goMachine');
  assert.deepEqual([state, priority], ['active', 2000]);
  await go.listen(t, ['demo.create;handler=goMachine'], (x) => go.reply(x));
  assert.deepEqual(await go.removeOld('other'), []);
  assert.deepEqual(await go.removeOld('goMachine'), ['inactive', 'removed']);
  await call(200, {}, id);
  await Promise.all([go.register('goMachine'), go.register('goMachine')]);
  assert.deepEqual(ids((await ask(200, 'GET', go.link('externalHandler', 'GET'))).data), [id]);
});

claims.set('a Python agent gets only its own requests, without the suffix', async (t, { url }) => {
  const { go, call } = await enter(url, 'default');
  const [five, six] = await Promise.all([5, 6].map((n) => subscribe(t,
    `${url}/v1/subscribe?agentId=1a${n}&eventNames=ping;agent=${n}&eventNames=config.update;agent=${n}`,
    { origin: url, perMessageDeflate: false })));
  const failing = call(502, { name: 'ping' }, 'agent-5');
  await pythonReply(`${url}/v1`, (await five.wait(1))[0],
    { transitioning: 'error', transitioningInternalMessage: 'no disk' });
  assert.equal((await failing).message, 'no disk');
  await go.publish('config.update;agent=6');
  assert.equal((await pythonReply(`${url}/v1`, (await six.wait(1))[0])).ignored, undefined);
  assert.deepEqual([...five.events, ...six.events].map((x) => x.name), ['ping', 'config.update']);
});

claims.set('the UI sees every state of its objects in order, and no secret', async (t, { url, space }) => {
  const address = `${url}/v2-beta/projects/${space}/subscribe?eventNames=resource.change`
    + '&include=hosts&include=services&limit=-1&sockId=1';
  await assert.rejects(subscribe(t, address, { origin: 'http://other.example' }), /403/);
  const ui = await subscribe(t, address, { origin: url, headers: { cookie: 'token=x' } });
  const core = `${url}/api/v1/namespaces`;
  const map = (n) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'm' }, data: { n } });
  await ask(201, 'POST', `${core}/elsewhere/configmaps`, map('0'));
  await ask(201, 'POST', `${core}/${space}/configmaps`, map('1'));
  await ask(200, 'PUT', `${core}/${space}/configmaps/m`, map('2'));
  await ask(200, 'DELETE', `${core}/${space}/configmaps/m`);
  await ask(201, 'POST', `${core}/${space}/secrets`,
    { ...map('aHVzaA=='), kind: 'Secret', metadata: { name: 's', annotations: { copy: 'hush' } } });
  const maps = async ({ events }) => {
    await until(() => events.some((x) => x.resourceType === 'secret'));
    assert.doesNotMatch(JSON.stringify(events), /hush|aHVzaA/);
    return events.filter((x) => x.resourceType === 'configMap').map((x) => x.data);
  };
  const seen = await maps(ui);
  assert.deepEqual(seen.map(({ resource: x }) => `${x.id} ${x.data.n} ${x.state}`),
    ['m 1 active', 'm 2 active', 'm 2 removing', 'm 2 removed']);
  const again = await subscribe(t, `${address}&resourceVersion=${seen[0].resourceVersion}`);
  assert.deepEqual(await maps(again), seen.slice(1));
});

claims.set('events are stored once, match wildcards, and can be resumed', async (t, { go }) => {
  const first = await go.listen(t, ['a.*', 'a.b']);
  await go.publish('ab');
  await go.publish('a.b', { id: '0', previousIds: ['x'], transitioningMessage: 'two\nlines', time: 7 });
  const [x] = await first.wait(1);
  assert.deepEqual([x.previousId, x.transitioningMessage, x.time], ['x', 'two\nlines', 7]);
  first.socket.terminate();
  for (const id of ['1', '1', '2'])
    await go.publish('a.c', { id });
  const next = await go.listen(t, ['a.*'], null, `&lastEventId=${x.lastEventId}`);
  assert.deepEqual(ids(await next.wait(2)), ['1', '2']);
  await assert.rejects(go.listen(t, ['a.*'], null, '&lastEventId=999999:0'), /410/);
});

claims.set('a name must fit a pattern as a whole, however long it is', async (t, { go, call }) => {
  const patterns = ['x', 'ab*ba', '*.**.z', ...upTo(30).map((n) => `*${'a'.repeat(200)}${n}`)];
  await go.listen(t, patterns.map((x) => `${x};handler=h`), (x) => go.reply(x));
  for (const name of ['x', 'abba', 'ab/ba', '..z', 'a.z.z'])
    await call(200, { name });
  for (const name of ['xy', 'x\0y', 'aba', 'a.z', 'a'.repeat(900_000)])
    await call(502, { name }, 'h', 'wait=20');
});

claims.set('any CloudEvent arrives in a form that Go can read', async (t, { url, space }) => {
  const client = await subscribe(t, `${url}/v1/subscribe?eventNames=a&projectId=${space}`);
  await ask(202, 'POST', `${url}/${space}/rancher`,
    { specversion: '1.0', id: '1', source: '/s', type: 'a', subject: 'host/1h1', data: [1] },
    { 'content-type': 'application/cloudevents+json' });
  await ask(201, 'POST', `${url}/v3/publish`, { name: 'a' }, { 'x-api-project-id': space });
  assert.deepEqual((await client.wait(2)).map((x) => [x.resourceId, x.data]),
    [['1h1', { value: [1] }], [null, {}]]);
  assert.ok(ids((await ask(200, 'GET', `${url}/v3/projects`)).data).includes(space));
});

claims.set('a slow consumer loses nothing', async (t, { url, space, go }) => {
  const client = await go.listen(t, ['a']);
  client.socket.pause();
  const all = upTo(400).map((id) => ({ specversion: '1.0', id, source: '/s', type: 'a', data: 'x'.repeat(20_000) }));
  while (all.length > 0) {
    await ask(202, 'POST', `${url}/${space}/rancher`, all.splice(0, 40),
      { 'content-type': 'application/cloudevents-batch+json' });
    client.socket.ping();
  }
  client.socket.resume();
  assert.deepEqual(ids(await client.wait(400)), upTo(400));
});

claims.set('two instances share the events, and fanout gets copies', async (t, { go }) => {
  const replies = [];
  const [a, b] = await Promise.all([1, 2].map(() => go.listen(t, [job], (x) => replies.push(go.reply(x)))));
  const copy = await go.listen(t, [job], null, '&fanout=1');
  const bare = await go.listen(t, ['demo.create']);
  await Promise.all(upTo(10).map((id) => go.publish(job, { id })));
  await until(() => replies.length >= 10);
  await Promise.all(replies);
  assert.deepEqual(ids(await copy.wait(10)).sort(), upTo(10));
  assert.deepEqual(ids([...a.events, ...b.events]).sort(), upTo(10));
  assert.deepEqual([a, b, bare].map((x) => x.events.length > 0), [true, true, false]);
});

claims.set('an event waits for a handler, and the next one takes over', async (t, { go, groups }) => {
  await Promise.all(upTo(3).map((id) => go.publish(job, { id })));
  const first = await go.listen(t, [job]);
  await first.wait(3);
  const second = await go.listen(t, [job]);
  const { members } = await ask(200, 'GET', `${groups}/h/members`);
  first.socket.terminate();
  assert.deepEqual(ids(await second.wait(3)).sort(), upTo(3));
  assert.equal((await ask(200, 'GET', `${groups}/h/members`)).holder, members[1].id);
  assert.ok((await go.reply(first.events[0])).ignored);
});

claims.set('what a busy worker drops comes again', async (t, { go }) => {
  await go.register('h', { retries: 4, timeoutMillis: 1000 });
  const h = await go.listen(t, [job]);
  await go.publish(job, { id: 'e' });
  const [first, second] = await h.wait(2);
  assert.deepEqual(ids([first, second]), ['e', 'e']);
  assert.ok(second.timeoutMillis <= 1000);
});

claims.set('a socket gets its own names, ten at a time, and one for each resource', async (t, { go }) => {
  const [h, other] = [await go.listen(t, [job]), await go.listen(t, ['other;handler=h'])];
  for (const id of upTo(14))
    await go.publish(job, { id, resourceType: 'host', resourceId: id < 3 ? '1h1' : undefined });
  await go.publish('other;handler=h', { id: 'last' });
  assert.deepEqual(ids(await other.wait(1)), ['last']);
  assert.deepEqual(ids(await h.wait(10)), ['0', ...upTo(12).slice(3)]);
  for (let i = 0; i < 14; ++i)
    await go.reply((await h.wait(i + 1))[i]);
  assert.deepEqual(ids(h.events).filter((id) => id < 3), upTo(3));
});

claims.set('a reply counts once, and only with the right name and id', async (t, { go, call }) => {
  const h = await go.listen(t, [job]);
  const answer = call(200);
  const [x] = await h.wait(1);
  for (const wrong of [{ id: 'other' }, { replyTo: x.replyTo.replace(/[0-9a-f]{32}/, '0'.repeat(32)) }])
    assert.ok((await go.reply({ ...x, ...wrong })).ignored);
  assert.deepEqual((await go.reply(x, { data: { n: 1 } })).previousIds, [x.id]);
  assert.ok((await go.reply(x, { data: { n: 2 } })).ignored);
  assert.deepEqual(await answer, { n: 1 });
});

claims.set('a client whose channel or group is deleted is told to come back', async (t, { url, space, go, objects }) => {
  const clients = [await go.listen(t, ['a']), await go.listen(t, [job])];
  await ask(200, 'DELETE', `${objects}/channels/rancher`);
  await ask(200, 'DELETE', `${url}/apis/eventd.dev/v1/namespaces/${space}/groups/h`);
  await until(() => clients.every((x) => x.closed));
  assert.deepEqual(clients.map((x) => x.closed), [1013, 1013]);
  await go.listen(t, ['a', job]);
});

claims.set('bad requests get plain HTTP errors', async (t, { url, api }) => {
  for (const query of ['', '=a;handler=', '=%z', '=a&lastEventId=x', '=*&resourceVersion=x'])
    await assert.rejects(subscribe(t, `${api}/subscribe?eventNames${query}`), /400/);
  for (const body of [[], {}, { name: 'a', time: 'now' }, { name: 'a', data: [] }])
    await ask(400, 'POST', `${api}/publish`, body);
  await ask(426, 'POST', `${api}/subscribe?eventNames=a`);
  await ask(400, 'GET', `${url}/v3/projects/No_Name`);
  await ask(400, 'POST', `${api}/externalhandlers`, { name: 'h', retries: 0 });
  await ask(400, 'POST', `${api}/externalhandlers/h?action=purge`);
  await ask(404, 'DELETE', `${api}/externalhandlers/h`);
});

test("Rancher's clients work with one node", { concurrency: 4 }, async (t) => {
  const { url } = await startNode(t);
  await Promise.all([...claims].map(([name, check], i) =>
    t.test(name, async (own) => check(own, await enter(url, `1a${i}`)))));
});

test("Rancher's clients work on any node, and through a failover", soakOnly, async (t) => {
  const cluster = await startCluster(t);
  const all = await Promise.all(cluster.nodes.map(({ url }) => enter(url, '1a5')));
  const [leader] = all.splice(cluster.leader - 1, 1);
  const [a, b] = all;
  const client = await a.go.listen(t, [job, 'news']);
  const answer = leader.call(200);
  await b.go.reply((await client.wait(1))[0], { data: { n: 1 } });
  assert.deepEqual(await answer, { n: 1 });
  await b.go.publish('a;handler=late', { id: 'kept' });
  await cluster.killLeader();
  await until(() => b.go.publish('news', { id: 'n' }).catch(() => false));
  await until(() => b.go.publish(job, { id: 'j' }).catch(() => false));
  await until(() => ['n', 'j'].every((id) => ids(client.events).includes(id)));
  await ledWithout(b, cluster.leader);
  const late = await b.go.listen(t, ['a;handler=late']);
  assert.equal((await late.wait(1))[0].id, 'kept');
});
