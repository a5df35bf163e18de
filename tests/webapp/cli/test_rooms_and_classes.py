"""`quorumscope rooms` and `quorumscope classes`, with two rooms, a shared run, and a class."""

import json
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner, Result

from engine import ENGINE_VERSION
from webapp.classroom.model.events import AddedToAccount, ClassNamed, MemberJoined, StageChanged
from webapp.cli import main
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.log_store import ClassEntry, ClassRow, Entry, RoomRow
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

pytestmark = pytest.mark.slow

DAY_NS = 24 * 3_600 * 1_000_000_000

Command = Callable[..., Result]


class StoredSite:
    """A database that's a few days old."""

    def __init__(self, folder: Path, days: int) -> None:
        database = open_file(folder / "rooms.sqlite3")
        self.accounts = AccountStore(database)
        self.logs = SqlLogStore(database, lambda: time.time_ns() - days * DAY_NS)
        self.classes = SqlClassStore(self.logs)
        self.logs.create(_room("old"), [Entry(1, 5, "viewer-1", '{"type":"crash","node":"n1"}')])
        self.logs.create(_room("run", is_recording=True))
        self.classes.create_class(ClassRow("klas", "ABC234"))
        self.classes.claim("klas")
        self.logs.create(_room("stage", realm="klas"))
        entries = [ClassNamed("Quorums"), StageChanged("stage"), MemberJoined("m1", "Zwaantje")]
        self.classes.append_to_class(
            "klas",
            [
                ClassEntry(seq, 1_000_000, "teacher", "stage", 0, msgspec.json.encode(event).decode())
                for seq, event in enumerate(entries, 1)
            ],
        )

    @property
    def ids(self) -> list[str]:
        return [info.row.id for info in self.logs.all_rooms()]


def _room(room_id: str, *, is_recording: bool = False, realm: str | None = None) -> RoomRow:
    return RoomRow(room_id, ENGINE_VERSION, "five-masters", 7, is_recording=is_recording, realm=realm)


@pytest.fixture
def stored(tmp_path: Path) -> Iterator[StoredSite]:
    stored = StoredSite(tmp_path, days=10)
    yield stored
    stored.logs.close()


@pytest.fixture
def command(tmp_path: Path) -> Command:
    def run(*arguments: str, typed: str | None = None, **settings: str) -> Result:
        environment = {"QUORUMSCOPE_DATA": str(tmp_path), "DATABASE_URL": ""} | settings
        return CliRunner().invoke(main, arguments, input=typed, env=environment)

    return run


def test_commands_find_the_database_through_the_settings_file(stored: StoredSite, tmp_path: Path) -> None:
    (tmp_path / "site.env").write_text(f"QUORUMSCOPE_DATA={tmp_path}\n")
    environment = {"QUORUMSCOPE_SETTINGS": str(tmp_path / "site.env"), "QUORUMSCOPE_DATA": None, "DATABASE_URL": None}
    done = CliRunner().invoke(main, ["rooms", "list"], env=environment)
    assert [line.split()[0] for line in done.output.splitlines()] == stored.ids


def test_rooms_are_listed_and_shown(stored: StoredSite, command: Command) -> None:
    listed = json.loads(command("rooms", "list", "--json").output)
    assert [(facts["id"], facts["kind"], facts["entries"]) for facts in listed] == [
        ("old", "room", 1),
        ("run", "shared run", 0),
        ("stage", "room of a class", 0),
    ]
    assert [line.split()[0] for line in command("rooms", "list").output.splitlines()] == stored.ids
    assert json.loads(command("rooms", "show", "old", "--json").output) == listed[0]
    assert listed[0]["scenario"] in command("rooms", "show", "old").output


def test_classes_are_listed_and_shown_without_names(stored: StoredSite, command: Command) -> None:
    listed = json.loads(command("classes", "list", "--json").output)
    assert [(facts["id"], facts["code"], facts["rooms"], facts["runs"]) for facts in listed] == [
        ("klas", "ABC234", 1, 0)
    ]
    assert listed[0]["megabytes"] < 0.01
    renamed = ClassNamed("Spring")
    stored.classes.append_as_operator("klas", [msgspec.json.encode(renamed).decode() + " " * 2_000_000])
    assert command("classes", "list").output.endswith("2.0 MB      1 rooms  ABC234  Spring\n")
    shown = json.loads(command("classes", "show", "klas", "--json").output)
    assert (shown["title"], shown["members"], shown["events"]) == ("Spring", 1, 4)
    assert "Zwaantje" not in command("classes", "show", "klas").output


def test_deleting_asks_for_confirmation(stored: StoredSite, command: Command) -> None:
    no = command("rooms", "delete", "old", typed="n\n")
    assert no.exit_code == 130
    assert stored.ids == ["old", "run", "stage"]
    yes = command("rooms", "delete", "old", "run", typed="y\n")
    assert "Rooms: 2, in memory: 0. Permanently delete them?" in yes.output
    assert stored.ids == ["stage"]
    assert command("classes", "delete", "klas", typed="n\n").exit_code == 130
    assert stored.classes.class_row("klas") is not None
    assert "Deleted classes: 1" in command("classes", "delete", "klas", "--yes").output
    assert stored.ids == []
    assert stored.classes.class_row("klas") is None


