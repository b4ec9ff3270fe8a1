# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Keeps a member in its group, and takes its work."""

import secrets
import time
from typing import Any

from ._cluster import PATIENCE_SECONDS, Attempts, Cluster
from ._codec import encode
from ._declare import Declaration
from ._errors import Error, MemberGone, log
from ._hold import Hold
from ._node import Answer, Request
from ._outbox import Outbox
from ._pool import Pool
from ._runtime import Flag, Tasks

# After so long, the member tries again whether eventd knows `events`.
_OLD_SERVER_SECONDS = 60


class Poller:
    """One task joins and then runs it. Others may drain it or leave."""

    def __init__(self, cluster: Cluster, path: str, id: str,
                 settings: dict[str, Any], events: Pool, calls: Pool,
                 hold: Hold, tasks: Tasks,
                 declaration: Declaration | None) -> None:
        self._tasks, self._declaration = tasks, declaration
        self._cluster, self._path, self._id = cluster, path, id
        self._settings = settings
        self._events, self._calls, self._hold = events, calls, hold
        self._lease_seconds: float = settings["leaseMs"] / 1000
        # A frozen node costs two waits and the patience. That leaves a quarter
        # of the lease to reach another.
        self._wait = min(self._lease_seconds / 4, 20)
        self._patience = min(self._lease_seconds / 4, PATIENCE_SECONDS)
        self._lease = self._cursor = ""
        self._outbox = Outbox(cluster, path, "", 0)
        self._is_old_until = 0.0
        self._is_draining = False
        self._stop = Flag(cluster.runtime)

    async def join(self, timeout: float | None = None) -> None:
        body = encode(self._settings | {"instance": secrets.token_hex(16)})
        request = Request("PUT", self._path, body=body)
        attempts = Attempts(self._cluster, timeout, self._stop)
        while True:
            sent_at = time.monotonic()
            try:
                patience = attempts.patience(min(self._lease_seconds / 2,
                                                 PATIENCE_SECONDS))
                if self._declaration:
                    await self._declaration.apply(self._cluster, patience)
                    self._declaration = None
                reply = await self._cluster.exchange(request, patience)
                answer = reply.json()
                break
            except Error as error:
                if self._is_draining or not await attempts.go_on_after(error):
                    raise
        self._lease, self._cursor = answer["lease"], "0"
        self._is_old_until = 0
        self._outbox = Outbox(self._cluster, self._path, self._lease,
                              self._patience, self._events.forget)
        self._tasks.spawn(self._outbox.run)
        self._confirm(answer, sent_at)
        if self._stop.is_set():
            await self.leave()
        elif self._is_draining:
            self.drain()

    async def run(self) -> None:
        """Returns when the member has left. Raises if it ends otherwise."""
        try:
            if not self._lease:
                await self.join()
            while await self._poll():
                await self.join()
        except Error:
            has_nothing_to_drain = self._is_draining and not self._lease
            if not self._stop.is_set() and not has_nothing_to_drain:
                raise
        finally:
            self._forget()

    def drain(self) -> None:
        self._is_draining = True
        # The next holder must not begin before this one has finished.
        self._hold.resign(lambda: self._outbox.put({"op": "drain"}))

    async def leave(self) -> None:
        self._stop.set()
        self._forget()
        try:
            if self._lease:
                await self._cluster.ask(
                    Request("DELETE", self._path, {"lease": self._lease}),
                    min(self._lease_seconds, 2 * PATIENCE_SECONDS))
        except MemberGone:
            pass
        except Error as error:
            log.warning("%s stays until its lease ends: %s", self._id, error)

    async def _poll(self) -> bool:
        """Takes work during one lease. Returns whether to join again."""
        attempts = Attempts(self._cluster, stop=self._stop)
        heard_at = time.monotonic()
        while not self._stop.is_set():
            try:
                await self._take(0 if attempts.failures else self._wait,
                                 attempts.patience(self._patience))
                attempts.failures, heard_at = 0, time.monotonic()
            except MemberGone as gone:
                self._forget()
                if gone.reason not in ("left", "lease-expired"):
                    raise
                if gone.reason == "left":
                    return False
                log.warning("the lease of %s has expired; if a handler keeps "
                            "the GIL for so long, raise `lease`", self._id)
                return not self._is_draining
            except Error as error:
                self._is_old_until = 0  # The next node may be newer.
                is_hopeless = self._is_draining and (
                    time.monotonic() - heard_at
                    > self._lease_seconds + self._cluster.timeout)
                if is_hopeless or not await attempts.go_on_after(
                        error, pause_max=min(self._patience, 1)):
                    raise
        return False

    async def _take(self, wait: float, patience: float) -> None:
        await self._events.settle()
        await self._calls.settle()
        end = time.monotonic() + wait
        answer = None
        while answer is None:
            sent_at = time.monotonic()
            answer = await self._ask(max(end - sent_at, 0), patience)
        # If this process was paused, the work may belong to another by now.
        # What does not comes again, because the cursor stays.
        is_stale = (time.monotonic() - sent_at
                    > max(self._lease_seconds, wait + patience))
        if is_stale or self._stop.is_set():
            return
        self._cursor, items = answer["cursor"], answer["items"]
        self._confirm(answer, sent_at)
        cancelled = {x["call"] for x in items if x["op"] == "cancel"}
        if cancelled:
            self._calls.cancel(cancelled)
        lease_end = time.monotonic() + self._lease_seconds
        for op, pool in ("call", self._calls), ("event", self._events):
            pool.add([x for x in items if x["op"] == op
                      and x.get("call") not in cancelled],
                     self._outbox, lease_end)

    async def _ask(self, wait: float, patience: float) -> Any:
        """Sends one take. Returns None if another must replace it.

        The next take has the same cursor. So it ends this one, and gets any
        items that this one's answer has.
        """
        end = time.monotonic() + wait
        runtime = self._cluster.runtime
        changed = runtime.condition()
        news: list[Answer | Exception | None] = []

        def tell(outcome: Answer | Exception | None = None) -> None:
            with changed:
                news.append(outcome)
                changed.notify()

        events, calls = self._events.room(tell), self._calls.room(tell)
        query = {"max": min(max(events + calls, 1), 1024), "lease": self._lease,
                 "wait": f"{wait:.3f}", "after": self._cursor}
        is_old = time.monotonic() < self._is_old_until
        if not is_old:
            query |= {"max": 1024, "events": events, "calls": calls,
                      "busy": ",".join(self._events.busy()) or None}
        request = Request("POST", f"{self._path}/take", query)

        async def send() -> None:
            try:
                tell(await self._cluster.exchange(request, patience, wait))
            except Exception as error:
                tell(error)

        if (self._events.handlers and not events
                or self._calls.handlers and not calls):
            self._tasks.spawn(send)
        else:
            await send()  # Nothing will replace it.
        answer = None
        while answer is None:
            with changed:
                await runtime.until(changed, lambda: news)
                answer = news.pop(0)
            if answer is None and not is_old and time.monotonic() < end:
                return None  # A handler has become free.
        if isinstance(answer, Answer):
            return answer.json()
        if is_old or not isinstance(answer, Error) or answer.status != 400:
            raise answer
        self._is_old_until = time.monotonic() + _OLD_SERVER_SECONDS
        return None

    def _confirm(self, answer: dict[str, Any], sent_at: float) -> None:
        holds = answer.get("holder") == self._id and not self._stop.is_set()
        # The last tenth allows for clocks that differ, and for `on_hold`.
        self._hold.confirm(answer["fence"] if holds else 0,
                           sent_at + 0.9 * self._lease_seconds)

    def _forget(self) -> None:
        self._hold.confirm(0, 0)
        self._outbox.close()
        self._events.cancel()
        self._calls.cancel()
