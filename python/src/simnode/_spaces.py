"""Gymnasium's spaces for what agents observe and do."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
from gymnasium import spaces
from numpy.typing import NDArray

from ._errors import InputError, UsageError

Field = Mapping[str, Any]

# A whole number with more values than this is a quantity rather than a choice.
_MOST_CHOICES = 1 << 16


def box(fields: Sequence[Field], dtype: type[Any]) -> spaces.Box:
    """Return the space of some numbers."""
    low = np.array([_least(f) for f in fields], np.float64)
    high = np.array([f.get("max", math.inf) for f in fields], np.float64)
    with np.errstate(over="ignore"):
        return spaces.Box(low.astype(dtype), high.astype(dtype), dtype=dtype)


def _least(field: Field) -> float:
    return float(field.get("min", 0 if field["type"] in ("duration", "entity") else -math.inf))


def _choices(field: Field) -> range | None:
    if field["type"] == "bool":
        return range(2)
    if field["type"] == "text":
        return range(len(field["enum"]))
    if field["type"] == "whole number" and "min" in field and "max" in field:
        least, most = math.ceil(field["min"]), math.floor(field["max"])
        return range(least, most + 1) if most - least < _MOST_CHOICES else None
    return None


class Actions:
    """The space of an input's values, and their form in a request: a number for each field."""

    def __init__(self, input: Mapping[str, Any]) -> None:
        self.name: str = input["name"]
        every: list[Field] = input["fields"] or []
        self.width = len(every)
        self._places = [i for i, f in enumerate(every) if f["type"] != "text" or "enum" in f]
        for i, field in enumerate(every):
            if i not in self._places and "default" not in field:
                raise UsageError(
                    f"input {self.name}: no space can represent the free text {field['name']}: "
                    "give the field a list of values or a default"
                )
        self._fields = [every[i] for i in self._places]
        choices = [_choices(field) for field in self._fields]
        self._numbers = [i for i, each in enumerate(choices) if each is None]
        self.space = self._space([each for each in choices if each is not None])
        self._named = isinstance(self.space, spaces.Dict)

    def _space(self, choices: list[range]) -> spaces.Space[Any]:
        if not self._fields:
            raise UsageError(f"input {self.name} has no fields, so an agent has nothing to choose")
        if not choices:
            return box(self._fields, np.float32)
        if len(self._fields) == 1:
            return spaces.Discrete(len(choices[0]), start=choices[0].start)
        if not self._numbers:
            counts, starts = [len(each) for each in choices], [each.start for each in choices]
            return spaces.MultiDiscrete(counts, start=starts)
        parts: list[tuple[str, spaces.Space[Any]]] = []
        for field in self._fields:
            if each := _choices(field):
                parts.append((field["name"], spaces.Discrete(len(each), start=each.start)))
            else:
                parts.append((field["name"], box([field], np.float32)))
        return spaces.Dict(parts)

    def store(self, actions: Any, into: NDArray[np.float64]) -> None:
        """Store an action for each row of `into`, which has a column for each field."""
        rows, count = len(into), len(self._fields)
        try:
            if not self._named:
                given = np.asarray(actions)
            elif len(actions) != count:
                raise ValueError
            else:
                given = np.stack([np.reshape(actions[f["name"]], rows) for f in self._fields], 1)
            if given.dtype.kind not in "biuf" or (given.ndim > 1 and len(given) != rows):
                raise ValueError
            given = given.reshape(rows, count)
        except (TypeError, ValueError, KeyError, IndexError):
            each = "" if rows == 1 else f" for each of {rows} environments"
            message = f"expected an action of {self.space}{each}, not {actions!r:.200}"
            raise InputError(f"input {self.name}: wrong type: {message}") from None
        if self._numbers:
            given = self._rounded(given)
        if count == self.width:
            into[:] = given
        else:
            into[:, self._places] = given

    def _rounded(self, given: NDArray[Any]) -> NDArray[np.float64]:
        """Undo what float32 does to numbers: it has no whole ones, and may widen a bound."""
        values = given.astype(np.float64)
        for i in self._numbers:
            field, column = self._fields[i], values[:, i]
            if field["type"] in ("whole number", "entity"):
                np.rint(column, out=column)
            for key in "min", "max":
                if abs(field.get(key, math.inf)) < 1e38:
                    widened = float(np.float32(field[key]))
                    if (widened < field[key]) == (key == "min"):
                        column[column == widened] = field[key]
        return values
