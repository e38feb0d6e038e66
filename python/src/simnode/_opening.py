"""Takes the answers and the first plots from report.html, for a notebook.

The program has escaped all text in a report, so each "<" begins a tag. No markup is copied: a
drawing becomes an image, and everything else is rebuilt from its text.
"""

from __future__ import annotations

import html
import re

from . import _html

_MOST_FIGURES = 2
_MOST_DRAWN = 300_000  # characters of SVG, which a notebook stores with each result
_WIDEST = 720  # pixels
_BLOCK = re.compile(r"<(figure|dl|table|h2|h3|p|li)\b([^>]*)>(.*?)</\1>", re.DOTALL)
# A result has these itself, also without a report.
_WARNINGS = re.compile(r'<section (class="warnings"|id="notices")>.*?</section>', re.DOTALL)


class Opening:
    """What a report shows before its first fold: its answers, if it has any, and figures."""

    def __init__(self, page: str) -> None:
        head, _, body = page.partition("</header>")
        self.title = _plain(_first(r"<h1\b[^>]*>(.*?)</h1>", head))
        self._colours = _first(r":root \{(.*?)\}", head)
        self._figures_left = _MOST_FIGURES
        self._room = _MOST_DRAWN

        body = _WARNINGS.sub("", body.partition('<details class="fold"')[0])
        # The reports of earlier releases have no opening, and begin with long tables.
        self.has_answers = 'class="opening' in body and '<dl class="facts"' in body
        self.html = "".join(self._section(part) for part in re.split(r"(?=<h2\b)", body))

    def _section(self, markup: str) -> str:
        blocks = [
            each for each in _BLOCK.findall(markup) if self.has_answers or each[0] == "figure"
        ]
        shown = [self._block(*block) for block in blocks]
        contents = [
            text
            for (tag, _, _), text in zip(blocks, shown, strict=True)
            if tag in ("figure", "dl", "table")
        ]
        # The words about figures go with them.
        return "" if contents and not any(contents) else "".join(shown)

    def _block(self, tag: str, attributes: str, inner: str) -> str:
        if tag == "figure":
            return self._figure(inner)
        if tag == "dl":
            return _facts(inner)
        if tag == "table":
            header, *rows = (_cells(row) for row in re.split(r"<tr\b[^>]*>", inner)[1:])
            return _html.table(header, rows)
        text = _plain(inner)
        if tag in ("h2", "h3"):
            return _html.heading(text)
        return _html.remark(text) if "quiet" in attributes else _html.paragraph(text)

    def _figure(self, inner: str) -> str:
        still, *frames = inner.split("<input")
        svg = _svg(still)
        caption = _plain(_first(r"<figcaption>(.*?)</figcaption>", inner))
        for frame in frames:  # Of a film, the frame that the report opens with.
            if " checked>" in frame:
                svg = svg.removesuffix("</svg>") + _svg(frame) + "</svg>"
                caption = _plain(_first(r'title="([^"]*)"', frame))
        if not svg or not self._figures_left or len(svg) > self._room:
            return ""
        self._figures_left -= 1
        self._room -= len(svg)
        legend = re.findall(r'<i style="background:(#\w+)"></i>(.*?)</span>', inner)
        return _html.figure(
            _plain(_first(r"<h3\b[^>]*>(.*?)</h3>", inner)),
            self._document(svg),
            min(int(_first(r'^<svg[^>]* width="(\d+)', svg) or _WIDEST), _WIDEST),
            [(colour, _plain(name)) for colour, name in legend],
            caption,
        )

    def _document(self, svg: str) -> str:
        """Give an inline drawing what it had from its page: namespaces, and the light colours."""
        names = 'xmlns="http://www.w3.org/2000/svg" xmlns:xlink="http://www.w3.org/1999/xlink"'
        style = f"<style>:root {{ {self._colours} color: var(--ink); }}</style>"
        return f"<svg {names}{svg.removeprefix('<svg').removesuffix('</svg>')}{style}</svg>"


def _facts(inner: str) -> str:
    rows = []
    for fact in inner.split("<dt")[1:]:
        texts = [_plain(text) for text in re.findall(r"<dd\b[^>]*>(.*?)</dd>", fact, re.DOTALL)]
        title = _plain(_first(r">(.*?)</dt>", fact))
        rows.append((title, "".join(texts[:1]), texts[1:]))
    return _html.answers(rows)


def _cells(row: str) -> list[str]:
    return [_plain(cell) for cell in re.split(r"<t[hd]\b[^>]*>", row)[1:]]


def _svg(markup: str) -> str:
    return _first(r"(<svg\b.*</svg>)", markup)


def _first(pattern: str, markup: str) -> str:
    match = re.search(pattern, markup, re.DOTALL)
    return match[1] if match else ""


def _plain(markup: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", markup.replace("<br>", " "))).strip()
