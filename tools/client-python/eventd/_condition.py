# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Publishes events only if nothing has happened since a read."""

import re
from collections.abc import Iterable
from dataclasses import dataclass

from ._cluster import Cluster
from ._errors import error_of
from ._event import Event
from ._omissions import Omissions
from ._publish import Published, post_events, published_of

_HEADERS = ("eventd-if-unchanged-from", "eventd-conflict-filter")


@dataclass(frozen=True)
class Condition:
    """Holds while no event at `unchanged_from` or later matches `filter`."""

    unchanged_from: str  # "EPOCH:OFFSET" of the first event not seen.
    filter: str | None = None  # By default, the subjects of the new events.


def _headers_of(condition: Condition) -> dict[str, str]:
    if not (isinstance(condition, Condition) and condition.unchanged_from):
        raise TypeError("publish_if takes a Condition, as from history()")
    values = condition.unchanged_from, condition.filter
    headers = {name: x for name, x in zip(_HEADERS, values) if x}
    if any(re.search(r"[\x00-\x08\n-\x1f\x7f]", x) for x in headers.values()):
        raise ValueError("a condition must be one line of text")
    return headers


async def publish_if(cluster: Cluster, path: str, condition: Condition,
                     events: Event | Iterable[Event],
                     timeout: float | None) -> Published:
    request, count = post_events(path, events, _headers_of(condition))
    # eventd answers 202 if an earlier attempt was stored. So a 412 is certain,
    # even after an attempt without an answer.
    request.accepts = lambda x: (
        x.status == 412 and error_of(412, x.body).type == "condition_failed")
    answer = (await cluster.ask(request, timeout)).checked()
    Omissions(f"{path}/events").note_headers(answer.headers)
    return published_of(answer, count)
