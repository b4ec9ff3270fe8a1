// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The messages that wait in a queue.

import { useRef, useState } from 'preact/hooks';

import { download, json, parseExactly, request } from './api';
import { HeldBy } from './connections';
import { bytes, count, counted, cut, indented, moment } from './format';
import { type Holder, type Item, callPath, shownName } from './model';
import { canCall } from './session';
import { type Action, go, here, route, useAction, usePoll } from './state';
import { type Column, Table } from './table';
import {
  Ask, Await, Button, Card, Code, Empty, Facts, Field, Forbidden, KeepFocus, Modal, Notice, Outcome, Problem, type Values,
} from './ui';

interface Message {
  offset: number; storedAt: string; state: string; returns: number; exchange: string; routingKey: string;
  properties: { headers?: Record<string, unknown> }; holder?: Holder;
  body?: string; bodyBase64?: string; bodyBytes: number; truncated: boolean;
}
interface Page { items: Message[]; total: number; next?: { skip: number } }
interface Moved { moved: number; left: number; targets: { error?: string }[]; error?: string; next?: { before: number } }

const textOf = (x: unknown) => typeof x === 'string' ? x : JSON.stringify(x) ?? '';

/** Any publisher can write this header, so it may have any form. */
function deathOf(x: Message) {
  const last = (x.properties.headers?.['x-death'] as Record<string, unknown>[] | undefined)?.[0];
  return last?.queue ? `${cut(textOf(last.queue), 32)} (${cut(textOf(last.reason), 16)})` : '';
}

function Move({ item, of, action }: { item: Item; of?: Message; action: Action }) {
  const [progress, setProgress] = useState(0);
  const dialogText = useRef<HTMLParagraphElement>(null);
  async function move({ to }: Values) {
    let moved = 0, last: Moved | undefined;
    do {
      setProgress(moved);
      const query = { to, ...of ? { offset: of.offset } : { all: 'true' }, ...last?.next };
      last = await json<Moved>(callPath(item, 'move'), { method: 'POST', query });
      moved += last.moved;
    } while (last.next && dialogText.current); // Cancel closes the dialog.
    const text = `Moved ${counted(moved, 'message')}, ${count(last.left)} left`;
    const errors = [...new Set([last, ...last.targets].flatMap((x) => x.error ?? []))];
    if (errors.length > 0)
      throw new Error(`${text}: ${errors.slice(0, 5).join('; ')}`);
    return `${text}.`;
  }
  const needsName = of && !deathOf(of);
  return (
    <Ask label={of ? 'Move' : 'Move all'} title={of ? `Move the message at offset ${of.offset}?` : 'Move all ready messages?'}
      verb="Move" isSmall may={canCall(item, 'create', 'consumers')} action={action} work={move}>
      <Field label="Target queue">
        <input name="to" autocomplete="off" required={needsName} placeholder={needsName ? '' : 'Leave empty to move back'} />
      </Field>
      <p ref={dialogText}>Without a target, a dead letter returns to the queue that dead-lettered it. It leaves this queue only once its copy is stored.</p>
      {action.isBusy && progress > 0 && <Notice tone="info">Moved {count(progress)} so far.</Notice>}
    </Ask>);
}

function Purge({ item, action }: { item: Item; action: Action }) {
  const purge = async () => `Purged ${counted((await json<{ purged: number }>(callPath(item, 'purge'), { method: 'POST' })).purged, 'message')}.`;
  return (
    <Ask label="Purge" title={`Purge ${shownName(item)}?`} verb="Purge" look="danger" isSmall
      may={canCall(item, 'create', 'consumers')} action={action} work={purge}>
      <p>This deletes all ready messages. Unacknowledged messages are kept.</p>
    </Ask>);
}

