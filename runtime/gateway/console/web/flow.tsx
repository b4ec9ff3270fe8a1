// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The graph of a namespace. It is laid out again only when its shape changes.

import { Graph as Layout, layout } from '@dagrejs/dagre';
import { useMemo } from 'preact/hooks';

import { alternateOf, amqpRef, bindingsOf, deadLettersOf } from './bindings';
import { variable } from './chart';
import { FirstSteps } from './first_steps';
import { Outline } from './flow_outline';
import { compact, count, cut, perSecond, sum } from './format';
import { scopeAndAge } from './lists';
import { logs, rateOf, withRole, world } from './live';
import {
  type Destination, type Item, type Kind, type Reference, type Tone, keyOf, keyOfItem, keyOfLog, linkTo, logOf,
  referenceOf, shownName, urgency,
} from './model';
import { kindByName, session } from './session';
import { everywhere, link, route } from './state';
import { Search, isWanted } from './table';
import { Empty, type IconName, Loading, Notice, Page, icons } from './ui';

interface Box {
  icon: IconName; name: string; note: string; longestNote?: string; tone: Tone; href?: string; title?: string;
  isMissing?: boolean;
}
export interface Arrow { from: string; to: string; rate?: number; label?: string; tone?: Tone | false }
export interface Graph { boxes: Map<string, Box>; arrows: Arrow[] }

/** Nobody can read a larger graph, and its layout would block the page. */
const drawnMax = 60;
const boxHeight = 52;
const [nameMax, noteMax, keyMax] = [26, 32, 11];

const ruler = document.createElement('canvas').getContext('2d')!;

function measure(text: string, font: string) {
  ruler.font = `${font} ${variable('sans')}`;
  return Math.ceil(ruler.measureText(text).width);
}

/** It leaves room for the figures, so that the layout stays as they change. */
const widthOf = (x: Box) => 58 + Math.max(measure(cut(x.name, nameMax), '600 13px'), measure(cut(x.longestNote ?? x.note, noteMax), '11px'));

function boxOf(x: Item): Box {
  const { tone, label, detail, tab } = x.health;
  const figure = x.kind.role === 'log' ? perSecond(rateOf(x, 'endOffset'))
    : x.figures.pending ? `${compact(x.figures.pending)} pending` : x.figures.messages ? compact(x.figures.messages) : '';
  return {
    icon: x.kind.role ?? 'objects', name: shownName(x), tone, href: linkTo(x, { tab }),
    longestNote: x.kind.role === 'log' || x.kind.role === 'subscription' || x.kind.role === 'queue'
      ? `${x.kind.name} · ${urgency(x.health) < 2 ? label.replace(/\d/g, '0') : x.kind.role === 'subscription' ? '000 pending' : '00000/s'}` : undefined,
    note: [x.kind.name, urgency(x.health) < 2 ? label : figure].filter(Boolean).join(' · '),
    title: `${x.kind.name} ${x.ns}/${shownName(x)}: ${label}. ${detail ?? ''}`,
  };
}

/** Whether the console has listed all that could have this name. All kinds of channel share their names. */
function hasListed(ns: string, kind: Kind) {
  const namesakes = session.kinds.filter((x) => x.role && keyOf(ns, x.name, '') === keyOf(ns, kind.name, ''));
  return ['log', 'queue', 'group', 'transform'].includes(kind.role ?? '') && !world.isCut && !world.error
    && [ns, everywhere].includes(route().ns) && namesakes.every((x) => world.lists.has(x));
}

/** Returns the EventTransform that has this address, if any. */
function transformAt(uri = ''): Reference | undefined {
  const x = withRole('transform').find((y) => y.object.status?.address?.url === uri.replace(/\/$/, ''));
  return x && { kind: x.kind.name, namespace: x.ns, name: x.name };
}

/** Adds the box of a destination, and returns its key. */
function addTarget({ boxes }: Graph, known: Map<string, Item>, ns: string, to: Destination) {
  const ref = referenceOf(to) ?? transformAt(to.uri);
  if (!ref) {
    const [, host, path] = (to.uri ?? '').match(/^(?:\w+:\/\/)?(?:[^/]*@)?([^/?]*)([^?]*)/)!;
    const [name, note] = path.length > 1 ? [path, host] : [host, 'URL'];
    boxes.set(`url ${to.uri}`, boxes.get(`url ${to.uri}`) ?? { icon: 'url', name, note, tone: 'idle', title: to.uri });
    return `url ${to.uri}`;
  }
  const key = keyOf(ref.namespace || ns, ref.kind, ref.name);
  const kind = kindByName(ref.kind, ref.apiVersion);
  const item = known.get(key) ?? world.others.find((x) => x.kind === kind && keyOfItem(x) === key);
  // A built-in exchange has no Channel before its first use.
  const isMissing = kind && !ref.name.startsWith('amq.') && hasListed(ref.namespace || ns, kind);
  boxes.set(key, item ? boxOf(item) : {
    icon: kind?.role ?? 'objects', name: ref.name, isMissing,
    note: isMissing ? `${ref.kind} · Does not exist` : ref.kind, tone: isMissing ? 'bad' : 'idle',
    href: kind && link([ref.namespace || ns, kind.id, ref.name]),
  });
  return key;
}

