// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Nodes that speak TLS and check their callers, and the users of such a node.

import { randomUUID } from 'node:crypto';
import { chmodSync, cpSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { setDefaultCACertificates } from 'node:tls';

import { startCluster } from './cluster.mjs';
import { bearer, inFolder, inTime, launch } from './fixture.mjs';
import { fits, has, until } from './inbox.mjs';
import { Scene, onOneNode } from './scene.mjs';

const authorities = new Set();

export const textOf = (file) => readFileSync(file, 'utf8');
export const newFolder = (t) => inFolder(t, (dir) => dir);

/** Makes all TLS clients of this process trust the CA in a file, `fetch` included. */
export const trust = (file) => setDefaultCACertificates([...authorities.add(textOf(file))]);

/** Runs `use(seconds)` with a short life, and a longer one if the machine was too slow. */
export async function briefly(use) {
  const attempt = (seconds) => Promise.race(
    [use(seconds).catch(() => {}), sleep(1000 * seconds, undefined, { ref: false })]);
  return await attempt(2) ?? await attempt(6) ?? use(30);
}

/** Replaces a file in one step, so that eventd never reads half of it. */
export function replaceFile(file, text, mode = 0o600) {
  writeFileSync(`${file}.new`, text);
  chmodSync(`${file}.new`, mode); // Whatever the umask is.
  renameSync(`${file}.new`, file);
  return file;
}

/**
 * Like `launch`, for flags that turn the checks on. The node also has the
 * administrator's `token`, `file(name)` for a path in `access`, and `audit(name)`
 * for the lines of `refusals` or `changes`. This process trusts its authority.
 */
export async function launchChecking(t, flags, prepare) {
  const node = await launch(t, flags, prepare);
  node.file = (name) => join(node.dir, 'access', name);
  node.audit = (name = 'refusals') => {
    const file = join(node.dir, 'audit', `${name}.log`);
    const lines = existsSync(file) ? textOf(file).split('\n') : [];
    return lines.slice(0, -1).map((x) => JSON.parse(x));
  };
  node.token = textOf(node.file('admin.token')).trim();
  if (existsSync(node.file('ca.crt')))
    trust(node.file('ca.crt'));
  return node;
}

export const launchSecured = (t, flags = []) => launchChecking(t, ['--tls', ...flags]);

/** Starts a node with `--tls`, and returns its administrator. */
export const startSecured = async (t, flags, namespace) =>
  new User(t, await launchSecured(t, flags), namespace);

/** Like `onOneNode`. Each body gets the administrator, in its own namespace. */
export const onSecuredNode = (title, flags, start = launchSecured) =>
  onOneNode(title, flags, start, User);

/** Starts three nodes that share a certificate authority. A fourth node creates it. */
export async function startSecuredCluster(t, flags = [], start = launchChecking) {
  const maker = await launchSecured(t);
  maker.child.kill('SIGTERM');
  const copyAuthority = (dir) => {
    for (const name of ['ca.crt', 'ca.key'])
      cpSync(maker.file(name), join(dir, 'access', name));
  };
  return startCluster(t, ['--tls', '--shards', '2', ...flags],
    (_, all) => start(t, all, copyAuthority));
}

const groupOf = (resource) => [
  [/^\*/, '*'],
  [/role/, 'rbac.authorization.k8s.io'],
  [/channels|subscriptions/, 'messaging.knative.dev'],
  [/brokers|triggers/, 'eventing.knative.dev'],
  [/groups|cluster|backups|reclaims|loglevels|auditlogs|tokens|nodes|filesources|webhooksources|queues|connections/, 'eventd.dev'],
  [/sources/, 'sources.knative.dev'],
  [/deployments/, 'apps'],
].find(([names]) => names.test(resource))?.[1] ?? '';

/** Reads `get,watch channels/events NAME...` or `get /metrics`. A rule stays as it is. */
export function ruleOf(right) {
  if (right.verbs)
    return right;
  const [words, what, ...resourceNames] = right.split(' ');
  const verbs = words.split(',');
  return what.startsWith('/') ? { verbs, nonResourceURLs: [what] }
    : { verbs, apiGroups: [groupOf(what)], resources: [what], resourceNames };
}

export const named = (kind, name) => ({ apiGroup: 'rbac.authorization.k8s.io', kind, name });
export const bindingOf = (kind, role, ...subjects) => ({ roleRef: named(kind, role), subjects });

export const whoamiPath = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
export const whoamiBody = { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' };

/** A scene, as the owner of one token sees it. By default that is the administrator. */
export class User extends Scene {
  /** Without a token, this is an anonymous caller. */
  as(token = '') {
    return new User(this.t, this.node, this.namespace, token);
  }

  in(namespace) {
    return new User(this.t, this.node, namespace, this.token);
  }

  on(node) {
    return new User(this.t, node, this.namespace, this.token);
  }

  /**
   * Returns an answer whose body is not read yet: a stream, or an upgrade. The
   * options are those of `https.request`, so they may have a certificate.
   */
  open(path, { body, headers, ...options } = {}) {
    return inTime(new Promise((resolve, reject) => {
      request(this.url(path), {
        agent: false,
        headers: { 'content-type': 'application/json', ...bearer(this.token), ...headers },
        ...options,
      }, resolve).on('upgrade', resolve).on('error', reject).end(JSON.stringify(body));
    }), path);
  }

  /** Returns the answer, with `username` and the sorted `groups` if there are any. */
  async whoami(headers) {
    const answer = await this.http('POST', whoamiPath, whoamiBody, headers);
    const user = answer.body.status?.userInfo;
    return { ...answer, username: user?.username, groups: user?.groups.sort() };
  }

  /** Asks `can-i` about a right with one verb. */
  async can(right, headers) {
    const [verb, path, name] = right.split(' ');
    const [resource, subresource] = path.split('/');
    const { namespace } = this;
    const spec = resource
      ? { resourceAttributes: { namespace, verb, group: groupOf(path), resource, subresource, name } }
      : { nonResourceAttributes: { verb, path } };
    const apiVersion = 'authorization.k8s.io/v1';
    const answer = await this.http('POST', `/apis/${apiVersion}/selfsubjectaccessreviews`,
      { apiVersion, kind: 'SelfSubjectAccessReview', spec }, headers);
    return has(answer, { status: 201 }).body.status.allowed;
  }

  askToken(account, spec = {}) {
    return this.http('POST', `${this.pathOf('ServiceAccount', account)}/token`, { spec });
  }

  async tokenFor(account, expirationSeconds) {
    return has(await this.askToken(account, { expirationSeconds }), { status: 201 })
      .body.status.token;
  }

  /** Waits until all changes of rights so far are in effect. A node applies them in order. */
  async settle() {
    const admin = new User(this.t, this.node, 'settled');
    const name = randomUUID();
    await admin.create('RoleBinding', name, bindingOf('ClusterRole', 'cluster-admin', named('User', name)));
    await until(() => admin.can('get channels', { 'impersonate-user': name }));
  }

  /** Makes a role of this `kind` and its binding, both with this name. */
  async grant(name, subject, rights, kind = 'Role') {
    await this.create(kind, name, { rules: rights.map(ruleOf) });
    await this.create(`${kind}Binding`, name, bindingOf(kind, name, subject));
    await this.settle();
  }

  /** Makes a ServiceAccount with these rights, and returns it as a user. */
  async account(name, rights = [], kind = 'Role') {
    const subject = { kind: 'ServiceAccount', namespace: this.namespace, name };
    await this.create('ServiceAccount', name);
    await (rights.length > 0 ? this.grant(name, subject, rights, kind) : this.settle());
    return Object.assign(this.as(await this.tokenFor(name)),
      { subject, name: `system:serviceaccount:${this.namespace}:${name}` });
  }

  /** Waits until an object has a condition that fits. */
  becomes(kind, name, condition) {
    return until(() => this.get(this.pathOf(kind, name)),
      { status: { conditions: (all) => all?.some((x) => fits(x, condition)) } });
  }

  /** Waits for a line of the audit log that fits, and returns it. */
  audited(pattern, file) {
    return until(() => this.node.audit(file).find((x) => fits(x, pattern)), pattern);
  }
}
