"""Read histories that are drawn as text, as in lecture notes.

Time runs to the right, and a bar at each end marks an operation:

    # the title, if there are several drawings
    A: |--Wx1--|  |--Wx2--|
    B:      |----Rx1----|

``W`` writes to a key, ``R`` reads from it, and ``Rx`` without a value found nothing. An operation that has ``>``
instead of its second bar never ended.
"""

import re
from collections.abc import Iterator

from engine.checks import History, HistoryError, Operation
from engine.checks.history import DIGITS_MAX, Note, WriteId, beginning_with, clipped

_OPERATION = re.compile(r"\|-*+(?P<op>[WR])(?P<key>[a-z])(?P<value>\w*+)-*+(?P<end>\||>?(?=\s|$))")
_LABEL = re.compile(r"\s*+(\w++):")


def read_drawings(text: str, initial: WriteId | None) -> Iterator[tuple[int, History | HistoryError]]:
    """Read the drawings, each with the line where it begins."""
    title = ""
    first_line = 1
    rows: list[tuple[int, str]] = []
    # One more title ends the last drawing.
    for number, line in enumerate([*text.split("\n"), "#"], start=1):
        # A row after a "#" isn't a title. It would cut the history in two.
        is_title = line.lstrip().startswith("#") and not _OPERATION.search(line)
        if is_title:
            if rows:
                yield first_line, _drawing(title or f"line {first_line}", rows, initial)
            title = line.strip("# \t")
            first_line = number
            rows = []
        elif line.strip():
            rows.append((number, line.expandtabs()))


def _drawing(name: str, rows: list[tuple[int, str]], initial: WriteId | None) -> History | HistoryError:
    """Return the history in numbered rows, or the first error with its count. Each row is a client."""
    operations: list[Operation] = []
    errors: list[HistoryError] = []
    for position, (number, row) in enumerate(rows, start=1):
        try:
            operations += _operations_in(row, number, default_client=str(position))
        except HistoryError as error:
            errors.append(error.at(number))
    if errors:
        errors[0].count = sum(error.code == errors[0].code for error in errors)
        return errors[0]
    return History(name, beginning_with(initial, operations), notes=_cut_off_notes(rows))


def _operations_in(row: str, number: int, default_client: str) -> list[Operation]:
    """Return a row's operations, with their line and column as IDs. Raises HistoryError if it has anything else."""
    label = _LABEL.match(row)
    client = label[1] if label else default_client
    after_label = row[label.end() :] if label else row
    if leftover := _OPERATION.sub("", after_label).strip():
        raise HistoryError("not_drawn", "", value=clipped(leftover))
    return [_operation(f"{number}:{match.start() + 1}", client, match) for match in _OPERATION.finditer(row)]


def _cut_off_notes(rows: list[tuple[int, str]]) -> list[Note]:
    """Return notes on what looks cut off: rows without operations, and operations without ``|`` or ``>`` at the end."""
    by_code: dict[str, list[tuple[int, str]]] = {}
    for number, row in rows:
        matches = list(_OPERATION.finditer(row))
        if not matches:
            by_code.setdefault("empty_row", []).append((number, row.strip()))
        for match in matches:
            if not match["end"]:
                by_code.setdefault("no_end", []).append((number, match[0]))

    notes: list[Note] = []
    for code, occurrences in by_code.items():
        number, text = occurrences[0]
        notes.append(Note(code, {"count": len(occurrences), "line": number, "value": clipped(text)}))
    return notes


def _operation(name: str, client: str, match: re.Match[str]) -> Operation:
    value = match["value"]
    if value.isdecimal() and len(value) > DIGITS_MAX:
        raise HistoryError("too_many_digits", clipped(match[0]), max=DIGITS_MAX)
    return Operation(
        id=name,
        client=client,
        kind="write" if match["op"] == "W" else "read",
        key=match["key"],
        value=int(value) if value.isdecimal() else value or None,
        start_us=match.start(),
        end_us=match.end() - 1 if match["end"] == "|" else None,
    )
