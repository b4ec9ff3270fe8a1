# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Runs the handlers of a member, and knows how many are free."""

import os
import threading
import time
from collections import deque
from collections.abc import Callable
from functools import partial
from math import exp

from ._context import Context
from ._errors import log
from ._handlers import failed, succeeded
from ._outbox import Message, Outbox
from ._runtime import Runtime

# A take waits so long for quick handlers, so that it can ask for more.
_SETTLE_SECONDS = 0.005
# A pool takes no more jobs ahead than it has finished in about this time.
_AHEAD_SECONDS = 0.25
# A take may name so many jobs as busy.
_BUSY_MAX = 128
# A result that eventd has not confirmed is kept in case its job comes again.
# Beyond these limits, that job runs again.
_RESULTS_MAX = 1024
_RESULT_SECONDS = 60


class Pool:
    """The events or the calls of a member, from the take to the result."""

    def __init__(self, runtime: Runtime, kind: type[Context],
                 handle: Callable[[Context], object], handlers: int,
                 credit: int) -> None:
        self.handlers = handlers
        self._runtime, self._kind = runtime, kind
        self._handle = handle
        self._credit = credit
        self._process = os.getpid()
        self._waiting: deque[Context] = deque()
        self._running: set[Context] = set()
        # By delivery, and oldest first: the job, its result, and its end.
        self._results: dict[str, tuple[str, Message, float]] = {}
        self._lock = threading.RLock()
        self._has_work = runtime.condition(self._lock)
        self._has_room = runtime.condition(self._lock)
        self._changed = runtime.condition(self._lock)
        self._on_room: Callable[[], None] | None = None
        self._added_at = self._finished_at = 0.0
        self._finished = 0.0  # A count that fades.
        self._is_closed = False

    async def settle(self) -> None:
        """Waits a moment if new jobs have just filled the pool."""
        with self._lock:
            await self._runtime.until(
                self._has_room, self._is_settled,
                self._added_at + _SETTLE_SECONDS - time.monotonic())

    def room(self, on_room: Callable[[], None]) -> int:
        """Returns how many jobs to take. If none, calls `on_room` later."""
        with self._lock:
            room = self._room()
            self._on_room = None if room else on_room
            return room

    def busy(self) -> list[str]:
        """Returns the jobs that must not start again, here or elsewhere."""
        with self._lock:
            now = time.monotonic()
            self._results = {k: x for k, x in self._results.items()
                             if now - x[2] < _RESULT_SECONDS}
            jobs = [*self._open(), *(x[0] for x in self._results.values())]
            return list(dict.fromkeys(jobs))[:_BUSY_MAX]

    def forget(self, delivery: str) -> None:
        with self._lock:
            self._results.pop(delivery, None)

    def add(self, items: list[Message], outbox: Outbox,
            lease_end: float) -> None:
        """Adds jobs. All are cancelled at `lease_end`, unless it moves on."""
        with self._lock:
            now = time.monotonic()
            if items:
                self._added_at = now
                self._accept(items, outbox)
            for context in (*self._running, *self._waiting):
                if now < context._lease_end:
                    context._lease_end = lease_end
            # eventd exceeds the credit only if it has taken older jobs back.
            while self._waiting and (len(self._waiting) > self._credit
                                     or self._waiting[0]._has_ended()):
                _log_unstarted(self._waiting.popleft())
            self._has_work.notify(len(items))

    def cancel(self, calls: set[str] | None = None) -> None:
        """Cancels these calls, or else everything."""
        with self._lock:
            for context in (*self._running, *self._waiting):
                context._is_cancelled |= calls is None or context._id in calls
            self._waiting = deque(
                x for x in self._waiting if not x._is_cancelled)
            self._changed.notify_all()

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
            self.cancel()
            self._has_work.notify_all()

    async def work(self) -> None:
        """Runs one job after the other, until the pool is closed."""
        while await self.work_once():
            pass

    async def work_once(self) -> bool:
        if not (context := await self._next()):
            return False
        await self._runtime.supervise(partial(self._run, context),
                                      context._wait_cancelled)
        if os.getpid() != self._process:
            return False  # A handler has forked, and this is the child.
        await context._outbox.wait_for_room()
        self._release(context)
        return True

    def _is_settled(self) -> bool:
        return len(self._running) + len(self._waiting) <= self.handlers // 2

    def _room(self) -> int:
        ahead = min(self._credit - self.handlers, int(self._finished_lately()))
        held = len(self._running) + len(self._waiting)
        return max(self.handlers + ahead - held, 0)

    def _finished_lately(self) -> float:
        age = time.monotonic() - self._finished_at
        return self._finished * exp(-age / _AHEAD_SECONDS)

    def _open(self) -> dict[str, Context]:
        return {x._item["job"]: x for x in (*self._running, *self._waiting)
                if "job" in x._item and x._counts() and not x._has_result}

    def _accept(self, items: list[Message], outbox: Outbox) -> None:
        """eventd hands a job out again if it has forgotten who has it."""
        begun = self._open()
        ended = {x[0]: delivery for delivery, x in self._results.items()}
        for item in items:
            job = item.get("job", "")
            if job in ended:
                result = self._results.pop(ended.pop(job))[1]
                outbox.put(self._keep(item, result))
            elif job in begun:
                begun[job]._assign(item, outbox)
                self._changed.notify_all()
            else:
                self._waiting.append(
                    self._kind(item, outbox, self._changed, self._runtime))

    def _keep(self, item: Message, result: Message) -> Message:
        """Remembers the result of a job, and addresses it to this delivery."""
        if "job" in item:
            result = result | {"delivery": item["delivery"]}
            self._results[item["delivery"]] = (
                item["job"], result, time.monotonic())
            if len(self._results) > _RESULTS_MAX:
                del self._results[next(iter(self._results))]
        return result

    async def _next(self) -> Context | None:
        with self._lock:
            await self._runtime.until(
                self._has_work, lambda: self._waiting or self._is_closed)
            if self._is_closed:
                return None
            context = self._waiting.popleft()
            self._running.add(context)
            return context

    async def _run(self, context: Context) -> None:
        now = time.monotonic()
        if context.cancelled or now > context._deadline:
            return _log_unstarted(context)
        if ("event" in context._item
                and now - context._given_at > context._timeout / 10):
            context._extend()  # It has waited here, and needs its whole time.
        try:
            result = await self._runtime.completed(self._handle(context))
            self._report(context, succeeded(context, result))
        except self._runtime.exits:
            raise
        except BaseException as error:  # sys.exit() must not end the thread.
            if os.getpid() != self._process:
                raise
            self._report(context, failed(context, error))

    def _report(self, context: Context, result: Message) -> None:
        if os.getpid() != self._process:
            return
        with self._lock:
            counts, outbox = context._counts(), context._outbox
            context._has_result = True
            if counts:
                result = self._keep(context._item, result)
        if not (counts and outbox.put(result)):
            log.warning("the handler of %s has ended too late, after its "
                        "timeout or a cancellation", context._name())

    def _release(self, context: Context) -> None:
        with self._lock:
            self._running.remove(context)
            self._finished = self._finished_lately() + 1
            self._finished_at = time.monotonic()
            if self._is_settled():
                self._has_room.notify()
            if self._on_room and self._room():
                self._on_room()
                self._on_room = None


def _log_unstarted(context: Context) -> None:
    log.warning("dropping %s, which has waited too long for a handler",
                context._name())
