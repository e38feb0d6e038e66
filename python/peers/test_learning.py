"""Compares the environments with Gymnasium and stable-baselines3, on generated scenarios.

SIMNODE names the program, and SIMNODE_SEEDS=0-5000 chooses other seeds.
"""

import copy
import os
import pickle
import random

import gymnasium
import numpy as np
import pytest
from gymnasium import wrappers
from gymnasium.utils.env_checker import check_env, data_equivalence
from gymnasium.vector import AutoresetMode

from simnode.gym import ParallelEnv

NAME = "simnode.gym:simnode/Scenario-v0"
SEEDS = range(*map(int, (os.environ.get("SIMNODE_SEEDS") or "0-100").split("-")))
pytestmark = pytest.mark.filterwarnings("ignore::UserWarning")


def pay(who, amount):
    """Returns statements that give a reward, and count it apart from the agent."""
    return f"mind.reward({amount}); count(given_{who}, {amount})"


def draw_template(draw, who):
    """Returns a template, and what its agent earns for each step besides what its rules count."""
    wage, goal = draw.choice([0, 1, 3]), draw.randint(1, 12)
    mind = {"is": "agent", "action": "go", "every": f"{draw.randint(1, 7)} s", "reward": wage}
    mind["observes"] = {"sum": "sum", "noise": "uniform(0, 1)", "clock": "now"}
    rules = [{"on": "outside.go", "do": f"sum += 2 if it.up > 0.5 else 1; {pay(who, 'sum')}"}]
    for trigger in (
        {"on": "start"},
        {"on": "mind.ended"},
        {"on": "removed"},
        {"every": f"{draw.randint(500, 9000)} ms", "if": "not mind.done"},
    ):
        if draw.random() < 0.5:
            rules.append({**trigger, "do": pay(who, draw.randint(1, 99))})
    ending = draw.choice(["", "", "done", "mind.end()", "remove()", "stop()"])
    if ending == "done":
        mind["done"] = f"sum >= {goal}"
    elif ending:
        when = draw.choice([{"when": f"sum >= {goal}"}, {"at": f"{draw.randint(1, 30000)} ms"}])
        rules.append({**when, "do": f"{pay(who, 1000)}; {ending}"})
    accepts = {"go": {"up": {"min": 0, "max": 1}}}
    return {"vars": {"sum": 0}, "accepts": accepts, "parts": {"mind": mind}, "rules": rules}, wage


def draw_scenario(seed, agents="a"):
    """Returns a scenario, the wages of its agents, and a limit of steps or None."""
    draw = random.Random(seed)
    drawn = {who: draw_template(draw, who) for who in agents}
    end = draw.randint(1, 30) * 10**9 + draw.choice([0, 1, 2, draw.randrange(10**9)])
    scenario = {
        "model": "platforms",
        "end": f"{end} ns",
        "messages": {"go": {"up": "number"}},
        "templates": {f"t{who}": template for who, (template, _) in drawn.items()},
        "platforms": [{"template": f"t{who}", "name": who} for who in agents],
    }
    wages = {who: wage for who, (_, wage) in drawn.items()}
    return scenario, wages, draw.choice([None, draw.randint(1, 8)])


def test_episode_statistics_have_the_rewards_that_were_given():
    for seed in SEEDS:
        scenario, wages, limit = draw_scenario(seed)
        env = gymnasium.make(NAME, scenario=scenario, max_episode_steps=limit, dtype=np.float64)
        env = wrappers.RecordEpisodeStatistics(env)
        env.reset(seed=seed)
        info, total, draw = {}, 0, random.Random(seed)
        while "episode" not in info:
            if draw.random() < 0.2:
                env = draw.choice([copy.deepcopy, lambda e: pickle.loads(pickle.dumps(e))])(env)
            up = draw.randint(0, 1)
            observation, _, _, _, info = env.step(np.array([up], np.float32))
            total += 1 + up
        given = env.unwrapped.simulation.results["given_a"] + wages["a"] * info["episode"]["l"]
        assert info["episode"]["r"] == given, seed
        assert observation[0] == total, seed
        assert observation[2] == pytest.approx(info["time_s"], abs=2e-9), seed


