import runpy
import warnings
from pathlib import Path

import gymnasium
import numpy as np
import pytest
from gymnasium import spaces
from gymnasium.utils.env_checker import check_env, data_equivalence
from gymnasium.vector import AutoresetMode, SyncVectorEnv

import simnode
from simnode._spaces import Actions
from simnode.gym import Env, ParallelEnv, VectorEnv

PACKAGE = Path(__file__).resolve().parent.parent


def balance(observation):
    return int(observation[2] + observation[3] > 0)


def fall(env):
    """Pushes the cart to the right until its episode is terminated, and returns the steps."""
    steps = [env.step(1)]
    while not steps[-1][2]:
        steps.append(env.step(1))
    return steps


def test_check_env_passes():
    env = gymnasium.make("simnode/Scenario-v0", scenario="cartpole")
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        warnings.filterwarnings("ignore", ".*infinity")  # as for CartPole-v1: speeds have no bound
        check_env(env.unwrapped)


@pytest.mark.parametrize("seed", range(5))
def test_cartpole_steps_as_that_of_gymnasium(seed):
    ours, theirs = Env("cartpole", dtype=np.float64), gymnasium.make("CartPole-v1")
    random, (observation, _) = np.random.default_rng(seed), ours.reset(seed=seed)
    theirs.reset()
    ended = False
    while not ended:
        # The pole is unstable, so a difference in the last bit would grow.
        theirs.unwrapped.state = observation
        action = random.integers(2) if seed else balance(observation)
        observation, *outcome, info = ours.step(action)
        assert outcome == list(theirs.step(action)[1:4])
        np.testing.assert_allclose(observation, theirs.unwrapped.state, rtol=0, atol=1e-14)
        ended = outcome[1] or outcome[2]
    assert (info["time_s"] > 10) == outcome[2] == (seed == 0)


def test_an_episode_is_a_run_that_its_inputs_repeat():
    env = Env("cartpole", end=1)
    env.reset(seed=4)
    observation, _ = env.reset()
    for _ in range(49):
        observation, *_ = env.step(balance(observation))
    assert env.step(0)[1:4] == (0, False, True)
    env.simulation.save_inputs("inputs.csv")
    again = simnode.run("cartpole", seed=env.simulation.seed, end=1, inputs="inputs.csv")
    assert again.digest == env.simulation.digest


def test_a_snapshot_takes_an_episode_back():
    env = Env("cartpole")
    env.reset(seed=1)
    env.step(1)
    snapshot = env.simulation.snapshot()
    first = fall(env)
    env.simulation.restore(snapshot)
    assert data_equivalence(fall(env), first, exact=True)
    env.reset()
    env.simulation.restore(snapshot)
    assert data_equivalence(fall(env), first, exact=True)


def test_a_step_after_the_end_asks_for_a_reset():
    env = Env("cartpole")
    for _ in range(2):
        env.reset(seed=1)
        fall(env)
        with pytest.raises(simnode.UsageError, match="call reset"):
            env.step(1)


def test_a_terminated_episode_is_repeated_up_to_its_time():
    env = Env("cartpole", params={"carts": 2}, agent="cart-1")
    env.reset(seed=4)
    fall(env)
    episode = env.simulation
    episode.save_inputs("inputs.csv")
    again = {"seed": episode.seed, "params": {"carts": 2}, "inputs": "inputs.csv"}
    assert simnode.run("cartpole", **again, end=f"{episode.now_ns}ns").digest == episode.digest


@pytest.mark.parametrize("mode", AutoresetMode)
def test_the_vector_equals_gymnasiums_over_single_environments(mode):
    ours = VectorEnv("cartpole", 5, end=0.5, autoreset_mode=mode)
    theirs = SyncVectorEnv([lambda: Env("cartpole", end=0.5)] * 5, autoreset_mode=mode)
    assert (ours.observation_space, ours.action_space) == (
        theirs.observation_space,
        theirs.action_space,
    )
    assert data_equivalence(ours.reset(seed=7), theirs.reset(seed=7), exact=True)
    ours.action_space.seed(1)
    ends = np.zeros(2, int)
    for _ in range(200):
        actions = ours.action_space.sample()
        step = ours.step(actions)
        expected = theirs.step(actions)
        for info in step[4], expected[4]:
            info["final_obs"] = [each for each in info.get("final_obs", ()) if each is not None]
        assert data_equivalence(step, expected, exact=True)
        ends += step[2].sum(), step[3].sum()
        if mode == AutoresetMode.DISABLED and (mask := step[2] | step[3]).any():
            a, b = (env.reset(options={"reset_mask": mask})[0] for env in (ours, theirs))
            assert (a == b).all()
    assert ends.all()


