// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The events that wait for their time.

import { useMemo } from 'preact/hooks';

import { json, parseExactly, request } from './api';
import { EventDetails } from './events';
import { counted, cut, moment } from './format';
import { type Item, callPath, linkTo } from './model';
import type { CloudEvent } from './reading';
import { canCall } from './session';
import { go, here, route, useAction, usePoll } from './state';
import { type Column, Table } from './table';
import { Ask, Await, Card, Empty, Forbidden, KeepFocus, Modal, Outcome } from './ui';

interface Waiting { id: string; source: string; type: string; subject?: string; deliverAt: string }
interface Page { items: Waiting[]; total: number; next?: { from: string } }

const nameOf = ({ id, source }: Waiting) => ({ id, source });

async function cancel(log: Item, x: Waiting) {
  await json(callPath(log, 'scheduled'), { method: 'DELETE', query: nameOf(x) });
  return `The event ${x.id} is cancelled.`;
}

async function sendNow(log: Item, x: Waiting) {
  await json(callPath(log, 'scheduled/send'), { method: 'POST', query: nameOf(x) });
  return `The event ${x.id} is being published now.`;
}

function WaitingPanel({ log, id, source }: { log: Item; id: string; source: string }) {
  const loaded = usePoll<Waiting & { event: CloudEvent }>(JSON.stringify([id, source]), async () => (
    parseExactly(await (await request(callPath(log, 'scheduled/event'), { query: { id, source } })).text())), 0);
  const { data } = loaded;
  const body = useMemo(() => data && <EventDetails log={log} of={data.event} trace={linkTo(log, { tab: 'trace', id, source })} />, [data]);
  return (
    <Modal title={`Delayed event${data ? `, due ${moment(data.deliverAt)}` : ''}`} look="drawer" onClose={() => go(here({ id: '', source: '' }))}>
      <Await of={loaded}>{() => body}</Await>
    </Modal>);
}

function Pages({ item }: { item: Item }) {
  const { from, id, source } = route().query;
  const mayCancel = canCall(item, 'delete', 'events');
  const action = useAction();
  const loaded = usePoll(`${from}`, () => json<Page>(callPath(item, 'scheduled'), { query: { from, limit: 50 } }));
  const columns: Column<Waiting>[] = [
    { title: 'Due', cell: (x) => moment(x.deliverAt) },
    { title: 'Id', cell: (x) => <a href={here(nameOf(x))}><code>{cut(x.id, 24)}</code></a> },
    { title: 'Subject', cell: (x) => x.subject, look: 'wide' },
    { title: 'Type', cell: (x) => <span class="tag">{cut(x.type, 30)}</span>, look: 'extra' },
    { title: 'Source', cell: (x) => <code>{cut(x.source, 30)}</code>, look: 'extra' },
    {
      title: 'Actions', look: 'number',
      cell: (x) => <div class="row end tight">
        <a class="button small" href={linkTo(item, { tab: 'trace', ...nameOf(x) })}>Trace</a>
        <Ask label="Send now" title={`Send the event ${cut(x.id, 40)} now?`} verb="Send now" isSmall
          may={mayCancel && canCall(item, 'create', 'events')} action={action} work={() => sendNow(item, x)}>
          <p>It will be published now, instead of at {moment(x.deliverAt)}.</p>
        </Ask>
        <Ask label="Cancel event" title={`Cancel the event ${cut(x.id, 40)}?`} verb="Cancel event" look="danger" isSmall
          may={mayCancel} action={action} work={() => cancel(item, x)}>
          <p>It will never be published.</p>
        </Ask>
      </div>,
    },
  ];
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{({ items, total, next }) => total === 0
    ? <Card><Empty icon="ok" title="No delayed events"><p>Delayed events appear here until they are due.</p></Empty></Card>
    : <Card title={counted(total, 'delayed event')}>
      <Table rows={items} columns={columns} keyOf={(x) => JSON.stringify(x)} />
      <footer>
        <span>Earliest first. Select an id to see the data.</span>
        <div class="row">
          {from && <a class="button small" href={here({ from: '' })}>First</a>}
          {next && <a key="next" class="button small" href={here(next)}>Next</a>}
        </div>
      </footer>
    </Card>}</Await>{id && <WaitingPanel log={item} id={id} source={source} />}</KeepFocus>;
}

export const Scheduled = ({ item }: { item: Item }) => (
  canCall(item, 'get', 'events') ? <Pages item={item} />
    : <Card><Forbidden right="read the events of this channel" /></Card>);
