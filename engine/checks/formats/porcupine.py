"""Read the HTML picture that Porcupine creates for a failed test, for example in MIT 6.5840.

The page has its data as JSON in a script. Each operation in it is text, such as ``get('k') -> 'v'``. Since 2025, the
course's key-value service has versions: ``put('k', 'v', '2') -> ('OK')``, ``get('k') -> ('v', '3', 'OK')``.
"""

import re

import msgspec
from msgspec import Struct

from engine.checks import History, HistoryError, Operation
from engine.checks.history import DIGITS_MAX, Kind, WriteId, beginning_with, clipped, json_error

_DATA = re.compile(r"const data = ([\[{].*)")
# What follows the key. Keys and values aren't escaped, so the key ends at the first separator, and the value is as long
# as possible. Each pattern has only one part of any length, which keeps it linear.
_VERSION = rf"', '(?P<version>[0-9]{{1,{DIGITS_MAX}}})'"
# Each form's kind, the text before and after its key, and the pattern of the rest.
_FORMS: tuple[tuple[Kind, str, str, str], ...] = (
    ("read", "get('", "') -> ", rf"\('(?P<value>.*){_VERSION}, '(?P<answer>\w{{1,40}})'\)"),
    ("read", "get('", "') -> ", r"'(?P<value>.*)'"),
    ("put", "put('", "', '", rf"(?P<value>.*){_VERSION}\) -> \('(?P<answer>\w{{1,40}})'\)"),
    ("write", "put('", "', '", r"(?P<value>.*)'\)"),
    ("append", "append('", "', '", r"(?P<value>.*)'\)"),
)
# An operation with a version, by its answer. After a lost answer, the client can't know what happened to its put.
_ANSWERS: dict[Kind, dict[str, Kind]] = {
    "read": {"OK": "read", "ErrNoKey": "read"},
    "put": {"OK": "put", "ErrVersion": "refused", "ErrNoKey": "read", "ErrMaybe": "maybe"},
}
_TIME = re.compile(rf"-?[0-9]{{1,{DIGITS_MAX}}}")


class _ShownOperation(Struct, rename="pascal"):
    client_id: int
    description: str
    start: int
    end: int
    # Newer versions of Porcupine stretch the times for the picture, and keep the real ones here.
    original_start: str | None = None
    original_end: str | None = None


class _Partition(Struct, rename="pascal"):
    history: list[_ShownOperation]


class _Picture(Struct, rename="pascal"):
    partitions: list[_Partition]


def read_picture(text: str, name: str, initial: WriteId | None) -> History:
    """Read a picture. Raises the first HistoryError, with its count."""
    shown_by_path = _shown_operations(text)
    # The two kinds of times can't be compared.
    has_original_times = all(shown.original_start and shown.original_end for shown in shown_by_path.values())
    operations: list[Operation] = []
    first_error: HistoryError | None = None
    for path, shown in shown_by_path.items():
        try:
            operations.append(_operation(path, shown, has_original_times))
        except HistoryError as error:
            if first_error is None:
                first_error = error.within(path)
            elif error.code == first_error.code:
                first_error.count += 1
    if first_error:
        raise first_error
    return History(name, beginning_with("" if initial is None else initial, operations))


def _shown_operations(page: str) -> dict[str, _ShownOperation]:
    """Return the operations in a page's data, each by its path in the JSON. Raises HistoryError."""
    data = _DATA.findall(page)
    if len(data) != 1:
        raise HistoryError("several_pictures" if data else "not_a_picture", "")
    try:
        picture = msgspec.json.decode(data[0].rstrip().removesuffix(";"), type=_Picture | list[_Partition])
    except (msgspec.DecodeError, RecursionError) as error:
        raise json_error(error) from None
    # Older versions of Porcupine have only the list.
    partitions = picture if isinstance(picture, list) else picture.partitions
    return {
        f"Partitions[{partition_index}].History[{index}]": shown
        for partition_index, partition in enumerate(partitions)
        for index, shown in enumerate(partition.history)
    }


def _operation(name: str, shown: _ShownOperation, has_original_times: bool) -> Operation:
    kind, key, parts = _described(shown.description)
    version = parts.get("version")
    if version is not None:
        answers = _ANSWERS[kind]
        if parts["answer"] not in answers:
            raise HistoryError("unknown_op", "Description", value=parts["answer"], known=", ".join(answers))
        kind = answers[parts["answer"]]
        if parts["answer"] == "ErrNoKey":
            # Whatever was asked, this answer says that no one has written the key yet.
            version = "0"
            parts["value"] = ""
    return Operation(
        id=name,
        client=str(shown.client_id),
        kind=kind,
        key=key,
        value=parts["value"],
        start_us=_time(shown.original_start, "OriginalStart") if has_original_times else shown.start,
        end_us=_time(shown.original_end, "OriginalEnd") if has_original_times else shown.end,
        expected=None if version is None else int(version),
    )


def _described(description: str) -> tuple[Kind, str, dict[str, str]]:
    """Return the kind, the key, and the other parts of a description. Raises HistoryError."""
    for kind, start, separator, pattern in _FORMS:
        if not description.startswith(start):
            continue
        key, _, rest = description.removeprefix(start).partition(separator)
        # A put with a version that was cut off or damaged isn't a put of a strange value.
        is_damaged = kind == "write" and re.search(rf"{_VERSION}\)", rest)
        match = re.fullmatch(pattern, rest, re.DOTALL)
        if match and not is_damaged:
            return kind, key, match.groupdict()
    known = "get('k') -> 'v', put('k', 'v'), append('k', 'v')"
    raise HistoryError("unknown_description", "Description", value=clipped(description), known=known)


def _time(text: str | None, field: str) -> int:
    if text is None or not _TIME.fullmatch(text):
        raise HistoryError("not_a_number", field)
    return int(text)
