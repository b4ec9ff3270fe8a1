// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Edits and creates objects, with a form or as YAML. Both show the same draft.

import { dump, load } from 'js-yaml';

import { type ApiError, json, request, warningsOf } from './api';
import { type Item, type Kind, type Manifest, itemOf, linkTo, pathOf } from './model';
import { Reference } from './reference';
import { canOnKind } from './session';
import { applyTyped, namespaceSetting, secretSetting, settingsOf } from './settings';
import { SettingFields } from './settings_form';
import { everywhere, go, here, route, useAction } from './state';
import { templateOf } from './templates';
import { Badge, Button, Card, Form, Notice, Problem, type Values, Warnings, coloured } from './ui';
import { prepareSecret } from './webhook_secret';

export const toYaml = (x: unknown) => dump(x, { lineWidth: -1, noRefs: true });

const setByServer = ['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'managedFields'];

/** Returns what a user writes of an object. */
function textOf({ status, ...object }: Manifest) {
  const metadata = Object.entries(object.metadata).filter(([name]) => !setByServer.includes(name));
  return toYaml({ ...object, metadata: Object.fromEntries(metadata) });
}

function parse(text: string) {
  const object = load(text) as Manifest | null;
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

interface Draft {
  /** The YAML, if the user has edited it, and the stored text at that time. */
  yaml?: { text: string; base: string };
  /** What the user has typed into the form since then. */
  typed: Values;
  /** A sender's secret. It outlasts an edit of the YAML, which does not contain it. */
  secret?: string;
}

/** What is not saved yet, by uid. It outlasts the editor, but not the page. */
export const drafts = new Map<string, Draft>();
addEventListener('beforeunload', (event) => drafts.size > 0 && event.preventDefault());

/** By uid. The page of a new object shows them, because the editor is gone by then. */
export const warnedAtCreation = new Map<string, string[]>();

const objectOf = (kind: Kind, stored: string, draft: Draft) => applyTyped(kind, parse(draft.yaml?.text ?? stored), draft.typed);

interface Written { made: Manifest; warnings: string[] }

/** Writes the object, and then the secret that it owns, if the user has typed one. */
async function write(kind: Kind, ns: string, name: string, body: Manifest, { secret }: Draft, dryRun?: string): Promise<Written> {
  const storeSecret = secret?.trim() && body.spec?.secretToken && await prepareSecret(ns, body, secret.trim());
  const answer = await request(pathOf(kind, ns, name), { method: name ? 'PUT' : 'POST', body, query: { dryRun } });
  const made: Manifest = await answer.json();
  if (storeSecret && !dryRun) {
    await storeSecret(made).catch(async (why: Error) => {
      const isUndone = !name && await request(pathOf(kind, ns, made.metadata.name), { method: 'DELETE' }).catch(() => false);
      throw new Error(`${isUndone ? 'Nothing is created' : `The ${kind.name} is saved, but not its secret`}: ${why.message}`);
    });
  }
  return { made, warnings: warningsOf(answer) };
}

interface Props {
  id: string; kind: Kind; stored: string; may: boolean; verb: 'Save' | 'Create'; asForm: boolean;
  submit: (draft: Draft, dryRun?: string) => Promise<Written>;
}

function useDraft({ id, stored, verb, submit }: Props) {
  const draft = drafts.get(id) ?? { typed: {} };
  const action = useAction<{ isDry: boolean; warnings: string[]; lines: ReturnType<typeof changes> }>();
  /** With `asksFirst`, a warning stops the write, because a shorter retention removes events at once. */
  const send = (isDry: boolean, asksFirst = false) => action.run(async () => {
    warnedAtCreation.delete(id);
    const tried = isDry || asksFirst ? await submit(draft, 'All') : undefined;
    const stops = isDry || !!tried?.warnings.length;
    const { made, warnings } = stops ? tried! : await submit(draft);
    // The user may have typed on meanwhile.
    if (!stops && drafts.get(id) === draft)
      drafts.delete(id);
    return { isDry: stops, warnings, lines: changes(verb === 'Save' ? draft.yaml?.base ?? stored : '', textOf(made)) };
  });
  function edit(to?: Draft) {
    if (to)
      drafts.set(id, to);
    else
      drafts.delete(id);
    action.clear();
  }
  const discard = drafts.has(id) && <><Badge tone="warn" label="Not saved" /><Button onClick={() => edit()}>Discard changes</Button></>;
  return { draft, action, send, edit, discard };
}

function FormEditor(props: Props) {
  const { kind, stored, may, verb } = props;
  const { draft, action, send, edit, discard } = useDraft(props);
  let object;
  try {
    object = objectOf(kind, stored, draft);
  } catch (why) {
    return <Notice tone="bad">The form cannot show the YAML. <a href={here({ tab: 'yaml' })}>Correct it</a> first: {(why as Error).message}</Notice>;
  }
  const isNew = verb === 'Create';
  const [name, ...others] = settingsOf[kind.id]!;
  const settings = [name, ...route().ns === everywhere ? [namespaceSetting] : [], ...others].filter((x) => isNew || !x.isFixed);
  const isWarned = action.data?.isDry;
  const onType = (label: string, text: string) => (
    edit({ ...draft, typed: { ...draft.typed, [label]: text }, ...label === secretSetting.label && { secret: text } }));
  return (
    <Card>
      <div class="padded settings">
        <Form onSubmit={() => send(false, !isNew && !isWarned)} keepsValues>
          <SettingFields settings={settings} object={object} isNew={isNew} may={may} onType={onType}
            typed={{ ...draft.typed, [secretSetting.label]: draft.secret ?? '' }} />
          <Problem error={action.error} />
          <Warnings of={action.data?.warnings} />
          {action.data && (isWarned ? <p>Nothing is saved yet.</p> : <Notice tone="ok">Saved.</Notice>)}
          <div key="buttons" class="row">
            <Button look={isWarned ? 'danger' : 'primary'} may={may} isBusy={action.isBusy}>{verb}{isWarned && ' anyway'}</Button>
            {discard}
          </div>
        </Form>
      </div>
    </Card>);
}

function YamlEditor(props: Props) {
  const { kind, stored, may, verb } = props;
  const { draft, action, send, edit, discard } = useDraft(props);
  const text = Object.keys(draft.typed).length > 0 ? toYaml(objectOf(kind, stored, draft)) : draft.yaml?.text ?? stored;
  const tools = <>
    {discard}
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
        {draft.secret && <Notice tone="info">The secret from the form will be stored in the Secret that <code>secretToken</code> names.</Notice>}
        <Card key="editor" title="Manifest" aside={tools}>
          <div class="editor">
            <pre aria-hidden="true">{coloured(`${text}\n`)}</pre>
            <textarea aria-label="Manifest" spellcheck={false} readOnly={!may} value={text}
              onInput={(event) => edit({ ...draft, typed: {}, yaml: { text: event.currentTarget.value, base: draft.yaml?.base ?? stored } })} />
          </div>
        </Card>
      </div>
      <Reference kind={kind} />
    </div>);
}

const Editor = (props: Props) => props.asForm ? <FormEditor {...props} /> : <YamlEditor {...props} />;

export function Edit({ item: { kind, ns, name, object }, asForm = false }: { item: Item; asForm?: boolean }) {
  // A new status gives a new version, too. Only a change of the manifest is a conflict, and
  // only for edited YAML: what is typed into the form goes into the newest version.
  async function submit(draft: Draft, dryRun?: string, triesLeft = 3): Promise<Written> {
    const now = await json<Manifest>(pathOf(kind, ns, name));
    if (draft.yaml && textOf(now) !== draft.yaml.base)
      throw new Error('Someone else has changed this object. Copy your changes, then discard them to see the new version.');
    const body = objectOf(kind, textOf(now), draft);
    body.metadata.resourceVersion = now.metadata.resourceVersion;
    return write(kind, ns, name, body, draft, dryRun).catch((why: ApiError) => (
      why.status === 409 && triesLeft ? submit(draft, dryRun, triesLeft - 1) : Promise.reject(why)));
  }
  return <Editor id={object.metadata.uid} kind={kind} stored={textOf(object)} asForm={asForm}
    may={canOnKind(ns, 'update', kind, name)} verb="Save" submit={submit} />;
}

export function Create({ kind, ns }: { kind: Kind; ns: string }) {
  const namespace = ns === everywhere ? 'default' : ns;
  const { tab, channel = '', start } = route().query;
  const stored = toYaml(templateOf(kind, namespace, channel, start));
  const hasForm = !!settingsOf[kind.id];
  const asForm = hasForm && tab !== 'yaml';
  async function submit(draft: Draft, dryRun?: string) {
    const body = objectOf(kind, stored, draft);
    const { made, warnings } = await write(kind, body.metadata.namespace ?? namespace, '', body, draft, dryRun);
    if (!dryRun) {
      warnedAtCreation.set(made.metadata.uid, warnings);
      go(linkTo(itemOf(kind, made)));
    }
    return { made, warnings };
  }
  return <>
    {hasForm && <nav class="tabs" aria-label="Ways to write it">
      <a href={here({ tab: '' })} aria-current={asForm ? 'page' : undefined}>Form</a>
      <a href={here({ tab: 'yaml' })} aria-current={asForm ? undefined : 'page'}>YAML</a>
    </nav>}
    <Editor id={`${ns}/${kind.id}/${channel}`} kind={kind} stored={stored} asForm={asForm}
      may={canOnKind(ns, 'create', kind)} verb="Create" submit={submit} />
  </>;
}
