"""Reads a field that `record.agents` has written, as an array for each time."""

from __future__ import annotations

from pathlib import PurePosixPath
from typing import Any

import numpy as np
from numpy.typing import NDArray

from ._errors import SimnodeError
from ._tables import Tables

# The table that lists the files of agents and fields.
_INDEX = "agents.files"


def times_of(tables: Tables, table: str) -> list[float]:
    """Return the times at which a table has rows, in seconds and in order."""
    return sorted({float(time_s) for time_s, _, _ in _files_of(tables, table)})


def field_at(tables: Tables, table: str, time_s: float | None) -> NDArray[np.float64]:
    """Return the values at a time, or the last ones, indexed by [y, x] or [z, y, x]."""
    times = times_of(tables, table)
    wanted = times[-1] if time_s is None else time_s
    nearest = min(times, key=lambda time: abs(time - wanted))
    if not abs(nearest - wanted) < 0.5e-9:  # Half a tick allows for 3 * 0.1.
        shown = [f"{time:.15g}" for time in times]
        if len(shown) > 5:
            shown[3:-1] = ["..."]
        raise KeyError(f"{table} has no values at {wanted} s; its times are {', '.join(shown)}")
    files = [file for file in _files_of(tables, table) if file[0] == nearest]
    rows = tables._rows_at(table, int(files[0][1]), [name for _, _, name in files])
    cell = tuple(rows[axis] for axis in "zyx" if axis in rows)
    values = np.empty([int(axis.max()) + 1 for axis in cell])
    if values.size != len(rows["value"]):
        raise SimnodeError(
            f"the files of {table} at {nearest:.15g} s do not have one row for each cell: "
            "copy or fetch the output directory again, or repeat the run"
        )
    values[cell] = rows["value"]
    return values


def _files_of(tables: Tables, table: str) -> list[tuple[Any, Any, str]]:
    """Return the time in seconds, that in nanoseconds, and the name of each file of a table."""
    index = tables.arrays(_INDEX)
    rows = zip(index["time_s"], index["time_ns"], index["file"], strict=True)
    return [
        (time_s, time_ns, PurePosixPath(key).name)
        for time_s, time_ns, key in rows
        if key.startswith(f"{table}/")
    ]
