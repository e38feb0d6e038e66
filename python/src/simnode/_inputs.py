"""Passes tables (DataFrames) and inputs (dicts of columns) to the program."""

from __future__ import annotations

import array
import bisect
import csv
import functools
import hashlib
import io
import itertools
import os
import re
import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np

from ._errors import SimnodeWarning, UsageError
from ._tables import Scratch
from ._values import duration_text, scalar_text


@dataclass(frozen=True)
class _File:
    """A table that was written for the program."""

    name: str
    """The argument or key that has the table."""
    path: Path
    lines: Sequence[int]
    """The line on which each row begins."""
    labels: Sequence[object]

    def tidy(self, message: str) -> str:
        """Return a message of the program with rows and columns in place of the file's lines."""

        def place(match: re.Match[str]) -> str:
            row = bisect.bisect_right(self.lines, int(match["line"] or 0)) - 1
            text = self.name if row < 0 else f"{self.name}, row {self.labels[row]}"
            return f"{text}, column {match['column']}" if match["column"] else text

        name = re.escape(os.path.join(self.path.parent.name, self.path.name))
        file = rf"(?:{re.escape(str(self.path.parent.parent))}|[^\s\"]*?)[/\\]?{name}"
        key = rf"(?:: {re.escape(self.name)}(?:\.(?P<column>[^:\s]+))?(?=:))?"
        where = r"(?::(?P<line>\d+)(?::\d+)?)?" + key
        return re.sub(file + where, place, message) if self.path.parent.name in message else message


def is_frame(value: object) -> bool:
    """Report whether a value is a DataFrame, without importing pandas."""
    return hasattr(value, "reset_index") and hasattr(value, "columns")


def map_frames(value: Any, change: Callable[[Any, str], object], key: str = "") -> Any:
    """Copy nested dicts and lists, with each DataFrame changed. `change` also gets its path."""
    if isinstance(value, Mapping):
        return {k: map_frames(v, change, f"{key}.{k}".lstrip(".")) for k, v in value.items()}
    if isinstance(value, list | tuple):
        return [map_frames(each, change, key) for each in value]
    return change(value, key) if is_frame(value) else value


class Frames:
    """Writes the tables among the arguments of a call as CSV files.

    The name of a file can be part of a scenario's hash. So a file is named after its content. For a
    run or sweep that may be resumed later, it is stored in the directory `kept`, if there is one.
    """

    def __init__(self, kept: Path | None = None) -> None:
        self.files: list[_File] = []
        self.kept = kept

    @functools.cached_property
    def scratch(self) -> Scratch:
        """The temporary directory of the call."""
        return Scratch()

    def replace(self, value: Any, key: str = "") -> Any:
        """Return an argument with a path in place of each DataFrame."""
        return map_frames(value, lambda frame, at: self.write(frame, at, self.kept), key)

    def write(self, table: Any, key: str, directory: Path | None = None) -> Path:
        """Write the table at a path of the scenario, and return its file."""
        rows, labels = _rows(table, key)
        text = io.StringIO()
        writer = csv.writer(text)
        lines = array.array("q")
        empty = []
        line = 1
        for i, row in enumerate(rows, -1):  # The header comes first.
            writer.writerow(row)
            if i >= 0:
                lines.append(line)
                if len(row) > 1 and not any(row):
                    empty.append(i)
            line += 1 + "".join(row).count("\n")
        path = self._store(text.getvalue().encode(), ".csv", directory)
        labels = range(len(lines)) if labels is None else labels
        self.files.append(_File(key, path, lines, labels))
        if empty:
            first = labels[empty[0]]
            doubt = f"{key}, row {first}: rows without any value are skipped ({len(empty)})"
            warnings.warn(doubt, SimnodeWarning, stacklevel=2)
        return path

    def write_lines(self, lines: Sequence[str], key: str) -> Path:
        """Write a table that has a mapping on each line, and return its file."""
        path = self._store("\n".join([*lines, ""]).encode(), ".jsonl", self.kept)
        self.files.append(_File(key, path, range(1, len(lines) + 1), range(len(lines))))
        return path

    def _store(self, data: bytes, suffix: str, directory: Path | None) -> Path:
        name = hashlib.sha256(data).hexdigest()[:16] + suffix
        path = (directory or self.scratch.path) / "frames" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if not path.exists() or path.read_bytes() != data:
            path.write_bytes(data)
        return path


def _rows(table: Any, key: str) -> tuple[Iterator[Sequence[str]], Any]:
    """Return the header and rows of a DataFrame or a dict of columns, and the labels of rows."""
    labels, inputs = None, key in ("inputs", "sweep.vary.inputs")
    if is_frame(table):
        labels = table.index
        named = [name for name in labels.names if name is not None and name not in table.columns]
        if "time" in named or (named and not inputs):
            table = table.reset_index(named)
    elif not isinstance(table, Mapping):
        kind = type(table).__name__
        raise UsageError(f"{key}= takes a path, a DataFrame or a dict of columns, not a {kind}")
    names, columns = [], []
    for name, values in table.items():
        if isinstance(values, str) or not hasattr(values, "__iter__"):
            raise UsageError(f"{key}=: column {name!r} must be a list, with a value for each row")
        cells = _cells(values, inputs and name == "time", f"{key}=: column {name!r}")
        columns.append(cells)
        names.append(str(name))
    # With the columns of a journal, the program expects numbers without units.
    added = [n for n in ("participant", "sequence") if inputs and n not in map(str.lower, names)]

    def rows() -> Iterator[Sequence[str]]:
        yield [*names, *added]
        padding = ("",) * len(added)
        for row in itertools.zip_longest(*columns):
            if None in row:
                raise UsageError(f"{key}=: the columns differ in length")
            yield row + padding

    return rows(), labels


def _cells(values: Any, is_time: bool, column: str) -> Iterator[str]:
    """Yield the texts of a column one by one, since millions of them would fill the memory."""
    try:
        for value in values:
            yield str(value) if type(value) is int and not is_time else _cell(value, is_time)
    except UsageError as error:
        raise UsageError(f"{column}: {error}") from None


def _cell(value: Any, is_time: bool) -> str:
    if isinstance(value, str):
        if "\0" in value:
            raise UsageError("a string contains a NUL character")
    elif str(value) in ("None", "nan", "NaT", "<NA>"):
        return ""
    if is_time and not isinstance(value, np.datetime64):
        return duration_text(value)
    # pandas makes floats of whole numbers in a column that has gaps.
    if isinstance(value, float) and value.is_integer() and abs(value) < 2**53:
        return str(int(value))
    return scalar_text(value)
