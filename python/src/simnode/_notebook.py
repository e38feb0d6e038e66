"""What a notebook shows for a result."""

from __future__ import annotations

from typing import TYPE_CHECKING

from . import _html
from ._titles import Titles

if TYPE_CHECKING:
    from ._run_result import RunResult
    from ._sweep_result import SweepResult


def show_run(result: RunResult) -> str:
    """Return the HTML for a run."""
    facts = (
        f"seed {result.seed}, {result.events:,} events and {result.end_time_s:,.9g} simulated "
        f"seconds in {result.wall_s:.3g} s, digest {result.digest}"
    )
    if result.tables:
        facts += f"; tables: {', '.join(result.tables)}"
    titles = Titles(result.summary)
    values = dict(_html.flatten(result.results)) | result.summary.get("series_values", {})
    rows = [
        [titles.name(path), values[path], *titles.cells(path)]
        for path in titles.in_order(values)
    ]
    body = _html.table(["result", "value", *titles.header], rows)
    return _html.page(result.model, facts, body, result.warnings)


def show_sweep(result: SweepResult) -> str:
    """Return the HTML for a sweep."""
    points = result.summary["points"]
    facts = (
        f"seed {result.seed}, {result.run_count:,} runs at {len(points):,} points, "
        f"{result.failed_count:,} failed; {100 * result.confidence:g} % confidence intervals"
    )
    titles = Titles(result.summary)
    rows = []
    for path in titles.in_order(result.summary.get("shown_outputs", result.outputs)):
        for point in points:
            output = point["outputs"][path]
            estimate = [output["n"], output["mean"], *output["interval"]]
            values = point["params"].values()
            rows.append([*values, titles.name(path), *estimate, *titles.cells(path)])
    header = [*(points[0]["params"] if points else ()), "output", "n", "mean", "low", "high"]
    header += titles.header
    return _html.page(result.model, facts, _html.table(header, rows), result.warnings)
