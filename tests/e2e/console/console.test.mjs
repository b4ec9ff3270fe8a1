// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The console in Chromium, as an operator and as a viewer use it. This
// needs `chromium-headless-shell` on PATH, or a browser in the variable CHROMIUM.

import assert from 'node:assert/strict';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import test from 'node:test';

import { Tab, listen, markup, startBrowser } from './tab.mjs';
import { launch, startSink } from '../support/fixture.mjs';
import { has, pluck, range, until } from '../support/inbox.mjs';
import { startMock } from '../support/kafka_server.mjs';
import { Scene, channelRef, event } from '../support/scene.mjs';
import { bindingOf, startSecured } from '../support/secured.mjs';

/** `billing` refuses all three events, `audit` takes them, and one member is in `g`. */
async function furnish(t, admin) {
  const got = [];
  const url = await listen(t, async (asked, answer) => {
    await text(asked);
    got.push(`${asked.url} ${asked.headers['ce-id']}`);
    answer.writeHead(asked.url === '/old' ? 400 : 200, { 'content-type': 'text/html' })
      .end(asked.url === '/old' || asked.headers['eventd-call'] ? markup : '');
  });
  await Promise.all([admin.createChannel(), admin.createChannel('dead')]);
  const delivery = { retry: 0, deadLetterSink: { ref: channelRef('dead') } };
  for (const [name, path] of [['billing', 'old'], ['audit', 'audit']]) {
    await admin.create('Subscription', name, {
      metadata: { annotations: { 'eventd.dev/start': 'earliest', 'note': markup } },
      spec: { channel: channelRef('c'), subscriber: { uri: `${url}/${path}` }, delivery },
    });
  }
  await admin.publish([event('a'), event('b'), event(markup, { type: markup, subject: markup, data: { [markup]: markup } })]);
  has(await admin.put('m', { url: `${url}/member`, leaseMs: 3_600_000, meta: { markup } }), { status: 200 });
  await until(() => admin.get('subscriptions/billing/failed'), { total: 3 });
  return got;
}

/** Goes from the overview to the reason, and back to the failed events. */
async function investigate(tab) {
  await tab.shows(/Needs attention.*Subscription npm\/billing.*Failing.*400/);
  await tab.click(/Subscription npm\/billing/);
  await tab.shows('3 failed events', markup);
  await tab.page.getByRole('link', { name: 'Trace' }).last().click();
  await tab.shows(/Subscription audit\s*delivered/, /Subscription billing\s*failed.*400/, markup,
    /The dead letter is stored in npm\/dead/);
  await tab.click('Subscription billing');
  await tab.shows('3 failed events');
}

const views = {
  'overview': 'Busiest channels', 'flow': /Failing/,
  'channels': 'dead', 'channels/c': '<img src=x onerror', 'channels/c?event=2': `subject${markup}`,
  'channels/c?tab=subscribers': 'billing', 'channels/c?tab=log': 'Engine',
  'subscriptions': 'Failing', 'subscriptions/billing': /Last error.*400/,
  'subscriptions/billing?tab=status': 'DeadLettered', 'subscriptions/billing?tab=yaml': '<img src=x onerror',
  'subscriptions/billing?tab=replays': 'No replays',
  'groups': /MembersSenders.*Ready10/, 'groups/g': '<img src=x onerror',
  'objects/subscriptions': 'Failing: 400', 'objects/events': 'DeadLettered',
};

async function tour(tab) {
  for (const [view, expected] of Object.entries(views)) {
    await tab.go(`npm/${view}`);
    await tab.shows(expected);
    has(await tab.page.evaluate('document.documentElement.scrollWidth <= innerWidth'), true);
  }
}

