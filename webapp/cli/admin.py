"""The commands that manage a site's accounts, classes, rooms, and backups. The server may be running."""

import gzip
import os
import stat
import sys
import tempfile
import zlib
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, contextmanager, nullcontext, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import IO, Any, NamedTuple, TypeAlias

import click
import msgspec
from sqlalchemy import select

from engine.model.outcomes import Refused
from webapp import system
from webapp.accounts.accounts import INVITED_DAYS, RESET_DAYS, create_link_token
from webapp.classroom.model.chapters import LessonItem
from webapp.classroom.model.events import ClassNamed, LinkReplaced, read_event, snake_case
from webapp.classroom.model.state import ClassState
from webapp.classroom.own_chapters.own_lessons import parsed
from webapp.classroom.people.access import TOKEN_SECRET, Tokens, first_link
from webapp.classroom.people.admission import as_typed, new_token_id, replace_links
from webapp.classroom.people.personal_data import erase_student, log_lines, read_log, student_export
from webapp.classroom.people.sessions import Sessions
from webapp.classroom.wording import PollTexts
from webapp.cli.console import fail, json_option, settings_or_fail
from webapp.i18n.catalog import counted, sentence
from webapp.i18n.text_validation import lookalike_key
from webapp.lessons.lesson import Lesson, built_in
from webapp.server.limits.retention import DAY_MS, wall_ms
from webapp.server.pieces import json_pieces
from webapp.settings import ServerSettings, settings_file
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.backup import BackupError, NotEmpty, read_backup, write_backup
from webapp.store.ballast import spare_space
from webapp.store.log_file import write_log
from webapp.store.log_store import ClassRow, RoomInfo, StoreFailed
from webapp.store.opening import database_file, open_database
from webapp.store.schema import NoDatabase
from webapp.store.session_store import SessionStore
from webapp.store.sql_store import SqlClassStore, SqlLogStore
from webapp.store.tables import secrets

Facts: TypeAlias = dict[str, Any]

yes_option = click.option("--yes", is_flag=True, help="Don't ask for confirmation.")


class Stores(NamedTuple):
    """The data of a site, and its settings."""

    settings: ServerSettings
    rooms: SqlLogStore
    classes: SqlClassStore
    accounts: AccountStore


@contextmanager
def open_stores() -> Iterator[Stores]:
    """Open the site's database. If there is none, or it can't be opened, exit with an error message."""
    settings = settings_or_fail()
    try:
        with spare_space(settings.data_dir), closing(open_database(settings, create=False)) as database:
            rooms = SqlLogStore(database)
            yield Stores(settings, rooms, SqlClassStore(rooms), AccountStore(database))
    except NoDatabase:
        where = "at DATABASE_URL" if settings.database_url else f"in the data directory {settings.data_dir.absolute()}"
        fail(
            f"there is no database {where}. The server creates it when it starts. If the server uses another one, set"
            f" QUORUMSCOPE_DATA or DATABASE_URL to the same value, for example in {settings_file(os.environ)}."
        )
    except StoreFailed as error:
        fail(f"cannot use the database: {error}")


def print_facts(facts: Facts, as_json: bool) -> None:
    """Print facts as one JSON object, or as one line each."""
    if as_json:
        click.echo(msgspec.json.encode(facts))
        return
    for name, value in facts.items():
        click.echo(f"{name:12}  {'' if value is None else value}")


def print_list(items: Iterable[Facts], as_json: bool, line: Callable[[Facts], str]) -> None:
    """Print the facts about several things as one JSON array, or as one line each."""
    if as_json:
        click.echo(msgspec.json.encode(list(items)))
        return
    for facts in items:
        click.echo(line(facts))


def format_time(ms: int) -> str:
    """Format a time in ms since 1970 as UTC."""
    return datetime.fromtimestamp(ms / 1000, UTC).strftime("%Y-%m-%d %H:%M") if ms else "never"


# Accounts


_DAYS = click.IntRange(1, 365)


@click.group()
def accounts() -> None:
    """Manage teacher accounts. The server can be running."""


@accounts.command("list")
@json_option
def list_accounts(as_json: bool) -> None:
    """List all accounts, with their number of classes."""
    with open_stores() as stores:
        rows = stores.accounts.all_accounts()
    facts = [
        {
            "name": row.name,
            "signs_in": "password" if row.password is not None else row.issuer,
            "made": format_time(row.created_ms)[:10],
            "classes": class_count,
            "closed": row.deactivated,
        }
        for row, class_count in rows
    ]
    line = "{made}  {classes:>4} classes  {signs_in}  {name}"
    print_list(
        facts, as_json, lambda account: line.format_map(account) + ("  deactivated" if account["closed"] else "")
    )


