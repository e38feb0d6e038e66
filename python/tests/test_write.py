import shutil
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from test_program import descendants, linux, python, wait_gone

import simnode
from simnode import InputError, Simulation, UsageError

LAYOUTS = pytest.mark.parametrize("layout", [{}, {"regions": 3}], ids=["memory", "regions"])
TOWN = """
model: platforms
end: 6 s
params: {people: 3}
messages: {update: {load: mass, ill: bool}, hire: {job: text}}
templates:
  person:
    vars: {load: 1 kg, ill: false}
    accepts:
      update: {load: {min: 0 kg}, ill: {default: false}}
      hire: {job: {values: [cook, smith]}}
    rules:
      - {on: outside.update, do: load = it.load; ill = it.ill}
      - {on: outside.hire, if: it.job == "smith", do: count(smiths)}
  dog: {}
platforms:
  - {template: dog, name: rex}
  - {template: person, name: ann}
  - {template: person, count: params.people - 1}
"""
STEP = """
people = sim.entities("person", "load")
load = np.nan_to_num(people["load"]) / 3 + people.ids % 7
sim.write(people, "update", load=load, ill=load > 3)
"""
CROWD = {"people": 1200}


@pytest.fixture(autouse=True)
def _town(_own_directory):
    Path("town.yaml").write_text(TOWN)


def crowd(**layout):
    """Returns the digest of a run with a block at each second."""
    with Simulation("town.yaml", params=CROWD, **layout) as sim:
        while not sim.done:
            exec(STEP, {"sim": sim, "np": np})
            sim.advance(1)
        return sim.digest


@LAYOUTS
def test_every_form_of_a_column_gives_what_send_gives(layout):
    wide = np.arange(6.0).reshape(3, 2)
    forms = [
        ("person", {"load": wide[:, 1], "ill": np.array([True, False, True])}),
        ([2, 4], {"load": ["2 t", 0.5], "ill": True}),
        (np.array([4, 2], np.uint8), {"load": np.array([0.1, 7], np.float32), "ill": [0, 1]}),
        (range(2, 5), pd.DataFrame({"load": [3, 2, 1], "ill": [True, True, False]})),
        ([], {"load": []}),
        (pd.Series([3]), {"load": np.float64(1e300)}),
    ]
    with Simulation("town.yaml", **layout) as sim, Simulation("town.yaml") as single:
        sim.write("person", "hire", job=np.array(["smith", "cook", "smith"]), at=2.5)
        single.send([2, 3, 4], "hire", job=["smith", "cook", "smith"], at=2.5)
        for i, (entities, fields) in enumerate(forms):
            sim.write(entities, "update", fields)
            single.send([2, 3, 4] if i == 0 else entities, "update", fields)
            sim.advance(1)
            single.advance(1)
            if i == 1:
                assert list(sim.entities("person", "load")["load"]) == [2000, 3, 0.5]
        assert (sim.digest, sim.results["smiths"]) == (single.digest, 2)
        with pytest.raises(InputError, match="end"):
            sim.write([2], "update", load=1)


@LAYOUTS
def test_a_bad_row_is_named_and_no_row_takes_effect(layout):
    with Simulation("town.yaml", **layout) as sim:
        for entities, load, message in [
            ("person", [5, np.nan, 5], "row 1, entity 3: load: NaN is not a finite"),
            ("person", [5, 5, -1], "row 2, entity 4: load: -1 kg is too small"),
            ("person", [5, 5, "5 m"], "row 2, entity 4: load: "),
            ("person", ["5", True, 5], "row 1, entity 3: load: wrong type"),
            ("person", [5, None, 5], "load: wrong type"),
            ("person", ["5 kg"], "1 values for 3 entities"),
            ("person", np.ma.array([5, 5, 5], mask=[0, 1, 0]), "row 1, entity 3: load is missing"),
            ("person", np.ones((3, 1)), "shape"),
            ("person", [5], "1 values for 3 entities"),
            ([2, 3, 2], 5, "row 0, entity 2: a later row has the same entity"),
            ([2, 99], 5, "row 1, entity 99: unknown entity"),
            ([2, -1], 5, "row 1, entity -1: unknown entity"),
            ([2, 0], 5, "row 1, entity 0: unknown entity"),
            (["ann", "bob"], 5, "IDs as a list"),
            (np.array([True, False, True]), 5, "IDs as a list"),
            ([2, 1], 5, "row 1, entity 1: entities of kind dog do not accept this input"),
        ]:
            with pytest.raises(InputError, match=message):
                sim.write(entities, "update", load=load)
        with pytest.raises(UsageError, match='did you mean "person"'):
            sim.write("persons", "update", load=5)
        sim.finish()
        assert sim.digest == simnode.run("town.yaml").digest


