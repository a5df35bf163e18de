"""Sticky clients, sessions that remember their version, and the live check of both."""

from itertools import product
from typing import Any

import pytest
from msgspec import structs

from engine.checks import from_changes, sessions
from engine.checks.guarantees import RULES
from engine.checks.sessions import LiveSessions
from engine.cluster import has_siblings
from engine.model.changes import Change, SessionState
from engine.model.commands import Configure, Crash, Delete, Heal, Hold, Mishandle, Partition, Read, Restart, Wipe, Write
from engine.model.datacenters import Datacenter
from engine.model.units import MS
from tests.support import short_histories
from tests.support.engine import Story, story_of
from tests.support.observed_run import ObservedRun
from tests.support.random_runs import Run
from tests.support.scripts import Script
from tests.support.seeds import IS_FUZZING, with_seeds

CLUSTERS: dict[str, dict[str, Any]] = {
    "client": {"w": 1, "r": 1, "read_from": "exact", "versions": "counter"},
    "coordinator": {"w": 1, "r": 1, "read_from": "exact", "versions": "counter"},
    "cassandra": {"write_level": "ONE", "read_level": "ONE", "versions": "clock", "hint_window_us": 0},
    "leader": {"w": 1, "follower_reads": True},
}
each_strategy = pytest.mark.parametrize("strategy", CLUSTERS)


def violations(changes: list[Change]) -> list[SessionState]:
    return [change.fields for change in LiveSessions().watch(changes) if isinstance(change.fields, SessionState)]


def only_n1_has_plum(strategy: str, **settings: Any) -> Story:
    story = story_of(3, strategy=strategy, **CLUSTERS[strategy] | settings)
    via = None if strategy == "client" else "n1"
    story.play(Write("A", "x", "apple", via), Partition((("A", "n1"), ("n2", "n3"))), Write("A", "x", "plum", via))
    story.play(Heal())
    return story


def read(story: Story, client: str = "A") -> str | None:
    story.play(Read(client, "x"))
    return story.last_operation().value if story.last_operation().outcome == "ok" else story.last_operation().code


@each_strategy
def test_a_session_finds_its_own_write_or_fails_and_promises_others_nothing(strategy: str) -> None:
    story = only_n1_has_plum(strategy)
    assert {read(story) for _ in range(12)} == {"apple", "plum"}
    story.play(Configure(session="version"))
    assert {read(story) for _ in range(12)} == {"plum"}
    story.play(Crash("n1"))
    assert (read(story), read(story, "B")) == ("too_old", "apple")
    story.play(Restart("n1"))
    assert read(story) == "plum"


@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_a_session_works_with_version_vectors_and_the_check_claims_nothing(strategy: str) -> None:
    story = only_n1_has_plum(strategy, versions="vector")
    assert "apple" in {read(story) for _ in range(12)}
    story.play(Configure(session="version"))
    assert {read(story) for _ in range(12)} == {"plum"}
    story.notes()
    assert violations(story.changes) == []


@each_strategy
def test_a_sticky_client_keeps_to_a_replica_and_can_go_back_when_it_switches(strategy: str) -> None:
    story = only_n1_has_plum(strategy, session="sticky")
    assert len({read(story, "B") for _ in range(12)}) == 1
    story.play(Crash("n2"), Crash("n3"))
    assert read(story, "B") == "plum"
    story.play(Configure(gossip_every_us=0), Partition((("n1",), ("n2", "n3"))), Restart("n2"))
    assert {read(story, "B") for _ in range(6)} == {"plum"}
    story.play(Crash("n1"))
    assert read(story, "B") == "apple"
    assert story.notes("session_switches")
    assert [(violation.client, violation.guarantee, violation.value) for violation in violations(story.changes)] == [
        ("B", "monotonic_reads", "plum")
    ]


def test_a_session_does_not_return_a_value_that_it_has_deleted() -> None:
    story = story_of(3, session="version", **CLUSTERS["client"])
    story.play(Write("A", "x", "apple"), Partition((("A", "n1"), ("n2", "n3"))), Delete("A", "x"), Heal())
    assert {read(story) for _ in range(12)} == {None}


def test_a_replica_without_any_record_does_not_show_a_client_a_delete() -> None:
    story = story_of(3, session="version", tombstone_gc="timeout", **CLUSTERS["client"])
    story.play(Crash("n3"), Write("A", "x", "apple"), Crash("n2"), Configure(write_to="all"), Delete("A", "x"))
    story.play(Crash("n1"), Restart("n3"), Configure(read_from="all"))
    assert read(story, "B") is None
    story.play(Crash("n3"), Restart("n2"))
    assert read(story, "B") == "apple"
    story.notes()
    assert violations(story.changes) == []
    assert sessions(from_changes(story.changes))["monotonic_reads"].word == "ok"


