// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The console passes on what the server says about events that wait, and about objects that do not work.

import { randomBytes } from 'node:crypto';
import test from 'node:test';

import { Tab, listen, markup, startBrowser } from './tab.mjs';
import { launch } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { publishLater } from '../support/later.mjs';
import { programs } from '../support/pod_programs.mjs';
import { Scene, channelRef, event, events } from '../support/scene.mjs';

/** Creates the channel and the Subscription `s`. Its subscriber fails until `isRepaired`, and then notes the ids. */
async function subscribe(scene, delivery) {
  const subscriber = { isRepaired: false, ids: [] };
  const uri = await listen(scene.t, (asked, answer) => {
    if (subscriber.isRepaired)
      subscriber.ids.push(asked.headers['ce-id']);
    answer.writeHead(subscriber.isRepaired ? 200 : 500).end(subscriber.isRepaired ? '' : markup);
  });
  await scene.createChannel();
  await scene.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri }, delivery } }, { start: 'earliest' });
  return subscriber;
}

async function retried(browser, scene) {
  const subscriber = await subscribe(scene, { retry: 5, backoffDelay: 'PT10M' });
  await scene.publish(events(3));
  const tab = await Tab.open(browser, scene.node.url, 'console#/retried/overview');
  await until(() => scene.get('subscriptions/s/failed?state=waiting'), { total: 3 });
  await tab.shows(/Needs attention.*retried\/s.*3 events pending, the oldest since \d\d:.*500/);
  await tab.click(/Subscription retried\/s/);
  await tab.shows('3 retrying events', markup, /1 attempt, next at \d\d:/);
  subscriber.isRepaired = true;
  await tab.click('Give up', 'Give up');
  await tab.column(1, ['1', '2']);
  await tab.click('Retry now');
  await tab.column(1, ['2']);
  has(subscriber.ids, ['1']);
  await tab.click(/^Failed events/);
  await tab.column(2, ['0']);
  await tab.click('Forget', 'Forget');
  await tab.shows('Forgot 1 failed event', 'No failed events');
  await tab.close();
}

async function retriedAll(browser, scene) {
  const subscriber = await subscribe(scene, { retry: 5, backoffDelay: 'PT10M' });
  await scene.publish(events(3));
  await until(() => scene.get('subscriptions/s/failed?state=waiting'), { total: 3 });
  subscriber.isRepaired = true;
  await scene.publish(events(50, 3));
  const tab = await Tab.open(browser, scene.node.url, 'console#/all/overview');
  // The lag is 53.
  await tab.shows('Pending33 retrying');
  await tab.go('all/subscriptions');
  await tab.column(5, ['3']);
  await tab.go('all/subscriptions/s?tab=waiting');
  await tab.shows(/Pending3since.*Retrying3/);
  await tab.click('Retry all now');
  await tab.shows('will retry 3 events', 'No retrying events');
  has(new Set(subscriber.ids).size, 53);
  await tab.close();
}

async function stillOpen(browser, scene) {
  let isOpen = false;
  const uri = await listen(scene.t, () => isOpen = true);
  await scene.createChannel();
  await scene.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { uri } } }, { start: 'earliest' });
  await scene.publish(events(1));
  await until(() => isOpen);
  const tab = await Tab.open(browser, scene.node.url, 'console#/open/subscriptions/s');
  await tab.click('Pause');
  await tab.shows('Warning: 1 older delivery is still open');
  await tab.close();
}

async function scheduled(browser, scene) {
  await scene.createChannel();
  has(await publishLater(scene, [event('first'), event(markup, { subject: 'order 7', data: { total: 12 } })], 'P3D'), { status: 202 });
  const tab = await Tab.open(browser, scene.node.url, 'console#/later/channels/c?tab=scheduled');
  await tab.shows('2 delayed events', markup.slice(0, 20), 'order 7');
  await tab.click('Cancel event');
  await tab.page.getByRole('dialog').getByRole('button', { name: 'Cancel event' }).click();
  await tab.column(2, [(x) => x !== 'first']);
  await tab.page.locator('tbody').getByRole('link', { name: 'Trace' }).click();
  await tab.shows('It is delayed, and will be published to later/c at');
  await tab.click('Delayed events', /^<img/);
  await tab.shows(markup, '"total": 12');
  await tab.click('Close', 'Send now', 'Send now');
  await tab.shows('No delayed events');
  await scene.holds('c', [{ id: markup }]);
  await tab.close();
}

async function chosen(browser, scene) {
  const subscriber = await subscribe(scene, { retry: 0 });
  const list = (total) => until(() => scene.get('subscriptions/s/failed'), { total });
  await scene.publish(events(4));
  const lastMs = Math.max(...pluck((await list(4)).items, 'at').map(Date.parse));
  await until(() => Date.now() > lastMs + 1000);
  await scene.publish(events(1, 4));
  await list(5);
  subscriber.isRepaired = true;
  const tab = await Tab.open(browser, scene.node.url, 'console#/chosen/subscriptions/s?tab=failed');
  await tab.page.getByLabel('Select all on this page').check();
  for (const offset of [1, 3, 4])
    await tab.page.getByLabel(`Select offset ${offset}`).uncheck();
  await tab.click('Retry 2 selected');
  await tab.column(2, ['1', '3', '4']);
  await tab.click('Retry by time', 'Retry');
  await tab.shows('Enter at least one time');
  const time = (await tab.page.locator('tbody td:nth-child(5)').last().textContent()).slice(0, 8);
  await tab.fill('Since', time);
  await tab.fill('Until', time);
  await tab.click('Retry');
  await tab.column(2, ['1', '3']);
  has(subscriber.ids.sort(), ['0', '2', '4']);
  await tab.close();
}

