"""simnode.evaluate."""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ._command import execute, flags_of, inputs_file
from ._errors import UsageError
from ._inputs import Frames, is_frame
from ._program import StrPath
from ._progress import Progress, ProgressOption, display_for
from ._scenario import Scenario
from ._sweep import checked_out, removed_on_error, resume_value
from ._sweep_result import SweepResult, sweep_result
from ._tables import Table
from ._values import Duration, duration_text, set_texts, warm_up_texts, with_unit, yaml_text

_HEADING = re.compile(r"(.+?)\s*\((.+)\)\s*")


def evaluate(
    scenario: Scenario,
    points: Iterable[Mapping[str, object]] | Table,
    *,
    replications: int = 1,
    seed: int | None = None,
    end: Duration | datetime.date | None = None,
    warm_up: Duration | datetime.date | None = None,
    params: Mapping[str, object] | None = None,
    set: Mapping[str, object] | None = None,
    inputs: StrPath | Table | None = None,
    outputs: str | Sequence[str] | None = None,
    regions: int | None = None,
    workers: int | None = None,
    out: StrPath | None = None,
    resume: bool | str = False,
    flags: Sequence[str] = (),
    progress: ProgressOption = False,
    program: StrPath | None = None,
) -> SweepResult:
    """Run a scenario at each of a list of points, on all cores and with common random numbers.

    Point i of the result is points[i], so `result.mean("wait")` has a mean for each in order.
    The seed of a run depends only on `seed` and the number of its replication. A point thus gives
    the same figures in any call, whatever the other points are. The scenario's own sweep section
    is ignored.

    Args:
        points: dicts of parameters by name, or a DataFrame with a column for each. They can also
            have paths such as "end". A parameter that a point lacks, or whose cell is empty, has
            its value from `params` or the scenario. A name can give the unit of its numbers, as in
            "service (s)". The key "name" names the point, or "point_name" if a parameter is
            called name.
        replications: the number of runs at each point.
        seed: the seed from which those of the runs are derived; by default the scenario's.
            Another one gives independent runs.
        outputs: the outputs to keep, which can include "series.NAME.mean"; by default all results.

    The other arguments and the exceptions are those of `sweep`.
    """
    out = checked_out(out, resume)
    display, frames = display_for(progress), Frames(out)
    scratch = frames.scratch
    with removed_on_error(scratch):
        section: dict[str, object] = {"table": _write_points(points, frames), "common": True}
        if outputs is not None:
            section["outputs"] = [outputs] if isinstance(outputs, str) else list(outputs)
        overrides = set_texts(set={"sweep": section})
        overrides += set_texts(frames.replace(params, "params"), frames.replace(set))
        if end is not None:  # Unlike --end, this leaves a point its own end.
            overrides += set_texts(set={"end": duration_text(end)})
        out = out or scratch.path / "results"
        runs = scratch.path / "runs.csv"
        own = flags_of(
            replications=replications,
            seed=seed,
            set=overrides + warm_up_texts(warm_up),
            inputs=inputs_file(inputs, frames),
            regions=regions,
            workers=workers,
            out=out,
            resume=resume_value(resume),
            runs_csv=runs,
        )
        summary = execute(program, "sweep", scenario, own, flags, display, frames)
    display.finish(Progress(1.0, "done", runs=summary["runs"], failed=summary["failed"]))
    return sweep_result(summary, out, runs, scratch, _text_columns(summary))


def _text_columns(summary: Mapping[str, Any]) -> list[str]:
    """Return the columns of runs that hold text. That of a number with a unit has a longer name."""
    taken = summary["points"][0]["params"]
    return [path.replace(".", "_") for path, value in taken.items() if isinstance(value, str)]


def _write_points(points: Any, frames: Frames) -> Path:
    """Write the file for sweep.table, with a point on each line."""
    if isinstance(points, Mapping):
        raise UsageError("points= takes a list of dicts: write [point] for a single one")
    if isinstance(points, str | bytes) or not isinstance(points, Iterable):
        raise UsageError(f"points= takes a list of dicts or a DataFrame, not {points!r}")
    lines = []
    for i, point in enumerate(_rows(points) if is_frame(points) else points):
        if not hasattr(point, "items"):
            raise UsageError(
                f"points[{i}] is a {type(point).__name__}: "
                'name its values in a dict, such as {"servers": 2}'
            )
        try:
            lines.append(yaml_text(frames.replace(_values(point), "params")))
        except UsageError as error:
            raise UsageError(f"points[{i}]: {error}") from None
    if not lines:
        raise UsageError("points= is empty: pass at least one point")
    return frames.write_lines(lines, "points")


def _rows(frame: Any) -> Iterator[dict[str, object]]:
    """Yield the rows of a DataFrame without their empty cells. A named index is a column."""
    if named := [name for name in frame.index.names if name and name not in frame.columns]:
        frame = frame.reset_index(named)
    if not frame.columns.is_unique:
        raise UsageError("points=: two columns have the same name")
    columns = [(name, list(cells.array), list(cells.isna())) for name, cells in frame.items()]
    for i in range(len(frame)):
        yield {name: cells[i] for name, cells, is_empty in columns if not is_empty[i]}


def _values(point: Any) -> dict[str, object]:
    """Return the values of a point by name, each with the unit that its heading gives."""
    values: dict[str, object] = {}
    for key, given in point.items():
        heading = _HEADING.fullmatch(key) if isinstance(key, str) else None
        name, unit = heading.groups() if heading else (key, "")
        if name in values:
            raise UsageError(f"{name} is given twice")
        value = with_unit(given, unit)
        values[name] = duration_text(value) if name == "end" and value is not None else value
    return values
