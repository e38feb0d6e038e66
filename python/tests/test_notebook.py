"""What a notebook shows for a result, and the example notebook in a real kernel."""

import base64
import html
import itertools
import json
import math
import pickle
import re
import shutil
import sys
from pathlib import Path
from xml.etree import ElementTree

import nbclient
import nbformat
import pytest
from jupyter_client.kernelspec import KernelSpecManager
from jupyter_client.manager import AsyncKernelManager
from test_cleanup import wait_removed

import simnode

EXAMPLES = Path(__file__).resolve().parent.parent / "examples"
# Calls an hour, minutes of handling and the wage of each team in staffing.yaml.
TEAMS = {
    "sales": (40, 3, 24),
    "billing": (70, 2, 20),
    "support": (35, 6, 28),
    "claims": (15, 8, 38),
}


def answers(page):
    """Returns the values of the answers before the fold, by their titles."""
    rows = re.findall(r"<tr><td[^>]*>([^<]*)</td><td[^>]*><b>([^<]*)</b>", before_fold(page))
    return {html.unescape(title): html.unescape(value) for title, value in rows}


def before_fold(page):
    return page.partition("<details>")[0]


def drawings(page):
    """Returns the texts in each image, which must be a well-formed SVG document."""
    images = re.findall(r'<img src="data:image/svg\+xml;base64,([^"]*)"', before_fold(page))
    roots = [ElementTree.fromstring(base64.b64decode(image)) for image in images]
    return [[text.text for text in root.iter("{http://www.w3.org/2000/svg}text")] for root in roots]


def assert_keeps_to_itself(page):
    assert not re.search(r"<(script|style|svg|link|h\d)\b|<[^>]* id=", page)
    assert len(page) < 450_000


def test_a_run_shows_the_answers_and_the_first_plots_of_its_report():
    result = simnode.run("emergency", end="14 d")
    page, report = result._repr_html_(), result.report.read_text(encoding="utf-8")
    given = re.findall(r"<dt>(.*?)</dt><dd>(.*?)</dd>", report.partition("<details")[0])
    assert list(answers(page).items()) == given
    assert given[0][0] == "Treated within four hours"
    assert given[0][1].endswith(" %")
    assert page.index("Treated within four hours") < page.index("<img")
    plots = re.findall(r"<svg.*?</svg>", html.unescape(report), re.DOTALL)
    labels = [re.findall(r"<text[^>]*>([^<]+)", plot) for plot in plots[:2]]
    assert [len(each) > 5 for each in labels] == [True, True]
    assert drawings(page) == labels
    assert_keeps_to_itself(page)


def test_an_earlier_report_stands_whole_in_the_fold_if_it_fits():
    result = simnode.run("queue-mm1", out="out")
    assert "<iframe" not in result._repr_html_()
    earlier = result.report.read_bytes().partition(b"<!--simnode opening")[0]
    result.report.write_bytes(earlier)
    framed = re.search(r'<details>.*<iframe sandbox="" [^>]*srcdoc="([^"]*)"', result._repr_html_())
    assert html.unescape(framed[1]) == earlier.decode()
    result.report.write_bytes(earlier + b" " * 400_000)
    assert "<iframe" not in result._repr_html_()
    assert "attribute report" in result._repr_html_()


@pytest.mark.parametrize("loss", ["not recorded", "deleted", "taken by another run"])
def test_a_run_without_its_report_still_shows_its_answers(loss):
    expected = answers(simnode.run("emergency", end="9 d")._repr_html_())
    record = "off" if loss == "not recorded" else None
    result = simnode.run("emergency", end="9 d", out="out", record=record)
    if loss == "deleted":
        shutil.rmtree("out")
    if loss == "taken by another run":
        assert simnode.run("emergency", end="9 d", out="out", seed=2).report.exists()
    assert answers(result._repr_html_()) == expected