const ago = (minutes) => new Date(Date.now() - minutes * 60_000).toISOString();
const waiting = (reason, minutes) => ({ pending: 7, oldestWaiting: { offset: 0, since: ago(minutes), reason, message: `It is ${reason}.` } });

/** The server would need up to a day for these. A row has the figures, the badge, and what needs attention. */
const states = () => [
  [{ delivery: 'OK', ...waiting('InLine', 0) }, 'ok Ready'],
  [{ delivery: 'Behind', ...waiting('InLine', 0) }, 'info Behind'],
  [{ delivery: 'Behind: rate limit', ...waiting('RateLimit', 2) }, 'warn Behind: rate limit', /7 events pending, the oldest since .*It is RateLimit/],
  [{ delivery: 'OK', ...waiting('Unheard', 0) }, 'warn Waiting', /It is Unheard/],
  [{ delivery: 'Unheard' }, 'warn Unheard', /Unheard/],
  [{ delivery: 'Paused', paused: true, ...waiting('Paused', 0) }, 'warn Paused', /until you resume. 7 events pending/],
  [{ delivery: 'Filter fails', filterErrors: 2, filterLastError: 'no member' }, 'warn Filter fails', /2 events: no member/],
  [{ delivery: 'Losing events', lastLoss: { at: ago(1), message: '5 are gone' } }, 'bad Losing events', /5 are gone/],
  [{ delivery: 'OK', lastLoss: { at: ago(23 * 60), message: '5 are gone' } }, 'warn Events removed', /5 are gone/],
  [{ delivery: 'OK', lastLoss: { at: ago(25 * 60), message: '5 are gone' } }, 'ok Ready'],
];

async function everyState(browser, scene) {
  const tab = await Tab.open(browser, scene.node.url, 'console#/none/objects');
  const conditions = [{ type: 'Ready', status: 'True' }];
  await tab.page.route(/messaging.knative.dev\/v1\/namespaces\/states\/subscriptions\?/, (route) => route.fulfill({ json: {
    metadata: {},
    items: states().map(([eventd], i) => ({ metadata: { namespace: 'states', name: `s${i}`, uid: `u${i}` }, status: { conditions, eventd } })),
  } }));
  await tab.go('states/subscriptions');
  await until(() => tab.page.locator('.badge').evaluateAll((all) => all.map((x) => `${x.classList[1]} ${x.textContent}`)), pluck(states(), 1));
  await tab.go('states/overview?all=1');
  await tab.shows('Needs attention');
  const found = await tab.page.locator('.findings li').allTextContents();
  has(states().map((_, i) => found.find((x) => x.includes(`states/s${i}`))), pluck(states(), 2));
  await tab.close();
}

/** The list is as long as that of 3 000 Subscriptions. To create those would take too long. */
async function crowded(browser, scene) {
  await scene.createChannel();
  await scene.createChannel('idle');
  await scene.share();
  const spec = { channel: channelRef('idle'), subscriber: { ref: channelRef('c') } };
  const metadata = { annotations: { padding: randomBytes(75_000).toString('base64') } };
  await Promise.all(range(30).map((i) => scene.create('Subscription', `s${i}`, { metadata, spec })));
  await scene.create('Group', 'g');
  const tab = await Tab.open(browser, scene.node.url, 'console#/none/objects');
  let lists = 0;
  tab.page.on('request', (x) => lists += /\/v1\/namespaces\/crowded\/subscriptions\?limit=\d+$/.test(x.url()));
  const began = Date.now();
  await tab.go('crowded/overview');
  await tab.shows('by 31 subscriptions', /statistics are up to \d+ s old/);
  await until(() => lists >= 2);
  await scene.remove('Subscription', 's0');
  await scene.publish(events(1));
  await tab.shows('by 30 subscriptions', /crowded\/jobsWaiting: no members1 event pending/);
  // After the first two, the console reads these 3 MB every 75 s.
  has(lists, (n) => n <= 2 + (Date.now() - began) / 75_000);
  await tab.close();
}

async function warnings(browser, scene) {
  const tab = await Tab.open(browser, scene.node.url, 'console#/warned/objects/triggers?new=1');
  const example = await tab.page.getByLabel('Manifest').inputValue();
  const filter = `'type = "ä" OR id = "<script>, b" AND id = "c"'`;
  await tab.fill('Manifest', example.replace('spec:', `  annotations: {eventd.dev/filter: ${filter}}\nspec:\n  filter: {attributes: {type: a}}`));
  const warned = [/Warning: [^:]*spec.filter\b/, /Warning: .*\(type = .ä. OR id = .<script>, b.\) AND/];
  await tab.click('Dry run');
  await tab.shows('would accept this', ...warned);
  await tab.click('Create');
  await tab.shows('Not ready', ...warned);
  await tab.click('YAML', 'Save');
  await tab.shows('Saved', ...warned);
  has(await tab.page.getByText('Warning:').count(), 2);
  await tab.close();
}