@accounts.command()
@click.option("--days", type=_DAYS, default=INVITED_DAYS, show_default=True, help="How many days the link works.")
def invite(days: int) -> None:
    """Print an invitation link. One person can use it to create an account."""
    with open_stores() as stores:
        if stores.settings.accounts == "none":
            fail("this site has no accounts, because QUORUMSCOPE_ACCOUNTS is none. Set it to password, and restart")
        click.echo(_link(stores.settings, "sign-up", create_link_token(stores.accounts, wall_ms(), days)))


@accounts.command()
@click.argument("name")
@click.option("--days", type=_DAYS, default=RESET_DAYS, show_default=True, help="How many days the link works.")
def reset(name: str, days: int) -> None:
    """Print a link to set a new password. It works once."""
    with _account(name) as (stores, row):
        if row.password is None:
            fail(f"{row.name} has no password on this site, and signs in at {row.issuer}")
        click.echo(_link(stores.settings, "new-password", create_link_token(stores.accounts, wall_ms(), days, row.id)))


@accounts.command()
@click.argument("name")
def close(name: str) -> None:
    """Deactivate an account, and sign it out everywhere. Its classes stay."""
    with _account(name) as (stores, row):
        stores.accounts.set_deactivated(row.id, deactivated=True)
        click.echo(f"Deactivated the account {row.name}.")


@accounts.command()
@click.argument("name")
def reopen(name: str) -> None:
    """Reactivate an account."""
    with _account(name) as (stores, row):
        stores.accounts.set_deactivated(row.id, deactivated=False)
        click.echo(f"Reactivated the account {row.name}.")


@accounts.command("delete")
@click.argument("name")
@yes_option
def delete_account(name: str, yes: bool) -> None:
    """Permanently delete an account. Its classes stay, and their links still work."""
    with _account(name) as (stores, row):
        if not yes:
            click.confirm(f"Permanently delete the account {row.name}?", abort=True)
        stores.accounts.delete_account(row.id)
        click.echo(f"Deleted the account {row.name}.")


@contextmanager
def _account(name: str) -> Iterator[tuple[Stores, AccountRow]]:
    with open_stores() as stores:
        row = stores.accounts.account_named(lookalike_key(" ".join(name.split())))
        yield stores, row or fail(f"there is no account {name!r}")


def _link(settings: ServerSettings, page: str, token: str) -> str:
    """Return a link with the token after the ``#``. Browsers don't send that part, so no server logs it."""
    return f"{settings.address}/account/{page}#{token}"


# Classes


@click.group()
def classes() -> None:
    """Manage the site's classes. The server can be running."""


@classes.command("list")
@json_option
def list_classes(as_json: bool) -> None:
    """List all classes. The oldest come first.

    Each line has the ID, the last activity, the size, the number of rooms, the join code, and the title.
    """
    with open_stores() as stores:
        all_facts = [_class_facts(stores.classes, row) for row in stores.classes.all_classes()]
    line = "{id}  {last}  {megabytes:>7.1f} MB  {rooms:>5} rooms  {code:6}  {title}"
    print_list(all_facts, as_json, lambda facts: line.format_map(facts | {"code": facts["code"] or "ended"}))


@classes.command("show")
@click.argument("class_id", metavar="CLASS")
@json_option
def show_class(class_id: str, as_json: bool) -> None:
    """Show a class's details, without its members' names."""
    with open_stores() as stores:
        facts = _class_facts(stores.classes, _class_row(stores.classes, class_id))
        state = _class_state(stores.classes, class_id)
    facts |= {
        "members": len(state.people.members),
        "polls": len(state.lectures.polls),
        "events": state.seq,
    }
    print_facts(facts, as_json)


