import datetime
import gc
import os
import pickle
import signal
import subprocess
import threading
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from test_program import descendants, linux, python, script, wait_gone

import simnode
from simnode import InputError, RunError, Simulation, UsageError

CARTS = {"carts": 3}
LAYOUTS = pytest.mark.parametrize("layout", [{}, {"regions": 2}], ids=["memory", "regions"])


def steer(sim, steps):
    """Balances three carts for some steps."""
    for _ in range(steps):
        carts = sim.entities("cart", ["angle", "spin"])
        sim.send(carts.ids, "push", right=carts["angle"] + carts["spin"] > 0)
        sim.advance("20 ms")


@LAYOUTS
def test_a_controller_that_only_steps_gets_the_free_run(layout):
    options = {"seed": 3, "end": "20 min", "params": {"traffic": 0.1}}
    free = simnode.run("airspace-us", **options, record="off", progress=False)
    with Simulation("airspace-us", **options, **layout) as sim:
        while not sim.done:
            sim.advance(77.7)
            aircraft = sim.entities("aircraft", ["latitude", "longitude"])
            assert (np.diff(aircraft.ids) > 0).all()
            assert ((aircraft["latitude"] > 10) & (aircraft["latitude"] < 75)).all()
        assert len(aircraft.ids) > 10
        assert (sim.now, sim.seed, sim.events) == (1200, 3, free.events)
        assert (sim.digest, sim.results) == (free.digest, free.results)


@pytest.mark.parametrize("layout", [{}, {"regions": 2}, {"nodes": 2}], ids=str)
def test_saved_inputs_repeat_the_run(layout):
    with Simulation("cartpole", params=CARTS, end=0.2, **layout) as sim:
        steer(sim, 10)
        assert sim.finish()["fallen"] == 0
        sim.save_inputs("inputs.csv")
        digest = sim.digest
    again = {"params": CARTS, "end": 0.2, "inputs": "inputs.csv"}
    assert simnode.run("cartpole", **again, progress=False).digest == digest
    with Simulation("cartpole", **again) as sim:
        sim.restore(sim.snapshot())
        sim.finish()
        assert sim.digest == digest


def test_times_are_exact():
    with Simulation("queue-mm1", end="300 d") as sim:
        for dt in 0.1, "100 ms", datetime.timedelta(milliseconds=100), np.timedelta64(1, "ns"):
            sim.advance(dt)
        assert sim.now_ns == 300_000_001
        assert sim.advance_to("5 min") == sim.now == 300
        for bad, message in (299, "in the past"), ("soon", "soon"), (1e300, "292 years"):
            with pytest.raises(UsageError, match=message):
                sim.advance_to(bad)
        assert repr(sim) == "<Simulation of queue at 300 s, of 25920000 s>"
    with pytest.raises(UsageError, match="closed"):
        sim.advance(1)


def test_next_event_runs_one_instant():
    with Simulation("cartpole", end="50 ms") as sim:
        sim.send("cart", "push", right=True, at="30 ms")
        assert [sim.next_event() for _ in range(6)] == [0, 0.02, 0.03, 0.04, None, None]
        assert (sim.done, sim.events) == (True, 4)


@LAYOUTS
def test_a_bad_input_is_refused_by_name_and_the_run_goes_on(layout):
    with Simulation("cartpole", **layout) as sim, Simulation("cartpole") as plain:
        sim.advance(0.05)
        for entity, name, fields, message in [
            ("kart", "push", {"right": True}, 'unknown entity "kart".*"cart"'),
            (99, "push", {"right": True}, "unknown entity"),
            ("cart", "pull", {}, "unknown input"),
            ("cart", "push", {"right": True, "at": 0.01}, "in the past"),
            ("cart", "push", {"right": True, "at": "1 h"}, "end of the run"),
            ("cart", "push", {"right": 0.5}, "right"),
            ("cart", "push", {"right": float("nan")}, "right"),
            ("cart", "push", {"right": object()}, "wrong type"),
            ("cart", "push", {"right": "x" * 10**6}, "right|too large"),
            ([1, 1], "push", {"right": np.ones((2, 1))}, r"right: .* shape \(2, 1\)"),
            ("cart", "push", {"rigth": True}, "unknown field"),
            ("cart", "push", {}, "missing"),
        ]:
            with pytest.raises(InputError, match=message):
                sim.send(entity, name, **fields)
        with pytest.raises(InputError, match="right has 2 values"):
            sim.send(["cart"], "push", right=[True, False])
        with pytest.raises(InputError) as some:
            sim.send([7, 1, 8], "push", right=True)
        assert len(some.value.refused) == 2
        plain.send("cart", "push", {"right": True}, at=0.05)
        assert (sim.finish(), sim.digest) == (plain.finish(), plain.digest)


