// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The frame around all pages, and the sign-in.

import 'uplot/dist/uPlot.min.css';
import './frame.css';
import './parts.css';

import { type FunctionComponent, render } from 'preact';
import { useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from 'preact/hooks';

import { type ApiError, json, root, token } from './api';
import { Cluster } from './cluster';
import { Connections } from './connections';
import { Guide } from './first_steps';
import { Flow } from './flow';
import { count } from './format';
import { objectsMax } from './listing';
import { Channels, Groups, Subscriptions } from './lists';
import { watchNamespace, watchNode, world } from './live';
import type { Manifest } from './model';
import { ObjectPage } from './object';
import { Objects } from './objects';
import { Overview } from './overview';
import { Queues } from './queue';
import {
  can, homeNamespace, isAnonymous, kindById, knowsRights, loadRights, session, signIn,
} from './session';
import { changed, everywhere, go, isAway, link, route, useAction, usePoll } from './state';
import {
  Button, Card, Empty, Field, Form, Icon, type IconName, Loading, Notice, Page, PollProblem, Problem,
} from './ui';

const pages: { id: string; label: string; icon: IconName; Body: FunctionComponent }[] = [
  { id: 'overview', label: 'Overview', icon: 'overview', Body: Overview },
  { id: 'flow', label: 'Flow', icon: 'flow', Body: Flow },
  { id: 'channels', label: 'Channels', icon: 'log', Body: Channels },
  { id: 'subscriptions', label: 'Subscriptions', icon: 'subscription', Body: Subscriptions },
  { id: 'queues', label: 'Queues', icon: 'queue', Body: Queues },
  { id: 'connections', label: 'Connections', icon: 'connection', Body: Connections },
  { id: 'groups', label: 'Groups', icon: 'group', Body: Groups },
  { id: 'objects', label: 'Objects', icon: 'objects', Body: Objects },
  { id: 'cluster', label: 'Cluster', icon: 'cluster', Body: Cluster },
];

/** Returns the kind if the address names an object, and the entry of the menu. */
function place() {
  const { page, name } = route();
  const kind = name ? kindById(page) : undefined;
  const entry = kind ? pages.find((x) => x.icon === kind.role) ?? pages.find((x) => x.id === 'objects')
    : pages.find((x) => x.id === (page || 'overview'));
  return { kind, entry };
}

const prefersDark = matchMedia('(prefers-color-scheme: dark)');
const theme = () => localStorage.getItem('eventd theme') ?? (prefersDark.matches ? 'dark' : 'light');

function showTheme(chosen?: string) {
  if (chosen)
    localStorage.setItem('eventd theme', chosen);
  document.documentElement.dataset.theme = theme();
  changed();
}

/** Loads the page again, so that nothing of the last user stays. */
function changeToken(text: string) {
  token.set(text);
  location.reload();
}

const Brand = () => <span class="brand"><img src="console/icon.svg" alt="" />eventd</span>;

const focus = (x: HTMLElement | null) => x?.focus();

function SignIn({ onCancel }: { onCancel?: () => void }) {
  const action = useAction();
  const submit = ({ text }: Record<string, string>) => action.run(async () => {
    if (!/^[!-~]+$/.test(text.trim()))
      throw new Error('Invalid token. Tokens contain only ASCII characters and no spaces.');
    changeToken(text.trim());
    return '';
  });
  return (
    <main class="gate">
      <Brand />
      <Card>
        <div class="padded">
          <Form onSubmit={submit}>
            <h1>Sign in</h1>
            {token.get() && <Notice tone="bad">eventd rejected your token. It may have expired.</Notice>}
            <Problem error={action.error} />
            <Field label="Token"><input name="text" type="password" required autocomplete="off" ref={focus} /></Field>
            <Button look="primary">Sign in</Button>
            {onCancel && <Button onClick={onCancel}>Cancel</Button>}
            <p class="muted">
              Create one with <code>eventctl create token</code>. The administrator’s token is
              in <code>access/admin.token</code> in the data directory. The token is stored only in this tab.
            </p>
          </Form>
        </div>
      </Card>
    </main>);
}

function NamespaceChoice({ ns }: { ns: string }) {
  const mayList = can(everywhere, 'list', '', 'namespaces');
  const { data = [] } = usePoll('', async () => (
    mayList ? (await json<{ items: Manifest[] }>('api/v1/namespaces')).items.map((x) => x.metadata.name) : []), 10_000);
  const { entry } = place();
  const choose = (to: string) => go(link([to || everywhere, entry?.id ?? '', route().page === 'objects' ? route().name : '']));
  return (
    <Field label="Namespace">
      {mayList ? (
        <select value={ns} onChange={(event) => choose(event.currentTarget.value)}>
          {[...new Set([everywhere, ...data, ns])].map((x) => <option key={x} value={x}>{x === everywhere ? 'All namespaces' : x}</option>)}
        </select>
      ) : <input key={ns} defaultValue={ns} onChange={(event) => choose(event.currentTarget.value.trim())} />}
    </Field>);
}

const Menu = ({ ns, onSignIn }: { ns: string; onSignIn: () => void }) => (
  <aside class="menu">
    <a href={link([ns, 'overview'])}><Brand /></a>
    <NamespaceChoice ns={ns} />
    <nav aria-label="Pages">
      {pages.map((x) => (
        <a href={link([ns, x.id])} aria-current={x === place().entry ? 'page' : undefined}><Icon name={x.icon} />{x.label}</a>))}
    </nav>
    <div class="foot">
      {!isAnonymous() && <span class="user" title={session.user}>{session.user.replace('system:serviceaccount:', '')}</span>}
      {!isAnonymous() ? token.get() && <Button look="small" onClick={() => changeToken('')}>Sign out</Button>
        : !can(everywhere, '*', '*', '*') && <Button look="small" onClick={onSignIn}>Sign in</Button>}
      <a class="version" href="console/licences.txt" title="Licences of the console’s libraries">eventd {session.version}</a>
      <button class="plain" aria-label="Dark theme" aria-pressed={theme() === 'dark'} title="Switch between light and dark"
        onClick={() => showTheme(theme() === 'dark' ? 'light' : 'dark')}><Icon name="theme" /></button>
    </div>
  </aside>);

function Content() {
  const [error] = useErrorBoundary((why) => console.error(why));
  const { kind, entry } = place();
  if (error)
    return <Problem error={new Error(`The console cannot show this page: ${error.message}`)} />;
  if (kind)
    return <ObjectPage kind={kind} />;
  return entry ? <entry.Body /> : <Page title="Not found"><Card><Empty icon="search" title="The console has no such page" /></Card></Page>;
}

function Frame({ onSignIn }: { onSignIn: () => void }) {
  const { ns, page, name, query } = route();
  const main = useRef<HTMLElement>(null);
  const rights = usePoll(ns, () => loadRights(ns).then(changed), 15_000);
  const isKnown = knowsRights(ns);
  const trouble = isAway() ? `Cannot reach eventd at ${root}` : world.error?.message;
  useEffect(watchNode, []);
  useLayoutEffect(() => isKnown ? watchNamespace(ns) : undefined, [ns, isKnown]);
  useEffect(() => {
    scrollTo(0, 0);
    // What had the focus is gone, so the keyboard goes on at the new page.
    if (document.activeElement === document.body)
      main.current!.focus({ preventScroll: true });
  }, [ns, page, name, query.page]);
  return <>
    <button class="skip button" onClick={() => main.current!.focus()}>Skip to content</button>
    <Menu ns={ns} onSignIn={onSignIn} />
    <main ref={main} tabIndex={-1} class={isAway() ? 'stale' : undefined}>
      {trouble && <Notice tone="bad">Data may be stale or missing: {trouble}</Notice>}
      {world.isCut && <Notice tone="warn">Statistics cover only the first {count(objectsMax)} objects of each kind.</Notice>}
      {isKnown && <Guide />}
      {isKnown ? <Content key={`${ns}/${page}/${page === 'objects' ? '' : name}`} /> : rights.error ? <PollProblem error={rights.error} /> : <Loading />}
    </main>
  </>;
}

function App() {
  const [, redraw] = useState({});
  const [gate, setGate] = useState<'' | 'refused' | 'wanted'>('');
  useLayoutEffect(() => {
    token.onRefused = () => setGate('refused');
    for (const name of ['changed', 'hashchange', 'resize'])
      addEventListener(name, () => redraw({}));
  }, []);
  const { error } = usePoll('', async () => session.user || gate || signIn(), session.user || gate ? 0 : 3000);
  if (gate)
    return <SignIn onCancel={gate === 'wanted' ? () => setGate('') : undefined} />;
  if (!session.user)
    return <main class="gate"><Brand />{error && (error as ApiError).status !== 401 ? <Problem error={error} /> : <Loading />}</main>;
  if (!route().ns)
    history.replaceState(null, '', link([homeNamespace(), 'overview']));
  return <Frame onSignIn={() => setGate('wanted')} />;
}

addEventListener('keydown', (event) => {
  const field = document.querySelector<HTMLElement>('input[type=search], input[name=filter]');
  if (event.key === '/' && field && !(event.target as Element).matches('input, textarea, select')) {
    event.preventDefault();
    field.focus();
  }
});
prefersDark.addEventListener('change', () => showTheme());
showTheme();
render(<App />, document.body);
