# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""One connection with HTTP/1.1 and perhaps TLS, for either runtime."""

import contextlib
import re
import socket
import ssl
from collections.abc import Callable
from typing import Any, TypeVar

from ._runtime import READ_BYTES, Runtime

T = TypeVar("T")

# The limit for the head of an answer, and for a line between two chunks.
_HEAD_BYTES_MAX = 64 << 10
_STATUS = re.compile(r"HTTP/1\.([01]) ([2-5][0-9][0-9]|10[023])( |$)")


class Link:
    """Raises `OSError`. After that, or a cancellation, it must be closed."""

    def __init__(self, runtime: Runtime) -> None:
        self.timeout = 0.0  # For so long, the other side may be silent.
        self.stays_open = False  # After the last answer.
        self._runtime = runtime
        self._socket: socket.socket | None = None
        self._tls: ssl.SSLObject | None = None
        self._buffer = b""
        # The unread bytes of the body or its chunk. None: up to the end.
        self._left: int | None = 0
        self._has_chunks = self._is_in_chunk = False

    def __del__(self) -> None:
        self.close()  # A program may leave a stream without closing it.

    async def open(self, host: str, port: int,
                   tls: ssl.SSLContext | None) -> None:
        def resolve(flags: int = 0) -> list[Any]:
            return socket.getaddrinfo(host, port, 0, socket.SOCK_STREAM, 0,
                                      flags)

        try:
            places = resolve(socket.AI_NUMERICHOST)
        except socket.gaierror:
            places = await self._runtime.offload(resolve)
        for place in places:
            try:
                self._socket = link = socket.socket(*place[:3])
                await self._runtime.connect(link, place[4], self.timeout)
                link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                break
            except OSError:
                self.close()
                if place is places[-1]:
                    raise
        if tls:
            self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
            self._tls = tls.wrap_bio(self._incoming, self._outgoing,
                                     server_hostname=host)
            await self._through_tls(self._tls.do_handshake)

    def close(self) -> None:
        if self._socket:
            self._socket.close()

    def interrupt(self) -> None:
        """Ends the wait of another thread or task, which then closes it."""
        with contextlib.suppress(OSError):
            if self._socket:
                self._socket.shutdown(socket.SHUT_RDWR)

    def is_reusable(self) -> bool:
        """Returns False if the other side has closed an idle connection."""
        if self._socket and not self._buffer:
            try:
                self._socket.setblocking(False)
                self._socket.recv(1, socket.MSG_PEEK)
            except OSError as error:
                return isinstance(error, BlockingIOError)
        return False

    async def send(self, data: bytes) -> None:
        assert self._socket
        if self._tls:
            rest = memoryview(data)
            while rest:
                rest = rest[self._tls.write(rest):]
            data = self._outgoing.read()
        await self._runtime.send(self._socket, data, self.timeout)

    async def read_head(self) -> tuple[int, dict[str, str]]:
        """Returns the status, and the headers with names in lower case."""
        for _ in range(8):  # A proxy may send interim answers first.
            first, *lines = (await self._read_to(b"\r\n\r\n")).split("\r\n")
            if not (start := _STATUS.match(first)):
                break
            if (status := int(start[2])) < 200:
                continue
            headers = {name.lower(): value.strip() for name, _, value
                       in (line.partition(":") for line in lines)}
            coding = headers.get("transfer-encoding", "").lower()
            length = headers.get("content-length")
            self._has_chunks, self._is_in_chunk = "chunked" in coding, False
            self._left = (0 if self._has_chunks or status in (204, 304)
                          else None if length is None else _size(length, 10))
            self.stays_open = (
                start[1] == "1" and self._left is not None
                and "close" not in headers.get("connection", "").lower())
            return status, headers
        raise ConnectionError(f"the answer is not HTTP: {first[:80]!r}")

    async def read_piece(self) -> bytes:
        """Returns the next bytes of the body, or none at its end."""
        if self._has_chunks and not self._left:
            await self._begin_chunk()
        if self._left == 0:
            return b""
        data = self._buffer or await self._receive()
        piece = data[:self._left]
        self._buffer = data[len(piece):]
        if self._left is not None:
            if not piece:
                raise ConnectionError("the answer has ended too early")
            self._left -= len(piece)
        return piece

    async def _begin_chunk(self) -> None:
        if self._is_in_chunk and await self._read_to(b"\r\n"):
            raise ConnectionError("a chunk is longer than its size")
        line = await self._read_to(b"\r\n")
        self._left = _size(line.partition(";")[0].strip(), 16)
        self._has_chunks = self._is_in_chunk = self._left > 0
        # The connection is not worth reading trailers for.
        if not self._left and await self._read_to(b"\r\n"):
            self.stays_open = False

    async def _read_to(self, end: bytes) -> str:
        while (at := self._buffer.find(end)) < 0:
            if len(self._buffer) > _HEAD_BYTES_MAX:
                raise ConnectionError("the answer has a head of over 64 KiB")
            if not (data := await self._receive()):
                raise ConnectionError("the connection was closed")
            self._buffer += data
        text, self._buffer = self._buffer[:at], self._buffer[at + len(end):]
        return text.decode("latin-1")

    async def _receive(self) -> bytes:
        assert self._socket
        if not self._tls:
            return await self._runtime.receive(self._socket, self.timeout)
        read = self._tls.read
        try:
            return await self._through_tls(lambda: read(READ_BYTES))
        except (ssl.SSLEOFError, ssl.SSLZeroReturnError):
            return b""

    async def _through_tls(self, step: Callable[[], T]) -> T:
        """Repeats a step of TLS until it has got the bytes that it needs."""
        assert self._socket
        while True:
            try:
                return step()
            except ssl.SSLWantReadError:
                pass
            if data := self._outgoing.read():
                # The other side may have answered, and closed already.
                with contextlib.suppress(ConnectionError):
                    await self._runtime.send(self._socket, data, self.timeout)
            if data := await self._runtime.receive(self._socket, self.timeout):
                self._incoming.write(data)
            else:
                raise ssl.SSLEOFError("the connection was closed")


def _size(text: str, base: int) -> int:
    with contextlib.suppress(ValueError):
        if text.isalnum():
            return int(text, base)
    raise ConnectionError(f"the answer has the size {text[:80]!r}")
