// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The parts that all pages are made of. Text is always a text node.

import type { ComponentChildren as Children } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';

import type { ApiError } from './api';
import { amqpNameOf } from './bindings';
import { count } from './format';
import { type Destination, type Health, type Reference, type Tone, referenceOf } from './model';
import { kindByName } from './session';
import { type Action, type Loaded, type Report, isAway, link } from './state';

export const icons = {
  overview: 'M3 12h4l3-8 4 16 3-8h4',
  flow: 'M3 9h6v6H3zM15 3h6v6h-6zM15 15h6v6h-6zM9 12h3M15 6h-3v12h3',
  log: 'M12 3l9 4.5-9 4.5-9-4.5zM3 12l9 4.5 9-4.5M3 16.5l9 4.5 9-4.5',
  subscription: 'M21 3L10 14M21 3l-7 18-4-7-7-4z',
  queue: 'M2 6h20v12H2zM9 10v4M13 10v4M17 10v4',
  connection: 'M9 2v5M15 2v5M6 7h12v4a6 6 0 01-12 0zM12 17v5',
  group: 'M9 11a4 4 0 100-8 4 4 0 000 8M2 21v-1a5 5 0 015-5h4a5 5 0 015 5v1M16 3.2a4 4 0 010 7.6M22 21v-1a5 5 0 00-3-4.6',
  objects: 'M12 2l9 5v10l-9 5-9-5V7zM3 7l9 5 9-5M12 12v10',
  cluster: 'M3 4h18v6H3zM3 14h18v6H3zM7 7h.01M7 17h.01',
  source: 'M13 2L4 14h7l-1 8 10-12h-8z',
  transform: 'M3 7h4l8 10h6M3 17h4l8-10h6M18 4l3 3-3 3M18 14l3 3-3 3',
  url: 'M12 3a9 9 0 100 18 9 9 0 000-18M3 12h18M12 3c5 5 5 13 0 18M12 3c-5 5-5 13 0 18',
  theme: 'M21 13A9 9 0 1111 3a7 7 0 0010 10',
  ok: 'M12 3a9 9 0 100 18 9 9 0 000-18M8 12l3 3 5-6',
  warn: 'M12 3l10 18H2zM12 10v4M12 17.5h.01',
  bad: 'M12 3a9 9 0 100 18 9 9 0 000-18M12 8v5M12 16h.01',
  info: 'M12 3a9 9 0 100 18 9 9 0 000-18M12 11v5M12 8h.01',
  idle: 'M12 3a9 9 0 100 18 9 9 0 000-18M8 12h8',
  lock: 'M5 11h14v10H5zM8 11V7a4 4 0 018 0v4',
  search: 'M11 4a7 7 0 100 14 7 7 0 000-14M21 21l-5-5',
  close: 'M6 6l12 12M18 6L6 18',
};
export type IconName = keyof typeof icons;

export const Icon = ({ name }: { name: IconName }) => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d={icons[name]} /></svg>);

export const Badge = ({ tone, label, detail }: Health) => (
  <span class={`badge ${tone}`} title={detail}>{label}</span>);

export function Page({ title, above, badge, actions, children }: {
  title: string; above?: Children; badge?: Children; actions?: Children; children: Children;
}) {
  useEffect(() => void (document.title = `${title} · eventd`), [title]);
  return <>
    <header class="head">
      <div>
        <div class="above">{above}</div>
        <div class="row"><h1>{title}</h1>{badge}</div>
      </div>
      <div class="row">{actions}</div>
    </header>
    {children}
  </>;
}

export const Card = ({ title, aside, children }: {
  title?: Children; aside?: Children; children: Children;
}) => (
  <section class="card">
    {title && <header><h2>{title}</h2><div class="row">{aside}</div></header>}
    {children}
  </section>);

export const Tile = ({ label, value, note, tone }: {
  label: string; value: Children; note?: Children; tone?: Tone | false;
}) => (
  <div class={`tile ${tone || ''}`}><span>{label}</span><strong>{value}</strong><small>{note}</small></div>);

