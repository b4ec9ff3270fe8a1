// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// axe-core checks each page and dialog of the console, in both themes.

import assert from 'node:assert/strict';
import test from 'node:test';

import { Tab, findings, listen, startBrowser } from './tab.mjs';
import { has, until } from '../support/inbox.mjs';
import { programs } from '../support/pod_programs.mjs';
import { channelRef, events } from '../support/scene.mjs';
import { startSecured } from '../support/secured.mjs';

/** Something of each colour: `failed` has given up its events, `stuck` retries them, and `fine` is done. */
async function furnish(t, admin) {
  const url = await listen(t, (asked, answer) => answer.writeHead(asked.url === '/fine' ? 200 : 500).end('{"why": 1}'));
  await admin.createChannel();
  for (const [name, delivery] of Object.entries({ failed: { retry: 0 }, stuck: { retry: 9, backoffDelay: 'PT10M' }, fine: {} }))
    await admin.create('Subscription', name, { spec: { channel: channelRef('c'), subscriber: { uri: `${url}/${name}` }, delivery } }, { start: 'earliest' });
  await admin.publish(events(2).map((x) => ({ ...x, data: { text: 'a', n: 1 } })));
  has(await admin.http('POST', 'subscriptions/failed/replays?from=earliest&name=again'), { status: 201 });
  has(await admin.put('m', { url: `${url}/fine`, leaseMs: 3_600_000 }), { status: 200 });
  await admin.create('Queue', 'q', { spec: { bindings: [{ exchange: 'amq.topic', routingKey: '#' }] } });
  const labels = { app: 'a' };
  has(await admin.http('POST', '/apis/apps/v1/namespaces/npm/deployments', { metadata: { name: 'a' }, spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'a', command: [`${programs}/say`, 'hello'] }] } },
  } }), { status: 201 });
  return (await until(() => admin.get(admin.pathOf('Pod')), { items: [{ status: { phase: 'Running' } }] })).items[0].metadata.name;
}

/** A row has an address, a text that shows that it has loaded, and then buttons to click, each with such a text. */
const viewsOf = (pod) => [
  ['npm/overview', /Needs attention.*Busiest/], ['npm/flow', 'stuck'], ['npm/channels', 'in total'],
  ['npm/channels/c', 'Following', ['Publish event', 'Content type']], ['npm/channels/c?event=0', 'Trace this event'],
  ['npm/channels/c?tab=trace&offset=0', 'delivered'], ['npm/channels/c?tab=subscribers', 'in total'], ['npm/channels/c?tab=log', 'Engine'],
  ['npm/subscriptions', 'in total'], ['npm/subscriptions/stuck', 'Oldest event', ['Seek', 'Seeking back'], ['Delete', 'cannot undo']],
  ['npm/subscriptions/stuck?tab=waiting', '2 retrying events', ['Give up', 'if there is one']],
  ['npm/subscriptions/failed?tab=failed', 'Retry all', ['Retry by time', 'Until'], ['Forget', 'It stays'], ['Forget all', 'They stay']],
  ['npm/subscriptions/failed?tab=status', 'Events about'], ['npm/subscriptions/fine?tab=failed', 'No failed events'],
  ['npm/subscriptions/fine?tab=yaml', 'subscriber object'], ['npm/objects/triggers?new=1', 'broker string', ['Dry run', 'would accept']],
  ['npm/channels/c?from=0', 'Following', ['Replay', 'Through']], ['npm/subscriptions/failed?tab=replays', 'Done'], ['npm/replays/again', 'Remaining'],
  ['npm/subscriptions/fine?tab=settings', 'Retries'], ['npm/objects/webhooksources?new=1', 'Provider'],
  ['npm/queues', 'in total'], ['npm/queues/q', 'Routing key'], ['npm/connections', 'No AMQP connections'],
  ['npm/groups', 'in total'], ['npm/groups/g', 'Active consumer', ['Call', '200 from m']], ['npm/objects/subscriptions', 'in total'],
  [`npm/pods/${pod}?tab=log`, 'hello'], ['-/cluster', 'Leader'], ['empty/overview', 'No events flow'], ['npm/nothing', 'no such page'],
];

test('axe-core finds nothing serious on any page or dialog', async (t) => {
  const [browser, admin] = await Promise.all([startBrowser(), startSecured(t, ['--program-dir', programs])]);
  t.after(() => browser.close());
  const pod = await furnish(t, admin);
  const tab = await Tab.open(browser, admin.node.url);
  const found = [];
  async function check(view, text) {
    await tab.shows(text);
    await tab.page.locator('.loading').first().waitFor({ state: 'detached' });
    found.push(...(await findings(tab.page)).map((x) => `${view}: ${x}`));
  }
  await check('sign-in', 'Sign in');
  await tab.signIn(admin.token);
  await tab.shows('Overview');
  for (const [view, text, ...clicks] of viewsOf(pod)) {
    await tab.go(view);
    await check(view, text);
    for (const [button, result] of clicks) {
      await tab.click(button);
      await check(`${view}, ${button}`, result);
      await tab.page.keyboard.press('Escape');
    }
  }
  // Here tables scroll, and the menu has another form.
  await tab.page.setViewportSize({ width: 380, height: 800 });
  for (const [view, text] of viewsOf(pod).filter(([x]) => /flow|cluster|tab=(trace|status)|groups\//.test(x))) {
    await tab.go(view);
    await check(`${view}, narrow`, text);
  }
  await tab.page.context().setOffline(true);
  await check('offline', 'Cannot reach eventd');
  assert.deepEqual(found, []);
  await tab.close();
});
