"""Replay a log. Live recovery, the history of a room, the command line, and the tests all use this."""

from collections.abc import Callable, Iterable, Iterator
from itertools import chain
from typing import Annotated

import msgspec
from msgspec import Meta, Struct

from engine import ENGINE_VERSION
from engine.changes import Change
from engine.outcomes import Refused, invalid
from engine.units import Us
from webapp.rooms.comparison import Comparison
from webapp.rooms.run import Run, Stopped
from webapp.store.log_store import Entry, RoomRow

# The maximum number of changes in a batch.
BATCH = 500

Batch = tuple[list[Change], list[Change] | None]


def never_yield() -> None:
    """Do nothing, because no one else is waiting."""


def replay(
    room: RoomRow,
    entries: Iterable[Entry],
    seq: int | None = None,
    until_us: Us | None = None,
    yield_control: Callable[[], None] = never_yield,
    work_max: int | None = None,
    run: Run | None = None,
) -> Run:
    """Replay a log to where ``run_of`` would end, and return the run without its changes.

    Args:
        yield_control: Called every few milliseconds.
        run: A run to continue. The entries must be those after it.

    Raises:
        Refused: The log can't be replayed, or it costs more than ``work_max`` (too_long).
    """
    run = run or Run(room)
    for _ in chain(_steps(run, room, entries, seq, until_us, present_only=True), run.settle()):
        run.drain()
        _bound(run, work_max)
        yield_control()
    run.drain()
    return run


def run_of(
    room: RoomRow,
    entries: Iterable[Entry],
    seq: int | None = None,
    until_us: Us | None = None,
    run: Run | None = None,
    work_max: int | None = None,
) -> Iterator[Batch]:
    """Yield the changes of both clusters, at most BATCH of each at a time.

    The second list is None while there is no comparison cluster. A new one begins with its history from time 0, right
    after a batch with None.

    Entries after ``seq`` or ``until_us`` aren't played. The run ends at ``until_us``, or else at the room's clock or
    its last entry. To use the run afterward, pass your own. Raises Refused like ``replay``.
    """
    run = run or Run(room)
    compared: Comparison | None = None
    changes: list[Change] = []
    beside: list[Change] = []
    for _ in _steps(run, room, entries, seq, until_us, present_only=False):
        _bound(run, work_max)
        if run.twin is not compared:
            yield from _batches(changes, beside if compared else None)
            if compared is not None:
                yield [], None
            compared, changes, beside = run.twin, [], []
        news, second = run.drain()
        changes += news
        beside += second or []
        if max(len(changes), len(beside)) >= BATCH:
            yield from _batches(changes, beside if compared else None)
            changes, beside = [], []
    yield from _batches(changes, beside if compared else None)


def _batches(changes: list[Change], beside: list[Change] | None) -> Iterator[Batch]:
    for start in range(0, max(len(changes), len(beside or ())), BATCH):
        end = start + BATCH
        yield changes[start:end], None if beside is None else beside[start:end]


class _Typed(Struct):
    """Any command, whatever its fields are."""

    type: Annotated[str, Meta(max_length=40)]


def stream(
    room: RoomRow, entries: Iterable[Entry], until_us: Us | None = None, run: Run | None = None
) -> Iterator[Change]:
    """Yield the changes of a run's first cluster, one by one. The run ends as in ``run_of``."""
    run = run or Run(room)
    for _ in _steps(run, room, entries, None, until_us, present_only=True):
        yield from run.drain()[0]


def _steps(
    run: Run,
    room: RoomRow,
    entries: Iterable[Entry],
    seq: int | None,
    until_us: Us | None,
    *,
    present_only: bool,
) -> Iterator[int]:
    """Play all log entries, then continue to the end of the run."""
    for entry in entries:
        if (seq is not None and entry.seq > seq) or (until_us is not None and entry.at_us > until_us):
            break
        try:
            yield from run.play(entry, present_only=present_only)
        except (Refused, msgspec.ValidationError) as error:
            if room.engine_version == ENGINE_VERSION:
                raise
            # An older version accepted this command, and later ones may rely on it. So the run ends here.
            refused = error if isinstance(error, Refused) else invalid(error)
            command = msgspec.json.decode(entry.command, type=_Typed).type
            run.stopped = Stopped(entry.at_us, command, refused.code, refused.facts)
            yield from run.advance(entry.at_us, in_step=False)
            return
        yield 0
    yield from run.advance(max(room.clock_us, run.now_us) if until_us is None else until_us, in_step=False)


def _bound(run: Run, work_max: int | None) -> None:
    if work_max is not None and run.work > work_max:
        raise Refused("too_long", max=work_max)
