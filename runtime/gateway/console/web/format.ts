// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Numbers and times as people read them.

const whole = new Intl.NumberFormat('en');
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });

export const count = (n?: number) => n === undefined ? '–' : whole.format(n);
export const counted = (n = 0, noun: string) => `${count(n)} ${noun}${n === 1 ? '' : 's'}`;
export const compact = (n?: number) => n === undefined ? '–' : short.format(n >= 10 ? Math.round(n) : n);
export const perSecond = (n?: number) => n === undefined ? '–' : `${compact(n)}/s`;
export const cut = (text: string, max: number) => text.length > max ? `${text.slice(0, max - 1)}…` : text;
export const sum = (all: (number | undefined)[]) => all.reduce<number>((a, b) => a + (b ?? 0), 0);

/** Indents only short JSON. Deep nesting makes it up to a hundred times as long. */
export function indented(x: unknown) {
  const text = JSON.stringify(x) ?? '';
  return text && text.length <= 40_000 ? JSON.stringify(x, null, 2) : text;
}

export function bytes(n?: number) {
  if (n === undefined)
    return '–';
  const power = Math.max(0, Math.min(4, Math.floor(Math.log2(n) / 10)));
  return `${+(n / 1024 ** power).toFixed(1)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** Turns an ISO 8601 duration, such as `PT168H`, into words. Other text stays as it is. */
export function duration(text: string) {
  const parts = text.match(/^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?$/);
  if (!parts)
    return text;
  const units = [[86_400, 'day'], [3600, 'hour'], [60, 'minute'], [1, 'second']] as const;
  const seconds = sum(units.map(([size], i) => size * +(parts[i + 1] ?? 0)));
  const [size, unit] = units.find(([x]) => seconds % x === 0)!;
  return counted(seconds / size, unit);
}

/** Reads a quantity of Kubernetes, such as `10Gi`, `500M` or `1e3`. */
export function quantity(text = '0') {
  const [, digits, unit, isBinary] = text.match(/^(.*?)(?:([mkKMGTPE])(i)?)?$/)!;
  return +digits * (isBinary ? 1024 : 1000) ** (unit ? 'm KMGTPE'.indexOf(unit.replace('k', 'K')) - 1 : 0);
}

const clock = new Intl.DateTimeFormat('sv', { timeStyle: 'medium' });
const calendar = new Intl.DateTimeFormat('sv', { dateStyle: 'short' });

/** Returns the local time, with the date unless that is today. */
export function moment(time?: string | number) {
  const date = new Date(time ?? NaN);
  if (isNaN(+date))
    return '–';
  const day = calendar.format(date);
  return `${day === calendar.format() ? '' : `${day} `}${clock.format(date)}`;
}

/** Turns what `moment` returns, or an age such as `1h`, into a time that eventd takes. Other positions stay as they are. */
export function positionOf(text: string) {
  const [, n, unit] = text.trim().match(/^(\d{1,4})([smhd])$/) ?? [];
  if (unit)
    return new Date(Date.now() - 1000 * +n * { s: 1, m: 60, h: 3600, d: 86_400 }[unit]!).toJSON();
  const [, day = calendar.format(), time] = text.trim().match(/^(?:([\d-]{10}) +)?(\d\d:\d\d(?::\d\d)?)$/) ?? [];
  return time && new Date(`${day}T${time}`).toJSON() || text.trim();
}
