"""Runs testdata/shop, a user's Go model whose answers can depend on earlier runs."""

import concurrent.futures
import multiprocessing
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from test_program import linux

import simnode

pytestmark = pytest.mark.skipif(not shutil.which("go"), reason="needs Go")

SHOP = {"model": "shop", "end": "5 s"}
LEAKY = {**SHOP, "params": {"leaky": True}}
PRICES = [1, 1, 2, 3, 4, 5]


@pytest.fixture(scope="module")
def builds(tmp_path_factory):
    """The model with a highest price of 30, and after an edit to 20."""
    paths = {highest: tmp_path_factory.mktemp("build") / "shop" for highest in (30, 20)}
    for highest, path in paths.items():
        command = ["go", "build", f"-ldflags=-s -X main.highest={highest}", "-o", path]
        subprocess.run(command, cwd=Path(__file__).parent / "testdata" / "shop", check=True)
    return paths


@pytest.fixture(autouse=True)
def build(builds, monkeypatch, _own_directory):
    """Replaces the program, as go build does."""

    def replace(highest):
        os.replace(shutil.copy(builds[highest], "new"), "shop")

    replace(30)
    monkeypatch.setenv("SIMNODE", os.path.abspath("shop"))
    return replace


def income(price):
    return simnode.run(LEAKY, params={"price": price}).results["income"]


def shown_income(page):
    text = re.sub(r"<style.*?</style>|<[^>]+>", " ", page, flags=re.DOTALL)
    return int(re.search(r"income\s+(\d+)", text)[1])


def test_each_run_has_a_new_process_also_in_threads():
    assert list(map(income, PRICES)) == PRICES
    with concurrent.futures.ThreadPoolExecutor(2) as threads:
        assert list(threads.map(income, PRICES)) == PRICES


@linux
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_each_run_of_a_fork_has_a_new_process():
    income(9)
    with multiprocessing.get_context("fork").Pool(2) as forks:
        assert forks.map(income, PRICES) == PRICES


def points_of(call, prices):
    return {"price": prices} if call is simnode.sweep else [{"price": each} for each in prices]


def processes_of(call, runs):
    """Returns the ids of the processes that a call starts for a model without package variables."""
    Path("started.txt").write_text("")
    result = call(SHOP, points_of(call, [1, 2]), replications=runs // 2, workers=1)
    assert list(result.mean("income")) == [1, 2]
    return set(Path("started.txt").read_text().split())


@pytest.mark.parametrize("call", [simnode.sweep, simnode.evaluate])
def test_the_runs_of_a_call_share_processes_and_calls_do_not(call):
    first, second = processes_of(call, 200), processes_of(call, 200)
    # The command, its worker, and a fresh worker that repeats the last run.
    assert 2 <= len(first) <= 3
    assert first.isdisjoint(second)


@pytest.mark.parametrize("flags", [[], ["--fresh"]])
@pytest.mark.parametrize("call", [simnode.sweep, simnode.evaluate])
def test_a_package_variable_reaches_no_result_of_a_sweep(call, flags):
    result = call(LEAKY, points_of(call, [1, 2, 3]), replications=2, workers=1, flags=flags)
    assert list(result.mean("income")) == [1, 2, 3]
    assert list(result.mean("sales")) == [1, 1, 1]


def test_each_simulation_has_a_new_process():
    simulations = [simnode.Simulation(LEAKY, params={"price": price}) for price in (2, 3)]
    assert [each.finish()["income"] for each in simulations] == [2, 3]


def test_a_report_keeps_its_answer_when_files_and_the_program_change(build):
    results = []
    for fee in 700, 900:
        Path("fee.txt").write_text(str(fee))
        results.append(simnode.run(SHOP, params={"price": 40}))
    build(20)
    results.append(simnode.run(SHOP, params={"price": 40}))
    os.remove("fee.txt")
    os.remove("shop")
    for result, want in zip(results, [730, 930, 920], strict=True):
        assert result.results["income"] == want
        assert shown_income(result._repr_html_()) == want
        assert shown_income(result.report.read_text(encoding="utf-8")) == want


def study(call, prices, **arguments):
    return call(SHOP, points_of(call, prices), replications=1, workers=1, out="study", **arguments)


def stored_rows():
    return {path: path.read_bytes() for path in Path("study").rglob("*.rows")}


@pytest.mark.parametrize("call", [simnode.sweep, simnode.evaluate])
def test_a_rebuilt_model_computes_anew_and_keeps_the_earlier_runs(call, build, caplog):
    assert list(study(call, [5, 10, 40]).mean("income")) == [5, 10, 30]
    earlier = stored_rows()
    assert earlier
    assert "resume" not in caplog.text
    build(20)
    assert list(study(call, [5, 10, 40]).mean("income")) == [5, 10, 20]
    advice = re.search(r"as in resume='([0-9a-f]{16})'", caplog.messages[0])
    assert advice
    assert stored_rows().items() > earlier.items()
    # The program's own runs are preferred to those that it adopts.
    assert list(study(call, [5, 10, 40], resume=advice[1]).mean("income")) == [5, 10, 20]


@pytest.mark.parametrize("call", [simnode.sweep, simnode.evaluate])
def test_resume_uses_the_runs_of_the_previous_build_if_they_pass_the_spot_check(call, build):
    study(call, [5, 10, 15])
    build(20)
    with pytest.warns(simnode.SimnodeWarning):
        assert list(study(call, [5, 10, 15], resume=True).mean("income")) == [5, 10, 15]
    shutil.rmtree("study")
    study(call, [5, 10, 40])
    build(30)
    with pytest.raises(simnode.UsageError, match="own runs, without resume=True"):
        study(call, [5, 10, 40], resume=True)
    assert list(study(call, [5, 10, 40]).mean("income")) == [5, 10, 30]


@pytest.mark.parametrize("call", [simnode.sweep, simnode.evaluate])
def test_resume_needs_out(call):
    with pytest.raises(simnode.UsageError, match="stored in out="):
        call(SHOP, [{}], resume=True)
