// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Erases an event or a subject: first a dry run, then the erase and its receipt.

import { useEffect, useMemo, useState } from 'preact/hooks';

import { download, json, request } from './api';
import { count, counted, moment } from './format';
import { type Item, callPath, shownName } from './model';
import { type StoredEvent, equality, hasIndex } from './reading';
import { can, canCall } from './session';
import { useAction, usePoll } from './state';
import { Table } from './table';
import { Await, Button, Facts, KeepFocus, Modal, Notice, Problem } from './ui';

export type EraseTarget = { subject: string } | { event: StoredEvent; epoch: string };

interface ErasedLog {
  kind: string; name: string; events: number; delayedEvents: number; protected?: boolean; engine?: string;
  subscriptions?: { kind: string; name: string; subscriber?: string; reply?: string; deadLetter?: string }[];
}

interface Receipt {
  time: string; complete: boolean; events: number; delayedEvents: number; logsSearched: number; logs: ErasedLog[];
  nodes: { node: number; confirmed: boolean }[]; problems: string[]; notReached: string[];
}

/** An erase may read whole logs, and its receipt is lost if the browser stops waiting. */
const eraseTimeoutS = 3600;

const mayEraseInNamespace = (ns: string) => [['messaging.knative.dev', 'channels'], ['eventing.knative.dev', 'brokers'], ['eventd.dev', 'queues']]
  .every(([group, plural]) => can(ns, 'create', group, `${plural}/erase`));

function selectionOf(target: EraseTarget, inAllChannels: boolean) {
  if ('subject' in target)
    return target;
  const { event: { id, source, eventdoffset }, epoch } = target;
  return inAllChannels ? { filter: `${equality('id', id)} AND ${equality('source', source)}` } : { offset: [+eventdoffset], epoch: +epoch };
}

const totalOf = (x: Receipt) => counted(x.events + x.delayedEvents, 'event');

const Bullets = ({ of }: { of: preact.ComponentChildren[] }) => <ul class="bullets">{of.map((x) => <li>{x}</li>)}</ul>;

const Counts = ({ logs }: { logs: ErasedLog[] }) => logs.length === 0 ? null : (
  <Table rows={logs} columns={[
    { title: 'Channel', look: 'prose', cell: (x) => <><span class="muted">{x.kind}</span> {x.name}{x.protected && ' (protected, so its events stay)'}</> },
    { title: 'Events', look: 'number', cell: (x) => x.engine && !x.events ? '–' : count(x.events) },
    { title: 'Delayed', look: 'number', cell: (x) => count(x.delayedEvents) }]} />);

/** `text` is the server's answer. The file has it unchanged. */
function Result({ text, onClose }: { text: string; onClose: () => void }) {
  const receipt = JSON.parse(text) as Receipt;
  const { time, complete, logs, nodes, problems, notReached } = receipt;
  const receivers = logs.flatMap((x) => x.subscriptions ?? []).map(({ kind, name, subscriber, reply, deadLetter }) => <>
    {kind} {name}{subscriber && <>: <code>{subscriber}</code></>}
    {reply && <>, replies to <code>{reply}</code></>}{deadLetter && <>, dead letters to <code>{deadLetter}</code></>}
  </>);
  const save = () => download(new Blob([text], { type: 'application/json' }), `erase-receipt-${time.replace(/\W/g, '')}.json`);
  return <>
    {complete ? <Notice tone="ok">Erased {totalOf(receipt)}.</Notice>
      : <Notice tone="bad"><b>The erase is incomplete.</b> It erased {totalOf(receipt)}, and is safe to repeat.<Bullets of={problems} /></Notice>}
    <Counts logs={logs} />
    <Facts rows={{
      'Time': moment(time),
      'Nodes': nodes.map((x) => `node ${x.node} has ${x.confirmed ? '' : 'not '}confirmed`).join(', '),
    }} />
    {receivers.length > 0 && <><h3>Subscribers that may have received them</h3><Bullets of={receivers} /></>}
    <h3>Not erased</h3>
    <Bullets of={notReached} />
    <p class="muted">The bytes leave the disk with each node’s next reclaim. eventd does not keep this receipt.</p>
    <div class="row end">
      <Button onClick={onClose}>Done</Button>
      <Button look="primary" onClick={save}>Download receipt</Button>
    </div>
  </>;
}

