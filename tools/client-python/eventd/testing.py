# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Runs a handler as a member would, without a server.

    outcome = eventd.testing.deliver(work, Job(n=1))
    assert outcome.ok

The data goes through JSON in both directions, as it does with eventd.
"""

import asyncio
import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import partial
from math import inf
from typing import Any, cast

from . import aio
from ._codec import decode, encode
from ._event import Event
from ._handlers import Context, Handler, handle_call, handle_event, is_async
from ._loop import Loop
from ._outbox import Message, Outbox
from ._pool import Pool
from ._runtime import THREADS, Runtime, finish

__all__ = ["Outcome", "call", "call_async", "deliver", "deliver_async"]


@dataclass
class Outcome:
    """What eventd would have heard from the handler."""

    status: int = 504  # 200, that of the failure, or 504 after the timeout.
    code: str = ""  # Of a call that has failed.
    message: str = "the handler has not ended within its timeout"
    retry_after: float | None = None  # Of an event that has failed.
    reply: Event | None = None  # To an event.
    data: Any = None  # The answer to a call.
    progress: list[Any] = field(default_factory=list)  # Each report's data.

    @property
    def ok(self) -> bool:
        return self.status == 200


def deliver(handler: Callable[..., Any], event: object = None, *,
            attempt: int = 1, fence: int = 0, timeout: float = 30,
            trace: Mapping[str, str] | None = None, offset: int = 0) -> Outcome:
    """Gives an `Event`, or one with this data, to a handler of events."""
    item = _delivery(event, attempt, fence, timeout, trace, offset)
    return _block(handler, item)


def call(handler: Callable[..., Any], data: object = None, *,
         returns: object = Any, fence: int = 0, timeout: float = 5) -> Outcome:
    """Calls a method. The outcome's `data` has the type in `returns`."""
    return _block(handler, _call(data, fence, timeout), returns)


async def deliver_async(handler: Callable[..., Any], event: object = None, *,
                        attempt: int = 1, fence: int = 0, timeout: float = 30,
                        trace: Mapping[str, str] | None = None,
                        offset: int = 0) -> Outcome:
    """Is `deliver` for a handler of `eventd.aio`, in the running loop."""
    item = _delivery(event, attempt, fence, timeout, trace, offset)
    return await _run(Loop(), handler, item, Any)


async def call_async(handler: Callable[..., Any], data: object = None, *,
                     returns: object = Any, fence: int = 0,
                     timeout: float = 5) -> Outcome:
    """Is `call` for a method of `eventd.aio`, in the running loop."""
    return await _run(Loop(), handler, _call(data, fence, timeout), returns)


def _delivery(event: object, attempt: int, fence: int, timeout: float,
              trace: Mapping[str, str] | None, offset: int) -> Message:
    whole = event if isinstance(event, Event) else Event("test", event)
    return {**(trace or {}), "delivery": "test", "event": whole.to_dict(),
            "attempt": attempt, "fence": fence, "timeoutMs": timeout * 1000,
            "epoch": "1", "offset": offset}


def _call(data: object, fence: int, timeout: float) -> Message:
    return {"call": "test", "data": data, "fence": fence,
            "timeoutMs": timeout * 1000}


def _block(function: Callable[..., Any], item: Message,
           returns: object = Any) -> Outcome:
    if asyncio._get_running_loop() and is_async(function):
        raise RuntimeError("in an event loop, await deliver_async or "
                           "call_async")
    return finish(_run(THREADS, function, item, returns))


async def _run(runtime: Runtime, function: Callable[..., Any], item: Message,
               returns: object) -> Outcome:
    handler = Handler(function, for_events="event" in item)
    if runtime is not THREADS:
        handler.checked_async()
    pool = Pool(runtime, _Context if runtime is THREADS else _AsyncContext,
                partial(handle_event if "event" in item else handle_call,
                        {"": handler}), 1, 1)
    recorder = _Recorder()
    pool.add([json.loads(encode(item))], cast(Outbox, recorder), inf)
    await pool.work_once()
    outcome = recorder.outcome
    if outcome.ok and "call" in item:
        outcome.data = decode(outcome.data, returns)
    return outcome


class _Context(Context):
    _late_seconds = 0  # No eventd cancels a call at its deadline.


class _AsyncContext(aio.Context):
    _late_seconds = 0


class _Recorder:
    """Takes the place of the outbox."""

    def __init__(self) -> None:
        self.outcome = Outcome()

    def has_room(self) -> bool:
        return True

    async def wait_for_room(self) -> None:
        pass

    def put(self, message: Message) -> bool:
        sent, outcome = json.loads(encode(message)), self.outcome
        if sent["op"] == "progress":
            outcome.progress.append(sent.get("data"))
            return True
        outcome.status = sent.get("status", 200)
        outcome.message = sent.get("message", "")
        if "reply" in sent:
            outcome.reply = Event.from_dict(sent["reply"])
        if "retryAfterMs" in sent:
            outcome.retry_after = sent["retryAfterMs"] / 1000
        if outcome.ok:
            outcome.data = sent.get("data")
        elif problem := sent.get("data"):
            outcome.code, outcome.message = problem["code"], problem["message"]
        return True
