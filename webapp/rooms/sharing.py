"""Rooms that continue from other rooms: branches, copies, and runs that are shared in a link or as a recording."""

from collections.abc import Callable, Iterator
from contextlib import suppress

import msgspec
from msgspec import structs

from engine.checks.history import Note
from engine.model.commands import AddClient, AddNode, Configure, RemoveNode
from engine.model.outcomes import Refused
from engine.model.units import Us
from webapp.rooms.answers import Branch, Branches, Shared
from webapp.rooms.registry import Rooms, new_id
from webapp.runs.commands import COMMAND_DECODER, Compare, Pause, RoomCommand, RunClock, SetSpeed
from webapp.runs.replay import (
    LINK_MAX,
    OF_THE_SERVER,
    Checkpoint,
    adopted,
    pack,
    replay_stored,
    replay_strictly,
    unpack,
    without_actors,
)
from webapp.runs.run import WORK_MAX, Run, comparison_for, last_comparison
from webapp.runs.scenarios import is_from_other_engine
from webapp.store.log_store import Entry, RoomRow

# A lower limit than for unpacking, because that counts the cost a little differently.
PACKED_WORK_MAX = WORK_MAX * 9 // 10

# The commands that starting over keeps.
SETUP = (Configure, AddNode, RemoveNode, AddClient, SetSpeed)

# Returns a room's log as people outside of its realm may see it.
Anonymize = Callable[[RoomRow, list[Entry]], list[Entry]]


def unchanged(_row: RoomRow, entries: list[Entry]) -> list[Entry]:
    return entries


def detached(row: RoomRow) -> RoomRow:
    """Return a row for the same cluster outside of its branch tree."""
    return RoomRow(row.id, row.engine_version, row.scenario, row.seed, row.clock_us, realm=row.realm)


