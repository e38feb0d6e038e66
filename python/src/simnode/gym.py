"""The agents of a scenario as environments of Gymnasium and PettingZoo.

A step sends the action, and runs to one tick after the next instant at which an agent asks or ends.
Additional arguments of all three classes, such as `params` and `end`, are those of `Simulation`.
`max_episode_steps` truncates an episode at that step. All three can be deep-copied and pickled.
"""

from __future__ import annotations

import numbers
import struct
import warnings
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

import gymnasium
import numpy as np
from gymnasium.vector import AutoresetMode
from gymnasium.vector.utils import batch_space
from numpy.typing import NDArray

from ._errors import InputError, SimnodeWarning, UsageError
from ._group import Agent, Group, Plan, agent_names
from ._scenario import Scenario
from ._simulation import Simulation, checked_count

if TYPE_CHECKING:
    _ParallelBase = object
else:
    try:
        from pettingzoo import ParallelEnv as _ParallelBase
    except ImportError:
        _ParallelBase = object

__all__ = ["Env", "ParallelEnv", "VectorEnv"]

Observation = NDArray[np.floating[Any]]
Info = dict[str, Any]

# The most actions of a discrete space whose requests are made in advance.
_MOST_PREPARED = 256


class _NoRenderingError(UsageError, TypeError):
    """Libraries try a render_mode first, and continue without one after a TypeError."""


class _Copyable:
    """An environment whose copies recreate the attributes that refer to its group."""

    _BOUND: tuple[str, ...]

    def _bind(self) -> None:
        raise NotImplementedError

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name not in self._BOUND}

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        self._bind()


def _open(scenario: Scenario, render_mode: str | None, options: Mapping[str, Any]) -> Simulation:
    if render_mode is not None:
        raise _NoRenderingError(f"render_mode={render_mode!r}: replay episodes in the view instead")
    if "seed" in options:
        raise UsageError("an environment gets its seed from reset(seed=...)")
    for name in "regions", "workers", "nodes", "out", "data", "resume", "record", "view", "pace":
        if options.get(name) not in (None, False):
            raise UsageError(
                f"an environment runs in memory, and takes no {name}=: "
                "omit it, or use simnode.Simulation"
            )
    return Simulation(scenario, **options)


def _only_agent(simulation: Simulation, name: str | None, dtype: type[Any]) -> Agent:
    names = agent_names(simulation, None if name is None else [name])
    if len(names) > 1:
        raise UsageError(
            f"the scenario has {len(names)} agents: choose one of {', '.join(names[:20])} "
            "with agent=, or use ParallelEnv"
        )
    return Agent(names[0], simulation.description, dtype)


def _limit(steps: int | None) -> int | None:
    return None if steps == -1 else checked_count("max_episode_steps", steps)  # -1 as in make


def _warn_of_silence(agent: str) -> None:
    message = f"agent {agent!r} never asked for an action in its episode, so none has an effect: "
    warnings.warn(message + "is it switched off, or is the end too early?", SimnodeWarning, 3)


def _no_options(options: Mapping[str, Any] | None) -> None:
    if options:
        gymnasium.logger.warn("reset ignores the options %s", ", ".join(map(str, options)))


