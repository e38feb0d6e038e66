import datetime
import functools
import gc
import json
import os
import pickle
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pandas as pd
import pytest
from test_cleanup import wait_removed

import simnode


def test_a_run_equals_that_of_the_command_line(program):
    command = "run queue-mm1 --seed 7 --end 1h --set params.service=800ms --out o -o json"
    want = json.loads(subprocess.check_output([program, *command.split()]))
    got = simnode.run(
        "queue-mm1",
        seed=np.int64(7),
        end=3600,
        params={"service": datetime.timedelta(seconds=0.8)},
        regions=3,
        workers=2,
    )
    assert (got.digest, got.results, got.events) == (
        want["digest"],
        want["results"],
        want["events"],
    )
    assert (got.model, got.seed, got.end_time_s, got.summary["regions"]) == ("queue", 7, 3600, 3)
    for name in "timeline", "series":
        file = pd.read_csv(f"o/{name}.csv", float_precision="round_trip")
        pd.testing.assert_frame_equal(
            getattr(got, name).select_dtypes("number"),
            file.select_dtypes("number"),
            check_dtype=False,
            check_exact=True,
        )


def test_nodes_give_the_same_digest():
    assert simnode.run("queue-mm1", nodes=2).digest == simnode.run("queue-mm1").digest


def test_a_dict_reads_files_of_the_working_directory_and_leaves_none():
    Path("stations.csv").write_text("name,service,arrival_rate\n=a,1s,1Hz\n007,1s,1Hz\n")
    Path("-s.yaml").write_text("model: queue\nend: 1 h\nparams: {stations: stations.csv}\n")
    result = simnode.run({"model": "queue", "end": "1 h", "params": {"stations": "stations.csv"}})
    assert result.digest == simnode.run(Path("-s.yaml")).digest
    assert {"=a", "007"} <= set(result.tables["series.labels"]["label"])
    assert sorted(os.listdir()) == ["-s.yaml", "stations.csv"]


def test_errors_carry_the_message_and_the_exit_code(monkeypatch):
    Path("temporary").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", os.path.abspath("temporary"))
    with pytest.raises(simnode.UsageError, match=r"(?s)params\.server.*servers") as caught:
        simnode.run("queue-mm1", params={"server": 2})
    assert caught.value.exit_code == pickle.loads(pickle.dumps(caught.value)).exit_code == 2
    with pytest.raises(simnode.UsageError, match=r"^scenario: params\.servers"):
        simnode.run({"model": "queue", "end": "1 h", "params": {"servers": 0}})
    with pytest.raises(simnode.UsageError, match="resume=True needs data="):
        simnode.run("queue-mm1", resume=True)
    assert os.listdir() == ["temporary"]
    assert os.listdir("temporary") == []


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"scenario": 3}, "a scenario must be a path"),
        ({"set": ["a=1"]}, "set= takes a dict"),
        ({"out": "s3://bucket/a"}, "a path on this machine"),
        ({"flags": "--pace 1"}, "flags= takes a list"),
        ({"progress": "yes"}, "progress= takes"),
        ({"end": "1\0"}, "NUL"),
        ({"inputs": [1]}, "inputs= takes"),
    ],
)
def test_bad_arguments_are_refused_by_name(arguments, message):
    with pytest.raises(simnode.UsageError, match=message):
        simnode.run(**{"scenario": "queue-mm1", **arguments})


def test_warnings_are_issued_once_at_the_caller(capfd, caplog):
    with pytest.warns(simnode.SimnodeWarning, match="params.warmup") as issued:
        result = simnode.run("queue-mm1", end=60)
    assert [str(w.message) for w in issued] == result.warnings
    assert issued[0].filename == __file__
    assert capfd.readouterr() == ("", "")
    assert not caplog.records


def test_the_temporary_directory_lasts_as_long_as_the_tables():
    result = simnode.run("queue-mm1")
    out, tables = result.out, result.tables
    copy = pickle.loads(pickle.dumps(simnode.run("queue-mm1")))
    del result
    gc.collect()
    assert tables["series"].equals(copy.series)
    del tables
    gc.collect()
    wait_removed(out.parent)


def test_a_table_that_a_later_run_has_replaced_is_not_read():
    first = simnode.run("queue-mm1", out="o")
    simnode.run("queue-mm1", out="o", seed=2)
    with pytest.raises(simnode.SimnodeError, match="was replaced"):
        first.tables["series"]


def test_without_recording_there_are_results_but_no_tables():
    result = simnode.run("queue-mm1", record="off")
    assert result.results["visits"] > 0
    with pytest.raises(KeyError, match="no table 'series'"):
        result.tables["series"]


