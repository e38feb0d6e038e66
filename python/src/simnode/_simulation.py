"""simnode.Simulation: a run that advances only under Python's control."""

from __future__ import annotations

import datetime
import functools
import math
import numbers
import os
import warnings
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, Literal, TypeVar

import numpy as np

from ._arrays import Entities, Subscription, refuse_agents
from ._command import inputs_file, local_path
from ._connection import Connection, Handle, connect
from ._errors import InputError, SimnodeError, SimnodeWarning, UsageError
from ._inputs import Frames, is_frame
from ._program import StrPath
from ._results import Results, reader_in
from ._scenario import Scenario, ScenarioFile, with_file
from ._tables import Table
from ._values import (
    COARSE,
    Duration,
    duration_text,
    nanoseconds,
    scalar_text,
    seconds,
    set_texts,
    warm_up_texts,
)
from ._written import replace_own

_T = TypeVar("_T")


class Snapshot:
    """The whole state of a simulation at one time. The program keeps it as long as this object."""

    def __init__(self, handle: Handle, now_ns: int, frames: Frames | None) -> None:
        self._handle, self._frames = handle, frames
        self.now_ns = now_ns
        self.now = seconds(now_ns)

    def fork(self, seed: int | None = None) -> Simulation:
        """Return a simulation that continues from here: exactly, or with a different seed."""
        fork = Simulation._on(self._handle.connection, self._frames)
        source = {"from": self._handle.number}
        fork._call("fork", new=fork._live().number, seed=checked_seed(seed), **source)
        return fork

    def __repr__(self) -> str:
        return f"<snapshot at {self.now:.12g} s>"


