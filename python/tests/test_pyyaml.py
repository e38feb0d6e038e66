import datetime
import re
import textwrap
from pathlib import Path

import pytest
import yaml

import simnode
from simnode import _pyyaml
from simnode._values import yaml_text

ROOT = Path(__file__).resolve().parents[2]
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

EVERY_KIND = """
model: platforms
start: 2024-06-01T08:00:00Z
end: 2024-06-02
params: {many: 1e3, limit: .inf, mode: off, small: 1.0e-9}
record: {level: off, report: no}
tables: {share: {rows: {1: 0.50, 2: 1}}}
templates:
  a: &first
    rules:
      - {on: start, once: on, if: 'params.mode == "off"', do: "count(n, params.many * share(1))"}
      - {every: 1 h, if: params.small < params.limit, do: "observe(x, uniform(0, 1))"}
  b: {<<: *first, strength: 2}
platforms: [{template: a}, {template: b, count: 2}]
"""


def test_a_scenario_that_pyyaml_has_read_or_written_runs_as_its_file():
    Path("s.yaml").write_text(EVERY_KIND)
    read = yaml.safe_load(EVERY_KIND)
    # In a file that has been written back, nothing tells the text false from the word off.
    dumped = read | {"params": read["params"] | {"mode": "off"}}
    Path("dumped.yaml").write_text(yaml.safe_dump(dumped, sort_keys=False))
    assert "- true: start" in Path("dumped.yaml").read_text()
    right = simnode.run("s.yaml")
    assert right.results["n"] == 1500
    for scenario in read, "dumped.yaml":
        result = simnode.run(scenario)
        assert (result.digest, result.results) == (right.digest, right.results)
        assert not result.tables


def as_the_program_reads(text):
    """Return the tree of a document, in which every single value is a text."""

    def tree(node):
        if isinstance(node, yaml.SequenceNode):
            return [tree(each) for each in node.value]
        if isinstance(node, yaml.MappingNode):
            yaml.SafeLoader("").flatten_mapping(node)
            return list({key.value: tree(value) for key, value in node.value}.items())
        if re.fullmatch(r"\d{4}-\d\d-\d\dT[\d:]+(Z|\+00:00)", node.value):
            return datetime.datetime.fromisoformat(node.value.replace("Z", "+00:00"))
        return None if node.tag.endswith(":null") else node.value

    return tree(yaml.compose(text, LOADER))


def test_pyyaml_changes_nothing_in_the_built_in_scenarios_and_the_manual():
    if not (ROOT / "docs").exists():
        pytest.skip("an sdist has no docs")
    texts = [file.read_text(encoding="utf-8") for file in ROOT.glob("scenarios/**/*.yaml")]
    for page in ROOT.glob("docs/**/*.md"):
        blocks = re.findall(r"```yaml\n(.*?)```", page.read_text(encoding="utf-8"), re.DOTALL)
        texts += map(textwrap.dedent, blocks)
    assert len(texts) > 150
    for text in texts:
        read = yaml.load(text, LOADER)
        assert as_the_program_reads(yaml_text(read)) == as_the_program_reads(text)
        assert not _pyyaml.doubts(read)


def with_template(template, more=""):
    return yaml.safe_load(
        f"{{model: platforms, end: 1 d, templates: {{a: {template}}}, "
        f"platforms: [{{template: a}}], {more}}}"
    )


@pytest.mark.parametrize(
    ("rule", "more", "explanation"),
    [
        ("at: 2024-01-01 12:30, after: 12:30", "", r"\.after: PyYAML reads 12:30 as 750"),
        ("at: params.opens", "params: {opens: 12:30:00}", "opens: PyYAML reads 12:30:00 as 45000"),
        ("on: off", "", "on: PyYAML reads off and no as False"),
    ],
)
def test_a_refusal_says_what_pyyaml_has_lost(rule, more, explanation):
    with pytest.raises(simnode.UsageError, match=f"{explanation}.*put it in quotes"):
        simnode.run(with_template(f"{{rules: [{{{rule}, do: count(n)}}]}}", more))


def test_a_file_whose_keys_pyyaml_has_sorted_is_explained():
    template = "{vars: {z: 1, a: z + 1}, rules: [{on: start, do: count(n)}]}"
    Path("sorted.yaml").write_text(yaml.safe_dump(with_template(template)))
    with pytest.raises(simnode.UsageError, match=r"PyYAML.*sort_keys=False"):
        simnode.run("sorted.yaml")


def test_other_refusals_do_not_blame_pyyaml():
    with pytest.raises(simnode.UsageError) as caught:
        simnode.run(with_template("{rules: [{on: strat, do: count(n)}]}", "params: {n2: 750}"))
    assert "PyYAML" not in str(caught.value)


def test_a_text_that_has_become_a_bool_is_warned_of():
    with pytest.warns(simnode.SimnodeWarning, match="a.status: PyYAML reads off and no as False"):
        simnode.run(with_template("{status: off}"))


def rota(repeat, *keys):
    rows = ", ".join(f"{key}: {i}" for i, key in enumerate(keys))
    rules = "{rules: [{every: 1 h, do: 'observe(x, rota(now))'}]}"
    return with_template(rules, f"tables: {{rota: {{repeat: {repeat}, rows: {{{rows}}}}}}}")


@pytest.mark.parametrize("keys", [("8:00", "20:30"), ("06:00", "14:00"), ("8:00:00", "20:00:01")])
def test_the_keys_of_a_daily_table_are_times_of_day(keys):
    quoted = simnode.run(rota("1 d", *map(repr, keys)))
    assert simnode.run(rota("1 d", *keys)).results == quoted.results


@pytest.mark.parametrize(("repeat", "last"), [("12 h", "9:00"), ("1 d", "20:00:00")])
def test_keys_that_could_be_seconds_are_explained(repeat, last):
    with pytest.raises(simnode.UsageError, match=r"PyYAML reads 8:00 as 480.*put it in quotes"):
        simnode.run(rota(repeat, "8:00", last))
