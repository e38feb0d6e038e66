"""Usage: read_parquet.py PROGRAM DIR

Has PROGRAM (internal/record/testdata/columns) write runs and a sweep below DIR, and compares what DuckDB,
pyarrow and fastparquet read from each Parquet file with the CSV files.
"""

import csv
import json
import math
import struct
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

import duckdb
import pandas
import pyarrow.parquet

Columns = dict[str, list[Any]]

RUNS = {
    "columns": ["columns.yaml", "--set", "record.details=true"],
    "checkpointed": ["columns.yaml", "--set", "params.rows=500", "--data", "data"],
    "air": ["airspace-us", "--end", "5min", "--set", "params.record_detections=true"],
    "labels": ["queue-network", "--end", "1d"],
}

SCENARIO = "model: columns\n"
SWEEP = """model: columns
sweep:
  vary: {params.rows: [3, 40], params.label: [fine, broken]}
  replications: 40
  on_error: skip
  keep_tables: [rows, empty]
"""


def read_duckdb(path: Path) -> Columns:
    result = duckdb.execute("select * from read_parquet(?)", [str(path)])
    names = [column[0] for column in result.description]
    rows = result.fetchall()
    return {name: [row[i] for row in rows] for i, name in enumerate(names)}


def read_pyarrow(path: Path) -> Columns:
    return dict(pyarrow.parquet.read_table(path).to_pydict())


def read_fastparquet(path: Path) -> Columns:
    frame = pandas.read_parquet(path, engine="fastparquet")
    return {name: [None if pandas.isna(v) else v for v in frame[name].tolist()] for name in frame}


READERS: list[Callable[[Path], Columns]] = [read_duckdb, read_pyarrow, read_fastparquet]


def read_csv(path: Path) -> Columns:
    with path.open(newline="", encoding="utf-8") as file:
        names, *rows = csv.reader(file)
    return {name: [row[i] for row in rows] for i, name in enumerate(names)}


def same(value: Any, text: str) -> bool:
    """Reports whether a value is exactly what a CSV cell says."""
    if value is None or isinstance(value, float) and math.isnan(value):
        return text in ("", "NaN")
    if isinstance(value, bool):
        return text == str(value).lower()
    if isinstance(value, float):
        single = struct.unpack("f", struct.pack("f", value))[0] == value
        return value == float(text) or single and struct.pack("f", value) == pack_single(text)
    return str(value) == text


def pack_single(text: str) -> bytes:
    """Rounds a cell to 32 bits. Whole numbers must not be rounded, so they match nothing."""
    return b"" if text.lstrip("-").isdigit() else struct.pack("f", float(text))


def compare(what: str, got: Columns, want: Columns) -> None:
    assert list(got) == list(want), f"{what}: columns {list(got)}, not {list(want)}"
    for name, cells in want.items():
        for row, (value, text) in enumerate(zip(got[name], cells, strict=True)):
            assert same(value, text), f"{what}: {name} in row {row} is {value!r}, not {text!r}"


def check_run(out: Path) -> None:
    tables = sorted(out.glob("*.csv"))
    assert tables and len(tables) == len(list(out.glob("*.parquet"))), f"{out}: files are missing"
    for table in tables:
        want, path = read_csv(table), table.with_suffix(".parquet")
        for read in READERS:
            compare(f"{read.__name__} {path}", read(path), want)


def check_sweep(out: Path) -> None:
    """runs.parquet has no CSV twin, so it is compared with failed.csv and points.csv."""
    path, failed, points = out / "runs.parquet", out / "failed.csv", out / "points.csv"
    failures, means = read_csv(failed), read_csv(points)
    del failures["command"]
    assert len(failures["seed"]) == 80 and means["mean"], f"{out}: rows are missing"
    for read in READERS:
        what, runs = f"{read.__name__} {path}", read(path)
        assert runs == read_pyarrow(path), f"{what}: differs from pyarrow"
        bad = [i for i, error in enumerate(runs["error"]) if error]
        compare(what, {name: [runs[name][i] for i in bad] for name in failures}, failures)
        for point, output, mean in zip(means["point"], means["output"], means["mean"]):
            pairs = zip(runs["point"], runs[output])
            values = [v for p, v in pairs if p == int(point) and v is not None]
            right = math.isclose(sum(values) / len(values), float(mean)) if values else not mean
            assert right, f"{what}: {output} at point {point} does not have the mean {mean}"


