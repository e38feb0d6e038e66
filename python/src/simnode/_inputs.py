"""Gives the program a table of inputs that is a file, a DataFrame or a dict of columns."""

from __future__ import annotations

import bisect
import csv
import itertools
import os
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np

from ._errors import UsageError
from ._values import duration_text, scalar_text


@dataclass(frozen=True)
class InputsFile:
    """A table of inputs that was written for the program."""

    path: Path
    lines: Sequence[int]
    """The line on which each row begins."""
    labels: Sequence[object]

    def tidy(self, message: str) -> str:
        """Return a message of the program with rows and columns in place of the file's lines."""

        def place(match: re.Match[str]) -> str:
            row = bisect.bisect_right(self.lines, int(match["line"] or 0)) - 1
            text = "inputs" if row < 0 else f"inputs, row {self.labels[row]}"
            return f"{text}, column {match['column']}" if match["column"] else text

        name = re.escape(os.path.join(self.path.parent.name, self.path.name))
        file = rf"(?:{re.escape(str(self.path.parent.parent))}|[^\s\"]*?)[/\\]?{name}"
        where = r"(?::(?P<line>\d+)(?::\d+)?)?(?:: inputs(?:\.(?P<column>[^:\s]+))?(?=:))?"
        return re.sub(file + where, place, message) if self.path.parent.name in message else message


def write_inputs(table: Any, path: Path) -> InputsFile:
    """Write a DataFrame, or a dict of columns, as a CSV table of inputs."""
    labels = None
    if hasattr(table, "reset_index") and hasattr(table, "columns"):
        labels = table.index
        table = table.reset_index() if "time" in table.index.names else table
    elif not isinstance(table, Mapping):
        kind = type(table).__name__
        raise UsageError(f"inputs= takes a path, a DataFrame or a dict of columns, not a {kind}")
    names, columns = [], []
    for name, values in table.items():
        if isinstance(values, str) or not hasattr(values, "__iter__"):
            raise UsageError(f"inputs=: column {name!r} must be a list, with a value for each row")
        try:
            columns.append([_cell(name, value) for value in values])
        except UsageError as error:
            raise UsageError(f"inputs=: column {name!r}: {error}") from None
        names.append(str(name))
    if len(set(map(len, columns))) > 1:
        raise UsageError("inputs=: the columns differ in length")
    # With the columns of a journal, the program expects numbers without units.
    added = [name for name in ("participant", "sequence") if name not in map(str.lower, names)]
    rows = [[*names, *added], *([*row, *[""] * len(added)] for row in zip(*columns, strict=True))]
    with open(path, "w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(rows)
    heights = (1 + "".join(row).count("\n") for row in rows[:-1])
    lines = list(itertools.accumulate(heights, initial=1))[1:]
    return InputsFile(path, lines, range(len(lines)) if labels is None else labels)


def _cell(column: str, value: Any) -> str:
    if isinstance(value, str):
        if "\0" in value:
            raise UsageError("a text contains the character NUL")
    elif str(value) in ("None", "nan", "NaT", "<NA>"):
        return ""
    if column == "time" and not isinstance(value, np.datetime64):
        return duration_text(value)
    # pandas makes floats of whole numbers in a column that has gaps.
    if isinstance(value, float) and value.is_integer() and abs(value) < 2**53:
        return str(int(value))
    return scalar_text(value)
