# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""What the drivers of both Python clients share."""

import json
import sys
from dataclasses import dataclass
from datetime import datetime
from typing import Any

import eventd

Command = dict[str, Any]


@dataclass
class Work:
    key: str
    crash: bool = False
    hold: bool = False
    hang: bool = False
    fail: bool = False
    trace: bool = False
    position: bool = False
    postponeMs: int = 0

    def postpone(self, attempt: int) -> None:
        if self.postponeMs and attempt == 1:
            raise eventd.Failure("E_EARLY", "not yet",
                                 retry_after=self.postponeMs / 1000)


def client_of(kind: Any) -> Any:
    config = json.loads(sys.argv[1])
    return kind(config["urls"], namespace=config["namespace"],
                token_file=config.get("tokenFile"), ca=config.get("caFile"))


def publish_of(client: Any, command: Command) -> Any:
    at, delay = command.get("deliverAt"), command.get("delayMs")
    event = eventd.Event("work", command["data"], id=command["key"],
                         source="/driver",
                         extensions=command.get("attributes", {}))
    return client.publish(command["channel"], event,
                          at=at and datetime.fromisoformat(at),
                          delay=delay and delay / 1000,
                          replace=command.get("replace", False))


def read_of(method: Any, command: Command) -> Any:
    start = {"start": command["from"]} if "from" in command else {}
    return method(command["channel"],
                  subject=command.get("subjects", command.get("subject", ...)),
                  filter=command.get("filter"), last=command.get("last"),
                  **start)


def history_of(history: eventd.History) -> Command:
    return dict(ids=[x.id for x in history.events], removed=history.removed,
                unchangedFrom=history.condition.unchanged_from,
                filter=history.condition.filter)


def append_of(client: Any, command: Command) -> Any:
    condition = eventd.Condition(command.get("unchangedFrom", ""),
                                 command.get("filter"))
    return client.publish_if(command["channel"], condition, (
        eventd.Event("work", subject=x) for x in command["subjects"]))


def position_of(context: Any) -> Command:
    return dict(epoch=context.epoch, offset=context.offset,
                partition=context.partition)


def about(method: Any, command: Command) -> Any:
    return method(command["channel"], command["key"],
                  source=command.get("source", "/driver"))


def declare_of(client: Any, command: Command) -> Any:
    return client.declare(
        command["channel"], command["group"], retry=command["retry"],
        job_timeout=90.5, mode="by-key", dead_letter="dead")


def call_of(client: Any, command: Command) -> Any:
    return client.call(
        command["group"], command["method"], command.get("data"),
        member=command.get("member"), holder=command.get("holder", False),
        timeout=command["timeoutMs"] / 1000)


def ms(time: datetime | None) -> int | None:
    return time and round(time.timestamp() * 1000)


def answer_of(error: Exception) -> Command:
    if not isinstance(error, eventd.Error):
        return dict(error="invalid_request", message=str(error))
    if isinstance(error, (eventd.ConditionFailed, eventd.IdReused)):
        return dict(error=error.type, offset=error.offset)
    if isinstance(error, eventd.HandlerError):
        return dict(error=error.type, code=error.code, message=error.message)
    return dict(error=error.type, message=error.detail)