@classes.command("link")
@click.argument("id_or_code", metavar="CLASS")
@click.option("--student", metavar="STUDENT", help="Print this student's link instead: a name, or an ID such as m3.")
@click.option("--replace", is_flag=True, help="Make a new link. The old one stops working.")
@click.option("--remove-account", is_flag=True, help="With --replace: take the class out of an account that added it.")
def class_link(id_or_code: str, student: str | None, replace: bool, remove_account: bool) -> None:
    """Print a class's link for teachers. CLASS is its ID or its join code.

    Anyone with the link can read and change the whole class, so check who is asking.
    """
    replaces_teacher_link = replace and student is None
    if remove_account and not replaces_teacher_link:
        fail("--remove-account needs --replace, and doesn't work with --student")
    with open_stores() as stores:
        store = stores.classes
        class_id = (store.class_by_code(as_typed(id_or_code)) or _class_row(store, id_or_code)).id
        state = _class_state(store, class_id)
        member_id = None
        if student is not None:
            member = state.people.named(student) or state.people.members[state.people.merged(_member(state, student))]
            if member.removed:
                fail(f"{student} was removed from the class. A teacher can bring them back.")
            member_id = member.id
        if replaces_teacher_link and (account := stores.accounts.account_with(class_id)):
            if remove_account and not state.was_added_to_account:
                fail(f"the account {account.name} created this class. To lock it out: quorumscope accounts close")
            elif remove_account:
                stores.accounts.remove_class(class_id)
            elif state.was_added_to_account:
                warning = f"The account {account.name} gets the new link, too. To prevent that, add --remove-account."
                click.echo(warning, err=True)
        if replace:
            events = replace_links(state, member_id) if member_id else [LinkReplaced(new_token_id())]
            store.append_as_operator(class_id, [msgspec.json.encode(event).decode() for event in events])
            state = _class_state(store, class_id)
        page, role = ("class", "student") if member_id else ("teach", "teacher")
        sessions = Sessions(SessionStore(store.database), nullcontext())
        link = next(sessions.links(first_link(class_id, state, role, member_id)))
        token = Tokens(store.secret(TOKEN_SECRET)).sign(link)
        click.echo(f"{stores.settings.address}/{page}/{class_id}#{role}={token}")


@classes.command("delete")
@click.argument("ids", metavar="CLASS...", nargs=-1, required=True)
@yes_option
def delete_classes(ids: tuple[str, ...], yes: bool) -> None:
    """Permanently delete classes and their rooms. Anyone who has one open is notified."""
    with open_stores() as stores:
        rows = [_class_row(stores.classes, class_id) for class_id in dict.fromkeys(ids)]
        if not yes:
            rooms = sum(stores.classes.class_extent(row.id).rooms for row in rows)
            click.confirm(f"Classes: {len(rows)}, rooms: {rooms}. Permanently delete them?", abort=True)
        for row in rows:
            stores.classes.delete_class(row.id)
    click.echo(f"Deleted classes: {len(rows)}")


@classes.command("export-student")
@click.argument("class_id", metavar="CLASS")
@click.argument("student", metavar="STUDENT")
def export_student(class_id: str, student: str) -> None:
    """Print everything that a class stores about a student, as JSON. STUDENT is a name, or an ID such as m3."""
    with open_stores() as stores:
        state = _class_state(stores.classes, class_id)
        rooms = ((room, stores.rooms.entries(room)) for room in stores.classes.class_room_ids(class_id))
        exported = student_export(state, class_id, _member(state, student), log_lines(stores.classes, class_id), rooms)
        texts = PollTexts(_lesson_of, stores.rooms.room)
        exported["questions"] = texts.for_export(lambda: state, exported["member"])
        click.echo(b"".join(json_pieces(exported)))


def _lesson_of(item: LessonItem) -> Lesson:
    return parsed(item.name, item.files) if item.files else built_in().get(item.name)


@classes.command("delete-student")
@click.argument("class_id", metavar="CLASS")
@click.argument("student", metavar="STUDENT")
@yes_option
def delete_student(class_id: str, student: str, yes: bool) -> None:
    """Permanently delete a student's data from a class. STUDENT is a name, or an ID such as m3.

    Results that the class has seen don't change.
    """
    with open_stores() as stores:
        state = _class_state(stores.classes, class_id)
        member = _member(state, student)
        if not yes:
            click.confirm(f"Permanently delete the data of {student} ({member})?", abort=True)
        erase_student(stores.classes, stores.rooms, class_id, state, member)
    click.echo(f"Deleted the data of {member}")


def _member(state: ClassState, student: str) -> str:
    """Return the ID of a student. If several had the name, that's the latest one."""
    members = state.people.members.values()
    normalized = lookalike_key(student)
    matching_ids = [member.id for member in members if student == member.id or normalized == lookalike_key(member.name)]
    return matching_ids[-1] if matching_ids else fail(f"the class has no student {student}")


