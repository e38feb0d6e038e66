"""simnode.load."""

from __future__ import annotations

import json
import os
import re
import subprocess
import warnings
from pathlib import Path
from typing import Any

from ._command import flags_of, local_path
from ._errors import ProgramNotFoundError, SimnodeWarning, UsageError, exit_error
from ._failure import worded
from ._program import StrPath, find_program
from ._resident import FAILED_MARK
from ._run_result import RunResult, run_result
from ._stored import find_results, unpack_tables
from ._sweep_result import SweepResult, sweep_result
from ._tables import Scratch, without_dict_file

_JOB_ID = re.compile(r"job-\d+")
# What a run or a sweep leaves in a directory, also before it has finished.
_OF_RESULTS = ("summary.json", "as-run.yaml", "ledger", "settings")
_OUTCOME = ("model", "seed", "digest", "end_time_s", "results", "points")


def load(
    where: StrPath,
    *,
    cluster: str | None = None,
    token: str | None = None,
    ca: StrPath | None = None,
    cert: StrPath | None = None,
    key: StrPath | None = None,
    out: StrPath | None = None,
    partial: bool = False,
    program: StrPath | None = None,
) -> RunResult | SweepResult:
    """Open a finished run or sweep, and return what `run` or `sweep` would have returned.

    Args:
        where: an output directory or a file in it, a data directory, a run in an archive, or the
            ID or name of a cluster's job. A directory is only read, and needs no program.
        cluster: HOST:PORT of a node. For an ID such as "job-3", the default is $SIMNODE_CLUSTER.
        token, ca, cert, key: like the client flags; the defaults are their environment variables.
        out: the directory for the files of a job; by default a temporary one. It must not hold
            other results.
        partial: also open the results so far of a run or sweep that was stopped early.
        program: the program that fetches a job, as for `run`.

    Raises:
        SimnodeError: if there are no such results. The message says what is there instead.
    """
    if not isinstance(where, str | os.PathLike):
        raise UsageError(f"load takes a directory or a job such as 'job-3', not {where!r:.60}")
    name = os.fspath(where)
    if cluster is None and _JOB_ID.fullmatch(name) and not os.path.exists(name):
        cluster = os.environ.get("SIMNODE_CLUSTER") or None
    scratch = Scratch()
    try:
        if cluster is not None:
            directory = scratch.path / "results" if out is None else local_path("out", out)
            _Client(program, cluster, token, ca=ca, cert=cert, key=key).fetch(name, directory)
        elif out is not None:
            raise UsageError("out= receives the files of a job: pass cluster= too, or omit it")
        else:
            directory = _local(name)
        return _open(directory, name, partial, scratch)
    except BaseException:
        scratch.remove()  # A notebook keeps the traceback, and with it this frame.
        raise


def _local(name: str) -> Path:
    if "://" in name:
        raise UsageError(
            f"{name} is not on this machine: fetch its results with `simnode k8s results`, or copy "
            "them with the store's own tool, and load that directory; for a job, pass cluster="
        )
    path = local_path("where", name)
    if not os.path.exists(path):
        raise UsageError(
            f"{path} does not exist: pass the output directory of a run or sweep; "
            "for a cluster's job, add cluster='HOST:PORT'"
        )
    return path


def _open(place: Path, name: str, partial: bool, scratch: Scratch) -> RunResult | SweepResult:
    summary, out = find_results(place, scratch)
    if not partial:
        _refuse_partial(summary, name)
    summary["warnings"] = without_dict_file(summary.get("warnings") or ())
    for detail in summary.get("warning_details", ()):
        detail["text"] = without_dict_file([detail["text"]])[0]
    for text in summary["warnings"]:
        warnings.warn(text, SimnodeWarning, stacklevel=3)
    if "points" not in summary:
        return run_result(summary, out, scratch)
    kept = unpack_tables(out, scratch)
    return sweep_result(summary, out, out / "runs.parquet", scratch, _text_columns(summary), kept)


