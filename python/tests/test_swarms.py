import numpy as np
import pytest

from simnode import InputError, SimnodeWarning, Simulation

BIRDS = {"birds": 5000}


@pytest.mark.parametrize("layout", [{}, {"regions": 2}], ids=["memory", "regions"])
def test_a_swarm_has_a_row_for_each_agent(layout):
    with Simulation("vicsek", params=BIRDS, end="4 s", **layout) as sim:
        sim.advance(2)
        before = sim.entities("birds", ["x", "y"])
        sim.advance(1)
        birds = sim.entities("bird")
        assert list(birds) == ["kind", "x", "y", "East", "North", "heading"]
        assert birds.ids.tolist() == list(range(1, 5001))
        assert set(birds.kinds) == {"bird"}
        assert np.allclose(birds["heading"], np.arctan2(birds["East"], birds["North"]))
        flown = (birds["x"] - before["x"] + 1500) % 3000 - 1500
        assert np.allclose(flown, 10 * birds["East"])
        sim.advance(1)
        last = sim.entities(None, ["East", "North"])
        order = np.hypot(last["East"].sum(), last["North"].sum()) / 5000
        assert order == pytest.approx(sim.results["order"])


def test_agents_are_not_taken_for_entities():
    with Simulation("vicsek", params=BIRDS) as sim:
        with pytest.warns(SimnodeWarning, match="call advance first"):
            assert len(sim.entities("birds").ids) == 0
        sim.advance(1)
        for birds in ("bird", sim.entities("birds", [])):
            with pytest.raises(InputError, match="agents of swarm birds take no inputs"):
                sim.write(birds, "push", right=True)
