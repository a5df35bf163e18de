"""Turn rows into tables for terminals, notebooks, and documents."""

import re
from collections.abc import Sequence
from html import escape

from msgspec import Struct

from webapp.histories.verdicts import aligned


class Table(Struct, frozen=True):
    """Rows of text. Only notebooks show the headings."""

    headings: Sequence[str]
    rows: Sequence[Sequence[str]]


def as_text(*parts: str | Table) -> str:
    """Return paragraphs and tables as lines."""
    lines: list[str] = []
    for part in parts:
        lines += [part] if isinstance(part, str) else (f"  {line}" for line in aligned(part.rows))
    return "\n".join(lines)


def as_html(*parts: str | Table) -> str:
    """Return paragraphs and tables as HTML. It has no colors, so it fits light and dark notebooks."""
    return "".join(f"<p>{escape(part)}</p>" if isinstance(part, str) else _html_table(part) for part in parts)


def as_markdown(*parts: str | Table) -> str:
    """Return paragraphs and tables as Markdown, which converters turn into slides or LaTeX."""
    blocks = [_escape_markdown(part) if isinstance(part, str) else _markdown_table(part) for part in parts]
    return "\n\n".join(filter(None, blocks)) + "\n"


def _escape_markdown(text: str) -> str:
    # With a backslash before it, a bracket would start a formula.
    return re.sub(r"[\\`*_{}\[\]<>|$&~^@#\r\n]", lambda match: f"&#{ord(match[0])};", text)


def _markdown_table(table: Table) -> str:
    rows = [table.headings, [":--"] * len(table.headings), *table.rows] if table.rows else []
    return "\n".join(f"| {' | '.join(map(_escape_markdown, cells))} |" for cells in rows)


def _html_table(table: Table) -> str:
    def row(tag: str, cells: Sequence[str]) -> str:
        return "<tr>" + "".join(f'<{tag} style="text-align: left">{escape(cell)}</{tag}>' for cell in cells) + "</tr>"

    body = "".join(row("td", cells) for cells in table.rows)
    return f"<table><thead>{row('th', table.headings)}</thead><tbody>{body}</tbody></table>" if body else ""
