"""Gives the program a scenario that is a path, a built-in name or a dict."""

from __future__ import annotations

import contextlib
import os
import re
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import TypeAlias

from ._errors import UsageError
from ._inputs import InputsFile
from ._values import yaml_text

Scenario: TypeAlias = "str | os.PathLike[str] | Mapping[str, object]"


@dataclass(frozen=True)
class ScenarioFile:
    """A scenario as the program takes it."""

    argument: str
    inputs: InputsFile | None
    temporary: bool = False

    def tidy(self, message: str) -> str:
        """Return a message of the program without places in a file that the user never saw."""
        if self.inputs:
            message = self.inputs.tidy(message)
        if not self.temporary:
            return message
        return re.sub(re.escape(self.argument) + r"(:\d+:\d+)?", "scenario", message)


@contextlib.contextmanager
def scenario_file(scenario: Scenario, inputs: InputsFile | None = None) -> Iterator[ScenarioFile]:
    """Yield the scenario's name for the command line. A dict is a file until the block ends."""
    if isinstance(scenario, str | os.PathLike):
        yield ScenarioFile(os.path.expanduser(scenario), inputs)
        return
    if not isinstance(scenario, Mapping):
        kind = type(scenario).__name__
        raise UsageError(f"a scenario is a path, a built-in name or a dict, not a {kind}")
    text = yaml_text(scenario)
    # Paths in a scenario are relative to its file, and those in a dict to the working directory.
    try:
        descriptor, path = tempfile.mkstemp(".yaml", ".simnode-", os.curdir)
        argument = os.path.basename(path)
    except OSError:
        descriptor, path = tempfile.mkstemp(".yaml", "simnode-")
        argument = path
    try:
        with open(descriptor, "w", encoding="utf-8") as file:
            file.write(text + "\n")
        yield ScenarioFile(argument, inputs, temporary=True)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(path)