function Panel({ item, offset }: { item: Item; offset: string }) {
  const path = callPath(item, `messages/${encodeURIComponent(offset)}`);
  const loaded = usePoll<Message>(path, async () => parseExactly(await (await request(path)).text()), 0);
  const saving = useAction();
  async function save() {
    download(await (await request(`${path}/body`)).blob(), `${item.name}-${offset}.bin`);
    return '';
  }
  return (
    <Modal title={`Message at offset ${offset}`} look="drawer" onClose={() => go(here({ offset: '' }))}>
      <Await of={loaded}>{({ properties: { headers, ...others }, ...x }) => <>
        <Facts rows={{
          'Stored': moment(x.storedAt), 'State': x.state, 'Held by': x.holder && <HeldBy ns={item.ns} of={x.holder} />,
          'Requeued': x.returns > 0 && counted(x.returns, 'time'), 'Exchange': x.exchange || '(default)', 'Routing key': x.routingKey,
          ...Object.fromEntries(Object.entries(others).map(([name, y]) => [name, <code>{textOf(y)}</code>])),
        }} />
        {headers && <><h3>Headers</h3><Code text={indented(headers)} /></>}
        <div class="row">
          <h3>Body</h3>
          <span class="muted">{x.truncated && 'the start of '}{bytes(x.bodyBytes)}{x.bodyBase64 && ', in base64'}</span>
          <Button look="small" isBusy={saving.isBusy} onClick={() => saving.run(save)}>Download</Button>
        </div>
        <Problem error={saving.error} />
        <Code text={x.body ?? x.bodyBase64!} />
      </>}</Await>
    </Modal>);
}

function Pages({ item }: { item: Item }) {
  const { skip, offset } = route().query;
  const action = useAction();
  // A page may cost the read of a large message, so it is loaded again only if the queue has changed.
  const now = useRef({ version: '' }).current;
  now.version = [item.object.metadata.uid, item.figures.messages, item.figures.published, item.figures.delivered].join();
  const loaded = usePoll<Page & typeof now>(`${skip}`, async (last) => last?.version === now.version ? last
    : { ...now, ...await json<Page>(callPath(item, 'messages'), { query: { skip, limit: 50 } }) }, 500);
  const columns: Column<Message>[] = [
    { title: 'Offset', cell: (x) => <a href={here({ offset: x.offset })}>{x.offset}</a> },
    { title: 'Stored', cell: (x) => moment(x.storedAt), look: 'extra' },
    { title: 'Routing key', cell: (x) => <code>{cut(x.routingKey, 24)}</code>, look: 'extra' },
    { title: 'Dead-lettered from', cell: deathOf },
    { title: 'Body', cell: (x) => x.body === undefined ? <span class="muted">binary</span> : <code>{cut(x.body, 200)}</code>, look: 'wide' },
    { title: 'Size', cell: (x) => bytes(x.bodyBytes), look: 'number extra' },
    { title: 'Actions', cell: (x) => <Move item={item} of={x} action={action} />, look: 'number' },
  ];
  return <KeepFocus><Outcome of={action} /><Await of={loaded}>{({ items, total, next }) => total === 0
    ? <Card><Empty icon="ok" title="No messages ready" /></Card>
    : <Card title={`${counted(total, 'message')} ready`} aside={<><Move item={item} action={action} /><Purge item={item} action={action} /></>}>
      <Table rows={items} columns={columns} keyOf={(x) => x.offset} linkOf={(x) => here({ offset: x.offset })} />
      <footer>
        <span>In delivery order. Viewing does not consume messages.</span>
        <div class="row">
          {skip && <a class="button small" href={here({ skip: '' })}>First</a>}
          {next && <a key="next" class="button small" href={here(next)}>Next</a>}
        </div>
      </footer>
    </Card>}</Await>{offset && <Panel item={item} offset={offset} />}</KeepFocus>;
}

export function Messages({ item }: { item: Item }) {
  if (item.object.spec?.memory?.connection)
    return <Card><Empty icon="lock" title="This queue is exclusive"><p>Only its own connection can read its messages.</p></Empty></Card>;
  return canCall(item, 'get', 'events') ? <Pages item={item} /> : <Card><Forbidden right="read the messages of this queue" /></Card>;
}
