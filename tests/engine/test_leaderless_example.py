"""examples/leaderless.py does exactly what the built-in strategy with a coordinator does.

No disk is wiped here. After that, a built-in node signs its versions with a new name, which shared counters don't need.
"""

import random
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module

import pytest
from msgspec import structs

import quorumscope as qs
from engine import Scenario, Simulation
from engine.cluster import PROTOCOLS
from engine.model.changes import MessageState, OperationState, RecordState
from engine.model.commands import Command, Configure, Crash, Delete, Gossip, Link, Read, Restart, Write
from engine.model.outcomes import Refused
from tests.support import ROOT
from tests.support.protocols import own_protocols
from tests.support.seeds import each_seed


@pytest.fixture(autouse=True)
def example() -> Iterator[None]:
    with own_protocols():
        PROTOCOLS["leaderless"] = import_module("examples.leaderless").Leaderless
        yield


def random_run(strategy: str, seed: int) -> list[object]:
    """Return every change of a message, a record, or an operation, with its time."""
    rng = random.Random(seed)
    n = rng.choice((3, 4, 5))
    w, r = rng.randint(1, n), rng.randint(1, n)
    read_from = rng.choice(("all", "all", "exact", "one"))
    gossip = {"catch_up_on_restart": seed % 2 == 0, "gossip_every_us": rng.choice((0, 0, 100_000))}
    settings = Configure(
        strategy=strategy, w=w, r=r, read_from=read_from, versions="counter", timeout_us=20_000, **gossip
    )
    sim = Simulation(Scenario(name="t", title="", claim="", nodes=n, settings=settings), seed)
    for number in range(40):
        node, other = (f"n{place + 1}" for place in rng.sample(range(n), 2))
        client, key = rng.choice("AB"), rng.choice("xxy")
        usual: list[Command] = [Write(client, key, f"v{number}"), Read(client, key), Restart(node), Restart(other)]
        rare: list[Command] = [Crash(node), Gossip(), Link(node, other, cut=rng.random() < 0.7)]
        rare += [Crash(other), Link(node, other, loss=0.2, duplicate=0.5, reorder=0.5)]
        rare += [Read(client, key, read_from="one"), Read(client, key, r=w), Delete(client, key, w=r)]
        with suppress(Refused):
            sim.apply(rng.choice(2 * usual + rare))
        sim.run_until(sim.now_us + rng.choice((0, 500, 3_000, 40_000)))
    kinds = MessageState, RecordState, OperationState
    changes = [change for change in sim.take_changes() if type(change.fields) in kinds]
    # The built-in messages have more fields, so their sizes differ. The example doesn't say why it gossips.
    ignored = {"bytes": 0, "cause": None}
    return [(change.at_us, change.id, structs.asdict(change.fields) | ignored) for change in changes]


@each_seed(10, fuzz=200)
def test_the_same_messages_records_and_outcomes(seed: int) -> None:
    assert random_run("leaderless", seed) == random_run("coordinator", seed)


@pytest.mark.parametrize(("catches_up", "values"), [(True, {"x": "apple"}), (False, {})])
def test_a_node_that_restarts_can_catch_up(catches_up: bool, values: dict[str, str]) -> None:
    sim = qs.Simulation(nodes=3, strategy="leaderless", latency="EVEN", catch_up_on_restart=catches_up)
    sim.crash("n3")
    sim.write("x", "apple", via="n1")
    sim.run()
    sim.restart("n3")
    sim.run_until(qs.SECOND)
    assert sim.inspect("n3").values == values


@pytest.mark.slow
def test_as_a_script_it_prints_a_run_or_says_what_to_install() -> None:
    def run(*options: str) -> str:
        command = [sys.executable, *options, ROOT / "examples" / "leaderless.py"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        return done.stdout + done.stderr

    *_, missed, updated, ending = run().splitlines()
    assert (missed[-12:], updated[-11:]) == ("n3 has apple", "n3 has plum")
    assert ending == "The write of plum was OK, and the read returned plum."
    assert run("-I", "-S").startswith("First run `python3 run.py --install`.")