function graphOf(items: Item[]) {
  const graph: Graph = { boxes: new Map(), arrows: [] };
  const known = new Map([...logs(), ...withRole('queue'), ...withRole('group'), ...withRole('transform')].map((x) => [keyOfItem(x), x]));
  for (const x of items) {
    const from = known.has(keyOfItem(x)) ? keyOfItem(x) : x.object.metadata.uid;
    const { spec } = x.object;
    // A subscription can be in trouble without its subscriber being the cause.
    const tone = x.health.tone === 'bad' && (x.kind.role !== 'subscription' || !!x.figures.failuresInRow) && 'bad';
    const connect = (to: Destination | undefined, more: Partial<Arrow>) => (
      (to?.uri || referenceOf(to)) && graph.arrows.push({ from, to: addTarget(graph, known, x.ns, to!), ...more }));
    graph.boxes.set(from, boxOf(x));
    connect(spec?.sink, { rate: rateOf(x, 'events'), tone });
    const bindings = bindingsOf(x);
    for (const exchange of [...new Set(bindings.map((y) => y.exchange))].slice(0, drawnMax)) {
      const own = bindings.filter((y) => y.exchange === exchange);
      const label = own.length > 1 ? `${own.length} bindings` : cut(own[0].routingKey ?? '', keyMax);
      graph.arrows.push({ from: addTarget(graph, known, x.ns, { ref: amqpRef(x.ns, exchange) }), to: from, label });
    }
    connect(alternateOf(x), { label: 'unrouted' });
    connect(deadLettersOf(x), { rate: rateOf(x, 'deadLettered'), label: 'DLQ', tone: !!rateOf(x, 'deadLettered') && 'warn' });
    if (x.kind.role !== 'subscription')
      continue;
    const [delivered, dead, failures] = [rateOf(x, 'delivered'), rateOf(x, 'deadLettered'), rateOf(x, 'attemptsFailed')];
    const log = addTarget(graph, known, x.ns, { ref: logOf(x) });
    graph.arrows.push({ from: log, to: from, rate: delivered === undefined ? undefined : sum([delivered, dead, rateOf(x, 'givenUp')]) });
    connect(spec?.subscriber, tone && failures ? { rate: failures, label: 'fail', tone } : { rate: delivered, tone });
    connect(spec?.reply, { label: 'replies' });
    connect(spec?.delivery?.deadLetterSink ?? known.get(keyOfLog(x))?.object.spec?.delivery?.deadLetterSink,
      { rate: dead, label: 'DLQ', tone: !!dead && 'warn' });
  }
  for (const x of graph.arrows) {
    if (graph.boxes.get(x.from)!.isMissing || graph.boxes.get(x.to)!.isMissing)
      x.tone = 'bad';
  }
  return graph;
}

function layOut({ boxes, arrows }: Graph, rankdir: 'LR' | 'TB') {
  const nodesep = boxes.size > 20 || rankdir === 'TB' ? 16 : 52;
  const plan = new Layout({ multigraph: true })
    .setGraph({ rankdir, nodesep, edgesep: 20, ranksep: 24, marginx: 16, marginy: 24 });
  for (const [key, box] of boxes)
    plan.setNode(key, { width: widthOf(box), height: boxHeight });
  arrows.forEach((x, i) => {
    const bend = arrows.some((y) => y !== x && y.from === x.from) ? 24 : 0;
    plan.setEdge(x.from, x.to, { width: (x.label ? 64 : 38) + bend, height: 24 + bend, labelpos: 'c' }, String(i));
  });
  layout(plan);
  return plan;
}

type Plan = ReturnType<typeof layOut>;

/** Events flow to the right. They flow down if that is the only way to fit the window. */
function bestPlan(graph: Graph, room: number) {
  const across = layOut(graph, 'LR');
  const down = across.graph().width! * 0.8 > room && layOut(graph, 'TB');
  return down && down.graph().width! < across.graph().width! ? down : across;
}

