// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Keeps the objects of one kind up to date. A watch would not do, because it does not
// tell of new figures. So the console reads the list again and again, a long one seldom.
// In between it reads the list's table, which is 20 times shorter, to see what has changed.

import { Pace, json } from './api';
import { type Item, type Kind, type Manifest, itemOf, pathOf } from './model';

/** A list ends here, and the page says so. */
export const objectsMax = 50_000;

/** So many changed objects are fetched after one table. The others wait for the next table or list. */
const changedMax = 20;

export const asTable = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' };

interface List { items: Manifest[]; metadata: { continue?: string } }

export interface Table<Row = object> {
  columnDefinitions: { name: string; type: string; priority: number }[];
  rows?: ({ cells: (string | number | null)[] } & Row)[];
  metadata: { continue?: string };
}

/** Returns the names whose rows differ from the objects. Several namespaces may have the same name. */
function changedNames({ columnDefinitions, rows }: Table, items: Item[]) {
  const surplus = new Map<string, number>();
  function add(n: number, [name, ready, failed, delivery]: unknown[]) {
    const key = [name, ready === 'True', Number(failed ?? 0), delivery].join('/');
    surplus.set(key, (surplus.get(key) ?? 0) + n);
  }
  const places = ['Name', 'Ready', 'Failed', 'Delivery'].map((title) => columnDefinitions.findIndex((x) => x.name === title));
  for (const { cells } of rows ?? [])
    add(1, places.map((i) => cells[i]));
  for (const { name, object, figures } of items)
    add(-1, [name, object.status?.conditions?.find((x) => x.type === 'Ready')?.status, figures.failed, figures.delivery]);
  return [...new Set([...surplus].flatMap(([key, n]) => n ? key.split('/')[0] : []))];
}

/** The order of the server's lists. */
const byName = (a: Item, b: Item) => (a.ns === b.ns ? a.name < b.name : a.ns < b.ns) ? -1 : 1;

export class Listing {
  items: Item[] = [];
  isCut = false;
  readonly whole = new Pace(40_000);
  private table = new Pace(20_000);
  private reads = 0;

  constructor(private kind: Kind, private ns: string) {}

  /** Returns the objects that it has read anew. */
  async update(isForced: boolean) {
    const { kind, whole, table } = this;
    const path = pathOf(kind, this.ns), query = { limit: objectsMax };
    const itemsOf = (list: List) => list.items.map((x) => itemOf(kind, x));
    // The second read does not wait, because a rate needs two.
    if (this.reads < 2 || whole.isDue || whole.pauseMs < 2000) {
      const list: List = JSON.parse(await whole.read(path, { query }));
      [this.items, this.isCut] = [itemsOf(list), !!list.metadata.continue];
      ++this.reads;
      return this.items;
    }
    // The table of replays has other columns, so each row would look changed.
    if (kind.id === 'replays' || (!table.isDue && !isForced))
      return [];
    const rows = JSON.parse(await table.read(path, { query: { ...query, includeObject: 'None' }, headers: asTable }));
    const fresh: Item[] = [];
    for (const name of changedNames(rows, this.items).slice(0, changedMax)) {
      const found = itemsOf(await json<List>(path, { query: { fieldSelector: `metadata.name=${name}` } }));
      this.items = [...this.items.filter((x) => x.name !== name), ...found].sort(byName);
      fresh.push(...found);
    }
    return fresh;
  }
}