async function asViewer(browser, admin) {
  const viewer = await admin.account('viewer');
  await admin.create('RoleBinding', 'viewer', bindingOf('ClusterRole', 'view', viewer.subject));
  await admin.settle();
  const tab = await Tab.open(browser, admin.node.url);
  await tab.signIn('wrong');
  await tab.shows('rejected your token');
  await tab.signIn(viewer.token);
  await investigate(tab);
  const disabled = async (...names) => {
    for (const name of names)
      assert.ok(await tab.control(name).isDisabled(), name);
  };
  await disabled('Retry all', 'Retry', 'Forget', 'Pause', 'Seek', 'Delete');
  await tab.click('YAML');
  await disabled('Save');
  await tab.page.setViewportSize({ width: 380, height: 800 });
  await tab.page.emulateMedia({ colorScheme: 'dark' });
  await tour(tab);
  for (const view of ['npm/cluster', 'npm/objects/secrets', 'other/overview']) {
    await tab.go(view);
    await tab.shows('Access denied');
  }
  await tab.page.getByRole('button', { name: 'Sign out' }).click();
  await tab.shows('Sign in');
  await tab.close();
}

async function asOperator(browser, admin, got) {
  const tab = await Tab.open(browser, admin.node.url);
  await tab.signIn(admin.token);
  await investigate(tab);
  await tour(tab);
  await admin.create('ClusterRole', '<img src=x onerror=alert(1)>?#');
  await tab.go('-/objects/clusterroles');
  await tab.click('<img src=x onerror=alert(1)>?#');
  await tab.shows('kind: ClusterRole');
  await tab.go('npm/groups/g');
  await tab.click('Call');
  await tab.shows('200 from m', markup);
  await tab.go('-/cluster');
  await tab.shows('a single node', 'Leader');

  await tab.go('npm/flow');
  await tab.click(/Subscription npm\/billing/, 'YAML');
  const manifest = await tab.page.getByLabel('Manifest').inputValue();
  tab.refusals.push(/^4(00|22) .*dryRun/);
  await tab.fill('Manifest', manifest.replace('retry:', 'retyr:'));
  await tab.click('Dry run');
  await tab.page.getByRole('alert').getByText('retyr').waitFor();
  await tab.fill('Manifest', manifest.replace('/old', '/new'));
  await tab.click('Status', 'YAML', 'Dry run');
  await tab.shows(/would accept this.*- .*\/old.*\+ .*\/new/);
  has(await admin.object('subscriptions/billing'), { body: { spec: { subscriber: { uri: /old$/ } } } });
  await tab.click('Save');
  await tab.shows('Saved');
  await tab.click(/^Failed events/, 'Forget');
  await tab.shows('Forget the event at offset 0?');
  await tab.click('Cancel', 'Retry');
  await tab.shows('2 failed events');
  await tab.page.locator('main .stack:focus').waitFor();
  await tab.click('Pause');
  await tab.shows('Paused: Nothing is delivered until you resume');
  await tab.click('Retry all');
  await tab.shows('will retry 2 events when you resume', 'Retries on resume');
  await tab.click('Resume');
  await tab.shows('No failed events');
  has(['/new', '/audit'].map((path) => got.filter((x) => x.startsWith(path)).length), [3, 3]);
  // The machine's own disk may be nearly full, so the test says how much is free.
  let freeGiB = 9;
  await tab.page.route('**/metrics', (route) => route.fulfill({
    body: `eventd_disk_free_bytes ${freeGiB * 2 ** 30}\neventd_disk_size_bytes ${100 * 2 ** 30}\n` }));
  await tab.go('npm/overview');
  await tab.shows(/Disk.*Nearly full.*9 GiB of 100 GiB free/);
  freeGiB = 11;
  await tab.shows('Nothing needs attention');
  await tab.close();
}

