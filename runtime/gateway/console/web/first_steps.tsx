// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Guides a new user to a first delivered event. The guide stays above each page until it is closed.

import type { ComponentChildren as Children } from 'preact';

import { request, root } from './api';
import { Publish } from './channel';
import { curlExample } from './events';
import { withRole, world } from './live';
import { type Item, keyOfItem, keyOfLog, linkTo, pathOf, urgency } from './model';
import { canOnKind, kindById } from './session';
import { changed, everywhere, link, route, useAction } from './state';
import { Button, Card, Code, Empty, Forbidden, Icon, Notice, Outcome } from './ui';

const guideKey = `first steps ${root}`;

/** Without a namespace, it closes the guide. */
function guideIn(ns = '') {
  sessionStorage.setItem(guideKey, ns);
  changed();
}

const homeOf = (ns: string) => ns === everywhere ? 'default' : ns;
const isGuiding = () => sessionStorage.getItem(guideKey) === homeOf(route().ns);

const NewChannel = () => (
  <a class="button primary" href={link([route().ns, 'objects', 'channels'], { new: 1 })} onClick={() => guideIn(homeOf(route().ns))}>
    Create Channel
  </a>);

/** What a page shows in a namespace without objects. */
export function FirstSteps() {
  const may = (verb: string) => canOnKind(route().ns, verb, kindById('channels')!);
  return isGuiding() ? null : (
    <Card>
      {may('list')
        ? <Empty icon="flow" title="No events flow here yet">
          <ol>
            <li>Create a channel, which stores events.</li>
            <li>Create a Subscription, which delivers them.</li>
            <li>Publish an event, and see it arrive.</li>
          </ol>
          {may('create') && <NewChannel />}
        </Empty>
        : <Forbidden right="list channels here, or choose another namespace" />}
    </Card>);
}

/** Gives a user who has no service yet something to deliver to. */
async function subscribeInbox({ kind, ns, name }: Item) {
  const ref = (to: string) => ({ apiVersion: kind.apiVersion, kind: kind.name, name: to });
  await request(pathOf(kind, ns), { method: 'POST', body: { metadata: { name: `${name}-inbox` } }, allow: [409] });
  await request(pathOf(kindById('subscriptions')!, ns), { method: 'POST', body: {
    metadata: { name: `${name}-to-inbox`, annotations: { 'eventd.dev/start': 'earliest' } },
    spec: { channel: ref(name), subscriber: { ref: ref(`${name}-inbox`) } },
  } });
  return '';
}

const Step = ({ title, isDone, children }: { title: string; isDone: boolean; children: Children }) => (
  <li class={`step ${isDone ? 'ok' : 'idle'}`}>
    <Icon name={isDone ? 'ok' : 'idle'} />
    <div class="stack"><b>{title}</b>{!isDone && children}</div>
  </li>);

function Steps() {
  const action = useAction();
  const own = (x: Item) => x.ns === homeOf(route().ns);
  const channels = withRole('log').filter((x) => own(x) && x.kind.id === 'channels');
  const reader = withRole('subscription').find((x) => own(x) && channels.some((y) => keyOfItem(y) === keyOfLog(x)));
  const channel = reader ? channels.find((x) => keyOfItem(x) === keyOfLog(reader)) : channels.at(0);
  const isDelivered = !!reader?.figures.delivered;
  return (
    <Card title="First steps" aside={<Button look="small" onClick={() => guideIn()}>Close guide</Button>}>
      <div class="padded guide">
        <ol>
          <Step title="Create a channel" isDone={!!channel}><div class="row"><NewChannel /></div></Step>
          <Step title="Subscribe to it" isDone={!!reader}>
            {channel && <>
              <p class="muted">A Subscription delivers to the URL of your service. If you have none yet, a second channel can stand in.</p>
              <div class="row">
                <a class="button primary" href={link([channel.ns, 'objects', 'subscriptions'], { new: 1, channel: channel.name, start: 'earliest' })}>
                  Create Subscription
                </a>
                <Button isBusy={action.isBusy} onClick={() => action.run(() => subscribeInbox(channel))}>Deliver to a test channel</Button>
              </div>
            </>}
          </Step>
          <Step title="Publish an event, and see it arrive" isDone={isDelivered}>
            {channel && reader && <><div class="row"><Publish item={channel} action={action} /></div><Code text={curlExample(channel)} /></>}
          </Step>
        </ol>
        {isDelivered ? <Notice tone="ok"><a href={linkTo(reader)}>{reader.name}</a> has delivered your first event.</Notice>
          : reader?.figures.pending && urgency(reader.health) < 2
            ? <Notice tone="warn">{reader.health.detail} <a href={linkTo(reader, { tab: 'settings' })}>Check the Subscription’s settings</a></Notice>
            : <Outcome of={action} />}
      </div>
    </Card>);
}

export const Guide = () => isGuiding() && world.isLoaded && !route().query.new ? <Steps /> : null;
