"""Passes a scenario (a path, a built-in name or a dict) to the program."""

from __future__ import annotations

import contextlib
import functools
import glob
import os
import re
import sys
import tempfile
import threading
import time
import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TypeAlias, TypeVar

from . import _pyyaml
from ._errors import SimnodeWarning, UsageError
from ._inputs import Frames
from ._values import yaml_text

if sys.platform != "win32":
    import fcntl

Scenario: TypeAlias = "str | os.PathLike[str] | Mapping[str, object]"
_T = TypeVar("_T")
_OTHER_TYPE = re.compile(r"[-+]?\.?\d[\d_.,/-]*(e[-+]?\d+)?|true|false", re.IGNORECASE)
# By then a program has read its scenario, which matters where a lock does not reach other machines.
_SECONDS_UNTIL_STALE = 60


@dataclass(frozen=True)
class ScenarioFile:
    """A scenario as the program takes it."""

    argument: str
    frames: Frames
    temporary: bool = False

    def tidy(self, message: str) -> str:
        """Return a message of the program without positions in a file that the user never saw."""
        for file in self.frames.files:
            message = file.tidy(message)
        if not self.temporary:
            return message
        return re.sub(re.escape(self.argument) + r"(:\d+:\d+)?", "scenario", message)


def with_file(
    scenario: Scenario, frames: Frames, use: Callable[[ScenarioFile], _T], flags: Sequence[str] = ()
) -> _T:
    """Call `use` with the scenario's file.

    A string such as "007", "555-1234" or "true" in a dict's params declares a text parameter. If
    `flags` set it to numbers, or that makes the scenario invalid, it is read as in a file instead.
    """
    if isinstance(scenario, Mapping):
        scenario = plain = frames.replace(scenario)  # a copy
        _pyyaml.restore_words(plain)
        _pyyaml.restore_times(plain)
        for doubt in _pyyaml.doubts(plain):
            warnings.warn(doubt, SimnodeWarning, stacklevel=4)
        numeric = re.findall(r"params\.(\w+)=\[?-?\d", " ".join(flags))  # Texts are quoted.
        if isinstance(params := plain.get("params"), dict) and (texts := _codes(params, numeric)):
            marked = {**plain, "params": params | texts}
            with contextlib.suppress(UsageError), _scenario_file(marked, frames) as file:
                return use(file)
    try:
        with _scenario_file(scenario, frames) as file:
            return use(file)
    except UsageError as error:
        if lines := _pyyaml.explanations(scenario, error._problems):
            raise UsageError("\n".join([error.message, *lines]), error.exit_code) from None
        raise


def _codes(params: Mapping[str, object], numeric: Sequence[str]) -> dict[str, object]:
    texts = {k: v for k, v in params.items() if isinstance(v, str) and k not in numeric}
    return {name: {"text": text} for name, text in texts.items() if _OTHER_TYPE.fullmatch(text)}


@contextlib.contextmanager
def _scenario_file(scenario: Scenario, frames: Frames) -> Iterator[ScenarioFile]:
    """Yield the scenario's name for the command line. A dict is a file until the block ends."""
    if isinstance(scenario, str | os.PathLike):
        yield ScenarioFile(os.path.expanduser(scenario), frames)
        return
    if not isinstance(scenario, Mapping):
        kind = type(scenario).__name__
        raise UsageError(f"a scenario must be a path, a built-in name or a dict, not a {kind}")
    text = yaml_text(scenario)
    # Paths in a scenario are relative to its file, and those in a dict to the working directory.
    try:
        descriptor, path = _hidden_file()
        argument = os.path.basename(path)
    except OSError:
        descriptor, path = tempfile.mkstemp(".yaml", ".simnode-")
        argument = path
    try:
        with open(descriptor, "w", encoding="utf-8") as file:
            file.write(text + "\n")
            file.flush()
            if sys.platform != "win32":
                with contextlib.suppress(OSError):  # The file system has no locks.
                    fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            yield ScenarioFile(argument, frames, temporary=True)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(path)


def _hidden_file() -> tuple[int, str]:
    """Create a file in the working directory, if possible under the same name as the last time.

    A running program reuses its setup only for a file of the same name, which messages contain.
    """
    _remove_stale_files(os.getcwd())
    path = f".simnode-{threading.get_native_id() & 0xFFFFFFFF:08x}.yaml"
    try:
        return os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL, 0o600), path
    except FileExistsError:
        return tempfile.mkstemp(".yaml", ".simnode-", os.curdir)


@functools.cache
def _remove_stale_files(directory: str) -> None:
    """Remove, once, the hidden files of processes that were killed. One in use is locked."""
    if sys.platform == "win32":
        return
    for name in glob.glob(f".simnode-{'[0-9a-z_]' * 8}.yaml", root_dir=directory):
        path = os.path.join(directory, name)
        with contextlib.suppress(OSError), open(path, "r+b") as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if time.time() - os.stat(path).st_mtime > _SECONDS_UNTIL_STALE:
                os.remove(path)
