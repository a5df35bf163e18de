"""Compare-and-set and serial reads: Cassandra's own cases, and random runs with and without planted bugs."""

from collections import Counter
from typing import Any

import pytest
from msgspec import structs

from engine.checks import Operation, from_changes, linearizable
from engine.checks.formats.jepsen import write_edn
from engine.checks.guarantees import winner
from engine.checks.linearizability.monitor import LiveVerdict
from engine.counterexamples import Claim, find
from engine.model import commands
from engine.model.changes import Change, MessageState, OperationState, RecordState, VerdictState, operations_in
from engine.model.commands import CompareAndSet, Crash, Delete, Drop, Read, Restart, Skew, Write
from engine.model.outcomes import OUTCOMES
from engine.model.units import MS
from engine.model.values import Record, Step
from engine.protocols import cassandra
from engine.protocols.paxos import Acceptor, Proposer, Transaction
from engine.protocols.paxos.messages import Propose
from tests.engine.cassandra.contention import REPLIES, REQUESTS, random_run
from tests.engine.cassandra.outcomes import Ring, rows
from tests.support.engine import story_of
from tests.support.seeds import with_seeds


def run_losing(ring: Ring, command: commands.Command, lost_to: dict[str, list[str]]) -> OperationState:
    ring.do(command)
    while ring.last_operation().outcome == "pending":
        ring.do(
            *(Drop(message) for kind, nodes in lost_to.items() for node in nodes for message in ring.flying(kind, node))
        )
        ring.sim.step()
    return ring.last_operation()


def outsider(ring: Ring) -> str:
    """Return the one of four nodes that isn't a replica of x. As coordinator, all of its messages can be lost."""
    (node,) = {"n1", "n2", "n3", "n4"} - set(ring.sim.replicas_of("x"))
    return node


def live_verdict(changes: list[Change]) -> VerdictState:
    return [change.fields for change in LiveVerdict().watch(changes) if isinstance(change.fields, VerdictState)][-1]


@pytest.mark.parametrize("row", rows("compare_and_set"), ids=lambda row: row["source"]["test"])
def test_it_ends_as_in_cassandra(row: dict[str, Any]) -> None:
    ring = Ring([3])
    for step in row["steps"]:
        ring.do(*map(Crash, ("n1", "n2", "n3")[step.get("alive", 3) :]))
        via = step.get("via", "n1")
        if step["op"] == "serial read":
            read = run_losing(ring, Read("A", "x", via, level="SERIAL"), step.get("lost_to", {}))
            assert (read.outcome, read.value) == ("ok", step["result"] and str(step["result"]))
            continue
        _, value, _, expected = step["op"].split()
        command = CompareAndSet("A", "x", value, None if expected == "absent" else expected, via)
        ended = run_losing(ring, command, step.get("lost_to", {}))
        assert {True: "applied", False: "not applied"}.get(ended.applied, ended.code) == step["result"]


def test_a_commit_at_any_waits_for_no_replica() -> None:
    ring = Ring([3], nodes=[4])
    replicas = list(ring.sim.replicas_of("x"))
    claim = run_losing(ring, CompareAndSet("A", "x", "Ada", via=outsider(ring), level="ANY"), {"commit": replicas})
    assert (claim.applied, ring.holders("Ada")) == (True, [])
    assert ring.run(Read("B", "x", level="SERIAL")).value == "Ada"


def test_it_takes_four_round_trips_and_a_failed_condition_three() -> None:
    ring = Ring([3])
    assert ring.run(CompareAndSet("A", "x", "Ada")).applied is True
    assert ring.coordination().steps == ("prepare", "read", "propose", "commit")
    late = ring.run(CompareAndSet("B", "x", "Ben"))
    assert (late.outcome, late.applied, late.found, late.write) == ("ok", False, "Ada", "op1")
    assert ring.coordination().steps == ("prepare", "read", "propose")


def test_a_chosen_value_survives_a_restart_of_all_nodes() -> None:
    ring, nodes = Ring([3], nodes=[4], hint_window_us=0), ["n1", "n2", "n3", "n4"]
    assert run_losing(ring, CompareAndSet("A", "x", "Ada", via=outsider(ring)), {"commit": nodes}).code == "timeout"
    ring.do(*map(Crash, nodes), *map(Restart, nodes))
    assert ring.run(Read("B", "x", level="ALL")).value is None
    assert ring.run(CompareAndSet("B", "x", "Ben")).found == "Ada"


