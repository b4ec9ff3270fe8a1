# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Reads the stored events of a channel, one page at a time."""

import re
from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass, replace
from types import EllipsisType

from ._cluster import Attempts, Cluster
from ._condition import Condition
from ._errors import Error, Gap, error_of
from ._event import Event
from ._node import Answer, Request
from ._omissions import Omissions

Subjects = str | Iterable[str] | EllipsisType  # `...` selects all events.

# No CESQL literal can have a single backslash before a quote, or at its end.
_LONE_BACKSLASH = re.compile(r"(?<!\\)((?:\\\\)*)\\(?='|\Z)")


def _quoted(text: str) -> str:
    """Returns a CESQL expression whose value is exactly this text."""
    inner, splits = _LONE_BACKSLASH.subn(r"\1', TRIM('\\ '), '",
                                         text.replace("'", "''"))
    return f"CONCAT('{inner}')" if splits else f"'{inner}'"


def _number(answer: Answer, header: str) -> int:
    try:
        return int(answer.headers[f"eventd-{header}"])
    except (KeyError, ValueError):
        raise error_of(answer.status, answer.body) from None


@dataclass(frozen=True)
class History:
    events: list[Event]
    condition: Condition  # Holds until the same read would find a newer event.
    removed: int  # Retention has removed up to so many events, of any subject.


@dataclass
class _Range:
    """The unread events of one partition."""

    partition: int | str | None = None
    epoch: int | None = None  # The first page tells what is not known yet.
    end: int | None = None
    next: int | None = None  # Without it, a read begins at `start`.
    start: str | None = None  # By default, the earliest event.
    last: int | None = None  # If it differs from that of the whole read.


class Reading:
    def __init__(self, cluster: Cluster, path: str, subject: Subjects,
                 filter: str | None, last: int | None) -> None:
        self._cluster, self._path, self._last = cluster, path, last
        self._filter = filter or None
        # A variable that was never set must not select all subjects.
        if not subject:
            raise ValueError(f"subject has no value, but is {subject!r}")
        if not isinstance(subject, EllipsisType):
            subjects = [subject] if isinstance(subject, str) else subject
            self._filter = f"subject IN ({', '.join(map(_quoted, subjects))})"
            if filter:
                self._filter += f" AND ({filter})"
        self._ranges: deque[_Range] = deque()
        self._omissions = Omissions(path)
        self._removed = 0
        self._must_be_whole = False

    async def history(self, start: str | None) -> History:
        """Reads all pages. It needs no `open`, which saves a request."""
        self._ranges.append(whole := _Range(start=start))
        if position := re.fullmatch(r"(\d+):(\d+)", str(start)):
            whole.epoch, whole.start = int(position[1]), position[2]
        self._must_be_whole = True
        events = []
        while (page := await self.next()) is not None:
            if self._removed and start != "earliest":
                raise Gap("offset_trimmed", 410,
                          "retention has removed the start of the history; "
                          'start="earliest" accepts that')
            events += page
        # A later page may have events that were published during the first.
        return History(
            events[-(self._last or 0):],
            Condition(f"{whole.epoch}:{whole.next}", self._filter or "TRUE"),
            self._removed)

    async def open(self) -> None:
        """Notes where each partition ends now."""
        try:
            whole, count = await self._range_of(None)
        except Error as error:
            if not (count := error.problem.get("partitions", 0)):
                raise
        if not count:
            self._ranges.append(whole)
            return
        for partition in range(count):
            self._ranges.append((await self._range_of(partition))[0])
        try:  # A channel that has moved has its older events in a sealed log.
            sealed, _ = await self._range_of("sealed")
        except Error as error:
            if error.status != 400:
                raise
            return
        if self._last:  # It adds only the matches that the partitions lack.
            sealed.last = self._last - await self._count()
        if sealed.last is None or sealed.last > 0:
            self._ranges.appendleft(sealed)

    async def _count(self) -> int:
        """Returns the number of unread events, which stay unread."""
        unread = deque(replace(x) for x in self._ranges)
        count = 0
        while (page := await self.next()) is not None:
            count += len(page)
        self._ranges = unread
        return count

    async def next(self) -> list[Event] | None:
        """Returns None after the last page. Other pages may be empty."""
        if not self._ranges:
            return None
        unread = self._ranges[0]
        last = unread.last or self._last
        query = {"partition": unread.partition, "epoch": unread.epoch,
                 "from": unread.start if unread.next is None else unread.next,
                 "to": unread.end,
                 "last": last if unread.next is None else None}
        attempts = Attempts(self._cluster, self._cluster.timeout)
        # An engine may have nothing to give for a while.
        while _number(answer := await self._get(query),
                      "next-offset") == unread.next:
            error = Error("timeout", 504,
                          f"the read is stuck at offset {unread.next}")
            if not await attempts.go_on_after(error):
                raise error
        # A name may be absent only because no such event was published yet.
        if (self._must_be_whole and "eventd-filter-errors" in answer.headers
                and "eventd-filter-absent" not in answer.headers):
            raise Error("filter-error", 400,
                        answer.headers.get("eventd-filter-error", ""))
        self._omissions.note_headers(answer.headers)
        if unread.end is None:
            if answer.headers.get("eventd-partition") == "sealed":
                raise Gap("epoch_mismatch", 410,
                          "the channel has moved into an engine; use read")
            unread.epoch = _number(answer, "epoch")
            unread.end = _number(answer, "end-offset")
            self._removed = int(answer.headers.get("eventd-removed", 0))
        unread.next = _number(answer, "next-offset")
        if unread.next >= unread.end:
            self._ranges.popleft()
        return [Event.from_dict(x) for x in answer.json()]

    async def _range_of(self,
                        partition: int | str | None) -> tuple[_Range, int]:
        """Also returns the number of partitions if the channel has moved."""
        answer = await self._get(
            {"partition": partition, "from": "latest", "limit": 1})
        return (_Range(partition, _number(answer, "epoch"),
                       _number(answer, "end-offset")),
                int(answer.headers.get("eventd-partitions", 0)))

    async def _get(self, query: dict[str, int | str | None]) -> Answer:
        return await self._cluster.ask(
            Request("GET", self._path, {**query, "filter": self._filter}))
