# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The exceptions, and the logger for what no caller could catch."""

import json
import logging
from datetime import timedelta
from typing import Any

log = logging.getLogger("eventd")


class Error(Exception):
    """An error of eventd or of this client.

    `type` is its name, such as "not_found". `problem` has all fields that
    eventd has sent.
    """

    def __init__(self, type: str, status: int, detail: str,
                 problem: dict[str, Any] | None = None) -> None:
        super().__init__(type, status, detail, problem)
        self.type = type
        self.status = status
        self.detail = detail
        self.problem = problem or {}

    def __str__(self) -> str:
        return f"{self.detail} [{self.type}]"


class Unreachable(Error):
    """No node has answered, and nothing was carried out."""


class OutcomeUnknown(Error):
    """The request was sent. It may or may not have been carried out."""


class ReplyTimeout(OutcomeUnknown):
    """The deadline of a call has passed."""


class NoResponders(Error):
    """No member could take the call."""


class HandlerError(Error):
    """The member that was called has failed."""

    @property
    def member(self) -> str:
        return str(self.problem.get("member", ""))

    @property
    def code(self) -> str:
        return str(self.problem.get("code", ""))

    @property
    def message(self) -> str:
        return str(self.problem.get("message", ""))


class ConditionFailed(Error):
    """A conflicting event came first, so `publish_if` has stored nothing."""

    @property
    def offset(self) -> int:
        """The offset of the first conflicting event."""
        return int(self.problem["offset"])


class IdReused(Error):
    """Another event has this source and id, so nothing was stored."""

    @property
    def offset(self) -> int | None:
        """The offset of that event, or None if it is in the same batch."""
        offset = self.problem.get("offset")
        return None if offset is None else int(offset)


class Gap(Error):
    """Events have left the channel before this reader got them."""


class MemberGone(Error):
    """eventd has removed the member."""

    @property
    def reason(self) -> str:
        return str(self.problem["reason"])


class Failure(Exception):
    """A handler raises this to fail with a code of its own.

    For an event, `status` means the same as in the answer of a webhook. With
    `retry_after`, the event comes again after that time, and the others go on.
    If the status is 429 or 503, they may pause, too.
    """

    def __init__(self, code: str, message: str, status: int = 500,
                 retry_after: float | timedelta | None = None) -> None:
        if isinstance(retry_after, timedelta):
            retry_after = retry_after.total_seconds()
        if not 400 <= status <= 599:
            raise ValueError(f"status must be 400 to 599, not {status}")
        if retry_after is not None and not 0 <= retry_after <= 1e9:
            raise ValueError(f"retry_after must be 0 to 1e9, not {retry_after}")
        super().__init__(code, message, status, retry_after)
        self.code = code
        self.message = message
        self.status = status
        self.retry_after = retry_after

    def __str__(self) -> str:
        return f"{self.message} [{self.code}]"


_CLASSES: dict[str, type[Error]] = {
    "no-responders": NoResponders,
    "no-members": NoResponders,
    "handler-error": HandlerError,
    "reply-timeout": ReplyTimeout,
    "outcome-unknown": OutcomeUnknown,
    "condition_failed": ConditionFailed,
    "id_reused": IdReused,
    "offset_trimmed": Gap,
    "epoch_mismatch": Gap,
}


def error_of(status: int, body: bytes) -> Error:
    """Returns the exception for an answer, which may be that of a proxy."""
    try:
        problem = json.loads(body)
        name = problem["type"].removeprefix("/errors/")
        kind = _CLASSES.get(name, Error)
        if "reason" in problem:
            kind = MemberGone
        return kind(name, status, problem["detail"], problem)
    except (ValueError, LookupError, TypeError, AttributeError):
        return Error("unexpected_answer", status,
                     f"the answer is not one of eventd: {status} "
                     f"{body[:200]!r}")


def is_temporary(error: Error) -> bool:
    return error.status in (429, 502, 503, 504)
