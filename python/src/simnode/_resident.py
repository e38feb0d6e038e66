"""Keeps programs running between calls. cli/internal/command/resident.go defines the protocol."""

from __future__ import annotations

import json
import os
import sys
import tempfile
import threading
import types
from collections.abc import Mapping, Sequence
from subprocess import PIPE

from ._cleanup import Cleanup
from ._program import Child

BEGUN_MARK = "\0simnode begun"
ENDED_MARK = "\0simnode ended "
FAILED_MARK = "\0simnode failed "
_VARIABLE = "SIMNODE_RESIDENT"

Build = types.SimpleNamespace  # Pickled results of earlier releases name this class.


class Process:
    """A program that performs a command and, if it was asked to and can, waits for more."""

    def __init__(self, command: Sequence[str], request: Mapping[str, object] | None) -> None:
        # Standard output goes to a file, so that only one pipe needs a reader.
        self._stdout = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115
        Cleanup(self, self._stdout.close)
        variables = {} if request is None else {_VARIABLE: json.dumps(request)}
        variables["SIMNODE_FAILURE_JSON"] = "1"
        self.child = Child(command, stdout=self._stdout, stderr=PIPE, variables=variables)

    def ask(self, request: Mapping[str, object]) -> None:
        """Send another command. A program that has just ended does not acknowledge it."""
        self.child.send(json.dumps(request).encode() + b"\n")

    def take_printed(self) -> str:
        """Return and discard the standard output of the command that has ended."""
        self._stdout.seek(0)
        printed = self._stdout.read()
        self._stdout.seek(0)  # The program shares this position.
        self._stdout.truncate()
        return printed.decode(errors="replace")


def _stamp(path: str) -> tuple[int, ...]:
    try:
        found = os.stat(path)
    except OSError:
        return ()
    return found.st_dev, found.st_ino, found.st_size, found.st_mtime_ns, found.st_ctime_ns


class Pool:
    """The waiting processes of one build that have the same working directory and environment."""

    def __init__(self, path: str) -> None:
        self._path = path
        self._stamp = _stamp(path)
        self.directory, self._environment = _surroundings()
        self._waiting: list[Process] = []

    def is_current(self) -> bool:
        """Report whether a new process would have the same build, directory and environment."""
        is_same_build = self._stamp == _stamp(self._path)
        return is_same_build and (self.directory, self._environment) == _surroundings()

    def take(self) -> Process | None:
        """Return the process that has waited least, which is the caller's from now on."""
        with _lock:
            # A program ends by itself after some seconds without a command.
            ended = [p for p in self._waiting if p.child.process.poll() is not None]
            self._waiting = [p for p in self._waiting if p not in ended]
            return self._waiting.pop() if self._waiting else None

    def keep(self, process: Process) -> None:
        """Let a process wait for the next call. It ends with this pool."""
        with _lock:
            self._waiting.append(process)


def _surroundings() -> tuple[str, object]:
    try:
        directory = os.getcwd()
    except OSError:  # It has been removed.
        directory = ""
    # Decoding all variables would take a noticeable share of a small run.
    return directory, dict(getattr(os.environ, "_data", os.environ))


def pool_of(path: str) -> Pool:
    """Return the pool of a program. It replaces one whose processes differ from a new one."""
    pool = _pools.get(path)
    if pool is None or not pool.is_current():
        pool = _pools[path] = Pool(path)
    return pool


_lock = threading.Lock()
_pools: dict[str, Pool] = {}


def _disown() -> None:
    global _lock
    _lock = threading.Lock()
    _pools.clear()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_disown)
