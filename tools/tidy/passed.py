# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Remembers which C++ files have passed a slow check, in build/passed.

A file has to pass again when it has changed, or anything that it includes, or
the check, or a package of this machine.
"""
import hashlib
import re
from collections.abc import Iterable
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
PACKAGES = "/var/lib/dpkg/status"


@cache
def content_of(name: str) -> bytes:
    """Returns nothing for the header of a library."""
    path = ROOT / name
    return path.read_bytes() if path.is_file() else b""


@cache
def includes_of(name: str) -> list[str]:
    found = re.findall(rb'^#\s*include ["<]([^">]+)', content_of(name), re.M)
    return [x.decode() for x in found]


@cache
def all_includes_of(name: str) -> frozenset[str]:
    """What a file includes, and what that includes, and so on."""
    found: set[str] = set()
    waiting = list(includes_of(name))
    while waiting:
        other = waiting.pop()
        if other not in found:
            found.add(other)
            waiting += includes_of(other)
    return frozenset(found - {name})


class Passed:
    def __init__(self, check: str, rules: Iterable[str]) -> None:
        """`rules` are the files that decide what the check does."""
        self.folder = ROOT / "build" / "passed" / check
        self.rules_digest = digest_of([*rules, PACKAGES])

    def due(self, names: Iterable[str]) -> list[str]:
        """Returns those that have not passed as they are now."""
        stamps = {x: self.stamp_of(x) for x in names}
        return [x for x in stamps if not (self.folder / x).is_file()
                or (self.folder / x).read_text() != stamps[x]]

    def add(self, names: Iterable[str]) -> None:
        """Records the contents that `due` has seen, not later edits."""
        for name in names:
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(self.stamp_of(name))

    def stamp_of(self, name: str) -> str:
        return self.rules_digest + digest_of([name, *all_includes_of(name)])


@cache
def hash_of(name: str) -> bytes:
    return hashlib.sha256(content_of(name)).digest()


def digest_of(names: Iterable[str]) -> str:
    digest = hashlib.sha256()
    for name in sorted(names):
        digest.update(hash_of(name))
    return digest.hexdigest()
