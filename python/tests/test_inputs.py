import contextlib
import subprocess

import pandas as pd
import pytest

import simnode
from simnode import InputError, SimnodeWarning, Simulation, UsageError

PATROL = {
    "model": "platforms",
    "end": "40 s",
    "messages": {"steer": {"course": "deg"}, "order": {"to": "position"}, "say": {"what": "bool"}},
    "templates": {
        "boat": {
            "accepts": {"steer": None, "order": None, "say": None},
            "parts": {
                "move": {"is": "mover", "speed": "10 m/s"},
                "mind": {
                    "is": "agent",
                    "action": "steer",
                    "every": "10 s",
                    "observes": {"one": {"value": 1}},
                },
            },
            "rules": [
                {"on": "outside.steer", "do": "move.head(it.course)"},
                {"on": "outside.order", "do": "move.go(it.to)"},
                {"on": "outside.say", "do": "remove()"},
                {"every": "10 s", "record": "log", "columns": {"task": "status"}},
            ],
        }
    },
    "platforms": [{"template": "boat", "name": "boat", "at": ["0 m", "0 m"]}],
}
STEER = pd.DataFrame({"time": [1, 2], "entity": "boat", "input": "steer", "course": [10, 20.5]})
pytestmark = pytest.mark.filterwarnings("error::simnode.SimnodeWarning")


class Crash(Exception):
    pass


def loop(sim, crash_after=None):
    """Steers to the end, unless it crashes after some calls."""
    calls = [
        lambda: sim.send(["boat", 99, "boat"], "steer", course=[sim.now, 0, sim.now + 1]),
        lambda: sim.send("boat", "steer", course=5, at=35),  # the same in every step
        lambda: sim.advance(10),
    ]
    done = 0
    while not sim.done:
        for call in calls:
            with contextlib.suppress(InputError):
                call()
            if (done := done + 1) == crash_after:
                raise Crash
    return sim.digest


@pytest.mark.parametrize("crashes", [[1], [3], [4, 2, 1], [12]], ids=str)
def test_a_loop_that_crashes_sends_each_input_once(crashes):
    for calls in crashes:
        with pytest.raises(Crash), Simulation(PATROL, data="data", resume=True) as sim:
            loop(sim, calls)
    with Simulation(PATROL, data="data", resume=True) as sim:
        assert loop(sim) == loop(Simulation(PATROL))


def test_other_inputs_after_a_resume_are_added_with_a_warning():
    with Simulation(PATROL, data="data") as sim:
        sim.send(["boat", "boat"], "steer", course=[1, 2])
    with Simulation(PATROL, data="data", resume=True) as sim, Simulation(PATROL) as plain:
        with pytest.warns(SimnodeWarning, match="earlier ones stay in effect"):
            sim.send(["boat", "boat"], "steer", course=["1 deg", 3])
        sim.send("boat", "steer", course=2)
        plain.send(["boat"] * 4, "steer", course=[1, 2, 3, 2])
        assert (sim.finish(), sim.digest) == (plain.finish(), plain.digest)


def test_a_participant_that_joins_again_repeats_nothing(program):
    command = [program, "run", "cartpole", "--participant=pilot", "--view=127.0.0.1:0"]
    with subprocess.Popen([*command, "--record=off"], stderr=subprocess.PIPE, text=True) as run:
        try:
            address = next(x for x in run.stderr if "view: " in x).split("/")[2]
            first, plain = simnode.join(address, "pilot"), Simulation("cartpole")
            first.send("cart", "push", right=True)
            second = simnode.join(address, "pilot")
            for sim in second, plain:
                sim.send("cart", "push", right=True)
                sim.finish()
            assert second.digest == plain.digest
        finally:
            run.kill()


def test_a_sweep_takes_and_varies_tables():
    with_units = STEER.assign(time=["1 s", "2 s"], course=["10 deg", "20.5 deg"])
    with_units.to_csv("steer.csv", index=False)
    varied = simnode.sweep(PATROL, {"inputs": ["", "steer.csv"]}, replications=1)
    given = simnode.sweep(PATROL, inputs=STEER, replications=1)
    digests = [
        simnode.run(PATROL, seed=seed, inputs=inputs).digest
        for seed, inputs in zip(
            [*varied.runs["seed"], *given.runs["seed"]], [None, STEER, STEER], strict=True
        )
    ]
    assert digests == [*varied.runs["digest"], *given.runs["digest"]]


@pytest.mark.parametrize("call", [simnode.run, simnode.sweep, Simulation])
def test_a_problem_in_a_frame_names_its_row_and_column(call):
    frame = STEER.assign(entity=["boat", "bot"], _note=["two\nlines", ""]).set_axis(["a", "b"])
    with pytest.raises(UsageError, match="inputs, row b, column entity: unknown") as caught:
        call(PATROL, inputs=frame)
    assert "inputs.csv" not in str(caught.value)


def test_a_position_is_refused_with_the_names_of_its_fields():
    with Simulation(PATROL) as sim:
        for entity, to in (1, (1, 2)), ([1, 1], (1, 2)), ([1], [(1, 2)]):
            with pytest.raises(InputError, match=r'to=\{"x": \.\.\., "y"'):
                sim.send(entity, "order", to=to)


def test_an_inner_dict_gives_the_fields_of_a_position():
    with Simulation(PATROL) as nested, Simulation(PATROL) as flat:
        nested.send(1, "order", to={"x": 1, "y": 2})
        flat.send(1, "order", {"to.x": 1, "to.y": 2})
        for sim in nested, flat:
            sim.advance(5)
        assert nested.digest == flat.digest


@pytest.mark.parametrize("layout", [{}, {"regions": 2}], ids=str)
def test_an_input_whose_receiver_is_gone_is_counted(layout):
    with Simulation(PATROL, **layout) as sim, Simulation(PATROL) as plain:
        sim.send("boat", "steer", course=1, at=5)
        for each in sim, plain:
            each.send("boat", "say", what=True, at=1)
            each.finish()
        assert sim.dropped == plain.dropped + 1


def test_tables_have_their_names_and_empty_texts():
    tables = simnode.run(PATROL).tables
    assert "boat.mind" in tables
    assert tables["boat.mind"] is tables["boat-mind"]
    assert list(tables["log"]["task"]) == [""] * 3
