# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Bar charts as SVG."""

from xml.sax.saxutils import escape

from .report import plain

COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7"]  # For all eyes.
GREY = "#747c86"  # As readable on a white page as on a dark one.
NAMES, PANEL, BAR, LINE = 170, 220, 140, 30  # Unit: pixels.


def text(x, y, words, anchor="middle", more=""):
    return (f'<text x="{x:.1f}" y="{y:.1f}" text-anchor="{anchor}" {more}>'
            f"{escape(words)}</text>")


def bars(title, note, panels):
    """`panels` maps each heading to values by name. Each panel has its own
    scale, and its first bar stands out."""
    names = list(dict.fromkeys(name for x in panels.values() for name in x))
    tops = {name: 66 + LINE * i for i, name in enumerate(names)}
    width, height = NAMES + PANEL * max(3, len(panels)), 96 + LINE * len(names)
    bold = 'font-weight="bold"'
    out = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" '
           f'height="{height}" viewBox="0 0 {width} {height}" role="img" '
           f'font-family="sans-serif" font-size="14" fill="{GREY}">',
           f"<title>{escape(title)}</title>",
           text(0, 20, title, "start", f'{bold} font-size="16"'),
           text(0, height - 8, note, "start", 'font-size="12"'),
           *(text(0, y + 16, name, "start") for name, y in tops.items())]
    for i, (heading, values) in enumerate(panels.items()):
        x = NAMES + PANEL * i
        out.append(text(x, 54, heading, "start"))
        for name, value in values.items():
            y, length = tops[name], BAR * value / max(1, *values.values())
            colour = COLOURS[0] if name == names[0] else GREY
            out += [f'<rect x="{x}" y="{y}" width="{length:.1f}" height="22" '
                    f'rx="2" fill="{colour}"/>',
                    text(x + length + 6, y + 16, plain(value), "start", bold)]
    return "\n".join([*out, "</svg>", ""])