@pytest.mark.parametrize("vary", [{}, {"traffic": [0.5, 0.8]}])
def test_a_sweep_shows_its_answers_with_intervals_also_without_its_report(vary):
    result = simnode.sweep("queue-mm1", vary, replications=10, end="30 min", out="out")
    page = result._repr_html_()
    assert drawings(page)
    assert_keeps_to_itself(page)
    shutil.rmtree("out")
    wait = result.summary["points"][0]["outputs"]["wait_s"]
    for shown in page, result._repr_html_():
        first = before_fold(shown).partition("Mean wait")[2]
        estimates = re.findall(r"([\d.]+)(?: s| best)?(?: |<br>)\[([\d.]+), ([\d.]+)\]", first)
        numbers = [[float(number) for number in each] for each in estimates[:2]]
        assert pytest.approx([wait["mean"], *wait["interval"]], abs=0.05) in numbers


def test_the_texts_of_a_scenario_stay_texts():
    text = "</figure><i>$a$ & b"
    title = {"title": text, "unit": text, "doc": text, "rank": 1}
    titles = {"visits": title, "series.in_system": text}
    scenario = {"model": "queue", "title": text, "end": "30 min", "titles": titles}
    for result in simnode.run(scenario), simnode.sweep(scenario, replications=10):
        page = result._repr_html_()
        assert text in answers(page)[text]
        assert "<i>" not in page
        assert drawings(page)


SHOP = {
    "model": "platforms",
    "end": "1 h",
    "templates": {"a": {"rules": [{"every": "1 min", "do": "count(n)"}]}},
    "platforms": [{"template": "a"}],
}


@pytest.mark.parametrize("title", [None, "Tills", "Tills: 'two' é"])
def test_a_pickled_result_keeps_its_heading_and_says_why_it_has_no_report(title):
    Path("corner.yaml").write_text(json.dumps(SHOP | ({"title": title} if title else {})))
    copy = pickle.loads(pickle.dumps(simnode.run("corner.yaml")))
    wait_removed(vars(copy)["out"])
    assert (title or "corner") in html.unescape(before_fold(copy._repr_html_()))
    with pytest.raises(simnode.SimnodeError, match=r"pickled copy.*pass out="):
        _ = copy.report


def test_the_hidden_file_of_a_dict_is_not_shown():
    late, at_once = simnode.run(SHOP), simnode.run(SHOP, out="out")
    for result in late, at_once, simnode.sweep(SHOP, replications=2, workers=1):
        report = result.report.read_text(encoding="utf-8")
        assert "platforms" in before_fold(result._repr_html_())
        assert ".simnode-" not in report.replace("<wbr>", "") + result._repr_html_()


def test_a_share_is_a_percentage_because_the_summary_says_so():
    titles = {"lost": {"title": "Share lost"}}
    scenario = SHOP | {"results": {"lost": "1 / 8"}, "titles": titles}
    for result in simnode.run(scenario, out="a"), simnode.sweep(scenario, replications=2, out="b"):
        assert answers(result._repr_html_()) == {"Share lost": "12.5 %"}
        result.report.unlink()
        assert answers(result._repr_html_()) == {"Share lost": "12.5 %"}
        del result.summary["shown_units"]
        assert answers(result._repr_html_()) == {"Share lost": "0.125"}


def test_a_sweep_shows_its_table_of_decision():
    vary = {"traffic": [0.2, 0.8]}
    settings = {"sweep.baseline": 0, "titles.wait_s.better": "lower"}
    result = simnode.sweep("queue-mm1", vary, replications=5, end="30 min", set=settings)
    above, _, table = before_fold(result._repr_html_()).partition("<th>Alternative</th>")
    assert result.conclusion.startswith("“traffic = 0.2” is the best in ")
    assert f"<b>{result.conclusion}</b>" in above
    assert "<br>lower is better</th>" in table
    assert re.search(r"<td>traffic = 0.2<br>\(baseline\)</td><td>[\d.]+ best<br>", table)
    assert re.search("<td>traffic = 0.8</td><td>([^<]*<br>){3}higher</td>", table)


def test_a_cost_that_follows_from_params_is_exact():
    results = {"cost": "params.n * 1200", "never": "1 if end < 0 s else 0"}
    scenario = SHOP | {"params": {"n": 1}, "results": results, "streams": "stable"}
    settings = {"titles.cost.better": "lower"}
    result = simnode.sweep(scenario, {"n": [1, 2]}, replications=2, workers=1, set=settings)
    outputs = result.summary["points"][0]["outputs"]
    assert "nonzero_share_high" in outputs["never"]
    assert "nonzero_share_high" not in outputs["cost"]
    assert "<td>1,200 best</td>" in result._repr_html_()


