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

SHOP = """
model: platforms
end: 1 h
lookahead: 0
include: shop.yaml
tables: {rates: {file: rates.csv, columns: {hour: h, calls: 1/h}}}
platforms: [{template: shop}]
"""
LIBRARY = "templates: {shop: {rules: [{rate: 2 * rates(now), do: 'observe(sold, 1)'}]}}"

# It answers as a user's model does that was built with an earlier release.
EARLIER = """
import json, os, sys
requests = open(int(os.environ["SIMNODE_PARENT_PIPE"]))
while True:
    numbers = dict.fromkeys(["seed", "end_time_s", "events", "entities", "wall_s"], 0)
    summary = {"scenario": "", "model": "", "digest": "", "results": {"pid": os.getpid()}}
    print(json.dumps(summary | numbers, indent=2), flush=True)
    print('\\0simnode ended {"code": 0, "stays": true, "built_in": false}', file=sys.stderr)
    if not requests.readline():
        break
    print("\\0simnode begun", file=sys.stderr)
"""


def small(**arguments):
    return simnode.run("queue-mm1", **{"end": "20 min", **arguments})


def waiting(program):
    return [each.child.process.pid for each in _resident._pools[program]._waiting]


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


def test_a_report_is_written_with_its_result():
    Path("shop.yaml").write_text("model: queue\nend: 20 min\n")
    results = [simnode.run("shop.yaml", seed=i, params={"servers": 2}) for i in range(3)]
    os.remove("shop.yaml")
    for result in results:
        page = result.report.read_text()
        assert all(text in page for text in (result.digest, "shop.yaml", "params.servers=2"))
        assert all(map(os.path.exists, result.summary["outputs"]))
        stored = json.loads((result.out / "summary.json").read_text())
        assert stored["outputs"] == result.summary["outputs"]
    with pytest.raises(simnode.SimnodeError, match="recording level"):
        _ = small(record="off").report


@pytest.mark.parametrize("call", [simnode.run, simnode.sweep])
def test_the_report_of_a_later_call_with_the_same_out_is_refused(call):
    more = {"flags": ["--fresh"], "replications": 2} if call is simnode.sweep else {}
    first, again = (call("queue-mm1", end="20 min", seed=1, out="o", **more) for _ in range(2))
    assert first.report == again.report
    later = call("queue-mm1", end="20 min", seed=2, out="o", **more)
    assert later.report.exists()
    with pytest.raises(simnode.SimnodeError, match="not the report of this result"):
        _ = first.report


@pytest.mark.parametrize("name", ["_report.LateReport", "_command.Unreported", "_resident.Build"])
def test_the_classes_in_pickles_of_earlier_releases_load(name):
    module, kind = name.split(".")
    # NEWOBJ and BUILD, with the state {"a": 1}.
    assert pickle.loads(f"csimnode.{module}\n{kind}\n)\x81}}Va\nK\1sb.".encode("latin-1")).a == 1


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
def test_a_rebuilt_program_is_used_and_earlier_reports_stay(program):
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


def test_an_own_model_of_an_earlier_release_gets_a_process_for_each_run():
    Path("earlier").write_text(f"#!{sys.executable} -S\n{EARLIER}")
    Path("earlier").chmod(0o755)
    assert len({simnode.run("any", program="./earlier").results["pid"] for _ in range(3)}) == 3