class Sharing:
    """Branches, copies, and recordings of rooms. A packed run with more than ``link_max`` characters is recorded."""

    def __init__(self, rooms: Rooms, link_max: int = LINK_MAX, anonymize: Anonymize = unchanged) -> None:
        self._anonymize = anonymize
        self._rooms = rooms
        self._link_max = link_max

    def fork(
        self,
        room_id: str,
        actor: str,
        at_us: Us,
        command: RoomCommand | None = None,
        running: bool | None = None,
        name: str | None = None,
    ) -> str:
        """Create a branch and return its ID. If this raises Refused, there is no new branch.

        Args:
            at_us: The start of the branch. A time in the future counts as now.
            command: The first command in the branch.
            running: Whether the branch's clock runs. By default, it's the same as in the room at that time.
        """
        with self._rooms.quotas.turn():
            row, entries = self._rooms.log(room_id)
            at_us = min(at_us, row.clock_us)
            branch_log = [entry for entry in entries if entry.at_us <= at_us]
            run = replay_stored(row, branch_log, self._rooms.yield_control, at_us)
            if is_from_other_engine(row):
                row, branch_log = adopted(row, branch_log, run)
                at_us = run.now_us
                # Its viewers have seen it paused.
                if run.pace.running:
                    branch_log.append(self._run_command(run, actor, Pause()))
            else:
                # If the room has a comparison, the branch keeps it, even if it began after the time of the branch.
                comparison = last_comparison(entries)
                if comparison is not None and last_comparison(branch_log) != comparison:
                    branch_log.append(self._run_command(run, actor, comparison))
            if command is not None:
                branch_log.append(self._run_command(run, actor, run.as_requested(command)))
            if correction := run.traffic_correction or run.traffic_renewal:
                with suppress(Refused):
                    branch_log.append(run.apply("room", correction))
            if running not in (None, run.pace.running):
                branch_log.append(self._run_command(run, actor, RunClock() if running else Pause()))
        branch = structs.replace(
            row, id=new_id(row.id), clock_us=run.now_us, root=row.tree_id, parent=row.id, forked_us=at_us, name=name
        )
        self._rooms.create(branch, branch_log, run)
        return branch.id

    def _run_command(self, run: Run, actor: str, command: RoomCommand) -> Entry:
        """Run another command, and return its log entry."""
        # Finish the current moment first.
        for _ in run.advance(run.now_us):
            self._rooms.yield_control()
        return run.apply(actor, command, comparison_for(run, command, self._rooms.yield_control))

    def branches(self, room_id: str) -> Branches:
        tree = self._rooms.branch_tree(room_id)
        return Branches([Branch(row.id, row.parent, row.name, row.forked_us, row.clock_us, size) for row, size in tree])

    def rename(self, room_id: str, renamed: str, name: str) -> None:
        """Rename a room in the branch tree of ``room_id``. Raises Refused: unknown_room or other_branch_tree."""
        if self._rooms.row(renamed).tree_id != self._rooms.row(room_id).tree_id:
            raise Refused("other_branch_tree", "room")
        with self._rooms.lock:
            self._rooms.store.rename(renamed, name)

    def share(self, room_id: str, at_us: Us | None) -> Shared:
        """Share a room's run up to a time, as a packed log or as a recording. Raises Refused."""
        with self._rooms.quotas.turn():
            log = self._rooms.log(room_id, at_us)
        return self.share_log(*log, new_id(room_id))

    def share_log(self, row: RoomRow, entries: list[Entry], recording_id: str) -> Shared:
        """Share a log. If it's too long for a link, store it with this ID, unless that exists. Raises Refused."""
        with self._rooms.quotas.turn():
            entries = self._anonymize(row, entries)
            row = detached(row)
            run = self._replay_log(row, entries)
        packed = pack(row, entries, self._rooms.yield_control) if run.work <= PACKED_WORK_MAX else None
        if packed is not None and len(packed) <= self._link_max:
            return Shared(packed, None, run.digest(), row.clock_us, len(entries))
        with self._rooms.lock:
            is_stored = self._rooms.store.room(recording_id) is not None
        if not is_stored:
            # It keeps its realm and its actors, so that erasing a student or their class reaches it.
            self.store_recording(recording_id, row, entries)
        return Shared(None, recording_id, run.digest(), row.clock_us, len(entries))

    def store_recording(self, recording_id: str, row: RoomRow, entries: list[Entry]) -> None:
        """Store a recording that everyone can copy and no one can change. Raises Refused."""
        self._rooms.create(structs.replace(row, id=recording_id, is_recording=True), entries)

    def copy(self, room_id: str, at_us: Us | None, actor: str, realm: str | None = None, *, shard: str = "") -> str:
        """Create a paused room from the log of a room or recording, up to a time. Return its ID. Raises Refused.

        The ID begins like the ID of its realm, or like ``shard``.
        """
        row, entries, run = self._replay(room_id, at_us)
        if row.realm != realm:
            # Members of different realms have the same names in logs.
            entries = list(without_actors(entries))
        return self._create_paused(structs.replace(row, realm=realm), entries, run, actor, shard)

    def rewind(self, room_id: str, actor: str, at_us: Us, seq: int | None, *, running: bool) -> str:
        """Copy a room as it was at a time, with at most ``seq`` log entries. Return the copy's ID. Raises Refused.

        Unlike a branch, the copy has nothing from later on, and doesn't count toward the limit of a branch tree.
        """
        row, entries, run = self._replay(room_id, at_us, seq)
        row, entries = adopted(row, entries, run)
        if run.pace.running != running:
            entries = [*entries, run.apply(actor, RunClock() if running else Pause())]
        return self._create(row, entries, run, room_id)

    def start_over(self, room_id: str, actor: str, *, running: bool = True) -> tuple[str, list[Note]]:
        """Create a room with another one's setup, but without its operations and faults. Raises Refused.

        Returns:
            Its ID, and a note if a part of the setup only fits the old run, such as removing a former leader.
        """
        with self._rooms.quotas.turn():
            row, entries = self._rooms.log(room_id)
            row = detached(row)
            run = replay_stored(row, [], self._rooms.yield_control, 0)
            row, _ = adopted(row, [], run)
            setup = list(self._setup_in(entries))
            log = []
            for command in filter(None, setup):
                try:
                    log.append(self._run_command(run, actor, command))
                except Refused as refused:
                    if refused.code in OF_THE_SERVER:
                        raise
        notes = [Note("setup_incomplete")] if len(log) < len(setup) else []
        if not running:
            log.append(run.apply(actor, Pause()))
        return self._create(row, log, run, room_id), notes

    def _setup_in(self, entries: list[Entry]) -> Iterator[RoomCommand | None]:
        """Yield the commands to keep, and None for each that only another version can read."""
        comparison = Compare()
        for entry in entries:
            self._rooms.yield_control()
            try:
                command = COMMAND_DECODER.decode(entry.command)
            except msgspec.ValidationError:
                command = None
            if isinstance(command, Compare):
                comparison = command
            elif command is None or isinstance(command, SETUP):
                yield command
        if comparison.settings is not None:
            yield comparison

    def checkpoint(self, room_id: str, at_us: Us, seq: int | None, realm: str) -> Checkpoint:
        """Return the state of a room at a time and log entry, as a start for a realm's rooms. Raises Refused."""
        row, entries, run = self._replay(room_id, at_us, seq)
        row, entries = adopted(row, entries, run)
        row = structs.replace(row, realm=realm)
        return Checkpoint(row, entries, run, self._rooms.yield_control)

    def open_checkpoint(self, checkpoint: Checkpoint) -> str:
        """Create a room that continues from there, with the same pace, and return its ID. Raises Refused."""
        row = checkpoint.row
        self._rooms.checkpoints[row.realm, row.scenario, row.seed] = checkpoint
        return self._create(row, checkpoint.entries, checkpoint.fork())

    def unpack(self, packed: str, actor: str, realm: str | None = None, *, shard: str = "") -> str:
        """Create a paused room from the log in a link, and return its ID.

        Raises:
            Refused: bad_log, too_long, unknown_scenario, or like ``Run.check_size`` and ``Rooms.create``.
        """
        with self._rooms.quotas.turn():
            row, entries = unpack(packed, self._rooms.yield_control)
            row = structs.replace(row, realm=realm)
            run = replay_strictly(row, entries, self._rooms.yield_control)
            run.check_size()
            return self._create_paused(row, entries, run, actor, shard)

    def _replay(self, room_id: str, at_us: Us | None, seq: int | None = None) -> tuple[RoomRow, list[Entry], Run]:
        """Replay a room's log up to a time and a log entry."""
        with self._rooms.quotas.turn():
            row, entries = self._rooms.log(room_id, at_us)
            row = detached(row)
            entries = entries[:seq]
            return row, entries, self._replay_log(row, entries)

    def _replay_log(self, row: RoomRow, entries: list[Entry]) -> Run:
        start = self._rooms.checkpoints.get((row.realm, row.scenario, row.seed))
        run = start.fork() if start and start.is_start_of(row, entries) else None
        remaining = entries[run.seq :] if run else entries
        return replay_stored(row, remaining, self._rooms.yield_control, run=run)

    def _create_paused(self, row: RoomRow, entries: list[Entry], run: Run, actor: str, shard: str) -> str:
        row, entries = adopted(row, entries, run)
        if run.pace.running:
            entries = [*entries, run.apply(actor, Pause())]
        return self._create(row, entries, run, shard)

    def _create(self, row: RoomRow, entries: list[Entry], run: Run, shard: str = "") -> str:
        row = structs.replace(row, id=new_id(row.realm or shard), clock_us=run.now_us)
        self._rooms.create(row, entries, run)
        return row.id
