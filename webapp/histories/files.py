"""Read histories from a file, which may be compressed, or a room's log."""

import gzip
import zlib
from collections.abc import Iterator
from io import BufferedReader
from typing import IO, cast

from engine.checks import History, HistoryError, from_changes
from engine.checks.formats import Found, read_histories, with_operations
from engine.checks.history import WriteId
from webapp.store.log_file import LOG_START, LogFileError, read_log


def read_file(file: BufferedReader, name: str, initial: WriteId | None = None) -> Iterator[Found]:
    """Yield the histories in a file, like ``read_histories``. If it's damaged, that's an error in a history.

    Raises Refused like ``read_room_log``.
    """
    line = 0
    try:
        is_gzip = file.peek(2).startswith(b"\x1f\x8b")
        stream = cast(BufferedReader, gzip.GzipFile(fileobj=file)) if is_gzip else file
        if stream.peek(len(LOG_START)).startswith(LOG_START):
            yield read_room_log(stream, name)
            return
        for line, history in read_histories(stream, name, initial):
            yield line, history
    except (EOFError, gzip.BadGzipFile, zlib.error):
        yield line + 1, HistoryError("damaged_gzip", "")


def read_room_log(log: IO[bytes], name: str, work_max: int | None = None) -> Found:
    """Replay a room's log, and return what its clients saw. Its keys always begin empty.

    Raises:
        Refused: The log can't be replayed (bad_log), or that costs more than ``work_max`` (too_long).
    """
    # Other files don't need rooms, which take longer to import than most histories take to check.
    from webapp.rooms import replay
    from webapp.rooms.run import Run

    try:
        row, entries = read_log(log, name)
    except LogFileError as error:
        return error.line, HistoryError("not_a_log", "", reason=error.reason)
    with replay.blaming_lines(entries) as numbered:
        run = Run(row)
        batches = replay.run_of(row, numbered, run=run, work_max=work_max)
        operations = from_changes(change for changes, _ in batches for change in changes)
    return 1, with_operations(History(name, operations, unit="us", notes=run.notes))
