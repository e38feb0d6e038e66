import concurrent.futures
import json
import multiprocessing
import os
import pickle
import shutil
import signal
import sys
import threading
from pathlib import Path

import pytest
from test_program import descendants, linux, python, script, wait_gone

import simnode
from simnode import _resident
from simnode._repeats import Past, Repetitions

SHOP = """
model: platforms
end: 1 h
lookahead: 0
include: shop.yaml
tables: {rates: {file: rates.csv, columns: {hour: h, calls: 1/h}}}
platforms: [{template: shop}]
"""
LIBRARY = "templates: {shop: {rules: [{rate: 2 * rates(now), do: 'observe(sold, 1)'}]}}"

# It speaks the protocol, and has a model with the fault that its scenario names.
CARELESS = """
import json, os, sys
requests = open(int(os.environ["SIMNODE_PARENT_PIPE"]))
args, runs, first = sys.argv[1:], 0, None
while True:
    given = next((word for word in args if word.startswith("--set=")), "")
    runs, first = runs + 1, first or given
    x = {"counts": runs, "remembers": first, "none": given}[args[-1]]
    numbers = dict.fromkeys(["seed", "end_time_s", "events", "entities", "wall_s"], 0)
    summary = {"scenario": "", "model": "", "digest": "", "outputs": [], "results": {"x": x}}
    print(json.dumps(summary | numbers | {"pid": os.getpid()}, indent=2), flush=True)
    if "SIMNODE_RESIDENT" not in os.environ:
        break
    print('\\0simnode ended {"code": 0, "stays": true, "built_in": false}', file=sys.stderr)
    if not (line := requests.readline()):
        break
    print("\\0simnode begun", file=sys.stderr)
    args = json.loads(line)["args"]
"""


def small(**arguments):
    return simnode.run("queue-mm1", **{"end": "20 min", **arguments})


def waiting(program):
    return [each.child.process.pid for each in _resident._pools[program]._waiting]


def written(result):
    """Returns the output directory without asking for the report."""
    return vars(result)["out"]


@pytest.fixture
def careless():
    Path("careless").write_text(f"#!{sys.executable} -S\n{CARELESS}")
    Path("careless").chmod(0o755)
    return Path("careless")


def test_calls_share_a_process_and_equal_a_run_of_its_own(program):
    small()
    before = waiting(program)
    with pytest.raises(simnode.UsageError, match=r"params\.server"):
        small(params={"server": 2})
    got = small(seed=5, params={"servers": 2})
    simnode.sweep("queue-mm1", end="20 min", replications=2, workers=1)
    assert len(before) == 1
    assert waiting(program) == before
    want = small(seed=5, params={"servers": 2}, flags=["--full"])
    assert (got.digest, got.results) == (want.digest, want.results)
    assert list(map(os.path.basename, got.summary["outputs"])) == [
        os.path.basename(path) for path in want.summary["outputs"]
    ]
    for name in "series.csv", "timeline.csv", "as-run.yaml":
        assert (got.out / name).read_bytes() == (want.out / name).read_bytes()


def test_a_report_is_written_when_it_is_asked_for():
    Path("shop.yaml").write_text("model: queue\nend: 20 min\n")
    results = [simnode.run("shop.yaml", params={"servers": 2}) for _ in range(3)]
    os.remove("shop.yaml")
    assert pickle.loads(pickle.dumps(results[0])).digest == results[0].digest
    assert not any((written(each) / "report.html").exists() for each in results)
    page = results[0].report.read_text()
    assert all(text in page for text in (results[0].digest, "shop.yaml", "params.servers=2"))
    assert (results[1].out / "report.html").exists()
    assert all(map(os.path.exists, results[2].summary["outputs"]))
    stored = json.loads((results[2].out / "summary.json").read_text())
    assert stored["outputs"] == results[2].summary["outputs"]
    assert (written(small(out="o")) / "report.html").exists()
    with pytest.raises(simnode.SimnodeError, match="recording level"):
        _ = small(record="off").report


def test_edits_are_noticed_whatever_the_size_and_time(program):
    files = {"a.yaml": SHOP, "shop.yaml": LIBRARY, "rates.csv": "hour (h),calls (1/h)\n0,20\n"}
    for name, text in files.items():
        Path(name).write_text(text)
    digests = [simnode.run("a.yaml", seed=1).digest]
    for name, old, new in [
        ("a.yaml", "1 h", "2 h"),
        ("shop.yaml", "2 * ", "3 * "),
        ("rates.csv", "20", "90"),
    ]:
        before = os.stat(name)
        Path(name).write_text(Path(name).read_text().replace(old, new))
        os.utime(name, ns=(before.st_atime_ns, before.st_mtime_ns))
        digests.append(simnode.run("a.yaml", seed=1).digest)
        assert digests[-1] != digests[-2]
    assert simnode.run("a.yaml", seed=2).digest != digests[-1]
    assert simnode.run("a.yaml", seed=1, flags=["--full"]).digest == digests[-1]