class Env(_Copyable, gymnasium.Env[Observation, Any]):
    """One agent of a scenario. `info` has the simulated `time_s`.

    Args:
        agent: the name of its entity, if the scenario has several. The others get no actions.
        dtype: the dtype of observations.
    """

    _BOUND = ("simulation", "_observation", "_unpack", "_prepared")

    def __init__(
        self,
        scenario: Scenario,
        *,
        agent: str | None = None,
        dtype: type[Any] = np.float32,
        max_episode_steps: int | None = None,
        render_mode: str | None = None,
        **options: Any,
    ) -> None:
        self.simulation = _open(scenario, render_mode, options)
        """The current episode: for its entities, digest, inputs and snapshots."""
        own = _only_agent(self.simulation, agent, dtype)
        self.observation_names = own.observation_names
        self.observation_space, self.action_space = own.observation_space, own.actions.space
        plan = Plan(scenario, options, [own], _limit(max_episode_steps))
        self._group = Group(self.simulation, plan)
        self._store, self._dtype = own.actions.store, np.dtype(dtype)
        self._bind()
        # If the episode has ended, the number of restores by then: a later one takes it back.
        self._ended: int | None = None

    def _bind(self) -> None:
        self.simulation, self._observation = self._group.simulation, self._group.observations[0]
        self._unpack = struct.Struct(f"<8xd{self._observation.nbytes}xd??").unpack_from
        self._prepared: dict[Any, bytes] = {}
        space: gymnasium.Space[Any] = self.action_space
        if isinstance(space, gymnasium.spaces.Discrete) and int(space.n) <= _MOST_PREPARED:
            for action in range(int(space.start), int(space.start) + int(space.n)):
                self._store(action, self._group.actions)
                self._prepared[action] = bytes(self._group.request)

    def reset(
        self, *, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[Observation, Info]:
        """Start a run with `seed`, and run until the agent asks."""
        _no_options(options)
        self._group.reset([seed])
        self._ended = None
        if not self._group.asked[0, 0]:
            _warn_of_silence(self._group.plan.agents[0].name)
        super().reset(seed=None if seed is None else int(seed))
        return self._observation.astype(self._dtype), {"time_s": float(self._group.times[0])}

    def step(self, action: Any) -> tuple[Observation, float, bool, bool, Info]:
        """Answer the agent, and run until it asks again, it ends, or the run ends."""
        group = self._group
        request: bytes | bytearray | None = None
        if action.__hash__ is not None and not isinstance(action, tuple):
            request = self._prepared.get(action)
        if request is None:
            self._store(action, group.actions)
            request = group.request
        time, reward, terminated, truncated = self._unpack(group.exchange(request, group.reply))
        if terminated or truncated:
            if self._ended == self.simulation._restores:
                raise UsageError("the episode has ended: call reset")
            self._ended = self.simulation._restores
        observation = self._observation.astype(self._dtype)
        return observation, reward, terminated, truncated, {"time_s": time}

    def close(self) -> None:
        """Free the run."""
        self._group.close()


class VectorEnv(_Copyable, gymnasium.vector.VectorEnv[Observation, Any, NDArray[Any]]):
    """Copies of an `Env`, all stepped by a single message.

    Args:
        autoreset_mode: as in Gymnasium; by default, an episode is reset on the step after its last.
    """

    _BOUND = ("_outcome",)

    def __init__(
        self,
        scenario: Scenario,
        num_envs: int = 1,
        *,
        agent: str | None = None,
        dtype: type[Any] = np.float32,
        autoreset_mode: AutoresetMode | str = AutoresetMode.NEXT_STEP,
        max_episode_steps: int | None = None,
        render_mode: str | None = None,
        **options: Any,
    ) -> None:
        mode = AutoresetMode(autoreset_mode)
        simulation = _open(scenario, render_mode, options)
        own = _only_agent(simulation, agent, dtype)
        self.num_envs = num_envs = int(num_envs)
        limit, autoreset = _limit(max_episode_steps), mode == AutoresetMode.NEXT_STEP
        self._group = Group(simulation, Plan(scenario, options, [own], limit, num_envs, autoreset))
        self.metadata = {"autoreset_mode": mode, "render_modes": []}
        self.observation_names = own.observation_names
        self.single_observation_space = own.observation_space
        self.single_action_space = own.actions.space
        self.observation_space = batch_space(own.observation_space, num_envs)
        self.action_space = batch_space(own.actions.space, num_envs)
        self._store, self._dtype = own.actions.store, np.dtype(dtype)
        self._same_step = mode == AutoresetMode.SAME_STEP
        self._all = np.ones(num_envs, bool)
        self._bind()

    def _bind(self) -> None:
        group = self._group
        self._outcome = group.rewards[:, 0], group.terminated[:, 0], group.truncated[:, 0]

    def reset(
        self,
        *,
        seed: int | Sequence[int | None] | None = None,
        options: dict[str, Any] | None = None,
    ) -> tuple[Observation, Info]:
        """Start runs with the seeds `seed`, `seed` + 1 and so on, or with a list of seeds.

        The option "reset_mask", an array of bools, chooses the environments.
        """
        options = dict(options or {})
        mask = np.asarray(options.pop("reset_mask", self._all))
        _no_options(options)
        seeds: Sequence[int | None] = [None] * self.num_envs
        if isinstance(seed, numbers.Integral | int):
            seeds = range(int(seed), int(seed) + self.num_envs)
        elif seed is not None:
            seeds = seed
        if len(seeds) != self.num_envs or mask.shape != self._all.shape or mask.dtype != bool:
            raise UsageError(f"expected {self.num_envs} seeds or reset_mask values, one per env")
        self._group.reset(seeds, mask)
        if isinstance(seed, numbers.Integral | int):
            super().reset(seed=int(seed))
        return self._group.observations.astype(self._dtype), self._info(mask)

    def step(
        self, actions: Any
    ) -> tuple[Observation, NDArray[Any], NDArray[Any], NDArray[Any], Info]:
        """Step every environment. If an action is refused, none advances."""
        group = self._group
        self._store(actions, group.actions)
        group.exchange(group.request, group.reply)
        rewards, terminated, truncated = self._outcome
        rewards, terminated, truncated = rewards.copy(), terminated.copy(), truncated.copy()
        observations, info = group.observations.astype(self._dtype), self._info(self._all)
        if self._same_step and (ended := terminated | truncated).any():
            last = np.full(self.num_envs, None, object)
            for i in np.flatnonzero(ended):
                last[i] = observations[i]
            final = {"final_obs": last, "final_info": self._info(ended)}
            group.reset([None] * self.num_envs, ended)
            observations, info = group.observations.astype(self._dtype), self._info(self._all)
            info.update(final, _final_obs=ended, _final_info=ended.copy())
        return observations, rewards, terminated, truncated, info

    def _info(self, mask: NDArray[np.bool_]) -> Info:
        group = self._group
        # Only a reset leaves an agent without a question and without an end.
        if not group.asked.all() and not (group.asked | group.terminated | group.truncated).all():
            _warn_of_silence(group.plan.agents[0].name)
        times = self._group.times.copy() if mask is self._all else self._group.times * mask
        return {"time_s": times, "_time_s": mask.copy()}

    def close_extras(self, **kwargs: Any) -> None:
        """Free the runs."""
        if hasattr(self, "_group"):
            self._group.close()


class ParallelEnv(_Copyable, _ParallelBase):
    """Several agents of a scenario, with PettingZoo's parallel API. It works without PettingZoo.

    An agent whose info has `asked` false keeps its last observation, and its action is not sent.

    Args:
        agents: the names of their entities; by default all.
    """

    _BOUND = ("simulation", "_actions", "_observations")

    def __init__(
        self,
        scenario: Scenario,
        *,
        agents: Sequence[str] | None = None,
        dtype: type[Any] = np.float32,
        max_episode_steps: int | None = None,
        render_mode: str | None = None,
        **options: Any,
    ) -> None:
        self.simulation = _open(scenario, render_mode, options)
        """The current episode: for its entities, digest and inputs."""
        description = self.simulation.description
        self.metadata = {"name": description["model"], "render_modes": []}
        self.render_mode = render_mode
        self.possible_agents = agent_names(self.simulation, agents)
        self.agents: list[str] = []
        own = [Agent(name, description, dtype) for name in self.possible_agents]
        self.observation_spaces = {a.name: a.observation_space for a in own}
        self.action_spaces = {a.name: a.actions.space for a in own}
        plan = Plan(scenario, options, own, _limit(max_episode_steps))
        self._group, self._dtype = Group(self.simulation, plan), dtype
        # The agents that have yet to ask in this episode.
        self._silent: set[str] = set()
        self._index = {a.name: i for i, a in enumerate(own)}
        self._stores = [a.actions.store for a in own]
        self._bind()

    def _bind(self) -> None:
        self.simulation, own = self._group.simulation, self._group.plan.agents
        ends = np.cumsum([a.actions.width for a in own])
        self._actions = np.split(self._group.actions, ends[:-1], axis=1)
        ends = np.cumsum([len(a.observation_names) for a in own])
        self._observations = np.split(self._group.observations[0], ends[:-1])

    def observation_space(self, agent: str) -> gymnasium.spaces.Box:
        """Return the space of an agent's observations."""
        return self.observation_spaces[agent]

    def action_space(self, agent: str) -> gymnasium.Space[Any]:
        """Return the space of an agent's actions."""
        return self.action_spaces[agent]

    def reset(
        self, seed: int | None = None, options: dict[str, Any] | None = None
    ) -> tuple[dict[str, Observation], dict[str, Info]]:
        """Start a run with `seed`, and run until an agent asks."""
        _no_options(options)
        self._group.reset([seed])
        self.agents, self._silent = list(self.possible_agents), set(self.possible_agents)
        return self._observe(), self._infos()

    def step(
        self, actions: Mapping[str, Any]
    ) -> tuple[
        dict[str, Observation], dict[str, float], dict[str, bool], dict[str, bool], dict[str, Info]
    ]:
        """Answer those agents that have asked and have an action, and run until one asks again."""
        if not hasattr(actions, "items"):
            known, kind = ", ".join(self.possible_agents[:20]), type(actions).__name__
            raise InputError(f"step takes a dict of actions by agent ({known}), not a {kind}")
        group = self._group
        group.given[:] = False
        for name, action in actions.items():
            if (i := self._index.get(name)) is None:
                known = ", ".join(self.possible_agents[:20])
                raise InputError(f"unknown agent {name!r}: expected one of {known}")
            self._stores[i](action, self._actions[i])
            group.given[0, i] = True
        group.exchange(group.request, group.reply)
        terminated, truncated = self._each(group.terminated), self._each(group.truncated)
        step = self._observe(), self._each(group.rewards), terminated, truncated, self._infos()
        self.agents = [a for a in self.agents if not terminated[a] and not truncated[a]]
        for name in sorted(self._silent.difference(self.agents)):
            self._silent.remove(name)
            _warn_of_silence(name)
        return step

    def _each(self, array: NDArray[Any]) -> dict[str, Any]:
        values = array[0].tolist()
        return {name: values[self._index[name]] for name in self.agents}

    def _observe(self) -> dict[str, Observation]:
        return {a: self._observations[self._index[a]].astype(self._dtype) for a in self.agents}

    def _infos(self) -> dict[str, Info]:
        time, asked = float(self._group.times[0]), self._each(self._group.asked)
        self._silent = {name for name in self._silent if not asked[name]}
        return {name: {"time_s": time, "asked": asked[name]} for name in self.agents}

    @property
    def num_agents(self) -> int:
        """The number of agents that have not ended."""
        return len(self.agents)

    @property
    def max_num_agents(self) -> int:
        """The number of agents at a reset."""
        return len(self.possible_agents)

    @property
    def unwrapped(self) -> ParallelEnv:
        """This environment."""
        return self

    def close(self) -> None:
        """Free the run."""
        self._group.close()


gymnasium.register(
    "simnode/Scenario-v0", entry_point="simnode.gym:Env", vector_entry_point="simnode.gym:VectorEnv"
)
