"""Texts, data frames and times reach the program as they were meant."""

import shlex
import shutil
import subprocess
from pathlib import Path

import pandas as pd
import pytest

import simnode

TEXTS = ["007", "true", "null", "1e3", "a: b", "12", "5 km", "3rd", "Smith (Jr)", "f(x)", "a.csv"]


def gate(value, text):
    """Returns a scenario that counts whether its param, kept in a variable, is a text."""
    rules = [{"at": "1 s", "if": f'kept == "{text}"', "do": "count(matched)"}]
    return {
        "model": "platforms",
        "end": "2 s",
        "params": {"gate": value},
        "templates": {"t": {"vars": {"kept": "params.gate"}, "rules": rules}},
        "platforms": [{"template": "t"}],
    }


def repeat(program, command):
    return subprocess.run([program, *shlex.split(command)[1:]], capture_output=True, text=True)


@pytest.mark.parametrize("text", TEXTS)
def test_a_text_param_stays_a_text(text):
    result = simnode.run(gate("north", text), params={"gate": text})
    assert result.results["matched"] == 1
    assert simnode.run(result.out / "as-run.yaml").digest == result.digest


@pytest.mark.parametrize("text", TEXTS[:6])
def test_a_text_in_a_dict_stays_a_text(text):
    assert simnode.Simulation(gate(text, text)).finish()["matched"] == 1
    assert simnode.run(gate(text, "south"), params={"gate": "south"}).results["matched"] == 1


@pytest.mark.parametrize("text", ["007", "2024-01-01", "555-1234"])
def test_a_text_in_a_dict_is_recorded_as_it_is(text):
    scenario = gate(text, "")
    scenario["params"] |= {"n": "1e3", "far": "5 km", "twice": "params.far * 2"}
    columns = {"gate": "kept", "n": "params.n + 1", "far": "params.twice"}
    scenario["templates"]["t"]["rules"] = [{"on": "start", "record": "t", "columns": columns}]
    table = simnode.run(scenario).tables["t"]
    assert table[["gate", "n", "far_m"]].values.tolist() == [[text, 1001, 10000]]


def test_a_text_in_a_dict_is_a_number_where_only_that_will_do():
    scenario = gate("1e-3", "")
    scenario["templates"]["t"]["rules"] = [{"at": "1 s", "do": "count(sum, 1 + 1000 * kept)"}]
    assert simnode.run(scenario).results["sum"] == 2
    assert simnode.Simulation(scenario).finish()["sum"] == 2
    for values in [1, 2], {"from": 1, "to": 2, "step": 1}:
        points = simnode.sweep(scenario, {"gate": values}, replications=1).summary["points"]
        assert [point["params"]["params.gate"] for point in points] == [1, 2]


@pytest.mark.parametrize("texts", [TEXTS, ["7", "007"], ["true", "false"], ["1", "2"]])
def test_a_sweep_varies_texts(texts):
    runs = simnode.sweep(gate("north", texts[0]), {"gate": texts}, replications=1).runs
    assert runs["params_gate"].tolist() == texts
    assert runs["matched"].tolist() == [1] + [0] * (len(texts) - 1)


DIVIDES = {
    "model": "platforms",
    "end": "10 s",
    "params": {"x": 1.0},
    "templates": {
        "t": {"vars": {"d": "params.x"}, "rules": [{"at": "1 s", "do": "observe(a, 1 / d)"}]}
    },
    "platforms": [{"template": "t"}],
}


@pytest.mark.filterwarnings("ignore:.*runs failed")
@pytest.mark.parametrize("more", [{}, {"sweep.antithetic": True}], ids=str)
def test_the_commands_of_a_dict_repeat_its_failures(program, more):
    more = {"sweep.on_error": "skip", **more}
    result = simnode.sweep(DIVIDES, {"x": [0, 1]}, replications=2, set=more, seed=5, end=9)
    assert len(result.failed) >= 2
    for error in result.failed["error"]:
        assert error.startswith("scenario: ")
    for command in result.failed["command"]:
        again = repeat(program, command)
        assert (again.returncode, "division by zero" in again.stderr) == (1, True)


