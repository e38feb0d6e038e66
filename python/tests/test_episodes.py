"""How episodes end, and how environments are made and copied."""

import copy
import pickle
from pathlib import Path

import gymnasium
import numpy as np
import pytest
from gymnasium.utils.env_checker import data_equivalence

import simnode
from simnode.gym import Env, ParallelEnv, VectorEnv

pytestmark = pytest.mark.filterwarnings("error::simnode.SimnodeWarning")


def paid(*rules, end="30 s", **mind):
    """Returns a scenario whose agent asks every 10 s, and gets 100 for each action."""
    mind = {"is": "agent", "action": "go", "every": "10 s", "observes": {"v": "v"}, **mind}
    template = {
        "vars": {"v": 0},
        "accepts": {"go": {"v": {"min": 0, "max": 9}}},
        "parts": {"mind": mind},
        "rules": [{"on": "outside.go", "do": "v = it.v; mind.reward(100)"}, *rules],
    }
    return {
        "model": "platforms",
        "end": end,
        "messages": {"go": {"v": "number"}},
        "templates": {"b": template},
        "platforms": [{"template": "b", "name": "a"}],
    }


def play(env):
    """Answers 1, 2 and so on. Returns the rewards, the last observation, and how it has ended."""
    env.reset(seed=1)
    rewards, terminated, truncated = [], False, False
    while not (terminated or truncated):
        action = [len(rewards) + 1]
        if isinstance(env, ParallelEnv):
            step = [each["a"] for each in env.step({"a": action})[:4]]
        elif isinstance(env, VectorEnv):
            step = [each[0] for each in env.step([action])[:4]]
        else:
            step = env.step(action)[:4]
        observation, reward, terminated, truncated = step
        rewards.append(reward)
    return rewards, observation[0], "terminated" if terminated else "truncated"


def second(do):
    return {"when": "v == 2", "do": do}


PRIZE = {"on": "mind.ended", "do": "mind.reward(7)"}


@pytest.mark.parametrize("kind", [Env, VectorEnv, ParallelEnv])
@pytest.mark.parametrize(
    ("scenario", "limit", "rewards", "how"),
    [
        (paid(), None, [100, 100, 100], "truncated"),
        (paid(reward=1, end="25 s"), None, [101, 101, 101], "truncated"),
        (paid(reward=1, end="20000000001 ns"), None, [101, 101], "truncated"),
        (paid(reward=1), 2, [101, 101], "truncated"),
        (paid({"on": "start", "do": "mind.reward(5)"}), None, [105, 100, 100], "truncated"),
        (paid(second("mind.reward(7); stop()"), reward=1), None, [101, 108], "terminated"),
        (paid(second("mind.end()"), PRIZE), None, [100, 107], "terminated"),
        (paid(second("remove()"), PRIZE), None, [100, 107], "terminated"),
        (paid(PRIZE, done="v == 2"), None, [100, 107], "terminated"),
    ],
)
def test_the_last_step_has_its_reward_and_observation(kind, scenario, limit, rewards, how):
    assert play(kind(scenario, max_episode_steps=limit)) == (rewards, len(rewards), how)


def test_a_cut_off_draws_and_changes_nothing_in_the_run():
    scenario = paid(reward="uniform(0, 1)")
    env = Env(scenario)
    assert 100 < play(env)[0][-1] < 101
    env.simulation.save_inputs("inputs.csv")
    assert simnode.run(scenario, seed=1, inputs="inputs.csv").digest == env.simulation.digest


def test_what_is_gone_at_a_cut_off_keeps_its_last_value():
    observes = {"v": "v", "other": "goal.strength"}
    scenario = paid({"at": "15 s", "do": "stop()"}, observes=observes, reward="goal.strength")
    scenario["templates"]["b"]["parts"]["mind"]["enabled"] = False
    scenario["templates"]["b"]["rules"].append({"at": "2 s", "do": "mind.switch_on()"})
    scenario["templates"]["g"] = {"strength": 3, "rules": [{"at": "13 s", "do": "remove()"}]}
    scenario["platforms"].append({"template": "g", "name": "goal"})
    env = Env(scenario)
    env.reset(seed=1)
    assert env.step([1])[1] == 103
    observation, reward, terminated, _, _ = env.step([2])
    assert (observation.tolist(), reward, terminated) == ([2, 3], 100, True)


@pytest.mark.parametrize("kind", [Env, VectorEnv, ParallelEnv])
def test_an_agent_that_never_asks_gets_a_warning(kind):
    with pytest.warns(simnode.SimnodeWarning, match="'a' never asked"):
        play(kind(paid(enabled=False)))


def test_a_render_mode_is_refused_as_libraries_expect():
    with pytest.raises(TypeError, match="render_mode") as caught:
        Env("cartpole", render_mode="rgb_array")
    assert isinstance(caught.value, simnode.UsageError)


def test_make_vec_takes_a_limit_of_steps():
    envs = gymnasium.make_vec("simnode/Scenario-v0", 2, scenario="cartpole", max_episode_steps=2)
    envs.reset(seed=1)
    assert [envs.step([0, 1])[3].all() for _ in range(5)] == [False, True, False, False, True]
    with pytest.raises(simnode.UsageError, match="max_episode_steps"):
        VectorEnv("cartpole", max_episode_steps=0)


def pickled(env):
    return pickle.loads(pickle.dumps(env))


def move(env):
    """Takes a step, or resets an environment that needs it."""
    if isinstance(env, VectorEnv):
        return env.step(np.ones((3, 1)))
    if isinstance(env, ParallelEnv):
        return env.step({"a": [1]}) if env.agents else env.reset()
    try:
        return env.step([1])
    except simnode.UsageError:
        return env.reset()


@pytest.mark.parametrize("duplicate", [copy.deepcopy, pickled])
@pytest.mark.parametrize("kind", [Env, lambda scenario: VectorEnv(scenario, 3), ParallelEnv])
def test_a_copy_takes_the_same_steps_from_any_moment(kind, duplicate):
    env = kind(paid({"on": "start", "do": "mind.reward(5)"}, reward="uniform(0, 1)"))
    assert data_equivalence(duplicate(env).reset(seed=3), env.reset(seed=3), exact=True)
    twins = [duplicate(env)]
    for _ in range(5):
        steps = [move(twin) for twin in twins]
        expected = move(env)
        assert all(data_equivalence(step, expected, exact=True) for step in steps)
        twins.append(duplicate(env))
    env.close()
    move(twins[0])


@pytest.mark.parametrize("duplicate", [copy.deepcopy, pickled])
def test_a_discrete_action_moves_only_the_copy(duplicate):
    env = Env("cartpole")
    env.reset(seed=1)
    env.step(1)
    first, second = ([e.step(0) for _ in range(3)] for e in (duplicate(env), env))
    assert data_equivalence(first, second, exact=True)


def test_a_pickle_of_a_scenario_that_has_changed_is_refused():
    Path("pole.yaml").write_text("model: cartpole\n")
    env = Env("pole.yaml", agent="cart")
    env.reset(seed=1)
    env.step(1)
    saved = pickle.dumps(env)
    Path("pole.yaml").write_text("model: cartpole\nparams: {controller: random}\n")
    with pytest.raises(simnode.UsageError, match="has changed"):
        pickle.loads(saved)
    assert copy.deepcopy(env).simulation.digest == env.simulation.digest