/** It is computed as `[along, across]` the flow. */
function Edge({ arrow, plan, name }: { arrow: Arrow; plan: Plan; name: string }) {
  const isDown = plan.graph().rankdir === 'TB';
  const turned = ({ x, y }: { x: number; y: number }) => isDown ? [y, x] : [x, y];
  const at = (along: number, across: number) => turned({ x: along, y: across }).join(' ');
  const edge = plan.edge({ v: arrow.from, w: arrow.to, name });
  const [from, to] = [arrow.from, arrow.to].map((x) => plan.node(x))
    .map((x) => [...turned(x), (isDown ? x.height : x.width) / 2]);
  const sign = from[0] < to[0] ? 1 : -1;
  const [start, tip] = [from[0] + sign * from[2], to[0] - sign * to[2]];
  const text = [arrow.rate !== undefined && perSecond(arrow.rate), arrow.label].filter(Boolean).join(' ');
  const width = text.length * 5.9 + 12;
  // Where edges fan out, their labels are at the far end, so that they do not overlap.
  const reach = (isDown ? 18 : width) / 2 + 9;
  const isShort = edge.points.length === 3 && sign > 0;
  const fansOut = isShort && plan.outEdges(arrow.from)!.length > 1;
  const label = fansOut ? [tip - reach, to[1]]
    : isShort ? [(start + tip) / 2 - 2, (from[1] + to[1]) / 2] : turned({ x: edge.x, y: edge.y });
  const between = fansOut ? [[tip - 1.8 * reach, to[1]]] : isShort ? [] : edge.points.slice(1, -1).map(turned);
  const way = [[start, from[1]], ...between, [tip - sign * 5, to[1]]];
  const path = way.map(([along, across], i) => {
    const middle = i && (way[i - 1][0] + along) / 2;
    return (i ? `C${at(middle, way[i - 1][1])} ${at(middle, across)} ` : 'M') + at(along, across);
  }).join('');
  return (
    <g class={`edge ${arrow.tone || ''} ${arrow.rate ? 'busy' : ''}`}>
      <path d={path} />
      <path class="tip" d={`M${at(tip, to[1])}l${at(-7 * sign, -4)} ${at(0, 8)}z`} />
      {text && <g transform={`translate(${at(label[0], label[1])})`}>
        <rect x={-width / 2} y={-9} width={width} height={18} rx={9} /><text y={4}>{text}</text>
      </g>}
    </g>);
}

const Node = ({ box, at }: { box: Box; at: { x: number; y: number; width: number } }) => (
  <a href={box.href} class={`box ${box.tone} is-${box.icon}`}>
    <g transform={`translate(${at.x - at.width / 2} ${at.y - boxHeight / 2})`}>
      <title>{box.title ?? `${box.note} ${box.name}`}</title>
      <rect width={at.width} height={boxHeight} rx={9} />
      <rect class="chip" x={9} y={11} width={30} height={30} rx={7} />
      <path d={icons[box.icon]} transform="translate(15 17) scale(.75)" />
      <text x={47} y={23}>{cut(box.name, nameMax)}</text>
      <text x={47} y={39} class="note">{cut(box.note, noteMax)}</text>
    </g>
  </a>);

function Drawing({ graph, room }: { graph: Graph; room: number }) {
  const shape = JSON.stringify([[...graph.boxes].map(([key, x]) => [key, widthOf(x)]), graph.arrows.map((x) => [x.from, x.to])]);
  const plan = useMemo(() => bestPlan(graph, room), [shape, room]);
  const { width = 0, height = 0 } = plan.graph();
  return (
    <div class="canvas">
      <svg viewBox={`0 0 ${width} ${height}`} style={{ minWidth: `${width * 0.65}px`, maxWidth: `${width * 1.1}px` }}>
        {graph.arrows.map((x, i) => <Edge arrow={x} plan={plan} name={String(i)} />)}
        {[...graph.boxes].map(([key, box]) => <Node key={key} box={box} at={plan.node(key)} />)}
      </svg>
    </div>);
}

function Picture({ graph }: { graph: Graph }) {
  const room = Math.round((document.querySelector('main')!.clientWidth - 56) / 50) * 50;
  return room < 600 ? <Outline graph={graph} /> : <Drawing graph={graph} room={room} />;
}

export function Flow() {
  const { ns, query } = route();
  // An object is also found by its neighbours, so a search shows what is around a name.
  const found = !query.q ? world.items : world.items.filter(({ ns: own, name, object: { spec } }) => isWanted(
    JSON.stringify([`${own}/${name}`, spec?.channel?.name, spec?.broker, spec?.subscriber, spec?.sink, spec?.name, spec?.bindings]), query.q));
  const weight = (x: Item) => 2 * urgency(x.health) + (x.kind.role === 'log' ? 1 : 0);
  const drawn = found.length > drawnMax ? found.toSorted((a, b) => weight(a) - weight(b)).slice(0, drawnMax) : found;
  return (
    <Page title="Flow" above={scopeAndAge()}>
      {drawn.length < found.length && <Notice tone="info">
        Showing {drawn.length} of {count(found.length)} objects, unhealthy ones first.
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
          {drawn.length ? <Picture graph={graphOf(drawn)} /> : <Empty icon="search" title="Nothing matches your search" />}
        </section>)}
    </Page>);
}
