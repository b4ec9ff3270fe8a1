# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""A member of a group, in both clients."""

import functools
import os
import re
from collections.abc import Callable
from typing import Any, TypeVar, overload

from ._cluster import Cluster
from ._context import Context
from ._declare import Declaration
from ._errors import Error, log
from ._handlers import Handler, handle_call, handle_event
from ._hold import Hold
from ._poller import Poller
from ._pool import Pool
from ._runtime import Flag

F = TypeVar("F", bound=Callable[..., Any])


class Member:
    """What the `Member` of each client has."""

    _context: type[Context]

    def __init__(self, cluster: Cluster, path: str, id: str, parallel: int,
                 settings: dict[str, Any], drain_timeout: float,
                 declaration: Declaration | None,
                 join_in_background: bool) -> None:
        self.id = id
        self._declaration = declaration
        self._joins_in_background = join_in_background
        self._process = 0  # The one that has started it.
        self._cluster, self._path = cluster, path
        self._parallel, self._settings = parallel, settings
        self._drain_timeout = drain_timeout
        self._is_drain_limited = False
        self._on_event: dict[str, Handler] = {}
        self._on_hold: Callable[[int], object] | None = None
        self._methods: dict[str, Handler] = {}
        self._hold = Hold(cluster.runtime)
        self._pools: list[Pool] = []
        self._poller: Poller | None = None
        self._error: Exception | None = None
        self._ended = Flag(cluster.runtime)
        self._polling = cluster.runtime.tasks()  # Cancelled at the end.
        self._working = cluster.runtime.tasks()  # These run the user's code.
        self._leaving = cluster.runtime.tasks()

    @overload
    def on_event(self, handler: str) -> Callable[[F], F]: ...
    @overload
    def on_event(self, handler: F) -> F: ...

    def on_event(self, handler: Any) -> Any:
        """Decorates a handler of events. It may return a reply.

        `@on_event("a.type")` handles one type, and `@on_event` all others.
        It gets the `Event`, or the data if it is annotated with another class.
        """
        if isinstance(handler, str):
            return functools.partial(self._add_event_handler, handler)
        return self._add_event_handler("", handler)

    @overload
    def method(self, name: str, /) -> Callable[[F], F]: ...
    @overload
    def method(self, handler: F, /) -> F: ...

    def method(self, name_or_handler: Any, /) -> Any:
        """Decorates a method, which by default has the function's name.

        The name "" serves the calls that name no method.
        """
        if isinstance(name_or_handler, str):
            return functools.partial(self._add_method, name_or_handler)
        return self._add_method(name_or_handler.__name__, name_or_handler)

    def on_hold(self, handler: F) -> F:
        """Decorates a function that gets each new value of `fence`."""
        self._check_new("on_hold", self._on_hold)
        self._on_hold = handler
        return handler

    @property
    def fence(self) -> int:
        """The fence while this is certainly the holder, or else 0."""
        return self._hold.fence()

    def drain(self) -> None:
        """Asks for no new work, and leaves when all is done. Never blocks."""
        if not self._poller:
            raise RuntimeError("the member has not started")
        self._poller.drain()
        self._limit_drain()

    async def _start(self) -> None:
        self._check_new("start", None)
        on_event, methods = self._on_event, self._methods
        credit = self._settings["credit"] if on_event else 0
        calls = self._settings["calls"] if methods else 0
        pool = functools.partial(Pool, self._cluster.runtime, self._context)
        pools = (pool(functools.partial(handle_event, on_event),
                      min(self._parallel, credit), credit),
                 pool(functools.partial(handle_call, methods), calls, calls))
        self._process, self._pools = os.getpid(), list(pools)
        poller = self._poller = Poller(
            self._cluster, self._path, self.id,
            self._settings | {"credit": credit, "calls": calls},
            *pools, self._hold, self._polling, self._declaration)
        try:
            if not self._joins_in_background:
                await poller.join(self._cluster.timeout)
        except BaseException:
            self._poller = None
            raise
        for x in pools:
            for _ in range(x.handlers):
                self._working.spawn(x.work)
        if self._on_hold:
            self._working.spawn(
                functools.partial(self._hold.report, self._on_hold))
        self._polling.spawn(functools.partial(self._serve, poller))

    async def _wait(self, timeout: float | None) -> bool:
        has_ended = await self._ended.wait(timeout)
        if self._error:
            raise self._error
        return has_ended

    async def _close(self) -> None:
        if self._is_inherited():
            return
        try:
            if self._poller and not self._ended.is_set():
                await self._poller.leave()
        finally:
            self._end()

    def _handler(self, function: Callable[..., Any],
                 for_events: bool) -> Handler:
        return Handler(function, for_events)

    def _is_inherited(self) -> bool:
        """A forked child that exits must not end the member of its parent."""
        return self._process not in (0, os.getpid())

    def _check_new(self, what: str, old: object) -> None:
        if self._poller or self._ended.is_set():
            raise RuntimeError(f"{what}: the member was started or closed")
        if old:
            raise ValueError(f"{what} has a handler already")

    def _add_event_handler(self, type: str, handler: F) -> F:
        self._check_new(f"on_event({type!r})" if type else "on_event",
                        self._on_event.get(type))
        self._on_event[type] = self._handler(handler, for_events=True)
        return handler

    def _add_method(self, name: str, handler: F) -> F:
        self._check_new(f"method {name!r}", self._methods.get(name))
        if not re.fullmatch(r"[-\w.:@/]{0,128}", name, re.ASCII):
            raise ValueError("a method's name has up to 128 letters, digits "
                             f"and -_.:@/, unlike {name!r}")
        self._methods[name] = self._handler(handler, for_events=False)
        return handler

    async def _serve(self, poller: Poller) -> None:
        try:
            await poller.run()
            self._stop_handlers()
            if not self._error:
                # If somebody else has drained it, nothing limits this wait yet.
                self._limit_drain()
                await self._working.join()
        except Exception as error:
            log.error("the member %s has ended: %s", self.id, error)
            self._error = error
        finally:
            self._end()

    def _limit_drain(self) -> None:
        if not self._is_drain_limited:
            self._is_drain_limited = True
            self._leaving.spawn(self._close_if_late)

    async def _close_if_late(self) -> None:
        if not await self._ended.wait(self._drain_timeout):
            self._error = Error("timeout", 503, f"{self.id} has not drained "
                                f"in {self._drain_timeout} s")
            log.error("leaving at once: %s", self._error)
            await self._close()

    def _stop_handlers(self) -> None:
        self._hold.end()
        for pool in self._pools:
            pool.close()

    def _end(self) -> None:
        self._stop_handlers()
        self._ended.set()
        self._polling.cancel()
