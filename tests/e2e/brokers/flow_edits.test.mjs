// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// An edit of a flow neither loses an event, nor sends one through a step twice.

import { setTimeout as work } from 'node:timers/promises';

import { eventctl } from '../support/client_tools.mjs';
import { arrive, create, get, names, patch, ready, startSteps, to, tryPatch } from '../support/flow_tools.mjs';
import { has, range, until } from '../support/inbox.mjs';
import { event, events, onOneNode } from '../support/scene.mjs';

const onNode = onOneNode('edits of flows');
const reply = to('Channel', 'c');

/** Each letter is a step or a branch of the flow `f`. */
const it = (claim, kind, first, body) => onNode(claim, async (at) => {
  const { steps, step } = await startSteps(at.t);
  const listOf = (letters) => kind === 'Sequence'
    ? { steps: [...letters].map(step) }
    : { branches: [...letters].map((letter) => ({ subscriber: step(letter) })) };
  await at.createChannel();
  await create(at, kind, 'f', { ...listOf(first), reply });
  await body(at, {
    steps,
    edit: (letters) => patch(at, kind, 'f', { spec: listOf(letters) }),
    tryEdit: (letters) => tryPatch(at, kind, 'f', { spec: listOf(letters) }),
    send: (batch) => at.publish(batch, `${kind.toLowerCase()}s/f`),
    /** Makes this step fail until the returned function is called. */
    stop(down, status = 503) {
      steps.statusOf = ({ letter }) => letter === down ? status : 200;
      return () => { steps.statusOf = () => 200; };
    },
  });
});

const hasBacklog = (at, name, backlog) => until(() => get(at, 'Subscription', name), { status: { eventd: backlog } });
const passed = (letters, count = 3) => range(count).map((id) => `${id} a${letters}`);

for (const [before, down, after, way] of [
  ['xy', 'y', 'nxy', 'xy'],
  ['xy', 'y', 'xny', 'xy'],
  ['xy', 'x', 'xny', 'xny'],
  ['xyz', 'z', 'xz', 'xyz'],
  ['xyz', 'z', 'yxz', 'xyz'],
  ['xyz', 'y', 'xy', 'xy'],
  ['xy', 'y', 'xn', 'xn'],
]) {
  it(`${before} becomes ${after}, and the backlog of ${down} goes on`, 'Sequence', before, async (at, flow) => {
    const resume = flow.stop(down);
    await flow.send(events(3));
    await hasBacklog(at, `f-kn-sequence-${before.indexOf(down)}`, { pending: 3 });
    await flow.edit(after);
    resume();
    await flow.send([event('new')]);
    await arrive(at, [...passed(way), `new a${after}`]);
    await until(async () => (await names(at, 'Channel')).length, after.length + 1);
  });
}

for (const [before, down, after] of [['xy', 'x', 'nxy'], ['xy', 'y', 'y'], ['xyz', 'y', 'xz'], ['xyz', 'z', 'xzy'], ['xy', 'y', 'xnm']]) {
  it(`${before} becomes ${after} only when ${down} is drained`, 'Sequence', before, async (at, flow) => {
    const resume = flow.stop(down);
    const part = `f-kn-sequence-${before.indexOf(down)}`;
    await flow.send(events(3));
    await hasBacklog(at, part, { pending: 3 });
    has(await flow.tryEdit(after), { status: 409, body: { detail: new RegExp(`${part}' has 3 pending`) } });
    resume();
    await arrive(at, passed(before));
    await flow.edit(after);
    await flow.send([event('new')]);
    await arrive(at, [...passed(before), `new a${after}`]);
  });
}

for (const kind of ['Sequence', 'Parallel']) {
  for (const [backlog, status, count] of [['failed', 400, /3 failed/], ['pending', 503, /3 pending/]]) {
    it(`a ${kind} keeps a part with ${backlog} events, until the advised command drops them`, kind, 'xy', async (at, flow) => {
      flow.stop('y', status);
      await flow.send(events(3));
      await hasBacklog(at, `f-kn-${kind.toLowerCase()}-1`, { [backlog]: 3 });
      const { detail } = has(await flow.tryEdit('x'), { status: 409, body: { detail: count } }).body;
      await eventctl(at.node, ...detail.match(/'eventctl ([^']*)' drops/)[1].split(' '));
      await flow.edit('x');
      await until(() => names(at, 'Subscription'), (all) => !all.some((name) => name.endsWith('-1')));
    });
  }
}

it('every event takes one whole way through a Sequence that is edited under load', 'Sequence', 'xyz', async (at, flow) => {
  const ways = ['xyz', 'nxyz', 'nzyx', 'zyx', 'yzx'];
  flow.steps.statusOf = () => work(40, 200);
  let sent = 0;
  let isEditing = true;
  const traffic = (async () => {
    while (isEditing)
      await Promise.all([flow.send([event(sent++)]), work(25)]);
  })();
  try {
    for (const letters of ways.slice(1)) {
      await until(() => flow.tryEdit(letters), { status: 200 });
      await flow.steps.next({ type: `a${letters.slice(0, -1)}`, letter: letters.at(-1) });
    }
  } finally {
    isEditing = false;
    await traffic;
  }
  const arrived = await until(() => at.get('channels/c/events?limit=10000'), (all) => all.length >= sent);
  has(arrived.map(({ id }) => Number(id)).sort((a, b) => a - b), range(sent));
  has(arrived.filter(({ type }) => !ways.includes(type.slice(1))), []);
  await until(() => ready(at, 'Sequence', 'f'), ({ status }) => !status.eventd?.draining);
});

it('a branch can be removed under load, and finishes what it has', 'Parallel', 'xy', async (at, flow) => {
  flow.steps.statusOf = () => work(40, 200);
  let sent = 0;
  let isEditing = true;
  const traffic = (async () => {
    while (isEditing)
      await Promise.all([flow.send([event(sent++)]), work(25)]);
  })();
  try {
    await flow.steps.next({ letter: 'y', id: '5' });
    await until(() => flow.tryEdit('x'), { status: 200 });
    await until(() => names(at, 'Channel'), ['c', 'f-kn-parallel', 'f-kn-parallel-0']);
  } finally {
    isEditing = false;
    await traffic;
  }
  const ids = (await at.get('channels/c/events?limit=10000')).filter(({ type }) => type === 'ay').map(({ id }) => Number(id));
  has(ids.length, flow.steps.all().filter(({ letter }) => letter === 'y').length);
  has(ids.sort((a, b) => a - b), range(ids.length));
});
