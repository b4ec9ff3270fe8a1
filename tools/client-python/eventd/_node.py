# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""HTTP requests to one node, over kept connections."""

import contextlib
import ipaddress
import json
import os
import ssl
import time
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from ._errors import Error, OutcomeUnknown, Unreachable, error_of
from ._http import Link
from ._runtime import Runtime

ANSWER_BYTES_MAX = 256 << 20
_IDLE_CONNECTIONS_MAX = 32
# eventd closes an idle connection after 75 s, and many proxies after 60 s.
_IDLE_SECONDS_MAX = 30


def segment(name: str) -> str:
    """Escapes a name for a path."""
    if not name.strip("."):
        raise ValueError(f"{name!r} is not a name")
    return quote(name, safe="")


@dataclass
class Request:
    method: str
    path: str
    query: Mapping[str, object] = field(default_factory=dict)
    body: bytes | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    # Whether an answer is no error, although its status is not 2xx.
    accepts: Callable[["Answer"], bool] = field(default=lambda _: False)
    is_repeatable: bool = True  # Even if it may have been carried out.


@dataclass
class Answer:
    status: int
    headers: dict[str, str]  # The names are in lower case.
    body: bytes = b""
    # An earlier attempt may have been carried out, though it seemed to fail.
    is_repeat: bool = False

    def media_type(self) -> str:
        text = self.headers.get("content-type", "")
        return text.partition(";")[0].strip().lower()

    def checked(self) -> "Answer":
        if not 200 <= self.status < 300:
            raise error_of(self.status, self.body)
        return self

    def json(self) -> Any:
        try:
            return json.loads(self.body)
        except ValueError:
            raise error_of(self.status, self.body) from None


async def read_body(link: Link) -> bytes:
    body = bytearray()
    while piece := await link.read_piece():
        body += piece
        if len(body) >= ANSWER_BYTES_MAX:
            raise Error("payload_too_large", 413,
                        "the answer has 256 MiB or more")
    return bytes(body)


class Node:
    """One address. Any thread may use it."""

    def __init__(self, runtime: Runtime, url: str,
                 tls: ssl.SSLContext | None) -> None:
        url = url if "://" in url else f"http://{url}"
        parts = urlsplit(url)
        if "@" in parts.netloc or parts.query or parts.fragment:
            raise ValueError("a server's URL cannot have a user or a query")
        if (parts.scheme not in ("http", "https") or not parts.hostname
                or not all("!" <= x <= "~" for x in url)):
            raise ValueError(f"{url!r} is not a URL like http://HOST:PORT")
        self.url = url
        self.heard_at = self.failed_at = self.lost_at = -float("inf")
        self._host, self._prefix = parts.hostname, parts.path.rstrip("/")
        self._runtime, self._authority = runtime, parts.netloc
        self._tls = None
        if parts.scheme == "https":
            self._tls = tls or ssl.create_default_context()
        self._port = parts.port or (443 if self._tls else 80)
        self._idle: deque[tuple[Link, float, int]] = deque()

    def is_private(self) -> bool:
        """Returns whether nobody on the network can read a request."""
        with contextlib.suppress(ValueError):
            if ipaddress.ip_address(self._host).is_loopback:
                return True
        return self._tls is not None or self._host == "localhost"

    async def connect(self, timeout: float) -> Link:
        """Returns a kept connection, or a new one. Raises `Unreachable`."""
        with contextlib.suppress(IndexError):
            while True:
                link, since, process = self._idle.pop()
                if (time.monotonic() - since < _IDLE_SECONDS_MAX
                        and process == os.getpid() and link.is_reusable()):
                    return link
                link.close()
        link = Link(self._runtime)
        link.timeout = timeout
        try:
            await link.open(self._host, self._port, self._tls)
        except BaseException as error:
            link.close()
            if not isinstance(error, OSError):
                raise
            raise Unreachable("unreachable", 503,
                              f"cannot reach {self.url}: {error}") from error
        return link

    async def send(self, link: Link, request: Request, token: str | None,
                   timeout: float) -> Answer:
        """Returns the head of the answer. It never follows a redirect."""
        body = request.body or b""
        headers = {"Host": self._authority, "Accept-Encoding": "identity"}
        if request.method in ("POST", "PUT"):
            headers["Content-Length"] = str(len(body))
        if body:
            headers["Content-Type"] = "application/json"
        if token:
            headers["Authorization"] = f"Bearer {token}"
        query = urlencode(
            {name: x for name, x in request.query.items() if x is not None},
            quote_via=quote)
        target = self._prefix + request.path + (query and f"?{query}")
        lines = [f"{request.method} {target} HTTP/1.1", *(
            f"{k}: {x}" for k, x in {**headers, **request.headers}.items())]
        link.timeout = timeout
        # eventd may have refused a large body, and said why.
        with contextlib.suppress(ConnectionError):
            await link.send("\r\n".join([*lines, "", ""]).encode() + body)
        return Answer(*await link.read_head())

    @contextlib.contextmanager
    def using(self, link: Link) -> Iterator[None]:
        """Closes `link` after an error, and raises `OutcomeUnknown`."""
        try:
            yield
        except BaseException as error:
            link.close()
            if not isinstance(error, OSError):
                raise
            raise OutcomeUnknown(
                "outcome-unknown", 504,
                f"no answer from {self.url}: {error}") from error

    def keep(self, link: Link) -> None:
        self.heard_at = time.monotonic()
        if link.stays_open and len(self._idle) < _IDLE_CONNECTIONS_MAX:
            self._idle.append((link, self.heard_at, os.getpid()))
        else:
            link.close()

    def close(self) -> None:
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop()[0].close()