def _class_row(store: SqlClassStore, class_id: str) -> ClassRow:
    return store.class_row(class_id) or fail(f"there is no class {class_id}")


def _class_state(store: SqlClassStore, class_id: str) -> ClassState:
    if _class_row(store, class_id).is_deleted:
        fail(f"the deletion of this class was interrupted. To finish it: quorumscope classes delete {class_id}")
    state = ClassState()
    try:
        for entry in read_log(store, class_id):
            state.apply(read_event(entry.event), entry.wall_ms)
    except Refused:
        fail(f"the class {class_id} is from another version of Quorumscope, so you can only delete all of it")
    return state


def _class_facts(store: SqlClassStore, row: ClassRow) -> Facts:
    extent = store.class_extent(row.id)
    # This also works for a class that this version can't open.
    named = store.last_event_of_type(row.id, snake_case(ClassNamed.__name__))
    return {
        "id": row.id,
        "title": msgspec.json.decode(named).get("title", "") if named else "",
        "code": row.code,
        "made": row.created_at[:16],
        "last": format_time(extent.last_ms),
        "rooms": extent.rooms,
        "runs": extent.runs,
        "megabytes": round(extent.stored_bytes / 1_000_000, 3),
    }


# Rooms


# How many rooms to delete in one transaction. A running server has to wait for it.
ROOMS_PER_TRANSACTION = 100


@click.command()
@click.argument("room")
def export(room: str) -> None:
    """Print a room's log. You can replay it with `quorumscope run`. The server can be running."""
    with open_stores() as stores:
        row = stores.rooms.room(room) or fail(sentence("refused.unknown_room"))
        sys.stdout.buffer.writelines(write_log(row, stores.rooms.entries(room)))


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
        all_facts = map(_room_facts, stores.rooms.all_rooms())
        print_list(
            all_facts, as_json, lambda facts: line.format_map(facts) + (", in memory" if facts["in_memory"] else "")
        )


@rooms.command("show")
@click.argument("room")
@json_option
def show_room(room: str, as_json: bool) -> None:
    """Show a room's details."""
    with open_stores() as stores:
        [info] = _room_infos(stores.rooms, [room])
    print_facts(_room_facts(info), as_json)


@rooms.command("delete")
@click.argument("ids", metavar="ROOM...", nargs=-1, required=True)
@yes_option
def delete_rooms(ids: tuple[str, ...], yes: bool) -> None:
    """Permanently delete rooms and their logs. Anyone who has one open is notified. Branches of these rooms stay."""
    with open_stores() as stores:
        infos = _room_infos(stores.rooms, ids)
        if not yes:
            in_memory = sum(info.owner is not None for info in infos)
            click.confirm(f"Rooms: {len(infos)}, in memory: {in_memory}. Permanently delete them?", abort=True)
        _delete_in_batches(stores.rooms, [info.row.id for info in infos])
    click.echo(f"Deleted rooms: {len(infos)}")


@rooms.command()
@click.option(
    "--days",
    type=click.IntRange(1, 36_500),
    help="Delete what hasn't been used for this many days, whatever the settings say.",
)
@yes_option
def sweep(days: int | None, yes: bool) -> None:
    """Delete expired rooms and recordings.

    QUORUMSCOPE_KEEP_ROOMS and QUORUMSCOPE_KEEP_RECORDINGS set after how many unused days they expire. A running server
    does this every hour. It doesn't delete rooms that belong to a class or are in memory.
    """
    with open_stores() as stores:
        # 0 means forever.
        room_days = days or stores.settings.keep_rooms_days
        recording_days = days or stores.settings.keep_recordings_days
        if not room_days and not recording_days:
            fail("QUORUMSCOPE_KEEP_ROOMS and QUORUMSCOPE_KEEP_RECORDINGS are 0, so nothing expires. Use --days.")

        expired_ids: list[str] = []
        if room_days:
            expired_ids += stores.rooms.unused(wall_ms() - room_days * DAY_MS, is_recording=False)
        if recording_days:
            expired_ids += stores.rooms.unused(wall_ms() - recording_days * DAY_MS, is_recording=True)
        if expired_ids and not yes:
            click.confirm(f"Rooms and recordings: {len(expired_ids)}. Permanently delete them?", abort=True)
        _delete_in_batches(stores.rooms, expired_ids)
    click.echo(f"Deleted rooms and recordings: {len(expired_ids)}")


