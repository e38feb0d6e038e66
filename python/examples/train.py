"""Trains a controller for the scenario cartpole, and compares it with a random one by a sweep.

The controller pushes right if the weighted sum of its observations is above 0. The cross-entropy
method finds the weights: try many, and draw the next ones from around the best.
"""

from __future__ import annotations

import numpy as np
from numpy.typing import NDArray

import simnode
from simnode.gym import VectorEnv

CANDIDATES, BEST, GENERATIONS = 64, 8, 6


def returns(envs: VectorEnv, gains: NDArray[np.float64]) -> NDArray[np.float64]:
    """Play an episode with each row of gains, and return the sums of the rewards."""
    observations, _ = envs.reset()
    total, playing = np.zeros(len(gains)), np.ones(len(gains), bool)
    while playing.any():
        push_right = (observations * gains).sum(axis=1) > 0
        observations, rewards, terminated, truncated, _ = envs.step(push_right)
        total += rewards * playing
        playing &= ~(terminated | truncated)
    return total


def train(seed: int) -> list[float]:
    """Return the gains for x, speed, angle and spin."""
    random = np.random.default_rng(seed)
    envs = VectorEnv("cartpole", CANDIDATES)
    envs.reset(seed=seed)
    mean, spread = np.zeros(4), np.ones(4)
    for generation in range(1, GENERATIONS + 1):
        gains = random.normal(mean, spread, (CANDIDATES, 4))
        scores = returns(envs, gains)
        best = gains[np.argsort(scores)[-BEST:]]
        mean, spread = best.mean(axis=0), best.std(axis=0) + 0.05
        print(f"generation {generation}: {scores.mean():.0f} steps on average")
    envs.close()
    return [float(gain) for gain in mean]


def interval(**params: object) -> tuple[float, float]:
    """Return the confidence interval of the steps that the model's own controller lasts."""
    sweep = simnode.sweep("cartpole", params=params, replications=30, progress=False)
    steps = sweep.summary["points"][0]["outputs"]["steps"]
    low, high = steps["interval"]
    if low is None:  # Equal runs have no interval, as when all last to the end.
        print(f"{params['controller']}: {steps['mean']:.0f} steps in every run")
        return steps["mean"], steps["mean"]
    print(f"{params['controller']}: {low:.1f} to {high:.1f} steps")
    return low, high


def main() -> None:
    gains = train(seed=1)
    print("gains:", np.round(gains, 2))
    _, random_high = interval(controller="random")
    trained_low, _ = interval(controller="linear", gains=gains)
    if trained_low <= random_high:
        raise SystemExit("the trained controller is not better than the random one")
    print("the trained controller beats the random one")


if __name__ == "__main__":
    main()
