"""``quorumscope classes``: list, show, and delete a site's classes."""

import click
import msgspec

from webapp.classroom.events import read_event
from webapp.classroom.personal_data import StudentData, erase_student
from webapp.classroom.report import ClassLog, read_log
from webapp.classroom.state import fold
from webapp.cli.console import fail
from webapp.cli.stores import Facts, format_time, json_option, open_stores, print_facts, print_list, yes_option
from webapp.i18n.text_validation import likeness
from webapp.store.class_store import ClassRow
from webapp.store.sql_classes import SqlClassStore


@click.group()
def classes() -> None:
    """Manage the site's classes. The server can be running."""


@classes.command("list")
@json_option
def list_classes(as_json: bool) -> None:
    """List all classes. The oldest come first.

    Each line has the ID, the last activity, the number of rooms, and the join code.
    """
    with open_stores() as stores:
        found = [_class_facts(stores.classes, row) for row in stores.classes.all_classes()]
    print_list(
        found, as_json, lambda one: "{id}  {last}  {rooms:>5} rooms  ".format_map(one) + (one["code"] or "ended")
    )


@classes.command("show")
@click.argument("class_id", metavar="CLASS")
@json_option
def show_class(class_id: str, as_json: bool) -> None:
    """Show a class's details, without its members' names."""
    with open_stores() as stores:
        facts = _class_facts(stores.classes, _class_row(stores.classes, class_id))
        entries = stores.classes.class_entries(class_id)
    state = fold([read_event(entry.event) for entry in entries])
    facts |= {"title": state.title, "members": len(state.members), "polls": len(state.polls), "events": len(entries)}
    print_facts(facts, as_json)


@classes.command("delete")
@click.argument("ids", metavar="CLASS...", nargs=-1, required=True)
@yes_option
def delete_classes(ids: tuple[str, ...], yes: bool) -> None:
    """Permanently delete classes and their rooms. Anyone who has one open is notified."""
    with open_stores() as stores:
        found = [_class_row(stores.classes, class_id) for class_id in dict.fromkeys(ids)]
        if not yes:
            rooms = sum(stores.classes.class_extent(row.id).rooms for row in found)
            click.confirm(f"Classes: {len(found)}, rooms: {rooms}. Permanently delete them?", abort=True)
        for row in found:
            stores.classes.delete_class(row.id)
    click.echo(f"Deleted classes: {len(found)}")


@classes.command("export-student")
@click.argument("class_id", metavar="CLASS")
@click.argument("student", metavar="STUDENT")
def export_student(class_id: str, student: str) -> None:
    """Print everything that a class stores about a student, as JSON. STUDENT is a name, or an ID such as m3."""
    with open_stores() as stores:
        log = read_log(stores.classes.class_entries(_class_row(stores.classes, class_id).id))
        data = StudentData(log, _member(log, student))
        rooms = [row.id for row, _, _ in stores.classes.class_rooms(class_id)]
        click.echo(msgspec.json.encode(data.export(class_id, ((room, stores.rooms.entries(room)) for room in rooms))))


@classes.command("delete-student")
@click.argument("class_id", metavar="CLASS")
@click.argument("student", metavar="STUDENT")
@yes_option
def delete_student(class_id: str, student: str, yes: bool) -> None:
    """Permanently delete a student's data from a class. STUDENT is a name, or an ID such as m3.

    Results that the class has seen don't change.
    """
    with open_stores() as stores:
        member = _member(read_log(stores.classes.class_entries(_class_row(stores.classes, class_id).id)), student)
        if not yes:
            click.confirm(f"Permanently delete the data of {student} ({member})?", abort=True)
        for _ in erase_student(stores.classes, stores.rooms, class_id, member):
            pass
    click.echo(f"Deleted the data of {member}")


def _member(log: ClassLog, student: str) -> str:
    """Return the ID of a student. If several had the name, that's the latest one."""
    members, looks = fold(event for _, event in log).members.values(), likeness(student)
    found = [member.id for member in members if student == member.id or looks == likeness(member.name)]
    if not found:
        fail(f"the class has no student {student}", code=1)
    return found[-1]


def _class_row(store: SqlClassStore, class_id: str) -> ClassRow:
    row = store.class_row(class_id)
    if row is None:
        fail(f"there is no class {class_id}", code=1)
    return row


def _class_facts(store: SqlClassStore, row: ClassRow) -> Facts:
    extent = store.class_extent(row.id)
    return {
        "id": row.id,
        "code": row.code,
        "made": row.created_at[:16],
        "last": format_time(extent.last_ms),
        "rooms": extent.rooms,
        "runs": extent.runs,
    }
