// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// A Subscription whose subscriber is a group of sessions or HTTP endpoints.

import assert from 'node:assert/strict';

import { Inbox, has, pluck, range, sorted, until } from '../support/inbox.mjs';
import { channelRef, event, events, onOneNode } from '../support/scene.mjs';

const it = onOneNode('groups');

const out = { ref: channelRef('out') };
const retries = (retry, more) => (
  { delivery: { retry, backoffDelay: 'PT0S', deadLetterSink: out, ...more } });
const fenced = { op: 'error', status: 409, type: /fenced/ };
const ids = (jobs) => sorted(pluck(jobs, 'id'));
const finished = (at) => until(async () => (await at.object('subscriptions/jobs')).body.status,
  { eventd: { lag: 0 } });

async function prepare(at, settings, spec) {
  await Promise.all([at.createChannel(), at.createChannel('out')]);
  await at.share(settings, spec);
}

// Both kinds of member put the same jobs into an inbox, and return how they die.
const kinds = {
  async session(at, jobs, member, more) {
    const session = await at.join(member, more);
    session.each('event', (x) => jobs.add({
      member, id: Number(x.event.id), fence: x.fence,
      end: (status, fields) => session.ack(x, { status, ...fields }),
    }));
    return () => session.socket.terminate();
  },
  async endpoint(at, jobs, member, more) {
    (await at.endpoint(member, more)).each({}, (x) => jobs.add({
      member, id: Number(x.headers['ce-id']),
      fence: x.headers['eventd-fence'] && Number(x.headers['eventd-fence']),
      end: (status = 200, { message, reply, retryAfterMs } = {}) => x.reply(
        status, reply ?? message, {
          ...reply && { 'content-type': 'application/cloudevents+json' },
          ...retryAfterMs && { 'retry-after': retryAfterMs / 1_000 },
        }),
    }));
    return () => at.http('DELETE', `groups/g/members/${member}`);
  },
};

/** A claim about both kinds of member, in each of the modes. */
function inModes(modes, claim, { spec, ...settings }, body) {
  for (const mode of modes) {
    for (const [kind, join] of Object.entries(kinds)) {
      it(`${mode}, ${kind}: ${claim}`, async (at) => {
        await prepare(at, { mode, ...settings }, spec);
        const jobs = new Inbox();
        await body(at, jobs, (member, more) => join(at, jobs, member, more));
      });
    }
  }
}

const always = (...rest) => inModes(['shared', 'by-key', 'exclusive'], ...rest);

always('events wait for a member and outlive it, which counts as no attempt',
  { spec: { delivery: { deadLetterSink: out } } }, async (at, jobs, join) => {
    await at.publish(events(5));
    await jobs.none();
    const kill = await join('a');
    has(ids(await jobs.take(5)), range(5));
    await join('b');
    await kill();
    const again = await jobs.take(5, { member: 'b' });
    has(ids(again), range(5));
    again.forEach((x) => x.end());
    await finished(at);
    await at.holds('out', []);
  });

it('a job that kills its workers becomes a dead letter, and only that one', async (at) => {
  await prepare(at, {}, retries(1));
  await at.publish(events(5));
  // The first loss is nobody's fault. Then come two attempts.
  for (const attempt of [1, 1, 2]) {
    const worker = await at.join('a');
    if (attempt > 1)
      worker.each({ op: 'event', offset: (x) => x > 0 }, (x) => worker.ack(x));
    has(await worker.next({ op: 'event', offset: 0 }), { attempt });
    worker.socket.terminate();
    await until(() => at.members(), { members: [] });
  }
  (await at.join('a')).acksAll();
  await finished(at);
  await at.holds('out', [event(0)]);
});

inModes(['shared', 'by-key'], 'a member that is stuck holds up nobody', {},
  async (at, jobs, join) => {
    await join('stuck');
    await at.publish(events(300));
    await jobs.take(32);
    jobs.each({ member: 'quick' }, (x) => x.end());
    await join('quick');
    await jobs.take(100, { member: 'quick' });
  });

