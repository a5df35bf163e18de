"""Read histories from a file, which may be compressed, or a room's log. Find the files in a store of Jepsen."""

import gzip
import zlib
from collections import deque
from collections.abc import Callable, Iterator
from io import BufferedReader
from pathlib import Path
from typing import IO, TYPE_CHECKING, TypeAlias, cast

from engine.checks import History, HistoryError, from_changes
from engine.checks.formats import Found, read_histories, with_operations
from engine.checks.history import WriteId
from engine.model.changes import Change
from webapp.i18n.catalog import sentence
from webapp.store.log_file import LogFileError, is_log, read_log
from webapp.text_files import NotUtf8, decode_lines

if TYPE_CHECKING:
    from webapp.runs.run import Run

OnReplay: TypeAlias = Callable[["Run", list[Change]], None]

# How much of a file to search for the header of a room's log.
HEADER_BYTES = 8192

# Each has all events of a run. The first is the most exact, and a run that was interrupted only has the last.
RUN_FILES = ("history.edn", "history.txt", "jepsen.log")


def history_files(path: str) -> list[str]:
    """Return a file itself. For a folder, return one file for each run of Jepsen or Maelstrom in it, at any depth.

    A store has a folder ``TEST/TIME`` for each run, and links such as ``latest``. Each run counts once.

    Raises:
        OSError: A folder can't be read, or there's no run in it.
    """
    if not Path(path).is_dir():
        return [path]
    files = sorted(map(str, _run_files(Path(path))))
    if not files:
        raise FileNotFoundError(f"{path}: {sentence('check.refused.no_runs', {'names': ', '.join(RUN_FILES)})}")
    return files


def _run_files(root: Path) -> Iterator[Path]:
    seen: set[Path] = set()
    folders = deque([root])
    while folders:
        folder = folders.popleft()
        if folder.resolve() in seen:
            continue
        seen.add(folder.resolve())

        candidates = (folder / f"{name}{suffix}" for name in RUN_FILES for suffix in ("", ".gz"))
        files = list(filter(Path.is_file, candidates))
        # A run that was interrupted may have left an empty file.
        file = min(files, key=lambda file: file.stat().st_size == 0, default=None)
        if file:
            yield file
        for child in filter(Path.is_dir, sorted(folder.iterdir())):
            if file and child.name == "independent":
                continue  # It has the same events again, split by key.
            if child.is_symlink():
                # Links come last, so that a run gets its own name.
                folders.append(child)
            else:
                folders.appendleft(child)


def read_file(
    file: BufferedReader, name: str, initial: WriteId | None = None, on_replay: OnReplay | None = None
) -> Iterator[Found]:
    """Yield the histories in a file, like ``read_histories``. If it's damaged, that's an error in a history.

    ``on_replay`` and Refused are as in ``read_room_log``.
    """
    line = 0
    try:
        is_gzip = file.peek(2).startswith(b"\x1f\x8b")
        stream = cast(BufferedReader, gzip.GzipFile(fileobj=file)) if is_gzip else file
        if is_log(stream.peek(HEADER_BYTES)):
            yield read_room_log(stream, name, on_replay=on_replay)
            return
        for line, history in read_histories(decode_lines(stream), name, initial):
            yield line, history
    except NotUtf8 as error:
        yield error.line, HistoryError("not_utf8", "")
    except EOFError, gzip.BadGzipFile, zlib.error:
        yield line + 1, HistoryError("damaged_gzip", "")


def read_room_log(log: IO[bytes], name: str, work_max: int | None = None, on_replay: OnReplay | None = None) -> Found:
    """Replay a room's log, and return what its clients saw. Its keys always begin empty.

    Args:
        on_replay: Gets the finished run and its evidence, for checks that need more than the history.

    Raises:
        Refused: The log can't be replayed (bad_log), or that costs more than ``work_max`` (too_long).
    """
    # Other files don't need rooms, which take longer to import than most histories take to check.
    from engine.checks.judge import is_evidence
    from webapp.runs import replay
    from webapp.runs.run import Run

    try:
        row, entries = read_log(log, name)
    except LogFileError as error:
        return error.line, HistoryError("not_a_log", "", reason=error.reason)
    with replay.numbering_refusals(entries) as numbered:
        run = Run(row)
        batches = replay.run_of(row, numbered, run=run, work_max=work_max)
        evidence = [change for changes, _ in batches for change in changes if is_evidence(change)]
    if on_replay:
        on_replay(run, evidence)
    return 1, with_operations(History(name, from_changes(evidence), unit="us", notes=run.notes))
