// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The events that wait for their time.

import { json } from './api';
import { counted, cut, moment } from './format';
import { type Item, callPath, linkTo } from './model';
import { canCall } from './session';
import { here, route, useAction, usePoll } from './state';
import { type Column, Table } from './table';
import { Ask, Await, Card, Empty, Forbidden, KeepFocus, Outcome } from './ui';

interface Waiting { id: string; source: string; type: string; deliverAt: string }
interface Page { items: Waiting[]; total: number; next?: { from: string } }

const nameOf = ({ id, source }: Waiting) => ({ id, source });

async function cancel(log: Item, x: Waiting) {
  await json(callPath(log, 'scheduled'), { method: 'DELETE', query: nameOf(x) });
  return `The event ${x.id} is cancelled.`;
}

function Pages({ item }: { item: Item }) {
  const { from } = route().query;
  const action = useAction();
  const loaded = usePoll(`${from}`, () => json<Page>(callPath(item, 'scheduled'), { query: { from, limit: 50 } }));
  const columns: Column<Waiting>[] = [
    { title: 'Due', cell: (x) => moment(x.deliverAt) },
    { title: 'Id', cell: (x) => <code>{cut(x.id, 40)}</code>, look: 'wide' },
    { title: 'Type', cell: (x) => <span class="tag">{cut(x.type, 30)}</span>, look: 'extra' },
    { title: 'Source', cell: (x) => <code>{cut(x.source, 30)}</code>, look: 'extra' },
    {
      title: 'Actions', look: 'number',
      cell: (x) => <div class="row end tight">
        <a class="button small" href={linkTo(item, { tab: 'trace', ...nameOf(x) })}>Trace</a>
        <Ask label="Cancel event" title={`Cancel the event ${cut(x.id, 40)}?`} verb="Cancel event" look="danger" isSmall
          may={canCall(item, 'delete', 'events')} action={action} work={() => cancel(item, x)}>
          <p>It will never enter the channel.</p>
        </Ask>
      </div>,
    },
  ];
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{({ items, total, next }) => total === 0
    ? <Card><Empty icon="ok" title="No event waits"><p>Events that are published for later are listed here until they are due.</p></Empty></Card>
    : <Card title={`${counted(total, 'event')} for later`}>
      <Table rows={items} columns={columns} keyOf={(x) => JSON.stringify(x)} />
      <footer>
        <span>The earliest comes first.</span>
        <div class="row">
          {from && <a class="button small" href={here({ from: '' })}>First</a>}
          {next && <a key="next" class="button small" href={here(next)}>Next</a>}
        </div>
      </footer>
    </Card>}</Await></KeepFocus>;
}

export const Scheduled = ({ item }: { item: Item }) => (
  canCall(item, 'get', 'events') ? <Pages item={item} />
    : <Card><Forbidden right="read the events of this channel" /></Card>);