for (const keys of [20, 4_000]) {
  it(`by-key: with ${keys} keys, thousands of events pass a stuck member`, async (at) => {
    await prepare(at, { mode: 'by-key' });
    const [stuck, quick] = await Promise.all([at.join('stuck'), at.join('quick')]);
    const seen = [];
    const work = (member) => member.each('event', (x) => {
      seen.push(Number(x.event.id));
      member.ack(x);
    });
    work(quick);
    const all = range(4_000).map((id) => event(id, { partitionkey: `k${id % keys}` }));
    for (let id = 0; id < all.length; id += 500)
      await at.publish(all.slice(id, id + 500));
    await until(() => seen.some((id) => id >= 3_980), true);
    assert(seen.length < 3_000);
    work(stuck);
    // The lag is from the last report, which may be older than the events.
    await until(() => seen.length >= all.length);
    await finished(at);
    const byKey = (a, b) => a % keys - b % keys;
    assert.deepEqual(seen.sort(byKey), range(4_000).sort(byKey));
  });
}

inModes(['by-key'], 'a member that is stuck takes only half of a given window',
  { 'max-in-flight': 8 }, async (at, jobs, join) => {
    await Promise.all([join('stuck'), join('quick')]);
    jobs.each({ member: 'quick' }, (x) => x.end());
    await at.publish(events(300));
    await jobs.take(100, { member: 'quick' });
    has(jobs.all({ member: 'stuck' }).length, 4);
  });

it('a member that fails at once does not use up the attempts', async (at) => {
  await prepare(at, {}, retries(3));
  const good = await at.join('good', { credit: 2 });
  const bad = await at.join('bad', { credit: 2 });
  bad.each('event', (x) => bad.ack(x, { status: 500 }));
  await at.publish(events(30));
  await bad.take(5, 'event');
  await good.acksAll().take(30, 'event');
  await at.holds('out', []);
});

it('a member with a grace keeps its place through a short break', async (at) => {
  const first = await at.join('a', { leaseMs: 60_000, graceMs: 60_000 });
  const other = await at.join('b', { leaseMs: 60_000, graceMs: 1 });
  first.socket.terminate();
  other.socket.terminate();
  await until(() => at.members(), { revision: 3 });
  await at.join('a', { leaseMs: 60_000, lease: first.first.lease });
  has(await at.members(), { revision: 3, holder: 'a', fence: 1 });
});

always('a failed event is retried, and then becomes a dead letter',
  { spec: retries(2) }, async (at, jobs, join) => {
    await join('a');
    jobs.each({}, (x) => x.end([500, 400][x.id], { message: 'no way' }));
    const letters = ['500', '400'].map((code, id) => event(id,
      { knativeerrorcode: (x) => String(x) === code, knativeerrordata: btoa('no way') }));
    for (const id of range(2)) {
      await at.publish([event(id)]);
      await at.holds('out', letters.slice(0, id + 1));
    }
    has(ids(jobs.all()), [0, 0, 0, 1]);
  });

always('a reply goes to its channel', { spec: { reply: out } }, async (at, jobs, join) => {
  await join('a');
  await at.publish(events(1));
  const reply = event('reply', { data: { n: 1 } });
  (await jobs.next()).end(200, { reply });
  await at.holds('out', [reply]);
});

for (const [limit, settings, more] of [
  ['credit', {}, { credit: 2 }], ['window', { 'max-in-flight': 2 }]]) {
  always(`a busy member gets no more than the ${limit}, and nothing is lost`, settings,
    async (at, jobs, join) => {
      await join('a', more);
      await at.publish(events(20));
      const held = await jobs.take(2);
      await jobs.none();
      jobs.each({}, (x) => x.end());
      held.forEach((x) => x.end());
      has(ids([...held, ...await jobs.take(18)]), range(20));
    });
}

