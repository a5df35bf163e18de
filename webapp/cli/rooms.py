"""``quorumscope export`` and ``quorumscope rooms``: export, list, show, and delete rooms."""

import sys
from collections.abc import Iterable

import click
import msgspec

from webapp.cli.accounts import _now_ms
from webapp.cli.console import fail
from webapp.cli.stores import Facts, format_time, json_option, open_stores, print_facts, print_list, yes_option
from webapp.i18n.catalog import sentence
from webapp.store.log_file import write_log
from webapp.store.log_store import RoomInfo
from webapp.store.sql_logs import SqlLogStore

DAY_MS = 24 * 3_600 * 1_000

# How many rooms to delete in one transaction. A running server has to wait for it.
ROOMS_PER_TRANSACTION = 100


@click.command()
@click.argument("room")
def export(room: str) -> None:
    """Print a room's log. You can replay it with `quorumscope run`. The server can be running."""
    with open_stores() as stores:
        row = stores.rooms.room(room)
        if row is None:
            fail(sentence("refused.unknown_room"))
        for line in write_log(row, stores.rooms.entries(room)):
            sys.stdout.buffer.write(line)


@click.group()
def rooms() -> None:
    """Manage the site's rooms and recordings. The server can be running."""


@rooms.command("list")
@json_option
def list_rooms(as_json: bool) -> None:
    """List all rooms and recordings. The oldest come first.

    Each line has the ID, the last use, the number of log entries, the scenario, and the kind.
    """
    line = "{id}  {used}  {entries:>6}  {scenario}, {kind}"
    with open_stores() as stores:
        found = map(_room_facts, stores.rooms.all_rooms())
        print_list(found, as_json, lambda one: line.format_map(one) + (", in memory" if one["in_memory"] else ""))


@rooms.command("show")
@click.argument("room")
@json_option
def show_room(room: str, as_json: bool) -> None:
    """Show a room's details."""
    with open_stores() as stores:
        [found] = _room_infos(stores.rooms, [room])
    print_facts(_room_facts(found), as_json)


@rooms.command("delete")
@click.argument("ids", metavar="ROOM...", nargs=-1, required=True)
@yes_option
def delete_rooms(ids: tuple[str, ...], yes: bool) -> None:
    """Permanently delete rooms and their logs. Anyone who has one open is notified. Branches of these rooms stay."""
    with open_stores() as stores:
        found = _room_infos(stores.rooms, ids)
        if not yes:
            inside = sum(one.owner is not None for one in found)
            click.confirm(f"Rooms: {len(found)}, in memory: {inside}. Permanently delete them?", abort=True)
        _delete_in_batches(stores.rooms, [one.row.id for one in found])
    click.echo(f"Deleted rooms: {len(found)}")


@rooms.command()
@click.option(
    "--days",
    type=click.IntRange(1, 36_500),
    help="Delete what hasn't been used for this many days, whatever the settings say.",
)
@yes_option
def sweep(days: int | None, yes: bool) -> None:
    """Delete expired rooms and recordings.

    QUORUMSCOPE_KEEP_ROOMS and QUORUMSCOPE_KEEP_RUNS set after how many unused days they expire. A running server
    does this every hour. It doesn't delete rooms that belong to a class or are in memory.
    """
    with open_stores() as stores:
        rooms_days, runs_days = days or stores.settings.keep_rooms_days, days or stores.settings.keep_runs_days
        if not (rooms_days or runs_days):
            fail("QUORUMSCOPE_KEEP_ROOMS and QUORUMSCOPE_KEEP_RUNS are 0, so nothing expires. Set them, or use --days.")
        now_ms = _now_ms()
        due = [
            room
            for kept, is_recording in ((rooms_days, False), (runs_days, True))
            if kept
            for room in stores.rooms.unused(now_ms - kept * DAY_MS, is_recording=is_recording)
        ]
        if due and not yes:
            click.confirm(f"Rooms and recordings: {len(due)}. Permanently delete them?", abort=True)
        _delete_in_batches(stores.rooms, due)
    click.echo(f"Deleted rooms and recordings: {len(due)}")


def _delete_in_batches(store: SqlLogStore, ids: list[str]) -> None:
    for start in range(0, len(ids), ROOMS_PER_TRANSACTION):
        store.delete_rooms(ids[start : start + ROOMS_PER_TRANSACTION])


def _room_infos(store: SqlLogStore, ids: Iterable[str]) -> list[RoomInfo]:
    """Return these rooms. If one doesn't exist, exit before anything is changed."""
    wanted = dict.fromkeys(ids)
    found = {one.row.id: one for one in store.all_rooms() if one.row.id in wanted}
    for room in wanted:
        if room not in found:
            fail(f"there is no room {room}", code=1)
    return list(found.values())


def _room_facts(one: RoomInfo) -> Facts:
    row = one.row
    kind = "shared run" if row.is_recording else "room" if row.class_id is None else "room of a class"
    return {
        "id": row.id,
        "kind": kind,
        "name": row.name,
        "scenario": _name_of(row.scenario),
        "seed": row.seed,
        "made": one.created_at[:16],
        "used": format_time(one.used_ms),
        "entries": one.entries,
        "clock_ms": row.clock_us // 1_000,
        "parent": row.parent,
        "class": row.class_id,
        "in_memory": one.owner is not None,
    }


def _name_of(scenario: str) -> str:
    """Return a scenario's name. Rooms may have custom scenarios, or ones that no longer exist."""
    if not scenario.startswith("{"):
        return scenario
    return str(msgspec.json.decode(scenario).get("name", "?"))
