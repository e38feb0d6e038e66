"""Compares Boltzmann's wealth model of the manual with Mesa's own.

As a script, it runs both by turns, and prints the ratios of their times: test_mesa.py [STEPS]
"""

import sys
import time
from pathlib import Path

import numpy as np
import pytest
from mesa.discrete_space import OrthogonalMooreGrid
from mesa.examples import BoltzmannWealth
from scipy import stats

import simnode

PAGE = Path(__file__).resolve().parents[2] / "docs" / "reference" / "lockstep.md"
wealth = {}
exec(PAGE.read_text().split("```python\n")[-1].partition("```")[0], wealth)


def in_mesa(people, side, steps, seed):
    """Return the Gini coefficients, the last wealth of each, and the seconds of the steps."""
    model = BoltzmannWealth(people, side, side, seed=seed)
    model.grid = OrthogonalMooreGrid((side, side), torus=True, random=model.random)
    for agent in model.agents:
        agent.cell = model.grid[agent.cell.coordinate]
    began, history = time.perf_counter(), []
    for _ in range(steps):  # as model.step, without its table of each agent's wealth
        model.agents.shuffle_do("step")
        history.append(model.compute_gini())
    return history, np.array(model.agents.get("wealth")), time.perf_counter() - began


def in_simnode(people, side, steps, seed):
    """Return the same as in_mesa."""
    with simnode.Simulation(wealth["scenario"](people, side), seed=seed, shared=False) as sim:
        neighbours, random = wealth["torus"](side), np.random.default_rng(seed)
        sim.advance(1)
        began, history = time.perf_counter(), []
        for _ in range(steps):
            history.append(wealth["gini"](last := wealth["step"](sim, neighbours, random)))
        return history, last, time.perf_counter() - began


@pytest.mark.parametrize(("people", "side"), [(400, 20), (300, 5), (200, 40)])
def test_wealth_is_distributed_as_in_mesa(people, side):
    def sample(run):
        """Return a row for each seed: Gini coefficients, and how many have 0, 1, 2 and 3 units."""
        runs = (run(people, side, 20, seed) for seed in range(30))
        return [[g[0], g[3], g[-1], *(np.sum(w == k) for k in range(4))] for g, w, _ in runs]

    theirs, ours = sample(in_mesa), sample(in_simnode)
    assert stats.ttest_ind(theirs, ours).pvalue.min() > 0.001


def measure(run, steps, seed):
    """Return the milliseconds of a step."""
    history, _, wall = run(10_000, 100, steps, seed)
    step = 1000 * wall / steps
    print(f"{run.__name__:10} {step:6.2f} ms, Gini {history[-1]:.3f}")
    return step


if __name__ == "__main__":
    steps = int(sys.argv[1]) if sys.argv[1:] else 100
    ratios = [measure(in_mesa, steps, seed) / measure(in_simnode, steps, seed) for seed in range(3)]
    print(f"Mesa takes {np.median(ratios):.1f} times as long")