inModes(['shared'], 'the rate holds for all members together', { rate: 10 },
  async (at, jobs, join) => {
    await Promise.all([join('a'), join('b')]);
    const began = Date.now();
    await at.publish(events(20));
    await jobs.each({}, (x) => x.end()).take(20);
    assert.ok(Date.now() - began >= 900);
  });

inModes(['shared'], 'a member can ask for a pause', { spec: retries(1) },
  async (at, jobs, join) => {
    await join('a');
    await at.publish(events(1));
    const job = await jobs.next();
    const began = Date.now();
    job.end(429, { retryAfterMs: 1_000 });
    has(await jobs.next(), { id: 0 });
    assert.ok(Date.now() - began >= 950);
  });

inModes(['shared'], 'members take turns, also if the events are ordered',
  { ordering: 'ordered' }, async (at, jobs, join) => {
    await Promise.all([join('a'), join('b'), join('idle', { credit: 0 })]);
    await at.publish(events(20));
    const first = await jobs.next();
    await jobs.none();
    first.end();
    await jobs.each({}, (x) => x.end()).take(19);
    has(jobs.all(), range(20).map((id) => ({ id, fence: undefined })));
    has(['a', 'b'].map((member) => jobs.all({ member }).length), [10, 10]);
  });

inModes(['by-key'], 'a key stays with its member, and only moves with it', {},
  async (at, jobs, join) => {
    const [kill] = await Promise.all(['a', 'b', 'c'].map((x) => join(x)));
    jobs.each({}, (x) => x.end());
    const owners = async (from, keyed) => {
      await at.publish(range(24).map((i) => event(from + i, keyed(`k${i}`))));
      const got = await Promise.all(range(24, from).map((id) => jobs.next({ id })));
      return pluck(got, 'member');
    };
    const before = await owners(0, (subject) => ({ subject }));
    has(new Set(before).size, 3);
    await kill();
    await until(() => at.members(), { revision: 4 });
    has(await owners(100, (subject) => ({ subject })), before.map((x) => x === 'a' ? /b|c/ : x));
    await join('a');
    has(await owners(200, (partitionkey) => ({ partitionkey, subject: 'same' })), before);
  });

inModes(['by-key'], 'an event waits for the one before it, but only of its key',
  { spec: retries(1) }, async (at, jobs, join) => {
    await join('a');
    await at.publish(['x', 'x', 'y'].map((subject, id) => event(id, { subject })));
    const held = await jobs.next({ id: 0 });
    (await jobs.next({ id: 2 })).end();
    await Promise.all([join('b'), join('c')]);
    await jobs.none();
    held.end(500);
    has(await jobs.next(), { id: 0 }).end();
    has(await jobs.next(), { id: 1 });
  });

inModes(['exclusive'], 'only the holder works, and the next takes over with a higher fence', {},
  async (at, jobs, join) => {
    const kill = await join('a');
    await join('b');
    await join('c');
    await at.publish(events(6));
    has(await jobs.take(6), Array(6).fill({ member: 'a', fence: 1 }));
    await kill();
    has(await jobs.take(6), Array(6).fill({ member: 'b', fence: 2 }));
  });

it('of many events, only those that a killed worker held come twice', async (at) => {
  await prepare(at);
  const jobs = new Inbox().each({ member: /b|c/ }, (x) => x.end());
  const kill = await kinds.session(at, jobs, 'a', { credit: 4 });
  await kinds.session(at, jobs, 'b');
  await kinds.endpoint(at, jobs, 'c', { credit: 2 });
  await at.publish(events(1_000));
  await jobs.take(300);
  kill();
  await until(() => jobs.all().length, 1_004);
  await finished(at);
  has(ids(jobs.all({ member: /b|c/ })), range(1_000));
});