async function troubles(browser, scene) {
  await scene.createChannel();
  await scene.publish([event('a', { data: 'x'.repeat(2000) })]);
  for (const [name, channel, sink] of [['s1', 'typo', 'c'], ['s2', 'c', 'daed']]) {
    await scene.create('Subscription', name, { spec: {
      channel: channelRef(channel), subscriber: { uri: scene.url('/never') }, delivery: { deadLetterSink: { ref: channelRef(sink) } } } });
  }
  await scene.create('ResourceQuota', 'q', { spec: { hard: { 'requests.storage': '1Ki' } } });
  await scene.create('ResourceQuota', 'near', { spec: { hard: { 'requests.storage': '2300', 'secrets': 0 } } });
  const tab = await Tab.open(browser, scene.node.url, 'console#/troubled/overview');
  await tab.shows(/troubled\/qFull.*of 1 KiB. New events are rejected/, /troubled\/nearNearly full/);
  await tab.page.setViewportSize({ width: 380, height: 800 });
  await tab.go('troubled/flow');
  await tab.shows('typoChannel · Does not exist', 'daedChannel · Does not exist');
  has(await tab.page.locator('.outline').evaluate((x) => [x.querySelectorAll('.edge.bad').length, x.scrollWidth - x.clientWidth]), [2, 0]);
  for (const [view, live, stale] of [['channels/c', 'Following', 'Not following'], ['cluster', 'Connected', /Unknown.*unknown/]]) {
    await tab.go(`troubled/${view}`);
    await tab.page.locator('main:not(.stale)').getByText(live, { exact: true }).waitFor();
    await tab.page.context().setOffline(true);
    await tab.shows(stale, 'Cannot reach eventd');
    has(await tab.page.locator('main.stale').getByRole('alert').count(), 1);
    await tab.page.context().setOffline(false);
  }
  await tab.close();
}

async function firstSteps(t, browser, node) {
  const proxy = await listen(t, (asked, answer) => asked.pipe(
    request(node.url + asked.url.replace('/bus', ''), { method: asked.method, headers: asked.headers },
      (x) => x.pipe(answer.writeHead(x.statusCode, x.headers))).on('error', () => answer.destroy())));
  const tab = await Tab.open(browser, `${proxy}/bus`, 'console/');
  await tab.shows('No events flow here yet');
  await tab.click('Create Channel', 'Create');
  await tab.shows('No events yet');
  await tab.click('Close guide');
  await tab.click('Publish event');
  await tab.fill('Data', '{"n": 12345678901234567890}');
  await tab.click('Publish');
  await tab.shows('is stored at offset 0', '{"n":12345678901234567890}');
  await tab.go('default/objects/subscriptions?new=1&tab=yaml');
  const example = await tab.page.getByLabel('Manifest').inputValue();
  await tab.fill('Manifest', example.replace(/http:.*/, (await startSink(t)).url));
  await tab.click('Create');
  await tab.shows(/Ready.*at offset 1/);
  await tab.click('Pause');
  await tab.shows('Paused');
  await tab.click('Seek');
  await tab.fill('To an offset, a time, earliest or latest', 'earliest');
  await tab.click('Seek');
  await tab.shows('continues at offset 0');
  await tab.click('Delete');
  tab.refusals.push(/^404 .*my-subscription$/);
  await tab.click('Delete');
  await tab.shows('No subscriptions yet');
  await tab.close();
}

async function browsing(browser, scene) {
  const offsets = (n, from) => range(n, from).map(String);
  const publish = (n, from) => scene.publish(range(n, from).map((i) => event(i, { data: { i } })));
  await scene.createChannel();
  await publish(1000, 0);
  const tab = await Tab.open(browser, scene.node.url, 'console#/npm/channels/c');
  await tab.column(1, offsets(50, 950).reverse());
  await publish(5, 1000);
  await tab.column(1, offsets(50, 955).reverse());
  await tab.click('Earlier');
  await tab.column(1, offsets(50, 905).reverse());
  await tab.click('Later');
  await tab.column(1, offsets(50, 955));
  await tab.go('npm/channels/c');
  await tab.column(1, offsets(50, 955).reverse());
  await tab.page.keyboard.press('/');
  await tab.page.keyboard.type('data.i < 300 OR data.i = 900\n');
  await tab.column(1, ['900', ...offsets(49, 251).reverse()]);
  await tab.page.locator('[name=filter]:focus').waitFor();
  await tab.fill('From offset or time', await tab.page.locator('tbody td:nth-child(2)').last().textContent());
  await tab.click('Show');
  await tab.column(1, (all) => all.length === 50 && +all[0] < +all[1] && +all[0] <= 251);
  await tab.fill('From offset or time', '298');
  await tab.click('Show');
  await tab.page.reload();
  await tab.column(1, ['298', '299', '900']);
  tab.refusals.push(/^400 .*filter=/);
  await tab.fill('Filter', 'type = ');
  await tab.click('Show');
  await tab.shows('expected a value');

  await tab.page.mouse.move(0, 0);
  await tab.go('npm/channels/c?from=900');
  await tab.column(1, offsets(50, 900));
  await tab.control('Follow from here').press('Enter');
  await tab.column(1, offsets(50, 955));
  await publish(60, 1005);
  await tab.column(1, offsets(50, 1015));
  await tab.go('npm/channels/c');
  await tab.column(1, offsets(50, 1015).reverse());
  await publish(120, 1065);
  await tab.shows('Skipped 70 events');
  has(await tab.control('Follow without gaps').getAttribute('href'), /from=1065&follow=1$/);

  await scene.publish([event('long', { data: '-'.repeat(150_000) })]);
  await tab.go('npm/channels/c?event=1185');
  await tab.shows('the first 100,000 of 150,000 characters');
  // This would be the list of channels.
  await tab.go('npm/channels/.');
  await tab.shows('A browser cannot request');
  await tab.close();
}

