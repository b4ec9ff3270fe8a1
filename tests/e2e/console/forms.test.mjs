// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The console's forms, and the first steps of a new user.

import assert from 'node:assert/strict';
import test from 'node:test';

import { Tab, markup, startBrowser } from './tab.mjs';
import { launch, startSink } from '../support/fixture.mjs';
import { has, until } from '../support/inbox.mjs';
import { Scene, channelRef, events } from '../support/scene.mjs';

const open = (browser, scene, view) => Tab.open(browser, scene.node.url, `console#/${scene.namespace}/${view}`);
const stored = (scene, kind, name) => scene.get(scene.pathOf(kind, name));
const choose = (tab, field, label) => tab.page.getByLabel(new RegExp(`^${field}`)).selectOption({ label });
const alerts = (tab, text) => tab.page.getByRole('alert').getByText(text).waitFor();

async function firstDelivery(browser, scene) {
  const sink = await startSink(scene.t);
  const tab = await open(browser, scene, 'overview');
  await tab.click('Create Channel');
  await tab.fill('Name', 'orders');
  await tab.click('Create', 'Create Subscription');
  await tab.fill('URL', sink.url);
  await tab.click('Create');
  await tab.shows('Seek');
  const [, url, body] = (await tab.page.locator('.guide pre').textContent()).match(/^curl '(.*)' --json '(.*)'$/);
  has(url, `${scene.node.url}/first/orders?type=order.placed`);
  has(await scene.http('POST', url, body), { status: 202 });
  await tab.shows('my-subscription has delivered your first event');
  has(String((await sink.wait(1))[0].body), '{"apples": 3}');
  await tab.click('Close guide');
  await tab.page.locator('.guide').waitFor({ state: 'detached' });
  await tab.close();
}

async function withoutService(browser, scene) {
  const tab = await open(browser, scene, 'flow');
  await tab.click('Create Channel', 'Create', 'Deliver to a test channel');
  await tab.page.locator('.guide').getByRole('button', { name: 'Publish event' }).click();
  await tab.click('Publish');
  await tab.shows('has delivered your first event');
  await scene.holds('my-channel-inbox', [{ type: 'dev.eventd.test' }]);
  await tab.close();
}

async function newChannel(browser, scene) {
  const tab = await open(browser, scene, 'objects/channels?new=1');
  tab.refusals.push(/^4(00|22) .*\/channels$/);
  await tab.fill('Name', 'c');
  await choose(tab, 'Storage', 'In memory, until eventd stops');
  await tab.fill('Keep events for', markup);
  await tab.click('Create');
  await alerts(tab, 'retention-age');
  await tab.fill('Keep events for', '30d');
  await tab.fill('Size limit', '10 MiB');
  await tab.click('YAML');
  const manifest = await tab.page.getByLabel('Manifest').inputValue();
  has(manifest, /name: c\n[^]*retention-age: 30d/);
  await tab.fill('Manifest', `${manifest}  labels: [`);
  await tab.click('Form');
  await tab.click('Correct it');
  await tab.fill('Manifest', `${manifest}  labels: {team: a}`);
  await tab.click('Form');
  await tab.fill('Event limit', '500');
  await tab.click('Create');
  await tab.shows(/StorageIn memory.*Retention30 daysat most 10 MiB and 500 events/);
  has(await stored(scene, 'Channel', 'c'), { metadata: { labels: { team: 'a' } } });
  await tab.go(`${scene.namespace}/channels`);
  await tab.shows('In memory30 days, 10 MiB, 500 events');
  await tab.close();
}

async function shorterRetention(browser, scene) {
  await scene.createChannel();
  await scene.publish(events(3));
  await scene.publish(events(1, 3));
  const tab = await open(browser, scene, 'channels/c');
  await tab.shows(/On disk.*7 days.*Events4/);
  await tab.click('Edit');
  await tab.fill('Event limit', '1');
  await tab.click('Save');
  await tab.shows(/Warning: .*removes 3 of the 4 events/, 'Nothing is saved yet');
  has((await stored(scene, 'Channel', 'c')).status.eventd.retentionEvents, undefined);
  await tab.click('Save anyway');
  await tab.shows('Saved.', 'at most 1 event');
  await tab.close();
}

