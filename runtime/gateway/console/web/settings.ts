// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The settings that the form of a kind offers, and where each one is in the manifest.

import { quantity } from './format';
import { world } from './live';
import { type Kind, type Manifest, type Reference, shownName } from './model';
import type { Values } from './ui';
import { secretRefOf } from './webhook_secret';

export interface Setting {
  label: string;
  hint?: string;
  read(object: Manifest): string;
  write(object: Manifest, text: string): void;
  /** Pairs of a value and its label. Without them, the user types the value. */
  choices?(object: Manifest): string[][];
  applies?(object: Manifest): boolean;
  isRequired?: boolean | ((object: Manifest) => boolean);
  /** The server refuses to change it later, so only the form of a new object has it. */
  isFixed?: boolean;
  input?: { type?: string; placeholder?: string; min?: number };
}

type Tree = Record<string, unknown>;

const get = (root: unknown, path: string[]) => path.reduce((x, key) => (x as Tree | undefined)?.[key], root);

/** Without a value, it removes the field, and each parent that this leaves empty. */
function set(root: object, [key, ...rest]: string[], value?: unknown) {
  const tree = root as Tree;
  if (rest.length > 0) {
    const child = typeof tree[key] === 'object' && tree[key] || {};
    set(child, rest, value);
    value = Object.keys(child).length > 0 ? child : undefined;
  }
  if (value === undefined)
    delete tree[key];
  else
    tree[key] = value;
}

const at = (path: string[], convert: (text: string) => unknown = String) => ({
  read: (x: Manifest) => String(get(x, path) ?? ''),
  write: (x: Manifest, text: string) => set(x, path, text ? convert(text) : undefined),
});

const annotation = (name: string, convert?: (text: string) => string) => at(['metadata', 'annotations', `eventd.dev/${name}`], convert);

/** The annotation takes only a number. The server explains what is wrong with other text. */
function inBytes(text: string) {
  const [, digits, unit] = text.match(/^(\d+(?:\.\d+)?) ?([kKMGT]i?)B?$/) ?? [];
  return unit ? String(Math.round(quantity(digits + unit))) : text;
}

const textOfRef = (x?: Reference) => x ? [x.apiVersion, x.kind, x.name, x.namespace].join(' ').trimEnd() : '';

function refOfText(text: string) {
  const [apiVersion, kind, name, namespace] = text.split(' ');
  return text ? { apiVersion, kind, name, ...namespace && { namespace } } : undefined;
}

/** A choice among the objects of the namespace. `none` is the label for choosing no object. */
function reference(path: string[], accepts: (kind: Kind) => boolean, none?: string) {
  const read = (x: Manifest) => textOfRef(get(x, path) as Reference);
  function choices(object: Manifest) {
    const current = get(object, path) as Reference | undefined;
    const known = world.items.filter((x) => x.ns === object.metadata.namespace && accepts(x.kind))
      .map((x) => [textOfRef({ apiVersion: x.kind.apiVersion, kind: x.kind.name, name: x.name }), `${x.kind.name} ${shownName(x)}`]);
    const all = none ? [['', none], ...known] : known;
    if (!current || all.some(([value]) => value === read(object)))
      return all;
    const label = `${current.kind} ${current.name}`;
    const isLocal = (current.namespace ?? object.metadata.namespace) === object.metadata.namespace;
    return [...all.filter((x) => !isLocal || x[1] !== label), [read(object), isLocal ? label : `${label} in ${current.namespace}`]];
  }
  return { read, choices, write: (x: Manifest, text: string) => set(x, path, refOfText(text)) };
}

/** Returns two settings: an object that takes events, or else a URL. */
function destination(label: string, path: string[], url: Partial<Setting> & { label: string }): Setting[] {
  const takesEvents = (x: Kind) => ['log', 'queue', 'group', 'transform'].includes(x.role ?? '');
  const target = reference([...path, 'ref'], takesEvents, url.isRequired ? 'A URL' : 'Nowhere, or a URL');
  function write(object: Manifest, text: string) {
    // Beside a reference, the URI is a path below the old target.
    set(object, [...path, 'uri']);
    target.write(object, text);
  }
  return [{ label, ...target, write },
    { ...at([...path, 'uri']), applies: (x) => !target.read(x), input: { type: 'url', placeholder: 'https://example.com/events' }, ...url }];
}

const name: Setting = {
  label: 'Name', ...at(['metadata', 'name']), isRequired: true, isFixed: true, hint: 'Lower-case letters, digits and dashes.',
};

