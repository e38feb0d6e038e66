import re
import textwrap
from pathlib import Path

import pytest

GUIDE = Path(__file__).resolve().parents[2] / "docs/guides/optimisation.md"


def test_the_examples_of_the_guide_print_what_it_shows(capsys):
    if not GUIDE.exists():
        pytest.skip("an sdist has no docs")
    text = GUIDE.read_text(encoding="utf-8")
    examples = re.findall(r"```python\n(.*?)```\n\n((?: {4}[^\n]*\n)+)", text, re.DOTALL)
    assert len(examples) == text.count("```python") > 0
    for example, shown in examples:
        exec(example, {})
        assert capsys.readouterr().out == textwrap.dedent(shown)
