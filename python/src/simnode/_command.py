"""Runs a command of the program to completion, and returns its JSON summary."""

from __future__ import annotations

import collections
import dataclasses
import json
import logging
import os
import sys
import tempfile
import warnings
from collections.abc import Sequence
from pathlib import Path
from subprocess import PIPE
from typing import Any

from ._errors import RunError, SimnodeWarning, UsageError, exit_error
from ._inputs import Frames
from ._program import Child, StrPath, find_program
from ._progress import Display, Progress
from ._scenario import Scenario, ScenarioFile, with_file
from ._tables import Table
from ._values import scalar_text

_log = logging.getLogger("simnode")

# A model may print too, so the summary is found by its first key.
_SUMMARY_START = '{\n  "scenario": '
# The number of lines of standard error that an exception carries.
_KEPT_LINES = 400


def flags_of(**values: object) -> list[str]:
    """Return a flag for each value that is not None, and for each element of a list."""
    return [
        f"--{name.replace('_', '-')}={scalar_text(each)}"
        for name, value in values.items()
        for each in (value if isinstance(value, list) else [value])
        if each is not None
    ]


def local_path(argument: str, path: StrPath) -> Path:
    """Return an argument that names a local file or directory as an absolute path."""
    text = os.fspath(path)
    if not text or "://" in text:
        raise UsageError(f"{argument}= takes a path on this machine, not {text!r}")
    return Path(os.path.abspath(os.path.expanduser(text)))


def inputs_file(inputs: StrPath | Table | None, frames: Frames) -> Path | None:
    """Return the path of the argument `inputs`, which is written if it is a table."""
    if isinstance(inputs, str | os.PathLike):
        return local_path("inputs", inputs)
    return None if inputs is None else frames.write(inputs, "inputs")


def execute(
    program: StrPath | None,
    verb: str,
    scenario: Scenario,
    own_flags: Sequence[str],
    user_flags: Sequence[str],
    display: Display,
    frames: Frames,
) -> dict[str, Any]:
    """Run `program verb scenario`, issue its warnings and return its summary."""
    if isinstance(user_flags, str):
        raise UsageError(f"flags= takes a list, such as {user_flags.split()!r}")
    path = find_program(program)

    def attempt(file: ScenarioFile) -> tuple[ScenarioFile, _Listener, str]:
        command = [path, verb, *user_flags, *own_flags, "--progress-json", "--output=json"]
        if verb == "sweep" and (file.temporary or frames.files):
            command.append("--repeat-as-run")
        command += ["--", file.argument]
        if any("\0" in word for word in command):
            raise UsageError("an argument contains a NUL character")
        # Standard output goes to a file, so that only one pipe needs a reader.
        with tempfile.TemporaryFile() as stdout:
            with Child(command, stdout=stdout, stderr=PIPE) as child:
                listener = _Listener(child, file, display)
                code = listener.follow()
            if code != 0:
                raise exit_error(path, code, "\n".join(listener.lines))
            stdout.seek(0)
            return file, listener, stdout.read().decode(errors="replace")

    file, listener, printed = with_file(scenario, frames, attempt, own_flags)
    for line in listener.lines:
        _pass_on(line)
    summary = _summary(path, printed)
    summary["warnings"] = [file.tidy(text) for text in summary.get("warnings", [])]
    for detail in summary.get("warning_details", []):
        detail["text"] = file.tidy(detail["text"])
    for text in summary["warnings"]:
        warnings.warn(text, SimnodeWarning, stacklevel=3)
    return summary


def _summary(program: str, printed: str) -> dict[str, Any]:
    before, start, rest = printed.rpartition(_SUMMARY_START)
    try:
        summary: dict[str, Any]
        summary, end = json.JSONDecoder().raw_decode(start + rest)
        if not start:
            raise ValueError
    except ValueError:
        message = f"{program} printed no summary: is it simnode, or a program built on cli.Main?"
        raise RunError(message, 0) from None
    print(before + (start + rest)[end:].lstrip("\n"), end="")
    return summary


def _pass_on(line: str) -> None:
    if not line.startswith("warning: "):  # The summary has the warnings too.
        print(line, file=sys.stderr)


class _Listener:
    """Sorts the program's standard error into progress, notices and plain lines."""

    def __init__(self, child: Child, file: ScenarioFile, display: Display) -> None:
        self._child, self._file, self._display = child, file, display
        self.lines: collections.deque[str] = collections.deque()

    def follow(self) -> int:
        """Return the exit code. On a KeyboardInterrupt, let the program stop cleanly first."""
        try:
            return self._listen()
        except KeyboardInterrupt:
            self._stop()
            raise
        finally:
            self._display.clear()

    def _stop(self) -> None:
        try:
            self._child.interrupt()
            self._display.clear()
            self._display = Display()
            self._listen()
        except KeyboardInterrupt:
            self._child.kill()
        if self.lines:  # They say what was saved.
            _log.warning("%s", "\n".join(self.lines))

    def _listen(self) -> int:
        for data in self._child.process.stderr or ():
            line = data.decode(errors="replace").rstrip("\r\n")
            match _record(line):
                case {"progress": {"done": _, "text": _} as facts}:
                    known = (field.name for field in dataclasses.fields(Progress))
                    self._display.show(Progress(**{k: facts[k] for k in known if k in facts}))
                case {"notice": str(text)} if text.startswith("warning: "):
                    self._keep(text)
                case {"notice": str(text)}:
                    self._display.clear()
                    _log.warning("%s", self._file.tidy(text))
                case _:
                    self._keep(line)
        return self._child.process.wait()

    def _keep(self, line: str) -> None:
        self.lines.append(self._file.tidy(line))
        if len(self.lines) > _KEPT_LINES:
            self._display.clear()
            _pass_on(self.lines.popleft())


def _record(line: str) -> object:
    try:
        return json.loads(line) if line.startswith(('{"progress":', '{"notice":')) else None
    except ValueError:
        return None