def test_entities_are_arrays():
    with Simulation("cartpole", params=CARTS) as sim:
        sim.advance(0.05)
        carts = sim.entities()
        assert (list(carts.ids), list(carts.kinds)) == ([1, 2, 3], ["cart"] * 3)
        assert list(sim.entities("cart", "steps")["steps"]) == [2, 2, 2]
        assert carts.array.shape == (3, len(carts))
        with pytest.raises(UsageError, match='did you mean "Angle"'):
            sim.entities("cart", "angel")


@LAYOUTS
def test_a_subscription_has_each_row_once(layout):
    with Simulation("cartpole", params=CARTS, **layout) as sim:
        first = sim.subscribe("balance")
        assert len(first.read()) == 0
        steer(sim, 2)
        second, parts = sim.subscribe("balance"), []
        for _ in range(3):
            steer(sim, 2)
            parts.append(first.read())
        rows = np.concatenate(parts)
        assert list(rows["time_ns"]) == [20_000_000 * (i // 3) for i in range(24)]
        assert list(rows["entity"]) == [1, 2, 3] * 8
        assert (second.read() == rows[6:]).all()
        assert list(rows["angle"][-3:]) == list(sim.entities("cart", "angle")["angle"])
        assert not rows["done"].any()
        with pytest.raises(UsageError, match="unknown table"):
            sim.subscribe("balanc")


@pytest.mark.parametrize(
    ("scenario", "options"),
    [
        ("queue-mm1", {"end": "30 min"}),
        ("airspace-us", {"end": "30 min", "params": {"traffic": 0.05}}),
    ],
)
def test_a_restored_run_equals_an_uninterrupted_one(scenario, options):
    free = simnode.run(scenario, **options, record="off", progress=False)
    with Simulation(scenario, **options) as sim:
        snapshots = []
        for t in 0, 700, 1300:
            sim.advance_to(t)
            snapshots.append((sim.snapshot(), sim.digest, sim.results))
        for snapshot, digest, results in snapshots:
            sim.restore(snapshot)
            assert (sim.now, sim.digest, sim.results) == (snapshot.now, digest, results)
            assert (sim.finish(), sim.digest, sim.events) == (
                free.results,
                free.digest,
                free.events,
            )


def test_a_snapshot_holds_the_inputs_to_come_and_no_later_ones():
    with Simulation("cartpole") as sim:
        sim.send("cart", "push", right=True, at=0.05)
        sim.advance(0.03)
        snapshot = sim.snapshot()
        expected = sim.finish(), sim.digest
        with pytest.raises(UsageError, match="has ended"):
            sim.snapshot()
        sim.restore(snapshot)
        sim.send("cart", "push", right=False, at=0.09)
        assert (sim.finish(), sim.digest) != expected
        sim.restore(snapshot)
        assert (sim.finish(), sim.digest) == expected
        with pytest.raises(UsageError, match="opened separately"):
            Simulation("cartpole").restore(snapshot)


def test_forks_differ_by_their_seeds_alone():
    def end(sim):
        sim.finish()
        return sim.digest

    with Simulation("queue-mm1", end="20 min") as sim:
        sim.advance(600)
        forks = [sim.fork(seed) for seed in (1, 1, 2, None)]
        forks[0].advance(60)
        forks.append(forks[0].fork())
        a, b, c, exact, copy = map(end, forks)
        assert a == b == copy != c != exact == end(sim) != a


def test_a_participant_says_what_it_cannot_do():
    with Simulation("cartpole", regions=1) as sim:
        for call in sim.snapshot, sim.fork, sim.next_event:
            with pytest.raises(UsageError, match="needs a run in memory"):
                call()
        with pytest.raises(UsageError, match="only at the end"):
            _ = sim.digest


@LAYOUTS
def test_a_bad_scenario_is_a_usage_error(layout):
    with pytest.raises(UsageError, match=r"^scenario.*params\.cats"):
        Simulation({"model": "cartpole", "params": {"cats": 2}}, **layout)


def test_a_closed_run_resumes_from_its_data():
    with Simulation("cartpole", params=CARTS, end=1) as whole:
        steer(whole, 50)
        for resume, steps in (False, 20), (True, 30):
            with Simulation("cartpole", params=CARTS, end=1, data="data", resume=resume) as sim:
                steer(sim, steps)
                assert not resume or sim.digest == whole.digest


@pytest.mark.parametrize("ending", ["results", "leaves", "fails"])
def test_python_joins_a_run_at_its_address(program, ending):
    command = [program, "run", "cartpole", "--participant=pilot", "--view=127.0.0.1:0"]
    command += ["--set=params.carts=3", "--end=1s", "--record=off"]
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True
    ) as run:
        try:
            address = next(x for x in run.stderr if "view: " in x).split("/")[2]
            with pytest.raises(UsageError, match="pilot"):
                simnode.join(address, "pilto")
            sim, plain = simnode.join(address, "pilot"), Simulation("cartpole", params=CARTS, end=1)
            steer(sim, 10)
            steer(plain, 10)
            plain.finish()
            if ending == "results":
                assert (sim.finish(), sim.digest) == (plain.results, plain.digest)
            sim.__exit__(ValueError if ending == "fails" else None)
            line = next(x for x in run.stdout if "digest" in x)
            assert (plain.digest in line) == (ending != "fails")
        finally:
            run.kill()


@linux
def test_runs_share_a_process_that_ends_with_the_last():
    gc.collect()
    before = set(descendants(os.getpid()))
    sims = [Simulation("cartpole", seed=seed) for seed in range(20)]
    (child,) = set(descendants(os.getpid())) - before
    with pytest.raises(TypeError, match="fork"):
        pickle.dumps(sims[0])
    del sims
    gc.collect()
    wait_gone([child])


def test_an_interrupt_stops_an_advance_and_the_run_stays_exact():
    with Simulation("queue-mm1", end="100000 d") as sim, Simulation("cartpole") as other:
        handler = signal.signal(signal.SIGINT, signal.default_int_handler)
        timer = threading.Timer(0.1, signal.pthread_kill, [threading.get_ident(), signal.SIGINT])
        with pytest.raises(KeyboardInterrupt):
            timer.start() or sim.finish()
        signal.signal(signal.SIGINT, handler)
        assert not sim.done
        assert other.advance(1) == 1
        sim.advance(5)
        with Simulation("queue-mm1", end="100000 d") as straight:
            straight.advance_to(np.timedelta64(sim.now_ns, "ns"))
            assert straight.digest == sim.digest


@linux
@pytest.mark.parametrize("layout", ["", "regions=1", "nodes=2"])
def test_no_child_is_left_when_python_is_killed(layout):
    call = f"s = simnode.Simulation('queue-mm1', end='100000 d', {layout})\n"
    with python(call + "print(flush=True); s.finish()") as parent:
        parent.stdout.readline()
        children = descendants(parent.pid)
        parent.kill()
        assert children
        wait_gone(children)


@pytest.mark.skipif(not hasattr(os, "waitid"), reason="sends signals, and waits for their effect")
@pytest.mark.parametrize(("how", "clue"), [("SIGKILL", "signal 9"), ("SIGSTOP", "timeout of 5 s")])
def test_a_dead_or_hung_program_gives_a_clue(how, clue):
    # The timeout also covers the program's start, which can take seconds on a busy machine.
    sim = Simulation("cartpole", shared=False, timeout=5 if how == "SIGSTOP" else None)
    pid = sim._live().connection.pid
    os.kill(pid, getattr(signal, how))
    # The program can still answer until the signal has reached all of its threads.
    os.waitid(os.P_PID, pid, os.WEXITED | os.WSTOPPED | os.WNOWAIT)
    for _ in range(2):
        with pytest.raises(RunError, match=clue):
            sim.advance(1)
    assert clue in repr(sim)


def test_what_is_printed_before_the_stream_is_passed_on(capsys, program):
    noisy = script("noisy", f'echo hello; exec "{program}" "$@"')
    assert Simulation("cartpole", program=noisy).advance(1) == 1
    assert capsys.readouterr().err == "hello\n"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (r"printf '\0simnode serve 99\n'; cat", "version 99.*version 1"),
        ("echo unknown command >&2; exit 2", "did not start serving.*\nunknown command"),
    ],
)
def test_another_program_is_named(text, message):
    with pytest.raises(RunError, match=message):
        Simulation("cartpole", program=script("odd", text))


