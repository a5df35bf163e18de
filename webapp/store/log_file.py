"""Read and write a room's log as a file of JSON lines: a header, then one line per entry."""

import json
import re
from collections.abc import Iterable, Iterator
from typing import IO, Annotated, TypeAlias

import msgspec
from msgspec import Meta, Struct

from engine.model.units import Us
from webapp.store.log_store import Entry, RoomRow
from webapp.text_files import NotUtf8, decode

_HEADER_FIELD = re.compile(rb'[{,]\s*+"quorumscope_log"\s*+:')
_NOT_SPACE = re.compile(r"\S")
_JSON = json.JSONDecoder()


class LogFileError(Exception):
    """The file isn't a log. ``line`` and ``reason`` say where and why, and the message has both."""

    def __init__(self, name: str, line: int, reason: str) -> None:
        super().__init__(f"{name}, line {line}: {reason}")
        self.line = line
        self.reason = reason


_Time: TypeAlias = Annotated[Us, Meta(ge=0, le=2**53 - 1)]


class LogLine(Struct, frozen=True, forbid_unknown_fields=True):
    """One entry. ``command`` is the command as JSON, not as a string."""

    seq: int
    at_us: _Time
    actor: Annotated[str, Meta(max_length=64)]
    command: msgspec.Raw


class LogHeader(Struct, frozen=True, forbid_unknown_fields=True):
    """The first line. ``quorumscope_log`` is the version of this format."""

    quorumscope_log: int
    engine_version: int
    scenario: str
    seed: int
    clock_us: _Time


def write_log(room: RoomRow, entries: Iterable[Entry]) -> Iterator[bytes]:
    yield msgspec.json.encode(LogHeader(1, room.engine_version, room.scenario, room.seed, room.clock_us)) + b"\n"
    for entry in entries:
        command = msgspec.Raw(entry.command.encode())
        yield msgspec.json.encode(LogLine(entry.seq, entry.at_us, entry.actor, command)) + b"\n"


def is_log(start: bytes) -> bool:
    """Return True if a file's first bytes have the header of a log. Its fields can be in any order."""
    return _HEADER_FIELD.search(start) is not None


def read_log(file: IO[bytes], name: str) -> tuple[RoomRow, list[Entry]]:
    """Read a log, also with blank lines, or indented as by jq. Raises LogFileError if the file isn't one."""
    try:
        values = _values_in(decode(file.read()), name)
    except NotUtf8 as error:
        raise LogFileError(name, error.line, f"not text in UTF-8. {error.advice}") from None
    number, text = next(values, (1, ""))
    if not text:
        raise LogFileError(name, number, "the file is empty")
    header = _convert(text, LogHeader, name, number, "not the header of a log: ")
    if header.quorumscope_log != 1:
        raise LogFileError(name, number, f"log format {header.quorumscope_log} is not supported, only format 1")
    entries: list[Entry] = []
    at_us = 0
    for number, text in values:
        line = _convert(text, LogLine, name, number)
        if line.seq != len(entries) + 1:
            raise LogFileError(name, number, f"seq is {line.seq}, expected {len(entries) + 1}")
        if line.at_us < at_us:
            raise LogFileError(name, number, f"at_us is {line.at_us}, before the line above")
        at_us = line.at_us
        command = msgspec.json.format(line.command, indent=-1)
        entries.append(Entry(line.seq, at_us, line.actor, command.decode()))
    return RoomRow(name, header.engine_version, header.scenario, header.seed, header.clock_us), entries


def _values_in(text: str, name: str) -> Iterator[tuple[int, str]]:
    """Yield the text of each JSON value, with the line where it begins. Raises LogFileError."""
    number = 1
    start = end = 0
    while found := _NOT_SPACE.search(text, end):
        number += text.count("\n", start, found.start())
        start = found.start()
        try:
            _, end = _JSON.raw_decode(text, start)
        except ValueError, RecursionError:
            raise LogFileError(name, number, "not valid JSON. It may be cut off, or not be a log") from None
        yield number, text[start:end]


def _convert[T](text: str, kind: type[T], name: str, number: int, about: str = "") -> T:
    try:
        return msgspec.json.decode(text, type=kind)
    except (msgspec.DecodeError, RecursionError) as error:
        raise LogFileError(name, number, f"{about}{error}") from None