function DryRun({ path, selection, children }: { path: string; selection: object; children: (total: string) => preact.ComponentChildren }) {
  // The server may count for a long time, and a browser has few connections.
  const counting = useMemo(() => new AbortController(), []);
  useEffect(() => () => counting.abort(), []);
  const dryRun = usePoll<Receipt>('', async (last) => (
    last ?? json(path, { method: 'POST', body: { ...selection, dryRun: true }, signal: counting.signal })), 0);
  return <Await of={dryRun}>{(x) => <>
    <p>Searched {counted(x.logsSearched, 'channel')}, and found <b>{totalOf(x)}</b> to erase.</p>
    <Counts logs={x.logs} />
    {x.problems.length > 0 && <Notice tone="warn"><b>The erase will be incomplete.</b><Bullets of={x.problems} /></Notice>}
    {children(totalOf(x))}
  </>}</Await>;
}

/** It also calls `onErased` after an error, because the server may have erased some events before. */
export function EraseDialog({ log, target, onErased, onClose }: { log: Item; target: EraseTarget; onErased: () => void; onClose: () => void }) {
  const [isSubject, mayWiden] = ['subject' in target, mayEraseInNamespace(log.ns)];
  const [inAllChannels, setInAllChannels] = useState(isSubject && mayWiden);
  const path = inAllChannels ? `v1/namespaces/${log.ns}/erase` : callPath(log, 'erase');
  const selection = selectionOf(target, inAllChannels);
  const action = useAction<string>();
  const erase = () => action.run(() => (
    request(path, { method: 'POST', body: selection, timeoutS: eraseTimeoutS }).then((x) => x.text()).finally(onErased)));
  function choose(isChecked: boolean) {
    action.clear();
    setInAllChannels(isChecked);
  }
  return (
    <Modal title={`Erase ${isSubject ? 'a subject' : 'an event'} of ${shownName(log)}`} onClose={onClose}>
      <KeepFocus>
        <Facts rows={'subject' in target ? { Subject: <code>{target.subject}</code> }
          : { Offset: target.event.eventdoffset, Id: <code>{target.event.id}</code>, Source: <code>{target.event.source}</code> }} />
        {action.data ? <Result text={action.data} onClose={onClose} /> : <>
          <label class="choice">
            <input type="checkbox" checked={inAllChannels} disabled={!mayWiden || action.isBusy} onChange={(event) => choose(event.currentTarget.checked)} />
            {isSubject ? 'Erase it' : 'Also erase its copies, with the same id and source,'} in all channels of the namespace {log.ns}
            {!mayWiden && ' (you do not have permission)'}
          </label>
          <DryRun key={path} path={path} selection={selection}>{(total) => <>
            <p>{action.isBusy ? 'The erase continues if you close this dialog, but you get no receipt.' : 'This cannot be undone.'}</p>
            <Problem error={action.error} />
            <div class="row end">
              {!action.isBusy && <Button key="cancel" onClick={onClose}>Cancel</Button>}
              <Button key="erase" look="danger" isBusy={action.isBusy} onClick={erase}>Erase {total}</Button>
            </div>
          </>}</DryRun>
        </>}
      </KeepFocus>
    </Modal>);
}

/** eventd cannot erase events in an engine such as Kafka. */
export const EraseButton = ({ log, label, onClick }: { log: Item; label: string; onClick: () => void }) => (
  hasIndex(log) ? <Button may={canCall(log, 'create', 'erase')} onClick={onClick}>{label}</Button> : null);
