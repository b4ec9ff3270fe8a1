// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The console erases an event or a subject, and copes with the holes that this leaves.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';

import { Tab, findings, listen, markup, startBrowser } from './tab.mjs';
import { launch } from '../support/fixture.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';
import { startSecured } from '../support/secured.mjs';

const newestFirst = (n, from) => range(n, from).map(String).reverse();
const open = (browser, scene, view) => Tab.open(browser, scene.node.url, `console#/${scene.namespace}/${view}`);
const allChannels = (tab) => tab.page.getByLabel('in all channels');
const erase = async (scene, selection) => has(await scene.http('POST', 'channels/c/erase', selection), { status: 200 });
const isAccessible = async (tab) => assert.deepEqual(await findings(tab.page), []);

async function fill(scene, batch, names = ['c', 'd']) {
  for (const name of names) {
    await scene.createChannel(name);
    await scene.publish(batch, name);
  }
}

async function oneEvent(browser, scene) {
  const id = `${markup}' OR 'a' = 'a\\`;
  await fill(scene, [event('single', { data: 'secret' }), event(id), event(id, { source: '/other' })]);
  const tab = await open(browser, scene, 'channels/c?event=0');
  await tab.click('Erase event');
  await tab.shows('Searched 1 channel, and found 1 event', 'cannot be undone');
  await tab.click('Cancel');
  await scene.holds('c', { length: 3 });
  await tab.click('Erase event', 'Erase 1 event');
  await tab.shows('Erased 1 event.', 'copies in other channels');
  await tab.click('Done');
  await tab.shows('There is no event at this offset', '1 erased');
  await tab.column(1, ['2', '1']);
  has(await tab.page.getByText('secret').count(), 0);
  await scene.holds('d', { length: 3 });

  await tab.go(`${scene.namespace}/channels/c?event=1`);
  await tab.click('Erase event');
  await allChannels(tab).check();
  await tab.click('Erase 2 events');
  await tab.shows('Erased 2 events.', id);
  await scene.holds('c', [{ source: '/other' }]);
  await scene.holds('d', [{ id: 'single' }, { source: '/other' }]);
  await tab.close();
}

async function otherKinds(browser, scene) {
  const tab = await open(browser, scene, 'channels');
  const kinds = [['Broker', 'brokers'], ['InMemoryChannel', 'inmemorychannels'], ['Queue', 'queues'], ['Channel', 'channels', { durability: 'memory' }]];
  for (const [kind, plural, settings] of kinds) {
    await scene.create(kind, plural, {}, settings);
    await until(() => scene.http('GET', `${plural}/${plural}/events`), { status: 200 });
    await scene.publish([event('a'), event('b')], `${plural}/${plural}`);
    await tab.go(`${scene.namespace}/${plural}/${plural}?tab=events&event=0`);
    await tab.click('Erase event', 'Erase 1 event', 'Done');
    await tab.column(1, ['1']);
  }
  await tab.close();
}

async function subjects(browser, scene) {
  const all = [markup, "x' OR 'a' = 'a", 'a\\', 'a\\\\', "a\\'b", 'Ärger 日本 🎉'];
  await fill(scene, [event('stays'), ...all.map((subject, i) => event(i, { subject }))]);
  const tab = await open(browser, scene, 'channels/c');
  for (const [i, subject] of all.entries()) {
    await tab.go(`${scene.namespace}/channels/c?event=${i + 1}`);
    await tab.page.locator('dialog').getByRole('link', { name: subject, exact: true }).click();
    await tab.click('Erase subject');
    await allChannels(tab).setChecked(i > 0);
    await tab.click(i > 0 ? 'Erase 2 events' : 'Erase 1 event', 'Done');
    await tab.column(1, []);
    await tab.shows(`${i + 1} erased`);
  }
  await scene.holds('c', [{ id: 'stays' }]);
  await scene.holds('d', [{ id: 'stays' }, { subject: markup }]);
  await tab.go(`${scene.namespace}/channels/c?filter=${encodeURIComponent("subject = 'a' OR subject = 'b'")}`);
  await tab.shows('0 of up to 7 events match');
  has(await tab.control('Erase subject').count(), 0);
  await tab.close();
}