export const namespaceSetting: Setting = { label: 'Namespace', ...at(['metadata', 'namespace']), isRequired: true, isFixed: true };

const provider = at(['spec', 'provider']);
const hasHeader = (x: Manifest) => /^(hmac|token)$/.test(provider.read(x));

/** The secret itself never enters the manifest, which only names the Secret. */
export const secretSetting: Setting = {
  label: 'Secret', input: { type: 'password' }, read: () => '',
  hint: 'The sender’s signing secret or token. It is stored in a Secret that is deleted with this source.',
  write: (x) => set(x, ['spec', 'secretToken'], secretRefOf(x.metadata.name)),
  applies: (x) => provider.read(x) !== 'none',
  isRequired: (x) => !x.spec?.secretToken,
};

/** By the id of the kind. */
export const settingsOf: Partial<Record<string, Setting[]>> = {
  channels: [
    name,
    { label: 'Storage', ...annotation('durability'), isFixed: true, choices: (x) => [
      [annotation('durability').read(x) === 'fsync' ? 'fsync' : '', 'On disk'], ['memory', 'In memory, until eventd stops']] },
    { label: 'Keep events for', ...annotation('retention-age'), input: { placeholder: 'default' },
      hint: 'Such as 12h, 30d or forever. Older events are removed, delivered or not. The default is 7 days, but waits for undelivered events.' },
    { label: 'Size limit', ...annotation('retention-bytes', inBytes), input: { placeholder: 'default' },
      hint: 'In bytes, or such as 10 GiB. On disk, the default is no limit.' },
    { label: 'Event limit', ...annotation('retention-events'), input: { placeholder: 'none' }, hint: 'At a limit, the oldest events are removed.' },
  ],
  subscriptions: [
    name,
    { label: 'Channel', ...reference(['spec', 'channel'], (x) => x.name.endsWith('Channel')), isRequired: true, isFixed: true },
    { label: 'Start with', ...annotation('start'), isFixed: true, choices: () => [['', 'New events'], ['earliest', 'The oldest stored event']] },
    ...destination('Deliver to', ['spec', 'subscriber'], { label: 'URL', isRequired: true, hint: 'Each event is sent here with POST.' }),
    { label: 'Filter', ...annotation('filter'), input: { placeholder: 'all events' }, hint: 'Such as type = \'order.placed\'.' },
    { label: 'Retries', ...at(['spec', 'delivery', 'retry'], Number), input: { type: 'number', min: 0, placeholder: 'default' },
      hint: 'After the last retry, the event has failed. Without this or a dead letter sink, eventd keeps retrying.' },
    ...destination('Send failed events to', ['spec', 'delivery', 'deadLetterSink'], { label: 'Dead letter URL', input: { type: 'url', placeholder: 'none' } }),
  ],
  webhooksources: [
    name,
    {
      label: 'Provider', read: provider.read, isRequired: true,
      write(object, text) {
        provider.write(object, text);
        // The server refuses the fields that the new provider does not use.
        const unused = [...text === 'none' ? ['secretToken'] : [], ...hasHeader(object) ? [] : ['header'],
          ...text === 'hmac' ? [] : ['algorithm', 'signedContent', 'timestampHeader']];
        unused.forEach((x) => set(object, ['spec', x]));
      },
      choices: () => [['stripe', 'Stripe'], ['shopify', 'Shopify'], ['gitlab', 'GitLab'], ['slack', 'Slack'], ['standard', 'Standard Webhooks or Svix'],
        ['hmac', 'Another sender, with an HMAC'], ['token', 'Another sender, with a token'], ['none', 'Anybody, without authentication']],
    },
    secretSetting,
    { label: 'Header', ...at(['spec', 'header']), applies: hasHeader, input: { placeholder: 'default' },
      hint: 'By default, an HMAC is in X-Signature, and a token in Authorization.' },
    ...destination('Send events to', ['spec', 'sink'], { label: 'URL', isRequired: true }),
  ],
};

/** Writes what the user has changed into the object, and nothing else. `typed` is by label. */
export function applyTyped(kind: Kind, object: Manifest, typed: Values) {
  for (const x of [namespaceSetting, ...settingsOf[kind.id] ?? []]) {
    const text = typed[x.label]?.trim();
    if (x.applies?.(object) !== false && text !== undefined && text !== x.read(object))
      x.write(object, text);
  }
  return object;
}
