// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The graph of a namespace. It is laid out again only when its shape changes.

import dagre from '@dagrejs/dagre';
import { useMemo } from 'preact/hooks';

import { compact, count, cut, perSecond } from './format';
import { scopeName } from './lists';
import { logs, rateOf, withRole, world } from './live';
import {
  type Destination, type Item, type Tone, keyOf, keyOfItem, keyOfLog, linkTo, logOf, referenceOf, urgency,
} from './model';
import { FirstSteps } from './overview';
import { kindByName } from './session';
import { everywhere, link, route } from './state';
import { Search, isWanted } from './table';
import { Empty, type IconName, Loading, Notice, Page, icons } from './ui';

interface Box {
  icon: IconName; name: string; note: string; noteLength: number; tone: Tone; href?: string; title?: string;
}
interface Arrow { from: string; to: string; rate?: number; label?: string; tone?: Tone | false }
interface Graph { boxes: Map<string, Box>; arrows: Arrow[] }

/** Nobody can read a larger graph, and its layout would block the page. */
const drawnMax = 60;
const boxHeight = 52;
const nameMax = 26;

/** It leaves room for the figures, so that the layout stays as they change. */
const widthOf = ({ name, noteLength }: Box) => 56 + Math.max(7.4 * Math.min(name.length, nameMax), 5.7 * Math.min(noteLength, 32));

function boxOf(x: Item): Box {
  const { tone, label, detail, tab } = x.health;
  const figure = x.kind.role === 'log' ? perSecond(rateOf(x, 'endOffset'))
    : x.figures.lag ? `lag ${compact(x.figures.lag)}` : '';
  return {
    icon: x.kind.role!, name: x.name, tone, href: linkTo(x, { tab }),
    noteLength: x.kind.name.length + (x.kind.role === 'group' || x.kind.role === 'source' && urgency(x.health) > 1 ? 0 : 9),
    note: [x.kind.name, urgency(x.health) < 2 ? label : figure].filter(Boolean).join(' · '),
    title: `${x.kind.name} ${x.ns}/${x.name}: ${detail ?? label}`,
  };
}

/** Adds the box of a destination, and returns its key. */
function addTarget({ boxes }: Graph, known: Map<string, Item>, ns: string, to: Destination) {
  const ref = referenceOf(to);
  if (!ref) {
    const [, host, path] = (to.uri ?? '').match(/^(?:\w+:\/\/)?(?:[^/]*@)?([^/?]*)([^?]*)/)!;
    const [name, note] = path.length > 1 ? [path, host] : [host, 'URL'];
    boxes.set(`url ${to.uri}`, boxes.get(`url ${to.uri}`) ?? {
      icon: 'url', name, note, noteLength: note.length, tone: 'idle', title: to.uri,
    });
    return `url ${to.uri}`;
  }
  const key = keyOf(ref.namespace || ns, ref.kind, ref.name);
  const [item, kind] = [known.get(key), kindByName(ref.kind, ref.apiVersion)];
  boxes.set(key, item ? boxOf(item) : {
    icon: kind?.role ?? 'objects', name: ref.name, note: ref.kind, noteLength: ref.kind.length, tone: 'idle',
    href: kind && link([ref.namespace || ns, kind.id, ref.name]),
  });
  return key;
}

function graphOf(items: Item[]) {
  const graph: Graph = { boxes: new Map(), arrows: [] };
  const known = new Map([...logs(), ...withRole('group')].map((x) => [keyOfItem(x), x]));
  for (const x of items) {
    const from = known.has(keyOfItem(x)) ? keyOfItem(x) : x.object.metadata.uid;
    const { spec } = x.object;
    const tone = x.health.tone === 'bad' && 'bad';
    const connect = (to: Destination | undefined, more: Partial<Arrow>) => (
      (to?.uri || referenceOf(to)) && graph.arrows.push({ from, to: addTarget(graph, known, x.ns, to!), ...more }));
    graph.boxes.set(from, boxOf(x));
    connect(spec?.sink, { rate: rateOf(x, 'events'), tone });
    if (x.kind.role !== 'subscription')
      continue;
    const [delivered, dead, failures] = [rateOf(x, 'delivered'), rateOf(x, 'deadLettered'), rateOf(x, 'attemptsFailed')];
    const log = addTarget(graph, known, x.ns, { ref: logOf(x) });
    graph.arrows.push({ from: log, to: from, rate: delivered === undefined ? undefined : delivered + dead! });
    connect(spec?.subscriber, tone && failures ? { rate: failures, label: 'fail', tone } : { rate: delivered, tone });
    connect(spec?.reply, { label: 'replies' });
    connect(spec?.delivery?.deadLetterSink ?? known.get(keyOfLog(x))?.object.spec?.delivery?.deadLetterSink,
      { rate: dead, label: 'dead', tone: !!dead && 'warn' });
  }
  return graph;
}

function layOut({ boxes, arrows }: Graph) {
  const plan = new dagre.graphlib.Graph({ multigraph: true })
    .setGraph({ rankdir: 'LR', nodesep: 52, edgesep: 20, ranksep: 24, marginx: 16, marginy: 28 });
  for (const [key, box] of boxes)
    plan.setNode(key, { width: widthOf(box), height: boxHeight });
  arrows.forEach((x, i) => plan.setEdge(x.from, x.to, { width: x.label ? 64 : 38, height: 20, labelpos: 'c' }, String(i)));
  dagre.layout(plan);
  return plan;
}

