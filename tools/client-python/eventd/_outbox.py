# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Sends the acknowledgements and answers of a member, many at a time."""

from collections import deque
from collections.abc import Callable
from typing import Any

from ._cluster import Attempts, Cluster
from ._codec import encode
from ._errors import Error, MemberGone, log
from ._node import Request
from ._runtime import Flag

# Handlers wait while so many messages do.
_WAITING_MAX = 2048
# Half of what a node takes by default.
_BATCH_BYTES_MAX = 512 << 10

Message = dict[str, Any]
Entry = tuple[Message, bytes]


def failure_for(job: Message, code: str, text: str, status: int) -> Message:
    """Returns the message that fails the event or call that `job` names."""
    if len(text) > 1024:
        text = f"{text[:512]} [...] {text[-505:]}"
    text = text.encode(errors="replace").decode()
    if "delivery" in job:
        return {"op": "ack", "delivery": job["delivery"], "status": status,
                "message": text}
    return {"op": "answer", "call": job["call"], "status": status,
            "data": {"code": code, "message": text}}


class Outbox:
    """Belongs to one lease. What comes during a request forms the next."""

    def __init__(self, cluster: Cluster, path: str, lease: str,
                 patience: float,
                 on_acked: Callable[[str], None] = lambda _: None) -> None:
        self._on_acked = on_acked  # It gets each delivery that has ended.
        self._cluster = cluster
        self._path = f"{path}/ack"
        self._query = {"lease": lease}
        self._patience = patience
        self._waiting: deque[Entry] = deque()
        self._changed = cluster.runtime.condition()
        self._closed = Flag(cluster.runtime)

    def has_room(self) -> bool:
        return len(self._waiting) < _WAITING_MAX

    async def wait_for_room(self) -> None:
        with self._changed:
            await self._cluster.runtime.until(self._changed, self.has_room)

    def put(self, message: Message) -> bool:
        """Never waits. Returns False if the lease has ended."""
        entry = message, encode(message)
        with self._changed:
            if not self._closed.is_set():
                self._waiting.append(entry)
                if len(self._waiting) == 1:
                    self._changed.notify_all()
            return not self._closed.is_set()

    def close(self) -> None:
        with self._changed:
            self._closed.set()
            self._waiting.clear()
            self._changed.notify_all()

    async def run(self) -> None:
        while batch := await self._next_batch():
            await self._send(batch)

    async def _next_batch(self) -> list[Entry]:
        batch: list[Entry] = []
        size = 0
        with self._changed:
            await self._cluster.runtime.until(
                self._changed, lambda: self._waiting or self._closed.is_set())
            while self._waiting and len(batch) < _WAITING_MAX:
                size += len(self._waiting[0][1]) + 1
                if batch and size > _BATCH_BYTES_MAX:
                    break
                batch.append(self._waiting.popleft())
            self._changed.notify_all()
        return batch

    async def _send(self, batch: list[Entry]) -> None:
        try:
            results = await self._post(
                b"[%b]" % b",".join(x for _, x in batch))
        except Error as error:
            if error.status in (400, 413) and len(batch) > 1:
                # One bad message must not fail the others.
                await self._send(batch[:len(batch) // 2])
                await self._send(batch[len(batch) // 2:])
            elif error.status in (400, 413):
                self._replace(batch[0][0], error.type, error.detail)
            elif not (self._closed.is_set() or isinstance(error, MemberGone)):
                log.error("cannot acknowledge: %s", error)
            return
        late = []
        rest: list[Entry] = []
        for entry, result in zip(batch, results):
            status = result.get("status")
            if status in (400, 413):
                self._replace(entry[0], "invalid_request", result["detail"])
            elif status in (429, 503, 504) and len(rest) + 1 < len(batch):
                # A failover can fail a part, such as a drain. The rest is
                # smaller than the batch, so that repeating ends.
                rest.append(entry)
            elif result["op"] == "error":
                late.append(result["detail"])
            elif "delivery" in entry[0]:
                self._on_acked(entry[0]["delivery"])
        if late:
            log.warning("eventd has refused %d of %d results: %s",
                        len(late), len(batch), late[0])
        if rest:
            await self._send(rest)

    def _replace(self, message: Message, code: str, detail: str) -> None:
        """Fails a job whose result is not valid, so that nobody waits."""
        log.error("eventd has refused the %s: %s", message["op"], detail)
        if message["op"] in ("ack", "answer") and "status" not in message:
            self.put(failure_for(message, code, detail, 500))

    async def _post(self, body: bytes) -> Any:
        request = Request("POST", self._path, self._query, body)
        attempts = Attempts(self._cluster, stop=self._closed)
        while True:
            try:
                patience = attempts.patience(self._patience)
                answer = await self._cluster.exchange(request, patience)
                return answer.json()["items"]
            except Error as error:
                if not await attempts.go_on_after(error):
                    raise
