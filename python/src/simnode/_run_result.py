"""The result of a run."""

from __future__ import annotations

import dataclasses
import functools
import os
from collections.abc import Sequence
from pathlib import Path
from typing import Any, cast

import numpy as np
from numpy.typing import NDArray

from . import _notebook
from ._fields import field_at, times_of
from ._report import report_in
from ._results import Results, reader_in, units_of
from ._stretch import Stretch
from ._tables import Scratch, Table, Tables, file_stem


@dataclasses.dataclass(frozen=True, eq=False)
class RunResult:
    """What a run has computed and recorded."""

    model: str
    seed: int
    end_time_s: float
    events: int
    entities: int
    digest: str
    """A hash of every event and final state. Equal digests mean equal runs."""
    results: dict[str, Any]
    """The model's results. A path such as "wait.mean" or "series.queue.max" is a key too."""
    wall_s: float = dataclasses.field(repr=False)
    warnings: list[str] = dataclasses.field(repr=False)
    summary: dict[str, Any] = dataclasses.field(repr=False)
    """All keys of summary.json."""
    out: Path = dataclasses.field(repr=False)
    """The output directory. A temporary one lasts as long as this result or its `tables`."""
    tables: Tables = dataclasses.field(repr=False)
    """The recorded tables: series, timeline, the model's own and, at level raw, events."""

    def __setstate__(self, state: dict[str, Any]) -> None:
        # A copy of the results is a plain dict, which knows no paths.
        series_values = state["summary"].get("series_values")
        results = Results(state["results"], series_values, reader_in(None, state["tables"]))
        vars(self).update(state, results=results)

    @functools.cached_property
    def units(self) -> dict[str, str]:
        """The unit of each result by its path. It is "" if none is declared."""
        return units_of(cast(Results, self.results), self.summary)

    @property
    def stretch(self) -> Stretch | None:
        """When the run has given up detail to hold a pace, and how much. It is None if never."""
        return cast("Stretch | None", self.summary.get("stretch"))

    @property
    def report(self) -> Path:
        """The path of report.html. A temporary one lasts until Python exits."""
        path = report_in(self.out, self.summary)
        self.tables._keep_files()
        return path

    @property
    def series(self) -> Table:
        """The statistics of each series: count, sum, mean, variance, extremes and quantiles."""
        return self.tables["series"]

    @property
    def timeline(self) -> Table:
        """The value of each series over simulated time."""
        return self.tables["timeline"]

    def agents(self, swarm: str | None = None) -> Table:
        """Return the agents that `record.agents` has written, in the order of time and id.

        A model with several swarms, or kinds on a grid, needs the name of one. It needs pyarrow.
        """
        return self.tables[self._written("agent_files", swarm, "agents", "swarms or kinds")]

    def field(self, name: str | None = None, time_s: float | None = None) -> NDArray[np.float64]:
        """Return a field that `record.agents` has written, at a time or else at the last one.

        The array is indexed by [y, x], or by [z, y, x] in three dimensions. Row 0 has the least y,
        so draw it with imshow(values, origin="lower"). A model with several fields needs the name
        of one. It needs pyarrow.
        """
        return field_at(self.tables, self._written("field_files", name, "field", "fields"), time_s)

    def field_times(self, name: str | None = None) -> list[float]:
        """Return the times that `field` takes, in seconds."""
        return times_of(self.tables, self._written("field_files", name, "field", "fields"))

    def _written(self, key: str, name: str | None, what: str, choices: str) -> str:
        """Return the table with a name, or the only one, among those under a key of the summary."""
        written = list(dict.fromkeys(files["dir"] for files in self.summary.get(key, ())))
        if not written:
            raise KeyError(
                f"the run wrote no {what}: if the model has any, "
                "add set={'record.agents': '10 s'}, or 'end'"
            )
        if name is None and len(written) == 1:
            return str(written[0])
        table = f"agents/{file_stem(name or '')}"
        if table not in written:
            names = ", ".join(other.removeprefix("agents/") for other in written)
            raise KeyError(f"name one of the {choices}: {names}")
        return table

    def _repr_html_(self) -> str:
        return _notebook.show_run(self)


def run_result(summary: dict[str, Any], out: Path, scratch: Scratch) -> RunResult:
    """Return the run that has left `summary`, and its files in `out`."""
    files = _table_files(out, summary.get("outputs") or [])
    for written in (*summary.get("agent_files", ()), *summary.get("field_files", ())):
        files[written["dir"]] = out / written["dir"]
    tables = Tables(files, scratch)
    results = summary.get("results") or {}
    return RunResult(
        model=summary["model"],
        seed=summary["seed"],
        end_time_s=float(summary["end_time_s"]),
        events=summary["events"],
        entities=summary["entities"],
        digest=summary["digest"],
        results=Results(results, summary.get("series_values"), reader_in(out, tables)),
        wall_s=summary["wall_s"],
        warnings=summary["warnings"],
        summary=summary,
        out=out,
        tables=tables,
    )


def _table_files(out: Path, outputs: Sequence[str]) -> dict[str, Path]:
    """Return the file of each table: as CSV if there is one, which needs no further library."""
    names = [os.path.basename(path) for path in outputs]
    return {
        name.removesuffix(suffix): out / name
        for suffix in (".parquet", ".csv")
        for name in names
        if name.endswith(suffix)
    }
