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

__version__ = "0.1.0"

__all__ = [
    "ProgramNotFoundError",
    "RunError",
    "SimnodeError",
    "SimnodeWarning",
    "StoppedError",
    "StorageError",
    "UnreachableError",
    "UsageError",
]
