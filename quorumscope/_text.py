"""Turn rows into tables for terminals and notebooks."""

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


def _html_table(table: Table) -> str:
    def row(tag: str, cells: Sequence[str]) -> str:
        return "<tr>" + "".join(f'<{tag} style="text-align: left">{escape(cell)}</{tag}>' for cell in cells) + "</tr>"

    body = "".join(row("td", cells) for cells in table.rows)
    return f"<table><thead>{row('th', table.headings)}</thead><tbody>{body}</tbody></table>" if body else ""
