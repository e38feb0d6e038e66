"""Runs a command of the program to completion, and returns its JSON summary."""

from __future__ import annotations

import collections
import dataclasses
import json
import logging
import os
import sys
import types
import warnings
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ._errors import RunError, SimnodeWarning, UsageError, exit_error
from ._failure import worded
from ._inputs import Frames
from ._program import Child, StrPath, find_program
from ._progress import Display, Progress
from ._resident import BEGUN_MARK, ENDED_MARK, FAILED_MARK, Pool, Process, pool_of
from ._scenario import Scenario, ScenarioFile, with_file
from ._tables import Table
from ._values import scalar_text

_WARNING_MARK = "warning: "  # A stored mark; see internal/base/diagnosis/marks.go.
# The end of the warning that a repeat differs, which is in no summary; see cli/internal/repeat.
_REPEAT_MARK = " [unrepeatable: as-run.yaml]"
_log = logging.getLogger("simnode")

# A model may print too, so the summary is found by its first key.
_SUMMARY_START = '{\n  "scenario": '
# The number of lines of standard error that an exception carries.
_KEPT_LINES = 400
# The version of the source, which the program reports too. A wheel may have another __version__.
_RELEASE = "1.4.0"
_OTHER_RELEASE = (
    "is of another release than this package, which may be the cause: install the program of "
    "this package's release, or build your model with that release"
)

Unreported = types.SimpleNamespace  # Pickled results of earlier releases name this class.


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
    if "--no-progress" in user_flags:  # The program would refuse it beside --progress-json.
        user_flags, display = [flag for flag in user_flags if flag != "--no-progress"], Display()
    path = find_program(program)
    # These can leave servers, nodes or locks in a process, which therefore must end with them.
    alone = user_flags or any(flag.startswith(("--data=", "--nodes=")) for flag in own_flags)
    pool = None if alone else pool_of(path)

    def attempt(file: ScenarioFile) -> tuple[ScenarioFile, _Outcome]:
        arguments = [verb, "--progress-json", *user_flags, *own_flags, "--output=json"]
        if verb == "sweep" and (file.temporary or frames.files):
            arguments.append("--repeat-as-run")
        arguments += ["--", file.argument]
        if any("\0" in word for word in arguments):
            raise UsageError("an argument contains a NUL character")
        command = _Command(path, arguments, file.tidy, frames.kept is not None)
        outcome = command.perform(display, pool)
        outcome.check(path)
        return file, outcome

    file, outcome = with_file(scenario, frames, attempt, own_flags)
    for line in outcome.lines:
        _pass_on(line)
    summary, printed = _summary(path, outcome.printed)
    print(printed, end="")
    summary["warnings"] = [file.tidy(text) for text in summary.get("warnings", [])]
    summary["warnings"] += [
        line.removeprefix(_WARNING_MARK) for line in outcome.lines if line.endswith(_REPEAT_MARK)
    ]
    for detail in summary.get("warning_details", []):
        detail["text"] = file.tidy(detail["text"])
    for text in summary["warnings"]:
        warnings.warn(text, SimnodeWarning, stacklevel=3)
    return summary


@dataclasses.dataclass
class _Outcome:
    """How a command has ended."""

    code: int
    lines: Sequence[str]
    """The end of its standard error."""
    printed: str
    begun: bool
    """Whether a process that was waiting has acknowledged the command."""
    problems: Sequence[Mapping[str, str]]

    def check(self, program: str) -> None:
        if self.code != 0:
            raise exit_error(program, self.code, "\n".join(self.lines))._about(self.problems)


