// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren as Children } from 'preact';

import { count } from './format';
import { go, here, route } from './state';
import { Empty, Icon } from './ui';

export interface Column<T> {
  title: string;
  /** It replaces the title in a `Table`. */
  head?: Children;
  cell: (row: T) => Children;
  /** In a `List`, it makes the column sortable. */
  value?: (row: T) => string | number | undefined;
  /** Classes: `number`, `wide` (takes the rest, and is cut), `extra` (not in a narrow window). */
  look?: string;
}

interface Props<T> {
  rows: T[];
  columns: Column<T>[];
  keyOf?: (row: T) => string | number;
  /** Where a click on the row leads. For the keyboard, a cell needs the same link. */
  linkOf?: (row: T) => string;
  heading?: (column: Column<T>) => Children;
}

export function Table<T>({ rows, columns, keyOf, linkOf, heading = (x) => x.head ?? x.title }: Props<T>) {
  function open(event: MouseEvent, row: T) {
    if (linkOf && !(event.target as Element).closest('a, button, dialog') && !String(getSelection()))
      go(linkOf(row));
  }
  return (
    <div class="scroll" tabIndex={linkOf ? undefined : 0}>
      <table class={linkOf && 'linked'}>
        <thead><tr>{columns.map((x) => <th scope="col" class={x.look}>{heading(x)}</th>)}</tr></thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={keyOf?.(row) ?? i} onClick={(event) => open(event, row)}>
              {columns.map((x) => <td class={x.look}>{x.cell(row)}</td>)}
            </tr>))}
        </tbody>
      </table>
    </div>);
}

export const Search = () => (
  <label class="search">
    <Icon name="search" />
    <input type="search" aria-label="Search" placeholder="Search  ( / )" key={route().page + route().name}
      defaultValue={route().query.q}
      onInput={(event) => location.replace(here({ q: event.currentTarget.value, page: '' }))} />
  </label>);

export const isWanted = (text: string, search = '') => text.toLowerCase().includes(search.trim().toLowerCase());

const pageRows = 50;
const collator = new Intl.Collator('en', { numeric: true });

function sorted<T>(rows: T[], { value }: Partial<Column<T>> = {}, sign: number) {
  return !value ? rows : rows.map((row) => ({ row, by: value(row) ?? -1 }))
    .sort(({ by: a }, { by: b }) => sign * (
      typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b))))
    .map((x) => x.row);
}

/** A table of any length. Its search, order and page are in the address. */
export function List<T>({ rows, textOf, empty, ...rest }: Props<T> & {
  textOf: (row: T) => string; empty: Children;
}) {
  const { q, sort = '', page = '1' } = route().query;
  const found = sorted(q ? rows.filter((x) => isWanted(textOf(x), q)) : rows,
    rest.columns.find((x) => x.title === sort.replace(/^-/, '')), sort.startsWith('-') ? -1 : 1);
  const pages = Math.ceil(found.length / pageRows);
  const at = Math.max(1, Math.min(parseInt(page) || 1, pages));
  const shown = found.slice((at - 1) * pageRows, at * pageRows);
  function heading({ title, value, look }: Column<T>) {
    const [first, second] = look?.includes('number') ? [`-${title}`, title] : [title, `-${title}`];
    const arrow = { [title]: ' ↑', [`-${title}`]: ' ↓' }[sort];
    return value ? <a href={here({ sort: sort === first ? second : first, page: '' })}>{title}{arrow}</a> : title;
  }
  return (
    <section class="card">
      {rows.length > 0 && <header>
        <Search /><span class="muted">{q && `${count(found.length)} of `}{count(rows.length)} in total</span>
      </header>}
      {shown.length > 0 && <Table {...rest} rows={shown} heading={heading} />}
      {rows.length === 0 ? empty : !shown.length && <Empty icon="search" title="Nothing matches your search" />}
      {pages > 1 && <footer>
        <span>{count((at - 1) * pageRows + 1)}–{count((at - 1) * pageRows + shown.length)} of {count(found.length)}</span>
        <div class="row">
          {at > 1 && <a class="button small" href={here({ page: at - 1 })}>Previous</a>}
          {at < pages && <a key="next" class="button small" href={here({ page: at + 1 })}>Next</a>}
        </div>
      </footer>}
    </section>);
}
