// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Who the caller is, what it may do, and which kinds the server has.

import { json } from './api';
import type { Item, Kind } from './model';
import { everywhere } from './state';

interface Rule {
  verbs: string[]; apiGroups?: string[]; resources?: string[]; resourceNames?: string[];
  nonResourceURLs?: string[];
}

interface Discovery {
  items: {
    metadata?: { name?: string };
    versions: {
      version: string;
      resources: {
        resource: string; responseKind: { kind: string }; scope: string; verbs: string[];
        categories?: string[];
      }[];
    }[];
  }[];
}

export const session = { user: '', version: '', kinds: [] as Kind[] };
export const isAnonymous = () => session.user === 'system:anonymous';

/** By namespace. The server decides; these only say what is worth offering. */
const rules = new Map<string, Rule[]>();

async function review<T>(group: string, kind: string, spec?: object) {
  const apiVersion = `${group}.k8s.io/v1`;
  return (await json<{ status: T }>(`apis/${apiVersion}/${kind.toLowerCase()}s`,
    { method: 'POST', body: { apiVersion, kind, spec } })).status;
}

/** Only ClusterRoleBindings count in a namespace that cannot have objects. */
export async function loadRights(ns: string) {
  const found = await review<Record<'resourceRules' | 'nonResourceRules', Rule[]>>(
    'authorization', 'SelfSubjectRulesReview', { namespace: ns === everywhere ? 'console' : ns });
  rules.set(ns, [...found.resourceRules ?? [], ...found.nonResourceRules ?? []]);
}

export const knowsRights = (ns: string) => rules.has(ns);

const lists = (all: string[] | undefined, x: string) => all?.includes('*') || all?.includes(x);

export const can = (ns: string, verb: string, group: string, resource: string, name = '') => (
  rules.get(ns) ?? rules.get(everywhere) ?? []).some((x) => (
  lists(x.verbs, verb) && lists(x.apiGroups, group)
  && (lists(x.resources, resource) || x.resources?.includes(resource.replace(/.*\//, '*/')))
  && (!x.resourceNames?.length || x.resourceNames.includes(name))));

export const canOnKind = (ns: string, verb: string, kind: Kind, name?: string) => (
  kind.verbs.includes(verb) && can(kind.isNamespaced ? ns : everywhere, verb, kind.group, kind.plural, name));

/** Whether the caller may use a subresource, such as `events` or `seek`. */
export function canCall({ kind, ns, name }: Item, verb: string, call: string) {
  const shared = kind.plural.match(/(channels|subscriptions)$/)?.[0];
  return can(ns, verb, shared ? 'messaging.knative.dev' : kind.group, `${shared ?? kind.plural}/${call}`, name);
}

export const canSeeCluster = () => can(everywhere, 'get', 'eventd.dev', 'cluster');
export const canSeeMetrics = () => rules.get(everywhere)!.some((x) => lists(x.verbs, 'get')
  && x.nonResourceURLs?.some((url) => url === '/metrics' || url.endsWith('*') && '/metrics'.startsWith(url.slice(0, -1))));

function roleOf(plural: string, categories: string[] = []): Kind['role'] {
  if (/channels$|^brokers$/.test(plural))
    return 'log';
  if (plural === 'subscriptions' || plural === 'triggers')
    return 'subscription';
  if (categories.includes('sources') && plural !== 'sinkbindings')
    return 'source';
  if (plural === 'eventtransforms')
    return 'transform';
  return plural === 'groups' ? 'group' : plural === 'queues' ? 'queue' : undefined;
}

/** The Service or Deployment that owns one of these reports its trouble. */
const owned = ['revisions', 'routes', 'configurations', 'replicasets'];

/** Returns each kind once, in its preferred version. */
async function discover() {
  const headers = { accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' };
  const pages = await Promise.all(['apis', 'api'].map((x) => json<Discovery>(x, { headers })));
  const kinds: Kind[] = [];
  for (const { metadata, versions } of pages.flatMap((x) => x.items)) {
    const group = metadata?.name ?? '';
    for (const { version, resources } of versions) {
      for (const { resource: plural, responseKind, scope, verbs, categories } of resources) {
        const namesakes = kinds.filter((x) => x.plural === plural);
        if (!verbs.includes('watch') || namesakes.some((x) => x.group === group))
          continue;
        kinds.push({
          id: namesakes.length ? `${plural}.${group || 'core'}` : plural,
          name: responseKind.kind, plural, group,
          apiVersion: group ? `${group}/${version}` : version,
          isNamespaced: scope === 'Namespaced', verbs, role: roleOf(plural, categories),
          // Of the core group, a Pod's owner tells of its trouble, and a Service has no conditions.
          hasHealth: ['resourcequotas', 'eventtransforms', 'replays'].includes(plural)
            || (!!group && !!categories?.includes('all') && !owned.includes(plural)),
        });
      }
    }
  }
  return kinds;
}

export async function signIn() {
  const { userInfo } = await review<{ userInfo: { username: string } }>('authentication', 'SelfSubjectReview');
  const [kinds, { eventd }] = await Promise.all(
    [discover(), json<{ eventd: string }>('version'), loadRights(everywhere)]);
  Object.assign(session, { user: userInfo.username, version: eventd, kinds });
}

export const kindById = (id: string) => session.kinds.find((x) => x.id === id);

export function kindByName(name: string, apiVersion = '') {
  const all = session.kinds.filter((x) => x.name === name);
  return all.find((x) => x.group === apiVersion.replace(/\/?[^/]*$/, '')) ?? all.at(0);
}

/** Returns where the caller is likely to see something. */
export const homeNamespace = () => canOnKind(everywhere, 'list', kindById('channels')!)
  ? everywhere
  : session.user.match(/^system:serviceaccount:([^:]+)/)?.[1] ?? 'default';
