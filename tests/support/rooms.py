"""Rooms without sockets, for tests that control the clock."""

import contextlib
import operator
import random
from pathlib import Path

from sqlalchemy import func, select

from engine.model.changes import OperationState
from engine.model.commands import Configure, Crash, Gossip, Read, Restart, Write
from engine.model.outcomes import Refused
from tests.support.server import create_database
from webapp.rooms.clock import RoomTicker
from webapp.rooms.registry import Rooms
from webapp.rooms.sharing import Sharing
from webapp.runs.commands import Pause, RunClock, SetSpeed, Step
from webapp.runs.frames import Frame
from webapp.store.opening import open_file
from webapp.store.sql_store import SqlLogStore
from webapp.store.tables import metadata


class Site:
    """Rooms in a real SQLite file, with a clock that the test controls and all frames that were sent."""

    def __init__(self, folder: Path) -> None:
        create_database(folder)
        self.path = folder / "rooms.sqlite3"
        self.store = SqlLogStore(open_file(self.path))
        # As on a server, commits don't wait for the disk.
        self.store.database.defer_syncs(operator.call)
        self.wall_s = 0.0
        self.frames: list[Frame] = []
        self.rooms = Rooms(self.store, self.frames.append, lambda: self.wall_s)
        self.ticker = RoomTicker(self.rooms)
        self.sharing = Sharing(self.rooms)

    def count(self, table: str) -> int:
        with self.store.database.connect() as connection:
            return int(connection.execute(select(func.count()).select_from(metadata.tables[table])).scalar_one())

    def keyframe(self, room: str) -> Frame:
        seen: list[Frame] = []
        self.rooms.resync(room, seen.append)
        return seen[0]

    def outcomes(self, room: str) -> list[tuple[str | None, str]]:
        """Return the value and outcome of each operation in the room."""
        changes, _ = self.rooms.current_run(room).present()
        return [
            (change.fields.value, change.fields.outcome)
            for change in changes
            if isinstance(change.fields, OperationState)
        ]

    def pass_time(self, seconds: float, tick_s: float = 0.05) -> None:
        for _ in range(round(seconds / tick_s)):
            self.wall_s += tick_s
            self.ticker.tick()


def busy_room(site: Site) -> str:
    """A room with a lot of activity at irregular times."""
    rng = random.Random(11)
    room = site.rooms.open("five-masters", 42)
    site.rooms.join(room, lambda frame: None)
    site.rooms.submit(room, "t", SetSpeed(0.1))
    for number in range(120):
        node = f"n{rng.randint(1, 5)}"
        command = rng.choice(
            [
                Write(rng.choice("AB"), rng.choice("xyz"), f"v{number}"),
                Read(rng.choice("AB"), "x"),
                Crash(node),
                Restart(node),
                Gossip(),
                Configure(w=rng.randint(1, 5)),
                Configure(gossip_every_us=rng.choice([0, 7000])),
                Pause(),
                RunClock(),
                Step(),
            ]
        )
        with contextlib.suppress(Refused):
            site.rooms.submit(room, "t", command)
        site.pass_time(rng.random() * 0.4, tick_s=0.013)
    return room
