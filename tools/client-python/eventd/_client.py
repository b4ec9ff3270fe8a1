# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""The blocking client."""

from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta
from typing import Any, Self, TypeVar, overload
from uuid import UUID

from . import _base
from ._base import Require
from ._calls import Results
from ._condition import Condition
from ._declare import Mode
from ._event import SOURCE, Event
from ._follow import Follower
from ._member import Member
from ._publish import Published, Scheduled
from ._read import History, Subjects
from ._roster import Roster, Watcher
from ._runtime import Threads, finish

T = TypeVar("T")


class Client(_base.Client[Follower, Member, Watcher]):
    """Talks to one node or cluster. Any thread may use it.

    Channels and groups are named "namespace/name", or "name" in `namespace`.
    All times are in seconds. Without `servers`, it reads EVENTD_SERVER,
    EVENTD_TOKEN_FILE and EVENTD_CA.
    """

    _new_runtime = Threads
    _new_follower = Follower
    _new_member = Member
    _new_watcher = Watcher

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes its members, streams and idle connections."""
        for thing in list(self._open):
            thing.close()
        for node in self._cluster.nodes:
            node.close()

    def declare(
        self, channel: str, group: str | None = None, *,
        name: str | None = None, mode: Mode | None = None,
        start: str = "earliest", retry: int | None = None,
        job_timeout: float | None = None, dead_letter: str | None = None,
    ) -> None:
        """Creates the channel, and a Subscription that feeds the group.

        It changes nothing that exists, so each process may call it.
        """
        declaration = self._declaration(
            channel, group, dead_letter, name=name, mode=mode, start=start,
            retry=retry, job_timeout=job_timeout)
        finish(declaration.apply(self._cluster))

    def publish(self, channel: str, events: Event | Iterable[Event], *,
                at: datetime | None = None,
                delay: float | timedelta | None = None,
                replace: bool = False,
                timeout: float | None = None) -> Published:
        """Returns when the events are stored. Repeats them until `timeout`.

        With `at` or `delay`, they wait, and enter the channel when it is time.
        With `replace`, each takes the place of one that waits under its id.
        """
        return finish(self._publish(channel, events, at, delay, replace,
                                    timeout))

    def publish_if(self, channel: str, condition: Condition,
                   events: Event | Iterable[Event], *,
                   timeout: float | None = None) -> Published:
        """Stores all events if the condition holds, and otherwise none.

        It then raises `ConditionFailed`. Its own retries cause no conflict.
        """
        return finish(self._publish_if(channel, condition, events, timeout))

    def history(self, channel: str, *, subject: Subjects = ...,
                filter: str | None = None,
                last: int | None = None,
                start: str | None = None) -> History:
        """Returns the events of a `read`, and a condition for `publish_if`.

        It raises `Gap` if retention has removed the channel's start, unless
        `start` is "earliest", or the `unchanged_from` of an earlier history.
        """
        reading = self._reading(channel, subject, filter, last)
        return finish(reading.history(start))

    def read(self, channel: str, *, subject: Subjects = ...,
             filter: str | None = None,
             last: int | None = None) -> Iterator[Event]:
        """Returns the stored events, from the earliest to the current end.

        The iterator raises `Gap` if retention overtakes it, or if the channel
        is created again. `last` selects the newest matches of each partition.
        """
        reading = self._reading(channel, subject, filter, last)
        finish(reading.open())
        pages = iter(lambda: finish(reading.next()), None)
        return (event for page in pages for event in page)

    def scheduled(self, channel: str) -> Iterator[Scheduled]:
        """Yields the events that wait for their time, the earliest first."""
        pages = self._pages(channel)
        while (page := finish(pages.next())) is not None:
            yield from page

    def get_scheduled(self, channel: str, id: str | UUID, *,
                      source: str = SOURCE) -> Scheduled | None:
        """Returns an event that waits, with its data, or else None."""
        return finish(self._ask_about("GET", "/event", channel, id, source))

    def send_now(self, channel: str, id: str | UUID, *,
                 source: str = SOURCE) -> bool:
        """Ends the wait of an event. Returns False if it did not wait."""
        found = finish(self._ask_about("POST", "/send", channel, id, source))
        return found is not None

    def cancel(self, channel: str, id: str | UUID, *,
               source: str = SOURCE) -> bool:
        """Removes an event that waits. Returns False if it did not wait.

        Raises if an event with this id waits under another source.
        """
        found = finish(self._ask_about("DELETE", "", channel, id, source))
        return found is not None

    def members(self, group: str) -> Roster:
        return finish(self._members(group))

    @overload
    def call(self, group: str, method: str, data: object = None, *,
             returns: type[T], member: str | None = None, holder: bool = False,
             timeout: float = 5) -> T: ...

    @overload
    def call(self, group: str, method: str, data: object = None, *,
             returns: object = Any, member: str | None = None,
             holder: bool = False, timeout: float = 5) -> Any: ...

    def call(self, group: str, method: str, data: object = None, *,
             returns: object = Any, member: str | None = None,
             holder: bool = False, timeout: float = 5) -> Any:
        """Calls any member, this `member`, or the `holder`, at most once."""
        return finish(self._call(group, method, data, returns, member, holder,
                                 timeout))

    @overload
    def call_all(self, group: str, method: str, data: object = None, *,
                 returns: type[T], require: Require = "all", keep: bool = False,
                 timeout: float = 5) -> Results[T]: ...

    @overload
    def call_all(self, group: str, method: str, data: object = None, *,
                 returns: object = Any, require: Require = "all",
                 keep: bool = False, timeout: float = 5) -> Results[Any]: ...

    def call_all(self, group: str, method: str, data: object = None, *,
                 returns: object = Any, require: Require = "all",
                 keep: bool = False, timeout: float = 5) -> Results[Any]:
        """Calls all members. With `keep`, later members get the call too."""
        return finish(self._call_all(group, method, data, returns, require,
                                     keep, timeout))
