"""Builds what a notebook shows for a result. Every text passes through html.escape."""

from __future__ import annotations

import html
import math
from collections.abc import Iterator, Sequence

_MOST_ROWS = 40


def table(header: Sequence[str], rows: Sequence[Sequence[object]]) -> str:
    """Return a table of the first rows."""
    if not rows:
        return ""
    head = "".join(f"<th>{_text(name)}</th>" for name in header)
    body = "".join(
        "<tr>" + "".join(f"<td>{_text(cell)}</td>" for cell in row) + "</tr>"
        for row in rows[:_MOST_ROWS]
    )
    more = len(rows) - _MOST_ROWS
    note = f"<p>and {more:,} more rows</p>" if more > 0 else ""
    return f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>{note}"


def page(title: str, facts: str, body: str, warnings: Sequence[str]) -> str:
    """Return a heading line, the HTML `body` and the warnings."""
    # The classes keep MathJax from taking text between dollar signs for a formula.
    return (
        '<div class="tex2jax_ignore mathjax_ignore">'
        f"<p><b>{_text(title)}</b>: {_text(facts)}</p>{body}"
        f"{table(['warning'], [[text] for text in warnings])}</div>"
    )


def flatten(value: object, path: str = "") -> Iterator[tuple[str, object]]:
    """Yield the values in nested dicts, with their names joined by dots."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from flatten(inner, f"{path}.{key}" if path else key)
    else:
        yield path, value


def _text(value: object) -> str:
    if value is None or (isinstance(value, float) and math.isnan(value)):
        return ""
    text = f"{value:.6g}" if isinstance(value, float) else str(value)
    return html.escape(text if len(text) <= 500 else text[:500] + "...")
