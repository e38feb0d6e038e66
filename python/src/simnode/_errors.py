"""The errors of the package, one for each exit code of the program."""

from __future__ import annotations

import re
import signal
from collections.abc import Mapping, Sequence


class SimnodeError(Exception):
    """The base of all errors of this package. Its text is the program's own message."""

    _problems: Sequence[Mapping[str, str]] = ()
    """The file and the field of each problem that the program has found in a scenario."""

    def __init__(self, message: str, exit_code: int | None = None) -> None:
        super().__init__(message)
        self.message = message
        self.exit_code = exit_code
        """The program's exit code, minus the signal that killed it, or None if it did not exit."""

    def _about(self, problems: Sequence[Mapping[str, str]]) -> SimnodeError:
        self._problems = problems
        return self


class ProgramNotFoundError(SimnodeError):
    """The program cannot be found or started."""


class RunError(SimnodeError):
    """The run started and then failed (exit code 1), or the program crashed or was killed."""


class UsageError(SimnodeError, ValueError):
    """The scenario or an argument is invalid (exit code 2). Nothing has run."""


class InputError(UsageError):
    """An input to a simulation was refused, and has no effect. The run continues."""

    def __init__(self, message: str, refused: Sequence[str] = ()) -> None:
        super().__init__(message)
        self.refused = list(refused) or [message]
        """The reason for each input that was refused."""


class UnreachableError(SimnodeError):
    """No node of the cluster can be reached (exit code 3)."""


class StorageError(SimnodeError):
    """A disk or an object store is unresponsive (exit code 74). The run can be resumed."""


class StoppedError(SimnodeError):
    """An external signal stopped the program (exit code 75 or 130)."""


class SimnodeWarning(UserWarning):
    """A warning from the program, such as one about a table that a scenario reads."""


def exit_error(program: str, code: int, message: str) -> SimnodeError:
    """Return the error for a program that ended with `code` after it had printed `message`."""
    message = message.strip()
    if code < 0:
        ending = f"{program} was killed by signal {-code} ({signal.strsignal(-code)})"
        return RunError(f"{ending}\n{message}".strip(), code)
    kinds: dict[int, type[SimnodeError]] = {
        2: UsageError,
        3: UnreachableError,
        74: StorageError,
        75: StoppedError,
        130: StoppedError,
    }
    kind = kinds.get(code, RunError)
    # The Go runtime, too, exits with code 2, after a stack trace.
    if code == 2 and re.search(r"^goroutine \d+ ", message, re.MULTILINE):
        kind = RunError
    return kind(message or f"{program} ended with exit code {code}", code)
