// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Stores a sender's secret as `eventctl create webhooksource` does: in a Secret that the source owns.

import { request } from './api';
import type { Manifest } from './model';

export const secretRefOf = (source: string) => ({ secretKeyRef: { name: `${source}-webhook`, key: 'secret' } });

const base64 = (text: string) => btoa(Array.from(new TextEncoder().encode(text), (x) => String.fromCharCode(x)).join(''));

/** Checks that the secret can be stored, before anything is written. Returns the function that stores it. */
export async function prepareSecret(ns: string, source: Manifest, secret: string) {
  const { name, key } = source.spec!.secretToken!.secretKeyRef;
  const all = `api/v1/namespaces/${encodeURIComponent(ns)}/secrets`;
  const own = `${all}/${encodeURIComponent(name)}`;
  // A user may be allowed to create Secrets, but not to read them.
  const found = await request(own, { allow: [403, 404] });
  const old = found.ok ? await found.json() as Manifest & { data?: object } : undefined;
  const owner = old?.metadata.ownerReferences?.[0];
  if (old && (owner?.kind !== 'WebhookSource' || owner.name !== source.metadata.name))
    throw new Error(`The Secret ${name} exists, and does not belong to this source. To use it, leave the secret empty, and name it in the YAML.`);
  return async ({ metadata: { uid } }: Manifest) => {
    const data = { [key]: base64(secret) };
    if (owner?.uid === uid)
      return request(own, { method: 'PUT', body: { ...old, data: { ...old!.data, ...data } } });
    // An earlier source of this name has left it, so it may be deleted at any moment.
    if (old)
      await request(own, { method: 'DELETE', allow: [404] });
    const ownerReferences = [{ apiVersion: 'eventd.dev/v1', kind: 'WebhookSource', name: source.metadata.name, uid }];
    return request(all, { method: 'POST', body: { apiVersion: 'v1', kind: 'Secret', metadata: { name, ownerReferences }, data } });
  };
}
