"""As the disk fills up, strangers are refused first, then all rows. The ballast leaves room to delete some."""

import shutil
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace

import pytest
from sqlalchemy import column, table

from engine.model.outcomes import Refused
from webapp.server.limits.storage import StorageLimits
from webapp.server.limits.usage import Sender, visitor
from webapp.store import ballast
from webapp.store.database import Database

RESERVE = 100_000
PAGE = 4_096
SIZE = 20_000
HAND_IN = "no room at all"


@pytest.mark.parametrize(
    ("realm", "free", "code"),
    [
        (None, RESERVE + SIZE - PAGE, None),
        (None, RESERVE + SIZE - PAGE - 1, "disk_low"),
        (None, 9_999, "disk_full"),
        ("class", RESERVE // 2 + SIZE - PAGE, None),
        ("class", RESERVE // 2 + SIZE - PAGE - 1, "disk_full"),
        (HAND_IN, 10_000, None),
        (HAND_IN, 9_999, "disk_full"),
    ],
)
def test_what_can_be_stored_in_the_reserve(
    monkeypatch: pytest.MonkeyPatch, realm: str | None, free: int, code: str | None
) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=free))
    database = Database("sqlite:///:memory:")
    limits = StorageLimits(database, print, RESERVE)
    token = visitor.set(Sender("campus"))
    with closing(database), database.engine.connect() as connection:
        for statement in ("CREATE TABLE log (id)", "CREATE TABLE free_page (id)", "DROP TABLE free_page"):
            connection.exec_driver_sql(statement)
        refusal = None
        try:
            if realm != HAND_IN:
                limits.admit_to_room(realm, SIZE)
            connection.execute(table("log", column("id")).insert().values(id=1))
        except Refused as refused:
            refusal = refused.code
        finally:
            visitor.reset(token)
    assert refusal == code


@pytest.mark.parametrize(("free", "kept"), [(10, 10), (9, 0)])
def test_a_full_disk_borrows_the_ballast(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, free: int, kept: int) -> None:
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=free))
    monkeypatch.setattr(ballast, "BALLAST_BYTES", 10)
    for _ in range(2):
        ballast.keep_ballast(tmp_path)
    with ballast.spare_space(tmp_path):
        assert (tmp_path / "ballast").stat().st_size == kept
    assert (tmp_path / "ballast").stat().st_size == 10
