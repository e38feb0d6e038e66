import datetime
import random
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import simnode
from simnode._values import duration_text, set_texts, yaml_text


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (True, "true"),
        (np.bool_(False), "false"),
        (np.uint64(2**64 - 1), "18446744073709551615"),
        (np.float32(0.1), "0.1"),
        (np.float64(1e-7), "1e-07"),
        (None, "null"),
        ("null", '"null"'),
        (datetime.timedelta(minutes=1.5), '"90 s"'),
        (datetime.date(2024, 1, 31), '"2024-01-31"'),
        (np.array([[1, 2], [3, 4]]), "[[1, 2], [3, 4]]"),
        (range(2), "[0, 1]"),
        ({"a": ("b, c", 1.5)}, '{"a": ["b, c", 1.5]}'),
    ],
)
def test_values_become_yaml(value, text):
    assert yaml_text(value) == text


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (0.1, "100 ms"),
        (86400 * 365 * 200, "6307200000 s"),
        (pd.Timedelta(1001, "ns"), "1001 ns"),
        (np.timedelta64(2, "h"), "7200 s"),
        (datetime.timedelta(microseconds=-1), "-1 us"),
        ("6 h", "6 h"),
    ],
)
def test_durations_are_exact(value, text):
    assert duration_text(value) == text


@pytest.mark.parametrize("value", [float("nan"), True, np.timedelta64(1, "M")])
def test_what_is_no_duration_is_refused(value):
    with pytest.raises(simnode.UsageError, match="not a duration"):
        duration_text(value)


def test_a_path_is_relative_to_the_working_directory():
    assert yaml_text(Path("a.csv")) == f'"{Path.cwd()}/a.csv"'


def test_a_bad_value_or_key_is_named():
    with pytest.raises(simnode.UsageError, match=r"params\.a: a value of type object"):
        set_texts({"a": object()})
    with pytest.raises(simnode.UsageError, match="'a=b' is not a name"):
        set_texts({"a=b": 1})


def test_any_text_reaches_the_program_unchanged():
    pieces = [*"\"'\\#:,[]{}&*!|>%@`~-?= \t\n\r\x7f\xa0\u201c\u2028\ufeffé😀", "null", ": ", "\\n"]
    draw = random.Random(1)
    title = "<" + "".join(pieces + draw.choices(pieces, k=2000)) + ">"
    for scenario, overrides in [
        ("queue-mm1", {"title": title}),
        ({"model": "queue", "title": title}, None),
    ]:
        result = simnode.sweep(scenario, set=overrides, end="11 min", replications=1)
        assert result.summary["title"] == title
