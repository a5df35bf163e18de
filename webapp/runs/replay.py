"""Replay a log, and pack it into a link. Live recovery, a room's history, the command line, and the tests use this."""

import base64
import io
import zlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from itertools import chain
from typing import Any, NamedTuple

import msgspec
from msgspec import structs

from engine import ENGINE_VERSION
from engine.checks.history import Note
from engine.kernel.copying import forker
from engine.model.changes import Change
from engine.model.outcomes import Refused, invalid
from engine.model.units import Us
from webapp.i18n.catalog import explain
from webapp.i18n.text_validation import each_text, mark_hidden
from webapp.runs.commands import COMMAND_DECODER
from webapp.runs.frames import Frame
from webapp.runs.run import LOG_MAX, WORK_MAX, Comparison, Run
from webapp.runs.scenarios import TEXT_MAX, RoomStart, is_from_other_engine, text_of
from webapp.store.log_file import LogFileError, read_log, write_log
from webapp.store.log_store import NOBODY, Entry, RoomRow

# The maximum number of changes in a batch.
BATCH = 500

Batch = tuple[list[Change], list[Change] | None]


def never_yield() -> None:
    """Do nothing, because no one else is waiting."""


def replay(
    room: RoomRow,
    entries: Iterable[Entry],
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
    for _ in chain(_steps(run, room, entries, until_us, present_only=True), run.settle()):
        run.drain()
        _check_work(run, work_max)
        yield_control()
    run.drain()
    return run


def first_frame(start: RoomStart) -> dict[str, Any]:
    """Return a room's state at its start as plain data. A page shows it until it has a room, so its clock rests."""
    run = replay(*start.log())
    changes, comparison = run.present()
    frame = Frame(
        room="",
        epoch="",
        number=0,
        is_keyframe=True,
        now_us=run.now_us,
        quiet_until_us=run.now_us,
        seq=run.seq,
        pace=run.pace,
        changes=changes,
        comparison=comparison,
    )
    return msgspec.to_builtins(frame)


def replay_stored(
    room: RoomRow,
    entries: Iterable[Entry],
    yield_control: Callable[[], None],
    until_us: Us | None = None,
    run: Run | None = None,
) -> Run:
    """Replay a log from the store, like ``replay``. Raises Refused: log_outdated, or like ``Run``.

    Each of its commands was accepted once. But the operator may have changed a protocol's file since then.
    """
    run = run or Run(room)
    try:
        return replay(room, entries, until_us, yield_control, run=run)
    except (Refused, msgspec.ValidationError) as error:
        refused = error if isinstance(error, Refused) else invalid(error)
        if refused.code in OF_THE_SERVER:
            raise
        raise Refused("log_outdated", seq=run.seq + 1, reason=explain(refused, with_field=False)) from None


class _TimedLog(NamedTuple):
    """A room's log, and the time that its clock has reached."""

    entries: list[Entry]
    clock_us: Us

    def next_us(self, seq: int) -> Us:
        """Return the time of the entry after ``seq``, or else of the run's end."""
        if seq < len(self.entries):
            return self.entries[seq].at_us
        return max(self.clock_us, self.entries[-1].at_us) if self.entries else self.clock_us


class Checkpoint:
    """A moment of a room that many rooms start from. ``fork`` returns a copy of its run, much faster than a replay."""

    def __init__(self, row: RoomRow, entries: list[Entry], run: Run, yield_control: Callable[[], None]) -> None:
        self.row = row
        self.entries = entries
        self.run = run
        self.fork = forker(run, yield_control)
        # ``fork`` keeps a packed copy, which is smaller than the run.
        self.memory_bytes = 2 * run.memory_bytes + log_bytes(entries)

    def is_start_of(self, row: RoomRow, entries: list[Entry]) -> bool:
        """Return True if a log with the same scenario and seed passes through this moment."""
        if is_from_other_engine(row) or entries[: self.run.seq] != self.entries:
            return False
        return self.run.now_us <= _TimedLog(entries, row.clock_us).next_us(self.run.seq)


class _AlreadyReplayed(Exception):
    """Another request has finished the prefix that this one is working on."""


_BYTES_PER_ENTRY = 200


class CommonPrefix:
    """Replays logs with the same scenario and seed. If they begin alike, as copies of one room do, that part runs once.

    It compares each log with the previous one, and keeps the run up to where they differ.
    """

    def __init__(self) -> None:
        self._previous = _TimedLog([], 0)
        # While one replay yields, another may replace this.
        self._prefix: Checkpoint | None = None

    @property
    def memory_bytes(self) -> int:
        """An estimate of its memory."""
        return log_bytes(self._previous.entries) + (self._prefix.memory_bytes if self._prefix else 0)

    def replay(self, room: RoomRow, entries: list[Entry], yield_control: Callable[[], None]) -> Run:
        """Return the same as ``replay_stored``."""
        log = _TimedLog(entries, room.clock_us)
        previous = self._previous
        self._previous = log
        with suppress(_AlreadyReplayed):
            self._extend(room, log, previous, yield_control)
        return _resume(self._prefix_of(room, entries), room, entries, yield_control)

    def _prefix_of(self, room: RoomRow, entries: list[Entry]) -> Checkpoint | None:
        """Return the stored prefix, if a log can continue from it."""
        prefix = self._prefix
        return prefix if prefix and prefix.is_start_of(room, entries) else None

    def _extend(self, room: RoomRow, log: _TimedLog, previous: _TimedLog, yield_control: Callable[[], None]) -> None:
        """Store the run up to where two logs differ, unless the prefix has that much. Raises _AlreadyReplayed."""
        common = _common_entries(log.entries, previous.entries)
        last_seen = self._prefix

        def is_replayed() -> bool:
            prefix = self._prefix_of(room, log.entries)
            return len(common) <= (len(prefix.entries) if prefix else 0)

        # There's no lock here, because a request that waited for it would block a place in the queue of long work.
        def yield_or_stop() -> None:
            nonlocal last_seen
            yield_control()
            if self._prefix is not last_seen:
                last_seen = self._prefix
                if is_replayed():
                    raise _AlreadyReplayed

        if is_replayed():
            return
        diverges_us = min(log.next_us(len(common)), previous.next_us(len(common)))
        run = _resume(self._prefix_of(room, log.entries), room, common, yield_or_stop, diverges_us)
        prefix = Checkpoint(room, common, run, yield_control)
        # Another request may have stored a longer one in the meantime.
        if not is_replayed():
            self._prefix = prefix


def _resume(
    start: Checkpoint | None,
    room: RoomRow,
    entries: list[Entry],
    yield_control: Callable[[], None],
    until_us: Us | None = None,
) -> Run:
    """Replay a log from a moment that it passes through, or else from its beginning."""
    if start is None:
        return replay_stored(room, entries, yield_control, until_us)
    return replay_stored(room, entries[len(start.entries) :], yield_control, until_us, start.fork())


def log_bytes(entries: list[Entry]) -> int:
    """Return an estimate of a log's memory."""
    return sum(entry.command.__sizeof__() + _BYTES_PER_ENTRY for entry in entries)


def _common_entries(entries: list[Entry], others: list[Entry]) -> list[Entry]:
    """Return the entries that two logs begin with."""
    common = []
    for entry, other in zip(entries, others, strict=False):
        if entry != other:
            break
        common.append(entry)
    return common


def run_of(
    room: RoomRow,
    entries: Iterable[Entry],
    until_us: Us | None = None,
    run: Run | None = None,
    work_max: int | None = None,
) -> Iterator[Batch]:
    """Yield the changes of both clusters, at most BATCH of each at a time.

    The second list is None while there is no comparison cluster. A new one begins with its history from time 0, right
    after a batch with None.

    Entries after ``until_us`` aren't played. The run ends at ``until_us``, or else at the room's clock or
    its last entry. To use the run afterward, pass your own. Raises Refused like ``replay``.
    """
    run = run or Run(room)
    comparison: Comparison | None = None
    changes: list[Change] = []
    comparison_changes: list[Change] = []
    for _ in _steps(run, room, entries, until_us, present_only=False):
        _check_work(run, work_max)
        if run.comparison is not comparison:
            # The comparison cluster was added, replaced, or removed.
            yield from _batches(changes, comparison_changes if comparison else None)
            if comparison is not None:
                yield [], None
            comparison = run.comparison
            changes = []
            comparison_changes = []
        new_changes, new_comparison_changes = run.drain()
        changes += new_changes
        comparison_changes += new_comparison_changes or []
        if max(len(changes), len(comparison_changes)) >= BATCH:
            yield from _batches(changes, comparison_changes if comparison else None)
            changes = []
            comparison_changes = []
    yield from _batches(changes, comparison_changes if comparison else None)


def _batches(changes: list[Change], comparison_changes: list[Change] | None) -> Iterator[Batch]:
    for start in range(0, max(len(changes), len(comparison_changes or ())), BATCH):
        end = start + BATCH
        yield changes[start:end], None if comparison_changes is None else comparison_changes[start:end]


def stream(
    room: RoomRow, entries: Iterable[Entry], until_us: Us | None = None, run: Run | None = None
) -> Iterator[Change]:
    """Yield the changes of a run's first cluster, one by one. The run ends as in ``run_of``."""
    run = run or Run(room)
    for _ in _steps(run, room, entries, until_us, present_only=True):
        yield from run.drain()[0]


def _steps(run: Run, room: RoomRow, entries: Iterable[Entry], until_us: Us | None, present_only: bool) -> Iterator[int]:
    """Play all log entries, then continue to the end of the run. Yield the cost of each slice of work.

    A run from another engine ends at the first command that no longer applies, with a note.
    """
    cutoff_us = run.cutoff_us
    for entry in entries:
        if until_us is not None and entry.at_us > until_us:
            break
        if cutoff_us is not None and entry.at_us >= cutoff_us:
            until_us = cutoff_us
            break
        try:
            yield from run.play(entry, present_only=present_only)
        except Refused, msgspec.ValidationError:
            if not is_from_other_engine(room):
                raise
            until_us = cutoff_us = entry.at_us
            break
        yield 0
    end_us = max(room.clock_us, run.now_us) if until_us is None else until_us
    if cutoff_us is not None and cutoff_us <= end_us:
        end_us = cutoff_us
        run.notes.append(Note("stopped_early"))
    yield from run.advance(end_us, in_step=False)


def adopted(room: RoomRow, entries: list[Entry], run: Run) -> tuple[RoomRow, list[Entry]]:
    """Return a log of this engine for a replayed ``run``, so that a copy can continue it."""
    if not is_from_other_engine(room):
        return room, entries
    row = structs.replace(room, engine_version=ENGINE_VERSION, scenario=text_of(run.scenario), clock_us=run.now_us)
    return row, entries[: run.seq]


def _check_work(run: Run, work_max: int | None) -> None:
    if work_max is not None and run.work > work_max:
        raise Refused("too_long", max=work_max)


# Links. A packed log is its compressed file, in characters that are allowed in a URL.


# Packed logs up to this length fit into a link. Some browsers and chat apps truncate longer ones.
LINK_MAX = 6_000
# Longer ones are still accepted up to this length.
PACKED_MAX = 10 * LINK_MAX

# Limit for an unpacked log, because a short link can contain a very long one.
UNPACKED_BYTES_MAX = 1_000_000
# In characters. The reason for a refusal can quote the log.
_REASON_MAX = 200

# These refusals concern the whole log. All others are about one of its lines.
_OF_THE_WHOLE = frozenset({"unknown_scenario", "too_long"})
# These are about the server.
OF_THE_SERVER = frozenset({"busy", "canceled", "took_too_long"})


def without_actors(entries: Iterable[Entry]) -> Iterator[Entry]:
    return (structs.replace(entry, actor=NOBODY) for entry in entries)


def pack(room: RoomRow, entries: Iterable[Entry], yield_control: Callable[[], None] = never_yield) -> str | None:
    """Pack a log, without its actors. Return None if it's too large for ``unpack``."""
    compressor = zlib.compressobj(9)
    compressed = bytearray()
    size = 0
    for line in write_log(room, without_actors(entries)):
        size += len(line)
        if size > UNPACKED_BYTES_MAX:
            return None
        compressed += compressor.compress(line)
        yield_control()
    return base64.urlsafe_b64encode(compressed + compressor.flush()).rstrip(b"=").decode()


def unpack(packed: str, yield_control: Callable[[], None] = never_yield) -> tuple[RoomRow, list[Entry]]:
    """Unpack a log. Raises Refused (bad_log or too_long).

    The row's ID means nothing, and all actors are NOBODY. Hidden characters become �.
    """
    try:
        padding = "=" * (-len(packed) % 4)
        compressed = base64.b64decode(packed + padding, altchars=b"-_", validate=True)
        decompressor = zlib.decompressobj()
        log = decompressor.decompress(compressed, UNPACKED_BYTES_MAX)
    except (ValueError, zlib.error) as error:
        raise _bad_log(1, f"not a valid packed log ({error})") from None
    if decompressor.unconsumed_tail:
        raise Refused("too_long", "packed", max=WORK_MAX)
    if not decompressor.eof or decompressor.unused_data:
        raise _bad_log(1, "not a valid packed log (incomplete, or with extra data at the end)")
    try:
        room, entries = read_log(io.BytesIO(log), "log")
    except LogFileError as error:
        raise _bad_log(error.line, error.reason) from None
    if len(entries) > LOG_MAX:
        raise Refused("too_long", "packed", max=WORK_MAX)
    is_json = room.scenario.lstrip().startswith("{") and len(room.scenario) <= TEXT_MAX
    scenario = _plain(room.scenario, msgspec.json.Decoder()) if is_json else room.scenario
    for place, entry in enumerate(entries):
        entries[place] = structs.replace(entry, actor=NOBODY, command=_plain(entry.command, COMMAND_DECODER))
        yield_control()
    return structs.replace(room, scenario=scenario), entries


def link_to(site: str, room: RoomRow, entries: Iterable[Entry]) -> str:
    """Return a link that opens a log in a site's sandbox. Raises Refused, such as too_long, if it wouldn't."""
    packed = pack(room, entries)
    if packed is None or len(packed) > PACKED_MAX:
        raise Refused("too_long", max=WORK_MAX)
    replay_strictly(*unpack(packed)).check_size()
    return f"{site.rstrip('/')}/run#{packed}"


def _plain(text: str, decoder: msgspec.json.Decoder[Any]) -> str:
    """Return JSON in our own format, without hidden characters. Leave invalid JSON to the replay."""
    try:
        value = msgspec.to_builtins(decoder.decode(text))
        return msgspec.json.encode(each_text(value, lambda typed, _: mark_hidden(typed))).decode()
    except msgspec.DecodeError, RecursionError:
        return text


def replay_strictly(
    room: RoomRow, entries: list[Entry], yield_control: Callable[[], None] = never_yield, until_us: Us | None = None
) -> Run:
    """Replay an unpacked log.

    Raises:
        Refused: bad_log with the line, too_long, or unknown_scenario.
    """
    with numbering_refusals(entries) as numbered:
        return replay(room, numbered, until_us=until_us, yield_control=yield_control, work_max=WORK_MAX)


@contextmanager
def numbering_refusals(entries: Iterable[Entry]) -> Iterator[Iterator[Entry]]:
    """Provide the entries for a replay inside this context. Refusals then name the line, as in ``replay_strictly``."""
    line = 1

    def numbered() -> Iterator[Entry]:
        nonlocal line
        for entry in entries:
            line += 1
            yield entry

    try:
        yield numbered()
    except (msgspec.DecodeError, RecursionError) as error:
        raise _bad_log(line, f"{error}.") from None
    except Refused as refused:
        if refused.code in OF_THE_SERVER:
            raise
        if refused.code in _OF_THE_WHOLE:
            raise Refused(refused.code, "packed", **refused.facts) from None
        # The reason doesn't name the field yet if the scenario is invalid. For a command, msgspec's error above does.
        raise _bad_log(line, explain(refused, with_field=refused.code == "invalid")) from None


def _bad_log(line: int, reason: str) -> Refused:
    if len(reason) > _REASON_MAX:
        reason = reason[: _REASON_MAX - len("...")] + "..."
    return Refused("bad_log", "packed", line=line, reason=reason)