@pytest.mark.parametrize(
    ("history", "word"),
    [
        ("w(a)@1 0-1 by A, d()@2 2-3 by A, r() 4-5 by A", "ok"),
        ("w(a)@1 0-1 by A, d()@2 2-3 by B, r() 4-5 by A", "ok"),
        ("d()@5 0-1 by A, w(a)@1 2-3 by B, r(a)@1B 4-5 by A", "ok"),
        ("w(a)@1 0-1 by B, d()@5 2-3 by A, r(a)@1B 4-5 by A", "violated"),
        ("d()@1 0-1 by B, w(a)@2 2-3 by A, r() 4-5 by A", "violated"),
        ("w(a)@1 0-1 by A, r() 2-3 by A, d()@2 4-5 by B", "violated"),
    ],
)
def test_a_lower_version_is_right_after_a_later_delete_or_write(history: str, word: str) -> None:
    assert sessions(short_histories.story(history))["read_your_writes"].word == word


def first_violation(changes: list[Change], client: str, code: str) -> list[int | None]:
    """Return the end time of the first read that fails the offline check, or an empty list."""
    # The writes of other clients can explain a read, and their reads show when a value was known. Put each of those
    # reads in a separate session, so that it can't violate anything.
    history = {
        operation.id: operation
        if operation.client == client or operation.writes
        else structs.replace(operation, client=operation.id)
        for operation in from_changes(changes)
    }
    verdict = sessions(history.values())[code]
    assert verdict.word != "unknown"
    return [history[name].end_us for name in verdict.witness[:1]]


SESSION_RULES = [rule for rule in RULES if "session" in rule.needs]


def compare_live_and_offline(run: ObservedRun) -> set[tuple[str, bool]]:
    """Give both checks the same parts of a run. Return each guarantee with whether it's violated, for any client."""
    assert not has_siblings(run.settings)
    watched = LiveSessions().watch(run.changes)
    ends = {operation.id: operation.end_us for operation in from_changes(watched)}
    results = set()
    for client, code in product(run.clients, ("read_your_writes", "monotonic_reads")):
        first: list[int | None] = []
        for index, change in enumerate(watched):
            if change.id == f"{client}/{code}":
                mark = change.fields
                first = (first or [ends[mark.operation]]) if isinstance(mark, SessionState) else []
                assert first == first_violation(watched[:index], client, code), (run.sim.seed, change)
        assert first == first_violation(watched, client, code), (run.sim.seed, client, code)
        results.add((code, bool(first)))
    return results


@pytest.mark.slow
@with_seeds(45, fuzz=150)
def test_the_live_check_agrees_with_the_offline_one_for_each_client(seeds: range) -> None:
    results = set()
    for seed in seeds:
        results |= compare_live_and_offline(Run(SESSION_RULES[seed % len(SESSION_RULES)], seed, without="session"))
    assert IS_FUZZING or len(results) == 4


def test_the_late_answer_of_a_delete_explains_a_read_that_was_marked() -> None:
    script = Script(
        nodes=5,
        settings={
            "strategy": "cassandra",
            "datacenters": (
                Datacenter("dc1", 2, (("n1", "n2"),), clients=("A",)),
                Datacenter("dc2", 0, (("n3",),), clients=("C",)),
                Datacenter("dc3", 2, (("n4", "n5"),), clients=("B",)),
            ),
            "timeout_us": 50 * MS,
            "retries": 1,
            "far_us": 0,
        },
        steps=[
            Delete("A", "x", via="n4"),
            Hold("client_request A>n4"),
            Write("B", "x", "v2", via="n3"),
            10 * MS,
            Read("A", "y"),
            Read("A", "x"),
            10 * MS,
            Read("A", "x"),
            Read("A", "x", via="n3", level="ONE"),
            1 * MS,
            *(Mishandle(f"get_request n3>{node}", "hide_record") for node in ("n1", "n2", "n4", "n5")),
            60 * MS,
        ],
    )
    run = script.play(SESSION_RULES[-1])
    marks = [change.fields for change in LiveSessions().watch(run.changes) if change.id == "A/monotonic_reads"]
    assert [mark is not None for mark in marks] == [True, False]
    compare_live_and_offline(run)


def test_a_session_does_not_take_a_missing_write_for_its_earlier_delete() -> None:
    story = story_of(3, strategy="coordinator", session="version", versions="ask", w=1, r=3)
    story.play(Write("A", "x", "apple"), Delete("A", "x"), *map(Wipe, ("n1", "n2", "n3")))
    # The counter starts over, so plum gets a lower version than the tombstone.
    story.play(Write("A", "x", "plum"), *map(Wipe, ("n1", "n2", "n3")))
    assert read(story) == "too_old"
