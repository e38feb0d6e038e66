"""simnode.run and its result."""

from __future__ import annotations

import datetime
import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

from . import _html
from ._command import execute, flags_of, inputs_file, local_path
from ._inputs import Frames
from ._program import StrPath
from ._progress import Progress, ProgressOption, display_for
from ._scenario import Scenario
from ._tables import Table, Tables
from ._titles import Titles
from ._values import Duration, duration_text, set_texts, warm_up_texts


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
    """The model's results."""
    wall_s: float = field(repr=False)
    warnings: list[str] = field(repr=False)
    summary: dict[str, Any] = field(repr=False)
    """All keys of summary.json."""
    out: Path = field(repr=False)
    """The output directory. A temporary one lasts as long as this result or its `tables`."""
    tables: Tables = field(repr=False)
    """The recorded tables: series, timeline, the model's own and, at level raw, events."""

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
        facts = (
            f"seed {self.seed}, {self.events:,} events and {self.end_time_s:,.9g} simulated "
            f"seconds in {self.wall_s:.3g} s, digest {self.digest}"
        )
        if self.tables:
            facts += f"; tables: {', '.join(self.tables)}"
        titles = Titles(self.summary)
        values = dict(_html.flatten(self.results)) | self.summary.get("series_values", {})
        rows = [
            [titles.name(path), values[path], *titles.cells(path)]
            for path in titles.in_order(values)
        ]
        body = _html.table(["result", "value", *titles.header], rows)
        return _html.page(self.model, facts, body, self.warnings)


def run(
    scenario: Scenario,
    *,
    seed: int | None = None,
    end: Duration | datetime.date | None = None,
    warm_up: Duration | datetime.date | None = None,
    params: Mapping[str, object] | None = None,
    set: Mapping[str, object] | None = None,
    inputs: StrPath | Table | None = None,
    regions: int | None = None,
    workers: int | None = None,
    nodes: int | None = None,
    out: StrPath | None = None,
    data: StrPath | None = None,
    resume: bool = False,
    record: Literal["off", "summary", "statistical", "raw"] | None = None,
    flags: Sequence[str] = (),
    progress: ProgressOption = True,
    program: StrPath | None = None,
) -> RunResult:
    """Run a scenario to completion, as `simnode run` does.

    Args:
        scenario: a path, the name of a built-in scenario, or a dict with the keys of a file.
        seed: the random seed.
        end: the end time: seconds, a timedelta, a date, or a string such as "6 h".
        warm_up: the time at which statistics collection starts, in the same forms as `end`.
        params: parameters by name, such as {"radars": 10, "range": "250 km"}.
        set: any values of the scenario by path, such as {"record.details": True}.
        inputs: a CSV file or a DataFrame with the columns time, entity, input and the fields.
        regions, workers, nodes: the layout, which never changes a result.
        out: the output directory. By default it is temporary, or `data`/results.
        data: a directory for checkpoints.
        resume: continue the run in `data` if there is one, and start it otherwise.
        record: the recording level.
        flags: additional command-line flags, such as ["--checkpoint-every-sim", "1h"].
        progress: whether to show progress, or a function that receives each Progress.
        program: simnode or your own model program; by default $SIMNODE, or simnode on the PATH.

    Raises:
        SimnodeError: with the program's message.
        KeyboardInterrupt: after the program has stopped cleanly.
    """
    data = None if data is None else local_path("data", data)
    display, frames = display_for(progress), Frames(data and data / "results")
    scratch = frames.scratch
    try:
        # A resumed run continues the files of the earlier one, so those must not be temporary.
        out = (data or scratch.path) / "results" if out is None else local_path("out", out)
        overrides = set_texts(frames.replace(params, "params"), frames.replace(set))
        own = flags_of(
            seed=seed,
            end=None if end is None else duration_text(end),
            set=overrides + warm_up_texts(warm_up),
            inputs=inputs_file(inputs, frames),
            regions=regions,
            workers=workers,
            nodes=nodes,
            out=out,
            data=data,
            resume=True if resume else None,
            record=record,
        )
        summary = execute(program, "run", scenario, own, flags, display, frames)
    except BaseException:
        scratch.remove()  # A notebook keeps the traceback, and with it this frame.
        raise
    end_s = float(summary["end_time_s"])
    display.finish(Progress(1.0, "done", end_s, end_s, summary["events"]))
    files = _table_files(out, summary["outputs"] or [])
    files |= {swarm["dir"]: out / swarm["dir"] for swarm in summary.get("agent_files", ())}
    return RunResult(
        model=summary["model"],
        seed=summary["seed"],
        end_time_s=end_s,
        events=summary["events"],
        entities=summary["entities"],
        digest=summary["digest"],
        results=summary["results"] or {},
        wall_s=summary["wall_s"],
        warnings=summary["warnings"],
        summary=summary,
        out=out,
        tables=Tables(files, scratch),
    )


def _table_files(out: Path, outputs: Sequence[str]) -> dict[str, Path]:
    """Return the file of each table: as CSV if there is one, which needs no further library."""
    files = [out / os.path.basename(name) for name in outputs]
    return {f.stem: f for suffix in (".parquet", ".csv") for f in files if f.suffix == suffix}
