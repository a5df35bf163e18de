"""The judge's verdicts on short runs. The card and ``check`` have to give the same ones."""

from typing import Any

import pytest

import quorumscope as qs
from engine.checks.judge import verdict_of
from engine.model.changes import Change, RecordState
from engine.model.commands import (
    AddItem,
    Command,
    CompareAndSet,
    Crash,
    Delete,
    Increment,
    Promote,
    Read,
    RemoveItem,
    Repair,
    Restart,
    RestartAll,
    Skew,
    SkipTime,
    Slow,
    Wipe,
    Write,
)
from engine.model.datacenters import Datacenter
from engine.model.operations import TOMBSTONE
from engine.model.units import DAY, MS, SECOND
from tests.engine.properties.one_judge import compare, disagreements
from tests.support.check_codes import REASONS
from tests.support.checked_run import CheckedRun
from tests.support.protocols import chain_replication
from tests.support.scripts import Script
from tests.support.short_histories import changes_of, story

APPLE = Write("A", "x", "apple")
PLUM = Write("B", "x", "plum")
FOR_A_SECOND = Write("A", "x", "apple", ttl_us=SECOND)
DELETE = Delete("A", "x")
READ = Read("B", "x")
OWN_READ = Read("A", "x")
READ_ALL = Read("B", "x", r=3)
COUNT = Increment("A", "x")
ADD = AddItem("A", "x", "apple")
CLAIM = CompareAndSet("A", "x", "fig", "apple")
GRACE = SkipTime(11 * DAY)
FAST_CLOCK = Skew("A", 5 * SECOND)
WIPE_ALL = Wipe("n1"), Wipe("n2"), Wipe("n3")
N3_DOWN = Crash("n3")
ONLY_N3 = RestartAll(), Crash("n1"), Crash("n2")

PURGES = {"tombstone_gc": "timeout"}
CLOCKS = {"versions": "clock"}
SMALL = {"w": 1, "r": 1}
VECTORS = SMALL | {"versions": "vector"}
COUNTER = {"datatype": "counter"}

