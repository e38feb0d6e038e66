"""Run, sweep and drive simnode's discrete-event simulations from Python."""

from ._errors import (
    ProgramNotFoundError,
    RunError,
    SimnodeError,
    SimnodeWarning,
    StoppedError,
    StorageError,
    UnreachableError,
    UsageError,
)
from ._progress import Progress
from ._run import RunResult, run
from ._sweep import SweepResult, sweep
from ._tables import Tables

__version__ = "0.1.0"

__all__ = [
    "ProgramNotFoundError",
    "Progress",
    "RunError",
    "RunResult",
    "SimnodeError",
    "SimnodeWarning",
    "StoppedError",
    "StorageError",
    "SweepResult",
    "Tables",
    "UnreachableError",
    "UsageError",
    "run",
    "sweep",
]
