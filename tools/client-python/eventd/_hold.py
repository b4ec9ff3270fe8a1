# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Knows for how long a member is certainly the holder."""

import time
from collections.abc import Callable
from functools import partial
from math import inf

from ._errors import log
from ._runtime import Runtime


class Hold:
    def __init__(self, runtime: Runtime) -> None:
        self._runtime = runtime
        self._changed = runtime.condition()
        self._fence = 0
        self._until = 0.0
        self._has_ended = False
        self._is_acting = False  # From `on_hold(fence)` to the end of the next.
        self._after_resigning: Callable[[], object] | None = None

    def fence(self) -> int:
        with self._changed:
            is_sure = time.monotonic() < self._until
            return self._fence if is_sure and not self._after_resigning else 0

    def confirm(self, fence: int, until: float) -> None:
        with self._changed:
            self._fence, self._until = fence, until
            self._changed.notify_all()

    def resign(self, then: Callable[[], object]) -> None:
        """Gives the role up for good. Calls `then` once `on_hold` knows."""
        with self._changed:
            self._after_resigning = then
            self._changed.notify_all()
            if not self._is_acting:
                then()

    def end(self) -> None:
        with self._changed:
            self._has_ended = True
            self._changed.notify_all()

    async def report(self, on_hold: Callable[[int], object]) -> None:
        """Calls `on_hold` with each new fence, until the member ends."""
        told = 0
        while told or not self._has_ended:
            with self._changed:
                fence = 0 if self._has_ended else self.fence()
                if fence == told:
                    if not self._has_ended:
                        await self._runtime.wait(self._changed, (
                            self._until - time.monotonic() if told else inf))
                    continue
                self._is_acting = True
            # Another member may have been the holder between two fences.
            told = 0 if told else fence
            await self._runtime.supervise(partial(self._tell, on_hold, told))
            with self._changed:
                self._is_acting = bool(told)
                if self._after_resigning and not told:
                    self._after_resigning()

    async def _tell(self, on_hold: Callable[[int], object], fence: int) -> None:
        try:
            await self._runtime.completed(on_hold(fence))
        except self._runtime.exits:
            raise
        except BaseException:  # sys.exit() must not end the thread.
            log.exception("on_hold has failed")
