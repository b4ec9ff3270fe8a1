// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import test from 'node:test';

import { Tab, markup, startBrowser } from './tab.mjs';
import { AmqpScene, deadTo, launchAmqp } from '../amqp/amqp_scene.mjs';
import { has, until } from '../support/inbox.mjs';

test('the console shows queues, also those without a log', async (t) => {
  const [browser, node] = await Promise.all([startBrowser(), launchAmqp(t)]);
  t.after(() => browser.close());
  const ch = await new AmqpScene(t, node).client();
  await ch.assertExchange('shop.orders', 'topic');
  await ch.assertQueue('dead', { deadLetterExchange: 'shop.orders' });
  await ch.bound('billing', 'shop.orders', 'order.*', deadTo('dead'));
  await ch.inbox(await ch.bound(markup, 'shop.orders', '#', { exclusive: true }));
  for (const key of ['order.placed', 'order.paid', 'order.sent'])
    await ch.post('shop.orders', key);
  ch.reject(await ch.one('billing'), false);

  const tab = await Tab.open(browser, node.url, 'console#/npm/overview');
  await tab.shows(/Needs attention.*npm\/billing.*No consumers.*2 messages wait, the oldest since/, 'Longest queues');
  await tab.go('npm/flow');
  await until(() => tab.page.locator('.edge').allTextContents(), ['order.*', /dead/, /dead/, '#']);
  has(await tab.page.locator('.box').count(), 4);
  await tab.go('npm/queues');
  await tab.column(4, ['2', '1', '0']);
  await tab.column(6, ['0', '0', '1']);
  await tab.click(markup);
  await tab.shows('exclusive', 'cannot browse or trace');
  has(await tab.page.locator('.tabs a').allTextContents(), ['Delivery', 'Status', 'YAML']);
  await tab.click('Status');
  await tab.shows('ExchangesExist');
  await tab.go('npm/queues/billing');
  await tab.click('Publish an event', 'Publish', 'Events');
  await tab.shows('order.paid', 'dev.eventd.test');
  await tab.click('Delivery', /^Channel shop-orders/, 'Subscribers');
  await tab.column(1, ['billing', markup]);
  await tab.click('Trace');
  await tab.fill('Or its offset', '0');
  await tab.page.keyboard.press('Enter');
  await tab.shows(/Queue billing.*dead lettered.*rejected.*Queue dead.*waiting.*no consumer.*unknown.*in memory/);
  await tab.click('npm/dead at offset 0');
  await tab.shows('Event at offset 0', 'Trace this event');
  await tab.close();
});
