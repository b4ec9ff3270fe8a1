// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Starts a replay of the events that a search has covered.

import { useEffect, useMemo, useState } from 'preact/hooks';

import { type Query, json } from './api';
import { count, counted } from './format';
import { withRole } from './live';
import { type Item, callPath, keyOfItem, keyOfLog, linkTo } from './model';
import { type Account, filterOf, omissions, searchedText } from './reading';
import { type Range, rangeText } from './replays';
import { canCall } from './session';
import { go, useAction, usePoll } from './state';
import { Await, Button, Facts, Field, Modal, Notice, Problem } from './ui';

/** `typed` is a filter or a text. A search of several partitions has no `range`. */
export interface Search { typed?: string; range?: Query; notes?: string[] }

interface DryRun extends Account { matching: number; events: number; ranges: Range[]; warnings: string[] }

function Confirmation({ through, search: { typed = '', range, notes = [] }, onClose }: {
  through: Item; search: Search; onClose: () => void;
}) {
  // With the same name, a second click after a lost answer starts no second replay.
  const name = useMemo(() => `${through.name.split('.')[0].slice(0, 50)}-${Math.random().toString(36).slice(2, 10)}`, []);
  const post = <T,>(more: Query, signal?: AbortSignal) => json<T>(callPath(through, 'replays'),
    { method: 'POST', query: { ...range, filter: filterOf(typed), ...more }, signal });
  // The server may count for a long time, and a browser has few connections.
  const counting = useMemo(() => new AbortController(), []);
  useEffect(() => () => counting.abort(), []);
  const dryRun = usePoll<DryRun>('', async (last) => last ?? post({ dryRun: 'true' }, counting.signal), 0);
  const action = useAction<void>();
  const start = () => action.run(() => post({ name }).then(() => go(linkTo(through, { tab: 'replays' }))));
  return <Await of={dryRun}>{({ matching, events, ranges, warnings, filterErrors, filterError }) => <>
    <Facts rows={{
      'Range': ranges.map(rangeText).join(', '),
      [searchedText(typed) ? 'Containing' : 'Filter']: typed.trim() ? <code>{searchedText(typed) || typed}</code> : 'none',
      'To be sent': <b>{count(matching)} of {counted(events, 'event')}</b>,
    }} />
    {[...notes, ...warnings, ...omissions({ filterErrors, filterError })].map((x) => <Notice tone="warn"><p class="sentence">{x}.</p></Notice>)}
    <Problem error={action.error} />
    <div class="row end">
      <Button onClick={onClose}>Cancel</Button>
      {matching > 0 && <Button look="primary" isBusy={action.isBusy} onClick={start}>Send {counted(matching, 'event')}</Button>}
    </div>
  </>}</Await>;
}

function Choice({ readers, ...rest }: { readers: Item[]; search: Search; onClose: () => void }) {
  const uidOf = (x: Item) => x.object.metadata.uid;
  const [uid, choose] = useState(readers.length === 1 ? uidOf(readers[0]) : '');
  const through = readers.find((x) => uidOf(x) === uid);
  return <>
    <p class="muted">Redelivers these events to one subscriber, with its own filter, signature and retries. New events keep flowing.</p>
    <Field label="Through">
      <select value={uid} onChange={(event) => choose(event.currentTarget.value)}>
        <option value="">Choose one</option>
        {readers.map((x) => <option key={uidOf(x)} value={uidOf(x)}>{x.kind.name} {x.name}</option>)}
      </select>
    </Field>
    {through && <Confirmation key={uid} through={through} {...rest} />}
  </>;
}

export function ReplayButton({ log, search }: { log: Item; search: Search }) {
  // The list follows the channel, but the dialog keeps the range that the user has seen.
  const [opened, open] = useState<Search>();
  const close = () => open(undefined);
  const readers = withRole('subscription').filter((x) => keyOfLog(x) === keyOfItem(log));
  const allowed = readers.filter((x) => canCall(x, 'create', 'seek'));
  return readers.length === 0 ? null : <>
    <Button look="small" may={allowed.length > 0} onClick={() => open(search)}>Replay</Button>
    {opened && <Modal title={`Replay events of ${log.name}`} onClose={close}>
      {opened.range ? <Choice readers={allowed} search={opened} onClose={close} />
        : <p>Choose a partition in the search first. The <code>replay</code> command can cover all partitions.</p>}
    </Modal>}
  </>;
}