def _delete_in_batches(store: SqlLogStore, ids: list[str]) -> None:
    for start in range(0, len(ids), ROOMS_PER_TRANSACTION):
        store.delete_rooms(ids[start : start + ROOMS_PER_TRANSACTION])


def _room_infos(store: SqlLogStore, ids: Iterable[str]) -> list[RoomInfo]:
    """Return these rooms. If one doesn't exist, exit before anything is changed."""
    requested = dict.fromkeys(ids)
    infos = {info.row.id: info for info in store.all_rooms() if info.row.id in requested}
    for room in requested:
        if room not in infos:
            fail(f"there is no room {room}")
    return list(infos.values())


def _room_facts(info: RoomInfo) -> Facts:
    row = info.row
    is_custom = info.row.scenario.startswith("{")
    if row.is_recording:
        kind = "shared run"
    elif row.realm is None:
        kind = "room"
    else:
        kind = "room of a class"
    return {
        "id": row.id,
        "kind": kind,
        "name": row.name,
        # Rooms may have custom scenarios, or ones that no longer exist.
        "scenario": str(msgspec.json.decode(row.scenario).get("name", "?")) if is_custom else row.scenario,
        "seed": row.seed,
        "made": info.created_at[:16],
        "used": format_time(info.used_ms),
        "entries": info.entries,
        "clock_ms": row.clock_us // 1_000,
        "parent": row.parent,
        "class": row.realm,
        "in_memory": info.owner is not None,
    }


# Backups


_DATED_BACKUP = "quorumscope-%Y-%m-%d-%H%M%S.gz"
_DATED_BACKUPS = "quorumscope-????-??-??-??????.gz"
# The start of a backup's name until it's complete.
_UNFINISHED = ".unfinished-quorumscope-backup-"


@click.command()
@click.argument("file")
@click.option("--force", is_flag=True, help="Replace FILE if it exists.")
@click.option(
    "--keep",
    metavar="NUMBER",
    type=click.IntRange(min=1),
    help="FILE is a folder. Add a backup with the time in its name, then delete all but the newest NUMBER.",
)
def backup(file: str, force: bool, keep: int | None) -> None:
    """Save the whole site in FILE. Use - for standard output.

    The server can be running. The backup shows the site as it is at one moment. It contains the site's secrets, so keep
    it safe.
    """
    if keep is None:
        _save_backup(file, force)
        return
    if file == "-":
        fail("--keep needs a folder.")
    folder = Path(file)
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as error:
        fail(f"cannot create the folder {file}: {error.strerror or error}")
    newest = folder / datetime.now(UTC).strftime(_DATED_BACKUP)
    # If this fails, it exits, and all older backups stay.
    _save_backup(str(newest), force)
    # If the clock was wrong once, the new one isn't the last by name.
    older = sorted(set(folder.glob(_DATED_BACKUPS)) - {newest}, reverse=True)
    for backup_file in older[keep - 1 :]:
        backup_file.unlink()


def _save_backup(file: str, force: bool) -> None:
    if file != "-":
        _check_target(file)
    counts: dict[str, int] = {}
    try:
        with open_stores() as stores:
            lines = write_backup(stores.rooms.database, counts)
            if file == "-":
                _protect(sys.stdout.fileno())
                _pack(lines, sys.stdout.buffer)
                sys.stdout.flush()
                click.echo(f"Saved {_contents(counts)} to standard output.", err=True)
            else:
                size = _write(lines, Path(file), force)
                click.echo(f"Saved {_contents(counts)} in {file} ({size:,} bytes).")
    except BrokenPipeError:
        raise
    except FileExistsError:
        fail(f"{file} already exists, and nothing was changed. Choose another name, or add --force to replace it.")
    except OSError as error:
        fail(f"cannot write {file}: {error.strerror or error}")


def _check_target(file: str) -> None:
    """Exit if the name belongs to something that not even --force may replace."""
    path = Path(file)
    database = database_file(settings_or_fail())
    with suppress(OSError):
        if file.endswith(("/", os.sep)) or (path.exists() and not path.is_file()):
            fail(f"cannot write {file}: it's a folder or a device. Name a file.")
        names = {f"{database.name}{suffix}" for suffix in ("", "-wal", "-shm")}
        is_sqlite_file = path.name.lower() in names and path.parent.samefile(database.parent)
        if is_sqlite_file or path.samefile(database):
            fail(f"cannot write {file}: it's the site's database. Choose another name.")


