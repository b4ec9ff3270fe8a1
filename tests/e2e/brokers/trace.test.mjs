// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Where one event has gone.

import { brokerRef, ofType, withBrokers } from '../support/broker_scene.mjs';
import { has, until } from '../support/inbox.mjs';
import { channelRef, event, events } from '../support/scene.mjs';

const it = withBrokers('the trace of an event');

const statesOf = (trace) => Object.fromEntries(trace.subscriptions.map((x) => [x.name, x.state]));
const traces = (at, query, states, log = 'brokers/b') => until(
  async () => statesOf(await at.get(`${log}/trace?${query}`)), states);

it('it tells the state in each Trigger, and why attempts have failed', async (at) => {
  await at.broker();
  let tries = 0;
  await at.trigger('well', {});
  await at.trigger('picky', ofType('b'));
  await at.trigger('broken', { filters: [{ cesql: 'size > 1' }] });
  await at.trigger('refusing', {}, () => 400);
  await at.trigger('down', {}, () => ++tries < 2 ? 500 : 503);
  await at.trigger('resting', {}, undefined, { 'eventd.dev/paused': 'true' });
  await at.send(event('a b'));
  await at.trigger('late', {});
  const trace = await until(() => at.get('brokers/b/trace?id=a%20b'), { subscriptions: [
    { name: 'broken', state: 'filtered', detail: /has no size/ },
    { name: 'down', kind: 'Trigger', state: 'retrying', status: 503, attempts: (n) => n > 1,
      history: [{ attempts: 1, status: 500 }, { status: 503 }] },
    { name: 'late', state: 'before-start' },
    { name: 'picky', state: 'filtered' },
    { name: 'refusing', state: 'failed', attempts: 1, error: /400/ },
    { name: 'resting', state: 'waiting', detail: /paused/ },
    { name: 'well', state: 'delivered', next: undefined },
  ] });
  has(trace.event, { resource: 'brokers', channel: 'b', offset: 0, id: 'a b', storedAt: /^20/ });
});

it('it follows replies, dead letters and channels', async (at) => {
  await at.broker();
  await at.createChannel('dead');
  await at.trigger('answers', ofType('a'), ({ id }) => event(`re-${id}`, { type: 'b' }));
  await at.trigger('fails', { ...ofType('b'), delivery: { deadLetterSink: { ref: channelRef('dead') } } },
    () => 400);
  await at.broker('last');
  await at.create('Subscription', 'on',
    { spec: { channel: channelRef('dead'), subscriber: { ref: brokerRef('last') } } });
  await at.send(...events(3));
  const passedOn = { via: 'subscriber', event: { channel: 'last', id: 're-1' }, subscriptions: [] };
  const letter = { via: 'dead-letter', event: { channel: 'dead', cause: { subscription: 'triggers/fails' } },
    subscriptions: [{ name: 'on', state: 'delivered', next: [passedOn] }] };
  const reply = { via: 'reply', event: { id: 're-1', cause: { offset: 1 } },
    subscriptions: [{ state: 'filtered' }, { state: 'failed', next: [letter] }] };
  await until(() => at.get('brokers/b/trace?offset=1'),
    { subscriptions: [{ state: 'delivered', next: [reply] }, { state: 'filtered' }] });
});

it('a seek skips, and a new filter makes the past unknown', async (at) => {
  await at.broker();
  const control = async (what) => has(await at.http('POST', `triggers/t/${what}`), { status: 200 });
  await at.trigger('t', ofType('a'));
  await at.send(event(0));
  await traces(at, 'id=0', { t: 'delivered' });
  await control('pause');
  await at.send(event(1));
  await control('seek?to=latest');
  await control('resume');
  await traces(at, 'id=1', { t: 'skipped' });
  await traces(at, 'id=0', { t: 'delivered' });
  await at.change('triggers/t', { spec: ofType('b') });
  await at.send(event(2, { type: 'b' }));
  await traces(at, 'id=2', { t: 'delivered' });
  has(await at.get('brokers/b/trace?id=0'), { subscriptions: [{ state: 'unknown', detail: /filter/ }] });
  await control('seek?to=0');
  await traces(at, 'id=0', { t: 'filtered' });
});

it('it finds the newest event with the id, or the one from a source', async (at) => {
  await at.createChannel();
  await at.publish([event('x', { source: '/old' })]);
  for (const from of [0, 1000, 2000, 3000])
    await at.publish(events(1000, from));
  await at.publish([event('x', { source: '/new' })]);
  for (const [query, offset] of [['id=x', 4001], ['id=x&source=/old', 0], ['id=3001', 3002], ['id=3000', 3001]])
    has(await at.get(`channels/c/trace?${query}`), { event: { offset }, subscriptions: [] });
  for (const [query, status, detail] of [
    ['id=y', 404, /no event with the id "y"/], ['offset=4002', 404, /no event at offset 4002/],
    ['', 400, /by id/], ['id=x&offset=1', 400, /by id/], ['id=x&partition=1', 400, /partition/],
  ])
    has(await at.http('GET', `channels/c/trace?${query}`), { status, body: { detail } });
});