def test_the_command_in_an_error_repeats_the_failure(program):
    with pytest.raises(simnode.RunError) as caught:
        simnode.sweep(DIVIDES, {"x": [0, 1]}, replications=1)
    command = str(caught.value).partition("repeat it with: ")[2].splitlines()[0]
    again = repeat(program, command)
    shutil.rmtree(Path(shlex.split(command)[2]).parent.parent)
    assert "division by zero" in again.stderr


BOATS = pd.DataFrame({"name": ["a", "b"], "x (km)": [1, 2.5], "y (km)": [0, 0]})


def fleet(table):
    return {
        "model": "platforms",
        "end": "2 s",
        "params": {"boats": table},
        "templates": {"t": {"rules": [{"at": "1 s", "do": "count(far, position.x / 1 m)"}]}},
        "platforms": [{"template": "t", "table": "params.boats"}],
    }


def test_a_row_without_values_is_named():
    with pytest.warns(simnode.SimnodeWarning, match="params.boats, row 7: rows without any value"):
        assert simnode.run(fleet(BOATS.reindex([0, 7, 1]))).results["far"] == 3500


def test_a_frame_stands_for_a_table():
    BOATS.head(1).to_csv("one.csv", index=False)
    for scenario, options in [
        (fleet(BOATS), {}),
        (fleet(BOATS.set_index("name")), {}),
        (fleet("one.csv"), {"params": {"boats": BOATS}}),
        (fleet("one.csv"), {"set": {"params.boats": BOATS}}),
    ]:
        assert simnode.run(scenario, **options).results["far"] == 3500
        assert simnode.Simulation(scenario, **options).finish()["far"] == 3500
    varied = simnode.sweep(fleet("one.csv"), {"boats": [BOATS, BOATS.tail(1)]}, replications=1)
    assert varied.runs["far"].tolist() == [3500, 2500]
    points = {"sweep.table": pd.DataFrame({"x": [2, 4]})}
    assert simnode.sweep(DIVIDES, set=points, replications=1).runs["params_x"].tolist() == [2, 4]


def test_a_run_and_a_sweep_with_a_frame_continue():
    with simnode.Simulation(fleet(BOATS), data="data", resume=True) as sim:
        sim.advance(1.5)
    with simnode.Simulation(fleet(BOATS), data="data", resume=True) as sim:
        assert sim.now == 1.5
    for replications in 1, 2:
        result = simnode.sweep(fleet(BOATS), replications=replications, out="out")
        assert result.run_count == replications


def test_a_problem_in_a_frame_names_its_row():
    with pytest.raises(simnode.UsageError, match=r"params\.boats, row 1"):
        simnode.run(fleet(BOATS.assign(**{"x (km)": [1, "far"]})))


def test_send_takes_a_frame():
    with simnode.Simulation("cartpole", params={"carts": 2}) as sim:
        sim.send([1, 2], "push", pd.DataFrame({"right": [True, False]}))
        sim.advance("1 ms")
        assert sim.entities("cart", "right")["right"].tolist() == [1, 0]


def test_late_times_come_back_as_they_were():
    late, plain = (simnode.Simulation("cartpole", end="300 d") for _ in range(2))
    late.advance("200 d")
    for step in range(50):
        late.advance(f"{123_456_789 + step} ns")
        before = late.now_ns
        for now in late.now, float(late.now), before / 1e9:
            if now <= late.now:
                late.send("cart", "push", right=True, at=now)
                late.advance_to(now)
        plain.advance_to(late.now)
        assert plain.now_ns == late.now_ns == before
        assert plain.advance_to(before / 1e9) >= before / 1e9
    with pytest.raises(simnode.InputError, match="past"):
        late.send("cart", "push", right=True, at=late.now - 1e-6)


def test_a_repeat_warns_of_results_that_differ_from_the_stored_ones():
    first = simnode.run(gate("north", "north"))
    stored = first.out / "summary.json"
    stored.write_text(stored.read_text().replace('"matched": 1', '"matched": 3'))
    with pytest.warns(simnode.SimnodeWarning, match="matched was 3 and is now 1"):
        again = simnode.run(first.out)
    assert len(again.warnings) == 1
