# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Calls the handlers of a member, and makes messages of their results."""

import contextlib
import inspect
import threading
import time
from collections.abc import Callable
from math import inf
from types import SimpleNamespace
from typing import Any, ForwardRef, TypeVar, get_type_hints

from ._calls import body_in
from ._codec import alternatives, check_kind, decode, encode
from ._errors import Failure, HandlerError, log
from ._event import Event
from ._outbox import Message, Outbox, failure_for
from ._runtime import THREADS, Runtime, finish

# After a progress report, the caller waits at most so long again.
_CALL_SECONDS_MAX = 300
# Progress reports give an event at most so many timeouts in all.
_EVENT_TIMEOUTS_MAX = 10


class BaseContext:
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
    def fence(self) -> int:
        """The holder's fence if this was meant for the holder, or else 0."""
        return int(self._item.get("fence", 0))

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


class Context(BaseContext):
    """Tells a handler about its event or call."""

    def wait_cancelled(self, timeout: float | None = None) -> bool:
        """Sleeps, but ends early and returns True if it is `cancelled`."""
        return finish(self._wait_cancelled(timeout))

    def progress(self, data: object = None) -> None:
        """Asks eventd for the whole timeout again, up to ten in all."""
        finish(self._outbox.wait_for_room())
        self._extend(data)


def _is(kind: object, base: type) -> bool:
    return isinstance(kind, type) and issubclass(kind, base)


def is_async(function: Callable[..., Any]) -> bool:
    layers = function, inspect.unwrap(function), type(function).__call__
    return any(map(inspect.iscoroutinefunction, layers))


class Handler:
    """A function that takes the data, a `Context`, both, or nothing."""

    def __init__(self, function: Callable[..., Any], for_events: bool) -> None:
        if (inspect.isasyncgenfunction(function)
                or inspect.isgeneratorfunction(function)):
            raise TypeError("a handler cannot be a generator")
        signature = inspect.signature(function, eval_str=True)
        kinds = [Any if x.annotation is x.empty else x.annotation
                 for x in signature.parameters.values()
                 if x.kind != x.KEYWORD_ONLY or x.default is x.empty]
        kinds = [Context if _is(x, BaseContext) else x for x in kinds]
        if kinds[1:] not in ([], [Any], [Context]):
            raise TypeError("a handler takes one argument, and perhaps a "
                            f"Context, not {signature}; use a dataclass")
        self._function = function
        self._takes_context = len(kinds) == 2 or kinds == [Context]
        self._takes_data = len(kinds) > self._takes_context
        self.kind = _resolved(kinds[0], function) if self._takes_data else Any
        if for_events and (_wants_event(self.kind) or _hides_kind(function)):
            self.kind = Event
        elif for_events:
            check_kind(self.kind)

    def checked_async(self) -> "Handler":
        """Refuses a function that would block an event loop."""
        if not is_async(self._function):
            raise TypeError("a handler of eventd.aio must be `async def`; it "
                            "can run code that blocks with asyncio.to_thread")
        return self

    def __call__(self, data: object, context: BaseContext) -> object:
        arguments = [data] if self._takes_data else []
        if self._takes_context:
            arguments.append(context)
        return self._function(*arguments)


def _resolved(kind: Any, function: Callable[..., Any]) -> Any:
    """Looks up names inside an annotation, as in `list["Job"]`, if it can."""
    names = getattr(inspect.unwrap(function), "__globals__", {})
    holder = SimpleNamespace(__annotations__={"data": kind})
    with contextlib.suppress(NameError, AttributeError):
        return get_type_hints(holder, names, {})["data"]
    return kind


def _wants_event(kind: Any) -> bool:
    """A handler gets the event, unless its annotation names a type of data."""
    return any(x is Any or x is object or _is(x, Event)
               or isinstance(x, (ForwardRef, TypeVar))
               or getattr(x, "_is_protocol", False) for x in alternatives(kind))


def _hides_kind(function: Callable[..., Any]) -> bool:
    """A decorator that names its argument may convert the event itself, yet
    `functools.wraps` shows the annotation of the function below it."""
    if not hasattr(function, "__wrapped__"):
        return False
    try:
        own = inspect.signature(function, follow_wrapped=False)
    except ValueError:  # It is written in C, as `functools.cache` is.
        return False
    return any(x.kind != x.VAR_POSITIONAL
               for x in list(own.parameters.values())[:1])


def handle_event(handler: Handler, context: BaseContext) -> object:
    event = context.event
    return handler(
        event if handler.kind is Event else event.data_as(handler.kind),
        context)


def handle_call(methods: dict[str, Handler], context: BaseContext) -> object:
    name = context._item.get("method", "")
    if name not in methods:
        raise Failure("unknown_method", f"there is no method {name!r}", 404)
    handler = methods[name]
    try:
        data = decode(body_in(context._item, "data", handler.kind),
                      handler.kind)
    except ValueError as error:
        raise Failure("invalid_argument", str(error), 400) from None
    return handler(data, context)


def succeeded(context: BaseContext, result: object) -> Message:
    if "call" in context._item:
        message: Message = {"op": "answer", "call": context._id}
        return message if result is None else message | {"data": result}
    message = {"op": "ack", "delivery": context._id}
    if isinstance(result, Event):
        message["reply"] = result.to_dict()
        encode(message)  # Fails now, and not when it is sent again.
    return message


def failed(context: BaseContext, error: BaseException) -> Message:
    item, what = context._item, context._name()
    if context._was_told and not isinstance(error, Exception):
        # This is the CancelledError that the client has caused.
        return failure_for(item, "cancelled", "it was cancelled", 500)
    if not isinstance(error, Failure):
        log.error("the handler of %s has failed", what, exc_info=error)
        code = (error.code if isinstance(error, HandlerError)
                else type(error).__name__)
        return failure_for(item, code, str(error) or code, 500)
    message = failure_for(item, str(error.code), str(error.message),
                          error.status)
    if "event" in item:
        log.warning("the handler of %s has failed: %s", what, error)
        if error.retry_after is not None:
            message["retryAfterMs"] = round(error.retry_after * 1000)
    return message
