# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Reads the answers to calls."""

import base64
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Generic, TypeVar

from ._codec import decode
from ._errors import Error, HandlerError, ReplyTimeout
from ._node import Answer

T = TypeVar("T")


@dataclass(frozen=True)
class Result(Generic[T]):
    """What one member has answered to a call to all."""

    member: str
    seconds: float
    error: Error | None
    _data: T

    @property
    def data(self) -> T:
        """The answer. Raises `error` if there is one."""
        if self.error:
            raise self.error
        return self._data


@dataclass(frozen=True)
class Results(Generic[T]):
    """`ok` says whether as many members have succeeded as were required."""

    ok: bool
    results: list[Result[T]]
    kept_number: int

    def __iter__(self) -> Iterator[Result[T]]:
        return iter(self.results)


def _typed(data: Any, kind: Any, member: str) -> Any:
    try:
        return decode(data, kind)
    except ValueError as error:
        raise Error("invalid_result", 502,
                    f"the answer of {member} does not fit: {error}") from None


def data_of(answer: Answer, kind: Any) -> Any:
    data: Any = answer.body or None
    if data and answer.media_type().endswith("json"):
        data = answer.json()
    elif data and kind in (Any, bytes):
        return data
    elif data:
        data = data.decode(errors="replace")
    return _typed(data, kind, answer.headers.get("eventd-member", ""))


def body_in(fields: dict[str, Any], name: str, kind: Any) -> Any:
    """Returns a body that eventd has put into JSON, before it is decoded."""
    text = fields.get(f"{name}Base64")
    if text is None:
        return fields.get(name)
    return text if kind is bytes else base64.b64decode(text)


def has_rows(answer: Answer) -> bool:
    return (answer.status == 502
            and answer.body.startswith(b'{"outcome":"failed"'))


def results_of(answer: Answer, kind: Any) -> Results[Any]:
    fields = answer.json()
    return Results(fields["outcome"] == "ok",
                   [_result_of(row, kind) for row in fields["results"]],
                   fields.get("keptNumber", 0))


def _result_of(row: dict[str, Any], kind: Any) -> Result[Any]:
    member, seconds = row["member"], row["ms"] / 1000
    try:
        if row["status"] == "timeout":
            raise ReplyTimeout("reply-timeout", 504,
                               f"member {member} gave no answer in time")
        if problem := row.get("error"):
            raise HandlerError("handler-error", 502,
                               f"member {member} failed: {problem['message']}",
                               {"member": member, **problem})
        data = _typed(body_in(row, "reply", kind), kind, member)
    except Error as error:
        return Result(member, seconds, error, None)
    return Result(member, seconds, None, data)
