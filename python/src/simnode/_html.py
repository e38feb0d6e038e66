"""Builds the HTML for a notebook. Every text passes through html.escape.

It has no script, style sheet or id, which would act on the whole notebook. Text and tables take
the notebook's colours.
"""

from __future__ import annotations

import html
import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

_MOST_ROWS = 40
_MOST_FRAME_BYTES = 400_000
_LEFT = 'style="text-align:left"'
_QUIET = "opacity:0.75;font-size:0.9em"


def table(header: Sequence[str], rows: Sequence[Sequence[object]], most: int = _MOST_ROWS) -> str:
    """Return a table of the first rows. A row of one cell is a remark on the row above it."""
    if not rows:
        return ""
    head = "".join(f"<th>{_lines(name)}</th>" for name in header)
    body = []
    shown = more = 0
    for row in rows:
        is_remark = len(row) == 1 < len(header)
        if not is_remark and shown == most:
            more += 1
        elif not is_remark:
            shown += 1
            body.append("<tr>" + "".join(f"<td>{_lines(cell)}</td>" for cell in row) + "</tr>")
        elif not more:
            span = f'colspan="{len(header)}" style="text-align:left;{_QUIET}"'
            body.append(f"<tr><td {span}>{_text(row[0])}</td></tr>")
    rest = remark(f"and {more:,} more rows") if more > 0 else ""
    whole = f"<table><thead><tr>{head}</tr></thead><tbody>{''.join(body)}</tbody></table>"
    return f'<div style="overflow-x:auto">{whole}</div>{rest}'


def answers(rows: Sequence[tuple[str, str, Sequence[str]]]) -> str:
    """Return a table of answers, each with its title, its value and some lines about it."""
    body = "".join(
        f"<tr><td {_LEFT}>{_text(title)}</td><td {_LEFT}><b>{_text(value)}</b></td>"
        f'<td style="text-align:left;{_QUIET}">{"<br>".join(map(_text, lines))}</td></tr>'
        for title, value, lines in rows
    )
    return body and f'<table style="margin-left:0;font-size:1em"><tbody>{body}</tbody></table>'


def heading(text: str) -> str:
    """Return a line in bold, which unlike a real heading stays out of a notebook's contents."""
    return text and f'<p style="margin:0.6em 0 0.3em"><b>{_text(text)}</b></p>'


def lead(lines: Sequence[str]) -> str:
    """Return the lines that precede a sweep's results, of which the first stands out."""
    return "".join(map(heading, lines[:1])) + "".join(map(remark, lines[1:]))


def remark(text: str) -> str:
    """Return a paragraph of small text."""
    return text and f'<p style="margin:0.4em 0;{_QUIET}">{_text(text)}</p>'


def figure(drawn: Mapping[str, Any]) -> str:
    """Return a drawing on white paper, with the colours and names of its legend.

    As an image, a drawing keeps its styles and ids to itself, and untrusted notebooks show it too.
    """
    title = _text(drawn["title"])
    source = "data:image/svg+xml;base64," + html.escape(drawn["svg_base64"])
    keys = " ".join(
        f'<span style="color:{_text(key["colour"])}">■</span>&nbsp;{_text(key["name"])}&ensp;'
        for key in drawn.get("legend", ())
    )
    return (
        '<div style="display:inline-block;vertical-align:top;box-sizing:border-box;'
        "max-width:min(720px,100%);margin:0.3em 0.5em 0.3em 0;padding:0.4em 0.6em;"
        f'border-radius:4px;background:#ffffff;color:#1d2329"><div><b>{title}</b></div>'
        f'<img src="{source}" alt="{title}" style="max-width:100%;margin:0">'
        # These lines wrap at the width of the image.
        f'<div style="width:0;min-width:100%"><div style="font-size:0.9em">{keys}</div>'
        f'<div style="{_QUIET}">{_text(drawn["caption"])}</div></div></div>'
    )


def frame(document: str) -> str:
    """Return a whole page in a sandbox, or nothing if it is too large for a notebook."""
    source = html.escape(document)
    if len(source.encode()) > _MOST_FRAME_BYTES:
        return ""
    style = "width:100%;height:40em;border:0;background:#ffffff"
    return f'<iframe sandbox="" title="Report" style="{style}" srcdoc="{source}"></iframe>'


def page(title: str, opening: str, warnings: Sequence[str], label: str, folded: str) -> str:
    """Return a title, the HTML `opening`, the warnings, and the HTML `folded` under a label."""
    # The classes keep MathJax from taking text between dollar signs for a formula.
    return (
        f'<div class="tex2jax_ignore mathjax_ignore">{heading(title)}{opening}'
        f"{table(['warning'], [[text] for text in warnings])}"
        f'<details><summary style="display:list-item;cursor:pointer">{_text(label)}</summary>'
        f"{folded}</details></div>"
    )


def flatten(value: object, path: str = "") -> Iterator[tuple[str, object]]:
    """Yield the values in nested dicts, with their names joined by dots."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from flatten(inner, f"{path}.{key}" if path else key)
    else:
        yield path, value


def _lines(value: object) -> str:
    return _text(value).replace("\n", "<br>")


def _text(value: object) -> str:
    if value is None or (isinstance(value, float) and math.isnan(value)):
        return ""
    text = f"{value:.6g}" if isinstance(value, float) else str(value)
    return html.escape(text if len(text) <= 500 else text[:500] + "...")
