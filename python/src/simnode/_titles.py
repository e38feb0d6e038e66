"""Applies the titles in a summary to the values that a notebook shows."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from typing import Any

_MOST_ANSWERS = 6


class Titles:
    """The titles, units, sentences and ranks of the results of a run or a sweep."""

    def __init__(self, summary: Mapping[str, Any]) -> None:
        self._by_path = {title["result"]: title for title in summary.get("titles", ())}
        self._units = summary.get("units", {})
        self._shown = summary.get("shown_units", {})
        self._own = summary.get("own_results", ())
        self.header = ["unit", "meaning", "path"] if self._by_path or self._units else []

    def in_order(self, paths: Iterable[str]) -> list[str]:
        """Return the paths with the answers first."""
        last = len(self._by_path) + 1
        return sorted(paths, key=lambda path: self._by_path.get(path, {}).get("rank", last))

    def answers(self, paths: Iterable[str]) -> list[str]:
        """Return the first paths to show: the ranked ones, or the scenario's own, or any."""
        ordered = self.in_order(paths)
        ranked = [path for path in ordered if "rank" in self._by_path.get(path, {})]
        own = [path for path in self._own if path in ordered]
        plain = [path for path in ordered if "." not in path or path.endswith(".mean")]
        return (ranked or own or plain or ordered)[:_MOST_ANSWERS]

    def name(self, path: str) -> str:
        """Return the title of a result, or else its path."""
        return str(self._by_path.get(path, {}).get("title", path))

    def meaning(self, path: str) -> str:
        """Return the sentence that explains a result, if it has one."""
        return str(self._by_path.get(path, {}).get("doc", ""))

    def cells(self, path: str) -> list[str]:
        """Return the cells under `header`."""
        return [self._unit(path), self.meaning(path), path] if self.header else []

    def value(self, path: str, value: object, low: object = None, high: object = None) -> str:
        """Return a value as a report gives it, such as "9.50 h [9.01, 9.99]"."""
        if isinstance(value, bool):
            return "yes" if value else "no"
        if not isinstance(value, int | float):
            return "\N{EN DASH}" if value is None else str(value)
        shown = self._shown.get(path, {"unit": self._unit(path), "factor": 1})
        unit, factor = shown["unit"], shown["factor"]
        number: float = value * factor
        low, high = (factor * x if isinstance(x, int | float) else x for x in (low, high))
        if not (isinstance(low, int | float) and isinstance(high, int | float) and low < high):
            return f"{_rounded(number)} {unit}".strip()
        # Two digits of the interval's half width.
        decimals = min(15, max(0, 1 - math.floor(math.log10((high - low) / 2))))
        mean = f"{number:.{decimals}f} {unit}".strip()
        return f"{mean} [{low:.{decimals}f}, {high:.{decimals}f}]"

    def _unit(self, path: str) -> str:
        return str(self._units.get(path) or self._by_path.get(path, {}).get("unit", ""))


def _rounded(number: float) -> str:
    """Return three significant digits, or up to six so that 99.97 does not read as 100."""
    if isinstance(number, int):
        return f"{number:,}"
    digits = 3
    while digits < 6 and float(f"{number:.{digits}g}") == float(f"{number:.1g}"):
        digits += 1
    return f"{number:,.0f}" if 10**digits <= abs(number) + 0.5 < 1e15 else f"{number:,.{digits}g}"