# By guarantee and name: the settings, the commands, and the verdict's word, code, and witness.
RUNS: dict[str, dict[str, tuple[dict[str, Any], list[Command], str]]] = {
    "no_lost_writes": {
        "hints keep a write": (
            {"nodes": 5, "n": 3, "w": 2, "r": 2, "sloppy": True},
            [Crash("n1"), Crash("n2"), Crash("n4"), APPLE],
            "ok durable",
        ),
        "a copy that will lose doesn't": (
            CLOCKS,
            [FAST_CLOCK, N3_DOWN, APPLE, Restart("n3"), PLUM, READ],
            "violated outranked_write op2",
        ),
        "unless the winner is wiped first": (
            CLOCKS,
            [FAST_CLOCK, *ONLY_N3[1:], APPLE, Restart("n1"), READ, RestartAll(), PLUM, Wipe("n3")],
            "ok durable",
        ),
        "a purge loses nothing": (PURGES, [APPLE, DELETE, GRACE], "ok durable"),
        "even if its delete failed": (
            PURGES | {"w": 3},
            [APPLE, N3_DOWN, DELETE, RestartAll(), Repair(), GRACE],
            "ok durable",
        ),
        "a later write undoes no loss": ({}, [APPLE, *WIPE_ALL, PLUM], "violated lost_from_disk op1"),
        "an expiry on time": ({}, [FOR_A_SECOND, SkipTime(DAY), READ], "ok durable"),
        "an early one": ({}, [GRACE, FOR_A_SECOND, Skew("n1", 2 * SECOND), GRACE], "violated expired_write op1"),
        "a new leader lacks it": (
            {"strategy": "leader"},
            [N3_DOWN, APPLE, *ONLY_N3[1:], Restart("n3"), Promote("n3"), Restart("n2"), Write("A", "y", "a", via="n3")],
            "violated discarded_write op1",
        ),
        "a counter": (COUNTER, [COUNT], "unknown other_datatype"),
    },
    "stays_deleted": {
        "one replica is enough": (
            PURGES,
            [APPLE, N3_DOWN, DELETE, GRACE, Restart("n3"), Crash("n1"), READ],
            "violated resurrected op2 op1",
        ),
        "a later write doesn't hide it": (
            PURGES,
            [APPLE, N3_DOWN, DELETE, GRACE, PLUM],
            "violated resurrected op2 op1",
        ),
        "nor does one that's gone by then": (
            PURGES,
            [APPLE, N3_DOWN, DELETE, Write("A", "x", "pear", ttl_us=SECOND), GRACE],
            "violated resurrected op2 op1",
        ),
        "later vectors still cover the value": (VECTORS, [APPLE, N3_DOWN, DELETE, READ, PLUM, PLUM, PLUM], "ok"),
        "a stale read isn't one": (SMALL, [APPLE, N3_DOWN, DELETE, *ONLY_N3, READ], "ok stays_deleted"),
        "a counter that starts over": (PURGES | {"versions": "ask"}, [APPLE, DELETE, GRACE, APPLE], "ok stays_deleted"),
    },
    "fresh_reads": {
        "a missed write": (SMALL, [N3_DOWN, APPLE, *ONLY_N3, READ], "violated missed_write op2 op1"),
        "a missed failure": ({"w": 3, "r": 1}, [N3_DOWN, APPLE, READ, *ONLY_N3, READ], "ok fresh_reads"),
    },
    "no_inversions": {
        "two clients": (SMALL, [N3_DOWN, APPLE, OWN_READ, *ONLY_N3, READ], "violated went_backward op3"),
        "one read": (SMALL, [N3_DOWN, APPLE, *ONLY_N3, READ], "ok no_inversions"),
    },
    "monotonic_reads": {
        "two clients": (SMALL, [N3_DOWN, APPLE, OWN_READ, *ONLY_N3, READ], "ok session"),
        "one client": (SMALL, [N3_DOWN, APPLE, READ, *ONLY_N3, READ], "violated monotonic_reads_initial op3 op2"),
        "one with vectors": (VECTORS, [N3_DOWN, APPLE, READ, *ONLY_N3, READ], "violated went_backward op3 op1"),
        "only its own write": (VECTORS, [N3_DOWN, APPLE, READ, *ONLY_N3, OWN_READ], "unknown no_order"),
        "siblings": (VECTORS, [APPLE, PLUM, READ, READ], "unknown siblings op3"),
    },
    "one_winner": {
        "a stale read isn't a winner": (SMALL, [APPLE, N3_DOWN, CLAIM, *ONLY_N3, READ], "ok one_winner"),
        "a value that was written twice": (SMALL, [APPLE, APPLE, N3_DOWN, CLAIM, *ONLY_N3, CLAIM], "violated"),
    },
    "changes_count_once": {
        "a complete read": (COUNTER, [COUNT, COUNT, READ], "ok complete_read"),
        "through a coordinator": (COUNTER | {"strategy": "coordinator"}, [COUNT, READ], "ok complete_read"),
        "a change after it": (COUNTER, [COUNT, READ, COUNT], "unknown no_complete_read"),
        "a wipe after it": (COUNTER, [COUNT, READ, Wipe("n1")], "unknown no_complete_read"),
        "a stale read": (COUNTER | SMALL, [N3_DOWN, COUNT, *ONLY_N3, READ], "unknown no_complete_read"),
        "a refused change": (COUNTER | {"strategy": "cassandra"}, [*ONLY_N3[1:], COUNT, RestartAll(), READ], "ok"),
        "a lost update": (COUNTER | {"merge": "lww"}, [COUNT, Increment("B", "x"), READ], "violated sum_too_low op3"),
        "lost disks": (COUNTER, [COUNT, *WIPE_ALL], "violated lost_from_disk op1"),
        "an unseen add wins": ({"datatype": "set"}, [ADD, RemoveItem("B", "x", "apple"), READ], "ok complete_read"),
        "a removed item is back": (
            {"datatype": "set", "merge": "siblings"},
            [ADD, READ, RemoveItem("A", "x", "apple"), AddItem("B", "x", "pear"), READ_ALL],
            "violated item_back op5 op3",
        ),
        "a seen add wins": (
            {"datatype": "set", "merge": "timestamps"},
            [FAST_CLOCK, ADD, READ, RemoveItem("B", "x", "apple"), READ],
            "violated item_back op4 op3",
        ),
        "a register": ({}, [APPLE], "unknown other_datatype"),
    },
}


