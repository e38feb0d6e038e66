"""Shows the progress of a run or sweep in a terminal, a notebook or a log."""

from __future__ import annotations

import html
import shutil
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TypeAlias

from ._errors import UsageError


@dataclass(frozen=True)
class Progress:
    """The progress of a run or a sweep."""

    done: float
    """The fraction that is done, from 0 to 1. An estimate in a sweep that stops by precision."""
    text: str
    """The line that the program would show."""
    now_s: float = 0.0
    """The simulated time of a run."""
    end_s: float = 0.0
    """The simulated time at which a run ends."""
    events: int = 0
    runs: int = 0
    """The finished runs of a sweep."""
    failed: int = 0
    """How many of `runs` have failed."""
    left: int = 0
    """The runs that a sweep still needs."""


ProgressOption: TypeAlias = "bool | Callable[[Progress], object]"


class Display:
    """Shows progress. This base class shows nothing."""

    def show(self, progress: Progress) -> None:
        """Show the progress of a command that is under way."""

    def finish(self, progress: Progress) -> None:
        """Receive the final progress of a command that has succeeded."""

    def clear(self) -> None:
        """Erase what is shown, to make room for other output."""


def display_for(option: ProgressOption) -> Display:
    """Return the display that the argument progress= asks for."""
    if callable(option):
        return _Callback(option)
    if option not in (True, False, None):
        raise UsageError(f"progress= takes True, False or a function, not {option!r}")
    if not option or sys.stderr is None:
        return Display()
    # A notebook has imported IPython already, and nothing else should pay for that.
    ipython = sys.modules.get("IPython")
    if ipython is not None and hasattr(ipython.get_ipython(), "kernel"):
        return _Notebook(sys.modules["IPython.display"].display)
    return _Bar() if sys.stderr.isatty() else _Lines()


class _Callback(Display):
    def __init__(self, call: Callable[[Progress], object]) -> None:
        self._call = call

    def show(self, progress: Progress) -> None:
        self._call(progress)

    finish = show


class _Lines(Display):
    _SECONDS = 5.0

    def __init__(self) -> None:
        self._last = time.monotonic()

    def show(self, progress: Progress) -> None:
        if time.monotonic() - self._last >= self._SECONDS:
            self._last = time.monotonic()
            print(progress.text, file=sys.stderr, flush=True)


class _Bar(Display):
    _WIDTH = 24

    def __init__(self) -> None:
        self._drawn = 0

    def show(self, progress: Progress) -> None:
        bar = ("#" * int(progress.done * self._WIDTH)).ljust(self._WIDTH, ".")
        line = f"[{bar}] {progress.text}"[: shutil.get_terminal_size().columns - 1]
        print("\r" + line.ljust(self._drawn), end="", file=sys.stderr, flush=True)
        self._drawn = len(line)

    def clear(self) -> None:
        if self._drawn:
            print("\r" + " " * self._drawn + "\r", end="", file=sys.stderr, flush=True)
            self._drawn = 0


class _Notebook(Display):
    def __init__(self, display: Callable[..., Any]) -> None:
        self._display = display
        self._handle: Any = None

    def show(self, progress: Progress) -> None:
        bar = f'<progress value="{progress.done:.3f}"></progress> {html.escape(progress.text)}'
        bundle = {"text/html": bar, "text/plain": progress.text}
        if self._handle is None:
            self._handle = self._display(bundle, raw=True, display_id=True)
        else:
            self._handle.update(bundle, raw=True)

    def clear(self) -> None:
        if self._handle is not None:
            self._handle.update({"text/html": "", "text/plain": ""}, raw=True)
