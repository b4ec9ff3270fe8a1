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


def read_of(client: Any, command: Command) -> Any:
    return client.read(command["channel"], subject=command.get("subject"),
                       filter=command.get("filter"))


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


def answer_of(error: eventd.Error) -> Command:
    if isinstance(error, eventd.HandlerError):
        return dict(error=error.type, code=error.code, message=error.message)
    return dict(error=error.type, message=error.detail)
