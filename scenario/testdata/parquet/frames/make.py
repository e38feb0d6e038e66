"""Writes one frame as frame.csv and, with several programs, as the Parquet files beside it."""

import duckdb
import pandas as pd
import polars as pl

waits = pd.to_timedelta(["50 h", "90 min", None, "8 h"])
frame = pd.DataFrame(
    {
        "wait_ns": waits.as_unit("us"),
        "walk": waits.as_unit("s"),
        "rest_h": (waits + pd.Timedelta("250 ms")).as_unit("ms"),
        "work": waits.as_unit("ns"),
        "opens": pd.to_datetime(
            ["2024-03-31 00:30", "2024-03-31 03:00", "2024-07-01 00:00", "2024-12-24 18:00"]
        ).tz_localize("Europe/Berlin"),
    },
    index=pd.RangeIndex(40, 0, -10, name="seats"),
)
frame.to_csv("frame.csv")
frame.to_parquet("pyarrow.parquet")
frame.to_parquet("fastparquet.parquet", engine="fastparquet")
frame.to_parquet("int96.parquet", use_deprecated_int96_timestamps=True)
pl.from_pandas(frame.reset_index()).write_parquet("polars.parquet")

labelled = pd.DataFrame({"work": waits}, index=["a", "b", "c", "d"])
labelled.to_csv("labelled.csv")
labelled.to_parquet("labelled.parquet")

duckdb.sql(
    "copy (select interval '1 day 26 hours 1.5 seconds' as work, interval 1 month as walk)"
    " to 'intervals.parquet'"
)
