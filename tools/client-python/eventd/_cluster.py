# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Chooses the node for a request, and repeats what may be repeated."""

import random
import ssl
import time
from collections.abc import Sequence
from dataclasses import replace

from ._access import Token, checked_token
from ._errors import Error, OutcomeUnknown, Unreachable, is_temporary, log
from ._node import Answer, Node, Request, read_body
from ._runtime import Flag, Runtime

# For so long at first, a node may be silent before the next is asked.
PATIENCE_SECONDS = 2.0
# For so long, a node that was silent or away is the last choice.
_AVOID_SECONDS = 30
# eventd answers with these only if it has given a call to nobody.
_NOT_BEGUN = ("not_leader", "shutting_down", "overloaded")


class Cluster:
    """The nodes of a client. It stays with one until that fails."""

    def __init__(self, runtime: Runtime, urls: Sequence[str],
                 tls: ssl.SSLContext | None, token: Token | None,
                 timeout: float) -> None:
        if not urls:
            raise ValueError("there must be at least one server")
        self.runtime = runtime
        self.nodes = [Node(runtime, url.strip(), tls) for url in urls]
        self.current = self.nodes[0]
        self.timeout = timeout
        self._token = token
        for node in self.nodes:
            if token is not None and not node.is_private():
                raise ValueError("a token goes over plain HTTP only to "
                                 f"loopback, not to {node.url}")

    async def token(self) -> str | None:
        if not callable(self._token):
            return self._token
        try:
            token = await self.runtime.offload(self._token)
            return checked_token(await self.runtime.awaited(token))
        except Exception as error:
            raise Error("unauthorized", 401,
                        f"the token function failed: {error!r}") from error

    def avoid(self, node: Node, is_lost: bool) -> None:
        """Moves on from a node that has refused, or `is_lost` altogether."""
        now = node.failed_at = time.monotonic()
        if is_lost:
            node.lost_at, node.heard_at = now, -float("inf")
            node.close()
        if node is self.current:
            self.current = min(self.nodes, key=lambda x: (
                now - x.lost_at < _AVOID_SECONDS, x.failed_at))

    async def exchange(self, request: Request, patience: float, wait: float = 0,
                       node: Node | None = None) -> Answer:
        """Makes one attempt. `wait` is how long eventd may rightly take."""
        node, token = node or self.current, await self.token()
        try:
            link = await node.connect(patience)
            with node.using(link):
                answer = await node.send(link, request, token, wait + patience)
                answer.body = await read_body(link)
        except Error:
            self.avoid(node, is_lost=True)
            raise
        node.keep(link)
        try:
            return answer if request.accepts(answer) else answer.checked()
        except Error as error:
            # The subclasses are about the group, not about the node.
            if type(error) is Error and is_temporary(error):
                self.avoid(node, is_lost=False)
            raise

    async def ask(self, request: Request,
                  timeout: float | None = None) -> Answer:
        """Repeats a request until it has an answer, or the time is over."""
        attempts = Attempts(self, timeout or self.timeout)
        async with self.runtime.turn(attempts.left()):
            return await self._repeat(request, attempts)

    async def _repeat(self, request: Request, attempts: "Attempts") -> Answer:
        may_be_done = is_repeat = False
        while True:
            try:
                answer = await self.exchange(request, attempts.patience())
                answer.is_repeat = is_repeat
                return answer
            except Error as error:
                may_be_done |= is_temporary(error) and not _is_not_begun(error)
                # A leader that steps down may have stored the request.
                is_repeat |= (error.status >= 500
                              and not isinstance(error, Unreachable))
                if ((request.is_repeatable or not may_be_done)
                        and await attempts.go_on_after(error)):
                    continue
                if may_be_done and request.method != "GET":
                    raise _unknown(error) from error
                if isinstance(error, OutcomeUnknown):
                    raise Unreachable("unreachable", 503,
                                      error.detail) from error
                raise

    async def call(self, request: Request, timeout: float) -> Answer:
        """Repeats a call only while it is certain that no member got it."""
        attempts = Attempts(self, timeout)
        while True:
            node = self.current
            try:
                await self._probe(node, attempts.patience(1))
                left = attempts.left()
                query = dict(request.query, timeoutMs=round(left * 1000))
                # eventd reports the end of the deadline. That takes a moment.
                return await self.exchange(
                    replace(request, query=query), 1, left, node)
            except Error as error:
                if error.status < 500 or _is_not_begun(error):
                    if await attempts.go_on_after(error):
                        continue
                elif type(error) is Error or error.__cause__:
                    raise _unknown(error) from error
                raise

    async def _probe(self, node: Node, patience: float) -> None:
        """Keeps a call from a frozen node, where its outcome is unknown."""
        if len(self.nodes) > 1 and time.monotonic() - node.heard_at > 1:
            try:
                request = Request("GET", "/livez", accepts=lambda _: True)
                await self.exchange(request, patience, node=node)
            except OutcomeUnknown as error:
                raise Unreachable("unreachable", 503, error.detail) from error


def _is_not_begun(error: Error) -> bool:
    return isinstance(error, Unreachable) or error.type in _NOT_BEGUN


def _unknown(error: Error) -> OutcomeUnknown:
    return OutcomeUnknown("outcome-unknown", 504,
                          f"the outcome is unknown: {error.detail}")


class Attempts:
    """Decides whether and when to try again.

    Without a timeout it goes on until `stop` is set, and also waits for a new
    token or certificate.
    """

    def __init__(self, cluster: Cluster, timeout: float | None = None,
                 stop: Flag | None = None) -> None:
        self.failures = 0
        self._cluster = cluster
        self._is_endless = timeout is None
        self._end = time.monotonic() + (timeout or float("inf"))
        self._stop = stop
        self._has_renewed = False
        self._logged_at = -float("inf")

    def left(self) -> float:
        return max(self._end - time.monotonic(), 0.001)

    def patience(self, first: float = PATIENCE_SECONDS) -> float:
        """Grows after each round, because all nodes may just be slow."""
        return min(first * (1 + min(self._rounds(), 4)), self.left())

    async def go_on_after(self, error: Error, pause_max: float = 1) -> bool:
        """Pauses and returns True if another attempt makes sense."""
        self.failures += 1
        if not self._may_pass(error):
            return False
        pause = 0.0
        if self._rounds():
            pause = min(0.025 * 2 ** min(self._rounds(), 6), pause_max)
            pause *= random.uniform(0.5, 1)
        if pause + 0.01 >= self.left() or self._stop and self._stop.is_set():
            return False
        if time.monotonic() - self._logged_at > 10:
            self._logged_at = time.monotonic()
            log.warning("trying again: %s", error)
        return not await (self._stop or Flag(self._cluster.runtime)).wait(pause)

    def _rounds(self) -> int:
        return self.failures // len(self._cluster.nodes)

    def _may_pass(self, error: Error) -> bool:
        if self._is_endless:
            return is_temporary(error) or error.status in (401, 507)
        if error.status == 401:
            # The token may have been replaced while the request was under way.
            is_first, self._has_renewed = not self._has_renewed, True
            return is_first
        if isinstance(error.__cause__, ssl.SSLCertVerificationError):
            return not self._rounds()
        return is_temporary(error)
