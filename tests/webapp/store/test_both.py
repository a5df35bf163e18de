"""What the store guarantees on SQLite and on PostgreSQL."""

import pytest
from msgspec import structs
from sqlalchemy import insert, select, text

from tests.support.store import Empty, class_entry, entry, room
from webapp.store.backup import NotEmpty, read_backup, write_backup
from webapp.store.database import Database
from webapp.store.log_store import ENTRY_BYTES, ClassRow, CodeTaken, SeqTaken, StoreFailed
from webapp.store.schema import ensure_tables
from webapp.store.sql_store import Extent, SqlClassStore, SqlLogStore
from webapp.store.tables import BACKED_UP, account_classes, accounts, class_replays, replaced_codes, rooms

DAY_MS = 86_400_000


class Clock:
    """A wall clock that the test controls."""

    def __init__(self) -> None:
        self.ms = 1_800_000_000_000

    def __call__(self) -> int:
        return self.ms * 1_000_000


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def logs(database: Database, clock: Clock) -> SqlLogStore:
    return SqlLogStore(database, clock)


@pytest.fixture
def classes(logs: SqlLogStore) -> SqlClassStore:
    return SqlClassStore(logs)


def test_a_new_room_is_stored_with_its_whole_log_or_not_at_all(logs: SqlLogStore) -> None:
    with pytest.raises(StoreFailed):
        logs.create(room("new"), [entry(1), entry(1)])
    assert logs.room("new") is None
    logs.create(room("new"), [entry(1)])
    assert logs.entries("new") == [entry(1)]
    with pytest.raises(StoreFailed):
        logs.create(room("new"))


def test_a_branch_tree_is_listed_in_order_of_creation(logs: SqlLogStore, clock: Clock) -> None:
    logs.create(room("z"))
    logs.create(room("other"))
    clock.ms += 1
    logs.create(room("a", clock_us=5, root="z", parent="z", forked_us=5, name="one"), [entry(1)])
    logs.rename("a", "two")
    found = [(row.id, row.parent, row.name, entries) for row, entries in logs.branch_tree("z")]
    assert found == [("z", None, None, 0), ("a", "z", "two", 1)]


def test_unusual_characters_can_be_stored(logs: SqlLogStore) -> None:
    logs.create(room("a", name="Grüße \0 🙂"))
    found = logs.room("a")
    assert found is not None
    assert found.name == "Grüße \ufffd 🙂"
    assert logs.room("a\0") is None


def test_only_the_next_entry_can_be_appended(logs: SqlLogStore) -> None:
    logs.create(room("a"), claim=True)
    logs.append("a", entry(1))
    for seq in (0, 1, 3):
        with pytest.raises(SeqTaken):
            logs.append("a", entry(seq, "crash"))
    with pytest.raises(SeqTaken):
        logs.append("nowhere", entry(1))
    logs.append("a", entry(2))
    assert logs.entries("a") == [entry(1), entry(2)]
    found = logs.room("a")
    assert found is not None
    assert found.clock_us == 20, "at least to its last entry"


def test_only_the_owner_of_a_room_can_append(logs: SqlLogStore, database: Database) -> None:
    other = SqlLogStore(database)
    logs.create(room("a"), claim=True)
    logs.create(room("b"), claim=True)
    logs.create(room("nobodys"))
    logs.append("a", entry(1))
    assert (logs.owner_of("a"), logs.owner_of("nobodys"), logs.owner_of("nowhere")) == (logs.owner, None, None)
    assert other.claim("a")
    assert not other.claim("nowhere")
    with pytest.raises(SeqTaken):
        logs.append("a", entry(2))
    with pytest.raises(SeqTaken):
        logs.append("nobodys", entry(1))
    logs.mark_clocks({"a": 1_000, "b": 1_000})
    assert [row and row.clock_us for row in (logs.room("a"), logs.room("b"))] == [10, 1_000]
    logs.mark_clocks({"b": 500})
    assert [row and row.clock_us for row in (logs.room("b"),)] == [1_000]
    assert logs.lost(["a", "b", "nobodys", "nowhere"]) == {"a", "nobodys", "nowhere"}
    logs.release(["a", "b"])
    assert (logs.owner_of("a"), logs.owner_of("b")) == (other.owner, None)
    other.append("a", entry(2))
    assert other.lost([]) == set()