it('a holder that was paused cannot finish what the next one has', async (at) => {
  await prepare(at, { mode: 'exclusive' });
  await at.publish(events(2));
  const old = await at.join('old');
  const [done, held] = await old.take(2, 'event');
  has(await old.confirm(done), { op: 'acked' });
  const next = await at.join('next');
  has(await next.next({ sid: 1 }), { op: 'standby' });
  old.socket.pause();
  const [, again] = has(await next.take(2, { sid: 1 }),
    [{ op: 'granted', fence: 2 }, { offset: held.offset, fence: 2, attempt: 1 }]);
  const refusal = old.confirm(held);
  old.socket.resume();
  has(await refusal, fenced);
  has(await next.confirm(again), { op: 'acked' });
  await next.none('event');
});

it('a foreign, invented or second acknowledgement is refused', async (at) => {
  await prepare(at);
  const [member, other] = [await at.join('a'), await at.join('b', { credit: 0 })];
  await at.publish(events(1));
  const job = has(await member.next('event'),
    { subscription: 'jobs', epoch: /^\d+$/, offset: 0, attempt: 1, event: event(0) });
  has(await other.confirm(job), fenced);
  has(await member.confirm({ ...job, delivery: 'x' }), fenced);
  has(await member.confirm(job), { op: 'acked' });
  has(await member.confirm(job), fenced);
});

it('an event that is not acknowledged in time comes again', async (at) => {
  await prepare(at, {}, retries(50, { timeout: 'PT1S' }));
  const member = await at.join('a');
  await at.publish(events(1));
  const [first, second] = await member.take(2, 'event');
  has(second, { offset: 0, attempt: first.attempt + 1 });
  has(await member.confirm(first), fenced);
});

it('an endpoint that does not answer is passed over until it renews', async (at) => {
  await prepare(at, { ordering: 'ordered' }, retries(1));
  const broken = (await at.endpoint('broken')).each({}, (x) => x.hangUp());
  const good = (await at.join('good')).acksAll();
  for (const round of [1, 2]) {
    await at.publish(events(10, 10 * round));
    await good.take(10, 'event');
    has([broken.all().length, good.all({ attempt: 2 }).length], [round, round]);
    await at.put('broken');
  }
});

it('events outlive the deletion of their group', async (at) => {
  await prepare(at, {}, retries(0));
  const old = await at.join('a');
  await at.publish(events(1));
  await old.next('event');
  await at.object('groups/g', 'DELETE');
  await old.next('left');
  has(await (await at.join('b')).next('event'), { offset: 0, attempt: 1 });
});

it('two Subscriptions feed one group, until one is deleted', async (at) => {
  await prepare(at);
  await at.share({ mode: 'exclusive' }, {}, 'audit');
  const member = (await at.join('a')).acksAll();
  await at.publish(events(1));
  has(pluck(await member.take(2, 'event'), 'subscription').sort(), ['audit', 'jobs']);
  await at.object('subscriptions/audit', 'DELETE');
  await until(() => at.object('subscriptions/audit'), { status: 404 });
  await member.none('event');
  await at.publish([event(1)]);
  has(await member.next('event'), { subscription: 'jobs', offset: 1 });
  await member.none('event');
});

it('an unknown mode is refused, with the known ones', async (at) => {
  await assert.rejects(at.share({ mode: 'random' }), /by-key/);
});

it('a source can send to a group', async (at) => {
  const [namespace, name] = at.group.split('/');
  const apiVersion = 'sources.knative.dev/v1';
  const sink = { ref: { apiVersion: 'eventd.dev/v1', kind: 'Group', name } };
  has(await at.http('POST', `/apis/${apiVersion}/namespaces/${namespace}/pingsources`, {
    apiVersion, kind: 'PingSource', metadata: { name }, spec: { schedule: '* * * * * *', sink },
  }), { status: 201 });
  has(await (await at.join('a')).acksAll().next('event'), { event: { type: /ping/ } });
});

it('a busy member that closes its session has left, and is not lost', async (at) => {
  await prepare(at);
  await at.publish(events(1_000));
  const watch = await at.watch();
  for (let i = 0; i < 20; ++i) {
    const member = (await at.join(`m${i}`, { credit: 4 })).acksAll();
    await member.next('event');
    member.socket.close(1000);
    has(await watch.next({ change: 'leave' }), { reason: 'left' });
  }
});
