import pandas as pd
import pytest

import simnode


def birds(regions: int, every: str) -> simnode.RunResult:
    settings = {"record.agents": every, "record.report": False}
    return simnode.run("vicsek", end=3, params={"birds": 500}, set=settings, regions=regions)


def test_written_agents_are_one_table_in_every_layout():
    one, three = birds(1, "2 s"), birds(3, "2 s")
    agents = one.agents()
    assert agents.groupby("time_s").size().to_dict() == {0: 500, 2: 500, 3: 500}
    assert agents.id.tolist() == [*range(1, 501)] * 3
    assert set(agents.kind) == {"bird"}
    pd.testing.assert_frame_equal(agents, three.agents("birds"))
    with pytest.raises(KeyError, match="name one of the swarms: birds"):
        one.agents("bees")
    with pytest.raises(KeyError, match="wrote no agents"):
        birds(1, "none").agents()
