"""The tidy table of a sweep."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from ._tables import Arrays, Tables, read_csv, without_dict_file
from ._values import Verbatim, with_unit

_OWN_COLUMNS = ("point", "replication", "seed", "error")
_RESERVED = (*_OWN_COLUMNS, "end", "warm_up", "inputs")
_PREFIXES = ("params.", "results.", "space.")

PARTLY_KNOWN = (
    "this sweep of an earlier release has no tidy.csv, so its tidy table lacks the fixed "
    "parameters, and has the varied ones in the units in which they were written: repeat its "
    "command with the same --out to get the whole table from the stored runs"
)


class SweepTables(Tables):
    """The tables of a sweep. The tidy table has the types that tidy_columns.csv states."""

    def _read(self, name: str, path: Path) -> Arrays:
        if name != "tidy":
            return super()._read(name, path)
        columns = self.arrays("tidy_columns")
        types = dict(zip(columns["name"], columns["type"], strict=True))
        read = read_csv(name, path, [each for each in types if types[each] == "text"])
        # The heading has an apostrophe before a name that looks like a formula.
        table = dict(zip(types, read.values(), strict=True))
        table["error"][:] = without_dict_file(table["error"])
        return table


def units_of(tables: Tables, summary: Mapping[str, Any]) -> dict[str, str]:
    """Return the unit of each parameter and result of the tidy table."""
    if "tidy_columns" not in tables:
        return from_runs(tables.arrays("runs"), summary)[1]
    columns = tables.arrays("tidy_columns")
    described = zip(columns["name"], columns["role"], columns["unit"], strict=True)
    return {name: unit for name, role, unit in described if role != "run"}


def params_at(point: int, tables: Tables, summary: Mapping[str, Any]) -> dict[str, object]:
    """Return the parameters of a point. An earlier release has stored only the varied ones."""
    values = dict(summary["points"][point]["params"])
    if "tidy_columns" in tables:
        columns, tidy = tables.arrays("tidy_columns"), tables.arrays("tidy")
        rows = (tidy["point"] == point).nonzero()[0]
        if not len(rows):
            raise IndexError(f"point {point} has no runs: the sweep has ended early")
        described = zip(*(columns[key] for key in ("name", "role", "path", "unit")), strict=True)
        values = {
            path: with_unit(tidy[name].item(rows[0]), unit)
            for name, role, path, unit in described
            if role in ("varied", "fixed")
        }
    return {
        path.removeprefix("params."): _as_value(value)
        for path, value in values.items()
        if path.startswith("params.")
    }


def _as_value(cell: object) -> object:
    """Return a cell for `params=`. A table has a list or a mapping as its text in YAML."""
    return (
        Verbatim(cell) if isinstance(cell, str) and cell[:1] + cell[-1:] in ("[]", "{}") else cell
    )


def from_runs(runs: Arrays, summary: Mapping[str, Any]) -> tuple[Arrays, dict[str, str]]:
    """Return the tidy table and its units for a sweep of a release that did not write them.

    It needs only the table of runs, with its columns in their order, and the summary. These lack
    the fixed parameters, and have the varied ones in the units in which they were written.
    """
    table = {name: runs[name] for name in _OWN_COLUMNS}
    units, columns = {}, list(runs)
    paths = list(summary["points"][0]["params"]) if summary["points"] else []
    for column in columns[1 : columns.index("replication")]:
        path = max((p for p in paths if f"{column}_".startswith(f"{_column(p)}_")), key=len)
        paths.remove(path)
        name = path.removeprefix("params.")
        name = path if _is_taken(name, _RESERVED) else name
        table[name], units[name] = runs[column], column[len(path) :].strip("_")
    taken = [*_RESERVED, *map(str.lower, table)]
    titled = {title["result"]: title.get("unit", "") for title in summary.get("titles", ())}
    results = columns[columns.index("error") + 1 :]
    for path, column in zip(summary["output_names"], results, strict=True):
        name = f"results.{path}" if _is_taken(path, taken) else path
        cells = runs[column]
        table[name] = cells.astype(float) if cells.dtype.kind in "iu" else cells
        units[name] = titled.get(path, "")
    return table, units


def _column(path: str) -> str:
    return re.sub(r"[\s,;\"'`\\.]", "_", path)


def _is_taken(name: str, taken: Collection[str]) -> bool:
    return name.lower() in taken or name.lower().startswith(_PREFIXES)
