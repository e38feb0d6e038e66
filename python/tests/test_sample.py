import numpy as np
import pytest

import simnode

BETA = {"distribution": "lognormal", "median": 2, "sigma": 0.3}


def drawn(vary: dict[str, object], replications: int) -> simnode.SweepResult:
    return simnode.sweep(
        {"model": "epidemic"},
        vary,
        params={"population": 200},
        end="30 d",
        replications=replications,
        set={"sweep.design": "sobol", "sweep.points": 32, "sweep.outputs": ["peak"]},
    )


def test_a_sample_is_what_pandas_finds_in_the_runs() -> None:
    result = drawn({"beta": BETA, "infected": [20, 5]}, replications=3)
    assert result.sample.params_infected.tolist() == [5, 20]
    for row in result.sample.itertuples():
        runs = result.tidy[result.tidy.infected == row.params_infected]
        draws = runs.groupby("point").peak.mean()
        assert (row.output, row.n) == ("peak", 16)
        np.testing.assert_allclose([row.mean, row.stderr], [draws.mean(), draws.sem()])
        np.testing.assert_allclose(
            [row.min, row.p05, row.p25, row.p50, row.p75, row.p95, row.max],
            runs.peak.quantile([0, 0.05, 0.25, 0.5, 0.75, 0.95, 1]),
        )
        counts, edges = result.histogram("peak", row.sample)
        np.testing.assert_array_equal(counts, np.histogram(runs.peak, edges)[0])
    with pytest.raises(ValueError, match="2 samples"):
        result.histogram("peak")


def test_a_notebook_opens_with_the_sample() -> None:
    result = drawn({"beta": BETA}, replications=1)
    first = result._repr_html_().partition("<details>")[0]
    assert "Over 32 draws" in first
    assert "Histogram" in first
    assert "Alternative" not in first
    assert result.histogram("peak")[0].sum() == 32


def test_plain_ranges_are_no_sample() -> None:
    result = drawn({"beta": {"from": 1, "to": 3}}, replications=1)
    with pytest.raises(AttributeError, match="distribution"):
        _ = result.sample
    with pytest.raises(ValueError, match="distribution"):
        result.histogram("peak")
