import dataclasses
import json
import pickle
import re
import shutil
import socket
import subprocess
import sys
import warnings
from pathlib import Path

import pandas as pd
import pyarrow as pa
import pytest

import simnode
from simnode._program import Child

STORED = Path(__file__).resolve().parents[2] / "cli/internal/command/testdata/stored"
STUDY = {
    "model": "platforms",
    "end": "1 h",
    "params": {"code": {"text": "7"}, "gap": "1 min", "fails": False},
    "tables": {"high": {"rows": {5: 1, 6: 1}, "otherwise": "fail"}},
    "templates": {
        "a": {
            "rules": [
                {"every": "params.gap", "do": "observe(x, uniform(0, 1))"},
                {"at": "1 min", "record": "log", "columns": {"code": "params.code"}},
                {"at": "2 min", "if": "params.fails", "do": "observe(x, high(uniform(0, 1)))"},
            ]
        }
    },
    "platforms": [{"template": "a"}],
    "results": {"above": "x.mean > 0.5", "large": "1e6 * x.count"},
}


def assert_same(loaded, made, but=()):
    assert type(loaded) is type(made)
    for field in dataclasses.fields(made):
        if field.name not in ("tables", *but):
            assert getattr(loaded, field.name) == getattr(made, field.name), field.name
    assert loaded.units == made.units
    assert list(loaded.tables) == list(made.tables)
    for name in made.tables:
        pd.testing.assert_frame_equal(loaded.tables[name], made.tables[name], check_exact=True)


def state_of(directory):
    return {path: path.stat().st_mtime_ns for path in Path(directory).rglob("*")}


def test_a_run_is_loaded_from_all_its_places_without_the_program(monkeypatch):
    made = simnode.run(STUDY, out="study/out", data="study/data")
    monkeypatch.setenv("SIMNODE", "nothing")
    before = state_of("study")
    for where in "out", "data", "out/summary.json", "out/report.html":
        loaded = simnode.load(Path("study", where))
        assert_same(loaded, made)
        assert loaded.results["series.x.p95"] == made.series.p95.max()
        assert loaded.report == made.out / "report.html"
    assert state_of("study") == before

    Path("study").rename("moved")
    for where in "moved/out", "moved/data":
        assert_same(simnode.load(where), made, but=["out"])

    summary = json.loads(Path("moved/out/summary.json").read_text())
    Path("moved/out/summary.json").write_text(json.dumps(summary | {"seed": 2}))
    with pytest.warns(simnode.SimnodeWarning, match="holds another run"):
        alone = simnode.load("moved/data")
    assert (alone.seed, alone.results, len(alone.tables)) == (1, made.results, 0)


@pytest.mark.filterwarnings("ignore::simnode.SimnodeWarning")
def test_a_sweep_is_loaded_with_all_its_tables(monkeypatch):
    made = simnode.sweep(
        STUDY,
        {"code": ["1", "2"], "gap": ["1 min", "90 s"], "fails": [False, True]},
        replications=2,
        keep_tables="log",
        set={"sweep.on_error": "skip", "sweep.baseline": 0, "sweep.over_time": ["x"]},
        out="out",
    )
    assert made.failed_count == 8
    monkeypatch.setenv("SIMNODE", "nothing")
    before = state_of("out")
    assert_same(simnode.load("out"), made)
    pd.testing.assert_frame_equal(simnode.load("out").table("log"), made.table("log"))

    monkeypatch.setitem(sys.modules, "pyarrow", None)
    loaded = pickle.loads(pickle.dumps(simnode.load("out")))
    assert len(loaded.tables.arrays("tidy")["seed"]) == 16
    with pytest.raises(simnode.SimnodeError, match="needs pyarrow"):
        loaded.tables.arrays("runs")
    assert state_of("out") == before


def test_whole_numbers_have_the_same_types_in_a_loaded_sweep():
    made = simnode.sweep(STUDY, replications=2, out="out")
    assert made.runs.x_count.dtype == int
    assert_same(simnode.load("out"), made)


def test_the_jobs_of_a_cluster_are_loaded(program, monkeypatch):
    Path("s.yaml").write_text(json.dumps(STUDY))
    Path("tokens").write_text("operate 0123456789abcdef0123\n")
    Path("tokens").chmod(0o600)
    token = "0123456789abcdef0123"
    flags = "--bind=127.0.0.1:0 --api=127.0.0.1:0 --workers=1 --archive=archive --tokens=tokens"
    with Child([program, "node", *flags.split()], stdout=subprocess.PIPE) as node:
        lines = (re.search(rb"API on (\S+)", line) for line in node.process.stdout)
        cluster = next(filter(None, lines))[1].decode()

        def client(*words):
            command = [program, *words, "--cluster", cluster, "--token", token]
            subprocess.run(command, check=True, capture_output=True, timeout=60)

        client("submit", "s.yaml", "--name=one")
        client(
            "submit", "s.yaml", "--name=many", "--replications=2", "--set=sweep.keep_tables=[log]"
        )
        client("watch", "job-1")
        client("watch", "job-2")
        run = simnode.load("one", cluster=cluster, token=token, out="fetched")
        assert simnode.load("job-1", cluster=cluster, token=token, out="fetched").out == run.out
        with pytest.raises(simnode.UsageError, match="fetched holds other results"):
            simnode.load("job-2", cluster=cluster, token=token, out="fetched")
        run = simnode.load("fetched")
        with pytest.raises(simnode.SimnodeError, match="use token="):
            simnode.load("job-1", cluster=cluster)
        monkeypatch.setenv("SIMNODE_CLUSTER", cluster)
        sweep = simnode.load("job-2", token=token)
        simnode.load("job-2", token=token, out="many")
        assert simnode.load("job-2", token=token, out="many").run_count == 2
        with pytest.raises(simnode.SimnodeError, match=f"(?s)no job .*--cluster {cluster}"):
            simnode.load("none", cluster=cluster, token=token)
    assert run.out == Path("fetched").resolve()
    assert_same(run, simnode.run("s.yaml"), but=["out", "summary", "wall_s"])
    made = simnode.sweep("s.yaml", replications=2, keep_tables="log")
    assert_same(sweep, made, but=["out", "summary"])
    # An archive has the same files as the node, in which the kept tables are packed.
    assert_same(simnode.load("simnode-data/jobs/job-2"), sweep, but=["out"])
    with pytest.raises(simnode.UsageError, match=r"load one of .*job-1/files, .*job-2/files"):
        simnode.load("simnode-data")