type Plan = ReturnType<typeof layOut>;

function Edge({ arrow, plan, name }: { arrow: Arrow; plan: Plan; name: string }) {
  const { points, x, y } = plan.edge({ v: arrow.from, w: arrow.to, name });
  const [from, to] = [plan.node(arrow.from), plan.node(arrow.to)];
  const sign = from.x < to.x ? 1 : -1;
  const [start, tip] = [from.x + sign * from.width / 2, to.x - sign * to.width / 2];
  // A short edge is one curve, and has its label on the way.
  const isShort = points.length === 3 && sign > 0;
  const way = [{ x: start, y: from.y }, ...isShort ? [] : points.slice(1, -1), { x: tip - sign * 5, y: to.y }];
  const path = way.map((p, i) => {
    const middle = i && (way[i - 1].x + p.x) / 2;
    return i ? `C${middle} ${way[i - 1].y} ${middle} ${p.y} ${p.x} ${p.y}` : `M${p.x} ${p.y}`;
  }).join('');
  const text = [arrow.rate !== undefined && perSecond(arrow.rate), arrow.label].filter(Boolean).join(' ');
  const width = text.length * 6.2 + 12;
  return (
    <g class={`edge ${arrow.tone || ''} ${arrow.rate ? 'busy' : ''}`}>
      <path d={path} />
      <path class="tip" d={`M${tip} ${to.y}l${-7 * sign} -4v8z`} />
      {text && <g transform={`translate(${isShort ? (start + tip) / 2 - 2 : x} ${isShort ? (from.y + to.y) / 2 : y})`}>
        <rect x={-width / 2} y={-9} width={width} height={18} rx={9} /><text y={4}>{text}</text>
      </g>}
    </g>);
}

const Node = ({ box, at }: { box: Box; at: dagre.Node }) => (
  <a href={box.href} class={`box ${box.tone} is-${box.icon}`} aria-label={box.title ?? `${box.note} ${box.name}`}>
    <g transform={`translate(${at.x - at.width / 2} ${at.y - boxHeight / 2})`}>
      <title>{box.title}</title>
      <rect width={at.width} height={boxHeight} rx={9} />
      <rect class="chip" x={9} y={11} width={30} height={30} rx={7} />
      <path d={icons[box.icon]} transform="translate(15 17) scale(.75)" />
      <text x={47} y={23}>{cut(box.name, nameMax)}</text>
      <text x={47} y={39} class="note">{cut(box.note, Math.floor((at.width - 50) / 5.2))}</text>
    </g>
  </a>);

function Drawing({ graph }: { graph: Graph }) {
  const shape = JSON.stringify([[...graph.boxes].map(([key, x]) => [key, widthOf(x)]), graph.arrows.map((x) => [x.from, x.to])]);
  const plan = useMemo(() => layOut(graph), [shape]);
  const { width = 0, height = 0 } = plan.graph();
  return (
    <div class="canvas">
      <svg viewBox={`0 0 ${width} ${height}`} style={{ minWidth: `${width * 0.7}px`, maxWidth: `${width * 1.1}px` }}>
        {graph.arrows.map((x, i) => <Edge arrow={x} plan={plan} name={String(i)} />)}
        {[...graph.boxes].map(([key, box]) => <Node key={key} box={box} at={plan.node(key)} />)}
      </svg>
    </div>);
}

export function Flow() {
  const { ns, query } = route();
  // An object is also found by its neighbours, so a search shows what is around a name.
  const found = !query.q ? world.items : world.items.filter(({ ns: own, name, object: { spec } }) => isWanted(
    JSON.stringify([`${own}/${name}`, spec?.channel?.name, spec?.broker, spec?.subscriber, spec?.sink]), query.q));
  const weight = (x: Item) => 2 * urgency(x.health) + (x.kind.role === 'log' ? 1 : 0);
  const drawn = found.length > drawnMax ? found.toSorted((a, b) => weight(a) - weight(b)).slice(0, drawnMax) : found;
  return (
    <Page title="Flow" above={scopeName()}>
      {drawn.length < found.length && <Notice tone="info">
        This shows {drawn.length} of {count(found.length)} objects, those in trouble first.
        Search for a name{ns === everywhere && ', or choose a namespace'}.
      </Notice>}
      {!world.isLoaded ? <Loading /> : world.items.length === 0 ? !world.error && <FirstSteps /> : (
        <section class="card">
          <header>
            <Search />
            <div class="row">
              {[['accent', 'flowing'], ['edge', 'idle'], ['amber', 'dead letters'], ['red', 'failing']].map(([colour, label]) => (
                <span class="legend"><i style={{ background: `var(--${colour})` }} />{label}</span>))}
            </div>
          </header>
          {drawn.length ? <Drawing graph={graphOf(drawn)} /> : <Empty icon="search" title="Nothing matches your search" />}
        </section>)}
    </Page>);
}
