"""Gives the program a scenario that is a path, a built-in name or a dict."""

from __future__ import annotations

import contextlib
import os
import re
import tempfile
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import TypeAlias, TypeVar

from ._errors import UsageError
from ._inputs import Frames
from ._values import yaml_text

Scenario: TypeAlias = "str | os.PathLike[str] | Mapping[str, object]"
_T = TypeVar("_T")
_OTHER_TYPE = re.compile(r"[-+]?\.?\d[\d_.,]*(e[-+]?\d+)?|true|false", re.IGNORECASE)


@dataclass(frozen=True)
class ScenarioFile:
    """A scenario as the program takes it."""

    argument: str
    frames: Frames
    temporary: bool = False

    def tidy(self, message: str) -> str:
        """Return a message of the program without places in a file that the user never saw."""
        for file in self.frames.files:
            message = file.tidy(message)
        if not self.temporary:
            return message
        return re.sub(re.escape(self.argument) + r"(:\d+:\d+)?", "scenario", message)


def with_file(scenario: Scenario, frames: Frames, use: Callable[[ScenarioFile], _T]) -> _T:
    """Call `use` with the scenario's file.

    A text such as "007" or "true" among the params of a dict stays a text, unless the scenario is
    then refused. The text is a number or bool in that case, as it would be in a file.
    """
    readings = [scenario]
    if isinstance(scenario, Mapping):
        readings = [plain := frames.replace(scenario)]
        if isinstance(params := plain.get("params"), dict) and (texts := _ambiguous(params)):
            readings.insert(0, {**plain, "params": params | texts})
    refusals = []
    for reading in readings:
        try:
            with _scenario_file(reading, frames) as file:
                return use(file)
        except UsageError as error:
            refusals.append(error)
    try:
        raise refusals[0]
    finally:
        refusals.clear()  # A cycle with the traceback would keep the simulation's process.


def _ambiguous(params: Mapping[str, object]) -> dict[str, object]:
    texts = {name: value for name, value in params.items() if isinstance(value, str)}
    return {name: {"text": text} for name, text in texts.items() if _OTHER_TYPE.fullmatch(text)}


@contextlib.contextmanager
def _scenario_file(scenario: Scenario, frames: Frames) -> Iterator[ScenarioFile]:
    """Yield the scenario's name for the command line. A dict is a file until the block ends."""
    if isinstance(scenario, str | os.PathLike):
        yield ScenarioFile(os.path.expanduser(scenario), frames)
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
        yield ScenarioFile(argument, frames, temporary=True)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(path)
