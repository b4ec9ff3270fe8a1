# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0

"""Catches SIGTERM and SIGINT in this process, but not in forked children.

A process pool ends its children with SIGTERM. They would never end if they
inherited the member's handler.
"""

import contextlib
import os
import signal
import threading
from collections.abc import Callable, Iterator
from typing import Any

_NUMBERS = signal.SIGTERM, signal.SIGINT

# For each signal that is caught now, the handler before ours.
_caught: dict[int, Any] = {}
# In an event loop, several members can run in the main thread.
_handlers: list[Callable[[], object]] = []
_forking = threading.local()


@contextlib.contextmanager
def catching(handler: Callable[[], object]) -> Iterator[None]:
    """Does nothing outside the main thread."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    _handlers.append(handler)
    try:
        for number in _NUMBERS:
            if number not in _caught:
                _caught[number] = signal.getsignal(number) or signal.SIG_DFL
                signal.signal(number, _dispatch)
        yield
    finally:
        _handlers[:] = [x for x in _handlers if x is not handler]
        if not _handlers:
            _restore()


def _dispatch(*_: object) -> None:
    for handler in _handlers.copy():
        handler()


def _restore() -> None:
    for number, old in _caught.items():
        if signal.getsignal(number) is _dispatch:
            signal.signal(number, old)
    _caught.clear()
    _handlers.clear()


def _block() -> None:
    """Python would drop a signal that reaches a child before `_restore`."""
    _forking.mask = (signal.pthread_sigmask(signal.SIG_BLOCK, _NUMBERS)
                     if _caught else None)


def _unblock() -> None:
    if getattr(_forking, "mask", None) is not None:
        signal.pthread_sigmask(signal.SIG_SETMASK, _forking.mask)


def _begin_child() -> None:
    _restore()
    _unblock()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_block, after_in_parent=_unblock,
                        after_in_child=_begin_child)
