"""simnode.run."""

from __future__ import annotations

import datetime
from collections.abc import Mapping, Sequence
from typing import Literal

from ._command import execute, flags_of, inputs_file, local_path
from ._inputs import Frames
from ._program import StrPath
from ._progress import Progress, ProgressOption, display_for
from ._run_result import RunResult, run_result
from ._scenario import Scenario
from ._tables import Table
from ._values import Duration, duration_text, set_texts, warm_up_texts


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

    A program with only built-in models keeps running for the next call, so a loop of small runs is
    fast. Each run of your own Go model or part gets a new process.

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
    return run_result(summary, out, scratch)
