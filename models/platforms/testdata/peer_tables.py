"""Usage: peer_tables.py FOLDER FIRST END

Writes the table of each seed in many formats, and prints their names as JSON.
"""

import csv
import json
import random
import subprocess
import sys
from dataclasses import dataclass, replace
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Any

import duckdb
import openpyxl
import pandas as pd
import polars as pl

SCENARIO = """model: platforms
end: 1 s
{start}
templates:
  van:
    vars: {{seats: 7, load: 7, share: 7, reach: 7 m, pace: 7 m/s, label: "none", depot: "none",
           open: true, day: 7 s, due: 7 s, opens: 7 s, repair: 7 s}}
    rules: [{{on: start, do: count(vans)}}]
platforms: [{{template: van, table: plain.csv}}]
"""
FIRST_DAY = datetime.fromisoformat("2024-03-01")
LABELS = [
    "a",
    "Zoë",
    "007",
    "1,5",
    'the "big" one',
    "a;b|c",
    "x & <y>",
    "1e3",
    "50%",
    "東京",
    "TRUE",
]
# These are in the order in which simnode reads the partitions.
DEPOTS = ["7", "10", "North side", None, "a/b=c%", "zoë"]
UNITS = {
    "reach": [("reach (km)", 1000), ("reach_km", 1000), ("Reach [m]", 1), ("reach_ft", "0.3048")],
    "pace": [("pace (m/s)", 1), ("PACE [m/s]", 1)],
    "share": [("share", 1), ("Share", 1)],
    "repair": [("repair", 1), ("repair_h", 1), ("repair_ns", 1), ("Repair (min)", 1)],
}


@dataclass
class Column:
    name: str
    heading: str
    values: list[Any]
    # The size of the heading's unit in that of the variable.
    factor: Decimal


def draw_value(rng: random.Random, name: str) -> Any:
    number = Decimal(rng.randrange(10 ** rng.randint(1, 11))).scaleb(-rng.randint(0, 8))
    return {
        # A spreadsheet has no negative zero.
        "load": number * rng.choice([1, -1]) or number,
        "share": Decimal(rng.randrange(10001)) / 10000,
        "label": rng.choice(LABELS),
        "open": rng.random() < 0.5,
        "day": (FIRST_DAY + timedelta(days=rng.randrange(400))).date(),
        "due": FIRST_DAY + timedelta(seconds=rng.randrange(400 * 24) * rng.choice([3600, 3599])),
        "opens": (FIRST_DAY + timedelta(seconds=rng.randrange(1440) * rng.choice([60, 59]))).time(),
        # DuckDB would make a month of 30 days.
        "repair": timedelta(
            milliseconds=rng.randrange(29) * rng.choice([86400000, 3599999, 60000])
        ),
    }.get(name, number)


def draw_columns(rng: random.Random) -> list[Column]:
    rows = range(rng.randint(2, 25))
    values: dict[str, list[Any]] = {
        "name": [f"van {i}" for i in rows],
        "seats": [3 + 2 * i for i in rows],
        "depot": sorted(["7", *(rng.choice(DEPOTS) for _ in rows[1:])], key=DEPOTS.index),
    }
    for name in [
        "load",
        "share",
        "reach",
        "pace",
        "label",
        "open",
        "day",
        "due",
        "opens",
        "repair",
    ]:
        empty = rng.choice([0, 0.3])
        values[name] = [None if i and rng.random() < empty else draw_value(rng, name) for i in rows]
    columns = []
    for name in ["name", *rng.sample(list(values)[1:], len(values) - 1)]:
        heading, factor = rng.choice(UNITS.get(name, [(name, 1)]))
        columns.append(Column(name, heading, values[name], Decimal(factor)))
    return columns


