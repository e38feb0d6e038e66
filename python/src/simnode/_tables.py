"""Reads the tables that the program writes."""

from __future__ import annotations

import contextlib
import csv
import importlib.util
import itertools
import os
import re
import shutil
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, TypeAlias

import numpy as np
from numpy.typing import NDArray

from ._cleanup import Cleanup
from ._errors import SimnodeError

Arrays: TypeAlias = "dict[str, NDArray[Any]]"
Table: TypeAlias = Any
"""A pandas.DataFrame or, if pandas is not installed, a dict of NumPy arrays by column."""

# CSV has no types, so those of a model's tables are inferred. These are known, by table.
_STATISTICS = "sum mean variance stderr low high min max last p05 p25 p50 p75 p95 p99"
_TEXTS = {
    "series": "name kind unit",
    "series.labels": "name label kind unit",
    "events": "priority kind event payload log",
    "points": "output",
    "sample": "output",
    "runs": "digest error",
    "failed": "error command",
    "compare": "output verdict advice",
    "sensitivity": "output parameter",
    "choice": "status limit",
    "tidy_columns": "name role path type unit",
}
_FLOATS = {
    "series": _STATISTICS,
    "series.labels": _STATISTICS,
    "points": f"{_STATISTICS} nonzero_share_high",
    "sample": f"{_STATISTICS} nonzero_share_high",
    "compare": "difference stderr low high joint_low joint_high margin nonzero_share_high",
    "sensitivity": "total total_low total_high first first_low first_high "
    "chance chance_low chance_high chance_in_means chance_in_means_low chance_in_means_high "
    "mu_star mu_star_low mu_star_high mu mu_low mu_high sigma",
    "fit": "objective",
    "choice": "beaten_by",
}

# Only what the program itself writes for a number counts as one: "007" and "1e5" are texts.
_INTEGER = re.compile(r"0|-?[1-9][0-9]{0,19}")
_FLOAT = re.compile(r"|-?(0|[1-9][0-9]{0,19})(\.[0-9]+)?(e[-+][0-9]{2,3})?|[-+]Inf|NaN")
_SIGNED = re.compile(r"[-+]([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?")
_CELL = re.compile(r'("[^"]*(?:""[^"]*)*"|[^,"\n]*)[,\n]')
_DICT_FILE = re.compile(r"\.?simnode-\w{8}\.yaml(:\d+:\d+)?")
# Larger chunks are slower, because they keep the garbage collector busy.
_ROWS_AT_ONCE = 2000
# A sweep has this table only as Parquet, and its others must stay usable without pyarrow.
_OVER_TIME = "over_time.parquet"


class Scratch:
    """A temporary directory that is removed when this object is collected, or Python exits."""

    def __init__(self) -> None:
        # The cleanup comes first, since Ctrl-C can come at any point.
        self.path = Path(tempfile.gettempdir(), f"simnode-{os.urandom(8).hex()}").absolute()
        self._cleanup = Cleanup(self, _remove, self.path)
        self.path.mkdir(0o700)

    def remove(self) -> None:
        """Remove the directory now."""
        self._cleanup.early()

    def leave(self) -> None:
        """Never remove the directory."""
        self._cleanup.cancel()

    def keep(self) -> None:
        """Keep the directory until Python exits."""
        _kept.add(self)


_kept: set[Scratch] = set()


def _remove(path: Path) -> None:
    shutil.rmtree(path, ignore_errors=True)


