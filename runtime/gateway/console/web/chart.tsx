// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';

import { bytes, compact, moment } from './format';
import type { Sample } from './timeline';
import { Card } from './ui';

/** `colour` names a variable of the style sheet. */
interface Line { name: string; label: string; colour: string }
type Format = (n?: number) => string;

/** Read at each drawing, so that the chart follows the theme. */
export const variable = (name: string) => getComputedStyle(document.body).getPropertyValue(`--${name}`);

function optionsOf(lines: Line[], format: Format, onPoint: (plot: uPlot) => void): uPlot.Options {
  const axis = { stroke: () => variable('muted'), font: `11px ${variable('sans')}`, ticks: { show: false } };
  return {
    width: 100, height: 160, padding: [10, 24, 0, 0], legend: { show: false },
    cursor: { y: false, drag: { x: false }, points: { size: 7 } },
    hooks: { setCursor: [onPoint], setData: [onPoint] },
    scales: {
      x: {
        range({ data: [times] }) {
          const last = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.min(times[0] ?? last, last - 30), last];
        },
      },
      y: { range: (_, __, max) => [0, Math.max(max * 1.2, 2)] },
    },
    axes: [
      {
        ...axis, size: 28, space: 64, grid: { show: false },
        // No date, and no seconds if the ticks are whole minutes.
        values: (_, all, __, ___, stepS) => all.map((x) => moment(x * 1000).slice(-8, stepS < 60 ? undefined : -3)),
      },
      {
        ...axis, size: 44, space: 30, values: (_, all) => all.map(format),
        ...format === bytes && { size: 64, incrs: Array.from({ length: 52 }, (_, i) => 2 ** i) },
        grid: { stroke: () => variable('line'), width: 1 },
      },
    ],
    series: [{}, ...lines.map(({ colour }) => ({
      stroke: () => variable(colour), fill: () => `${variable(colour)}14`, width: 1.75,
      points: { show: (plot: uPlot) => plot.data[0].length < 3, size: 5 },
    }))],
  };
}

/** The legend shows the newest values, or those below the pointer. */
export function Chart({ title, history, lines, format = compact }: {
  title: string; history: Sample[]; lines: Line[]; format?: Format;
}) {
  const box = useRef<HTMLDivElement>(null);
  const values = useRef<(HTMLElement | null)[]>([]);
  const plot = useRef<uPlot>(null);
  useEffect(() => {
    const tell = ({ cursor, data }: uPlot) => values.current.forEach((element, i) => (
      element?.replaceChildren(format(data[i + 1]?.[cursor.idx ?? data[0].length - 1] ?? undefined))));
    const made = plot.current = new uPlot(optionsOf(lines, format, tell), [[], ...lines.map(() => [])], box.current!);
    const observer = new ResizeObserver(([{ contentRect }]) => made.setSize({ width: contentRect.width, height: 160 }));
    observer.observe(box.current!);
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, []);
  // The first live sample has no rates yet, and would break the line.
  const shown = history.filter((x) => lines.some(({ name }) => x[name] !== undefined));
  useEffect(() => plot.current!.setData(
    [shown.map((x) => x.time), ...lines.map(({ name }) => shown.map((x) => x[name] ?? null))]));
  const legend = lines.map(({ label, colour }, i) => (
    <span class="legend">
      <i style={{ background: `var(--${colour})` }} /><b ref={(x) => void (values.current[i] = x)} /> {label}
    </span>));
  return <Card title={title} aside={legend}><div class="chart" ref={box} role="img" aria-label={`Chart: ${title}`} /></Card>;
}

export function Sparkline({ history, name }: { history: Sample[]; name: string }) {
  const values = history.slice(-30).flatMap((x) => x[name] ?? []);
  const max = Math.max(1, ...values);
  const points = values.map((x, i) => `${60 * i / Math.max(1, values.length - 1)},${17 - 15 * x / max}`);
  return <svg class="spark" viewBox="0 0 60 18" aria-hidden="true"><polyline points={points.join(' ')} /></svg>;
}
