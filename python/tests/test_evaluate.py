from pathlib import Path

import numpy as np
import pandas as pd
import pytest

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
    again = simnode.run("queue-mm1", seed=row.seed, end=row.end, params={"traffic": row.traffic})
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
        ([[1, 2]], r"points\[0\] is a list"),
        ([{}, {"server": 2}], r'points, row 1: params.server: unknown(.|\n)*"params.servers"'),
        ([{"servers": 2}, {"servers": 2.5}], "points, row 1: params.servers"),
    ],
)
def test_a_wrong_point_is_named(points, message):
    with pytest.raises(simnode.UsageError, match=message):
        evaluate(points)
