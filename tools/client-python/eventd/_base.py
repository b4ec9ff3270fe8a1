# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What the blocking client and that for asyncio share."""

import os
import secrets
import ssl
import weakref
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, Generic, Literal, Self, TypeVar
from uuid import UUID

from ._access import (File, Token, TokenFile, checked_token, read_kubeconfig,
                      read_text, trusting)
from ._calls import Results, data_of, has_rows, results_of
from ._cluster import Cluster
from ._codec import encode, format_time
from ._condition import Condition, publish_if
from ._declare import Declaration
from ._errors import Gap, NoResponders
from ._event import Event
from ._node import Request, segment
from ._publish import Pages, Published, Scheduled, ask_about, publish
from ._read import Reading, Subjects
from ._roster import Roster, roster_of
from ._runtime import Runtime
from ._stream import SILENCE_SECONDS

T = TypeVar("T")
F = TypeVar("F")
M = TypeVar("M")
W = TypeVar("W")
Require = Literal["all", "quorum", "any"]


def _check(name: str, value: float, low: float, high: float) -> None:
    if not low <= value <= high:
        raise ValueError(f"{name} must be {low} to {high}, not {value}")


def _checked_timeout(timeout: float | None) -> float | None:
    if timeout is not None:
        _check("timeout", timeout, 0.001, 86_400)
    return timeout