def _contents(counts: dict[str, int]) -> str:
    rooms = counted(counts["rooms"], "room")
    classes = counted(counts["classes"], "class")
    return f"{rooms}, {classes}, and {counted(counts['accounts'], 'account')}"


def _write(lines: Iterable[bytes], path: Path, force: bool) -> int:
    """Write a backup, and return its size in bytes. ``path`` never contains an incomplete one, even if this fails.

    Raises:
        FileExistsError: The file exists, and ``force`` is false.
    """
    if os.path.lexists(path) and not force:
        raise FileExistsError
    handle, name = tempfile.mkstemp(prefix=_UNFINISHED, dir=path.parent)
    began_s = os.fstat(handle).st_mtime
    try:
        with os.fdopen(handle, "wb") as out:
            _protect(handle)
            _pack(lines, out)
            out.flush()
            system.sync_file(out.fileno())
        if not force:
            # Claim the name. Another program may have created the file while the backup was running.
            path.touch(0o600, exist_ok=False)
        Path(name).replace(path)
    finally:
        Path(name).unlink(missing_ok=True)
    _sync_names(path.parent)
    _delete_abandoned(path.parent, began_s)
    return path.stat().st_size


def _sync_names(folder: Path) -> None:
    """Wait until the names in a folder would survive a power failure. Windows can't open a folder."""
    with suppress(OSError):
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


def _delete_abandoned(folder: Path, since_s: float) -> None:
    """Delete the unfinished backups that haven't grown since then. They were killed, and would keep data forever."""
    for file in folder.glob(f"{_UNFINISHED}*"):
        # It may be another user's.
        with suppress(OSError):
            if file.stat().st_mtime < since_s:
                file.unlink()


def _protect(handle: int) -> None:
    """Make a backup readable only by its owner, even if the shell created the file. Skip pipes and terminals."""
    if not stat.S_ISREG(os.fstat(handle).st_mode):
        return
    system.make_private(handle)
    if system.permissions(handle) & 0o077:
        click.echo(
            "quorumscope: other users of this computer can read the backup, including the site's secrets. Move it to a"
            " folder that only you can open.",
            err=True,
        )


def _pack(lines: Iterable[bytes], out: IO[bytes]) -> None:
    with gzip.GzipFile(fileobj=out, mode="wb", compresslevel=6, filename="", mtime=0) as packed:
        packed.writelines(lines)


@click.command()
@click.argument("file")
def restore(file: str) -> None:
    """Restore a site from FILE. Use - for standard input.

    FILE must be a backup from `quorumscope backup`. The site must not have any rooms, classes, or accounts yet. If
    something goes wrong, nothing is restored. If the server is running, restart it afterwards.
    """
    settings = settings_or_fail()
    try:
        with (
            sys.stdin.buffer if file == "-" else Path(file).open("rb") as packed,
            closing(open_database(settings)) as database,
        ):
            # Only a server creates these.
            has_secrets = database.fetch_value(select(secrets.c.name).limit(1)) is not None
            counts = read_backup(database, unpack(packed))
    except NotEmpty:
        fail(
            "this site already has rooms, classes, or accounts, and nothing was changed. Restore the backup to a new"
            " site: set QUORUMSCOPE_DATA to a new folder, or DATABASE_URL to an empty database."
        )
    except BackupError as error:
        fail(f"cannot restore {file}, {error}")
    except StoreFailed as error:
        fail(f"cannot restore {file}: {error}")
    except OSError as error:
        fail(f"cannot read {file}: {error.strerror or error}")
    click.echo(f"Restored {_contents(counts)}.")
    if has_secrets:
        click.echo("If the server is running, restart it now. Until then, it refuses the restored access links.")


def unpack(packed: IO[bytes]) -> Iterator[bytes]:
    """Yield the uncompressed lines. Raises OSError or EOFError if the file is damaged, incomplete, or not from gzip."""
    try:
        with gzip.GzipFile(fileobj=packed, mode="rb") as lines:
            yield from lines
    except gzip.BadGzipFile, zlib.error, ValueError:
        raise OSError("it's damaged, or it isn't from `quorumscope backup`") from None