class Tables(Mapping[str, Table]):
    """The tables of a result by name. Each is read when it is first used."""

    _texts: Sequence[str] = ()

    def __init__(
        self, files: Mapping[str, Path], scratch: Scratch | None, texts: Sequence[str] = ()
    ) -> None:
        self._files, self._texts = dict(files), texts
        self._stamps = {name: _stamp(path) for name, path in files.items()}
        self._scratch = scratch
        self._arrays: dict[str, Arrays] = {}
        self._frames: dict[str, Table] = {}

    def _keep_files(self) -> None:
        """Let a temporary directory outlast the result, since a path into it was handed out."""
        if self._scratch:
            self._scratch.keep()

    def _key(self, name: str) -> str:
        """Return the name of a table's file, such as patrol-mind for patrol.mind."""
        if name in self._files or not isinstance(name, str):
            return name
        stem = file_stem(name)
        # Tables that would have the same file are numbered, and then the name does not tell which.
        return stem if stem in self._files and f"{stem}-2" not in self._files else name

    def arrays(self, name: str) -> Arrays:
        """Return a table as a dict of NumPy arrays, even if pandas is installed."""
        name = self._key(name)
        if name not in self._files:
            have = ", ".join(self._files) or "none; record='statistical' writes them"
            raise KeyError(f"there is no table {name!r}; the tables are: {have}")
        if name not in self._arrays:
            path = self._files[name]
            if self._stamps[name] is None:
                raise SimnodeError(f"{path} is missing: copy or fetch the whole output directory")
            if _stamp(path) != self._stamps[name]:
                raise SimnodeError(
                    f"{path} was replaced or removed before it was read: give each run its own out="
                )
            with _reading(path):
                self._arrays[name] = self._read(name, path)
            if name in ("failed", "runs") and "error" in (table := self._arrays[name]):
                table["error"][:] = without_dict_file(table["error"])
        return self._arrays[name]

    def _rows_at(self, name: str, time_ns: int, files: Sequence[str]) -> Arrays:
        """Return the rows of one time, reading no more of a directory than that time's files."""
        if name in self._arrays:  # A pickled copy may have nothing else.
            is_wanted = self._arrays[name]["time_ns"] == time_ns
            return {key: column[is_wanted] for key, column in self._arrays[name].items()}
        directory = self._files[name]
        with _reading(directory):
            return _columns(directory, [str(directory / file) for file in files])

    def _read(self, name: str, path: Path) -> Arrays:
        if path.suffix == ".csv":
            return read_csv(name, path, self._texts)
        if not _is_runs_of_sweep(path):
            return _parquet(path)
        texts = {*self._texts, *_TEXTS["runs"].split()}
        return {k: _as_in_csv(cells, k in texts) for k, cells in _parquet(path).items()}

    def __getitem__(self, name: str) -> Table:
        name = self._key(name)
        if name not in self._frames:
            self._frames[name] = as_table(self.arrays(name))
        return self._frames[name]

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and self._key(name) in self._files

    def __iter__(self) -> Iterator[str]:
        return iter(self._files)

    def __len__(self) -> int:
        return len(self._files)

    def __repr__(self) -> str:
        return f"Tables({', '.join(map(repr, self._files))})"

    def __getstate__(self) -> dict[str, Any]:
        # A copy, such as one that a worker process returns, outlives the temporary directory.
        for name, path in self._files.items():
            is_readable = not _only_parquet(path) or importlib.util.find_spec("pyarrow")
            if is_readable and self._stamps[name] is not None:
                self.arrays(name)
        return {**vars(self), "_scratch": None, "_frames": {}}


def file_stem(name: str) -> str:
    """Return a table's name as the program writes it in the names of files."""
    return re.sub(r"[^A-Za-z0-9_-]", "-", name)


@contextlib.contextmanager
def _reading(path: Path) -> Iterator[None]:
    """Turn a failure to read a table into an error that says what to do."""
    try:
        yield
    except (OSError, ValueError, StopIteration, csv.Error) as error:
        raise SimnodeError(
            f"{path} is damaged or cannot be read ({str(error) or 'it is empty'}): "
            "copy or fetch it again, or repeat the run"
        ) from error


def is_dict_file(name: str) -> bool:
    """Report whether a file is one to which a scenario dict was written."""
    return _DICT_FILE.fullmatch(name) is not None


def without_dict_file(errors: Iterable[str]) -> list[str]:
    """Return the errors of runs without the name of the file to which a scenario was written."""
    return [_DICT_FILE.sub("scenario", text) for text in errors]


def _stamp(path: Path) -> tuple[int, int, int] | None:
    try:
        found = path.stat()
    except OSError:
        return None
    return found.st_ino, found.st_size, found.st_mtime_ns


def _only_parquet(path: Path) -> bool:
    """Report whether a table has no CSV form. A data set is a directory without a suffix."""
    return path.name == _OVER_TIME or not path.suffix or _is_runs_of_sweep(path)


def _is_runs_of_sweep(path: Path) -> bool:
    """Report whether a file is a sweep's table of runs. A model may have a table "runs" too."""
    return path.name == "runs.parquet" and path.with_name("points.csv").exists()


def _as_in_csv(cells: NDArray[Any], is_text: bool) -> NDArray[Any]:
    """Give a column of runs.parquet the type that `sweep` infers from the file of --runs-csv."""
    if cells.dtype == float:
        # The program writes an exponent from a million on.
        is_whole = (abs(cells) < 1e6) & (cells == cells.round())
        return cells.astype(np.int64) if len(cells) and is_whole.all() else cells
    if cells.dtype != object:
        return cells
    words = {None: "", True: "true", False: "false"}
    texts = [words.get(cell, cell) for cell in cells]
    return np.array(texts, object) if is_text or not texts else _infer(texts)


def _columns(path: Path, files: list[str] | None = None) -> Arrays:
    """Read a Parquet file, a directory of them, or only some files of that directory."""
    if importlib.util.find_spec("pyarrow") is None:
        other = "" if _only_parquet(path) else ", or add csv to record.formats"
        raise SimnodeError(f"{path} needs pyarrow: install it{other}")
    table = importlib.import_module("pyarrow.parquet").read_table(files or path)
    return {name: table[name].to_numpy() for name in table.column_names}


