import pandas as pd
import pytest

import simnode
from simnode import SimnodeWarning

BOAT = {
    "model": "platforms",
    "end": "100 s",
    "templates": {
        "boat": {
            "parts": {"radar": {"is": "sensor", "range": "2 km", "every": "1 s", "stretch": 8}}
        }
    },
    "platforms": [{"template": "boat", "count": 2, "at": ["0 m", "0 m"]}],
}
CHANGES = pd.DataFrame(
    {"time": ["20 s", "60 s"], "entity": "", "input": "stretch", "factor": [4, 1]}
)


def test_a_stretched_run_warns_and_lists_its_spans():
    with pytest.warns(SimnodeWarning, match="detail was reduced for 40 % of the run"):
        result = simnode.run(BOAT, inputs=CHANGES, out="out")
    assert result.stretch["spans"] == [{"from_s": 20, "to_s": 60, "factor": 4}]
    assert result.stretch["parts"][0]["estimated_share_given_up"] == pytest.approx(0.3)
    assert "detail was reduced" in result._repr_html_()
    with pytest.warns(SimnodeWarning, match="reduced-detail"):
        assert simnode.load("out").stretch == result.stretch
    assert simnode.run(BOAT).stretch is None


def test_a_sweep_warns_of_the_point_that_stretches():
    CHANGES.to_csv("stretch.csv", index=False)
    with pytest.warns(SimnodeWarning, match="reduced-detail"):
        result = simnode.sweep(BOAT, vary={"inputs": ["", "stretch.csv"]}, replications=2)
    codes = [[w["code"] for w in point.get("warnings", [])] for point in result.summary["points"]]
    assert ["reduced-detail" in each for each in codes] == [False, True]
