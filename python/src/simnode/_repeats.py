"""Looks for values that a model carries from run to run, by the rules of sweep/repeat.go."""

from __future__ import annotations

import contextlib
import enum
import hashlib
import os
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

COSTLY_SECONDS = 1.0
"""After a run that takes so long, the next gets a fresh process, which then costs little."""

# Optional repetitions may take this share of the time, or else these seconds.
_SMALL_SHARE, _UNNOTICED_SECONDS = 0.05, 0.2
# The number of runs in used processes at which the first of them is due.
_FIRST_OPTIONAL = 8


class Past(enum.IntEnum):
    """What a process had done before a run."""

    NO_RUNS = 0
    BEGAN_AT_THIS_POINT = 1
    """It shows a variable that accumulates."""
    BEGAN_AT_OTHER_POINT = 2
    """It also shows a variable that is computed once from the parameters."""


class Repetitions:
    """Decides which runs of a program are repeated in a fresh process, and holds the verdict.

    Threads need no lock: a lost update only moves a spot check.
    """

    def __init__(self) -> None:
        self.needless = False
        """It is set if the program has only simnode's own models, whose tests cover this."""
        self.differed = False
        """It is set once a run has differed. From then on, each gets a fresh process."""
        self._began = time.monotonic()
        self._runs = self._next = 0
        self._checked = Past.NO_RUNS
        self._checked_failure = self._skipped = False
        self._spent = self._last = 0.0

    def due(self, past: Past, failed: bool) -> bool:
        """Count a run, and report whether to repeat it."""
        if self.needless or past == Past.NO_RUNS:
            return False
        self._runs += 1
        if self.differed or (not self._checked_failure if failed else past > self._checked):
            return True
        allowed = max((time.monotonic() - self._began) * _SMALL_SHARE, _UNNOTICED_SECONDS)
        return not failed and self._runs >= self._next and self._spent + self._last <= allowed

    def skip(self) -> bool:
        """Record that a repetition was too costly, and report whether the user must be told."""
        first, self._skipped = not self._skipped, True
        return first and self._checked == Past.NO_RUNS

    def note(self, past: Past, failed: bool, seconds: float) -> None:
        """Record that a run was repeated."""
        if failed:
            self._checked_failure = True
        else:
            self._checked = max(self._checked, past)
        self._next = max(2 * self._runs, _FIRST_OPTIONAL)
        self._spent += seconds
        self._last = seconds


def point_of(arguments: Sequence[str]) -> object:
    """Return what a run is given apart from its seed. The last argument is the scenario."""
    *flags, scenario = arguments
    flags = [flag for flag in flags if not flag.startswith(("--seed=", "--out="))]
    return flags, _hash(scenario) or scenario  # The file of a dict has a new name each time.


def facts_of(summary: Mapping[str, Any] | None) -> dict[str, object]:
    """Return what must be equal in a repetition, by name. A run that has failed has no summary."""
    if summary is None:
        return {}
    facts = {"the digest": summary["digest"], **(summary["results"] or {})}
    facts |= summary.get("series_values", {})
    tables = [path for path in summary["outputs"] or () if path.endswith((".csv", ".parquet"))]
    return facts | {os.path.basename(path): _hash(path) for path in tables}


def differences(a: Mapping[str, object], b: Mapping[str, object]) -> list[str]:
    """Name what differs between the facts of two runs."""
    if bool(a) != bool(b):
        return ["whether it fails"]
    return [name for name in {**a, **b} if a.get(name) != b.get(name)][:20]


def _hash(path: str) -> bytes | None:
    with contextlib.suppress(OSError):
        if os.path.isfile(path):  # Reading a pipe would empty it.
            return hashlib.sha256(Path(path).read_bytes()).digest()
    return None
