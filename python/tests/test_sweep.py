import pickle
import sys
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import simnode
from simnode._sweep_result import sweep_result
from simnode._tables import Scratch


def test_points_are_the_means_of_the_runs():
    result = simnode.sweep(
        "queue-mm1",
        {"traffic": np.array([0.5, 1]), "params.service": ["1 s", pd.Timedelta(500, "ms")]},
        replications=4,
        end="20 min",
    )
    assert (result.run_count, result.failed_count, len(result.failed)) == (16, 0, 0)
    waits = result.points.query("output == 'wait_s'")
    assert set(zip(waits.params_traffic, waits.params_service_s, strict=True)) == {
        (0.5, 1), (0.5, 0.5), (1, 1), (1, 0.5),
    }  # fmt: skip
    np.testing.assert_allclose(waits["mean"], result.runs.groupby("point").wait_s.mean())
    assert ((waits.low < waits["mean"]) & (waits["mean"] < waits.high)).all()
    folded = result._repr_html_().partition("<details>")[2]
    assert folded.count("<tr>") == 1 + len(result.points)
    assert "<td>Mean wait</td>" in folded.split("<tr>")[2]

    file = pd.read_parquet(result.out / "runs.parquet").fillna({"error": ""})
    pd.testing.assert_frame_equal(result.runs, file, check_dtype=False, check_exact=True)
    row = result.runs.iloc[-1]
    again = simnode.run("queue-mm1", seed=row.seed, end="20 min", params={"service": "0.5 s"})
    assert again.digest == row.digest


def test_runs_need_neither_pandas_nor_pyarrow(monkeypatch):
    monkeypatch.setitem(sys.modules, "pandas", None)
    monkeypatch.setitem(sys.modules, "pyarrow", None)
    steps = {"from": 1, "to": 3, "step": 1}
    result = simnode.sweep("queue-mm1", {"servers": steps}, replications=2, end="11 min")
    assert result.runs["params_servers"].tolist() == [1, 1, 2, 2, 3, 3]


def test_ends_to_vary_are_in_seconds():
    result = simnode.sweep("queue-mm1", {"end": range(700, 900, 100)}, replications=1)
    assert result.runs.end_s.tolist() == [700, 800]


def test_a_warm_up_is_set_or_varied():
    single = simnode.run("queue-mm1", end=3600, warm_up=1800)
    assert single.summary["warm_up_s"] == 1800
    result = simnode.sweep(
        "queue-mm1", end=3600, warm_up=[900, "30 min"], replications=1, set={"sweep.common": True}
    )
    assert result.runs.warm_up_s.tolist() == [900, 1800]
    assert result.runs.digest.nunique() == 1
    assert result.runs.visits[0] > result.runs.visits[1]


def test_a_sweep_forks_from_a_checkpoint():
    def interrupt(progress):
        if progress.now_s > 0:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        simnode.run("queue-mm1", data="d", flags=["--pace=100"], progress=interrupt)
    fork, plain = (simnode.sweep("queue-mm1", from_=d, replications=2) for d in ("d", None))
    assert len({*fork.runs.digest, *plain.runs.digest}) == 4
    assert fork.summary["fork"]["counted_from_s"] == fork.summary["fork"]["time_s"] > 0
    assert "fork" not in plain.summary


def test_an_interrupted_sweep_keeps_its_runs(caplog):
    seen = []

    def interrupt(progress):
        seen.append(progress)
        if progress.runs > 0:
            raise KeyboardInterrupt

    scenario = {"model": "queue", "end": "11 min"}
    with pytest.raises(KeyboardInterrupt):
        simnode.sweep(scenario, replications=10**6, out="o", progress=interrupt)
    assert seen[-1].runs + seen[-1].left == 10**6
    assert seen[-1].done == pytest.approx(seen[-1].runs / 10**6)
    assert "stopped after" in caplog.text
    assert len(pd.read_parquet("o/runs.parquet")) >= seen[-1].runs


def test_a_failed_run_raises_with_its_cause():
    with pytest.raises(simnode.RunError, match="timeout") as caught:
        simnode.sweep("queue-mm1", end="100 week", set={"sweep.timeout": "10 ms"}, replications=1)
    assert caught.value.exit_code == 1


@pytest.mark.parametrize("values", [3, "1,2", {"a", "b"}])
def test_values_to_vary_must_be_a_list(values):
    with pytest.raises(simnode.UsageError, match="traffic needs a list"):
        simnode.sweep("queue-mm1", {"traffic": values})


def town(vary, replications=1, **keys):
    keys = {f"sweep.{key}": value for key, value in {"outputs": ["peak"], **keys}.items()}
    return simnode.sweep("epidemic-town", vary, replications=replications, set=keys)


def test_a_table_of_points_is_compared_and_followed_over_time(monkeypatch):
    pd.DataFrame({"beta": [0.5, 4]}).to_csv("points.csv", index=False)
    keys = {"table": Path("points.csv"), "baseline": {"params.beta": 0.5}, "common": True}
    result = town(None, 20, over_time=["infectious"], **keys)
    always = ["points", "runs", "failed", "tidy", "tidy_columns"]
    assert list(result.tables) == [*always, "compare", "over_time"]
    assert result.compare.verdict.tolist() == ["baseline", "higher"]
    assert result.compare.difference[1] == pytest.approx(result.points["mean"].diff()[1])
    with monkeypatch.context() as patch:
        patch.setitem(sys.modules, "pyarrow", None)
        assert "compare" in pickle.loads(pickle.dumps(result)).tables
        with pytest.raises(simnode.SimnodeError, match=r"needs pyarrow: install it$"):
            _ = result.over_time
    assert result.over_time.groupby("params_beta").size().to_dict() == {0.5: 288, 4: 288}
    with pytest.raises(AttributeError, match=r"set sweep\.fit"):
        _ = result.fit


