"""Take back a room that has continued in a browser while the server was out of reach (decision 40)."""

from base64 import urlsafe_b64encode
from hashlib import sha256

from msgspec import structs

from engine.outcomes import Refused
from webapp.rooms.branches import detached
from webapp.rooms.link_codec import blaming_lines, read_untrusted
from webapp.rooms.registry import Rooms
from webapp.rooms.replay import replay
from webapp.rooms.run import WORK_MAX, Run
from webapp.store.log_file import write_log
from webapp.store.log_store import Entry, RoomRow

# Limit for the cost of everything that happened in the browser.
OFFLINE_WORK_MAX = 5 * WORK_MAX


def fail_back(rooms: Rooms, row: RoomRow, entries: list[Entry], actor: str) -> str:
    """Store a browser's log. Sending the same log again changes nothing.

    Args:
        actor: The name of the connection that broke, which must be closed. If the browser's log lacks some of its
            entries, their answers were lost, and the browser repeats these commands. So they are removed here.

    Returns:
        The room that has the log now. If someone else has continued the room too, that is a branch of it.

    Raises:
        Refused: The log is invalid or too long, or the room is a recording or belongs to a class. After ``moved``, try
            again.
    """
    checked_row, checked = read_untrusted(b"".join(write_log(row, entries)))
    with rooms.lock:
        is_new = rooms.store.room(row.id) is None
    if is_new:
        return _create(rooms, structs.replace(row, scenario=checked_row.scenario), checked)
    stored_row, stored = _sandbox_log(rooms, row.id)
    common = _common_length(stored, entries)
    ours, their_actors = checked[common:], {entry.actor for entry in stored[common:]}
    is_changed = bool(ours) or actor in their_actors
    forked_us = ours[0].at_us if ours else row.clock_us
    if their_actors - {actor}:
        if is_changed:
            forked_us = min(forked_us, stored[common].at_us)
            branch = structs.replace(row, id=_branch_id(row.id, actor), parent=row.id, forked_us=forked_us, name=None)
            return fail_back(rooms, branch, entries, actor)
    elif is_changed or row.clock_us > stored_row.clock_us:
        known = structs.replace(stored_row, clock_us=min(stored_row.clock_us, forked_us))
        run = replay(known, stored[:common], yield_control=rooms.yield_control)
        _play(rooms, structs.replace(stored_row, clock_us=row.clock_us), ours, run)
        _replace(rooms, row.id, stored, stored[:common] + ours, run)
    if row.name and row.name != stored_row.name:
        with rooms.lock:
            rooms.store.rename(row.id, row.name)
    return row.id


def _sandbox_log(rooms: Rooms, room_id: str) -> tuple[RoomRow, list[Entry]]:
    row, entries = rooms.log(room_id)
    if row.sealed:
        raise Refused("sealed", "room")
    if row.class_id is not None:
        raise Refused("not_in_class", "room")
    return row, entries


def _common_length(first: list[Entry], second: list[Entry]) -> int:
    for length, (one, other) in enumerate(zip(first, second, strict=False)):
        if (one.at_us, one.command) != (other.at_us, other.command):
            return length
    return min(len(first), len(second))


def _branch_id(room_id: str, actor: str) -> str:
    """Return the same ID for each attempt, on the room's worker."""
    return room_id[0] + urlsafe_b64encode(sha256(f"{room_id} {actor}".encode()).digest()).decode()[:11]


def _play(rooms: Rooms, row: RoomRow, entries: list[Entry], run: Run) -> None:
    with blaming_lines(entries) as numbered:
        replay(row, numbered, yield_control=rooms.yield_control, work_max=run.work + OFFLINE_WORK_MAX, run=run)


def _create(rooms: Rooms, row: RoomRow, entries: list[Entry]) -> str:
    if row.parent is None:
        row = structs.replace(detached(row), name=row.name)
    else:
        row = structs.replace(row, root=_sandbox_log(rooms, row.parent)[0].tree_id)
    _play(rooms, row, entries, Run(row))
    with rooms.lock:
        if rooms.store.room(row.id):
            raise Refused("moved")
        rooms.create(row, entries)
    return row.id


def _replace(rooms: Rooms, room_id: str, before: list[Entry], entries: list[Entry], run: Run) -> None:
    """Replace a log unless it has changed during the replay. Its viewers then reconnect, and load the new one."""
    with rooms.loading(room_id), rooms.lock:
        if not rooms.store.claim(room_id) or rooms.store.entries(room_id) != before:
            raise Refused("moved")
        rooms.store.replace_log(room_id, entries, run.now_us, None)
        if rooms.store.lost([room_id]):
            raise Refused("moved")
        rooms.unload([room_id])
        rooms.on_lost([room_id])
