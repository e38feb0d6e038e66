"""simnode.sweep."""

from __future__ import annotations

import contextlib
import datetime
import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ._command import execute, flags_of, inputs_file, local_path
from ._errors import RunError, UsageError
from ._inputs import Frames, is_frame
from ._program import StrPath
from ._progress import Progress, ProgressOption, display_for
from ._scenario import Scenario
from ._sweep_result import SweepResult, sweep_result
from ._tables import Scratch, Table
from ._values import Duration, duration_text, set_texts, warm_up_texts, yaml_text


def sweep(
    scenario: Scenario,
    vary: Mapping[str, object] | None = None,
    *,
    replications: int | None = None,
    from_: StrPath | None = None,
    seed: int | None = None,
    end: Duration | datetime.date | None = None,
    warm_up: Duration | datetime.date | list[Duration | datetime.date] | None = None,
    params: Mapping[str, object] | None = None,
    set: Mapping[str, object] | None = None,
    inputs: StrPath | Table | None = None,
    keep_tables: str | Sequence[str] | None = None,
    regions: int | None = None,
    workers: int | None = None,
    out: StrPath | None = None,
    resume: bool | str = False,
    flags: Sequence[str] = (),
    progress: ProgressOption = True,
    program: StrPath | None = None,
) -> SweepResult:
    """Run a scenario many times and estimate its outputs, as `simnode sweep` does.

    Each call starts new processes for your own Go model or part, and each worker performs many
    runs. Some runs are repeated, and a SimnodeWarning says if a package variable has changed one.

    Args:
        vary: values by parameter name, or by path such as "end", "inputs" or "space.size". Each
            is a list, range or array, or a dict such as {"from": 1, "to": 4, "step": 1} or
            {"distribution": "normal", "mean": 1, "sd": 0.2}.
        replications: the number of runs at each point; by default the scenario's, or 30.
        from_: a run directory, "DIR@N" or "DIR@30d", from whose checkpoint every run starts.
        warm_up: the time at which statistics collection starts, or a list of times to vary it.
            With `from_`, the default is the checkpoint's time, and "0 s" gives the whole run.
        set: can also set values in the sweep section, such as {"sweep.baseline": 0}.
        keep_tables: tables of the model to keep for every run; see `SweepResult.table`.
        regions: the number of regions of each run.
        workers: the number of concurrent runs.
        out: the output directory; by default a temporary one. A sweep that was stopped
            continues with its remaining runs.
        resume: after a rebuild of your own Go model or part, adopt the runs in `out` of the newest
            other program, unless this one has runs there. A text names the build to adopt. Without
            it, a rebuilt program computes its own runs, and keeps the earlier ones.

    The other arguments and the exceptions are those of `run`.
    """
    out = checked_out(out, resume)
    display, frames = display_for(progress), Frames(out)
    scratch = frames.scratch
    with removed_on_error(scratch):
        out = out or scratch.path / "results"
        runs = scratch.path / "runs.csv"
        factors = _vary_texts({} if vary is None else vary, frames)
        overrides = set_texts(frames.replace(params, "params"), frames.replace(set))
        # As a key of vary, warm_up is the name of a parameter.
        if isinstance(warm_up, list):
            factors.append(f"warm_up={yaml_text([duration_text(each) for each in warm_up])}")
        else:
            overrides += warm_up_texts(warm_up)
        if keep_tables is not None:
            names = [keep_tables] if isinstance(keep_tables, str) else keep_tables
            overrides.append(f"sweep.keep_tables={yaml_text(names)}")
        own = flags_of(
            vary=factors,
            replications=replications,
            seed=seed,
            end=None if end is None else duration_text(end),
            set=overrides,
            inputs=inputs_file(inputs, frames),
            regions=regions,
            workers=workers,
            out=out,
            resume=resume_value(resume),
            runs_csv=runs,
            **{"from": None if from_ is None else os.fspath(from_)},
        )
        summary = execute(program, "sweep", scenario, own, flags, display, frames)
    display.finish(Progress(1.0, "done", runs=summary["runs"], failed=summary["failed"]))
    return sweep_result(summary, out, runs, scratch, _text_columns(vary or {}, summary))


def checked_out(out: StrPath | None, resume: bool | str) -> Path | None:
    """Return the argument `out` of a sweep as an absolute path."""
    if out is None and resume:
        raise UsageError("resume=True uses the runs that are stored in out=: pass that directory")
    return None if out is None else local_path("out", out)


def resume_value(resume: bool | str) -> bool | str | None:
    """Return the value of --resume, or None for no such flag."""
    return (resume if isinstance(resume, str) else bool(resume)) or None


@contextlib.contextmanager
def removed_on_error(scratch: Scratch) -> Iterator[None]:
    """Remove the temporary directory of a sweep that fails, unless the message refers to it."""
    try:
        yield
    except BaseException as error:
        if isinstance(error, RunError) and str(scratch.path / "results") in error.message:
            scratch.leave()  # The command that repeats the failure needs as-run.yaml.
        scratch.remove()  # A notebook keeps the traceback, and with it this frame.
        raise


def _text_columns(vary: Mapping[str, object], summary: Mapping[str, Any]) -> list[str]:
    """Return the columns of params that were given strings, which the program read as text."""
    taken = summary["points"][0]["params"] if summary["points"] else {}
    return [
        path.replace(".", "_")
        for key, values in vary.items()
        if isinstance(taken.get(path := "params." + key.removeprefix("params.")), str)
        and isinstance(values, Iterable)
        and any(isinstance(each, str) for each in values)
    ]


def _vary_texts(vary: Mapping[str, object], frames: Frames) -> list[str]:
    if not isinstance(vary, Mapping):
        raise UsageError(f"vary= takes a dict, not a {type(vary).__name__}")
    texts = []
    for key, values in vary.items():
        if not isinstance(key, str) or "=" in key:
            raise UsageError(f"vary=: {key!r} is not a name or path in a scenario")
        # The order of a set of texts differs between processes, and the seeds follow the order.
        if isinstance(values, str | bytes | set | frozenset) or not isinstance(values, Iterable):
            raise UsageError(f"vary=: {key} needs a list of values or a dict, not {values!r}")
        if is_frame(values):
            raise UsageError(f"vary=: {key} needs a list of tables, not one DataFrame")
        whole = key in ("end", "inputs") or key.startswith(("params.", "space."))
        path = key if whole else f"params.{key}"
        if not isinstance(values, Mapping):
            values = [duration_text(each) if key == "end" else each for each in values]
        texts.append(f"{path}={yaml_text(frames.replace(values, path))}")
    return texts
