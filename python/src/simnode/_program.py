"""Finds the program, and starts it so that it cannot outlive this process."""

from __future__ import annotations

import contextlib
import functools
import importlib.metadata
import os
import shutil
import signal
import subprocess
import sys
import weakref
from collections.abc import Mapping, Sequence
from typing import IO, Any, TypeAlias

from ._cleanup import Cleanup, finish_collected
from ._errors import ProgramNotFoundError

StrPath: TypeAlias = "str | os.PathLike[str]"
Stream: TypeAlias = "int | IO[Any] | None"

# Names the inherited pipe that the program watches; see cli/internal/command/parent.go.
_LIFELINE_VARIABLE = "SIMNODE_PARENT_PIPE"

# The directory into which the package was installed, usually site-packages.
_SITE = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))


def find_program(program: StrPath | None = None) -> str:
    """Return the absolute path of the program.

    It is `program`, else $SIMNODE, else the platform wheel's program, else simnode on the PATH.
    """
    if program is not None:
        name, origin = os.fspath(program), " (from program=)"
    elif os.environ.get("SIMNODE"):
        name, origin = os.environ["SIMNODE"], " (from the environment variable SIMNODE)"
    elif bundled := _bundled_program():
        return bundled
    else:
        name, origin = "simnode", ""
    path = os.path.expanduser(name)
    if isinstance(program, os.PathLike):  # Path("./model") has lost its "./".
        path = os.path.abspath(path)
    if found := shutil.which(path):
        return os.path.abspath(found)
    if not os.path.dirname(path):
        problem = "is not on the PATH"
    elif os.path.exists(path):
        problem = "is not an executable file"
    else:
        problem = "does not exist"
    advice = (
        "set the path of simnode or of your own model program as program= or in the variable "
        "SIMNODE"
    )
    if not origin:
        advice = (
            "install a release's wheel for this platform, which contains the program, "
            f"or install simnode on the PATH, or {advice}"
        )
    raise ProgramNotFoundError(f"the program {name!r}{origin} {problem}: {advice}")


def _bundled_program() -> str | None:
    """Return the program that was installed with this copy of the package, if there is one."""
    return next(filter(None, map(shutil.which, _bundled_paths(_SITE))), None)


@functools.cache
def _bundled_paths(site: str) -> list[str]:
    """Return where that program can be. Finding out takes as long as a small run.

    A platform wheel contains the program as a script, so the installer chooses its directory and
    records the path. That directory need not be on the PATH.
    """
    name = "simnode.exe" if sys.platform == "win32" else "simnode"
    paths = [os.path.join("bin", name)]  # pip install --target moves scripts after recording them.
    for distribution in importlib.metadata.distributions(name="simnode", path=[site]):
        paths += [str(file) for file in distribution.files or () if file.name == name]
    return [os.path.normpath(os.path.join(site, path)) for path in paths]


class Child:
    """A running program that ends when this object is collected or Python dies in any way.

    The program inherits the read end of a pipe, its lifeline. A NUL on it acts as Ctrl-C. When
    the pipe is closed, which happens even after kill -9, the program stops, and exits within
    seconds whatever its model does. Unlike PR_SET_PDEATHSIG, this is portable and does not depend
    on the thread that started the program. The standard streams remain free for the caller.

    The program has its own process group, so a terminal's Ctrl-C reaches only Python.
    """

    def __init__(
        self,
        command: Sequence[str],
        *,
        stdin: Stream = subprocess.DEVNULL,
        stdout: Stream = None,
        stderr: Stream = None,
        bufsize: int = -1,
        variables: Mapping[str, str] | None = None,
    ) -> None:
        finish_collected()  # An abandoned program may still hold a directory or a port.
        watched, held = os.pipe()
        self._lifeline = open(held, "wb", buffering=0)  # noqa: SIM115
        _lifelines.add(self._lifeline)
        try:
            number, options = _inherit(watched)
            self.process: subprocess.Popen[bytes] = subprocess.Popen(
                command,
                stdin=stdin,
                stdout=stdout,
                stderr=stderr,
                bufsize=bufsize,
                env={**os.environ, **(variables or {}), _LIFELINE_VARIABLE: str(number)},
                **options,
            )
        except BaseException as error:
            self._lifeline.close()
            if isinstance(error, OSError):
                message = f"the program {command[0]!r} cannot be started: {error.strerror}"
                raise ProgramNotFoundError(message) from error
            raise
        finally:
            os.close(watched)
        self._end = Cleanup(self, _end, self.process, self._lifeline)

    def interrupt(self) -> None:
        """Ask the program to stop cleanly, as Ctrl-C does. It does not wait."""
        self.send(b"\0")

    def send(self, data: bytes) -> None:
        """Write to the lifeline."""
        with contextlib.suppress(OSError, ValueError):  # It has ended, or was closed.
            while data:
                data = data[self._lifeline.write(data) :]

    def close(self) -> int:
        """End the program if it is still running, close its pipes and return its exit code."""
        self._end.early()
        return self.process.wait()

    def kill(self) -> None:
        """End the program and its workers at once."""
        _kill(self.process)

    def __enter__(self) -> Child:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _inherit(descriptor: int) -> tuple[int, dict[str, Any]]:
    """Return the number by which a child knows a descriptor, and the options of its Popen."""
    if sys.platform == "win32":
        import msvcrt

        handle = msvcrt.get_osfhandle(descriptor)
        os.set_handle_inheritable(handle, True)
        return handle, {
            "startupinfo": subprocess.STARTUPINFO(lpAttributeList={"handle_list": [handle]}),
            "creationflags": subprocess.CREATE_NEW_PROCESS_GROUP,
        }
    return descriptor, {"pass_fds": [descriptor], "start_new_session": True}


def _kill(process: subprocess.Popen[bytes]) -> None:
    if process.poll() is not None:
        return
    if sys.platform == "win32":
        process.kill()
    else:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(process.pid, signal.SIGKILL)


def _end(process: subprocess.Popen[bytes], lifeline: IO[bytes]) -> None:
    lifeline.close()
    try:
        # A program that is blocked on a full pipe could not stop.
        for stream in process.stdout, process.stdin:
            if stream is not None:
                with contextlib.suppress(OSError):
                    stream.close()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(_SECONDS_TO_END)
    finally:
        _kill(process)
        process.wait()
        if process.stderr is not None:
            process.stderr.close()


# A little longer than the program allows itself after the end of its lifeline.
_SECONDS_TO_END = 6

# A fork of Python, such as a worker of multiprocessing, would keep the lifelines open.
# The thread of the cleanups is the last to hold a lifeline, so it runs this set's callback.
_lifelines: weakref.WeakSet[IO[bytes]] = weakref.WeakSet()


def _close_lifelines() -> None:
    for lifeline in list(_lifelines):
        lifeline.close()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_close_lifelines)
