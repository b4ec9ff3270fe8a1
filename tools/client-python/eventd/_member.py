# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""A member of a group."""

import functools
import os
import queue
import re
import threading
from collections.abc import Callable
from typing import Any, Self, TypeVar, overload

from ._cluster import Cluster
from ._errors import Error, log
from ._handlers import Handler, handle_call, handle_event
from ._hold import Hold
from ._poller import Poller, spawn
from ._pool import Pool
from ._signals import catching

F = TypeVar("F", bound=Callable[..., Any])


class Member:
    """`Client.member` makes it. Give it handlers, and then `run` it.

    As a context manager, it works in the background and drains at the end.
    """

    def __init__(self, cluster: Cluster, path: str, id: str, parallel: int,
                 settings: dict[str, Any], drain_timeout: float) -> None:
        self.id = id
        self._process = 0  # The one that has started it.
        self._cluster, self._path = cluster, path
        self._parallel, self._settings = parallel, settings
        self._drain_timeout = drain_timeout
        self._drain_timer: threading.Thread | None = None
        self._on_event: Handler | None = None
        self._on_hold: Callable[[int], object] | None = None
        self._methods: dict[str, Handler] = {}
        self._hold = Hold()
        self._poller: Poller | None = None
        self._error: Exception | None = None
        self._ended = threading.Event()
        # Wakes `run`: True for a signal, and False for the end.
        self._news: queue.SimpleQueue[bool] = queue.SimpleQueue()

    def on_event(self, handler: F) -> F:
        """Decorates the handler of events. It may return a reply."""
        self._check_new("on_event", self._on_event)
        self._on_event = Handler(handler, is_typed=False)
        return handler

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

    def start(self) -> None:
        """Joins the group, and then works in the background."""
        self._check_new("start", None)
        on_event, methods = self._on_event, self._methods
        credit = self._settings["credit"] if on_event else 0
        calls = self._settings["calls"] if methods else 0
        pools = (Pool(functools.partial(handle_event, on_event),
                      min(self._parallel, credit), credit),
                 Pool(functools.partial(handle_call, methods), calls, calls))
        self._process = os.getpid()
        poller = self._poller = Poller(
            self._cluster, self._path, self.id,
            self._settings | {"credit": credit, "calls": calls},
            *pools, self._hold)
        try:
            poller.join(self._cluster.timeout)
        except BaseException:
            self._poller = None
            raise
        threads = [spawn(x.work) for x in pools for _ in range(x.handlers)]
        if self._on_hold:
            threads.append(
                spawn(functools.partial(self._hold.report, self._on_hold)))
        spawn(lambda: self._serve(poller, pools, threads))

    def run(self) -> None:
        """Starts unless it has, and blocks until the member has left.

        In the main thread, SIGTERM or SIGINT drains, and a second one closes.
        """
        with catching(self._on_signal):
            if not self._poller:
                self.start()
            if not self._ended.is_set() and self._news.get():
                self.drain()
                if self._news.get():
                    log.warning("%s leaves without finishing", self.id)
                    self.close()
        self.wait()

    def drain(self) -> None:
        """Asks for no new work, and leaves when all is done. Never blocks."""
        if not self._poller:
            raise RuntimeError("the member has not started")
        self._poller.drain()
        self._drain_timer = self._drain_timer or spawn(self._limit_drain)

    def wait(self, timeout: float | None = None) -> bool:
        """Returns whether the member has left. Raises what else ended it."""
        has_ended = self._ended.wait(timeout)
        if self._error:
            raise self._error
        return has_ended

    def close(self) -> None:
        """Leaves at once, and cancels the handlers without waiting for them."""
        if self._is_inherited():
            return
        if self._poller and not self._ended.is_set():
            self._poller.leave()
        self._end()

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        if self._is_inherited():
            return
        try:
            self.drain()
            self.wait()
        finally:
            self.close()

    def _is_inherited(self) -> bool:
        """A forked child that exits must not end the member of its parent."""
        return self._process not in (0, os.getpid())

    def _check_new(self, what: str, old: object) -> None:
        if self._poller or self._ended.is_set():
            raise RuntimeError(f"{what}: the member was started or closed")
        if old:
            raise ValueError(f"{what} has a handler already")

    def _add_method(self, name: str, handler: F) -> F:
        self._check_new(f"method {name!r}", self._methods.get(name))
        if not re.fullmatch(r"[-\w.:@/]{0,128}", name, re.ASCII):
            raise ValueError("a method's name has up to 128 letters, digits "
                             f"and -_.:@/, unlike {name!r}")
        self._methods[name] = Handler(handler, is_typed=True)
        return handler

    def _serve(self, poller: Poller, pools: tuple[Pool, Pool],
               threads: list[threading.Thread]) -> None:
        try:
            poller.run()
        except Exception as error:
            log.error("the member %s has ended: %s", self.id, error)
            self._error = error
        self._hold.end()
        for pool in pools:
            pool.close()
        if not self._error:
            # If somebody else has drained it, nothing limits this wait yet.
            self._drain_timer = self._drain_timer or spawn(self._limit_drain)
            for thread in threads:
                thread.join()
        self._end()

    def _limit_drain(self) -> None:
        if not self._ended.wait(self._drain_timeout):
            self._error = Error("timeout", 503, f"{self.id} has not drained "
                                f"in {self._drain_timeout} s")
            log.error("leaving at once: %s", self._error)
            self.close()

    def _end(self) -> None:
        self._ended.set()
        self._news.put(False)

    def _on_signal(self, *_: object) -> None:
        self._news.put(True)
        if self._poller:
            self._poller.drain()  # This also ends a join that keeps failing.