def test_a_warning_stands_once_and_at_its_row():
    scenario = SHOP | {"params": {"n": 1}, "results": {"ratio": "1 / params.n"}}
    with pytest.warns(simnode.SimnodeWarning, match="not-finite"):
        result = simnode.sweep(scenario, {"n": [0, 1]}, replications=2, workers=1)
    page = before_fold(result._repr_html_())
    assert re.search("<td>n = 0</td>.*<td colspan[^>]*>Warning: Ratio is .*<td>n = 1</td>", page)
    assert page.count("[not-finite: ratio]") == 1


def erlang_late(agents, calls, minutes):
    """Returns the share of a team's calls that wait for more than 20 s, by Erlang's C formula."""
    load = calls * minutes / 60
    queued = load**agents / math.factorial(agents) * agents / (agents - load)
    waits = queued / (queued + sum(load**k / math.factorial(k) for k in range(agents)))
    return waits * math.exp(-(agents - load) * 20 / (60 * minutes))


def erlang_staffings():
    """Yields the wages, the percentage of late calls and the agents of each stable staffing."""
    all_calls = sum(calls for calls, _, _ in TEAMS.values())
    keeping_up = [range(calls * minutes // 60 + 1, 13) for calls, minutes, _ in TEAMS.values()]
    for counts in itertools.product(*keeping_up):
        teams = list(zip(counts, TEAMS.values(), strict=True))
        wages = sum(agents * wage for agents, (_, _, wage) in teams)
        late = sum(calls * erlang_late(agents, calls, time) for agents, (calls, time, _) in teams)
        yield wages, 100 * late / all_calls, dict(zip(TEAMS, counts, strict=True))


def execute(notebook):
    """Runs a notebook in a kernel of this Python, and returns its cells' outputs by their ids."""
    spec = Path("kernels/python3/kernel.json")
    spec.parent.mkdir(parents=True)
    command = [sys.executable, "-m", "ipykernel_launcher", "-f", "{connection_file}"]
    own = {"IPYTHONDIR": str(Path("ipython").resolve())}
    spec.write_text(json.dumps({"argv": command, "env": own, "language": "python"}))
    specs = KernelSpecManager(kernel_dirs=["kernels"])
    kernel = AsyncKernelManager(kernel_spec_manager=specs, ip="127.0.0.1")
    client = nbclient.NotebookClient(notebook, km=kernel, timeout=600, startup_timeout=300)
    client.execute(cleanup_kc=True)
    return {cell.id: cell.outputs for cell in notebook.cells if cell.cell_type == "code"}


def test_the_example_finds_the_staffing_that_erlangs_formula_gives():
    staffings = list(erlang_staffings())
    wages, late, best = min((each for each in staffings if each[1] <= 20), key=lambda each: each[0])
    runner_up = min(each[1] for each in staffings if each[0] <= wages and each[2] != best)
    assert (round(late, 1), round(runner_up, 1)) == (18.0, 22.4)  # As the notebook says.

    notebook = nbformat.read(EXAMPLES / "staffing.ipynb", as_version=4)
    assert not any(cell.get("outputs") for cell in notebook.cells)
    shutil.copy(EXAMPLES / "staffing.yaml", ".")
    outputs = execute(notebook)

    def printed(cell):
        return "".join(each.text for each in outputs[cell] if each.get("name") == "stdout")

    assert not [each for each in itertools.chain(*outputs.values()) if each.get("name") == "stderr"]
    assert printed("search") == "The best of 500 runs:\n"
    assert printed("answer") == f"The cheapest staffing: {best}\n"
    run, answer = (outputs[cell][-1].data["text/html"] for cell in ("one-run", "answer"))
    assert list(answers(run)) == ["Calls answered late", "Wages", "Mean wait"]
    assert answers(answer)["Wages"] == f"{wages} euros an hour"
    estimate = re.fullmatch(r"(\S+) % \[(\S+), (\S+)\]", answers(answer)["Calls answered late"])
    mean, low, high = map(float, estimate.groups())
    assert low < mean < high < 20
    assert abs(mean - late) < high - low  # About four standard errors.
    for page in run, answer:
        assert drawings(page)
        assert_keeps_to_itself(page)
