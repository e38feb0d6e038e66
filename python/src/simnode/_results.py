"""The results of a run by their paths, such as wait.mean, and their units."""

from __future__ import annotations

import contextlib
import csv
import difflib
import functools
import io
import math
import sys
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any, TypeAlias

from ._errors import SimnodeError
from ._tables import Tables

SeriesRows: TypeAlias = Mapping[str, Mapping[str, Any]]
"""The row of the table `series` for each series."""

_MISSING = object()
_SERIES = "series."
_NO_STATISTICS = ("name", "kind", "unit")
# The statistics that have the unit of their series.
_IN_UNIT = ("sum", "mean", "min", "max", "last", "p05", "p25", "p50", "p75", "p95", "p99")


class Results(dict[str, Any]):
    """A dict of results in which a path such as "wait.mean" or "series.queue.max" is a key too.

    Paths are not among its items, and its copies and pickles are plain dicts.
    """

    def __init__(
        self,
        values: Any = (),
        series_values: Mapping[str, Any] | None = None,
        read_series: Callable[[], SeriesRows] = dict,
    ) -> None:
        super().__init__(values)
        self._series_values, self._read_series = series_values or {}, read_series
        if dumper := getattr(sys.modules.get("yaml"), "SafeDumper", None):
            # PyYAML refuses or tags the subclasses of dict that it does not know.
            for each in dumper, sys.modules["yaml"].Dumper:
                each.add_representer(Results, dumper.represent_dict)

    @functools.cached_property
    def _rows(self) -> SeriesRows:
        return self._read_series()

    def _series(self) -> dict[str, Any]:
        return {
            _SERIES + name: {k: _plain(v) for k, v in row.items() if k not in _NO_STATISTICS}
            for name, row in self._rows.items()
        }

    def _lookup(self, path: object) -> Any:
        if not isinstance(path, str):
            return _MISSING
        found = _find(self, path)
        if found is _MISSING and path.startswith(_SERIES):
            found = self._series_values.get(path, _MISSING)
            return _find(self._series(), path) if found is _MISSING else found
        return found

    def __missing__(self, path: str) -> Any:
        if (found := self._lookup(path)) is _MISSING:
            raise KeyError(f"there is no result {path!r}; {self._advice(str(path))}")
        return found

    def __contains__(self, path: object) -> bool:
        return super().__contains__(path) or self._lookup(path) is not _MISSING

    def get(self, path: str, default: Any = None, /) -> Any:
        """Return the result that has a key or a path, or else the default."""
        return self[path] if path in self else default  # noqa: SIM401

    def __reduce__(self) -> tuple[Any, ...]:
        return dict, (dict(self),)

    def _advice(self, path: str) -> str:
        known = {**dict(_walk(self)), **self._series_values}
        if path.startswith(_SERIES):
            known |= dict(_walk(self._series()))
        near = [each for each in known if each.endswith(f".{path}")][:3]
        if near := near or difflib.get_close_matches(path, known):
            advice = f"did you mean {' or '.join(map(repr, near))}?"
        else:
            names = [*map(str, self), *self._series_values]
            more = ", ..." if len(names) > 20 else ""
            advice = f"the results are: {', '.join(names[:20]) or 'none'}{more}"
        if path.startswith(_SERIES) and not self._rows:
            advice += " (other series need the table series, which record='statistical' writes)"
        return advice


def reader_in(out: Path | None, tables: Tables | None = None) -> Callable[[], SeriesRows]:
    """Return what reads the table `series` of a run when it is first needed.

    The small CSV file is read at once, since results often outlive a temporary output directory,
    and must not keep it.
    """
    if out is not None and (tables is None or "series" in tables):
        with contextlib.suppress(OSError):
            return functools.partial(_rows_of_csv, (out / "series.csv").read_bytes())
    return functools.partial(_rows_of_table, tables) if tables and "series" in tables else dict


def _rows_of_csv(data: bytes) -> SeriesRows:
    def value(column: str, cell: str) -> object:
        if column in _NO_STATISTICS:
            return cell
        return int(cell) if column == "count" else float(cell or "nan")

    rows = csv.DictReader(io.StringIO(data.decode(errors="replace"), newline=""))
    try:
        return {row["name"]: {k: value(k, cell) for k, cell in row.items()} for row in rows}
    except (KeyError, TypeError, ValueError, csv.Error):
        raise SimnodeError("series.csv is damaged: copy it again, or repeat the run") from None


def _rows_of_table(tables: Tables) -> SeriesRows:
    try:
        columns = {name: cells.tolist() for name, cells in tables.arrays("series").items()}
    except SimnodeError:  # The other results must stay usable, and result.series gives the reason.
        return {}
    return {
        name: {column: cells[i] for column, cells in columns.items()}
        for i, name in enumerate(columns["name"])
    }


def units_of(results: Results, summary: Mapping[str, Any]) -> dict[str, str]:
    """Return the unit of each result and of each statistic of a series, or "" if it has none."""
    declared = summary.get("units") or {}
    known = {title["result"]: title.get("unit") for title in summary.get("titles") or ()}
    for name, row in results._rows.items():
        for statistic in _IN_UNIT:
            is_area = statistic == "sum" and row.get("kind") == "gauge"  # level times seconds
            if not is_area and not known.get(path := f"{_SERIES}{name}.{statistic}"):
                known[path] = row.get("unit")
    values = [*_walk(results), *results._series_values.items(), *_walk(results._series())]
    return {
        path: _declared_unit(declared, path) or known.get(path) or ""
        for path, value in values
        if not isinstance(value, dict | list)
    }


def _declared_unit(declared: Mapping[str, str], path: str) -> str | None:
    """Look up a path as internal/base/resultpath does, where "(any)" stands for every label."""
    series, has_label, _ = path.partition(".of.")
    if path in declared or not has_label:
        return declared.get(path)
    any_label = f"{series}.of.(any)"
    return declared.get(any_label) or declared.get(f"{any_label}.{path.rpartition('.')[2]}")


def _plain(value: Any) -> Any:
    """Return a statistic as JSON would give it."""
    return None if isinstance(value, float) and not math.isfinite(value) else value


def _find(value: object, path: str) -> Any:
    """Return what a path names in nested dicts and lists. A key may itself contain dots."""
    if isinstance(value, list):
        value = {str(i): each for i, each in enumerate(value)}
    if not isinstance(value, dict):
        return _MISSING
    end = len(path)
    while end >= 0:
        found = dict.get(value, path[:end], _MISSING)
        if end < len(path):
            found = _find(found, path[end + 1 :])
        if found is not _MISSING:
            return found
        end = path.rfind(".", 0, end)
    return _MISSING


def _walk(value: object, prefix: str = "") -> Iterator[tuple[str, object]]:
    """Yield all values and groups in nested dicts and lists, each with its path."""
    if isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield f"{prefix}{key}", inner
            yield from _walk(inner, f"{prefix}{key}.")
