# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The client for asyncio. Events, results and errors are those of `eventd`."""

import asyncio
import contextlib
import functools
from collections.abc import (AsyncIterator, Callable, Generator, Iterable,
                             Iterator)
from datetime import datetime, timedelta
from typing import Any, Generic, Self, TypeVar, overload
from uuid import UUID

from . import _base, _context, _membership
from ._base import Require
from ._calls import Results
from ._cluster import Cluster
from ._condition import Condition
from ._declare import Mode
from ._errors import Gap, log
from ._event import SOURCE, Event
from ._follow import Events
from ._handlers import Handler
from ._loop import Loop
from ._node import Request
from ._publish import Published, Scheduled
from ._read import History, Subjects
from ._roster import Change, Changes, Roster
from ._signals import catching
from ._stream import Stream

__all__ = ["Client", "Context", "Follower", "Member", "Watcher"]

T = TypeVar("T")

# A member that has ended waits so long for its cancelled handlers.
_CLEANUP_SECONDS = 1


class Context(_context.Context):
    """Tells a handler about its event or call. Any thread may use it."""

    async def wait_cancelled(self, timeout: float | None = None) -> bool:
        """Sleeps, but ends early and returns True if it is `cancelled`."""
        return await self._wait_cancelled(timeout)

    def progress(self, data: object = None) -> None:
        """Asks eventd for the whole timeout again, up to ten in all.

        It never waits, so it drops the report if thousands are not sent yet.
        """
        if self._outbox.has_room():
            self._extend(data)


class _Reader(Generic[T]):
    """An iterator for one task at a time. Any task may close it."""

    def __init__(self, stream: Stream[T]) -> None:
        self._stream = stream

    def __await__(self) -> Generator[Any, None, Self]:
        return self.__aenter__().__await__()

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        with self._reading():
            if (item := await self._stream.next()) is None:
                raise StopAsyncIteration
            return item

    async def __aenter__(self) -> Self:
        with self._reading():
            await self._stream.open()
        return self

    async def __aexit__(self, error: object, *_: object) -> None:
        await self.close()
        if error:
            self._stream.give_back()

    async def close(self) -> None:
        """Ends the iteration, also if another task waits in it."""
        self._stream.close()

    aclose = close  # For `contextlib.aclosing`.

    @contextlib.contextmanager
    def _reading(self) -> Iterator[None]:
        if not self._stream.reading.acquire(blocking=False):
            raise RuntimeError("another task is reading this stream")
        try:
            yield
        finally:
            self._stream.reading.release()


class Follower(_Reader[Event]):
    """The events of a channel. `Client.follow` makes it.

    It connects in `async with`, in `await`, or else when it is first read.
    """

    def __init__(self, cluster: Cluster, request: Request, silence: float,
                 position: str | None,
                 on_gap: Callable[[Gap], object] | None) -> None:
        super().__init__(Events(cluster, request, silence, position, on_gap))

    @property
    def position(self) -> str:
        """Where the last event was. Pass it as `recover` to go on after it."""
        return self._stream.position or ""


class Watcher(_Reader[Change]):
    """The changes of a group. `Client.watch` makes it."""

    def __init__(self, cluster: Cluster, request: Request,
                 silence: float) -> None:
        super().__init__(Changes(cluster, request, silence))


class Member(_membership.Member):
    """`Client.member` makes it. Give it `async` handlers, and then `run` it.

    As a context manager, it works in the background and drains at the end. If
    the block is cancelled, it leaves at once.
    """

    _context = Context
    _was_signalled = False

    async def start(self) -> None:
        """Joins the group, and then works in the background."""
        await self._start()

    async def run(self, *, signals: bool = False) -> None:
        """Starts unless it has, and returns when the member has left.

        If it is cancelled, the member leaves at once. With `signals`, in the
        main thread, SIGTERM or SIGINT drains, and a second one closes.
        """
        on_signal = functools.partial(
            asyncio.get_running_loop().call_soon_threadsafe, self._on_signal)
        with catching(on_signal) if signals else contextlib.nullcontext():
            try:
                if not self._poller:
                    await self.start()
                await self.wait()
            except asyncio.CancelledError:
                await self.close()
                raise

    async def wait(self, timeout: float | None = None) -> bool:
        """Returns whether the member has left. Raises what else ended it."""
        if await self._ended.wait(timeout):
            await self._settle()
        return await self._wait(0)

    async def close(self) -> None:
        """Leaves at once, and gives cancelled handlers a second to end."""
        if not self._ended.is_set():
            # In a task of its own, it leaves even if the caller is cancelled.
            self._leaving.spawn(self._close)
        await self._settle()

    async def __aenter__(self) -> Self:
        await self.start()
        return self

    async def __aexit__(self, kind: object, *_: object) -> None:
        try:
            if kind is not asyncio.CancelledError:
                self.drain()
                await self._wait(None)
        finally:
            await self.close()

    def _handler(self, function: Callable[..., Any],
                 for_events: bool) -> Handler:
        return Handler(function, for_events).checked_async()

    async def _settle(self) -> None:
        """Waits for the tasks of a member that is ending."""
        await self._leaving.join()
        await self._polling.join()
        if not await self._working.join(_CLEANUP_SECONDS):
            log.warning("a cancelled handler of %s is still running", self.id)

    def _on_signal(self) -> None:
        if self._was_signalled:
            log.warning("%s leaves without finishing", self.id)
            self._leaving.spawn(self._close)
        elif self._poller:
            self.drain()
        self._was_signalled = True