def unpacked(packed):
    directory = Path(packed.parent.name, packed.name.partition(".")[0])
    directory.parent.mkdir(exist_ok=True)
    tar = directory.with_suffix(".tar")
    tar.write_bytes(pa.input_stream(packed, compression="zstd").read())
    subprocess.run(["tar", "-xf", tar, f"--one-top-level={directory}"], check=True)
    return directory


@pytest.mark.skipif(not STORED.exists(), reason="an sdist has no stored data")
def test_the_results_of_earlier_releases_are_loaded():
    for packed in STORED.glob("*/*.tar.zst"):
        if packed.name.startswith(("cluster", "sweep", "rank")):
            unpacked(packed)
    summaries = list(Path().rglob("summary.json"))
    assert len(summaries) >= 10
    warnings.simplefilter("ignore", simnode.SimnodeWarning)
    for summary in summaries:
        is_stopped = '"interrupted": true' in summary.read_text()
        result = pickle.loads(pickle.dumps(simnode.load(summary.parent, partial=is_stopped)))
        assert result.model in result._repr_html_()
        assert isinstance(result.units, dict)
        if isinstance(result, simnode.RunResult):
            assert "name" in result.series
            continue
        assert len(result.runs) == len(result.tidy) == result.run_count
        means = result.tidy.groupby("point")[result.outputs[0]].mean()
        assert means.tolist() == pytest.approx(result.mean(result.outputs[0]))
    assert simnode.load("5e4d374/rank/store").digest == "9095a5ac59e074b5"
    assert "missing" not in simnode.load("b6332ff/sweep/begun").points

    unpacked(STORED / "b6332ff/queue.tar.zst")
    for where, message in {
        "queue/run": "has not finished.*simnode resume",
        "queue/out": "is the output of a run that has not finished",
        "queue/archive": "an archive with checkpoints but no results",
        "queue/run.zip": "`simnode resume` a checkpoint",
        "sweep/parts": "not merged.*simnode sweep merge",
    }.items():
        with pytest.raises(simnode.UsageError, match=message):
            simnode.load(f"b6332ff/{where}")


def test_a_stopped_run_is_loaded_only_on_request():
    def interrupt(progress):
        if progress.now_s > 0:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        simnode.run(STUDY, out="out", flags=["--pace=300"], progress=interrupt)
    with pytest.raises(simnode.UsageError, match=r"was stopped at .* partial=True"):
        simnode.load("out")
    assert 0 < simnode.load("out", partial=True).end_time_s < 3600


def test_a_sweep_that_has_failed_says_so():
    with pytest.raises(simnode.RunError):
        simnode.sweep(STUDY, params={"fails": True}, replications=2, out="out")
    with pytest.raises(simnode.UsageError, match=r"ended early.*failed.csv"):
        simnode.load("out")


def test_wrong_places_and_damaged_files_are_named():
    simnode.run(STUDY, out="out")
    Path("empty").mkdir()
    Path("other.json").write_text("[1]")
    shutil.copytree("out", "cut")
    Path("cut/summary.json").write_text('{"model": ')
    for where, message in {
        "nowhere": "does not exist.*cluster=",
        "s3://bucket/run": "not on this machine",
        "empty": "has no summary.json",
        "other.json": "is not the summary of a run or sweep",
        "cut": "summary.json is damaged",
        ".": "load one of .*cut, .*out",
    }.items():
        with pytest.raises(simnode.UsageError, match=message):
            simnode.load(where)

    Path("out/log.csv").unlink()
    Path("out/timeline.csv").write_text("time_s,x\n0,1\n2")
    loaded = simnode.load("out")
    for name, message in ("log", "log.csv is missing"), ("timeline", "timeline.csv is damaged"):
        with pytest.raises(simnode.SimnodeError, match=message):
            loaded.tables[name]


def test_an_error_of_the_client_names_arguments():
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{closed.getsockname()[1]}"
        with pytest.raises(simnode.UsageError, match="cert= and key= need ca="):
            simnode.load("job-1", cluster=address, cert="client.pem")
        with pytest.raises(simnode.SimnodeError, match="with cluster= or"):
            simnode.load("job-1", cluster=address)
