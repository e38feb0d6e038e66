"""The result of a sweep."""

from __future__ import annotations

import difflib
import warnings
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

from . import _notebook, _tidy
from ._errors import SimnodeWarning
from ._report import report_in
from ._tables import Scratch, Table, Tables, as_table

_SAMPLE_SETTING = "sweep.design to sobol or latin, and give a parameter a distribution"


@dataclass(frozen=True, eq=False)
class SweepResult:
    """The estimates and the runs of a sweep."""

    model: str
    seed: int
    confidence: float
    """The confidence level of the intervals, such as 0.95."""
    run_count: int
    failed_count: int
    outputs: list[str]
    """The names of the outputs."""
    warnings: list[str] = field(repr=False)
    summary: dict[str, Any] = field(repr=False)
    """All keys of summary.json."""
    out: Path = field(repr=False)
    """The output directory. A temporary one lasts as long as this result or its `tables`."""
    tables: Tables = field(repr=False)
    """The tables below by name, if the sweep has them."""

    @property
    def conclusion(self) -> str:
        """The sentence with which the report opens, such as which alternative is best, or ""."""
        return str(self.summary.get("conclusion", ""))

    @property
    def tidy(self) -> Table:
        """A row for each run: point, replication, seed, error, all parameters, and the results.

        The columns have the scenario's own names, and the units that `units` gives. For a sweep of
        an earlier release it is made from `runs`, with a warning that says what is unknown.
        """
        if "tidy" in self.tables:
            return self.tables["tidy"]
        warnings.warn(_tidy.PARTLY_KNOWN, SimnodeWarning, stacklevel=2)
        return as_table(_tidy.from_runs(self.tables.arrays("runs"), self.summary)[0])

    @property
    def units(self) -> dict[str, str]:
        """The unit of each parameter and result of `tidy`. It is "" if none is declared."""
        return _tidy.units_of(self.tables, self.summary)

    def params(self, point: int) -> dict[str, object]:
        """Return the parameters of a point with their units, ready for `params=` or `evaluate`."""
        count = len(self.summary["points"])
        if not (0 <= point < count and point == int(point)):
            raise IndexError(f"there is no point {point}; the points are 0 to {count - 1}")
        return _tidy.params_at(int(point), self.tables, self.summary)

    @property
    def report(self) -> Path:
        """The path of report.html. A temporary one lasts until Python exits."""
        path = report_in(self.out, self.summary)
        self.tables._keep_files()
        return path

    @property
    def points(self) -> Table:
        """A row for each point and output: n, mean, its interval from low to high, quantiles."""
        return self.tables["points"]

    @property
    def runs(self) -> Table:
        """A row for each run: point, parameters, replication, seed, digest, error, outputs."""
        return self.tables["runs"]

    @property
    def failed(self) -> Table:
        """A row for each run that has failed, with its error."""
        return self.tables["failed"]

    @property
    def compare(self) -> Table:
        """A row for each point and output: its difference from the baseline, and a verdict."""
        return self._optional("compare", "sweep.baseline")

    @property
    def over_time(self) -> Table:
        """A row for each point, series and time: mean, interval, quantiles. It needs pyarrow."""
        return self._optional("over_time", "sweep.over_time")

    @property
    def sample(self) -> Table:
        """A row for each output of drawn points: mean over all draws, its interval, quantiles.

        If the sweep lists values beside its distributions, each combination has rows of its own.
        """
        return self._optional("sample", _SAMPLE_SETTING)

    def histogram(
        self, output: str, sample: int | None = None
    ) -> tuple[NDArray[np.int64], NDArray[np.float64]]:
        """Return the counts and the edges of an output's histogram over the runs of all draws.

        `sample` is a number from that column of the table `sample`. It is needed if there are
        several. Both arrays are empty for a boolean, and for an output without values.
        """
        samples = self.summary.get("samples", ())
        if not samples:
            raise ValueError(f"this sweep is no sample: set {_SAMPLE_SETTING}")
        if sample is None and len(samples) > 1:
            raise ValueError(f"there are {len(samples)} samples: choose one with sample=")
        bins = samples[sample or 0]["outputs"][self._output(output)].get("histogram", {})
        return np.array(bins.get("counts", ()), np.int64), np.array(bins.get("edges", ()), float)

    @property
    def sensitivity(self) -> Table:
        """A row for each output and parameter: Sobol indices, or Morris elementary effects."""
        return self._optional("sensitivity", "sweep.design to saltelli or morris")

    @property
    def fit(self) -> Table:
        """A row for each point of a fit: round, search, objective. summary["fit"] has the best."""
        return self._optional("fit", "sweep.fit")

    @property
    def choice(self) -> Table:
        """A row for each alternative: status and runs. summary["choice"] has the one chosen."""
        return self._optional("choice", "sweep.choose")

    def mean(self, output: str) -> NDArray[np.float64]:
        """Return the mean of an output at each point. It is NaN where no run has a value."""
        return np.array([each["mean"] for each in self._estimates(output)], float)

    def interval(self, output: str) -> tuple[NDArray[np.float64], NDArray[np.float64]]:
        """Return the low and the high ends of the confidence intervals of `mean`.

        They are NaN where there are too few runs, and where an answer is the same in every run.
        For such an answer, `points` has a bound in the column nonzero_share_high.
        """
        ends = np.array([each["interval"] for each in self._estimates(output)], float)
        return ends[:, 0], ends[:, 1]

    def _estimates(self, output: str) -> list[dict[str, Any]]:
        name = self._output(output)
        return [point["outputs"][name] for point in self.summary["points"]]

    def _output(self, output: str) -> str:
        name = output if output in self.outputs else output.removeprefix("results.")
        if name not in self.outputs:
            near = [each for each in self.outputs if each.startswith((f"{name}.", f"{name}_"))]
            near = near or difflib.get_close_matches(name, self.outputs) or self.outputs
            raise KeyError(f"there is no output {output!r}; the outputs include: {', '.join(near)}")
        return name

    def table(self, name: str) -> Table:
        """Return a table of `keep_tables`, with each row's point, parameters and replication.

        It needs pyarrow.
        """
        kept = self.summary.get("tables", {})
        if name not in kept:
            have = ", ".join(kept) or "none"
            raise KeyError(f"add {name!r} to keep_tables=; the tables that were kept are: {have}")
        rows = self.tables.arrays(kept[name])
        runs = self.tables.arrays("runs")
        first_run = runs["point"].searchsorted(rows["point"])
        of_point = list(runs)[: list(runs).index("replication")]
        return as_table({column: runs[column][first_run] for column in of_point} | rows)

    def _optional(self, name: str, setting: str) -> Table:
        if name not in self.tables:
            # Not a UsageError, which would break hasattr and the inspectors of notebooks.
            raise AttributeError(f"this sweep has no table {name!r}: set {setting}")
        return self.tables[name]

    def _repr_html_(self) -> str:
        return _notebook.show_sweep(self)


def sweep_result(
    summary: dict[str, Any],
    out: Path,
    runs: Path,
    scratch: Scratch,
    text_columns: Sequence[str],
    kept: Path | None = None,
) -> SweepResult:
    """Return the sweep that has left `summary`, its files in `out`, and the table `runs`.

    `kept` is the directory that holds its kept tables, if that is not `out`.
    """
    files = {"points": out / "points.csv", "runs": runs, "failed": out / "failed.csv"}
    files |= {Path(name).stem: out / name for name in summary.get("extra_files", ())}
    files |= {place: (kept or out) / place for place in summary.get("tables", {}).values()}
    return SweepResult(
        model=summary["model"],
        seed=summary["seed"],
        confidence=summary["confidence"],
        run_count=summary["runs"],
        failed_count=summary["failed"],
        outputs=summary["output_names"],
        warnings=summary["warnings"],
        summary=summary,
        out=out,
        tables=_tidy.SweepTables(files, scratch, [*text_columns, "point_name"]),
    )