class Client(_base.Client[Follower, Member, Watcher]):
    """Is like `eventd.Client`, for the tasks of one event loop at a time.

    You can make it before the loop runs.
    """

    _new_runtime = Loop
    _new_follower = Follower
    _new_member = Member
    _new_watcher = Watcher

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes its members, streams and idle connections."""
        try:
            await asyncio.gather(*(x.close() for x in self._open))
        finally:
            for node in self._cluster.nodes:
                node.close()

    async def declare(
        self, channel: str, group: str | None = None, *,
        name: str | None = None, mode: Mode | None = None,
        start: str = "earliest", retry: int | None = None,
        job_timeout: float | None = None, dead_letter: str | None = None,
    ) -> None:
        """Creates the channel, and a Subscription that feeds the group.

        It changes nothing that exists, so each process may call it.
        """
        declaration = self._declaration(
            channel, group, dead_letter, name=name, mode=mode, start=start,
            retry=retry, job_timeout=job_timeout)
        await declaration.apply(self._cluster)

    async def publish(self, channel: str, events: Event | Iterable[Event], *,
                      at: datetime | None = None,
                      delay: float | timedelta | None = None,
                      replace: bool = False,
                      timeout: float | None = None) -> Published:
        """Returns when the events are stored. Repeats them until `timeout`.

        With `at` or `delay`, they wait, and enter the channel when it is time.
        With `replace`, each takes the place of one that waits under its id.
        """
        return await self._publish(channel, events, at, delay, replace, timeout)

    async def publish_if(self, channel: str, condition: Condition,
                         events: Event | Iterable[Event], *,
                         timeout: float | None = None) -> Published:
        """Stores all events if the condition holds, and otherwise none.

        It then raises `ConditionFailed`. Its own retries cause no conflict.
        """
        return await self._publish_if(channel, condition, events, timeout)

    async def history(self, channel: str, *, subject: Subjects = ...,
                      filter: str | None = None,
                      last: int | None = None,
                      start: str | None = None) -> History:
        """Returns the events of a `read`, and a condition for `publish_if`.

        It raises `Gap` if retention has removed the channel's start, unless
        `start` is "earliest", or the `unchanged_from` of an earlier history.
        """
        reading = self._reading(channel, subject, filter, last)
        return await reading.history(start)

    async def read(self, channel: str, *, subject: Subjects = ...,
                   filter: str | None = None,
                   last: int | None = None) -> AsyncIterator[Event]:
        """Yields the events that are stored when the iteration begins.

        It raises `Gap` if retention overtakes it, or if the channel is created
        again. `last` selects the newest matches of each partition.
        """
        reading = self._reading(channel, subject, filter, last)
        await reading.open()
        while (page := await reading.next()) is not None:
            for event in page:
                yield event

    async def scheduled(self, channel: str) -> AsyncIterator[Scheduled]:
        """Yields the events that wait for their time, the earliest first."""
        pages = self._pages(channel)
        while (page := await pages.next()) is not None:
            for item in page:
                yield item

    async def get_scheduled(self, channel: str, id: str | UUID, *,
                            source: str = SOURCE) -> Scheduled | None:
        """Returns an event that waits, with its data, or else None."""
        return await self._ask_about("GET", "/event", channel, id, source)

    async def send_now(self, channel: str, id: str | UUID, *,
                       source: str = SOURCE) -> bool:
        """Ends the wait of an event. Returns False if it did not wait."""
        found = await self._ask_about("POST", "/send", channel, id, source)
        return found is not None

    async def cancel(self, channel: str, id: str | UUID, *,
                     source: str = SOURCE) -> bool:
        """Removes an event that waits. Returns False if it did not wait.

        Raises if an event with this id waits under another source.
        """
        found = await self._ask_about("DELETE", "", channel, id, source)
        return found is not None

    async def members(self, group: str) -> Roster:
        return await self._members(group)

    @overload
    async def call(self, group: str, method: str, data: object = None, *,
                   returns: type[T], member: str | None = None,
                   holder: bool = False, timeout: float = 5) -> T: ...

    @overload
    async def call(self, group: str, method: str, data: object = None, *,
                   returns: object = Any, member: str | None = None,
                   holder: bool = False, timeout: float = 5) -> Any: ...

    async def call(self, group: str, method: str, data: object = None, *,
                   returns: object = Any, member: str | None = None,
                   holder: bool = False, timeout: float = 5) -> Any:
        """Calls any member, this `member`, or the `holder`, at most once.

        If the caller is cancelled, so is the member's handler.
        """
        return await self._call(group, method, data, returns, member, holder,
                                timeout)

    @overload
    async def call_all(self, group: str, method: str, data: object = None, *,
                       returns: type[T], require: Require = "all",
                       keep: bool = False,
                       timeout: float = 5) -> Results[T]: ...

    @overload
    async def call_all(self, group: str, method: str, data: object = None, *,
                       returns: object = Any, require: Require = "all",
                       keep: bool = False,
                       timeout: float = 5) -> Results[Any]: ...

    async def call_all(self, group: str, method: str, data: object = None, *,
                       returns: object = Any, require: Require = "all",
                       keep: bool = False, timeout: float = 5) -> Results[Any]:
        """Calls all members. With `keep`, later members get the call too."""
        return await self._call_all(group, method, data, returns, require,
                                    keep, timeout)
