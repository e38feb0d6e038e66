"""Applies the titles in a summary to the rows that a notebook shows."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any


class Titles:
    """The titles, units, sentences and ranks of the results of a run or a sweep."""

    def __init__(self, summary: Mapping[str, Any]) -> None:
        self._by_path = {title["result"]: title for title in summary.get("titles", ())}
        self.header = ["unit", "meaning", "path"] if self._by_path else []

    def in_order(self, paths: Iterable[str]) -> list[str]:
        """Return the paths with the answers first."""
        last = len(self._by_path) + 1
        return sorted(paths, key=lambda path: self._by_path.get(path, {}).get("rank", last))

    def name(self, path: str) -> str:
        """Return the title of a result, or else its path."""
        return str(self._by_path.get(path, {}).get("title", path))

    def cells(self, path: str) -> list[str]:
        """Return the cells under `header`."""
        title = self._by_path.get(path, {})
        return [title.get("unit", ""), title.get("doc", ""), path] if self.header else []
