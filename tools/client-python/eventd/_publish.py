# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Publishes events, and reads and changes those that wait for their time."""

import contextlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any
from uuid import UUID

from ._cluster import Cluster
from ._codec import encode, format_time
from ._errors import Error, OutcomeUnknown, error_of
from ._event import Event
from ._node import Answer, Request


@dataclass(frozen=True)
class Published:
    offset: int | None  # Of the first event. None while it waits, for example.
    count: int  # Events that were stored now.
    duplicates: int  # Events that the channel had already.
    deliver_at: datetime | None = None  # When events for later are due.
    replaced: int = 0  # Events that had waited under the same ids.


@dataclass(frozen=True)
class Scheduled:
    """An event that waits for its time."""

    id: str
    source: str
    type: str
    deliver_at: datetime
    subject: str | None = None
    event: Event | None = None  # Only from `get_scheduled`.


def _scheduled_of(item: dict[str, Any]) -> Scheduled:
    event = Event.from_dict(item["event"]) if "event" in item else None
    return Scheduled(item["id"], item["source"], item["type"],
                     datetime.fromisoformat(item["deliverAt"]),
                     item.get("subject"), event)


def _when(at: datetime | None,
          delay: float | timedelta | None) -> tuple[dict[str, str], bool]:
    """Returns the headers for a time or delay, and whether it is ahead."""
    if at is not None and delay is not None:
        raise ValueError("give a time in `at` or a `delay`, not both")
    if at is not None:
        if not isinstance(at, datetime):
            raise TypeError(f"at must be a datetime with a zone, not {at!r}")
        format_time(at)  # Refuses a time without a zone.
        # The offsets of some zones have seconds, which RFC 3339 has not.
        with contextlib.suppress(OverflowError):
            at = at.astimezone(timezone.utc)
            # eventd drops microseconds, which would make the event early.
            at += timedelta(microseconds=-at.microsecond % 1000)
        return ({"Eventd-Deliver-At": format_time(at)},
                at > datetime.now(timezone.utc))
    if delay is None:
        return {}, False
    seconds = delay.total_seconds() if isinstance(delay, timedelta) else delay
    if isinstance(seconds, bool) or not isinstance(seconds, (int, float)):
        raise TypeError(f"delay must be seconds or a timedelta, not {delay!r}")
    if not abs(seconds) < 1e12:
        raise ValueError(f"delay must be at most 10 years, not {delay}")
    seconds = max(seconds, 0)  # As a time in the past does, it means now.
    ms = -(-round(seconds * 1e6) // 1000)  # Rounds up, so it is never early.
    return {"Eventd-Delay": f"PT{ms // 1000}.{ms % 1000:03}S"}, ms > 0


def post_events(path: str, events: Event | Iterable[Event],
                headers: dict[str, str]) -> tuple[Request, int]:
    """Returns the request for all attempts, and the number of its events."""
    batch = list(events) if isinstance(events, Iterable) else [events]
    if not all(isinstance(x, Event) for x in batch):
        raise TypeError("publish takes an eventd.Event, or several")
    # With another time, the retry of a delayed event would be a new timer.
    is_delayed = "Eventd-Delay" in headers or "Eventd-Deliver-At" in headers
    now = {"time": format_time(datetime.now(timezone.utc))}
    body = encode([x.to_dict() if is_delayed or "eventdtime" in x.extensions
                   else now | x.to_dict() for x in batch])
    headers = {"Content-Type": "application/cloudevents-batch+json", **headers}
    return Request("POST", path, body=body, headers=headers), len(batch)


def published_of(answer: Answer, count: int) -> Published:
    header = answer.headers.get
    offset, due = header("eventd-offset"), header("eventd-deliver-at")
    return Published(int(offset) if offset else None,
                     int(header("eventd-count", count)),
                     int(header("eventd-duplicates", 0)),
                     datetime.fromisoformat(due) if due else None,
                     int(header("eventd-replaced", 0)))


async def publish(cluster: Cluster, path: str, events: Event | Iterable[Event],
                  at: datetime | None, delay: float | timedelta | None,
                  replace: bool, timeout: float | None) -> Published:
    when, is_ahead = _when(at, delay)
    if replace:
        if not when:
            raise ValueError("replace needs a time in `at`, or a `delay`")
        when["Eventd-Replace"] = "true"
    request, count = post_events(path, events, when)
    published = published_of(await cluster.ask(request, timeout), count)
    if is_ahead and not published.deliver_at:
        raise Error("not_scheduled", 501,
                    "the events were stored and are delivered now, because "
                    "the node is too old to keep them for later")
    return published


class Pages:
    """The list of the events that wait."""

    def __init__(self, cluster: Cluster, path: str) -> None:
        self._cluster, self._path = cluster, path
        self._query: Mapping[str, object] | None = {}

    async def next(self) -> list[Scheduled] | None:
        """Returns None after the last page."""
        if self._query is None:
            return None
        answer = await self._cluster.ask(
            Request("GET", self._path, self._query))
        page = answer.json()
        if page.get("next") == self._query:  # The list would never end.
            raise error_of(answer.status, answer.body)
        self._query = page.get("next")
        return [_scheduled_of(x) for x in page["items"]]


def _does_not_wait(answer: Answer) -> bool:
    if answer.status not in (404, 409):
        return False
    error = error_of(answer.status, answer.body)
    # An older node tells of another source only in its text.
    return (error.problem.get("field") == "id"
            and ', but one from "' not in error.detail)


async def ask_about(cluster: Cluster, method: str, path: str, id: str | UUID,
                    source: str) -> Scheduled | None:
    """Makes a request about one event. Returns None if that does not wait."""
    if not (isinstance(id, (str, UUID)) and isinstance(source, str)):
        raise TypeError("the id of an event must be a str or a UUID, and its "
                        "source a str")
    # A second "send now" could fire the next timer with this id.
    answer = await cluster.ask(Request(
        method, path, {"id": id, "source": source}, accepts=_does_not_wait,
        is_repeatable=method != "POST"))
    if answer.status == 404 and answer.is_repeat and method != "GET":
        raise OutcomeUnknown(
            "outcome-unknown", 504, "no such event waits now, but an attempt "
            "without an answer may have removed it")
    return _scheduled_of(answer.json()) if answer.status < 300 else None
