"""The same checks run on PostgreSQL, in the store's tests."""

import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from engine.model.outcomes import Refused
from webapp.store.account_store import AccountRow, AccountStore
from webapp.store.database import Database
from webapp.store.log_store import ClassRow
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlClassStore, SqlLogStore

pytestmark = pytest.mark.slow


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    made = open_file(tmp_path / "rooms.sqlite3")
    yield made
    made.close()


@pytest.fixture
def store(database: Database) -> AccountStore:
    return AccountStore(database)


ADA, GRACE = (
    AccountRow("1", "Ada", "hash", created_ms=5),
    AccountRow("2", "Grace", None, "https://p", "s", created_ms=6),
)


def test_accounts_are_stored_and_names_are_unique(store: AccountStore) -> None:
    store.add_account(ADA, "ada")
    store.add_account(GRACE, "grace")
    assert store.account("1") == store.account_named("ada") == ADA
    assert store.account_of_subject("https://p", "s") == GRACE
    assert store.account("3") is store.account_named("Ada") is store.account_of_subject("https://p", "t") is None
    with pytest.raises(Refused, match="account_taken"):
        store.add_account(AccountRow("3", "ADA", "other"), "ada")
    with pytest.raises(Refused, match="account_taken"):
        store.add_account(AccountRow("3", "Grace 2", None, "https://p", "s"), "grace 2")
    assert [row for row, _ in store.all_accounts()] == [ADA, GRACE]


def test_ending_sessions_increases_the_generation(store: AccountStore) -> None:
    store.add_account(ADA, "ada")
    store.set_password("1", "rehashed")
    assert store.account("1") == AccountRow("1", "Ada", "rehashed", created_ms=5)
    assert store.end_sessions("1") == 2
    assert store.end_sessions("1", "new") == 3
    store.set_deactivated("1", deactivated=True)
    assert store.account("1") == AccountRow("1", "Ada", "new", generation=4, created_ms=5, deactivated=True)


def test_creating_an_account_and_using_its_invitation_happen_together(store: AccountStore) -> None:
    store.add_account(ADA, "ada")
    store.invite("digest", 100)
    assert store.is_valid("digest", 99)
    assert not store.is_valid("digest", 99, resets=True)
    assert not store.is_valid("digest", 100)
    with pytest.raises(Refused, match="account_taken"):
        store.add_account(AccountRow("2", "Ada", "h"), "ada", "digest", 99)
    with pytest.raises(Refused, match="not_invited"):
        store.add_account(AccountRow("2", "Bea", "h"), "bea", "digest", 100)
    assert store.account("2") is None
    store.add_account(AccountRow("2", "Bea", "h"), "bea", "digest", 99)
    with pytest.raises(Refused, match="not_invited"):
        store.add_account(AccountRow("3", "Cy", "h"), "cy", "digest", 99)
    store.invite("reset", 100, "1")
    with pytest.raises(Refused, match="not_invited"):
        store.add_account(AccountRow("3", "Cy", "h"), "cy", "reset", 99)
    with pytest.raises(Refused, match="invalid_reset_link"):
        store.reset_password("reset", "new", 100)
    assert store.reset_password("reset", "new", 99).password == "new"
    with pytest.raises(Refused, match="invalid_reset_link"):
        store.reset_password("reset", "newer", 99)


def test_only_one_of_two_people_can_use_an_invitation(tmp_path: Path, database: Database) -> None:
    AccountStore(database).invite("digest", 100)
    came: list[str] = []
    refusals: list[str] = []

    def come(name: str, ready: Callable[[], object]) -> None:
        mine = open_file(tmp_path / "rooms.sqlite3")
        ready()
        try:
            AccountStore(mine).add_account(AccountRow(name, name, "h"), name, "digest", 99)
            came.append(name)
        except Refused as refused:
            refusals.append(refused.code)
        finally:
            mine.close()

    barrier = threading.Barrier(4)
    threads = [threading.Thread(target=come, args=(str(n), barrier.wait)) for n in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(came) == 1
    assert refusals == ["not_invited"] * 3
    assert [row.id for row, _ in AccountStore(database).all_accounts()] == came


def test_a_class_has_one_account_until_it_is_deleted(store: AccountStore, database: Database) -> None:
    classes = SqlClassStore(SqlLogStore(database))
    for class_id in "xy":
        classes.create_class(ClassRow(class_id, class_id * 6))
    store.add_account(ADA, "ada")
    store.add_account(GRACE, "grace")
    store.add_class("1", "x")
    store.add_class("1", "x")
    store.add_class("1", "y")
    with pytest.raises(Refused, match="class_has_account"):
        store.add_class("2", "x")
    assert set(store.classes_of("1")) == {"x", "y"}
    assert store.classes_of("2") == []
    assert [classes for _, classes in store.all_accounts()] == [2, 0]
    classes.delete_class("y")
    assert store.classes_of("1") == ["x"]
    store.invite("reset", 100, "1")
    store.delete_account("1")
    assert store.account("1") is None
    assert not store.is_valid("reset", 99, resets=True)
    assert classes.class_row("x") is not None
    store.add_class("2", "x")