class Simulation:
    """A run that advances only on request, and accepts inputs between advances.

    All events before `now` have run, and none at `now`. A time is a number of seconds, a
    timedelta, or a string such as "5 min".

    The run is in memory, unless one of the arguments from `regions` to `pace` is given. It is then
    a run like those of `simnode.run`, of which Python is a participant. Such a run has no
    `snapshot`, `restore`, `fork` or `next_event`, and has `digest` and `results` only at its end.

    Args:
        view: the address HOST:PORT of a live view, or True for the default address.
        pace: the maximum number of simulated seconds per second.
        shared: whether a run in memory shares its process with others. Threads that step runs at
            the same time need a process each. A run of your own Go model or part always has one.
        timeout: how many seconds to wait for a reply before killing the process.

    The other arguments are those of `simnode.run`.
    """

    out: Path | None = None
    """The output directory of a run that is not in memory."""
    _handle: Handle | None
    _restores = 0

    def __init__(
        self,
        scenario: Scenario,
        *,
        seed: int | None = None,
        end: Duration | datetime.date | None = None,
        warm_up: Duration | datetime.date | None = None,
        params: Mapping[str, object] | None = None,
        set: Mapping[str, object] | None = None,
        inputs: StrPath | Table | None = None,
        regions: int | None = None,
        workers: int | None = None,
        nodes: int | None = None,
        out: StrPath | None = None,
        data: StrPath | None = None,
        resume: bool = False,
        record: Literal["off", "summary", "statistical", "raw"] | None = None,
        view: str | bool = False,
        pace: float | None = None,
        shared: bool = True,
        timeout: float | None = None,
        program: StrPath | None = None,
    ) -> None:
        options = {
            "regions": checked_count("regions", regions),
            "workers": checked_count("workers", workers),
            "nodes": checked_count("nodes", nodes),
            "out": None if out is None else str(local_path("out", out)),
            "data": None if data is None else str(local_path("data", data)),
            "resume": bool(resume) or None,
            "record": record,
            "view": "127.0.0.1" if view is True else view or None,
            "pace": None if pace is None else scalar_text(pace),
        }
        session = {name: value for name, value in options.items() if value is not None}
        frames = Frames(None if data is None else local_path("data", data) / "results")
        overrides = set_texts(frames.replace(params, "params"), frames.replace(set))
        overrides += warm_up_texts(warm_up)
        if table := inputs_file(inputs, frames):
            overrides += set_texts(set={"inputs": table})
        # A participant waits for its run, which would hold up all others in its process.
        self._begin(connect(program, shared and not session, timeout), frames)
        if session:
            self._in_memory = False
            default = Path(str(session.get("data", frames.scratch.path)), "results")
            self.out = Path(str(session.setdefault("out", str(default))))

        def attempt(file: ScenarioFile) -> list[str]:
            try:
                answer, _ = self._call(
                    "open",
                    new=self._live().number,
                    scenario=file.argument,
                    seed=checked_seed(seed),
                    end="" if end is None else duration_text(end),
                    set=overrides,
                    session=session or None,
                )
            except SimnodeError as error:
                message = file.tidy(error.message)
                raise type(error)(message, error.exit_code)._about(error._problems) from None
            if answer.get("built_in"):  # A user's code may keep values in package variables.
                self._live().connection.share()
            return [file.tidy(text) for text in answer.get("warnings", [])]

        try:
            doubts = with_file(scenario, frames, attempt)
        except SimnodeError:
            self._handle = None  # A notebook keeps the traceback, and with it this object.
            raise
        for text in doubts:
            warnings.warn(text, SimnodeWarning, stacklevel=2)

    def _begin(self, connection: Connection, frames: Frames | None) -> None:
        self._handle = Handle(connection)
        self._frames, self._in_memory = frames, True
        # The time and whether the run is over, as of a number of requests.
        self._state, self._state_after = (0, False), -1
        # A read that has followed an advance is sent with the next, which saves a round trip.
        self._habit: dict[str, list[str]] | None = None
        self._ahead: tuple[dict[str, list[str]], int, memoryview] | None = None
        self._advanced_after = -1

    @classmethod
    def _on(cls, connection: Connection, frames: Frames | None = None) -> Simulation:
        simulation = cls.__new__(cls)
        simulation._begin(connection, frames)
        return simulation

    def _live(self) -> Handle:
        if self._handle is None:
            raise UsageError("the simulation is closed")
        return self._handle

    def _call(
        self, call: str, arrays: bytes = b"", /, **arguments: object
    ) -> tuple[dict[str, Any], memoryview]:
        handle = self._live()
        # If another thread gets in between, the state merely counts as outdated.
        after = handle.connection.requests + 1
        answer, data = handle.connection.call(call, arrays, id=handle.number, **arguments)
        self._state, self._state_after = (answer["now"], answer["over"]), after
        return answer, data

    def _status(self) -> tuple[int, bool]:
        if self._state_after != self._live().connection.requests:
            self._call("status")
        return self._state

    @property
    def now(self) -> float:
        """The simulated time in seconds."""
        return seconds(self._status()[0])

    @property
    def now_ns(self) -> int:
        """The simulated time in nanoseconds, which is exact."""
        return self._status()[0]

    @property
    def done(self) -> bool:
        """Whether the run has reached its end, or its model has stopped it."""
        return self._status()[1]

    @functools.cached_property
    def description(self) -> dict[str, Any]:
        """The model, end_ns, the names of entities, and its inputs, kinds, tables and agents."""
        found: dict[str, Any] = self._call("describe")[0]["value"]
        lists = {key: found[key] or [] for key in ("inputs", "kinds", "tables", "agents")}
        return {**found, **lists, "names": found["names"] or {}}

    def advance(self, dt: Duration) -> float:
        """Advance by `dt`, or less if the run ends first. Return `now`."""
        return self._advance(by=_time(dt))

    def advance_to(self, t: Duration | datetime.datetime) -> float:
        """Run all events before `t`, or to the end. Return `now`.

        If the scenario has a `start`, `t` may be a datetime, or a string such as "8:30 am".
        """
        return self._advance(to=_time(self._unrounded(t)))

    def _unrounded(self, t: _T) -> _T | float:
        """Return `now` in place of a late time that is `now` within float precision."""
        if not isinstance(t, float) or t < COARSE:
            return t
        now = self.now
        is_later = getattr(t, "ns", 0) > self.now_ns
        return now if now - math.ulp(now) <= t <= now and not is_later else t

    def _advance(self, **time: int | str) -> float:
        habit, self._habit, self._ahead = self._habit, None, None
        answer, data = self._call("advance", read=bool(habit), **time, **(habit or {}))
        self._advanced_after = self._state_after
        if habit and answer["value"]:
            self._ahead = habit, answer.get("count", 0), data
        return seconds(answer["now"])

    def finish(self) -> dict[str, Any]:
        """Run to the end, and return `results`."""
        self._call("advance")
        return self.results

    def next_event(self) -> float | None:
        """Run the events of the next instant that has any, and return its time.

        `now` is then one nanosecond later. If no event is left, run to the end and return None.
        """
        time = self._call("next_event")[0].get("value")
        return None if time is None else seconds(time)

    def send(
        self,
        entity: int | str | Iterable[int | str],
        input: str,
        values: Mapping[str, object] | Table | None = None,
        /,
        *,
        at: Duration | datetime.datetime | Mapping[str, object] | None = None,
        **fields: object,
    ) -> None:
        """Send an input to an entity, by name (a string) or ID, or to each one in a list or array.

        Args:
            values, fields: the input's fields. A number is in the unit of its field; a string such
                as "12 kt" has its own unit. A list, array or DataFrame has one value per entity.
            at: when the input takes effect; by default `now`. A dict sets the field named "at".

        Raises:
            InputError: with the reason for each input that is refused. The others take effect.
        """
        self._send(entity, input, values, at, fields, block=False)

    def write(
        self,
        entities: str | Entities | Iterable[int],
        input: str,
        values: Mapping[str, object] | Table | None = None,
        /,
        *,
        at: Duration | datetime.datetime | Mapping[str, object] | None = None,
        **fields: object,
    ) -> None:
        """Like `send`, but as one block, which is fast, and takes effect entirely or not at all.

        `entities` is a kind or template, a result of `Simulation.entities`, or IDs.
        """
        refuse_agents(input, entities, self.description["kinds"])
        if isinstance(entities, str):
            answer, data = self._call("read", kinds=[entities])
            entities = Entities(data, answer.get("count", 0), [], [])
        ids = entities.ids if isinstance(entities, Entities) else entities
        self._send(ids, input, values, at, fields, block=True)

    def _send(
        self, to: object, input: str, values: Any, at: Any, fields: dict[str, object], block: bool
    ) -> None:
        if values is not None and is_frame(values):
            values = dict(values.items())
        if values is not None and not isinstance(values, Mapping):
            raise InputError(f"input {input}: name the field of {values!r:.40}, as in FIELD=...")
        if isinstance(at, Mapping):
            fields["at"], at = at, None
        given, at = _flat({**(values or {}), **fields}), self._unrounded(at)
        try:
            if block:
                arrays, arguments = _write_arguments(input, to, given, at)
                answer, _ = self._call("write", arrays, input=input, **arguments)
            else:
                answer, _ = self._call("send", input=input, **_send_arguments(input, to, given, at))
        except InputError:
            self._refuse_groups(input, given)
            raise
        for text in answer.get("warnings", ()):
            warnings.warn(text, SimnodeWarning, stacklevel=3)

    def _refuse_groups(self, input: str, given: Iterable[str]) -> None:
        """Explain a value for a group of fields, such as a position."""
        inputs = (each for each in self.description["inputs"] if each["name"] == input)
        known = [field["name"] for each in inputs for field in each["fields"] or ()]
        for name in given:
            if name not in known and (parts := [k for k in known if k.startswith(f"{name}.")]):
                example = ", ".join(f'"{part[len(name) + 1 :]}": ...' for part in parts)
                raise InputError(
                    f"input {input}: {name} has several fields: pass a dict, {name}={{{example}}}"
                ) from None

    def entities(
        self, kind: str | Sequence[str] | None = None, attributes: str | Sequence[str] | None = None
    ) -> Entities:
        """Return the entities of one, several or all kinds, with some or all attributes.

        The name of a swarm, or of a kind of its agents, gives a row for each agent.
        """
        known = self.description["kinds"]
        kinds = [kind] if isinstance(kind, str) else list(kind or ())
        if attributes is None:
            lists = (k["attributes"] or () for k in known if not kinds or k["name"] in kinds)
            attributes = list(dict.fromkeys(name for names in lists for name in names))
        names = [attributes] if isinstance(attributes, str) else list(attributes)
        question = {"kinds": kinds, "attributes": names}
        ahead, self._ahead = self._ahead, None
        if unmoved := self._advanced_after == self._live().connection.requests:
            self._habit = question
        if unmoved and ahead and ahead[0] == question:
            _, count, data = ahead
        else:
            answer, data = self._call("read", **question)
            count = answer.get("count", 0)
        if (
            any("swarm" in k and (not kinds or k["name"] in kinds) for k in known)
            and not self.now_ns
        ):
            text = "a swarm has no agents until its first events have run: call advance first"
            warnings.warn(text, SimnodeWarning, stacklevel=2)
        return Entities(data, count, names, [k["name"] for k in known])

    def subscribe(self, table: str) -> Subscription:
        """Collect the rows that are added to a table of the model from now on."""
        handle = Handle(self._live().connection)
        self._call("subscribe", new=handle.number, table=table)
        (layout,) = (each for each in self.description["tables"] if each["name"] == table)
        return Subscription(handle, layout)

    def snapshot(self) -> Snapshot:
        """Return the state, including the statistics and the pending inputs."""
        handle = Handle(self._live().connection)
        return Snapshot(handle, self._call("snapshot", new=handle.number)[0]["now"], self._frames)

    def restore(self, snapshot: Snapshot) -> None:
        """Restore a snapshot of this simulation or of a fork, as if nothing had happened since."""
        if not isinstance(snapshot, Snapshot):
            raise UsageError(f"restore takes a Snapshot, not a {type(snapshot).__name__}")
        if self._in_memory and snapshot._handle.connection is not self._live().connection:
            raise UsageError("the snapshot belongs to another simulation: use its fork()")
        self._call("restore", **{"from": snapshot._handle.number})
        self._restores += 1

    def fork(self, seed: int | None = None) -> Simulation:
        """Return a simulation that continues from here: exactly, or with a different seed."""
        return self.snapshot().fork(seed)

    @property
    def digest(self) -> str:
        """The digest as if the run ended now. Equal digests mean equal runs."""
        return str(self._call("outcome")[0]["value"]["digest"])

    @property
    def events(self) -> int:
        """The number of events so far."""
        return int(self._call("outcome")[0]["value"]["events"])

    @property
    def dropped(self) -> int:
        """The number of events and inputs so far whose receiver no longer existed."""
        return int(self._call("outcome")[0]["value"]["dropped"])

    @property
    def seed(self) -> int:
        """The seed that the run started with."""
        return int(self._call("outcome")[0]["value"]["seed"])

    @property
    def results(self) -> dict[str, Any]:
        """The model's results as if the run ended now. At the end, also issues their warnings."""
        answer, _ = self._call("results")
        if answer["over"]:
            for text in answer.get("warnings", ()):
                warnings.warn(text, SimnodeWarning, stacklevel=2)
        return Results(answer.get("value") or {}, answer.get("series_values"), reader_in(self.out))

    def save_inputs(self, path: StrPath) -> None:
        """Write all inputs as a CSV file, with which `run --inputs` repeats the run.

        Raises:
            UsageError: if that would replace a file that an earlier call has not written as it is.
        """
        path = local_path("path", path)
        if self._in_memory:
            replace_own(path, bytes(self._call("inputs")[1]))
            return
        if self.out is None or not self.done:
            raise UsageError("this run writes its inputs at its end, as inputs.csv in its results")
        self._call("outcome")
        if not (self.out / "inputs.csv").exists():
            raise UsageError("the run has written no inputs.csv: it had none, or record is off")
        replace_own(path, (self.out / "inputs.csv").read_bytes())

    def close(self) -> None:
        """Free the run. A run with `data` takes a checkpoint, and a joined run continues."""
        self._close(lost=False)

    def _close(self, lost: bool) -> None:
        handle, self._handle = self._handle, None
        if handle is None or self._in_memory:
            return
        try:
            if not handle.connection.ended:
                handle.connection.call("close", id=handle.number, lost=lost)
        finally:
            handle.connection.close()

    def __enter__(self) -> Simulation:
        return self

    def __exit__(self, kind: object, *_: object) -> None:
        self._close(lost=kind is not None)

    def __reduce__(self) -> tuple[Any, ...]:
        raise TypeError("a Simulation lives in another process: to copy it, use fork()")

    def __repr__(self) -> str:
        try:
            model, end = self.description["model"], self.description["end_ns"] / 1e9
            state = "done" if self.done else f"of {end:.12g} s"
            return f"<Simulation of {model} at {self.now:.12g} s, {state}>"
        except SimnodeError as error:
            return f"<Simulation: {error.message.splitlines()[0]}>"


