"""Rooms whose traffic goes on for a long time, in situations that leave old writes behind."""

import gc
import sys
import tracemalloc
from collections.abc import Iterator
from contextlib import contextmanager

from engine import ENGINE_VERSION
from engine.kernel import packing
from engine.model.commands import Configure, Crash, Partition, Skew, Traffic, Write
from engine.model.units import MS, SECOND
from engine.scenarios.starts import STARTS, in_sandbox
from webapp.runs.commands import Compare, RoomCommand
from webapp.runs.run import Run
from webapp.runs.scenarios import text_of
from webapp.store.log_store import RoomRow

SCENARIOS = {start.scenario.name: start.scenario for start in STARTS}

_TWO_DOWN = (Crash("n4"), Crash("n5"))
_CUT = Partition((("A", "n1", "n2", "n3"), ("B", "n4", "n5")))

# By name: a starting point, and the commands after its first beats.
SITUATIONS: dict[str, tuple[str, tuple[RoomCommand, ...]]] = {name: (name, ()) for name in SCENARIOS} | {
    "stale-reads": ("five-nodes", (Configure(w=1, r=1),)),
    "two-down": ("five-nodes", _TWO_DOWN),
    "three-down": ("five-nodes", (*_TWO_DOWN, Crash("n3"))),
    "cut": ("five-nodes", (_CUT,)),
    "cut-small-quorums": ("five-nodes", (Configure(w=1, r=1), _CUT)),
    "counter": ("five-nodes", (Configure(datatype="counter", merge="crdt"),)),
    "set": ("five-nodes", (Configure(datatype="set", merge="crdt"),)),
    "lost-writes": ("five-nodes", (Configure(versions="clock"), Skew("B", 60 * SECOND), Write("B", "x", "future"))),
    "coordinator-three-down": ("coordinator", (*_TWO_DOWN, Crash("n3"))),
    "coordinator-cut": ("coordinator", (_CUT,)),
    "dynamo-two-down": ("dynamo", (Crash("n1"), Crash("n2"))),
    "dynamo-cut": ("dynamo", (_CUT,)),
    "cassandra-two-down": ("cassandra", (Crash("n1"), Crash("n2"))),
    "leader-down": ("one-leader", (Crash("n1"),)),
    "follower-down": ("one-leader", (Crash("n3"),)),
    "comparison": ("five-nodes", (Compare(Configure(w=1, r=1)),)),
}


def running(situation: str) -> Run:
    """Return a room in one of SITUATIONS, with its traffic on."""
    name, commands = SITUATIONS[situation]
    run = Run(RoomRow("room", ENGINE_VERSION, text_of(in_sandbox(SCENARIOS[name])), 1))
    # Some settings can't change once there's data.
    for command in commands:
        if isinstance(command, Configure):
            run.apply("", command)
    run.apply("", Traffic(pace="steady"))
    run_to_beat(run, 3)
    for command in commands:
        if not isinstance(command, Configure):
            run.apply("", command)
    return run


def run_to_beat(run: Run, beat: int) -> None:
    """Advance in small steps, as a room's clock does, until the traffic has made this many beats or has stopped."""
    while run.traffic and run.first.simulation.operation_count < 2 * beat:
        for _ in run.advance(run.now_us + max(MS, run.traffic.beat_us // 2)):
            pass
        run.drain()


def _empty_caches() -> None:
    """These belong to the whole process, and have limits. Python's own keeps the names that unpickling looks up."""
    packing._decompress.cache_clear()
    sys._clear_internal_caches()
    gc.collect()


@contextmanager
def tracing() -> Iterator[None]:
    """Count allocations, for ``allocated_bytes``."""
    _empty_caches()
    tracemalloc.start()
    try:
        yield
    finally:
        tracemalloc.stop()


def allocated_bytes() -> int:
    """Return the bytes that were allocated while ``tracing``, and are still in use, without caches and free lists."""
    _empty_caches()
    size, _peak = tracemalloc.get_traced_memory()
    return size