def test_a_commit_loses_to_a_plain_write_with_a_later_timestamp() -> None:
    ring = Ring([3])
    ring.play(Skew("n1", 1_000 * MS), Skew("A", 1_000 * MS), Write("A", "x", "free", via="n1"))
    assert ring.run(CompareAndSet("B", "x", "Ben", "free", via="n2")).applied is True
    assert ring.run(Read("B", "x", level="SERIAL")).value == "free"


def test_an_unavailable_transaction_can_still_happen() -> None:
    ring = Ring([3])
    ring.do(Crash("n3"))
    assert ring.run(CompareAndSet("A", "x", "apple", level="ALL")).code == "commit_unavailable"
    assert ring.run(Read("B", "x")).value is None
    assert ring.run(Read("B", "x", level="SERIAL")).value == "apple"
    changes = ring.sim.take_changes()
    history = from_changes(changes)
    assert live_verdict(changes).word == linearizable(history).word == "ok"
    assert history[0].end_us is None and ":fail" not in "".join(write_edn(history))


def test_a_false_condition_needs_no_commit_unless_it_finishes_an_earlier_proposal() -> None:
    ring = Ring([3])
    ring.play(Write("A", "x", "apple"), Crash("n3"))
    if_empty = CompareAndSet("B", "x", "plum", level="ALL")
    assert ring.run(if_empty).applied is False
    ring.run(CompareAndSet("A", "x", "pear", "apple", level="ALL"))
    assert ring.run(if_empty).code == "commit_unavailable"
    assert ring.coordination().steps == ("prepare", "finish", "commit")


def test_a_commit_waits_for_its_level_and_leaves_hints() -> None:
    ring = Ring([3])
    ring.do(Crash("n3"))
    assert ring.run(CompareAndSet("A", "x", "Ada", via="n1", level="ONE")).applied is True
    assert ring.coordination().needed == 1
    ring.play(Restart("n3"))
    assert ring.holders("Ada") == ["n1", "n2", "n3"]


@pytest.mark.parametrize(("level", "winners"), [("SERIAL", 1), ("LOCAL_SERIAL", 2)])
def test_two_data_centers_can_both_say_yes_locally(level: str, winners: int) -> None:
    ring = Ring([3, 3], serial_level=level, far_us=20 * MS)
    ring.do(CompareAndSet("A", "x", "Ada"), CompareAndSet("B", "x", "Ben"))
    ring.wait(3_000)
    assert sum(ring.state("operation", name).applied is True for name in ("op1", "op2")) == winners


@pytest.mark.parametrize("strategy", ["client", "coordinator"])
def test_with_quorums_alone_both_win(strategy: str) -> None:
    sim = story_of(3, strategy=strategy).sim
    for client in "AB":
        sim.apply(CompareAndSet(client, "x", client))
    sim.run_until(50 * MS)
    sim.apply(CompareAndSet("A", "x", "again"))
    sim.run_until(100 * MS)
    assert [sim.get("operation", f"op{number}").applied for number in (1, 2, 3)] == [True, True, False]
    assert live_verdict(sim.take_changes()).code == "both_applied"


@pytest.mark.parametrize(
    ("settings", "holds"),
    [
        ({}, "yes"),
        ({"serial_level": "LOCAL_SERIAL"}, "no"),
        ({"strategy": "coordinator"}, "no"),
        ({"strategy": "client"}, "no"),
    ],
)
def test_the_search_finds_two_winners_unless_the_card_rules_them_out(settings: dict[str, Any], holds: str) -> None:
    ring = Ring([1, 2], **settings)
    space = Claim("one_winner", cluster := ring.state("cluster", "cluster")).space
    found = find(space, faults_max=1).counterexample
    assert (winner(cluster).holds, found and found.verdict.code) == (holds, "both_applied" if holds == "no" else None)