@pytest.mark.parametrize(("design", "column"), [("saltelli", "total"), ("morris", "mu_star")])
def test_drawn_parameters_are_ranked(design, column):
    beta = {"distribution": "lognormal", "median": 2, "sigma": 0.5}
    ranks = town({"beta": beta, "end": ["80 d", "90 d"]}, design=design, points=8).sensitivity
    assert ranks.parameter.tolist() == ["params.beta", "end"]
    assert ranks[column][0] > ranks[column][1] == 0
    assert (ranks.dtypes.iloc[3:] == np.float64).all()


def test_a_fit_lists_its_points():
    pd.DataFrame({"day": [1, 2], "infectious": [3, 6]}).to_csv("cases.csv", index=False)
    fit = {"observed": Path("cases.csv"), "series": ["infectious"], "survey": 4, "rounds": 2}
    with pytest.warns(simnode.SimnodeWarning, match="did not converge"):
        result = town({"beta": {"from": 1, "to": 4}}, fit=fit)
    assert result.fit["round"].tolist() == [0, 0, 0, 0, 1, 1, 2, 2]
    assert result.fit.objective.min() == result.summary["fit"]["objective"]


def test_a_choice_lists_its_alternatives():
    choose = {"minimize": "peak", "within": 20}
    result = town({"beta": [4, 0.5, 8]}, 200, choose=choose)
    assert result.choice.status.tolist() == ["beaten", "chosen", "beaten"]
    assert result.choice.runs.sum() == result.run_count < 3 * 200
    assert result.summary["choice"]["params"] == {"params.beta": 0.5}


def test_a_kept_table_has_the_rows_of_single_runs():
    ends = {"end": ["8 s", "10 s"]}
    result = simnode.sweep("grid-fault", ends, replications=11, keep_tables="incidents")
    rows = result.table("incidents")
    assert list(rows)[:4] == ["point", "end_s", "replication", "time_s"]
    assert rows.set_index(["point", "replication", "time_s"]).index.is_monotonic_increasing
    assert len(pd.read_parquet(result.out / "tables/incidents")) == len(rows)
    run = result.runs.iloc[-1]
    single = simnode.run("grid-fault", seed=run.seed, end="10 s", record="statistical")
    kept = rows[(rows.end_s == run.end_s) & (rows.replication == 10)]
    assert kept.time_ns.tolist() == single.tables["incidents"].time_ns.tolist() != []
    assert pickle.loads(pickle.dumps(result)).table("incidents").equals(rows)
    with pytest.raises(KeyError, match="kept are: incidents"):
        result.table("other")


def test_the_table_of_a_fork_begins_at_its_checkpoint():
    def interrupt(progress):
        if progress.now_s > 0:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        simnode.run("airspace-us", end="5 min", data="d", flags=["--pace=1"], progress=interrupt)
    with pytest.warns(simnode.SimnodeWarning, match="rows from the checkpoint at"):
        fork = simnode.sweep(
            "airspace-us",
            end="5 min",
            warm_up="0 s",
            from_="d",
            replications=1,
            keep_tables=["flights"],
        )
    assert fork.table("flights").time_s.min() > 0


def test_the_tidy_table_has_the_types_and_units_of_the_declarations():
    scenario = {
        "model": "platforms",
        "end": "1 h",
        "params": {"code": "007", "stay": "5 min", "seed": 3, "note": "=1+1"},
        "platforms": [{"template": "shop"}],
        "templates": {"shop": {}},
        "accept_warnings": ["unused-input"],
        "results": {"stay": "2 * params.stay", "size": "params.seed"},
    }
    result = simnode.sweep(scenario, {"stay": ["2 min", "90 s"]}, replications=1)
    tidy = pickle.loads(pickle.dumps(result)).tidy
    assert tidy.drop(columns=["point", "replication", "seed"]).to_dict("records")[1] == {
        "error": "", "code": "007", "stay": 90, "params.seed": 3, "note": "=1+1", "end": 3600,
        "warm_up": 0, "results.stay": 180, "size": 3, "platforms.shop": 1,
    }  # fmt: skip
    assert tidy["stay"].dtype == tidy["size"].dtype == float
    assert [result.units[name] for name in ("stay", "results.stay", "size")] == ["s", "s", ""]
    assert result.mean("results.stay").tolist() == [240, 180]
    assert result.report.exists()


def test_a_sweep_of_an_earlier_release_has_a_tidy_table_of_what_is_known():
    vary = {"service": ["500 ms", "1 s"], "servers": [2]}
    new = simnode.sweep("queue-mm1", vary, replications=2, end="11 min")
    summary = {key: value for key, value in new.summary.items() if key != "extra_files"}
    new.runs.to_csv("runs.csv", index=False)
    old = sweep_result(summary, new.out, Path("runs.csv"), Scratch(), [])
    with pytest.warns(simnode.SimnodeWarning, match="lacks the fixed parameters"):
        tidy = old.tidy
    assert (tidy.service.tolist(), old.units["service"]) == ([500, 500, 1000, 1000], "ms")
    same = ["point", "replication", "seed", "error", "servers", *new.outputs]
    pd.testing.assert_frame_equal(tidy[same], new.tidy[same])
    assert old.units["wait_s"] == new.units["wait_s"] == "s"
