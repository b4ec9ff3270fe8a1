// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Explains the fields of a kind, from the server's OpenAPI.

import { useState } from 'preact/hooks';

import { json } from './api';
import { type Kind, apiOf } from './model';
import { usePoll } from './state';
import { Await, Card } from './ui';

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

export function Reference({ kind }: { kind: Kind }) {
  const schemas = usePoll(kind.id, async () => (
    await json<{ components: { schemas: Record<string, Schema> } }>(`openapi/v3/${apiOf(kind)}`)).components.schemas, 0);
  function show(all: Record<string, Schema>) {
    const { description, properties } = Object.entries(all).find(([name]) => name.endsWith(`.${kind.name}`))?.[1] ?? {};
    const { apiVersion, kind: name, status, ...written } = properties ?? {};
    return <><p>{description}</p><Fields of={{ properties: written }} all={all} /></>;
  }
  return <Card title={`${kind.name} fields`}><div class="padded fields"><Await of={schemas}>{show}</Await></div></Card>;
}
