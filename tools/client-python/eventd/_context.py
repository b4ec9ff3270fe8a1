# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What a handler knows of its event or call, in both clients."""

import threading
import time
from math import inf

from ._event import Event
from ._outbox import Message, Outbox
from ._runtime import THREADS, Runtime

# After a progress report, the caller waits at most so long again.
_CALL_SECONDS_MAX = 300
# Progress reports give an event at most so many timeouts in all.
_EVENT_TIMEOUTS_MAX = 10


class Context:
    """What the `Context` of each client has."""

    # eventd cancels a call at its deadline, but not if the group has moved to
    # another node meanwhile. So the member does it itself, this much later.
    _late_seconds = 2

    def __init__(self, item: Message, outbox: Outbox,
                 changed: threading.Condition,
                 runtime: Runtime = THREADS) -> None:
        self._changed, self._runtime = changed, runtime
        self._was_told = False  # The handler has seen that it is cancelled.
        self._has_result = False
        self._assign(item, outbox)

    def _assign(self, item: Message, outbox: Outbox) -> None:
        """Takes the job, or takes it again with a new delivery."""
        self._item = item
        self._id: str = item.get("delivery") or item["call"]
        self._outbox = outbox
        self._is_cancelled = False
        self._timeout: float = item.get("timeoutMs", inf) / 1000
        self._given_at = time.monotonic()
        self._deadline = self._given_at + self._timeout
        self._lease_end = inf

    @property
    def event(self) -> Event:
        """The whole event, for a handler that takes only its data."""
        if "event" not in self._item:
            raise AttributeError("a call has no event")
        return Event.from_dict(self._item["event"])

    @property
    def attempt(self) -> int:
        """Counts the attempts to deliver an event, from 1."""
        return int(self._item.get("attempt", 1))

    @property
    def epoch(self) -> str:
        """Offsets are comparable only within one epoch. Empty for a call."""
        return str(self._item.get("epoch", ""))

    @property
    def offset(self) -> int:
        """The event's offset in its partition, or -1 for a call."""
        return int(self._item.get("offset", -1))

    @property
    def partition(self) -> int:
        """The event's partition. It is 0 unless the channel is in an engine."""
        return int(self._item.get("partition", 0))

    @property
    def fence(self) -> int:
        """The holder's fence if this was meant for the holder, or else 0."""
        return int(self._item.get("fence", 0))

    @property
    def trace(self) -> dict[str, str]:
        """The W3C trace context of this attempt. Empty if there is none.

        It is a carrier for `opentelemetry.propagate.extract`.
        """
        return {name: self._item[name] for name in ("traceparent", "tracestate")
                if name in self._item}

    @property
    def kept_number(self) -> int:
        """The number of a kept call, or else 0."""
        return int(self._item.get("keptNumber", 0))

    @property
    def cancelled(self) -> bool:
        """Whether the time is over, or the member is gone or cut off."""
        with self._changed:
            self._was_told |= self._has_ended()
            return self._was_told

    async def _wait_cancelled(self, timeout: float | None = None) -> bool:
        end = inf if timeout is None else time.monotonic() + timeout
        with self._changed:
            while not self.cancelled and (now := time.monotonic()) < end:
                await self._runtime.wait(self._changed,
                                         min(end, self._end()) - now)
            return self.cancelled

    def _extend(self, data: object = None) -> None:
        if not self._has_ended():
            now = time.monotonic()
            self._deadline = (
                max(self._deadline, now + _CALL_SECONDS_MAX)
                if "call" in self._item else
                min(now + self._timeout,
                    self._given_at + _EVENT_TIMEOUTS_MAX * self._timeout))
        message: Message = {"op": "progress", "call": self._id}
        self._outbox.put(message if data is None else message | {"data": data})

    def _has_ended(self) -> bool:
        return self._is_cancelled or time.monotonic() >= self._end()

    def _counts(self) -> bool:
        """Returns whether eventd may still want the result.

        A handler that was told to stop may leave its work half done. One that
        has never asked does all of it, even while its member is cut off.
        """
        if "call" in self._item:
            return not self._has_ended()
        return not self._was_told and time.monotonic() < self._deadline

    def _name(self) -> str:
        return (f"event {self._item['event']['id']!r}" if "event" in self._item
                else f"method {self._item.get('method', '')!r}")

    def _end(self) -> float:
        late = self._late_seconds if "call" in self._item else 0
        return min(self._deadline + late, self._lease_end)
