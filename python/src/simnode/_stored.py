"""Finds the results in a directory that the program has written, or says what it holds instead."""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import tarfile
import warnings
from pathlib import Path
from typing import Any

from ._errors import SimnodeWarning, UsageError
from ._tables import Scratch

_SUMMARY = "summary.json"
# The keys that the summaries of all releases have.
_KEYS_OF_RUN = {"model", "seed", "end_time_s", "events", "entities", "digest", "wall_s"}
_KEYS_OF_SWEEP = {"model", "seed", "confidence", "runs", "failed", "output_names", "points"}
_KEPT_FILE = re.compile(r"tables/[\w-]+/point=\d+/replication=\d+/simnode\.parquet")
_RESTORE = "copy or fetch it again, or repeat the run"


def find_results(place: Path, scratch: Scratch) -> tuple[dict[str, Any], Path]:
    """Return the summary that belongs to a file or directory, and the directory of its tables."""
    try:
        return _find(place, scratch)
    except OSError as error:
        raise UsageError(f"{error.filename or place} cannot be read: {error.strerror}") from None


def _find(place: Path, scratch: Scratch) -> tuple[dict[str, Any], Path]:
    if place.is_file():
        if place.suffix == ".json":
            return _read_summary(place), place.parent
        if place.suffix != ".html":
            raise UsageError(
                f"{place} is not the summary.json or report.html of a run: pass the output "
                "directory; simnode.run takes a scenario, and `simnode resume` a checkpoint"
            )
        place = place.parent
    # A data directory can also be the output directory, and knows best whether it has finished.
    if (place / "settings").is_file() and (place / "end").is_file():
        return _of_data_directory(place, scratch)
    is_data = (place / "settings").is_file()
    # An archive or a store has the directory results, and a job on its node has files.
    for out in [place] if is_data else [place, place / "results", place / "files"]:
        if (out / _SUMMARY).is_file():
            return _read_summary(out / _SUMMARY), out
    raise UsageError(f"{place} {_describe(place)}")


def _read_summary(path: Path) -> dict[str, Any]:
    return _parse_summary(path, path.read_bytes())


def _parse_summary(path: Path, text: str | bytes) -> dict[str, Any]:
    try:
        summary = json.loads(text)
    except ValueError as error:
        raise UsageError(f"{path} is damaged ({error}): {_RESTORE}") from None
    if isinstance(summary, dict):
        needed = _KEYS_OF_SWEEP if "points" in summary else _KEYS_OF_RUN
        if summary.keys() >= needed:
            return summary
    raise UsageError(
        f"{path} is not the summary of a run or sweep of simnode: pass the directory that the "
        "command named as its output, or was given with --out"
    )


def _read_sealed(path: Path) -> dict[str, Any]:
    """Return the JSON in a file whose first line ends with the SHA-256 of the rest."""
    header, _, body = path.read_bytes().partition(b"\n")
    if not header.endswith(hashlib.sha256(body).hexdigest().encode()):
        raise UsageError(f"{path} is damaged: load the run's output directory instead")
    return dict(json.loads(body))


def _of_data_directory(data: Path, scratch: Scratch) -> tuple[dict[str, Any], Path]:
    text = _read_sealed(data / "end")["summary"]
    summary = _parse_summary(data / "end", text)
    named = Path(_read_sealed(data / "settings").get("out") or data)
    # The directories may have been moved together, and another run may have replaced the output.
    tails = [Path(*named.parts[-count:]) for count in range(1, len(named.parts))]
    for out in [data / named.name, data, *(data.parent / tail for tail in tails), named]:
        if (found := _same_run(out / _SUMMARY, summary)) is not None:
            return found, out
    if summary.get("outputs"):
        warnings.warn(
            f"the result has no tables, because {named}, the output directory of {data}, is gone "
            "or holds another run: if it was moved, load it instead",
            SimnodeWarning,
            stacklevel=6,
        )
    out = scratch.path / "results"
    out.mkdir()
    (out / _SUMMARY).write_text(text, encoding="utf-8")
    summary.pop("agent_files", None)
    summary.pop("field_files", None)
    return summary | {"outputs": []}, out


def _same_run(path: Path, summary: dict[str, Any]) -> dict[str, Any] | None:
    """Return the summary in a file if it has the same outcome."""
    try:
        found = _read_summary(path)
    except (OSError, UsageError):
        return None
    keys = ("model", "seed", "digest", "end_time_s", "warm_up_s", "results")
    return found if all(found.get(key) == summary.get(key) for key in keys) else None


def _describe(place: Path) -> str:
    """Say what a directory without a summary is, and what to do."""
    names = {entry.name for entry in place.iterdir()}
    unfinished = "has not finished: it is still running, was stopped or has failed"
    if "settings" in names:
        return f"holds a run that {unfinished}. `simnode resume {place}` continues it"
    if "ledger" in names and any((place / "ledger").glob("*.part")):
        return (
            "holds parts of a sweep that are not merged: once all parts have finished, "
            f"run `simnode sweep merge {place}`"
        )
    if "ledger" in names:
        return f"holds a sweep that {unfinished}. Repeat its command to continue it"
    if (place / "run").is_file():
        return (
            "is an archive with checkpoints but no results: load the run's output directory, "
            f"or continue the run with `simnode resume {place} --data NEW_DIR`"
        )
    if "as-run.yaml" in names or any(name.endswith(".partial") for name in names):
        return (
            f"is the output of a run that {unfinished}. Wait for it, continue it with "
            "`simnode resume` if it has a data directory, or run it again"
        )
    patterns = ("*/", "*/results/", "jobs/*/files/")
    inner = sorted(str(file.parent) for each in patterns for file in place.glob(each + _SUMMARY))
    if inner:
        more = f" and {len(inner) - 10:,} more" if len(inner) > 10 else ""
        return f"is not itself a run or sweep: load one of {', '.join(inner[:10])}{more}"
    return (
        f"has no {_SUMMARY}: pass the output directory of a finished run or sweep; "
        "a run with record='off' leaves none"
    )


def unpack_tables(out: Path, scratch: Scratch) -> Path:
    """Return the directory that holds the kept tables of a sweep. A cluster stores them packed."""
    packed = out / "tables.tar"
    if not packed.is_file() or (out / "tables").is_dir():
        return out
    try:
        with tarfile.open(packed) as archive:
            for member in archive:
                if _KEPT_FILE.fullmatch(member.name) and (source := archive.extractfile(member)):
                    path = scratch.path / member.name
                    path.parent.mkdir(parents=True, exist_ok=True)
                    with open(path, "wb") as file:
                        shutil.copyfileobj(source, file)
    except tarfile.TarError as error:
        raise UsageError(f"{packed} is damaged ({error}): {_RESTORE}") from None
    return scratch.path