def test_tables_are_arrays_without_pandas(monkeypatch):
    monkeypatch.setitem(sys.modules, "pandas", None)
    events = (result := simnode.run("rescue", record="raw")).tables["events"]
    assert isinstance(events, dict)
    assert events["time_ns"].dtype == np.int64
    assert len(events["kind"]) == result.events


def test_tables_in_parquet_equal_those_in_csv():
    csv, parquet = (
        simnode.run("rescue", record="raw", set={"record.formats": [name]}).tables["events"]
        for name in ("csv", "parquet")
    )
    pd.testing.assert_frame_equal(csv, parquet, check_dtype=False)


def test_an_interrupted_run_is_saved_and_resumes_to_the_same_result(caplog):
    def interrupt(progress):
        if progress.now_s > 0:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        simnode.run("queue-mm1", data="d", flags=["--pace", "100"], progress=interrupt)
    assert "checkpoint 1" in caplog.text
    whole = simnode.run("queue-mm1")
    for _ in "resumed", "finished already":
        result = simnode.run("queue-mm1", data="d", resume=True, flags=["--pace", "none"])
        assert result.digest == whole.digest
        assert result.timeline.equals(whole.timeline)


def test_the_notebook_view_begins_with_the_answers():
    title = {"title": "<b>Served", "unit": "people", "doc": "So many.", "rank": 1}
    result = simnode.run({"model": "queue", "end": "1 h", "titles": {"visits": title}})
    cells = ["&lt;b&gt;Served", result.results["visits"], "people", "So many.", "visits"]
    assert "<tbody><tr>" + "".join(f"<td>{cell}</td>" for cell in cells) in result._repr_html_()


def test_the_notebook_view_escapes_text():
    Path("<b>.yaml").write_text("model: queue\nend: 1 s\n")
    with pytest.warns(simnode.SimnodeWarning):
        result = simnode.run("<b>.yaml", params={"warmup": "1 h"})
    result.results["<i>"] = {"x": "<script>"}
    result.warnings.append("<img>")
    page = result._repr_html_()
    assert result.digest in page
    assert "<td>&lt;i&gt;.x</td><td>&lt;script&gt;</td>" in page
    assert "<td>&lt;img&gt;</td>" in page


def test_a_report_outlasts_its_result():
    for call in simnode.run, functools.partial(simnode.sweep, replications=2):
        report = call("queue-mm1", end="20 min").report
        gc.collect()
        assert re.search(r"Share who had to wait.{0,200}?\d %", report.read_text(), re.DOTALL)


def test_the_flag_for_no_progress_is_accepted():
    assert simnode.run("queue-mm1", end="20 min", flags=["--no-progress"]).events


@pytest.mark.parametrize(
    ("call", "arguments", "message"),
    [
        (simnode.run, {"params": {"server": 2}}, "^params.server: "),
        (simnode.run, {"set": {"recrod": 2}}, "^set=: recrod: "),
        (simnode.run, {"set": {"a..b": 2}}, "as in set={"),
        (simnode.sweep, {"from_": "nowhere"}, "passed to data="),
        (simnode.run, {"end": "soon"}, "^end=: "),
        (simnode.run, {"regions": -1}, "regions="),
        (simnode.run, {"record": "much"}, "record="),
        (simnode.Simulation, {"params": {"server": 2}}, "^params.server: "),
        (simnode.sweep, {"vary": {"server": [1]}}, "^vary=: "),
        (simnode.sweep, {"replications": -1}, "replications="),
        (simnode.sweep, {"vary": {"servers": [1]}, "params": {"servers": 2}}, "with vary={'param"),
    ],
)
def test_an_error_names_arguments_and_no_flags(call, arguments, message):
    with pytest.raises(simnode.UsageError, match=message) as caught:
        call("queue-mm1", **arguments)
    assert "--" not in caught.value.message.removesuffix("--help")


def test_a_value_that_looks_like_a_flag_stays_in_an_error():
    with pytest.raises(simnode.UsageError, match=r'^params.servers: .*"--set"'):
        simnode.run("queue-mm1", params={"servers": "--set"})


def test_a_later_end_continues_a_stored_run():
    simnode.run("queue-mm1", end="20 min", data="data")
    longer = simnode.run("queue-mm1", end="40 min", data="data", resume=True)
    want = simnode.run("queue-mm1", end="40 min")
    assert (longer.end_time_s, longer.digest, longer.results) == (2400, want.digest, want.results)
    assert longer.digest in longer.report.read_text(encoding="utf-8")
