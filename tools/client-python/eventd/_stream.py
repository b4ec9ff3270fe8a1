# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Server-sent events that go on after a break."""

import threading
from collections import deque
from dataclasses import replace
from typing import Generic, Self, TypeVar

from ._cluster import Attempts, Cluster
from ._errors import Error, Gap, Unreachable, error_of, is_temporary
from ._http import Link
from ._node import ANSWER_BYTES_MAX, Answer, Node, Request, read_body
from ._runtime import Flag, finish

T = TypeVar("T")
Message = dict[bytes, bytes]

# eventd sends something at least every 15 s.
SILENCE_SECONDS = 35.0


class Stream(Generic[T]):
    """One thread or task at a time reads it. Any other may close it.

    A read that is cancelled closes the connection, and loses nothing: the next
    one goes on at `position`.
    """

    def __init__(self, cluster: Cluster, request: Request, silence: float,
                 position: str | None = None) -> None:
        if not silence > 0:
            raise ValueError("silence must be more than 0 seconds")
        self.position = position
        self.reading = threading.Lock()  # The reader holds it.
        self._cluster = cluster
        self._request = request
        self._silence = silence
        self._closed = Flag(cluster.runtime)
        self._endless: Attempts | None = None  # Once it was connected.
        self._connection: tuple[Node, Link] | None = None
        self._blocks: deque[bytes] = deque()  # Messages of the last piece.
        self._rest = b""
        self._unfinished: str | None = None  # The position before that item.

    async def open(self) -> None:
        """Connects, if it matters when the stream begins."""

    async def next(self) -> T | None:
        """Returns None when the stream is closed."""
        self._unfinished = None
        while (message := await self._read()) is not None:
            before = self.position
            if (item := await self._take(message)) is not None:
                self._unfinished = before
                return item
        return None

    def give_back(self) -> None:
        """Moves the position before the last item, whose handling failed."""
        self.position = self._unfinished or self.position

    def close(self) -> None:
        self._closed.set()
        if connection := self._connection:
            connection[1].interrupt()
        if self.reading.acquire(blocking=False):
            self._disconnect()
            self.reading.release()

    async def _take(self, message: Message) -> T | None:
        raise NotImplementedError

    def _begin(self, answer: Answer) -> None:
        """Gets the headers of each new connection."""

    async def _skip(self, gap: Gap) -> None:
        """Moves the position past a gap."""
        raise gap

    async def _report(self, gap: Gap) -> None:
        raise gap

    async def _read(self) -> Message | None:
        """Gives up on the first connection in time, and never on later ones."""
        attempts = self._endless or Attempts(
            self._cluster, self._cluster.timeout, self._closed)
        while not self._closed.is_set():
            try:
                try:
                    message = await self._read_once(attempts.patience())
                except Gap as error:
                    await self._skip(gap := error)
                else:
                    if message or not self._endless:
                        self._succeed()
                    if self._closed.is_set():
                        break
                    return message
            except Error as error:
                if not (await attempts.go_on_after(error)
                        or self._closed.is_set()):
                    self._closed.set()
                    raise
            else:
                await self._report(gap)
        self._disconnect()
        return None

    def _succeed(self) -> None:
        self._endless = self._endless or Attempts(self._cluster,
                                                  stop=self._closed)
        self._endless.failures = 0

    async def _read_once(self, patience: float) -> Message:
        """Returns the next message. After an error, there is no connection."""
        node = (self._connection[0] if self._connection
                else self._cluster.current)
        try:
            if not self._connection:
                await self._connect(node, patience)
                if self.position or self._closed.is_set():
                    return {}  # A stream that resumes may have nothing to say.
            if self._blocks or await self._fill():
                # eventd writes each field on one line.
                lines = self._blocks.popleft().split(b"\n")
                message = {name: value for name, _, value
                           in (line.partition(b": ") for line in lines)}
                # After an error, the next answer tells whether it lasts.
                if not (message.get(b"event") == b"error"
                        or b"retry" in message):
                    return message
            raise Unreachable("unreachable", 503,
                              f"{node.url} has ended the stream")
        except BaseException as error:
            self._disconnect()
            if (isinstance(error, Error) and is_temporary(error)
                    and not self._closed.is_set()):
                self._cluster.avoid(node, is_lost=bool(error.__cause__))
            raise

    async def _connect(self, node: Node, patience: float) -> None:
        headers = {**self._request.headers, "Accept": "text/event-stream"}
        if self.position:
            headers["Last-Event-ID"] = self.position
        request = replace(self._request, headers=headers)
        token = await self._cluster.token()
        link = await node.connect(patience)
        self._connection = node, link
        with node.using(link):
            answer = await node.send(link, request, token, patience)
            if answer.media_type() != "text/event-stream":
                raise error_of(answer.status, await read_body(link))
        link.timeout = self._silence
        self._begin(answer)

    async def _fill(self) -> bool:
        """Reads until there is a message. Returns False at the end."""
        assert self._connection
        node, link = self._connection
        with node.using(link):
            while not self._blocks and (piece := await link.read_piece()):
                *blocks, self._rest = (self._rest + piece).split(b"\n\n")
                self._blocks.extend(blocks)
                if len(self._rest) > ANSWER_BYTES_MAX:
                    raise Error("payload_too_large", 413,
                                "a message has over 256 MiB")
        return bool(self._blocks)

    def _disconnect(self) -> None:
        if self._connection:
            self._connection[1].close()
        self._connection, self._rest = None, b""
        self._blocks.clear()


class Reader(Generic[T]):
    """An iterator for one thread. Any thread may close it."""

    def __init__(self, stream: Stream[T]) -> None:
        self._stream = stream
        finish(stream.open())

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        with self._stream.reading:
            if (item := finish(self._stream.next())) is None:
                raise StopIteration
            return item

    def __enter__(self) -> Self:
        return self

    def __exit__(self, error: object, *_: object) -> None:
        self.close()
        if error:
            self._stream.give_back()

    def close(self) -> None:
        """Ends the iteration, also if another thread waits in it."""
        self._stream.close()