def write_plain(path: Path, columns: list[Column], origin: datetime) -> None:
    """Write the table in the units of its variables, so that it needs no interpretation."""

    def cell(value: Any, column: Column) -> Any:
        if isinstance(value, time):
            value = datetime.combine(origin, value)
        elif isinstance(value, date) and not isinstance(value, datetime):
            value = datetime.combine(value, time())
        if isinstance(value, datetime):
            value -= origin
        if isinstance(value, timedelta):
            return f"{value // timedelta(milliseconds=1)} ms"
        return f"{value * column.factor:e}" if isinstance(value, Decimal) else value

    headings = {"reach": "reach (m)", "pace": "pace (m/s)"}
    write_csv(
        path, [[headings.get(c.name, c.name), *(cell(v, c) for v in c.values)] for c in columns]
    )


def write_csv(path: Path, columns: list[list[Any]]) -> None:
    with path.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(zip(*columns, strict=True))


def write_typed(path: Path, columns: list[Column]) -> None:
    """Write what somebody would type into a spreadsheet."""

    def cell(value: Any, column: Column) -> str:
        if value is None:
            return ""
        if isinstance(value, str):
            return '"' + value.replace('"', '""') + '"'
        if isinstance(value, timedelta):
            minutes, rest = divmod(value, timedelta(minutes=1))
            return f"{minutes // 60}:{minutes % 60:02}:{rest.total_seconds():06.3f}"
        if column.name == "share":
            return f"{value * 100:f}%"
        return f"{value:f}" if isinstance(value, Decimal) else str(value).upper()

    rows = zip(*([c.heading, *(cell(v, c) for v in c.values)] for c in columns), strict=True)
    path.write_text("".join(",".join(row) + "\n" for row in rows), encoding="utf-8")


def write_workbook(rng: random.Random, path: Path, columns: list[Column], formulas: bool) -> None:
    book = openpyxl.Workbook(iso_dates=rng.random() < 0.3)
    book.active.title = "Notes"
    book.active["A1"] = "The vans are on the next sheet"
    sheet = book.create_sheet("Vans")
    top, left = rng.choice([1, 3]), rng.choice([1, 2])
    if top > 1:
        sheet["A1"] = "Fleet of the northern district"
    for i, column in enumerate(columns):
        sheet.cell(top, left + i, column.heading)
        for row, value in enumerate(column.values):
            cell = sheet.cell(top + 1 + row, left + i, value)
            if formulas and isinstance(value, Decimal):
                cell.value = f"={2 * value:f}/2"
            if column.name == "share":
                cell.number_format = "0.0%"
    book.save(path)


def write_frames(
    rng: random.Random, folder: Path, columns: list[Column], zone: timezone, has_start: bool
) -> list[str]:
    heading = {c.name: c.heading for c in columns}
    frame = pd.DataFrame(
        {c.heading: [float(v) if isinstance(v, Decimal) else v for v in c.values] for c in columns}
    )
    repair = heading["repair"]
    frame[repair] = frame[repair].dt.as_unit(rng.choice(["ms", "us", "ns"]))
    frame["open"] = frame["open"].astype("boolean")

    database = duckdb.connect(config={"threads": 1})
    database.register("vans", frame)
    database.sql(f"copy vans to '{folder}/duckdb.parquet'")
    database.sql(f"copy vans to '{folder}/duckdb.csv'")
    database.sql(f"copy vans to '{folder}/duckdb' (format parquet, partition_by depot)")

    if rng.random() < 0.7:
        frame["due"] = frame["due"].dt.tz_localize(zone)
        if has_start:
            frame["due"] = frame["due"].dt.tz_convert(rng.choice(["Asia/Tokyo", "America/Denver"]))
        else:
            frame["day"] = pd.to_datetime(frame["day"]).dt.tz_localize(zone)
    frame.to_parquet(folder / "pandas", partition_cols=["depot"])
    (folder / "parts").mkdir()
    for row in range(0, len(frame), 2):
        frame[row : row + 2].to_parquet(folder / f"parts/part.{row}.parquet")
    names = ["duckdb.parquet", "duckdb.csv", "duckdb", "pandas", "parts"]
    if has_start or not zone.utcoffset(None):  # Polars has no zones that are mere offsets.
        pl.from_pandas(frame).write_parquet(folder / "polars.parquet")
        names.append("polars.parquet")

    seats = pd.RangeIndex(3, 3 + 2 * len(frame), 2, name="seats")
    frame = rng.choice([frame.drop(columns="seats").set_axis(seats), frame.set_index("name")])
    frame.to_csv(folder / "pandas.csv")
    frame.to_parquet(folder / "pandas.parquet", compression=rng.choice(["snappy", "zstd", None]))
    # fastparquet has no types for dates and times of day, and takes texts only as objects.
    frame["day"] = pd.to_datetime(frame["day"]).dt.as_unit("us")
    frame["opens"] = frame["opens"].map(str, na_action="ignore")
    frame = frame if frame.index.name == "seats" else frame.reset_index()
    frame = frame.astype(dict.fromkeys(["name", "depot", "label", "opens"], object))
    frame.to_parquet(folder / "fastparquet.parquet", engine="fastparquet")
    return [*names, "pandas.csv", "pandas.parquet", "fastparquet.parquet"]


