import datetime
import random
import tracemalloc
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import simnode
from simnode import _inputs, _tables


def column(cells):
    with open("t.csv", "w", newline="", encoding="utf-8") as file:
        file.write("a,b\n" + "".join('"' + cell.replace('"', '""') + '",0\n' for cell in cells))
    return simnode.Tables({"t": Path("t.csv")}, None).arrays("t")["a"]


@pytest.mark.parametrize("rows_at_once", [1, 100])
@pytest.mark.parametrize(
    ("cells", "values", "dtype"),
    [
        (["1", "-2"], [1, -2], np.int64),
        (["1", str(2**64 - 1)], [1, 2**64 - 1], np.uint64),
        (["1", "", "1e+06", "-Inf"], [1, np.nan, 1e6, -np.inf], float),
        (["true", "false"], [True, False], bool),
        (["true", ""], [1, np.nan], float),
        (["1", "007"], ["1", "007"], object),
        (["1.50", "", "NA", "1e5"], ["1.50", "", "NA", "1e5"], object),
        (["'=1+1", "'-x", "'-1", "'a", "a\0\r\n"], ["=1+1", "-x", "'-1", "'a", "a\0\r\n"], object),
        ([], [], float),
    ],
)
def test_columns_get_their_types(cells, values, dtype, rows_at_once, monkeypatch):
    monkeypatch.setattr(_tables, "_ROWS_AT_ONCE", rows_at_once)
    np.testing.assert_array_equal(column(cells), np.array(values, dtype), strict=True)


def test_random_texts_stay_texts(monkeypatch):
    monkeypatch.setattr(_tables, "_ROWS_AT_ONCE", 3)
    draw = random.Random(1)
    for _ in range(200):
        cells = ["".join(draw.choices('01.e-,"\n é', k=draw.randrange(4))) for _ in range(8)]
        cells.insert(draw.randrange(9), "x")
        assert column(cells).tolist() == cells


def test_inputs_become_a_csv_table():
    frame = pd.DataFrame(
        {
            "time": pd.to_timedelta([1_500_000_000, 2_000_000_001]),
            "entity": [2**63 + 1, 2],
            "input": ["say", "set"],
            "text": ['a, "b"', None],
            "count": [None, 3],
            "open": [True, False],
            "wait": [datetime.timedelta(minutes=1), None],
        }
    )
    for table in frame, frame.set_index("time"):
        written = _inputs.Frames().write(table, "inputs", Path())
        assert written.read_text().splitlines() == [
            "time,entity,input,text,count,open,wait,participant,sequence",
            '1500 ms,9223372036854775809,say,"a, ""b""",,true,60 s,,',
            "2000000001 ns,2,set,,3,false,,,",
        ]
    written = _inputs.Frames().write({"time": np.array([0.25]), "entity": [1]}, "inputs", Path())
    assert written.read_text() == "time,entity,participant,sequence\n250 ms,1,,\n"
    with pytest.raises(simnode.UsageError, match="differ in length"):
        _inputs.Frames().write({"time": [1], "entity": []}, "inputs", Path())


def test_a_large_frame_is_not_held_cell_by_cell():
    frame = pd.DataFrame({name: np.arange(100_000, 120_000) for name in "abcde"})
    tracemalloc.start()
    try:
        written = _inputs.Frames().write(frame, "params.people", Path())
        peak = tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()
    assert pd.read_csv(written).equals(frame)
    assert peak < 8 * written.stat().st_size