async function workloads(browser, scene) {
  for (const [name, command] of [['good', [`${programs}/say`, markup]], ['bad', ['/not/allowed']]]) {
    const labels = { name };
    has(await scene.http('POST', '/apis/apps/v1/namespaces/npm/deployments', { metadata: { name }, spec: {
      selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers: [{ name, command }] } } } }), { status: 201 });
  }
  const template = { spec: { containers: [{ command: [`${programs}/crash`] }] } };
  for (const [api, plural, spec] of [
    ['serving.knative.dev/v1', 'services', { template }],
    ['sinks.knative.dev/v1alpha1', 'jobsinks', { job: { spec: { template: { spec: { containers: [{ image: 'none' }] } } } } }],
    ['sources.knative.dev/v1', 'containersources', { template, sink: { ref: channelRef('c') } }],
    ['sources.knative.dev/v1', 'pingsources', { schedule: '* * * * * *', sink: { uri: scene.url('/v1/nothing') } }],
    ['sources.knative.dev/v1', 'sinkbindings', { subject: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'none' }, sink: { ref: channelRef('typo') } }],
  ])
    has(await scene.http('POST', `/apis/${api}/namespaces/npm/${plural}`, { metadata: { name: 'x' }, spec }), { status: 201 });
  await scene.createChannel();
  const tab = await Tab.open(browser, scene.node.url, 'console#/npm/overview');
  for (const [name, reason] of [
    ['Service npm/x', 'exit code 3; last words'], ['JobSink npm/x', 'not images'], ['ContainerSource npm/x', 'exit code 3'],
    ['PingSource npm/x', 'status 40'], ['SinkBinding npm/x', 'typo does not exist'], ['Deployment npm/bad', '/not/allowed'],
  ]) {
    await tab.go('npm/overview');
    await tab.page.locator('.findings a', { hasText: name }).filter({ hasText: reason }).click();
    await tab.page.locator('.notice', { hasText: reason }).waitFor();
  }
  await tab.shows(/Not ready:.*not\/allowed/);
  await tab.go('npm/objects/pods');
  await tab.page.locator('.badge.ok', { hasText: '1/1' }).waitFor();
  has(await tab.page.getByText('Create Pod').count(), 0);
  await tab.page.locator('a.name', { hasText: 'good' }).click();
  await tab.click('Log');
  await tab.shows(markup);
  await tab.close();
}

async function transformed(browser, scene) {
  const ref = { apiVersion: 'eventing.knative.dev/v1alpha1', kind: 'EventTransform', name: 'shape' };
  await scene.createChannel();
  await scene.create('Channel', 'out');
  const path = `/apis/${ref.apiVersion}/namespaces/shaped/eventtransforms`;
  has(await scene.http('POST', path, { metadata: { name: 'shape' }, spec: {
    jsonata: { expression: '$merge([$, {"type": "new"}])' }, sink: { ref: channelRef('out') } } }), { status: 201 });
  await scene.create('Subscription', 's', { spec: { channel: channelRef('c'), subscriber: { ref } } }, { start: 'earliest' });
  const tab = await Tab.open(browser, scene.node.url, 'console#/shaped/flow');
  await tab.shows('EventTransform shaped/shape: Ready');
  await until(() => Promise.all(['.box', '.box.is-transform', '.edge'].map((x) => tab.page.locator(x).count())), [4, 1, 3]);
  await scene.publish(events(1));
  await tab.go('shaped/channels/c?tab=trace&offset=0');
  await tab.shows('Through EventTransform shaped/shape', 'The transformed event is stored in shaped/out');
  await tab.close();
}

test('in Chromium', { concurrency: 2 }, async (t) => {
  const [browser, node] = await Promise.all([startBrowser(), launch(t, ['--program-dir', programs, '--transform-runtime', process.execPath])]);
  t.after(() => browser.close());
  await Promise.all([
    ['workloads and sources show their trouble, and a Pod its log', workloads, 'npm'],
    ['a stuck Subscription shows in a long list that is not read again', crowded, 'crowded'],
    ['an event that is being retried is tried now or given up, and no other', retried, 'retried'],
    ['pending events come first, and all retrying events are sent now', retriedAll, 'all'],
    ['a pause warns of a delivery that is still open', stillOpen, 'open'],
    ['failed events are sent again by selection and by time', chosen, 'chosen'],
    ['an event for later is listed, cancelled, traced, read and sent now', scheduled, 'later'],
    ['only OK is healthy, and old trouble ends', everyState, 'states'],
    ['the flow and the trace show an EventTransform', transformed, 'shaped'],
    ['a dry run and a write show their warnings', warnings, 'warned'],
  ].map(([claim, body, namespace]) => t.test(claim, (own) => body(browser, new Scene(own, node, namespace)))));
});