def test_the_live_check_gives_up_on_a_long_history(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("engine.checks.linearizability.register.OPERATIONS_MAX", 20)
    sim = story_of(1).sim
    for number in range(21):
        sim.apply(Write("A", "x", str(number)))
        sim.run_until(sim.now_us + 5 * MS)
    sim.apply(CompareAndSet("A", "x", "plum", "20"))
    sim.run_until(sim.now_us + 5 * MS)
    assert live_verdict(sim.take_changes()).code == "too_many_operations"


def test_what_cannot_compare_is_refused() -> None:
    command = CompareAndSet("A", "x", "Ada")
    assert story_of(3, strategy="leader").refusal(command) == "unsupported"
    assert story_of(3, versions="vector").refusal(command) == "no_single_value"
    assert story_of(3).refusal(CompareAndSet("A", "x", "Ada", serial_level="SERIAL")) == "unsupported"
    assert Ring([3], versions="counter").refusal(command) == "needs_timestamps"


# Random runs


def is_right(changes: list[Change]) -> bool:
    """Return True if a run is linearizable, and no node has stored a write that definitely failed or wasn't applied.

    Also, if a failed operation ever takes effect, everything that begins after its failure must see that.
    """
    word = linearizable(from_changes(changes)).word
    assert live_verdict(changes).word == word != "unknown"
    ended = operations_in(changes)
    denied = {name for name, op in ended.items() if OUTCOMES[op.code].definite and op.applied is not True}
    stored = {change.fields.write for change in changes if isinstance(change.fields, RecordState)}

    def settled(operation: Operation) -> Operation:
        failed = ended[operation.id]
        is_settled = failed.outcome == "fail" and operation.id in stored
        return structs.replace(operation, end_us=failed.responded_us) if is_settled else operation

    return word == "ok" and not stored & denied and linearizable(map(settled, from_changes(changes))).word == "ok"


@pytest.mark.slow
@with_seeds(100, fuzz=300)
def test_random_runs_are_linearizable(seeds: range) -> None:
    seen: Counter[object] = Counter()
    for seed in seeds:
        changes = random_run(seed)
        assert is_right(changes), seed
        states = [change.fields for change in changes]
        seen.update({op.applied if op.outcome == "ok" else op.code for op in states if isinstance(op, OperationState)})
        seen.update({state.type for state in states if isinstance(state, MessageState) and state.fate == "lost"})
    assert all(seen[what] >= len(seeds) / 20 for what in (True, False, "timeout", "preempted", *REQUESTS, *REPLIES)), (
        seen
    )


class BreaksPromises(Acceptor):
    def on_propose(self, source: str, propose: Propose) -> None:
        self.state(propose.key).promised = propose.ballot
        super().on_propose(source, propose)


class IgnoresEarlierProposals(Proposer):
    def promised(self, transaction: Transaction) -> None:
        if transaction.writes:
            self.read(transaction)
        else:
            self.propose(transaction, None, "propose")


class ProposesNothing(Proposer):
    """Cassandra before CASSANDRA-12126."""

    def propose(self, transaction: Transaction, record: Record | None, step: Step) -> None:
        if record:
            super().propose(transaction, record, step)
        elif transaction.writes:
            self.conclude(transaction, "quorum_reached")
        else:
            self.read(transaction)


class AlwaysTriesAgain(Proposer):
    def rejected(self, transaction: Transaction) -> None:
        self.back_off(transaction)


@pytest.mark.parametrize(
    ("bug", "seed"),
    [
        (BreaksPromises, 1),
        (IgnoresEarlierProposals, 28),
        (ProposesNothing, 497),
        (AlwaysTriesAgain, 12),
    ],
)
def test_a_planted_bug_is_caught(bug: type, seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """The seed is only a shortcut. If the runs change, this searches again."""
    monkeypatch.setattr(cassandra, bug.__base__.__name__, bug)
    assert any(not is_right(random_run(run_seed)) for run_seed in (seed, *range(2_000)))


@pytest.mark.parametrize(("value", "winner"), [(None, None), ("fig", "pear"), ("plum", "plum")])
def test_a_tie_with_a_plain_write_is_decided_like_any_other(value: str | None, winner: str | None) -> None:
    ring = Ring([3], write_level="ALL")
    version = ring.run(CompareAndSet("A", "x", "pear")).version
    assert version is not None
    at_us = version.counter
    ring.run(Write("A", "x", value, timestamp_us=at_us) if value else Delete("A", "x", timestamp_us=at_us))
    assert ring.run(Read("A", "x")).value == winner
