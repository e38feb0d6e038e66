from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from test_program import script

import simnode


def evaluate(points, **options):
    return simnode.evaluate("queue-mm1", points, **{"end": "15 min", **options})


def test_a_point_has_the_same_figures_alone_among_others_and_as_a_run(capfd):
    points = [
        {"service": "500 ms", "servers": np.float64(2)},
        {"traffic": np.float32(0.5), "end": 1200},
        {},
        {"service": pd.Timedelta(0.5, "s"), "servers": np.int64(2)},
    ]
    result = evaluate(points, replications=3, params={"traffic": 0.9})
    assert capfd.readouterr() == ("", "")
    first = result.tidy.query("replication == 0")
    assert first[["service", "servers", "traffic", "end"]].to_numpy().tolist() == [
        [0.5, 2, 0.9, 900], [1, 1, 0.5, 1200], [1, 1, 0.9, 900], [0.5, 2, 0.9, 900],
    ]  # fmt: skip
    means, (low, high) = result.mean("wait_s"), result.interval("wait_s")
    np.testing.assert_allclose(means, result.tidy.groupby("point").wait_s.mean())
    assert ((low < means) & (means < high)).all()
    assert means[0] == means[3] != means[1]
    assert result.tidy.seed.nunique() == 3

    alone = evaluate([{"traffic": 0.9}], replications=2)
    assert alone.runs.digest.tolist() == result.runs.query("point == 2").digest.tolist()[:2]
    assert set(evaluate([{}], replications=3, seed=2).tidy.seed).isdisjoint(result.tidy.seed)
    row = result.tidy.iloc[4]
    again = simnode.run("queue-mm1", seed=row.seed, end=row.end, params=result.params(row.point))
    assert again.results["wait_s"] == row.wait_s
    with pytest.raises(KeyError, match="the outputs include: wait_s"):
        result.mean("wait")


def test_the_rows_of_a_data_frame_are_points():
    frame = pd.DataFrame([{"servers": 2}, {"traffic": 0.5}], index=[7, 3])
    result = evaluate(frame)
    assert result.tidy[["servers", "traffic"]].to_numpy().tolist() == [[2, 1], [1, 0.5]]
    assert np.isnan(result.interval("wait_s")).all()
    assert evaluate([{}, {}]).tidy.point.tolist() == [0, 1]


def test_the_sweep_section_of_the_scenario_is_ignored():
    Path("own.yaml").write_text(
        "model: queue\nend: 15 min\nsweep:\n  vary: {params.servers: [2, 3]}\n  baseline: 1\n"
        "  antithetic: true\n  until: {output: wait_s, relative: 0.001}\n"
    )
    result = simnode.evaluate("own.yaml", [{"traffic": 0.5}], outputs="wait_s")
    assert (result.run_count, result.outputs, result.tidy.servers[0]) == (1, ["wait_s"], 1)


@pytest.mark.parametrize(
    ("points", "message"),
    [
        ({"servers": 2}, r"write \[point\]"),
        ([], "is empty"),
        ([{"service": "1 s", "service (s)": 1}], "service is given twice"),
        ([[1, 2]], r"points\[0\] is a list"),
        ([{}, {"server": 2}], r'points, row 1: params.server: unknown(.|\n)*"params.servers"'),
        ([{"servers": 2}, {"servers": 2.5}], "points, row 1: params.servers"),
    ],
)
def test_a_wrong_point_is_named(points, message):
    with pytest.raises(simnode.UsageError, match=message):
        evaluate(points)


def test_headings_give_units_and_the_parameters_of_a_point_can_be_passed_back():
    result = evaluate(pd.DataFrame({"service (ms)": [500, None], "end (min)": [15, 20.5]}))
    assert result.tidy[["service", "end"]].to_numpy().tolist() == [[0.5, 900], [1, 1230]]
    assert result.params(0)["service"] == "0.5 s"
    assert evaluate([result.params(0)]).runs.digest[0] == result.runs.digest[0]
    with pytest.raises(IndexError, match="the points are 0 to 1"):
        result.params(2)
    lists = simnode.evaluate("cartpole", [{"controller": "linear", "gains": [0, 1, 2, 3]}], end=1)
    again = simnode.run("cartpole", params=lists.params(0), seed=lists.tidy.seed[0], end=1)
    assert again.digest == lists.runs.digest[0]


def test_a_failure_says_that_the_program_is_of_another_release():
    failure = r'\0simnode failed {"message": "the file is JSON"}\n'
    with pytest.raises(simnode.UsageError, match=r"is JSON\n.*old is of another release"):
        evaluate([{}], program=script("old", f"printf '{failure}' >&2; exit 2"))


@pytest.mark.parametrize(("out", "advice"), [(None, "with out="), ("out", "resume with")])
def test_only_an_interrupted_call_with_out_offers_to_resume(out, advice, caplog):
    def interrupt(progress):
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        evaluate([{}], end="1000 d", workers=1, out=out, progress=interrupt)
    assert advice in caplog.text


def test_points_have_names_that_stay_text():
    points = pd.DataFrame({"name": ["007", "1.50"], "servers": [1, 2]}).set_index("name")
    result = evaluate(points, replications=2, set={"sweep.baseline": "1.50"})
    for table in (result.tidy, result.runs, result.points, result.compare):
        assert table.point_name.unique().tolist() == ["007", "1.50"]
    assert "name" not in result.params(0)
    listed = evaluate([{"name": "Today"}, {"servers": 2}])
    assert listed.tidy.point_name.tolist() == ["Today", ""]
