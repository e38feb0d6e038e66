"""Cleans up after objects that have been collected, without ever losing a Ctrl-C.

Python discards a KeyboardInterrupt that is raised in a finalizer, and any Python code in the main
thread can raise one. So collecting an object only calls a queue's `put`, which is written in C, and
a thread does the work. Use this instead of __del__, weakref.finalize and the weak containers.
"""

from __future__ import annotations

import atexit
import contextlib
import importlib
import os
import queue
import sys
import threading
import weakref
from collections.abc import Callable


class Cleanup:
    """Calls `action(*arguments)` just after `owner` has been collected, or when Python exits.

    A fork of Python leaves the cleanups of its parent alone.
    """

    def __init__(self, owner: object, action: Callable[..., object], *arguments: object) -> None:
        self._action, self._arguments = action, arguments
        self._lock = threading.RLock()
        self._cleaner = _cleaner
        self._cleaner.start()
        self.owner = weakref.ref(owner, self._cleaner.collected.put)
        self._cleaner.due[id(self.owner)] = self

    def early(self) -> None:
        """Call the action now too. It must be one that can be repeated."""
        if self._is_due():
            self._action(*self._arguments)

    def cancel(self) -> None:
        """Never call the action."""
        self._cleaner.due.pop(id(self.owner), None)

    def finish(self) -> None:
        """Call the action for the last time. If that is interrupted, it remains due."""
        with self._lock:
            with contextlib.suppress(OSError):
                self.early()
            self.cancel()

    def _is_due(self) -> bool:
        return self._cleaner is _cleaner and id(self.owner) in _cleaner.due


class _Cleaner:
    """The cleanups of one process, and the thread that performs them."""

    def __init__(self) -> None:
        self.due: dict[int, Cleanup] = {}
        """By the identity of the weak reference, the oldest first."""
        self.collected: queue.SimpleQueue[object] = queue.SimpleQueue()
        self._started = False

    def start(self) -> None:
        if self._started:
            return
        if "multiprocessing" in sys.modules:  # Its workers end without calling atexit's functions.
            util = importlib.import_module("multiprocessing.util")
            util.Finalize(None, finish_collected, exitpriority=0)
        with contextlib.suppress(RuntimeError):  # Python is exiting.
            threading.Thread(target=self._run, name="simnode cleanup", daemon=True).start()
        self._started = True

    def _run(self) -> None:
        while True:
            self._finish(self.collected.get())

    def _finish(self, owner: object) -> None:
        if cleanup := self.due.get(id(owner)):
            cleanup.finish()


def finish_collected() -> None:
    """Return when everything that has been collected is cleaned up."""
    for cleanup in _cleaner.due.copy().values():
        if cleanup.owner() is None:
            cleanup.finish()


@atexit.register
def _finish_all() -> None:
    for cleanup in reversed(_cleaner.due.copy().values()):
        cleanup.finish()


_cleaner = _Cleaner()
# In a fork, the parent's. Collecting its processes would warn that they are still running.
_inherited: list[_Cleaner] = []


def _disown() -> None:
    global _cleaner
    _inherited.append(_cleaner)
    _cleaner = _Cleaner()


if sys.platform != "win32":
    os.register_at_fork(after_in_child=_disown)