def _parquet(path: Path) -> Arrays:
    arrays = _columns(path)
    if not path.is_dir():
        return arrays
    in_order = _in_order_of_agents if path.parent.name == "agents" else _in_order_of_runs
    return in_order(arrays)


def _in_order_of_agents(arrays: Arrays) -> Arrays:
    """Sort agents, or the cells of a field, whose order in the files depends on the regions."""
    keys = ["id"] if "id" in arrays else [axis for axis in "xyz" if axis in arrays]
    order = np.lexsort([arrays[key] for key in (*keys, "time_ns")])
    return {name: arrays.pop(name)[order] for name in list(arrays)}


def _in_order_of_runs(arrays: Arrays) -> Arrays:
    """Sort the rows of a data set, whose files are read in alphabetical order."""
    run = {name: arrays.pop(name).astype(np.int64) for name in ("point", "replication")}
    order = np.lexsort((run["replication"], run["point"]))
    return {name: column[order] for name, column in (run | arrays).items()}


def as_table(arrays: Arrays) -> Table:
    """Return a DataFrame if pandas is installed, and otherwise the arrays."""
    try:
        import pandas as pd
    except ImportError:
        return arrays
    return pd.DataFrame(arrays)


def read_csv(table: str, path: Path, known_texts: Sequence[str] = ()) -> Arrays:
    """Read a table, and infer the types of the columns that are not known to be texts."""
    texts = {*known_texts, *_TEXTS.get(table, "").split(), *_begin_with_empty_text(path)}
    floats = {"time_s", *_FLOATS.get(table, "").split()}
    while True:
        chunks = _read_chunks(path, texts)
        # A column of texts can begin with many that look like numbers.
        mixed = {k for k, parts in chunks.items() if len({p.dtype == object for p in parts}) > 1}
        if not mixed:
            break
        texts |= mixed
    arrays = {}
    for name, parts in chunks.items():
        if {part.dtype.kind for part in parts} == {"i", "u"}:  # NumPy would make floats of them.
            parts = [part.astype(np.uint64) for part in parts]
        column = np.concatenate(parts) if parts else np.empty(0, object if name in texts else float)
        arrays[name] = column.astype(float) if name in floats and column.dtype != object else column
    return arrays


def _begin_with_empty_text(path: Path) -> list[str]:
    """Return the columns whose first cell is "". The csv module reads that as a missing number."""
    with open(path, encoding="utf-8", errors="replace", newline="") as file:
        names, row = next(csv.reader(file)), file.readline()
        while row.count('"') % 2 and (more := file.readline()):
            row += more
    return [name for name, cell in zip(names, _CELL.findall(row), strict=False) if cell == '""']


def _read_chunks(path: Path, texts: set[str]) -> dict[str, list[NDArray[Any]]]:
    csv.field_size_limit(2**31 - 1)
    with open(path, encoding="utf-8", errors="replace", newline="") as file:
        # Python 3.10 refuses NUL in CSV. A lone surrogate cannot come from the file.
        reader = csv.reader(line.replace("\0", "\ud800") for line in file)
        chunks: dict[str, list[NDArray[Any]]] = {name: [] for name in next(reader)}
        while rows := list(itertools.islice(reader, _ROWS_AT_ONCE)):
            if set(map(len, rows)) != {len(chunks)}:
                raise ValueError(f"a row does not have {len(chunks)} columns")
            for name, cells in zip(chunks, zip(*rows, strict=True), strict=True):
                chunks[name].append(_texts(cells) if name in texts else _infer(cells))
    return chunks


def _infer(cells: Sequence[str]) -> NDArray[Any]:
    distinct = set(cells)
    if all(map(_INTEGER.fullmatch, distinct)):
        whole = list(map(int, cells))
        for dtype in np.int64, np.uint64:
            if np.iinfo(dtype).min <= min(whole) and max(whole) <= np.iinfo(dtype).max:
                return np.array(whole, dtype)
        return _texts(cells)
    if all(map(_FLOAT.fullmatch, distinct)):
        return np.array([float(cell or "nan") for cell in cells])
    if distinct <= {"true", "false", ""}:
        truth = {"true": True, "false": False, "": np.nan}
        return np.array([truth[cell] for cell in cells])
    return _texts(cells)


def _texts(cells: Sequence[str]) -> NDArray[Any]:
    restored = {cell: _restore(cell) for cell in set(cells)}
    return np.array([restored[cell] for cell in cells], dtype=object)


def _restore(cell: str) -> str:
    """Remove the apostrophe that keeps a spreadsheet from treating text as a formula."""
    cell = cell.replace("\ud800", "\0")
    rest = cell[1:].lstrip(" \t\r\n")
    if cell[:1] == "'" and len(rest) > 1 and rest[0] in "=@+-" and not _SIGNED.fullmatch(rest):
        return cell[1:]
    return cell
