# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Keeps a member in its group, and takes its work."""

import queue
import secrets
import threading
import time
from collections.abc import Callable
from typing import Any

from ._cluster import PATIENCE_SECONDS, Attempts, Cluster
from ._codec import encode
from ._errors import Error, MemberGone, log
from ._hold import Hold
from ._node import Answer, Request
from ._outbox import Outbox
from ._pool import Pool

# After so long, the member tries again whether eventd knows `events`.
_OLD_SERVER_SECONDS = 60


def spawn(target: Callable[[], object]) -> threading.Thread:
    thread = threading.Thread(target=target, name="eventd", daemon=True)
    thread.start()
    return thread


class Poller:
    """One thread joins and then runs it. Others may drain it or leave."""

    def __init__(self, cluster: Cluster, path: str, id: str,
                 settings: dict[str, Any], events: Pool, calls: Pool,
                 hold: Hold) -> None:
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
        self._stop = threading.Event()

    def join(self, timeout: float | None = None) -> None:
        body = encode(self._settings | {"instance": secrets.token_hex(16)})
        request = Request("PUT", self._path, body=body)
        attempts = Attempts(self._cluster, timeout, self._stop)
        while True:
            sent_at = time.monotonic()
            try:
                patience = attempts.patience(min(self._lease_seconds / 2,
                                                 PATIENCE_SECONDS))
                answer = self._cluster.exchange(request, patience).json()
                break
            except Error as error:
                if self._is_draining or not attempts.go_on_after(error):
                    raise
        self._lease, self._cursor = answer["lease"], "0"
        self._is_old_until = 0
        self._outbox = Outbox(self._cluster, self._path, self._lease,
                              self._patience, self._events.forget)
        spawn(self._outbox.run)
        self._confirm(answer, sent_at)
        if self._stop.is_set():
            self.leave()
        elif self._is_draining:
            self.drain()

    def run(self) -> None:
        """Returns when the member has left. Raises if it ends otherwise."""
        try:
            while self._poll():
                self.join()
        except Error:
            if not self._stop.is_set():
                raise
        finally:
            self._forget()

    def drain(self) -> None:
        self._is_draining = True
        # The next holder must not begin before this one has finished.
        self._hold.resign(
            lambda: self._outbox.put({"op": "drain"}, may_wait=False))

    def leave(self) -> None:
        self._stop.set()
        self._forget()
        try:
            if self._lease:
                self._cluster.ask(
                    Request("DELETE", self._path, {"lease": self._lease}),
                    min(self._lease_seconds, 2 * PATIENCE_SECONDS))
        except MemberGone:
            pass
        except Error as error:
            log.warning("%s stays until its lease ends: %s", self._id, error)

    def _poll(self) -> bool:
        """Takes work during one lease. Returns whether to join again."""
        attempts = Attempts(self._cluster, stop=self._stop)
        heard_at = time.monotonic()
        while not self._stop.is_set():
            try:
                self._take(0 if attempts.failures else self._wait,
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
                if is_hopeless or not attempts.go_on_after(
                        error, pause_max=min(self._patience, 1)):
                    raise
        return False

    def _take(self, wait: float, patience: float) -> None:
        self._events.settle()
        self._calls.settle()
        end = time.monotonic() + wait
        answer = None
        while answer is None:
            sent_at = time.monotonic()
            answer = self._ask(max(end - sent_at, 0), patience)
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

    def _ask(self, wait: float, patience: float) -> Any:
        """Sends one take. Returns None if another must replace it.

        The next take has the same cursor. So it ends this one, and gets any
        items that this one's answer has.
        """
        end = time.monotonic() + wait
        news: queue.SimpleQueue[Answer | Exception | None] = queue.SimpleQueue()
        events, calls = (x.room(lambda: news.put(None))
                         for x in (self._events, self._calls))
        query = {"max": min(max(events + calls, 1), 1024), "lease": self._lease,
                 "wait": f"{wait:.3f}", "after": self._cursor}
        is_old = time.monotonic() < self._is_old_until
        if not is_old:
            query |= {"max": 1024, "events": events, "calls": calls,
                      "busy": ",".join(self._events.busy()) or None}
        request = Request("POST", f"{self._path}/take", query)

        def send() -> None:
            try:
                news.put(self._cluster.exchange(request, patience, wait))
            except Exception as error:
                news.put(error)

        if (self._events.handlers and not events
                or self._calls.handlers and not calls):
            spawn(send)
        else:
            send()  # Nothing will replace it.
        while (answer := news.get()) is None:
            if not is_old and time.monotonic() < end:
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
