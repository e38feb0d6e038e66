import gc
import multiprocessing
import os
import shutil
import sys
import time
from pathlib import Path

import pytest
from test_program import linux, python

import simnode
from simnode._scenario import _remove_stale_files
from simnode._tables import Scratch

QUEUE = {"model": "queue", "end": "20 min"}


def wait_removed(path):
    deadline = time.monotonic() + 60
    while path.exists():
        assert time.monotonic() < deadline, f"{path} stays"
        time.sleep(0.001)


def test_collection_runs_no_code_in_which_ctrl_c_would_be_lost():
    simulation = simnode.Simulation("cartpole")
    held = [simnode.run(QUEUE), simulation, simulation.snapshot()]
    del simulation
    directory, calls = vars(held[0])["out"].parent, []
    gc.collect()
    sys.setprofile(lambda frame, event, _: event == "call" and calls.append(frame.f_code))
    try:
        held.clear()
        simnode._resident._pools.clear()
        gc.collect()
    finally:
        sys.setprofile(None)
    assert calls == []
    wait_removed(directory)


def test_a_removal_that_is_interrupted_is_repeated(monkeypatch):
    def interrupt(*_, **__):
        raise KeyboardInterrupt

    scratch = Scratch()
    path = scratch.path
    with monkeypatch.context() as patch:
        patch.setattr(shutil, "rmtree", interrupt)
        with pytest.raises(KeyboardInterrupt):
            scratch.remove()
    del scratch
    wait_removed(path)


def test_no_directory_stays_at_exit(tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    with python("S = simnode._tables.Scratch; kept = S(); [S() for _ in range(50)]") as process:
        assert process.wait() == 0
    assert not list(tmp_path.glob("simnode-*"))


@linux
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_worker_removes_its_own_directories_only(tmp_path, monkeypatch):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    held = [Scratch()]

    def work():
        held.extend(Scratch() for _ in range(50))
        held.clear()

    worker = multiprocessing.get_context("fork").Process(target=work)
    worker.start()
    worker.join()
    assert list(tmp_path.iterdir()) == [held[0].path]


@pytest.mark.skipif(sys.platform == "win32", reason="has no such locks")
def test_the_hidden_file_of_a_killed_process_is_removed():
    dead, young, other = (Path(f".simnode-{name}.yaml") for name in ("0000dead", "00000new", "my"))
    for file in dead, young, other:
        file.touch()
    for file in dead, other:
        os.utime(file, (0, 0))

    def look(_):
        (in_use,) = set(Path().glob(".simnode-*")) - {young, other}
        os.utime(in_use, (0, 0))
        _remove_stale_files.__wrapped__(os.getcwd())
        assert in_use.exists()
        raise InterruptedError

    with pytest.raises(InterruptedError):
        simnode.run(QUEUE | {"pace": 1}, progress=look)
    assert set(Path().iterdir()) == {young, other}