def check_kept_tables(out: Path, single: Path) -> None:
    """Opens each data set with one call. single has the output of the sweep's first run."""
    runs = pandas.read_parquet(out / "runs.parquet").set_index(["point", "replication"])
    sizes = runs[runs.error.isna()].params_rows.to_dict()
    want = read_csv(single / "rows.csv")
    readers: dict[str, Callable[[Path], Any]] = {
        "DuckDB": lambda path: duckdb.sql(f"from '{path}/**/*.parquet'").df(),
        "pandas": pandas.read_parquet,
    }
    for what, read in readers.items():
        rows, empty = read(out / "tables/rows"), read(out / "tables/empty")
        got = rows.groupby(["point", "replication"], observed=True).size().to_dict()
        assert got == sizes, f"{what}: the runs have {got} rows, not {sizes}"
        first = rows[(rows.point == 0) & (rows.replication == 0)]
        compare(what, {name: first[name].tolist() for name in want}, want)
        assert empty.empty and list(empty) == list(rows), f"{what}: the empty table is {empty}"


def check_agents(out: Path) -> None:
    """Opens the directory with one call, and compares the final agents with the model's results."""
    final = json.loads((out / "summary.json").read_text())["results"]["rows"].split("\n")
    rows = sorted((row.split("|") for row in final), key=lambda row: int(row[0]))
    readers: dict[str, Callable[[Path], Any]] = {
        "DuckDB": lambda path: duckdb.sql(f"from '{path}/*.parquet'").df(),
        "pandas": pandas.read_parquet,
        "fastparquet": lambda path: pandas.read_parquet(str(path), engine="fastparquet"),
    }
    for what, read in readers.items():
        agents = read(out / "agents/cells")
        assert agents.time_s.unique().tolist() == [0, 2, 3], f"{what}: the times are out of order"
        types = " ".join(str(agents[name].dtype) for name in agents.columns[7:14])
        assert types == "int8 uint16 uint32 int64 uint64 bool float32", f"{what}: {types}"
        last = agents[agents.time_ns == 3e9].sort_values("id")
        want = {name: [row[i] for row in rows] for i, name in enumerate(agents.columns[2:])}
        compare(what, {name: last[name].tolist() for name in want}, want)


def main(program: str, work: Path) -> None:
    def simnode(*args: str) -> None:
        command = [program, *args, "--no-progress"]
        subprocess.run(command, cwd=work, check=True, stdout=subprocess.DEVNULL)

    work.mkdir()
    (work / "columns.yaml").write_text(SCENARIO)
    (work / "sweep.yaml").write_text(SWEEP)
    for name, args in RUNS.items():
        formats = "record.formats=[csv, parquet]"
        simnode("run", *args, "--record", "raw", "--set", formats, "--out", name)
        check_run(work / name)
    simnode("sweep", "sweep.yaml", "--out", "sweep")
    check_sweep(work / "sweep")
    seed = str(read_pyarrow(work / "sweep/runs.parquet")["seed"][0])
    simnode("run", "columns.yaml", "--seed", seed, "--set", "params.rows=3", "--out", "first")
    check_kept_tables(work / "sweep", work / "first")
    (work / "cells.yaml").write_text("model: cells\nend: 3 s\nparams: {cells: 5000}\n")
    simnode("run", "cells.yaml", "--agents", "2s", "--nodes", "2", "--out", "cells")
    check_agents(work / "cells")
    print(f"{len(list(work.glob('*/*.parquet')))} Parquet files are read alike by all three")


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
