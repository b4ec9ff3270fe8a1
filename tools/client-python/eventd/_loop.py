# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The runtime of `eventd.aio`."""

import asyncio
import contextlib
import os
import socket
import threading
from collections.abc import AsyncIterator, Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import islice
from math import inf
from typing import Any, TypeVar

from ._errors import Unreachable
from ._runtime import READ_BYTES, Runtime, Tasks, Work

T = TypeVar("T")

# More short requests wait for their turn. Otherwise a `gather` of thousands
# would use up the files that a process may open.
_REQUESTS_MAX = 32


def _wake(waiter: asyncio.Future[None]) -> None:
    if not waiter.done():
        waiter.set_result(None)


class _Condition(threading.Condition):
    """Tasks wait for it, and any thread may notify them."""

    def __init__(self, lock: Any) -> None:
        super().__init__(lock)
        self.tasks: dict[asyncio.Future[None], int] = {}  # With their threads.

    def notify(self, n: int = 1) -> None:
        for waiter in list(islice(self.tasks, n)):
            with contextlib.suppress(RuntimeError):  # The loop is closed.
                if self.tasks.pop(waiter) == threading.get_ident():
                    _wake(waiter)
                else:
                    waiter.get_loop().call_soon_threadsafe(_wake, waiter)

    def notify_all(self) -> None:
        self.notify(len(self.tasks))


class _TaskGroup:
    def __init__(self) -> None:
        self._running: set[asyncio.Task[object]] = set()

    def spawn(self, work: Work) -> None:
        task = asyncio.create_task(work(), name="eventd")
        self._running.add(task)
        task.add_done_callback(self._running.discard)

    def cancel(self) -> None:
        for task in self._running - {asyncio.current_task()}:
            task.cancel()

    async def join(self, timeout: float | None = None) -> bool:
        return not (self._running and
                    (await asyncio.wait(self._running, timeout=timeout))[1])


async def _within(timeout: float, work: Awaitable[T]) -> T:
    task = asyncio.current_task()
    assert task
    cancels = task.cancelling()
    # If the loop was kept busy beyond the timeout, the answer may be there. So
    # the limit ends one round of the loop later, after the sockets are read.
    try:
        async with asyncio.timeout(None) as limit:
            timer = asyncio.get_running_loop().call_later(
                timeout, limit.reschedule, 0)
            try:
                return await work
            finally:
                timer.cancel()
    except TimeoutError:
        pass
    except asyncio.CancelledError:
        # Up to Python 3.11.2, a timeout looks like this in a task that was
        # cancelled before, and now cleans up.
        if not limit.expired() or task.cancelling() > cancels:
            raise
    raise TimeoutError("timed out")


class Loop(Runtime):
    """Belongs to one client, and uses the event loop that is running."""

    exits = KeyboardInterrupt, SystemExit, GeneratorExit

    def __init__(self) -> None:
        # Handlers can fill the loop's own executor, which would cost the lease.
        # A forked child needs its own, because it has lost the threads.
        self._threads: tuple[int, ThreadPoolExecutor] | None = None
        self._turns: tuple[object, asyncio.Semaphore] | None = None

    def tasks(self) -> Tasks:
        return _TaskGroup()

    def condition(self, lock: Any = None) -> threading.Condition:
        return _Condition(lock)

    async def wait(self, changed: threading.Condition, timeout: float) -> None:
        assert isinstance(changed, _Condition)
        loop = asyncio.get_running_loop()
        waiter: asyncio.Future[None] = loop.create_future()
        timer = timeout != inf and loop.call_later(timeout, _wake, waiter)
        changed.tasks[waiter] = threading.get_ident()
        changed.release()
        try:
            await waiter
        finally:
            changed.acquire()
            changed.tasks.pop(waiter, None)
            if timer:
                timer.cancel()

    async def supervise(self, work: Work, stop: Work | None = None) -> None:
        async def watch() -> None:
            if stop:
                await stop()
                task.cancel()

        # In a task of its own, the user's code cannot swallow our cancellation.
        task = asyncio.create_task(work(), name="eventd handler")
        watcher = asyncio.create_task(watch(), name="eventd")
        try:
            await asyncio.wait([task])
        finally:
            task.cancel()
            watcher.cancel()

    async def offload(self, function: Callable[[], T]) -> T:
        if not self._threads or self._threads[0] != os.getpid():
            self._threads = os.getpid(), ThreadPoolExecutor(4, "eventd")
        return await self.result_of(self._threads[1].submit(function))

    async def result_of(self, work: Awaitable[T] | Future[T]) -> T:
        if isinstance(work, Future):
            return await asyncio.wrap_future(work)
        return await work

    @contextlib.asynccontextmanager
    async def turn(self, timeout: float) -> AsyncIterator[None]:
        loop = asyncio.get_running_loop()
        if not self._turns or self._turns[0] is not loop:
            self._turns = loop, asyncio.Semaphore(_REQUESTS_MAX)
        turns = self._turns[1]
        try:
            await _within(timeout, turns.acquire())
        except TimeoutError:
            raise Unreachable("unreachable", 503, "not sent, because the "
                              "requests before it have taken so long") from None
        try:
            yield
        finally:
            turns.release()

    async def connect(self, link: socket.socket, address: Any,
                      timeout: float) -> None:
        link.setblocking(False)
        await _within(timeout,
                      asyncio.get_running_loop().sock_connect(link, address))

    async def send(self, link: socket.socket, data: bytes,
                   timeout: float) -> None:
        await _within(timeout,
                      asyncio.get_running_loop().sock_sendall(link, data))

    async def receive(self, link: socket.socket, timeout: float) -> bytes:
        # A stream that always has data must not keep the loop to itself.
        await asyncio.sleep(0)
        return await _within(
            timeout, asyncio.get_running_loop().sock_recv(link, READ_BYTES))