@pytest.mark.parametrize(("guarantee", "name"), [(guarantee, name) for guarantee in RUNS for name in RUNS[guarantee]])
def test_the_card_and_check_give_the_right_verdict(guarantee: Any, name: str) -> None:
    settings, commands, expected = RUNS[guarantee][name]
    run = CheckedRun(**settings).do(*commands)
    sim = qs.Simulation(run.cluster.simulation.scenario)
    for command in commands:
        sim.apply(command)
        sim.run_until(sim.now_us + 30 * MS)
    verdict = qs.check(sim, guarantee)
    assert " ".join((verdict.word, verdict.code, *verdict.witness)).startswith(expected)
    assert "{" not in verdict.sentence
    row = run.all("broken_guarantee").get(guarantee)
    assert (row and row.operation) == (verdict.witness[0] if verdict.word == "violated" else None)


def test_every_way_to_ask_agrees_in_random_runs() -> None:
    assert [problem for seed in range(5) for problem in compare(seed)] == []


MISJUDGED = {
    "a version repeats": Script(
        nodes=2,
        settings={"strategy": "chain"},
        steps=[Write("A", "x", "b"), 10 * MS, Write("A", "x", "c"), Wipe("n1"), 10 * MS],
    ),
    "a wiped delete after a purged one": Script(
        nodes=3,
        settings={"versions": "vector", "tombstone_gc": "timeout"},
        steps=[
            Crash("n1"),
            Delete("A", "x"),
            10 * MS,
            SkipTime(11 * DAY),
            Delete("A", "x"),
            10 * MS,
            Wipe("n2"),
            Wipe("n3"),
        ],
    ),
    "a failed write that has expired outranks a later one": Script(
        nodes=4,
        settings={
            "datacenters": (
                Datacenter("dc1", 3, (("n1", "n2", "n3"),), clients=("A", "C")),
                Datacenter("dc2", 0, (("n4",),), clients=("B",)),
            ),
            "versions": "clock",
            "timeout_us": 5 * MS,
        },
        steps=[
            Skew("A", -56_861_831),
            Write("B", "x", "plum", via="n1", ttl_us=5 * MS),
            10 * MS,
            Read("A", "x"),
            10 * MS,
            Write("A", "x", "fig", via="n1"),
            10 * MS,
        ],
    ),
    "a write is lost and replaced in one moment": Script(
        nodes=3,
        settings={"strategy": "cassandra", "versions": "clock"},
        steps=[
            Read("B", "x"),
            Skew("n1", SECOND),
            Write("B", "x", "plum"),
            10 * MS,
            Read("B", "x"),
            Crash("n1"),
            Crash("n3"),
            Write("A", "x", "fig"),
            10 * MS,
            Restart("n3"),
            Crash("n2"),
            Delete("A", "x"),
            Restart("n1"),
            Read("B", "x"),
            Read("B", "x"),
            Write("B", "x", "kiwi"),
            Delete("B", "x"),
            MS,
            Write("A", "x", "pear"),
            10 * MS,
        ],
        seed=416611245,
    ),
    "a wiped write has a lower version than a purged delete": Script(
        nodes=4,
        settings={"strategy": "cassandra", "n": 3, "tombstone_gc": "repair"},
        steps=[
            Delete("B", "x"),
            10 * MS,
            SkipTime(11 * DAY),
            Repair(),
            10 * MS,
            Crash("n2"),
            Write("B", "x", "plum"),
            10 * MS,
            Wipe("n1"),
            Wipe("n4"),
        ],
    ),
}


@pytest.mark.parametrize("name", MISJUDGED)
def test_a_run_that_once_fooled_the_second_judge(name: str) -> None:
    with chain_replication():
        run = MISJUDGED[name].play()
    assert disagreements(run) == []


def test_a_value_from_long_ago_can_arrive_after_a_purge() -> None:
    run = CheckedRun(versions="vector", **PURGES).do(Slow("n3", 500), APPLE, Slow("n3", 1))
    run.do(Write("A", "x", "pear"), OWN_READ, READ, PLUM, OWN_READ, DELETE, GRACE)
    assert run.all("broken_guarantee") == {}
    assert run.do(READ, wait_us=SECOND).all("broken_guarantee")["stays_deleted"].value == "apple"


def word_for(guarantee: Any, text: str, record: str, **settings: Any) -> str:
    """Judge a story during which the only disk has one record. That's a value and a version, and its write's ID."""
    stored, write_id = record.split()
    (write,) = story(f"{stored} 0-0")
    state = RecordState("n1", "x", write.value or TOMBSTONE, write.version, write_id)
    cluster, *operations = changes_of(text, **settings)
    verdict = verdict_of(guarantee, [cluster, Change(0, "record", "n1/x", state), *operations], None)
    assert verdict.facts.keys() == set(REASONS[verdict.code])
    return verdict.word


