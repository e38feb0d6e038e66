"""What a simulation returns as arrays: entities, and the rows of tables."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
from numpy.typing import NDArray

from ._connection import Handle
from ._errors import InputError, UsageError


class Entities(dict[str, NDArray[np.float64]]):
    """Entity attributes by case-insensitive name, in the order of `ids`. NaN where missing.

    A swarm has a row for each of its agents, with the agent's own ID and kind.
    """

    def __init__(
        self, data: memoryview, count: int, attributes: Sequence[str], kinds: Sequence[str]
    ) -> None:
        self.ids: NDArray[np.int64] = np.frombuffer(data, "<i8", count)
        size = len(attributes) * count
        values = np.frombuffer(data, "<f8", size, 8 * count).reshape(len(attributes), count)
        self.array: NDArray[np.float64] = values.T
        """A row for each entity, and a column for each attribute."""
        super().__init__(zip(attributes, values, strict=True))
        self._kinds, self._kind_names = np.frombuffer(data, "<u2", count, 8 * (count + size)), kinds

    @property
    def kinds(self) -> NDArray[np.str_]:
        """The name of each entity's kind."""
        return np.take(np.array(self._kind_names, np.str_), self._kinds)

    def __missing__(self, attribute: str) -> NDArray[np.float64]:
        for name, values in self.items():
            if name.lower() == attribute.lower():
                return values
        raise KeyError(attribute)

    def __repr__(self) -> str:
        return f"<{len(self.ids):,} entities with {', '.join(self) or 'no attributes'}>"


def refuse_agents(input: str, receivers: object, kinds: Sequence[Mapping[str, Any]]) -> None:
    """Keep the IDs of a swarm's agents from being taken for those of entities."""
    for number, kind in enumerate(kinds):
        if "swarm" in kind and (
            number in receivers._kinds
            if isinstance(receivers, Entities)
            else isinstance(receivers, str) and receivers == kind["name"]
        ):
            raise InputError(
                f"input {input}: the agents of swarm {kind['swarm']} take no inputs: "
                "write to a kind of entities"
            )


class Subscription:
    """The rows added to a table since `Simulation.subscribe`."""

    def __init__(self, handle: Handle, table: Mapping[str, Any]) -> None:
        self.table: str = table["name"]
        self._handle: Handle | None = handle
        self._next = 0
        self._columns = table["columns"] or []
        self._stored = np.dtype([(f"f{i}", _stored(c)) for i, c in enumerate(self._columns)])
        fields = {"time_s": "<f8", "time_ns": "<i8", "entity": "<i8"}
        for column in self._columns:
            name = column["name"]
            while name in fields:
                name += "_"
            kinds = {"time": "<f8", "text": f"U{column['size']}"}
            fields[name] = kinds.get(column["type"]) or _stored(column)
        self._names = list(fields)[3:]
        self.dtype = np.dtype(list(fields.items()))
        """time_s, time_ns, entity, and the table's columns. Time columns are in seconds."""

    def read(self) -> NDArray[np.void]:
        """Return the rows that have not been read yet, up to 512 MiB, as a structured array."""
        if self._handle is None:
            raise UsageError(f"the subscription to {self.table} is closed")
        handle = self._handle
        answer, data = handle.connection.call("rows", id=handle.number, row=self._next)
        rows = self._decode(data, answer.get("count", 0))
        self._next += len(rows)
        return rows

    def _decode(self, data: memoryview, count: int) -> NDArray[np.void]:
        rows = np.empty(count, self.dtype)
        rows["time_ns"] = times = np.frombuffer(data, "<i8", count)
        rows["time_s"], rows["entity"] = (
            _seconds(times),
            np.frombuffer(data, "<i8", count, 8 * count),
        )
        if count and self._columns:
            stored = np.frombuffer(data, self._stored, count, 16 * count)
            for i, (name, column) in enumerate(zip(self._names, self._columns, strict=True)):
                values = stored[f"f{i}"]
                if column["type"] == "text":
                    rows[name] = np.char.decode(values, "utf-8", "replace")
                else:
                    rows[name] = _seconds(values) if column["type"] == "time" else values
        return rows

    def close(self) -> None:
        """Stop collecting rows."""
        self._handle = None

    def __repr__(self) -> str:
        return f"<subscription to {self.table}, {self._next:,} rows read>"


def _seconds(ns: NDArray[np.int64]) -> NDArray[np.float64]:
    """Round as `Simulation.now` does. Beyond 2**53, a plain division would round twice."""
    return np.where(ns < 2**53, ns / 1e9, ns // 10**9 + ns % 10**9 / 1e9)


def _stored(column: Mapping[str, Any]) -> str:
    letter = {"bool": "b", "uint": "<u", "float": "<f", "text": "S"}.get(column["type"], "<i")
    return f"{letter}{column['size']}"