@pytest.mark.parametrize("page", ["guides/controllers.md", "reference/lockstep.md"])
def test_the_examples_of_the_pages_run(page):
    path = Path(__file__).resolve().parents[2] / "docs" / page
    if not path.exists():
        pytest.skip("an sdist has no docs")
    examples = [part.partition("```")[0] for part in path.read_text().split("```python\n")[1:]]
    assert examples
    for example in examples:
        exec(example, {})


@linux
def test_a_model_cannot_reach_the_stream():
    with Simulation("cartpole") as sim:
        pid = sim._live().connection.pid
        stdin, stdout, stderr = (os.readlink(f"/proc/{pid}/fd/{fd}") for fd in range(3))
        assert (stdin, stdout) == (os.devnull, stderr)


VANS = """
model: platforms
start: 2025-03-03T08:00:00+01:00
end: 1 h
space: {kind: plane, max: [10 km, 10 km]}
messages: {job: {at: position, n: number}}
templates:
  van:
    vars: {total: 0}
    accepts: [job, move.intercept]
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: outside.job, do: "total += it.n"}]
platforms:
  - {template: van, name: "3", at: [0 km, 0 km]}
  - {template: van, name: "1", at: [9 km, 0 km]}
  - {template: van, name: "2", at: [0 km, 9 km]}
"""
HERE = {"x": 1, "y": 2}


