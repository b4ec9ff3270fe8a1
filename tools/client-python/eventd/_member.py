# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""A member of the blocking client."""

import queue
from typing import Any, Self

from . import _membership
from ._errors import log
from ._handlers import Context
from ._runtime import finish
from ._signals import catching


class Member(_membership.Member):
    """`Client.member` makes it. Give it handlers, and then `run` it.

    As a context manager, it works in the background and drains at the end.
    """

    _context = Context

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        # Wakes `run`: True for a signal, and False for the end.
        self._news: queue.SimpleQueue[bool] = queue.SimpleQueue()

    def start(self) -> None:
        """Joins the group, and then works in the background."""
        finish(self._start())

    def run(self) -> None:
        """Starts unless it has, and blocks until the member has left.

        In the main thread, SIGTERM or SIGINT drains, and a second one closes.
        """
        with catching(self._on_signal):
            if not self._poller:
                self.start()
            if not self._ended.is_set() and self._news.get():
                self.drain()
                if self._news.get():
                    log.warning("%s leaves without finishing", self.id)
                    self.close()
        self.wait()

    def wait(self, timeout: float | None = None) -> bool:
        """Returns whether the member has left. Raises what else ended it."""
        return finish(self._wait(timeout))

    def close(self) -> None:
        """Leaves at once, and cancels the handlers without waiting for them."""
        finish(self._close())

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        if self._is_inherited():
            return
        try:
            self.drain()
            self.wait()
        finally:
            self.close()

    def _end(self) -> None:
        super()._end()
        self._news.put(False)

    def _on_signal(self) -> None:
        self._news.put(True)
        if self._poller:
            self._poller.drain()  # This also ends a join that keeps failing.
