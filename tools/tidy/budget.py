# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""Bounds the time of a slow check, and chooses the files that come first.

CHECK_SECONDS is the processor time that a check may use on each core. It
finishes the work that it has begun by then. Without that variable, or with
TEST_LONG=1, there is no bound. passed.py lets the next run go on with the rest.
"""
import math
import os
import subprocess
from collections.abc import Iterable

from passed import ROOT, includes_of

CORES = len(os.sched_getaffinity(0))
SECONDS = (math.inf if os.environ.get("TEST_LONG") == "1"
           else CORES * float(os.environ.get("CHECK_SECONDS", math.inf)))
# Changes before so many commits all count as equally old.
COMMITS_MAX = 200
# A change of a header counts for its includers too, as this many commits older.
INCLUDER_COMMITS = 20


def is_spent() -> bool:
    used = os.times()
    return used.children_user + used.children_system >= SECONDS


def git(*arguments: str) -> str:
    """Returns nothing in a tarball, and on a machine without git."""
    try:
        return subprocess.run(["git", "--git-dir=.git", *arguments], cwd=ROOT,
                              text=True, capture_output=True).stdout
    except FileNotFoundError:
        return ""


def newest_first(names: Iterable[str]) -> list[str]:
    """Sorts by git's history as far as there is one, and then by file time."""
    uncommitted = (git("diff", "--name-only", "HEAD")
                   + git("ls-files", "--others", "--exclude-standard"))
    log = git("log", f"-{COMMITS_MAX}", "--no-renames", "--name-only",
              "--format=%x00")
    ages: dict[str, int] = {}
    for age, changed in enumerate((uncommitted + log).split("\0")):
        for name in changed.splitlines():
            ages.setdefault(name, age)

    def rank(name: str) -> tuple[int, float, str]:
        inherited = [ages[x] + INCLUDER_COMMITS
                     for x in includes_of(name) if x in ages]
        return (min([ages.get(name, COMMITS_MAX), *inherited]),
                -(ROOT / name).stat().st_mtime, name)

    return sorted(names, key=rank)


def report_rest(check: str, left: int, total: int) -> None:
    if left:
        print(f"NOT RUN: {check} had no time for {left} of {total} files.",
              "The next run goes on with them, and 'tools/soak --long'",
              "checks all")