def join(
    address: str,
    name: str,
    *,
    job: str | None = None,
    token: str | None = None,
    ca: StrPath | None = None,
    cert: StrPath | None = None,
    key: StrPath | None = None,
    timeout: float | None = None,
    program: StrPath | None = None,
) -> Simulation:
    """Take the place of a participant in a job of a cluster, or in a run that has a view.

    Args:
        address: HOST:PORT of a node or a view.
        name: the name that the run was given with --participant.
        job: the job; by default the only one that is unfinished.
        token, ca, cert, key: like the client flags; the defaults are their environment variables.

    `close` lets the run continue without the participant. If a `with` block fails or Python dies,
    the participant is lost, and its terms determine what happens next.
    """
    client = {"cluster": address} if token is None else {"cluster": address, "token": token}
    for flag, path in ("ca", ca), ("cert", cert), ("key", key):
        if path is not None:
            client[flag] = os.fspath(local_path(flag, path))
    simulation = Simulation._on(connect(program, False, timeout))
    simulation._in_memory = False
    try:
        simulation._call("join", new=simulation._live().number, client=client, job=job, name=name)
    except BaseException:
        simulation._live().connection.close()
        raise
    return simulation


def checked_seed(seed: object) -> int | None:
    """Return a seed as an int."""
    if seed is None:
        return None
    if isinstance(seed, numbers.Integral) and 0 <= int(seed) < 2**64:
        return int(seed)
    raise UsageError(f"a seed must be a whole number from 0 to 2**64 - 1, not {seed!r}")