async function editedSubscription(browser, scene) {
  await Promise.all([scene.createChannel(), scene.createChannel('dead')]);
  const { url } = await startSink(scene.t);
  await scene.create('Subscription', 's', {
    metadata: { labels: { team: 'a' }, annotations: { 'note': markup, 'eventd.dev/rate': '5', 'eventd.dev/filter': 'type = \'a\'' } },
    spec: { channel: channelRef('c'), subscriber: { uri: url }, reply: { ref: channelRef('dead') }, delivery: { retry: 2, backoffDelay: 'PT1S' } },
  });
  const tab = await open(browser, scene, 'subscriptions/s?tab=settings');
  tab.refusals.push(/^4(00|22) .*dryRun/, /^409 /);
  await tab.fill('Filter', 'type = ');
  await tab.click('Save');
  await alerts(tab, 'expected a value');
  await tab.fill('Filter', '');
  await tab.fill('Retries', '0');
  await choose(tab, 'Send failed events to', 'Channel dead');
  // Somebody else changes another field while the form is open.
  const { metadata, spec } = has(await scene.patch('Subscription', 's', { spec: { subscriber: { uri: `${url}new` } } }), { status: 200 }).body;
  await tab.click('Save');
  await tab.shows('Saved.');
  const after = await stored(scene, 'Subscription', 's');
  delete metadata.annotations['eventd.dev/filter'];
  Object.assign(spec.delivery, { retry: 0, deadLetterSink: { ref: { ...after.spec.delivery.deadLetterSink.ref, ...channelRef('dead') } } });
  assert.deepEqual([after.metadata.labels, after.metadata.annotations, after.spec], [metadata.labels, metadata.annotations, spec]);
  await tab.close();
}

async function webhookSource(browser, scene) {
  await scene.createChannel();
  await scene.create('Secret', 'taken-webhook', { stringData: { secret: 'not ours' } });
  const tab = await open(browser, scene, 'objects/webhooksources?new=1');
  tab.refusals.push(/^404 .*\/secrets\/alerts-webhook$/, /^409 /);
  await tab.fill('Name', 'taken');
  await choose(tab, 'Provider', 'Another sender, with a token');
  await tab.fill('Secret', 'first-key');
  await choose(tab, 'Send events to', 'Channel c');
  await tab.click('Create');
  await alerts(tab, 'does not belong to this source');
  await tab.fill('Name', 'alerts');
  await tab.click('YAML');
  has(await tab.page.getByLabel('Manifest').inputValue(), (x) => /provider: token[^]*name: alerts-webhook/.test(x) && !x.includes('first-key'));
  await tab.click('Create');
  const url = `${scene.node.url}/hooks/webhooksources/alerts`;
  await tab.shows(url);
  const send = (key, status) => until(() => scene.http('POST', url, { type: 'a' }, { authorization: `Bearer ${key}` }), { status });
  await send('first-key', 200);
  const { metadata: { uid } } = await stored(scene, 'WebhookSource', 'alerts');
  has(await stored(scene, 'Secret', 'alerts-webhook'), { metadata: { ownerReferences: [{ kind: 'WebhookSource', uid }] } });
  await tab.click('Edit');
  await tab.fill('Secret', 'second-key');
  await tab.click('Save');
  await tab.shows('Saved.');
  await send('second-key', 200);
  await send('first-key', 401);
  has(await tab.page.getByLabel(/^Secret/).inputValue(), '');
  await tab.close();
}

test('in Chromium', { concurrency: 2 }, async (t) => {
  const [browser, node] = await Promise.all([startBrowser(), launch(t)]);
  t.after(() => browser.close());
  await Promise.all([
    ['the first steps end with a delivered event', firstDelivery, 'first'],
    ['the first steps need no service', withoutService, 'alone'],
    ['the form and the YAML of a new Channel share what was typed, and show a refusal', newChannel, 'created'],
    ['a retention that removes events is saved only after its warning', shorterRetention, 'shorter'],
    ['an edit changes only what the user has changed', editedSubscription, 'edited'],
    ['a WebhookSource owns its secret, replaces no other, and shows its URL', webhookSource, 'hooks'],
  ].map(([claim, body, namespace]) => t.test(claim, (own) => body(browser, new Scene(own, node, namespace)))));
});
