// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Where an event went, as a tree.

import { type ApiError, json } from './api';
import { amqpNameOf } from './bindings';
import { PartitionField, historyQuery } from './events';
import { counted, cut, moment } from './format';
import { world } from './live';
import { type Item, type Tone, callPath, keyOf, keyOfItem, linkTo } from './model';
import { canCall } from './session';
import { go, link, route, usePoll } from './state';
import { Await, Badge, Button, Card, Empty, Field, Forbidden, Form, Icon } from './ui';

interface Delivery {
  name: string; kind: string; state: string; detail?: string; subscriber?: string; attempts?: number;
  error?: string; answer?: string; at?: string; transforms?: string[]; through?: string; next?: Step[];
  history?: { attempts: number; error: string }[];
}

interface Step {
  event?: {
    namespace: string; resource: string; channel: string; offset?: number; partition?: number;
    storedAt?: string; deliverAt?: string; id: string; source: string; type: string; subject?: string;
    cause?: { namespace: string; subscription: string; offset: number };
  };
  subscriptions?: Delivery[];
  hiddenQueues?: number;
  via?: string;
  target?: string;
  unknown?: string;
}

const tones: Record<string, Tone> = {
  'delivered': 'ok', 'done': 'ok', 'failed': 'bad', 'dead-lettered': 'warn', 'retrying': 'warn', 'waiting': 'info', 'unacknowledged': 'info',
  'scheduled': 'info',
};
const ways: Record<string, string> = {
  'reply': 'The reply is', 'dead-letter': 'The dead letter is', 'transform': 'The transformed event is',
};

function Branch({ of, ns }: { of: Delivery; ns: string }) {
  const tone = tones[of.state] ?? 'idle';
  const attempts = [of.attempts && counted(of.attempts, 'attempt'), of.at && `last at ${moment(of.at)}`];
  return (
    <li>
      <div class={`step ${tone}`}>
        <Icon name={tone} />
        <div>
          <div class="row">
            <a class="name" href={link([ns, `${of.kind.toLowerCase()}s`, of.name], { tab: of.state === 'failed' ? 'failed' : '' })}>
              <span class="muted">{of.kind}</span> {amqpNameOf(ns, of)}
            </a>
            <Badge tone={tone} label={of.state === 'waiting' && of.kind !== 'Queue' ? 'pending' : of.state.replace('-', ' ')} />
            {of.through && <span class="muted">through {of.through.replace(/^triggers\//, '')}</span>}
            {of.subscriber && <code class="muted">{of.subscriber}</code>}
          </div>
          {of.transforms?.map((x) => x.split('/')).map(([own, name]) => (
            <p class="muted">Through EventTransform <a href={link([own, 'eventtransforms', name])}>{own}/{name}</a></p>))}
          {of.detail && <p class="muted sentence">{of.detail}</p>}
          {(of.error || of.answer) && <div class="reason">
            <b>{of.error}</b>
            {of.answer && <code>{of.answer}</code>}
            <div class="muted">{attempts.filter(Boolean).join(', ')}</div>
            {of.history?.map((x) => <div class="muted">{x.attempts} × {x.error}</div>)}
          </div>}
        </div>
      </div>
      {of.next && <ul>{of.next.map((x) => <Stored step={x} />)}</ul>}
    </li>);
}

function Stored({ step: { event: x, subscriptions = [], hiddenQueues, via = '', target, unknown } }: { step: Step }) {
  if (!x)
    return <li><div class="step idle"><Icon name="idle" /><p><b>{target}</b> <span class="muted">({via}) is not followed: {unknown}</span></p></div></li>;
  const log = `${x.namespace}/${amqpNameOf(x.namespace, { kind: x.resource === 'queues' ? 'Queue' : 'Channel', name: x.channel })}`;
  const path = [x.namespace, x.resource, x.channel];
  const place = link(path, { tab: 'events', event: x.offset, in: x.partition });
  const item = world.items.find((y) => keyOfItem(y) === keyOf(x.namespace, x.resource === 'brokers' ? 'Broker' : 'Channel', x.channel));
  const history = link(path, historyQuery(x.subject ?? '', item, x.partition));
  return (
    <li>
      <div class="step info stored">
        <Icon name="log" />
        <div>
          <div class="row">
            <span class="tag">{x.type}</span><code>{x.id}</code><span class="muted">from</span><code>{x.source}</code>
            {x.subject && <><span class="muted">about</span><a href={history}><code>{cut(x.subject, 80)}</code></a></>}
          </div>
          <p class="muted">
            {x.deliverAt ? `It is delayed, and will be published to ${log} at ${moment(x.deliverAt)}.` : <>
              {ways[via] ?? 'It is'} stored in <a href={place}>{log} at offset {x.offset}
                {x.partition !== undefined && ` of partition ${x.partition}`}</a>{x.storedAt && `, since ${moment(x.storedAt)}`}.
            </>}
            {!via && x.cause && ` It came from ${x.cause.namespace}/${x.cause.subscription}, for its offset ${x.cause.offset}.`}
            {hiddenQueues ? ` You may not read ${counted(hiddenQueues, 'queue')}.` : subscriptions.length === 0 && ' No subscribers here.'}
          </p>
        </div>
      </div>
      {subscriptions.length > 0 && <ul>{subscriptions.map((y) => <Branch of={y} ns={x.namespace} />)}</ul>}
    </li>);
}

function Tree({ log }: { log: Item }) {
  const { id, source, offset, partition } = route().query;
  // Finding an id takes a search. After that, the offset is known.
  const trace = usePoll<Step>(JSON.stringify([id, source, offset, partition]), (last) => json(callPath(log, 'trace'), {
    query: last?.event?.offset !== undefined ? { offset: last.event.offset, partition: last.event.partition }
      : id ? { id, source } : { offset, partition },
  }), 3000);
  // An event that was erased meanwhile must not stay on the page.
  const isGone = [404, 410].includes((trace.error as ApiError)?.status);
  return <Await of={isGone ? { error: trace.error } : trace}>{(x) => <Card><ul class="tree"><Stored step={x} /></ul></Card>}</Await>;
}

export function Trace({ item: log }: { item: Item }) {
  const { id, source, offset, partition } = route().query;
  if (!canCall(log, 'get', 'events'))
    return <Card><Forbidden right="read the events of this channel" /></Card>;
  return <>
    <Form defaults={[id, source, offset].join()} look="toolbar"
      onSubmit={(x) => go(linkTo(log, { tab: 'trace', ...x.id && (!x.offset || x.offset === offset) ? { id: x.id, source: x.source }
        : { offset: x.offset, partition: x.partition } }))}>
      <Field label="Event id" isWide><input name="id" defaultValue={id} /></Field>
      <Field label="Source"><input name="source" defaultValue={source} placeholder="any" /></Field>
      <Field label="Or offset"><input name="offset" inputMode="numeric" defaultValue={offset} /></Field>
      <PartitionField of={log} value={partition} sealed="" />
      <Button>Trace</Button>
    </Form>
    {id || offset ? <Tree log={log} /> : (
      <Card>
        <Empty icon="flow" title="Where did an event go?">
          <p>Enter its id, or open it in the event list, to see who received it, who did not, and why.</p>
        </Empty>
      </Card>)}
  </>;
}
