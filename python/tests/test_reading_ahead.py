"""A read that follows every advance travels with it, which must not show."""

import random

import numpy as np
import pytest

import simnode


@pytest.mark.parametrize("layout", [{}, {"regions": 2, "record": "off"}])
def test_reads_equal_those_that_are_asked_for(layout):
    r = random.Random(1)
    with simnode.Simulation("cartpole", params={"carts": 3}, end="400 ms", **layout) as sim:
        saved = 0
        while not sim.done:
            sim.advance(0.004)
            if r.random() < 0.2 and not sim.done:
                sim.send("cart-1", "push", right=r.random() < 0.5)
            names = ["angle", "spin"] if r.random() < 0.8 else ["x"]
            before = sim._live().connection.requests
            first = sim.entities("cart", names)
            saved += sim._live().connection.requests == before
            expected = first.array.copy()
            first.array[:] = 0
            np.testing.assert_array_equal(sim.entities("cart", names).array, expected)
        assert saved > 10


def test_a_restore_outdates_what_came_with_an_advance():
    with simnode.Simulation("cartpole") as sim:
        sim.advance(0.03)
        start, angle = sim.snapshot(), sim.entities("cart", "angle")["angle"][0]
        for _ in range(3):
            sim.advance(0.02)
            assert sim.entities("cart", "angle")["angle"][0] != angle
        sim.advance(0.02)
        sim.restore(start)
        assert sim.entities("cart", "angle")["angle"][0] == angle
