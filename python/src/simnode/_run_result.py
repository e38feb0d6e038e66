"""The result of a run."""

from __future__ import annotations

import functools
import os
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, cast

from . import _notebook
from ._report import report_in
from ._results import Results, reader_in, units_of
from ._stretch import Stretch
from ._tables import Scratch, Table, Tables


@dataclass(frozen=True, eq=False)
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
    wall_s: float = field(repr=False)
    warnings: list[str] = field(repr=False)
    summary: dict[str, Any] = field(repr=False)
    """All keys of summary.json."""
    out: Path = field(repr=False)
    """The output directory. A temporary one lasts as long as this result or its `tables`."""
    tables: Tables = field(repr=False)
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

        A model with several swarms needs the name of one. It needs pyarrow.
        """
        written = [name.removeprefix("agents/") for name in self.tables if "/" in name]
        if not written:
            raise KeyError("the run wrote no agents: add set={'record.agents': '10 s'}, or 'end'")
        if swarm is None and len(written) == 1:
            swarm = written[0]
        if swarm not in written:
            raise KeyError(f"name one of the swarms: {', '.join(written)}")
        return self.tables[f"agents/{swarm}"]

    def _repr_html_(self) -> str:
        return _notebook.show_run(self)


def run_result(summary: dict[str, Any], out: Path, scratch: Scratch) -> RunResult:
    """Return the run that has left `summary`, and its files in `out`."""
    files = _table_files(out, summary.get("outputs") or [])
    files |= {swarm["dir"]: out / swarm["dir"] for swarm in summary.get("agent_files", ())}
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