def test_another_directory_or_environment_gets_another_process(program, monkeypatch):
    small()
    first = waiting(program)
    monkeypatch.setenv("GOMAXPROCS", "1")
    assert small().summary["workers"] == 1
    assert waiting(program) != first
    os.mkdir("other")
    os.chdir("other")
    Path("queue-mm1.yaml").write_text("model: queue\nseed: 77\n")
    assert small().seed == 77


@pytest.mark.skipif(sys.platform == "win32", reason="cannot replace an open file")
def test_a_rebuilt_program_is_used_and_the_earlier_one_writes_its_reports(program):
    shutil.copy(program, "model")
    result = small(program="./model")
    os.replace(script("new", "echo rebuilt >&2; exit 1"), "model")
    with pytest.raises(simnode.RunError, match="rebuilt"):
        small(program="./model")
    assert result.digest in result.report.read_text()


def test_a_wrapper_is_started_for_each_call(program):
    wrapper = script("wrapper", f'echo >>calls; exec "{program}" "$@"')
    assert small(program=wrapper).digest == small(program=wrapper).digest
    assert Path("calls").read_text() == "\n\n"


def test_the_call_after_an_interrupt_or_a_kill_works(program):
    def interrupt(progress):
        raise KeyboardInterrupt

    want = small().digest
    with pytest.raises(KeyboardInterrupt):
        small(set={"pace": 1}, progress=interrupt)
    assert small().digest == want
    os.kill(waiting(program)[0], signal.SIGKILL)
    assert small().digest == want


def test_threads_run_at_the_same_time():
    both = threading.Barrier(2, timeout=60)

    def meet(progress):
        both.wait()
        raise InterruptedError

    with concurrent.futures.ThreadPoolExecutor(2) as threads:
        for call in [threads.submit(small, set={"pace": 1}, progress=meet) for _ in range(2)]:
            assert isinstance(call.exception(), InterruptedError)
        got = list(threads.map(digest_of, range(6)))
    assert got == list(map(digest_of, range(6)))


def digest_of(seed):
    return small(seed=seed).digest


@linux
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_fork_has_processes_of_its_own(program):
    want = list(map(digest_of, range(4)))
    before = waiting(program)
    with multiprocessing.get_context("fork").Pool(2) as forks:
        assert forks.map(digest_of, range(4)) == want
    assert digest_of(0) == want[0]
    assert waiting(program) == before


@linux
@pytest.mark.parametrize("end", ["pass", "os._exit(0)", "os.kill(os.getpid(), signal.SIGKILL)"])
def test_no_waiting_process_is_left(end):
    call = f"simnode.run('queue-mm1', end='20 min'); print(flush=True); input(); {end}"
    with python(call) as parent:
        parent.stdout.readline()
        (child,) = descendants(parent.pid)
        parent.communicate("\n")
        assert end != "pass" or not os.path.exists(f"/proc/{child}")  # Python has waited for it.
        wait_gone([child])


def test_a_variable_that_accumulates_is_found_at_the_second_call(careless):
    simnode.run("counts", program=careless)
    with pytest.warns(simnode.SimnodeWarning, match="runs do not repeat.* differs in x"):
        assert simnode.run("counts", program=careless).results == {"x": 1}
    assert simnode.run("counts", program=careless).results == {"x": 1}


def test_a_variable_that_is_computed_once_is_found_at_another_point(careless):
    for seed in range(3):
        simnode.run("remembers", seed=seed, params={"n": 1}, program=careless)
    with pytest.warns(simnode.SimnodeWarning, match="runs do not repeat"):
        result = simnode.run("remembers", params={"n": 2}, program=careless)
    assert result.results == {"x": "--set=params.n=2"}


def test_a_model_that_repeats_keeps_its_process(careless):
    pids = [simnode.run("none", params={"n": n}, program=careless).summary["pid"] for n in range(7)]
    assert len(set(pids)) == 2


def test_repetitions_become_rarer():
    repetitions, due = Repetitions(), []
    for run in range(1, 100):
        if repetitions.due(Past.BEGAN_AT_THIS_POINT, failed=run in (50, 51)):
            repetitions.note(Past.BEGAN_AT_THIS_POINT, run == 50, 0.0)
            due.append(run)
    assert due == [1, 8, 16, 32, 50]
