import pickle
from pathlib import Path

import numpy as np
import pandas as pd
import pytest

import simnode
from simnode._fields import field_at
from simnode._tables import Tables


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
    with pytest.raises(KeyError, match="name one of the swarms or kinds: birds"):
        one.agents("bees")
    with pytest.raises(KeyError, match="wrote no agents"):
        birds(1, "none").agents()


def pasture(regions: int) -> simnode.RunResult:
    settings = {"record.agents": "2 s", "record.report": False}
    params = {"side": 130, "activation": "all-at-once"}
    return simnode.run("wolf-sheep", end=3, params=params, set=settings, regions=regions)


def test_agents_of_a_grid_and_a_field_are_the_same_in_every_layout() -> None:
    one, three = pasture(1), pasture(3)
    for kind in "sheep", "wolf":
        pd.testing.assert_frame_equal(one.agents(kind), three.agents(kind))
    assert list(one.agents("wolf")) == ["time_s", "time_ns", "id", "kind", "x", "y", "Energy"]
    assert three.field_times() == [0, 2, 3]
    arrays = {time: three.field("grass", time) for time in three.field_times()}
    np.testing.assert_array_equal(three.field(), arrays[3])
    assert not np.array_equal(arrays[2], arrays[3])

    cells = one.tables["agents/grass"]
    pd.testing.assert_frame_equal(cells, pasture(2).tables["agents/grass"])
    for time, rows in cells.groupby("time_s"):
        assert arrays[time].shape == (130, 130)
        np.testing.assert_array_equal(arrays[time][rows.y, rows.x], rows.value)

    copy = pickle.loads(pickle.dumps(pasture(2)))  # Its files are gone.
    np.testing.assert_array_equal(copy.field(time_s=2), arrays[2])
    with pytest.raises(KeyError, match="no values at 1 s; its times are 0, 2, 3"):
        one.field(time_s=1)
    with pytest.raises(KeyError, match="name one of the fields: grass"):
        one.field("sheep")
    with pytest.raises(KeyError, match="name one of the swarms or kinds: sheep, wolf"):
        one.agents()
    with pytest.raises(KeyError, match="wrote no field"):
        birds(1, "end").field()


def test_a_field_in_three_dimensions_is_indexed_by_z_y_and_x(tmp_path: Path) -> None:
    cells = pd.DataFrame(list(np.ndindex(2, 3, 4)), columns=["x", "y", "z"])
    cells["value"] = cells.x + 10.0 * cells.y + 100 * cells.z
    (tmp_path / "air").mkdir()
    cells[:7].to_parquet(tmp_path / "air/a.parquet", index=False)
    cells[7:].to_parquet(tmp_path / "air/b.parquet", index=False)
    index = tmp_path / "index.csv"
    rows = [f"agents/air/{name}.parquet,0.3,300000000\n" for name in "ab"]
    index.write_text("file,time_s,time_ns\n" + "".join(rows))
    tables = Tables({"agents.files": index, "agents/air": tmp_path / "air"}, None)

    air = field_at(tables, "agents/air", 3 * 0.1)
    assert air.tolist() == np.fromfunction(lambda z, y, x: x + 10 * y + 100 * z, (4, 3, 2)).tolist()
    (tmp_path / "air/a.parquet").unlink()
    with pytest.raises(simnode.SimnodeError, match="cannot be read"):
        field_at(tables, "agents/air", None)
