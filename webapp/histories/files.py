"""Read a file of histories. It may be compressed, or be a room's log."""

import gzip
import zlib
from collections.abc import Callable, Iterator
from io import BufferedReader
from typing import IO, cast

from engine.checks import History, HistoryError, from_changes
from webapp.histories import Found, read_histories
from webapp.rooms import replay
from webapp.rooms.link_codec import blaming_lines
from webapp.rooms.run import Run
from webapp.store.log_file import LOG_START, LogFileError, read_log

_GZIP = b"\x1f\x8b"


def history_of_log(log: IO[bytes], name: str, work_max: int | None = None) -> History:
    """Replay a room's log, and return what its clients saw.

    Raises:
        LogFileError: The file isn't a log.
        Refused: The log can't be replayed (bad_log), or that costs more than ``work_max`` (too_long).
    """
    row, entries = read_log(log, name)
    with blaming_lines(entries) as numbered:
        run = Run(row)
        batches = replay.run_of(row, numbered, run=run, work_max=work_max)
        operations = from_changes(change for changes, _ in batches for change in changes)
    return History(name, operations, unit="us", notes=["partly_replayed"] if run.stopped else [])


def read_file(
    file: BufferedReader, name: str, of_log: Callable[[IO[bytes], str], History] = history_of_log
) -> Iterator[Found]:
    """Yield the histories in a file, like ``read_histories``. If it's damaged, that's an error in a history."""
    line = 0
    try:
        stream = cast(BufferedReader, gzip.GzipFile(fileobj=file)) if file.peek(2).startswith(_GZIP) else file
        if stream.peek(len(LOG_START)).startswith(LOG_START):
            yield 1, of_log(stream, name)
            return
        for line, history in read_histories(stream, name):
            yield line, history
    except LogFileError as error:
        yield error.line, HistoryError("no_history", "", reason=error.reason)
    except (EOFError, OSError, zlib.error) as error:
        yield line + 1, HistoryError("no_history", "", reason=str(error))