def test_several_agents_get_the_rewards_that_were_given():
    for seed in SEEDS:
        scenario, wages, limit = draw_scenario(seed, "abc")
        env = ParallelEnv(scenario, max_episode_steps=limit)
        _, infos = env.reset(seed=seed)
        returns, answers = dict.fromkeys(wages, 0), dict.fromkeys(wages, 0)
        while env.agents:
            for who in env.agents:
                answers[who] += infos[who]["asked"]
            observations, rewards, _, _, infos = env.step({who: [0] for who in env.agents})
            for who, reward in rewards.items():
                returns[who] += reward
                if who not in env.agents:
                    given = env.simulation.results[f"given_{who}"] + wages[who] * answers[who]
                    assert (returns[who], observations[who][0]) == (given, answers[who]), seed


def test_the_vector_equals_gymnasiums_over_single_environments():
    for seed in SEEDS:
        scenario, _, limit = draw_scenario(seed)
        mode = list(AutoresetMode)[seed % 3]
        options = {"scenario": scenario, "max_episode_steps": limit}
        ours = gymnasium.make_vec(NAME, 2, autoreset_mode=mode, **options)
        theirs = gymnasium.make_vec(NAME, 2, "sync", {"autoreset_mode": mode}, **options)
        assert data_equivalence(ours.reset(seed=seed), theirs.reset(seed=seed), exact=True), seed
        ours.action_space.seed(seed)
        for number in range(20):
            if number == seed % 20:
                ours = pickle.loads(pickle.dumps(ours)) if seed % 2 else copy.deepcopy(ours)
            actions = ours.action_space.sample()
            step, expected = ours.step(actions), theirs.step(actions)
            for info in step[4], expected[4]:
                info["final_obs"] = [each for each in info.get("final_obs", ()) if each is not None]
            assert data_equivalence(step, expected, exact=True), seed
            if mode == AutoresetMode.DISABLED and (mask := step[2] | step[3]).any():
                a, b = (env.reset(options={"reset_mask": mask})[0] for env in (ours, theirs))
                assert (a == b).all(), seed


def test_cartpole_steps_as_that_of_gymnasium():
    for seed in SEEDS:
        draw = random.Random(seed)
        limit = draw.choice([500, draw.randint(1, 40)])
        ours = gymnasium.make(NAME, scenario="cartpole", dtype=np.float64, max_episode_steps=limit)
        theirs = gymnasium.make("CartPole-v1", max_episode_steps=limit)
        (observation, _), _, outcome = ours.reset(seed=seed), theirs.reset(), (0, False, False)
        care = draw.random()
        while not any(outcome[1:]):
            if draw.random() < 0.02:
                ours = copy.deepcopy(ours)
            # The pole is unstable, so a difference in the last bit would grow.
            theirs.unwrapped.state = observation
            action = int(sum(observation[2:]) > 0) if draw.random() < care else draw.randint(0, 1)
            observation, *outcome, _ = ours.step(action)
            assert outcome == list(theirs.step(action)[1:4]), seed
            assert np.abs(observation - theirs.unwrapped.state).max() < 1e-14, seed


def test_the_checkers_of_both_pass():
    from stable_baselines3.common import env_checker

    # Gymnasium refuses an episode that is truncated at its first step.
    scenarios = [{"scenario": draw_scenario(seed)[0], "end": 40} for seed in SEEDS[::10]]
    for options in {"scenario": "cartpole"}, {"scenario": "pursuit", "agent": "evader"}, *scenarios:
        env = gymnasium.make(NAME, **options).unwrapped
        check_env(env)
        env_checker.check_env(env)


def test_wrappers_of_spaces_take_an_environment():
    env = gymnasium.make(NAME, scenario="pursuit", agent="pursuer", max_episode_steps=5)
    env = wrappers.FrameStackObservation(wrappers.NormalizeObservation(env), 2)
    env = wrappers.NormalizeReward(wrappers.ClipAction(env))
    env.reset(seed=1)
    twin = copy.deepcopy(env)
    for _ in range(5):
        assert data_equivalence(env.step(np.array([9, -9])), twin.step(np.array([9, -9])))


@pytest.mark.parametrize("processes", [False, True])
def test_stable_baselines_trains_and_sees_whole_returns(processes):
    from stable_baselines3 import PPO
    from stable_baselines3.common.env_util import make_vec_env
    from stable_baselines3.common.vec_env import SubprocVecEnv

    kind = SubprocVecEnv if processes else None
    envs = make_vec_env(NAME, 2, seed=1, env_kwargs={"scenario": "cartpole"}, vec_env_cls=kind)
    try:
        model = PPO("MlpPolicy", envs, n_steps=128, n_epochs=1, seed=1, device="cpu").learn(256)
    finally:
        envs.close()
    assert model.ep_info_buffer
    assert all(episode["r"] == episode["l"] for episode in model.ep_info_buffer)
