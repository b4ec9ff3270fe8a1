// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How queues and exchanges are connected.

import { world } from './live';
import { type Binding, type Item, type Reference, keyOf, keyOfLog, shownName } from './model';

const setting = (x: Item, name: string) => x.object.metadata.annotations?.[`amqp.eventd.dev/${name}`];

let index = { items: [] as Item[], objects: new Map<string, string>(), shown: new Map<string, string>() };

function names() {
  const { items } = world;
  if (index.items !== items) {
    const renamed = items.filter((x) => shownName(x) !== x.name);
    index = {
      items, objects: new Map(renamed.map((x) => [keyOf(x.ns, x.kind.name, shownName(x)), x.name])),
      shown: new Map(renamed.map((x) => [keyOf(x.ns, x.kind.name, x.name), shownName(x)])),
    };
  }
  return index;
}

/** Finds the object for a name in AMQP. */
export const amqpRef = (ns: string, name: string, kind = 'Channel'): Reference => (
  { kind, name: names().objects.get(keyOf(ns, kind, name)) ?? name });

/** The reverse. Any other object keeps its name. */
export const amqpNameOf = (ns: string, to: Reference) => names().shown.get(keyOf(to.namespace || ns, to.kind, to.name)) ?? to.name;

/** Returns the bindings that lead to a queue or an exchange. */
export const bindingsOf = (x: Item): Binding[] => (
  x.kind.role === 'queue' ? x.object.spec?.bindings ?? [] : JSON.parse(x.kind.id === 'channels' && setting(x, 'bindings') || '[]'));

export function alternateOf(x: Item) {
  const name = setting(x, 'alternate-exchange');
  return name ? amqpRef(x.ns, name) : undefined;
}

/** The default exchange leads to the queue that the key names. */
export function deadLettersOf({ ns, figures, object: { spec } }: Item) {
  const [exchange, key] = ['dead-letter-exchange', 'dead-letter-routing-key'].map((x) => figures.settings?.[x] ?? spec?.arguments?.[`x-${x}`]);
  return exchange ? amqpRef(ns, String(exchange)) : key ? amqpRef(ns, String(key), 'Queue') : undefined;
}

/** Returns the keys of the channels that a Subscription, Trigger, queue or exchange gets its events from. */
export const inputsOf = (x: Item) => x.kind.role === 'subscription' ? [keyOfLog(x)]
  : [...new Set(bindingsOf(x).map((y) => y.exchange))].map((name) => keyOf(x.ns, 'Channel', amqpRef(x.ns, name).name));
