"""Measures a call of simnode.run against a replication of a sweep, and against SimPy.

Usage: python calls.py [--calls N] [--rounds N] [--own PROGRAM SCENARIO]

Each figure is processor time, of Python and the programs together, after all have ended. It is the
difference between a long loop and a short one, and the median of rounds in which all take turns.
With --own, it measures a program with your own Go model instead of the queues.
"""

from __future__ import annotations

import argparse
import importlib.util
import random
import resource
import statistics
import subprocess
import sys
import warnings
from collections.abc import Callable, Iterator
from typing import Any

# A queue of the model platforms, as an optimiser varies it: a day of 960 customers.
SHOP = {
    "model": "platforms",
    "end": "24 h",
    "params": {"servers": 5, "minutes": 6.0},
    "templates": {
        "shop": {
            "parts": {"desk": {"is": "resource", "capacity": "params.servers"}},
            "rules": [{"rate": "40/h", "do": "spawn(customer)"}],
        },
        "customer": {
            "parts": {"turn": {"is": "ticket", "for": "desk"}},
            "rules": [
                {"on": "start", "do": "turn.request(hold=exponential(params.minutes * 1 min))"},
                {"on": "turn.released", "do": "remove()"},
            ],
        },
    },
    "platforms": [{"template": "shop"}],
    "results": {"wait": "shop.desk.wait.mean in min"},
}


def simpy_queue(seed: int, servers: int, rate: float, service: float, end: float) -> float:
    """Return the mean wait of an M/M/c queue."""
    import simpy

    draw, env = random.Random(seed), simpy.Environment()
    desk = simpy.Resource(env, servers)
    waits: list[float] = []

    def customer() -> Iterator[Any]:
        came = env.now
        with desk.request() as turn:
            yield turn
            waits.append(env.now - came)
            yield env.timeout(draw.expovariate(1 / service))

    def arrivals() -> Iterator[Any]:
        while True:
            yield env.timeout(draw.expovariate(rate))
            env.process(customer())

    env.process(arrivals())
    env.run(end)
    return statistics.fmean(waits)


def loops(n: int) -> dict[str, Callable[[], object]]:
    """Return the ways to compute n runs of each queue."""
    import simnode

    warnings.simplefilter("ignore", simnode.SimnodeWarning)
    minutes = [6 - i / 10_000 for i in range(n)]
    return {
        "queue-mm1 call": lambda: [simnode.run("queue-mm1", seed=i, end="1 h") for i in range(n)],
        "queue-mm1 sweep": lambda: simnode.sweep("queue-mm1", end="1 h", replications=n, workers=1),
        "queue-mm1 SimPy": lambda: [simpy_queue(i, 1, 0.8, 1, 3600) for i in range(n)],
        "platforms call": lambda: [simnode.run(SHOP, seed=i) for i in range(n)],
        "platforms sweep": lambda: simnode.sweep(SHOP, replications=n, workers=1),
        "platforms SimPy": lambda: [simpy_queue(i, 5, 40, 0.1, 24) for i in range(n)],
        "new params call": lambda: [
            simnode.run(SHOP, seed=i, params={"minutes": each}) for i, each in enumerate(minutes)
        ],
        "new params sweep": lambda: simnode.sweep(
            SHOP, {"minutes": minutes}, replications=1, workers=1
        ),
    }


def own_loops(n: int, program: str, scenario: str) -> dict[str, Callable[[], object]]:
    """Return the ways to compute n runs of a user's Go model."""
    import simnode

    warnings.simplefilter("ignore", simnode.SimnodeWarning)
    return {
        "own call": lambda: [simnode.run(scenario, seed=i, program=program) for i in range(n)],
        "own sweep": lambda: simnode.sweep(scenario, replications=n, workers=1, program=program),
    }


def seconds(name: str, n: int) -> float:
    """Return the processor time of a Python process that runs a loop, and of its children."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    command = [sys.executable, *sys.argv, "--loop", name, "--calls", str(n)]
    subprocess.run(command, check=True)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def main() -> None:
    """Print the time of a run in each way."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--calls", type=int, default=200)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--own", nargs=2, metavar=("PROGRAM", "SCENARIO"))
    parser.add_argument("--loop", help="run only this loop, without measuring it")
    args = parser.parse_args()
    ways = own_loops(args.calls, *args.own) if args.own else loops(args.calls)
    if args.loop:
        ways[args.loop]()
        return
    names = [name for name in ways if "SimPy" not in name or importlib.util.find_spec("simpy")]
    found: dict[str, list[float]] = {name: [] for name in names}
    for _ in range(args.rounds):
        for name, times in found.items():
            times.append((seconds(name, args.calls + 8) - seconds(name, 8)) / args.calls)
    for name, times in found.items():
        print(f"{name:16} {statistics.median(times) * 1e3:5.1f} ms")


if __name__ == "__main__":
    main()
