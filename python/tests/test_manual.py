import re
from pathlib import Path

import pytest

PACKAGE = Path(__file__).resolve().parent.parent


@pytest.mark.parametrize("page", ["README.md", "../docs/tutorials/python.md"])
def test_the_examples_of_the_manual_run(page):
    if not (PACKAGE / page).exists():
        pytest.skip("an sdist has no docs")
    text = (PACKAGE / page).read_text(encoding="utf-8")
    examples = re.findall(r"```python\n(.*?)```", text, re.DOTALL)
    assert examples
    for example in examples:
        exec(example, {})