/** Rows without a value are left out. */
export const Facts = ({ rows }: { rows: Record<string, Children> }) => (
  <dl class="facts">
    {Object.entries(rows).map(([name, x]) => (x || x === 0) && <div key={name}><dt>{name}</dt><dd>{x}</dd></div>)}
  </dl>);

export const Notice = ({ tone, children }: { tone: Tone; children: Children }) => (
  <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
    <Icon name={tone} /><div>{children}</div>
  </div>);

export const Problem = ({ error }: { error?: Error }) => (
  error ? <Notice tone="bad">{error.message}</Notice> : null);

/** The frame says once for all polls that eventd does not answer. */
export const PollProblem = ({ error }: { error?: Error }) => (
  isAway() && (error as ApiError)?.status === 0 ? null : <Problem error={error} />);

export const Warnings = ({ of = [] }: { of?: string[] }) => <>{of.map((x) => <Notice tone="warn"><b>Warning:</b> {x}</Notice>)}</>;

export function Outcome({ of: { data = '', error } }: { of: Loaded<Report> }) {
  const { text, warnings } = typeof data === 'string' ? { text: data, warnings: [] } : data;
  return <>{text && <Notice tone="ok">{text}</Notice>}<Warnings of={warnings} /><Problem error={error} /></>;
}

export const Loading = () => <div class="loading" role="status">Loading…</div>;

/** Shows the last data, and also the error if the newest request has failed. */
export const Await = <T,>({ of, children }: { of: Loaded<T>; children: (data: T) => Children }) => <>
  <PollProblem error={of.error} />
  {of.data === undefined ? !of.error && <Loading /> : children(of.data)}
</>;

export const Empty = ({ icon, title, children }: { icon: IconName; title: string; children?: Children }) => (
  <div class="empty"><Icon name={icon} /><h3>{title}</h3>{children}</div>);

export const Forbidden = ({ right }: { right: string }) => (
  <Empty icon="lock" title="Access denied"><p>Ask an administrator for permission to {right}.</p></Empty>);

/** A button that says why it is disabled if the caller lacks the right. */
export const Button = ({ may = true, isBusy, look, onClick, children }: {
  may?: boolean; isBusy?: boolean; look?: 'primary' | 'danger' | 'small'; onClick?: () => void;
  children: Children;
}) => (
  <button type={onClick ? 'button' : 'submit'} class={`button ${look ?? ''}`} disabled={!may} aria-busy={isBusy}
    title={may ? undefined : 'You do not have permission to do this'}
    onClick={(event) => isBusy ? event.preventDefault() : onClick?.()}>{children}</button>);

export function Copy({ text, label }: { text: string; label: string }) {
  const [said, say] = useState('');
  const copy = () => navigator.clipboard.writeText(text).then(() => say('Copied'), () => say('Not allowed'))
    .then(() => setTimeout(say, 1500, ''));
  // Browsers have no clipboard for pages that came without TLS from another machine.
  return navigator.clipboard ? <Button look="small" onClick={copy}>{said || label}</Button> : null;
}

export type Values = Record<string, string>;

/** If `defaults` changes, the fields show their defaults again, and keep the focus. Fields with a `value` need `keepsValues`. */
export function Form({ onSubmit, children, defaults, keepsValues, look = 'stack' }: {
  onSubmit: (values: Values) => void; children: Children; defaults?: string; keepsValues?: boolean; look?: 'stack' | 'toolbar';
}) {
  const ref = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => keepsValues ? undefined : ref.current!.reset(), [defaults]);
  return (
    <form ref={ref} class={look} onSubmit={(event) => {
      event.preventDefault();
      onSubmit(Object.fromEntries(new FormData(event.currentTarget)) as Values);
    }}>{children}</form>);
}

/** Takes the focus if what had it inside is removed. */
export function KeepFocus({ children }: { children: Children }) {
  const ref = useRef<HTMLDivElement>(null);
  const hadFocus = ref.current?.contains(document.activeElement);
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      ref.current!.focus({ preventScroll: true });
  });
  return <div ref={ref} class="stack" tabIndex={-1}>{children}</div>;
}

