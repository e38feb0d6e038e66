"""Measures lock-step against its baselines. Only ratios within one run mean much.

Usage: python speed.py [--seconds S] [--end T] [--regions N]
"""

from __future__ import annotations

import argparse
import statistics
import time
from collections.abc import Callable

import gymnasium
import numpy as np

import simnode
from simnode._connection import ECHO, frame
from simnode.gym import Env, VectorEnv

ROUNDS, BATCH = 7, 64


def rates(seconds: float, **loops: Callable[[], int]) -> dict[str, float]:
    """Return the median rate of each loop, which returns its count. The loops take turns."""
    found: dict[str, list[float]] = {name: [] for name in loops}
    for _ in range(ROUNDS):
        for name, loop in loops.items():
            count, began = 0, time.perf_counter()
            while (spent := time.perf_counter() - began) < seconds / ROUNDS:
                count += loop()
            found[name].append(count / spent)
    return {name: statistics.median(each) for name, each in found.items()}


def environments(seconds: float) -> None:
    """Step cartpole with random actions, resets included."""
    actions = np.random.default_rng(1).integers(2, size=(200, BATCH))
    one, many = Env("cartpole"), VectorEnv("cartpole", BATCH)
    theirs = gymnasium.make_vec("CartPole-v1", BATCH, vectorization_mode="sync")
    for env in one, many, theirs:
        env.reset(seed=1)
    connection = one.simulation._live().connection
    write, read, echo = connection._out.write, connection._in.read, frame(ECHO, bytes(16))

    def bare() -> int:
        for _ in range(200):
            write(echo)
            read(64)
        return 200

    def single() -> int:
        for action in actions[:, 0].tolist():
            _, _, terminated, truncated, _ = one.step(action)
            if terminated or truncated:
                one.reset()
        return len(actions)

    def vector(env: gymnasium.vector.VectorEnv) -> int:
        for row in actions[:50]:
            env.step(row)
        return 50 * BATCH

    def reset() -> int:
        one.reset()
        return 1

    r = rates(
        seconds,
        bare=bare,
        single=single,
        many=lambda: vector(many),
        theirs=lambda: vector(theirs),
        reset=reset,
    )
    print(f"bare round trips           {r['bare']:9,.0f} a second")
    print(f"one environment            {r['single']:9,.0f} steps per second", end=", ")
    print(f"{r['single'] / r['bare']:.2f} of bare round trips")
    print(f"{BATCH} environments            {r['many']:9,.0f} steps per second", end=", ")
    print(f"{r['many'] / r['single']:.1f} times one", end=", ")
    print(f"{r['many'] / r['theirs']:.1f} times SyncVectorEnv ({r['theirs']:,.0f})")
    print(f"reset                      {1000 / r['reset']:9.3f} ms")


def air_traffic(end: str, regions: int | None) -> None:
    """Step airspace-us by 10 s and read all positions. Both runs include their setup."""
    layout = {"regions": regions, "record": "off"} if regions else {}
    began = time.perf_counter()
    free = simnode.run("airspace-us", end=end, regions=regions or 1, record="off", progress=False)
    between, positions = time.perf_counter(), 0
    with simnode.Simulation("airspace-us", end=end, **layout) as sim:
        while not sim.done:
            sim.advance(10)
            positions += len(sim.entities("aircraft", ["longitude", "latitude", "altitude"]).ids)
        if sim.digest != free.digest:
            raise SystemExit(f"the digest is {sim.digest}, but {free.digest} in the free run")
    stepped, unstepped = time.perf_counter() - between, between - began
    where = f"{regions} regions" if regions else "in memory"
    print(f"air traffic, {where:<13} {stepped:9.2f} s for {positions:,} positions", end=", ")
    print(f"{stepped / unstepped:.2f} times the free run ({unstepped:.2f} s)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=1, help="for each rate; 0 skips them")
    parser.add_argument("--end", default="1 d", help="of the air traffic; none skips it")
    parser.add_argument("--regions", type=int, help="also step the air traffic in this layout")
    arguments = parser.parse_args()
    if arguments.seconds:
        environments(arguments.seconds)
    if arguments.end != "none":
        for regions in dict.fromkeys([None, arguments.regions]):
            air_traffic(arguments.end, regions)


if __name__ == "__main__":
    main()
