"""Logs that begin alike share a part of their replay. A plain replay of each log is the judge."""

import random

import msgspec
import pytest

from engine import ENGINE_VERSION
from engine.model.commands import Configure, Gossip, Read, Write
from engine.model.units import MS
from tests.support.seeds import each_seed
from webapp.runs.commands import Compare
from webapp.runs.replay import CommonPrefix, never_yield, replay
from webapp.runs.run import Run
from webapp.store.log_store import Entry, RoomRow

COMMANDS = (Write("A", "x", "apple"), Write("B", "x", "pear"), Read("B", "x"), Gossip(), Compare(Configure(w=1)))


def continued(entries: list[Entry], count: int, rng: random.Random) -> tuple[RoomRow, list[Entry]]:
    entries, at_us = list(entries), entries[-1].at_us if entries else 0
    for _ in range(count):
        at_us += rng.choice((0, MS, 50 * MS))
        entries.append(Entry(len(entries) + 1, at_us, "t", msgspec.json.encode(rng.choice(COMMANDS)).decode()))
    # A saved clock can be behind the last entry.
    return RoomRow("room", ENGINE_VERSION, "five-masters", 1, max(0, at_us + rng.choice((-MS, MS, 80 * MS)))), entries


def state(run: Run) -> object:
    return run.seq, run.now_us, run.present(), [cluster.simulation.digest() for cluster in run.clusters]


@pytest.mark.slow
@each_seed(1, fuzz=3)
def test_each_log_ends_as_if_it_were_replayed_alone(seed: int) -> None:
    rng, prefix = random.Random(seed), CommonPrefix()
    logs = [continued([], 6, rng)]
    for _ in range(25):
        _, original = rng.choice(logs[-3:])
        logs.append(continued(original[: rng.choice((0, 3, 6, 6, 6, 9))], rng.randrange(3), rng))
        assert state(prefix.replay(*logs[-1], never_yield)) == state(replay(*logs[-1]))


@pytest.mark.slow
def test_later_copies_only_replay_their_own_entries() -> None:
    rng, prefix = random.Random(1), CommonPrefix()
    _, demo = continued([], 50, rng)
    slices = [0] * 10
    for number in range(len(slices)):

        def count(number: int = number) -> None:
            slices[number] += 1

        prefix.replay(*continued(demo, 1, rng), count)
    assert sum(slices) < 5 * slices[0]


@pytest.mark.parametrize("shares_demo", [True, False])
def test_a_replay_uses_the_prefix_that_another_has_finished_meanwhile(shares_demo: bool) -> None:
    def log_of(values: list[str]) -> tuple[RoomRow, list[Entry]]:
        writes = [msgspec.json.encode(Write("A", "x", value)).decode() for value in values]
        entries = [Entry(seq, seq * 50 * MS, "t", write) for seq, write in enumerate(writes, start=1)]
        return RoomRow("room", ENGINE_VERSION, "five-masters", 1), entries

    demo = ["apple"] * 30
    other_beginning = demo if shares_demo else ["pear"] * 30
    prefix = CommonPrefix()
    prefix.replay(*log_of([*demo, "first"]), never_yield)
    slices = 0

    def let_others_overtake() -> None:
        nonlocal slices
        slices += 1
        if slices == 1:
            prefix.replay(*log_of([*other_beginning, "second"]), never_yield)
            prefix.replay(*log_of([*other_beginning, "third"]), never_yield)

    overtaken = log_of([*demo, "overtaken"])
    assert state(prefix.replay(*overtaken, let_others_overtake)) == state(replay(*overtaken))
    # Each entry that it replays takes at least one slice.
    assert (slices < len(demo)) == shares_demo
