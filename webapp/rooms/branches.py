"""Branches of rooms, and the branch trees that they form."""

from collections.abc import Callable

from msgspec import structs

from engine.outcomes import Refused
from engine.units import Us
from webapp.rooms.commands import Pause, RoomCommand, RunClock
from webapp.rooms.frames import Branch, Branches
from webapp.rooms.ids import new_id
from webapp.rooms.registry import Rooms
from webapp.rooms.replay import replay
from webapp.rooms.run import Run, beside, comparison
from webapp.store.log_store import Entry, RoomRow

Tell = Callable[[list[str], Branches], None]


class BranchTrees:
    """The branch trees of all rooms. ``tell`` gets the rooms and branches of a tree whenever they change."""

    def __init__(self, rooms: Rooms, tell: Tell) -> None:
        self._rooms = rooms
        self._tell = tell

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
        with self._rooms.shares.turn():
            row, entries = self._rooms.log(room_id)
            at_us = min(at_us, row.clock_us)
            past = [entry for entry in entries if entry.at_us <= at_us]
            run = replay(row, past, until_us=at_us, yield_control=self._rooms.yield_control)
            if run.stopped:
                at_us, past = run.now_us, past[: run.seq]
            # If the room has a comparison, the branch keeps it, even if it began after the time of the branch.
            if (compared := comparison(entries)) is not None and comparison(past) != compared:
                past.append(self._log(run, actor, compared))
            if command is not None:
                past.append(self._log(run, actor, command))
            if running not in (None, run.pace.running):
                past.append(self._log(run, actor, RunClock() if running else Pause()))
        branch = structs.replace(
            row, id=new_id(row.id), clock_us=run.now_us, root=row.tree_id, parent=row.id, forked_us=at_us, name=name
        )
        self._rooms.create(branch, past, run)
        return branch.id

    def _log(self, run: Run, actor: str, command: RoomCommand) -> Entry:
        """Run another command, and return its log entry."""
        for _ in run.advance(run.now_us):
            self._rooms.yield_control()
        return run.apply(actor, command, beside(run, command, self._rooms.yield_control))

    def branches(self, room_id: str) -> Branches:
        return Branches(
            [
                Branch(row.id, row.parent, row.name, row.forked_us, row.clock_us, entries)
                for row, entries in self._rooms.branch_tree(room_id)
            ]
        )

    def rename(self, room_id: str, renamed: str, name: str) -> Branches:
        """Rename a room in the branch tree of ``room_id``. Raises Refused."""
        if self._rooms.row(renamed).tree_id != self._rooms.row(room_id).tree_id:
            raise Refused("other_family", "room")
        with self._rooms.lock:
            self._rooms.store.rename(renamed, name)
        return self.announce(room_id)

    def announce(self, room_id: str) -> Branches:
        """Send the branch tree to everyone who is in one of its rooms."""
        branches = self.branches(room_id)
        self._tell([branch.room for branch in branches.branches], branches)
        return branches


def detached(row: RoomRow) -> RoomRow:
    """Return a row for the same cluster outside of its branch tree."""
    return RoomRow(row.id, row.engine_version, row.scenario, row.seed, row.clock_us, class_id=row.class_id)
