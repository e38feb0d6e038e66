import os

import pytest

from simnode._program import find_program


@pytest.fixture(scope="session", autouse=True)
def program():
    """The absolute path of the program under test, which the variable SIMNODE names."""
    if not os.environ.get("SIMNODE"):
        pytest.exit("set SIMNODE to the program: go build -o simnode ./cmd/simnode", returncode=2)
    os.environ["SIMNODE"] = find_program()
    return os.environ["SIMNODE"]


@pytest.fixture(autouse=True)
def _own_directory(program, tmp_path, monkeypatch):
    """Runs each test in an empty directory, since local files shadow built-in scenarios."""
    monkeypatch.chdir(tmp_path)