@pytest.fixture
def vans(tmp_path):
    (tmp_path / "vans.yaml").write_text(VANS)
    return tmp_path / "vans.yaml"


@LAYOUTS
def test_a_number_is_an_id_and_a_text_is_a_name(vans, layout):
    with Simulation(vans, **layout) as sim:
        ids = sim.entities("van").ids
        sim.send(ids, "job", at=HERE, n=[1, 10, 100])
        sim.send("3", "job", at=HERE, n=1000)
        sim.send(ids[0], "move.intercept", target=ids[1])
        sim.advance(10)
        frame = pd.DataFrame(sim.entities("van", ["total", "x"]))
        assert frame.to_dict("list") == {"total": [1001, 10, 100], "x": [100, 9000, 0]}
        with pytest.raises(InputError, match=r'at=\{"x": \.\.\., "y": \.\.\.\}'):
            sim.send("3", "job", {"at": 5}, n=1)
        with pytest.raises(InputError, match="name the field of 50"):
            sim.send("3", "job", 50)


def test_times_of_day_and_dates(vans):
    with Simulation(vans) as sim:
        assert sim.advance_to("8:10 am") == 600
        sim.send("3", "job", {"at": HERE, "n": 1}, at="2025-03-03T07:15:00Z")
        assert sim.advance_to(datetime.datetime(2025, 3, 3, 8, 15)) == 900
        assert not sim.entities("van", "total")["total"].any()
        assert sim.advance_to("8:15:01 am") == 901
        assert sim.entities("van", "total")["TOTAL"][0] == 1
        for text, why in (
            ("7:20", "earlier in the day"),
            ("8:xx", "8:xx"),
            ("2020-01-01 00:00", "past"),
        ):
            with pytest.raises(UsageError, match=why):
                sim.advance_to(text)
    with Simulation("cartpole") as sim, pytest.raises(UsageError, match="has no start"):
        sim.advance_to("2025-03-03T07:15:00Z")


def test_results_that_include_the_warm_up_are_named():
    warns = pytest.warns(simnode.SimnodeWarning, match="including the warm-up: steps")
    with Simulation("cartpole", end=1, warm_up=0.5) as sim, warns:
        sim.finish()
