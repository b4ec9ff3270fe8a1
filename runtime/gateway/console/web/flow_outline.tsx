// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The graph as an indented list, for a screen that is too narrow for the drawing.

import { perSecond } from './format';
import type { Arrow, Graph } from './flow';
import { Icon } from './ui';

export function Outline({ graph: { boxes, arrows } }: { graph: Graph }) {
  const seen = new Set<string>();
  /** Only the first mention of a box lists where its events go, so a cycle ends. */
  function branch(key: string, via?: Arrow) {
    const box = boxes.get(key)!;
    const onward = arrows.filter((x) => x.from === key);
    const isRepeat = seen.has(key);
    seen.add(key);
    const label = [via?.rate !== undefined && perSecond(via.rate), via?.label].filter(Boolean).join(' ');
    return (
      <li class={via && `edge ${via.tone || ''} ${via.rate ? 'busy' : ''}`}>
        <div class={`step stored box ${box.tone} is-${box.icon}`} title={box.title}>
          <Icon name={box.icon} />
          <div>
            <a class="name block" href={box.href}>{box.name}</a>
            <small>{box.note}{isRepeat && onward.length > 0 && ' · continues above'}</small>
          </div>
          <small>{label}</small>
        </div>
        {!isRepeat && onward.length > 0 && <ul>{onward.map((x) => branch(x.to, x))}</ul>}
      </li>);
  }
  const keys = [...boxes.keys()];
  const starts = keys.filter((key) => !arrows.some((x) => x.to === key));
  return <ul class="tree outline">{[...starts, ...keys].map((key) => !seen.has(key) && branch(key))}</ul>;
}
