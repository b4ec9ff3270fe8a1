// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How queues and exchanges are connected.

import { world } from './live';
import { type Binding, type Item, type Reference, keyOf, keyOfLog, shownName } from './model';

const setting = (x: Item, name: string) => x.object.metadata.annotations?.[`amqp.eventd.dev/${name}`];

let index = { items: [] as Item[], names: new Map<string, string>() };

/** Finds the object for a name in AMQP. */
export function amqpRef(ns: string, name: string, kind = 'Channel'): Reference {
  const { items } = world;
  if (index.items !== items)
    index = { items, names: new Map(items.map((x) => [keyOf(x.ns, x.kind.name, shownName(x)), x.name])) };
  return { kind, name: index.names.get(keyOf(ns, kind, name)) ?? name };
}

/** Returns the bindings that lead to a queue or an exchange. */
export const bindingsOf = (x: Item): Binding[] => (
  x.kind.role === 'queue' ? x.object.spec?.bindings ?? [] : JSON.parse(x.kind.id === 'channels' && setting(x, 'bindings') || '[]'));

export function alternateOf(x: Item) {
  const name = setting(x, 'alternate-exchange');
  return name ? amqpRef(x.ns, name) : undefined;
}

/** The default exchange leads to the queue that the key names. */
export function deadLettersOf({ ns, object: { spec } }: Item) {
  const { 'x-dead-letter-exchange': exchange, 'x-dead-letter-routing-key': key } = spec?.arguments ?? {};
  return exchange ? amqpRef(ns, String(exchange)) : key ? amqpRef(ns, String(key), 'Queue') : undefined;
}

/** Returns the keys of the channels that a Subscription, Trigger, queue or exchange gets its events from. */
export const inputsOf = (x: Item) => x.kind.role === 'subscription' ? [keyOfLog(x)]
  : [...new Set(bindingsOf(x).map((y) => y.exchange))].map((name) => keyOf(x.ns, 'Channel', amqpRef(x.ns, name).name));