def write_tables(seed: int, root: Path) -> dict[str, Any]:
    rng = random.Random(seed)
    folder = root / str(seed)
    folder.mkdir()
    columns = draw_columns(rng)
    zone = timezone(timedelta(minutes=rng.choice([0, 60, 330, -480])))
    has_start = rng.random() < 0.5
    start = f"start: {FIRST_DAY.replace(tzinfo=zone).isoformat()}" if has_start else ""
    (folder / "s.yaml").write_text(SCENARIO.format(start=start))
    days = [str(v)[:10] for c in columns if c.name in ("day", "due") for v in c.values if v]
    origin = FIRST_DAY if has_start else datetime.fromisoformat(min(days))
    write_plain(folder / "plain.csv", columns, origin)

    # Each column is left out in turn, to show that the digest depends on it.
    lost = sorted(c.name for c in columns)[seed % len(columns)]
    fewer = [replace(c, values=[None] * len(c.values)) if c.name == lost else c for c in columns]
    write_plain(folder / "other.csv", fewer, origin)
    is_other = lost != "open" or any(False in c.values for c in columns if c.name == lost)

    write_workbook(rng, folder / "openpyxl.xlsx", columns, formulas=False)
    write_workbook(rng, root / f"{seed}-formulas.xlsx", columns, formulas=True)
    write_typed(root / f"{seed}-typed.csv", columns)
    same = write_frames(rng, folder, columns, zone, has_start)
    same += ["openpyxl.xlsx#Vans", f"../{seed}-typed.csv"]
    same += [f"../saved/{seed}-formulas.xlsx#Vans", f"../saved/{seed}-typed.xlsx"]
    other = ["other.csv"] if is_other and lost != "name" else []
    return {"name": str(seed), "path": str(folder / "s.yaml"), "same": same, "other": other}


def save_with_libreoffice(root: Path, pattern: str, *options: str) -> None:
    command = ["soffice", f"-env:UserInstallation={(root / 'profile').as_uri()}", "--headless"]
    command += [*options, "--convert-to", "xlsx", "--outdir", str(root / "saved")]
    files = sorted(map(str, root.glob(pattern)))
    for first in range(0, len(files), 100):  # It ignores arguments beyond a few hundred.
        subprocess.run([*command, *files[first : first + 100]], check=True, stdout=sys.stderr)


if __name__ == "__main__":
    top = Path(sys.argv[1])
    tables = [write_tables(n, top) for n in range(int(sys.argv[2]), int(sys.argv[3]))]
    save_with_libreoffice(top, "*-formulas.xlsx")
    # Commas, quotes, UTF-8, from line 1, US English; quoted cells are texts, others any type.
    save_with_libreoffice(top, "*-typed.csv", "--infilter=CSV:44,34,76,1,,1033,true,true")
    json.dump(tables, sys.stdout)