def _refuse_partial(summary: dict[str, Any], name: str) -> None:
    if summary.get("interrupted"):
        raise UsageError(
            f"{name} is a run that was stopped at {summary['end_time_s']:.9g} s, before its end: "
            "run it again, or pass partial=True for its results up to then"
        )
    if summary.get("partial"):
        failures = summary.get("failures")
        cause = "; failed.csv has the error of each run that failed" if failures else ""
        raise UsageError(
            f"{name} is a sweep that ended early, after {summary['runs']:,} runs{cause}: "
            "repeat its command to continue it, or pass partial=True for its results so far"
        )


def _text_columns(summary: dict[str, Any]) -> list[str]:
    """Return the columns of params whose values are texts, even if they look like numbers."""
    points = [point["params"] for point in summary["points"]]
    return [
        path.replace(".", "_")
        for path in (points[0] if points else ())
        if any(isinstance(p[path], str) and p[path] not in ("true", "false") for p in points)
    ]


class _Client:
    """Runs the program's client commands against one cluster."""

    def __init__(
        self, program: StrPath | None, cluster: str, token: str | None, **files: StrPath | None
    ) -> None:
        if not isinstance(cluster, str) or not cluster:
            raise UsageError(f"cluster= takes an address such as 'node-a:7373', not {cluster!r}")
        self._program, self._cluster = find_program(program), cluster
        paths = {flag: local_path(flag, path) for flag, path in files.items() if path is not None}
        self._flags = flags_of(cluster=cluster, output="json", **paths)
        self._environment = {**os.environ, "SIMNODE_FAILURE_JSON": "always"}
        if token is not None:  # As a flag, the token would be in the process list.
            self._environment["SIMNODE_TOKEN"] = token

    def fetch(self, job: str, directory: Path) -> None:
        """Download the results of the job with this ID or name."""
        job = job if _JOB_ID.fullmatch(job) else self._id_of(job)
        is_used = any((directory / name).exists() for name in _OF_RESULTS)
        if is_used and not self._is_in(directory, job):
            raise UsageError(
                f"{directory} holds other results than those of {job}, which would replace them: "
                "pass another out=, or remove that directory"
            )
        self._call("results", f"--out={directory}", "--", job)

    def _is_in(self, directory: Path, job: str) -> bool:
        """Report whether a directory holds the results of this job."""
        summary = json.loads(self._call("results", "--", job))
        try:
            found = dict(json.loads((directory / "summary.json").read_bytes()))
        except (OSError, TypeError, ValueError):
            return False
        return all(found.get(key) == summary.get(key) for key in _OUTCOME)

    def _id_of(self, name: str) -> str:
        jobs = json.loads(self._call("status")).get("jobs") or ()
        named = [job for job in jobs if job.get("name") == name]
        if len(named) > 1:
            listed = ", ".join(f"{job['id']} ({job['phase']})" for job in named)
            raise UsageError(f"several jobs are named {name!r}: pass one of the IDs {listed}")
        # The program says how to list the jobs if there is no such one.
        return str(named[0]["id"]) if named else name

    def _call(self, verb: str, *arguments: str) -> str:
        try:
            done = subprocess.run(
                [self._program, verb, *self._flags, *arguments],
                stdin=subprocess.DEVNULL,
                capture_output=True,
                encoding="utf-8",
                errors="replace",
                env=self._environment,
            )
        except OSError as error:
            message = f"the program {self._program!r} cannot be started: {error.strerror}"
            raise ProgramNotFoundError(message) from error
        if done.returncode != 0:
            message, failed, failure = done.stderr.partition(FAILED_MARK)
            if failed:
                message += worded(json.loads(failure.partition("\n")[0])) + "\n"
            message += f"(in a shell, this cluster is --cluster {self._cluster})"
            raise exit_error(self._program, done.returncode, message)
        return done.stdout