def test_a_bad_action_moves_nothing():
    envs, plain = VectorEnv("cartpole", 2), VectorEnv("cartpole", 2)
    with pytest.raises(simnode.UsageError, match="call reset first"):
        envs.step([0, 0])
    envs.reset(seed=1)
    plain.reset(seed=1)
    for actions, message in [
        ([0, 2], "environment 1: input push.*right: expected 0 or 1"),
        ([0, np.nan], "NaN"),
        ([0], "each of 2"),
        (["0", "1"], "wrong type"),
        (None, "wrong type"),
    ]:
        with pytest.raises(simnode.InputError, match=message):
            envs.step(actions)
    assert data_equivalence(envs.step([1, 1]), plain.step([1, 1]), exact=True)
    envs.close()
    with pytest.raises(simnode.UsageError, match="closed"):
        envs.step([1, 1])


def test_the_agent_must_be_clear():
    for scenario, options, message in [
        ("queue-mm1", {}, "has no agents"),
        ("cartpole", {"params": {"carts": 2}}, "cart-1, cart-2"),
        ("cartpole", {"agent": "kart"}, "unknown agent"),
        ("cartpole", {"regions": 1}, "takes no regions="),
    ]:
        with pytest.raises(simnode.UsageError, match=message):
            Env(scenario, **options)


def test_several_agents_end_one_by_one():
    env = ParallelEnv("cartpole", params={"carts": 2}, end=1)
    observations, _ = env.reset(seed=1)
    with pytest.raises(simnode.InputError, match=r"a dict .*cart-1, cart-2.* not a list"):
        env.step([1, 1])
    ends = []
    while env.agents:
        actions = {a: balance(observations[a]) if a == "cart-2" else 1 for a in env.agents}
        observations, rewards, terminated, truncated, infos = env.step(actions)
        assert list(observations) == list(rewards) == list(infos) == list(actions)
        ends += [(a, terminated[a]) for a in actions if terminated[a] or truncated[a]]
        assert all(infos[a]["asked"] == (a in env.agents) for a in actions)
    assert ends == [("cart-1", True), ("cart-2", False)]


FLAG = {"name": "on", "type": "bool"}
MODE = {"name": "mode", "type": "text", "enum": ["a", "b", "c"]}
GEAR = {"name": "gear", "type": "whole number", "min": -1, "max": 5}
TURN = {"name": "turn", "type": "number", "min": -0.1, "max": 0.1}
COUNT = {"name": "count", "type": "whole number", "min": 0}
NOTE = {"name": "note", "type": "text", "default": {}}
TURNS = spaces.Box(-0.1, 0.1, (1,))


@pytest.mark.parametrize(
    ("fields", "space", "action", "numbers"),
    [
        ([NOTE, MODE], spaces.Discrete(3), 2, [0, 2]),
        ([GEAR], spaces.Discrete(7, start=-1), -1, [-1]),
        ([FLAG, GEAR], spaces.MultiDiscrete([2, 7], start=[0, -1]), [1, 5], [1, 5]),
        ([TURN], TURNS, TURNS.high, [0.1]),
        ([COUNT], spaces.Box(0, np.inf, (1,)), [2.7], [3]),
        (
            [TURN, FLAG],
            spaces.Dict([("turn", TURNS), ("on", spaces.Discrete(2))]),
            {"on": 1, "turn": TURNS.low},
            [-0.1, 1],
        ),
    ],
)
def test_spaces_follow_the_fields(fields, space, action, numbers):
    actions, row = Actions({"name": "act", "fields": fields}), np.zeros((1, len(fields)))
    assert actions.space == space
    actions.store(action, row)
    assert row.tolist() == [numbers]


def test_the_trained_controller_beats_a_random_one(capsys):
    runpy.run_path(str(PACKAGE / "examples" / "train.py"), run_name="__main__")
    assert capsys.readouterr().out.endswith("beats the random one\n")


def test_the_pursuer_catches_an_evader_that_rests():
    env = ParallelEnv("pursuit")
    assert env.action_space("evader") == spaces.Box(-1, 1, (2,))
    observations, _ = env.reset(seed=2)
    while env.agents:
        way = observations["pursuer"]
        actions = {"pursuer": way / np.abs(way).max(), "evader": [0, 0]}
        observations, _, terminated, _, _ = env.step(actions)
    assert terminated == {"pursuer": True, "evader": True}
    env.simulation.finish()
    env.simulation.save_inputs("inputs.csv")
    assert simnode.run("pursuit", seed=2, inputs="inputs.csv").digest == env.simulation.digest


@pytest.mark.filterwarnings("ignore")
def test_check_env_passes_for_an_agent_of_platforms():
    check_env(Env("pursuit", params={"agents": 1}))
