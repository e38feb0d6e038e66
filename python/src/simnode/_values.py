"""Turns Python values into text for scenarios and flags."""

from __future__ import annotations

import datetime
import decimal
import math
import numbers
import os
import re
from collections.abc import Mapping, Sequence
from typing import Any, TypeAlias

import numpy as np

from ._errors import UsageError

Duration: TypeAlias = "float | str | datetime.timedelta | np.timedelta64"
"""Seconds, a string with a unit such as "6 h", or a timedelta."""


COARSE = 2**23
"""From this many seconds on, which is 97 days, a float cannot tell nanoseconds apart."""


class ExactSeconds(float):
    """A late time that remembers its nanoseconds, so that it returns to the program unchanged."""

    ns: int


def seconds(ns: int) -> float:
    """Return nanoseconds as the nearest number of seconds."""
    if (time := ns / 10**9) < COARSE:
        return time
    exact = ExactSeconds(time)
    exact.ns = ns
    return exact


def nanoseconds(value: float | datetime.timedelta | np.timedelta64) -> int:
    """Return a timedelta, or a number of seconds, as the nearest number of nanoseconds."""
    if type(value) is int:
        return value * 10**9
    if isinstance(value, ExactSeconds):
        return value.ns
    if isinstance(value, datetime.timedelta):
        whole = (value.days * 86_400 + value.seconds) * 10**9 + value.microseconds * 1000
        return whole + int(getattr(value, "nanoseconds", 0))  # of a pandas.Timedelta
    if isinstance(value, np.timedelta64):
        unit, step = np.datetime_data(value.dtype)
        if not np.isnat(value) and unit not in ("generic", "Y", "M", "ps", "fs", "as"):
            each = np.ones((), f"m8[{unit}]").astype("m8[ns]").astype(np.int64)
            return int(value.astype(np.int64)) * step * int(each)
    elif isinstance(value, numbers.Real) and not isinstance(value, bool) and math.isfinite(value):
        return round(decimal.Decimal(repr(float(value))).scaleb(9))
    raise UsageError(f"{value!r} is not a duration: use seconds, a timedelta or text like '6 h'")


def duration_text(value: Duration | datetime.date) -> str:
    """Return a duration or a date in the format of flags such as --end. Numbers are seconds."""
    if isinstance(value, str):
        return value
    if isinstance(value, datetime.date):
        return value.isoformat()
    count = nanoseconds(value)
    for unit, size in ("s", 10**9), ("ms", 10**6), ("us", 10**3):
        if count % size == 0:
            return f"{count // size} {unit}"
    return f"{count} ns"


def scalar_text(value: object) -> str:
    """Return a single value as it is written in a scenario or a table, without quotes."""
    if isinstance(value, str):
        return str.__str__(value)  # An enumeration of texts gives its value.
    if isinstance(value, bool | np.bool_):
        return "true" if value else "false"
    # NumPy counts a timedelta64 among the integers.
    if isinstance(value, datetime.timedelta | np.timedelta64 | datetime.date):
        return duration_text(value)
    if isinstance(value, numbers.Integral):
        return str(int(value))
    if isinstance(value, decimal.Decimal | np.datetime64 | np.floating):
        return str(value)
    if isinstance(value, numbers.Real):
        return repr(float(value))
    if isinstance(value, os.PathLike):
        # The program would take a relative path as relative to the scenario.
        return os.path.abspath(os.path.expanduser(os.fsdecode(value)))
    raise UsageError(
        f"a value of type {type(value).__name__} cannot be passed to simnode: "
        "use a number, string, bool, timedelta, date, Path, DataFrame, list or dict"
    )


class Verbatim(str):
    """A list or a mapping that the program has written in YAML, and gets back as it is."""


def with_unit(value: Any, unit: str) -> Any:
    """Return a number with a unit as a text such as "90 s", and any other value as it is."""
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        return value
    # Optimisers, and pandas in a column with gaps, make floats of whole numbers.
    if float(value).is_integer() and abs(float(value)) < 2**53:
        value = int(float(value))
    return f"{scalar_text(value)} {unit}" if unit else value


def yaml_text(value: object) -> str:
    """Return a value as one line of YAML. A string stays one string, whatever it contains."""
    if isinstance(value, np.ndarray):
        value = list(value) if value.ndim else value[()]
    if value is None:
        return "null"
    if isinstance(value, Verbatim):
        return str(value)
    if isinstance(value, Mapping):
        entries = (f"{_quoted(_key_text(k, value))}: {yaml_text(v)}" for k, v in value.items())
        return "{" + ", ".join(entries) + "}"
    if isinstance(value, Sequence) and not isinstance(value, str | bytes | bytearray):
        return "[" + ", ".join(map(yaml_text, value)) + "]"
    text = scalar_text(value)
    return text if isinstance(value, numbers.Number | np.bool_) else _quoted(text)


def is_trigger(key: object, mapping: Mapping[Any, object]) -> bool:
    """Report whether a key is the "on" of a rule, which PyYAML reads as True."""
    return key is True and "on" not in mapping and ("do" in mapping or "record" in mapping)


def _key_text(key: object, mapping: Mapping[Any, object]) -> str:
    if is_trigger(key, mapping):
        return "on"
    return "null" if key is None else scalar_text(key)


def _quoted(text: str) -> str:
    def escape(match: re.Match[str]) -> str:
        code = ord(match.group())
        return f"\\u{code:04x}" if code <= 0xFFFF else f"\\U{code:08x}"

    text = text.replace("\\", "\\\\").replace('"', '\\"')
    return '"' + re.sub(r"[^ -~]", escape, text) + '"'


def warm_up_texts(warm_up: Duration | datetime.date | None) -> list[str]:
    """Return the override for --set that gives a warm-up, if there is one."""
    return [] if warm_up is None else set_texts(set={"warm_up": duration_text(warm_up)})


def set_texts(
    params: Mapping[str, object] | None = None, set: Mapping[str, object] | None = None
) -> list[str]:
    """Return a "path=value" for --set for each entry of `set`, then for each of `params`."""
    texts = []
    for argument, prefix, values in ("set", "", set), ("params", "params.", params):
        if values is None:
            continue
        if not isinstance(values, Mapping):
            raise UsageError(f"{argument}= takes a dict, not a {type(values).__name__}")
        for key, value in values.items():
            if not isinstance(key, str) or "=" in key or "\0" in key:
                raise UsageError(f"{argument}=: {key!r} is not a name or path in a scenario")
            try:
                texts.append(f"{prefix}{key}={yaml_text(value)}")
            except UsageError as error:
                raise UsageError(f"{prefix}{key}: {error}") from None
    return texts
