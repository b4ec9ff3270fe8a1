# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Follows a channel."""

import json
import re
from collections.abc import Callable

from ._cluster import Cluster
from ._errors import Gap
from ._event import Event
from ._node import Answer, Request
from ._omissions import Omissions
from ._stream import Message, Reader, Stream

_POSITION = re.compile(r"[0-9]+:(-1|[0-9]+)(,[0-9]+:(-1|[0-9]+))*")


class Events(Stream[Event]):
    def __init__(self, cluster: Cluster, request: Request, silence: float,
                 position: str | None,
                 on_gap: Callable[[Gap], object] | None) -> None:
        if position is not None and not _POSITION.fullmatch(position):
            raise ValueError(f"{position!r} is not the position of a follower")
        super().__init__(cluster, request, silence, position)
        self._on_gap = on_gap
        self._has_moved = False
        self._omissions = Omissions(request.path)

    async def open(self) -> None:
        # The first message is no event. It says where "latest" is.
        if not self._endless and (message := await self._read()):
            await self._take(message)

    def _begin(self, answer: Answer) -> None:
        # Only a start at a time can miss removed events without a gap.
        self._omissions.note_headers(
            answer.headers,
            not self.position and self._request.query["from"] != "earliest")

    async def _take(self, message: Message) -> Event | None:
        if b"id" not in message:
            self._has_moved |= message.get(b"event") == b"moved"
            return None
        old, self.position = self.position, message[b"id"].decode()
        if self._has_moved:  # The partitions have another epoch.
            old, self._has_moved = self.position, False
        if message.get(b"event") == b"progress":
            progress = json.loads(message[b"data"])["eventdprogress"]
            self._omissions.note_errors(progress.get("filterErrors"),
                                        progress.get("filterError"))
        elif data := message.get(b"data"):
            return Event.from_dict(json.loads(data))
        # eventd begins again by itself if a channel in memory was lost.
        if old and old.split(":")[0] != self.position.split(":")[0]:
            await self._report(Gap("epoch_mismatch", 410,
                                   "the channel has lost its events"))
        return None

    async def _report(self, gap: Gap) -> None:
        if not self._on_gap:
            self._closed.set()
            self._disconnect()
            raise gap
        await self._cluster.runtime.awaited(self._on_gap(gap))

    async def _skip(self, gap: Gap) -> None:
        if not self.position:
            self._request.query = {**self._request.query, "from": "earliest"}
            return
        first = int(str(self._request.query["partition"] or 0))
        mended = ",".join([await self._mended(place, first + i) for i, place
                           in enumerate(self.position.split(","))])
        if mended == self.position:
            raise gap
        self.position = mended

    async def _mended(self, place: str, partition: int) -> str:
        """Returns `place`, or the partition's start if `place` is gone."""
        epoch, offset = place.split(":")
        query = {"partition": partition, "epoch": epoch,
                 "from": int(offset) + 1, "limit": 1}
        answer = await self._cluster.ask(Request(
            "GET", self._request.path, query,
            accepts=lambda x: x.status == 410))
        if answer.status != 410:
            return place
        earliest = int(answer.headers["eventd-earliest-offset"])
        return f"{answer.headers['eventd-epoch']}:{earliest - 1}"


class Follower(Reader[Event]):
    """The events of a channel. `Client.follow` makes it."""

    def __init__(self, cluster: Cluster, request: Request, silence: float,
                 position: str | None,
                 on_gap: Callable[[Gap], object] | None) -> None:
        super().__init__(Events(cluster, request, silence, position, on_gap))

    @property
    def position(self) -> str:
        """Where the last event was. Pass it as `recover` to go on after it."""
        return self._stream.position or ""
