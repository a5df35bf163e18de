"""The reports to systemd. tests/deployment/test_machine.py has a real one."""

import socket
import sqlite3
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from uuid import uuid4

import pytest

from tests.support.server import ANSWER_WITHIN_S, Server, create_database
from tools.programs import needs_linux
from webapp.server.lifecycle import REPORT_EVERY_S

pytestmark = [needs_linux, pytest.mark.slow]


@pytest.fixture
def systemd() -> Iterator[socket.socket]:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as listener:
        listener.bind(f"\0{uuid4()}")
        yield listener


def test_reports_begin_once_the_database_is_ready_and_go_on(systemd: socket.socket, tmp_path: Path) -> None:
    server = Server(tmp_path, NOTIFY_SOCKET="@" + systemd.getsockname()[1:].decode())
    create_database(tmp_path)
    with ThreadPoolExecutor() as threads, closing(sqlite3.connect(tmp_path / "rooms.sqlite3")) as migration:
        migration.execute("BEGIN IMMEDIATE")
        started = threads.submit(server.start)
        systemd.settimeout(REPORT_EVERY_S)
        try:
            with pytest.raises(TimeoutError):
                systemd.recv(100)
        finally:
            migration.rollback()
    with started.result():
        systemd.settimeout(ANSWER_WITHIN_S)
        assert [systemd.recv(100), systemd.recv(100)] == [b"READY=1\nWATCHDOG=1"] * 2