def test_all_rooms_are_listed(logs: SqlLogStore, database: Database) -> None:
    many = 1_201
    with database.transaction() as connection:
        connection.execute(
            insert(rooms),
            [
                {
                    "id": f"r{number}", "engine_version": 2, "scenario": "five-masters", "seed": number, "clock_us": 0,
                    "created_at": "2026-11-27 10:00:00", "root": f"r{number}", "is_recording": number % 2,
                    # Some have the same time.
                    "created_ns": number // 3, "used_ms": number,
                }
                for number in range(many)
            ],
        )  # fmt: skip
    held = list(logs.all_rooms())
    assert {info.row.id for info in held} == {f"r{number}" for number in range(many)}
    assert len(held) == many
    assert [info.used_ms // 3 for info in held] == sorted(number // 3 for number in range(many))
    assert all(info.row.is_recording == info.used_ms % 2 and info.created_at == "2026-11-27 10:00:00" for info in held)
    logs.delete_rooms([info.row.id for info in held])
    assert list(logs.all_rooms()) == []


def test_branches_of_a_deleted_room_become_roots(logs: SqlLogStore) -> None:
    logs.create(room("root"), [entry(1)])
    for name, parent in (("left", "root"), ("right", "root"), ("leaf", "left"), ("tip", "leaf")):
        logs.create(room(name, root="root", parent=parent, forked_us=7), [entry(1)])
    logs.delete_rooms(["root", "leaf", "nowhere"])
    trees = {row.id: (row.root, row.parent, row.forked_us) for row in (info.row for info in logs.all_rooms())}
    assert trees == {"left": ("left", None, None), "right": ("right", None, None), "tip": ("tip", None, None)}
    logs.create(room("twig", root="tip", parent="tip", forked_us=3))
    assert [row.id for row, _ in logs.branch_tree("tip")] == ["tip", "twig"]
    assert logs.entries("root") == [] != logs.entries("tip")


def test_unused_rooms_are_found(logs: SqlLogStore, classes: SqlClassStore, clock: Clock) -> None:
    classes.create_class(ClassRow("c", "CODE"))
    logs.create(room("alone"))
    logs.create(room("with a branch"))
    logs.create(room("in memory"), claim=True)
    logs.create(room("of a class", realm="c"))
    logs.create(room("run", is_recording=True))
    # The room still belongs to a process that was killed.
    SqlLogStore(logs.database, clock).claim("alone")
    clock.ms += DAY_MS
    logs.create(room("branch", root="with a branch", parent="with a branch", forked_us=0))
    assert logs.unused(clock.ms, is_recording=False) == []
    clock.ms += 1
    assert logs.lost(["in memory"]) == set()
    assert logs.unused(clock.ms, is_recording=False) == ["alone", "with a branch", "branch"]
    assert logs.unused(clock.ms, is_recording=True) == ["run"]
    assert logs.unused(clock.ms - 1, is_recording=False) == ["alone"]
    assert logs.unused(clock.ms - DAY_MS - 1, is_recording=True) == []


def test_a_class_and_its_code(classes: SqlClassStore, logs: SqlLogStore, database: Database) -> None:
    classes.create_class(ClassRow("c", "CODE"))
    with pytest.raises(CodeTaken):
        classes.create_class(ClassRow("d", "CODE"))
    with pytest.raises(SeqTaken):
        classes.append_to_class("c", [class_entry(1)])
    assert classes.claim("c")
    assert not classes.claim("d")
    classes.append_to_class("c", [class_entry(1), class_entry(2, 9)])
    for wrong in ([class_entry(2)], [class_entry(4)]):
        with pytest.raises(SeqTaken):
            classes.append_to_class("c", wrong)
    with pytest.raises(StoreFailed):
        classes.append_to_class("c", [class_entry(3), class_entry(3)])
    other = SqlClassStore(SqlLogStore(database))
    assert other.claim("c")
    with pytest.raises(SeqTaken):
        classes.append_to_class("c", [class_entry(3)])
    assert (classes.lost(["c"]), other.lost(["c"])) == ({"c"}, set())
    other.append_to_class("c", [class_entry(3)])
    assert classes.class_entries("c") == [class_entry(1), class_entry(2, 9), class_entry(3)]
    assert classes.class_by_code("NEW") is None
    classes.create_class(ClassRow("d", "NEW"))
    assert [row.id for row in classes.all_classes()] == ["c", "d"]
    assert classes.class_by_code("NEW") == classes.class_row("d") == ClassRow("d", "NEW", logs.created_at())


def class_with_events(classes: SqlClassStore, name: str, sizes: list[int]) -> None:
    classes.create_class(ClassRow(name, name.upper()))
    assert classes.claim(name)
    entries = [structs.replace(class_entry(seq), event="x" * size) for seq, size in enumerate(sizes, 1)]
    classes.append_to_class(name, entries)


def test_a_batch_ends_at_its_count_or_a_million_characters(classes: SqlClassStore) -> None:
    class_with_events(classes, "other", [1_000_000] * 3)
    class_with_events(classes, "c", [1, 499_999, 500_000, 1_000_000, 1, 1])

    def seqs(after: int, count: int) -> list[int]:
        return [found.seq for found in classes.class_entries("c", after, count)]

    assert [seqs(0, count) for count in (1, 2, 9)] == [[1], [1, 2], [1, 2, 3]]
    assert [seqs(after, 9) for after in (1, 3, 4, 6)] == [[2, 3, 4], [4], [5, 6], []]


def test_a_class_with_all_its_data(classes: SqlClassStore, logs: SqlLogStore, clock: Clock) -> None:
    for number, name in enumerate(("kept", "c")):
        classes.create_class(ClassRow(name, f"CODE{number}"))
        logs.create(room(f"{name}-stage", realm=name), [entry(1, actor="m1"), entry(2, "crash")])
        clock.ms += 1
        branch = room(f"{name}-copy", realm=name, root=f"{name}-stage", parent=f"{name}-stage", forked_us=0)
        logs.create(branch, [entry(1, actor="m1"), entry(2, actor="m1")])
        logs.create(room(f"{name}-recording", realm=name, is_recording=True), [entry(1, "heal")])
        logs.database.execute(insert(class_replays).values({"id": name, "class": name, "outline": "", "created_ns": 0}))
        logs.database.execute(insert(replaced_codes).values({"code": name, "class": name}))
        classes.claim(name)
        classes.append_to_class(name, [class_entry(1, 70), class_entry(2, 90)])
    with logs.database.connect() as connection:
        account = {"id": "a1", "name": "Ada", "name_folded": "ada", "created_ms": 0}
        connection.execute(insert(accounts), account)
        connection.execute(insert(account_classes), [{"account": "a1", "class": name} for name in ("kept", "c")])
    texts = [entry.event for entry in classes.class_entries("c")]
    texts += [entry.command for room in classes.class_room_ids("c") for entry in logs.entries(room)]
    stored_bytes = sum(ENTRY_BYTES + len(text) for text in texts)
    assert classes.class_extent("c") == Extent(90, rooms=2, runs=1, stored_bytes=stored_bytes)
    assert [len(logs.entries(room)) for room in classes.class_room_ids("c")] == [2, 2, 1]
    secret = classes.secret("class tokens")
    classes.delete_class("c")
    classes.delete_class("nowhere")
    assert classes.class_row("c") is None
    assert (classes.class_room_ids("c"), classes.class_entries("c")) == ([], [])
    assert [info.row.realm for info in logs.all_rooms()] == ["kept"] * 3
    for table in (account_classes, class_replays, replaced_codes):
        assert logs.database.fetch_column(select(table.c["class"])) == ["kept"]
    assert (len(secret), classes.secret("class tokens"), classes.secret("other") != secret) == (32, secret, True)


def test_inactive_classes_are_found(classes: SqlClassStore, logs: SqlLogStore, clock: Clock) -> None:
    for name in ("quiet", "with an event", "with a room", "in memory"):
        classes.create_class(ClassRow(name, None))
        classes.claim(name)
        logs.create(room(f"room of {name}", realm=name))
    before_ms = clock.ms + DAY_MS
    classes.append_to_class("with an event", [class_entry(1, before_ms)])
    classes.release(["quiet", "with an event", "with a room"])
    clock.ms = before_ms
    logs.claim("room of with a room")
    logs.release(["room of with a room"])
    assert classes.lost([]) == set(), "what is in memory is marked as used by the way"
    assert classes.unused_classes(before_ms) == ["quiet"]
    assert set(classes.unused_classes(before_ms + 1)) == {"quiet", "with a room", "with an event"}


def test_a_restored_backup_equals_the_original(empty: Empty, logs: SqlLogStore, classes: SqlClassStore) -> None:
    classes.create_class(ClassRow("c", "CODE"))
    classes.secret("class tokens")
    logs.create(room("z-root", realm="c", seed=2**53), [entry(1)], claim=True)
    logs.create(room("a-branch", root="z-root", parent="z-root", forked_us=0, name="Grüße"), [entry(1)])
    again = empty()
    ensure_tables(again)
    # A server has already been started there.
    SqlClassStore(SqlLogStore(again)).secret("class tokens")
    counts = read_backup(again, list(write_backup(logs.database)))
    assert {table: rows for table, rows in counts.items() if rows} == {"classes": 1, "secrets": 1, "rooms": 2, "log": 2}
    with logs.database.connect() as first, again.connect() as other:
        for table in BACKED_UP:
            rows = [sorted(map(repr, where.execute(table.select()))) for where in (first, other)]
            assert rows[1] == [row.replace(repr(logs.owner), "None") for row in rows[0]]
    assert SqlLogStore(again).owner_of("z-root") is None
    with pytest.raises(NotEmpty):
        read_backup(again, list(write_backup(logs.database)))


def test_old_snapshots_stay_until_their_room_is_deleted_or_erased(database: Database) -> None:
    logs = SqlLogStore(database)
    database.execute(text("CREATE TABLE snapshots (room TEXT PRIMARY KEY REFERENCES rooms (id), state TEXT)"))
    for name in ("kept", "deleted", "erased"):
        logs.create(room(name), [entry(1, actor="anna")])
        database.execute(text(f"INSERT INTO snapshots VALUES ('{name}', 'anna')"))
    ensure_tables(database)
    assert b"snapshots" not in b"".join(write_backup(database))
    logs.delete_rooms(["deleted"])
    logs.rewrite("erased", lambda stored: entry(stored.seq), str)
    assert database.fetch_all(text("SELECT * FROM snapshots")) == [("kept", "anna")]