DURABILITY = {
    "an older write of the same value is as good": ("w(a)@2 0-1", "w(a)@1 other", "ok"),
    "so is an older tombstone": ("d()@2 0-1", "d()@1 other", "ok"),
    "once its TTL is over, any tombstone will do": ("d()@3 0-1, w(a)@2 2-9 ttl 7", "d()@3 1", "ok"),
    "but no sooner": ("d()@3 0-1, w(a)@2 2-9 ttl 8", "d()@3 1", "violated"),
    "but not another value with the same version": ("w(a)@2 0-1, w(b)@2 0-?", "w(b)@2 2", "violated"),
    "a concurrent write replaces it": ("w(b)@3 0-1, w(a)@2 1-2", "w(b)@3 1", "ok"),
    "an earlier one doesn't": ("w(b)@3 0-1, w(a)@2 2-3", "w(b)@3 1", "violated"),
    "nor does another key": ("w(a)@1 0-1 on y, w(b)@2 0-1", "w(b)@2 2", "violated"),
    "a write without an OK may be lost": ("w(a)@2 0-?, r(a)@2 0-1", "w(b)@1 other", "ok"),
    "without a version, it may have been replaced": ("w(a) 0-1, w(b)@1 0-?", "w(b)@1 2", "unknown"),
    "a lost write counts more than a doubt": ("w(a) 0-1, w(b)@1 0-?, w(c)@2 2-3", "w(b)@1 2", "violated"),
    "a replaced write doesn't hide a lost one": ("w(a)@1 0-1, w(b)@2 0-?, w(c)@3 2-3", "w(b)@2 2", "violated"),
}


@pytest.mark.parametrize("name", DURABILITY)
def test_what_keeps_a_write(name: str) -> None:
    text, record, word = DURABILITY[name]
    assert word_for("no_lost_writes", text, record) == word


# The disk has the value of the story's first write, with version 2.
RESURRECTIONS = {
    "the delete is newer": ("w(a)@2 0-1, d()@3 2-3 by B", "clock", True),
    "the delete is older": ("w(a)@2 0-1, d()@1 2-3 by B", "clock", False),
    "both have the same version": ("w(a)@2 0-1, d()@2A 2-3 by B", "clock", False),
    "the delete has no version": ("w(a)@2 0-1, d() 2-3 by B", "clock", False),
    "the delete wasn't acknowledged": ("w(a)@2 0-1, d()@3 2-? by B", "clock", False),
    "it deleted another key": ("w(a)@2 0-1, d()@3 2-3 by B on y", "clock", False),
    "an empty read and a write aren't deletes": ("w(a)@2 0-1, r()@3 2-3, w(b)@4 4-5", "clock", False),
    "the write begins as the delete ends": ("w(a)@2 3-5, d()@3 2-3 by B", "clock", True),
    "the write begins after it": ("w(a)@2 4-5, d()@3 2-3 by B", "clock", False),
    "the acknowledged version counts": ("w(a)@4 0-1, d()@3 2-3 by B", "clock", False),
    "without an OK, the stored one does": ("w(a)@4 0-?, d()@3 2-3 by B", "clock", True),
    "and without a version": ("w(a) 0-1, d()@3 2-3 by B", "clock", True),
    "the client had read the value": ("w(a)@2 0-1, r(a)@2A 2-3 by B, d()@1 4-5 by B", "vector", True),
    "even though its write had failed": ("w(a)@2 0-1 timed out, r(a)@2A 2-3 by B, d()@1 4-5 by B", "vector", True),
    "or one that had replaced it": ("w(a)@2 0-1, w(b)@3 2-3, r(b)@3A 4-5 by B, d()@1 6-7 by B", "vector", True),
    "the client was still reading it": ("w(a)@2 0-1, r(a)@2A 2-5 by B, d()@3 4-6 by B", "vector", False),
}


@pytest.mark.parametrize("name", RESURRECTIONS)
def test_a_value_is_only_resurrected_if_a_delete_has_replaced_it(name: str) -> None:
    text, versions, is_resurrected = RESURRECTIONS[name]
    assert (word_for("stays_deleted", text, "w(a)@2 1", versions=versions) == "violated") == is_resurrected
