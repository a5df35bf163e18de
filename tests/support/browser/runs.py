"""Runs for screenshots: links with commands at exact times, which give the same run on every machine."""

from typing import Any

import msgspec

from engine import ENGINE_VERSION
from engine.model.commands import (
    Configure,
    Crash,
    Freeze,
    Hold,
    Link,
    Partition,
    Read,
    Restart,
    Skew,
    Slow,
    Workload,
    Write,
)
from engine.model.units import MS
from tests.support.server import Server
from webapp.runs.commands import Pause, RoomCommand
from webapp.runs.replay import pack
from webapp.store.log_store import Entry, RoomRow

__all__ = [
    "Configure",
    "Crash",
    "Freeze",
    "Hold",
    "Link",
    "Partition",
    "Read",
    "Restart",
    "Skew",
    "Slow",
    "Workload",
    "Write",
    "link",
    "packed",
]


# Three nodes with w = r = 1, for ``scenario``.
SMALLEST_QUORUMS = '{"name": "small", "title": "Small quorums", "claim": "", "nodes": 3, "settings": {"w": 1, "r": 1}}'


def link(server: Server, *commands: tuple[float, RoomCommand], until_ms: float, **start: Any) -> str:
    """Return the link of a run that's paused at ``until_ms``. Each command has its time in ms."""
    return f"{server.address}run#{packed(*commands, until_ms=until_ms, **start)}"


def packed(*commands: tuple[float, RoomCommand], until_ms: float, scenario: str = "five-masters", seed: int = 7) -> str:
    """Return the packed log of a run.

    In `five-masters`, writers share a counter, so that a write needs one round trip.
    """
    counting = [(0.0, Configure(versions="counter"))] if commands and scenario == "five-masters" else []
    timed = [(0.0, Pause()), *counting, *commands]
    entries = [
        Entry(seq, round(at_ms * MS), "t", msgspec.json.encode(command).decode())
        for seq, (at_ms, command) in enumerate(timed, start=1)
    ]
    log = pack(RoomRow("picture", ENGINE_VERSION, scenario, seed, round(until_ms * MS)), entries)
    assert log is not None
    return log
