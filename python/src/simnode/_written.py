"""Writes a file without replacing one of the user's."""

from __future__ import annotations

import contextlib
import hashlib
from pathlib import Path

from ._errors import UsageError


def replace_own(path: Path, data: bytes) -> None:
    """Write a file, unless its name is taken by one that this function has not written as it is.

    A hidden file beside it has the hash of what was written.
    """
    if path.exists() and not path.is_file():  # A pipe or device loses nothing.
        path.write_bytes(data)
        return
    record = path.with_name(f".{path.name}.written")
    own = [_hash(data), _hash(b"")]
    with contextlib.suppress(OSError):
        own += record.read_text("ascii", errors="replace").split()
    if path.is_symlink() or (path.exists() and _hash(path.read_bytes()) not in own):
        raise UsageError(
            f"{path} was edited or is not known to be simnode's, and would be replaced: "
            "rename or remove it, or choose another name"
        )
    path.write_bytes(data)
    with contextlib.suppress(OSError):  # Without a record, the file merely counts as the user's.
        record.unlink(missing_ok=True)
        record.write_text(_hash(data) + "\n", "ascii")


def _hash(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()
