"""Run, sweep and drive simnode's discrete-event simulations from Python."""

from ._arrays import Entities, Subscription
from ._errors import (
    InputError,
    ProgramNotFoundError,
    RunError,
    SimnodeError,
    SimnodeWarning,
    StoppedError,
    StorageError,
    UnreachableError,
    UsageError,
)
from ._evaluate import evaluate
from ._load import load
from ._progress import Progress
from ._run import run
from ._run_result import RunResult
from ._simulation import Simulation, Snapshot, join
from ._sweep import sweep
from ._sweep_result import SweepResult
from ._tables import Tables

# Generated from internal/base/version.
__version__ = "1.4.0"

__all__ = [
    "Entities",
    "InputError",
    "ProgramNotFoundError",
    "Progress",
    "RunError",
    "RunResult",
    "SimnodeError",
    "SimnodeWarning",
    "Simulation",
    "Snapshot",
    "StoppedError",
    "StorageError",
    "Subscription",
    "SweepResult",
    "Tables",
    "UnreachableError",
    "UsageError",
    "evaluate",
    "join",
    "load",
    "run",
    "sweep",
]
