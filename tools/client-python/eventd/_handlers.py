# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Calls the handlers of a member, and makes messages of their results."""

import contextlib
import inspect
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, ForwardRef, TypeVar, get_type_hints

from . import _context
from ._calls import body_in
from ._codec import alternatives, check_kind, decode, encode
from ._errors import Failure, HandlerError, log
from ._event import Event
from ._outbox import Message, failure_for
from ._runtime import finish


class Context(_context.Context):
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
        kinds = [Context if _is(x, _context.Context) else x for x in kinds]
        if kinds[1:] not in ([], [Any], [Context]):
            raise TypeError("a handler takes one argument, and perhaps a "
                            f"Context, not {signature}; use a dataclass")
        self._function = function
        self._takes_context = len(kinds) == 2 or kinds == [Context]
        self._takes_data = len(kinds) > self._takes_context
        self.kind: Any = (_resolved(kinds[0], function) if self._takes_data
                          else Any)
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

    def __call__(self, data: object, context: _context.Context) -> object:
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


def handle_event(handlers: dict[str, Handler],
                 context: _context.Context) -> object:
    """Calls the handler for the event's type, or else that for ""."""
    event = context.event
    if not (handler := handlers.get(event.type) or handlers.get("")):
        # The status is final: endless retries would hold up the other types.
        raise Failure("unknown_type",
                      f"there is no handler for the type {event.type!r}", 422)
    return handler(
        event if handler.kind is Event else event.data_as(handler.kind),
        context)


def handle_call(methods: dict[str, Handler],
                context: _context.Context) -> object:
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


def succeeded(context: _context.Context, result: object) -> Message:
    if "call" in context._item:
        message: Message = {"op": "answer", "call": context._id}
        return message if result is None else message | {"data": result}
    message = {"op": "ack", "delivery": context._id}
    if isinstance(result, Event):
        message["reply"] = result.to_dict()
        encode(message)  # Fails now, and not when it is sent again.
    return message


def failed(context: _context.Context, error: BaseException) -> Message:
    item, what = context._item, context._name()
    if context._was_told and not isinstance(error, Exception):
        # This is the CancelledError that the client has caused.
        return failure_for(item, "cancelled", "it was cancelled", 500)
    if not isinstance(error, Failure):
        log.error("the handler of %s has failed", what, exc_info=error)
        code = (error.code if isinstance(error, HandlerError)
                else type(error).__name__)
        text = str(error) or code
        # A call has a field for the code. A KeyError alone would read "'gbp'".
        if "event" in item and text != code \
                and not isinstance(error, HandlerError):
            text = f"{code}: {text}"
        return failure_for(item, code, text, 500)
    message = failure_for(item, str(error.code), str(error.message),
                          error.status)
    if "event" in item and error.retry_after is not None:
        message["retryAfterMs"] = round(error.retry_after * 1000)
    if message.get("retryAfterMs") and error.status == 500:
        log.info("%s is postponed by %s s: %s", what, error.retry_after, error)
    elif "event" in item or error.status >= 500:
        log.warning("the handler of %s has failed: %s", what, error,
                    exc_info=error)
    return message
