"""Finds the report that the program has written with a result."""

from __future__ import annotations

import json
import types
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ._errors import SimnodeError

LateReport = types.SimpleNamespace  # Pickled results of earlier releases name this class.

# The keys in which the summaries of two runs, or of two sweeps, differ if their answers do.
_ANSWER = ("digest", "results", "points")


def report_in(out: Path, summary: Mapping[str, Any]) -> Path:
    """Return the path of the report of a result, unless `out` holds none or that of another."""
    path = out / "report.html"
    wrote_nothing = summary.get("outputs") == []
    if not wrote_nothing and not out.is_dir():
        raise SimnodeError(
            f"there is no report, because {out} is gone. A temporary directory is removed with the "
            "original result, so a pickled copy, such as one from a worker process, has only the "
            "tables: pass out= to the call, with a directory for each result"
        )
    if not path.is_file():
        raise SimnodeError(
            f"there is no {path}: run the scenario again with out=, a recording level "
            "other than off, and without record.report: false"
        )
    if not _holds(out, summary):
        raise SimnodeError(
            f"{path} is not the report of this result, because the summary.json beside it has "
            "been replaced or removed: give each call its own out="
        )
    return path


def _holds(out: Path, summary: Mapping[str, Any]) -> bool:
    try:
        stored = dict(json.loads((out / "summary.json").read_bytes()))
    except (OSError, TypeError, ValueError):
        return False
    return all(stored.get(key) == summary.get(key) for key in _ANSWER)
