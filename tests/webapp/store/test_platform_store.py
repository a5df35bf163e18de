"""What LTI stores outside of the classes' logs."""

import itertools
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from sqlalchemy import select

from webapp.store.database import Database
from webapp.store.log_store import ClassRow
from webapp.store.platform_store import PlatformStore
from webapp.store.sql_store import SqlClassStore, SqlLogStore
from webapp.store.tables import platform_classes, spent_values


def at(database: Database, now_s: int = 0) -> PlatformStore:
    return PlatformStore(database, lambda: 1000 * now_s)


def test_only_one_worker_can_spend_a_value(database: Database) -> None:
    def spend(value: str) -> bool:
        with closing(Database(database.url)) as own:
            return at(own).spend(value, 600)

    with ThreadPoolExecutor(4) as workers:
        assert sum(workers.map(spend, ["nonce"] * 4)) == 1


def test_a_spent_value_is_kept_until_it_has_expired(database: Database) -> None:
    assert at(database).spend("old", 600)
    assert not at(database, 630).spend("old", 600)
    assert at(database, 700).spend("new", 600)
    assert len(database.fetch_all(select(spent_values))) == 1


def test_a_deleted_class_leaves_the_index(database: Database) -> None:
    store = at(database)
    classes = SqlClassStore(SqlLogStore(database, itertools.count().__next__))
    for class_id in ("fall", "spring"):
        classes.create_class(ClassRow(class_id, class_id))
        store.index_class("course", class_id)
        store.index_class("course", class_id)
    assert store.classes_of("course") == ["spring", "fall"]
    assert store.classes_of("another course") == []

    classes.mark_deleted("fall")
    assert store.indexed_classes() == ["spring"]
    classes.delete_class("fall")
    assert database.fetch_column(select(platform_classes.c["class"])) == ["spring"]
