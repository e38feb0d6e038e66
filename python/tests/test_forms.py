"""Python's column of the table of forms in cli/internal/command/forms_test.go."""

from pathlib import Path

import numpy as np
import pytest

from simnode import Simulation, UsageError

SCENARIOS = Path(__file__).parents[2] / "cli/internal/command/testdata/forms"


def entities(sim):
    people = sim.entities("person")
    assert len(people.ids) == 12
    # The state has the position at the last second. The heading is published, as X and Y.
    for axis, side in ("x", 40), ("y", 30):
        walked = people[f"Pos.{axis}"] + people[f"Heading.{axis}"] / 2
        np.testing.assert_allclose(people[axis], walked % side)


def grids(sim):
    sheep = sim.entities("sheep", ["x", "y"])
    assert (sheep.array % 1 == 0.5).all()
    assert len(sheep.ids) + len(sim.entities("wolf").ids) == len(sim.entities().ids)
    with pytest.raises(UsageError, match=r"pasture is a grid.*sheep, wolf"):
        sim.entities("pasture")


def fields(sim):
    assert sim.entities("lookout")["Burning"].tolist() == [40]
    with pytest.raises(UsageError, match="forest is a field"):
        sim.entities("forest")


def networks(sim):
    assert sim.entities("junction")["vehicles"].sum() == 30
    with pytest.raises(UsageError, match="at the nodes of network roads"):
        sim.entities("junction", "x")


def swarms(sim):
    birds = sim.entities("bird")
    assert len(np.unique(birds.ids)) == len(birds.ids) == 2100
    sim.advance(1)
    later = sim.entities("bird")
    for axis, heading in ("x", "East"), ("y", "North"):
        np.testing.assert_allclose(later[axis], (birds[axis] + 10 * later[heading]) % 2000)
    order = np.hypot(later["East"].mean(), later["North"].mean())
    assert order == pytest.approx(sim.finish()["order"])


def platforms(sim):
    boats = sim.entities("boat", ["x", "y", "move.travelled"])
    assert len(boats.ids) == 3
    assert boats.array[0].tolist() == [185, 200, 85]


def roads(sim):
    assert sim.entities("van", ["x", "y"]).array.tolist() == [[400, 200]]
    junctions = sim.entities("city.junction", ["x", "y", "Planned"])
    assert sorted(junctions.array.tolist()) == [[100, 200, 1], [850, 200, 1], [850, 950, 1]]


CELLS = {f.__name__: f for f in (entities, grids, fields, networks, swarms, platforms, roads)}
# The model of colonies exists only in the tests of the commands.
FORMS = {*CELLS, *(f.stem for f in SCENARIOS.glob("*.yaml"))} - {"colonies"}


@pytest.mark.parametrize("layout", [{}, {"regions": 3}], ids=["memory", "regions"])
@pytest.mark.parametrize("form", sorted(FORMS))
def test_the_columns_of_every_form(form, layout):
    with Simulation(SCENARIOS / f"{form}.yaml", **layout) as sim:
        sim.advance(0.85 * sim.description["end_ns"] / 1e9)
        CELLS[form](sim)
