# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Lists and watches the members of a group."""

import json
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal

from ._cluster import Cluster
from ._node import Request
from ._stream import Message, Reader, Stream


@dataclass(frozen=True)
class MemberInfo:
    id: str
    meta: dict[str, Any]
    since: datetime
    draining: bool
    kept_number: int


@dataclass(frozen=True)
class Roster:
    """The members by their ids, in the order in which they joined."""

    members: dict[str, MemberInfo]
    holder: str | None
    fence: int
    revision: int


@dataclass(frozen=True)
class Change:
    """What has happened to `member`, and the whole list after it."""

    kind: Literal["snapshot", "join", "update", "leave"]
    member: MemberInfo | None  # None in a snapshot.
    reason: str | None  # Why it has left.
    roster: Roster


def _info_of(fields: Any) -> MemberInfo:
    return MemberInfo(fields["id"], fields["meta"],
                      datetime.fromisoformat(fields["since"]),
                      fields.get("draining", False),
                      fields.get("keptNumber", 0))


def roster_of(fields: Any,
              members: dict[str, MemberInfo] | None = None) -> Roster:
    if members is None:
        members = {x["id"]: _info_of(x) for x in fields["members"]}
    return Roster(members, fields.get("holder"), fields.get("fence", 0),
                  fields["revision"])


class Watcher(Reader[Change]):
    """The changes of a group. `Client.watch` makes it."""

    def __init__(self, cluster: Cluster, request: Request,
                 silence: float) -> None:
        super().__init__(Changes(cluster, request, silence))


class Changes(Stream[Change]):
    def __init__(self, cluster: Cluster, request: Request,
                 silence: float) -> None:
        super().__init__(cluster, request, silence)
        self._members: dict[str, MemberInfo] = {}

    async def _take(self, message: Message) -> Change | None:
        if b"data" not in message:
            return None
        self.position = message[b"id"].decode()
        kind: Any = message[b"event"].decode()
        fields = json.loads(message[b"data"])
        if kind == "snapshot":
            roster = roster_of(fields)
            self._members = dict(roster.members)
            return Change(kind, None, None, roster)
        member = self._members[fields["id"]] = _info_of(fields)
        if kind == "leave":
            del self._members[member.id]
        return Change(kind, member, fields.get("reason"),
                      roster_of(fields, dict(self._members)))
