"""Writes one table as table.csv and, with pyarrow and DuckDB, as the Parquet files beside it."""

import csv
import datetime as dt
import decimal
import random
import uuid
from typing import Any

import duckdb
import pyarrow as pa
import pyarrow.parquet as pq

ROWS = 70
rng = random.Random(1)
day = dt.datetime.fromisoformat("2024-03-01")
rows = range(ROWS)
columns: dict[str, tuple[pa.DataType, list[Any]]] = {
    "id": (pa.string(), [f"shop {i:03}" for i in rows]),
    "note": (pa.string(), [rng.choice(["", " a ", 'b,"c"', "d\r\ne", "Zoë"]) for _ in rows]),
    "open": (pa.bool_(), [rng.random() < 0.5 for _ in rows]),
    "small": (pa.int8(), [rng.randint(-128, 127) for _ in rows]),
    "big": (pa.int64(), [rng.randint(-(2**63), 2**63 - 1) for _ in rows]),
    "count": (pa.uint32(), [rng.getrandbits(32) for _ in rows]),
    "serial": (pa.uint64(), [rng.getrandbits(64) for _ in rows]),
    "reach_km": (pa.float64(), [rng.random() * 10 ** rng.randint(-30, 30) for _ in rows]),
    "single": (pa.float32(), [rng.randint(-9999, 9999) / 100 for _ in rows]),
    "price": (
        pa.decimal128(9, 3),
        [decimal.Decimal(rng.randint(-2000, 2000)) / 1000 for _ in rows],
    ),
    "wide": (
        pa.decimal128(25, 4),
        [decimal.Decimal(rng.randint(-(10**24), 10**24)) / 10000 for _ in rows],
    ),
    "day": (pa.date32(), [(day + dt.timedelta(days=i)).date() for i in rows]),
    "local": (
        pa.timestamp("ms"),
        [day + dt.timedelta(milliseconds=rng.getrandbits(30)) for _ in rows],
    ),
    "instant": (
        pa.timestamp("ns", "UTC"),
        [day.replace(tzinfo=dt.UTC) + dt.timedelta(microseconds=rng.getrandbits(40)) for _ in rows],
    ),
    "clock": (
        pa.time64("us"),
        [(day + dt.timedelta(microseconds=rng.getrandbits(36))).time() for _ in rows],
    ),
    "uid": (pa.uuid(), [uuid.UUID(int=rng.getrandbits(128)) for _ in rows]),
    "nothing": (pa.null(), [None] * ROWS),
    "tags": (
        pa.list_(pa.struct({"a": pa.int32(), "b": pa.string()})),
        [[{"a": i, "b": "x"}] * 2 for i in rows],
    ),
    "blank": (pa.int32(), [None] * ROWS),
    "last": (pa.int32(), list(rows)),
}
for _, values in list(columns.values())[1:]:
    for i in rng.sample(rows, 9):
        values[i] = None

with open("table.csv", "w", encoding="utf-8", newline="") as file:
    out = csv.writer(file, quoting=csv.QUOTE_NOTNULL, lineterminator="\n")
    out.writerow(columns)
    out.writerows(zip(*(values for _, values in columns.values()), strict=True))

table = pa.table({name: pa.array(values, kind) for name, (kind, values) in columns.items()})
codecs = ["none", "snappy", "gzip", "brotli", "zstd", "lz4"]
small = {"store_schema": False, "write_statistics": False}
pq.write_table(table, "pyarrow-default.parquet", row_group_size=50)
pq.write_table(
    table,
    "pyarrow-plain.parquet",
    use_dictionary=False,
    store_decimal_as_integer=True,
    write_batch_size=30,
    data_page_size=1,
    compression={name: codecs[i % 6] for i, name in enumerate(columns)},
    **small,
)
pq.write_table(
    table,
    "pyarrow-v2.parquet",
    use_dictionary=False,
    data_page_version="2.0",
    compression="none",
    column_encoding={
        "id": "DELTA_BYTE_ARRAY",
        "note": "DELTA_LENGTH_BYTE_ARRAY",
        "wide": "DELTA_BYTE_ARRAY",
    }
    | dict.fromkeys(["small", "big", "count", "serial", "day", "blank"], "DELTA_BINARY_PACKED")
    | dict.fromkeys(["reach_km", "single", "price", "last"], "BYTE_STREAM_SPLIT"),
    **small,
)
pq.write_table(
    table,
    "pyarrow-int96.parquet",
    use_deprecated_int96_timestamps=True,
    data_page_version="2.0",
    compression="zstd",
    write_page_checksum=True,
    **small,
)
duckdb.sql("copy (from 'pyarrow-default.parquet') to 'duckdb-default.parquet'")
duckdb.sql(
    "copy (from 'pyarrow-default.parquet') to 'duckdb-v2.parquet' (parquet_version v2, compression lz4)"
)
