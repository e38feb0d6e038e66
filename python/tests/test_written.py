"""No call replaces a file that simnode did not write, or that was changed since."""

from pathlib import Path

import pytest

import simnode
from simnode._written import replace_own


@pytest.mark.parametrize("name", ["report.html", "summary.json"])
def test_run_and_sweep_keep_a_users_file(tmp_path: Path, name: str) -> None:
    (tmp_path / name).write_text("mine")
    with pytest.raises(simnode.UsageError, match=name):
        simnode.run("queue-network", end="1 h", out=tmp_path)
    with pytest.raises(simnode.UsageError, match=name):
        simnode.sweep("queue-network", end="1 h", replications=2, out=tmp_path)
    assert (tmp_path / name).read_text() == "mine"


def test_saved_inputs_replace_only_unchanged_saved_inputs(tmp_path: Path) -> None:
    path = tmp_path / "inputs.csv"
    replace_own(path, b"first")
    replace_own(path, b"second")
    assert path.read_bytes() == b"second"
    path.write_bytes(b"edited")
    with pytest.raises(simnode.UsageError, match="rename or remove it"):
        replace_own(path, b"third")
    assert path.read_bytes() == b"edited"
