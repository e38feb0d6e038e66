import copy
import dataclasses
import json
import pickle

import pytest
import yaml
from test_cleanup import wait_removed

import simnode
from simnode._results import Results

DESK = {
    "model": "platforms",
    "end": "1 h",
    "templates": {"a": {"rules": [{"every": "10 min", "do": 'observe(wait, now, "v1.2")'}]}},
    "platforms": [{"template": "a"}],
    "results": {"longest": "wait.max in min"},
}


@pytest.fixture(scope="module")
def desk():
    return simnode.run(DESK)


def test_every_output_of_a_sweep_is_a_key(desk):
    outputs = ["longest", "wait.mean", "wait.of.v1.2.max", "series.wait.mean", "series.wait.count"]
    sweep = simnode.sweep(DESK, replications=1, set={"sweep.outputs": outputs})
    with simnode.Simulation(DESK) as sim:
        stepped = sim.finish()
    for results in desk.results, pickle.loads(pickle.dumps(desk)).results, stepped:
        for path, estimate in sweep.summary["points"][0]["outputs"].items():
            assert path in results
            assert results[path] == results.get(path) == estimate["mean"]
    assert desk.results["series.wait"]["p50"] == desk.series.p50[0]
    assert {desk.units[path] for path in outputs[1:4]} == {"s"}
    assert desk.units["longest"] == "min"
    assert desk.units["wait.count"] == desk.units["series.wait.count"] == ""


def test_series_outlive_a_temporary_directory_and_do_not_keep_it():
    result = simnode.run(DESK)
    results, out = result.results, result.out
    del result
    wait_removed(out)
    assert results["series.wait.max"] == results["wait.max"]


def test_series_come_from_parquet_too(desk):
    results = simnode.run(DESK, set={"record.formats": ["parquet"]}).results
    assert results["series.wait"] == desk.results["series.wait"]


def test_paths_lead_through_lists_and_names_with_dots():
    results = Results({"a": {"b": [{"c.d": None}, 2]}, "a.b": {"e": 3}})
    assert [results[path] for path in ("a.b.0.c.d", "a.b.1", "a.b.e")] == [None, 2, 3]
    assert results.get("a.b.0.c.d", 1) is None
    for wrong in "a.b.2", "a.b.-1", "a.b.1.x", "a.", "", "series", 0:
        assert wrong not in results
        assert results.get(wrong, 7) == 7


@pytest.mark.parametrize(
    ("wrong", "advice"),
    [
        ("wait.maen", "did you mean 'wait.mean'"),
        ("mean", "did you mean 'wait.mean'"),
        ("series.wiat.p95", "did you mean 'series.wait.p95'"),
        ("zzz", "the results are: longest, platforms, wait"),
    ],
)
def test_a_wrong_key_names_the_nearest(desk, wrong, advice):
    with pytest.raises(KeyError, match=advice):
        desk.results[wrong]


def test_results_remain_a_plain_dict(desk):
    plain = desk.summary["results"]
    assert type(plain) is dict
    assert desk.results == plain == copy.deepcopy(desk.results)
    assert dataclasses.asdict(desk)["results"] == plain
    for text in repr, json.dumps, yaml.safe_dump, yaml.dump, list:
        assert text(desk.results) == text(plain)
    assert b"simnode" not in pickle.dumps(desk.results)
    assert pickle.loads(pickle.dumps(desk.results)) == plain