@dataclasses.dataclass(frozen=True)
class _Command:
    """A command line."""

    program: str
    arguments: Sequence[str]
    tidy: Callable[[str], str]
    keeps_runs: bool = True

    def perform(self, display: Display, pool: Pool | None) -> _Outcome:
        """Perform it in a waiting process of the pool if there is one, or else in a new one."""
        command = [self.program, *self.arguments]
        if pool is None or not _is_unicode([pool.directory, *self.arguments]):
            return self._follow(Process(command, None), display, None)
        if waiting := pool.take():
            request = {"dir": pool.directory, "args": self.arguments}
            outcome = self._follow(waiting, display, pool, request)
            if outcome.begun:
                return outcome
        return self._follow(Process(command, {"program": self.program}), display, pool)

    def _follow(
        self,
        process: Process,
        display: Display,
        pool: Pool | None,
        request: Mapping[str, object] | None = None,
    ) -> _Outcome:
        """Wait for the end of the command, and leave the process to the pool if it may stay."""
        try:
            if request is not None:
                process.ask(request)
            listener = _Listener(process.child, self, display)
            code = listener.follow()
            printed = process.take_printed()
        except BaseException:
            process.child.close()
            raise
        if pool and listener.ending.get("stays") and _is_own_release(listener.ending):
            pool.keep(process)
        else:
            process.child.close()
        return _Outcome(code, listener.lines, printed, listener.begun, listener.problems)


def _is_own_release(said: Mapping[str, Any]) -> bool:
    """Report whether a failure or an ending is from a program of this package's release."""
    return str(said.get("version")).split(".")[:2] == _RELEASE.split(".")[:2]


def _is_unicode(texts: Sequence[str]) -> bool:
    """Report whether JSON can carry the texts. A file's name may have any bytes."""
    try:
        "".join(texts).encode()
    except UnicodeEncodeError:
        return False
    return True


def _summary(program: str, printed: str) -> tuple[dict[str, Any], str]:
    """Return the summary in a program's standard output, and the rest of that."""
    before, start, rest = printed.rpartition(_SUMMARY_START)
    try:
        summary: dict[str, Any]
        summary, end = json.JSONDecoder().raw_decode(start + rest)
        if not start:
            raise ValueError
    except ValueError:
        message = f"{program} printed no summary: is it simnode, or a program built on cli.Main?"
        raise RunError(message, 0) from None
    return summary, before + (start + rest)[end:].lstrip("\n")


def _pass_on(line: str) -> None:
    if not line.startswith(_WARNING_MARK):  # The summary has the warnings too.
        print(line, file=sys.stderr)


class _Listener:
    """Sorts the program's standard error into progress, notices and plain lines."""

    def __init__(self, child: Child, command: _Command, display: Display) -> None:
        self._child, self._command = child, command
        self._display = display
        self.begun = False
        self.problems: Sequence[Mapping[str, str]] = ()
        self.ending: dict[str, Any] = {}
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
            if line.endswith(BEGUN_MARK):
                self.begun = True
                continue
            line, failed, failure = line.partition(FAILED_MARK)
            if failed:
                described = json.loads(failure)
                self.problems = described.get("problems", ())
                self._keep(line + worded(described, self._command.keeps_runs))
                if not _is_own_release(described):
                    self._keep(f"{self._command.program} {_OTHER_RELEASE}")
                continue
            line, ended, ending = line.partition(ENDED_MARK)
            if ended:
                if line:  # A model has printed it without a newline.
                    self._keep(line)
                self.ending = json.loads(ending)
                if self.ending["stays"]:
                    return int(self.ending["code"])
                continue
            match _record(line):
                case {"progress": {"done": _, "text": _} as facts}:
                    known = (field.name for field in dataclasses.fields(Progress))
                    self._display.show(Progress(**{k: facts[k] for k in known if k in facts}))
                case {"notice": str(text)} if text.startswith(_WARNING_MARK):
                    self._keep(text)
                case {"notice": str(text), **more}:
                    text = worded({"message": text, "remedies": more.get("remedies", ())})
                    self._display.clear()
                    _log.warning("%s", self._command.tidy(text))
                case _:
                    self._keep(line)
        return self._child.process.wait()

    def _keep(self, line: str) -> None:
        self.lines.append(self._command.tidy(line))
        if len(self.lines) > _KEPT_LINES:
            self._display.clear()
            _pass_on(self.lines.popleft())


def _record(line: str) -> object:
    try:
        return json.loads(line) if line.startswith(('{"progress":', '{"notice":')) else None
    except ValueError:
        return None