@pytest.mark.parametrize(
    "arguments",
    [
        ("rooms", "show", "nothing"),
        ("rooms", "delete", "old", "nothing", "--yes"),
        ("classes", "show", "nothing"),
        ("classes", "delete", "klas", "nothing", "--yes"),
    ],
)
def test_an_unknown_id_is_a_one_line_error_and_deletes_nothing(
    stored: StoredSite, command: Command, arguments: tuple[str, ...]
) -> None:
    done = command(*arguments)
    assert done.exit_code == 2
    kind = {"rooms": "room", "classes": "class"}[arguments[0]]
    assert done.output == f"quorumscope: there is no {kind} nothing\n"
    assert stored.classes.class_row("klas") is not None
    assert stored.ids == ["old", "run", "stage"]


def test_one_students_data_is_exported_and_deleted(stored: StoredSite, command: Command) -> None:
    exported = json.loads(command("classes", "export-student", "klas", "zwaantje").output)
    assert [line["event"]["name"] for line in exported["log"]] == ["Zwaantje"]
    assert "the class has no student Zwaan\n" in command("classes", "delete-student", "klas", "Zwaan").output
    assert "Deleted the data of m1" in command("classes", "delete-student", "klas", "Zwaantje", typed="y\n").output
    assert "Zwaantje" not in str(stored.classes.class_entries("klas"))


def test_sweep_deletes_unused_rooms(stored: StoredSite, command: Command) -> None:
    assert command("rooms", "sweep").exit_code == 2, "nothing expires"
    assert "Deleted rooms and recordings: 0" in command("rooms", "sweep", QUORUMSCOPE_KEEP_ROOMS="11").output
    assert (
        "Rooms and recordings: 1. Permanently delete them?"
        in command("rooms", "sweep", typed="n\n", QUORUMSCOPE_KEEP_RECORDINGS="9").output
    )
    assert stored.ids == ["old", "run", "stage"]
    assert (
        "Deleted rooms and recordings: 1" in command("rooms", "sweep", "--yes", QUORUMSCOPE_KEEP_RECORDINGS="9").output
    )
    assert stored.ids == ["old", "stage"]
    assert "Deleted rooms and recordings: 1" in command("rooms", "sweep", "--yes", "--days", "9").output
    assert stored.ids == ["stage"], "rooms of a class stay with it"


def test_sweep_skips_rooms_that_a_server_has_loaded(stored: StoredSite, command: Command) -> None:
    assert SqlLogStore(stored.logs.database).claim("old")
    assert "Deleted rooms and recordings: 1" in command("rooms", "sweep", "--yes", "--days", "9").output
    assert stored.ids == ["old", "stage"]


def test_no_command_creates_a_database(tmp_path: Path, command: Command) -> None:
    """The error says where it should be, and what to set."""
    folder = tmp_path / "nothing"
    backup = ("backup", str(tmp_path / "backup.gz"))
    for arguments in (("rooms", "list"), ("classes", "list"), ("export", "old"), ("accounts", "list"), backup):
        done = command(*arguments, QUORUMSCOPE_DATA=str(folder))
        assert (done.exit_code, done.output.count("\n")) == (2, 1)
        assert f"there is no database in the data directory {folder}. " in done.output
        assert "set QUORUMSCOPE_DATA or DATABASE_URL" in done.output
    assert list(tmp_path.iterdir()) == []


def test_a_database_of_another_user_is_a_one_line_error(
    stored: StoredSite, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Tests may run as root, who can open every file.
    monkeypatch.setattr("webapp.store.opening.os.access", lambda *_: False)
    done = command("rooms", "list")
    assert (done.exit_code, done.output.count("\n")) == (2, 1)
    assert "Run the command as root." in done.output


@pytest.mark.parametrize(
    ("options", "page"),
    [((), "/teach/klas#teacher="), *((("--student", name), "/class/klas#student=") for name in ("m1", "Zwaantje"))],
)
def test_a_link_stays_until_it_is_replaced(stored: StoredSite, command: Command, options: tuple, page: str) -> None:
    link = command("classes", "link", "klas", *options).stdout
    assert page in link
    assert command("classes", "link", "abc234", *options).stdout == link
    new_link = command("classes", "link", "klas", "--replace", *options).stdout
    assert link != new_link == command("classes", "link", "klas", *options).stdout


@pytest.mark.parametrize("was_added", [True, False])
def test_only_an_account_that_added_a_class_can_lose_it(stored: StoredSite, command: Command, was_added: bool) -> None:
    stored.accounts.add_account(AccountRow("a1", "Mallory", "hash"), "mallory")
    stored.accounts.add_class("a1", "klas")
    if was_added:
        stored.classes.append_as_operator("klas", [msgspec.json.encode(AddedToAccount()).decode()])
    assert ("Mallory gets the new link" in command("classes", "link", "klas", "--replace").stderr) == was_added
    assert command("classes", "link", "klas", "--remove-account").exit_code == 2
    assert stored.accounts.classes_of("a1") == ["klas"]

    done = command("classes", "link", "klas", "--replace", "--remove-account")
    assert (done.exit_code, stored.accounts.classes_of("a1")) == ((0, []) if was_added else (2, ["klas"]))
