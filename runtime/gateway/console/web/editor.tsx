// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Edits and creates objects as YAML.

import { CORE_SCHEMA, dump, load } from 'js-yaml';
import { useState } from 'preact/hooks';

import { type ApiError, json, request, warningsOf } from './api';
import { type Item, type Kind, type Manifest, apiOf, itemOf, linkTo, pathOf } from './model';
import { canOnKind } from './session';
import { everywhere, go, useAction, usePoll } from './state';
import { Await, Badge, Button, Card, Notice, Problem, coloured } from './ui';

export const toYaml = (x: unknown) => dump(x, { lineWidth: -1, noRefs: true });

const setByServer = ['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'managedFields'];

/** Returns what a user writes of an object. */
function textOf({ status, ...object }: Manifest) {
  const metadata = Object.entries(object.metadata).filter(([name]) => !setByServer.includes(name));
  return toYaml({ ...object, metadata: Object.fromEntries(metadata) });
}

function parse(text: string) {
  const object = load(text, { schema: CORE_SCHEMA }) as Manifest | undefined;
  if (!object?.metadata || typeof object.metadata !== 'object')
    throw new Error('The manifest needs metadata with a name.');
  return object;
}

/** Lists the lines that only one of the texts has. */
function changes(before: string, after: string) {
  const only = (text: string, other: string, sign: string) => {
    const left = new Map<string, number>();
    other.split('\n').forEach((x) => left.set(x, (left.get(x) ?? 0) + 1));
    return text.split('\n').flatMap((line, at) => (
      left.set(line, (left.get(line) ?? 0) - 1).get(line)! < 0 ? { at, sign, line } : []));
  };
  return [...only(before, after, '-'), ...only(after, before, '+')].sort((a, b) => a.at - b.at);
}

interface Schema {
  description?: string; type?: string; properties?: Record<string, Schema>; items?: Schema;
  allOf?: { $ref: string }[]; $ref?: string;
}

function Fields({ of, all }: { of: Schema; all: Record<string, Schema> }) {
  const [open, setOpen] = useState<Record<string, boolean>>({ spec: true });
  function resolved(x: Schema): Schema {
    const name = (x.$ref ?? x.allOf?.[0].$ref)?.split('/').pop();
    return name ? all[name] : x.items ? resolved(x.items) : x;
  }
  return <>{Object.entries(resolved(of).properties ?? {}).map(([name, x]) => (
    <details key={name} open={open[name]} onToggle={(event) => setOpen({ ...open, [name]: event.currentTarget.open })}>
      <summary><code>{name}</code> <span class="muted">{x.type ?? resolved(x).type}</span></summary>
      {open[name] && <><p class="muted">{x.description}</p><Fields of={x} all={all} /></>}
    </details>))}</>;
}

/** Explains the fields of a kind, from the server's OpenAPI. */
function Reference({ kind }: { kind: Kind }) {
  const schemas = usePoll(kind.id, async () => (
    await json<{ components: { schemas: Record<string, Schema> } }>(`openapi/v3/${apiOf(kind)}`)).components.schemas, 0);
  function show(all: Record<string, Schema>) {
    const { description, properties } = Object.entries(all).find(([name]) => name.endsWith(`.${kind.name}`))?.[1] ?? {};
    const { apiVersion, kind: name, status, ...written } = properties ?? {};
    return <><p>{description}</p><Fields of={{ properties: written }} all={all} /></>;
  }
  return <Card title={`${kind.name} fields`}><div class="padded fields"><Await of={schemas}>{show}</Await></div></Card>;
}

interface Draft { text: string; base: string }

/** What is not saved yet, by uid. It outlasts the editor, but not the page. */
export const drafts = new Map<string, Draft>();
addEventListener('beforeunload', (event) => drafts.size > 0 && event.preventDefault());

/** By uid. The page of a new object shows them, because the editor is gone by then. */
export const warnedAtCreation = new Map<string, string[]>();

export const Warnings = ({ of = [] }: { of?: string[] }) => <>{of.map((x) => <Notice tone="warn"><b>Warning:</b> {x}</Notice>)}</>;

interface Written { made: Manifest; warnings: string[] }

async function write(method: string, path: string, body: Manifest, dryRun?: string): Promise<Written> {
  const answer = await request(path, { method, body, query: { dryRun } });
  return { made: await answer.json(), warnings: warningsOf(answer) };
}

function Editor({ id, kind, stored, may, verb, submit }: {
  id: string; kind: Kind; stored: string; may: boolean; verb: string;
  /** `base` is the stored text at the time of the first edit. */
  submit: (object: Manifest, base: string, dryRun?: string) => Promise<Written>;
}) {
  const draft = drafts.get(id);
  const setDraft = (to?: Draft) => to ? drafts.set(id, to) : drafts.delete(id);
  const action = useAction<{ isDry: boolean; warnings: string[]; lines: ReturnType<typeof changes> }>();
  const { text, base } = draft ?? { text: stored, base: stored };
  const send = (isDry: boolean) => action.run(async () => {
    warnedAtCreation.delete(id);
    const { made, warnings } = await submit(parse(text), base, isDry ? 'All' : undefined);
    if (!isDry)
      setDraft(undefined);
    return { isDry, warnings, lines: changes(verb === 'Save' ? base : '', textOf(made)) };
  });
  function edit(to?: string) {
    setDraft(to === undefined ? to : { text: to, base });
    action.clear();
  }
  const tools = <>
    {draft && <><Badge tone="warn" label="Not saved" /><Button onClick={() => edit()}>Discard changes</Button></>}
    <Button key="dry" may={may} isBusy={action.isBusy} onClick={() => send(true)}>Dry run</Button>
    <Button key="send" look="primary" may={may} isBusy={action.isBusy} onClick={() => send(false)}>{verb}</Button>
  </>;
  return (
    <div class="grid lopsided">
      <div class="stack">
        <Problem error={action.error} />
        <Warnings of={action.data?.warnings} />
        {action.data && <Notice tone="ok">
          {!action.data.isDry ? 'Saved.' : `eventd would accept this, and ${action.data.lines.length ? 'change these lines' : 'change nothing'}. Nothing is saved yet.`}
          {action.data.isDry && <pre class="diff">{action.data.lines.map((x) => <div class={x.sign === '+' ? 'ok' : 'bad'}>{x.sign} {x.line}</div>)}</pre>}
        </Notice>}
        <Card key="editor" title="Manifest" aside={tools}>
          <div class="editor">
            <pre aria-hidden="true">{coloured(`${text}\n`)}</pre>
            <textarea aria-label="Manifest" spellcheck={false} readOnly={!may} value={text}
              onInput={(event) => edit(event.currentTarget.value)} />
          </div>
        </Card>
      </div>
      <Reference kind={kind} />
    </div>);
}

export function Edit({ item: { kind, ns, name, object } }: { item: Item }) {
  const path = pathOf(kind, ns, name);
  // A new status gives a new version, too. Only a change of the manifest is a conflict.
  async function submit(body: Manifest, base: string, dryRun?: string, triesLeft = 3): Promise<Written> {
    const now = await json<Manifest>(path);
    if (textOf(now) !== base)
      throw new Error('Someone else has changed this object. Copy your changes, then discard them to see the new version.');
    body.metadata.resourceVersion = now.metadata.resourceVersion;
    return write('PUT', path, body, dryRun).catch((why: ApiError) => (
      why.status === 409 && triesLeft ? submit(body, base, dryRun, triesLeft - 1) : Promise.reject(why)));
  }
  return <Editor id={object.metadata.uid} kind={kind} stored={textOf(object)}
    may={canOnKind(ns, 'update', kind, name)} verb="Save" submit={submit} />;
}

const channel = { apiVersion: 'messaging.knative.dev/v1', kind: 'Channel', name: 'my-channel' };
const subscriber = { uri: 'http://127.0.0.1:9101/' };
const examples: Record<string, object> = {
  subscriptions: { channel, subscriber },
  triggers: { broker: 'my-broker', filters: [{ exact: { type: 'order.paid' } }], subscriber },
  queues: { bindings: [{ exchange: 'amq.topic', routingKey: 'order.#' }] },
  pingsources: { schedule: '* * * * *', data: '{}', sink: { ref: channel } },
};

export function Create({ kind, ns }: { kind: Kind; ns: string }) {
  const namespace = ns === everywhere ? 'default' : ns;
  const metadata = { name: `my-${kind.name.toLowerCase()}`, ...kind.isNamespaced && { namespace } };
  async function submit(body: Manifest, _: string, dryRun?: string) {
    const { made, warnings } = await write('POST', pathOf(kind, body.metadata.namespace ?? namespace), body, dryRun);
    if (!dryRun) {
      warnedAtCreation.set(made.metadata.uid, warnings);
      go(linkTo(itemOf(kind, made)));
    }
    return { made, warnings };
  }
  return <Editor id={`${ns}/${kind.id}`} kind={kind} may={canOnKind(ns, 'create', kind)} verb="Create" submit={submit}
    stored={toYaml({ apiVersion: kind.apiVersion, kind: kind.name, metadata, spec: examples[kind.id] })} />;
}