async function searching(browser, scene) {
  await scene.createChannel();
  await scene.publish([
    event('a', { data: { note: 'Connection REFUSED' } }), event('refused-1'), event('c', { type: 'order.paid', subject: "O'Brien" }),
    event('d', { datacontenttype: 'text/plain', data: '100% of C:\\Ärger\\ is a=b' }), event('e', { data: { n: 1000, ok: true } })]);
  const tab = await Tab.open(browser, scene.node.url, 'console#/searched/channels/c');
  for (const [typed, offsets] of [
    ['refused', '10'], ['connection refused', '0'], ['order.paid', '2'], ['100%', '3'], ["o'brien", '2'], ['c:\\ärger\\', '3'],
    ['order_paid', ''], ['"a=b"', '3'], ['exists subject', '2'], ["id like 'r%'", '1'], ['data.ok AND data.n', '4'],
  ]) {
    await tab.fill('Filter', typed);
    await tab.click('Show');
    await tab.shows(`${offsets.length} of 5 events`);
    await tab.column(1, [...offsets]);
  }
  await tab.close();
}

/** Publishes on a new node, and waits until its history shows that. Returns the highest rate. */
async function burst(t) {
  const scene = new Scene(t, await launch(t));
  const rates = async () => (await scene.get('/v1/history?namespace=npm')).samples.map((x) => x.published ?? 0);
  await scene.createChannel();
  // A rate needs a sample before the events.
  const { length } = await rates();
  await until(rates, (all) => all.length > length);
  await scene.publish(range(1000).map((i) => event(i)));
  return { scene, peak: Math.max(...await until(rates, (all) => all.some(Boolean))) };
}

async function lastHour(browser, { scene, peak }) {
  const tab = await Tab.open(browser, scene.node.url, 'console#/other/overview');
  // By this clock, the node's samples would be too old to keep.
  await tab.page.clock.setSystemTime(Date.now() + 7_200_000);
  await tab.go('npm/overview');
  const plot = tab.page.getByRole('img', { name: 'Chart: Throughput' }).locator('.u-over');
  // The legend shows the value below the pointer. The console itself has seen no event.
  let x = 0;
  await until(async () => {
    const { width } = await plot.boundingBox();
    await plot.hover({ position: { x: x = (x + 3) % (width - 1), y: 20 } });
    return +await tab.page.locator('.legend b').first().textContent();
  }, (shown) => shown > 0 && Math.abs(shown - peak) <= 1);
  await tab.close();
}

async function longList(browser, scene) {
  const tab = await Tab.open(browser, scene.node.url);
  // The server would take a minute to create so many.
  const items = range(10_000).map((i) => ({ metadata: { namespace: 'many', name: `c${i}`, uid: `u${i}` } }));
  await tab.page.route(/messaging.knative.dev\/v1\/namespaces\/many\/channels\?/,
    (route) => route.fulfill({ json: { metadata: {}, items } }));
  await tab.go('many/channels?sort=-Name&page=2');
  await tab.column(1, range(50).map((i) => `c${9949 - i}`));
  await tab.fill('Search', 'c1234');
  await tab.column(1, ['c1234']);
  await tab.close();
}

