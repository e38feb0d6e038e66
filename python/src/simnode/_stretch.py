"""The key "stretch" of a summary."""

from __future__ import annotations

from typing import TypedDict


class StretchedPart(TypedDict):
    """Something of a model that has stretched."""

    name: str
    largest: int
    estimated_share_given_up: float


class StretchedSpan(TypedDict):
    """A time with one factor above 1, in simulated seconds."""

    from_s: float
    to_s: float
    factor: int


class _Always(TypedDict):
    largest: int
    share: float
    parts: list[StretchedPart]
    spans: list[StretchedSpan]


class Stretch(_Always, total=False):
    """When a run has given up detail, and how much."""

    known_from_s: float
    """Present if the changes before that time may be missing."""
