"""Undoes or explains what PyYAML has done to a scenario.

The program takes every value of a file as it is written. PyYAML follows YAML 1.1, in which on, off,
yes and no are bools and 12:30 is the number 750. The "on" of a rule and the recording level "off"
are restored elsewhere, by `yaml_text` and the program.
"""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ._values import is_trigger

_ADVICE = "put it in quotes in the file, or pass the file's path with params= and set="
_WRITTEN_BACK = (
    "PyYAML seems to have written this file: pass sort_keys=False to yaml.safe_dump, since the "
    "order of keys matters, and put values such as 12:30 and off in quotes in the original"
)
# Where a scenario has a name or a text, and the program would take "true" for one.
_TEXT = re.compile(
    r"title|(sides|groups)(\..*|\[\d+\])?"
    r"|(templates\.[^.]+|platforms\[\d+\])\.(side|group|status|name|rules\[\d+\]\.record)(\[\d+\])?"
)
_DAILY = re.compile(r"1 ?(d|day)|24 ?(h|hours)")
_COMPARED = re.compile(r"""(\w+)\s*[=!]?=\s*["'](on|off|yes|no)["']""")


@dataclass(frozen=True)
class _Scalar:
    """A single value or a key, with its path as the program's messages write it."""

    path: str
    value: object
    is_key: bool = False

    def origin(self) -> str | None:
        """Return what PyYAML would have read as this value, if that could be something else."""
        if isinstance(self.value, bool):
            return "on and yes" if self.value else "off and no"
        if type(self.value) is not int or not 60 <= self.value < 86_400:
            return None
        return _clock(self.value)

    def explain(self) -> str:
        return (
            f"{self.path}: PyYAML reads {self.origin()} as {self.value}; "
            f"if that has happened here, {_ADVICE}"
        )


def restore_words(scenario: dict[str, Any]) -> None:
    """Make a word again of each bool that a script uses as one, as in `params.mode == "off"`."""
    words = {
        name: ("off", "on") if word in ("off", "on") else ("no", "yes")
        for each in _scalars(scenario, "")
        if isinstance(each.value, str)
        for name, word in _COMPARED.findall(each.value)
    }

    def restore(value: object) -> None:
        if isinstance(value, dict):
            for name in words.keys() & value.keys():
                if isinstance(value[name], bool):
                    value[name] = words[name][value[name]]
            value = list(value.values())
        if isinstance(value, list):
            for inner in value:
                restore(inner)

    if words:
        restore(scenario)


def restore_times(scenario: dict[str, Any]) -> None:
    """Make times of day again of the keys of a daily table, such as 8:00 of 480.

    Such a table takes no plain numbers. Keys that PyYAML makes of 1:00 to 24:00 mean the same as
    minutes, and those of 1:00:00 to 24:00:00 as seconds. Any others are left to be refused.
    """
    tables = scenario.get("tables")
    for table in tables.values() if isinstance(tables, dict) else ():
        if not isinstance(table, dict) or not isinstance(rows := table.get("rows"), dict):
            continue
        whole = [key for key in rows if type(key) is int and key != 0]
        if not whole or not _DAILY.fullmatch(str(table.get("repeat"))):
            continue
        if any(hour <= min(whole) and max(whole) <= 24 * hour for hour in (60, 3600)):
            times = {0: "0:00"} | {key: _clock(key) for key in whole}
            restored = {times.get(key, key): value for key, value in rows.items()}
            if len(restored) == len(rows):
                table["rows"] = restored


def _clock(number: int) -> str:
    """Return the time that PyYAML reads as a number."""
    first, last = divmod(number, 60)
    return f"{first}:{last:02}" if first < 60 else f"{first // 60}:{first % 60:02}:{last:02}"


def doubts(scenario: Mapping[str, object]) -> list[str]:
    """Return a warning for each name or text that has become a bool, which the program accepts."""
    return [
        each.explain()
        for each in _scalars_from_pyyaml(scenario)
        if isinstance(each.value, bool) and (each.is_key or _TEXT.fullmatch(each.path))
    ]


def explanations(scenario: object, problems: Sequence[Mapping[str, str]]) -> list[str]:
    """Return a line for each value that a refusal is about, and that PyYAML may have changed."""
    if not isinstance(scenario, Mapping):
        files = [os.path.basename(each["file"]) for each in problems]
        return [_WRITTEN_BACK] if _is_written_back(scenario, files) else []
    scalars = _scalars_from_pyyaml(scenario)
    fields = [each["field"] for each in problems]
    blamed = [each for each in scalars if each.path in fields]
    # A script that is refused may use a param, a table or a variable that was changed.
    used = set(re.findall(r"\w+", " ".join(str(each.value) for each in blamed)))

    def is_cause(scalar: _Scalar) -> bool:
        named = re.search(r"(?:^params|^tables|\.vars)\.(\w+)", scalar.path)
        # The keys of a table's rows decide what its other settings must be.
        group = scalar.path.rpartition(".")[0]
        group = group.removesuffix("rows") if group.startswith("tables.") else group
        in_group = scalar.is_key and any(field.startswith(group) for field in fields)
        return scalar in blamed or in_group or (named is not None and named[1] in used)

    return [each.explain() for each in scalars if each.origin() and is_cause(each)][:5]


def _is_written_back(file: object, refused: Sequence[str]) -> bool:
    """Report whether a refusal is about a file whose rules PyYAML has written."""
    if not isinstance(file, str | os.PathLike) or os.path.basename(file) not in refused:
        return False
    try:
        return re.search(rb"(?m)^[ -]+true:", Path(file).expanduser().read_bytes()) is not None
    except OSError:
        return False


def _scalars_from_pyyaml(scenario: Mapping[str, object]) -> list[_Scalar]:
    return list(_scalars(scenario, "")) if "yaml" in sys.modules else []


def _scalars(value: object, path: str) -> Iterator[_Scalar]:
    if isinstance(value, Mapping):
        for key, inner in value.items():
            name = "on" if is_trigger(key, value) else key
            step = str(name).lower() if isinstance(name, bool) else str(name)
            place = f"{path}.{step}" if path else step
            if not isinstance(name, str):
                yield _Scalar(place, name, is_key=True)
            yield from _scalars(inner, place)
    elif isinstance(value, list):
        for i, inner in enumerate(value):
            yield from _scalars(inner, f"{path}[{i}]")
    elif isinstance(value, str | int):
        yield _Scalar(path, value)