export const Field = ({ label, hint, isWide, children }: { label: string; hint?: string; isWide?: boolean; children: Children }) => (
  <label class={isWide ? 'field wide' : 'field'}><span>{label}</span>{children}{hint && <small class="muted">{hint}</small>}</label>);

export function Modal({ title, look = '', onClose, children }: {
  title: string; look?: string; onClose: () => void; children: Children;
}) {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement;
    ref.current!.showModal();
    ref.current!.querySelector<HTMLElement>('input, textarea')?.focus();
    return () => void setTimeout(() => opener.focus());
  }, []);
  return (
    <dialog ref={ref} class={look} aria-label={title} onClose={onClose}>
      <header>
        <h2>{title}</h2>
        <button class="plain" aria-label="Close" onClick={onClose}><Icon name="close" /></button>
      </header>
      {children}
    </dialog>);
}

/** A button that asks first. Its dialog stays open if the work fails. */
export function Ask({ label, title, verb, may, look, isSmall, action, work, children }: {
  label: string; title: string; verb: string; may: boolean; look?: 'primary' | 'danger'; isSmall?: boolean;
  action: Action; work: (values: Values) => Promise<Report>; children: Children;
}) {
  const [isOpen, setOpen] = useState(false);
  function show(shows: boolean) {
    action.clear();
    setOpen(shows);
  }
  return <>
    <Button may={may} look={isSmall ? 'small' : look === 'primary' ? look : undefined} onClick={() => show(true)}>{label}</Button>
    {isOpen && <Modal title={title} onClose={() => show(false)}>
      <Form onSubmit={async (values) => setOpen(!await action.run(() => work(values)))}>
        {children}
        <Problem error={action.error} />
        <div class="row end">
          <Button onClick={() => show(false)}>Cancel</Button>
          <Button look={look ?? 'primary'} isBusy={action.isBusy}>{verb}</Button>
        </div>
      </Form>
    </Modal>}
  </>;
}

export function ObjectLink({ ns, to }: { ns: string; to: Reference }) {
  const kind = kindByName(to.kind, to.apiVersion);
  const text = <><span class="muted">{to.kind}</span> {to.namespace && to.namespace !== ns && `${to.namespace}/`}{amqpNameOf(ns, to)}</>;
  return kind ? <a href={link([to.namespace || ns, kind.id, to.name])}>{text}</a> : text;
}

/** A URL is never a link, because anybody who may write objects has chosen it. */
export function Target({ ns, to }: { ns: string; to?: Destination }) {
  const reference = referenceOf(to);
  return reference ? <ObjectLink ns={ns} to={reference} /> : <code>{to?.uri ?? to?.dnsName ?? '–'}</code>;
}

/** Longer text gets no colours. Their cost grows with the square of a line's length. */
const [colouredMax, colouredLineMax] = [40_000, 500];
const tokens = /("(?:[^"\\\n]|\\.)*"(?=:)|^[ -]*[\w./-]+(?=:(?: |$)))|("(?:[^"\\\n]|\\.)*")|((?<= )(?:-?\d[\d.]*|true|false|null)(?=,?$))|((?<=^| )#.*)/gm;

/** Colours JSON and YAML. */
export function coloured(text: string) {
  if (text.length > colouredMax)
    return text;
  return text.split(/^/m).flatMap((line) => line.length > colouredLineMax ? line : line.split(tokens).map((part, i) => (
    part && i % 5 ? <span class={['key', 'string', 'number', 'comment'][i % 5 - 1]}>{part}</span> : part)));
}

/** The layout of more would block the page. */
const codeMax = 100_000;

export const Code = ({ text }: { text: string }) => useMemo(() => <>
  {text.length > codeMax && <Notice tone="info">Showing the first {count(codeMax)} of {count(text.length)} characters.</Notice>}
  <pre class="code" tabIndex={0}>{coloured(text.slice(0, codeMax))}</pre>
</>, [text]);