async function incomplete(browser, scene) {
  await fill(scene, [event('a', { subject: 'jo' })]);
  await scene.patch('Channel', 'd', { metadata: { annotations: { 'eventd.dev/protect': 'true' } } });
  const uri = await listen(scene.t, (_, answer) => answer.writeHead(500).end());
  const delivery = { retry: 9, backoffDelay: 'PT10M' };
  await scene.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri }, delivery } }, { start: 'earliest' });
  await until(() => scene.object('subscriptions/s'), { body: { status: { eventd: { retrying: 1 } } } });
  const tab = await open(browser, scene, "channels/c?filter=subject = 'jo'");
  await tab.click('Erase subject');
  await tab.shows(/Channel c10Channel d \(protected.*will be incomplete.*is protected/);
  await isAccessible(tab);
  await tab.click('Erase 1 event');
  await tab.shows(/The erase is incomplete.*is protected/, `Subscription s: ${uri}`, /Not erased.*backups/);
  await isAccessible(tab);
  const [file] = await Promise.all([tab.page.waitForEvent('download'), tab.click('Download receipt')]);
  has(JSON.parse(readFileSync(await file.path())), { dryRun: false, complete: false, events: 1, filter: /jo/ });
  await tab.go(`${scene.namespace}/subscriptions/s`);
  await tab.shows('Erased1');

  tab.refusals.push(/^403 .*\/channels\/d\/erase$/);
  await tab.go(`${scene.namespace}/channels/d?event=0`);
  await tab.click('Erase event');
  await tab.page.getByRole('alert').getByText('is protected').waitFor();
  has(await tab.control('Erase 1 event').count(), 0);
  await tab.close();
}

async function holes(browser, scene) {
  await fill(scene, range(1000).map((i) => event(i, { subject: i >= 10 && i < 70 ? 'stays' : 'goes' })), ['c']);
  const [tab, trace] = [await open(browser, scene, 'channels/c'), await open(browser, scene, 'channels/c?tab=trace&offset=0')];
  await tab.column(1, newestFirst(50, 950));
  await trace.shows('goes');
  trace.refusals.push(/^4(04|10) .*\/trace/);
  await erase(scene, { subject: 'goes' });
  await trace.page.locator('.tree').waitFor({ state: 'detached' });
  await trace.close();
  await tab.column(1, newestFirst(50, 20));
  await tab.shows('Events60940 erased');
  await tab.click('Earlier');
  await tab.column(1, newestFirst(10, 10));
  await tab.go(`${scene.namespace}/channels/c?from=0`);
  await tab.column(1, range(50, 10).map(String));
  await tab.click('Earlier');
  await tab.shows('No events on this page');
  await tab.click('Later', 'Later');
  await tab.column(1, range(10, 60).map(String));
  await tab.close();
}

async function permissions(t, browser) {
  const admin = await startSecured(t);
  await fill(admin, [event('a', { subject: 'jo' })]);
  const user = await admin.account('user', ['get,list channels', 'get channels/events', 'create channels/erase c']);
  const tab = await open(browser, admin, "channels/d?event=0&filter=subject = 'jo'");
  await tab.signIn(user.token);
  assert.ok(await tab.control('Erase event').isDisabled());
  await tab.click('Close');
  assert.ok(await tab.control('Erase subject').isDisabled());
  await tab.go("npm/channels/c?filter=subject = 'jo'");
  await tab.click('Erase subject');
  assert.ok(await allChannels(tab).isDisabled());
  await tab.click('Erase 1 event');
  await tab.shows('Erased 1 event.');
  await admin.holds('d', [{ id: 'a' }]);
  await tab.close();
}

async function inEngine(browser, scene) {
  await fill(scene, [event('a')], ['c']);
  const tab = await open(browser, scene, 'channels');
  // A real engine needs a server of its own.
  await tab.page.route(/\/apis\/.*\/channels\/c$/, async (route) => {
    const json = await (await route.fetch()).json();
    json.status.eventd.engine = 'kafka';
    await route.fulfill({ json });
  });
  await tab.go(`${scene.namespace}/channels/c?event=0&filter=subject = 'jo'`);
  await tab.shows('In kafka', 'Trace this event');
  has(await tab.page.getByText(/^Erase /).count(), 0);
  await tab.page.unrouteAll({ behavior: 'ignoreErrors' });
  await tab.close();
}

async function pausedNode(t, browser) {
  const scene = new Scene(t, await launch(t, ['--pause-deliveries']));
  await scene.createChannel();
  const uri = await listen(t, (_, answer) => answer.end());
  await scene.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri } } });
  const tab = await open(browser, scene, 'subscriptions/s');
  await tab.shows('its node runs with --pause-deliveries');
  has(await tab.control('Resume').count(), 0);
  await tab.close();
}

test('erasing in Chromium', async (t) => {
  const [browser, node] = await Promise.all([startBrowser(), launch(t)]);
  t.after(() => browser.close());
  const it = (claim, body) => t.test(claim, (own) => body(browser, new Scene(own, node, body.name.toLowerCase())));
  await it('an event is erased alone, or with its copies', oneEvent);
  await it('so is one of a Broker, a queue or a channel in memory', otherKinds);
  await it('any subject is erased, in one channel or in all', subjects);
  await it('a protected channel makes the receipt incomplete, and refuses its own erase', incomplete);
  await it('events that somebody else erases leave the page, and paging steps over them', holes);
  await it('a channel in an engine offers no erase', inEngine);
  await t.test('a caller can erase only where it has the permission', (own) => permissions(own, browser));
  await t.test('a delivery that its node has paused cannot be resumed', (own) => pausedNode(own, browser));
});
