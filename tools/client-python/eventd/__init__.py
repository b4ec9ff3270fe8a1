# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The Python client of eventd. Begin with `Client`, or `eventd.aio`."""

from ._calls import Result, Results
from ._client import Client
from ._condition import Condition
from ._errors import (ConditionFailed, Error, Failure, Gap, HandlerError,
                      IdReused, MemberGone, NoResponders, OutcomeUnknown,
                      ReplyTimeout, Unreachable)
from ._event import Event
from ._follow import Follower
from ._handlers import Context
from ._member import Member
from ._publish import Published, Scheduled
from ._read import History
from ._roster import Change, MemberInfo, Roster, Watcher

__all__ = [
    "Change", "Client", "Condition", "ConditionFailed", "Context", "Error",
    "Event", "Failure", "Follower", "Gap", "HandlerError", "History",
    "IdReused", "Member", "MemberGone", "MemberInfo", "NoResponders",
    "OutcomeUnknown", "Published", "ReplyTimeout", "Result", "Results",
    "Roster", "Scheduled", "Unreachable", "Watcher",
]
