"""What a notebook shows for a result: the opening of its report, and the rest in a fold.

Without a report, or with one of a release up to 1.1.0, the answers come from the summary.
Such an earlier report stands whole in the fold.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from . import _html
from ._errors import SimnodeError
from ._report import report_in
from ._tables import is_dict_file
from ._titles import Titles

if TYPE_CHECKING:
    from ._run_result import RunResult
    from ._sweep_result import SweepResult

# This is more than a table of decision has, so that a notebook drops no alternative from it.
_MOST_SECTION_ROWS = 100
# The last line of a report has its opening as JSON; see internal/formats/opening.
_OPENING_MARK = b"\n<!--simnode opening "


def show_run(result: RunResult) -> str:
    """Return the HTML for a run."""
    facts = (
        f"Model {result.model}, seed {result.seed}, {result.events:,} events and "
        f"{result.end_time_s:,.9g} simulated seconds in {result.wall_s:.3g} s, "
        f"digest {result.digest}"
    )
    if result.tables:
        facts += f"; tables: {', '.join(result.tables)}"
    titles = Titles(result.summary)
    values = dict(_html.flatten(result.results)) | result.summary.get("series_values", {})
    rows = [
        [titles.name(path), values[path], *titles.cells(path)] for path in titles.in_order(values)
    ]
    folded = _html.remark(facts) + _html.table(["result", "value", *titles.header], rows)
    return _page(result, _name(result), _run_answers(titles, values), folded)


def _name(result: RunResult) -> str:
    """Return the heading of a run without a title. The model platforms says little about it."""
    file = Path(result.summary.get("scenario", ""))
    is_named = result.model == "platforms" and file.name and not is_dict_file(file.name)
    return file.stem if is_named else result.model


def show_sweep(result: SweepResult) -> str:
    """Return the HTML for a sweep."""
    points = result.summary["points"]
    facts = (
        f"Model {result.model}, seed {result.seed}, {result.run_count:,} runs at "
        f"{len(points):,} points, {result.failed_count:,} failed"
    )
    titles = Titles(result.summary)
    paths = titles.in_order(result.summary.get("shown_outputs", result.outputs))
    rows = []
    for path in paths:
        for point in points:
            output = point["outputs"][path]
            estimate = [output["n"], output["mean"], *output["interval"]]
            values = point["params"].values()
            rows.append([*values, titles.name(path), *estimate, *titles.cells(path)])
    header = [*(points[0]["params"] if points else ()), "output", "n", "mean", "low", "high"]
    folded = _html.remark(facts) + _html.table(header + titles.header, rows)
    answers = _sweep_answers(titles, titles.answers(paths), points) + _html.remark(
        f"Each value is the mean of the runs, with its {100 * result.confidence:g} % "
        "confidence interval."
    )
    return _page(result, result.model, answers, folded)


def _page(result: RunResult | SweepResult, name: str, answers: str, folded: str) -> str:
    report = _report(result)
    opening = _opening(report)
    title = opening.get("title") or result.summary.get("title") or name
    sections = opening.get("sections", ())
    # A sweep's answers are in its table of decision.
    is_answered = any("answers" in each or "rows" in each for each in sections)
    first = _html.lead(opening.get("lead", ()))
    first += "" if is_answered else answers
    first += "".join(map(_section, sections))
    if report and not opening:
        folded = _html.frame(report.decode(errors="replace")) + folded
    if report:
        folded += _html.remark("The result's attribute report is the path of the whole report.")
    at_rows = opening.get("warnings_at_rows", ())
    warnings = [text for text in result.warnings if text not in at_rows]
    return _html.page(title, first, warnings, "More results", folded)


def _section(section: Mapping[str, Any]) -> str:
    answers = [(a["title"], a["value"], a.get("lines", ())) for a in section.get("answers", ())]
    return (
        _html.heading(section.get("title", ""))
        + _html.answers(answers)
        + _html.remark(section.get("remark", ""))
        + _html.table(section.get("columns", ()), section.get("rows", ()), _MOST_SECTION_ROWS)
        + "".join(map(_html.remark, section.get("notes", ())))
        + "".join(map(_html.figure, section.get("figures", ())))
    )


def _opening(report: bytes) -> dict[str, Any]:
    try:
        return dict(json.loads(report.partition(_OPENING_MARK)[2].rstrip().removesuffix(b"-->")))
    except ValueError:
        return {}


def _report(result: RunResult | SweepResult) -> bytes:
    """Return a result's report, which is empty if there is none."""
    try:
        return report_in(result.out, result.summary).read_bytes()
    except (OSError, SimnodeError):
        return b""


def _run_answers(titles: Titles, values: Mapping[str, object]) -> str:
    rows = []
    for path in titles.answers(values):
        group = path.removesuffix(".mean")
        ends = ("low", "high") if f"{group}.confidence" in values else ()
        value = titles.value(path, values[path], *(values.get(f"{group}.{end}") for end in ends))
        rows.append((titles.name(path), value, [titles.meaning(path)]))
    return _html.answers(rows)


def _sweep_answers(titles: Titles, paths: list[str], points: list[dict[str, Any]]) -> str:
    def estimate(point: Mapping[str, Any], path: str) -> str:
        output = point["outputs"][path]
        return titles.value(path, output["mean"], *output["interval"])

    if len(points) == 1 and not points[0]["params"]:
        only = points[0]
        return _html.answers(
            [(titles.name(path), estimate(only, path), [titles.meaning(path)]) for path in paths]
        )
    rows = [[_alternative(point), *(estimate(point, path) for path in paths)] for point in points]
    return _html.table(["Alternative", *map(titles.name, paths)], rows)


def _alternative(point: Mapping[str, Any]) -> str:
    """Return the name of a point, or else its values."""
    values = (f"{path.removeprefix('params.')} = {x}" for path, x in point["params"].items())
    return point.get("full_name") or ", ".join(values)