def test_blocks_have_one_digest_in_every_layout_and_replay():
    digest = crowd()
    assert crowd(nodes=2, regions=4, out="out") == digest
    assert simnode.run("town.yaml", params=CROWD, inputs="out/inputs.csv").digest == digest


def test_a_block_serves_a_model_in_go_and_outlasts_a_snapshot():
    with Simulation("cartpole", params={"carts": 3}, end=1) as sim:
        single = sim.fork()
        sim.write("cart", "push", right=[True, False, True], at=0.1)
        single.send(sim.entities("cart").ids, "push", right=[True, False, True], at=0.1)
        fork = sim.fork()
        assert fork.finish() == single.finish()
        assert fork.digest == single.digest


@linux
@pytest.mark.parametrize("layout", ["regions=2", "nodes=2"])
def test_a_step_that_is_killed_after_its_block_is_done_once(layout):
    script = (
        "import numpy as np, time\n"
        f"sim = simnode.Simulation('town.yaml', params={CROWD}, data='run', {layout})\n"
        f"for _ in range(4):\n    exec({STEP!r})\n    if sim.now < 3: sim.advance(1)\n"
        "print(flush=True); time.sleep(60)"
    )
    with python(script) as parent:
        assert parent.stdout.readline()
        children = descendants(parent.pid)
        parent.kill()
        wait_gone(children)
    assert crowd(data="run", resume=True, regions=3) == crowd()


def test_a_checkpoint_holds_the_blocks_that_are_still_to_come():
    digests = []
    for stop in False, True:
        sim = Simulation("town.yaml", data="run")
        sim.write("person", "update", load=[0.5, 6, 7], at=4)
        sim.advance(2)
        if stop:
            sim.close()
            Path("run/journal").unlink()
            sim = Simulation("town.yaml", data="run", resume=True)
        with sim:
            sim.finish()
            digests.append(sim.digest)
        shutil.rmtree("run")
    assert digests[0] == digests[1] != simnode.run("town.yaml").digest


@pytest.fixture
def example():
    """The names that the manual's wealth model defines."""
    page, names = Path(__file__).resolve().parents[2] / "docs" / "reference" / "lockstep.md", {}
    if not page.exists():
        pytest.skip("an sdist has no docs")
    exec(page.read_text().split("```python\n")[-1].partition("```")[0], names)
    return names


class Choosing:
    """Stands for a generator that always takes the first, or always the last."""

    def __init__(self, last):
        self.integers = lambda low, high: high - 1 if last else low


@pytest.mark.parametrize("last", [False, True])
def test_the_wealth_example_gives_as_turns_one_at_a_time_do(example, last):
    random = np.random.default_rng(1)
    for _ in range(100):
        (old, new), wealth = random.integers(8, size=(2, 20)), random.integers(2, size=20)
        found = sorted(zip(*example["gifts"](old, new, wealth, Choosing(last)), strict=True))
        cell, expected = old.copy(), []
        for turn in range(20):
            cell[turn] = new[turn]
            mates = [i for i in (*range(turn + 1, 20), *range(turn)) if cell[i] == cell[turn]]
            if mates and wealth[turn] > 0:
                expected.append((turn, mates[-last]))
                wealth[turn] -= 1
                wealth[mates[-last]] += 1
        assert found == expected


def test_the_wealth_example_keeps_the_wealth_and_spreads_it(example):
    with Simulation(example["scenario"](900, 30)) as sim:
        sim.advance(1)
        random = np.random.default_rng(1)
        for _ in range(60):
            example["step"](sim, example["torus"](30), random)
        wealth = sim.entities("person", "wealth")["wealth"]
    assert wealth.sum() == 900
    assert 0.6 < example["gini"](wealth) < 0.7  # 2/3 for a geometric distribution with mean 1
