# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What differs between the blocking client and that for asyncio.

The protocol is written once, as coroutines that wait only through a `Runtime`.
`Threads` blocks in each of its methods. So its coroutines never suspend, and
`finish` runs them without an event loop. `_loop.Loop` uses asyncio.
"""

import contextlib
import inspect
import os
import socket
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import (AsyncGenerator, Awaitable, Callable, Coroutine,
                             Generator)
from concurrent.futures import Future
from math import inf
from typing import Any, Protocol, TypeVar

T = TypeVar("T")
Work = Callable[[], Coroutine[Any, Any, object]]

READ_BYTES = 1 << 16


def finish(work: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine whose runtime is `THREADS`, and returns its result."""
    try:
        work.send(None)
    except StopIteration as end:
        result: T = end.value
        return result
    raise AssertionError("a coroutine of the blocking client has suspended")


class Tasks(Protocol):
    """Threads or tasks that end together."""

    def spawn(self, work: Work) -> None: ...

    def cancel(self) -> None:
        """Cancels all but the caller. Threads have to end by themselves."""

    async def join(self, timeout: float | None = None) -> bool:
        """Returns whether all have ended in time."""


class Runtime(ABC):
    """Sockets raise `TimeoutError`. A timeout of `inf` never ends."""

    # A handler that raises one of these ends the program, and not only its job.
    exits: tuple[type[BaseException], ...] = ()

    @abstractmethod
    def tasks(self) -> Tasks: ...

    @abstractmethod
    def condition(self, lock: Any = None) -> threading.Condition: ...

    @abstractmethod
    async def wait(self, changed: threading.Condition, timeout: float) -> None:
        """Waits for a notification. The caller holds the lock exactly once."""

    @abstractmethod
    async def supervise(self, work: Work, stop: Work | None = None) -> None:
        """Runs the user's code. Cancels it, if it can, when `stop` returns."""

    @abstractmethod
    async def offload(self, function: Callable[[], T]) -> T:
        """Calls a function that may block."""

    @abstractmethod
    async def result_of(self, work: Awaitable[T] | Future[T]) -> T: ...

    @abstractmethod
    def turn(self, timeout: float
             ) -> contextlib.AbstractAsyncContextManager[None]:
        """Limits how many short requests are under way."""

    @abstractmethod
    async def connect(self, link: socket.socket, address: Any,
                      timeout: float) -> None: ...

    @abstractmethod
    async def send(self, link: socket.socket, data: bytes,
                   timeout: float) -> None: ...

    @abstractmethod
    async def receive(self, link: socket.socket, timeout: float) -> bytes: ...

    async def until(self, changed: threading.Condition,
                    holds: Callable[[], object], timeout: float = inf) -> bool:
        """Returns whether `holds` has become true in time. See `wait`."""
        end = time.monotonic() + timeout
        while not holds():
            if (left := end - time.monotonic()) <= 0:
                return False
            await self.wait(changed, left)
        return True

    async def awaited(self, result: Any) -> Any:
        """Takes the result of a callback, which may be `async`."""
        is_later = inspect.isawaitable(result)
        return await self.result_of(result) if is_later else result

    async def completed(self, result: Any) -> Any:
        """Finishes the work that a handler has returned instead of doing it.

        Only the result shows this, because a decorator hides what is below it.
        """
        while inspect.isawaitable(result) or isinstance(result, Future):
            result = await self.result_of(result)
        if isinstance(result, (Generator, AsyncGenerator)):
            raise TypeError("a handler cannot return a generator")
        return result


class Flag:
    """Is like `threading.Event`, for either runtime."""

    def __init__(self, runtime: Runtime) -> None:
        self._runtime = runtime
        self._changed = runtime.condition()
        self._is_set = False

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        with self._changed:
            self._is_set = True
            self._changed.notify_all()

    async def wait(self, timeout: float | None = None) -> bool:
        with self._changed:
            return await self._runtime.until(
                self._changed, self.is_set, inf if timeout is None else timeout)


class _ThreadGroup:
    def __init__(self) -> None:
        self._running = 0
        self._changed = threading.Condition()

    def spawn(self, work: Work) -> None:
        def run() -> None:
            try:
                finish(work())
            finally:
                if os.getpid() == process:  # In a child, the lock may be held.
                    self._count(-1)

        process = os.getpid()
        self._count(1)
        threading.Thread(target=run, name="eventd", daemon=True).start()

    def _count(self, change: int) -> None:
        with self._changed:
            self._running += change
            self._changed.notify_all()

    def cancel(self) -> None:
        pass

    async def join(self, timeout: float | None = None) -> bool:
        with self._changed:
            return self._changed.wait_for(lambda: not self._running, timeout)


class Threads(Runtime):
    def tasks(self) -> Tasks:
        return _ThreadGroup()

    def condition(self, lock: Any = None) -> threading.Condition:
        return threading.Condition(lock)

    async def wait(self, changed: threading.Condition, timeout: float) -> None:
        changed.wait(None if timeout == inf else timeout)

    async def supervise(self, work: Work, stop: Work | None = None) -> None:
        await work()

    async def offload(self, function: Callable[[], T]) -> T:
        return function()

    async def result_of(self, work: Awaitable[T] | Future[T]) -> T:
        async def awaited(later: Awaitable[T]) -> T:
            return await later

        if isinstance(work, Future):
            return work.result()
        import asyncio  # It takes longer to load than this package.
        return asyncio.run(awaited(work))

    def turn(self, timeout: float
             ) -> contextlib.AbstractAsyncContextManager[None]:
        return contextlib.nullcontext()  # The user's threads are the limit.

    async def connect(self, link: socket.socket, address: Any,
                      timeout: float) -> None:
        link.settimeout(timeout)
        link.connect(address)

    async def send(self, link: socket.socket, data: bytes,
                   timeout: float) -> None:
        link.settimeout(timeout)
        link.sendall(data)

    async def receive(self, link: socket.socket, timeout: float) -> bytes:
        link.settimeout(timeout)
        return link.recv(READ_BYTES)


THREADS = Threads()
