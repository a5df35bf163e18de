"""Others run while the engine works on a single long command. The tests check orders, not seconds."""

import json
import select
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

import pytest

from engine import ENGINE_VERSION, SCENARIOS, Scenario, Scripted, Simulation
from engine.kernel.copying import fork
from engine.model.commands import Configure, Write
from engine.model.units import MS
from tests.support.clients import Raw
from tests.support.http_client import fetch
from tests.support.server import UNLIMITED, Server, until
from webapp.runs.replay import pack, replay, unpack
from webapp.runs.scenarios import entries_of, row_of, text_of
from webapp.server.limits.interrupts import CHECK_EVERY_S, DUE_AFTER_S, Interrupts
from webapp.server.limits.scheduling import FairLock
from webapp.server.limits.usage import Usage
from webapp.store.log_store import RoomRow

SETTINGS = UNLIMITED

KEYS = 60
WRITTEN_US = 5 * KEYS * MS

needs_timer = pytest.mark.skipif(sys.platform == "win32", reason="Windows has no signals for timers")


def large_cluster(*script: Scripted) -> str:
    """Return the link of a cluster in which one round of gossip builds 2,450 Merkle trees."""
    settings = Configure(gossip_fanout=49, gossip_digest="merkle", versions="counter", latency="EVEN")
    scenario = Scenario(name="large", title="", claim="", nodes=50, settings=settings, script=script)
    writes = entries_of(Scripted(5 * number * MS, Write("A", f"k{number}", "v")) for number in range(KEYS))
    return pack(RoomRow("large", ENGINE_VERSION, text_of(scenario), 1, WRITTEN_US), writes) or ""


def do(client: Raw, kind: str, /, **fields: Any) -> None:
    answer = client.ask("command", {"command": {"type": kind, **fields}})
    assert answer["accepted"], answer


def has_data(client: Raw) -> bool:
    return bool(select.select([client.socket.sock], [], [], 0)[0])


@needs_timer
@pytest.mark.slow
def test_a_long_command_lets_other_rooms_go_on_and_has_the_same_result(server: Server) -> None:
    with Raw(server) as stranger, Raw(server) as friend, Raw(server) as learner:
        room = stranger.ask("unpack", {"packed": large_cluster()})["room"]
        friend.ask("join", {"room": room})
        learner.ask("open", {})
        stranger.send(f"42100{json.dumps(['command', {'command': {'type': 'gossip'}}])}")
        # The command is in the log before it runs.
        until(lambda: b"gossip" in fetch(server, f"r/{room}/log.jsonl").content.splitlines()[-1])
        friend.send(f"42100{json.dumps(['command', {'command': {'type': 'crash', 'node': 'n1'}}])}")
        do(learner, "write", client="A", key="x", value="plum")
        assert not has_data(stranger)
        assert not has_data(friend)

        assert friend.answer(100)["seq"] == stranger.answer(100)["seq"] + 1
        shared = stranger.ask("share", {})
        assert stranger.ask("digest", {})["digest"] == replay(*unpack(shared["packed"])).digest()


class Task:
    """A task that has run for long, and what it does when it's interrupted."""

    def __init__(self) -> None:
        self.lock = FairLock(Usage(half_life_s=1))
        self.steps: list[str] = []
        self.stretch_s = DUE_AFTER_S
        self.interrupts = Interrupts(self.lock, lambda: self.stretch_s, self._wait)

    def _wait(self) -> None:
        self.steps.append("wait with the lock" if self.lock.own_depth else "wait")

    @contextmanager
    def guard(self) -> Iterator[None]:
        self.steps.append("guard")
        yield
        self.steps.append("unguard with the lock" if self.lock.own_depth else "unguard")

    def interrupted(self) -> list[str]:
        self.steps = []
        self.interrupts.yield_if_due()
        return self.steps


def test_the_lock_is_only_released_behind_a_guard_and_never_for_an_outer_caller() -> None:
    task = Task()
    assert task.interrupted() == ["wait"]
    with task.lock:
        assert task.interrupted() == []
        with task.interrupts.allowed(task.guard):
            assert task.interrupted() == ["guard", "wait", "unguard with the lock"]
            with task.lock:
                assert task.interrupted() == []
        assert task.interrupted() == []


def test_usual_work_is_not_interrupted() -> None:
    task = Task()
    task.stretch_s = DUE_AFTER_S / 2
    assert task.interrupted() == []


@needs_timer
def test_the_timer_interrupts_the_engine_but_not_its_copies_or_the_server() -> None:
    def is_interrupted(work: Callable[[], object]) -> bool:
        task = Task()
        with task.interrupts.running():
            until_s = time.process_time() + 20 * CHECK_EVERY_S
            while time.process_time() < until_s:
                work()
        return bool(task.steps)

    row = row_of("five-masters", 1)
    simulation = Simulation(SCENARIOS["five-masters"], 1)
    assert is_interrupted(partial(replay, row, []))
    assert not is_interrupted(partial(fork, simulation))
    assert not is_interrupted(partial(pack, row, []))