def checked_count(argument: str, value: object) -> int | None:
    """Return an argument that counts something as an int."""
    if value is None:
        return None
    if isinstance(value, numbers.Integral) and int(value) > 0:
        return int(value)
    raise UsageError(f"{argument}= takes a whole number above 0, not {value!r}")


def _time(value: Duration | datetime.datetime) -> int | str:
    if type(value) is int:
        return value * 10**9
    if isinstance(value, datetime.datetime):
        return value.isoformat()
    return value if isinstance(value, str) else nanoseconds(value)


def _send_arguments(
    input: str,
    entity: object,
    fields: Mapping[str, object],
    at: Duration | datetime.datetime | None,
) -> dict[str, Any]:
    name, columns = "entity", {}
    try:
        entities = _column(entity)
        for name, each in fields.items():
            columns[name] = _column(each)
        name = "at"
        return {"entities": entities, "values": columns, "to": None if at is None else _time(at)}
    except UsageError as error:
        raise InputError(f"input {input}: {name}: wrong type: {error}") from None


def _write_arguments(
    input: str, entities: object, fields: Mapping[str, Any], at: Duration | datetime.datetime | None
) -> tuple[bytes, dict[str, object]]:
    """Return the arrays and the other arguments of a block, as lockstep/write.go reads them."""
    ids = np.asarray(entities)
    if ids.ndim != 1 or (ids.size and ids.dtype.kind not in "iu"):
        raise InputError(f"input {input}: pass a kind, or IDs as a list or array of integers")
    columns = {k: floats for k, v in fields.items() if (floats := _floats(v)) is not None}
    rest = _send_arguments(input, [], {k: v for k, v in fields.items() if k not in columns}, at)
    lists = {k for k, v in fields.items() if np.iterable(v) and not isinstance(v, str)}
    others = {k: v if k in lists else v[0] for k, v in rest["values"].items()}
    arrays = [np.ascontiguousarray(ids, "<i8"), *columns.values()]
    data = b"".join(part for a in arrays for part in (a.nbytes.to_bytes(8, "little"), a.data))
    return data, {"columns": list(columns), "fields": others, "to": rest["to"]}


