"""As the disk fills up, new things are refused first, then all rows. The ballast leaves room to delete some."""

import shutil
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import pytest
from sqlalchemy import column, table

from engine.model.outcomes import Refused
from webapp.server.limits.storage import StorageLimits, size
from webapp.store import ballast
from webapp.store.database import Database
from webapp.store.log_store import DiskFull

RESERVE = 100_000
PAGE = 4_096


@pytest.mark.parametrize(
    ("name", "free", "error"),
    [
        ("rooms", RESERVE - PAGE, None),
        ("rooms", RESERVE - PAGE - 1, Refused),
        ("log", 10_000, None),
        ("log", 9_999, DiskFull),
    ],
)
def test_what_can_be_stored_in_the_reserve(
    monkeypatch: pytest.MonkeyPatch, name: str, free: int, error: type[Exception] | None
) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=free))
    database = Database("sqlite:///:memory:")
    StorageLimits(database, print, RESERVE)
    with database.engine.connect() as connection:
        for statement in (f"CREATE TABLE {name} (id)", "CREATE TABLE free_page (id)", "DROP TABLE free_page"):
            connection.exec_driver_sql(statement)
        with pytest.raises(error) if error else nullcontext():
            connection.execute(table(name, column("id")).insert().values(id=1))
    database.engine.dispose()


def test_rows_count_with_their_bytes() -> None:
    assert size(("abc", "é", b"1", None)) == 14
    assert size([{"name": "ab"}, {"name": 1}]) == 10


@pytest.mark.parametrize(("free", "kept"), [(10, 10), (9, 0)])
def test_a_full_disk_borrows_the_ballast(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, free: int, kept: int) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=free))
    monkeypatch.setattr(ballast, "BALLAST_BYTES", 10)
    for _ in range(2):
        ballast.keep_ballast(tmp_path)
    with ballast.spare_space(tmp_path):
        assert (tmp_path / "ballast").stat().st_size == kept
    assert (tmp_path / "ballast").stat().st_size == 10