class Client(Generic[F, M, W]):
    """A subclass names its runtime, follower, member and watcher."""

    _new_runtime: Callable[..., Runtime]
    _new_follower: Callable[..., F]
    _new_member: Callable[..., M]
    _new_watcher: Callable[..., W]

    def __init__(self, servers: str | Sequence[str] | None = None, *,
                 namespace: str = "default", token: Token | None = None,
                 token_file: File | None = None,
                 ca: File | ssl.SSLContext | None = None,
                 timeout: float = 20) -> None:
        _check("timeout", timeout, 0.001, 86_400)
        if token is not None and token_file is not None:
            raise ValueError("give a token or a token_file, not both")
        if servers is None:
            servers = os.getenv("EVENTD_SERVER") or "http://127.0.0.1:8080"
            ca = ca or os.getenv("EVENTD_CA") or None
            if token is None and token_file is None:
                token_file = os.getenv("EVENTD_TOKEN_FILE") or None
        if token_file is not None:
            token = TokenFile(token_file)
        elif token is not None and not callable(token):
            token = checked_token(token)
        if ca is not None and not isinstance(ca, ssl.SSLContext):
            ca = trusting(read_text(ca), ca)
        urls = servers.split(",") if isinstance(servers, str) else servers
        self.namespace = namespace
        self._cluster = Cluster(self._new_runtime(), urls, ca, token, timeout)
        self._open: weakref.WeakSet[Any] = weakref.WeakSet()

    @classmethod
    def from_kubeconfig(cls, file: File, **overrides: Any) -> Self:
        """Reads the file that `eventctl kubeconfig -o json` writes."""
        found = read_kubeconfig(file)
        if overrides.keys() & {"token", "token_file"}:
            found |= {"token": None, "token_file": None}
        return cls(**found | overrides)

    def follow(self, channel: str, *, start: str | int | datetime = "latest",
               recover: str | None = None, filter: str | None = None,
               partition: int | None = None,
               on_gap: Callable[[Gap], object] | None = None,
               silence: float = SILENCE_SECONDS) -> F:
        """Returns an iterator over the channel's events.

        `recover` is the `position` of an earlier follower, and wins over
        `start`. If events are gone, it raises `Gap`, or calls `on_gap` and
        goes on.
        """
        if start == "":
            raise ValueError('start is empty; give "earliest", "latest", an '
                             "offset or a time")
        if isinstance(start, datetime):
            start = format_time(start)
        request = Request(
            "GET", f"{self._channel(channel)}/events",
            {"from": None if recover else start, "filter": filter,
             "partition": partition}, headers={"Prefer": "progress"})
        return self._own(self._new_follower(self._cluster, request, silence,
                                            recover, on_gap))

    def member(self, group: str, id: str | None = None, *, parallel: int = 1,
               credit: int | None = None, calls: int = 8, lease: float = 6,
               meta: Mapping[str, object] | None = None,
               will: tuple[str, Event] | None = None,
               drain_timeout: float = 30, channel: str | None = None,
               join_in_background: bool = False) -> M:
        """Returns a member that has not joined yet.

        It handles `parallel` events and `calls` calls at a time. A `credit`
        above `parallel` fetches events ahead. `will` is a channel and an event.
        With `channel`, it calls `declare(channel, group)` before it joins. With
        `join_in_background`, it starts at once, and joins when eventd answers.
        """
        credit = parallel if credit is None else credit
        _check("parallel", parallel, 1, 1024)
        _check("credit", credit, parallel, 1024)
        _check("calls", calls, 1, 1024)
        _check("lease", lease, 1, 3600)
        _check("drain_timeout", drain_timeout, 0.001, 86_400)
        settings = {"poll": True, "leaseMs": round(lease * 1000),
                    "credit": credit, "calls": calls, "meta": dict(meta or {})}
        if will:
            # Without an id, eventd gives the will of each join a new one.
            event = {k: x for k, x in will[1].to_dict().items() if k != "id"}
            settings["will"] = {"channel": will[0], "event": event}
        id = secrets.token_hex(8) if id is None else id
        path = f"{self._group(group)}/members/{segment(id)}"
        declaration = (None if channel is None
                       else self._declaration(channel, group))
        return self._own(self._new_member(
            self._cluster, path, id, parallel, settings, drain_timeout,
            declaration, join_in_background))

    def watch(self, group: str, *, silence: float = SILENCE_SECONDS) -> W:
        """Returns an iterator over a snapshot, and then each change."""
        request = Request("GET", f"{self._group(group)}/members", {"watch": 1})
        return self._own(self._new_watcher(self._cluster, request, silence))

    def _declaration(self, channel: str, group: str | None,
                     dead_letter: str | None = None,
                     **settings: Any) -> Declaration:
        namespace, name = self._split(channel)

        def local(other: str | None) -> str | None:
            if other is not None and self._split(other)[0] != namespace:
                raise ValueError(f"{other!r} must be in the channel's "
                                 f"namespace: write {namespace}/NAME")
            return other and self._split(other)[1]

        if (seconds := settings.get("job_timeout")) is not None:
            _check("job_timeout", seconds, 0.001, 86_400)
        return Declaration(namespace, name, local(group), local(dead_letter),
                           **settings)

    async def _publish(self, channel: str, events: Event | Iterable[Event],
                       at: datetime | None, delay: float | timedelta | None,
                       replace: bool, timeout: float | None) -> Published:
        return await publish(self._cluster, self._address(channel), events, at,
                             delay, replace, _checked_timeout(timeout))

    async def _publish_if(self, channel: str, condition: Condition,
                          events: Event | Iterable[Event],
                          timeout: float | None) -> Published:
        return await publish_if(self._cluster, self._address(channel),
                                condition, events, _checked_timeout(timeout))

    def _reading(self, channel: str, subject: Subjects,
                 filter: str | None, last: int | None) -> Reading:
        return Reading(self._cluster, f"{self._channel(channel)}/events",
                       subject, filter, last)

    def _pages(self, channel: str) -> Pages:
        return Pages(self._cluster, f"{self._channel(channel)}/scheduled")

    async def _ask_about(self, method: str, route: str, channel: str,
                         id: str | UUID, source: str) -> Scheduled | None:
        path = f"{self._channel(channel)}/scheduled{route}"
        return await ask_about(self._cluster, method, path, id, source)

    async def _members(self, group: str) -> Roster:
        request = Request("GET", f"{self._group(group)}/members")
        return roster_of((await self._cluster.ask(request)).json())

    async def _call(self, group: str, method: str, data: object,
                    returns: object, member: str | None, holder: bool,
                    timeout: float) -> Any:
        _check("timeout", timeout, 0.001, 300)
        if holder and member is not None:
            raise ValueError("call a member or the holder, not both")
        path = self._group(group) + ("/holder" if holder else "")
        if member is not None:
            path += f"/members/{segment(member)}"
        request = Request("POST", f"{path}/call", {"method": method or None},
                          b"" if data is None else encode(data))
        return data_of(await self._cluster.call(request, timeout), returns)

    async def _call_all(self, group: str, method: str, data: object,
                        returns: object, require: Require, keep: bool,
                        timeout: float) -> Results[Any]:
        _check("timeout", timeout, 0.001, 300)
        query = {"method": method or None, "require": require,
                 "keep": 1 if keep else None}
        request = Request("POST", f"{self._group(group)}/call-all", query,
                          b"" if data is None else encode(data),
                          accepts=has_rows)
        try:
            answer = await self._cluster.call(request, timeout)
        except NoResponders:
            if keep:  # It is stored for those that join.
                return Results(False, [], 0)
            raise
        return results_of(answer, returns)

    def _own(self, thing: T) -> T:
        self._open.add(thing)
        return thing

    def _split(self, name: str, may_have_kind: bool = False) -> tuple[str, str]:
        parts = name.split("/") if "/" in name else [self.namespace, name]
        if len(parts) > 2 + may_have_kind or not all(parts):
            raise ValueError(f"{name!r} must be NAME or NAMESPACE/NAME")
        return segment(parts[0]), "/".join(map(segment, parts[1:]))

    def _group(self, name: str) -> str:
        return "/v1/namespaces/{}/groups/{}".format(*self._split(name))

    def _address(self, name: str) -> str:
        return "/{}/{}".format(*self._split(name, may_have_kind=True))

    def _channel(self, name: str) -> str:
        namespace, name = self._split(name, may_have_kind=True)
        name = name if "/" in name else f"channels/{name}"
        return f"/v1/namespaces/{namespace}/{name}"