def _floats(given: object) -> np.ndarray[Any, Any] | None:
    """Return a column of numbers or bools as floats, or None if floats cannot represent it."""
    array = np.asanyarray(given)  # A masked array stays one.
    if type(array) is not np.ndarray or array.ndim != 1 or array.dtype.kind not in "biuf":
        return None
    floats = np.ascontiguousarray(array, "<f8")
    return floats if array.dtype.kind == "f" or (abs(floats) < 2**53).all() else None


def _flat(values: Mapping[str, object], prefix: str = "") -> dict[str, object]:
    """Join the names in inner dicts with dots."""
    flat: dict[str, object] = {}
    for name, value in values.items():
        if isinstance(value, Mapping):
            flat.update(_flat(value, f"{prefix}{name}."))
        else:
            flat[f"{prefix}{name}"] = value
    return flat


def _column(given: object) -> list[object]:
    """Return one value or several as JSON values."""
    if isinstance(given, str | bytes | Mapping) or not isinstance(given, Iterable):
        return [_value(given)]
    if isinstance(given, np.ndarray):
        array = np.atleast_1d(given)
        if array.ndim > 1:
            raise UsageError(f"the array has shape {array.shape}: pass a one-dimensional array")
        if array.dtype.kind in "biuf" and np.isfinite(array).all():
            return list(array.tolist())
        given = array
    return [_value(each) for each in given]


def _value(given: object) -> object:
    if isinstance(given, np.number | np.bool_) and not isinstance(given, np.timedelta64):
        given = given.item()
    if isinstance(given, int) or (isinstance(given, float) and math.isfinite(given)):
        return given
    return scalar_text(given)
