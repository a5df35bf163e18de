"""Kill a single process with SQLite while a class works on it. No accepted command may be lost."""

import json
import random
import sqlite3
import tempfile
import time
from pathlib import Path

from tests.fuzz.reruns import SIGKILL, rerun
from tests.support.classroom import call, new_class
from tests.support.deployment.line import new_room
from tests.support.deployment.log_audit import check_rooms, writes
from tests.support.deployment.visitors import Visitor
from tests.support.server import Server
from webapp.settings import ServerSettings
from webapp.store.opening import open_database
from webapp.store.sql_store import SqlLogStore

KILLS = 5
STUDENTS = 12
WATCHERS = 12
SETTLED_WITHIN_S = 120.0
# Enough to keep writing until the kill. Without a limit, the first visitors would write until the last one is back.
# Each start would replay more for that, and so the wait would grow exponentially.
COMMANDS_PER_KILL = 4


class Plain:
    """A server without TLS."""

    trust = None

    def __init__(self, server: Server) -> None:
        self.address = server.address


def until_heard(visitors: list[Visitor], since: float) -> None:
    deadline = time.monotonic() + SETTLED_WITHIN_S
    while not all(visitor.heard and visitor.heard[-1] > since for visitor in visitors):
        assert time.monotonic() < deadline, [(visitor.lines, visitor.refusals, visitor.faults) for visitor in visitors]
        time.sleep(0.01)


def check_file(folder: Path) -> None:
    with sqlite3.connect(folder / "rooms.sqlite3") as db:
        assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert db.execute("PRAGMA foreign_key_check").fetchall() == []
    db.close()


def run(folder: Path, kills: int, seed: int) -> None:
    rng = random.Random(seed)
    with Server(folder) as server:
        known = new_class(server)
        site = Plain(server)
        rooms = json.loads(call(server, "GET", f"classes/{known.id}/export", token=known.token).content)["rooms"]
        (stage,) = (room["id"] for room in rooms)
        teacher = Visitor(
            site, stage, token=known.token, class_id=known.id, commands=writes("teacher"), acts_every_s=0.25
        )
        # Each student also changes their own sandbox outside the class. Others watch the class cluster.
        visitors = [teacher]
        for number in range(STUDENTS):
            sandbox = new_room(site, "", seed=number)
            visitors.append(Visitor(site, sandbox, commands=writes(f"s{number}"), acts_every_s=0.25))
        tokens = [known.join(f"Student {number}") for number in range(WATCHERS)]
        visitors += [Visitor(site, stage, token=token, class_id=known.id) for token in tokens]
        for visitor in visitors:
            visitor.start()
        until_heard(visitors, 0.0)
        for _ in range(kills):
            for visitor in visitors:
                visitor.commands_left = COMMANDS_PER_KILL
            time.sleep(rng.uniform(0.1, 1.0))
            server.kill()
            check_file(folder)
            server.start()
            until_heard(visitors, time.monotonic())
        for visitor in visitors:
            if visitor.acts:
                visitor.end_with({"type": "pause"})
        deadline = time.monotonic() + SETTLED_WITHIN_S
        while any(visitor.acts for visitor in visitors) and time.monotonic() < deadline:
            time.sleep(0.02)
        time.sleep(0.5)
        for visitor in visitors:
            visitor.leave()
        assert "Traceback" not in server.errors, server.errors
    database = open_database(ServerSettings(data_dir=folder))
    try:
        check_rooms(SqlLogStore(database), visitors)
    finally:
        database.close()


def sigkills(seed: int) -> list[str]:
    """Take turns: kill a server with a class, or one with a single room and commands of all kinds."""
    if seed % 2:
        return rerun(str(SIGKILL), seed)
    with tempfile.TemporaryDirectory() as folder:
        run(Path(folder), KILLS, seed)
    return []