async function partitions(t, browser) {
  const kafka = await startMock(t);
  const scene = new Scene(t, await launch(t, kafka.flags));
  await kafka.prepare(kafka.topicOf(scene.namespace, 'c'), 4);
  await scene.create('KafkaChannel', 'c', { spec: { numPartitions: 4 } });
  await until(() => scene.http('GET', 'channels/c/events?partition=3'), { status: 200 });
  await scene.publish(range(20).map((i) => event(i, { partitionkey: `key ${i}` })));
  const tab = await Tab.open(browser, scene.node.url, 'console#/npm/kafkachannels/c');
  await tab.column(1, (all) => all.length === 20 && new Set(all).size === 4);
  await tab.page.getByLabel('Partition').selectOption('2');
  await tab.click('Show');
  await tab.column(1, (all) => all.length > 0 && all.every((x) => x === '2'));
  await tab.click('0', 'Trace this event');
  await tab.shows(/at offset 0\s+of partition 2/);
  await tab.close();
}

test('the files need no token, are small, and come with a strict policy', async (t) => {
  const anybody = (await startSecured(t)).as();
  const files = await Promise.all(['', '/app.js', '/app.css', '/icon.svg', '/licences.txt']
    .map((x) => anybody.http('GET', `/console${x}`)));
  for (const file of files) {
    has(file, { status: 200, headers: {
      'content-encoding': 'gzip', 'x-content-type-options': 'nosniff',
      'content-security-policy': (x) => /default-src 'none'.*frame-ancestors 'none'/.test(x) && !/unsafe|\*/.test(x),
    } });
  }
  assert.ok(pluck(files, 'headers').reduce((sum, x) => sum + Number(x['content-length']), 0) <= 300_000);
  has(files.at(-1).body, /preact[^]*Permission is hereby granted/);
  const script = (headers) => anybody.http('GET', '/console/app.js', undefined, headers);
  has(await script({ 'if-none-match': files[1].headers.etag }), { status: 304 });
  has(await script({ 'accept-encoding': 'identity' }), { body: files[1].body, headers: { 'content-encoding': undefined } });
  has(await anybody.http('GET', '/console/missing.js'), { status: 404 });
});

test('a browser that opens / lands in the console, and eventd names it when it is ready', async (t) => {
  const node = await launch(t, ['--log-level', 'info']);
  const open = (accept) => fetch(`${node.url}/`, { headers: { accept } });
  has(await open('text/html,application/xhtml+xml,*/*;q=0.8'), { status: 200, url: `${node.url}/console` });
  has(await open('*/*'), { redirected: false });
  await until(() => node.log, (x) => x.split('\n').some((line) => line.includes('ready') && line.includes(`${node.url}/console`)));
});

test('in Chromium', async (t) => {
  const browser = await startBrowser();
  t.after(() => browser.close());
  const [admin, node] = await Promise.all([startSecured(t), launch(t)]);
  // It waits for two samples of the history, so it runs beside the first cases.
  const earlier = burst(t);
  earlier.catch(() => {}); // Its case reports the error.
  const got = await furnish(t, admin);
  await t.test('a viewer finds out why a subscriber fails, but changes nothing', () => asViewer(browser, admin));
  await t.test('an operator repairs it, and sends its failed events again', () => asOperator(browser, admin, got));
  await t.test('a new user begins with nothing, below a prefix', (own) => firstSteps(own, browser, node));
  await t.test('a channel is followed, paged and filtered', (own) => browsing(browser, new Scene(own, node)));
  await t.test('a plain word searches for that text', (own) => searching(browser, new Scene(own, node, 'searched')));
  await t.test('a full quota, missing channels and a lost node show', (own) => troubles(browser, new Scene(own, node, 'troubled')));
  await t.test('the overview opens with earlier traffic, whatever the clock of the browser says', async () => lastHour(browser, await earlier));
  await t.test('a list of 10 000 objects is sorted, paged and searched', (own) => longList(browser, new Scene(own, node)));
  await t.test('partitions are shown together, or one by one', (own) => partitions(own, browser));
});
