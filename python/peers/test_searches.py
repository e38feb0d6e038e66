"""Compares searches that are interrupted and resumed with a searcher in SimPy.

The waypoints are those of a faster twin, which nothing interrupts.
SIMNODE names the program, and SIMNODE_SEEDS=0-5000 chooses other seeds.
"""

import os
import random

import numpy as np
import pytest
import simpy

import simnode

SEEDS = range(*map(int, (os.environ.get("SIMNODE_SEEDS") or "0-100").split("-")))
END = 7200


class Searcher:
    """Positions are complex numbers of metres, and times are seconds."""

    def __init__(self, env, speed, waypoints):
        self.env = env
        self.speed = speed
        self.waypoints = list(waypoints)
        self.position = 0j
        self.travelled = 0
        # Where the search was left, until the searcher is back there.
        self.left_at = None
        self.reached = []
        self.doing = env.process(self.search())

    def fly(self, goal):
        began, way = self.env.now, goal - self.position
        try:
            yield self.env.timeout(abs(way) / self.speed)
        finally:
            flown = (self.env.now - began) * self.speed
            self.position += way * flown / abs(way) if way else 0
            self.travelled += flown

    def search(self):
        try:
            if self.left_at is not None:
                yield from self.fly(self.left_at)
                self.left_at = None
            while self.waypoints:
                number, goal = self.waypoints[0]
                yield from self.fly(goal)
                self.waypoints.pop(0)
                self.reached.append((self.env.now, number, goal.real, goal.imag, self.travelled))
        except simpy.Interrupt:
            if self.left_at is None and self.reached:
                self.left_at = self.position

    def visit(self, goal):
        try:
            yield from self.fly(self.position if goal is None else goal)
        except simpy.Interrupt:
            return

    def obey(self, orders):
        searching = True
        for at, command, goal in orders:
            yield self.env.timeout(at - self.env.now)
            if command == "resume" and (searching or not self.waypoints):
                continue
            if self.doing.is_alive:
                self.doing.interrupt()
                yield self.doing
            searching = command == "resume"
            self.doing = self.env.process(self.search() if searching else self.visit(goal))


def point(position):
    return f"point({position.real} m, {position.imag} m)"


def draw_search(seed):
    """Return a scenario, the speed of its searcher, and the orders that interrupt the search."""
    r = random.Random(seed)

    def spot():
        return complex(r.randint(-2000, 2000), r.randint(-2000, 2000))

    spacing, angle = f"{r.randint(100, 500)} m", f"{r.randrange(360)} deg"
    repeat = r.choice(["once", "loop", "back_and_forth"])
    search = r.choice(
        [
            f"sweep(bay, {spacing}, repeat={repeat})",
            f"sweep(bay, {spacing}, direction={angle})",
            f"square({point(spot())}, {spacing}, course={angle})",
            f"square({point(spot())}, {spacing}, radius=1500 m)",
            f"follow(lane, repeat={repeat}, reverse={r.choice(['true', 'false'])})",
        ]
    )
    orders, rules = [], []
    for at in sorted(r.sample(range(1, END), 30)):
        command = r.choice(["go", "stop", "resume", "resume", "resume"])
        goal = spot() if command == "go" else None
        orders.append((at, command, goal))
        rules.append({"at": f"{at} s", "do": f"move.{command}({point(goal) if goal else ''})"})

    def template(table, speed, further):
        columns = {"number": "it.number", "x": "position.x", "y": "position.y"}
        columns["travelled"] = "move.travelled"
        return {
            "parts": {"move": {"is": "mover", "speed": f"{speed} m/s"}},
            "rules": [
                {"on": "start", "do": f"move.{search}"},
                {"on": "move.waypoint", "record": table, "columns": columns},
                *further,
            ],
        }

    speed = r.uniform(15, 40)
    scenario = {
        "model": "platforms",
        "end": f"{END} s",
        "areas": {"bay": {"centre": point(spot()), "radius": f"{r.randint(800, 2000)} m"}},
        "routes": {"lane": [point(spot()) for _ in range(r.randint(3, 12))]},
        "templates": {
            "searcher": template("reached", speed, rules),
            "twin": template("pattern", 2 * speed, []),
        },
        "platforms": [{"template": "searcher"}, {"template": "twin"}],
    }
    return scenario, speed, orders


@pytest.mark.parametrize("seed", SEEDS[::2])
def test_a_resumed_search_reaches_its_waypoints_when_it_does_in_simpy(seed):
    scenario, speed, orders = draw_search(seed)
    tables = simnode.run(scenario).tables
    pattern, reached = tables.arrays("pattern"), tables.arrays("reached")
    env = simpy.Environment()
    waypoints = zip(pattern["number"], pattern["x_m"] + 1j * pattern["y_m"], strict=True)
    searcher = Searcher(env, speed, waypoints)
    env.process(searcher.obey(orders))
    env.run(END)
    got = np.column_stack([reached[c] for c in ["time_s", "number", "x_m", "y_m", "travelled_m"]])
    assert len(got) > 0
    np.testing.assert_allclose(got, searcher.reached, rtol=0, atol=1e-3)
