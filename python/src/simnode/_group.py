"""Environments that one request resets or steps; see group.go in cli/internal/lockstep."""

from __future__ import annotations

import os
import struct
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
from numpy.typing import DTypeLike, NDArray

from ._connection import HEADER, RESET, STEP, Handle, frame
from ._errors import UsageError
from ._inputs import map_frames
from ._scenario import Scenario
from ._simulation import Simulation, checked_seed
from ._spaces import Actions, box

_KEEP, _NEXT_SEED, _GIVEN_SEED = range(3)


class Agent:
    """An entity that Python steers."""

    def __init__(self, name: str, description: Mapping[str, Any], dtype: type[Any]) -> None:
        entity = description["names"][name]
        info = next(a for a in description["agents"] if entity in (a["entities"] or ()))
        self.name = name
        self.observation_names: list[str] = [f["name"] for f in info["observations"] or ()]
        self.observation_space = box(info["observations"] or (), dtype)
        self.actions = Actions(
            next(i for i in description["inputs"] if i["name"] == info["action"])
        )


def agent_names(simulation: Simulation, chosen: Sequence[str] | None) -> list[str]:
    """Return the names of the chosen agents, or of all."""
    description = simulation.description
    names = {entity: name for name, entity in description["names"].items()}
    known = [names[entity] for a in description["agents"] for entity in a["entities"] or ()]
    if not known:
        raise UsageError(f"the scenario has no agents (its model is {description['model']})")
    for name in chosen or ():
        if name not in known:
            raise UsageError(f"unknown agent {name!r}: expected one of {', '.join(known[:20])}")
    return known if chosen is None else list(chosen)


@dataclass
class Plan:
    """What a group is made from, in this process or another."""

    scenario: Scenario
    options: Mapping[str, Any]
    agents: Sequence[Agent]
    most_steps: int | None
    copies: int = 1
    autoreset: bool = False

    def __post_init__(self) -> None:
        # The caller may change its dicts and its directory before the plan is used again.
        given = [self.scenario, self.options]
        self.scenario, self.options = map_frames(given, lambda frame, _: frame.copy())
        if isinstance(self.scenario, str | os.PathLike) and os.path.exists(self.scenario):
            self.scenario = os.path.abspath(self.scenario)


class Group:
    """Copies of a simulation, and arrays that each reply overwrites. A row is an environment.

    A deep copy continues from snapshots. A pickle holds seeds and inputs, which are run again.
    """

    def __init__(self, first: Simulation | None, plan: Plan, source: Any = None) -> None:
        self.simulation = first = first or Simulation(plan.scenario, **plan.options)
        self.plan, agents, copies = plan, plan.agents, plan.copies
        self._handle: Handle | None = Handle(first._live().connection)
        self.exchange = self._handle.connection.exchange
        number, names = self._handle.number, [agent.name for agent in agents]
        more = {"most_steps": plan.most_steps} if plan.most_steps else {}
        more.update(source or {}, autoreset=plan.autoreset)
        first._call("group", new=number, agents=names, copies=copies, **more)
        self._address, self._begun = struct.pack("<II", number, 0), False

        acted, each = sum(agent.actions.width for agent in agents), len(agents)
        body = self._address + bytes(8 * copies * acted) + b"\1" * (copies * each)
        self.request = bytearray(frame(STEP, body))
        self.actions = _view((copies, acted), "<f8", self.request, 16)
        self.given = _view((copies, each), bool, self.request, 16 + self.actions.nbytes)

        observed = sum(len(agent.observation_names) for agent in agents)
        self.reply = bytearray(HEADER.size + copies * (8 + 8 * observed + 11 * each))
        self.rewards_at = HEADER.size + 8 * copies * (1 + observed)
        self.times = _view(copies, "<f8", self.reply, HEADER.size)
        self.observations = _view((copies, observed), "<f8", self.reply, 8 + 8 * copies)
        self.rewards = _view((copies, each), "<f8", self.reply, self.rewards_at)
        flags_at = self.rewards_at + self.rewards.nbytes
        flags = _view((3, copies, each), bool, self.reply, flags_at)
        self.terminated, self.truncated, self.asked = flags

    def reset(self, seeds: Sequence[int | None], mask: Any = None) -> None:
        """Start episodes where `mask` is set. A missing seed is derived from the previous one."""
        values, modes = bytearray(8 * len(seeds)), bytearray([_NEXT_SEED]) * len(seeds)
        for i, seed in enumerate(seeds):
            if seed is None and not self._begun:
                seed = int(np.random.default_rng().integers(2**63))
            if seed is not None:
                struct.pack_into("<Q", values, 8 * i, checked_seed(seed))
                modes[i] = _GIVEN_SEED
        if mask is not None:
            np.frombuffer(modes, np.uint8)[~mask] = _KEEP
        self.exchange(frame(RESET, self._address + values + modes), self.reply)
        self._begun = True

    def _as_source(self) -> dict[str, int]:
        if self._handle is None:
            raise UsageError("the environment is closed")
        return {"from": self._handle.number}

    def __deepcopy__(self, memo: object) -> Group:
        source, own = self._as_source(), self.simulation._live()
        first = Simulation._on(own.connection, self.simulation._frames)
        first._call("copy", new=first._live().number, **{"from": own.number})
        twin = Group(first, self.plan, source)
        twin.__setstate__((self._begun, self.simulation._restores))
        return twin

    def __reduce__(self) -> tuple[Any, ...]:
        source = self._as_source()
        saved = str(self.simulation._live().connection.call("save_group", **source)[1], "utf-8")
        return Group, (None, self.plan, {"saved": saved}), (self._begun, self.simulation._restores)

    def __setstate__(self, state: tuple[bool, int]) -> None:
        self._begun, self.simulation._restores = state

    def close(self) -> None:
        """Free the runs."""
        self._handle, self.exchange = None, _closed
        self.simulation.close()


def _view(shape: int | tuple[int, ...], dtype: DTypeLike, data: bytearray, at: int) -> NDArray[Any]:
    return np.ndarray(shape, dtype, data, at)


def _closed(request: bytes | bytearray, into: bytearray | None = None) -> bytearray:
    raise UsageError("the environment is closed")
